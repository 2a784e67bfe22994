//! A restore's write that got no ack can still be committed, even after the restore has failed.

use super::Backups;
use crate::check::LostWrite;
use crate::replication::{Copy, Packet};
use crate::sim::{FileId, GroupId, OperationId, ServerId};
use crate::world::assessment::Assessor;

impl Backups {
    /// The history's losses, corrected for such commits. None if the file's restores have had all their acks.
    pub fn losses_after_restores(&self, assessor: Assessor<'_>, file: FileId) -> Option<Vec<LostWrite>> {
        let Assessor { cluster, history, .. } = assessor;
        self.unacknowledged_restores.get(&file)?;
        let group = cluster.catalogue.group(file)?;
        let servers = cluster.servers.instances_of(group).map(|(id, _)| id);
        let running: Vec<ServerId> = servers.filter(|id| cluster.servers.is_up(*id)).collect();
        let committed = self.committed(assessor, file, group, &running);
        let mut losses = history.losses(file).to_vec();
        // A discarded write is back if the servers with the restore's write have failed.
        losses.retain(|lost| !lost.by_restore || committed.iter().all(|copy| copy.write.operation != lost.operation));
        let mut discarded = self.discarded_by(file, &committed);
        discarded.retain(|lost| losses.iter().all(|known| known.operation != lost.operation));
        // Without a log, a read can return a write as long as any server has it.
        let has_log = cluster.catalogue.has_single_log(group) || cluster.description(group).splits_files();
        let served = || running.iter().flat_map(|id| cluster.held_on_disk(*id, group, file).committed());
        discarded.retain(|lost| has_log || served().all(|copy| copy.write.operation != lost.operation));
        losses.extend(discarded);
        Some(losses)
    }

    /// The writes that these committed copies lack, if one is from a restore that got no ack.
    pub(super) fn discarded_by(&self, file: FileId, copies: &[Copy]) -> Vec<LostWrite> {
        let writes = self.unacknowledged_restores.get(&file);
        let write = copies.iter().find_map(|copy| writes?.get(&copy.write.operation));
        let mut discarded = write.map_or_default(|write| write.discarded(&self.journal));
        discarded.retain(|lost| copies.iter().all(|copy| copy.write.operation != lost.operation));
        discarded
    }

    pub fn may_discard_more(&self, assessor: Assessor<'_>, file: FileId, group: GroupId, lost: &[LostWrite]) -> bool {
        let Assessor { cluster, requests, history, .. } = assessor;
        let Some(writes) = self.unacknowledged_restores.get(&file) else { return false };
        let copies =
            |id| cluster.held_on_disk(id, group, file).all().iter().chain(cluster.copy_in_memory(id, group, file));
        let held = cluster.servers.ids().flat_map(copies).filter(|copy| requests.has_acknowledged(file, Some(copy)));
        let held: Vec<OperationId> = held.map(|copy| copy.write.operation).collect();
        let unread = || cluster.servers.iter().flat_map(|(_, server)| server.unread());
        let is_unread = |operation| unread().any(|packet| carries(packet, file, operation));
        let mut waits = cluster.servers.instances_of(group).filter_map(|(_, instance)| instance.waiting());
        let has_queue = waits.any(|waiting| waiting.queued.contains(&file));
        let may_be_queued = |operation: OperationId| {
            (has_queue || is_unread(operation))
                && history.frontier(file).iter().all(|write| write.write.operation < operation)
        };
        // A request for a split file is ordered when a server reads it, so it replaces even the writes that began later.
        let is_requested = |operation| {
            cluster.description(group).splits_files()
                && unread().any(|packet| matches!(packet, Packet::Client(_)) && carries(packet, file, operation))
        };
        let may_commit = |operation| held.contains(&operation) || may_be_queued(operation) || is_requested(operation);
        let mut pending = writes.iter().filter(|(operation, _)| may_commit(**operation));
        let is_intact = |write: &LostWrite| lost.iter().all(|known| known.operation != write.operation);
        pending.any(|(_, write)| write.discarded(&self.journal).iter().any(is_intact))
    }

    pub fn files_with_unacknowledged_restore(&self) -> Vec<FileId> {
        self.unacknowledged_restores.iter().map(|(file, _)| *file).collect()
    }

    pub fn has_open_write(&self, file: FileId, first: OperationId) -> bool {
        self.unacknowledged_restores
            .get(&file)
            .is_some_and(|writes| writes.iter().any(|(operation, _)| *operation >= first))
    }
}

fn carries(packet: &Packet, file: FileId, write: OperationId) -> bool {
    match packet {
        Packet::Client(message) => message.request().is_some_and(|(operation, ..)| operation == write),
        Packet::Peer(message) => message.carried(file).iter().any(|(_, copy)| copy.write.operation == write),
        Packet::Control(_) | Packet::Balancer(_) => false,
    }
}
