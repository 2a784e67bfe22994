//! Which servers a file or a service may use.

use super::ClusterState;
use crate::replication::{GroupPlacement, Policy};
use crate::sim::{GroupId, ServerId, TierId};
use crate::world::command::error::CommandError;

impl ClusterState {
    pub fn tier(&self, group: GroupId) -> Option<TierId> {
        self.catalogue.spec(group)?.tier
    }

    pub fn may_hold(&self, server: ServerId, group: GroupId) -> bool {
        self.settings.tiers.admits(self.tier(group), server)
    }

    /// The number of servers in a tier, or else in the cluster.
    pub fn server_count(&self, tier: Option<TierId>) -> usize {
        tier.map_or(self.servers.count(), |tier| self.settings.tiers.servers(tier).len())
    }

    /// Checks that tiers of these sizes are enough for their leaderless files under this policy.
    pub fn check_tier_sizes(&self, policy: &Policy, size: impl Fn(TierId) -> usize) -> Result<(), CommandError> {
        for (_, spec) in self.catalogue.groups() {
            if let (Some(tier), GroupPlacement::Ring { factor, .. }) = (spec.tier, &spec.placement)
                && let Some((_, reason)) = spec.protocol.conflict(policy, Some(*factor), size(tier))
            {
                return Err(self.tier_conflict(Some(tier), reason));
            }
        }
        Ok(())
    }

    pub(super) fn tier_conflict(&self, tier: Option<TierId>, reason: String) -> CommandError {
        CommandError::ImpossibleSetting(match tier {
            Some(tier) => format!("{reason}; only the servers of the tier {} count", self.settings.tiers.name(tier)),
            None => reason,
        })
    }
}
