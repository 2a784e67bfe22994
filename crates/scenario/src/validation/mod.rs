//! Checks that involve several sections: references, and settings that don't fit the cluster.

pub(crate) mod acks;
pub(crate) mod quorums;
pub(crate) mod references;
mod services;
