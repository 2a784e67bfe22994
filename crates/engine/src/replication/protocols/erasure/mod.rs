//! Erasure coding: a file is k data and m parity shards on k + m servers, and any k of them rebuild it.
//!
//! Any member coordinates. A write *prepares* a round, *stores* its shards beside the old ones, and *commits* them,
//! each at a write quorum. Only the commit deletes old shards. A read returns the newest version that some server has
//! committed and of which it finds k shards.
//!
//! **Sources**: the three phases, and a commit that readers help to finish, follow Cadambe et al., *A Coded Shared
//! Atomic Memory Algorithm* (2014). The rounds are those of Paxos (Lamport 2001). The code is Reed–Solomon.
//!
//! **Promises**: a write quorum is a majority, so only one side of a partition can commit. It has at least k servers
//! and leaves fewer than k, so the new version is whole before the old one goes, and the old one can't be read
//! afterwards. A commit leaves a receipt, so a write with an idempotency key is not stored again after its ack.

mod code;
mod contract;
mod disk;
mod fact;
mod holder;
mod invariants;
mod message;
mod offered;
mod read;
mod rebuild;
mod remedy;
mod settings;
mod shards;
mod write;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

pub use disk::{Record, ShardStore};
pub use fact::Fact;
pub use message::{Ask, Message, Reply};
pub use remedy::SettingRemedy;
pub use settings::{SettingChange, Settings};
pub use shards::{Ballot, Receipt, Shards, Stripe};

use self::code::Code;
use self::read::{Read, Reader};
use self::write::Write;
use crate::replication::{
    AfterSync, Answer, ControlPolicy, Copy, Description, FileMap, Identity, Inquiry, Layout, Note, Observed, Out,
    Promises, Protocol, Redundancy, Request, RequestId, Scrubber, Startup, Stored as _, Wait,
};
use crate::sim::{Content, Durable as _, FileId, NodeId, OperationId, ServerId, SharedMap, Span, Stream, Time};

/// How many times a request is sent before it times out.
const SEND_ATTEMPTS: u64 = 3;

/// What a timer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// To continue without the slow servers.
    Stragglers(RequestId),
    /// To ask the silent servers again.
    Resend(RequestId),
    /// To try a preempted write again.
    Retry(RequestId),
    /// To give up a read, or the write that began as this request.
    Timeout(RequestId),
    /// To compare manifests with the next server.
    Rebuild,
    /// To check the next shard for rot.
    Scrub,
}

/// An action deferred until all earlier writes are on disk.
#[derive(Clone, Debug)]
enum Deferred {
    Send(ServerId, Message),
    Note(Note),
    Fact(Fact),
    /// A record of this file has been synced.
    Synced(FileId),
}

/// One server's state in an erasure-coded group.
#[derive(Clone, Debug)]
pub struct Erasure {
    server: ServerId,
    control: ControlPolicy,
    settings: Settings,
    /// The server of each shard.
    members: Vec<ServerId>,
    /// The disk with all unsynced records applied.
    store: ShardStore,
    /// The number of unsynced records of each file. It is empty exactly when the disk is synced.
    unsynced: BTreeMap<FileId, usize>,
    /// None of them is due: each waits for a record that is not on disk yet.
    after_sync: AfterSync<Deferred>,
    /// What it has sent to itself. It is empty between inputs.
    local: VecDeque<Message>,
    /// No write or read has a later one.
    last_request: RequestId,
    /// The writes that it coordinates, as they arrived. One starts only once its file's earlier ones are committing.
    writes: Vec<Write>,
    /// The reads that it coordinates, for clients and for its own repairs.
    reads: BTreeMap<RequestId, Read>,
    /// The bytes of each file that it decoded last, so that many reads of one version share them.
    decoded: SharedMap<FileId, Content>,
    /// The files whose shard it has to rebuild.
    wanted: BTreeSet<FileId>,
    /// Whether it has reported a repair that has not finished.
    is_repairing: bool,
    /// How many manifests it has compared. It asks all servers at the first tick after it got its place.
    comparisons: Option<usize>,
    scrubber: Scrubber,
    random: Option<Stream>,
}

impl Erasure {
    const fn code(&self) -> Code {
        Code { data: self.settings.data_shards, parity: self.settings.parity_shards }
    }

    /// The index of its own shard, if it is a member.
    fn index(&self) -> Option<u8> {
        self.indices().find(|index| self.members[usize::from(*index)] == self.server)
    }

