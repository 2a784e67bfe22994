//! The ack levels of single clients and operations.

use replicarium_engine::replication::{AckWhenWord, Acks, AcksForm, OperationOptions, ProtocolKind, QuorumSizeForm};
use replicarium_engine::world::{Command, FileRequest};

use super::Scenario;
use super::error::Problem;

pub(super) fn of_write(
    acks: Option<AcksForm>,
    ack_when: Option<AckWhenWord>,
    quorum: Option<QuorumSizeForm>,
) -> OperationOptions {
    let mut options = OperationOptions::default();
    options.acks = acks.map(Into::into);
    options.ack_when = ack_when.map(Into::into);
    options.write_quorum = quorum.map(Into::into);
    options
}

pub(super) fn of_read(quorum: Option<QuorumSizeForm>) -> OperationOptions {
    let mut options = OperationOptions::default();
    options.read_quorum = quorum.map(Into::into);
    options
}

/// Finds options that their protocol doesn't have, or that the cluster is too small for.
pub(super) fn check(scenario: &Scenario, plan: &[String]) -> Result<(), Problem> {
    let (settings, policy) = (&scenario.settings, &scenario.settings.policy);
    let added = scenario.plan.iter().filter(|timed| matches!(timed.command, Command::AddServer { .. })).count();
    let check = |table: String, protocol: ProtocolKind, options: OperationOptions| {
        protocol.check_options(policy, options, settings.servers.len() + added).map_err(|message| {
            let first = options.values().first().map(|(name, _)| format!("{table}.{name}"));
            Problem::new(first.unwrap_or(table), message)
        })
    };
    if let Some(unknown) =
        policy.control.standbys.servers().find(|server| usize::from(server.0) > settings.servers.len() + added)
    {
        return Err(Problem::new("policy.standbys", format!("there is no server {unknown}")));
    }
    if policy.control.standbys.servers().next().is_some() && policy.promises().acks.by == Acks::All {
        return Err(Problem::new("policy.standbys", "named standbys need a number of acks in [protocol]"));
    }
    for (client, options) in policy.clients.iter() {
        check(format!("clients[{}]", client.0), policy.files, options)?;
    }
    for (field, timed) in plan.iter().zip(&scenario.plan) {
        let Command::WithOptions { request, options, .. } = &timed.command else { continue };
        let command = match request {
            FileRequest::Write { .. } => "write",
            FileRequest::Read { .. } => "read",
            FileRequest::Delete { .. } => "delete",
            FileRequest::Merge { .. } => "merge",
        };
        let protocol = settings.protocols.get(request.file()).copied().unwrap_or(policy.files);
        check(format!("{field}.{command}"), protocol, *options)?;
    }
    Ok(())
}
