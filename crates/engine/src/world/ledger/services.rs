//! What the ledger says about a service.

use core::fmt;

use crate::sim::ServerId;
use crate::world::membership::advice::Advice;

/// What every verdict about a service's single points of failure rests on.
pub const ROUTER_ASSUMPTION: &str = "The visitors' router is assumed not to fail.";

/// The state of a service, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ServiceVerdict {
    /// Calls succeed, also after the kill of any one server that was tried.
    Up,
    /// Calls succeed, but the kill of one server would stop them.
    AtRisk,
    /// It gets more calls than its active instances can serve.
    Overloaded,
    /// Calls fail, or wait for a failover.
    Down,
}

impl fmt::Display for ServiceVerdict {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Up => "up",
            Self::AtRisk => "one failure from down",
            Self::Overloaded => "overloaded",
            Self::Down => "down",
        })
    }
}

/// Why a service is down or overloaded.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServiceTrouble {
    /// [`ServiceVerdict::Down`] or [`ServiceVerdict::Overloaded`].
    pub verdict: ServiceVerdict,
    /// The cause, as a clause.
    pub cause: String,
    /// Whether its instances run, but can't read its file.
    pub lacks_file: bool,
}

/// A server whose kill stops or overloads a service, as a trial has shown.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SinglePoint {
    /// The server.
    pub server: ServerId,
    /// The service's state after the failover, before any instance is replaced.
    pub trouble: ServiceTrouble,
}

/// One service's line in the ledger.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ServiceRow {
    /// Its name.
    pub name: String,
    /// The verdict.
    pub verdict: ServiceVerdict,
    /// The verdict in sentences, with its reason, and what the service waits for or needs.
    pub reason: String,
    /// What an operator should do. `None` if nothing is needed, or the cluster recovers by itself.
    pub advice: Option<Advice>,
    /// The single points of failure. They are tried only while the service is up.
    pub single_points: Vec<SinglePoint>,
}
