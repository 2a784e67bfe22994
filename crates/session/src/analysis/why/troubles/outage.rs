//! A file that is intact, but can't be read or written.

use replicarium_engine::check::{Claim, Obstacle, Statement};
use replicarium_engine::replication::Describe as _;
use replicarium_engine::say;
use replicarium_engine::sim::FileId;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Event, EventKind};

use super::{Kind, is_readable, row_of};
use crate::analysis::Trouble;
use crate::analysis::why::attribution::Attribution;
use crate::analysis::why::builder::Steps;
use crate::session::events::leads;
use crate::session::{Session, Subject};

#[derive(Clone, Copy, Debug)]
pub(crate) enum Outage {
    Unreadable,
    /// It can still be read, but no leader accepts its writes.
    NoLeader,
}

impl Outage {
    pub fn holds(self, session: &Session, row: &LedgerRow) -> bool {
        match self {
            Self::Unreadable => row.verdict == Verdict::Unavailable,
            Self::NoLeader => session.world.ledger_reason(row.file).1.claims().any(|claim| *claim == Claim::NoLeader),
        }
    }
}

impl Kind for Outage {
    fn trouble(&self) -> Trouble {
        Trouble::Unavailable
    }

    fn noun(&self) -> &'static str {
        "outage"
    }

    fn is_in(&self, run: &Session, name: &str) -> Option<bool> {
        Some(row_of(&run.world, name).is_some_and(|row| self.holds(run, &row)))
    }

    fn is_cured(&self, run: &Session, row: &LedgerRow) -> bool {
        is_readable(row) && !self.holds(run, row)
    }

    fn explain(&self, steps: &mut Steps<'_>, session: &Session, name: &str, _: &Attribution) -> Option<Statement> {
        Some(explain(steps, session, row_of(&session.world, name)?.file, *self))
    }
}

fn explain(steps: &mut Steps<'_>, session: &Session, file: FileId, kind: Outage) -> Statement {
    let events = session.events();
    let name = Statement::quote(session.file_name(file));
    steps.list_all(events.about(Subject::Acknowledged(file)).next_back().map(|done| done.id));
    let group = session.world.group_of(file);
    let reason = session.ledger_reason(file).1;
    let outage = session.world.outage(file);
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
    match (kind, outage, holders) {
        (Outage::NoLeader, Some(outage), _) => say![name, " can be read, but not written, because ", outage, "."],
        (_, Some(outage), Some(holders)) if is_unspecific => {
            say![name, " is intact on ", holders, ", but it can't be read because ", outage, "."]
        }
        (Outage::NoLeader, ..) => say![name, " can be read, but not written. ", reason],
        _ if reason.claims().any(|claim| matches!(claim, Claim::Acknowledged { writes: 2.., .. })) => {
            say![name, " is not lost, but not all of it can be read. ", reason]
        }
        _ => say![name, " is not lost, but it can't be read. ", reason],
    }
}
