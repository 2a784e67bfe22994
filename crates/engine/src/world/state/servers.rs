//! All servers of a world, up or down.

use litemap::LiteMap;

use super::server::Server;
use crate::replication::{Instance, InstanceEffect, Policy};
use crate::sim::{GroupId, SERVERS_LIMIT, ServerId};

/// The servers, in the order of their ids.
#[derive(Clone, Debug)]
pub(crate) struct Servers {
    all: LiteMap<ServerId, Server>,
    /// IDs are never reused.
    next: ServerId,
    /// The total bytes written to all disks, including those of removed servers.
    written_bytes: u64,
    /// A reusable buffer, empty between inputs.
    effects: Vec<InstanceEffect>,
}

impl Servers {
    pub fn new() -> Self {
        Self { all: LiteMap::new(), next: ServerId(1), written_bytes: 0, effects: Vec::new() }
    }

    /// The next server's ID, unless the limit is reached.
    pub fn next_id(&self) -> Option<ServerId> {
        (self.all.len() < SERVERS_LIMIT && self.next.0 < u16::MAX).then_some(self.next)
    }

    pub fn add(&mut self, id: ServerId, server: Server) {
        self.next = ServerId(id.0 + 1);
        self.all.insert(id, server);
    }

    /// Removes a server. Returns whether it existed.
    pub fn remove(&mut self, id: ServerId) -> bool {
        self.all.remove(&id).is_some()
    }

    pub fn get(&self, id: ServerId) -> Option<&Server> {
        self.all.get(&id)
    }

    pub fn get_mut(&mut self, id: ServerId) -> Option<&mut Server> {
        self.all.get_mut(&id)
    }

    pub fn count(&self) -> usize {
        self.all.len()
    }

    pub fn ids(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.all.keys().copied()
    }

    pub fn iter(&self) -> impl Iterator<Item = (ServerId, &Server)> {
        self.all.iter().map(|(id, server)| (*id, server))
    }

    pub fn is_up(&self, id: ServerId) -> bool {
        self.get(id).is_some_and(Server::is_up)
    }

    /// A server's protocol instance for a group.
    pub fn instance(&self, id: ServerId, group: GroupId) -> Option<&Instance> {
        self.get(id)?.instance(group)
    }

    /// A group's instances, each with its server.
    pub fn instances_of(&self, group: GroupId) -> impl Iterator<Item = (ServerId, &Instance)> {
        self.iter().filter_map(move |(id, server)| Some((id, server.instance(group)?)))
    }

    /// Gives a server an input, if the server exists. Returns its protocols' effects, in a buffer to pass to `recycle`.
    pub fn step(
        &mut self,
        id: ServerId,
        input: impl FnOnce(&mut Server, &mut Vec<InstanceEffect>),
    ) -> Vec<InstanceEffect> {
        let mut effects = core::mem::take(&mut self.effects);
        if let Some(server) = self.all.get_mut(&id) {
            input(server, &mut effects);
        }
        effects
    }

    /// Takes back the emptied buffer.
    pub fn recycle(&mut self, effects: Vec<InstanceEffect>) {
        self.effects = effects;
    }

    /// A group's instance has written a record.
    pub fn on_written(&mut self, id: ServerId, group: GroupId, size_bytes: u64) {
        self.written_bytes += size_bytes;
        if let Some(server) = self.all.get_mut(&id) {
            server.on_written(group, size_bytes);
        }
    }

    /// The bytes that were written to all disks until now.
    pub fn written_bytes(&self) -> u64 {
        self.written_bytes
    }

    /// The bytes of files on all disks.
    pub fn used_bytes(&self) -> u64 {
        self.all.values().map(Server::used_bytes).sum()
    }

    pub fn set_policy(&mut self, policy: &Policy) {
        for (_, server) in &mut self.all {
            server.set_policy(policy);
        }
    }
}
