//! Checks that there are enough replicas for a fixed number of acks. With fewer, no write would ever be acknowledged.

use std::collections::BTreeSet;

use replicarium_engine::replication::{Policy, PolicyChange};
use replicarium_engine::world::{Command, FileRequest, Placement};

use crate::Scenario;
use crate::error::Problem;

/// The key of the setting that causes the requirement: resetting it to its default would lower the number of replicas
/// needed.
fn requiring_key(policy: &Policy) -> String {
    let default = Policy::default();
    let is_cause = |name: &&str| {
        let mut other = *policy;
        default.change(name).into_iter().for_each(|change| change.apply(&mut other));
        other.replicas_needed() < policy.replicas_needed()
    };
    let rule = Policy::own_names().find(is_cause).and_then(|name| default.change(name));
    rule.map_or_else(|| "protocol".to_owned(), PolicyChange::key)
}

/// Finds a group that can never have as many replicas as the policy requires acks. That is fine if the policy has a
/// fallback, and for the whole cluster if the plan adds servers.
pub(crate) fn check(scenario: &Scenario, plan: &[String]) -> Result<(), Problem> {
    let settings = &scenario.settings;
    let needed = settings.replicas_needed(&settings.policy);
    let servers = settings.servers.len();
    let is_added = scenario.plan.iter().any(|timed| timed.command.adds_server());
    if needed == 0 {
        return Ok(());
    }
    if needed >= servers && !is_added {
        let cluster = if servers == 1 { "a single server".to_owned() } else { format!("{servers} servers") };
        let most = servers.saturating_sub(1);
        let message = format!(
            "expected at most {most}, not {needed}, because a cluster of {cluster} has no more replicas than that"
        );
        return Err(Problem::new(requiring_key(&settings.policy), message));
    }
    let rule = requiring_key(&settings.policy);
    let ring = |field: String, factor: u8| {
        let replicas = usize::from(factor).saturating_sub(1);
        if replicas >= needed {
            return Ok(());
        }
        let message = format!("expected at least {} copies, including the primary's, to satisfy {rule}", needed + 1);
        Err(Problem::new(field, message))
    };
    for (number, (_, _, placement)) in (1..).zip(&scenario.files) {
        if let Placement::Ring { factor } = placement {
            ring(format!("files[{number}].copies"), *factor)?;
        }
    }
    for (number, client) in (1..).zip(&settings.clients) {
        if let (Some(factor), Some(_)) = (client.replication_factor, client.workload) {
            ring(format!("clients[{number}].copies"), factor)?;
        }
    }
    let mut known: BTreeSet<&str> = scenario.files.iter().map(|(name, _, _)| name.as_str()).collect();
    for (field, timed) in plan.iter().zip(&scenario.plan) {
        let (Command::Write { file, placement, .. }
        | Command::ByClient { request: FileRequest::Write { file, placement, .. }, .. }
        | Command::WithOptions { request: FileRequest::Write { file, placement, .. }, .. }) = &timed.command
        else {
            continue;
        };
        // Only a file's first write sets its number of copies.
        if known.insert(file)
            && let Placement::Ring { factor } = placement
        {
            ring(format!("{field}.write.copies"), *factor)?;
        }
    }
    Ok(())
}
