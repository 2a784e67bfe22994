//! Records of client operations: all pending ones, and the most recently finished.

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;

use crate::check::Statement;
use crate::client::{Outcome, Target};
use crate::event::OperationKind;
use crate::replication::value::CrdtUpdate;
use crate::replication::{
    Answer, ClientMessage, Copy, Incarnation, OperationOptions, Request, Revision, Version, Wait, WriteContext,
};
use crate::sim::{ClientId, Content, EventId, FileId, NodeId, OperationId, ServerId, Time};
use crate::world::cluster::ClusterState;

/// How many finished operations are kept for the view. The events cover all of them.
const OPERATIONS_SHOWN: usize = 200;

/// For whom an operation runs. Each kind keeps its own finished operations, so that traffic evicts no user's request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Source {
    Client,
    /// A call of a service's traffic.
    Traffic,
    /// An instance's read for a client's call.
    ReadForClient,
    ReadForTraffic,
}

impl Source {
    const COUNT: usize = 4;

    /// The source of the read that a call causes.
    pub fn read_source(self) -> Self {
        if self == Self::Client { Self::ReadForClient } else { Self::ReadForTraffic }
    }
}

/// How far a call got at the instances of its service.
#[derive(Clone, Debug, Default)]
pub(crate) struct CallTrail {
    /// The read of the instance that answered, or else the last one that began.
    pub read: Option<OperationId>,
    /// The instance whose answer ended it.
    pub answered_by: Option<ServerId>,
    pub copy: Option<Copy>,
    /// Whether that copy lacks a write that was acknowledged before the read began.
    pub is_stale: bool,
    /// Where a load balancer has last sent it.
    pub hop: Option<Hop>,
}

/// The way of a call from a load balancer to an instance.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Hop {
    pub balancer: ServerId,
    pub instance: ServerId,
}

/// The client that starts an operation, and the options that it gives that one operation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Requester {
    pub client: ClientId,
    pub options: OperationOptions,
}

impl Requester {
    /// An operation's own options, completed from those of its client.
    pub fn options_for(self, cluster: &ClusterState, kind: OperationKind, file: FileId) -> OperationOptions {
        let policy = &cluster.settings.policy;
        let defaults = policy.clients.options(self.client);
        let has_defaults = !defaults.is_empty() && cluster.protocol_of(file) == Some(policy.files);
        let options = if has_defaults { self.options.or(defaults) } else { self.options };
        let group = if options.is_empty() { None } else { cluster.catalogue.group(file) };
        let copies = group.and_then(|group| cluster.description(group).servers());
        let options = copies.map_or(options, |copies| options.for_copies(copies));
        if kind == OperationKind::Read { options.read_options() } else { options.write_options() }
    }
}

impl From<ClientId> for Requester {
    fn from(client: ClientId) -> Self {
        Self { client, options: OperationOptions::default() }
    }
}

/// An edit whose client is still reading the file.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WaitingEdit {
    pub write: OperationId,
    pub target: Target,
    /// The sibling that it changes, if the protocol keeps siblings.
    pub sibling: Option<Revision>,
}

/// One operation of a client.
#[derive(Clone, Debug)]
pub(crate) struct Operation {
    pub client: ClientId,
    pub source: Source,
    /// The server whose instance of a service makes this read for that client.
    pub instance: Option<ServerId>,
    pub call: Option<Box<CallTrail>>,
    pub kind: OperationKind,
    pub file: FileId,
    /// Whether it is a read that only a primary may answer.
    pub asks_primary: bool,
    pub started: Time,
    pub ended: Option<(Time, Outcome)>,
    pub started_event: EventId,
    /// Whether a command asked for it, so that its client remembers the value for a merge.
    pub is_commanded: bool,
    /// What it writes.
    pub content: Option<Content>,
    /// The causal context that its client sends, if writes can be concurrent.
    pub context: Option<WriteContext>,
    pub options: OperationOptions,
    /// The values that it has read, if there were several.
    pub siblings: Vec<Copy>,
    /// The tombstones that it has read beside them.
    pub tombstones: Vec<Copy>,
    /// Whether its client asks one particular server, and no other.
    pub is_directed: bool,
    pub trail: Trail,
    /// Why it failed, once it has.
    pub failure: Option<Arc<Statement>>,
    /// For a read, the acknowledged write that began last before it.
    pub latest: Option<(OperationId, Version)>,
    /// For a read of a file whose values are recorded, the changes that its value must account for.
    pub floors: Vec<(OperationId, Version)>,
    /// One of those that it missed.
    pub missed: Option<Version>,
    /// The edit that waits for this read.
    pub edit: Option<WaitingEdit>,
    /// For a change of a CRDT in a world with backups, the update that a site has logged.
    pub crdt_update: Option<Arc<dyn CrdtUpdate>>,
}

