//! Where single writes are: on which servers, in which messages, and under which version vectors.

use crate::replication::{Copy, MessageKind, Packet, VersionedCopy};
use crate::sim::{FileId, MessageId, OperationId, ServerId};
use crate::world::engine::World;

#[doc(hidden)]
impl World {
    /// Whether a server's copy of a file, in memory or on disk, is the intact result of this write. A shard is not.
    #[must_use]
    pub fn holds_write(&self, server: ServerId, file: FileId, write: OperationId) -> bool {
        let group = self.cluster.catalogue.group(file).filter(|group| !self.cluster.description(*group).splits_files());
        // A log keeps the write when its server appends the next one.
        let logged = self.requests.history().frontier(file).iter().find(|revision| revision.write.operation == write);
        let has_log = group.is_some_and(|group| self.cluster.catalogue.has_single_log(group));
        let follows = |copy: &Copy| {
            has_log
                && logged.is_some_and(|logged| self.requests.history().descends_from(file, copy.revision(), *logged))
        };
        let is_it = |copy: &Copy| (copy.write.operation == write || follows(copy)) && !copy.is_corrupt();
        group.and_then(|group| self.cluster.servers.instance(server, group)).is_some_and(|instance| {
            instance.held_on_disk(file).all().iter().any(is_it)
                || instance.copies().and_then(|copies| copies.get(file)).is_some_and(is_it)
        })
    }

    /// Whether a message in flight carries several updates, of any files.
    #[must_use]
    pub fn is_batch(&self, message: MessageId) -> bool {
        let cargo =
            self.cluster.network.flights().find(|flight| flight.id == message).map(|flight| flight.message.cargo);
        cargo.is_some_and(|cargo| cargo.kind == MessageKind::Update && cargo.count > 1)
    }

    /// The operation that a message asks for, or the writes that it carries to another server.
    #[must_use]
    pub fn operations_in(&self, message: MessageId) -> Vec<OperationId> {
        let envelope = self.cluster.network.flights().find(|flight| flight.id == message).map(|flight| &flight.message);
        match envelope.map(|envelope| (&envelope.packet, envelope.cargo.file)) {
            Some((Packet::Client(message), _)) => {
                message.request().map_or_else(Vec::new, |(operation, ..)| vec![operation])
            }
            Some((Packet::Peer(message), Some(file))) => {
                message.carried(file).iter().map(|(_, copy)| copy.write.operation).collect()
            }
            _ => Vec::new(),
        }
    }

    /// What a write adds to a counter that is a CRDT, also if it gives a whole value.
    #[must_use]
    pub fn increment_of(&self, file: FileId, write: OperationId) -> Option<i64> {
        self.cluster
            .servers
            .instances_of(self.cluster.catalogue.group(file)?)
            .find_map(|(_, instance)| instance.increment_of(write))
    }

    /// A running server's values of a file, if version vectors decide which of them to keep.
    #[must_use]
    pub fn version_vectors(&self, server: ServerId, file: FileId) -> Vec<VersionedCopy> {
        let instance =
            self.cluster.catalogue.group(file).and_then(|group| self.cluster.servers.instance(server, group));
        instance.map(|instance| instance.version_vectors(file)).unwrap_or_default()
    }
}
