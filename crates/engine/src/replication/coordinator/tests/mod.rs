//! The coordinator by itself: what it decides when servers come, go, fall silent and lose their disks.
//!
//! Each decision is held against [`laws`], whatever a test is about; [`drawn`] has it decide about all kinds of things, and
//! [`consensus`] has three nodes decide together. [`consensus_rules`] tests each of their rules on one node.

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
