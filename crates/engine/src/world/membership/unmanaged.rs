//! Unmanaged groups: their placement alone determines their members, so they need no coordinator.

use super::Planner;
use crate::replication::{GroupPlacement, Ring};
use crate::sim::{GroupId, ServerId};
use crate::world::state::server::Server;
use crate::world::status::ServerStatus;

/// What the servers and the clients are told of an unmanaged group.
pub(crate) struct Roster {
    pub members: Vec<ServerId>,
    pub fallbacks: Option<Vec<ServerId>>,
    /// The servers that clients should ask, if the group can move without them losing its leader.
    pub contacts: Option<Vec<ServerId>>,
}

impl Planner<'_> {
    /// None if the present one has to stay.
    pub fn roster(&self, group: GroupId) -> Option<Roster> {
        let spec = self.cluster.catalogue.spec(group)?;
        let mut fallbacks = None;
        let is_eligible = |id: ServerId| !self.membership.leaving.contains(&id) && self.cluster.may_hold(id, group);
        let members: Vec<ServerId> = match &spec.placement {
            GroupPlacement::Everyone => self.cluster.servers.ids().filter(|id| is_eligible(*id)).collect(),
            GroupPlacement::Fixed(servers) => servers.clone(),
            GroupPlacement::Adjustable(servers) => return self.roster_of_voters(group, servers),
            GroupPlacement::Ring { shard, factor } => {
                let staying = self.cluster.servers.iter().filter(|(id, _)| is_eligible(*id));
                let servers = staying.map(|(id, server)| (id, server.zone()));
                let ring = Ring::new(self.cluster.settings.ring, servers);
                let factor = *factor;
                if self.cluster.description(group).splits_files() {
                    self.shard_holders(group, &ring.members(*shard, usize::MAX), factor)
                } else if spec.protocol.uses_fallbacks(&self.cluster.settings.policy) {
                    let mut members = ring.members(*shard, 2 * factor);
                    fallbacks = Some(members.split_off(factor.min(members.len())));
                    members
                } else {
                    ring.members(*shard, factor)
                }
            }
        };
        Some(Roster { members, fallbacks, contacts: None })
    }

    /// The server of each shard, given all servers in the order of the ring. A shard moves only once its disk is gone, so
    /// that a move is no worse for a quorum than the loss of that disk was.
    fn shard_holders(&self, group: GroupId, ring: &[ServerId], shards: usize) -> Vec<ServerId> {
        let mut holders = self.cluster.catalogue.members(group).to_vec();
        if holders.is_empty() {
            holders = ring.iter().copied().take(shards).collect();
            holders.sort_unstable();
        }
        let zone = |server: ServerId| self.cluster.servers.get(server).map(Server::zone);
        let has_disk = |server: ServerId| {
            self.cluster.servers.get(server).is_some_and(|found| found.status() != ServerStatus::Killed)
        };
        for place in 0..holders.len() {
            let holder = holders[place];
            if self.cluster.servers.get(holder).is_some_and(|server| !server.is_given_up()) {
                continue;
            }
            let load = |spare: ServerId| {
                holders.iter().filter(|other| **other != holder && zone(**other) == zone(spare)).count()
            };
            let spares = ring
                .iter()
                .copied()
                .filter(|spare| !holders.contains(spare) && (has_disk(*spare) || zone(holder).is_none()));
            holders[place] =
                spares.min_by_key(|spare| (!self.cluster.servers.is_up(*spare), load(*spare))).unwrap_or(holder);
        }
        holders
    }
}

#[cfg(test)]
mod tests {

    use crate::client::Outcome;
    use crate::replication::Version;
    use crate::sim::{Content, ServerId, Time};
    use crate::world::{Command, Placement, ReadFrom, World, WorldSettings};

    #[test]
    fn unmanaged_files_are_written_and_read_without_a_coordinator() {
        let mut world = World::new(WorldSettings { coordinators: 0, ..WorldSettings::default() }, 61);
        assert_eq!(world.view().coordinator.nodes, []);
        let file = "notes.txt".to_owned();
        let content = Content::new(b"moss");
        let placement = Placement::OneServer(ServerId(2));
        let written = world.apply(Command::Write { file: file.clone(), content: content.clone(), placement });
        world.advance(Time::from_millis(100));
        let outcome = |world: &World, operation: Option<_>| world.outcome_of(operation.unwrap()).cloned();
        assert_eq!(outcome(&world, written.unwrap()), Some(Outcome::Done(Version(1))));
        let read = world.apply(Command::Read { file, from: ReadFrom::Primary });
        world.advance(Time::from_millis(200));
        let Some(Outcome::Found(Some(copy))) = outcome(&world, read.unwrap()) else { panic!("the file is there") };
        assert_eq!(copy.content, Some(content));
    }
}
