//! What every protocol is: a pure state machine that is told what happened and asks for what is to happen.

use core::fmt::Debug;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{
    Answer, ConsensusLog, ConsensusState, ControlPolicy, DecidedBy, Describe, Description, Directive, Epoch, FileMap,
    Files, FilesRef, Incarnation, Inquiry, MemberReport, Note, OperatorRequest, Payload, Position, Promises,
    Redundancy, Request, Settings, Startup, Stored, Timing, Version, Wait, WriteContext, WriteOrder,
};
use crate::sim::{Durable, FileId, NodeId, OperationId, ServerId, Span, Time};

/// The records of a protocol's disk.
pub type RecordOf<P> = <<P as Protocol>::Durable as Durable>::Record;

/// What a protocol asks the world to do.
#[derive(Clone, Debug)]
pub enum Effect<P: Protocol> {
    /// Send a message to another member of the group.
    Send {
        /// To whom.
        to: ServerId,
        /// What.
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
    /// Tell the coordinator something.
    Report {
        /// The node that is to hear it; without, every node is.
        to: Option<NodeId>,
        /// What.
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
    /// Something happened that can happen in any group, and that people want to know.
    Note(Note),
    /// Something happened that only this protocol knows of.
    Fact(P::Fact),
}

/// What a protocol has asked for while it handled one input.
#[derive(Debug)]
pub struct Out<P: Protocol> {
    /// The effects, in order.
    pub effects: Vec<Effect<P>>,
}

impl<P: Protocol> Out<P> {
    /// Nothing asked for yet.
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

    /// Asks to tell every node of the coordinator.
    pub fn report(&mut self, report: MemberReport) {
        self.effects.push(Effect::Report { to: None, report });
    }

    /// Asks to tell one node of the coordinator.
    pub fn report_to(&mut self, node: NodeId, report: MemberReport) {
        self.effects.push(Effect::Report { to: Some(node), report });
    }

    /// Asks to write a record to the disk.
    pub fn write(&mut self, record: RecordOf<P>) {
        self.effects.push(Effect::Write(record));
    }

    /// Asks to be woken.
    pub fn set_timer(&mut self, after: Span, timer: P::Timer) {
        self.effects.push(Effect::SetTimer { after, timer });
    }

    /// Tells something that can happen in any group.
    pub fn note(&mut self, note: Note) {
        self.effects.push(Effect::Note(note));
    }

    /// Rejects a message of an earlier epoch, and sends the reply that tells its sender so.
    pub fn fence(&mut self, from: ServerId, stale: Epoch, current: Epoch, reply: P::Message) {
        self.note(Note::Fenced { from: from.into(), stale, current });
        self.send(from, reply);
    }

    /// Tells something that only this protocol knows of.
    pub fn fact(&mut self, fact: P::Fact) {
        self.effects.push(Effect::Fact(fact));
    }
}

impl<P: Protocol> Default for Out<P> {
    fn default() -> Self {
        Self::new()
    }
}

/// Who a protocol instance is and by which rules it runs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Identity<Settings> {
    /// The server.
    pub server: ServerId,
    /// Which disk it runs on and how often it has started.
    pub incarnation: Incarnation,
    /// The rules by which failures are handled in all groups.
    pub control: ControlPolicy,
    /// The protocol's own rules.
    pub settings: Settings,
}

/// What waits at a primary, for people to see.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Waiting {
    /// The files of the requests that wait for the window, in order.
    pub queued: Vec<FileId>,
    /// The file of the oldest update under way.
    pub file: FileId,
    /// Its version.
    pub version: Version,
    /// How many acknowledgements it has.
    pub acks: usize,
    /// How many it needs.
    pub acks_needed: usize,
    /// The servers that count and have not acknowledged it.
    pub missing: Vec<ServerId>,
    /// How many updates may be under way at once.
    pub window: usize,
}

impl From<Waiting> for Wait {
    fn from(waiting: Waiting) -> Self {
        if waiting.acks < waiting.acks_needed {
            Self::acks(waiting.acks, waiting.acks_needed, waiting.missing)
        } else {
            Self::Rule("acknowledge a write before its own disk has it")
        }
    }
}

/// What a server takes itself for in a group that has a primary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rank {
    /// Whether it takes itself for the primary.
    pub is_primary: bool,
    /// The highest epoch that it has seen.
    pub epoch: Epoch,
}

/// The place of a server where updates go from one server to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Station {
    /// What the server is called there.
    pub title: &'static str,
    /// To whom it passes on what it gets.
    pub next: Option<ServerId>,
}

/// One server's part in a replica group: a pure state machine. The implementing type is the volatile state.
///
/// It has no clock and no thread, and its only randomness is the stream in [`Startup`].
/// What it keeps in memory is the implementing type itself, which a
/// crash loses; what it keeps on disk is [`Protocol::Durable`]. Its own words are types of its own: what members tell one
/// another, what timers are for, what it has to tell.
pub trait Protocol: Clone + Debug + Sized {
    /// Its rules, which an operator sets for all of its groups.
    type Settings: Settings;

