//! Gathers what the ledger must know of a file that has no leader.

use std::collections::BTreeSet;

use super::engine::World;
use crate::check::{
    CopyHealth, Deletion, FileEvidence, Holding, LedgerRow, Oracle as _, QuorumEvidence, ServedBy, Share, Verdict,
};
use crate::replication::{Copy, Held, Redundancy, WriteOrder, intact_shards};
use crate::sim::{FileId, GroupId, ServerId};

impl World {
    pub(super) fn leaderless_row(&self, file: FileId, group: GroupId, under_way: bool) -> LedgerRow {
        let (evidence, last) =
            (self.leaderless_evidence(file, group, under_way, None), self.history.last_acknowledged(file));
        let quorum = QuorumEvidence {
            redundancy: self.redundancy(group),
            reachable: self.reachable_sets(group),
            has_timestamps: self.write_order(file) == WriteOrder::LastWriterWins,
            serves_corrupt: !self.policy().checksums,
        };
        let (verdict, reason, is_reachable) = quorum.judge(&evidence);
        LedgerRow {
            file,
            name: self.file_name(file).to_owned(),
            // Under last-writer-wins, the last acknowledged write may be one that was dropped.
            acknowledged: evidence
                .acknowledged
                .max(evidence.lost_before.iter().copied().max().filter(|_| quorum.has_timestamps)),
            copies: evidence.holdings.iter().map(|holding| (holding.server, holding.health)).collect(),
            verdict,
            reason,
            is_reachable: is_reachable && verdict != Verdict::Unavailable,
            obstacle: None,
            is_deletion: last.is_some_and(|last| last.deletes),
        }
    }

    /// What the disks have of a file, leaving out that of one server.
    fn leaderless_evidence(
        &self,
        file: FileId,
        group: GroupId,
        under_way: bool,
        without: Option<ServerId>,
    ) -> FileEvidence {
        let mut holdings = self.holdings(file, group);
        holdings.retain(|holding| Some(holding.server) != without);
        // A sibling that a client has deleted is not missing, even if no tombstone says so any more.
        for holding in &mut holdings {
            if let Share::Siblings(places) = &mut holding.share {
                let writes = (0..).zip(self.history.frontier(file));
                let deleted = writes.filter(|(_, write)| self.history.has_forgotten_deletion(file, **write));
                places.extend(deleted.map(|(place, _)| place));
            }
        }
        FileEvidence {
            acknowledged: self.history.last_acknowledged(file).map(|last| last.revision.version),
            writes: self.history.frontier(file).len(),
            deletion: self.leaderless_deletion(file, group, &holdings),
            under_way,
            holdings,
            paused: Vec::new(),
            served_by: ServedBy::Members { needed: 0 },
            readers: Vec::new(),
            corrupt_reader: None,
            ahead: Vec::new(),
            lost_before: self.history.overwritten_by_loss(file).to_vec(),
        }
    }

    /// The members, and the other servers that have something of the file.
    pub(super) fn holdings(&self, file: FileId, group: GroupId) -> Vec<Holding> {
        let others =
            self.servers.instances_of(group).filter(|(_, instance)| !instance.held_on_disk(file).all().is_empty());
        let servers: BTreeSet<ServerId> =
            self.fixed_members(group).into_iter().chain(others.map(|(id, _)| id)).collect();
        let held: Vec<Held<'_>> = servers.iter().map(|server| self.held_on_disk(*server, group, file)).collect();
        // Shards count together only if they are of one version: the committed one of which the most are left.
        let candidates = held.iter().filter(|one| one.shard().is_some()).flat_map(|one| one.committed());
        let candidates = candidates.filter(|copy| self.has_acknowledged(file, Some(copy))).map(Copy::revision);
        let decodable = candidates.max_by_key(|revision| (intact_shards(held.iter().copied(), *revision), *revision));
        let holding = |(server, held): (ServerId, &Held<'_>)| {
            let (health, share) = match (held.shard(), decodable) {
                (Some((index, needed)), Some(revision)) if held.has_intact(revision) => {
                    (CopyHealth::Fresh, Share::Shard { index, needed })
                }
                (Some(_), _) => (self.share(file, *held).0, Share::Nothing),
                (None, _) => self.share(file, *held),
            };
            Holding { server, is_up: self.servers.is_up(server), health, share }
        };
        servers.into_iter().zip(&held).map(holding).collect()
    }

