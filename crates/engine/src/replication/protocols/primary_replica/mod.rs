//! Primary–replica replication: the primary receives all updates and sends them to the replicas. By default, a
//! replica's acknowledgement of one update allows the next to be sent.
//!
//! Sources: primary–backup with a log as in viewstamped replication (Liskov and Cowling 2012, §4); the
//! in-sync set as in Kafka; log agreement and truncation as in Raft (Ongaro 2014, §3.5).
//!
//! **States** of a server: replica or primary (a `Leadership`). The primary tracks each other server as probing
//! (finding where the logs match), streaming or receiving a full copy, and as joining, entering, in sync or leaving.
//!
//! **Messages**: `Append` → `Appended` (received and on disk), `Mismatch`, or `Refused` (stale epoch); `Noticed` if the
//! policy counts a stage other than the disk; `FullCopy` → `Appended`; `Prepare` → `Promise`, `NewMembership` and
//! `Lease` with the coordinator; `FetchCopy` → `GoodCopy` or `NoGoodCopy` to repair rot.
//!
//! **Acknowledgements** name the disk they refer to. An in-sync server's acks count only from the disk that the
//! coordinator knows, since a new disk has no record of promises to a later primary. With `Acks::Count` only in-sync
//! servers count, since a failover considers no others. For the same reason a server that lost its disk or was removed
//! remains a holder until it has caught up, or until enough others have everything.
//!
//! **Window**: at most `window` updates are in the primary's log without the acks that the policy requires. Later
//! requests wait in memory. Each replica has at most `window` unacknowledged updates in flight.
//!
//! **Hand-over**: a primary that is being removed sends new writes back to their clients, which retry, and tells the
//! coordinator when its replicas have its whole log.
//!
//! **Promises**, if acks come from disks, fencing is on and the primary never goes asynchronous: with `Acks::All` an
//! acknowledged update survives as long as one in-sync server keeps its disk; with `Acks::Count(k)` it survives any `k`
//! lost disks; a server that promised an epoch accepts nothing from an earlier primary; a copy with a bad checksum is
//! not served. **Does not promise**: with `Acks::None`, or acks before the disk, a failover or a crash may lose
//! acknowledged updates; without a read lease a primary that doesn't yet know it is deposed may serve stale reads; with
//! `Acks::Count` a read after a failover may return an update that was never acknowledged and that a further failover
//! rolls back. A retried request is recognized by its key while its update is in the log, or among the 64 before that.

mod acks;
mod epochs;
mod fact;
mod invariants;
mod levels;
mod message;
mod observed;
mod offered;
mod peer;
mod primary;
mod remedy;
mod replica;
mod rot;
mod rule;
mod settings;
mod stand_aside;
mod stream;
mod timeouts;
mod writes;

use crate::replication::rot_repair::RotRepair as _;
use std::collections::VecDeque;
use std::sync::Arc;

pub use fact::Fact;
pub use message::Message;
pub use remedy::SettingRemedy;
pub use rule::SettingChange;
pub use settings::{Settings, WhenShort};

use primary::Leadership;
use timeouts::Trigger;
use writes::Deferred;

use crate::replication::log_disk::{LogDisk, LogRecord};
use crate::replication::{
    AckWhen, Acks, AfterSync, Answer, AskedChange, ControlPolicy, Description, Directive, Epoch, FileMap, Identity,
    Keeps, MemberReport, Membership, OperationOptions, Out, Promises, Property, Protocol, ReadsAnywhere, ReadsForward,
    Redundancy, Request, Scrubber, Store, Timing, Update, WriteContext,
};
use crate::sim::{FileId, NodeId, OperationId, ServerId, Span, Time};

/// What a timer is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Timer {
    /// The oldest update that is on disk has been applied.
    Applied,
    /// It is time to check one copy for rot.
    Scrub,
    /// It is time to check the primary's timeouts.
    Timeouts,
    /// It is time to write the delayed records.
    WriteDelayed,
}

/// The primary that sent an update, and its epoch.
type Sender = (ServerId, Epoch);

/// An update that is on disk and not yet applied.
#[derive(Clone, Debug)]
struct Unapplied {
    /// The primary to notify once it is applied, if any.
    sender: Option<Sender>,
    update: Arc<Update>,
}

