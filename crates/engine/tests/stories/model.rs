//! What a user knows of a file from the clients' answers and from looking at the disks. The ledger excuses nothing here.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::{Consistency, Copy, Version, WriteOrder};
use replicarium_engine::sim::{Content, FileId, GroupId, OperationId, ServerId, Time};
use replicarium_engine::world::{CopyCount, EventKind, OperationKind, Placement, World};

use crate::exemptions::Exemption;
use crate::start::Subject;

/// The number of the write whose content the file has, or none if it doesn't exist.
pub type Value = Option<u8>;

pub fn value_of(content: Option<&Content>) -> Value {
    content.map(|content| content.bytes()[0])
}

/// A write or a deletion.
#[derive(Clone, Copy)]
pub struct Change {
    pub operation: OperationId,
    pub value: Value,
    started: Time,
    ended: Option<Time>,
    acknowledged_as: Option<Version>,
}

#[derive(Clone)]
pub struct FileModel {
    pub name: &'static str,
    pub id: FileId,
    subject: Subject,
    pub copies: CopyCount,
    /// What each change has written, however long ago.
    written: BTreeMap<OperationId, Value>,
    /// The writes of restores that have had neither an ack nor a refusal.
    open_restores: BTreeSet<OperationId>,
    /// The changes whose outcome is unknown, however long ago.
    unanswered: BTreeMap<OperationId, Change>,
    /// The losses that had no explanation before a kill, so that kill is none either.
    unexplained: BTreeSet<OperationId>,
    /// The server that the last change of the copies has named.
    pub named: Option<ServerId>,
    /// The last acknowledged change, and those without an answer that may have followed it.
    pub changes: Vec<Change>,
    /// The changes whose loss an action explains.
    pub excused: BTreeSet<OperationId>,
    /// Those of them that only an exemption explains.
    exempted: BTreeMap<OperationId, Exemption>,
    /// The values that the newest snapshot may have.
    pub backed_up: BTreeSet<Value>,
    /// Whether the copies were spread over the zones when the cluster last settled, and nothing has limited its choice.
    pub had_free_choice: bool,
    /// The acknowledged changes that the newest snapshot may lack.
    since_backup: BTreeSet<OperationId>,
    /// The servers whose surplus copies the cluster has given up. They may not have erased them yet.
    released: BTreeSet<ServerId>,
    /// For a change that was ordered before one that started earlier, that other change.
    overtaken: BTreeMap<OperationId, OperationId>,
}

impl FileModel {
    pub fn new(name: &'static str, id: FileId, subject: Subject) -> Self {
        Self {
            name,
            id,
            subject,
            copies: if let Subject::File(placement) = subject { placement.copies() } else { CopyCount::Exactly(2) },
            written: BTreeMap::new(),
            open_restores: BTreeSet::new(),
            unanswered: BTreeMap::new(),
            unexplained: BTreeSet::new(),
            named: None,
            changes: Vec::new(),
            excused: BTreeSet::new(),
            exempted: BTreeMap::new(),
            backed_up: BTreeSet::new(),
            had_free_choice: true,
            since_backup: BTreeSet::new(),
            released: BTreeSet::new(),
            overtaken: BTreeMap::new(),
        }
    }

    pub fn is_service(&self) -> bool {
        matches!(self.subject, Subject::Service(_))
    }

    pub fn is_adjustable(&self) -> bool {
        matches!(self.subject, Subject::File(Placement::Adjustable(_)))
    }

    pub fn is_eventually_consistent(&self, world: &World) -> bool {
        world.contract(self.group(world)).consistency() == Consistency::Eventual
    }

    /// Whether the protocol lets a read miss an acknowledged write. Strict quorums with R + W > N don't.
    pub fn may_read_stale(&self, world: &World) -> bool {
        let description = world.description(self.group(world));
        let sizes = description.quorums().zip(description.servers());
        let overlap = sizes.is_some_and(|(quorums, servers)| quorums.read + quorums.write > servers);
        self.is_eventually_consistent(world) && (!overlap || world.settings().policy.quorum.sloppy)
    }

    /// Whether a read that misses no acknowledged change can return this.
    pub fn is_fresh(&self, world: &World, read: Option<&Copy>) -> bool {
        let possible = self.possible();
        // A deletion leaves the siblings that it has not seen.
        let is_sibling = self.has_siblings(world) && possible.contains(&None);
        is_sibling || possible.contains(&read.and_then(|copy| value_of(copy.content.as_ref())))
    }

    pub fn has_siblings(&self, world: &World) -> bool {
        world.contract(self.group(world)).writes == WriteOrder::Concurrent
    }

    /// Whether a copy has what some client wrote.
    pub fn was_written(&self, copy: &Copy) -> bool {
        self.written.get(&copy.write.operation) == Some(&value_of(copy.content.as_ref()))
    }

