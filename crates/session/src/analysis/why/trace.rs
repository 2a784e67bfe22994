//! Traces one write through a run: which servers had it when, and how each of them lost it.

use std::collections::BTreeMap;

use replicarium_engine::check::{Claim, Oracle as _, Statement};
use replicarium_engine::replication::{Describe as _, Description, Epoch, Property, Version};
use replicarium_engine::say;
use replicarium_engine::sim::{EventId, FileId, GroupId, NodeId, OperationId, ServerId};
use replicarium_engine::world::{Event, EventKind, MessageKind, OperationKind};

use crate::session::{EventList, Session, Subject};

/// Where a server holds a write.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Medium {
    Memory,
    Disk,
}

/// The history of one write.
pub(super) struct Trace {
    pub file: FileId,
    pub operation: OperationId,
    pub version: Version,
    /// Whether it is an acknowledged deletion.
    pub deletes: bool,
    pub group: GroupId,
    pub protocol: Description,
    /// The servers that the file belongs on. Others keep it only until they have handed it over.
    members: Vec<ServerId>,
    pub epoch: Epoch,
    pub index: u64,
    /// The server that logged it first, for its client.
    pub primary: ServerId,
    pub logged: EventId,
    pub holders: BTreeMap<ServerId, Medium>,
    /// For each server that lost the write, the event that caused it.
    pub taken: BTreeMap<ServerId, EventId>,
    /// The protocol's reports that a server has discarded it, whether or not it had stored it.
    pub discarded: Vec<EventId>,
    /// The event that left too few servers with the write.
    pub emptied: Option<EventId>,
    /// The promotion of a server that did not have it.
    pub promoted: Option<EventId>,
    /// The acknowledgement of another write in its place.
    pub replaced: Option<EventId>,
    /// The servers that had it when the ack was sent.
    pub at_answer: BTreeMap<ServerId, Medium>,
    /// Whether an update that is reported as on disk is only in memory until the next sync.
    defers_syncs: bool,
    /// The holders that have written it without a sync.
    unsynced: Vec<ServerId>,
    pub answered: Option<EventId>,
    /// The server that sent the ack.
    pub answering: Option<ServerId>,
    pub done: Option<EventId>,
}

/// The position of an update in its group's log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct LogPosition {
    version: Version,
    epoch: Epoch,
    index: u64,
}

impl Trace {
    /// Follows a write to the end of `events`: the operation's attempt that was acknowledged, or else its first.
    pub fn new(session: &Session, events: EventList<'_>, file: FileId, operation: OperationId) -> Option<Self> {
        let answered = answered_position(events, operation);
        let logging = |event: Event| match &event.kind {
            EventKind::UpdateLogged { server, group, version, operation: found, epoch, index, .. }
                if *found == operation =>
            {
                let position = LogPosition { version: *version, epoch: *epoch, index: *index };
                answered.is_none_or(|answered| answered == position).then_some((event.id, *server, *group, position))
            }
            _ => None,
        };
        let (logged, primary, group, position) = events.about(Subject::Operation(operation)).find_map(logging)?;
        let LogPosition { version, epoch, index } = position;
        let mut trace = Self {
            file,
            operation,
            version,
            deletes: false,
            group,
            protocol: session.world.description(group),
            members: session.world.fixed_members(group),
            discarded: Vec::new(),
            epoch,
            index,
            primary,
            logged,
            holders: BTreeMap::new(),
            taken: BTreeMap::new(),
            emptied: None,
            promoted: None,
            replaced: None,
            at_answer: BTreeMap::new(),
            defers_syncs: session.settings().policy.control.defers_syncs(),
            unsynced: Vec::new(),
            answered: None,
            answering: None,
            done: None,
        };
        let since = events.from(logged);
        let copies = since.about(Subject::Version(file, version));
        let of_it = since.about(Subject::Operation(operation)).chain(copies);
        let mut all: Vec<Event> = of_it.chain(since.incidents().iter().cloned()).collect();
        all.sort_by_key(|event| event.id);
        all.dedup_by_key(|event| event.id);
        for event in all.iter().filter(|event| !session.world.stored_corrupt_copy(event.id)) {
            trace.follow(events, event);
        }
        trace.replaced = trace.replaced_after(events);
        trace.promoted = trace.promoted.or_else(|| trace.promoted_before(events));
        Some(trace)
    }

