//! Tracks which acknowledged writes the policy still guarantees to be durable.

use std::collections::BTreeSet;

use crate::check::Oracle;
use crate::replication::{Copy, Epoch, Keeps, Revision, Version, WriteId};
use crate::sim::{Content, EventId, FileId, GroupId, OperationId, ServerId, SharedMap};

/// The lowest possible revision.
const FIRST: Revision =
    Revision { version: Version(0), epoch: Epoch(0), write: WriteId { operation: OperationId(0), attempt: 0 } };

/// What happened to the copies of an acknowledged write.
#[derive(Clone, Debug)]
pub(super) struct AcknowledgedWrite {
    /// When the primary logged the update. Disks lost after this count against `survives`.
    pub since: EventId,
    /// How many lost disks it survives.
    pub survives: usize,
    /// The servers whose copy has been corrupted since, even if it was repaired.
    pub corrupt: BTreeSet<ServerId>,
    /// The servers that received a corrupt copy from another server. That destroys a good copy only without checksums.
    pub tainted: BTreeSet<ServerId>,
    /// Whether it is no longer guaranteed, or has already been reported as lost.
    pub is_void: bool,
    /// How many acknowledged versions of the file had been lost before.
    pub lost_before: usize,
}

/// A former voter has deleted its log, so earlier writes are only as safe as the remaining voters make them.
#[derive(Clone, Copy, Debug)]
struct Shrinking {
    event: EventId,
    survives: usize,
}

/// A group's acknowledged writes and lost disks.
#[derive(Clone, Debug)]
pub(super) struct Durability {
    promise: Keeps,
    /// The acknowledged writes that no later one has replaced. A file has several if they are concurrent.
    writes: SharedMap<(FileId, Revision), AcknowledgedWrite>,
    /// The in-sync servers, once the coordinator has named them.
    in_sync: BTreeSet<ServerId>,
    /// The servers that lost their disk and have not yet rejoined the in-sync set with every guaranteed write.
    forgotten: BTreeSet<ServerId>,
    /// The servers in `forgotten` that the coordinator has since declared in sync.
    named_again: BTreeSet<ServerId>,
    /// Each disk loss in the group.
    losses: Vec<EventId>,
    shrinkings: Vec<Shrinking>,
    /// Each corrupt copy.
    damages: Vec<(EventId, ServerId, FileId)>,
    /// Each corrupt copy that was received from another server.
    taints: Vec<(EventId, ServerId, FileId)>,
    /// When each file last got an update with corrupt bytes. It replaces the good copies too.
    corrupt_writes: SharedMap<FileId, EventId>,
    /// Writes logged before this event have no guarantee.
    void_before: EventId,
    /// The epoch of the last manual promotion. It doesn't fence earlier primaries, so they may still get acks, and
    /// their writes have no guarantee either.
    void_below: Epoch,
    /// Like `void_below`, for a policy change. It includes the epochs of elections in progress.
    void_below_policy: Epoch,
}

impl Durability {
    pub fn new(promise: Keeps) -> Self {
        Self {
            promise,
            writes: SharedMap::default(),
            in_sync: BTreeSet::new(),
            forgotten: BTreeSet::new(),
            named_again: BTreeSet::new(),
            losses: Vec::new(),
            shrinkings: Vec::new(),
            damages: Vec::new(),
            taints: Vec::new(),
            corrupt_writes: SharedMap::default(),
            void_before: EventId(0),
            void_below: Epoch::default(),
            void_below_policy: Epoch::default(),
        }
    }

    /// Sets the coordinator's first in-sync set.
    pub fn begin_with(&mut self, in_sync: BTreeSet<ServerId>) {
        self.in_sync = in_sync;
    }

    pub fn in_sync(&self) -> &BTreeSet<ServerId> {
        &self.in_sync
    }

    /// The writes of a file.
    fn writes(&self, file: FileId) -> impl Iterator<Item = (Revision, &AcknowledgedWrite)> {
        let from_here = self.writes.range((file, FIRST)..);
        from_here.take_while(move |((other, _), _)| *other == file).map(|((_, revision), kept)| (*revision, kept))
    }

    fn update_writes(&mut self, file: FileId, mut change: impl FnMut(&mut AcknowledgedWrite)) {
        self.writes.update_range((file, FIRST)..(FileId(file.0 + 1), FIRST), |_, kept| change(kept));
    }

    /// Whether `lost` exceeds the number of versions that were lost when the file's last write was acknowledged.
    pub fn has_lost_since(&self, file: FileId, lost: usize) -> bool {
        self.writes(file).any(|(_, kept)| lost > kept.lost_before)
    }

    /// Records a new acknowledged write. Of the file's earlier writes, only those in `left` remain.
    pub fn insert(&mut self, file: FileId, revision: Revision, mut kept: AcknowledgedWrite, left: &[Revision]) {
        self.apply_earlier_faults(file, revision, &mut kept);
        self.keep_only(file, left);
        self.writes.insert((file, revision), kept);
    }

