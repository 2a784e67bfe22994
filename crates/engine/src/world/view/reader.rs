//! The server that answers reads, where that is not the primary.

use crate::check::Oracle as _;
use crate::sim::{GroupId, ServerId};
use crate::world::engine::World;

impl World {
    /// The server to which clients send their reads, if it is not the group's primary.
    #[must_use]
    pub fn reader(&self, group: GroupId) -> Option<ServerId> {
        let primary = self.membership(group)?.primary?;
        self.coordinators.best_informed()?.reader(group).filter(|reader| *reader != primary)
    }
}
