//! The election of a group's primary: the candidates, and the promises received so far.

use litemap::LiteMap;

use crate::replication::mutation::{Mutation, broken};
use std::collections::BTreeSet;

use crate::replication::{Epoch, Incarnation, Position, Timing};
use crate::sim::{ServerId, Time};

/// How many units an election waits for in-sync servers that are not suspected and don't answer.
const WAIT_UNITS: u64 = 2;
/// The longer wait for a server that may hold the only copy of an acknowledged update. It is bounded because the
/// server's heartbeats may arrive even though no message reaches it.
const LONG_WAIT_UNITS: u64 = 200;

/// The servers that may win an election.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Candidates {
    /// The in-sync servers, of which the most up-to-date is chosen.
    InSync,
    /// The server that an operator named, even if it lacks updates.
    Named(ServerId),
    /// The server with which a group starts again, after all its data was lost.
    Founder(ServerId),
    /// The previous primary, which still has its disk and starts a new epoch from it. With manual failover no other
    /// server may replace it unless an operator says so.
    OldPrimary(ServerId),
    /// The in-sync servers, once this one has promised. With manual failover a leaving primary hands over voluntarily,
    /// and is not replaced if it fails first.
    AfterHandOver(ServerId),
}

impl Candidates {
    /// The sole candidate, if there is only one.
    pub(super) fn only(self) -> Option<ServerId> {
        match self {
            Self::InSync | Self::AfterHandOver(_) => None,
            Self::Named(server) | Self::Founder(server) | Self::OldPrimary(server) => Some(server),
        }
    }
}

/// An election in progress.
#[derive(Clone, Debug)]
pub(super) struct Election {
    epoch: Epoch,
    candidates: Candidates,
    started: Time,
    promises: LiteMap<ServerId, (Incarnation, Position)>,
    /// The primary that is to be replaced, if there was one.
    old_primary: Option<ServerId>,
    without_candidate: bool,
    /// Whether only the long wait keeps it from finishing.
    pub(super) is_deferred: bool,
}

impl Election {
    pub(super) fn new(epoch: Epoch, candidates: Candidates, old_primary: Option<ServerId>, now: Time) -> Self {
        let promises = LiteMap::new();
        Self { epoch, candidates, started: now, promises, old_primary, without_candidate: false, is_deferred: false }
    }

    /// The epoch of the new primary.
    pub(super) fn epoch(&self) -> Epoch {
        self.epoch
    }

    pub(super) fn candidates(&self) -> Candidates {
        self.candidates
    }

    /// The primary that is to be replaced, if there was one.
    pub(super) fn old_primary(&self) -> Option<ServerId> {
        self.old_primary
    }

