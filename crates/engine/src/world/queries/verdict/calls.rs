//! A trial of the visitors' calls, to all services at once.
//!
//! Each service first gets one call at a time, until every instance has had its turn. A failure then has nothing to do
//! with the load, so the service is down. It then gets its real traffic, without the pauses in which no call is open.
//!
//! If the instances that have answered can't serve the traffic, their queues grow until they refuse calls. The trial
//! doesn't wait for that, since it can take any number of calls.

use std::collections::{BTreeMap, BTreeSet};

use super::{Troubles, WAIT_LIMIT};
use crate::client::{Outcome, ReadTarget, Refusal};
use crate::event::EventKind;
use crate::replication::Copy;
use crate::sim::{ClientId, GroupId, NodeId, OperationId, ServerId, Span, Time};
use crate::world::engine::World;
use crate::world::ledger::services::ServiceTrouble;
use crate::world::requests::CLIENT;
use crate::world::requests::operations::Source;
use crate::world::view::service::ServiceDescription;

/// After so many failed calls and no answer, the other instances are not tried.
const FAILURES_LIMIT: usize = 16;
/// The most copies of its file that each instance has to read.
const COPIES_LIMIT: usize = 4;
/// A short sample is this part of a second's traffic.
const SHORT_SAMPLE_DIVISOR: usize = 4;
const SHORT_SAMPLE_CALLS: usize = 500;
const LONG_SAMPLE: Span = Span::from_millis(3_000);
const LONG_SAMPLE_CALLS: usize = 2_000;
const LONGEST_SAMPLE: Span = Span::from_millis(30_000);
const LONGEST_SAMPLE_CALLS: usize = 6_000;
/// A long sample continues for this time after each call that is the slowest so far, since a backlog may be growing.
const GROWTH_WINDOW: Span = Span::from_millis(1_000);

/// How many calls a trial sends. A short sample becomes a long one as soon as a call comes close to failing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Sample {
    Short,
    Long,
    /// For calls that fail only by chance.
    Longest,
}

enum Phase {
    OneAtATime,
    Traffic {
        /// When a long sample ends.
        until: Time,
        /// When the next call is due. Without traffic, each waits for the one before.
        next_at: Option<Time>,
    },
    Ended(Option<ServiceTrouble>),
}

/// The calls to one service.
struct CallTrial {
    service: ServiceDescription,
    group: GroupId,
    visitors: ClientId,
    sample: Sample,
    phase: Phase,
    /// The calls without an outcome, each with its start.
    open: BTreeMap<OperationId, Time>,
    /// The number of calls in this phase.
    sent: usize,
    /// The calls that it takes for every instance to read every copy, twice.
    round: usize,
    answered: BTreeSet<ServerId>,
    slowest: Span,
    first_failure: Option<ServiceTrouble>,
}

impl World {
    /// Sends calls to every service in this copy of the world.
    pub(super) fn try_calls(&mut self, visitors: ClientId, sample: Sample) -> Troubles {
        self.forget_calls();
        let services = self.services();
        let mut trials: Vec<CallTrial> =
            services.into_iter().map(|service| CallTrial::new(self, service, visitors, sample)).collect();
        while let Some(until) = trials.iter_mut().filter_map(|trial| trial.proceed(self)).min() {
            for call in self.run_until_operations_end(until) {
                if let Some(trial) = trials.iter_mut().find(|trial| trial.open.contains_key(&call)) {
                    trial.on_ended(self, call);
                }
            }
        }
        trials.into_iter().filter_map(CallTrial::into_trouble).collect()
    }

    /// Sends two calls for each active instance in this copy of the world. Returns the instances that have served one.
    pub(super) fn call_each_instance(&mut self, service: &ServiceDescription) -> Vec<ServerId> {
        self.forget_calls();
        let group = self.assessor().group_of(service.id);
        let give_up = self.now + WAIT_LIMIT;
        let mut answering = BTreeSet::new();
        for _ in 0..2 * service.active.len() {
            let call = self.start_call(CLIENT, service.id, group, Source::Traffic);
            while self.is_pending(call) && self.now < give_up {
                self.run_until_operations_end(give_up);
            }
            if self.trouble_of_call(call).is_none() {
                answering.extend(self.call_view(call).and_then(|view| view.server));
            }
        }
        answering.into_iter().collect()
    }

