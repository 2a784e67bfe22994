//! The state that outlives the clusters of a group.

use crate::replication::{Epoch, OperatorRequest};

/// What a forced configuration has to know of the past, which may be on no disk any more.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Forcings {
    last_cluster_id: u32,
    /// The highest epoch that has had a leader. A new cluster starts above it, so that no term is reported twice.
    highest_epoch: Epoch,
}

impl Forcings {
    pub fn on_leader(&mut self, epoch: Epoch) {
        self.highest_epoch = self.highest_epoch.max(epoch);
    }

    pub fn any(self) -> bool {
        self.last_cluster_id > 0
    }

    pub fn next_request(&mut self) -> OperatorRequest {
        self.last_cluster_id += 1;
        OperatorRequest::ForceConfiguration { cluster_id: self.last_cluster_id, term: self.highest_epoch }
    }
}
