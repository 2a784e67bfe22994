//! The world's state and its event loop.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::backup::Backups;
use super::budget::ContentBudget;
use super::catalogue::Catalogue;
use super::clients::Clients;
use super::coordinators::Coordinators;
use super::due::Due;
use super::envelope::Envelope;
use super::event_log::EventLog;
use super::forcing_state::Forcings;
use super::quorums::LastQuorums;
use super::records::OperationRecords;
use super::servers::Servers;
use super::settings::WorldSettings;
use crate::check::WriteHistory;
use crate::client::{Client, Contexts, Refusal};
use crate::event::{Event, EventKind, sentence};
use crate::replication::{
    AfterRestart, Coordinator, GroupPlacement, GroupSpec, Layout, MAIN_GROUP, Roles, in_group, of_group,
};
use crate::sim::{
    ClientId, CoordinatorId, EventId, FileId, GroupId, Network, NodeId, Queue, ServerId, Streams, Time, ZoneId,
};

/// The client that sends the requests of commands.
pub(super) const CLIENT: ClientId = ClientId(1);

/// A deterministic world of servers, a coordinator, clients and the network between them.
#[derive(Clone, Debug)]
pub struct World {
    pub(super) now: Time,
    pub(super) settings: Arc<WorldSettings>,
    pub(super) streams: Streams,
    pub(super) queue: Queue<Due>,
    /// An envelope is boxed, because it is large and a flight moves several times.
    pub(super) network: Network<Box<Envelope>>,
    pub(super) servers: Servers,
    pub(super) coordinators: Coordinators,
    pub(super) clients: Clients,
    pub(super) catalogue: Catalogue,
    pub(super) operations: OperationRecords,
    pub(super) contexts: Contexts,
    /// The last quorums of the files that have no leader.
    pub(super) quorums: LastQuorums,
    /// The bytes sent to restore copies and shards.
    pub(super) repair_bytes: u64,
    pub(super) history: WriteHistory,
    pub(super) contents: ContentBudget,
    /// When the chaos that a command started ends.
    pub(super) chaos_until: Option<Time>,
    pub(super) log: EventLog,
    /// The servers that are to be removed once no group that elects its own leader counts them as voters.
    pub(super) leaving: Vec<ServerId>,
    /// The zones that have lost their power. No server starts there.
    pub(super) zones_without_power: BTreeSet<ZoneId>,
    /// The links that lose their next message.
    pub(super) pending_drops: Vec<(NodeId, NodeId)>,
    pub(super) forcings: Forcings,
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
            network: Network::new(settings.network, streams),
            servers: Servers::new(),
            coordinators: Coordinators::default(),
            clients: Clients::default(),
            catalogue: Catalogue::default(),
            operations: OperationRecords::default(),
            contexts: Contexts::default(),
            quorums: LastQuorums::default(),
            repair_bytes: 0,
            history: WriteHistory::default(),
            contents: ContentBudget::default(),
            chaos_until: None,
            log: EventLog::new(),
            leaving: Vec::new(),
            zones_without_power: BTreeSet::new(),
            pending_drops: Vec::new(),
            forcings: Forcings::default(),
            backups: Backups::default(),
            workload_files: Arc::default(),
            settings: Arc::new(settings),
        };
        world.place_coordinators();
        let settings = Arc::clone(&world.settings);
        for (id, zone) in (1..).map(ServerId).zip(&settings.servers) {
            world.place_server(id, *zone);
        }
        world.place_clients();
        world.add_group(&GroupSpec { placement: GroupPlacement::Everyone, protocol: settings.policy.files });
        for service in &settings.services {
            let placement = GroupPlacement::Fixed(service.servers.clone());
            let group = world.add_group(&GroupSpec { placement, protocol: service.protocol });
            world.catalogue.add_service(&service.name, group);
        }
        world
    }

    fn place_coordinators(&mut self) {
        let settings = Arc::clone(&self.settings);
        let servers: Vec<(ServerId, ZoneId)> =
            (1..).map(ServerId).zip(&settings.servers).map(|(id, zone)| (id, *zone)).collect();
        for number in 1..=settings.coordinators {
            let id = CoordinatorId(number);
            let (policy, ring) = (settings.policy, settings.ring);
            let node = Coordinator::new(id, settings.coordinators, policy, ring, servers.iter().copied());
            self.coordinators.add(id, node.with_timing(settings.timing()));
            self.network.add(NodeId::Coordinator(id), None);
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
        &self.settings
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

    /// The name of a file.
    #[must_use]
    pub fn file_name(&self, file: FileId) -> &str {
        self.catalogue.name(file)
    }

    /// The sentence of an event of this world.
    #[must_use]
    pub fn sentence(&self, event: &Event) -> String {
        let text =
            self.own_sentence(&event.kind).unwrap_or_else(|| sentence(&event.kind, &|file| self.file_name(file)));
        let text = self.reword(text);
        // Refer to a service's group by the service's name.
        self.catalogue.services().fold(text, |text, (name, group)| {
            text.replace(&in_group(group), &format!(" for {name}")).replace(&of_group(group), &format!(" of {name}"))
        })
    }

    /// The sentence of an event, where the usual one would speak of copies, replicas or an in-sync set that the file lacks.
    fn own_sentence(&self, kind: &EventKind) -> Option<String> {
        let description = |file: &FileId| Some(self.description(self.catalogue.group(*file)?));
        let name = |file: &FileId| description(file)?.splits_files().then(|| self.file_name(*file));
        let is_chain = |group: &GroupId| self.description(*group).layout() == Layout::Line;
        Some(match kind {
            // A primary that resumes after a restart gets a new epoch too, but is not promoted.
            EventKind::Promoted { server, group, epoch, by_hand: false, .. }
                if self.settings.policy.control.after_restart != AfterRestart::Elect =>
            {
                format!("Epoch {epoch} begins with {server} as primary{}.", of_group(*group))
            }
            EventKind::UpdateLogged { server, group, file, version, .. }
                if !self.has_quorums(*group) && self.has_peers(*group) =>
            {
                let verb = if self.description(*group).runs_user_code() { "receives the write of" } else { "accepts" };
                format!("{server} {verb} {} {version}.", self.file_name(*file))
            }
            EventKind::UpdateAnswered { server, group, file, version, .. }
                if !self.has_quorums(*group) && self.has_peers(*group) =>
            {
                format!("{server} acknowledges {} {version}.", self.file_name(*file))
            }
            EventKind::AckCounted { server, group, by, index, .. } if is_chain(group) => {
                format!("The head, {server}, learns that update {index} has reached the tail, {by}.")
            }
            EventKind::UpdateAnswered { server, group, file, version, .. } if is_chain(group) => {
                let name = self.file_name(*file);
                format!("{name} {version} has reached the end of the chain, so {server} acknowledges it to the client.")
            }
            EventKind::OperationRefused { client, file, refusal: Refusal::TooFewInSync, .. } => {
                let name = description(file)?.waits_for_quorums().then(|| self.file_name(*file))?;
                format!("The request from {client} for {name} failed: it did not get a quorum, so it had no effect.")
            }
            EventKind::UpdateOnDisk { server, file, version, .. } if self.settings.policy.control.defers_syncs() => {
                format!("{server} has written {} {version}, but has not synced it.", self.file_name(*file))
            }
            EventKind::UpdateOnDisk { server, file, version, .. } => {
                format!("{server} has its shard of {} {version} on disk.", name(file)?)
            }
            EventKind::UpdateAnswered { server, file, version, .. } => {
                format!("{server} acknowledges {} {version} to the client, as enough shards are stored.", name(file)?)
            }
            EventKind::CopyRotted { server, file, version } => {
                format!("A bit flipped silently in the shard of {} {version} on {server}.", name(file)?)
            }
            EventKind::RotFound { server, file } => {
                format!("{server} found that its shard of {} fails its checksum.", name(file)?)
            }
            EventKind::PromotionAsked { server } if self.description(MAIN_GROUP).has_peers() => {
                format!("An operator asked {server} to take over. That has no effect, because no server leads.")
            }
            EventKind::RotRepaired { server, file, .. } if name(file).is_none() => {
                let name = description(file)?.waits_for_quorums().then(|| self.file_name(*file))?;
                format!("{server} replaced its corrupt copy of {name} with a good one.")
            }
            EventKind::RotRepaired { server, file, .. } => {
                format!("{server} replaced its corrupt shard of {}.", name(file)?)
            }
            EventKind::RepairStarted { server, group } if self.has_quorums(*group) => {
                format!("{server} starts to rebuild the shards that it lacks.")
            }
            _ => return None,
        })
    }

    /// A text about this world, with the protocol's own words for a primary, a replica and an epoch. File names are kept.
    #[must_use]
    pub fn reword(&self, text: String) -> String {
        let Some(roles) = self.description(MAIN_GROUP).roles().filter(|roles| *roles != Roles::PRIMARY) else {
            return text;
        };
        let reworded = roles.reword(&text);
        let is_renamed = |(file, _)| {
            let name = self.file_name(file);
            text.contains(name) && roles.reword(name) != name
        };
        if reworded != text && self.catalogue.entries().any(is_renamed) { text } else { reworded }
    }

    /// Whether it has services and has never had a file.
    #[must_use]
    pub fn serves_only(&self) -> bool {
        self.catalogue.len() > 0 && self.catalogue.services().count() == self.catalogue.len()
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
        let Some((at, due)) = self.queue.pop() else { return };
        self.now = self.now.max(at);
        self.log.set_cause(None);
        self.dispatch(due);
    }

    pub(super) fn dispatch(&mut self, due: Due) {
        match due {
            Due::Arrival(message) => self.on_arrival(message),
            Due::Served { server, incarnation, delivery } => self.on_served(server, incarnation, *delivery),
            Due::ServerTick { server, start } => self.on_server_tick(server, start),
            Due::Timer { server, incarnation, group, timer } => self.on_timer(server, incarnation, group, timer),
            Due::PolicyChanged { server, incarnation, group } => self.on_policy_changed(server, incarnation, group),
            Due::Synced { server, incarnation, cause } => self.on_synced(server, incarnation, cause),
            Due::Written { server, incarnation, cause } => self.on_written(server, incarnation, cause),
            Due::Flush { server, generation, has_begun } => self.on_flush(server, generation, has_begun),
            Due::Disconnected { server, peer } => self.on_disconnected(server, peer),
            Due::CoordinatorTimer { node, start } => {
                if self.coordinators.runs_since(node, start) {
                    self.with_coordinator(node, Coordinator::on_timer);
                }
            }
            Due::MembersChanged { server, group } => self.on_members_changed(server, group),
            Due::ReplaceKilled { server, incarnation } => self.replace_killed(server, incarnation),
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
        let id = self.catalogue.add_group(spec.clone());
        if spec.protocol.is_managed() {
            self.with_coordinators(|node, now, out| node.add_group(now, id, spec.clone(), out));
        } else {
            self.settle_members(id);
            self.found_group(id);
            if self.has_peers(id) {
                self.announce_members(id);
            }
        }
        id
    }
}
