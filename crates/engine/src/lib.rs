//! The deterministic core of Replicarium. Programs use it through the crate `replicarium`.
//!
//! The modules are layers, lowest first: [`sort`], [`text`], [`sim`], [`notation`], [`replication`], [`client`],
//! [`event`], [`check`], [`world`]. Each uses only those before it.

pub mod check;
pub mod client;
pub mod event;
pub mod notation;
pub mod replication;
pub mod sim;
pub mod sort;
pub mod text;
pub mod world;