    /// For each member that a client can reach, the servers that it can ask.
    fn reachable_sets(&self, group: GroupId) -> Vec<Vec<ServerId>> {
        let members = self.catalogue.members(group);
        let asked_by = |coordinator: ServerId| {
            let answers = |other: &ServerId| {
                *other == coordinator || (self.servers.is_up(*other) && self.talks(coordinator.into(), (*other).into()))
            };
            members.iter().chain(self.catalogue.fallbacks(group)).copied().filter(answers).take(members.len()).collect()
        };
        members
            .iter()
            .copied()
            .filter(|member| self.servers.is_up(*member) && self.has_client(*member))
            .map(asked_by)
            .collect()
    }

    fn leaderless_deletion(&self, file: FileId, group: GroupId, holdings: &[Holding]) -> Option<Deletion> {
        let last = self.history.last_acknowledged(file)?;
        let held = |holding: &Holding| {
            let server = holding.server;
            self.held_on_disk(server, group, file).committed().iter().map(move |copy| (server, copy))
        };
        let (values, tombstones): (Vec<_>, Vec<_>) =
            holdings.iter().flat_map(held).partition(|(_, copy)| copy.content.is_some());
        let is_deleted = |value: &Copy| {
            tombstones
                .iter()
                .any(|(_, tombstone)| self.history.descends_from(file, tombstone.revision(), value.revision()))
        };
        let is_current = |value: &Copy| !self.history.is_superseded(file, value.revision()) && !is_deleted(value);
        let has_shards = matches!(self.redundancy(group), Redundancy::Shards { .. });
        let has_value = values
            .iter()
            .any(|(_, value)| is_current(value) && (!has_shards || self.has_acknowledged(file, Some(value))));
        let has_tombstone =
            tombstones.iter().any(|(_, copy)| self.history.descends_from(file, copy.revision(), last.revision));
        // The tombstone of a concurrent deletion that has not seen a value does not keep it away.
        let are_concurrent = self.write_order(file) == WriteOrder::Concurrent;
        let returned = values.iter().find(|(_, value)| tombstones.is_empty() || (are_concurrent && !is_deleted(value)));
        // A deletion outlasts its tombstones, unless a member still has a value that it can serve and spread again.
        let is_forgotten = || {
            let is_served = |(server, value): &(ServerId, &Copy)| {
                self.catalogue.members(group).contains(server) && !is_deleted(value)
            };
            self.history.frontier(file).iter().all(|write| self.history.has_forgotten_deletion(file, *write))
                && !values.iter().any(is_served)
        };
        match (last.deletes, has_value, returned) {
            (false, ..) => ((has_tombstone && !has_value) || is_forgotten()).then_some(Deletion::Untold),
            (true, true, _) => Some(Deletion::Rewritten),
            // Too few shards of an earlier version are left to bring it back.
            (true, false, Some((server, value))) if !has_shards => {
                Some(Deletion::Undone { server: *server, version: value.version })
            }
            (true, false, _) => Some(Deletion::Acknowledged),
        }
    }

    /// A file without a leader that would be lost if a server left with its disk.
    pub(super) fn file_that_needs(&self, server: ServerId) -> Option<FileId> {
        self.history.files().find(|file| {
            let Some(group) = self.catalogue.group(*file).filter(|group| self.is_spread(*group)) else { return false };
            let is_intact = |without| self.leaderless_evidence(*file, group, true, without).judge().0.is_intact();
            is_intact(None) && !is_intact(Some(server))
        })
    }

    /// How many disks can be lost now, whichever they are, without losing an acknowledged file; none without such a file.
    #[must_use]
    pub fn losses_survived(&self) -> Option<usize> {
        let margin = |file: FileId| {
            self.history.last_acknowledged(file).filter(|last| !last.deletes)?;
            let needed = match self.redundancy(self.catalogue.group(file)?) {
                Redundancy::Shards { data, .. } => data,
                Redundancy::Quorums { .. } | Redundancy::Replicas => 1,
            };
            Some(self.fresh_copies(file).saturating_sub(needed))
        };
        self.history.files().filter_map(margin).min()
    }
}