/// One server's state in a primary–replica group.
#[derive(Clone, Debug)]
pub struct PrimaryReplica {
    identity: Identity<Settings>,
    timing: Timing,
    /// At most one such timer runs.
    has_timeout_timer: bool,
    /// The highest that it has seen, so at least that of `membership`.
    epoch: Epoch,
    membership: Arc<Membership>,
    store: Store,
    /// What reads return: the applied state at a replica, the acknowledged state at the primary.
    visible: FileMap,
    /// The last index on disk, at most the last of the log.
    synced_index: u64,
    /// The last index of the most recently installed full copy. Pending syncs of updates up to here are ignored.
    copied_index: u64,
    received_index: u64,
    unapplied: VecDeque<Unapplied>,
    /// Only while the membership of the current epoch names this server as the primary.
    leadership: Option<Leadership>,
    lease_until: Time,
    /// The highest membership number seen in a message from a primary.
    sender_membership: u64,
    /// The number of the last membership that replaced this primary without its knowledge.
    ignored_membership: u64,
    /// The stages that a primary has asked it to report, besides the one in the settings.
    asked_stages: Vec<AckWhen>,
    /// The records that wait in memory for the write delay.
    delayed: Vec<LogRecord>,
    /// The epoch whose primary it can't follow without discarding updates.
    diverged_in: Option<Epoch>,
    /// When the coordinator last confirmed this server.
    confirmed_at: Time,
    scrubber: Scrubber,
    /// None of them is due: each waits for a record that is not on disk yet.
    after_sync: AfterSync<Deferred>,
}

type RecordOut = Out<PrimaryReplica>;

impl PrimaryReplica {
    /// Whether this server believes it is the primary.
    #[must_use]
    pub fn is_primary(&self) -> bool {
        self.leadership.is_some()
    }

    /// The highest epoch that it has seen.
    #[must_use]
    pub fn epoch(&self) -> Epoch {
        self.epoch
    }

    /// The membership that it follows.
    #[must_use]
    pub fn membership(&self) -> &Membership {
        &self.membership
    }

    /// The log and files in memory.
    #[must_use]
    pub fn store(&self) -> &Store {
        &self.store
    }

    /// What reads return: the applied state at a replica, the acknowledged state at the primary.
    #[must_use]
    pub fn visible(&self) -> &FileMap {
        &self.visible
    }
}

impl Protocol for PrimaryReplica {
    type Settings = Settings;
    type Variant = ();
    type Durable = LogDisk;
    type Message = Message;
    type Timer = Timer;
    type Fact = Fact;