    /// Which variant of it a group runs.
    type Variant: Copy + Debug + Ord + Serialize + DeserializeOwned + 'static;

    /// What survives a crash.
    type Durable: Stored;

    /// What members of a group tell one another.
    type Message: Payload + Clone + Debug + PartialEq + Eq;

    /// What a timer is for.
    type Timer: Copy + Debug + PartialEq + Eq;

    /// What happens in its groups and in no others.
    type Fact: Describe + Clone + Debug + PartialEq + Eq;

    /// Whether the coordinator chooses the members of its groups.
    const IS_MANAGED: bool;

    /// Whether its groups keep files, which a new member has to get first.
    const KEEPS_FILES: bool;

    /// Who decides on the members of its groups.
    const DECIDED_BY: DecidedBy = if Self::IS_MANAGED { DecidedBy::Manager } else { DecidedBy::Nobody };

    /// How the acknowledged writes of a file are ordered.
    const WRITE_ORDER: WriteOrder = WriteOrder::OneLine;

    /// Whether the schema of scenarios has its words. One that is there for a course only has none to show to others.
    const IS_PUBLISHED: bool = true;

    /// The services that it can run, each by the word for it in a scenario.
    const SERVICES: &'static [(&'static str, Self::Variant)] = &[];

    /// The ways in which it can keep files that are on several servers, each by the word for it in a scenario.
    const FILES: &'static [(&'static str, Self::Variant)] = &[];

    /// What people call it.
    fn title(variant: Self::Variant) -> &'static str;

    /// Whom clients ask: any member, whatever they want, or else the primary, unless any copy will do for the client.
    fn all_answer(_variant: Self::Variant) -> bool {
        false
    }

    /// What the protocol promises under these rules, and so what it may be blamed for.
    fn promises(control: &ControlPolicy, settings: &Self::Settings) -> Promises;

    /// The rules as rows of a label and a value, for people.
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

    /// How many members have to run so that a client can be answered, where there is no primary.
    fn members_needed(_settings: &Self::Settings) -> usize {
        1
    }

    /// How long members wait, one thing after the other, until they have done all that they do by themselves about a server
    /// that is silent.
    fn patience(_settings: &Self::Settings) -> Span {
        Span::ZERO
    }

    /// [`Protocol::patience`] in a cluster with this timing, for a protocol whose timers follow it.
    fn patience_at(settings: &Self::Settings, _timing: Timing) -> Span {
        Self::patience(settings)
    }

    /// The bytes that a record takes on the disk.
    fn record_size_bytes(record: &RecordOf<Self>) -> u64;

    /// The server starts, for the first time or again, with what is on its disk.
    fn on_start(identity: Identity<Self::Settings>, disk: &Self::Durable, out: &mut Out<Self>) -> Self;

    /// Which variant the group runs; told once, after the start.
    #[must_use]
    fn with_variant(self, _variant: Self::Variant) -> Self {
        self
    }

    /// The server has started and knows its members. A protocol that needs the time or random numbers begins here.
    fn on_started(&mut self, _now: Time, _startup: Startup, _out: &mut Out<Self>) {}

    /// An operator intervenes in a group that elects its own leader.
    fn on_operator(&mut self, _now: Time, _request: OperatorRequest, _out: &mut Out<Self>) {}

    /// Who is in the group, where nobody manages it: told after each start, and when servers come or go.
    fn on_members(&mut self, _members: &[ServerId]) {}

    /// The servers that stand in for members, in the order of the ring: told right after the members.
    fn on_fallbacks(&mut self, _fallbacks: &[ServerId]) {}

    /// The unit for timers that have no setting of their own. It is given right after each start.
    fn on_timing(&mut self, _timing: Timing) {}

    /// An operator has changed the policy, and this is how it is from now on. What follows from that comes with
    /// [`Protocol::on_policy_changed`], at once or when the server goes on.
    fn set_policy(&mut self, control: ControlPolicy, settings: Self::Settings);

    /// An operator has changed the policy, as [`Protocol::set_policy`] was told.
    fn on_policy_changed(&mut self, _now: Time, _out: &mut Out<Self>) {}

    /// A message from another member arrived.
    fn on_message(&mut self, now: Time, from: ServerId, message: Self::Message, out: &mut Out<Self>);

    /// A node of the coordinator has decided something about the group, or is about to.
    fn on_directive(&mut self, _now: Time, _from: NodeId, _directive: Directive, _out: &mut Out<Self>) {}

    /// A client's request arrived.
    fn on_client(&mut self, now: Time, from: NodeId, operation: OperationId, request: Request, out: &mut Out<Self>);

    /// A client's change arrived with what the client knew. Clients send that unless writes are [`WriteOrder::OneLine`].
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

    /// The regular tick of the server, once in each heartbeat interval.
    fn on_tick(&mut self, _now: Time, _out: &mut Out<Self>) {}

    /// A timer rang.
    fn on_timer(&mut self, now: Time, timer: Self::Timer, out: &mut Out<Self>);

    /// The first `synced_count` records written since the start are on disk.
    fn on_synced(&mut self, now: Time, synced_count: u64, out: &mut Out<Self>);

    /// A message that brings data arrived at the server, which has not come to handle it yet.
    fn on_arrival(&mut self, _from: ServerId, _message: &Self::Message, _out: &mut Out<Self>) {}

    /// The coordinator confirmed a heartbeat that was sent when this server's clock showed `clock`.
    fn on_lease(&mut self, _clock: Time) {}

    /// The medium below has changed one bit of a copy: what is read from the disk is wrong from now on.
    fn on_rot(&mut self, _file: FileId, _bit: u64) {}

    /// Panics with a sentence if the state contradicts itself. Tests and debug builds ask after each input.
    fn assert_sound(&self) {}

    /// The number of the membership that it follows; 0 if it follows none.
    fn membership_number(&self) -> u64 {
        0
    }

    /// The number of the newest membership in which it knows to have a part, be it from its primary; 0 if it has
    /// heard of none since it started.
    fn heard_membership(&self) -> u64 {
        self.membership_number()
    }
}

