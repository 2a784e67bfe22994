//! Sessions and their analyses. Programs use them through the crate `replicarium`.
//!
//! [`analysis`] is a layer above the session, which never imports it. The two share a crate because
//! [`Session::why`] is a method, and Rust allows methods only in the crate of their type.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

pub mod analysis;
mod session;

pub use session::HEADLESS_TITLE;
pub use session::InterpreterTimeouts;
pub use session::RunInput;
pub use session::load_judge;
pub use session::{
    Anomaly, BRANCHES_LIMIT, Begun, Branch, BranchError, BranchId, Branches, ChaosTally, ConsistencyPromise, Doing,
    ENGINE_VERSION, EVENTS_LIMIT, EventIter, EventList, ExpectationResult, Fork, Fulfilment, HistoryRecorder,
    JudgedHistory, LINK_LIMIT_CHARACTERS, LinkError, LinkSource, Opened, Opening, OpeningError, Run, RunIsFull,
    STAND_IN_ABOVE_BYTES, Session, SharedAddress, StepResult, Stop, StoredBranches, StoredError, Subject, Turn, Visit,
    Witness, command_label, is_this_engine, rewrite_link, rounded_time,
};
