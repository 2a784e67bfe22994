//! The interface of every protocol: a pure state machine that receives inputs and returns effects.

use core::fmt::Debug;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{
    Answer, ControlPolicy, DecidedBy, Describe, Description, Directive, Epoch, Incarnation, MemberReport, Note,
    OperationOptions, OperatorRequest, Payload, Promises, Redundancy, Request, Settings, Startup, Stored, Timing,
    WriteContext, WriteOrder,
};
use crate::sim::{Durable, FileId, NodeId, OperationId, ServerId, Span, Time};

/// The records of a protocol's disk.
pub type RecordOf<P> = <<P as Protocol>::Durable as Durable>::Record;

/// What a protocol asks the world to do.
#[derive(Clone, Debug)]
pub enum Effect<P: Protocol> {
    /// Send a message to another member of the group.
    Send {
        /// The recipient.
        to: ServerId,
        /// The message.
        message: P::Message,
    },
    /// Answer a client.
    Answer {
        /// The client.
        client: NodeId,
        /// The operation.
        operation: OperationId,
        /// The answer.
        answer: Answer,
    },
    /// Send a report to the coordinator.
    Report {
        /// The receiving node, or `None` for all nodes.
        to: Option<NodeId>,
        /// The report.
        report: MemberReport,
    },
    /// Write a record to the disk, to be synced as soon as the disk is free.
    Write(RecordOf<P>),
    /// Call [`Protocol::on_timer`] after a while.
    SetTimer {
        /// How long from now, by the server's own clock.
        after: Span,
        /// What it is for.
        timer: P::Timer,
    },
    /// Report an event that is common to all protocols.
    Note(Note),
    /// Report an event that is specific to this protocol.
    Fact(P::Fact),
}

/// The effects that a protocol produced while handling one input.
#[derive(Debug)]
pub struct Out<P: Protocol> {
    /// The effects, in order.
    pub effects: Vec<Effect<P>>,
}

impl<P: Protocol> Out<P> {
    /// No effects yet.
    #[must_use]
    pub fn new() -> Self {
        Self { effects: Vec::new() }
    }

    /// Asks to send a message to another member of the group.
    pub fn send(&mut self, to: ServerId, message: P::Message) {
        self.effects.push(Effect::Send { to, message });
    }

    /// Asks to answer a client.
    pub fn answer(&mut self, client: NodeId, operation: OperationId, answer: Answer) {
        self.effects.push(Effect::Answer { client, operation, answer });
    }

    /// Asks to send a report to every node of the coordinator.
    pub fn report(&mut self, report: MemberReport) {
        self.effects.push(Effect::Report { to: None, report });
    }

    /// Asks to send a report to one node of the coordinator.
    pub fn report_to(&mut self, node: NodeId, report: MemberReport) {
        self.effects.push(Effect::Report { to: Some(node), report });
    }

    /// Asks to write a record to the disk.
    pub fn write(&mut self, record: RecordOf<P>) {
        self.effects.push(Effect::Write(record));
    }

    /// Asks to set a timer.
    pub fn set_timer(&mut self, after: Span, timer: P::Timer) {
        self.effects.push(Effect::SetTimer { after, timer });
    }

    /// Reports an event that is common to all protocols.
    pub fn note(&mut self, note: Note) {
        self.effects.push(Effect::Note(note));
    }

    /// Rejects a message of an earlier epoch, and sends the reply that tells its sender so.
    pub fn fence(&mut self, from: ServerId, stale: Epoch, current: Epoch, reply: P::Message) {
        self.note(Note::Fenced { from: from.into(), stale, current });
        self.send(from, reply);
    }

    /// Reports an event that is specific to this protocol.
    pub fn fact(&mut self, fact: P::Fact) {
        self.effects.push(Effect::Fact(fact));
    }
}

impl<P: Protocol> Default for Out<P> {
    fn default() -> Self {
        Self::new()
    }
}

/// A protocol instance's server and configuration.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Identity<Settings> {
    /// The server.
    pub server: ServerId,
    /// Which disk it runs on and how often it has started.
    pub incarnation: Incarnation,
    /// The policy for handling failures, shared by all groups.
    pub control: ControlPolicy,
    /// The protocol's own settings.
    pub settings: Settings,
}