    /// The servers that have promised, each with the end of its log.
    pub(super) fn promised(&self) -> impl Iterator<Item = (ServerId, Position)> + '_ {
        self.promises.iter().map(|(server, (_, last))| (*server, *last))
    }

    pub(super) fn has_promised(&self, server: ServerId) -> bool {
        self.promises.contains_key(&server)
    }

    /// Whether the server has promised and its log ends at `last`.
    pub(super) fn log_ends_at(&self, server: ServerId, last: Position) -> bool {
        self.promises.get(&server).is_some_and(|(_, position)| *position == last)
    }

    /// Whether the wait for unresponsive servers is over.
    pub(super) fn has_waited(&self, now: Time, timing: Timing) -> bool {
        now.since(self.started) >= timing.units(WAIT_UNITS)
    }

    /// Whether it has waited long enough even for a server that may have the only copy of an acknowledged update.
    pub(super) fn has_waited_long(&self, now: Time, timing: Timing) -> bool {
        now.since(self.started) >= timing.units(LONG_WAIT_UNITS)
    }

    /// Records that too few servers have promised. Returns whether this is the first time.
    pub(super) fn mark_no_candidate(&mut self) -> bool {
        !core::mem::replace(&mut self.without_candidate, true)
    }

    pub(super) fn on_promise(&mut self, from: ServerId, incarnation: Incarnation, last: Position) {
        self.promises.insert(from, (incarnation, last));
    }

    /// The server has left the cluster. If an operator had named it, or it was to resume without one, any
    /// in-sync server may now win.
    pub(super) fn remove_server(&mut self, server: ServerId, resumes_automatically: bool) {
        self.forget(server);
        let was_resuming = resumes_automatically && self.candidates == Candidates::OldPrimary(server);
        if [Candidates::Named(server), Candidates::Founder(server)].contains(&self.candidates) || was_resuming {
            self.candidates = Candidates::InSync;
        }
    }

    /// Discards the server's promise, for example because it has restarted.
    pub(super) fn forget(&mut self, server: ServerId) {
        self.promises.remove(&server);
    }

    /// The in-sync set is now empty, so any server may win. Restarts the wait, so that the most up-to-date server wins
    /// rather than the fastest.
    pub(super) fn widen(&mut self, now: Time) {
        self.started = now;
    }

    /// Whether an operator may end it by naming a server: too few promises were reported, or it waits for one
    /// particular server.
    pub(super) fn may_be_stalled(&self) -> bool {
        self.without_candidate || self.candidates != Candidates::InSync
    }

    /// The server that an operator named may have failed since.
    pub(super) fn is_stalled(&self, is_silent: impl Fn(ServerId) -> bool) -> bool {
        self.without_candidate || self.candidates.only().is_some_and(is_silent)
    }

    /// Whether this is the server's hand-over and the server has not promised yet.
    pub(super) fn awaits_hand_over_of(&self, server: ServerId) -> bool {
        self.candidates == Candidates::AfterHandOver(server) && !self.has_promised(server)
    }

    /// Whether it cannot finish as intended without this server.
    pub(super) fn depends_on(&self, server: ServerId) -> bool {
        self.candidates.only() == Some(server) || self.candidates == Candidates::AfterHandOver(server)
    }

    /// Whether this server is the primary that is to be replaced.
    pub(super) fn replaces(&self, server: ServerId) -> bool {
        self.old_primary == Some(server)
    }
}

/// The first of the servers that promised, whatever its log. One that has restarted may have lost its page cache, so it
/// comes last. If all have restarted, the previous primary is chosen.
pub(super) fn first(
    promised: &[(ServerId, Position)],
    wanted: &BTreeSet<ServerId>,
    old_primary: Option<ServerId>,
    has_restarted: impl Fn(ServerId) -> bool,
) -> Option<(ServerId, Position)> {
    let rank =
        |server: ServerId| (has_restarted(server), !wanted.contains(&server), old_primary != Some(server), server);
    promised.iter().copied().min_by_key(|(server, _)| rank(*server))
}

/// The most up-to-date of the servers that promised. Ties go to a server that the placement wants, then to the lowest
/// id. If every in-sync server has all acknowledged updates, the placement takes priority.
pub(super) fn best(
    promised: &[(ServerId, Position)],
    wanted: &BTreeSet<ServerId>,
    all_have_all: bool,
) -> Option<(ServerId, Position)> {
    let differ = |one: fn(&Position) -> u64| promised.iter().any(|(_, last)| one(last) != one(&promised[0].1));
    let differ_in_epoch = differ(|last| last.epoch.0);
    if (differ_in_epoch || differ(|last| last.index)) && broken(Mutation::PromoteStale) {
        return promised.iter().copied().min_by_key(|(_, last)| *last);
    }
    let by_index_only = differ_in_epoch && broken(Mutation::CompareIndexOnly);
    let rank = |(server, last): &(ServerId, Position)| {
        let stays = wanted.contains(server);
        let last = if by_index_only { Position { index: last.index, ..Position::default() } } else { *last };
        (all_have_all && stays, last, stays, core::cmp::Reverse(*server))
    };
    promised.iter().copied().max_by_key(rank)
}
