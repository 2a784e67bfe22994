//! The command `set_copies`.

use std::collections::BTreeSet;

use replicarium_engine::world::{Command, CopyCount, FileRequest};
use serde::Deserialize;

use super::{AtForm, ServerName};
use crate::Scenario;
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

/// Marks the writes that name their copies, of each file that the plan gives another number. A command can't tell them
/// from the writes that name none.
pub(crate) fn mark_placed_writes(plan: &mut [AtForm]) {
    let named: BTreeSet<String> = plan.iter().filter_map(|at| Some(at.set_copies.as_ref()?.file.clone())).collect();
    for write in plan.iter_mut().filter_map(|at| at.write.as_mut()) {
        if write.copies.is_some() && named.contains(&write.file) {
            write.adjustable = Some(true);
        }
    }
}

/// Makes every file adjustable that the plan gives another number of copies.
pub(crate) fn make_adjustable(scenario: &mut Scenario) {
    let mut named = BTreeSet::new();
    for timed in &scenario.plan {
        if let Command::SetCopies { file, .. } = &timed.command {
            named.insert(file.clone());
        }
    }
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
