//! What a user knows of a file from the clients' answers and from looking at the disks. It never asks the ledger.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::Oracle as _;
use replicarium_engine::replication::{Copy, Version};
use replicarium_engine::sim::{Content, FileId, GroupId, OperationId, ServerId, Time};
use replicarium_engine::world::{CopyCount, EventKind, OperationKind, World};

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
    pub copies: CopyCount,
    /// The server that the last change of the copies has named.
    pub named: Option<ServerId>,
    /// The last acknowledged change, and those without an answer that may have followed it.
    pub changes: Vec<Change>,
    /// The changes whose loss an action explains.
    pub excused: BTreeSet<OperationId>,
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
    pub fn new(name: &'static str, id: FileId, copies: CopyCount) -> Self {
        Self {
            name,
            id,
            copies,
            named: None,
            changes: Vec::new(),
            excused: BTreeSet::new(),
            backed_up: BTreeSet::new(),
            had_free_choice: true,
            since_backup: BTreeSet::new(),
            released: BTreeSet::new(),
            overtaken: BTreeMap::new(),
        }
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

    /// A lost write takes with it the earlier ones that it had replaced.
    pub fn explains(&self, lost: &BTreeSet<OperationId>) -> bool {
        lost.last().is_none_or(|last| {
            [last].into_iter().chain(self.overtaken.get(last)).any(|change| self.excused.contains(change))
        })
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
                self.changes.push(Change {
                    operation,
                    value,
                    started: world.now(),
                    ended: None,
                    acknowledged_as: None,
                });
            }
            EventKind::OperationRefused { operation, .. } => self.changes.retain(|one| one.operation != operation),
            EventKind::OperationUnknown { operation, .. } => {
                if let Some(change) = self.changes.iter_mut().find(|change| change.operation == operation) {
                    change.ended = Some(world.now());
                }
            }
            EventKind::OperationDone { operation, version, .. } => {
                self.on_acknowledged(world.now(), operation, version);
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
            EventKind::BackupTaken { .. } => {
                self.backed_up = self.possible();
                self.since_backup.clear();
            }
            _ => {}
        }
    }

    fn on_acknowledged(&mut self, now: Time, operation: OperationId, version: Version) {
        let Some(change) = self.changes.iter_mut().find(|change| change.operation == operation) else { return };
        change.ended = Some(now);
        change.acknowledged_as = Some(version);
        let started = change.started;
        self.since_backup.insert(operation);
        let is_replaced =
            |other: &&Change| other.operation > operation && other.acknowledged_as.is_some_and(|older| older < version);
        self.overtaken.extend(self.changes.iter().filter(is_replaced).map(|other| (other.operation, operation)));
        self.changes.retain(|other| other.ended.is_none_or(|ended| ended > started));
        // Versions order the changes that overlap, unless a loss has made them start again.
        if self.changes.iter().all(|change| !self.excused.contains(&change.operation)) {
            let newest = self.changes.iter().filter_map(|change| change.acknowledged_as).max();
            self.changes.retain(|change| change.acknowledged_as.is_none() || change.acknowledged_as == newest);
        }
    }

    /// A kill explains the loss of the changes that only this disk has.
    pub fn before_kill(&mut self, world: &World, server: ServerId) {
        let is_only_there = |change: &&Change| world.servers().filter(|id| self.has(world, *id, change)).eq([server]);
        let destroyed: Vec<OperationId> = self.changes.iter().filter(is_only_there).map(|one| one.operation).collect();
        self.excused.extend(destroyed);
    }

    fn excuse_released(&mut self, world: &World) {
        let is_given_up = |change: &&Change| {
            let holders: BTreeSet<ServerId> = world.servers().filter(|id| self.has(world, *id, change)).collect();
            !holders.is_empty() && holders.is_subset(&self.released)
        };
        let given_up: Vec<OperationId> = self.changes.iter().filter(is_given_up).map(|one| one.operation).collect();
        self.excused.extend(given_up);
    }

    /// A restore explains the loss of the changes since its snapshot.
    pub fn on_restore_write(&mut self) {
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
