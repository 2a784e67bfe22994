//! The built page in a real browser, end to end. `cargo xtask test lab` serves the page and runs these.
//!
//! The layout tests check dialogs and views at four sizes, and each distinct arrangement of the stage in a sample of 20
//! scenarios at two. `--deep` checks all of them, and every scenario, at twelve. `--full` also checks every step of
//! every story in a figure of three sizes (`tests/site/legibility.mjs`).
#![cfg(not(target_arch = "wasm32"))]

#[path = "../support/allocator.rs"]
mod allocator;
mod boxes;
mod branches;
mod browser;
mod challenge;
mod commands;
mod compare;
mod copies;
mod course;
#[path = "../support/depth.rs"]
mod depth;
mod editor;
mod engine_notice;
mod exercise;
mod exports;
mod faults;
mod first_steps;
mod front;
mod hand_in;
mod history;
mod in_sight;
mod isolation;
mod lesson;
mod measured;
mod names;
mod new_cluster;
mod opening;
mod policy;
mod pool;
mod protocols;
mod room;
mod scenario_file;
mod shots;
mod spacetime;
mod speed;
mod stories;
mod time;
mod tour;
mod tries;
mod unreadable;
mod wait;
