//! The moments that the caption reports.

use replicarium_engine::client::Refusal;
use replicarium_engine::replication::{Describe as _, Epoch, Version};
use replicarium_engine::sim::{FileId, GroupId, NodeId, OperationId, ServerId, ZoneId};
use replicarium_engine::world::{Event, EventKind, OperationKind};
use replicarium_table::caption::Topic;

use replicarium_stage::scene::featured::Sets;

/// How a server fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Failure {
    Killed,
    Crashed,
    Paused,
    Wiped,
}

/// An operation of a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Request {
    pub(crate) operation: OperationId,
    pub(crate) client: NodeId,
    pub(crate) kind: OperationKind,
    pub(crate) file: FileId,
}

/// A version of a file at a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Update {
    pub(crate) server: ServerId,
    pub(crate) file: FileId,
    pub(crate) version: Version,
    pub(crate) write: OperationId,
}

/// Why a server asks for votes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Trigger {
    Timeout,
    /// It has won its pre-vote.
    PreVote,
    /// This leader has handed over to it.
    Transfer(ServerId),
}

/// A server asks for votes.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Campaign {
    pub(super) server: ServerId,
    pub(super) term: Epoch,
    pub(super) is_pre_vote: bool,
    pub(super) trigger: Trigger,
    /// The end of the election that it has just failed to win.
    pub(super) failed: Option<Event>,
}

/// What a quorum read collected, and the last write before it.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Gathered {
    /// The options of the read and of the last write.
    pub options: replicarium_engine::replication::OperationOptions,
    pub(super) written: Option<Version>,
    /// Whether the read began before that write was acknowledged.
    pub(super) is_concurrent: bool,
    pub(super) sets: Sets,
    pub(super) siblings: Vec<Version>,
}

/// A moment of the run.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Beat {
    /// Nothing has happened yet.
    Opening,
    /// Nothing has happened for a while.
    Summary,
    Request(Request),
    /// The primary logged an update and sent it to these servers; `after_ack` if it had waited for one.
    Update {
        update: Update,
        to: Vec<ServerId>,
        after_ack: bool,
    },
    Ack {
        update: Update,
        to: NodeId,
    },
    Confirmed {
        update: Update,
        acks: usize,
    },
    /// Enough servers have acknowledged a write to the server that coordinates it.
    Stored {
        server: ServerId,
        file: FileId,
        version: Option<Version>,
        servers: Vec<ServerId>,
    },
    /// `acknowledged` is the newest acknowledged version when the read began.
    Read {
        request: Request,
        found: Option<Version>,
        acknowledged: Option<Version>,
        is_corrupt: bool,
        gathered: Option<Gathered>,
    },
    Served {
        request: Request,
        by: Option<ServerId>,
    },
    Refused(Request, Refusal),
    Unanswered(Request),
    Failure(Vec<ServerId>, Failure),
    ZoneOutage(Vec<ZoneId>),
    /// Links are cut or restored at the same moment.
    Links {
        count: usize,
        are_cut: bool,
    },
    Suspected(ServerId),
    Takeover(ServerId, GroupId, Epoch),
    Campaign(Campaign),
    /// A leader steps down within its own term, for this reason.
    Resigned(ServerId, Option<Event>),
    NoCandidate,
    WaitsForOperator,
    SteppedDown(ServerId),
    Fenced {
        server: ServerId,
        from: NodeId,
    },
    Discarded(ServerId, u64),
    Added(ServerId),
    Restarted {
        server: ServerId,
        is_empty: bool,
    },
    /// With a group, the server gains a copy of that group's adjustable file.
    CatchingUp {
        server: ServerId,
        from: NodeId,
        group: Option<GroupId>,
    },
    CaughtUp {
        server: ServerId,
        group: Option<GroupId>,
    },
    /// An event that the engine's own sentence explains well.
    Other(Event),
}

impl Beat {
    pub(crate) fn topic(&self) -> Topic {
        match self {
            Self::Opening => Topic::Opening,
            Self::Summary => Topic::Summary,
            Self::Request(_) => Topic::Request,
            Self::Update { .. } => Topic::Update,
            Self::Ack { .. } | Self::Confirmed { .. } | Self::Stored { .. } => Topic::Ack,
            Self::Read { .. } | Self::Served { .. } | Self::Refused(..) | Self::Unanswered(_) => Topic::Answer,
            Self::Failure(..) | Self::ZoneOutage(_) | Self::Suspected(_) => Topic::Failure,
            Self::Takeover(..)
            | Self::Campaign(_)
            | Self::Resigned(..)
            | Self::NoCandidate
            | Self::WaitsForOperator
            | Self::SteppedDown(_)
            | Self::Fenced { .. } => Topic::Failover,
            Self::Discarded(..) => Topic::Loss,
            Self::Added(_) | Self::Restarted { .. } | Self::CatchingUp { .. } | Self::CaughtUp { .. } => Topic::Repair,
            Self::Links { .. } | Self::Other(_) => Topic::Other,
        }
    }

    /// Of two beats at the same moment, the caption reports the one with the higher rank, or else the later one.
    pub(crate) fn rank(&self) -> u8 {
        match self {
            Self::Opening | Self::Summary => 0,
            Self::Request(_) => 1,
            Self::Ack { .. } | Self::Update { after_ack: false, .. } => 2,
            Self::Confirmed { .. } | Self::Stored { .. } => 3,
            // Whatever forces a new placement explains more than the placement does.
            Self::Update { after_ack: true, .. } | Self::Other(Event { kind: EventKind::CopiesPlaced { .. }, .. }) => 4,
            Self::Other(Event {
                kind:
                    EventKind::RestoreStarted { .. }
                    | EventKind::FileRestoreStarted { .. }
                    | EventKind::RestoreFinished { .. },
                ..
            }) => 9,
            Self::ZoneOutage(_) => 8,
            Self::Failure(..) | Self::Discarded(..) | Self::Takeover(..) => 7,
            Self::Added(_) | Self::Restarted { .. } | Self::Campaign(_) | Self::Resigned(..) => 6,
            _ => 5,
        }
    }

    /// The one beat for two of a kind at the same moment.
    pub(crate) fn merged(&self, later: &Self) -> Option<Self> {
        let links = |beat: &Self| match beat {
            Self::Other(Event { kind: EventKind::LinkCut { .. }, .. }) => Some((1, true)),
            Self::Other(Event { kind: EventKind::LinkHealed { .. }, .. }) => Some((1, false)),
            Self::Links { count, are_cut } => Some((*count, *are_cut)),
            _ => None,
        };
        match (self, later) {
            (Self::Failure(first, kind), Self::Failure(more, same)) if kind == same => {
                Some(Self::Failure([&first[..], more].concat(), *kind))
            }
            (Self::ZoneOutage(first), Self::ZoneOutage(more)) => Some(Self::ZoneOutage([&first[..], more].concat())),
            _ => {
                let (count, are_cut) = links(self)?;
                let (_, same) = links(later)?;
                (are_cut == same).then_some(Self::Links { count: count + 1, are_cut })
            }
        }
    }

    /// Whether it is the point of a story, and so stays instead of a summary.
    pub(crate) fn is_lasting(&self) -> bool {
        match self {
            Self::Read { found, acknowledged, is_corrupt, .. } => *is_corrupt || found < acknowledged,
            Self::Other(Event { kind: EventKind::Protocol { fact, .. }, .. }) => fact.is_error(),
            Self::Opening | Self::Summary | Self::WaitsForOperator => true,
            _ => false,
        }
    }
}