    const IS_MANAGED: bool = true;
    const HAS_FAILOVER_RULES: bool = true;
    const KEEPS_FILES: bool = true;
    const FILES: &'static [(&'static str, ())] = &[("primary-replica", ())];

    fn title((): ()) -> &'static str {
        "primary–replica"
    }

    fn description(_: &Settings) -> Description {
        Self::DECIDED_BY.description(Redundancy::Replicas).with(Property::AppliesEdits)
    }

    fn promises(control: &ControlPolicy, settings: &Settings) -> Promises {
        let acks = settings.ack_terms();
        let keeps = match (acks.disk_losses_survived(0), settings.acks) {
            _ if control.may_appoint_stale() => Keeps::Nothing,
            (None, _) | (_, Acks::None) => Keeps::Nothing,
            (Some(_), Acks::Count(count)) => Keeps::LostDisks(count),
            (Some(_), Acks::All) => Keeps::WhileOneInSync,
        };
        // A failover can roll back an update that became visible without being acknowledged, as after a timeout.
        let shows_acknowledged_only =
            settings.when_short == WhenShort::Wait && !control.visible_before_ack && !control.serve_unconfirmed;
        let has_lease = control.read_lease.is_some()
            && keeps != Keeps::Nothing
            && shows_acknowledged_only
            && !control.leaves_old_primary();
        let reads = if has_lease { ReadsForward::UnderLease } else { ReadsForward::WhileOnePrimary };
        let reads_anywhere = ReadsAnywhere::Unpromised;
        Promises { keeps, reads, reads_anywhere, corrupt_unserved: control.checksums, acks }
    }

    fn rows(control: &ControlPolicy, settings: &Settings) -> Vec<(&'static str, String)> {
        settings.rows(control)
    }

    fn replicas_needed(settings: &Settings) -> usize {
        settings.replicas_needed()
    }

    fn patience(settings: &Settings) -> Span {
        settings.patience()
    }

    fn check_options(settings: &Settings, options: OperationOptions, servers: usize) -> Result<(), String> {
        settings.check_options(options, servers)
    }

    fn record_size_bytes(record: &LogRecord) -> u64 {
        record.size_bytes()
    }

    fn on_start(identity: Identity<Settings>, disk: &LogDisk, out: &mut RecordOut) -> Self {
        let mut scrubber = Scrubber::default();
        if let Some(every) = scrubber.begin(&identity.control) {
            out.set_timer(every, Timer::Scrub);
        }
        Self {
            timing: Timing::from_heartbeats(identity.control.heartbeat_every),
            has_timeout_timer: false,
            identity,
            epoch: disk.epoch,
            membership: Arc::default(),
            store: disk.store.clone(),
            visible: disk.store.files().clone(),
            synced_index: disk.store.last().index,
            copied_index: 0,
            received_index: 0,
            unapplied: VecDeque::new(),
            leadership: None,
            lease_until: Time::ZERO,
            sender_membership: 0,
            ignored_membership: 0,
            asked_stages: Vec::new(),
            delayed: Vec::new(),
            diverged_in: None,
            confirmed_at: Time::ZERO,
            scrubber,
            after_sync: AfterSync::default(),
        }
    }

    fn set_policy(&mut self, control: ControlPolicy, settings: Settings) {
        self.identity.control = control;
        let before = core::mem::replace(&mut self.identity.settings, settings);
        if before.ack_when != settings.ack_when
            && let Some(leadership) = &mut self.leadership
        {
            leadership.reset_counted_acks(settings.ack_when);
        }
    }

    fn on_arrival(&mut self, from: ServerId, message: &Message, out: &mut RecordOut) {
        if let Message::WithStages { stages, message } = message {
            self.asked_stages.clone_from(stages);
            return self.on_arrival(from, message, out);
        }
        if !self.reports(AckWhen::Received) || self.diverged_in == Some(self.epoch) || self.ignores(message) {
            return;
        }
        if let Message::Append { epoch, previous, updates, membership, .. } = message
            && let Some(last) = updates.last()
            && *epoch >= self.epoch
        {
            self.sender_membership = self.sender_membership.max(*membership);
            // This only confirms receipt. Whether the logs match has not been checked yet.
            let follows = previous.index <= self.received_index.max(self.store.last().index);
            if follows {
                self.received_index = self.received_index.max(last.position.index);
                let index = last.position.index;
                out.send(from, self.notice(*epoch, index, AckWhen::Received));
            }
        }
    }

    fn on_message(&mut self, now: Time, from: ServerId, message: Message, out: &mut RecordOut) {
        let leads_in = |epoch: Epoch| self.leadership.is_some() && self.epoch == epoch;
        match message {
            _ if self.ignores(&message) => {}
            Message::Append { epoch, previous, updates, end_index, membership } => {
                self.sender_membership = self.sender_membership.max(membership);
                self.on_append(from, epoch, previous, &updates, end_index, out);
            }
            Message::WithStages { stages, message } => {
                self.asked_stages = stages;
                return self.on_message(now, from, *message, out);
            }
            Message::FullCopy { epoch, snapshot, membership } => {
                self.sender_membership = self.sender_membership.max(membership);
                self.on_full_copy(from, epoch, snapshot, out);
            }
            Message::Appended { epoch, index, incarnation, membership } if leads_in(epoch) => {
                if self.peer(from).is_some_and(|peer| peer.is_ack_current(membership)) {
                    self.on_appended(now, from, index, incarnation, out);
                }
            }
            Message::Noticed { epoch, index, when, incarnation, membership } if leads_in(epoch) => {
                if self.peer(from).is_some_and(|peer| peer.is_ack_current(membership)) {
                    self.on_noticed(now, from, index, when, incarnation, out);
                }
            }
            Message::Mismatch { epoch, agreeing } if leads_in(epoch) => self.on_mismatch(now, from, agreeing, out),
            Message::Ping { epoch } => self.on_ping(from, epoch, out),
            Message::Pong { epoch, incarnation } if leads_in(epoch) => self.on_pong(now, from, incarnation, out),
            // Replies to an epoch that this server does not lead.
            Message::Appended { .. } | Message::Noticed { .. } | Message::Mismatch { .. } | Message::Pong { .. } => {}
            Message::Refused { current } => self.adopt_epoch(current, out),
            Message::FetchCopy { file } => self.on_fetch_copy(from, file, out),
            Message::GoodCopy { file, copy } => self.on_good_copy(from, file, &copy, out),
            Message::NoGoodCopy { file } => {
                if let Some(peer) = self.peer(from) {
                    peer.lacks_good_copy.insert(file);
                }
            }
        }
        self.set_timeout_timer(now, out);
    }

    fn on_directive(&mut self, now: Time, from: NodeId, directive: Directive, out: &mut RecordOut) {
        self.follow_directive(now, from, directive, out);
        self.set_timeout_timer(now, out);
    }

    fn on_client(&mut self, now: Time, client: NodeId, operation: OperationId, request: Request, out: &mut RecordOut) {
        self.on_client_with(now, client, operation, request, None, OperationOptions::default(), out);
    }

    fn on_client_with(
        &mut self,
        now: Time,
        client: NodeId,
        operation: OperationId,
        request: Request,
        _: Option<WriteContext>,
        options: OperationOptions,
        out: &mut RecordOut,
    ) {
        self.watch_coordinator(now, out);
        let refuse = |answer: Answer, out: &mut RecordOut| out.answer(client, operation, answer);
        match request {
            Request::Read { file, any_server } => {
                let may_answer = if any_server { true } else { self.may_answer_reads(now) };
                if may_answer {
                    self.answer_read(client, operation, file, out);
                } else {
                    refuse(Answer::NotPrimary, out);
                }
            }
            Request::Change { .. } if !self.serves_clients() => refuse(Answer::NotPrimary, out),
            Request::Change { file, change, write } => {
                self.on_change(now, AskedChange { client, write, file, change }, options, out);
                self.set_timeout_timer(now, out);
            }
            Request::Call => refuse(Answer::NotPrimary, out),
        }
    }

    fn on_timing(&mut self, timing: Timing) {
        self.timing = timing;
    }

    fn on_tick(&mut self, now: Time, out: &mut RecordOut) {
        if cfg!(debug_assertions) {
            self.assert_peer_invariants();
        }
        if self.leadership.is_none() && self.membership.primary == Some(self.identity.server) {
            // Deposed by an epoch that never began: the coordinator node that started the election has forgotten it.
            out.report(MemberReport::Refused { current: self.epoch });
        }
        self.watch_coordinator(now, out);
        self.check_timeouts(now, Trigger::Heartbeat, out);
    }

    fn on_wake(&mut self, now: Time, _: &mut RecordOut) {
        for peer in self.leadership.iter_mut().flat_map(|leadership| leadership.peers.values_mut()) {
            peer.heard = now;
        }
    }

    fn on_policy_changed(&mut self, now: Time, out: &mut RecordOut) {
        if let Some(every) = self.scrubber.begin(&self.identity.control) {
            out.set_timer(every, Timer::Scrub);
        }
        self.act_on_policy(now, out);
        self.set_timeout_timer(now, out);
    }

    fn on_timer(&mut self, now: Time, timer: Timer, out: &mut RecordOut) {
        match timer {
            Timer::WriteDelayed => self.write_delayed(out),
            Timer::Applied => self.apply_next(out),
            Timer::Timeouts => {
                self.has_timeout_timer = false;
                self.check_timeouts(now, Trigger::Timer, out);
            }
            Timer::Scrub => {
                if let Some(every) = self.scrubber.go_on(&self.identity.control) {
                    self.scrub_next(out);
                    out.set_timer(every, Timer::Scrub);
                }
            }
        }
    }

    fn on_synced(&mut self, now: Time, synced_count: u64, out: &mut RecordOut) {
        self.after_sync.on_synced(synced_count);
        while let Some(action) = self.after_sync.next_due() {
            self.perform(action, out);
        }
        self.advance(now, out);
        self.set_timeout_timer(now, out);
    }

    fn on_disconnected(&mut self, now: Time, peer: ServerId, out: &mut RecordOut) {
        self.give_up_on(now, peer, out);
    }

    fn on_lease(&mut self, clock: Time) {
        self.confirmed_at = self.confirmed_at.max(clock);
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
        let ignored = if self.ignores_successor() { self.ignored_membership } else { 0 };
        self.membership.number.max(ignored)
    }

    fn heard_membership(&self) -> u64 {
        self.membership.number.max(self.sender_membership)
    }
}
