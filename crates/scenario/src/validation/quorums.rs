//! Checks that quorums and shards fit the cluster, and each file's number of copies.

use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::world::{Command, FirstCopies, Placement};

use crate::Scenario;
use crate::error::Problem;

/// Finds settings with which no file could be written or read. `plan` has the fields of the plan's entries.
pub(crate) fn check(scenario: &Scenario, plan: &[String]) -> Result<(), Problem> {
    let settings = &scenario.settings;
    let mut policy = settings.policy;
    let mut servers = settings.servers.len();
    if let Some((protocol, name, message)) = settings.conflict(&policy, servers) {
        let is_other = |(_, other): &(&str, ProtocolKind)| *other == protocol && protocol != policy.files;
        let table = ProtocolKind::with_rules().find(is_other).map_or_default(|(word, _)| format!("{word}."));
        return Err(Problem::new(format!("protocol.{table}{name}"), message));
    }
    let of_copies = |field: String, protocol: ProtocolKind, factor: u8, servers: usize| {
        let conflict = protocol.conflict(&settings.policy, Some(usize::from(factor)), servers);
        conflict.map_or(Ok(()), |(_, message)| Err(Problem::new(field, message)))
    };
    let protocol_of = |file: &str| settings.protocols.get(file).copied().unwrap_or(settings.policy.files);
    for (number, (file, _, placement)) in (1..).zip(&scenario.files) {
        if let Placement::Ring { factor } = &placement.fixed() {
            of_copies(format!("files[{number}].copies"), protocol_of(file), *factor, servers)?;
        }
    }
    for (number, client) in (1..).zip(&settings.clients) {
        if let Some(factor) = client.replication_factor {
            of_copies(format!("clients[{number}].copies"), policy.files, factor, servers)?;
        }
    }
    for (field, timed) in plan.iter().zip(&scenario.plan) {
        match &*timed.command.plain() {
            Command::AddServer { .. } | Command::AddServerToTier { .. } => servers += 1,
            Command::Write {
                file,
                placement:
                    Placement::Ring { factor }
                    | Placement::Adjustable(FirstCopies::Count(factor) | FirstCopies::Including(_, factor)),
                ..
            } => {
                of_copies(format!("{field}.write.copies"), protocol_of(file), *factor, servers)?;
            }
            Command::SetPolicy { changes } => {
                for change in changes {
                    change.apply(&mut policy);
                }
                if let Some((_, name, message)) = settings.conflict(&policy, servers) {
                    return Err(Problem::new(format!("{field}.policy.{name}"), message));
                }
            }
            _ => {}
        }
    }
    Ok(())
}
