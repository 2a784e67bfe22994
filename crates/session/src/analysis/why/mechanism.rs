//! How a trouble came about, from the events and the servers' own accounts. It names no cause: that takes a rerun.

use replicarium_engine::check::{Claim, Obstacle, Statement};
use replicarium_engine::client::Refusal;
use replicarium_engine::notation::shown;
use replicarium_engine::replication::Describe as _;
use replicarium_engine::say;
use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::{Event, EventKind, Importance, OperationKind};

use super::attribution::Attribution;
use super::builder::{Account, Steps};
use super::symptom::{Ending, Symptom, ended, row_of};
use super::{Trouble, anomaly, copies, loss};
use crate::session::events::leads;
use crate::session::{Session, Subject};

pub(super) fn explain(session: &Session, name: &str, symptom: &Symptom, attribution: &Attribution) -> Account {
    let mut steps = Steps::new(session);
    let file = || Some(row_of(&session.world, name)?.file);
    let summary = match symptom {
        Symptom::Lost(_) => file().and_then(|file| loss::explain(&mut steps, session, file, attribution)),
        Symptom::LostUnacknowledged => {
            file().and_then(|file| loss::explain_unacknowledged(&mut steps, session, file, attribution))
        }
        Symptom::Unavailable | Symptom::NoLeader => {
            file().map(|file| explain_outage(&mut steps, session, file, symptom))
        }
        Symptom::Copy(server, health) => {
            file().and_then(|file| copies::explain(&mut steps, session, file, *server, *health))
        }
        Symptom::Operation(ending) if ending.trouble == Trouble::Failed => explain_failure(&mut steps, session, ending),
        Symptom::Operation(ending) => copies::explain_read(&mut steps, session, ending),
        Symptom::Overdue => file().and_then(|file| explain_wait(&mut steps, session, file)),
        Symptom::Divergence => file().and_then(|file| explain_divergence(&mut steps, session, file)),
        Symptom::Anomaly => anomaly::explain(&mut steps, session, name),
    };
    // If the events don't explain it, fall back to the ledger's reason.
    let reason = || Some(say![Statement::quote(name), ": ", session.ledger_reason(file()?).1]);
    steps.attribute(attribution);
    steps.finish(name, symptom.trouble(), &summary.or_else(reason).unwrap_or_default())
}

fn explain_outage(steps: &mut Steps<'_>, session: &Session, file: FileId, symptom: &Symptom) -> Statement {
    let (events, name) = (session.events(), Statement::quote(session.file_name(file)));
    steps.list_all(events.about(Subject::Acknowledged(file)).next_back().map(|done| done.id));
    let group = session.world.group_of(file);
    let (reason, outage) = (session.ledger_reason(file).1, session.world.outage(file));
    if outage.is_some() && !reason.claims().any(|claim| matches!(claim, Claim::StoppedHolders { .. })) {
        let is_decision =
            |event: &&Event| leads(&event.kind) == group && !matches!(event.kind, EventKind::InSyncChanged { .. });
        let decision = events.incidents().iter().rfind(is_decision).filter(|event| event.at >= session.start());
        steps.list_all(decision.map(|event| event.id));
    }
    if outage.iter().flat_map(Statement::claims).any(|claim| matches!(claim, Claim::SteppedDown(_))) {
        let steps_down = |event: &Event| matches!(&event.kind, EventKind::Protocol { fact, .. } if fact.serves_clients() == Some(false));
        steps.list_all(events.iter().rfind(steps_down).map(|event| event.id));
    }
    let holders = reason.claims().find(|claim| matches!(claim, Claim::Holders(_))).cloned();
    // The ledger only says that the leader is missing or not ready, and the outage says why.
    let is_unspecific =
        reason.claims().any(|claim| matches!(claim, Claim::NoLeader | Claim::Obstacle(Obstacle::NotReady(_))));
    match (symptom, outage, holders) {
        (Symptom::NoLeader, Some(outage), _) => say![name, " can be read, but not written, because ", outage, "."],
        (_, Some(outage), Some(holders)) if is_unspecific => {
            say![name, " is intact on ", holders, ", but it can't be read because ", outage, "."]
        }
        (Symptom::NoLeader, ..) => say![name, " can be read, but not written. ", reason],
        _ => say![name, " is not lost, but it can't be read. ", reason],
    }
}

