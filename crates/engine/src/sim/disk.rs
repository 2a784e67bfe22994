//! A disk: what is written to it survives a crash once it is synced.

use std::collections::VecDeque;

use serde::{Deserialize, Serialize};

use super::{Latency, Span, Stream};

/// State that lives on a disk and changes by records.
pub trait Durable: Clone + Default + core::fmt::Debug {
    /// One change of the state.
    type Record: Clone + core::fmt::Debug;

    /// Applies a change.
    fn apply(&mut self, record: Self::Record);

    /// The bytes that the state takes on the disk.
    fn size_bytes(&self) -> u64;
}

/// A disk's current condition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DiskCondition {
    /// Whether it rejects writes, regardless of its capacity.
    pub full: bool,
    /// The slowdown of syncs. 1 is normal, and the largest number means [`DiskCondition::STALLED`].
    pub slow_factor: u16,
}

impl DiskCondition {
    /// A disk that starts no sync until it is repaired.
    pub const STALLED: Self = Self { full: false, slow_factor: u16::MAX };

    /// Whether it starts no sync.
    #[must_use]
    pub const fn is_stalled(self) -> bool {
        self.slow_factor == Self::STALLED.slow_factor
    }
}

impl Default for DiskCondition {
    fn default() -> Self {
        Self { full: false, slow_factor: 1 }
    }
}

/// The device that syncs what the protocols of one server write.
///
/// One sync runs at a time and covers all records that were written before it began (group commit).
#[derive(Clone, Debug)]
pub struct Disk {
    sync_time: Latency,
    bytes_per_second: u64,
    stream: Stream,
    unsynced_count: usize,
    unsynced_bytes: u64,
    syncing_count: usize,
    condition: DiskCondition,
}

/// A protocol's part of a disk: the durable state, and the records that were written but not yet synced.
#[derive(Clone, Debug)]
pub struct Volume<D: Durable> {
    durable: D,
    /// What the device has, if records were cached since the last sync.
    before_cache: Option<D>,
    /// What a crash of the process leaves, if it has passed some of the cached records to the operating system.
    written_out: Option<D>,
    unsynced: VecDeque<D::Record>,
    synced_count: u64,
}

impl Disk {
    /// A disk whose syncs take `sync_time`, drawn from `stream`, and the time to write the bytes.
    #[must_use]
    pub fn new(sync_time: Latency, bytes_per_second: u64, stream: Stream) -> Self {
        Self {
            sync_time,
            bytes_per_second: bytes_per_second.max(1),
            stream,
            unsynced_count: 0,
            unsynced_bytes: 0,
            syncing_count: 0,
            condition: DiskCondition::default(),
        }
    }

    /// Its current condition.
    #[must_use]
    pub fn condition(&self) -> DiskCondition {
        self.condition
    }

    /// Changes its condition.
    pub fn set_condition(&mut self, condition: DiskCondition) {
        self.condition = DiskCondition { slow_factor: condition.slow_factor.max(1), ..condition };
    }

    /// A record of `size_bytes` was written to one of its volumes.
    pub fn on_written(&mut self, size_bytes: u64) {
        self.unsynced_count += 1;
        self.unsynced_bytes += size_bytes;
    }

    /// Starts syncing everything written so far, and returns how long that takes. `None` if a sync is running, there is
    /// nothing to sync, or the disk has stalled.
    pub fn begin_sync(&mut self) -> Option<Span> {
        if self.syncing_count > 0 || self.unsynced_count == 0 || self.condition.is_stalled() {
            return None;
        }
        self.syncing_count = self.unsynced_count;
        let transfer = self.unsynced_bytes.saturating_mul(1_000_000) / self.bytes_per_second;
        self.unsynced_bytes = 0;
        let usual = self.sync_time.draw(&mut self.stream) + Span::from_micros(transfer);
        Some(Span::from_micros(usual.as_micros().saturating_mul(u64::from(self.condition.slow_factor))))
    }

    /// Ends the running sync. Returns how many of the oldest records are now on disk.
    pub fn end_sync(&mut self) -> usize {
        let count = core::mem::take(&mut self.syncing_count);
        self.unsynced_count -= count;
        count
    }

    /// Drops all unsynced records.
    pub fn crash(&mut self) {
        self.unsynced_count = 0;
        self.unsynced_bytes = 0;
        self.syncing_count = 0;
    }
}

impl<D: Durable> Volume<D> {
    /// The synced state.
    #[must_use]
    pub fn durable(&self) -> &D {
        &self.durable
    }

    /// Direct access to the synced state, for injecting bit rot.
    pub fn durable_mut(&mut self) -> &mut D {
        &mut self.durable
    }

    /// Whether something was written that a crash would lose.
    #[must_use]
    pub fn has_unsynced(&self) -> bool {
        !self.unsynced.is_empty()
    }

    /// Writes a record, which a crash loses until it is synced.
    pub fn write(&mut self, record: D::Record) {
        self.unsynced.push_back(record);
    }

    /// Applies the oldest unsynced record.
    pub fn sync_one(&mut self) {
        if let Some(record) = self.unsynced.pop_front() {
            self.durable.apply(record);
            self.synced_count += 1;
        }
    }

    /// Like [`Self::sync_one`], but a power cut undoes the record until the cache is flushed.
    pub(crate) fn cache_one(&mut self) {
        self.before_cache.get_or_insert_with(|| self.durable.clone());
        self.sync_one();
    }

    /// Ends the caching of records. They are kept if they were flushed, and undone otherwise.
    pub(crate) fn empty_cache(&mut self, is_flushed: bool) {
        self.written_out = None;
        if let Some(before) = self.before_cache.take()
            && !is_flushed
        {
            self.durable = before;
        }
    }

    /// The state without the cached records, if there are any.
    pub(crate) fn before_cache(&self) -> Option<&D> {
        self.before_cache.as_ref()
    }

    /// The cached records that only the process has go to the operating system, or else are undone.
    pub(crate) fn empty_buffer(&mut self, is_written_out: bool) {
        let Some(before) = &self.before_cache else { return };
        if is_written_out {
            self.written_out = Some(self.durable.clone());
        } else {
            self.durable = self.written_out.as_ref().unwrap_or(before).clone();
        }
    }

    /// The states that a crash can go back to.
    pub(crate) fn earlier_states_mut(&mut self) -> impl Iterator<Item = &mut D> {
        self.before_cache.iter_mut().chain(&mut self.written_out)
    }

    /// How many records were synced since the server started.
    #[must_use]
    pub fn synced_count(&self) -> u64 {
        self.synced_count
    }

    /// Drops all unsynced records.
    pub fn crash(&mut self) {
        self.unsynced.clear();
        self.synced_count = 0;
    }

    /// The disk is replaced by an empty one.
    pub fn wipe(&mut self) {
        self.crash();
        self.durable = D::default();
        self.before_cache = None;
        self.written_out = None;
    }
}

impl<D: Durable> Default for Volume<D> {
    fn default() -> Self {
        Self {
            durable: D::default(),
            before_cache: None,
            written_out: None,
            unsynced: VecDeque::new(),
            synced_count: 0,
        }
    }
}
