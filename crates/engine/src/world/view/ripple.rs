//! The progress of one update: the primary receives it, sends it to the replicas, and collects their acks.

use super::types::{MessageView, OperationView, OutcomeView, Role, ServerView, View, WaitingView};
use crate::event::{MAIN_GROUP, MessageKind, OperationKind};
use crate::replication::{AckWhen, Acks, majority};
use crate::sim::{FileId, NodeId, ServerId};
use crate::world::status::ServerStatus;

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
        let copies = self.servers.iter().flat_map(|server| &server.copies);
        let of_other_groups: Vec<FileId> =
            copies.filter(|copy| copy.group != MAIN_GROUP).map(|copy| copy.file).collect();
        let is_change = |one: &&OperationView| {
            matches!(one.kind, OperationKind::Write | OperationKind::Delete) && !of_other_groups.contains(&one.file)
        };
        let pending = |one: &&OperationView| one.outcome == OutcomeView::Pending;
        let changes = || self.operations.iter().filter(is_change);
        let of = changes().find(pending).or_else(|| changes().next_back());
        let step = of.map(|of| self.step_of(of, primary));
        let acked = of.zip(step).map(|(of, step)| self.acked(of, step, primary, &follows)).unwrap_or_default();
        let is_elected = self.policy.description().has_elections();
        let ends = |server: &&ServerView| server.station.is_some_and(|station| station.next.is_none());
        Some(Ripple {
            primary,
            last: self.servers.iter().filter(|server| server.role == Role::Replica).find(ends).map(|server| server.id),
            replicas: follows.into_iter().map(|server| (server, acked.contains(&server))).collect(),
            file: of.map(|of| of.name.to_string()),
            step,
            under_way: changes().filter(pending).count(),
            acks: if is_elected {
                Acks::Count(majority(self.coordinator.in_sync.len()) - 1)
            } else {
                self.policy.promises().acks.by
            },
        })
    }

    /// The replicas whose ack of an update has reached the primary.
    fn acked(&self, of: &OperationView, step: RippleStep, primary: ServerId, replicas: &[ServerId]) -> Vec<ServerId> {
        if step == RippleStep::Asked || matches!(of.outcome, OutcomeView::Refused(_)) {
            return Vec::new();
        }
        let mut acked = replicas.to_vec();
        let is_unanswered = step != RippleStep::Done || of.outcome == OutcomeView::Unknown;
        if let Some(waiting) = self.waiting_at(primary).filter(|_| is_unanswered) {
            acked.retain(|server| !waiting.missing.contains(server));
            // Otherwise some are not missing only because the primary doesn't wait for them.
            if acked.len() == waiting.acks {
                return acked;
            }
        }
        let server = |id: ServerId| self.servers.iter().find(|server| server.id == id);
        acked.retain(|replica| {
            server(*replica).zip(server(primary)).is_some_and(|(replica, primary)| {
                self.has_sent_ack(replica, primary, of, is_unanswered) && self.has_ack_arrived(replica, primary, of)
            })
        });
        acked
    }

    /// Whether a replica has taken an update as far as an ack requires.
    fn has_sent_ack(
        &self,
        replica: &ServerView,
        primary: &ServerView,
        of: &OperationView,
        is_unanswered: bool,
    ) -> bool {
        let has_later_update = !is_unanswered && primary.waiting.is_some();
        let index = primary.last_index.saturating_sub(u64::from(has_later_update));
        let is_syncing = replica.last_index == index
            && matches!(self.policy.promises().acks.when, AckWhen::OnDisk | AckWhen::Applied)
            && replica.copies.iter().any(|copy| copy.file == of.file && !copy.on_disk);
        replica.epoch == primary.epoch && replica.last_index >= index && !is_syncing
    }

    /// Whether an ack that a replica has sent is with the primary. Over a broken link, only an answer that needed it shows that.
    fn has_ack_arrived(&self, replica: &ServerView, primary: &ServerView, of: &OperationView) -> bool {
        let ends = [NodeId::Server(replica.id), NodeId::Server(primary.id)];
        // In a chain, an ack travels through the other servers.
        let is_on_the_way = |from: NodeId| from == ends[0] || replica.station.is_some();
        if self.messages.iter().any(|message| message.kind == MessageKind::Ack && is_on_the_way(message.from)) {
            return false;
        }
        let was_needed = self.policy.promises().acks.by == Acks::All
            && self.policy.description().has_appointed_leader()
            && matches!(of.outcome, OutcomeView::Ok { .. });
        let link = self.links.iter().find(|link| ends.contains(&link.first) && ends.contains(&link.second));
        link.is_some_and(|link| match link.cut_since {
            Some(since) => was_needed && of.ended.is_some_and(|ended| ended <= since),
            None => was_needed || link.quality.loss_per_mille == 0,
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
