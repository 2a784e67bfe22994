//! The command `set_copies`.

use std::collections::BTreeSet;

use replicarium_engine::world::{Command, FileRequest, Placement};
use serde::Deserialize;

use super::ServerName;
use crate::Scenario;
use crate::cluster::CopiesForm;
use crate::error::Problem;

/// A new number of copies.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields, expecting = "a table")]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "SetCopies"))]
pub(super) struct SetCopiesForm {
    /// The name of the file.
    file: String,
    /// A number, or "every server".
    copies: CopiesForm,
    /// The server that gains a copy, or that loses the one it has. By default the cluster chooses.
    server: Option<ServerName>,
}

impl SetCopiesForm {
    pub(super) fn command(&self, field: &str) -> Result<Command, Problem> {
        let CopiesForm(placement) = self.copies;
        if matches!(placement, Placement::OneServer(_)) {
            let message =
                "expected a number or \"every server\"; the key server names the one that gains or loses a copy";
            return Err(Problem::new(format!("{field}.set_copies.copies"), message));
        }
        let server = self.server.map(|ServerName(server)| server);
        Ok(Command::SetCopies { file: self.file.clone(), copies: placement.copies(), server })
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
        if named.contains(file) {
            *placement = placement.adjustable();
        }
    }
}
