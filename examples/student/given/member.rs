//! One server's part in a group. It dispatches each event to the student's functions, and manages the disk and the
//! epoch that the server has promised to follow.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::actions::Action;
use super::primary::{Known, RESEND_AFTER};
use super::{Actions, Client, Disk, Group, Listed, Log, Message, Record, Sender, Write};
use crate::replication::{
    AfterSync, Answer, Appointment, ControlPolicy, Directive, Epoch, Identity, Keeps, MemberReport, Membership, NoFact,
    Note, Out, Promises, Protocol, ReadsForward, Request, Update,
};
use crate::sim::{NodeId, OperationId, ServerId, Span, Time};

/// An action that waits until all earlier writes are on disk.
#[derive(Clone, Debug)]
pub(super) enum Then {
    OnDisk(Arc<Update>),
    /// The log that the primary had at the start of its epoch is on disk.
    Inherited {
        epoch: Epoch,
        number: u64,
    },
    Send {
        to: ServerId,
        message: Message,
    },
    Promise {
        to: NodeId,
        epoch: Epoch,
    },
}

/// One server's part in a group.
#[derive(Clone, Debug)]
pub struct Member<S: Listed> {
    identity: Identity<()>,
    pub(super) variant: S::Variant,
    pub(super) server: S,
    pub(super) group: Group,
    pub(super) membership: Arc<Membership>,
    /// The newest membership number that a primary has sent with its log.
    received_membership: u64,
    /// The epoch of the last primary that sent its log. Update numbers only match a primary's after that.
    followed: Epoch,
    /// The log on disk, including writes that are not yet synced.
    pub(super) written: Log,
    pub(super) known: BTreeMap<ServerId, Known>,
    lease_until: Time,
    after_sync: AfterSync<Then>,
}

impl<S: Listed> Member<S> {
    /// Whether a primary may answer reads. If leases are on and its lease has expired, it may have been replaced.
    pub(super) fn has_lease(&self, now: Time) -> bool {
        self.identity.control.read_lease.is_none() || now < self.lease_until
    }

    fn write(&mut self, record: Record, out: &mut Out<Self>) {
        self.after_sync.on_written();
        out.write(record);
    }

    fn put(&mut self, now: Time, update: &Arc<Update>, out: &mut Out<Self>) {
        self.written.put(update);
        self.write(Record::Put(Arc::clone(update)), out);
        self.after_sync(now, Then::OnDisk(Arc::clone(update)), out);
    }

    pub(super) fn after_sync(&mut self, now: Time, then: Then, out: &mut Out<Self>) {
        if self.after_sync.is_synced() {
            self.perform(now, then, out);
        } else {
            self.after_sync.put_off(then);
        }
    }

    fn perform(&mut self, now: Time, then: Then, out: &mut Out<Self>) {
        match then {
            Then::OnDisk(update) => {
                let position = update.position;
                out.note(Note::OnDisk((*update).clone()));
                if self.group.is_primary && self.group.epoch == position.epoch {
                    self.on_member_ack(now, self.group.me, position.index, out);
                }
            }
            Then::Inherited { epoch, number } => {
                if self.group.is_primary && self.group.epoch == epoch {
                    self.on_member_ack(now, self.group.me, number, out);
                }
            }
            Then::Send { to, message } => out.send(to, message),
            Then::Promise { to, epoch } => {
                let incarnation = self.identity.incarnation;
                let last = self.written.last();
                out.report_to(to, MemberReport::Promise { epoch, incarnation, last });
            }
        }
    }

    /// Performs the actions that the student's function requested.
    pub(super) fn carry_out(&mut self, now: Time, Actions(actions): Actions, out: &mut Out<Self>) {
        let epoch = self.group.epoch;
        for action in actions {
            match action {
                Action::Write(update) => {
                    if self.group.is_primary && update.position.epoch == epoch {
                        out.note(Note::Logged((*update).clone()));
                        // A joining server gets new updates while it catches up.
                        for joining in self.membership.joining.difference(&self.group.members) {
                            out.send(*joining, Message::Update { epoch, update: Arc::clone(&update) });
                        }
                    }
                    self.put(now, &update, out);
                }
                Action::SendUpdate(to, update) => out.send(to, Message::Update { epoch, update }),
                Action::SendLog(to) => self.send_log(now, to, out),
                Action::Ack { to, number, once_on_disk } => {
                    let incarnation = self.identity.incarnation;
                    let message = Message::Ack { epoch: to.epoch, number, incarnation };
                    if once_on_disk {
                        self.after_sync(now, Then::Send { to: to.server, message }, out);
                    } else {
                        out.send(to.server, message);
                    }
                }
                Action::Confirm(client, number) => {
                    let Some(update) = self.written.update(number).map(|update| (**update).clone()) else { continue };
                    let has_it =
                        |(server, known): &(&ServerId, &Known)| **server != self.group.me && known.on_disk >= number;
                    let acks = self.known.iter().filter(has_it).count();
                    let version = update.version;
                    out.note(Note::Answered { update, acks });
                    out.answer(client.node, client.operation, Answer::Done { version });
                }
                Action::Show(client, file) => out.answer(client.node, client.operation, Answer::Found(file)),
                Action::Refuse(client) => out.answer(client.node, client.operation, Answer::NotPrimary),
            }
        }
    }

