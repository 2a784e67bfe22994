//! The entries of a plan and of a command log.

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;

/// A command and the time at which it was given.
#[derive(Clone, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct TimedCommand {
    /// When it was given.
    pub at: Time,
    /// The command.
    pub command: Command,
}