/// What those who watch may see of a server that runs, whom no server and no client can ask.
pub trait Observed: Protocol {
    /// The files in the memory, if it keeps them in a [`FileMap`].
    fn file_map(&self) -> Option<&FileMap> {
        None
    }

    /// The files that readers see here, if it keeps them in a [`FileMap`].
    fn file_map_shown(&self) -> Option<&FileMap> {
        self.file_map()
    }

    /// The files in the memory. A protocol implements either this or [`Observed::file_map`].
    fn files(&self) -> Option<&Files> {
        self.file_map().map(FileMap::as_files)
    }

    /// The files that readers see here.
    fn files_shown(&self) -> Option<&Files> {
        self.file_map_shown().map(FileMap::as_files).or_else(|| self.files())
    }

    /// The end of the log in the memory, if the protocol has one.
    fn log_end(&self) -> Option<Position> {
        None
    }

    /// The file and version that the update at `index` of the log wrote. An ack of that index is labelled with them.
    fn written_at(&self, _index: u64) -> Option<(FileId, Version)> {
        None
    }

    /// What the server takes itself for, where the group has a primary.
    fn rank(&self) -> Option<Rank> {
        None
    }

    /// Its role, term, votes and timer, if the members elect their own leader.
    fn consensus_state(&self) -> Option<ConsensusState> {
        None
    }

    /// The log in memory, if the members agree on one by majority.
    fn consensus_log(&self) -> Option<&dyn ConsensusLog> {
        None
    }

    /// Its place, where updates go from one server to the next and not from the primary to all.
    fn station(&self) -> Option<Station> {
        None
    }

    /// What waits here, if anything does.
    fn waiting(&self) -> Option<Waiting> {
        None
    }

    /// Why it can't finish a request that it has received, if it knows.
    fn wait(&self, _now: Time, inquiry: Inquiry) -> Option<Wait> {
        self.waiting().filter(|_| inquiry.is_write).map(Wait::from)
    }

    /// Whether it would answer a client's read now, as the primary or as the tail of a chain.
    fn answers_reads(&self, _now: Time) -> bool {
        false
    }

    /// Who answers in its place the reads that it gets as the primary, if another server does.
    fn reader(&self) -> Option<ServerId> {
        None
    }

    /// Whether a read of this file can't be answered here until another member has been heard.
    fn holds_back(&self, _file: FileId) -> bool {
        false
    }

    /// The member that it asks for the current version before it answers any reader, if it has to.
    fn consults(&self, _file: FileId) -> Option<ServerId> {
        None
    }

    /// Whether it answers any reader with what is acknowledged, though it is not the primary.
    fn answers_anyone(&self) -> bool {
        false
    }

    /// The members for which it keeps a file until they answer again.
    fn hints(&self, _file: FileId) -> &[ServerId] {
        &[]
    }

    /// The copies of a file that a message carries, each with the index of its shard, or 0 if it is whole.
    fn carried(_message: &Self::Message, _file: FileId) -> Vec<(u8, super::Copy)> {
        Vec::new()
    }

    /// The same for what it has in memory and may still write to some disk, apart from [`Observed::file_map`].
    fn pending(&self, _file: FileId) -> Vec<(u8, super::Copy)> {
        Vec::new()
    }

    /// What an inspector shows of it beside what any protocol has: labels and values, for people.
    fn lines(&self) -> Vec<(&'static str, String)> {
        Vec::new()
    }

    /// The bytes of the files here, with what is under way to the disk and what waits to be logged.
    fn held_bytes(&self) -> u64 {
        let files = FilesRef::new(self.file_map(), || self.files());
        files.into_iter().flat_map(FilesRef::iter).map(|(_, copy)| copy.size_bytes()).sum()
    }

    /// What [`Observed::held_bytes`] would be after a message; none where it changes nothing. There may be no member here yet.
    fn held_bytes_after(_member: Option<&Self>, _message: &Self::Message) -> Option<u64> {
        None
    }
}