    /// Adopts `epoch` if it is newer. The primary of an earlier epoch steps down.
    fn adopt_epoch(&mut self, epoch: Epoch, out: &mut Out<Self>) {
        if epoch > self.group.epoch {
            if core::mem::replace(&mut self.group.is_primary, false) {
                out.note(Note::SteppedDown { epoch: self.group.epoch, newer: epoch });
            }
            self.group.epoch = epoch;
            self.write(Record::Epoch(epoch), out);
        }
    }

    /// Records that the log now follows the primary of `epoch`.
    pub(super) fn follow(&mut self, epoch: Epoch, out: &mut Out<Self>) {
        if core::mem::replace(&mut self.followed, epoch) != epoch {
            self.write(Record::Followed(epoch), out);
        }
    }

    fn refuse(&self, from: ServerId, stale: Epoch, out: &mut Out<Self>) {
        let current = self.group.epoch;
        out.note(Note::Fenced { from: from.into(), stale, current });
        out.send(from, Message::Refused { current });
    }

    /// Makes this server's log match the one that a primary has sent.
    fn on_log(&mut self, now: Time, from: Sender, log: &Log, out: &mut Out<Self>) {
        let Sender { server: from, epoch } = from;
        if epoch < self.group.epoch {
            self.refuse(from, epoch, out);
            return;
        }
        self.adopt_epoch(epoch, out);
        let count = self.written.updates().len();
        let comes_late = self.followed == epoch && log.updates().len() <= count;
        let shared = self.written.shared_with(log);
        if !comes_late && (shared < count || shared < log.updates().len()) {
            if let Some(first) = self.written.updates().get(shared).map(|update| update.position.index) {
                out.note(Note::Truncated { from_index: first, count: (count - shared) as u64 });
                self.written.cut_from(first);
                self.write(Record::CutFrom(first), out);
            }
            for update in &log.updates()[shared..] {
                self.put(now, update, out);
            }
            self.server = S::start(self.variant, &self.written);
        }
        self.follow(epoch, out);
        let number = self.written.end();
        let incarnation = self.identity.incarnation;
        self.after_sync(now, Then::Send { to: from, message: Message::Ack { epoch, number, incarnation } }, out);
    }

    fn on_membership(&mut self, now: Time, membership: Arc<Membership>, out: &mut Out<Self>) {
        let Identity { server, incarnation, .. } = self.identity;
        let appointment = membership.appointment(server, incarnation, self.membership.number, self.group.epoch);
        match appointment {
            Appointment::None => return,
            Appointment::Refused => return out.report(MemberReport::Refused { current: self.group.epoch }),
            Appointment::Primary | Appointment::Follower => {}
        }
        self.adopt_epoch(membership.epoch, out);
        self.membership = membership;
        if appointment == Appointment::Primary {
            self.on_named(now, out);
        }
    }
}

impl<S: Listed> Protocol for Member<S> {
    type Settings = ();
    type Variant = S::Variant;
    type Durable = Disk;
    type Message = Message;
    type Timer = core::convert::Infallible;
    type Fact = NoFact;