    /// Returns the operations that the last step has ended.
    fn run_until_operations_end(&mut self, until: Time) -> Vec<OperationId> {
        while self.next_at().is_some_and(|at| at <= until) {
            self.drop_events();
            self.step();
            let ended = self.fresh_events().iter().filter_map(|event| match event.kind {
                EventKind::OperationServed { operation, .. } | EventKind::OperationRefused { operation, .. } => {
                    Some(operation)
                }
                _ => None,
            });
            let ended: Vec<OperationId> = ended.collect();
            if !ended.is_empty() {
                return ended;
            }
        }
        self.advance(until);
        Vec::new()
    }

    /// Why no instance would take a call. An instance that has not heard of its successor still does.
    fn outage_for(&self, visitors: ClientId, group: GroupId) -> Option<ServiceTrouble> {
        let cluster = &self.cluster;
        if let Some(outage) = self.assessor().balancer_outage(group) {
            return Some(ServiceTrouble::down(outage.to_string()));
        }
        let takes_calls = |server| {
            cluster.takes_calls(server, group) && cluster.can_communicate(NodeId::Client(visitors), server.into())
        };
        if cluster.servers.instances_of(group).any(|(server, _)| takes_calls(server)) {
            return None;
        }
        Some(ServiceTrouble::down(self.assessor().service_outage(group)?.to_string()))
    }

    /// Why a call has failed, or is still open. None if it has returned an intact answer.
    fn trouble_of_call(&self, call: OperationId) -> Option<ServiceTrouble> {
        // Only a timeout ends more calls at once than the world keeps records of.
        let Some(record) = self.requests.operations().get(call) else {
            return Some(ServiceTrouble::down("no answer arrives in time".to_owned()));
        };
        let trail = record.call.as_deref();
        let outcome = self.outcome_of(call).unwrap_or(&Outcome::Unknown);
        if *outcome == Outcome::Served {
            let is_corrupt = trail.and_then(|trail| trail.copy.as_ref()).is_some_and(Copy::is_corrupt);
            let trouble = || ServiceTrouble::down("it returns a corrupt copy of its file".to_owned());
            return is_corrupt.then(|| ServiceTrouble { lacks_file: true, ..trouble() });
        }
        let cause = self.failure(call).cloned().unwrap_or_else(|| self.assessor().diagnose(call, record, outcome));
        let is_reading = trail.and_then(|trail| trail.read).is_some_and(|read| self.is_pending(read));
        let lacks_file = is_reading || *outcome == Outcome::Refused(Refusal::FileUnavailable);
        Some(ServiceTrouble { lacks_file, ..ServiceTrouble::down(cause.to_string()) })
    }

    /// Whether calls can fail by chance, or by a backlog that takes time to grow.
    fn needs_long_sample(&self, service: &ServiceDescription) -> bool {
        self.has_impaired_link() || self.settings().service_time > Span::ZERO || self.may_fill_a_link(service)
    }

    /// Whether a service's answers, which carry its file, take more than half of a link's bandwidth.
    fn may_fill_a_link(&self, service: &ServiceDescription) -> bool {
        let Some(file) = service.reads else { return false };
        let Some(group) = self.cluster.catalogue.group(file) else { return false };
        let copies = self.cluster.servers.ids().filter_map(|server| self.cluster.copy_on_disk(server, group, file));
        let size = copies.filter_map(|copy| copy.content.as_ref()).map(|content| content.bytes().len()).max();
        let bytes_per_second = size.unwrap_or(0) as u64 * u64::from(service.calls_per_second);
        2 * bytes_per_second > self.settings().network.bandwidth_bytes_per_second
    }
}

