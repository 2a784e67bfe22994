//! Leaderless quorums: any replica coordinates an operation, and waits for W acks or R replies of the N replicas.
//!
//! **Source**: `DeCandia` et al., *Dynamo* (SOSP 2007), §§4.3 to 4.7. Tombstones that expire, and hints at a
//! coordinator that is itself a replica, are as in Cassandra.
//!
//! **Promises**: with version vectors, an acknowledged write is on W disks, and stays until a write replaces it whose
//! client had seen it. With anti-entropy the replicas converge. **Does not promise** linearizability, for any R and W.

mod anti_entropy;
mod contract;
mod coordinator;
mod disk;
mod fact;
mod handoff;
mod invariants;
mod merkle;
mod message;
mod offered;
mod read_repair;
mod remedy;
mod replica;
mod settings;
mod siblings;

use std::collections::BTreeMap;

pub use disk::{Entries, Record};
pub use fact::Fact;
pub use message::Message;
pub use remedy::SettingRemedy;
pub use settings::{Conflicts, SettingChange, Settings};
pub use siblings::Siblings;

use self::coordinator::Coordination;
use crate::replication::{
    AfterSync, Answer, ControlPolicy, Copy, Description, FileMap, Identity, Inquiry, Layout, Note, Observed,
    OperationOptions, Out, Promises, Protocol, Redundancy, Request, RequestId, Scrubber, Startup, Stored as _, Version,
    VersionedCopy, Wait, WriteContext, WriteOrder, counted,
};
use crate::sim::{Durable as _, FileId, NodeId, OperationId, ServerId, Span, Time};
use crate::text::listed;

/// What a timer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// To ask fallback servers in place of the replicas that are silent.
    Fallback(RequestId),
    /// To stop waiting for replies.
    Timeout(RequestId),
    /// To try to deliver hints.
    Handoff,
    /// To compare Merkle trees with the next replica.
    AntiEntropy,
    /// To remove the tombstones and hints that have expired.
    Expiry,
    /// To check the next file for rot.
    Scrub,
}

/// What waits for the disk.
#[derive(Clone, Debug)]
enum Deferred {
    Send(ServerId, Message),
    Note(Note),
    /// A record of this file has been synced.
    Synced(FileId),
}

/// One server's part in a quorum group.
#[derive(Clone, Debug)]
pub struct Quorum {
    server: ServerId,
    control: ControlPolicy,
    settings: Settings,
    /// The first N servers of the preference list.
    members: Vec<ServerId>,
    /// The next servers of that list, which stand in for silent members.
    fallbacks: Vec<ServerId>,
    /// The disk with all unsynced records applied.
    entries: Entries,
    /// The number of unsynced records of each file. It is empty exactly when the disk is synced.
    unsynced: BTreeMap<FileId, usize>,
    /// None of them is due: each waits for a record that is not on disk yet.
    after_sync: AfterSync<Deferred>,
    /// The operations that still wait for a reply or a repair, answered or not.
    coordinations: BTreeMap<RequestId, Coordination>,
    /// No coordination has a later one.
    last_request: RequestId,
    /// How many rounds of anti-entropy it has begun.
    rounds: usize,
    /// Whether the ring has changed since the last tick.
    is_rebalancing: bool,
    scrubber: Scrubber,
}

impl Quorum {
    /// Sends a message. What a server sends to itself takes no time.
    fn send(&mut self, to: ServerId, message: Message, out: &mut Out<Self>) {
        if to == self.server { self.handle(to, message, out) } else { out.send(to, message) }
    }

    fn handle(&mut self, from: ServerId, message: Message, out: &mut Out<Self>) {
        match message {
            Message::Put { request, owner, file, value } => self.on_put(from, request, owner, file, &value, out),
            Message::Get { request, owner, file } => self.on_get(from, request, owner, file, out),
            Message::Stored { request, owner, .. } => self.on_reply(from, request, owner, None, out),
            Message::Values { request, owner, siblings, .. } => {
                self.on_reply(from, request, owner, Some(siblings), out);
            }
            Message::Repair { file, siblings } => self.store(from, file, &siblings, None, out),
            Message::Pull { file } => self.push(from, file, out),
            Message::Ping => out.send(from, Message::Pong),
            Message::Pong => self.hand_off(from, out),
            Message::Handoff { file, siblings } => self.on_handoff(from, file, &siblings, out),
            Message::HandoffStored { file, digest } => self.on_handoff_stored(from, file, digest, out),
            Message::Hashes(hashes) => self.on_hashes(from, &hashes, out),
            Message::Digests { leaves, files } => self.on_digests(from, &leaves, files, out),
        }
    }

    fn other_members(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.members.iter().copied().filter(|member| *member != self.server)
    }