    fn indices(&self) -> impl Iterator<Item = u8> + use<> {
        (0..=u8::MAX).take(self.members.len())
    }

    fn ask(&mut self, request: RequestId, file: FileId, index: u8, ask: Ask, out: &mut Out<Self>) {
        self.send(self.members[usize::from(index)], Message::Ask { request, file, index, ask }, out);
    }

    fn send(&mut self, to: ServerId, message: Message, out: &mut Out<Self>) {
        if to == self.server { self.local.push_back(message) } else { out.send(to, message) }
    }

    /// What a server sends to itself takes no time.
    fn deliver_local(&mut self, out: &mut Out<Self>) {
        while let Some(message) = self.local.pop_front() {
            self.handle(self.server, message, out);
        }
    }

    fn handle(&mut self, from: ServerId, message: Message, out: &mut Out<Self>) {
        match message {
            Message::Ask { request, file, index, ask } => self.on_ask(from, request, file, index, ask, out),
            Message::Reply { request, index, reply, .. } if self.reads.contains_key(&request) => {
                self.on_read_reply(from, request, index, reply, out);
            }
            Message::Reply { request, index, reply, .. } => self.on_write_reply(from, request, index, reply, out),
            Message::Digest(digest) => self.on_digest(from, digest, out),
            Message::Manifest { rounds, is_reply } => self.on_manifest(from, &rounds, is_reply, out),
        }
    }

    /// The servers of the shards for which `has_replied` is false.
    fn silent(&self, has_replied: impl Fn(u8) -> bool) -> Vec<ServerId> {
        self.indices().filter(|index| !has_replied(*index)).map(|index| self.members[usize::from(index)]).collect()
    }

    fn resend_after(&self) -> Span {
        Span::from_micros(self.settings.request_timeout.as_micros().div_ceil(SEND_ATTEMPTS))
    }

    /// A random time below this one.
    fn jitter(&mut self, most: Span) -> Span {
        Span::from_micros(self.random.as_mut().map_or(0, |random| random.below(most.as_micros())))
    }
}

impl Protocol for Erasure {
    type Settings = Settings;
    type Variant = ();
    type Durable = ShardStore;
    type Message = Message;
    type Timer = Timer;
    type Fact = Fact;

