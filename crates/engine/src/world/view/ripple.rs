//! The progress of one update: the primary receives it, sends it to the replicas, and collects their acks.

use std::collections::BTreeMap;

use super::types::{
    CopyView, GroupRoleView, MessageView, OperationView, OutcomeView, Role, ServerView, View, WaitingView,
};
use crate::event::{MAIN_GROUP, MessageKind, OperationKind};
use crate::replication::{AckWhen, Acks, majority};
use crate::sim::{FileId, GroupId, NodeId, ServerId};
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
    /// How far it has come, if there has been one and the view shows that.
    pub step: Option<RippleStep>,
    /// How many changes are pending.
    pub under_way: usize,
    /// How many replicas must acknowledge it.
    pub acks: Acks,
}

impl ServerView {
    fn role_in(&self, group: GroupId) -> Option<&GroupRoleView> {
        self.groups.iter().find(|role| role.group == group && self.role != Role::Down)
    }

    fn copy_of(&self, file: FileId) -> Option<&CopyView> {
        self.copies.iter().find(|copy| copy.file == file)
    }

    /// How many updates it has taken. A view has a log index only for the main group, so elsewhere versions are counted.
    fn progress(&self, group: GroupId, file: FileId) -> u64 {
        if group == MAIN_GROUP { self.last_index } else { self.copy_of(file).map_or(0, |copy| copy.version.0) }
    }
}

/// A write or a deletion, and the group that replicates it.
#[derive(Clone, Copy)]
struct Update<'a> {
    operation: &'a OperationView,
    group: GroupId,
}

impl View {
    /// The oldest pending update of a replicated file, or else the last one. `None` if its group has no running primary,
    /// or no replica.
    #[must_use]
    pub fn ripple(&self) -> Option<Ripple> {
        let updates = self.replicated_updates();
        let pending = || updates.iter().filter(|update| update.operation.outcome == OutcomeView::Pending);
        let update = pending().next().or(updates.last()).copied();
        let group = update.map_or(MAIN_GROUP, |update| update.group);
        let decided = self.coordinator.groups.iter().find(|one| one.id == group)?;
        let has_role = |server: &ServerView, role: Role| server.role_in(group).is_some_and(|own| own.role == role);
        let primary = self.servers.iter().find(|server| Some(server.id) == decided.primary)?;
        let replicas = || self.servers.iter().filter(|server| has_role(server, Role::Replica));
        let follows: Vec<ServerId> = replicas().map(|server| server.id).collect();
        if primary.status != ServerStatus::Up || !has_role(primary, Role::Primary) || follows.is_empty() {
            return None;
        }
        // A view shows what a server waits for in only one of its groups.
        let is_ambiguous = pending().any(|other| {
            other.group != group && primary.role_in(other.group).is_some_and(|own| own.role == Role::Primary)
        });
        let step = if is_ambiguous { None } else { update.map(|update| self.step_of(update.operation, primary.id)) };
        let acked = update.zip(step).map(|(update, step)| self.acked(update, step, primary.id, &follows));
        let acked = acked.unwrap_or_default();
        let is_tail = |server: &&ServerView| {
            server.role_in(group).and_then(|own| own.station).is_some_and(|station| station.next.is_none())
        };
        Some(Ripple {
            primary: primary.id,
            last: replicas().find(is_tail).map(|server| server.id),
            replicas: follows.into_iter().map(|server| (server, acked.contains(&server))).collect(),
            file: update.map(|update| update.operation.name.to_string()),
            step,
            under_way: pending().count(),
            acks: if self.policy.description().has_elections() {
                Acks::Count(majority(decided.in_sync.len()) - 1)
            } else {
                self.policy.promises().acks.by
            },
        })
    }

    /// The recent updates that go to replicas, oldest first.
    fn replicated_updates(&self) -> Vec<Update<'_>> {
        let mut groups: BTreeMap<FileId, GroupId> = BTreeMap::new();
        for copy in self.servers.iter().flat_map(|server| &server.copies) {
            groups.insert(copy.file, copy.group);
        }
        let has_role = |group: GroupId, server: &ServerView| server.role_in(group).is_some();
        let is_replicated = |group: GroupId| {
            group == MAIN_GROUP || self.servers.iter().filter(|server| has_role(group, server)).nth(1).is_some()
        };
        // A file without a copy is taken to be in the main group, unless replicated files have other groups.
        let has_other_groups = groups
            .values()
            .any(|group| *group != MAIN_GROUP && self.servers.iter().any(|server| has_role(*group, server)));
        let usual = (!has_other_groups).then_some(MAIN_GROUP);
        let changes =
            self.operations.iter().filter(|one| matches!(one.kind, OperationKind::Write | OperationKind::Delete));
        changes
            .filter_map(|operation| Some(Update { operation, group: groups.get(&operation.file).copied().or(usual)? }))
            .filter(|update| is_replicated(update.group))
            .collect()
    }

    /// The replicas whose ack of an update has reached the primary.
    fn acked(&self, update: Update<'_>, step: RippleStep, primary: ServerId, replicas: &[ServerId]) -> Vec<ServerId> {
        let of = update.operation;
        if step == RippleStep::Asked || matches!(of.outcome, OutcomeView::Refused(_)) {
            return Vec::new();
        }
        let mut acked = replicas.to_vec();
        let is_unanswered = step != RippleStep::Done || of.outcome == OutcomeView::Unknown;
        if let Some(waiting) = self.waiting_at(primary)
            && is_unanswered
        {
            acked.retain(|server| !waiting.missing.contains(server));
            // Otherwise some are not missing only because the primary doesn't wait for them.
            if acked.len() == waiting.acks {
                return acked;
            }
        }
        let server = |id: ServerId| self.servers.iter().find(|server| server.id == id);
        acked.retain(|replica| {
            server(*replica).zip(server(primary)).is_some_and(|(replica, primary)| {
                self.has_sent_ack(replica, primary, update, is_unanswered)
                    && self.has_ack_arrived(replica, primary, update)
            })
        });
        acked
    }

    /// Whether a replica has taken an update as far as an ack requires.
    fn has_sent_ack(
        &self,
        replica: &ServerView,
        primary: &ServerView,
        Update { operation: of, group }: Update<'_>,
        is_unanswered: bool,
    ) -> bool {
        let has_later_update = !is_unanswered && primary.waiting.is_some();
        let index = match of.outcome {
            OutcomeView::Ok { version: Some(version), .. } if group != MAIN_GROUP => version.0,
            _ => primary.progress(group, of.file).saturating_sub(u64::from(has_later_update)),
        };
        let reached = replica.progress(group, of.file);
        let epoch = |server: &ServerView| server.role_in(group).map(|own| own.epoch);
        let is_syncing = reached == index
            && matches!(self.policy.promises().acks.when, AckWhen::OnDisk | AckWhen::Applied)
            && replica.copies.iter().any(|copy| copy.file == of.file && !copy.on_disk);
        epoch(replica) == epoch(primary) && reached >= index && !is_syncing
    }

    /// Whether an ack that a replica has sent is with the primary. Over a broken link, only an answer that needed it shows that.
    fn has_ack_arrived(&self, replica: &ServerView, primary: &ServerView, update: Update<'_>) -> bool {
        let of = update.operation;
        let is_chain = replica.role_in(update.group).is_some_and(|own| own.station.is_some());
        let ends = [NodeId::Server(replica.id), NodeId::Server(primary.id)];
        // In a chain, an ack travels through the other servers.
        let is_on_the_way = |from: NodeId| from == ends[0] || is_chain;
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
