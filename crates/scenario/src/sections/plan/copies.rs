//! The command `set_copies`.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::world::{Command, CopyCount, FileRequest};
use serde::Deserialize;

use super::{AtForm, ServerName};
use crate::Scenario;
use crate::sections::cluster::{FileForm, placement};
use crate::sections::copy_count::CopyCountForm;

/// A new number of copies.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SetCopies"))]
pub(super) struct SetCopiesForm {
    /// The name of the file.
    file: String,
    /// A number, or "every server".
    copies: CopyCountForm,
    /// The server that gains a copy, or that loses the one it has. By default the cluster chooses.
    server: Option<ServerName>,
}

impl SetCopiesForm {
    pub(super) fn command(&self) -> Command {
        let copies = self.copies.0.map_or(CopyCount::EveryServer, CopyCount::Exactly);
        let server = self.server.map(|ServerName(server)| server);
        Command::SetCopies { file: self.file.clone(), copies, server }
    }
}

/// The files that the plan gives another number of copies: by a command, or by writing them again after a deletion.
pub(crate) fn files_with_new_copies(files: &[FileForm], plan: &[AtForm]) -> BTreeSet<String> {
    let deleted: BTreeSet<&String> = plan.iter().filter_map(|at| Some(&at.delete.as_ref()?.0.file)).collect();
    let declared = files.iter().map(|file| (&file.name, file.copies));
    let written = plan.iter().filter_map(|at| at.write.as_ref()).map(|write| (&write.file, write.copies));
    let mut first = BTreeMap::new();
    let mut named: BTreeSet<String> = plan.iter().filter_map(|at| Some(at.set_copies.as_ref()?.file.clone())).collect();
    for (file, copies) in declared.chain(written).filter(|(file, _)| deleted.contains(file)) {
        let wanted = placement(copies, None);
        if *first.entry(file).or_insert(wanted) != wanted && copies.is_some() {
            named.insert(file.clone());
        }
    }
    named
}

/// Marks the writes of these files that name their copies. A command can't tell them from the writes that name none.
pub(crate) fn mark_placed_writes(plan: &mut [AtForm], named: &BTreeSet<String>) {
    for write in plan.iter_mut().filter_map(|at| at.write.as_mut()) {
        if write.copies.is_some() && named.contains(&write.file) {
            write.adjustable = Some(true);
        }
    }
}

pub(crate) fn make_adjustable(scenario: &mut Scenario, mut named: BTreeSet<String>) {
    let declared = scenario.files.iter_mut().map(|(file, _, placement)| (file, placement));
    let written = scenario.plan.iter_mut().filter_map(|timed| match &mut timed.command {
        Command::Write { file, placement, .. }
        | Command::ByClient { request: FileRequest::Write { file, placement, .. }, .. }
        | Command::WithOptions { request: FileRequest::Write { file, placement, .. }, .. } => Some((file, placement)),
        _ => None,
    });
    for (file, placement) in declared.chain(written) {
        // A later write without a placement must not look like one that asks for every server.
        if named.remove(file) {
            *placement = placement.adjustable();
        }
    }
}
