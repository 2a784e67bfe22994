//! What was acknowledged is kept, as long as the promise of the policy holds.

use std::collections::BTreeSet;

use crate::check::Oracle;
use crate::replication::{Copy, Epoch, Keeps, Revision, Version, WriteId};
use crate::sim::{Content, EventId, FileId, GroupId, OperationId, ServerId, SharedMap};

/// No revision comes before this one.
const FIRST: Revision =
    Revision { version: Version(0), epoch: Epoch(0), write: WriteId { operation: OperationId(0), attempt: 0 } };

/// What happened to the copies of an acknowledged write.
#[derive(Clone, Debug)]
pub(super) struct AcknowledgedWrite {
    /// From when on lost disks count: the update was put into the primary's log.
    pub since: EventId,
    /// How many lost disks it survives.
    pub survives: usize,
    /// The servers whose copy was corrupt since, whether or not it was mended.
    pub corrupt: BTreeSet<ServerId>,
    /// The servers that took over a corrupt copy from another. With checksums nobody gives up a good copy for that, so
    /// that it takes none away; without, it does.
    pub tainted: BTreeSet<ServerId>,
    /// Whether it is promised no more, or was told to be lost already.
    pub is_void: bool,
    /// How many acknowledged versions of the file had been lost before.
    pub lost_before: usize,
}

