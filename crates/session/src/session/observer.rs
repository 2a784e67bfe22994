//! Steps a world, and checks and measures each step.

use replicarium_engine::check::{Checker, Meter, Metrics, StaleReads};
use replicarium_engine::sim::Time;
use replicarium_engine::world::World;

use super::on_demand;
use super::read_sources::ReadSources;

/// Watches a session's world. Invariants are checked from the beginning, and metrics start after the opening.
#[derive(Clone, Debug, Default)]
pub(super) struct Observer {
    pub checker: Checker,
    pub read_sources: ReadSources,
    pub meter: Option<Meter>,
    /// Takes the place of the meter's in a build without one.
    pub stale_reads: StaleReads,
    pub skips_checks: bool,
    /// The number of the world's fresh events that have been observed.
    seen: usize,
}

/// Whether this build measures metrics.
pub(super) const HAS_CHECKS: bool = cfg!(feature = "checks");

impl Observer {
    /// A checker that joined a run later would report what it has missed as violations.
    pub fn new() -> Self {
        Self { skips_checks: on_demand::invariants().is_none(), ..Self::default() }
    }

    /// Advances to `until` and observes each step.
    pub fn advance(&mut self, world: &mut World, until: Time) {
        while let Some(next) = world.next_at().filter(|at| *at <= until) {
            self.sample(world, next);
            world.step();
            self.observe(world);
        }
        self.sample(world, until);
        world.advance(until);
    }

    /// Observes the events since the last call.
    pub fn observe(&mut self, world: &World) {
        let fresh = world.fresh_events();
        if let Some(events) = fresh.get(self.seen..).filter(|events| !events.is_empty()) {
            if !self.skips_checks
                && let Some(check) = on_demand::invariants()
            {
                check(&mut self.checker, world, events);
            }
            self.read_sources.observe(world, events);
            if HAS_CHECKS && let Some(meter) = &mut self.meter {
                meter.observe(world, events);
            }
            events.iter().filter(|_| !HAS_CHECKS).for_each(|event| self.stale_reads.observe(world, event));
            self.seen = fresh.len();
        }
    }

    /// Nothing changes between steps, so the current state supplies all samples up to the next step.
    fn sample(&mut self, world: &World, until: Time) {
        if HAS_CHECKS && let Some(meter) = &mut self.meter {
            meter.sample(world, until);
        }
    }

    /// Call after taking the world's fresh events.
    pub fn on_taken(&mut self) {
        self.seen = 0;
    }

    pub fn start_measuring(&mut self, world: &World) {
        self.meter = HAS_CHECKS.then(|| Meter::new(world, world.now()));
    }

    pub fn metrics(&self, world: &World) -> Metrics {
        let meter = self.meter.as_ref();
        meter.map_or_else(
            || Meter::new(world, world.now()).metrics(world, world.now()),
            |meter| meter.metrics(world, world.now()),
        )
    }
}
