//! Failure cases for real databases, and the outcomes that real servers gave.
//!
//! A [`Case`] uses its system's own settings and names no port, process or file, so a simulator can run it too and
//! compare its [`Outcome`] with the [`Recording`]. `tests/databases/README.md` describes the format.

mod asked;
mod case;
mod files;
mod outcome;
mod row;
mod step;
mod system;
#[cfg(test)]
mod tests;

pub use asked::{Asked, Status};
pub use case::{Case, Settings};
pub use files::{Comparison, Program};
pub use outcome::{Answer, Outcome, Recording};
pub use row::{Lost, RowOutcome, Rows, Setup, Writes};
pub use step::{Action, Condition, Node, Step};
pub use system::System;
