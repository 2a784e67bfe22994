//! What each disk has of a file, compared with what was acknowledged.

use std::collections::BTreeSet;

use super::Assessor;
use super::evidence::{Holding, Share};
use super::verdict::Verdict;
use crate::check::{Claim, CopyHealth, Statement};
use crate::replication::{Copy, Held, Packet, Payload as _, Property, Revision, intact_shards};
use crate::say;
use crate::sim::{FileId, GroupId, NodeId, ServerId};

impl Assessor<'_> {
    /// The members, and the other servers that have something of the file.
    pub fn holdings(&self, file: FileId, group: GroupId) -> Vec<Holding> {
        let cluster = self.cluster;
        let others =
            cluster.servers.instances_of(group).filter(|(_, instance)| !instance.held_on_disk(file).all().is_empty());
        let members = cluster
            .group_status(group)
            .map_or_else(|| cluster.fixed_members(group), |status| status.servers().collect());
        let servers: BTreeSet<ServerId> = members.into_iter().chain(others.map(|(id, _)| id)).collect();
        let held: Vec<Held<'_>> = servers.iter().map(|server| cluster.held_on_disk(*server, group, file)).collect();
        // Shards can be combined only within one version. Use the committed version with the most shards left.
        let candidates = held.iter().filter(|one| one.shard().is_some()).flat_map(|one| one.committed());
        let candidates = candidates.filter(|copy| self.requests.has_acknowledged(file, Some(copy))).map(Copy::revision);
        let decodable = candidates.max_by_key(|revision| (intact_shards(held.iter().copied(), *revision), *revision));
        let holding = |(server, held): (ServerId, &Held<'_>)| {
            let (health, share) = match (held.shard(), decodable) {
                (Some((index, needed)), Some(revision)) if held.has_intact(revision) => {
                    (CopyHealth::Fresh, Share::Shard { index, needed })
                }
                (Some(_), _) => (self.share(file, *held).0, Share::Nothing),
                (None, _) => self.share(file, *held),
            };
            Holding { server, is_up: cluster.servers.is_up(server), health, share }
        };
        servers.into_iter().zip(&held).map(holding).collect()
    }

    /// The servers that hold or are about to receive what the disks lack of these writes of a file. Empty unless that
    /// makes all of them whole again.
    pub(super) fn in_transit(&self, file: FileId, group: GroupId, writes: &[Revision]) -> Vec<ServerId> {
        // A leader's log decides what the group keeps, so nothing that arrives later adds to it.
        let lacks =
            |(leader, _)| !self.requests.has_acknowledged(file, self.cluster.copy_in_memory(leader, group, file));
        if self.cluster.current_primary(group).is_some_and(lacks) {
            return Vec::new();
        }
        let mut moving: Vec<(ServerId, (u8, Copy))> = Vec::new();
        let flights = self.cluster.network.flights().filter(|flight| flight.lost.is_none());
        let unread =
            self.cluster.servers.iter().flat_map(|(id, server)| server.unread().map(move |packet| (packet, id.into())));
        for (packet, to) in flights
            .map(|flight| (&flight.message.packet, flight.to))
            .chain(unread)
            .filter(|(_, to)| self.cluster.can_receive(*to))
        {
            if let (Packet::Peer(message), NodeId::Server(to)) = (packet, to) {
                let is_fenced = self.cluster.promises(group).acks.is_fenced
                    && message.cargo().epoch.is_some_and(|epoch| epoch < self.cluster.epoch_of(to, group));
                if !is_fenced {
                    moving.extend(message.carried(file).into_iter().map(|piece| (to, piece)));
                }
            }
        }
        let mut stored = Vec::new();
        for (server, instance) in self.cluster.servers.instances_of(group) {
            let held = instance.held_on_disk(file);
            let pieces: Vec<_> =
                held.all().iter().map(|copy| (held.shard().map_or(0, |(index, _)| index), copy.clone())).collect();
            moving.extend(
                instance.pending(file).into_iter().filter(|piece| !pieces.contains(piece)).map(|piece| (server, piece)),
            );
            stored.extend(pieces);
        }
        // Without checksums, a server sees no reason to replace its corrupt copy of the same write.
        let is_ignored = |server: ServerId, copy: &Copy| {
            let held = self.cluster.held_on_disk(server, group, file);
            !self.cluster.policy().checksums && held.all().iter().any(|own| own.revision() == copy.revision())
        };
        moving.retain(|(server, (_, copy))| !is_ignored(*server, copy));
        let needed = self.cluster.description(group).holders_needed();
        // Shards can be combined only if they belong to the same write.
        let is_of = |copy: &Copy, write: Revision| {
            !copy.is_corrupt()
                && if needed > 1 {
                    copy.revision() == write
                } else {
                    self.history.descends_from(file, copy.revision(), write)
                }
        };
        let is_whole = |write: &Revision| {
            let pieces = stored.iter().chain(moving.iter().map(|(_, piece)| piece));
            pieces.filter(|(_, copy)| is_of(copy, *write)).map(|(index, _)| *index).collect::<BTreeSet<u8>>().len()
                >= needed
        };
        let useful = moving.iter().filter(|(_, (_, copy))| writes.iter().any(|write| is_of(copy, *write)));
        let servers: BTreeSet<ServerId> = useful.map(|(server, _)| *server).collect();
        if writes.iter().all(is_whole) { servers.into_iter().collect() } else { Vec::new() }
    }

    /// Whether a server's copy is corrupt, and its log can bring back what was acknowledged: by the next read, or as a
    /// further copy of an adjustable file.
    pub fn has_only_in_log(&self, server: ServerId, group: GroupId, file: FileId) -> bool {
        let Some(instance) = self.cluster.servers.instance(server, group) else { return false };
        instance.copy_on_disk(file).is_some_and(Copy::is_corrupt)
            && self.cluster.policy().checksums
            && (!self.cluster.is_appointed(group) || self.cluster.catalogue.is_adjustable(group))
            && self.requests.health(file, instance.logged_copy(file).as_ref()) == CopyHealth::Fresh
    }

    pub fn fresh_copies(&self, file: FileId) -> usize {
        let Some(group) = self.cluster.catalogue.group(file) else { return 0 };
        if !self.cluster.catalogue.has_single_log(group) {
            return self.holdings(file, group).iter().filter(|holding| holding.health == CopyHealth::Fresh).count();
        }
        let instances = self.cluster.servers.instances_of(group);
        instances.filter(|(_, instance)| self.share(file, instance.held_on_disk(file)).0 == CopyHealth::Fresh).count()
    }

    /// Compares what a disk has of a file with the acknowledged data. Returns its health and its share of that data.
    pub fn share(&self, file: FileId, held: Held<'_>) -> (CopyHealth, Share) {
        match held {
            Held::Copy(copy) => {
                let health = self.requests.health(file, copy);
                (health, if health == CopyHealth::Fresh { Share::All } else { Share::Nothing })
            }
            Held::Shard { copy, index, needed } => {
                let health = self.requests.health(file, Some(copy));
                (health, if health == CopyHealth::Fresh { Share::Shard { index, needed } } else { Share::Nothing })
            }
            Held::Shards { index, needed, .. } => match held.committed().first() {
                Some(copy) => self.share(file, Held::Shard { copy, index, needed }),
                None => (CopyHealth::Missing, Share::Nothing),
            },
            Held::Siblings(copies) => {
                // A site rebuilds a corrupt copy from its own log.
                let has_log = self
                    .cluster
                    .catalogue
                    .group(file)
                    .is_some_and(|group| self.cluster.description(group).has(Property::RebuildsFromLog));
                let intact = || copies.iter().filter(|copy| has_log || !copy.is_corrupt());
                let has = |write: &Revision| intact().any(|copy| self.has_write(file, copy, *write));
                let writes = self.history.frontier(file);
                let places: Vec<usize> =
                    (0..).zip(writes).filter(|(_, write)| has(write)).map(|(place, _)| place).collect();
                let (health, share) = match (intact().count(), copies.len()) {
                    (_, 0) => (CopyHealth::Missing, Share::Nothing),
                    (0, _) => (CopyHealth::Corrupt, Share::Nothing),
                    _ if places.len() == writes.len() => (CopyHealth::Fresh, Share::All),
                    _ if places.is_empty() => (CopyHealth::Stale, Share::Nothing),
                    _ => (CopyHealth::Stale, Share::Siblings(places)),
                };
                (if has_log && copies.iter().any(Copy::is_corrupt) { CopyHealth::Corrupt } else { health }, share)
            }
        }
    }

    pub fn have_together(
        &self,
        servers: impl Iterator<Item = ServerId>,
        group: GroupId,
        file: FileId,
        revision: Revision,
    ) -> bool {
        let held: Vec<Held<'_>> = servers.map(|server| self.cluster.held_on_disk(server, group, file)).collect();
        let comes_after = |copy: &&Copy| self.history.descends_from(file, copy.revision(), revision);
        let is_whole = |one: &Held<'_>, copy: &Copy| match one.shard() {
            Some((_, needed)) => intact_shards(held.iter().copied(), copy.revision()) >= usize::from(needed),
            None => !copy.is_corrupt(),
        };
        held.iter().any(|one| one.committed().iter().filter(comes_after).any(|copy| is_whole(one, copy)))
    }

    /// Adds to a verdict that some servers have not synced the acknowledged data.
    pub(super) fn with_unsynced(
        &self,
        file: FileId,
        group: GroupId,
        verdict: Verdict,
        reason: Statement,
    ) -> (Verdict, Statement) {
        if !self.cluster.settings.policy.control.defers_syncs() || !matches!(verdict, Verdict::Safe | Verdict::AtRisk) {
            return (verdict, reason);
        }
        let unsynced = self.cluster.servers.instances_of(group).filter(|(_, instance)| {
            let share = |held| self.share(file, held).1;
            instance.held_before_cache(file).is_some_and(|held| share(held) != share(instance.held_on_disk(file)))
        });
        let servers: Vec<ServerId> = unsynced.map(|(server, _)| server).collect();
        if servers.is_empty() {
            return (verdict, reason);
        }
        (
            Verdict::AtRisk,
            say![reason, " It is not synced on ", Claim::Unsynced(servers), ", where a power cut would erase it."],
        )
    }
}
