//! The tests of the analyses, of changing policies and of the code's layers, which run natively only.
#![cfg(not(target_arch = "wasm32"))]

mod audit;
mod authoring;
mod causality;
mod chains;
mod chaos;
mod cluster;
mod layers;
mod leaderless;
mod ledger;
mod memory;
mod policy;
mod protocols;
mod raft;
mod released;
mod why;
