//! When a server whose heartbeat shows other memberships gets all of them again.

use litemap::LiteMap;

use super::configuration::Configuration;
use crate::replication::{ALWAYS_AWAKE_FILES, GroupPlacement};
use crate::sim::{ServerId, Time};

/// Among many groups, a difference must last for so many units. A shorter one is usually a decision in flight, and
/// resending for each would wake every group for each new file.
const PATIENCE_UNITS: u64 = 4;

#[derive(Clone, Debug, Default)]
pub(super) struct Resending {
    differs_since: LiteMap<ServerId, Time>,
}

impl Resending {
    /// Returns whether to resend now.
    pub fn on_heartbeat(&mut self, configuration: &Configuration, now: Time, server: ServerId, differs: bool) -> bool {
        let since = self.differs_since.remove(&server).unwrap_or(now);
        let mut adjustable =
            configuration.groups.values().filter(|spec| matches!(spec.placement, GroupPlacement::Adjustable(_)));
        let waits = differs
            && now.since(since) < configuration.timing.units(PATIENCE_UNITS)
            && adjustable.nth(ALWAYS_AWAKE_FILES).is_some();
        if waits {
            self.differs_since.insert(server, since);
        }
        differs && !waits
    }
}
