//! The specification of a replica group.

use super::{Acks, GroupPlacement, Policy, ProtocolKind};
use crate::sim::TierId;

/// A group's placement and protocol.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct GroupSpec {
    /// Where its members come from.
    pub placement: GroupPlacement,
    /// What it runs.
    pub protocol: ProtocolKind,
    /// The tier to which its members are kept. The world chooses such members, since the coordinator knows no tiers.
    pub tier: Option<TierId>,
}

impl GroupSpec {
    /// With fewer members than this, writes would not get the acks that the policy or a client asks for.
    pub(crate) fn fewest_members(&self, policy: &Policy) -> usize {
        if !(self.protocol.is_managed() && self.keeps_files()) {
            return 1;
        }
        let terms = self.protocol.promises(policy).acks;
        let of_clients = policy.clients.iter().filter_map(|(_, options)| options.acks);
        let members = |acks: Acks| if let Acks::Count(count) = acks { count + 1 } else { 1 };
        of_clients.chain([terms.by]).map(members).fold(terms.in_sync_min, usize::max)
    }

    /// Whether its members keep files, which a new member must receive first.
    #[must_use]
    pub fn keeps_files(&self) -> bool {
        self.protocol.keeps_files()
    }
}