    /// How often a background job runs, if it does.
    fn period(&self, timer: Timer) -> Option<Span> {
        match timer {
            Timer::Handoff => self.settings.handoff_every,
            Timer::AntiEntropy => self.settings.anti_entropy_every,
            Timer::Expiry => {
                let shortest = self.settings.tombstone_lifetime.into_iter().chain(self.control.hint_lifetime).min();
                shortest.map(|lifetime| lifetime.min(self.control.heartbeat_every))
            }
            Timer::Fallback(_) | Timer::Timeout(_) | Timer::Scrub => None,
        }
    }
}

impl Protocol for Quorum {
    type Settings = Settings;
    type Variant = ();
    type Durable = Entries;
    type Message = Message;
    type Timer = Timer;
    type Fact = Fact;

    const IS_MANAGED: bool = false;
    const KEEPS_FILES: bool = true;
    const WRITE_ORDER: WriteOrder = WriteOrder::Concurrent;
    const FILES: &'static [(&'static str, ())] = &[("quorum", ())];

    fn title((): ()) -> &'static str {
        "leaderless quorums"
    }

    fn promises(control: &ControlPolicy, settings: &Settings) -> Promises {
        settings.promises(control)
    }

    fn rows(control: &ControlPolicy, settings: &Settings) -> Vec<(&'static str, String)> {
        settings.rows(control)
    }

    fn write_order(settings: &Settings) -> WriteOrder {
        match settings.conflicts {
            Conflicts::VersionVectors => WriteOrder::Concurrent,
            Conflicts::LastWriterWins => WriteOrder::LastWriterWins,
        }
    }

    fn description(settings: &Settings) -> Description {
        let Settings { replication_factor, read_quorum, write_quorum, .. } = *settings;
        Description::new(Layout::Column).with_quorums(replication_factor, read_quorum, write_quorum)
    }

    fn redundancy(settings: &Settings) -> Redundancy {
        Self::description(settings).redundancy()
    }

    fn uses_fallbacks(settings: &Settings) -> bool {
        settings.sloppy
    }

    fn members_needed(settings: &Settings) -> usize {
        settings.read_quorum
    }

    fn patience(settings: &Settings) -> Span {
        settings.quorum_timeout
    }

    fn check_options(_: &Settings, options: OperationOptions, servers: usize) -> Result<(), String> {
        contract::check_options(options, servers)
    }

    fn record_size_bytes(record: &Record) -> u64 {
        100 + record.size_bytes
    }

    fn on_start(identity: Identity<Settings>, disk: &Entries, _: &mut Out<Self>) -> Self {
        Self {
            server: identity.server,
            control: identity.control,
            settings: identity.settings,
            members: Vec::new(),
            fallbacks: Vec::new(),
            entries: disk.clone(),
            unsynced: BTreeMap::new(),
            after_sync: AfterSync::default(),
            coordinations: BTreeMap::new(),
            last_request: RequestId::before_first(identity.incarnation),
            rounds: 0,
            is_rebalancing: false,
            scrubber: Scrubber::default(),
        }
    }

    fn on_started(&mut self, now: Time, mut startup: Startup, out: &mut Out<Self>) {
        for timer in [Timer::Handoff, Timer::AntiEntropy, Timer::Expiry] {
            // The first period is between a half and a whole one, so that servers don't run in step.
            if let Some(half) = self.period(timer).map(|period| period.as_micros() / 2) {
                out.set_timer(Span::from_micros(half + startup.random.below(half)), timer);
            }
        }
        self.on_policy_changed(now, out);
    }

    fn on_members(&mut self, members: &[ServerId]) {
        self.is_rebalancing |= !self.members.is_empty() && self.members != members;
        self.members = members.to_vec();
    }

    fn on_fallbacks(&mut self, fallbacks: &[ServerId]) {
        self.fallbacks = fallbacks.to_vec();
    }

    fn set_policy(&mut self, control: ControlPolicy, settings: Settings) {
        self.control = control;
        self.settings = settings;
    }

    fn on_policy_changed(&mut self, _: Time, out: &mut Out<Self>) {
        if let Some(after) = self.scrubber.begin(&self.control) {
            out.set_timer(after, Timer::Scrub);
        }
    }

    fn on_message(&mut self, _: Time, from: ServerId, message: Message, out: &mut Out<Self>) {
        self.handle(from, message, out);
    }

    fn on_client(&mut self, now: Time, client: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>) {
        self.on_client_with(now, client, operation, request, None, OperationOptions::default(), out);
    }

    fn on_causal_client(
        &mut self,
        now: Time,
        client: NodeId,
        operation: OperationId,
        request: Request,
        context: WriteContext,
        out: &mut Out<Self>,
    ) {
        self.on_client_with(now, client, operation, request, Some(context), OperationOptions::default(), out);
    }

    fn on_client_with(
        &mut self,
        now: Time,
        client: NodeId,
        operation: OperationId,
        request: Request,
        context: Option<WriteContext>,
        options: OperationOptions,
        out: &mut Out<Self>,
    ) {
        match (request, context) {
            (Request::Read { file, .. }, _) => self.coordinate_read(client, operation, file, options.read_quorum, out),
            (Request::Change { file, change, .. }, Some(context)) => {
                let update = context.update(file, change, operation, crate::replication::Revisions::None);
                self.coordinate_write(now, client, update, context.vector, options.write_quorum, out);
            }
            // A change always comes with its context.
            (Request::Change { .. } | Request::Call, _) => out.answer(client, operation, Answer::NotPrimary),
        }
    }

    fn on_tick(&mut self, _: Time, out: &mut Out<Self>) {
        // A new replica gets its files at once, whatever the periods of the background jobs are.
        if core::mem::take(&mut self.is_rebalancing) {
            self.offer_hints(out);
            for other in self.other_members().collect::<Vec<_>>() {
                self.compare_with(other, out);
            }
        }
    }

    fn on_timer(&mut self, now: Time, timer: Timer, out: &mut Out<Self>) {
        match timer {
            Timer::Fallback(request) => self.ask_fallbacks(request, out),
            Timer::Timeout(request) => self.on_timeout(request, out),
            Timer::Handoff => {
                self.expire_hints(now, out);
                self.offer_hints(out);
            }
            Timer::AntiEntropy => self.compare_with_next(out),
            Timer::Expiry => {
                self.expire_hints(now, out);
                self.expire_tombstones(now, out);
            }
            Timer::Scrub => self.scrub(out),
        }
        if let Some(period) = self.period(timer) {
            out.set_timer(period, timer);
        }
    }

    fn on_synced(&mut self, _: Time, synced_count: u64, out: &mut Out<Self>) {
        self.after_sync.on_synced(synced_count);
        while let Some(deferred) = self.after_sync.next_due() {
            match deferred {
                Deferred::Send(to, message) => self.send(to, message, out),
                Deferred::Note(note) => out.note(note),
                Deferred::Synced(file) => {
                    let left = self.unsynced.remove(&file).unwrap_or(1) - 1;
                    self.unsynced.extend((left > 0).then_some((file, left)));
                }
            }
        }
    }

    fn on_rot(&mut self, file: FileId, bit: u64) {
        // A pending write will overwrite the corrupt data.
        if !self.unsynced.contains_key(&file) {
            self.entries.rot(file, bit);
        }
    }

    fn assert_sound(&self) {
        self.assert_invariants();
    }
}

