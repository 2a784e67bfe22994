//! The world's state and its event loop.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::assessment::Assessor;
use super::backups::Backups;
use super::cluster::ClusterState;
use super::ledger::reader::LedgerReader;
use super::membership::{ClusterMembership, Planner};
use super::requests::Requests;
use super::settings::WorldSettings;
use super::state::activity::Activity;
use super::state::budget::ContentBudget;
use super::state::due::Due;
use super::state::event_log::EventLog;
use super::state::ledger_model::LedgerModel;
use super::view::Viewer;
use crate::client::Client;
use crate::event::{Event, EventKind};
use crate::replication::{Coordinator, GroupPlacement, GroupSpec};
use crate::sim::{CoordinatorId, EventId, FileId, GroupId, NodeId, Queue, ServerId, Streams, Time, ZoneId};

/// A deterministic world of servers, a coordinator, clients and the network between them.
#[derive(Clone, Debug)]
pub struct World {
    pub(super) now: Time,
    pub(super) streams: Streams,
    pub(super) queue: Queue<Due>,
    pub(super) cluster: ClusterState,
    pub(super) requests: Requests,
    pub(super) membership: ClusterMembership,
    pub(super) activity: Activity,
    /// The bytes sent to restore copies and shards.
    pub(super) repair_bytes: u64,
    pub(super) resent_reads: u64,
    /// By service.
    pub(super) resent_calls: BTreeMap<FileId, u64>,
    pub(super) contents: ContentBudget,
    /// When the chaos that a command started ends.
    pub(super) chaos_until: Option<Time>,
    pub(super) log: EventLog,
    /// The events at which a server stored another's corrupt copy, which happens only without checksums.
    pub(super) corrupt_stores: BTreeSet<EventId>,
    pub(super) backups: Backups,
    pub(super) workload_files: Arc<[String]>,
}

impl World {
    /// A world at time zero, whose randomness comes from `seed`.
    #[must_use]
    pub fn new(settings: WorldSettings, seed: u64) -> Self {
        let streams = Streams::new(seed);
        let mut world = Self {
            now: Time::ZERO,
            streams,
            queue: Queue::default(),
            cluster: ClusterState::new(settings, streams),
            requests: Requests::default(),
            membership: ClusterMembership::default(),
            activity: Activity::default(),
            repair_bytes: 0,
            resent_reads: 0,
            resent_calls: BTreeMap::new(),
            contents: ContentBudget::default(),
            chaos_until: None,
            log: EventLog::new(),
            corrupt_stores: BTreeSet::new(),
            backups: Backups::default(),
            workload_files: Arc::default(),
        };
        let settings = Arc::clone(&world.cluster.settings);
        world.place_coordinators(&(1..).map(ServerId).zip(settings.servers.iter().copied()).collect::<Vec<_>>());
        for (id, zone) in (1..).map(ServerId).zip(&settings.servers) {
            world.place_server(id, *zone);
        }
        world.place_clients();
        world.add_group(&GroupSpec {
            placement: GroupPlacement::Everyone,
            protocol: settings.policy.files,
            tier: None,
        });
        for service in &settings.services {
            let placement = GroupPlacement::Fixed(service.servers.clone());
            let group = world.add_group(&GroupSpec { placement, protocol: service.protocol, tier: None });
            world.cluster.catalogue.add_service(&service.name, group);
        }
        world
    }

    pub(super) fn place_coordinators(&mut self, servers: &[(ServerId, ZoneId)]) {
        let settings = Arc::clone(&self.cluster.settings);
        for number in 1..=settings.coordinators {
            let id = CoordinatorId(number);
            let policy = settings.policy;
            let ring = settings.ring;
            let node = Coordinator::new(id, settings.coordinators, policy, ring, servers.iter().copied());
            self.cluster.coordinators.add(id, node.with_timing(settings.timing()));
            match servers.iter().find(|(server, _)| settings.coordinator_host(id) == Some(*server)) {
                Some(&(host, zone)) => self.cluster.network.add_resident(id.into(), host.into(), zone),
                None => self.cluster.network.add(NodeId::Coordinator(id), None),
            }
        }
        self.with_coordinators(Coordinator::on_start);
    }

    /// The time now.
    #[must_use]
    pub fn now(&self) -> Time {
        self.now
    }

    /// Its settings.
    #[must_use]
    pub fn settings(&self) -> &WorldSettings {
        &self.cluster.settings
    }

    /// When the next item in the queue is due.
    #[must_use]
    pub fn next_at(&self) -> Option<Time> {
        self.queue.next_at()
    }

    /// The number of events so far.
    #[must_use]
    pub fn event_count(&self) -> u64 {
        self.log.count()
    }

    /// The events since the last call, in order.
    pub fn take_events(&mut self) -> Vec<Event> {
        self.log.take()
    }

    /// The events since they were last taken, in order.
    #[must_use]
    pub fn fresh_events(&self) -> &[Event] {
        self.log.fresh()
    }

