//! Which commands are faults, and how to aim them at other nodes.

use replicarium_engine::sim::{NodeId, ServerId, ZoneId};
use replicarium_engine::world::{Command, ReadFrom};

/// Whether a command is a single fault. Starting chaos is not, but each command that it generates can be.
pub(super) fn is_fault(command: &Command) -> bool {
    match command {
        Command::BeginChaos { .. } | Command::SkewClock { offset_us: 0, drift_ppm: 0, .. } => false,
        Command::RemoveServer { .. }
        | Command::ForceConfiguration { .. }
        | Command::Restore { .. }
        | Command::RestoreFile { .. } => true,
        command => command.is_fault(),
    }
}

/// Whether a command breaks or restores particular links.
pub(super) fn is_about_links(command: &Command) -> bool {
    matches!(
        command,
        Command::CutLink { .. }
            | Command::CutOneWay { .. }
            | Command::HealLink { .. }
            | Command::SetLink { .. }
            | Command::Partition { .. }
    )
}

/// Maps the servers, link ends and zones that a command names to others.
pub(super) fn retarget(
    command: &Command,
    mut node: impl FnMut(NodeId) -> NodeId,
    zone: impl FnOnce(ZoneId) -> ZoneId,
) -> Command {
    let mut command = command.clone();
    match &mut command {
        Command::Crash { server }
        | Command::CrashProcess { server }
        | Command::Kill { server }
        | Command::Restart { server }
        | Command::Pause { server }
        | Command::Resume { server }
        | Command::Wipe { server }
        | Command::Rot { server, .. }
        | Command::SetDisk { server, .. }
        | Command::SkewClock { server, .. }
        | Command::RemoveServer { server }
        | Command::Promote { server }
        | Command::ForceTimeout { server }
        | Command::ForceConfiguration { server }
        | Command::SetCopies { server: Some(server), .. }
        | Command::ByClient { via: Some(server), .. }
        | Command::WithOptions { via: Some(server), .. }
        | Command::Read { from: ReadFrom::Server(server), .. } => {
            if let NodeId::Server(other) = node(NodeId::Server(*server)) {
                *server = other;
            }
        }
        Command::CutLink { first, second }
        | Command::HealLink { first, second }
        | Command::CutOneWay { from: first, to: second }
        | Command::DropMessage { from: first, to: second, .. }
        | Command::SetLink { from: first, to: second, .. } => (*first, *second) = (node(*first), node(*second)),
        Command::Partition { side, .. } => {
            for member in side {
                *member = node(*member);
            }
        }
        Command::ZoneOutage { zone: named } | Command::ZoneReturn { zone: named } => *named = zone(*named),
        _ => {}
    }
    command
}

/// The servers that a fault hits, given the zone of each server. A partition hits both sides alike, so it has none.
pub(super) fn servers_hit(command: &Command, zones: &[ZoneId]) -> Vec<ServerId> {
    let mut servers = Vec::new();
    match command {
        Command::Partition { .. } => {}
        Command::ZoneOutage { zone } => {
            servers.extend((1..).map(ServerId).zip(zones).filter(|(_, of)| *of == zone).map(|(server, _)| server));
        }
        command => {
            let note = |node| {
                if let NodeId::Server(server) = node {
                    servers.push(server);
                }
                node
            };
            retarget(command, note, |zone| zone);
        }
    }
    servers
}

/// Rewrites a command as one or two, so that the node `added` fails and recovers together with the node `model`.
/// `zones` holds the zones of the model and the added node, if those should fail together.
pub(super) fn mirror(command: Command, model: NodeId, added: NodeId, zones: Option<(ZoneId, ZoneId)>) -> Vec<Command> {
    match command {
        Command::Partition { mut side, direction } => {
            let is_inside = side.contains(&model);
            side.retain(|node| *node != added);
            side.extend(is_inside.then_some(added));
            vec![Command::Partition { side, direction }]
        }
        Command::Promote { .. }
        | Command::ForceConfiguration { .. }
        | Command::SetCopies { .. }
        | Command::Read { .. }
        | Command::ByClient { .. }
        | Command::WithOptions { .. }
        | Command::RemoveServer { .. } => {
            vec![command]
        }
        command => {
            let zone = |zone| zones.filter(|(of_model, _)| *of_model == zone).map_or(zone, |(_, of_added)| of_added);
            let copy = retarget(&command, |node| if node == model { added } else { node }, zone);
            if copy == command { vec![command] } else { vec![command, copy] }
        }
    }
}
