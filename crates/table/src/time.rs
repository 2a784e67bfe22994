//! Spans of virtual time.

use replicarium_engine::sim::Span;

/// The run continues for at least this long after an action.
pub const AFTER_ACTION: Span = Span::from_millis(1_000);

#[allow(clippy::cast_precision_loss, reason = "a run lasts an hour at most")]
pub fn milliseconds(span: Span) -> f64 {
    span.as_micros() as f64 / 1_000.0
}
