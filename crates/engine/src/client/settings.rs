//! A client's workload, location and timeouts.

use serde::{Deserialize, Serialize};

use super::Workload;
use crate::sim::{Span, ZoneId};

/// Which member of a group a client reads from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReadTarget {
    /// The primary, or the tail of a chain. Its answers were acknowledged under the policy.
    Primary,
    /// A member in the client's own zone if there is one, otherwise any member. The answer may be stale.
    Nearest,
    /// Each member in turn. This spreads the load, but the answer may be stale.
    Any,
}

/// A client's settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientSettings {
    /// The zone that it is in; by default it is outside all zones.
    pub zone: Option<ZoneId>,
    /// How long it waits for the outcome of an operation.
    pub time_out: Span,
    /// How long it waits before it repeats a lookup of the primary or, if allowed, retries an operation.
    pub attempt_time_out: Span,
    /// The maximum number of attempts for a change. Reads are retried until the timeout.
    pub attempts: u8,
    /// Whether retries carry the same idempotency key, so that the server can recognize them. Without one, a change
    /// whose ack was lost is applied twice.
    pub with_key: bool,
    /// Where its workload reads.
    pub read_from: ReadTarget,
    /// What it does in the background.
    pub workload: Option<Workload>,
    /// How many copies the files of its workload have. By default, every server has one.
    pub replication_factor: Option<u8>,
}

impl Default for ClientSettings {
    /// A client outside of all zones that waits 800 ms, asks again after 150 ms, and sends each change once.
    fn default() -> Self {
        Self {
            zone: None,
            time_out: Span::from_millis(800),
            attempt_time_out: Span::from_millis(150),
            attempts: 1,
            with_key: true,
            read_from: ReadTarget::Primary,
            workload: None,
            replication_factor: None,
        }
    }
}
