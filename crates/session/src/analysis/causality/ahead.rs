//! Looks ahead into the recorded future by running a copy of the session, without changing the original.

use replicarium_engine::sim::{OperationId, Time};
use replicarium_engine::world::World;

use crate::session::{EventList, Session};

/// A copy of a session that runs ahead of it.
#[derive(Clone)]
pub(super) struct Ahead {
    /// The time at which it was copied.
    pub began: Time,
    copy: Session,
}

impl Ahead {
    pub fn new(session: &Session) -> Self {
        Self { began: session.now(), copy: session.unchecked_copy() }
    }

    /// Advances to `until`, or until there are at least `most` new events. Returns whether `until` was reached.
    ///
    /// It stops only between moments, because callers take all events up to its current time to be known.
    pub fn run(&mut self, until: Time, most: usize) -> bool {
        let enough = self.events().len().saturating_add(most);
        while self.copy.now() < until && self.events().len() < enough {
            self.copy.run_next_moment(until);
        }
        self.copy.now() >= until
    }

    pub fn world(&self) -> &World {
        &self.copy.world
    }

    pub fn is_stale(&self, read: OperationId) -> bool {
        self.copy.missed_by(read).is_some()
    }

    /// The events since it was copied.
    pub fn events(&self) -> EventList<'_> {
        self.copy.events()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replicarium_engine::sim::{ServerId, Span};
    use replicarium_engine::world::{Command, EventKind, RandomFault, RandomFaultKind};
    use replicarium_scenario::Scenario;

    use super::*;
    use crate::analysis::causality::Causality;

    fn begin(plan: &str) -> Session {
        let text = format!("version = 2\n[[files]]\nname = \"a.txt\"\ntext = \"x\"\n{plan}");
        Session::new(&Arc::new(Scenario::parse("a.toml", &text).expect("the input is valid")), 7)
    }

    fn advance(session: &mut Session, milliseconds: u64) {
        session.advance(session.now() + Span::from_millis(milliseconds));
    }

    /// Looks ahead from a time in the past to the end, `most` events at a time, and compares with the real run.
    fn assert_matches_the_run(run: &Session, from_milliseconds: u64, most: usize) {
        let mut session = run.clone();
        session.seek(run.start() + Span::from_millis(from_milliseconds));
        let mut causality = Causality::default();
        causality.refresh(&session);
        while causality.look_ahead(&session, run.end(), most) {}
        let known = causality.known(&session);
        for event in run.events() {
            assert_eq!(known.find(event.id), Some(event), "from {from_milliseconds} ms, {most} at a time");
        }
        assert_eq!((known.last_id(), causality.known_to(&session)), (run.events().last_id(), run.end()));
    }

    #[test]
    fn looking_ahead_includes_random_faults() {
        let mut session = begin("");
        advance(&mut session, 100);
        let lasts = Span::from_millis(300);
        let faults = vec![RandomFault { kind: RandomFaultKind::Crash, per_minute_hundredths: 6_000, lasts }];
        session.apply(Command::BeginChaos { faults, span: Span::from_millis(10_000) }).expect("the rate is valid");
        advance(&mut session, 2_000);
        session.apply(Command::EndChaos).expect("chaos has begun");
        advance(&mut session, 1_000);
        assert!(session.chaos().total() > 1, "{:?}", session.chaos());
        for from in [200, 0, 2_100] {
            assert_matches_the_run(&session, from, 50);
        }
    }

    #[test]
    fn looking_ahead_includes_refusals_of_planned_commands() {
        let mut session = begin("[[at]]\ntime = \"100 ms\"\ncrash = \"S2\"\n");
        advance(&mut session, 50);
        session.apply(Command::Kill { server: ServerId(2) }).expect("the server is running");
        advance(&mut session, 300);
        assert!(session.events().iter().any(|event| matches!(event.kind, EventKind::CommandRefused { .. })));
        assert_matches_the_run(&session, 0, 50);
    }

    #[test]
    fn looking_ahead_includes_all_events_of_the_last_moment() {
        let mut session = begin("");
        advance(&mut session, 100);
        for server in [ServerId(2), ServerId(3)] {
            session.apply(Command::Crash { server }).expect("the server is running");
        }
        assert_matches_the_run(&session, 0, 1);
    }
}