    /// Forgets all acknowledged writes of a file except these.
    pub fn keep_only(&mut self, file: FileId, left: &[Revision]) {
        let replaced = |known: &Revision| !left.contains(known);
        for old in self.writes(file).map(|(known, _)| known).filter(replaced).collect::<Vec<_>>() {
            self.writes.remove(&(file, old));
        }
    }

    /// Accounts for what happened between logging a write and acknowledging it.
    fn apply_earlier_faults(&self, file: FileId, revision: Revision, kept: &mut AcknowledgedWrite) {
        let since = |list: &[(EventId, ServerId, FileId)]| -> BTreeSet<ServerId> {
            let since = list.iter().rev().take_while(|(event, ..)| *event > kept.since);
            since.filter(|(.., other)| *other == file).map(|(_, server, _)| *server).collect()
        };
        kept.corrupt = since(&self.damages);
        kept.tainted = since(&self.taints);
        kept.is_void = kept.since < self.void_before || revision.epoch < self.void_below.max(self.void_below_policy);
        kept.is_void |= self.corrupt_writes.get(&file).is_some_and(|event| kept.since <= *event);
    }

    /// Whether a write logged at `since`, which survives `survives` lost disks, would still be guaranteed if it were
    /// the file's last acknowledged write.
    pub fn would_hold(
        &self,
        world: &impl Oracle,
        group: GroupId,
        file: FileId,
        since: EventId,
        survives: usize,
    ) -> bool {
        self.writes(file).any(|(revision, last)| {
            let mut kept = AcknowledgedWrite { since, survives, ..last.clone() };
            self.apply_earlier_faults(file, revision, &mut kept);
            self.holds(world, group, file, &kept)
        })
    }

    pub fn on_in_sync(
        &mut self,
        world: &impl Oracle,
        group: GroupId,
        event: EventId,
        servers: impl Iterator<Item = ServerId>,
        has_log: impl Fn(ServerId) -> bool,
    ) {
        self.in_sync = servers.collect();
        self.named_again = &self.forgotten & &self.in_sync;
        self.readmit(world, group, has_log);
        self.void_if_none_is_left(event);
    }

    /// Counts the servers that were declared in sync again, once they have every guaranteed write.
    pub fn readmit(&mut self, world: &impl Oracle, group: GroupId, has_log: impl Fn(ServerId) -> bool) {
        if self.named_again.is_empty() {
            return;
        }
        // The coordinator may name a server whose disk was lost again since it caught up.
        let has = |server: ServerId, (file, revision): (FileId, Revision)| {
            let copy = world.copy_on_disk(server, group, file);
            copy.is_some_and(|copy| world.descends_from(file, copy.revision(), revision))
        };
        let kept = || self.writes.iter().filter(|(_, kept)| !kept.is_void);
        let has_all = |server: ServerId| has_log(server) && kept().all(|(write, _)| has(server, *write));
        let readmitted: BTreeSet<ServerId> =
            self.named_again.iter().copied().filter(|server| has_all(*server)).collect();
        self.forgotten.retain(|server| !readmitted.contains(server));
        self.named_again.retain(|server| !readmitted.contains(server));
    }

    pub fn on_disk_lost(&mut self, event: EventId, server: ServerId) {
        self.losses.push(event);
        self.forgotten.insert(server);
        self.named_again.remove(&server);
        self.void_if_none_is_left(event);
    }

    /// A former voter has deleted its log, and `quorum` of the others now make a majority.
    pub fn on_voter_dropped(&mut self, event: EventId, quorum: usize) {
        self.shrinkings.push(Shrinking { event, survives: quorum - 1 });
    }

    fn void_if_none_is_left(&mut self, event: EventId) {
        if self.promise == Keeps::WhileOneInSync && self.in_sync.is_subset(&self.forgotten) {
            self.void_all(event);
        }
    }

    /// An operator has manually promoted a server in this epoch.
    pub fn on_manual_promotion(&mut self, event: EventId, epoch: Epoch) {
        self.void_below = self.void_below.max(epoch);
        self.void_all(event);
    }

    /// An operator has changed the policy. `promise` applies to new writes by primaries of this epoch or later.
    pub fn on_policy_changed(&mut self, event: EventId, epoch: Epoch, promise: Keeps) {
        self.promise = promise;
        self.void_below_policy = self.void_below_policy.max(epoch);
        self.void_all(event);
    }

    /// Attributes all losses so far to the old policy.
    pub fn recount_lost(&mut self, lost: impl Fn(FileId) -> usize) {
        self.writes.update_range(.., |(file, _), kept| kept.lost_before = lost(*file));
    }

    /// Ends the guarantee for all writes so far.
    pub fn void_all(&mut self, event: EventId) {
        self.void_before = event;
        self.writes.update_range(.., |_, kept| kept.is_void = true);
    }

