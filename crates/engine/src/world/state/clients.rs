//! The clients of a world, each with its background workload.

use std::collections::BTreeSet;

use litemap::LiteMap;

use crate::client::{Client, ClientEffect, Generator, Planned, Workload};
use crate::replication::Incarnation;
use crate::sim::{ClientId, GroupId, ServerId, Span, Streams, Time, ZoneId};

/// A client and its workload, once started.
#[derive(Clone, Debug)]
struct ClientEntry {
    client: Client,
    workload: Option<Generator>,
}

/// The client with which the instances of services on one server read their files.
#[derive(Clone, Debug)]
struct Reader {
    client: Client,
    incarnation: Incarnation,
}

/// All clients, in the order of their ids.
#[derive(Clone, Debug, Default)]
pub(crate) struct Clients {
    all: LiteMap<ClientId, ClientEntry>,
    readers: LiteMap<ServerId, Reader>,
    /// A reusable buffer, empty between inputs.
    effects: Vec<ClientEffect>,
}

impl Clients {
    pub fn add(&mut self, client: Client) {
        self.all.insert(client.id(), ClientEntry { client, workload: None });
    }

    pub fn get(&self, id: ClientId) -> Option<&Client> {
        self.all.get(&id).map(|entry| &entry.client)
    }

    pub fn iter(&self) -> impl Iterator<Item = &Client> {
        self.all.values().map(|entry| &entry.client)
    }

    /// Gives a client an input, if the client exists. Returns its effects, in a buffer to pass to `recycle`.
    pub fn step(
        &mut self,
        id: ClientId,
        input: impl FnOnce(&mut Client, &mut Vec<ClientEffect>),
    ) -> Option<Vec<ClientEffect>> {
        let entry = self.all.get_mut(&id)?;
        let mut effects = core::mem::take(&mut self.effects);
        input(&mut entry.client, &mut effects);
        Some(effects)
    }

    pub fn reader(&self, server: ServerId) -> Option<&Client> {
        self.readers.get(&server).map(|reader| &reader.client)
    }

