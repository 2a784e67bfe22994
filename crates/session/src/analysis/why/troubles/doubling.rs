//! An edit that counts more than once.

use replicarium_engine::check::{Claim, Statement};
use replicarium_engine::replication::{Describe as _, Importance};
use replicarium_engine::say;
use replicarium_engine::sim::{EventId, FileId};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Event, EventKind};

use super::{Kind, is_readable, row_of};
use crate::analysis::Trouble;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::session::{Session, Subject};

/// The maximum number of applications that are listed.
const APPLICATIONS_LIMIT: usize = 20;

#[derive(Clone, Copy, Debug)]
pub(crate) struct Doubling {
    /// A remedy must not make the file unreadable, but it need not end an outage too.
    is_readable: bool,
}

impl Doubling {
    pub fn new(session: &Session, row: &LedgerRow) -> Option<Self> {
        Self::holds(session, row).then(|| Self { is_readable: is_readable(row) })
    }

    fn holds(session: &Session, row: &LedgerRow) -> bool {
        row.verdict != Verdict::Deleted && session.world.applied_twice(row.file).is_some()
    }
}

impl Kind for Doubling {
    fn trouble(&self) -> Trouble {
        Trouble::AppliedTwice
    }

    fn noun(&self) -> &'static str {
        "double count"
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        Some(row_of(&run.world, name).is_some_and(|row| Self::holds(run, &row)))
    }

    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        let is_no_worse = is_readable(row) || (!self.is_readable && row.verdict == Verdict::Unavailable);
        is_no_worse && !Self::holds(run, row)
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, name: &str, _: &Attribution) -> Option<Statement> {
        let file = row_of(&session.world, name)?.file;
        let own: Vec<Event> = session.events().about(Subject::Operation(session.world.applied_twice(file)?)).collect();
        let applications: Vec<EventId> = own
            .iter()
            .filter(|event| matches!(event.kind, EventKind::UpdateLogged { .. }))
            .map(|event| event.id)
            .collect();
        let started = own.first()?.id;
        steps.list(started);
        for application in applications.iter().copied().take(APPLICATIONS_LIMIT) {
            let is_retry =
                |event: &&Event| event.id < application && matches!(event.kind, EventKind::OperationRetried { .. });
            steps.list_all(own.iter().rfind(is_retry).map(|event| event.id));
            steps.list(application);
        }
        let has_no_key =
            own.iter().any(|event| matches!(event.kind, EventKind::OperationRetried { with_key: false, .. }));
        let how = match (applications.len(), has_no_key) {
            (2.., true) => Some(" Its client retried it without an idempotency key."),
            (2.., false) => Some(" Its request arrived again, and was not recognized."),
            _ => {
                steps.list_all(first_reported_fault(session, file, started));
                None
            }
        };
        let omitted = (applications.len() > APPLICATIONS_LIMIT).then_some(" Only the first applications are listed.");
        Some(say![
            "An edit of ",
            Statement::quote(name),
            Claim::AppliedTwice,
            " was applied more than once.",
            how,
            omitted
        ])
    }
}

/// The protocol's first report of a fault with the file after an event, such as an update that a site applied again.
fn first_reported_fault(session: &Session, file: FileId, after: EventId) -> Option<EventId> {
    session.events().after(after).about(Subject::File(file)).find_map(|event| match &event.kind {
        EventKind::Protocol { fact, .. } if fact.importance() == Importance::Fault => Some(event.id),
        _ => None,
    })
}
