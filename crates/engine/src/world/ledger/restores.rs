//! A restore's write that got no ack can still be committed, even after the restore has failed.

use crate::check::LostWrite;
use crate::replication::Copy;
use crate::sim::{FileId, GroupId, OperationId, ServerId};
use crate::world::engine::World;
use crate::world::status::ServerStatus;

impl World {
    /// The history's losses, corrected for such commits. None if the file's restores have had all their acks.
    pub(super) fn losses_after_restores(&self, file: FileId) -> Option<Vec<LostWrite>> {
        self.backups.unacknowledged_restores.get(&file)?;
        let group = self.cluster.catalogue.group(file)?;
        let servers = self.cluster.servers.instances_of(group).map(|(id, _)| id);
        let running: Vec<ServerId> = servers.filter(|id| self.cluster.servers.is_up(*id)).collect();
        let committed = self.committed(file, group, &running);
        let mut losses = self.requests.history().losses(file).to_vec();
        // A discarded write is back if the servers with the restore's write have failed.
        losses.retain(|lost| !lost.by_restore || committed.iter().all(|copy| copy.write.operation != lost.operation));
        let mut discarded = self.discarded_by(file, &committed);
        discarded.retain(|lost| losses.iter().all(|known| known.operation != lost.operation));
        losses.extend(discarded);
        Some(losses)
    }

    /// The writes that these committed copies lack, if one is from a restore that got no ack.
    pub(crate) fn discarded_by(&self, file: FileId, copies: &[Copy]) -> Vec<LostWrite> {
        let writes = self.backups.unacknowledged_restores.get(&file);
        let write = copies.iter().find_map(|copy| writes?.get(&copy.write.operation));
        let mut discarded = write.map(|write| write.discarded(&self.backups.journal)).unwrap_or_default();
        discarded.retain(|lost| copies.iter().all(|copy| copy.write.operation != lost.operation));
        discarded
    }

    /// Records those losses, before a new write or a fault hides them.
    pub(crate) fn record_discarded(&mut self, file: FileId) {
        if let Some(losses) = self.losses_after_restores(file) {
            self.requests.set_losses(file, losses);
        }
    }

    pub(crate) fn record_all_discarded(&mut self) {
        let files: Vec<FileId> = self.backups.unacknowledged_restores.iter().map(|(file, _)| *file).collect();
        for file in files {
            self.record_discarded(file);
        }
    }

    pub(super) fn may_discard_more(&self, file: FileId, group: GroupId, lost: &[LostWrite]) -> bool {
        let Some(writes) = self.backups.unacknowledged_restores.get(&file) else { return false };
        let copies = |id| {
            self.cluster.held_on_disk(id, group, file).all().iter().chain(self.cluster.copy_in_memory(id, group, file))
        };
        let held =
            self.cluster.servers.ids().flat_map(copies).filter(|copy| self.requests.has_acknowledged(file, Some(copy)));
        let held: Vec<OperationId> = held.map(|copy| copy.write.operation).collect();
        let is_any_paused = self.cluster.servers.iter().any(|(_, server)| server.status() == ServerStatus::Paused);
        let mut waits = self.cluster.servers.instances_of(group).filter_map(|(_, instance)| instance.waiting());
        let has_queue = is_any_paused || waits.any(|waiting| waiting.queued.contains(&file));
        let may_be_queued = |operation: OperationId| {
            has_queue && self.requests.history().frontier(file).iter().all(|write| write.write.operation < operation)
        };
        let mut pending = writes.iter().filter(|(operation, _)| held.contains(operation) || may_be_queued(**operation));
        let is_intact = |write: &LostWrite| lost.iter().all(|known| known.operation != write.operation);
        pending.any(|(_, write)| write.discarded(&self.backups.journal).iter().any(is_intact))
    }
}