    /// Drops the events that were not taken yet, and keeps their buffer.
    pub fn drop_events(&mut self) {
        self.log.forget();
    }

    /// Runs everything that is due up to and including `until`, and advances the time to it.
    pub fn advance(&mut self, until: Time) {
        while self.next_at().is_some_and(|at| at <= until) {
            self.step();
        }
        self.now = self.now.max(until);
    }

    /// Runs the next item in the queue.
    pub fn step(&mut self) {
        #[cfg(target_arch = "wasm32")]
        crate::sim::wasm_memory::grow_ahead();
        let Some((at, due)) = self.queue.pop() else { return };
        self.now = self.now.max(at);
        self.log.set_cause(None);
        self.dispatch(due);
    }

    fn dispatch(&mut self, due: Due) {
        match due {
            Due::Arrival(message) => self.on_arrival(message),
            Due::Served { server, incarnation, delivery } => self.on_served(server, incarnation, *delivery),
            Due::ServerTick { server, start } => self.on_server_tick(server, start),
            Due::Timer { server, incarnation, group, timer } => self.on_timer(server, incarnation, group, timer),
            Due::PolicyChanged { server, incarnation, group } => self.on_policy_changed(server, incarnation, group),
            Due::Synced { server, incarnation, cause } => self.on_synced(server, incarnation, cause),
            Due::Written { server, incarnation, cause } => self.on_written(server, incarnation, cause),
            Due::Flush { server, generation, has_begun } => self.on_flush(server, generation, has_begun),
            Due::WriteOut { server, incarnation } => self.on_write_out(server, incarnation),
            Due::Disconnected { server, peer } => self.on_disconnected(server, peer),
            Due::CoordinatorTimer { node, start } => {
                if self.cluster.coordinators.runs_since(node, start) {
                    self.with_coordinator(node, Coordinator::on_timer);
                }
            }
            Due::MembersChanged { server, group } => self.on_members_changed(server, group),
            Due::ReplaceKilled { server, incarnation } => self.replace_killed(server, incarnation),
            Due::ReplaceInstances { server, incarnation } => self.replace_instances(server, incarnation),
            Due::Loopback { server, incarnation, delivery } => self.on_loopback(server, incarnation, *delivery),
            Due::CallServed { server, incarnation, service } => self.on_call_served(server, incarnation, service),
            Due::ReaderTimer { server, incarnation } => self.on_reader_timer(server, incarnation),
            Due::BalancerTick { server, incarnation, service } => self.on_balancer_tick(server, incarnation, service),
            Due::Traffic(service) => self.on_traffic(service),
            Due::ClientTimer(client) => self.with_client(client, Client::on_timer),
            Due::Workload(client) => self.on_workload(client),
            Due::BackupJob { backup, job } => self.on_backup_job(backup, job),
            Due::Restore { event, repeats } => self.on_restore_due(event, repeats),
        }
    }

    /// Records an event, caused by what is being handled.
    pub(super) fn emit(&mut self, kind: EventKind) -> EventId {
        self.log.emit(self.now, kind)
    }

    /// Records an event and makes it the cause of what follows.
    pub(super) fn emit_as_cause(&mut self, kind: EventKind) -> EventId {
        let id = self.emit(kind);
        self.log.set_cause(Some(id));
        id
    }

    /// Creates a group. A managed group is announced to every coordinator node, and an unmanaged one gets its members
    /// from its placement.
    pub(super) fn add_group(&mut self, spec: &GroupSpec) -> GroupId {
        let ledger_model = LedgerModel::new(spec.protocol.description(&self.cluster.settings.policy), &spec.placement);
        let id = self.cluster.catalogue.add_group(spec.clone(), ledger_model);
        self.activity.record(id, self.now);
        if spec.protocol.is_managed() {
            self.with_coordinators(|node, now, out| node.add_group(now, id, spec.clone(), out));
        } else {
            self.settle_members(id);
            self.found_group(id);
            if !self.cluster.catalogue.has_single_log(id) {
                self.announce_members(id);
            }
        }
        id
    }

    pub(super) fn emit_all(&mut self, events: Vec<EventKind>) {
        for event in events {
            self.emit(event);
        }
    }

    pub(super) fn assessor(&self) -> Assessor<'_> {
        Assessor::new(self.now, &self.cluster, &self.requests)
    }

    pub(super) fn planner(&self) -> Planner<'_> {
        Planner::new(&self.membership, self.assessor())
    }

    pub(super) fn ledger_reader(&self) -> LedgerReader<'_> {
        LedgerReader { assessor: self.assessor(), planner: self.planner(), backups: &self.backups }
    }

    pub(super) fn viewer(&self) -> Viewer<'_> {
        Viewer {
            now: self.now,
            cluster: &self.cluster,
            requests: &self.requests,
            membership: &self.membership,
            ledger: self.ledger_reader(),
        }
    }
}
