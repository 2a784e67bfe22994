//! Collects the ledger's evidence for a file whose operations wait for quorums.

use super::engine::World;
use super::records::Requester;
use crate::check::{Deletion, FileEvidence, Holding, Oracle as _, QuorumEvidence, ServedBy, Share};
use crate::event::OperationKind;
use crate::replication::{Copy, Description, Roles, WriteOrder};
use crate::sim::{ClientId, FileId, GroupId, ServerId};
use crate::sort;

impl World {
    /// A file is available if some client can read it, so the smallest R of any client counts.
    fn description_for_reads(&self, file: FileId, group: GroupId) -> Description {
        let description = self.description(group);
        let has_options = self.settings.policy.clients.iter().next().is_some();
        let Some((copies, usual)) = description.servers().zip(description.quorums()).filter(|_| has_options) else {
            return description;
        };
        let own = |client| self.options_for(Requester::from(ClientId(client)), OperationKind::Read, file).read_quorum;
        let sizes = self
            .settings
            .clients
            .iter()
            .zip(1..)
            .map(|(_, client)| own(client).map_or(usual.read, |size| size.of(copies)));
        description.with_quorums(copies, sizes.min().unwrap_or(usual.read), usual.write)
    }

    pub(super) fn quorum_evidence(&self, file: FileId, group: GroupId) -> QuorumEvidence {
        let description = self.description_for_reads(file, group);
        let acknowledged = self.history.last_acknowledged(file).map(|last| last.revision.version);
        let is_later = |copy: &Copy| Some(copy.version) > acknowledged;
        let has_unfinished_write = description.splits_files()
            && self
                .servers
                .instances_of(group)
                .any(|(_, instance)| instance.held_on_disk(file).all().iter().any(is_later));
        QuorumEvidence {
            has_unfinished_write,
            redundancy: description.redundancy(),
            reachable: self.reachable_sets(group),
            has_timestamps: self.write_order(file) == WriteOrder::LastWriterWins,
            serves_corrupt: !self.policy().checksums,
            description,
            first_loss: self.history.losses(file).first().copied(),
        }
    }

    /// What the disks have of a file, leaving out that of one server.
    pub(super) fn evidence_on_disks(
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
            deletion: self.deletion_on_disks(file, group, &holdings),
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

    /// For each member that a client can reach, the servers that it can ask, beginning with itself. Includes one spare
    /// fallback.
    fn reachable_sets(&self, group: GroupId) -> Vec<Vec<ServerId>> {
        let members = self.catalogue.members(group);
        let asked_by = |coordinator: ServerId| {
            let answers = |other: &ServerId| {
                *other == coordinator
                    || (self.servers.is_up(*other) && self.can_communicate(coordinator.into(), (*other).into()))
            };
            let all = members.iter().chain(self.catalogue.fallbacks(group)).copied();
            let mut asked: Vec<ServerId> = all.filter(answers).take(members.len() + 1).collect();
            sort::by_key(&mut asked, |server| *server != coordinator);
            asked
        };
        members
            .iter()
            .copied()
            .filter(|member| self.servers.is_up(*member) && self.has_client(*member))
            .map(asked_by)
            .collect()
    }

    fn deletion_on_disks(&self, file: FileId, group: GroupId, holdings: &[Holding]) -> Option<Deletion> {
        let last = self.history.last_acknowledged(file)?;
        let held = |holding: &Holding| {
            let server = holding.server;
            self.held_on_disk(server, group, file).committed().iter().map(move |copy| (server, copy))
        };
        let (values, tombstones): (Vec<_>, Vec<_>) =
            holdings.iter().flat_map(held).partition(|(_, copy)| copy.content.is_some());
        let are_concurrent = self.write_order(file) == WriteOrder::Concurrent;
        let vector = |(server, copy): &(ServerId, &Copy)| {
            self.servers.instance(*server, group)?.vector_on_disk(file, copy.version)
        };
        // The history forgets old writes, but the vectors on the disks still say which of them a deletion has seen.
        let is_deleted = |value: &(ServerId, &Copy)| {
            tombstones.iter().any(|tombstone| {
                self.history.descends_from(file, tombstone.1.revision(), value.1.revision())
                    || (self.servers.instance(tombstone.0, group))
                        .is_some_and(|site| site.has_replaced(file, value.1.revision()))
                    || (are_concurrent
                        && vector(tombstone).zip(vector(value)).is_some_and(|(later, earlier)| later.has_seen(earlier)))
            })
        };
        let is_current =
            |value: &(ServerId, &Copy)| !self.history.is_superseded(file, value.1.revision()) && !is_deleted(value);
        let has_shards = self.description(group).splits_files();
        let has_value =
            values.iter().any(|value| is_current(value) && (!has_shards || self.has_acknowledged(file, Some(value.1))));
        let has_tombstone =
            tombstones.iter().any(|(_, copy)| self.history.descends_from(file, copy.revision(), last.revision));
        // A tombstone doesn't suppress a concurrent value that it has not seen.
        let returned = values.iter().find(|value| tombstones.is_empty() || (are_concurrent && !is_deleted(value)));
        // A deletion outlasts its tombstones, unless a running member has a value that it can serve and spread again.
        let is_forgotten = || {
            let is_served = |value: &(ServerId, &Copy)| {
                self.catalogue.members(group).contains(&value.0) && self.servers.is_up(value.0) && !is_deleted(value)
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
            let Some(group) = self.catalogue.group(*file).filter(|group| self.has_peers(*group)) else {
                return false;
            };
            let is_intact =
                |without| self.evidence_on_disks(*file, group, true, without).assess(Roles::PRIMARY).0.is_intact();
            is_intact(None) && !is_intact(Some(server))
        })
    }
}
