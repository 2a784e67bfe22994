//! The table of a cluster, with its caption and advice. The front page, figures and the lab all show it.
//!
//! Everything but [`view`] is free of the browser.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]
#![allow(
    missing_docs,
    clippy::missing_errors_doc,
    clippy::must_use_candidate,
    clippy::return_self_not_must_use,
    reason = "only the player and the lab use this crate"
)]

pub mod acks;
pub mod advice;
pub mod backup;
pub mod backup_task;
mod callers;
pub mod caption;
pub mod claim;
pub mod evidence;
pub mod grid;
pub mod lines;
pub mod model;
pub mod monitor;
pub mod opening;
pub mod origin;
pub mod payload;
pub mod redesign;
pub mod result;
pub mod time;
pub mod transfer;
pub mod trial;
pub mod verdicts;
pub mod view;
pub mod visitors;
pub mod wait;

pub use replicarium_scenario::website;

pub use model::{FILES_LIMIT, Overview, SERVERS_LIMIT, Table, UndoState, has_room, summary};
pub use origin::is_free_play;