impl CallTrial {
    fn new(world: &mut World, service: ServiceDescription, visitors: ClientId, sample: Sample) -> Self {
        let group = world.assessor().group_of(service.id);
        // The same delays in every trial, so that the verdict doesn't depend on when it is asked for.
        for server in &service.servers {
            world.cluster.network.restart_streams(NodeId::Client(visitors), (*server).into());
        }
        for balancer in &service.balancers {
            let ends = service.servers.iter().map(|server| NodeId::Server(*server)).chain([NodeId::Client(visitors)]);
            ends.for_each(|end| world.cluster.network.restart_streams(balancer.server.into(), end));
        }
        let instances = if service.shares_load { service.servers.len().max(service.active.len()) } else { 1 };
        let copies = match service.reads {
            Some(file) if service.read_from != ReadTarget::Primary => {
                world.cluster.answering(world.assessor().group_of(file), true).len().clamp(1, COPIES_LIMIT)
            }
            _ => 1,
        };
        Self {
            group,
            visitors,
            sample: if world.needs_long_sample(&service) { sample.max(Sample::Long) } else { sample },
            phase: world.outage_for(visitors, group).map_or(Phase::OneAtATime, |outage| Phase::Ended(Some(outage))),
            open: BTreeMap::new(),
            sent: 0,
            round: 2 * instances.max(1) * copies,
            answered: BTreeSet::new(),
            slowest: Span::ZERO,
            first_failure: None,
            service,
        }
    }

    fn into_trouble(self) -> Option<(String, ServiceTrouble)> {
        let Phase::Ended(trouble) = self.phase else { unreachable!("a trial runs until it has a result") };
        Some((self.service.name, trouble?))
    }

    /// Sends the call that is due. Returns when the trial next has something to do, or none if it has ended.
    fn proceed(&mut self, world: &mut World) -> Option<Time> {
        if let Some((call, started)) = self.open.first_key_value()
            && world.now >= *started + WAIT_LIMIT
        {
            self.on_ended(world, *call);
        }
        if matches!(self.phase, Phase::OneAtATime) && self.open.is_empty() {
            match self.after_single_calls(world) {
                Some(phase) => {
                    self.phase = phase;
                    self.sent = 0;
                }
                None => self.send(world),
            }
        }
        let next_call = self.send_traffic(world);
        if matches!(self.phase, Phase::Ended(_)) {
            return None;
        }
        let (_, oldest) = self.open.first_key_value().expect("a trial that has not ended waits for a call");
        let give_up = *oldest + WAIT_LIMIT;
        Some(next_call.map_or(give_up, |next_call| next_call.min(give_up)))
    }

    fn send(&mut self, world: &mut World) {
        let call = world.start_call(self.visitors, self.service.id, self.group, Source::Traffic);
        self.open.insert(call, world.now);
        self.sent += 1;
    }

    /// The next phase, once the single calls have shown enough.
    fn after_single_calls(&mut self, world: &World) -> Option<Phase> {
        if self.first_failure.is_some() {
            let has_tried_all = self.sent >= self.service.active.len().min(FAILURES_LIMIT);
            if self.answered.is_empty() {
                return has_tried_all.then(|| Phase::Ended(self.first_failure.take()));
            }
            return Some(Phase::Ended(self.first_failure.take().map(partial_trouble)));
        }
        if self.sent < self.round {
            return None;
        }
        // A call that one instance leaves unanswered goes on to another, so each gets a second chance.
        let silent = self.silent_instances(world);
        if !silent.is_empty() && self.sent < 2 * self.round {
            return None;
        }
        Some(match world.assessor().overload(self.service.id, self.serving(world), &silent) {
            Some(cause) => Phase::Ended(Some(ServiceTrouble::overloaded(cause.to_string(), self.capacity(world)))),
            None if self.sample == Sample::Longest => {
                Phase::Traffic { until: world.now + LONGEST_SAMPLE, next_at: None }
            }
            None => Phase::Traffic { until: world.now + LONG_SAMPLE, next_at: None },
        })
    }

    /// The instances that have been active all the time, and have answered no call.
    fn silent_instances(&self, world: &World) -> Vec<ServerId> {
        let mut active = world.cluster.active_instances(self.group);
        active.retain(|server| self.service.active.contains(server) && !self.answered.contains(server));
        active
    }

