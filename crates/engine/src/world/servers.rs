//! All servers of a world, up or down.

use std::collections::BTreeMap;

use super::server::Server;
use crate::replication::{Instance, InstanceEffect, Policy};
use crate::sim::{GroupId, SERVERS_LIMIT, ServerId};

/// The servers, in the order of their ids.
#[derive(Clone, Debug)]
pub(super) struct Servers {
    all: BTreeMap<ServerId, Server>,
    /// The id of the next one: none is given twice.
    next: ServerId,
    /// The bytes that all of them have written to their disks, those that are gone too.
    written_bytes: u64,
    /// Empty between two inputs; kept so that not every input needs new memory.
    effects: Vec<InstanceEffect>,
}

impl Servers {
    /// There is none yet.
    pub fn new() -> Self {
        Self { all: BTreeMap::new(), next: ServerId(1), written_bytes: 0, effects: Vec::new() }
    }

    /// The id that the next server will have; none if there can't be any more.
    pub fn next_id(&self) -> Option<ServerId> {
        (self.all.len() < SERVERS_LIMIT && self.next.0 < u16::MAX).then_some(self.next)
    }

    pub fn add(&mut self, id: ServerId, server: Server) {
        self.next = ServerId(id.0 + 1);
        self.all.insert(id, server);
    }

    /// Takes a server out; says whether it was there.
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

    /// A server's part in a group.
    pub fn instance(&self, id: ServerId, group: GroupId) -> Option<&Instance> {
        self.get(id)?.instance(group)
    }

    /// The servers that have a part in a group, with it.
    pub fn instances_of(&self, group: GroupId) -> impl Iterator<Item = (ServerId, &Instance)> {
        self.iter().filter_map(move |(id, server)| Some((id, server.instance(group)?)))
    }

    /// Lets a server work, if there is such a one; returns what its protocols ask for, a list that is to be given back.
    pub fn let_work(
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

    /// Takes back the memory of a list whose effects were all carried out.
    pub fn give_back(&mut self, effects: Vec<InstanceEffect>) {
        self.effects = effects;
    }

    /// A server's part in a group has written a record.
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

    /// The policy is another one from now on.
    pub fn set_policy(&mut self, policy: &Policy) {
        for server in self.all.values_mut() {
            server.set_policy(policy);
        }
    }
}
