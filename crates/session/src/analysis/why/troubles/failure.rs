//! An operation that is refused, or gets no answer.
//!
//! A request counts as unanswered after its client's timeout for one attempt, but after at least 1 s and at most 5 s.

use replicarium_engine::check::{Claim, Statement};
use replicarium_engine::client::Refusal;
use replicarium_engine::replication::Describe as _;
use replicarium_engine::say;
use replicarium_engine::sim::{EventId, FileId, ServerId};
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Event, EventKind, Importance, OperationKind};

use super::ending::{Ending, ended, last_ending};
use super::{Kind, Sought, is_readable, row_of};
use crate::analysis::Trouble;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::session::{EventList, Session, Subject};

pub(in crate::analysis) const SOUGHT: Sought = Sought {
    name: "outage",
    noun: "lasting outage",
    trouble: Trouble::Failed,
    outcome: "requests to {file} keep failing",
    expectation: None,
};

#[derive(Clone, Debug)]
pub(crate) enum Failed {
    Ended(Box<Ending>),
    /// An operation has waited for long, and has not ended.
    Overdue,
}

impl Failed {
    pub fn overdue(session: &Session, row: &LedgerRow) -> Option<Self> {
        session.world.overdue(row.file).map(|_| Self::Overdue)
    }
}

impl Kind for Failed {
    fn trouble(&self) -> Trouble {
        Trouble::Failed
    }

    fn noun(&self) -> &'static str {
        match self {
            Self::Ended(_) => "failure",
            Self::Overdue => "wait",
        }
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        match self {
            Self::Ended(ending) => ending.recurs_in(run),
            Self::Overdue => Some(row_of(&run.world, name).is_some_and(|row| Self::overdue(run, &row).is_some())),
        }
    }

    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        is_readable(row)
            && last_ending(run, row.file).is_some_and(|last| Ending::new(run, last).is_err())
            && Self::overdue(run, row).is_none()
    }

    fn explain(
        &self,
        steps: &mut Steps<'_>,
        session: &Session,
        name: &str,
        attribution: &Attribution,
    ) -> Option<Statement> {
        match self {
            Self::Ended(ending) => explain_failure(steps, session, ending, attribution),
            Self::Overdue => explain_wait(steps, session, row_of(&session.world, name)?.file),
        }
    }
}

fn explain_failure(
    steps: &mut Steps<'_>,
    session: &Session,
    ending: &Ending,
    attribution: &Attribution,
) -> Option<Statement> {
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
    // If the operation also fails without the fault that it met, that fault is not the reason.
    let stops = why.as_ref().map_or_default(|why| blamed_stops(why, events, started.id));
    let why = why.filter(|_| !stops.iter().any(|stop| attribution.irrelevant.contains(stop)));
    steps.list_all(stops);
    let outcome =
        if matches!(end.kind, EventKind::OperationUnknown { .. }) { " was not acknowledged" } else { " failed" };
    Some(say![request(session, *kind, file), outcome, why.map(|why| say![" because ", why]), "."])
}

/// The faults that stopped the servers on which a diagnosis rests.
fn blamed_stops(diagnosis: &Statement, events: EventList<'_>, started: EventId) -> Vec<EventId> {
    let stop = |claim: &Claim| match *claim {
        Claim::Stopped { server, .. } => stops(events, server).next_back(),
        Claim::Received(server) => stops(events.after(started), server).next(),
        _ => None,
    };
    diagnosis.claims().filter_map(stop).collect()
}

/// The faults that stopped a server.
pub(super) fn stops(events: EventList<'_>, of: ServerId) -> impl DoubleEndedIterator<Item = EventId> {
    let stops = events.incidents().iter().filter(move |event| match event.kind {
        EventKind::ServerCrashed { server, .. }
        | EventKind::ServerKilled { server }
        | EventKind::ServerPaused { server }
        | EventKind::DiskWiped { server } => server == of,
        _ => false,
    });
    // A crash may be the effect of another fault, such as the outage of a zone.
    stops.map(|stop| stop.cause.unwrap_or(stop.id))
}

fn explain_wait(steps: &mut Steps<'_>, session: &Session, file: FileId) -> Option<Statement> {
    let (operation, why) = session.world.overdue(file)?;
    let events = || session.events().about(Subject::Operation(operation));
    let started = events().next()?;
    let EventKind::OperationStarted { kind, .. } = started.kind else { return None };
    steps.list(started.id);
    steps.list_all(events().find(|event| matches!(event.kind, EventKind::UpdateLogged { .. })).map(|event| event.id));
    Some(say![request(session, kind, file), " still has no answer: ", why, "."])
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
