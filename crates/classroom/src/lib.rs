//! The commands for teachers: `grade`, `lint` and `package`.
//!
//! This crate works on bytes. It has no file system, threads or clock of its own and gets what it needs from a
//! [`Host`], so the native program and the npm package run the same code.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

mod command;
mod course;
mod exercises;
mod export;
mod grade;
mod host;
mod intake;
mod lint;
mod package;
mod results;
mod site;
mod site_changes;
mod students;
mod text;

pub use command::Command;
pub use host::{FileKind, Host, Metadata, Outcome};
pub use text::quoted_path;
