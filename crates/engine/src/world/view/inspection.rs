//! Queries for tools that examine a world: which servers clients can ask, how far repair has come, and what was
//! acknowledged.

use std::collections::BTreeMap;

use crate::check::{Acknowledged, Oracle as _};
use crate::client::Client;
use crate::replication::{GroupPlacement, ProtocolKind, Version};
use crate::sim::{ClientId, Content, FileId, GroupId, NodeId, OperationId, ServerId};
use crate::world::engine::World;

impl World {
    /// Stops all clients: their workloads end, and late answers are ignored. Nothing more is acknowledged for the
    /// operations that were pending, and a running restore stops.
    pub fn silence_clients(&mut self) {
        self.clients.silence();
        self.operations.forget_open();
        self.backups.restore = None;
    }

    /// The group that a file lives in, if there is such a file.
    #[must_use]
    pub fn group_of(&self, file: FileId) -> Option<GroupId> {
        self.catalogue.group(file)
    }

    /// The group that a file or a service of this name lives in, if there is one.
    #[must_use]
    pub fn group_named(&self, name: &str) -> Option<GroupId> {
        self.catalogue.group(self.catalogue.find(name)?)
    }

    /// The servers that may answer a group's requests, up or down: the primary, or all in-sync servers if any member
    /// will do. For an unmanaged group without a leader, its members.
    #[must_use]
    pub fn answering(&self, group: GroupId, any_member: bool) -> Vec<ServerId> {
        let Some(kind) = self.catalogue.protocol(group) else { return Vec::new() };
        let Some(status) = self.group_status(group) else { return self.catalogue.members(group).to_vec() };
        if any_member || kind.all_answer() { status.members } else { status.leader.into_iter().collect() }
    }

    /// The servers of a group with a fixed placement.
    #[must_use]
    pub fn fixed_servers(&self, group: GroupId) -> Option<&[ServerId]> {
        match &self.catalogue.spec(group)?.placement {
            GroupPlacement::Fixed(servers) => Some(servers),
            GroupPlacement::Everyone | GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_) => None,
        }
    }

    /// All clients, in the order of their ids.
    pub fn clients(&self) -> impl Iterator<Item = ClientId> + '_ {
        self.clients.iter().map(Client::id)
    }

    /// The groups for which a client knows a server to ask, each with its presumed primary. A client always knows the
    /// unmanaged groups.
    #[must_use]
    pub fn groups_known_to(&self, client: ClientId) -> BTreeMap<GroupId, Option<ServerId>> {
        let Some(client) = self.clients.get(client) else { return BTreeMap::new() };
        let learned = |group: GroupId| {
            if self.catalogue.protocol(group).is_some_and(ProtocolKind::is_managed) {
                return client.knows_of(group).then(|| (group, client.taken_for_primary(group)));
            }
            Some((group, self.answering(group, false).first().copied()))
        };
        self.groups().into_iter().filter_map(learned).collect()
    }

    /// How many link directions to or from a node are cut.
    #[must_use]
    pub fn cuts_of(&self, node: NodeId) -> usize {
        self.network.cuts().filter(|(from, to)| *from == node || *to == node).count()
    }

    /// The contents of a write that is pending or ended recently.
    #[must_use]
    pub fn written_content(&self, write: OperationId) -> Option<&Content> {
        self.operations.get(write)?.content.as_ref()
    }

    /// Whether the link between two nodes is cut in at least one direction.
    #[must_use]
    pub fn is_cut(&self, first: NodeId, second: NodeId) -> bool {
        self.network.is_cut(first, second) || self.network.is_cut(second, first)
    }

    /// Whether a client can reach a running coordinator node.
    #[must_use]
    pub fn reaches_coordinator(&self, client: ClientId) -> bool {
        self.coordinators.running().any(|node| !self.is_cut(NodeId::Client(client), NodeId::Coordinator(node)))
    }

    /// Whether a server is being brought up to date in some group, as far as the coordinator knows.
    #[must_use]
    pub fn is_repairing(&self) -> bool {
        let has_learner = |group: GroupId| {
            let status = self.elected_status(group);
            status.leader.is_some() && status.joining.iter().any(|server| self.servers.is_up(*server))
        };
        self.catalogue.electing_groups().into_iter().any(has_learner)
            || self.coordinators.best_informed().is_some_and(|node| {
                node.groups().any(|(_, membership)| {
                    !membership.joining.is_empty()
                        && !self.settings.policy.control.is_in_sync_set_full(membership.in_sync.len())
                })
            })
    }

    /// Whether the coordinator could promote a server, but waits for a replica that may have more acknowledged writes.
    #[must_use]
    pub fn is_failover_deferred(&self) -> bool {
        self.coordinators
            .running()
            .filter_map(|node| self.coordinators.get(node))
            .any(crate::replication::Coordinator::defers_failover)
    }

    /// Whether a majority of the coordinator's nodes is running, which it needs for any decision.
    #[must_use]
    pub fn has_coordinator_majority(&self) -> bool {
        self.coordinators.have_majority()
    }

    /// Whether the group's failover is waiting for an operator, as far as the coordinator knows.
    #[must_use]
    pub fn waits_for_operator(&self, group: GroupId) -> bool {
        self.coordinators.best_informed().is_some_and(|node| node.waits_for_operator(group))
    }

    /// Whether the group is electing a primary or a leader.
    #[must_use]
    pub fn is_electing(&self, group: GroupId) -> bool {
        if self.elects_leader(group) {
            return self.elected_status(group).leader.is_none();
        }
        self.coordinators.best_informed().is_some_and(|node| node.is_electing(group))
    }

    /// Whether any file is placed by the ring or is adjustable, so that its copies can be recreated elsewhere.
    #[must_use]
    pub fn has_ring_files(&self) -> bool {
        self.catalogue
            .groups()
            .any(|(_, spec)| matches!(spec.placement, GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_)))
    }

    /// The last acknowledged write of a file, if any.
    #[must_use]
    pub fn acknowledged(&self, file: FileId) -> Option<Acknowledged> {
        self.history.last_acknowledged(file)
    }

    /// The acknowledged versions of a file that were lost and then replaced by other acknowledged writes.
    #[must_use]
    pub fn lost_versions(&self, file: FileId) -> &[Version] {
        self.history.overwritten_by_loss(file)
    }

    /// All servers that are a part of the cluster, up or down, in the order of their ids.
    pub fn servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.servers.ids()
    }
}
