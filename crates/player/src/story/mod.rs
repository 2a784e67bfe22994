//! The caption: what is happening in a run, in a sentence or two.
//!
//! The narrator builds the caption from claims, and takes every statement about the present from the ledger, so the
//! caption stays true after any action or jump in time.
//!
//! The answer to a variation (`[[try]]`) is shown once all its expectations are met. It is also shown at the end of an
//! unchanged built-in run, whose expectations the tests check.

mod answers;
mod beat;
mod catch_ups;
mod commands;
mod consensus;
mod elections;
mod narrator;
mod outcome;
mod quorum_tracker;
mod quorums;
mod sentences;
mod services;
mod shards;
mod sites;
mod survival;
mod vocabulary;
mod words;
mod write_names;

pub(crate) use beat::Beat;
pub(crate) use commands::takeover_time;
pub(crate) use narrator::{Narrator, QUIET};
pub use outcome::outcome;
pub(crate) use sentences::{caption, service_troubles};
pub(crate) use sites::has_siblings;
pub(crate) use survival::{better_backup, live_copies};
pub(crate) use words::{client_name, in_plain_words};
pub(crate) use write_names::WriteNames;