/// One member of a replica group, as a pure state machine.
///
/// It has no clock and no thread, and its only randomness is the stream in [`Startup`]. The implementing type is its
/// volatile state, which a crash loses, and [`Protocol::Durable`] is its state on disk. It defines its own types for
/// messages, timers and facts.
///
/// # Examples
///
/// A protocol does no I/O. Each input pushes effects for the engine to carry out, so a test can drive it by hand:
///
/// ```
/// use replicarium_engine::replication::one_copy::{OneCopy, OneCopyDisk};
/// use replicarium_engine::replication::{
///     Answer, Change, ControlPolicy, Effect, Identity, Incarnation, Out, Protocol, Request, WriteId,
/// };
/// use replicarium_engine::sim::{ClientId, FileId, NodeId, OperationId, ServerId, Time};
///
/// let (server, incarnation) = (ServerId(1), Incarnation { disk: 1, start: 1 });
/// let identity = Identity { server, incarnation, control: ControlPolicy::default(), settings: () };
/// let mut out = Out::new();
/// let mut protocol = OneCopy::on_start(identity, &OneCopyDisk::default(), &mut out);
///
/// // A client deletes a file. The server asks for a disk write, and doesn't answer yet.
/// let operation = OperationId(1);
/// let write = WriteId { operation, attempt: 0 };
/// let request = Request::Change { file: FileId(0), change: Change::Delete, write };
/// protocol.on_client(Time::ZERO, NodeId::Client(ClientId(1)), operation, request, &mut out);
/// assert!(matches!(out.effects.last(), Some(Effect::Write(_))));
///
/// // The client gets its acknowledgement once the disk has synced that write.
/// protocol.on_synced(Time::ZERO, 1, &mut out);
/// assert!(matches!(out.effects.last(), Some(Effect::Answer { answer: Answer::Done { .. }, .. })));
/// ```
pub trait Protocol: Clone + Debug + Sized {
    /// Its settings, which an operator sets for all of its groups.
    type Settings: Settings;

    /// Which variant of it a group runs.
    type Variant: Copy + Debug + Ord + Serialize + DeserializeOwned + 'static;

    /// What survives a crash.
    type Durable: Stored;

    /// The messages between the members of a group.
    type Message: Payload + Clone + Debug + PartialEq + Eq;

    /// What a timer is for.
    type Timer: Copy + Debug + PartialEq + Eq;

    /// The events that are specific to this protocol.
    type Fact: Describe + Clone + Debug + PartialEq + Eq;

    /// Whether the coordinator chooses the members of its groups.
    const IS_MANAGED: bool;

    /// Whether the coordinator applies `successor`, `after_restart`, `sync_replicas` and `keep_min_in_sync` to its groups.
    const HAS_FAILOVER_RULES: bool = false;

    /// Whether its groups keep files, which a new member must receive first.
    const KEEPS_FILES: bool;

    /// Who decides on the members of its groups.
    const DECIDED_BY: DecidedBy = if Self::IS_MANAGED { DecidedBy::Manager } else { DecidedBy::Nobody };

    /// How the acknowledged writes of a file are ordered.
    const WRITE_ORDER: WriteOrder = WriteOrder::OneLine;

    /// Whether the scenario schema lists its keywords. A protocol that exists only for a course is not listed.
    const IS_PUBLISHED: bool = true;

