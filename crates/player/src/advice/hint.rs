//! The lab's hint: the narrator's summary of the present, and one thing to try.

use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, Importance, OperationKind, OutcomeView, ReadFrom, ServerStatus, View};
use replicarium_session::Session;

use super::remedy::{self, Remedy};
use super::{Advice, Offer, Step};
use crate::action::is_service;
use crate::board::Board;
use crate::story::{Beat, caption, service_troubles, short_name};
use crate::verdicts::Verdicts;

/// What is true of a run now, and what to try.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hint {
    /// A few sentences.
    pub text: String,
    /// The label and the command of a button, if one click can follow the hint.
    pub button: Option<(String, Command)>,
}

/// The hint for a run that is now as `view` shows it.
#[must_use]
pub fn hint(session: &Session, view: &View, verdicts: &Verdicts) -> Hint {
    let state = match outage(session, view) {
        Some(outage) => format!("{outage} {}", service_troubles(session, view, verdicts).text()).trim_end().to_owned(),
        None => caption(&Beat::Summary, session, view, verdicts).text(),
    };
    let urgent = remedy::of_services(verdicts).or_else(|| remedy::most_urgent(session, view));
    if let Some(Remedy { reason, label, command }) = urgent {
        let advice = session.named(format!("{reason} {label}."));
        return Hint { text: format!("{state} {advice}"), button: Some((label, command)) };
    }
    let next = after_fault(session, view);
    let advice = match &next {
        Some(Remedy { reason, label, command: Command::Promote { .. } | Command::TakeOver { .. } }) => {
            format!("{reason} {label}, or wait.")
        }
        Some(Remedy { label, command: Command::Read { .. }, .. }) => format!("{label} to check that it survived."),
        Some(Remedy { label, .. }) => format!("{label} when you are ready."),
        None if is_service(view) => "Click a server to crash it, and watch which one handles the calls.".to_owned(),
        None => "Write a file and watch it spread, or click a server to break it.".to_owned(),
    };
    Hint { text: format!("{state} {advice}"), button: next.map(|next| (next.label, next.command)) }
}

/// The same hint for a table, which has a caption of its own.
pub(crate) fn beside_table(session: &Session, view: &View, board: &Board) -> Advice {
    let mut button = remedy::most_urgent(session, view).or_else(|| after_fault(session, view));
    // The column has that button. As advice it could mislead: some replicas copy a primary that comes back empty.
    let restart = button.take_if(|remedy| matches!(remedy.command, Command::Restart { .. }));
    let text = match outage(session, view) {
        Some(outage) => outage,
        None if button.is_some() || restart.is_some() || session.world().is_restoring() => String::new(),
        None if board.files().next().is_none() => "Write a file, and watch where it goes.".to_owned(),
        None => "Kill a server: which files survive?".to_owned(),
    };
    let offer = button.map(|Remedy { label, command, .. }| Offer { label, step: Step::Give(command) });
    Advice { text, offer, ..Advice::default() }
}

/// A fault ends only after the user has seen what survives it.
fn after_fault(session: &Session, view: &View) -> Option<Remedy> {
    remedy::promotion(view).or_else(|| read(session, view)).or_else(|| remedy::end_fault(view))
}

/// Why requests wait. A lost file with a group of its own waits forever, which the summary explains better.
fn outage(session: &Session, view: &View) -> Option<String> {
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
fn read(session: &Session, view: &View) -> Option<Remedy> {
    if session.world().is_restoring() {
        return None;
    }
    view.servers.iter().find(|server| server.status != ServerStatus::Up)?;
    let fault = session.events().incidents().iter().rfind(|event| event.importance() == Importance::Fault)?;
    let mut reads = view.operations.iter().filter(|one| one.kind == OperationKind::Read && one.started >= fault.at);
    let is_read = reads.any(|read| !matches!(read.outcome, OutcomeView::Refused(_) | OutcomeView::Unknown));
    let row = view.ledger.rows.iter().find(|row| !is_read && matches!(row.verdict, Verdict::Safe | Verdict::AtRisk))?;
    let command = Command::Read { file: row.name.clone(), from: ReadFrom::Primary };
    Some(Remedy { reason: String::new(), label: format!("Read {}", row.name), command })
}
