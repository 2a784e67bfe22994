//! How a trouble came about, from the events and the servers' own accounts. It names no cause: that takes a rerun.

use replicarium_engine::check::Statement;
use replicarium_engine::say;
use replicarium_engine::sim::OperationId;
use replicarium_engine::world::{Event, EventKind, OperationKind};

use super::attribution::Attribution;
use super::builder::{Account, Steps};
use super::symptom::{Symptom, lost_file};
use super::troubles::loss::Lost;
use super::troubles::{restorable_after_deletion, row_of};
use crate::analysis::adjustable::changes_of_copies;
use crate::session::{Session, Subject};

/// So many of the last changes of a file's copies are told.
const CHANGES_LIMIT: usize = 3;

pub(super) fn explain(session: &Session, name: &str, symptom: &Symptom, attribution: &Attribution) -> Account {
    let mut steps = Steps::new(session);
    let mut summary = symptom.kind().explain(&mut steps, session, name, attribution);
    if let Symptom::Unserved(_, Some(cause)) = symptom {
        let (file, of_file) = &**cause;
        let why = of_file.kind().explain(&mut steps, session, file, attribution);
        summary = summary.map(|summary| say![summary, why.map(|why| say![" ", why])]);
    }
    let mut summary = summary.unwrap_or_else(|| plain_fact(session, name, symptom));
    if let Symptom::Unserved(_, None) = symptom
        && let Some(file) = lost_file(session, name)
        && let Ok(loss) = session.explain_from_events(file)
    {
        summary = say![Statement::quote(loss.headline), " ", summary];
    }
    if let Symptom::Unserved(unserved, None) = symptom
        && unserved.trouble.lacks_file
        && let Some(file) = session.world.describe_service(name).and_then(|service| service.reads)
    {
        summary = say![summary, restorable_after_deletion(&session.world, file).map(Statement::quote)];
    }
    let causes = steps.attribute(attribution, symptom.kind().noun());
    if let Symptom::Lost(Lost::Acknowledged(Some(lost))) = symptom
        && lost.by_restore
    {
        list_deletion(&mut steps, session, name, lost.operation);
    }
    list_changes_of_copies(&mut steps, session, name);
    steps.finish(name, symptom.trouble(), &summary, causes)
}

/// What is said if the events don't show how a trouble came about.
fn plain_fact(session: &Session, name: &str, symptom: &Symptom) -> Statement {
    match (row_of(&session.world, name), symptom.ending()) {
        (Some(row), _) => say![Statement::quote(name), ": ", session.ledger_reason(row.file).1],
        (None, Some(ending)) => Statement::quote(session.sentence(&ending.ended)),
        (None, None) => say!["The events don't show how the ", symptom.kind().noun(), " came about."],
    }
}

/// A deletion is no cause if the restore would lose the write anyway, but the write was gone from then on.
fn list_deletion(steps: &mut Steps<'_>, session: &Session, name: &str, lost: OperationId) {
    let Some((file, last)) = session.world.written_file(name).zip(steps.last()) else { return };
    let events = session.events().up_to(last);
    let deletion = events.about(Subject::Acknowledged(file)).find_map(|event| match event.kind {
        EventKind::OperationDone { operation, kind: OperationKind::Delete, .. } if operation > lost => Some(operation),
        _ => None,
    });
    let request = deletion.and_then(|deletion| events.about(Subject::Operation(deletion)).next());
    steps.list_all(request.map(|request| request.id));
}

/// These explain why the file was on the servers that the other steps name.
fn list_changes_of_copies(steps: &mut Steps<'_>, session: &Session, name: &str) {
    let Some(last) = steps.last() else { return };
    let times = changes_of_copies(session, name);
    let is_change = |event: &&Event| {
        matches!(event.kind, EventKind::CopiesPlaced { file, .. } if session.file_name(file) == name)
            && event.cause.is_none()
            && times.contains(&event.at)
    };
    let changes = session.events().up_to(last).incidents().iter().rev().filter(is_change);
    steps.list_all(changes.take(CHANGES_LIMIT).map(|event| event.id));
}
