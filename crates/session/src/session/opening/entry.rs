//! The setup before the learner enters: the initial files are written and acknowledged, and the services start.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Command, World};
use replicarium_scenario::{RUN_LIMIT, Scenario};

use crate::session::Session;
use crate::session::observer::Observer;
use crate::session::run_limit::events_limit;
use crate::session::stride::Stride;

/// When the first initial file is written. The cluster has formed by then.
const SETTLED: Time = Time::from_millis(60);
/// The earliest time at which the learner enters.
const OPENING: Time = Time::from_millis(400);
/// The number of initial files that are written concurrently.
const BATCH_SIZE: usize = 8;
/// The timeout for the initial writes: a minute or `OPENING_ROUND_TRIPS`, whichever is longer, up to the run limit.
const OPENING_LIMIT: Span = Span::from_millis(60_000);
const OPENING_ROUND_TRIPS: u64 = 1_200;
/// The time units until a primary has its first read lease, which takes the second heartbeat and its reply.
const FIRST_LEASE_UNITS: u64 = 3;
/// The interval between checks of whether the initial writes are acknowledged.
const POLL_INTERVAL: Span = Span::from_millis(20);

#[derive(Clone, Copy, Debug)]
enum Next {
    /// Wait until the first file can be written.
    Settle,
    /// Write the next file, if there is one.
    Write,
    /// Wait for the acks of the writes so far. Holds the time of the next check.
    Await(Time),
    /// Wait for the earliest time at which the learner may enter.
    AwaitEarliestEntry,
    /// Wait for the acks of all writes. Holds the time of the next check.
    AwaitAll(Time),
    /// Wait until the services take calls. Holds the time of the next check.
    AwaitServices(Time),
    Over,
}

/// Writes the initial files in batches, as long as the run is within its size limits. It waits for slow writes, and
/// gives up after a timeout.
#[derive(Clone)]
pub(super) struct Entry {
    scenario: Arc<Scenario>,
    seed: u64,
    world: World,
    observer: Observer,
    /// The number of writes that have been submitted.
    written: usize,
    /// The traffic of the services, which begins when the learner enters.
    traffic: Vec<Command>,
    next: Next,
    stride: Stride,
}

impl Entry {
    pub fn new(scenario: &Arc<Scenario>, seed: u64) -> Self {
        Self {
            scenario: Arc::clone(scenario),
            seed,
            world: World::new(scenario.settings.clone(), seed)
                .with_backups(scenario.backups.clone())
                .with_workload_files(scenario.workload_files.clone()),
            observer: Observer::default(),
            written: 0,
            traffic: Vec::new(),
            next: Next::Settle,
            stride: Stride::default(),
        }
    }

    /// The number of submitted writes, and the total.
    pub fn progress(&self) -> (usize, usize) {
        (self.written, self.scenario.files.len())
    }

    pub fn is_over(&self) -> bool {
        matches!(self.next, Next::Over)
    }

    /// Does one small unit of work.
    pub fn step(&mut self) {
        match self.next {
            Next::Settle => {
                if self.step_towards(SETTLED) {
                    self.next = Next::Write;
                }
            }
            Next::Write => {
                if self.written == self.scenario.files.len() {
                    self.next = Next::AwaitEarliestEntry;
                } else if self.written > 0 && self.written.is_multiple_of(BATCH_SIZE) {
                    self.next = Next::Await(self.world.now());
                } else {
                    self.write();
                }
            }
            Next::Await(poll_at) => {
                if self.step_towards(poll_at) {
                    if self.is_worth_waiting() {
                        self.next = Next::Await(self.world.now() + POLL_INTERVAL);
                    } else {
                        self.next = Next::Write;
                        self.write();
                    }
                }
            }
            Next::AwaitEarliestEntry => {
                if self.step_towards(self.earliest_entry()) {
                    self.next = Next::AwaitAll(self.world.now());
                }
            }
            Next::AwaitAll(poll_at) => {
                if self.step_towards(poll_at) {
                    let again = Next::AwaitAll(self.world.now() + POLL_INTERVAL);
                    self.next = if self.is_worth_waiting() { again } else { self.set_up_services() };
                }
            }
            Next::AwaitServices(poll_at) => {
                if self.step_towards(poll_at) {
                    let again = Next::AwaitServices(self.world.now() + POLL_INTERVAL);
                    self.next = if !self.are_services_ready() && self.has_time() { again } else { Next::Over };
                }
            }
            Next::Over => {}
        }
    }

    /// Turns the prepared world into a session.
    pub fn enter(mut self) -> Session {
        for command in std::mem::take(&mut self.traffic) {
            self.apply(command);
        }
        Session::enter(self.scenario, self.seed, self.world, self.observer)
    }

    fn set_up_services(&mut self) -> Next {
        let commands = self.scenario.service_commands();
        if commands.is_empty() {
            return Next::Over;
        }
        for command in commands {
            if matches!(command, Command::SetTraffic { .. }) { self.traffic.push(command) } else { self.apply(command) }
        }
        // The standbys learn their role with the next heartbeat.
        Next::AwaitServices(
            self.world.now() + self.scenario.settings.timing().units(FIRST_LEASE_UNITS).min(OPENING_LIMIT),
        )
    }

    /// The parser has validated the command. Only a remedy under test may ask for more instances than there are servers.
    fn apply(&mut self, command: Command) {
        if self.world.apply(command).is_ok() {
            self.observer.observe(&self.world);
        }
    }

    fn are_services_ready(&self) -> bool {
        self.world.service_names().all(|name| self.world.service_outage(name).is_none())
    }

    fn write(&mut self) {
        if !self.has_room() {
            self.next = Next::Over;
            return;
        }
        if let Some((file, content, placement)) = self.scenario.files.get(self.written).cloned() {
            let written = self.world.apply(Command::Write { file, content, placement });
            debug_assert!(written.is_ok(), "the parser validates the initial files");
            self.observer.observe(&self.world);
        }
        self.written += 1;
    }

    /// Advances by one stride towards `until`, and returns whether it has been reached.
    fn step_towards(&mut self, until: Time) -> bool {
        if self.world.now() < until {
            let events = self.world.fresh_events().len();
            let next = self.stride.next_stop(self.world.now(), until);
            self.observer.advance(&mut self.world, next);
            self.stride.adapt(self.world.fresh_events().len() - events);
        }
        self.world.now() >= until
    }

    fn is_worth_waiting(&self) -> bool {
        !self.is_acknowledged() && self.has_time()
    }

    fn has_time(&self) -> bool {
        let limit = self.scenario.settings.timing().round_trips(OPENING_ROUND_TRIPS).clamp(OPENING_LIMIT, RUN_LIMIT);
        self.world.now() < Time::ZERO + limit && self.has_room()
    }

    fn earliest_entry(&self) -> Time {
        let settings = &self.scenario.settings;
        let first_lease = settings.timing().units(FIRST_LEASE_UNITS).min(RUN_LIMIT);
        let waits = settings.policy.control.read_lease.is_some() && self.has_room();
        if waits { OPENING.max(Time::ZERO + first_lease) } else { OPENING }
    }

    /// Whether all submitted writes are acknowledged.
    fn is_acknowledged(&self) -> bool {
        let is_acknowledged =
            |name: &str| self.world.written_file(name).is_some_and(|file| self.world.acknowledged(file).is_some());
        // The newest write is the most likely to be pending.
        self.scenario.files.iter().take(self.written).rev().all(|(name, ..)| is_acknowledged(name))
    }

    fn has_room(&self) -> bool {
        self.world.fresh_events().len() < events_limit() && self.world.out_of_room_at().is_none()
    }
}
