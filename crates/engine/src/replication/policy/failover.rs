//! The rules by which real databases choose a primary.

use serde::{Deserialize, Serialize};

use super::{ControlPolicy, Failover};
use crate::notation::{Value, words};

/// Which server the coordinator promotes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum Successor {
    /// The most up-to-date in-sync server, once enough have answered to reveal every acknowledged update.
    #[default]
    BestInSync,
    /// The most up-to-date server that answers, in sync or not.
    BestReachable,
    /// The first in-sync server, whatever its log. A server that has just restarted comes last.
    FirstInSync,
    /// Like `BestInSync`, but once every in-sync disk is lost, only an operator can promote a server with older data.
    OnlyInSync,
}

/// What happens to a primary that restarts before it is suspected.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum AfterRestart {
    /// There is an election, unless failover is manual.
    #[default]
    Elect,
    /// It remains primary if it has kept its disk.
    Resume,
    /// It remains primary even with an empty disk.
    AlwaysResume,
}

words!(
    /// Which server the coordinator promotes.
    SuccessorWord(Successor):
    "best in sync" => Successor::BestInSync,
    "best reachable" => Successor::BestReachable,
    "first in sync" => Successor::FirstInSync,
    "only in sync" => Successor::OnlyInSync,
);

words!(
    /// What happens to a primary that restarts before it is suspected.
    AfterRestartWord(AfterRestart):
    "elect" => AfterRestart::Elect,
    "resume" => AfterRestart::Resume,
    "always resume" => AfterRestart::AlwaysResume,
);

impl From<Successor> for Value {
    fn from(successor: Successor) -> Self {
        Self::Word(SuccessorWord::word_of(successor))
    }
}

impl From<AfterRestart> for Value {
    fn from(rule: AfterRestart) -> Self {
        Self::Word(AfterRestartWord::word_of(rule))
    }
}

impl ControlPolicy {
    /// Whether the coordinator may appoint a primary that lacks acknowledged updates which another server has.
    pub(crate) fn may_appoint_stale(&self) -> bool {
        !matches!(self.successor, Successor::BestInSync | Successor::OnlyInSync)
            || self.after_restart == AfterRestart::AlwaysResume
    }

    /// Whether a running primary continues after an operator has promoted another server.
    pub(crate) fn leaves_old_primary(&self) -> bool {
        self.keep_old_primary && self.failover == Failover::Manual
    }

    /// Whether an in-sync set of this size admits no more replicas. The others then follow asynchronously.
    pub(crate) fn is_in_sync_set_full(&self, servers: usize) -> bool {
        servers > self.sync_replicas
    }
}
