//! The clients of a world, each with its background workload.

use std::collections::{BTreeMap, BTreeSet};

use crate::client::{Client, ClientEffect, Generator, Planned, Workload};
use crate::sim::{ClientId, GroupId, ServerId, Streams, Time, ZoneId};

/// A client and its workload, if that has begun.
#[derive(Clone, Debug)]
struct Busy {
    client: Client,
    workload: Option<Generator>,
}

/// All clients, in the order of their ids.
#[derive(Clone, Debug, Default)]
pub(super) struct Clients {
    all: BTreeMap<ClientId, Busy>,
    /// Empty between two inputs; kept so that not every input needs new memory.
    effects: Vec<ClientEffect>,
}

impl Clients {
    pub fn add(&mut self, client: Client) {
        self.all.insert(client.id(), Busy { client, workload: None });
    }

    pub fn get(&self, id: ClientId) -> Option<&Client> {
        self.all.get(&id).map(|busy| &busy.client)
    }

    pub fn iter(&self) -> impl Iterator<Item = &Client> {
        self.all.values().map(|busy| &busy.client)
    }

    /// Lets a client work, if there is such a one; returns what it asks for, a list that is to be given back.
    pub fn let_work(
        &mut self,
        id: ClientId,
        input: impl FnOnce(&mut Client, &mut Vec<ClientEffect>),
    ) -> Option<Vec<ClientEffect>> {
        let busy = self.all.get_mut(&id)?;
        let mut effects = core::mem::take(&mut self.effects);
        input(&mut busy.client, &mut effects);
        Some(effects)
    }

    /// Takes back the memory of a list whose effects were all carried out.
    pub fn give_back(&mut self, effects: Vec<ClientEffect>) {
        self.effects = effects;
    }

    /// Tells each client which servers are in its own zone, if it is in one.
    pub fn set_neighbours(&mut self, servers: &[(ServerId, ZoneId)]) {
        for Busy { client, .. } in self.all.values_mut() {
            let zone = client.settings().zone;
            let near = servers.iter().filter(|(_, other)| zone == Some(*other));
            client.set_neighbours(near.map(|(server, _)| *server).collect::<BTreeSet<ServerId>>());
        }
    }

    /// Tells all clients who is in a group that nobody manages.
    pub fn set_members(&mut self, group: GroupId, members: &[ServerId]) {
        for Busy { client, .. } in self.all.values_mut() {
            client.set_members(group, members.to_vec());
        }
    }

    /// Their workloads end, and whatever answer still comes is not heard.
    pub fn silence(&mut self) {
        for Busy { client, workload } in self.all.values_mut() {
            *workload = None;
            client.forget_operations();
        }
    }

    /// Begins the workloads that clients have by their settings; returns when each of them has something to do first.
    pub fn begin_workloads(&mut self, streams: Streams, now: Time) -> Vec<(ClientId, Time)> {
        let mut due = Vec::new();
        for (id, Busy { client, workload }) in &mut self.all {
            let Some(settings) = client.settings().workload else { continue };
            let generator = Generator::new(settings, streams, *id, now);
            due.extend(generator.next_at().map(|at| (*id, at)));
            *workload = Some(generator);
        }
        due
    }

    /// The workload of a client; one that does nothing, if none has begun.
    pub fn workload(&self, id: ClientId) -> Option<Workload> {
        let idle = Workload { rate_per_second_hundredths: 0, ..Workload::default() };
        self.all.get(&id).map(|busy| busy.workload.as_ref().map_or(idle, Generator::workload))
    }

    /// The workload of a client is this one from now on; returns when it has something to do next.
    pub fn set_workload(&mut self, id: ClientId, workload: Workload, streams: Streams, now: Time) -> Option<Time> {
        let busy = self.all.get_mut(&id)?;
        match &mut busy.workload {
            Some(generator) => generator.change(workload, now),
            none => *none = Some(Generator::new(workload, streams, id, now)),
        }
        busy.workload.as_ref().and_then(Generator::next_at)
    }

    /// What the workload of a client has it do now, and when there is something to do again. Nothing, if the workload was
    /// changed since this moment was announced.
    pub fn next_operation(&mut self, id: ClientId, now: Time) -> Option<(Planned, Option<Time>)> {
        let generator = self.all.get_mut(&id)?.workload.as_mut().filter(|one| one.next_at() == Some(now))?;
        let planned = generator.take()?;
        Some((planned, generator.next_at()))
    }
}
