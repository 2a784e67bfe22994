//! How much of a cluster the stage shows.

use replicarium_engine::world::Command;
use replicarium_scenario::StagePart;
use replicarium_session::Session;

/// The optional parts of a scene.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Detail {
    /// The zones, as areas.
    pub zones: bool,
    /// The coordinator, and the heartbeats that it gets.
    pub coordinator: bool,
    /// Epochs, idle links and every kind of message.
    pub is_full: bool,
}

impl Detail {
    /// Everything, as in the lab.
    pub const FULL: Self = Self { zones: true, coordinator: true, is_full: true };

    /// Only what the run's story is about: the parts that a fault strikes, or that the scenario lists.
    #[must_use]
    pub fn for_story(session: &Session) -> Self {
        let scenario = session.scenario();
        let mut commands = scenario.plan.iter().chain(session.commands()).map(|timed| &timed.command);
        let is_listed = |part| session.presentation().show.contains(&part);
        Self {
            zones: is_listed(StagePart::Zones)
                || session.names().iter().any(|(id, _)| id.is_zone())
                || commands.clone().any(|command| matches!(command, Command::ZoneOutage { .. })),
            coordinator: is_listed(StagePart::Coordinator)
                || commands.any(|command| command.is_fault() && command.targets_coordinator()),
            is_full: false,
        }
    }
}
