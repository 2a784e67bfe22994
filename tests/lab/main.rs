//! The built page in a real browser, end to end. `cargo xtask test lab` serves the page and runs these.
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