    const IS_MANAGED: bool = false;
    const KEEPS_FILES: bool = true;
    const FILES: &'static [(&'static str, ())] = &[("erasure", ())];

    fn title((): ()) -> &'static str {
        "erasure coding"
    }

    fn promises(control: &ControlPolicy, settings: &Settings) -> Promises {
        settings.promises(control)
    }

    fn rows(control: &ControlPolicy, settings: &Settings) -> Vec<(&'static str, String)> {
        settings.rows(control)
    }

    fn description(settings: &Settings) -> Description {
        let needed = settings.data_shards;
        Description::new(Layout::Row)
            .with_quorums(settings.shards(), needed, settings.write_quorum())
            .with_shards(needed)
    }

    fn redundancy(settings: &Settings) -> Redundancy {
        Self::description(settings).redundancy()
    }

    fn members_needed(settings: &Settings) -> usize {
        settings.data_shards
    }

    fn patience(settings: &Settings) -> Span {
        settings.request_timeout
    }

    fn record_size_bytes(record: &Record) -> u64 {
        100 + record.size_bytes
    }

    fn on_start(identity: Identity<Settings>, disk: &ShardStore, _: &mut Out<Self>) -> Self {
        Self {
            server: identity.server,
            control: identity.control,
            settings: identity.settings,
            members: Vec::new(),
            store: disk.clone(),
            unsynced: BTreeMap::new(),
            after_sync: AfterSync::default(),
            local: VecDeque::new(),
            last_request: RequestId::before_first(identity.incarnation),
            writes: Vec::new(),
            reads: BTreeMap::new(),
            decoded: SharedMap::default(),
            wanted: BTreeSet::new(),
            is_repairing: false,
            comparisons: None,
            scrubber: Scrubber::default(),
            random: None,
        }
    }

    fn on_started(&mut self, now: Time, startup: Startup, out: &mut Out<Self>) {
        self.random = Some(startup.random);
        if let Some(period) = self.settings.rebuild_every {
            out.set_timer(period + self.jitter(period), Timer::Rebuild);
        }
        self.on_policy_changed(now, out);
    }

    fn on_members(&mut self, members: &[ServerId]) {
        self.members = members.to_vec();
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
        self.deliver_local(out);
    }

    fn on_client(&mut self, _: Time, client: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>) {
        match request {
            Request::Change { file, change, write } => self.begin_write(client, file, change, write, out),
            Request::Read { file, .. } => self.begin_read(Reader::Client(client, operation), file, out),
            Request::Call => out.answer(client, operation, Answer::NotPrimary),
        }
        self.deliver_local(out);
    }

    fn on_tick(&mut self, _: Time, out: &mut Out<Self>) {
        if self.comparisons.is_none() && self.settings.rebuild_every.is_some() {
            self.compare_manifests(out);
        }
    }

    fn on_timer(&mut self, _: Time, timer: Timer, out: &mut Out<Self>) {
        match timer {
            Timer::Stragglers(request) if self.reads.contains_key(&request) => self.fetch_all(request, out),
            Timer::Resend(request) if self.reads.contains_key(&request) => self.resend_read(request, out),
            Timer::Timeout(request) if self.reads.contains_key(&request) => self.give_up_read(request, out),
            Timer::Stragglers(request) => self.commit_without_stragglers(request, out),
            Timer::Resend(request) => self.resend_write(request, out),
            Timer::Retry(request) => self.retry_write(request, out),
            Timer::Timeout(request) => self.give_up_write(request, out),
            Timer::Rebuild => {
                self.compare_manifests(out);
                if let Some(period) = self.settings.rebuild_every {
                    out.set_timer(period, timer);
                }
            }
            Timer::Scrub => self.scrub(out),
        }
        self.deliver_local(out);
    }

    fn on_synced(&mut self, _: Time, synced_count: u64, out: &mut Out<Self>) {
        self.after_sync.on_synced(synced_count);
        while let Some(deferred) = self.after_sync.next_due() {
            match deferred {
                Deferred::Send(to, message) => self.send(to, message, out),
                Deferred::Note(note) => out.note(note),
                Deferred::Fact(fact) => out.fact(fact),
                Deferred::Synced(file) => {
                    let left = self.unsynced.remove(&file).unwrap_or(1) - 1;
                    self.unsynced.extend((left > 0).then_some((file, left)));
                }
            }
        }
        self.deliver_local(out);
    }

    fn on_rot(&mut self, file: FileId, bit: u64) {
        // A pending write will overwrite the corrupt data.
        if !self.unsynced.contains_key(&file) {
            self.store.rot(file, bit);
        }
    }

    fn assert_sound(&self) {
        self.assert_invariants();
    }
}

impl Observed for Erasure {
    fn files(&self) -> Option<&FileMap> {
        Some(&self.store.committed)
    }

    fn wait(&self, _: Time, inquiry: Inquiry) -> Option<Wait> {
        let operation = inquiry.operation?;
        let is_its_read = |read: &&Read| matches!(read.reader, Reader::Client(_, of) if of == operation);
        let read = self.reads.values().find(is_its_read).map(|read| self.wait_of_read(read));
        read.or_else(|| {
            self.writes.iter().find(|write| write.operation() == operation).map(|write| self.wait_of_write(write))
        })
    }

    fn lines(&self) -> Vec<(&'static str, String)> {
        let name = |index: usize| match index.checked_sub(self.settings.data_shards) {
            None => format!("data {}", index + 1),
            Some(parity) => format!("parity {}", parity + 1),
        };
        vec![("Shard", self.index().map_or_else(|| "none".to_owned(), |index| name(usize::from(index))))]
    }

    fn held_bytes(&self) -> u64 {
        self.store.size_bytes()
    }

    fn carried(message: &Message, file: FileId) -> Vec<(u8, Copy)> {
        match message {
            Message::Ask { file: of, index, ask: Ask::Store { shard, .. }, .. } if *of == file => {
                vec![(*index, shard.clone())]
            }
            Message::Reply { file: of, index, reply: Reply::Shards { shards, is_repair: true }, .. } if *of == file => {
                shards.indexed(*index).collect()
            }
            _ => Vec::new(),
        }
    }

    fn pending(&self, file: FileId) -> Vec<(u8, Copy)> {
        let own = self.store.get(file);
        let fetched = self
            .reads
            .values()
            .filter(|read| read.reader == Reader::Repair && read.file == file)
            .flat_map(Read::shards);
        self.index().into_iter().flat_map(|index| own.indexed(index)).chain(fetched).collect()
    }

    fn held_bytes_after(member: Option<&Self>, message: &Message) -> Option<u64> {
        let Message::Ask { ask: Ask::Store { shard, .. }, .. } = message else { return None };
        Some(member.map_or(0, Observed::held_bytes) + shard.size_bytes())
    }
}