impl Observed for Quorum {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.entries.newest)
    }

    fn wait(&self, _: Time, inquiry: Inquiry) -> Option<Wait> {
        self.coordinations
            .values()
            .rev()
            .find_map(|coordination| coordination.wait_for(inquiry.operation?, &self.settings))
    }

    fn hints(&self, file: FileId) -> &[ServerId] {
        self.entries.all.get(&file).map_or(&[], |entry| &entry.hints)
    }

    fn timestamp(&self, file: FileId, version: Version) -> Option<Time> {
        if self.settings.conflicts != Conflicts::LastWriterWins {
            return None;
        }
        let entry = self.entries.all.get(&file)?;
        entry.siblings.iter().find(|(copy, _)| copy.version == version).map(|(_, clock)| clock.timestamp)
    }

    fn version_vectors(&self, file: FileId) -> Vec<VersionedCopy> {
        if self.settings.conflicts != Conflicts::VersionVectors {
            return Vec::new();
        }
        let Some(entry) = self.entries.all.get(&file) else { return Vec::new() };
        let values = entry.siblings.iter().map(|(copy, clock)| {
            let counters = clock.vector.entries().iter().map(|(client, version)| (NodeId::Client(*client), version.0));
            (copy.clone(), counters.collect())
        });
        values.collect()
    }

    fn lines(&self) -> Vec<(&'static str, String)> {
        let hints: usize = self.entries.all.values().map(|entry| entry.hints.len()).sum();
        vec![("Replicas", listed(&self.members)), ("To hand off", counted(hints as u64, "hint"))]
    }

    fn held_bytes(&self) -> u64 {
        self.entries.size_bytes()
    }

    fn carried(message: &Message, file: FileId) -> Vec<(u8, Copy)> {
        let values = message.values().filter(|(of, _)| *of == file);
        values.into_iter().flat_map(|(_, siblings)| siblings.copies()).map(|copy| (0, copy.clone())).collect()
    }

    fn pending(&self, file: FileId) -> Vec<(u8, Copy)> {
        let own = self.entries.get(file).siblings;
        let coordinated = self.coordinations.values().flat_map(|coordination| coordination.copies_of(file));
        own.copies().iter().chain(coordinated).map(|copy| (0, copy.clone())).collect()
    }

    fn held_bytes_after(member: Option<&Self>, message: &Message) -> Option<u64> {
        let (file, incoming) = message.values()?;
        let Some(member) = member else { return Some(incoming.size_bytes()) };
        let before = member.entries.get(file).siblings;
        let (after, _) = member.reconciled(&before, incoming);
        Some(member.held_bytes() - before.size_bytes() + after.size_bytes())
    }
}
