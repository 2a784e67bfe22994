//! How many copies a file has, and its placement and commands with more.

use replicarium_engine::replication::CopyCount;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Command, Placement, WorldSettings};
use replicarium_scenario::Scenario;

/// What a search for a remedy needs to know about the file and the run.
#[derive(Clone, Copy, Debug)]
pub(crate) struct FileCopies {
    /// How many copies the file has, unless it is on every server.
    pub(crate) now: Option<u8>,
    pub(super) is_adjustable: bool,
    /// Whether an operator promoted a server manually.
    pub(super) promoted_by_hand: bool,
}

impl FileCopies {
    /// By the file's first placement.
    pub(crate) fn new<'a>(
        scenario: &Scenario,
        mut commands: impl Iterator<Item = &'a Command> + Clone,
        file: &str,
    ) -> Self {
        let opening = scenario.files.iter().find(|(name, _, _)| name == file).map(|(_, _, placement)| *placement);
        let written = |command: &Command| match &*command.plain() {
            Command::Write { file: name, placement, .. } if name == file => Some(*placement),
            _ => None,
        };
        let placement = opening.or_else(|| commands.clone().find_map(written)).unwrap_or(Placement::EveryServer);
        Self {
            now: number(placement.copies()),
            is_adjustable: matches!(placement, Placement::Adjustable(_)) && scenario.settings.can_adjust_copies(file),
            promoted_by_hand: commands
                .any(|command| matches!(command, Command::Promote { .. } | Command::TakeOver { .. })),
        }
    }

    pub(crate) fn set(&mut self, copies: CopyCount) {
        self.now = number(copies);
    }
}

fn number(copies: CopyCount) -> Option<u8> {
    match copies {
        CopyCount::EveryServer => None,
        CopyCount::Exactly(count) => Some(count),
    }
}

/// What replaces a first placement. An adjustable file stays adjustable, and may start with more copies.
pub(super) fn raised_placement(old: Placement, copies: u8, settings: &WorldSettings) -> Placement {
    match old {
        Placement::Adjustable(_) if number(old.copies()).is_none_or(|count| count >= copies) => old,
        Placement::Adjustable(_) => placement_of(copies, settings).adjustable(),
        _ => placement_of(copies, settings),
    }
}

/// What replaces the number in a command that sets the copies.
pub(super) fn raised_count(old: CopyCount, copies: u8, settings: &WorldSettings) -> CopyCount {
    if number(old).is_none_or(|count| count >= copies) { old } else { placement_of(copies, settings).copies() }
}

fn placement_of(copies: u8, settings: &WorldSettings) -> Placement {
    match copies {
        0 | 1 => Placement::OneServer(ServerId(1)),
        // "Every server" would mean the protocol's own number of copies.
        factor if settings.policy.description().places_files() => Placement::Ring { factor },
        copies if usize::from(copies) >= settings.servers.len() => Placement::EveryServer,
        factor => Placement::Ring { factor },
    }
}
