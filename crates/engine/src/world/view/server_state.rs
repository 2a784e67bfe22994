//! What a server knows that the view leaves out: its clock, its lease, its window and its timestamps.

use core::ops::Range;

use super::Viewer;
use super::types::WaitingView;
use crate::replication::{Instance, Version};
use crate::sim::{FileId, ServerId, Time};

/// The updates that a server has sent and not yet acknowledged, and the writes that wait for room.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WindowView {
    /// How many updates may be in flight at once.
    pub size: usize,
    /// The updates in flight, oldest first.
    pub in_flight: Vec<(FileId, Version)>,
    /// The files of the queued writes, in order.
    pub queued: Vec<FileId>,
}

impl WindowView {
    fn from_instance(instance: &Instance) -> Option<Self> {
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

impl Viewer<'_> {
    pub fn lease(&self, server: ServerId) -> Option<Range<Time>> {
        let leases = self.cluster.servers.get(server)?.instances().filter_map(|(_, instance)| instance.lease());
        leases.max_by_key(|lease| lease.end)
    }

    pub fn window(&self, server: ServerId) -> Option<WindowView> {
        let windows = self
            .cluster
            .servers
            .get(server)?
            .instances()
            .filter_map(|(_, instance)| WindowView::from_instance(instance));
        windows.max_by_key(|window| window.in_flight.len() + window.queued.len())
    }

    pub fn waiting(&self, server: ServerId, file: FileId) -> Option<WaitingView> {
        self.waiting_view(self.cluster.servers.instance(server, self.cluster.catalogue.group(file)?)?)
    }
}