    /// The servers that have a reader, each in the incarnation in which it began.
    pub fn readers(&self) -> impl Iterator<Item = (ServerId, Incarnation)> + '_ {
        self.readers.iter().map(|(server, reader)| (*server, reader.incarnation))
    }

    /// Gives a server a reader with the timeouts of the first client.
    pub fn add_reader(&mut self, server: ServerId, zone: ZoneId, incarnation: Incarnation) {
        if let Some(first) = self.all.values().next() {
            self.readers.insert(server, Reader { client: first.client.on_server(server, zone), incarnation });
        }
    }

    pub fn remove_reader(&mut self, server: ServerId) {
        self.readers.remove(&server);
    }

    /// Like `step`, for a server's reader.
    pub fn step_reader(
        &mut self,
        server: ServerId,
        input: impl FnOnce(&mut Client, &mut Vec<ClientEffect>),
    ) -> Option<Vec<ClientEffect>> {
        let reader = self.readers.get_mut(&server)?;
        let mut effects = core::mem::take(&mut self.effects);
        input(&mut reader.client, &mut effects);
        Some(effects)
    }

    /// The clients and the readers.
    fn iter_mut(&mut self) -> impl Iterator<Item = &mut Client> {
        let readers = self.readers.iter_mut().map(|(_, reader)| &mut reader.client);
        self.all.iter_mut().map(|(_, entry)| &mut entry.client).chain(readers)
    }

    pub fn set_coordinators(&mut self, count: u8) {
        self.iter_mut().for_each(|client| client.set_coordinators(count));
    }

    pub fn set_route(&mut self, group: GroupId, queue_wait: Span) {
        self.all.iter_mut().for_each(|(_, entry)| entry.client.set_route(group, queue_wait));
    }

    pub fn set_balancer(&mut self, group: GroupId, server: Option<ServerId>) {
        self.all.iter_mut().for_each(|(_, entry)| entry.client.set_balancer(group, server));
    }

    /// Takes back the emptied buffer.
    pub fn recycle(&mut self, effects: Vec<ClientEffect>) {
        self.effects = effects;
    }

    /// Tells each client which servers are in its own zone, if it is in one.
    pub fn set_neighbours(&mut self, servers: &[(ServerId, ZoneId)]) {
        for client in self.iter_mut() {
            let zone = client.settings().zone;
            let near = servers.iter().filter(|(_, other)| zone == Some(*other));
            client.set_neighbours(near.map(|(server, _)| *server).collect::<BTreeSet<ServerId>>());
        }
    }

    /// Gives all clients the members of an unmanaged group.
    pub fn set_members(&mut self, group: GroupId, members: &[ServerId]) {
        for client in self.iter_mut() {
            client.set_members(group, members.to_vec());
        }
    }

    /// Like `set_members`, but each client keeps the leader that it knows, if that is still a member.
    pub fn change_members(&mut self, group: GroupId, members: &[ServerId]) {
        for client in self.iter_mut() {
            client.change_members(group, members.to_vec());
        }
    }

    pub fn redirect(&mut self, group: GroupId, leader: ServerId) {
        for client in self.iter_mut() {
            client.redirect(group, leader);
        }
    }

    pub fn on_removed(&mut self, server: ServerId, is_subscribed: impl Fn(ClientId, GroupId) -> bool) {
        for (id, entry) in &mut self.all {
            entry.client.on_removed(server, |group| is_subscribed(*id, group));
        }
    }

    /// Stops all workloads, and drops all pending operations.
    pub fn silence(&mut self) {
        self.stop_workloads();
        self.iter_mut().for_each(Client::forget_operations);
    }

    pub fn stop_workloads(&mut self) {
        self.all.iter_mut().for_each(|(_, entry)| entry.workload = None);
    }

    /// Drops the pending calls, and the reads for them.
    pub fn forget_calls(&mut self) {
        self.all.iter_mut().for_each(|(_, entry)| entry.client.forget_calls());
        self.readers.iter_mut().for_each(|(_, reader)| reader.client.forget_operations());
    }

    /// Starts the configured workloads. Returns the time of each one's first operation.
    pub fn begin_workloads(&mut self, streams: Streams, now: Time) -> Vec<(ClientId, Time)> {
        let mut due = Vec::new();
        for (id, ClientEntry { client, workload }) in &mut self.all {
            let Some(settings) = client.settings().workload else { continue };
            let generator = Generator::new(settings, streams, *id, now);
            due.extend(generator.next_at().map(|at| (*id, at)));
            *workload = Some(generator);
        }
        due
    }

    /// A client's workload, or an idle one if none has started.
    pub fn workload(&self, id: ClientId) -> Option<Workload> {
        let idle = Workload { rate_per_second_hundredths: 0, ..Workload::default() };
        self.all.get(&id).map(|entry| entry.workload.as_ref().map_or(idle, Generator::workload))
    }

    /// Changes or starts a client's workload. Returns the time of its next operation.
    pub fn set_workload(&mut self, id: ClientId, workload: Workload, streams: Streams, now: Time) -> Option<Time> {
        let entry = self.all.get_mut(&id)?;
        match &mut entry.workload {
            Some(generator) => generator.change(workload, now),
            none => *none = Some(Generator::new(workload, streams, id, now)),
        }
        entry.workload.as_ref().and_then(Generator::next_at)
    }

    /// The workload's operation that is due now, and the time of the next one. `None` if the workload has changed since
    /// this wake-up was scheduled.
    pub fn next_operation(&mut self, id: ClientId, now: Time) -> Option<(Planned, Option<Time>)> {
        let generator = self.all.get_mut(&id)?.workload.as_mut().filter(|one| one.next_at() == Some(now))?;
        let planned = generator.take()?;
        Some((planned, generator.next_at()))
    }
}
