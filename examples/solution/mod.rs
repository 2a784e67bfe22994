//! A solution of the blanks in `examples/student/server.rs`, and the common mistakes.
//!
//! With the feature `solution`, the engine includes them all as protocols, so that the project's tests can run them.
//! Delete this folder before you hand out the exercise.

mod mistakes;
mod server;

pub use mistakes::{Mistake, Mistaken};

use crate::replication::student::Member;

/// The protocol of `server.rs`, correct or with one mistake.
pub type Solution = Member<Mistaken>;
