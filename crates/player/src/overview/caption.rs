//! The caption of any cluster: what became of the user's request or else what is broken, and the narrator's summary.

use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Command, OperationKind, OutcomeView, View};
use replicarium_session::Session;
use replicarium_stage::words::{list, short_name};
use replicarium_table::caption::{Caption, Tone, Topic};
use replicarium_table::grid::Grid;
use replicarium_table::grid::column::ServerState;
use replicarium_table::origin::{given, has_workload};
use replicarium_table::verdicts::Verdicts;

use crate::story;
use crate::story::Beat;

pub(super) fn of(session: &Session, view: &View, grid: &Grid, verdicts: &Verdicts) -> Caption {
    let sentences = last_request(session, view).map_or_else(|| faults(view, grid), |sentence| vec![sentence]);
    let mut caption = Caption::plain(Topic::Summary, &session.named(sentences.join(" ")));
    if !sentences.is_empty() {
        caption.parts.push((Tone::Plain, " ".to_owned()));
    }
    caption.parts.extend(story::caption(&Beat::Summary, session, view, verdicts).parts);
    caption
}

fn faults(view: &View, grid: &Grid) -> Vec<String> {
    let mut sentences = Vec::new();
    let mut report = |state: ServerState, singular: &str, plural: &str| {
        let columns = grid.columns.iter().filter(|column| column.state == state);
        let servers: Vec<ServerId> = columns.map(|column| column.id).collect();
        if !servers.is_empty() {
            let predicate = if servers.len() == 1 { singular } else { plural };
            sentences.push(format!("{} {predicate}.", list(&servers, 3, "servers")));
        }
    };
    report(ServerState::Killed, "is gone, and so is its disk", "are gone, and so are their disks");
    report(ServerState::Crashed, "has crashed", "have crashed");
    report(ServerState::Paused, "is paused", "are paused");
    report(ServerState::CutOff, "is cut off from the rest", "are cut off from the rest");
    if grid.columns.iter().all(|column| column.state != ServerState::CutOff) {
        match view.links.iter().chain(&view.client_cuts).filter(|link| link.cut).count() {
            0 => {}
            1 => sentences.push("One link is cut.".to_owned()),
            count => sentences.push(format!("{count} links are cut.")),
        }
    }
    sentences
}

/// The outcome of the last request, if the user has done nothing else since. A workload's would change too quickly.
fn last_request(session: &Session, view: &View) -> Option<String> {
    let last = given(session).next_back()?.plain();
    let is_request = matches!(*last, Command::Write { .. } | Command::Read { .. } | Command::Delete { .. });
    if !is_request || has_workload(session) {
        return None;
    }
    let operation = view.operations.last()?;
    let noun = match operation.kind {
        OperationKind::Write => "write",
        OperationKind::Delete => "deletion",
        OperationKind::Read | OperationKind::Call => "read",
    };
    let outcome = match &operation.outcome {
        // The summary covers a first write that has reached a server.
        OutcomeView::Pending if view.ledger.rows.iter().all(|row| row.acknowledged.is_none()) => return None,
        OutcomeView::Pending => "has no answer yet".to_owned(),
        OutcomeView::Ok { .. } if operation.kind != OperationKind::Read => "is acknowledged".to_owned(),
        OutcomeView::Ok { content: Some(content), .. } if content.is_corrupt() => "returned corrupt data".to_owned(),
        OutcomeView::Ok { version: Some(version), content: Some(_) } => {
            let remark = if session.missed_by(operation.id).is_some() { ", which is stale" } else { "" };
            format!("returned {version}{remark}")
        }
        OutcomeView::Ok { .. } => "found no such file".to_owned(),
        OutcomeView::Refused(_) => "failed".to_owned(),
        OutcomeView::Unknown => "timed out".to_owned(),
    };
    Some(format!("The {noun} of {} {outcome}.", short_name(&operation.name)))
}
