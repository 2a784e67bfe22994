//! The deterministic core of Replicarium. Programs use it through the crate `replicarium`.
//!
//! The modules are layers, lowest first: [`text`], [`sim`], [`notation`], [`replication`], [`client`],
//! [`event`], [`check`], [`world`]. Each uses only those before it.

// The unit tests run natively, so `wasm-pack test` need not compile this crate twice.
#![cfg(not(all(test, target_arch = "wasm32")))]

pub mod check;
pub mod client;
pub mod event;
pub mod notation;
pub mod replication;
pub mod sim;
pub mod text;
pub mod world;
