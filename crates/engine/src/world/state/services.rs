//! The services that a command has added or changed. One that only the settings list answers at once, and needs no state.

use std::collections::{BTreeMap, BTreeSet};

use super::balancer::Balancer;
use super::call_queue::CallQueue;
use crate::client::{Arrivals, Generator, ReadTarget, Workload};
use crate::sim::{ClientId, FileId, GroupId, ServerId, Span, Streams, Time};
use crate::world::command::services::DEFAULT_QUEUE;

#[derive(Clone, Debug)]
pub(crate) struct ServiceState {
    pub group: GroupId,
    /// The number of instances that the cluster places. None while the service keeps the servers that were listed.
    pub wanted: Option<u8>,
    pub reads: Option<FileId>,
    pub read_from: ReadTarget,
    pub capacity: Option<u32>,
    pub queue: u16,
    /// It remains when the clients are silenced, so that a trial knows the demand.
    pub calls_per_second: u32,
    traffic: Option<Generator>,
    /// Whether a trial has lowered its traffic, which would otherwise leave no instance idle.
    pub is_throttled: bool,
    pub queues: BTreeMap<ServerId, CallQueue>,
    /// The servers of its load balancer, by priority. There are none if the visitors' router does that job.
    pub balancer_servers: Vec<ServerId>,
    pub balancer_timeout: Option<Span>,
    /// The balancer's instances on those of its servers that are running or paused.
    pub balancers: BTreeMap<ServerId, Balancer>,
}

fn steady(calls_per_second: u32) -> Workload {
    Workload {
        rate_per_second_hundredths: calls_per_second * 100,
        arrivals: Arrivals::Steady,
        files: 1,
        ..Workload::default()
    }
}

impl ServiceState {
    pub fn new(group: GroupId) -> Self {
        Self {
            group,
            wanted: None,
            reads: None,
            read_from: ReadTarget::Primary,
            capacity: None,
            queue: DEFAULT_QUEUE,
            calls_per_second: 0,
            traffic: None,
            is_throttled: false,
            queues: BTreeMap::new(),
            balancer_servers: Vec::new(),
            balancer_timeout: None,
            balancers: BTreeMap::new(),
        }
    }

    pub fn service_time(&self) -> Span {
        self.capacity.map_or(Span::ZERO, |rate| Span::from_micros(1_000_000 / u64::from(rate.max(1))))
    }

    /// The longest time from a call's arrival at an instance until that is done with it.
    pub fn queue_wait(&self) -> Span {
        self.service_time().times(u64::from(self.queue) + 1)
    }

    /// Returns the time of the next call.
    pub fn set_traffic(
        &mut self,
        calls_per_second: u32,
        client: ClientId,
        streams: Streams,
        now: Time,
    ) -> Option<Time> {
        let workload = steady(calls_per_second);
        self.calls_per_second = calls_per_second;
        let traffic = self.traffic.get_or_insert_with(|| Generator::new(workload, streams, client, now));
        traffic.change(workload, now);
        traffic.next_at()
    }

    /// Sends at most so many calls per second, although the service keeps its rate. Returns the time of the next call.
    pub fn throttle(&mut self, limit: u32, now: Time) -> Option<Time> {
        let traffic = self.traffic.as_mut().filter(|_| self.calls_per_second > limit)?;
        self.is_throttled = true;
        traffic.change(steady(limit), now);
        traffic.next_at()
    }

    /// Takes the call that is due, and returns the time of the next one. None if the traffic has changed meanwhile.
    pub fn take_call(&mut self, now: Time) -> Option<Time> {
        let traffic = self.traffic.as_mut().filter(|traffic| traffic.next_at() == Some(now))?;
        traffic.take()?;
        traffic.next_at()
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Services {
    pub all: BTreeMap<FileId, ServiceState>,
    /// The killed servers whose instances are replaced.
    pub given_up: BTreeSet<ServerId>,
    /// A trial asks what happens before any replacement.
    pub replaces_none: bool,
}

impl Services {
    pub fn service_file(&self, group: GroupId) -> Option<FileId> {
        self.all.iter().find(|(_, service)| service.group == group).map(|(file, _)| *file)
    }

    /// Those whose instances the cluster places.
    pub fn placed(&self) -> impl Iterator<Item = FileId> + '_ {
        self.all.iter().filter(|(_, service)| service.wanted.is_some()).map(|(file, _)| *file)
    }

    pub fn balancer_mut(&mut self, service: FileId, server: ServerId) -> Option<&mut Balancer> {
        self.all.get_mut(&service)?.balancers.get_mut(&server)
    }

    /// The services whose load balancer has a place on a server.
    pub fn balanced_on(&self, server: ServerId) -> impl Iterator<Item = FileId> + '_ {
        self.all.iter().filter(move |(_, service)| service.balancer_servers.contains(&server)).map(|(file, _)| *file)
    }

    pub fn queue_mut(&mut self, service: FileId, server: ServerId) -> Option<&mut CallQueue> {
        self.all.get_mut(&service)?.queues.get_mut(&server)
    }

    /// Whether a server holds a call, or has had one after this time.
    pub fn has_calls_since(&self, server: ServerId, since: Time) -> bool {
        self.all.values().filter_map(|service| service.queues.get(&server)).any(|queue| !queue.is_idle_since(since))
    }

    pub fn stop_traffic(&mut self) {
        self.all.values_mut().for_each(|service| service.traffic = None);
    }

    pub fn drop_calls(&mut self) {
        self.all.values_mut().for_each(|service| service.queues.clear());
    }
}