    /// The services that it can run, each with its scenario keyword.
    const SERVICES: &'static [(&'static str, Self::Variant)] = &[];

    /// The ways in which it can keep replicated files, each with its scenario keyword.
    const FILES: &'static [(&'static str, Self::Variant)] = &[];

    /// Its display name.
    fn title(variant: Self::Variant) -> &'static str;

    /// Whether clients may send any request to any member. Otherwise they ask the primary, unless any copy will do.
    fn all_answer(_variant: Self::Variant) -> bool {
        false
    }

    /// What the protocol promises under these settings, and so what it may be blamed for.
    fn promises(control: &ControlPolicy, settings: &Self::Settings) -> Promises;

    /// The settings as label and value pairs, for display.
    fn rows(control: &ControlPolicy, settings: &Self::Settings) -> Vec<(&'static str, String)>;

    /// How the acknowledged writes of a file are ordered, if that depends on the settings.
    fn write_order(_settings: &Self::Settings) -> WriteOrder {
        Self::WRITE_ORDER
    }

    /// How it keeps a file, what an operation needs, and what it calls things. The default follows from
    /// [`Protocol::DECIDED_BY`] and [`Protocol::redundancy`].
    fn description(settings: &Self::Settings) -> Description {
        Self::DECIDED_BY.description(Self::redundancy(settings))
    }

    /// How it spreads a file over servers. [`Protocol::description`] says more.
    fn redundancy(_settings: &Self::Settings) -> Redundancy {
        Redundancy::Replicas
    }

    /// Whether servers beyond a file's members on the ring stand in for members that don't answer.
    fn uses_fallbacks(_settings: &Self::Settings) -> bool {
        false
    }

    /// How many replicas a group must have so that a write can ever be acknowledged.
    fn replicas_needed(_settings: &Self::Settings) -> usize {
        0
    }

    /// How many members must be running to answer a client, if there is no primary.
    fn members_needed(_settings: &Self::Settings) -> usize {
        1
    }

    /// The total time that the members need to finish reacting to a silent server on their own.
    fn patience(_settings: &Self::Settings) -> Span {
        Span::ZERO
    }

    /// [`Protocol::patience`] in a cluster with this timing, for a protocol whose timers follow it.
    fn patience_at(settings: &Self::Settings, _timing: Timing) -> Span {
        Self::patience(settings)
    }

    /// Checks that an operation can have these options on a file that `servers` servers hold. They are not empty.
    ///
    /// # Errors
    /// If it can't: the reason, and what to do instead.
    fn check_options(_settings: &Self::Settings, options: OperationOptions, _servers: usize) -> Result<(), String> {
        Err(format!("this protocol has no ack level for single clients or operations; remove {options}"))
    }

    /// The bytes that a record takes on the disk.
    fn record_size_bytes(record: &RecordOf<Self>) -> u64;

    /// The server starts or restarts from the contents of its disk.
    fn on_start(identity: Identity<Self::Settings>, disk: &Self::Durable, out: &mut Out<Self>) -> Self;

    /// Sets the variant that the group runs. Called once, after the start.
    #[must_use]
    fn with_variant(self, _variant: Self::Variant) -> Self {
        self
    }

    /// The server has started and knows its members. A protocol that needs the time or random numbers begins here.
    fn on_started(&mut self, _now: Time, _startup: Startup, _out: &mut Out<Self>) {}

    /// An operator intervenes in a group that elects its own leader.
    fn on_operator(&mut self, _now: Time, _request: OperatorRequest, _out: &mut Out<Self>) {}

    /// The members of an unmanaged group. Called after each start, and when servers are added or removed.
    fn on_members(&mut self, _members: &[ServerId]) {}

    /// The servers that stand in for members, in ring order. Called right after [`Protocol::on_members`].
    fn on_fallbacks(&mut self, _fallbacks: &[ServerId]) {}

    /// The name of a file, right before a client's request for it. Only the user's own code gets it.
    fn on_file_name(&mut self, _file: FileId, _name: &str) {}

    /// The unit for timers that have no setting of their own. It is given right after each start.
    fn on_timing(&mut self, _timing: Timing) {}

    /// Stores a policy that an operator has changed. [`Protocol::on_policy_changed`] follows, at once or when the
    /// server resumes.
    fn set_policy(&mut self, control: ControlPolicy, settings: Self::Settings);

    /// Acts on the policy that [`Protocol::set_policy`] has stored.
    fn on_policy_changed(&mut self, _now: Time, _out: &mut Out<Self>) {}

    /// A message from another member arrived.
    fn on_message(&mut self, now: Time, from: ServerId, message: Self::Message, out: &mut Out<Self>);

    /// A node of the coordinator has decided something about the group, or is about to.
    fn on_directive(&mut self, _now: Time, _from: NodeId, _directive: Directive, _out: &mut Out<Self>) {}

    /// A client's request arrived.
    fn on_client(&mut self, now: Time, from: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>);

    /// A client's change arrived with what the client knew. Clients send that unless writes are
    /// [`WriteOrder::OneLine`].
    fn on_causal_client(
        &mut self,
        now: Time,
        from: NodeId,
        operation: OperationId,
        request: Request,
        _context: WriteContext,
        out: &mut Out<Self>,
    ) {
        self.on_client(now, from, operation, request, out);
    }

    /// A client's request arrived with options that [`Protocol::check_options`] has accepted.
    #[expect(clippy::too_many_arguments, reason = "they are the parts of one message")]
    fn on_client_with(
        &mut self,
        now: Time,
        from: NodeId,
        operation: OperationId,
        request: Request,
        context: Option<WriteContext>,
        _options: OperationOptions,
        out: &mut Out<Self>,
    ) {
        match context {
            Some(context) => self.on_causal_client(now, from, operation, request, context, out),
            None => self.on_client(now, from, operation, request, out),
        }
    }

    /// The regular tick of the server, once in each heartbeat interval.
    fn on_tick(&mut self, _now: Time, _out: &mut Out<Self>) {}

    /// The group is idle and healthy, and gets no ticks until it wakes.
    fn on_quiet(&mut self) {}

    /// The ticks resume. The other members' silence until now is no sign of a failure.
    fn on_wake(&mut self, _now: Time, _out: &mut Out<Self>) {}

    /// A timer fired.
    fn on_timer(&mut self, now: Time, timer: Self::Timer, out: &mut Out<Self>);

    /// The first `synced_count` records written since the start are on disk.
    fn on_synced(&mut self, now: Time, synced_count: u64, out: &mut Out<Self>);

    /// A message with data has arrived at the server, which has not processed it yet.
    fn on_arrival(&mut self, _from: ServerId, _message: &Self::Message, _out: &mut Out<Self>) {}

    /// The coordinator confirmed a heartbeat that was sent when this server's clock showed `clock`.
    fn on_lease(&mut self, _clock: Time) {}

    /// The connection to a server has closed. This is reported only with `policy.notice_disconnects`.
    fn on_disconnected(&mut self, _now: Time, _peer: ServerId, _out: &mut Out<Self>) {}

    /// One bit of a copy has flipped on the disk, so reading it returns corrupt data from now on.
    fn on_rot(&mut self, _file: FileId, _bit: u64) {}

    /// Panics if the state is inconsistent. Tests and debug builds call it after each input.
    fn assert_sound(&self) {}

    /// The number of the membership that it follows; 0 if it follows none.
    fn membership_number(&self) -> u64 {
        0
    }

    /// The number of the newest membership that it knows it belongs to, perhaps only from its primary. 0 if it has
    /// heard of none since it started.
    fn heard_membership(&self) -> u64 {
        self.membership_number()
    }
}
