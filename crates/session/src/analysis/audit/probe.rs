//! What became of a world: it is left to itself until it has settled, and then a client tries what it can still do
//! ([`Examination`](super::examination::Examination)).
//!
//! *Why* lets its reruns settle in the same way.

use std::collections::BTreeMap;

use replicarium_engine::check::Verdict;
use replicarium_engine::notation::WAIT_LIMIT;
use replicarium_engine::replication::{ControlPolicy, Detector};
use replicarium_engine::sim::{FileId, Span, Time};
use replicarium_engine::world::World;

/// What elections take beside the waits that the policy names: the coordinator's own among its nodes, the
/// promises, and a few messages. Like the other waits here, it is stretched for a cluster that is slower than the default.
const ELECTIONS: Span = Span::from_millis(1_000);
/// The longest that a world is let go on until it is judged: an audit has many cases. A world whose policy waits for longer
/// is judged before it has come to rest.
const SETTLING_LIMIT: Span = Span::from_millis(60_000);
/// How much more time is given at once, and how often, while a server is still being brought up to date.
const EXTENSION: Span = Span::from_millis(200);
const EXTENSIONS: usize = 20;
/// How many more extensions cover the coordinator's longest wait for a replica.
const FAILOVER_EXTENSIONS: usize = 50;
/// The most scrubs of a server that a world is left to settle for. It bounds the work where heartbeats are far rarer.
const SCRUBS_LIMIT: u64 = 60_000;
/// How many things happen in a world between two moments at which something else can be done.
pub(super) const STEPS_AT_ONCE: usize = 100;

/// A file that is examined.
#[derive(Clone, Debug)]
pub(crate) struct Subject {
    pub(crate) file: FileId,
    pub(crate) name: String,
}

/// What is tried on a settled world.
#[derive(Clone, Debug, Default)]
pub(crate) struct Subjects {
    /// The files that were acknowledged, and are not lost already.
    pub(crate) files: Vec<Subject>,
    /// How many more of them are not read, since there are too many.
    pub(crate) left_out: usize,
    /// The services.
    pub(crate) services: Vec<String>,
}

/// What became of the files and services: for each that was harmed the reason, as the end of a sentence.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Aftermath {
    pub(crate) lost: BTreeMap<String, String>,
    pub(crate) unreadable: BTreeMap<String, String>,
    pub(crate) unwritable: BTreeMap<String, String>,
    pub(crate) unserved: BTreeMap<String, String>,
}

impl Subjects {
    /// The files of a world that were acknowledged, at most `limit` of them, and its services.
    pub(crate) fn of(world: &World, limit: usize) -> Self {
        let rows = world.ledger().rows.into_iter();
        let mut files: Vec<Subject> = rows
            .filter(|row| row.acknowledged.is_some() && row.verdict != Verdict::Deleted)
            .map(|row| Subject { file: row.file, name: row.name })
            .collect();
        let left_out = files.len().saturating_sub(limit);
        files.truncate(limit);
        let services = world.settings().services.iter().map(|service| service.name.clone()).collect();
        Self { files, left_out, services }
    }
}

/// The time after which a world has done all that it does by itself about a fault: it has suspected, elected
/// or given up, dropped silent replicas, and begun to repair.
pub(crate) fn settling_time(world: &World) -> Span {
    let policy = &world.settings().policy;
    let ControlPolicy { heartbeat_every, detector, read_lease, repair_after, .. } = policy.control;
    let suspicion = match detector {
        Detector::TimeOut { after } => after,
        Detector::PhiAccrual { deviation_min, pause_accepted, .. } => {
            pause_accepted + times(deviation_min.max(heartbeat_every), 10)
        }
    };
    let detection = suspicion + times(heartbeat_every, 2);
    let elections = world.settings().timing().stretch(ELECTIONS);
    let repair = if world.has_ring_files() { repair_after + elections } else { Span::ZERO };
    detection + elections + read_lease.unwrap_or(Span::ZERO) + world.settings().patience() + repair
}

/// The longest that this world is left to settle.
pub(crate) fn settling_limit(world: &World) -> Span {
    let limit = world.settings().timing().stretch(SETTLING_LIMIT);
    let scrub_every = world.settings().policy.control.scrub_every;
    scrub_every.map_or(limit, |every| limit.min(times(every, SCRUBS_LIMIT))).min(WAIT_LIMIT).max(SETTLING_LIMIT)
}

fn times(span: Span, factor: u64) -> Span {
    Span::from_micros(span.as_micros().saturating_mul(factor))
}

/// A world that is left to itself until it has settled, and longer while copies are being made anew, but no longer than
/// [`settling_limit`].
#[derive(Clone, Debug)]
pub(crate) struct Settling {
    until: Time,
    /// How often it may be given more time.
    extensions: usize,
    failover_extensions: usize,
}

impl Settling {
    pub(crate) fn new(world: &World) -> Self {
        let (needed, limit) = (settling_time(world), settling_limit(world));
        let (extensions, failover_extensions) = if needed > limit { (0, 0) } else { (EXTENSIONS, FAILOVER_EXTENSIONS) };
        Self { until: world.now() + needed.min(limit), extensions, failover_extensions }
    }

    /// Goes on by as little as can be done at once; whether the world has settled.
    pub(crate) fn step(&mut self, world: &mut World) -> bool {
        for _ in 0..STEPS_AT_ONCE {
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

/// The files of a world that are lost, and why.
pub(crate) fn losses(world: &World) -> BTreeMap<String, String> {
    let rows = world.ledger().rows.into_iter().filter(|row| row.verdict == Verdict::LostAcknowledged);
    rows.map(|row| (row.name, row.reason)).collect()
}
