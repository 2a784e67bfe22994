//! Replication lag. The model's replicas are less than a second behind, which a connected replica need not be.
//!
//! The commands note the primary's position, wait, and then ask which replicas have reached it. The servers' own
//! figures don't suffice: PostgreSQL's `flush_lag` keeps its last value when a standby freezes, and Redis's `lag` is
//! only the time since the last reply.
//!
//! A replica lags in these cases:
//!
//! - PostgreSQL and Patroni: it has not flushed that position after 1 s, has a `flush_lag` of 1 s or more, or has not
//!   replied for over 30 s by its own clock.
//! - MongoDB: it has not journaled that position after 1 s, or has answered no heartbeat for over 5 s.
//! - Redis: it has not reported that position after 1.5 s, or has not replied for over 2 s. Replicas report once a
//!   second, so a lag of up to 1.5 s can go unnoticed.

use super::report_stalled;
use crate::files::fault_kind::FaultKind;
use crate::files::forms::Extract;

pub(super) const OLD_COMMAND: &str =
    "This output doesn't show how far the replicas are behind. Run the current status command on the primary.";

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Lag {
    UpToDate,
    Behind,
    Unknown,
}

/// Reports the lag of all replicas, and returns whether the answer must leave out those that are behind.
///
/// `replica` is the system's word for one.
pub(super) fn report(line: usize, lags: &[Lag], replica: &str, extract: &mut Extract) -> bool {
    if lags.contains(&Lag::Unknown) {
        extract.unknown_lag = Some(OLD_COMMAND);
    }
    if !lags.contains(&Lag::Behind) {
        return false;
    }
    if lags.iter().all(|lag| *lag == Lag::Behind) {
        let problem = format!("Every {replica} lags by a second or more, or has stopped replying");
        report_stalled(FaultKind::Lag, line, &problem, extract);
        return false;
    }
    true
}

pub(super) fn report_left_out(replica: &str, extract: &mut Extract) {
    extract.difference(&format!("A {replica} lags by a second or more, or has stopped replying, so it doesn't count."));
}
