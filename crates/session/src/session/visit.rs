//! Views a run at another time without moving the session.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::View;

use super::Session;
use super::events::Events;
use super::saved::{Saved, SavedWorlds};
use super::stride::Stride;

/// An incremental seek in a copy of a run. The original session does not move.
#[derive(Debug)]
pub struct Visit {
    copy: Session,
    to: Time,
    stride: Stride,
}

impl Session {
    /// Starts a visit to a time between start and end.
    #[must_use]
    pub fn visit(&self, to: Time) -> Visit {
        let to = to.max(self.start).min(self.end);
        let nearest = if to == self.now() { None } else { self.saved.last_until(to) };
        let from = nearest.map_or_else(|| self.snapshot(), |(_, saved)| saved.clone());
        Visit { copy: self.copy_from(from), to, stride: Stride::default() }
    }

    /// A copy that continues this run from now on, without its past events or invariant checks.
    pub(crate) fn unchecked_copy(&self) -> Self {
        let mut copy = self.copy_from(self.snapshot());
        copy.become_experiment();
        copy
    }

    /// A copy that continues this run from a saved world, without the events before it.
    fn copy_from(&self, from: Saved) -> Self {
        let Saved { world, observer, live_chaos, commands, planned, refused, has_plan_ended, events: _ } = from;
        Self {
            recording: self.recording.clone(),
            scenario: Arc::clone(&self.scenario),
            seed: self.seed,
            plan: Arc::clone(&self.plan),
            planned,
            refused,
            has_plan_ended,
            live_chaos,
            commands: self.commands.clone(),
            given: commands,
            world,
            observer,
            events: Events::default(),
            saved: SavedWorlds::new(),
            start: self.start,
            opening_events: self.opening_events,
            end: self.end,
        }
    }
}

impl Visit {
    /// Advances by one stride, and returns whether the target time has been reached.
    pub fn step(&mut self) -> bool {
        let now = self.copy.now();
        let events = self.copy.events().len();
        if now < self.to {
            self.copy.advance_without_saving(self.stride.next_stop(now, self.to));
            self.stride.adapt(self.copy.events().len() - events);
        }
        self.is_there()
    }

    /// Whether the target time has been reached.
    #[must_use]
    pub fn is_there(&self) -> bool {
        self.copy.now() >= self.to
    }

    /// The copy of the run. It has only the events since the saved world from which it started.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.copy
    }

    /// The view at the time reached so far.
    #[must_use]
    pub fn view(&self) -> View {
        self.copy.view()
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{ServerId, Span};
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn a_visit_shows_the_same_view_as_a_seek() {
        let mut session = Session::new(Scenario::by_slug("at-work").expect("the scenario is built in"), 61);
        let after = |milliseconds| Span::from_millis(milliseconds);
        session.advance(session.start() + after(700));
        session.apply(Command::Kill { server: ServerId(1) }).expect("the server is running");
        session.advance(session.now() + after(1_800));
        let now = session.now();
        let hash = session.trace_hash();
        for milliseconds in [0, 320, 700, 701, 1_900, 2_500, 9_000] {
            let at = session.start() + after(milliseconds);
            let mut visit = session.visit(at);
            while !visit.step() {}
            assert_eq!((session.now(), session.trace_hash()), (now, hash.clone()));
            let mut copy = session.clone();
            copy.seek(at);
            assert!(visit.view() == copy.view(), "{milliseconds} ms");
        }
    }
}
