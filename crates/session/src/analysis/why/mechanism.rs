//! How a trouble came about, from the events and the servers' own accounts. It names no cause: that takes a rerun.

use replicarium_engine::check::Statement;
use replicarium_engine::say;

use super::attribution::Attribution;
use super::builder::{Account, Steps};
use super::symptom::Symptom;
use super::troubles::row_of;
use crate::session::Session;

pub(super) fn explain(session: &Session, name: &str, symptom: &Symptom, attribution: &Attribution) -> Account {
    let mut steps = Steps::new(session);
    let summary = symptom.kind().explain(&mut steps, session, name, attribution);
    // If the events don't explain it, fall back to the ledger's reason.
    let reason =
        || Some(say![Statement::quote(name), ": ", session.ledger_reason(row_of(&session.world, name)?.file).1]);
    steps.attribute(attribution);
    steps.finish(name, symptom.trouble(), &summary.or_else(reason).unwrap_or_default())
}
