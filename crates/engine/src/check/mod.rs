//! Invariants, metrics and the survival ledger.
//!
//! The world computes the survival ledger itself. The invariants and the metrics observe a world from outside: they
//! read its events and query its state through [`Oracle`].

mod claim;
mod headline;
mod history;
mod invariants;
mod ledger;
mod metrics;
mod oracle;
mod quorums;
mod reach;
mod sites;
mod statement;
mod verdict;

pub use claim::{Claim, SiteDifference};
pub use history::{Acknowledged, LostWrite, WriteHistory};
pub use invariants::{Checker, Invariant, VIOLATIONS_LIMIT, Violation, check_converged};
pub use ledger::{CopyHealth, Deletion, FileEvidence, Holding, Ledger, LedgerRow, ServedBy, Share, Verdict};
pub use metrics::{
    COPIES_FILES_LIMIT, COPIES_POINTS_LIMIT, CopiesAt, CopiesOverTime, FAILOVERS_LIMIT, FailoverTimes, Meter, Metrics,
    Operations, Repairs, ReplicaLag, Row, StaleReads, Times,
};
pub use oracle::{ByteCounts, Oracle};
pub use quorums::QuorumEvidence;
pub use reach::{Obstacle, Reach, Votes};
pub(crate) use sites::SiteEvidence;
pub use statement::{Phrase, Statement};
