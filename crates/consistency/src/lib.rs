//! Checks what clients saw: linearizability, session guarantees, stale reads and rolled-back reads.
//!
//! ```
//! use replicarium_consistency::{Answer, Call, History, Level, Operation, Outcome, TimeUnit, check};
//!
//! let mut history = History::new(TimeUnit::Microseconds);
//! history.push(Operation::new("C1", "notes.txt", Call::Write("v1".into()), 0, Outcome::ok(10)))?;
//! history.push(Operation::new("C1", "notes.txt", Call::Write("v2".into()), 20, Outcome::ok(30)))?;
//! history.push(Operation::new("C2", "notes.txt", Call::Read, 40, Outcome::read(50, Some("v1".into()))))?;
//!
//! let report = check(&history);
//! assert_eq!(report.holds(Level::Linearizable), Answer::No);
//! assert_eq!(report.sentence(), "C2 read v1 after the write of v2 had been acknowledged.");
//! # Ok::<(), replicarium_consistency::InvalidOperation>(())
//! ```

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod anomalies;
mod blame;
mod budget;
mod edits;
#[cfg(feature = "formats")]
pub mod formats;
mod history;
#[cfg(feature = "serde")]
pub mod json;
mod judge;
mod linearizability;
pub mod picture;
mod problem;
mod register;
mod report;
mod session_guarantees;
mod text;
mod wording;

pub use budget::Budget;
pub use history::{Call, Edit, History, HistoryTime, InvalidOperation, Operation, Outcome, TimeUnit, Value};
pub use judge::{Judge, Progress, check, check_within};
pub use report::{
    Anomaly, AnomalyKind, Answer, Blame, BlameKind, KeyReport, Level, Limit, LinearizationPoint, Report, Verdict,
};
