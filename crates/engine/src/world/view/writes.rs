//! Where single writes are: on which servers, in which messages, and under which version vectors.

use super::Viewer;
use crate::replication::{Copy, MessageKind, Packet, VersionedCopy};
use crate::sim::{FileId, MessageId, OperationId, ServerId};

impl Viewer<'_> {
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
                || instance.files().and_then(|copies| copies.get(&file)).is_some_and(is_it)
        })
    }

    pub fn is_batch(&self, message: MessageId) -> bool {
        let cargo =
            self.cluster.network.flights().find(|flight| flight.id == message).map(|flight| flight.message.cargo);
        cargo.is_some_and(|cargo| cargo.kind == MessageKind::Update && cargo.count > 1)
    }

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

    pub fn version_vectors(&self, server: ServerId, file: FileId) -> Vec<VersionedCopy> {
        let instance =
            self.cluster.catalogue.group(file).and_then(|group| self.cluster.servers.instance(server, group));
        instance.map_or_default(|instance| instance.version_vectors(file))
    }
}
