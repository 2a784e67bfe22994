//! One folder for each protocol. None of them knows another, or the registry that lists them.

pub mod chain;
pub mod erasure;
pub mod multi_primary;
pub mod one_copy;
pub mod primary_replica;
pub mod quorum;
pub mod raft;
pub mod script;
pub mod service;
/// A solution to the protocol exercise for students.
#[cfg(feature = "solution")]
#[rustfmt::skip] // Teachers delete the folder.
#[path = "../../../../../examples/solution/mod.rs"]
pub mod solution;
/// The protocol that students write.
#[cfg(feature = "student")]
#[path = "../../../../../examples/student/given/mod.rs"]
pub mod student;
#[cfg(test)]
pub(super) mod toy;
