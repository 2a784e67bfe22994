//! Lets a world run until it has reacted to a fault.

use replicarium_engine::notation::WAIT_LIMIT;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::World;

use crate::analysis::adjustable::adjustable_groups;

/// The time for elections beyond the policy's timeouts: the coordinator's own election, the promises, and a few
/// messages. Like the other durations here, it is scaled for clusters slower than the default.
const ELECTIONS: Span = Span::from_millis(1_000);
/// The maximum settling time, because an audit has many cases. A world with longer timeouts is checked before it has
/// settled.
const SETTLING_LIMIT: Span = Span::from_millis(60_000);
/// The length and maximum number of extensions while a server is still catching up.
const EXTENSION: Span = Span::from_millis(200);
const EXTENSIONS: usize = 20;
/// The number of further extensions that cover the coordinator's longest wait for a replica.
const FAILOVER_EXTENSIONS: usize = 50;
/// The maximum number of scrubs per server while settling. It bounds the work if heartbeats are far rarer.
const SCRUBS_LIMIT: u64 = 60_000;
/// The number of world steps between chances to yield.
pub(crate) const STEPS_PER_SLICE: usize = 100;

/// The time that a world needs to react to a fault: to detect it, elect a leader or give up, drop unresponsive
/// replicas, and start repairs.
pub(crate) fn settling_time(world: &World) -> Span {
    let elections = world.settings().timing().stretch(ELECTIONS);
    let repair_after = world.settings().policy.control.repair_after;
    let replaces_copies = world.has_ring_files() || adjustable_groups(world).next().is_some();
    let repair = if replaces_copies { repair_after + elections } else { Span::ZERO };
    world.failover_time() + elections + repair
}

/// The maximum settling time for this world.
pub(crate) fn settling_limit(world: &World) -> Span {
    let limit = world.settings().timing().stretch(SETTLING_LIMIT);
    let scrub_every = world.settings().policy.control.scrub_every;
    scrub_every.map_or(limit, |every| limit.min(times(every, SCRUBS_LIMIT))).min(WAIT_LIMIT).max(SETTLING_LIMIT)
}

/// How long to let a world run so that it has reacted to a fault.
#[must_use]
pub fn time_to_settle(world: &World) -> Span {
    settling_time(world).min(settling_limit(world))
}

fn times(span: Span, factor: u64) -> Span {
    Span::from_micros(span.as_micros().saturating_mul(factor))
}

/// Runs a world for its settling time, capped at [`settling_limit`], and a little longer if a failover or repair is
/// still in progress.
#[derive(Clone, Debug)]
pub(crate) struct Settling {
    until: Time,
    /// The remaining extensions.
    extensions: usize,
    failover_extensions: usize,
}

impl Settling {
    pub(crate) fn new(world: &World) -> Self {
        let needed = settling_time(world);
        let limit = settling_limit(world);
        let (extensions, failover_extensions) = if needed > limit { (0, 0) } else { (EXTENSIONS, FAILOVER_EXTENSIONS) };
        Self { until: world.now() + needed.min(limit), extensions, failover_extensions }
    }

    /// Does one small unit of work, and returns whether the world has settled.
    pub(crate) fn step(&mut self, world: &mut World) -> bool {
        for _ in 0..STEPS_PER_SLICE {
            if world.next_at().is_none_or(|at| at > self.until) {
                world.advance(self.until);
                break;
            }
            world.step();
        }
        world.drop_events();
        if world.now() < self.until || world.next_at().is_some_and(|at| at <= self.until) {
            return false;
        }
        if self.failover_extensions > 0 && world.is_failover_deferred() {
            self.failover_extensions -= 1;
        } else if self.extensions > 0 && world.is_repairing() {
            self.extensions -= 1;
        } else {
            return true;
        }
        self.until = world.now() + world.settings().timing().stretch(EXTENSION);
        false
    }
}
