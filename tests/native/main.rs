//! Tests that only run natively: the analyses, policy changes and the code's layers.
#![cfg(not(target_arch = "wasm32"))]

#[path = "../support/allocator.rs"]
mod allocator;
mod audit;
mod authoring;
mod causality;
mod chains;
mod chaos;
#[path = "../support/depth.rs"]
mod depth;
mod durability;
mod experiment;
mod export;
mod layers;
mod leaderless;
mod ledger;
#[cfg(feature = "report")]
mod names;
mod nines;
#[path = "../support/parallel.rs"]
mod parallel;
mod policy;
mod presets;
mod protocols;
mod raft;
mod released;
mod search;
mod why;