fn explain_failure(steps: &mut Steps<'_>, session: &Session, ending: &Ending) -> Option<Statement> {
    let Ending { operation, started, ended: end, .. } = ending;
    let (EventKind::OperationStarted { kind, .. }, (_, file)) = (&started.kind, ended(&end.kind)?) else { return None };
    let events = session.events().up_to(end.id);
    let is_step =
        |event: &Event| matches!(event.kind, EventKind::UpdateLogged { .. } | EventKind::UpdateNotConfirmed { .. });
    steps.list_all([started.id, end.id]);
    steps.list_all(events.about(Subject::Operation(*operation)).filter(is_step).take(2).map(|event| event.id));
    let is_report = |event: &Event| matches!(&event.kind, EventKind::Protocol { fact, .. } if fact.importance() == Importance::Loss && fact.discards().is_none());
    steps.list_all(events.after(started.id).about(Subject::File(file)).rfind(is_report).map(|event| event.id));
    if matches!(end.kind, EventKind::OperationRefused { refusal: Refusal::TooFewInSync, .. }) {
        let group = session.world.group_of(file);
        let shrinks =
            |event: &&Event| matches!(event.kind, EventKind::InSyncChanged { group: of, .. } if Some(of) == group);
        steps.list_all(events.incidents().iter().rfind(shrinks).map(|event| event.id));
    }
    let why = session.failure(*operation).cloned().or_else(|| {
        let mut earlier = session.clone();
        earlier.seek(end.at);
        earlier.failure(*operation).cloned()
    });
    let outcome =
        if matches!(end.kind, EventKind::OperationUnknown { .. }) { " was not acknowledged" } else { " failed" };
    Some(say![request(session, *kind, file), outcome, why.map(|why| say![" because ", why]), "."])
}

/// Lists the last time that each of the two sites broke a rule of delivery.
fn explain_divergence(steps: &mut Steps<'_>, session: &Session, file: FileId) -> Option<Statement> {
    let difference = session.site_difference(file)?;
    let last_at = |site: Option<ServerId>| {
        session.events().about(Subject::File(file)).rfind(|event| {
            matches!(&event.kind, EventKind::Protocol { server, fact, .. } if site.is_none_or(|site| site == *server) && fact.importance() == Importance::Fault)
        })
    };
    let mut events: Vec<Event> = difference.sites.into_iter().filter_map(|site| last_at(Some(site))).collect();
    events.extend(last_at(None).filter(|_| events.is_empty()));
    events.sort_by_key(|event| event.id);
    steps.list_all(events.iter().map(|event| event.id));
    let start = say![Statement::quote(session.file_name(file)), " has diverged: ", difference.statement()];
    Some(events.iter().fold(start, |all, event| {
        say![
            all,
            " At ",
            Statement::quote(format!("{}, ", shown(event.at.since(session.start())))),
            Statement::quote(session.sentence(event))
        ]
    }))
}

fn explain_wait(steps: &mut Steps<'_>, session: &Session, file: FileId) -> Option<Statement> {
    let (operation, why) = session.world.overdue(file)?;
    let events = || session.events().about(Subject::Operation(operation));
    let started = events().next()?;
    let EventKind::OperationStarted { kind, .. } = started.kind else { return None };
    steps.list(started.id);
    steps.list_all(events().find(|event| matches!(event.kind, EventKind::UpdateLogged { .. })).map(|event| event.id));
    Some(say![request(session, kind, file), " still has no answer, because so far ", why, "."])
}

fn request(session: &Session, kind: OperationKind, file: FileId) -> Statement {
    let request = match kind {
        OperationKind::Write => "The write of ",
        OperationKind::Read => "The read of ",
        OperationKind::Delete => "The deletion of ",
        OperationKind::Call => "The call to ",
    };
    say![request, Statement::quote(session.file_name(file))]
}