    /// The changes that the disks have whole, or in enough shards.
    pub fn stored(&self, world: &World) -> impl Iterator<Item = OperationId> {
        self.written.keys().copied().filter(|change| self.holders(world, *change).count() >= self.holders_needed(world))
    }

    /// Whether the disks have the last acknowledged change, or one that may have followed it.
    pub fn is_stored(&self, world: &World) -> bool {
        self.stored(world).any(|stored| self.changes.iter().any(|change| change.operation == stored))
    }

    /// Whether a server has taken one of the open writes of restores.
    pub fn has_open_restore_in(&self, world: &World) -> bool {
        let in_memory = world.servers().filter_map(|server| world.copy_in_memory(server, self.group(world), self.id));
        self.stored(world)
            .chain(in_memory.map(|copy| copy.write.operation))
            .any(|write| self.open_restores.contains(&write))
    }

    fn holders(&self, world: &World, change: OperationId) -> impl Iterator<Item = ServerId> {
        let held = |server| world.held_on_disk(server, self.group(world), self.id).all();
        world.servers().filter(move |server| held(*server).iter().any(|copy| copy.write.operation == change))
    }

    fn holders_needed(&self, world: &World) -> usize {
        world.description(self.group(world)).shards_needed().unwrap_or(1)
    }

    pub fn group(&self, world: &World) -> GroupId {
        world.group_of(self.id).expect("the file was written")
    }

