//! Chain replication: the servers of a group stand in a row. The head gets all updates, each server passes them on to the
//! next, and the tail answers: what it has, all have.
//!
//! Source: van Renesse and Schneider, *Chain Replication for Supporting High Throughput and Availability*, OSDI 2004; log
//! agreement and truncation as in Raft (Ongaro 2014, §3.5).
//!
//! **States** of a server: member of the chain, among them the head (a `Head`) and the tail; entering, if it stands at the end
//! but still lacks something from before it came; or learner, for which nobody waits. The head makes the [`Route`] and sends
//! it with each update, so that nobody has to agree on it. The last member that has everything is the *reader*: the tail, unless
//! a server is entering behind it. The coordinator is the paper's master: it names the head, says who is in the chain,
//! and tells clients to send their updates to the head and their reads to the tail.
//!
//! **Messages**: `Pass` along the chain, each time once the update is on disk → `Ack` back from the tail, or `Mismatch` to the
//! server before, which then sends what is lacking, or a `FullCopy`. `Ping` → `Pong`, and `Silent` to the head if nothing
//! comes. What a member tells the head travels back along the chain (`ForHead`), so that only neighbours need a link. `Query` from
//! the head to the reader, for a client that still takes the head for the tail.
//!
//! **Changes of the chain.** Who goes is left out of the next route. A `Pass` without updates then asks along the chain whether
//! the logs agree, and each server sends the next one what it lacks. Who comes is a learner first: it stands behind the tail,
//! which sends it what it lacks. Then it enters at the end of the chain. Once it has everything from before, too, the head tells
//! the coordinator, and when that has decided, it is the reader. A head that is being removed sends new writes back to their
//! clients, which retry, and tells the coordinator when the tail has acknowledged its whole log.
//!
//! **Apportioned reads** (Terrace and Freedman, *Object Storage on CRAQ*, USENIX ATC 2009): with them a member answers any client. If
//! no update of the file is on its way, what it has is what all have; else it asks the reader for the version (`AskVersion` →
//! `VersionIs`), and answers with that or with the next ack, whichever comes first.
//!
//! **Promises**: an acknowledged update is on the disks of all members, and survives as long as one of them keeps its disk. Reads
//! show what all members have. Those from the tail never go back, until another head is looked for; with apportioned
//! reads the same is true of those that any member answers, until one is taken out. A copy whose checksum is wrong is not served.
//!
//! **Does not promise**: that a deposed head, or a member that was taken out, answers no reads until it knows. A read
//! lease limits how long it does.
//!
//! **Differs from the paper**: reads wait while a new head is looked for. Who then has another log than the new head, or is
//! silent, leaves the chain and comes back as a learner.

mod fact;
mod head;
mod member;
mod message;
mod observed;
mod rot;
mod route;
mod settings;
mod sound;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;

pub use fact::Fact;
pub use message::{Message, Passed, Query};
pub use route::{Link, Route};
pub use settings::{SettingChange, Settings};

use head::Head;

use super::log_disk::{LogDisk, LogRecord};
use super::mutation::{Mutation, broken};
use super::{
    AckTerms, AfterSync, Answer, AskedChange, ControlPolicy, Description, Directive, Epoch, FileMap, Identity, Keeps,
    Layout, MemberReport, Membership, Note, Out, Position, Promises, Protocol, ReadsAnywhere, ReadsForward, Request,
    Roles, Scrubber, Store, Timing, Update,
};
use crate::replication::rot_repair::RotRepair as _;
use crate::sim::{FileId, NodeId, OperationId, ServerId, Span, Time};

/// The head asks again for what was not acknowledged for so many units.
const RESEND_UNITS: u64 = 3;
/// A member gives up on the next one if it says nothing for so many units.
const DROP_UNITS: u64 = 8;
/// A read is forgotten after so many units, unless a client may still wait for it.
const QUERY_UNITS: u64 = 100;
/// How many updates a log keeps at least; a server that lags further gets a full copy.
const LOG_LIMIT: usize = 64;

/// It is time to check one copy for rot.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Scrub;

/// What is to be done once what was written so far is on disk.
#[derive(Clone, Debug)]
enum Then {
    Logged(Arc<Update>),
    Copied(u64),
    PassOn { epoch: Epoch, previous: Position, updates: Vec<Passed>, end_index: u64 },
    Promise { to: NodeId, epoch: Epoch },
}

/// A read that waits until all members have what it may show.
#[derive(Clone, Copy, Debug)]
struct WaitingQuery {
    query: Query,
    /// The member that asks for the version, to answer the client itself.
    asked_by: Option<ServerId>,
    /// The last update of the file when it came.
    index: u64,
    since: Time,
}

/// What the next server was sent, since it lacked it.
#[derive(Clone, Copy, Debug)]
struct CaughtUp {
    server: ServerId,
    /// The updates after this one; none if it was a full copy.
    after_index: Option<u64>,
    /// The last update.
    end_index: u64,
    at: Time,
}

/// One server's part in a chain.
#[derive(Clone, Debug)]
pub struct Chain {
    identity: Identity<Settings>,
    timing: Timing,
    epoch: Epoch,
    membership: Arc<Membership>,
    /// The newest membership by which it was sent something.
    told_membership: u64,
    store: Store,
    synced_index: u64,
    /// The end of the last full copy that it took.
    copied_index: u64,
    route: Arc<Route>,
    /// All members have everything up to here, as far as this one has heard.
    settled_index: u64,
    /// What readers see here: what is settled, or, until it has heard of that, what was on its disk.
    visible: FileMap,
    shows_settled: bool,
    /// The clients of the updates that are not settled yet, by index: the paper's *Sent*.
    clients: BTreeMap<u64, NodeId>,
    queries: Vec<WaitingQuery>,
    /// When the next server of the chain was last heard.
    next_heard: Time,
    /// The last time that it sent the next server what that one lacked.
    caught_up: Option<CaughtUp>,
    /// How often a full copy was put off, since a copy here is corrupt.
    put_off: u8,
    head: Option<Head>,
    lease_until: Time,
    scrubber: Scrubber,
    after_sync: AfterSync<Then>,
}

