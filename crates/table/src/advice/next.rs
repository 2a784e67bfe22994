//! What to try next in any cluster.

use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, Importance, OperationKind, OutcomeView, ReadFrom, ServerStatus, View};
use replicarium_session::Session;
use replicarium_stage::words::short_name;

use super::remedy::{self, Recommendation};
use super::{Advice, Offer, Step};
use crate::grid::Grid;

/// The same hint for a table, which has a caption of its own.
pub fn beside_table(session: &Session, view: &View, grid: &Grid) -> Advice {
    let mut button = remedy::most_urgent(session, view).or_else(|| after_fault(session, view));
    // The column has that button. As advice it could mislead: some replicas copy a primary that comes back empty.
    let restart = button.take_if(|remedy| matches!(remedy.command, Command::Restart { .. }));
    let text = match outage(session, view) {
        Some(outage) => outage,
        None if button.is_some() || restart.is_some() || session.world().is_restoring() => String::new(),
        None if grid.files().next().is_none() => "Write a file, and watch where it goes.".to_owned(),
        None => "Kill a server. Which files survive?".to_owned(),
    };
    let offer = button.map(|Recommendation { label, command, .. }| Offer { label, step: Step::Give(command) });
    Advice { offer, ..Advice::hint(text) }
}

/// A fault ends only after the user has seen what survives it.
pub fn after_fault(session: &Session, view: &View) -> Option<Recommendation> {
    remedy::promotion(view).or_else(|| read(session, view)).or_else(|| remedy::end_fault(view))
}

/// Why requests wait. A lost file with a group of its own waits forever, which the summary explains better.
pub fn outage(session: &Session, view: &View) -> Option<String> {
    let rows = &view.ledger.rows;
    let has_own_group = |row: &LedgerRow| session.describe(row.file).is_some_and(|file| file.wanted.is_some());
    let mut blocked = rows.iter().filter(|row| !row.is_reachable && (row.verdict.is_intact() || !has_own_group(row)));
    blocked.find_map(|row| {
        let why = session.outage(row.file)?;
        let is_partial = has_own_group(row) && rows.iter().any(|other| other.is_reachable);
        let scope = if is_partial { format!(" for {}", short_name(&row.name)) } else { String::new() };
        Some(format!("Requests{scope} wait, because {why}."))
    })
}

/// A readable file, if a server is down and no read has been tried since the last fault. A restore comes first.
fn read(session: &Session, view: &View) -> Option<Recommendation> {
    if session.world().is_restoring() {
        return None;
    }
    view.servers.iter().find(|server| server.status != ServerStatus::Up)?;
    let fault = session.events().incidents().iter().rfind(|event| event.importance() == Importance::Fault)?;
    let mut reads = view.operations.iter().filter(|one| one.kind == OperationKind::Read && one.started >= fault.at);
    let is_read = reads.any(|read| !matches!(read.outcome, OutcomeView::Refused(_) | OutcomeView::Unknown));
    let row = view.ledger.rows.iter().find(|row| !is_read && matches!(row.verdict, Verdict::Safe | Verdict::AtRisk))?;
    let command = Command::Read { file: row.name.clone(), from: ReadFrom::Primary };
    Some(Recommendation { reason: String::new(), label: format!("Read {}", row.name), command })
}
