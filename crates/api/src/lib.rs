//! The engine for JavaScript and TypeScript: the class `Session` of the npm package.
//!
//! `docs/npm.md` explains it to those who use it. Everything here goes through [`replicarium_session::Session`], the
//! only door to the engine, and hands out the shapes of [`replicarium_report`]. Wrong input is thrown as an `Error`
//! with the engine's sentence.

mod command;
mod consistency;
mod convert;
mod exercise;
mod guard;
mod session;
mod types;

pub use consistency::{check, check_with_options};
pub use exercise::grade;
pub use session::{Session, scenarios, version};
