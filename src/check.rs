//! The survival ledger, the invariants and the metrics.

pub use replicarium_engine::check::{
    Acknowledged, ByteCounts, COPIES_FILES_LIMIT, COPIES_POINTS_LIMIT, Checker, Claim, CopiesAt, CopiesOverTime,
    CopyHealth, FAILOVERS_LIMIT, FailoverTimes, Invariant, LostWrite, Meter, Metrics, Obstacle, Operations, Oracle,
    Phrase, Repairs, ReplicaLag, Row, ServiceMetrics, SiteDifference, Statement, Times, VIOLATIONS_LIMIT, Violation,
    WriteHistory, check_converged,
};
pub use replicarium_engine::world::ledger::{
    Deletion, FileEvidence, Holding, Ledger, LedgerRow, QuorumEvidence, Reach, RecoveryStep, ServedBy, ServiceRecovery,
    ServiceRow, ServiceTrouble, Share, SinglePoint, Verdict, Votes,
};
