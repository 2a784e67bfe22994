//! Where each file has a group of its own, the one group whose roles the stage shows.
//!
//! The stage takes the roles from the file that the story is about, and names the files that another server leads.

use std::borrow::Cow;

use replicarium_engine::replication::GroupPlacement;
use replicarium_engine::sim::{FileId, GroupId};
use replicarium_engine::world::{
    Command, ConsensusView, CopyCount, EventKind, FileDescription, MAIN_GROUP, Placement, Role, View,
};
use replicarium_scenario::Scenario;
use replicarium_session::Session;

/// The file is chosen among so many of the first.
const CANDIDATES_LIMIT: usize = 8;

/// The file whose group decides which roles the stage shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Focus {
    pub file: FileId,
    pub group: GroupId,
}

impl Focus {
    /// The scenario's file with the most servers. So that the picture holds still, another takes its place only once no
    /// disk has it.
    ///
    /// None without an adjustable file, or if the scenario has one that the ring places.
    #[must_use]
    pub fn from_session(session: &Session) -> Option<Self> {
        let scenario = session.scenario();
        let is_sharded = scenario.files.iter().any(|(.., placement)| matches!(placement, Placement::Ring { .. }));
        let first = || session.describe(session.world().files().next()?);
        let is_adjustable = has_adjustable_files(scenario) || (scenario.files.is_empty() && first()?.wanted.is_some());
        if is_sharded || !is_adjustable {
            return None;
        }
        let is_written = |id: FileId| {
            let name = session.file_name(id);
            scenario
                .plan
                .iter()
                .any(|timed| matches!(&*timed.command.plain(), Command::Write { file, .. } if file == name))
        };
        let rank = |file: &FileDescription| {
            let servers = match &file.placement {
                GroupPlacement::Adjustable(servers) => servers.len(),
                _ => usize::MAX,
            };
            let is_declared = scenario.files.iter().any(|(name, ..)| name == session.file_name(file.file));
            (
                file.stored_bytes > 0,
                is_declared,
                servers,
                is_written(file.file),
                file.wanted == Some(CopyCount::EveryServer),
            )
        };
        let files = session.world().files().take(CANDIDATES_LIMIT).filter_map(|file| session.describe(file));
        let chosen = files.filter(|file| file.protocol.has_leader()).max_by_key(rank)?;
        Some(Self { file: chosen.file, group: chosen.group })
    }

    /// Gives a view the roles and epochs of this group in place of the main group's.
    pub fn apply(self, view: &mut View) {
        for server in &mut view.servers {
            let own = server.groups.iter().find(|own| own.group == self.group);
            server.role = match (server.role, own) {
                (Role::Down, _) => Role::Down,
                (_, Some(own)) => own.role,
                (Role::Joining, None) if server.copies.is_empty() => Role::Joining,
                (_, None) => Role::Replica,
            };
            server.station = own.and_then(|own| own.station);
            server.epoch = own.map_or(server.epoch, |own| own.epoch);
            if self.group != MAIN_GROUP {
                // Each update of a group with one file makes one version.
                let copy = server.copies.iter().find(|copy| copy.file == self.file);
                server.last_index = copy.map_or(0, |copy| copy.version.0);
            }
        }
        let coordinator = &mut view.coordinator;
        if let Some(group) = coordinator.groups.iter().find(|group| group.id == self.group) {
            coordinator.epoch = group.epoch;
            coordinator.primary = group.primary;
            coordinator.in_sync.clone_from(&group.in_sync);
            coordinator.electing = group.electing;
            coordinator.waits_for_operator = group.waits_for_operator;
        }
    }

    /// Whether an event is about the roles or messages of another group. What happens to any file's copies is shown.
    #[must_use]
    pub fn excludes(self, event: &EventKind) -> bool {
        let is_about_copies = matches!(
            event,
            EventKind::UpdateLogged { .. }
                | EventKind::UpdateOnDisk { .. }
                | EventKind::UpdateApplied { .. }
                | EventKind::AckCounted { .. }
                | EventKind::UpdateAnswered { .. }
                | EventKind::Truncated { .. }
                | EventKind::GroupDropped { .. }
                | EventKind::MessageLost { .. }
                | EventKind::ConfigurationForced { .. }
        );
        !is_about_copies && event.group().is_some_and(|group| group != self.group)
    }
}

/// Whether a scenario declares a file whose copies can change.
#[must_use]
pub fn has_adjustable_files(scenario: &Scenario) -> bool {
    scenario.files.iter().any(|(.., placement)| matches!(placement, Placement::Adjustable(_)))
}

/// A view with the roles that the stage shows.
#[must_use]
pub fn focused(view: &View, focus: Option<Focus>) -> Cow<'_, View> {
    let mut view = Cow::Borrowed(view);
    if let Some(focus) = focus {
        focus.apply(view.to_mut());
    }
    view
}

/// The terms and logs that the stage shows.
#[must_use]
pub fn consensus_view(session: &Session, focus: Option<Focus>) -> Option<ConsensusView> {
    focus.map_or_else(|| session.consensus_view(), |focus| session.consensus_view_of(focus.group))
}
