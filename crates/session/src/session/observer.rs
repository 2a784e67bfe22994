//! Lets a world run on step by step, and has each step checked and measured.

use replicarium_engine::check::{Checker, Meter, Metrics};
use replicarium_engine::sim::Time;
use replicarium_engine::world::World;

use super::read_sources::ReadSources;

/// Who watches a session's world: the invariants from the beginning, the meter from when the learner enters.
#[derive(Clone, Debug, Default)]
pub(super) struct Observer {
    pub checker: Checker,
    pub read_sources: ReadSources,
    pub meter: Option<Meter>,
    pub skips_checks: bool,
    /// How many of the world's fresh events it has seen.
    seen: usize,
}

/// Whether this build checks invariants and measures metrics.
pub(super) const HAS_CHECKS: bool = cfg!(feature = "checks");

impl Observer {
    /// Lets time pass to `until`, and observes each step.
    pub fn advance(&mut self, world: &mut World, until: Time) {
        while let Some(next) = world.next_at().filter(|at| *at <= until) {
            self.sample(world, next);
            world.step();
            self.observe(world);
        }
        self.sample(world, until);
        world.advance(until);
    }

    /// Observes what happened since the last time.
    pub fn observe(&mut self, world: &World) {
        let fresh = world.fresh_events();
        if let Some(events) = fresh.get(self.seen..).filter(|events| !events.is_empty()) {
            if HAS_CHECKS && !self.skips_checks {
                self.checker.observe(world, events);
            }
            self.read_sources.observe(world, events);
            if HAS_CHECKS && let Some(meter) = &mut self.meter {
                meter.observe(world, events);
            }
            self.seen = fresh.len();
        }
    }

    /// Between two steps nothing changes, so what is sampled until the next one is what is there now.
    fn sample(&mut self, world: &World, until: Time) {
        if HAS_CHECKS && let Some(meter) = &mut self.meter {
            meter.sample(world, until);
        }
    }

    /// The world's fresh events were taken.
    pub fn on_taken(&mut self) {
        self.seen = 0;
    }

    /// Begins to measure.
    pub fn begin_to_measure(&mut self, world: &World) {
        self.meter = HAS_CHECKS.then(|| Meter::new(world, world.now()));
    }

    /// What was measured until now.
    pub fn metrics(&self, world: &World) -> Metrics {
        let meter = self.meter.as_ref();
        meter.map_or_else(
            || Meter::new(world, world.now()).metrics(world, world.now()),
            |meter| meter.metrics(world, world.now()),
        )
    }
}
