//! The progress of one update: the primary receives it, sends it to the replicas, and collects their acks.

use super::view::{MessageView, OperationView, OutcomeView, Role, ServerStatus, ServerView, View, WaitingView};
use crate::event::{MessageKind, OperationKind};
use crate::replication::Acks;
use crate::sim::{FileId, NodeId, ServerId};

/// A step of an update.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RippleStep {
    /// It is in flight to the primary, or queued there.
    Asked,
    /// The primary has it and sends it to the replicas.
    Spreads,
    /// Replicas are acknowledging it.
    Acks,
    /// It has the acks that it needs, so the next update can start.
    Done,
}

/// The update in progress, or else the last one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ripple {
    /// The primary.
    pub primary: ServerId,
    /// The replicas, each with whether the primary has its ack for this update.
    pub replicas: Vec<(ServerId, bool)>,
    /// In a chain, the tail, whose ack is enough.
    pub last: Option<ServerId>,
    /// The name of the file, if there has been an update.
    pub file: Option<String>,
    /// How far it has come, if there has been one.
    pub step: Option<RippleStep>,
    /// How many changes are pending.
    pub under_way: usize,
    /// How many replicas must acknowledge it.
    pub acks: Acks,
}

impl View {
    /// The oldest pending update, or else the last one. `None` if the group has no running primary, or no replica.
    #[must_use]
    pub fn ripple(&self) -> Option<Ripple> {
        let primary = self.coordinator.primary.filter(|_| !self.coordinator.electing)?;
        let leads = |id: ServerId| {
            let found = self.servers.iter().find(|server| server.id == id);
            found.is_some_and(|server| server.status == ServerStatus::Up && server.role == Role::Primary)
        };
        let follows: Vec<ServerId> =
            self.servers.iter().filter(|server| server.role == Role::Replica).map(|server| server.id).collect();
        if !leads(primary) || follows.is_empty() {
            return None;
        }
        let is_change = |one: &&OperationView| one.kind == OperationKind::Write || one.kind == OperationKind::Delete;
        let pending = |one: &&OperationView| one.outcome == OutcomeView::Pending;
        let changes = || self.operations.iter().filter(is_change);
        let of = changes().find(pending).or_else(|| changes().next_back());
        let step = of.map(|of| self.step_of(of, primary));
        let has_acked = |server: ServerId| match step {
            None | Some(RippleStep::Asked) => false,
            Some(RippleStep::Done) => true,
            Some(RippleStep::Spreads | RippleStep::Acks) => {
                !self.waiting_at(primary).is_some_and(|waiting| waiting.missing.contains(&server))
            }
        };
        let ends = |server: &&ServerView| server.station.is_some_and(|station| station.next.is_none());
        Some(Ripple {
            primary,
            last: self.servers.iter().filter(|server| server.role == Role::Replica).find(ends).map(|server| server.id),
            replicas: follows.into_iter().map(|server| (server, has_acked(server))).collect(),
            file: of.map(|of| of.name.to_string()),
            step,
            under_way: changes().filter(pending).count(),
            acks: self.policy.promises().acks.by,
        })
    }

    fn waiting_at(&self, primary: ServerId) -> Option<&WaitingView> {
        self.servers.iter().find(|server| server.id == primary)?.waiting.as_ref()
    }

    fn step_of(&self, of: &OperationView, primary: ServerId) -> RippleStep {
        let client = NodeId::Client(of.client);
        if of.outcome != OutcomeView::Pending {
            return RippleStep::Done;
        }
        let is_answer = |message: &MessageView| {
            message.kind == MessageKind::Answer && message.from == NodeId::Server(primary) && message.to == client
        };
        if self.messages.iter().any(is_answer) {
            return RippleStep::Done;
        }
        let Some(waiting) = self.waiting_at(primary) else { return RippleStep::Asked };
        let asks = self.is_in_flight(MessageKind::Request, of.file, Some(client), primary);
        let waits_its_turn = waiting.queued > 0 && waiting.next_file.as_deref() == Some(&*of.name);
        let acks = waiting.acks > 0 || self.is_in_flight(MessageKind::Ack, of.file, None, primary);
        match (asks || waits_its_turn, acks) {
            (true, _) => RippleStep::Asked,
            (false, true) => RippleStep::Acks,
            (false, false) => RippleStep::Spreads,
        }
    }

    /// Whether a message of this kind about this file is in flight to a server, from `from` or else from any node.
    fn is_in_flight(&self, kind: MessageKind, file: FileId, from: Option<NodeId>, to: ServerId) -> bool {
        self.messages.iter().any(|message| {
            message.kind == kind
                && message.to == NodeId::Server(to)
                // An ack names only the newest update that it covers.
                && (kind == MessageKind::Ack || message.file.is_none_or(|of| of == file))
                && from.is_none_or(|from| message.from == from)
                && !message.doomed
        })
    }
}
