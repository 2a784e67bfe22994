//! Random faults that a command starts in a running cluster: their kinds, rates and durations.

use serde::{Deserialize, Serialize};

use crate::event::RandomFaultKind;
use crate::sim::Span;

/// The maximum rate of one kind of fault, in hundredths per minute and server: 600 per minute.
pub const RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS: u32 = 60_000;
/// The maximum duration of one chaos command: ten minutes.
pub const CHAOS_SPAN_LIMIT: Span = Span::from_millis(600_000);

/// One kind of random fault, with its rate and duration.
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
