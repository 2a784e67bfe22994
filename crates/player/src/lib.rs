//! The story player, which visitors know as the simple view: one stage, one caption and a few buttons. It is the front page, and a figure in any other page.
//!
//! Everything but [`view`] and `program` is free of the browser, and tested natively.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]
#![cfg_attr(not(feature = "program"), allow(dead_code, reason = "much of it is reached only from `program`"))]

pub mod action;
mod advice;
mod demo;
pub mod dropped;
#[cfg(feature = "program")]
mod figure_parts;
mod free_play;
mod gallery;
pub mod history;
pub mod moments;
pub mod next_step;
mod options;
pub mod overview;
mod pace;
#[path = "../../../tests/support/parallel.rs"]
#[cfg(test)]
mod parallel;
mod parsed;
pub mod parts;
mod player;
pub mod privacy;
#[cfg(feature = "program")]
pub mod program;
pub mod related;
pub mod run;
mod search;
mod searched;
mod settings;
mod source;
pub mod story;
pub mod subject;
mod tally;
#[cfg(test)]
mod tests;
mod timeline;
pub mod topics;
mod undo;
pub mod view;
pub mod walkthrough;

pub use advice::hint;
// Only its features are wanted: see Cargo.toml.
#[cfg(feature = "shared-build")]
use csv as _;
