//! Who answers readers where the primary leaves that to another server.

use super::engine::World;
use crate::check::Oracle as _;
use crate::replication::Instance;
use crate::sim::{GroupId, ServerId};

impl World {
    /// Who answers readers in the place of the group's primary, if another server does.
    #[must_use]
    pub fn reader(&self, group: GroupId) -> Option<ServerId> {
        let primary = self.membership(group)?.primary?;
        self.servers.instance(primary, group).and_then(Instance::reader)
    }
}
