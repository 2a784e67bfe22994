//! Chain replication: the servers of a group form a line. The head receives all updates, each server forwards them to
//! its successor, and the tail answers. Whatever the tail has, every member has.
//!
//! Source: van Renesse and Schneider, *Chain Replication for Supporting High Throughput and Availability*, OSDI 2004;
//! log agreement and truncation as in Raft (Ongaro 2014, §3.5).
//!
//! **States** of a server: a member of the chain, such as the head (a `Head`) or the tail; entering, if it is at the
//! end of the chain but may still lack updates from before it joined; or a learner, whose acks are not awaited. The
//! head builds the [`Route`] and sends it with each update, so the members need no separate agreement on it. The last
//! in-sync member is the *reader*: the tail, unless a server is entering behind it. The coordinator is the paper's
//! master: it appoints the head, decides the membership, and directs clients to the head for updates and to the tail
//! for reads.
//!
//! **Messages**: `Pass` goes down the chain, forwarded once the update is on disk. The reply is an `Ack` from the tail,
//! or a `Mismatch` to the predecessor, which then sends the missing updates or a `FullCopy`. `Ping` → `Pong`, and
//! `Silent` to the head if there is no reply. Messages for the head travel back along the chain (`ForHead`), so only
//! neighbours need a link. `Query` goes from the head to the reader, for a client that still believes the head is the
//! tail.
//!
//! **Reconfiguration.** A removed server is left out of the next route. An empty `Pass` then probes whether the logs
//! match, and each server sends its successor any missing updates. A new server starts as a learner behind the tail,
//! which sends it the data. It then enters at the end of the chain. Once it also has all earlier updates, the head
//! reports it to the coordinator, whose decision makes it the reader. A head that is being removed refuses new writes,
//! which the clients retry, and reports to the coordinator when the tail has acknowledged its whole log.
//!
//! **Apportioned reads** (Terrace and Freedman, *Object Storage on CRAQ*, USENIX ATC 2009) let every member serve
//! reads. If no update of the file is in flight, the member's copy is the committed one. Otherwise it asks the reader
//! for the version (`AskVersion` → `VersionIs`), and answers on that reply or on the next ack, whichever comes first.
//!
//! **Promises**: an acknowledged update is on the disks of all members, and survives as long as one of them keeps its
//! disk. Reads return only what all members have. Reads from the tail are monotonic until a new head is elected. With
//! apportioned reads, so are reads from any member, until a member is removed. A copy with a bad checksum is not
//! served.
//!
//! **Does not promise** that a deposed head or a removed member stops serving reads before it learns of the change. A
//! read lease limits how long it continues.
//!
//! **Differs from the paper**: reads wait while a new head is elected. A server that is then silent, or whose log
//! differs from the new head's, leaves the chain and rejoins as a learner.

mod fact;
mod head;
mod invariants;
mod member;
mod message;
mod observed;
mod rot;
mod route;
mod settings;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

pub use fact::Fact;
pub use message::{Message, Passed, Query};
pub use route::{Link, Route};
pub use settings::{SettingChange, Settings};

use head::Head;

use crate::replication::log_disk::{LogDisk, LogRecord};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::rot_repair::RotRepair as _;
use crate::replication::{
    AckTerms, AfterSync, Answer, AskedChange, ControlPolicy, Description, Directive, Epoch, FileMap, Identity, Keeps,
    Layout, MemberReport, Membership, Note, Out, Position, Promises, Property, Protocol, ReadsAnywhere, ReadsForward,
    Request, Roles, Scrubber, Store, Timing, Update,
};
use crate::sim::{FileId, NodeId, OperationId, ServerId, Span, Time};

/// The head probes the chain again when an update is unacknowledged for this many units.
const RESEND_UNITS: u64 = 3;
/// A member reports its successor after this many units of silence.
const DROP_UNITS: u64 = 8;
/// A waiting read is dropped after this many units, or after the client's timeout if that is longer.
const QUERY_UNITS: u64 = 100;
/// The minimum number of updates that a log keeps. A server that lags further gets a full copy.
const LOG_LIMIT: usize = 64;

/// The timer that triggers checking one copy for rot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scrub;

/// An action deferred until all earlier writes are on disk.
#[derive(Clone, Debug)]
enum Deferred {
    Logged(Arc<Update>),
    Copied(u64),
    PassOn { epoch: Epoch, previous: Position, updates: Vec<Passed>, end_index: u64 },
    Promise { to: NodeId, epoch: Epoch },
}

