//! The log (§5.3), and the snapshot that replaces its beginning (§7).

use std::collections::VecDeque;
use std::sync::Arc;

use crate::replication::store::{keep_damage, repair, rot};
use crate::replication::{ConsensusLog, Copy, EntryKind, FileMap, LogEntry, Position, Update, Version, Voter, WriteId};
use crate::sim::FileId;

/// How many writes a snapshot remembers, to recognize a repeated request.
const WRITES_REMEMBERED: usize = 1_024;

/// What an entry tells the state machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Nothing.
    NoOp,
    /// These are the voters from now on.
    Configuration(Arc<[Voter]>),
    /// A file changes.
    Update(Arc<Update>),
}

/// An entry of the log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its term and index.
    pub position: Position,
    /// What it does.
    pub operation: Operation,
}

impl Entry {
    /// Its update, if it changes a file.
    #[must_use]
    pub fn update(&self) -> Option<&Arc<Update>> {
        match &self.operation {
            Operation::Update(update) => Some(update),
            Operation::NoOp | Operation::Configuration(_) => None,
        }
    }

    pub(super) fn size_bytes(&self) -> u64 {
        self.update().map_or(100, |update| update.size_bytes())
    }
}

/// The state machine after a committed entry.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Snapshot {
    /// The last included entry, the files, and the most recent writes.
    pub state: crate::replication::Snapshot,
    /// The configuration at that entry.
    pub voters: Arc<[Voter]>,
    /// The newest write that `state` no longer remembers.
    pub forgotten: Option<WriteId>,
}

/// What a log knows about a client's write.
pub(super) enum Seen<'a> {
    Never,
    InLog(&'a Arc<Update>),
    InSnapshot(Version),
    /// The write is so old that it may have been applied and forgotten.
    Unknown,
}

/// A snapshot and the entries after it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Log {
    snapshot: crate::replication::Snapshot,
    /// The configuration at the snapshot's last entry.
    snapshot_voters: Arc<[Voter]>,
    /// The newest write that the snapshot no longer remembers.
    forgotten: Option<WriteId>,
    entries: VecDeque<Entry>,
    /// The configuration entries, by index, so that finding the newest needs no search.
    configurations: Vec<(u64, Arc<[Voter]>)>,
    /// The files after the last entry, committed or not.
    files: FileMap,
    /// No later write is in the log, so most requests are known to be new without a search.
    newest: Option<WriteId>,
    cluster_id: u32,
}

impl Log {
    /// The entry at an index after the snapshot.
    #[must_use]
    pub fn get(&self, index: u64) -> Option<&Entry> {
        let offset = index.checked_sub(self.snapshot_end().index + 1)?;
        self.entries.get(usize::try_from(offset).ok()?)
    }

    /// The snapshot as the disk returns it, with any bit rot.
    pub(super) fn read_snapshot(&self) -> Snapshot {
        let files = self.read_snapshot_files();
        let writes = Arc::clone(&self.snapshot.writes);
        let state = crate::replication::Snapshot { position: self.snapshot.position, files, writes };
        Snapshot { state, voters: Arc::clone(&self.snapshot_voters), forgotten: self.forgotten }
    }

    pub(super) fn is_bootstrapped(&self) -> bool {
        !self.snapshot_voters.is_empty()
    }

    pub(super) fn files(&self) -> &FileMap {
        &self.files
    }

    pub(super) fn size_bytes(&self) -> u64 {
        self.files.size_bytes()
    }

    /// Up to `limit` entries from an index on.
    pub(super) fn entries_from(&self, index: u64, limit: usize) -> Vec<Entry> {
        (index..).map_while(|index| self.get(index)).take(limit).cloned().collect()
    }

    /// The index of the newest configuration, or that of the snapshot that holds it.
    pub(super) fn configuration_index(&self) -> u64 {
        self.configurations.last().map_or(self.snapshot_end().index, |(index, _)| *index)
    }

    /// The voters as of an index.
    pub(super) fn voters_at(&self, index: u64) -> &[Voter] {
        self.configurations.iter().rfind(|(at, _)| *at <= index).map_or(&self.snapshot_voters, |(_, voters)| voters)
    }

    /// The last place, up to that of `other`, where this log can agree with a log that contains `other`.
    pub(super) fn last_possible_match(&self, other: Position) -> Position {
        let mut index = other.index.min(self.last().index);
        while self.get(index).is_some_and(|entry| entry.position.epoch > other.epoch) {
            index -= 1;
        }
        Position { epoch: self.term_at(index).unwrap_or(other.epoch), index }
    }

