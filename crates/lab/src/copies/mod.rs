//! Changing how many copies a file has.

pub(crate) mod change;
pub(crate) mod rerun;
pub(crate) mod stepper;
#[cfg(test)]
mod tests;

use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Command, FileRequest, Placement, View};
use replicarium_session::Session;
use replicarium_stage::scene::focus::has_adjustable_files;
use replicarium_stage::words::list;

use crate::design;

/// More servers than this are counted instead of named.
const NAMES_LIMIT: usize = 6;

/// Whether − and + can change the copies of this run's files.
pub(crate) fn are_adjustable(session: &Session) -> bool {
    has_adjustable_files(session.scenario()) || design::has_adjustable_files(session)
}

/// The parts of a write that matter if it creates its file.
pub(crate) struct NewFile<'a> {
    pub(crate) name: &'a str,
    pub(crate) placement: &'a mut Placement,
}

impl<'a> NewFile<'a> {
    pub(crate) fn from_command(command: &'a mut Command) -> Option<Self> {
        match command {
            Command::Write { file, placement, .. }
            | Command::ByClient { request: FileRequest::Write { file, placement, .. }, .. }
            | Command::WithOptions { request: FileRequest::Write { file, placement, .. }, .. } => {
                Some(Self { name: file, placement })
            }
            _ => None,
        }
    }
}

/// Where an existing file belongs, in the words of the write dialog.
pub(crate) fn placement_label(row: &LedgerRow, view: &View) -> String {
    let servers: Vec<_> = row.copies.iter().map(|(server, _)| *server).collect();
    match servers[..] {
        [] => "On no server".to_owned(),
        [only] => format!("One copy, on {only} only"),
        _ if servers.len() == view.servers.len() => "On every server".to_owned(),
        _ => format!("On {}", list(&servers, NAMES_LIMIT, "servers")),
    }
}