    fn follow(&mut self, events: EventList<'_>, event: &Event) {
        match &event.kind {
            EventKind::UpdateLogged { server, operation, .. }
                if *operation == self.operation && self.counts_memory() =>
            {
                self.gain(*server, Medium::Memory);
            }
            // Shards of another attempt are of no use to this one.
            EventKind::UpdateOnDisk { server, operation, epoch, .. }
                if *operation == self.operation && (!self.protocol.splits_files() || *epoch == self.epoch) =>
            {
                self.gain(*server, Medium::Disk);
            }
            EventKind::MessageReceived { to: NodeId::Server(server), .. }
                if self.is_brought_by(event)
                    && !is_paused(events.before(event.id), *server)
                    && !is_rejected(events, event)
                    && !self.is_split(events.before(event.id)) =>
            {
                self.gain(*server, Medium::Memory);
            }
            // A server that rejects the message with the write does not have the write.
            EventKind::Fenced { server, .. }
                if self.holders.get(server) == Some(&Medium::Memory)
                    && event
                        .cause
                        .and_then(|cause| events.find(cause))
                        .is_some_and(|cause| self.is_brought_by(&cause)) =>
            {
                self.holders.remove(server);
            }
            EventKind::FullCopyTaken { server, group, .. } if *group == self.group => {
                let sender = event.cause.and_then(|cause| events.find(cause)).and_then(|cause| match cause.kind {
                    EventKind::MessageReceived { from: NodeId::Server(from), .. } => Some(from),
                    _ => None,
                });
                if sender.is_some_and(|sender| self.holders.contains_key(&sender)) {
                    self.gain(*server, Medium::Disk);
                } else {
                    self.lose(*server, event.id);
                }
            }
            EventKind::RotRepaired { server, file, .. } if *file == self.file && self.has_rotted(events, *server) => {
                self.gain(*server, Medium::Disk);
            }
            EventKind::Protocol { server, fact, .. } if fact.file() == Some(self.file) => {
                if fact.discards() == Some(self.version) {
                    self.discarded.push(event.id);
                }
                if fact.discards() == Some(self.version) || fact.forgets_deletion() {
                    self.lose(*server, event.id);
                } else if fact.hands_over() && !self.members.contains(server) {
                    self.holders.remove(server);
                }
            }
            EventKind::ServerCrashed { server, .. } if self.holders.get(server) == Some(&Medium::Memory) => {
                self.lose(*server, root(events, event));
            }
            EventKind::DiskSynced { server } => self.unsynced.retain(|other| other != server),
            EventKind::UnsyncedLost { server } if self.unsynced.contains(server) => {
                self.lose(*server, root(events, event));
            }
            EventKind::CopyRotted { server, file, version } if *file == self.file && *version >= self.version => {
                self.lose(*server, event.id);
            }
            EventKind::ServerKilled { server }
            | EventKind::DiskWiped { server }
            | EventKind::ServerRemoved { server } => self.lose(*server, event.id),
            EventKind::GroupDropped { server, group } if *group == self.group => self.lose(*server, event.id),
            EventKind::Truncated { server, group, from_index, .. }
                if *group == self.group && *from_index <= self.index =>
            {
                self.lose(*server, event.id);
            }
            EventKind::Promoted { server, group, epoch, .. } | EventKind::BecamePrimary { server, group, epoch }
                if *group == self.group && *epoch > self.epoch && !self.holders.contains_key(server) =>
            {
                self.promoted.get_or_insert(event.id);
            }
            EventKind::UpdateAnswered { server, operation, version, .. }
                if (*operation, *version) == (self.operation, self.version) && self.answered.is_none() =>
            {
                self.answered = Some(event.id);
                self.answering = Some(*server);
                self.at_answer = self.holders.clone();
                for (_, medium) in self.at_answer.iter_mut().filter(|(server, _)| self.unsynced.contains(server)) {
                    *medium = Medium::Memory;
                }
            }
            EventKind::OperationDone { operation, kind, .. } if *operation == self.operation => {
                self.done = Some(event.id);
                self.deletes = *kind == OperationKind::Delete;
            }
            _ => {}
        }
    }

    /// A member of a quorum has a write only once it is on disk, and its coordinator need not have it at all.
    fn counts_memory(&self) -> bool {
        !self.protocol.has(Property::CountsOnlyDisks)
    }

    /// Whether a configuration was forced. Servers then ignore the other cluster in silence, so only disks count.
    fn is_split(&self, events: EventList<'_>) -> bool {
        events
            .incidents()
            .iter()
            .any(|event| matches!(event.kind, EventKind::ConfigurationForced { group, .. } | EventKind::FileRecreated { group, .. } if group == self.group))
    }

    fn has_rotted(&self, events: EventList<'_>, server: ServerId) -> bool {
        let taken = self.taken.get(&server).and_then(|event| events.find(*event));
        taken.is_some_and(|event| matches!(event.kind, EventKind::CopyRotted { .. }))
    }

    /// Whether the event is the arrival of this write from a server that has it.
    fn is_brought_by(&self, event: &Event) -> bool {
        let EventKind::MessageReceived { from: NodeId::Server(from), cargo, .. } = &event.kind else { return false };
        cargo.kind == MessageKind::Update
            && self.counts_memory()
            && (*from == self.primary || self.holders.contains_key(from))
            && (cargo.file, cargo.version) == (Some(self.file), Some(self.version))
    }