/// What was acknowledged in one group, and which of its disks were lost.
#[derive(Clone, Debug)]
pub(super) struct Durability {
    promise: Keeps,
    /// The acknowledged writes that no later one has replaced. Of a file there are several if they know nothing of each other.
    writes: SharedMap<(FileId, Revision), AcknowledgedWrite>,
    /// The in-sync servers, once the coordinator has named them.
    in_sync: BTreeSet<ServerId>,
    /// The servers whose disk was lost and that have not come into the in-sync set with all that is kept since.
    forgotten: BTreeSet<ServerId>,
    /// Those of them that the coordinator has named in sync since.
    named_again: BTreeSet<ServerId>,
    /// Each lost disk of a server that kept the group.
    losses: Vec<EventId>,
    /// Each corrupt copy.
    damages: Vec<(EventId, ServerId, FileId)>,
    /// Each corrupt copy that was taken over from another server.
    taints: Vec<(EventId, ServerId, FileId)>,
    /// Nothing is promised of what was logged before this event.
    void_before: EventId,
    /// The epoch of the last primary that an operator named. Nobody had to promise to follow it, so that primaries
    /// of earlier epochs may still get acknowledgements, of which nothing is promised either.
    void_below: Epoch,
    /// The same for an operator who changed the policy, and for the searches that were under way.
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
            damages: Vec::new(),
            taints: Vec::new(),
            void_before: EventId(0),
            void_below: Epoch::default(),
            void_below_policy: Epoch::default(),
        }
    }

    /// The coordinator has decided about the group for the first time.
    pub fn begin_with(&mut self, in_sync: BTreeSet<ServerId>) {
        self.in_sync = in_sync;
    }

    pub fn in_sync(&self) -> &BTreeSet<ServerId> {
        &self.in_sync
    }

    /// The writes of a file.
    fn of(&self, file: FileId) -> impl Iterator<Item = (Revision, &AcknowledgedWrite)> {
        let from_here = self.writes.range((file, FIRST)..);
        from_here.take_while(move |((other, _), _)| *other == file).map(|((_, revision), kept)| (*revision, kept))
    }

    fn update_writes(&mut self, file: FileId, mut change: impl FnMut(&mut AcknowledgedWrite)) {
        self.writes.update_range((file, FIRST)..(FileId(file.0 + 1), FIRST), |_, kept| change(kept));
    }

    /// Whether so many lost versions of a file are more than there were when its last write was acknowledged.
    pub fn has_lost_since(&self, file: FileId, lost: usize) -> bool {
        self.of(file).any(|(_, kept)| lost > kept.lost_before)
    }

    /// Takes note of a new acknowledged write, after which only those of its file are left that it has not replaced.
    pub fn insert(&mut self, file: FileId, revision: Revision, mut kept: AcknowledgedWrite, left: &[Revision]) {
        self.look_back(file, revision, &mut kept);
        self.keep_only(file, left);
        self.writes.insert((file, revision), kept);
    }

    /// Forgets the acknowledged writes of a file but these.
    pub fn keep_only(&mut self, file: FileId, left: &[Revision]) {
        let replaced = |known: &Revision| !left.contains(known);
        for old in self.of(file).map(|(known, _)| known).filter(replaced).collect::<Vec<_>>() {
            self.writes.remove(&(file, old));
        }
    }

    /// What happened between the logging and the answer counts too.
    fn look_back(&self, file: FileId, revision: Revision, kept: &mut AcknowledgedWrite) {
        let since = |list: &[(EventId, ServerId, FileId)]| -> BTreeSet<ServerId> {
            let since = list.iter().rev().take_while(|(event, ..)| *event > kept.since);
            since.filter(|(.., other)| *other == file).map(|(_, server, _)| *server).collect()
        };
        (kept.corrupt, kept.tainted) = (since(&self.damages), since(&self.taints));
        kept.is_void = kept.since < self.void_before || revision.epoch < self.void_below.max(self.void_below_policy);
    }

    /// Whether a write that was logged at this event, and survives so many lost disks, would still be promised if it were
    /// the file's last acknowledged one.
    pub fn would_hold(
        &self,
        world: &impl Oracle,
        group: GroupId,
        file: FileId,
        since: EventId,
        survives: usize,
    ) -> bool {
        self.of(file).any(|(revision, last)| {
            let mut kept = AcknowledgedWrite { since, survives, ..last.clone() };
            self.look_back(file, revision, &mut kept);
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
        self.recall(world, group, has_log);
        self.void_if_none_is_left(event);
    }

    /// Looks whether the servers that were named in sync again have all that is kept by now.
    pub fn recall(&mut self, world: &impl Oracle, group: GroupId, has_log: impl Fn(ServerId) -> bool) {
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
        let recalled: BTreeSet<ServerId> = self.named_again.iter().copied().filter(|server| has_all(*server)).collect();
        self.forgotten.retain(|server| !recalled.contains(server));
        self.named_again.retain(|server| !recalled.contains(server));
    }

    /// The disk of a server is gone.
    pub fn on_disk_lost(&mut self, event: EventId, server: ServerId) {
        self.losses.push(event);
        self.forgotten.insert(server);
        self.named_again.remove(&server);
        self.void_if_none_is_left(event);
    }

    fn void_if_none_is_left(&mut self, event: EventId) {
        if self.promise == Keeps::WhileOneInSync && self.in_sync.is_subset(&self.forgotten) {
            self.void_all(event);
        }
    }

    /// An operator has taken the matter into the own hands, and named a primary in this epoch.
    pub fn on_named_by_hand(&mut self, event: EventId, epoch: Epoch) {
        self.void_below = self.void_below.max(epoch);
        self.void_all(event);
    }

    /// An operator has changed the policy: it promises this from now on, of what primaries of this epoch or later ones
    /// write from now on.
    pub fn on_policy_changed(&mut self, event: EventId, epoch: Epoch, promise: Keeps) {
        self.promise = promise;
        self.void_below_policy = self.void_below_policy.max(epoch);
        self.void_all(event);
    }

    /// What is lost by now was lost under the old policy.
    pub fn count_lost_anew(&mut self, lost: impl Fn(FileId) -> usize) {
        self.writes.update_range(.., |(file, _), kept| kept.lost_before = lost(*file));
    }

    /// Nothing of what was written is promised any more.
    pub fn void_all(&mut self, event: EventId) {
        self.void_before = event;
        self.writes.update_range(.., |_, kept| kept.is_void = true);
    }

    pub fn on_rot(&mut self, event: EventId, server: ServerId, file: FileId) {
        self.damages.push((event, server, file));
        self.update_writes(file, |kept| kept.corrupt.extend([server]));
    }

    /// A server took over a full copy, with the damage that it may carry.
    pub fn on_full_copy(&mut self, world: &impl Oracle, event: EventId, server: ServerId, group: GroupId) {
        let files: BTreeSet<FileId> = self.damages.iter().map(|(.., file)| *file).collect();
        for file in files {
            if world.copy_in_memory(server, group, file).is_some_and(is_corrupt) {
                self.taints.push((event, server, file));
                self.update_writes(file, |kept| kept.tainted.extend((!kept.corrupt.is_empty()).then_some(server)));
            }
        }
    }

    /// The acknowledged writes that are still promised.
    pub fn promised(&self, world: &impl Oracle, group: GroupId) -> Vec<(FileId, Revision)> {
        let holds = |(write, kept): &(&(FileId, Revision), &AcknowledgedWrite)| self.holds(world, group, write.0, kept);
        self.writes.iter().filter(holds).map(|(write, _)| *write).collect()
    }

    /// Those of one file.
    pub fn promised_of(&self, world: &impl Oracle, group: GroupId, file: FileId) -> impl Iterator<Item = Revision> {
        self.of(file).filter(move |(_, kept)| self.holds(world, group, file, kept)).map(|(revision, _)| revision)
    }

    fn holds(&self, world: &impl Oracle, group: GroupId, file: FileId, kept: &AcknowledgedWrite) -> bool {
        // A good copy in memory mends nothing as long as the disk still has the corrupt one.
        let is_mended = |server: ServerId| {
            world.copy_on_disk(server, group, file).is_some_and(|copy| !is_corrupt(copy))
                && !world.held_on_disk(server, group, file).committed().iter().any(is_corrupt)
                && !world.copy_in_memory(server, group, file).is_some_and(is_corrupt)
        };
        let is_corrupt = |server: &&ServerId| !is_mended(**server);
        let takes_away = !world.policy().checksums;
        let lost = || {
            let disks = self.losses.iter().rev().take_while(|event| **event > kept.since).count();
            let taken = kept.tainted.difference(&kept.corrupt).filter(|_| takes_away);
            disks + kept.corrupt.iter().chain(taken).filter(is_corrupt).count()
        };
        let has_damage =
            |server: &ServerId| (kept.corrupt.contains(server) || kept.tainted.contains(server)) && is_corrupt(&server);
        !kept.is_void
            && match self.promise {
                Keeps::Nothing => false,
                Keeps::Crashes => lost() == 0,
                Keeps::Majority => lost() <= kept.survives,
                Keeps::LostDisks(count) => lost() <= count.min(kept.survives),
                Keeps::WhileOneInSync => {
                    self.in_sync.iter().any(|server| !self.forgotten.contains(server) && !has_damage(server))
                }
            }
    }

    /// So many acknowledged versions of a file are lost by now, none of which came after its last one.
    pub fn on_lost(&mut self, file: FileId, count: usize) {
        self.update_writes(file, |kept| kept.lost_before = count);
    }

    /// Whether an operator ever named a primary.
    pub fn was_named_by_hand(&self) -> bool {
        self.void_below > Epoch::default()
    }

    /// Whether nothing is promised of what was logged at this event.
    pub fn is_void_since(&self, logged: EventId) -> bool {
        logged < self.void_before
    }

    /// Corruption beyond the promise ends it for good, even if a later write takes the place of the corrupt copies.
    pub fn give_up_unpromised(&mut self, world: &impl Oracle, group: GroupId, file: FileId, hosts: &[ServerId]) {
        let is_gone = |revision, kept: &AcknowledgedWrite| {
            !self.holds(world, group, file, kept) && !world.have_together(hosts.iter().copied(), group, file, revision)
        };
        let gone: Vec<Revision> =
            self.of(file).filter(|(revision, kept)| is_gone(*revision, kept)).map(|(revision, _)| revision).collect();
        for revision in gone {
            self.give_up(file, revision);
        }
    }

    /// Tells nothing more of this write.
    pub fn give_up(&mut self, file: FileId, revision: Revision) {
        if let Some(kept) = self.writes.get_mut(&(file, revision)) {
            kept.is_void = true;
        }
    }
}

pub(super) fn is_corrupt(copy: &Copy) -> bool {
    copy.content.as_ref().is_some_and(Content::is_corrupt)
}
