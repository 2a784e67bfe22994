//! What can be seen of a world. Nothing here changes what happens.

pub(crate) mod consensus;
mod divergence;
pub(crate) mod file;
mod groups;
pub(crate) mod ripple;
mod sentences;
pub(crate) mod server_state;
pub(crate) mod service;
mod snapshot;
pub(crate) mod types;
mod writes;

use super::cluster::ClusterState;
use super::ledger::reader::LedgerReader;
use super::membership::ClusterMembership;
use super::requests::Requests;
use crate::sim::Time;

/// Builds the views of one moment.
#[derive(Clone, Copy)]
pub(crate) struct Viewer<'a> {
    pub now: Time,
    pub cluster: &'a ClusterState,
    pub requests: &'a Requests,
    pub membership: &'a ClusterMembership,
    pub ledger: LedgerReader<'a>,
}