impl Operation {
    pub fn new(
        by: Requester,
        kind: OperationKind,
        file: FileId,
        target: Target,
        started: Time,
        started_event: EventId,
    ) -> Self {
        Self {
            client: by.client,
            source: Source::Client,
            instance: None,
            call: None,
            kind,
            file,
            asks_primary: false,
            started,
            ended: None,
            started_event,
            is_commanded: false,
            content: None,
            context: None,
            options: by.options,
            siblings: Vec::new(),
            tombstones: Vec::new(),
            is_directed: matches!(target, Target::Server(_)),
            trail: Trail::default(),
            failure: None,
            latest: None,
            floors: Vec::new(),
            missed: None,
            edit: None,
            crdt_update: None,
        }
    }

    /// The node that sends it.
    pub fn sender(&self) -> NodeId {
        self.instance.map_or(NodeId::Client(self.client), NodeId::Server)
    }
}

/// How far an operation got.
#[derive(Clone, Debug, Default)]
pub(crate) struct Trail {
    /// The server to which its client sent it last.
    pub asked: Option<ServerId>,
    /// Whether its client has sent it more than once.
    pub is_resent: bool,
    /// For a change, the first operation that began after its ack.
    pub acknowledged_before: Option<OperationId>,
    /// The server that received it last.
    pub received: Option<(ServerId, Incarnation)>,
    /// The server that logged it last.
    pub logged_by: Option<ServerId>,
    /// The last answer that a server sent, or the first one with a result.
    pub reply: Option<(ServerId, Reply)>,
    /// What the last server that gave up on it was waiting for.
    pub wait: Option<Arc<(ServerId, Wait)>>,
}

/// The kind of an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Reply {
    Result,
    NotLeader { redirects: bool },
    SteppedDown,
    Failure,
}

impl From<&Answer> for Reply {
    fn from(answer: &Answer) -> Self {
        match answer {
            Answer::Done { .. }
            | Answer::Found(_)
            | Answer::Siblings(_)
            | Answer::Served
            | Answer::ServedWith { .. } => Self::Result,
            Answer::NotPrimary => Self::NotLeader { redirects: false },
            Answer::Redirect { .. } => Self::NotLeader { redirects: true },
            Answer::SteppedDown => Self::SteppedDown,
            Answer::TooFewInSync
            | Answer::DiskFull
            | Answer::Corrupt
            | Answer::NotConfirmed
            | Answer::FileUnavailable { .. }
            | Answer::Overloaded => Self::Failure,
        }
    }
}

/// The operations of all clients.
#[derive(Clone, Debug, Default)]
pub(crate) struct OperationRecords {
    count: u64,
    all: BTreeMap<OperationId, Box<Operation>>,
    /// The finished ones of each source, in the order in which they ended.
    ended: [VecDeque<OperationId>; Source::COUNT],
}

impl OperationRecords {
    /// Allocates the ID of a new operation.
    pub fn next_id(&mut self) -> OperationId {
        self.count += 1;
        OperationId(self.count)
    }

    /// The id that [`Self::next_id`] will give.
    pub fn peek_id(&self) -> OperationId {
        OperationId(self.count + 1)
    }

    pub fn begin(&mut self, id: OperationId, operation: Operation) {
        debug_assert!(
            self.all.last_key_value().is_none_or(|(last, earlier)| *last < id && earlier.started <= operation.started),
            "operations are numbered in the order in which they begin"
        );
        self.all.insert(id, Box::new(operation));
    }

