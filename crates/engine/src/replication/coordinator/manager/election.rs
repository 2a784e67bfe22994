//! A search for a new primary of a group: who may become it, and who has promised to follow.

use crate::replication::mutation::{Mutation, broken};
use std::collections::{BTreeMap, BTreeSet};

use crate::replication::{Epoch, Incarnation, Position, Timing};
use crate::sim::{ServerId, Time};

/// How many units an election waits for in-sync servers that are not suspected and don't answer.
const WAIT_UNITS: u64 = 2;
/// The same where such a server may be the only one with an acknowledged update. The wait has an end because the server's
/// heartbeats may arrive while nothing reaches it.
const LONG_WAIT_UNITS: u64 = 200;

/// Who may become the primary that is looked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Candidates {
    /// The in-sync servers, of which the most up-to-date is chosen.
    InSync,
    /// The server that an operator named, whatever it lacks.
    Named(ServerId),
    /// The primary that there was, which has its disk and begins a new epoch with what is on it. With manual failover
    /// nobody else may take its place unless an operator says so.
    OldPrimary(ServerId),
    /// The in-sync servers, once this one has promised to follow: with manual failover a primary that is to go hands over
    /// by itself, and nobody takes its place if it fails before.
    AfterHandOver(ServerId),
}

impl Candidates {
    /// The only server that may become primary, if there is but one.
    pub(super) fn only(self) -> Option<ServerId> {
        match self {
            Self::InSync | Self::AfterHandOver(_) => None,
            Self::Named(server) | Self::OldPrimary(server) => Some(server),
        }
    }
}

/// A search for a new primary.
#[derive(Clone, Debug)]
pub(super) struct Election {
    epoch: Epoch,
    candidates: Candidates,
    started: Time,
    promises: BTreeMap<ServerId, (Incarnation, Position)>,
    /// The primary that is to be replaced, if there was one.
    old_primary: Option<ServerId>,
    without_candidate: bool,
    /// Whether only the long wait keeps it from ending.
    pub(super) is_deferred: bool,
}

impl Election {
    pub(super) fn new(epoch: Epoch, candidates: Candidates, old_primary: Option<ServerId>, now: Time) -> Self {
        let promises = BTreeMap::new();
        Self { epoch, candidates, started: now, promises, old_primary, without_candidate: false, is_deferred: false }
    }

    /// The epoch of the primary that is looked for.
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

    /// Who has promised to follow, and how far the log of each goes.
    pub(super) fn promised(&self) -> impl Iterator<Item = (ServerId, Position)> + '_ {
        self.promises.iter().map(|(server, (_, last))| (*server, *last))
    }

    pub(super) fn has_promised(&self, server: ServerId) -> bool {
        self.promises.contains_key(&server)
    }

    /// Whether the log of a server that has promised goes just as far.
    pub(super) fn is_as_far(&self, server: ServerId, last: Position) -> bool {
        self.promises.get(&server).is_some_and(|(_, position)| *position == last)
    }

    /// Whether it has waited long enough for those that don't answer.
    pub(super) fn has_waited(&self, now: Time, timing: Timing) -> bool {
        now.since(self.started) >= timing.units(WAIT_UNITS)
    }

    /// Whether it has waited long enough even for a server that may have the only copy of an acknowledged update.
    pub(super) fn has_waited_long(&self, now: Time, timing: Timing) -> bool {
        now.since(self.started) >= timing.units(LONG_WAIT_UNITS)
    }

    /// Too few servers promise; says whether that is news.
    pub(super) fn finds_nobody(&mut self) -> bool {
        !core::mem::replace(&mut self.without_candidate, true)
    }

    pub(super) fn on_promise(&mut self, from: ServerId, incarnation: Incarnation, last: Position) {
        self.promises.insert(from, (incarnation, last));
    }

    /// The server is taken out of the cluster: an operator who named it has to do with another.
    pub(super) fn part_with(&mut self, server: ServerId) {
        self.forget(server);
        if self.candidates == Candidates::Named(server) {
            self.candidates = Candidates::InSync;
        }
    }

    /// What the server promised counts no more: it has started anew.
    pub(super) fn forget(&mut self, server: ServerId) {
        self.promises.remove(&server);
    }

    /// Nobody is in sync any more, so that everybody may be chosen from now on: all get time to answer, since the best of
    /// them is wanted and not the first.
    pub(super) fn widen(&mut self, now: Time) {
        self.started = now;
    }

    /// Whether an operator may end it by naming another: too few servers promise, and it was said so, or one server is
    /// waited for.
    pub(super) fn may_be_in_vain(&self) -> bool {
        self.without_candidate || matches!(self.candidates, Candidates::OldPrimary(_) | Candidates::AfterHandOver(_))
    }

    /// Whether it is this server's hand-over, and the server has not promised yet to follow another.
    pub(super) fn awaits_hand_over_of(&self, server: ServerId) -> bool {
        self.candidates == Candidates::AfterHandOver(server) && !self.has_promised(server)
    }

    /// Whether it can't end as it was meant to without this server.
    pub(super) fn depends_on(&self, server: ServerId) -> bool {
        self.candidates.only() == Some(server) || self.candidates == Candidates::AfterHandOver(server)
    }

    /// Whether this server is the primary that is to be replaced.
    pub(super) fn replaces(&self, server: ServerId) -> bool {
        self.old_primary == Some(server)
    }
}

/// The most up-to-date of those that promised; of equals one that is to stay, then the one with the lowest id.
/// Where every in-sync server has all that was acknowledged, staying comes first.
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
