//! How slowly time has to pass for the table to be followed. A rate is virtual time per time on the wall clock.

use replicarium_engine::replication::Importance;
use replicarium_session::Session;

use crate::Table;
use crate::grid::failover::FailoverPhase;
use crate::payload::Payload;
use crate::time::milliseconds;
use crate::transfer::{Place, Transfer};

/// The shortest times on screen.
const CONTENT_MS: f64 = 1_400.0;
const ACK_MS: f64 = 800.0;
const FAILOVER_PHASE_MS: f64 = 1_200.0;
/// Each phase of a failover is slowed for so many heartbeats, since it may never end.
const SILENT_HEARTBEATS: u64 = 5;
const NOTICED_HEARTBEATS: u64 = 1;

fn rate(transfer: &Transfer, screen_ms: f64) -> f64 {
    milliseconds(transfer.arrives.since(transfer.sent)) / screen_ms
}

impl Table {
    /// The highest rate at which a failover or a backup can be seen.
    pub fn rate_for_events(&self, session: &Session) -> f64 {
        let events = self.transfers.iter().filter(|one| one.is_badge() || one.to == Place::Backup);
        let failovers = self.grid.failovers.iter().filter_map(|failover| {
            let span = session.settings().timing().units(match failover.phase {
                FailoverPhase::Silent => SILENT_HEARTBEATS,
                FailoverPhase::Noticed => NOTICED_HEARTBEATS,
                FailoverPhase::TakenOver { .. } => return None,
            });
            let cause = session.events().incidents().iter().rfind(|event| event.importance() == Importance::Fault)?;
            (session.now() < cause.at + span).then(|| milliseconds(span) / FAILOVER_PHASE_MS)
        });
        events.map(|one| rate(one, CONTENT_MS)).chain(failovers).fold(f64::INFINITY, f64::min)
    }

    /// The highest rate at which the messages can be read.
    pub fn rate_for_messages(&self) -> f64 {
        let labelled = self.transfers.iter().filter(|one| self.has_labels() && !one.is_doomed);
        let rates = labelled.filter_map(|one| match one.payload {
            Payload::Content(_) | Payload::Deletion => Some(rate(one, CONTENT_MS)),
            _ if !self.acks.is_empty() => Some(rate(one, ACK_MS)),
            _ => None,
        });
        rates.fold(f64::INFINITY, f64::min)
    }
}