/// A read that waits until every member has the version it must return.
#[derive(Clone, Copy, Debug)]
struct WaitingQuery {
    query: Query,
    /// The member that asked for the version and will answer the client itself.
    asked_by: Option<ServerId>,
    /// The index of the file's last update when the read arrived.
    index: u64,
    since: Time,
}

/// The last catch-up sent to the successor.
#[derive(Clone, Copy, Debug)]
struct CaughtUp {
    server: ServerId,
    /// The index that the updates follow, or `None` for a full copy.
    after_index: Option<u64>,
    /// The last index sent.
    end_index: u64,
    at: Time,
}

/// One server's state in a chain.
#[derive(Clone, Debug)]
pub struct Chain {
    identity: Identity<Settings>,
    timing: Timing,
    /// The highest that it has seen, so at least that of `membership`.
    epoch: Epoch,
    membership: Arc<Membership>,
    /// The highest membership number seen in a message from a predecessor.
    route_membership: u64,
    store: Store,
    /// The last index on disk, at most the last of the log.
    synced_index: u64,
    /// The last index of the most recently installed full copy. The log is never truncated below it.
    copied_index: u64,
    route: Arc<Route>,
    /// The highest index that this server knows every member to have, at most `synced_index`.
    settled_index: u64,
    /// What reads return: the settled state or, until that is known, the contents of the disk.
    visible: FileMap,
    shows_settled: bool,
    /// The clients of the updates that are not settled yet, by index: the paper's *Sent*.
    clients: BTreeMap<u64, NodeId>,
    /// The reads that wait, each for an update that is not settled.
    queries: Vec<WaitingQuery>,
    /// When the successor was last heard from.
    next_heard: Time,
    caught_up: Option<CaughtUp>,
    /// How many times a full copy has been postponed because a local copy is corrupt.
    postponed_copies: u8,
    /// Only while the membership of the current epoch names this server, which is then first in the route.
    head: Option<Head>,
    lease_until: Time,
    scrubber: Scrubber,
    /// None of them is due: each waits for a record that is not on disk yet.
    after_sync: AfterSync<Deferred>,
}

type ChainOut = Out<Chain>;

impl Chain {
    fn write(&mut self, record: LogRecord, out: &mut ChainOut) {
        self.after_sync.on_written();
        out.write(record);
    }

    fn after_sync(&mut self, now: Time, action: Deferred, out: &mut ChainOut) {
        let is_early = || matches!(action, Deferred::PassOn { .. }) && broken(Mutation::AckBeforeDisk);
        if self.after_sync.is_synced() || is_early() {
            self.perform(now, action, out);
        } else {
            self.after_sync.put_off(action);
        }
    }

    fn perform(&mut self, now: Time, action: Deferred, out: &mut ChainOut) {
        match action {
            Deferred::Logged(update) => {
                out.note(Note::OnDisk((*update).clone()));
                let position = update.position;
                if self.store.position(position.index) == Some(position) && position.index > self.copied_index {
                    self.synced_index = position.index;
                }
            }
            Deferred::Copied(index) if index == self.copied_index => self.synced_index = self.synced_index.max(index),
            Deferred::Copied(_) => {}
            Deferred::PassOn { epoch, previous, updates, end_index } => {
                if epoch == self.epoch {
                    self.pass_on(now, previous, updates, end_index, out);
                }
            }
            Deferred::Promise { to, epoch } => {
                let incarnation = self.identity.incarnation;
                let last = self.store.last();
                out.report_to(to, MemberReport::Promise { epoch, incarnation, last });
            }
        }
    }

    /// How many updates the log keeps. It always covers those that may be in flight.
    fn log_limit(&self) -> usize {
        LOG_LIMIT.max(self.identity.settings.in_flight.saturating_mul(2))
    }

    /// Adopts `epoch` if it is newer. The head of an earlier epoch steps down.
    fn adopt_epoch(&mut self, epoch: Epoch, out: &mut ChainOut) {
        if epoch > self.epoch {
            self.step_down(epoch, out);
            self.epoch = epoch;
            self.route = Arc::default();
            self.write(LogRecord::Epoch(epoch), out);
        }
    }

    /// Refuses a message from a stale epoch. Returns whether it did.
    fn fences(&self, from: ServerId, epoch: Epoch, out: &mut ChainOut) -> bool {
        let is_over = epoch < self.epoch && !broken(Mutation::SkipFencing);
        if is_over {
            out.fence(from, epoch, self.epoch, Message::Refused { current: self.epoch });
        }
        is_over
    }
}

impl Protocol for Chain {
    type Settings = Settings;
    type Variant = ();
    type Durable = LogDisk;
    type Message = Message;
    type Timer = Scrub;
    type Fact = Fact;

