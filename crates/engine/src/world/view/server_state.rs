//! What a server knows that the view leaves out: its clock, its lease, its window and its timestamps.

use core::ops::Range;

use super::types::WaitingView;
use crate::replication::{Copy, Instance, Version};
use crate::sim::{EventId, FileId, ServerId, Span, Time};
use crate::world::engine::World;

/// The updates that a server has sent and not yet acknowledged, and the writes that wait for room.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct WindowView {
    /// How many updates may be in flight at once.
    pub size: usize,
    /// The updates in flight, oldest first.
    pub in_flight: Vec<(FileId, Version)>,
    /// The files of the queued writes, in order.
    pub queued: Vec<FileId>,
}

impl WindowView {
    fn of(instance: &Instance) -> Option<Self> {
        let size = instance.window()?;
        let Some(waiting) = instance.waiting() else {
            return Some(Self { size, in_flight: Vec::new(), queued: Vec::new() });
        };
        // Updates are acknowledged in order, so all from the oldest unacknowledged one to the log's end are in flight.
        let oldest = (waiting.file, waiting.version);
        let logged = (1..=instance.log_end()?.index).rev().map_while(|index| instance.written_at(index));
        let mut in_flight: Vec<_> = logged.take_while(|update| *update != oldest).chain([oldest]).collect();
        in_flight.reverse();
        Some(Self { size, in_flight, queued: waiting.queued })
    }
}

impl World {
    /// What a server's own clock shows.
    #[must_use]
    pub fn clock(&self, server: ServerId) -> Option<Time> {
        Some(self.cluster.servers.get(server)?.clock.reading(self.now))
    }

    /// How long the work in a server's queue will take.
    #[doc(hidden)]
    #[must_use]
    pub fn backlog(&self, server: ServerId) -> Option<Span> {
        Some(self.cluster.servers.get(server)?.backlog(self.now))
    }

    /// A server's latest read lease by its own clock, even if that has expired. `None` if it would serve no reads
    /// under one.
    #[must_use]
    pub fn lease(&self, server: ServerId) -> Option<Range<Time>> {
        let leases = self.cluster.servers.get(server)?.instances().filter_map(|(_, instance)| instance.lease());
        leases.max_by_key(|lease| lease.end)
    }

    /// The window of a server that takes writes. If it leads several groups, this is the fullest one.
    #[must_use]
    pub fn window(&self, server: ServerId) -> Option<WindowView> {
        let windows =
            self.cluster.servers.get(server)?.instances().filter_map(|(_, instance)| WindowView::of(instance));
        windows.max_by_key(|window| window.in_flight.len() + window.queued.len())
    }

    /// What a server waits for in the group of this file.
    #[doc(hidden)]
    #[must_use]
    pub fn waiting(&self, server: ServerId, file: FileId) -> Option<WaitingView> {
        self.waiting_view(self.cluster.servers.instance(server, self.cluster.catalogue.group(file)?)?)
    }

    /// Whether this event stored a copy that was corrupt when it arrived.
    #[doc(hidden)]
    #[must_use]
    pub fn stored_corrupt_copy(&self, event: EventId) -> bool {
        self.corrupt_stores.contains(&event)
    }

    /// The version of a file that a running server shows its readers. It may hold a newer one.
    #[must_use]
    pub fn visible_version(&self, server: ServerId, file: FileId) -> Option<Version> {
        Some(self.cluster.servers.instance(server, self.cluster.catalogue.group(file)?)?.copy_shown(file)?.version)
    }

    /// The copy of a file that a server would have after a crash.
    #[must_use]
    pub fn durable_copy(&self, server: ServerId, file: FileId) -> Option<&Copy> {
        self.cluster.servers.instance(server, self.cluster.catalogue.group(file)?)?.copy_on_disk(file)
    }

    /// The timestamp of a running server's copy, if timestamps decide between the writes of its file.
    #[must_use]
    pub fn timestamp(&self, server: ServerId, file: FileId, version: Version) -> Option<Time> {
        self.cluster.servers.instance(server, self.cluster.catalogue.group(file)?)?.timestamp(file, version)
    }
}