    /// The acknowledgement of another write of the file after a server was promoted that did not have this one.
    fn replaced_after(&self, events: EventList<'_>) -> Option<EventId> {
        let is_other = |event: &Event| matches!(event.kind, EventKind::OperationDone { operation, .. } if operation != self.operation);
        events.after(self.promoted?).about(Subject::Acknowledged(self.file)).find(is_other).map(|event| event.id)
    }

    /// The promotion of a new primary that had already happened when the old primary logged the write.
    fn promoted_before(&self, events: EventList<'_>) -> Option<EventId> {
        let replaces = |event: &&Event| match &event.kind {
            EventKind::Promoted { server, group, epoch, .. } => {
                *group == self.group && *epoch > self.epoch && !self.at_answer.contains_key(server)
            }
            _ => false,
        };
        events.before(self.logged).incidents().iter().rfind(replaces).map(|event| event.id)
    }

    fn gain(&mut self, server: ServerId, held: Medium) {
        if self.defers_syncs && held == Medium::Disk && self.holders.get(&server) != Some(&Medium::Disk) {
            self.unsynced.push(server);
        }
        self.taken.remove(&server);
        let known = self.holders.entry(server).or_insert(held);
        *known = (*known).max(held);
        if self.holders.len() >= self.protocol.holders_needed() {
            self.emptied = None;
        }
    }

    fn lose(&mut self, server: ServerId, event: EventId) {
        if self.holders.remove(&server).is_some() {
            self.taken.insert(server, event);
            if self.holders.len() < self.protocol.holders_needed() {
                self.emptied.get_or_insert(event);
            }
        }
    }

    /// The write as a sentence names it.
    pub fn name(&self) -> Statement {
        if self.deletes { say!["the deletion"] } else { say![Claim::Written(self.version)] }
    }

    pub fn having(&self, held: Medium) -> Vec<ServerId> {
        self.at_answer.iter().filter(|(_, found)| **found == held).map(|(server, _)| *server).collect()
    }
}

/// Whether the receiver of an update answered it at once with an objection, as it does to a gap in its log.
fn is_rejected(events: EventList<'_>, received: &Event) -> bool {
    let EventKind::MessageReceived { from: sender, .. } = received.kind else { return false };
    let mut effects = events.after(received.id).iter().take_while(|event| event.at == received.at);
    effects.any(|event| {
        event.cause == Some(received.id)
            && matches!(event.kind, EventKind::MessageSent { to, cargo, .. } if to == sender && cargo.kind == MessageKind::Control)
    })
}

/// Whether a server is paused at the end of these events, and so leaves its messages unread.
fn is_paused(events: EventList<'_>, of: ServerId) -> bool {
    let change = |event: &Event| match event.kind {
        EventKind::ServerPaused { server } if server == of => Some(true),
        EventKind::ServerResumed { server }
        | EventKind::ServerRestarted { server, .. }
        | EventKind::DiskWiped { server }
            if server == of =>
        {
            Some(false)
        }
        _ => None,
    };
    events.incidents().iter().rev().find_map(change) == Some(true)
}

/// The outage of the zone that a crash is a part of, or else the event itself.
fn root(events: EventList<'_>, event: &Event) -> EventId {
    let from_cause = event.cause.and_then(|cause| events.from(cause).incidents().first());
    match from_cause {
        Some(Event { id, kind: EventKind::ZoneFailed { .. }, .. }) if Some(*id) == event.cause => *id,
        _ => event.id,
    }
}

/// The event with which an operation first had a quorum, and the servers in it.
pub(super) fn quorum_of(events: EventList<'_>, operation: OperationId) -> Option<(EventId, Vec<ServerId>)> {
    events.about(Subject::Operation(operation)).find_map(|event| match event.kind {
        EventKind::QuorumReached { servers, .. } => Some((event.id, servers)),
        _ => None,
    })
}

/// The log position of the update that was acknowledged to an operation's client. The server that sent the ack may not
/// have logged it first, so this uses the last update of that version that the server had.
fn answered_position(events: EventList<'_>, operation: OperationId) -> Option<LogPosition> {
    let acknowledged = events.about(Subject::Operation(operation)).find_map(|event| match event.kind {
        EventKind::OperationDone { version, .. } => Some(version),
        _ => None,
    });
    let is_answer = |event: &Event| matches!(&event.kind, EventKind::UpdateAnswered { version, .. } if acknowledged.is_none_or(|acked| acked == *version));
    let answer = events.about(Subject::Operation(operation)).find(is_answer)?;
    let EventKind::UpdateAnswered { server: answering, version: answered, .. } = answer.kind else { return None };
    let had = |event: Event| match event.kind {
        EventKind::UpdateLogged { server, version, operation: found, epoch, index, .. }
        | EventKind::UpdateOnDisk { server, version, operation: found, epoch, index, .. }
            if (server, version, found) == (answering, answered, operation) =>
        {
            Some(LogPosition { version, epoch, index })
        }
        _ => None,
    };
    events.before(answer.id).about(Subject::Operation(operation)).rev().find_map(had)
}
