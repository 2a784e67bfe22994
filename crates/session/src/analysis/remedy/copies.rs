//! How many copies a file has, and its placement and commands with more.

use replicarium_engine::replication::{CopyCount, Policy};
use replicarium_engine::world::{Command, FileRequest, FirstCopies, Placement, WorldSettings};

use super::Design;
use super::change::RemedyChange;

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

/// How many servers must have a file, so that it takes writes.
pub(super) fn servers_needed(policy: &Policy) -> u8 {
    let needed = (policy.files.replicas_needed(policy) + 1).max(policy.promises().acks.in_sync_min);
    u8::try_from(needed).unwrap_or(u8::MAX)
}

pub(super) fn number(copies: CopyCount) -> Option<u8> {
    match copies {
        CopyCount::EveryServer => None,
        CopyCount::Exactly(count) => Some(count),
    }
}

/// The placement with at least so many copies, of which the first stay where they are.
fn raised(old: Placement, copies: u8) -> Placement {
    let Placement::Adjustable(first) = old.adjustable() else { return old };
    match (first.named_server(), old) {
        _ if number(old.copies()).is_none_or(|count| count >= copies) => old,
        (Some(server), _) => Placement::Adjustable(FirstCopies::Including(server, copies)),
        (None, Placement::Adjustable(_)) => Placement::Adjustable(FirstCopies::Count(copies)),
        (None, _) => Placement::Ring { factor: copies },
    }
}

/// Like `raised`, for an initial file. One that can't change its copies joins the files that are on every server.
pub(super) fn raised_initial(old: Placement, copies: u8, settings: &WorldSettings) -> Placement {
    let fills_cluster = usize::from(copies) >= settings.servers.len() && !matches!(old, Placement::Adjustable(_));
    // Where the protocol places the files, "every server" would mean its own number of copies.
    if fills_cluster && !settings.policy.description().places_files() {
        Placement::EveryServer
    } else {
        raised(old, copies)
    }
}

/// The command in a run in which these files always have so many copies.
pub(super) fn translate(mut command: Command, files: &[String], least: u8) -> Command {
    match &mut command {
        Command::Write { file, placement, .. }
        | Command::ByClient { request: FileRequest::Write { file, placement, .. }, .. }
        | Command::WithOptions { request: FileRequest::Write { file, placement, .. }, .. }
            if files.contains(file) =>
        {
            *placement = raised(*placement, least);
        }
        Command::SetCopies { file, copies, server } if files.contains(file) => {
            if let CopyCount::Exactly(count) = copies {
                *count = least.max(*count);
            }
            // The server that was to gain a copy may have one by now, and would lose it.
            *server = None;
        }
        _ => {}
    }
    command
}
