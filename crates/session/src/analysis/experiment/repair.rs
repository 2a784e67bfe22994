//! The commands that end faults.

use replicarium_engine::sim::DiskCondition;
use replicarium_engine::world::Command;

/// The command that ends a fault. A lost disk comes back empty.
pub(crate) fn repair_of(command: &Command) -> Option<Command> {
    Some(match *command {
        Command::SkewClock { offset_us: 0, drift_ppm: 0, .. } => return None,
        _ if !command.is_fault() => return None,
        Command::Crash { server } | Command::CrashProcess { server } | Command::Kill { server } => {
            Command::Restart { server }
        }
        Command::Pause { server } => Command::Resume { server },
        Command::SetDisk { server, .. } => Command::SetDisk { server, condition: DiskCondition::default() },
        Command::SkewClock { server, .. } => Command::SkewClock { server, offset_us: 0, drift_ppm: 0 },
        Command::ZoneOutage { zone } => Command::ZoneReturn { zone },
        Command::CrashCoordinator { node } => Command::RestartCoordinator { node },
        Command::CutLink { .. } | Command::CutOneWay { .. } | Command::Partition { .. } | Command::SetLink { .. } => {
            Command::HealAll
        }
        _ => return None,
    })
}

/// The command that restores one cut link, and leaves the others as they are.
pub(super) fn repair_of_link(command: &Command) -> Option<Command> {
    let (Command::CutLink { first, second } | Command::CutOneWay { from: first, to: second }) = *command else {
        return None;
    };
    Some(Command::HealLink { first, second })
}
