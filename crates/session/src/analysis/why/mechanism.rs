//! How a trouble came about, from the events and the servers' own accounts. It names no cause: that takes a rerun.

use replicarium_engine::check::Statement;
use replicarium_engine::say;
use replicarium_engine::world::{Event, EventKind};

use super::attribution::Attribution;
use super::builder::{Account, Steps};
use super::symptom::Symptom;
use super::troubles::row_of;
use crate::analysis::adjustable::changes_of_copies;
use crate::session::Session;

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
    // If the events don't explain it, fall back to the ledger's reason.
    let reason =
        || Some(say![Statement::quote(name), ": ", session.ledger_reason(row_of(&session.world, name)?.file).1]);
    steps.attribute(attribution);
    list_changes_of_copies(&mut steps, session, name);
    steps.finish(name, symptom.trouble(), &summary.or_else(reason).unwrap_or_default())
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
