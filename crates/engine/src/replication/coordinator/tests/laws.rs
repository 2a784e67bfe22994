//! The invariants of each decision about a group, given the previous decision and the inputs since.

use std::collections::BTreeSet;

use super::lab::{Lab, Promise};
use crate::replication::{Acks, Failover, MemberReport, Membership, Position};
use crate::sim::ServerId;

/// The input that triggered a decision.
#[derive(Clone, Copy, Debug)]
pub enum Cause {
    Time,
    Heard,
    Report(ServerId, MemberReport),
    Removed,
    /// An operator has added a server or a group, drains a server, or names a primary.
    Configured,
}

/// Panics if the decision violates an invariant.
pub fn check(lab: &Lab, before: &Membership, after: &Membership, cause: Cause) {
    let context = || format!("{cause:?} at {}:\n{before:?}\n{after:?}", lab.now);
    assert!(after.number > before.number && after.epoch >= before.epoch, "decisions go forward: {}", context());
    if after.primary != before.primary && after.primary.is_some() {
        assert!(after.epoch > before.epoch, "another primary has an epoch of its own: {}", context());
    }
    let members = after.in_sync.iter().chain(&after.joining);
    for server in members {
        let named = after.incarnations.get(server);
        assert_eq!(named, lab.heard.get(server), "a decision records its members' incarnations: {}", context());
    }
    check_holders(lab, before, after, cause, &context);
    match after.primary {
        Some(primary) if after.epoch > before.epoch => check_leadership(lab, before, after, primary, &context),
        _ if !lab.spec().keeps_files() => {}
        _ => check_members(lab, before, after, cause, &context),
    }
}

/// The servers that may have an acknowledged update.
fn holders(membership: &Membership) -> BTreeSet<ServerId> {
    membership.in_sync.iter().chain(&membership.forgetful).chain(&membership.departed).copied().collect()
}

/// With a fixed number of acks an update may be on any holder, so holders are remembered until a primary reports that
/// enough other servers have everything.
fn check_holders(lab: &Lab, before: &Membership, after: &Membership, cause: Cause, context: &dyn Fn() -> String) {
    let is_fixed = matches!(lab.acks(), Acks::Count(_));
    for server in holders(before).difference(&holders(after)) {
        let may_go = may_leave(before, *server, cause);
        assert!(may_go || !is_fixed || !lab.spec().keeps_files(), "{server} is forgotten as a holder: {}", context());
        let was_removed = before.departed.contains(server);
        assert!(may_go || !was_removed, "no report released {server} as a holder: {}", context());
    }
}

/// Whether the primary has just reported, under the latest membership, that this server may leave.
fn may_leave(before: &Membership, server: ServerId, cause: Cause) -> bool {
    let Cause::Report(from, MemberReport::MayLeave { epoch, membership, replica }) = cause else { return false };
    before.primary == Some(from) && (epoch, membership, replica) == (before.epoch, before.number, server)
}

/// Without a new primary, every server that joins or leaves must have a reason.
fn check_members(lab: &Lab, before: &Membership, after: &Membership, cause: Cause, context: &dyn Fn() -> String) {
    let may_shrink = !matches!(lab.acks(), Acks::Count(_));
    for server in before.in_sync.difference(&after.in_sync) {
        let lags = match cause {
            Cause::Report(from, MemberReport::Lags { epoch, replica }) => {
                before.primary == Some(from) && epoch == before.epoch && replica == *server && replica != from
            }
            _ => false,
        };
        let is_silent = before.primary.is_some() && !lab.is_heard(*server);
        let has_reason = lab.forgot.contains(server)
            || (may_shrink && (lags || is_silent))
            || (before.leaving.contains(server) && may_leave(before, *server, cause));
        assert!(has_reason, "{server} left the in-sync set without a reason: {}", context());
    }
    // A server that an operator promoted may be asked to hand over at once, if it is leaving.
    let is_named = |server: &&ServerId| lab.named == Some(**server);
    for server in after.in_sync.difference(&before.in_sync).filter(|server| !is_named(server)) {
        let has_caught_up = match cause {
            Cause::Report(from, MemberReport::CaughtUp { epoch, membership, replica, incarnation }) => {
                let is_current = (epoch, membership) == (before.epoch, before.number);
                let same_disk = lab.known(*server).disk == incarnation.disk;
                before.primary == Some(from) && is_current && replica == *server && same_disk
            }
            _ => false,
        };
        assert!(has_caught_up, "{server} was not reported as caught up: {}", context());
        assert!(before.joining.contains(server), "{server} was not joining: {}", context());
    }
    let mut leaves = after.leaving.difference(&before.leaving);
    let wanted = lab.wanted();
    let all_have_all = wanted.is_subset(&after.in_sync) && !wanted.is_empty();
    assert!(
        leaves.all(|server| all_have_all && !wanted.contains(server)),
        "a needed server must not leave: {}",
        context()
    );
    for server in after.joining.difference(&before.joining) {
        let was_dropped = before.in_sync.contains(server);
        assert!(lab.is_heard(*server), "{server} joins while unreachable: {}", context());
        assert!(wanted.contains(server) || was_dropped, "nobody needs {server}: {}", context());
    }
}

