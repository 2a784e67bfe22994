//! The ack levels of single clients and operations.

use replicarium_engine::replication::{AckWhenWord, Acks, AcksForm, OperationOptions, ProtocolKind, QuorumSizeForm};
use replicarium_engine::world::{Command, FileRequest, Placement};

use crate::Scenario;
use crate::error::Problem;

pub(crate) fn write_options(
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

pub(crate) fn read_options(quorum: Option<QuorumSizeForm>) -> OperationOptions {
    let mut options = OperationOptions::default();
    options.read_quorum = quorum.map(Into::into);
    options
}

/// The number of copies that a file is created with, if it has its own.
fn copies(scenario: &Scenario, name: &str) -> Option<usize> {
    let initial = scenario.files.iter().filter(|(file, ..)| file == name).map(|(.., placement)| *placement);
    let written = scenario.plan.iter().filter_map(|timed| match &*timed.command.plain() {
        Command::Write { file, placement, .. } if file == name => Some(*placement),
        _ => None,
    });
    if let Placement::Ring { factor } = initial.chain(written).next()?.fixed() {
        Some(usize::from(factor))
    } else {
        None
    }
}

/// Finds options that their protocol doesn't have, or that the cluster is too small for.
pub(crate) fn check(scenario: &Scenario, plan: &[String]) -> Result<(), Problem> {
    let settings = &scenario.settings;
    let policy = &scenario.settings.policy;
    let added = scenario.plan.iter().filter(|timed| timed.command.adds_server()).count();
    let check = |table: String, protocol: ProtocolKind, options: OperationOptions, copies: Option<usize>| {
        let usual = protocol.description(policy).servers();
        let servers = usual.map_or(settings.servers.len() + added, |usual| copies.unwrap_or(usual));
        protocol.check_options(policy, options, servers).map_err(|message| {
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
        check(format!("clients[{}]", client.0), policy.files, options, None)?;
    }
    for (field, timed) in plan.iter().zip(&scenario.plan) {
        let Command::WithOptions { request, options, .. } = &timed.command else { continue };
        let command = match request {
            FileRequest::Write { .. } => "write",
            FileRequest::Read { .. } => "read",
            FileRequest::Delete { .. } => "delete",
            FileRequest::Merge { .. } => "merge",
            FileRequest::Edit { .. } => "edit",
        };
        let protocol = settings.protocols.get(request.file()).copied().unwrap_or(policy.files);
        check(format!("{field}.{command}"), protocol, *options, copies(scenario, request.file()))?;
    }
    Ok(())
}
