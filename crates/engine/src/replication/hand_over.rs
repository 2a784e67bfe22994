//! A primary that is being removed finishes its updates before the coordinator looks for its successor, as in Raft's
//! leadership transfer (Ongaro 2014, §3.10).
//!
//! The coordinator sets [`Membership::hands_over`]. The primary accepts no new writes from then on, and their clients
//! retry. Once the other members have its whole log it reports `MayLeave` about itself, and the election begins.

use super::{MemberReport, Membership, Timing};
use crate::sim::Time;

/// After this many units the coordinator begins the election anyway. The primary then accepts writes again, because the
/// coordinator may be down.
pub(super) const HAND_OVER_UNITS: u64 = 20;

/// The primary's side of a hand-over.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct HandOver {
    began: Option<Time>,
    /// The membership for which it has reported that it is ready.
    reported: Option<u64>,
}

impl HandOver {
    pub fn on_membership(&mut self, now: Time, membership: &Membership) {
        self.began = membership.hands_over.then(|| self.began.unwrap_or(now));
    }

    /// The report may have been lost.
    pub fn on_tick(&mut self) {
        self.reported = None;
    }

    pub fn is_under_way(&self, now: Time, timing: Timing) -> bool {
        self.began.is_some_and(|began| now.since(began) < timing.units(HAND_OVER_UNITS))
    }

    /// No update is in flight any more. Returns the report that says so, unless it was just sent.
    pub fn ready(&mut self, membership: &Membership) -> Option<MemberReport> {
        let epoch = membership.epoch;
        let replica = membership.primary?;
        let membership = membership.number;
        let is_new = self.reported.replace(membership) != Some(membership);
        is_new.then_some(MemberReport::MayLeave { epoch, membership, replica })
    }
}
