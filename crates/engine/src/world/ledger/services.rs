//! What the ledger says about a service.

use core::fmt;

use crate::check::Scope;
use crate::sim::{Content, ServerId, ZoneId};
use crate::world::command::{Command, Placement};
use crate::world::membership::advice::Advice;

/// The state of a service, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum ServiceVerdict {
    /// Calls succeed, also after the kill of any one server that was tried.
    Up,
    /// Calls succeed, but the kill of one server would stop them.
    AtRisk,
    /// It refuses calls, because it gets more than its active instances can serve or queue.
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
pub struct ServiceTrouble {
    /// [`ServiceVerdict::Down`] or [`ServiceVerdict::Overloaded`].
    pub verdict: ServiceVerdict,
    /// The cause, as a clause.
    pub cause: String,
    /// Whether its instances run, but can't read its file.
    pub lacks_file: bool,
    /// If it is overloaded, the calls per second that the instances which answer can serve.
    pub capacity: Option<u64>,
}

impl ServiceTrouble {
    pub(crate) fn down(cause: String) -> Self {
        Self { verdict: ServiceVerdict::Down, cause, lacks_file: false, capacity: None }
    }

    pub(crate) fn overloaded(cause: String, capacity: u64) -> Self {
        Self { verdict: ServiceVerdict::Overloaded, cause, lacks_file: false, capacity: Some(capacity) }
    }

    /// Whether it has the worse verdict, or is an overload with less capacity.
    #[must_use]
    pub fn is_worse_than(&self, other: &Self) -> bool {
        self.verdict > other.verdict || (self.verdict == other.verdict && self.capacity < other.capacity)
    }
}

/// How an outage or an overload has ended in copies of the world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ServiceRecovery {
    /// Nobody has to act.
    ByItself,
    /// These steps end it, if the cluster can settle after each.
    After(Vec<RecoveryStep>),
    /// Nothing that was tried ends it.
    NotFound,
}

impl ServiceRecovery {
    /// The advice up to the first step that is none.
    pub fn advice(&self) -> impl Iterator<Item = &Advice> {
        let steps = if let Self::After(steps) = self { &steps[..] } else { &[] };
        steps.iter().map_while(RecoveryStep::advice)
    }
}

/// One action of an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RecoveryStep {
    /// Follow this advice.
    Follow(Advice),
    /// Write the file of this name again.
    Rewrite(String),
}

impl RecoveryStep {
    /// The command that takes the step. A rewrite gives the file a sample text.
    #[must_use]
    pub fn command(&self) -> Command {
        match self {
            Self::Follow(advice) => advice.command(),
            Self::Rewrite(file) => Command::Write {
                file: file.clone(),
                content: Content::new(b"Written again"),
                placement: Placement::EveryServer,
            },
        }
    }

    pub(crate) fn advice(&self) -> Option<&Advice> {
        if let Self::Follow(advice) = self { Some(advice) } else { None }
    }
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

/// A zone whose loss stops or overloads a service, as a trial has shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CriticalZone {
    /// The zone.
    pub zone: ZoneId,
    /// Its running servers that have a job for the service. If there is only one, that is a single point of failure too.
    pub servers: Vec<ServerId>,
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
    /// The first of the steps that have improved the verdict in a trial. `None` if there are none, or if the first is to
    /// write the service's file again.
    pub advice: Option<Advice>,
    /// How its trouble ends, if it is down or overloaded.
    pub recovery: Option<ServiceRecovery>,
    /// The single points of failure. Under overload they are the kills that stop it, and none is tried while it is down.
    pub single_points: Vec<SinglePoint>,
    /// The zones that are single points of failure, in their order. They don't change the verdict. `None` while the
    /// service is down or overloaded, since none is tried then.
    pub critical_zones: Option<Vec<CriticalZone>>,
    /// What the search for those has left out.
    pub scope: Scope,
}