    const IS_MANAGED: bool = true;
    const KEEPS_FILES: bool = true;
    const FILES: &'static [(&'static str, ())] = &[("chain", ())];

    fn title((): ()) -> &'static str {
        "chain replication"
    }

    fn description(_: &Settings) -> Description {
        Description::new(Layout::Line).with_roles(Roles::PRIMARY.led_by("head")).with(Property::AppliesEdits)
    }

    fn promises(control: &ControlPolicy, settings: &Settings) -> Promises {
        let is_apportioned = settings.apportioned_reads;
        Promises {
            keeps: Keeps::WhileOneInSync,
            reads: ReadsForward::FromTail,
            reads_anywhere: if is_apportioned { ReadsAnywhere::AsFromPrimary } else { ReadsAnywhere::Unpromised },
            corrupt_unserved: control.checksums,
            acks: AckTerms::ALONE,
        }
    }

    fn rows(control: &ControlPolicy, settings: &Settings) -> Vec<(&'static str, String)> {
        settings.rows(control)
    }

    fn patience(settings: &Settings) -> Span {
        Self::patience_at(settings, Timing::from_heartbeats(ControlPolicy::default().heartbeat_every))
    }

    fn patience_at(_: &Settings, timing: Timing) -> Span {
        timing.units(DROP_UNITS + RESEND_UNITS)
    }

    fn record_size_bytes(record: &LogRecord) -> u64 {
        record.size_bytes()
    }

    fn on_start(identity: Identity<Settings>, disk: &LogDisk, out: &mut ChainOut) -> Self {
        let mut scrubber = Scrubber::default();
        if let Some(every) = scrubber.begin(&identity.control) {
            out.set_timer(every, Scrub);
        }
        Self {
            timing: Timing::from_heartbeats(identity.control.heartbeat_every),
            identity,
            epoch: disk.epoch,
            membership: Arc::default(),
            route_membership: 0,
            store: disk.store.clone(),
            synced_index: disk.store.last().index,
            copied_index: 0,
            route: Arc::default(),
            settled_index: 0,
            visible: disk.store.files().clone(),
            shows_settled: false,
            clients: BTreeMap::new(),
            queries: Vec::new(),
            next_heard: Time::ZERO,
            caught_up: None,
            postponed_copies: 0,
            head: None,
            lease_until: Time::ZERO,
            scrubber,
            after_sync: AfterSync::default(),
        }
    }

    fn set_policy(&mut self, control: ControlPolicy, settings: Settings) {
        self.identity.control = control;
        self.identity.settings = settings;
    }

    fn on_message(&mut self, now: Time, from: ServerId, message: Message, out: &mut ChainOut) {
        match message {
            Message::Pass { epoch, route, previous, updates, end_index, membership } => {
                if self.follows_on(now, from, epoch, &route, out) {
                    self.route_membership = self.route_membership.max(membership);
                    self.on_pass(now, from, previous, updates, end_index, out);
                }
            }
            Message::FullCopy { epoch, route, snapshot, membership } => {
                if self.follows_on(now, from, epoch, &route, out) {
                    self.route_membership = self.route_membership.max(membership);
                    self.on_full_copy(now, snapshot, out);
                }
            }
            // Don't adopt a route from a read: the predecessor would assume that this server's log has been probed.
            Message::Query { epoch, route, query } => {
                if self.follows(from, epoch, &route, out) && self.still_has_all(&route) {
                    self.read(now, query, None, out);
                }
            }
            Message::AskVersion { epoch, route, query } => {
                if self.follows(from, epoch, &route, out) && self.still_has_all(&route) {
                    self.read(now, query, Some(from), out);
                }
            }
            // A server that has dropped its copies since it asked no longer has this index.
            Message::VersionIs { epoch, index, query } if epoch == self.epoch && index <= self.store.last().index => {
                self.on_version(query, index, out);
            }
            Message::Ping { epoch } => {
                if !self.fences(from, epoch, out) {
                    // This server has no route for a newer epoch.
                    let route = if epoch == self.epoch { self.route.number } else { 0 };
                    out.send(from, Message::Pong { epoch, route });
                }
            }
            Message::ForHead { route, origin, message } => match route.before(self.identity.server) {
                Some(before) => out.send(before, Message::ForHead { route, origin, message }),
                None => self.on_message(now, origin, *message, out),
            },
            Message::Refused { current } => self.adopt_epoch(current, out),
            Message::FetchCopy { file } => self.on_fetch_copy(from, file, out),
            Message::GoodCopy { file, copy } => self.on_good_copy(from, file, &copy, out),
            Message::Ack { epoch, route, index } if epoch == self.epoch => self.on_ack(now, from, route, index, out),
            Message::Mismatch { epoch, agreeing } if epoch == self.epoch => self.on_mismatch(now, from, agreeing, out),
            Message::Pong { epoch, route } if epoch == self.epoch => self.on_pong(now, from, route, out),
            Message::Learned { epoch, index, incarnation } if epoch == self.epoch => {
                self.on_learned(now, from, index, incarnation, out);
            }
            Message::OtherDisk { epoch, incarnation } if epoch == self.epoch => {
                self.on_other_disk(now, from, incarnation, out);
            }
            Message::Silent { epoch, route } if epoch == self.epoch && route == self.route.number => {
                self.on_silent(now, from, out);
            }
            // These belong to another epoch or route.
            Message::Ack { .. }
            | Message::VersionIs { .. }
            | Message::Mismatch { .. }
            | Message::Pong { .. }
            | Message::Learned { .. }
            | Message::OtherDisk { .. }
            | Message::Silent { .. } => {}
        }
    }

    fn on_directive(&mut self, now: Time, from: NodeId, directive: Directive, out: &mut ChainOut) {
        match directive {
            Directive::NewMembership(membership) => self.on_membership(now, membership, out),
            Directive::Prepare { epoch } if epoch >= self.epoch => {
                self.adopt_epoch(epoch, out);
                self.after_sync(now, Deferred::Promise { to: from, epoch }, out);
            }
            Directive::Prepare { .. } => out.report(MemberReport::Refused { current: self.epoch }),
        }
    }

    fn on_client(&mut self, now: Time, client: NodeId, operation: OperationId, request: Request, out: &mut ChainOut) {
        match request {
            Request::Read { file, any_server: true } => self.read_here(now, Query { client, operation, file }, out),
            Request::Read { file, .. } if self.may_answer_reads(now) => {
                let query = Query { client, operation, file };
                if self.head.is_some() {
                    self.forward_read(now, query, out);
                } else {
                    self.read(now, query, None, out);
                }
            }
            Request::Change { file, change, write } if self.head.is_some() => {
                self.on_change(now, AskedChange { client, write, file, change }, out);
            }
            Request::Read { .. } | Request::Change { .. } | Request::Call => {
                out.answer(client, operation, Answer::NotPrimary);
            }
        }
    }

    fn on_timing(&mut self, timing: Timing) {
        self.timing = timing;
    }

    fn on_tick(&mut self, now: Time, out: &mut ChainOut) {
        if self.head.is_none() && self.membership.primary == Some(self.identity.server) {
            // Deposed by an epoch that never began: the coordinator node that started the election has forgotten it.
            out.report(MemberReport::Refused { current: self.epoch });
        }
        let limit = self.timing.units(QUERY_UNITS).max(self.timing.client_timeout);
        self.queries.retain(|waiting| now.since(waiting.since) < limit);
        self.watch_next(now, out);
        self.watch_chain(now, out);
    }

    fn on_wake(&mut self, now: Time, _: &mut ChainOut) {
        self.next_heard = now;
    }

    fn on_policy_changed(&mut self, now: Time, out: &mut ChainOut) {
        if let Some(every) = self.scrubber.begin(&self.identity.control) {
            out.set_timer(every, Scrub);
        }
        self.advance(now, out);
    }

    fn on_timer(&mut self, _: Time, Scrub: Scrub, out: &mut ChainOut) {
        if let Some(every) = self.scrubber.go_on(&self.identity.control) {
            self.scrub_next(out);
            out.set_timer(every, Scrub);
        }
    }

    fn on_synced(&mut self, now: Time, synced_count: u64, out: &mut ChainOut) {
        self.after_sync.on_synced(synced_count);
        while let Some(action) = self.after_sync.next_due() {
            self.perform(now, action, out);
        }
        self.advance(now, out);
    }

    fn on_lease(&mut self, clock: Time) {
        let lease = self.identity.control.read_lease.unwrap_or(Span::ZERO);
        self.lease_until = self.lease_until.max(clock + lease);
    }

    fn on_rot(&mut self, file: FileId, bit: u64) {
        self.store.rot_shown(&mut self.visible, file, bit);
    }

    fn assert_sound(&self) {
        self.assert_invariants();
    }

    fn membership_number(&self) -> u64 {
        self.membership.number
    }

    fn heard_membership(&self) -> u64 {
        self.membership.number.max(self.route_membership)
    }
}
