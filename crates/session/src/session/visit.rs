//! A look at another moment of a run, without going there.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::View;

use super::Session;
use super::events::Events;
use super::saved::{Saved, SavedWorlds};
use super::stride::Stride;

/// The way of a copy of a run to another moment. The run itself stays where it is.
#[derive(Debug)]
pub struct Visit {
    there: Session,
    to: Time,
    stride: Stride,
}

impl Session {
    /// Sets out for a moment between start and end.
    #[must_use]
    pub fn visit(&self, to: Time) -> Visit {
        let to = to.max(self.start).min(self.end);
        let nearest = self.saved.last_until(to).filter(|_| to != self.now());
        let from = nearest.map_or_else(|| self.to_save(), |(_, saved)| saved.clone());
        let Saved { world, observer, live_chaos, commands, planned, refused, events: _ } = from;
        let there = Self {
            recording: self.recording.clone(),
            scenario: Arc::clone(&self.scenario),
            seed: self.seed,
            plan: Arc::clone(&self.plan),
            planned,
            refused,
            live_chaos,
            commands: self.commands.clone(),
            given: commands,
            world,
            observer,
            events: Events::default(),
            saved: SavedWorlds::for_cluster(self.scenario.settings.servers.len()),
            start: self.start,
            opening_events: self.opening_events,
            end: self.end,
        };
        Visit { there, to, stride: Stride::default() }
    }
}

impl Visit {
    /// Goes on by some events; whether it is there.
    pub fn step(&mut self) -> bool {
        let (now, events) = (self.there.now(), self.there.events().len());
        if now < self.to {
            self.there.advance_without_saving(self.stride.from(now, self.to));
            self.stride.was(self.there.events().len() - events);
        }
        self.is_there()
    }

    /// Whether it has got to the moment.
    #[must_use]
    pub fn is_there(&self) -> bool {
        self.there.now() >= self.to
    }

    /// The copy of the run. It has only the events since the saved world from which it started.
    #[must_use]
    pub fn session(&self) -> &Session {
        &self.there
    }

    /// A picture of where it has got.
    #[must_use]
    pub fn view(&self) -> View {
        self.there.view()
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{ServerId, Span};
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;

    #[test]
    fn what_is_seen_from_afar_is_what_is_seen_there() {
        let mut session = Session::new(Scenario::by_slug("at-work").expect("it is built in"), 61);
        let after = |milliseconds| Span::from_millis(milliseconds);
        session.advance(session.start() + after(700));
        session.apply(Command::Kill { server: ServerId(1) }).expect("it runs");
        session.advance(session.now() + after(1_800));
        let (now, hash) = (session.now(), session.trace_hash());
        for milliseconds in [0, 320, 700, 701, 1_900, 2_500, 9_000] {
            let at = session.start() + after(milliseconds);
            let mut visit = session.visit(at);
            while !visit.step() {}
            assert_eq!((session.now(), session.trace_hash()), (now, hash.clone()));
            let mut there = session.clone();
            there.seek(at);
            assert!(visit.view() == there.view(), "{milliseconds} ms");
        }
    }
}