    const IS_MANAGED: bool = true;
    const KEEPS_FILES: bool = true;
    const IS_PUBLISHED: bool = false;
    const FILES: &'static [(&'static str, S::Variant)] = S::WORDS;

    fn title(variant: S::Variant) -> &'static str {
        S::title(variant)
    }

    fn promises(control: &ControlPolicy, (): &()) -> Promises {
        let has_lease = control.read_lease.is_some();
        let reads = if has_lease { ReadsForward::UnderLease } else { ReadsForward::WhileOnePrimary };
        Promises { keeps: Keeps::WhileOneInSync, reads, ..Promises::NONE }
    }

    fn rows(control: &ControlPolicy, (): &()) -> Vec<(&'static str, String)> {
        let mut rows = vec![
            ("Protocol", "Primary–backup by a student".to_owned()),
            ("Acknowledged after", "every member has it on disk".to_owned()),
            ("Failover", control.failover_in_words().to_owned()),
            ("Suspected after", control.suspicion_in_words()),
        ];
        rows.extend(control.unusual_rows());
        rows
    }

    fn patience((): &()) -> Span {
        RESEND_AFTER
    }

    fn record_size_bytes(record: &Record) -> u64 {
        record.size_bytes()
    }

    fn on_start(identity: Identity<()>, disk: &Disk, _: &mut Out<Self>) -> Self {
        let variant = S::Variant::default();
        let me = identity.server;
        let epoch = disk.epoch;
        Self {
            identity,
            variant,
            server: S::start(variant, &disk.log),
            group: Group { me, epoch, is_primary: false, members: [].into() },
            membership: Arc::default(),
            received_membership: 0,
            followed: disk.followed,
            written: disk.log.clone(),
            known: BTreeMap::new(),
            lease_until: Time::ZERO,
            after_sync: AfterSync::default(),
        }
    }

    fn with_variant(self, variant: S::Variant) -> Self {
        Self { variant, server: S::start(variant, &self.written), ..self }
    }

    fn set_policy(&mut self, control: ControlPolicy, (): ()) {
        self.identity.control = control;
    }

    fn on_message(&mut self, now: Time, from: ServerId, message: Message, out: &mut Out<Self>) {
        match message {
            Message::Update { epoch, update } => {
                self.adopt_epoch(epoch, out);
                if epoch > self.followed {
                    // Wait for that primary's log first.
                    return;
                }
                let mut actions = Actions::default();
                self.server.on_update(&self.group, Sender { server: from, epoch }, &update, &mut actions);
                if epoch < self.group.epoch && actions.0.is_empty() {
                    self.refuse(from, epoch, out);
                }
                self.carry_out(now, actions, out);
            }
            Message::Log { epoch, log, membership } => {
                self.received_membership = self.received_membership.max(membership);
                self.on_log(now, Sender { server: from, epoch }, &log, out);
            }
            Message::Ack { epoch, number, incarnation } => {
                // Acks from an earlier epoch refer to another log.
                if self.group.is_primary && epoch == self.group.epoch {
                    self.on_ack(now, from, number, incarnation, out);
                }
            }
            Message::Refused { current } => self.adopt_epoch(current, out),
        }
    }

    fn on_directive(&mut self, now: Time, from: NodeId, directive: Directive, out: &mut Out<Self>) {
        match directive {
            Directive::NewMembership(membership) => self.on_membership(now, membership, out),
            Directive::Prepare { epoch } if epoch >= self.group.epoch => {
                self.adopt_epoch(epoch, out);
                self.after_sync(now, Then::Promise { to: from, epoch }, out);
            }
            Directive::Prepare { .. } => out.report(MemberReport::Refused { current: self.group.epoch }),
        }
    }

    fn on_client(&mut self, now: Time, node: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>) {
        let client = Client { node, operation };
        let mut actions = Actions::default();
        match request {
            Request::Change { file, write: id, .. } if self.group.is_primary && self.written.has(id) => {
                // A retry of a logged write must not be applied again.
                out.note(Note::Repeated { file, operation });
            }
            Request::Change { file, change, write: id } => {
                self.server.on_write(&self.group, client, Write { file, change, id }, &mut actions);
            }
            Request::Read { file, .. } if !self.group.is_primary || self.has_lease(now) => {
                self.server.on_read(&self.group, client, file, &mut actions);
            }
            Request::Read { .. } | Request::Call => actions.refuse(client),
        }
        self.carry_out(now, actions, out);
    }

    fn on_tick(&mut self, now: Time, out: &mut Out<Self>) {
        if self.group.is_primary {
            self.watch_members(now, out);
        } else if self.membership.primary == Some(self.group.me) {
            // This server stepped down for an election that the coordinator has since forgotten, so remind it.
            out.report(MemberReport::Refused { current: self.group.epoch });
        }
    }

    fn on_timer(&mut self, _: Time, timer: core::convert::Infallible, _: &mut Out<Self>) {
        match timer {}
    }

    fn on_synced(&mut self, now: Time, synced_count: u64, out: &mut Out<Self>) {
        self.after_sync.on_synced(synced_count);
        while let Some(then) = self.after_sync.next_due() {
            self.perform(now, then, out);
        }
    }

    fn on_lease(&mut self, clock: Time) {
        let lease = self.identity.control.read_lease.unwrap_or(Span::ZERO);
        self.lease_until = self.lease_until.max(clock + lease);
    }

    fn membership_number(&self) -> u64 {
        self.membership.number
    }

    fn heard_membership(&self) -> u64 {
        self.membership.number.max(self.received_membership)
    }
}
