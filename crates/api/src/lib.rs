//! The engine for JavaScript and TypeScript: the classes `Session` and `Cluster` of the npm package.
//!
//! `docs/testing/library.md` is the user guide.
//!
//! Everything here goes through [`replicarium_session::Session`], the only entry point
//! to the engine, and returns the types of [`replicarium_report`]. Invalid input throws an `Error` with the engine's
//! message.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod cluster;
mod command;
mod consistency;
mod convert;
mod database;
mod durability;
mod exercise;
mod guard;
mod interpreter;
mod search;
mod session;
mod types;

pub use consistency::{check, check_with_options};
pub use database::database;
pub use durability::durability;
pub use exercise::grade;
pub use interpreter::use_interpreter;
pub use session::{Session, scenarios, version};