    /// Records an operation's outcome, and evicts the oldest finished one if there are too many. Returns its kind, file
    /// and start event, if it is known.
    pub fn end(&mut self, id: OperationId, now: Time, outcome: Outcome) -> Option<(OperationKind, FileId, EventId)> {
        let found = self.all.get_mut(&id)?;
        debug_assert!(found.ended.is_none(), "an operation ends at most once");
        debug_assert_eq!(
            found.failure.is_some(),
            matches!(outcome, Outcome::Refused(_) | Outcome::Unknown),
            "an operation ends with a reason exactly if it fails"
        );
        found.ended = Some((now, outcome));
        let ended = (found.kind, found.file, found.started_event);
        let of_source = &mut self.ended[found.source as usize];
        of_source.push_back(id);
        if of_source.len() > OPERATIONS_SHOWN
            && let Some(oldest) = of_source.pop_front()
        {
            self.all.remove(&oldest);
        }
        Some(ended)
    }

    /// Drops all pending operations.
    pub fn forget_open(&mut self) {
        self.all.retain(|_, operation| operation.ended.is_some());
    }

    /// Drops the pending calls, and the reads for them.
    pub fn forget_open_calls(&mut self) {
        self.all.retain(|_, one| one.ended.is_some() || (one.kind != OperationKind::Call && one.instance.is_none()));
    }

    /// A client or a server has sent a message.
    pub fn on_sent(&mut self, from: NodeId, to: NodeId, message: &ClientMessage) {
        if let (ClientMessage::Answer { operation, answer, .. }, NodeId::Server(server)) = (message, from) {
            let trail = self.trail(*operation).filter(|trail| !matches!(trail.reply, Some((_, Reply::Result))));
            if let Some(trail) = trail {
                trail.reply = Some((server, answer.into()));
            }
        } else if let (Some((operation, _, Request::Call)), NodeId::Server(balancer), NodeId::Server(instance)) =
            (message.request(), from, to)
        {
            if let Some(call) = self.get_mut(operation) {
                call.call.get_or_insert_default().hop = Some(Hop { balancer, instance });
            }
        } else if let (Some((operation, ..)), NodeId::Server(server)) = (message.request(), to)
            && let Some(trail) = self.trail(operation)
        {
            trail.is_resent = trail.asked.is_some();
            trail.asked = Some(server);
        }
    }

    pub fn on_logged(&mut self, id: OperationId, server: ServerId) {
        if let Some(trail) = self.trail(id) {
            trail.logged_by = Some(server);
        }
    }

    pub fn on_given_up(&mut self, id: OperationId, server: ServerId, wait: Wait) {
        if let Some(trail) = self.trail(id) {
            trail.wait = Some(Arc::new((server, wait)));
        }
    }

    fn trail(&mut self, id: OperationId) -> Option<&mut Trail> {
        self.all.get_mut(&id).map(|operation| &mut operation.trail)
    }

    /// A server has worked out what a write leaves in its file.
    pub fn set_content(&mut self, id: OperationId, content: Option<Content>) {
        if let Some(operation) = self.all.get_mut(&id) {
            operation.content = content;
        }
    }

    pub fn set_siblings(&mut self, id: OperationId, siblings: Vec<Copy>) {
        if let Some(operation) = self.all.get_mut(&id) {
            operation.siblings = siblings;
        }
    }

    pub fn set_tombstones(&mut self, id: OperationId, tombstones: Vec<Copy>) {
        if let Some(operation) = self.all.get_mut(&id) {
            operation.tombstones = tombstones;
        }
    }

    pub fn get(&self, id: OperationId) -> Option<&Operation> {
        self.all.get(&id).map(Box::as_ref)
    }

    pub fn get_mut(&mut self, id: OperationId) -> Option<&mut Operation> {
        self.all.get_mut(&id).map(Box::as_mut)
    }

    /// All remembered operations, in the order in which they started.
    pub fn iter(&self) -> impl Iterator<Item = (OperationId, &Operation)> {
        self.all.iter().map(|(id, operation)| (*id, &**operation))
    }
}
