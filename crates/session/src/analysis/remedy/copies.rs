//! How many copies the file in trouble has.

use replicarium_engine::replication::{CopyCount, Policy};
use replicarium_engine::world::{Command, Placement};

use super::Design;
use super::change::RemedyChange;
use super::change::copies::{number, servers_needed};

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
    pub(crate) fn new(design: &Design) -> Self {
        let Design { scenario, file, .. } = design;
        let opening = scenario.files.iter().find(|(name, _, _)| name == file).map(|(_, _, placement)| *placement);
        let written = |command: &Command| match &*command.plain() {
            Command::Write { file: name, placement, .. } if name == file => Some(*placement),
            _ => None,
        };
        let placement = opening.or_else(|| design.all_commands().find_map(written)).unwrap_or(Placement::EveryServer);
        let placement = scenario.settings.granted_placement(file, placement);
        let is_promotion = |command: &Command| matches!(command, Command::Promote { .. } | Command::TakeOver { .. });
        Self {
            now: number(placement.copies()),
            is_adjustable: matches!(placement, Placement::Adjustable(_)) && scenario.settings.can_adjust_copies(file),
            promoted_by_hand: design.all_commands().any(is_promotion),
        }
    }

    pub(crate) fn set(&mut self, copies: CopyCount) {
        self.now = number(copies);
    }

    /// Whether the changes raise the number of servers that a write needs above the copies that they leave the file.
    pub(super) fn are_too_few_for(self, changes: &[RemedyChange], policy: &Policy) -> bool {
        let Some(mut copies) = self.now else { return false };
        let mut changed = *policy;
        for change in changes {
            match change {
                RemedyChange::Rule(remedy) => remedy.apply(&mut changed),
                RemedyChange::Setting(setting) => setting.apply(&mut changed),
                RemedyChange::Copies { copies: more, .. } => copies = *more,
                _ => {}
            }
        }
        servers_needed(&changed) > servers_needed(policy).max(copies)
    }
}
