//! The survival ledger: for each file, what was acknowledged, what is left of it, and whether clients can read it.
//!
//! A row joins the answers of three parts, and predicts nothing by itself: the assessor's verdict, the membership's
//! advice, and the next step of a restore.
//!
//! # Edge cases
//!
//! - Raft servers and multi-primary sites rebuild a corrupt copy from their log when a read finds it, so that log counts as
//!   a copy. The other protocols use their logs only for catching up. A file whose copies are all corrupt is lost there,
//!   unless it is adjustable. Then it is unavailable, because a further copy is made from the log. With one intact copy,
//!   it is at risk.
//! - An acknowledged deletion is lost when the primary has an earlier version. Without a primary, it is lost when no disk
//!   has the deletion and some disk has an earlier version. If every earlier version is gone too, the file stays deleted.
//! - Under quorums, a deletion that was carried out but not acknowledged outlasts its tombstones, unless a running replica
//!   still has a value.
//! - Reads from replicas count towards reachability only where the protocol promises that they are current, as a chain
//!   with apportioned reads does.

pub(crate) mod reader;
pub(crate) mod rows;
pub(crate) mod services;

pub use super::assessment::evidence::{Deletion, FileEvidence, Holding, Reach, ServedBy, Share};
pub use super::assessment::quorums::QuorumEvidence;
pub use super::assessment::verdict::Verdict;
pub use super::cluster::leaders::Votes;
pub use rows::{Ledger, LedgerRow};
pub use services::{
    CriticalZone, RecoveryStep, ServiceRecovery, ServiceRow, ServiceTrouble, ServiceVerdict, SinglePoint,
};
