//! The unit of the timers that have no setting of their own.

use crate::sim::Span;

/// The default heartbeat interval, and so the unit of a cluster with default settings.
pub(super) const DEFAULT_UNIT: Span = Span::from_millis(50);

/// How fast a cluster runs. A timer without a setting of its own is a number of units.
///
/// The unit is the heartbeat interval, because timers are checked with the heartbeats. Where a round trip takes longer,
/// the unit is the round trip, because a timer must leave time for an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Timing {
    heartbeat_every: Span,
    /// The typical time for a request to a server, a sync and the answer, over the slowest kind of link.
    pub(crate) round_trip: Span,
    /// The typical round trip between two nodes of the coordinator.
    pub(crate) coordinator_round_trip: Span,
    /// The longest timeout of any client.
    pub(crate) client_timeout: Span,
}

impl Timing {
    /// The timing of a cluster whose links and disks take no time.
    pub(crate) const fn from_heartbeats(heartbeat_every: Span) -> Self {
        Self { heartbeat_every, round_trip: Span::ZERO, coordinator_round_trip: Span::ZERO, client_timeout: Span::ZERO }
    }

    /// The duration of `count` units.
    #[must_use]
    pub fn units(self, count: u64) -> Span {
        self.heartbeat_every.max(self.round_trip).times(count)
    }

    /// The duration of `count` round trips to a server, each with a sync.
    #[must_use]
    pub fn round_trips(self, count: u64) -> Span {
        self.round_trip.times(count)
    }

    /// A wait that suits the default settings, lengthened in proportion if this cluster is slower. It is never
    /// shortened.
    #[must_use]
    pub fn stretch(self, wait: Span) -> Span {
        let micros = u128::from(wait.as_micros()) * u128::from(self.units(1).as_micros());
        let stretched = u64::try_from(micros / u128::from(DEFAULT_UNIT.as_micros())).unwrap_or(u64::MAX);
        wait.max(Span::from_micros(stretched))
    }

    /// The unit among the nodes of the coordinator, which use neither the servers' links nor their disks.
    pub(crate) fn coordinator_unit(self) -> Span {
        self.heartbeat_every.max(self.coordinator_round_trip)
    }
}
