//! Which commands are faults, and how to aim them at other nodes.

use replicarium_engine::sim::{NodeId, ServerId, ZoneId};
use replicarium_engine::world::Command;

/// Whether a command is a single fault. Starting chaos is not, but each command that it generates can be.
pub(super) fn is_fault(command: &Command) -> bool {
    match command {
        Command::BeginChaos { .. } | Command::SkewClock { offset_us: 0, drift_ppm: 0, .. } => false,
        Command::RemoveServer { .. }
        | Command::ForceConfiguration { .. }
        | Command::TakeOver { .. }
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

/// The servers that a fault hits, given the zone of each server. A partition hits both sides alike, so it has none.
pub(super) fn servers_hit(command: &Command, zones: &[ZoneId]) -> Vec<ServerId> {
    let mut servers = Vec::new();
    match command {
        Command::Partition { .. } => {}
        Command::ZoneOutage { zone } => {
            servers.extend((1..).map(ServerId).zip(zones).filter(|(_, of)| *of == zone).map(|(server, _)| server));
        }
        command => {
            for node in command.targets() {
                if let NodeId::Server(server) = node {
                    servers.push(server);
                }
            }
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
        | Command::CrashCoordinator { .. }
        | Command::RestartCoordinator { .. }
        | Command::ForceConfiguration { .. }
        | Command::TakeOver { .. }
        | Command::SetCopies { .. }
        | Command::Read { .. }
        | Command::ByClient { .. }
        | Command::WithOptions { .. }
        | Command::RemoveServer { .. } => {
            vec![command]
        }
        command => {
            let zone = |zone| zones.filter(|(of_model, _)| *of_model == zone).map_or(zone, |(_, of_added)| of_added);
            let copy = command.retargeted(|node| if node == model { added } else { node }, zone);
            if copy == command { vec![command] } else { vec![command, copy] }
        }
    }
}
