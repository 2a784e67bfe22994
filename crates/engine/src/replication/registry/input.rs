//! What a protocol on a server is told, and what it asks of the world.

use super::{PeerMessage, ProtocolFact, ProtocolTimer};
use crate::replication::{
    Answer, Directive, MemberReport, Note, OperatorRequest, Request, Startup, Timing, WriteContext,
};
use crate::sim::{NodeId, OperationId, ServerId, Span, Time};

/// What a protocol is told.
#[derive(Clone, Debug)]
pub enum Input<'a> {
    /// A message that brings data has arrived, and is to be handled later.
    Arrival {
        /// Who sent it.
        from: ServerId,
        /// The message.
        message: &'a PeerMessage,
    },
    /// A message of another member.
    Message {
        /// Who sent it.
        from: ServerId,
        /// The message.
        message: PeerMessage,
    },
    /// A decision of the coordinator, or the preparation of one.
    Directive {
        /// The node that sent it.
        from: NodeId,
        /// What is decided.
        directive: Directive,
    },
    /// A client's request.
    Client {
        /// The client.
        from: NodeId,
        /// The operation.
        operation: OperationId,
        /// What is asked for.
        request: Request,
    },
    /// The regular tick of the server.
    Tick,
    /// A timer rang.
    Timer(ProtocolTimer),
    /// An operator has changed the policy, and the server comes to act on it.
    PolicyChanged,
    /// Records have reached the disk.
    Synced,
    /// Servers have come or gone, and these are the members of the group, which nobody manages.
    Members(&'a [ServerId]),
    /// A heartbeat of this clock was confirmed.
    Lease(Time),
    /// The server has started.
    Started(Startup),
    /// An operator intervenes in a group that elects its own leader.
    Operator(OperatorRequest),
    /// A client's change, with what the client knew.
    CausalClient {
        /// The client.
        from: NodeId,
        /// The operation.
        operation: OperationId,
        /// The change.
        request: Request,
        /// What the client knew.
        context: WriteContext,
    },
    /// These servers stand in for members that don't answer.
    Fallbacks(&'a [ServerId]),
    /// The unit for timers that have no setting of their own.
    Timing(Timing),
}

/// What a protocol asks of the world.
#[derive(Clone, Debug)]
pub enum InstanceEffect {
    /// To send a message to another member.
    Send {
        /// To whom.
        to: ServerId,
        /// The message.
        message: PeerMessage,
    },
    /// To answer a client.
    Answer {
        /// The client.
        client: NodeId,
        /// The operation.
        operation: OperationId,
        /// The answer.
        answer: Answer,
    },
    /// To tell one node of the coordinator something, or without one all of them.
    Report {
        /// The node.
        to: Option<NodeId>,
        /// What.
        report: MemberReport,
    },
    /// To sync a record of this size.
    Written {
        /// The bytes that it takes on the disk.
        size_bytes: u64,
    },
    /// To be woken.
    SetTimer {
        /// How long from now, by the server's own clock.
        after: Span,
        /// What it is for.
        timer: ProtocolTimer,
    },
    /// To tell what can happen in any group.
    Note(Note),
    /// To tell what happens with this protocol only.
    Fact(ProtocolFact),
}
