//! The repair of a single link.

use replicarium_engine::world::Command;

/// The command that restores one cut link, and leaves the others as they are.
pub(super) fn repair_of_link(command: &Command) -> Option<Command> {
    let (Command::CutLink { first, second } | Command::CutOneWay { from: first, to: second }) = *command else {
        return None;
    };
    Some(Command::HealLink { first, second })
}
