//! The two marks of a loss: when it became unavoidable, and when it was complete.

use replicarium_engine::check::LostWrite;
use replicarium_engine::replication::Version;
use replicarium_engine::sim::{EventId, FileId, OperationId};
use replicarium_engine::world::ledger::Verdict;

use super::trace::Trace;
use crate::session::Session;

/// A lost acknowledged write, and the two events that mark its loss.
///
/// A write is lost when no server has it and the cluster continues without it. Either condition makes the other only a
/// matter of time. A write that died with its server is missed later, and a write on a replaced primary is truncated
/// when that server returns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The file.
    pub file: FileId,
    /// The version that was written.
    pub version: Version,
    /// The write.
    pub operation: OperationId,
    /// The event at which its client received the ack.
    pub done: Option<EventId>,
    /// The event that made the loss unavoidable: the last copy was lost, or a server without it became primary.
    pub certain: EventId,
    /// The event that completed the loss: the later of those two, as far as they have happened.
    pub carried_out: EventId,
}

impl Session {
    /// The acknowledged writes that are lost now, in ledger order.
    #[must_use]
    pub fn losses(&self) -> Vec<Loss> {
        let rows = self.world.ledger().rows.into_iter().filter(|row| row.verdict == Verdict::LostAcknowledged);
        let of_file = |file| self.world.lost_writes(file).into_iter().filter_map(move |lost| marks(self, file, lost));
        rows.flat_map(|row| of_file(row.file)).collect()
    }
}

fn marks(session: &Session, file: FileId, lost: LostWrite) -> Option<Loss> {
    let trace = Trace::new(session, session.events(), file, lost.operation)?;
    // A write with an earlier timestamp is lost as soon as it is acknowledged and a server has compared the two.
    let outranked = lost.outranked_by.and(trace.discarded.first().copied().max(trace.done));
    let marks = [outranked.or(trace.emptied), trace.promoted].into_iter().flatten();
    // A write to a primary that had already been replaced was doomed from the start.
    let certain = marks.clone().min().or(trace.taken.values().copied().max()).or(trace.done)?.max(trace.logged);
    let carried_out = marks.fold(certain, EventId::max);
    Some(Loss { file, version: trace.version, operation: lost.operation, done: trace.done, certain, carried_out })
}