/// A new primary must be eligible, and the best of the eligible servers.
fn check_leadership(
    lab: &Lab,
    before: &Membership,
    after: &Membership,
    primary: ServerId,
    context: &dyn Fn() -> String,
) {
    let is_valid = |server: &ServerId, promise: &Promise| {
        promise.epoch == after.epoch && lab.known(*server) == promise.incarnation && lab.is_heard(*server)
    };
    let promised = |server: &ServerId| lab.promised.get(server).filter(|promise| is_valid(server, promise));
    let Some(Promise { last, .. }) = promised(&primary).copied() else {
        panic!("{primary} has not promised: {}", context());
    };
    // A server without data has none to lose.
    let has_disk = |server: &ServerId| {
        lab.servers.contains_key(server) && (!lab.forgot.contains(server) || !lab.spec().keeps_files())
    };
    let in_sync: BTreeSet<ServerId> = before.in_sync.iter().copied().filter(has_disk).collect();
    let is_manual = lab.policy.control.failover == Failover::Manual;
    let resumes = lab.led == Some(primary) && in_sync.contains(&primary);
    let is_only_candidate = lab.named == Some(primary) || (is_manual && resumes);
    if !is_only_candidate {
        let hands_over = lab.led.is_some_and(|old| !lab.wanted().contains(&old) && promised(&old).is_some());
        assert!(!is_manual || hands_over, "nobody has named {primary}: {}", context());
    }
    // Any instance of a service will do.
    if !is_only_candidate && lab.spec().keeps_files() {
        assert!(in_sync.is_empty() || in_sync.contains(&primary), "{primary} was not in sync: {}", context());
        let voters: Vec<(ServerId, Position)> = lab
            .servers
            .keys()
            .filter(|server| in_sync.is_empty() || in_sync.contains(*server))
            .filter_map(|server| Some((*server, promised(server)?.last)))
            .collect();
        let needed = lab.acks().promises_needed(holders(before).len()).min(in_sync.len()).max(1);
        assert!(voters.len() >= needed, "{} promises are too few, of {needed}: {}", voters.len(), context());
        if in_sync.is_empty() && !lab.policy.control.unclean_election {
            let kept_disk = |server: &&ServerId| lab.last_member_disk.get(*server) == Some(&lab.known(**server).disk);
            let skipped = lab.wanted().iter().filter(kept_disk).find(|server| promised(server).is_none()).copied();
            assert_eq!(skipped, None, "a server that may have the data was not heard: {}", context());
        }
        let stays = |server: &ServerId| lab.wanted().contains(server);
        let all_have_all = lab.acks() == Acks::All && !in_sync.is_empty();
        let rank = |(server, last): &(ServerId, Position)| (all_have_all && stays(server), *last, stays(server));
        let best = voters.iter().map(rank).max();
        assert!(best == Some(rank(&(primary, last))), "{primary} is not the best of {voters:?}: {}", context());
        let first = voters.iter().find(|voter| Some(rank(voter)) == best).map(|(server, _)| *server);
        assert_eq!(first, Some(primary), "the lowest id wins a tie: {}", context());
    }
    let is_fixed = matches!(lab.acks(), Acks::Count(_)) || !lab.spec().keeps_files();
    for server in &after.in_sync {
        let has_same_log = promised(server).is_some_and(|promise| promise.last == last);
        assert!(is_fixed || has_same_log, "{server} may lack what {primary} has: {}", context());
        assert!(has_disk(server) || *server == primary, "{server} has lost its disk: {}", context());
    }
    let idle = lab.wanted().into_iter().find(|server| lab.is_heard(*server) && !after.has(*server));
    assert!(idle.is_none(), "{idle:?} is reachable but not a member: {}", context());
}
