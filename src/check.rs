//! The survival ledger, the invariants and the metrics.

pub use replicarium_engine::check::{
    Acknowledged, ByteCounts, COPIES_FILES_LIMIT, COPIES_POINTS_LIMIT, Checker, Claim, CopiesAt, CopiesOverTime,
    CopyHealth, Deletion, FAILOVERS_LIMIT, FailoverTimes, FileEvidence, Holding, Invariant, Ledger, LedgerRow,
    LostWrite, Meter, Metrics, Obstacle, Operations, Oracle, Phrase, QuorumEvidence, Reach, Repairs, ReplicaLag, Row,
    ServedBy, Share, SiteDifference, Statement, Times, VIOLATIONS_LIMIT, Verdict, Violation, Votes, WriteHistory,
    check_converged,
};
// The names of earlier releases.
pub use replicarium_engine::check::{
    ByteCounts as Bytes, FileEvidence as Evidence, Oracle as GroundTruth, WriteHistory as LedgerBook,
};
