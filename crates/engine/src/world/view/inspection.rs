//! Queries for tools that examine a world: which servers clients can ask, how far repair has come, and what was
//! acknowledged.

use std::collections::BTreeMap;

use crate::client::Client;
use crate::replication::{GroupPlacement, ProtocolKind, Version};
use crate::sim::{ClientId, Content, FileId, GroupId, NodeId, OperationId, ServerId};
use crate::world::engine::World;

impl World {
    /// Stops all clients: their workloads end, and late answers are ignored. Nothing more is acknowledged for the
    /// operations that were pending, and a running restore stops.
    pub fn silence_clients(&mut self) {
        self.cluster.clients.silence();
        self.requests.forget_open();
        self.backups.abandon_restore();
    }

    /// The group that a file lives in, if there is such a file.
    #[must_use]
    pub fn group_of(&self, file: FileId) -> Option<GroupId> {
        self.cluster.catalogue.group(file)
    }

    /// The group that a file or a service of this name lives in, if there is one.
    #[must_use]
    pub fn group_named(&self, name: &str) -> Option<GroupId> {
        self.cluster.catalogue.group(self.cluster.catalogue.find(name)?)
    }

    /// All clients, in the order of their ids.
    pub fn clients(&self) -> impl Iterator<Item = ClientId> + '_ {
        self.cluster.clients.iter().map(Client::id)
    }

    /// The groups for which a client knows a server to ask, each with its presumed primary. A client always knows the
    /// unmanaged groups.
    #[must_use]
    pub fn groups_known_to(&self, client: ClientId) -> BTreeMap<GroupId, Option<ServerId>> {
        let Some(client) = self.cluster.clients.get(client) else { return BTreeMap::new() };
        let learned = |group: GroupId| {
            if self.cluster.catalogue.protocol(group).is_some_and(ProtocolKind::is_managed) {
                return client.knows_of(group).then(|| (group, client.taken_for_primary(group)));
            }
            Some((group, self.cluster.answering(group, false).first().copied()))
        };
        self.cluster.groups().into_iter().filter_map(learned).collect()
    }

    /// How many link directions to or from a node are cut.
    #[must_use]
    pub fn cuts_of(&self, node: NodeId) -> usize {
        self.cluster.network.cuts().filter(|(from, to)| *from == node || *to == node).count()
    }

    /// The contents of a write that is pending or ended recently.
    #[must_use]
    pub fn written_content(&self, write: OperationId) -> Option<&Content> {
        self.requests.operations().get(write)?.content.as_ref()
    }

    /// Whether any file is placed by the ring or is adjustable, so that its copies can be recreated elsewhere.
    #[must_use]
    pub fn has_ring_files(&self) -> bool {
        self.cluster
            .catalogue
            .groups()
            .any(|(_, spec)| matches!(spec.placement, GroupPlacement::Ring { .. } | GroupPlacement::Adjustable(_)))
    }

    /// The acknowledged versions of a file that were lost and then replaced by other acknowledged writes.
    #[must_use]
    pub fn lost_versions(&self, file: FileId) -> &[Version] {
        self.requests.history().overwritten_by_loss(file)
    }

    /// All servers that are a part of the cluster, up or down, in the order of their ids.
    pub fn servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.cluster.servers.ids()
    }
}
