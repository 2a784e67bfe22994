//! The survival ledger: for each file, what was acknowledged, what is left of it, and whether clients can read it.
//!
//! `judge` asks the model of the file's group: `single_log`, `quorums` or `sites`. A model collects the `evidence`, from
//! the servers' `holdings` and the clients' `reach`, and the rules in `verdict` make `rows` of it. Version
//! numbers can be right while the contents are wrong, which `values` checks.
//!
//! # Edge cases
//!
//! - Raft servers and multi-primary sites rebuild a corrupt copy from their log when a read finds it, so that log counts as
//!   a copy. The other protocols use their logs only for catching up. A file whose copies are all corrupt is lost there,
//!   unless it is adjustable. Then it is unavailable, because a further copy is made from the log.
//! - An acknowledged deletion is lost when the primary has an earlier version. Without a primary, it is lost when no disk
//!   has the deletion and some disk has an earlier version. If every earlier version is gone too, the file stays deleted.
//! - Under quorums, a deletion that was carried out but not acknowledged outlasts its tombstones, unless a running replica
//!   still has a value.
//! - Reads from replicas count towards reachability only where the protocol promises that they are current, as a chain
//!   with apportioned reads does.

mod diagnosis;
mod disks;
pub(crate) mod evidence;
mod failover;
mod holdings;
mod judge;
mod losses;
mod newer;
mod quorums;
mod reach;
mod restores;
mod retries;
pub(crate) mod rows;
mod single_log;
mod sites;
mod values;
mod verdict;

pub use super::cluster::leaders::Votes;
pub use evidence::{Deletion, FileEvidence, Holding, Reach, ServedBy, Share};
pub use quorums::QuorumEvidence;
pub use rows::{Ledger, LedgerRow, Verdict};
