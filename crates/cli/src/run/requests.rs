//! The table of what the clients asked for, and what they got.

use replicarium_engine::client::Refusal;
use replicarium_engine::replication::Edit;
use replicarium_engine::sim::Content;
use replicarium_engine::text::{counted, quoted};
use replicarium_engine::world::{EventKind, OperationKind, OperationView, OutcomeView};
use replicarium_report::span_milliseconds;
use replicarium_session::{Session, Subject};

use crate::lines::Lines;
use crate::table;
use crate::value::seconds;

/// A run with more requests shows only its metrics.
pub const REQUESTS_LIMIT: u64 = 20;
/// Longer contents are shown by their size.
const CHARACTERS_LIMIT: usize = 40;

/// A row for each request since the initial files were written.
pub fn lines(session: &Session) -> Lines {
    let view = session.view();
    let mut operations: Vec<_> = view.operations.iter().filter(|one| one.started >= session.start()).collect();
    operations.sort_by_key(|operation| operation.id);
    let row = |operation: &OperationView| {
        let waited = operation.ended.unwrap_or(session.now()).since(operation.started);
        vec![
            seconds(span_milliseconds(operation.started.since(session.start()))),
            requester(session, operation),
            request(session, operation),
            seconds(span_milliseconds(waited)),
            answer(session, operation),
        ]
    };
    table::table(&["at", "client", "request", "waited", "answer"], operations.into_iter().map(row))
}

/// A restore writes its files back through the first client.
fn requester(session: &Session, operation: &OperationView) -> String {
    let events = session.events();
    let start = events.about(Subject::Operation(operation.id)).next();
    let cause = start.and_then(|event| events.find(event.cause?));
    if cause.is_some_and(|event| {
        matches!(event.kind, EventKind::RestoreStarted { .. } | EventKind::FileRestoreStarted { .. })
    }) {
        return "(restore)".to_owned();
    }
    session.named(operation.client.to_string())
}

fn request(session: &Session, operation: &OperationView) -> String {
    let name = &operation.name;
    match operation.kind {
        OperationKind::Read => format!("read {name}"),
        OperationKind::Delete => format!("delete {name}"),
        OperationKind::Call => format!("call {name}"),
        OperationKind::Write => {
            let (_, edit) = session.world().recorded_value(operation.id);
            match (edit, session.world().written_content(operation.id)) {
                (Some(edit), _) => describe_edit(edit, name),
                (None, Some(content)) => format!("write {} to {name}", describe_content(content)),
                (None, None) => format!("write {name}"),
            }
        }
    }
}

fn describe_edit(edit: &Edit, file: &str) -> String {
    match edit {
        Edit::Increment(amount) => format!("increment {file} by {amount}"),
        Edit::Add(line) => format!("add {} to {file}", quoted(line)),
        Edit::Remove(line) => format!("remove {} from {file}", quoted(line)),
        Edit::Insert { text, .. } => format!("insert {} into {file}", quoted(text)),
        Edit::Erase { count, .. } => format!("erase {} of {file}", counted(u64::from(*count), "character")),
        _ => format!("edit {file}"),
    }
}

fn describe_content(content: &Content) -> String {
    match str::from_utf8(content.bytes()) {
        Ok(text) if text.chars().count() <= CHARACTERS_LIMIT => quoted(text),
        _ => counted(content.size_bytes(), "byte"),
    }
}

fn answer(session: &Session, operation: &OperationView) -> String {
    let failure = |outcome: &str| match session.failure(operation.id) {
        Some(reason) => session.named(format!("{outcome}: {}", reason.in_the_past())),
        None => outcome.to_owned(),
    };
    match &operation.outcome {
        OutcomeView::Pending => "still waiting".to_owned(),
        OutcomeView::Unknown => failure("outcome unknown"),
        OutcomeView::Refused(Refusal::NoAnswer) => failure("timed out"),
        OutcomeView::Refused(_) => failure("refused"),
        OutcomeView::Ok { content, .. } if operation.kind == OperationKind::Read => {
            let value = value_read(operation, content.as_ref());
            match session.missed_by(operation.id) {
                Some(version) => format!("{value}, stale: it misses {version}"),
                None => value,
            }
        }
        OutcomeView::Ok { content, .. } if operation.kind == OperationKind::Call => {
            let call = session.world().call_view(operation.id);
            let by = call.as_ref().and_then(|call| call.server).map(|server| session.named(format!(" by {server}")));
            let text = content.as_ref().map(|content| format!(": {}", describe_content(content)));
            let stale = if call.is_some_and(|call| call.is_stale) { ", stale" } else { "" };
            format!("answered{}{}{stale}", by.unwrap_or_default(), text.unwrap_or_default())
        }
        OutcomeView::Ok { version: Some(version), .. } => format!("acknowledged as {version}"),
        OutcomeView::Ok { version: None, .. } => "answered".to_owned(),
    }
}

fn value_read(read: &OperationView, newest: Option<&Content>) -> String {
    let describe = |content: Option<&Content>| match content {
        None => "not found".to_owned(),
        Some(content) if content.is_corrupt() => format!("{} (corrupt)", describe_content(content)),
        Some(content) => describe_content(content),
    };
    if read.siblings.len() < 2 {
        return describe(newest);
    }
    let values: Vec<String> = read.siblings.iter().map(|copy| describe(copy.content.as_ref())).collect();
    format!("siblings {}", values.join(" and "))
}
