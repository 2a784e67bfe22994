//! The inputs and effects of a protocol instance.

use super::{PeerMessage, ProtocolFact, ProtocolTimer};
use crate::replication::{
    Answer, Directive, MemberReport, Note, OperationOptions, OperatorRequest, Request, Startup, Timing, WriteContext,
};
use crate::sim::{FileId, NodeId, OperationId, ServerId, Span, Time};

/// An input to a protocol.
#[derive(Clone, Debug)]
pub enum Input<'a> {
    /// A message with data has arrived, and will be processed later.
    Arrival {
        /// The sender.
        from: ServerId,
        /// The message.
        message: &'a PeerMessage,
    },
    /// A message from another member.
    Message {
        /// The sender.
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
    /// A timer fired.
    Timer(ProtocolTimer),
    /// An operator has changed the policy, and the server can now act on it.
    PolicyChanged,
    /// Records have reached the disk.
    Synced,
    /// The new members of an unmanaged group, after servers were added or removed.
    Members(&'a [ServerId]),
    /// The coordinator confirmed the heartbeat sent at this local time.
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
    /// A client's request with an ack level of its own.
    ClientWith {
        /// The client.
        from: NodeId,
        /// The operation.
        operation: OperationId,
        /// What is asked for.
        request: Request,
        /// What the client knew, if it sends that.
        context: Option<WriteContext>,
        /// The options.
        options: OperationOptions,
    },
    /// The connection to this server has closed, because its process has crashed.
    Disconnected(ServerId),
    /// The name of the file that the next request is for.
    FileName(FileId, &'a str),
    /// The group gets no ticks until it wakes.
    Quiet,
    /// The ticks resume.
    Wake,
}

/// What a protocol asks of the world.
#[derive(Clone, Debug)]
pub enum InstanceEffect {
    /// To send a message to another member.
    Send {
        /// The recipient.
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
    /// To send a report to one node of the coordinator, or to all of them.
    Report {
        /// The node.
        to: Option<NodeId>,
        /// The report.
        report: MemberReport,
    },
    /// To sync a record of this size.
    Written {
        /// The bytes that it takes on the disk.
        size_bytes: u64,
    },
    /// To set a timer.
    SetTimer {
        /// How long from now, by the server's own clock.
        after: Span,
        /// What it is for.
        timer: ProtocolTimer,
    },
    /// To report an event that is common to all protocols.
    Note(Note),
    /// To report an event that is specific to this protocol.
    Fact(ProtocolFact),
}
