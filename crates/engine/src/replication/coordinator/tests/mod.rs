//! The coordinator in isolation: what it decides when servers join, leave, fall silent and lose their disks.
//!
//! In every test, each decision is checked against [`laws`]. [`drawn`] feeds the coordinator random inputs, and
//! [`consensus`] runs three nodes together. [`consensus_rules`] tests each of their rules on one node.

mod consensus;
mod consensus_rules;
mod drawn;
mod lab;
mod last_holders;
mod laws;
mod members;
mod operator;
mod repairs;
mod search;