    pub(super) fn seen(&self, write: WriteId) -> Seen<'_> {
        if self.newest < Some(write) {
            return Seen::Never;
        }
        if let Some(update) = self.entries.iter().rev().filter_map(Entry::update).find(|update| update.write == write) {
            return Seen::InLog(update);
        }
        match self.snapshot.writes.iter().rfind(|(known, _)| *known == write) {
            Some((_, version)) => Seen::InSnapshot(*version),
            None if Some(write) <= self.forgotten => Seen::Unknown,
            None => Seen::Never,
        }
    }

    /// Sets the configuration before the first entry.
    pub(super) fn bootstrap(&mut self, voters: Arc<[Voter]>) {
        self.snapshot_voters = voters;
    }

    pub(super) fn enter_cluster(&mut self, cluster_id: u32, voter: Voter) {
        debug_assert!(self.entries.is_empty(), "no entry passes from one cluster to another");
        self.cluster_id = cluster_id;
        self.snapshot_voters = Arc::new([voter]);
    }

    pub(super) fn append(&mut self, entry: Entry) {
        debug_assert_eq!(entry.position.index, self.last().index + 1, "a log has no holes");
        match &entry.operation {
            Operation::NoOp => {}
            Operation::Configuration(voters) => self.configurations.push((entry.position.index, Arc::clone(voters))),
            Operation::Update(update) => {
                self.newest = self.newest.max(Some(update.write));
                self.files.insert(update.file, update.copy());
            }
        }
        self.entries.push_back(entry);
    }

    /// Deletes the entry at an index and all that follow it.
    pub(super) fn truncate(&mut self, from_index: u64) {
        self.entries.retain(|entry| entry.position.index < from_index);
        self.configurations.retain(|(index, _)| *index < from_index);
        let mut files = self.snapshot.files.clone();
        for update in self.entries.iter().filter_map(Entry::update) {
            files.insert(update.file, update.copy());
        }
        keep_damage(&mut files, &self.files);
        self.files = files;
    }

    /// Moves the entries up to an index into the snapshot.
    pub(super) fn compact(&mut self, through_index: u64) {
        while self.snapshot_end().index < through_index
            && let Some(entry) = self.entries.pop_front()
        {
            self.snapshot.position = entry.position;
            match entry.operation {
                Operation::NoOp => {}
                Operation::Configuration(voters) => self.snapshot_voters = voters,
                Operation::Update(update) => {
                    self.snapshot.files.insert(update.file, update.copy());
                    let writes = Arc::make_mut(&mut self.snapshot.writes);
                    writes.push_back((update.write, update.version));
                    if writes.len() > WRITES_REMEMBERED {
                        self.forgotten = self.forgotten.max(writes.pop_front().map(|(write, _)| write));
                    }
                }
            }
        }
        self.configurations.retain(|(index, _)| *index > through_index);
    }

    /// Replaces the whole log by a snapshot.
    pub(super) fn install(&mut self, Snapshot { state, voters, forgotten }: Snapshot) {
        let newest = state.writes.iter().map(|(write, _)| *write).max().max(forgotten);
        let snapshot = state;
        let files = snapshot.files.clone();
        let cluster_id = self.cluster_id;
        *self = Self { snapshot, snapshot_voters: voters, forgotten, files, newest, cluster_id, ..Self::default() };
    }

    /// The files of the snapshot as the disk returns them, with any bit rot.
    pub(super) fn read_snapshot_files(&self) -> FileMap {
        let mut files = self.snapshot.files.clone();
        keep_damage(&mut files, &self.files);
        files
    }

    /// The latest copy of a file, rebuilt from its entry if the log still has that.
    pub(super) fn logged_copy(&self, file: FileId) -> Option<Copy> {
        let Seen::InLog(update) = self.seen(self.files().get(&file)?.write) else { return None };
        Some(update.copy())
    }

    pub(super) fn rot(&mut self, file: FileId, bit: u64) -> bool {
        rot(self.files.get_mut(&file), bit)
    }

    pub(super) fn repair(&mut self, file: FileId, copy: &Copy) -> bool {
        repair(&mut self.snapshot.files, file, copy);
        repair(&mut self.files, file, copy)
    }
}

impl ConsensusLog for Log {
    fn snapshot_end(&self) -> Position {
        self.snapshot.position
    }

    fn last(&self) -> Position {
        self.entries.back().map_or(self.snapshot_end(), |entry| entry.position)
    }

    fn entry(&self, index: u64) -> Option<LogEntry> {
        let entry = self.get(index)?;
        let kind = match &entry.operation {
            Operation::NoOp => EntryKind::NoOp,
            Operation::Configuration(voters) => EntryKind::Configuration { voters: voters.len() },
            Operation::Update(update) => {
                EntryKind::Update { file: update.file, version: update.version, write: update.write }
            }
        };
        Some(LogEntry { position: entry.position, kind })
    }

    fn voters(&self) -> &[Voter] {
        self.voters_at(u64::MAX)
    }

    fn cluster_id(&self) -> u32 {
        self.cluster_id
    }
}
