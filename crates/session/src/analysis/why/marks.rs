//! The two marks of a loss: when it was certain, and when it was carried out.

use replicarium_engine::check::{LostWrite, Verdict};
use replicarium_engine::replication::Version;
use replicarium_engine::sim::{EventId, FileId, OperationId};

use super::trace::Trace;
use crate::session::Session;

/// An acknowledged write that is lost, and the two events that mark its loss.
///
/// A write is lost when nobody has it any more and when the cluster goes on without it. Whichever comes first makes the
/// other only a matter of time: a copy that a killed server took with it is missed later, and a copy on a server that
/// another has replaced is cut off when it returns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Loss {
    /// The file.
    pub file: FileId,
    /// The version that was written.
    pub version: Version,
    /// The write.
    pub operation: OperationId,
    /// The event with which its client was told ok.
    pub done: Option<EventId>,
    /// The event with which it became certain: the last copy was gone, or a server without it became primary.
    pub certain: EventId,
    /// The event with which it was carried out: by then no server had it, and a server without it was primary, as far as
    /// either has come.
    pub carried_out: EventId,
}

impl Session {
    /// The acknowledged writes that are lost now, in the order of the ledger, each with its two marks.
    #[must_use]
    pub fn losses(&self) -> Vec<Loss> {
        let rows = self.world.ledger().rows.into_iter().filter(|row| row.verdict == Verdict::LostAcknowledged);
        let of_file = |file| self.world.lost_writes(file).into_iter().filter_map(move |lost| marks(self, file, lost));
        rows.flat_map(|row| of_file(row.file)).collect()
    }
}

fn marks(session: &Session, file: FileId, lost: LostWrite) -> Option<Loss> {
    let trace = Trace::of(session, session.events(), file, lost.operation)?;
    // A write with an earlier timestamp is lost as soon as it is acknowledged and a server has compared the two.
    let outranked = lost.outranked_by.and(trace.discarded.first().copied().max(trace.done));
    let marks = [outranked.or(trace.emptied), trace.promoted].into_iter().flatten();
    // What was written to a primary that had been replaced was lost from the beginning.
    let certain = marks.clone().min().or(trace.taken.values().copied().max()).or(trace.done)?.max(trace.logged);
    let carried_out = marks.fold(certain, EventId::max);
    Some(Loss { file, version: trace.version, operation: lost.operation, done: trace.done, certain, carried_out })
}
