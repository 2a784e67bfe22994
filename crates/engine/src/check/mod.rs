//! Invariants, metrics, and the claims that sentences are built from.
//!
//! The invariants and the metrics observe a world from outside: they read its events and query its state through
//! [`Oracle`].

mod claim;
mod copy_health;
mod history;
mod invariants;
mod metrics;
mod obstacle;
mod oracle;
mod scope;
mod statement;

pub use claim::{Claim, SiteDifference};
pub use copy_health::CopyHealth;
pub use history::{Acknowledged, LostWrite, WriteHistory};
pub use invariants::{Checker, Invariant, VIOLATIONS_LIMIT, Violation, check_converged};
pub use metrics::{
    COPIES_FILES_LIMIT, COPIES_POINTS_LIMIT, CopiesAt, CopiesOverTime, FAILOVERS_LIMIT, FailoverTimes, Meter, Metrics,
    Operations, Outage, Repairs, ReplicaLag, Row, ServiceMetrics, Times,
};
pub use obstacle::Obstacle;
pub use oracle::{ByteCounts, Oracle};
pub use scope::{Omission, Scope};
pub use statement::{Phrase, Statement};
