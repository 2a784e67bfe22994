//! Steps a world, and checks and measures each step.

use replicarium_engine::check::{Checker, Meter, Metrics, ServiceMetrics};
use replicarium_engine::sim::{FileId, Time};
use replicarium_engine::world::{CallReads, World};

use super::read_sources::ReadSources;

/// Watches a session's world. Invariants are checked from the beginning, and metrics start after the opening.
#[derive(Clone, Debug, Default)]
pub(super) struct Observer {
    pub checker: Checker,
    pub read_sources: ReadSources,
    pub call_reads: CallReads,
    pub meter: Option<Meter>,
    pub skips_checks: bool,
    /// The number of the world's fresh events that have been observed.
    seen: usize,
}

impl Observer {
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
            if !self.skips_checks {
                self.checker.observe(world, events);
            }
            self.read_sources.observe(world, events);
            self.call_reads.observe(world, events);
            if let Some(meter) = &mut self.meter {
                meter.observe(world, events);
            }
            self.seen = fresh.len();
        }
    }

    /// Nothing changes between steps, so the current state supplies all samples up to the next step.
    fn sample(&mut self, world: &World, until: Time) {
        if let Some(meter) = &mut self.meter {
            meter.sample(world, until);
        }
    }

    /// Call after taking the world's fresh events.
    pub fn on_taken(&mut self) {
        self.seen = 0;
    }

    pub fn start_measuring(&mut self, world: &World) {
        let attempt_time_out = world.settings().clients.iter().map(|client| client.attempt_time_out).min();
        self.meter = Some(Meter::new(world, world.now()).with_attempt_time_out(attempt_time_out));
    }

    pub fn service_metrics(&self, world: &World, service: FileId) -> ServiceMetrics {
        match &self.meter {
            Some(meter) => meter.service_metrics(world, service, world.now()),
            None => Meter::new(world, world.now()).service_metrics(world, service, world.now()),
        }
    }

    pub fn metrics(&self, world: &World) -> Metrics {
        let meter = self.meter.as_ref();
        meter.map_or_else(
            || Meter::new(world, world.now()).metrics(world, world.now()),
            |meter| meter.metrics(world, world.now()),
        )
    }
}
