//! Random faults that a person lets loose on a cluster that runs: which kinds, how often, for how long each.

use serde::{Deserialize, Serialize};

use crate::event::RandomFaultKind;
use crate::sim::Span;

/// The most faults of one kind in a minute at each server, in hundredths: 600.
pub const RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS: u32 = 60_000;
/// The longest time for which faults begin by one order: ten minutes.
pub const CHAOS_SPAN_LIMIT: Span = Span::from_millis(600_000);

/// One kind of random fault, and how often it comes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct RandomFault {
    /// The kind.
    pub kind: RandomFaultKind,
    /// How many begin in a minute at each server (or link, zone, node of the coordinator, or the whole cluster for a
    /// partition), in hundredths.
    pub per_minute_hundredths: u32,
    /// How long each lasts on average.
    pub lasts: Span,
}