    pub fn on_rot(&mut self, event: EventId, server: ServerId, file: FileId) {
        self.damages.push((event, server, file));
        self.update_writes(file, |kept| kept.corrupt.extend([server]));
    }

    /// Without checksums, an edit of a corrupt copy spreads the corruption, so the file's writes lose their guarantee.
    pub fn on_corrupt_write(&mut self, event: EventId, file: FileId) {
        self.corrupt_writes.insert(file, event);
        self.update_writes(file, |kept| kept.is_void = true);
    }

    /// A server installed a full copy, which may contain corrupt files.
    pub fn on_full_copy(&mut self, world: &impl Oracle, event: EventId, server: ServerId, group: GroupId) {
        let files: BTreeSet<FileId> = self.damages.iter().map(|(.., file)| *file).collect();
        for file in files {
            if world.copy_in_memory(server, group, file).is_some_and(is_corrupt) {
                self.taints.push((event, server, file));
                self.update_writes(file, |kept| kept.tainted.extend((!kept.corrupt.is_empty()).then_some(server)));
            }
        }
    }

    /// The acknowledged writes that are still guaranteed.
    pub fn promised(&self, world: &impl Oracle, group: GroupId) -> Vec<(FileId, Revision)> {
        let holds = |(write, kept): &(&(FileId, Revision), &AcknowledgedWrite)| self.holds(world, group, write.0, kept);
        self.writes.iter().filter(holds).map(|(write, _)| *write).collect()
    }

    /// Like `promised`, for one file.
    pub fn promised_of(&self, world: &impl Oracle, group: GroupId, file: FileId) -> impl Iterator<Item = Revision> {
        self.writes(file).filter(move |(_, kept)| self.holds(world, group, file, kept)).map(|(revision, _)| revision)
    }

    fn holds(&self, world: &impl Oracle, group: GroupId, file: FileId, kept: &AcknowledgedWrite) -> bool {
        // A good copy in memory is not a repair while the disk still has the corrupt one.
        let is_repaired = |server: ServerId| {
            world.copy_on_disk(server, group, file).is_some_and(|copy| !is_corrupt(copy))
                && !world.held_on_disk(server, group, file).committed().iter().any(is_corrupt)
                && !world.copy_in_memory(server, group, file).is_some_and(is_corrupt)
        };
        let is_corrupt = |server: &&ServerId| !is_repaired(**server);
        let lost = || {
            let disks = self.losses.iter().rev().take_while(|event| **event > kept.since).count();
            let corrupt = if world.policy().checksums {
                kept.corrupt.iter().filter(is_corrupt).count()
            } else {
                kept.corrupt.union(&kept.tainted).filter(is_corrupt).count()
            };
            disks + corrupt
        };
        let has_damage =
            |server: &ServerId| (kept.corrupt.contains(server) || kept.tainted.contains(server)) && is_corrupt(&server);
        !kept.is_void
            && match self.promise {
                Keeps::Nothing => false,
                Keeps::Crashes => lost() == 0,
                Keeps::Majority => {
                    let later = self.shrinkings.iter().rev().take_while(|shrinking| shrinking.event > kept.since);
                    lost() <= later.map(|shrinking| shrinking.survives).fold(kept.survives, usize::min)
                }
                Keeps::LostDisks(count) => lost() <= count.min(kept.survives),
                Keeps::WhileOneInSync => {
                    self.in_sync.iter().any(|server| !self.forgotten.contains(server) && !has_damage(server))
                }
            }
    }

    /// Updates the number of a file's lost versions. None of them is later than its last acknowledged write.
    pub fn on_lost(&mut self, file: FileId, count: usize) {
        self.update_writes(file, |kept| kept.lost_before = count);
    }

    pub fn had_manual_promotion(&self) -> bool {
        self.void_below > Epoch::default()
    }

    /// Whether a write logged at this event has no guarantee.
    pub fn is_void_since(&self, logged: EventId) -> bool {
        logged < self.void_before
    }

    /// More corruption than the policy tolerates ends the guarantee for good, even if a later write replaces the
    /// corrupt copies.
    pub fn give_up_unpromised(&mut self, world: &impl Oracle, group: GroupId, file: FileId, hosts: &[ServerId]) {
        let is_gone = |revision, kept: &AcknowledgedWrite| {
            !self.holds(world, group, file, kept) && !world.have_together(hosts.iter().copied(), group, file, revision)
        };
        let gone: Vec<Revision> = self
            .writes(file)
            .filter(|(revision, kept)| is_gone(*revision, kept))
            .map(|(revision, _)| revision)
            .collect();
        for revision in gone {
            self.give_up(file, revision);
        }
    }

    /// Stops checking this write.
    pub fn give_up(&mut self, file: FileId, revision: Revision) {
        if let Some(kept) = self.writes.get_mut(&(file, revision)) {
            kept.is_void = true;
        }
    }
}

pub(super) fn is_corrupt(copy: &Copy) -> bool {
    copy.content.as_ref().is_some_and(Content::is_corrupt)
}