    pub fn copy_on<'a>(&self, world: &'a World, server: ServerId) -> Option<&'a Copy> {
        world.copy_on_disk(server, self.group(world), self.id)
    }

    /// The values that a read may return.
    pub fn possible(&self) -> BTreeSet<Value> {
        self.changes.iter().map(|change| change.value).collect()
    }

    pub fn acknowledged(&self) -> Option<&Change> {
        self.changes.iter().filter(|change| change.acknowledged_as.is_some()).max_by_key(|change| change.ended)
    }

    pub fn is_excused(&self) -> bool {
        self.acknowledged().is_some_and(|last| self.excused.contains(&last.operation))
    }

    /// A lost write takes with it the earlier ones that it had replaced, unless those were lost before.
    pub fn explains(&self, lost: OperationId) -> bool {
        let mut replacements = self.excused.range(lost..).chain(self.overtaken.range(lost..).map(|(_, by)| by));
        let is_taken_along = replacements.any(|change| self.excused.contains(change));
        self.excused.contains(&lost) || (is_taken_along && !self.unexplained.contains(&lost))
    }

    /// Like [`Self::explains`], and counts the exemption if one is needed.
    pub fn accounts_for(&self, lost: OperationId) -> bool {
        let is_explained = self.explains(lost);
        self.exempted.get(&lost).map_or(is_explained, |exemption| exemption.applies_if(is_explained))
    }

    pub fn is_current(&self, copy: &Copy) -> bool {
        self.changes.iter().any(|change| change.operation == copy.write.operation)
    }

    pub fn wanted_copies(&self, world: &World) -> usize {
        match self.copies {
            CopyCount::Exactly(count) => count.into(),
            CopyCount::EveryServer => world.servers().filter(|server| world.is_staying(*server)).count(),
        }
    }

    pub fn observe(&mut self, world: &World, event: &EventKind) {
        match *event {
            EventKind::OperationStarted {
                operation, file, kind: OperationKind::Write | OperationKind::Delete, ..
            } if file == self.id => {
                let value = value_of(world.written_by(operation));
                self.written.insert(operation, value);
                self.changes.push(Change {
                    operation,
                    value,
                    started: world.now(),
                    ended: None,
                    acknowledged_as: None,
                });
            }
            EventKind::OperationRefused { operation, .. } => {
                self.changes.retain(|one| one.operation != operation);
                self.open_restores.remove(&operation);
            }
            EventKind::OperationUnknown { operation, .. } => {
                if let Some(change) = self.changes.iter_mut().find(|change| change.operation == operation) {
                    change.ended = Some(world.now());
                    self.unanswered.insert(operation, *change);
                }
            }
            EventKind::UpdateOnDisk { operation, version, .. } => self.on_stored(world, operation, version),
            EventKind::OperationDone { operation, version, .. } => {
                self.open_restores.remove(&operation);
                self.on_acknowledged(world, operation, version);
            }
            EventKind::Promoted { server, group, by_hand: true, .. }
            | EventKind::ConfigurationForced { server, group }
                if group == self.group(world) =>
            {
                let lacked = self.changes.iter().filter(|change| !self.has(world, server, change));
                let lacked: Vec<OperationId> = lacked.map(|change| change.operation).collect();
                self.excused.extend(lacked);
            }
            EventKind::Trimmed { server, group } if group == self.group(world) => {
                self.released.insert(server);
            }
            EventKind::InSyncChanged { group, ref servers } if group == self.group(world) => {
                self.released.retain(|server| !servers.contains(server));
                // Only a destroyed disk leaves the set empty.
                if servers.is_empty() {
                    self.excuse_released(world);
                }
            }
            EventKind::BackupTaken { .. } if !world.backups()[0].missing.contains(&self.id) => {
                self.backed_up = self.possible();
                if self.has_siblings(world) {
                    let siblings: Vec<Value> = self.stored(world).map(|change| self.written[&change]).collect();
                    self.backed_up.extend(siblings);
                }
                self.since_backup.clear();
            }
            _ => {}
        }
    }

    /// Without a leader, the server that has taken a write may finish it after its client has given up and moved on.
    fn on_stored(&mut self, world: &World, operation: OperationId, version: Version) {
        let Some(late) = self.unanswered.get(&operation) else { return };
        let is_newest = self.changes.iter().all(|change| change.acknowledged_as < Some(version));
        if is_newest && !world.description(self.group(world)).has_leader() && !self.has_siblings(world) {
            self.changes.retain(|change| change.operation != operation);
            self.changes.push(Change { ended: Some(world.now()), ..*late });
            // A restore's write that is ordered this late also replaces what was acknowledged after it was sent.
            if self.open_restores.contains(&operation) {
                let acknowledged = self.changes.iter().filter(|change| change.acknowledged_as.is_some());
                self.exempt(acknowledged.map(|change| change.operation).collect(), Exemption::LateRestore);
            }
        }
    }

    fn on_acknowledged(&mut self, world: &World, operation: OperationId, version: Version) {
        let Some(change) = self.changes.iter_mut().find(|change| change.operation == operation) else { return };
        change.ended = Some(world.now());
        change.acknowledged_as = Some(version);
        let started = change.started;
        self.since_backup.insert(operation);
        let is_replaced =
            |other: &&Change| other.operation > operation && other.acknowledged_as.is_some_and(|older| older < version);
        self.overtaken.extend(self.changes.iter().filter(is_replaced).map(|other| (other.operation, operation)));
        self.changes.retain(|other| other.ended.is_none_or(|ended| ended > started));
        // Versions order the changes that overlap, unless a loss has made them start again.
        if !self.has_siblings(world) && self.changes.iter().all(|change| !self.excused.contains(&change.operation)) {
            let newest = self.changes.iter().filter_map(|change| change.acknowledged_as).max();
            self.changes.retain(|change| change.acknowledged_as.is_none() || change.acknowledged_as == newest);
        }
    }

    /// A kill explains the loss of the changes that need this disk.
    pub fn before_kill(&mut self, world: &World, server: ServerId) {
        let lost = world.lost_writes(self.id).into_iter().map(|lost| lost.operation);
        self.unexplained = lost.filter(|lost| !self.explains(*lost)).collect();
        let needs_disk =
            |holders: Vec<ServerId>| holders.contains(&server) && holders.len() == self.holders_needed(world);
        let destroyed: Vec<OperationId> = if world.description(self.group(world)).has_leader() {
            let holders = |change| world.servers().filter(|id| self.has(world, *id, change)).collect();
            self.changes.iter().filter(|change| needs_disk(holders(change))).map(|one| one.operation).collect()
        } else {
            self.stored(world).filter(|change| needs_disk(self.holders(world, *change).collect())).collect()
        };
        self.excused.extend(destroyed);
    }

    fn excuse_released(&mut self, world: &World) {
        let is_given_up = |change: &&Change| {
            let holders: BTreeSet<ServerId> = world.servers().filter(|id| self.has(world, *id, change)).collect();
            !holders.is_empty() && holders.is_subset(&self.released)
        };
        let given_up: Vec<OperationId> = self.changes.iter().filter(is_given_up).map(|one| one.operation).collect();
        self.exempt(given_up, Exemption::ReleasedCopy);
    }

    fn exempt(&mut self, changes: Vec<OperationId>, exemption: Exemption) {
        for change in changes {
            if self.excused.insert(change) {
                self.exempted.insert(change, exemption);
            }
        }
    }

    /// A restore explains the loss of the changes since its snapshot.
    pub fn on_restore_write(&mut self, operation: OperationId) {
        self.open_restores.insert(operation);
        self.excused.extend(&self.since_backup);
    }

    fn has(&self, world: &World, server: ServerId, change: &Change) -> bool {
        self.copy_on(world, server).is_some_and(|copy| {
            let is_later = match change.acknowledged_as {
                Some(version) => copy.version > version,
                None => copy.write.operation > change.operation,
            };
            copy.write.operation == change.operation || (is_later && self.is_current(copy))
        })
    }
}