    /// How many instances share the traffic.
    fn serving(&self, world: &World) -> usize {
        if !self.service.shares_load {
            return 1;
        }
        let mut serving = self.answered.clone();
        serving.retain(|server| world.cluster.takes_calls(*server, self.group));
        let active = world.cluster.active_instances(self.group);
        serving.extend(active.into_iter().filter(|server| !self.service.active.contains(server)));
        serving.len().max(1)
    }

    fn capacity(&self, world: &World) -> u64 {
        u64::from(self.service.capacity.unwrap_or(0)) * self.serving(world) as u64
    }

    /// Returns when the next call is due, if one is due at a fixed time.
    fn send_traffic(&mut self, world: &mut World) -> Option<Time> {
        let Phase::Traffic { until, next_at } = self.phase else { return None };
        let rate = self.service.calls_per_second;
        let has_sent_all = match self.sample {
            Sample::Short => self.sent >= (rate as usize).div_ceil(SHORT_SAMPLE_DIVISOR).min(SHORT_SAMPLE_CALLS),
            Sample::Long => self.sent >= LONG_SAMPLE_CALLS || world.now >= until,
            Sample::Longest => self.sent >= LONGEST_SAMPLE_CALLS || world.now >= until,
        };
        if has_sent_all {
            if self.open.is_empty() {
                self.phase = Phase::Ended(None);
            }
            return None;
        }
        if !self.open.is_empty() && next_at.is_none_or(|at| world.now < at) {
            return next_at;
        }
        if self.has_half_full_queue(world) {
            self.sample = self.sample.max(Sample::Long);
        }
        self.send(world);
        let next_at = (rate > 0).then(|| world.now + Span::from_micros(1_000_000_u64.div_ceil(rate.into())));
        self.phase = Phase::Traffic { until, next_at };
        next_at
    }

    fn has_half_full_queue(&self, world: &World) -> bool {
        let half = usize::from(self.service.queue) / 2;
        self.service.capacity.is_some()
            && self.answered.iter().any(|server| world.queued_calls(self.service.id, *server) > half)
    }

    fn on_ended(&mut self, world: &World, call: OperationId) {
        let started = self.open.remove(&call).expect("only an open call ends");
        let server = world.call_view(call).and_then(|view| view.server);
        match (world.trouble_of_call(call), &self.phase) {
            (_, Phase::Ended(_)) => {}
            (None, _) => {
                self.answered.extend(server);
                self.on_served(world, call, world.now.since(started));
            }
            (Some(trouble), Phase::OneAtATime) => {
                self.first_failure.get_or_insert(trouble);
            }
            (Some(trouble), Phase::Traffic { .. }) => {
                let is_refused = world.outcome_of(call) == Some(&Outcome::Refused(Refusal::Overloaded));
                let trouble = match server {
                    Some(server) if is_refused => {
                        let cause = format!("calls arrive in bursts, and overflow the queue on {server}");
                        ServiceTrouble::overloaded(cause, self.capacity(world))
                    }
                    _ => partial_trouble(trouble),
                };
                self.phase = Phase::Ended(Some(trouble));
            }
        }
    }

    fn on_served(&mut self, world: &World, call: OperationId, took: Span) {
        let was_resent = world.requests.operations().get(call).is_some_and(|record| record.trail.is_resent);
        let time_out = world.cluster.clients.get(self.visitors).map_or(Span::ZERO, |client| client.settings().time_out);
        // A client's first call may have to find the instances.
        let is_first = matches!(self.phase, Phase::OneAtATime) && self.sent == 1;
        if !is_first && (was_resent || took.times(2) > time_out) {
            self.sample = self.sample.max(Sample::Long);
        }
        if let Phase::Traffic { until, .. } = &mut self.phase
            && took > self.slowest
        {
            self.slowest = took;
            *until = (*until).max(world.now + GROWTH_WINDOW);
        }
    }
}

fn partial_trouble(mut trouble: ServiceTrouble) -> ServiceTrouble {
    trouble.cause.insert_str(0, "some calls fail, because ");
    trouble
}
