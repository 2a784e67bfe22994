//! The survival ledger, the invariants and the metrics.

pub use replicarium_engine::check::*;
// The names of earlier releases.
pub use replicarium_engine::check::{
    ByteCounts as Bytes, FileEvidence as Evidence, Oracle as GroundTruth, WriteHistory as LedgerBook,
};
