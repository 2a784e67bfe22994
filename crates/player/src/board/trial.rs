//! Kills that were only tried, in a copy of the world.

use replicarium_engine::sim::ServerId;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Trial {
    /// Two servers, unless the cluster has only one.
    pub(crate) killed: Vec<ServerId>,
    /// The names of the files whose latest version no server has afterwards.
    pub(crate) lost: Vec<String>,
}

/// The trials that the table shows.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ShownTrials {
    pub(crate) passed: Vec<Trial>,
    /// The one whose servers are dimmed.
    pub(crate) current: Option<Trial>,
}