type ChainOut = Out<Chain>;

impl Chain {
    fn write(&mut self, record: LogRecord, out: &mut ChainOut) {
        self.after_sync.on_written();
        out.write(record);
    }

    fn after_sync(&mut self, now: Time, then: Then, out: &mut ChainOut) {
        let is_early = || matches!(then, Then::PassOn { .. }) && broken(Mutation::AckBeforeDisk);
        if self.after_sync.is_synced() || is_early() {
            self.perform(now, then, out);
        } else {
            self.after_sync.put_off(then);
        }
    }

    fn perform(&mut self, now: Time, then: Then, out: &mut ChainOut) {
        match then {
            Then::Logged(update) => {
                out.note(Note::OnDisk((*update).clone()));
                let position = update.position;
                if self.store.position(position.index) == Some(position) && position.index > self.copied_index {
                    self.synced_index = position.index;
                }
            }
            Then::Copied(index) if index == self.copied_index => self.synced_index = self.synced_index.max(index),
            Then::Copied(_) => {}
            Then::PassOn { epoch, previous, updates, end_index } => {
                if epoch == self.epoch {
                    self.pass_on(now, previous, updates, end_index, out);
                }
            }
            Then::Promise { to, epoch } => {
                let (incarnation, last) = (self.identity.incarnation, self.store.last());
                out.report_to(to, MemberReport::Promise { epoch, incarnation, last });
            }
        }
    }

    /// How many updates the log keeps: at least those that may be on their way.
    fn log_limit(&self) -> usize {
        LOG_LIMIT.max(self.identity.settings.in_flight.saturating_mul(2))
    }

    /// Follows `epoch` from now on, if it is newer; the head of an earlier one steps down.
    fn adopt_epoch(&mut self, epoch: Epoch, out: &mut ChainOut) {
        if epoch > self.epoch {
            self.step_down(epoch, out);
            self.epoch = epoch;
            self.route = Arc::default();
            self.write(LogRecord::Epoch(epoch), out);
        }
    }

    /// Refuses a message of an epoch that is over; says whether it did.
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
        Description::new(Layout::Line).with_roles(Roles::PRIMARY.led_by("head"))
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
        Self::patience_at(settings, Timing::of_heartbeats(ControlPolicy::default().heartbeat_every))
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
            timing: Timing::of_heartbeats(identity.control.heartbeat_every),
            identity,
            epoch: disk.epoch,
            membership: Arc::default(),
            told_membership: 0,
            store: disk.store.clone(),
            synced_index: disk.store.last().index,
            copied_index: 0,
            route: Arc::default(),
            settled_index: 0,
            visible: disk.store.file_map().clone(),
            shows_settled: false,
            clients: BTreeMap::new(),
            queries: Vec::new(),
            next_heard: Time::ZERO,
            caught_up: None,
            put_off: 0,
            head: None,
            lease_until: Time::ZERO,
            scrubber,
            after_sync: AfterSync::default(),
        }
    }

    fn set_policy(&mut self, control: ControlPolicy, settings: Settings) {
        (self.identity.control, self.identity.settings) = (control, settings);
    }

    fn on_message(&mut self, now: Time, from: ServerId, message: Message, out: &mut ChainOut) {
        match message {
            Message::Pass { epoch, route, previous, updates, end_index, membership } => {
                if self.follows_on(now, from, epoch, &route, out) {
                    self.told_membership = self.told_membership.max(membership);
                    self.on_pass(now, from, previous, updates, end_index, out);
                }
            }
            Message::FullCopy { epoch, route, snapshot, membership } => {
                if self.follows_on(now, from, epoch, &route, out) {
                    self.told_membership = self.told_membership.max(membership);
                    self.on_full_copy(now, snapshot, out);
                }
            }
            // From a read nobody takes a route: the server before it takes it for one that has been asked what it has.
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
            // Who has dropped its copies since it asked has less than that.
            Message::VersionIs { epoch, index, query } if epoch == self.epoch && index <= self.store.last().index => {
                self.on_version(query, index, out);
            }
            Message::Ping { epoch } => {
                if !self.fences(from, epoch, out) {
                    // Of a newer epoch it knows no route.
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
            // They are about another epoch or another route.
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
                self.after_sync(now, Then::Promise { to: from, epoch }, out);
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
                    self.hand_on(now, query, out);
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
            // Deposed for an epoch that never began: whoever looked for its head has forgotten it.
            out.report(MemberReport::Refused { current: self.epoch });
        }
        let limit = self.timing.units(QUERY_UNITS).max(self.timing.client_timeout);
        self.queries.retain(|waiting| now.since(waiting.since) < limit);
        self.watch_next(now, out);
        self.watch_chain(now, out);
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
        while let Some(then) = self.after_sync.next_due() {
            self.perform(now, then, out);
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
        self.assert_agrees_with_itself();
    }

    fn membership_number(&self) -> u64 {
        self.membership.number
    }

    fn heard_membership(&self) -> u64 {
        self.membership.number.max(self.told_membership)
    }
}
