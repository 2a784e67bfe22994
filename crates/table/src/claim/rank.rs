//! Which claims matter most when a caption has no room for all.

use super::service::ServiceFact;
use super::{AttackFact, ClusterFact, Fate, ServerFact, TableClaim};
use crate::caption::Tone;

impl TableClaim {
    /// The lowest comes first. Claims of the same rank keep their order.
    pub(crate) fn rank(&self) -> u8 {
        match self {
            Self::Files(_, Fate::Lost | Fate::WriteLost) => 0,
            _ if self.tone() == Tone::Bad => 1,
            _ if self.is_bad_news() => 2,
            Self::Server(_, ServerFact::Silent(_))
            | Self::Cluster(ClusterFact::Electing(_) | ClusterFact::TookOver { .. } | ClusterFact::IsFailover)
            | Self::OfService(
                _,
                ServiceFact::AwaitsFailover { .. } | ServiceFact::TookOver(_) | ServiceFact::Replaced(_),
            ) => 3,
            _ => 4,
        }
    }

    /// A loss, an outage and an attack's verdict with its limits are never left out.
    pub(crate) fn is_essential(&self) -> bool {
        match self {
            // The next fix needs the room.
            Self::Attack(AttackFact::Survived { .. }) => false,
            Self::Attack(_) => true,
            Self::OfService(_, fact) if fact.is_outage() => true,
            _ => matches!(self.tone(), Tone::Bad | Tone::Strong),
        }
    }
}
