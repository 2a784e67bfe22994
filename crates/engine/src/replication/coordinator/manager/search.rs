//! Electing a group's primary: prepare and promise, then the most up-to-date server is appointed.
//!
//! With manual failover only an operator appoints a different primary. A primary that returns with its disk starts a
//! new epoch, however slow its disk is, and no other server may win that election. If it returns without its disk or
//! was removed, the group waits for an operator, and the in-sync set does not shrink meanwhile. A leaving primary hands
//! over voluntarily.

use std::collections::BTreeSet;

use super::Manager;
use super::election::{Candidates, Election, best, first};
use crate::replication::coordinator::CoordinatorOut;
use crate::replication::coordinator::cluster::Cluster;
use crate::replication::coordinator::note::{CoordinatorNote, FailoverReason};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Acks, ControlMessage, Directive, Epoch, Failover, Membership, Position, Successor};
use crate::sim::{GroupId, ServerId};

/// The servers that may be promoted even if they are not in sync.
fn outsiders(cluster: Cluster<'_>, group: GroupId, membership: &Membership) -> Vec<ServerId> {
    // An instance of a service has no data, so it is never out of date.
    if !cluster.keeps_files(group) {
        return cluster.instances(group).to_vec();
    }
    let is_open = match cluster.successor(group) {
        Successor::BestInSync | Successor::OnlyInSync => false,
        Successor::BestReachable => true,
        Successor::FirstInSync => {
            cluster.policy().unclean_election && !membership.in_sync.iter().any(|server| cluster.is_heard(*server))
        }
    };
    if is_open { cluster.wanted(group) } else { Vec::new() }
}

impl Manager {
    pub(super) fn start_election(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        candidates: Candidates,
        out: &mut CoordinatorOut,
    ) {
        self.start_election_in(cluster, group, Epoch(0), candidates, out);
    }

    /// Elects a primary in an epoch after `epoch`, which some server has seen. An election in progress keeps its
    /// candidates.
    pub(super) fn start_election_after(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        epoch: Epoch,
        out: &mut CoordinatorOut,
    ) {
        let under_way = self.groups.get(&group).and_then(|state| state.election.as_ref());
        match under_way.map(Election::candidates) {
            Some(candidates) => self.start_election_in(cluster, group, epoch.next(), candidates, out),
            None => self.replace_primary(cluster, group, epoch, out),
        }
    }

    /// The primary cannot continue in its epoch. A newly elected primary starts an epoch after `epoch`.
    ///
    /// With manual failover a primary that still has its disk resumes from it, like a restarted database. If it has
    /// lost its disk, an operator must choose.
    pub(super) fn replace_primary(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        epoch: Epoch,
        out: &mut CoordinatorOut,
    ) {
        let is_manual = cluster.is_manual() && !broken(Mutation::ElectUnasked);
        let old_primary = self.membership(group).and_then(|membership| membership.primary);
        let resumes = |primary: ServerId| {
            cluster.resumes_automatically(group)
                && cluster.is_heard(primary)
                && self.has_kept_data(cluster, group, primary)
        };
        match old_primary {
            _ if !is_manual && !old_primary.is_some_and(resumes) => {
                self.start_election_in(cluster, group, epoch.next(), Candidates::InSync, out);
            }
            Some(primary) if self.has_kept_data(cluster, group, primary) => {
                let candidates = Candidates::OldPrimary(primary);
                self.start_election_in(cluster, group, epoch.next(), candidates, out);
                let is_silent = !cluster.is_heard(primary);
                if let Some(state) = self.groups.get_mut(&group) {
                    state.waits_for_operator |= is_silent && state.election.is_some();
                }
            }
            Some(primary) => self.leave_to_operator(cluster, group, epoch, primary, FailoverReason::DiskLost, out),
            None => self.raise_epoch(cluster, group, epoch),
        }
    }

    /// The only candidate was removed from the cluster. With manual failover the previous primary resumes if it can.
    /// Otherwise the group has no primary until an operator names one.
    pub(super) fn replace_candidate(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        removed: ServerId,
        out: &mut CoordinatorOut,
    ) {
        let Some(election) = self.groups.get_mut(&group).and_then(|state| state.election.take()) else { return };
        let epoch = election.epoch();
        match election.old_primary().filter(|old| *old != removed) {
            Some(old_primary) => self.resume_primary(cluster, group, (old_primary, epoch), out),
            None => self.leave_to_operator(cluster, group, epoch, removed, FailoverReason::Removed, out),
        }
    }

    /// The primary failed before completing its hand-over. With manual failover it resumes when it can, or an operator
    /// names another.
    pub(super) fn cancel_hand_over(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        primary: ServerId,
        out: &mut CoordinatorOut,
    ) {
        let Some(election) = self.groups.get_mut(&group).and_then(|state| state.election.take()) else { return };
        self.resume_primary(cluster, group, (primary, election.epoch()), out);
    }

    /// The election ended without a winner. The previous primary takes the election's epoch, and is replaced if it
    /// cannot continue.
    fn resume_primary(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        (primary, epoch): (ServerId, Epoch),
        out: &mut CoordinatorOut,
    ) {
        let Some(state) = self.groups.get_mut(&group) else { return };
        state.membership.primary = Some(primary);
        state.membership.epoch = epoch;
        self.replace_primary(cluster, group, epoch, out);
    }

    /// Whether the server is still in the cluster and has not lost the group's data.
    fn has_kept_data(&self, cluster: Cluster<'_>, group: GroupId, server: ServerId) -> bool {
        let keeps_data = cluster.keeps_files(group);
        let is_in_sync = self.membership(group).is_some_and(|membership| membership.in_sync.contains(&server));
        cluster.has(server) && (is_in_sync || !keeps_data)
    }

    /// Leaves the group without a primary until an operator names one. No server leaves the in-sync set meanwhile,
    /// since it might be the only one with all the data.
    pub(super) fn leave_to_operator(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        epoch: Epoch,
        primary: ServerId,
        reason: FailoverReason,
        out: &mut CoordinatorOut,
    ) {
        let Some(state) = self.groups.get_mut(&group) else { return };
        let promised = state.election.take().map_or(epoch, |election| election.epoch().max(epoch));
        state.membership.primary = None;
        state.waits_for_operator = true;
        out.note(Some(group), CoordinatorNote::WaitsForOperator { primary, reason });
        self.raise_epoch(cluster, group, promised);
    }

    /// Publishes an epoch that members may already have promised, while the group waits for an operator.
    fn raise_epoch(&mut self, cluster: Cluster<'_>, group: GroupId, epoch: Epoch) {
        let Some(state) = self.groups.get_mut(&group) else { return };
        state.membership.epoch = state.membership.epoch.max(epoch);
        self.publish(cluster, group);
    }

    fn start_election_in(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        at_least: Epoch,
        candidates: Candidates,
        out: &mut CoordinatorOut,
    ) {
        let Some(state) = self.groups.get_mut(&group).filter(|_| !cluster.is_removed_service(group)) else { return };
        state.waits_for_operator = false;
        let under_way = state.election.as_ref().map_or(state.membership.epoch, Election::epoch);
        let epoch = under_way.next().max(at_least);
        let before = state.election.as_ref().and_then(Election::old_primary);
        let old_primary = state.membership.primary.take().or(before);
        // A removal that never took effect has not made any server miss an update.
        state.membership.in_sync.extend(&state.in_effect);
        state.election = Some(Election::new(epoch, candidates, old_primary, cluster.now));
        self.recently_electing.insert(group);
        out.note(Some(group), CoordinatorNote::ElectionStarted { epoch, only: candidates.only() });
        self.ask_for_promises(cluster, group, out);
        self.try_to_finish_election(cluster, group, out);
    }

    /// Resumes the elections of an earlier leader. Returns `false` only under the `ForgetElection` mutation.
    pub fn resume(&mut self, cluster: Cluster<'_>, out: &mut CoordinatorOut) -> bool {
        let without = self.groups.iter().filter(|(_, state)| state.membership.primary.is_none());
        let without: Vec<GroupId> = without.map(|(group, _)| *group).collect();
        if !without.is_empty() && broken(Mutation::ForgetElection) {
            return false;
        }
        for group in without {
            match cluster.policy().failover {
                Failover::Automatic => self.start_election(cluster, group, Candidates::InSync, out),
                Failover::Manual => {
                    if let Some(state) = self.groups.get_mut(&group) {
                        state.waits_for_operator = true;
                    }
                }
            }
        }
        // A restart that an earlier leader saw during a group's election is recorded only in other groups' decisions.
        let mut forgotten: Vec<(GroupId, ServerId, bool)> = Vec::new();
        for (group, state) in &self.groups {
            let membership = &state.membership;
            for server in membership.in_sync.iter().chain(&membership.joining) {
                // A server that had not been heard from before a decision is assumed to have been on its first disk.
                let named = membership.incarnation_of(*server);
                let known = cluster.incarnation(*server);
                if named < known {
                    forgotten.push((*group, *server, named.disk != known.disk));
                }
            }
        }
        for (group, server, new_disk) in forgotten {
            self.on_member_restart(cluster, group, server, new_disk, out);
        }
        true
    }

    /// The members of all groups, including those that lost their disks, except the excepted servers.
    pub fn members_except(&self, is_excepted: impl Fn(ServerId) -> bool) -> BTreeSet<ServerId> {
        let members = self.groups.values().flat_map(|state| {
            let membership = &state.membership;
            membership.in_sync.iter().chain(&membership.joining).chain(&membership.forgetful)
        });
        members.copied().filter(|server| !is_excepted(*server)).collect()
    }

    /// Continues all elections in progress.
    pub fn continue_elections(&mut self, cluster: Cluster<'_>, out: &mut CoordinatorOut) {
        self.recently_electing = self.electing().collect();
        for group in self.recently_electing.clone() {
            if self.awaits_silent_instance(cluster, group) {
                self.start_election(cluster, group, Candidates::InSync, out);
            } else {
                self.ask_for_promises(cluster, group, out);
                self.try_to_finish_election(cluster, group, out);
            }
        }
    }

    /// Whether a service waits for the one instance that an operator has named, although any other would serve as well.
    fn awaits_silent_instance(&self, cluster: Cluster<'_>, group: GroupId) -> bool {
        let Some(election) = self.groups.get(&group).and_then(|state| state.election.as_ref()) else { return false };
        let Candidates::Named(server) = election.candidates() else { return false };
        !cluster.keeps_files(group)
            && !cluster.is_manual()
            && !cluster.is_heard(server)
            && election.has_waited(cluster.now, cluster.configuration.timing)
    }

    /// Starts an election in every group that was waiting for an operator.
    pub fn end_waiting(&mut self, cluster: Cluster<'_>, out: &mut CoordinatorOut) {
        let waiting: Vec<GroupId> =
            self.groups.iter().filter(|(_, state)| state.waits_for_operator).map(|(group, _)| *group).collect();
        for group in waiting {
            if let Some(state) = self.groups.get_mut(&group) {
                state.waits_for_operator = false;
            }
            self.start_election(cluster, group, Candidates::InSync, out);
        }
    }

    pub(super) fn ask_for_promises(&self, cluster: Cluster<'_>, group: GroupId, out: &mut CoordinatorOut) {
        let Some(state) = self.groups.get(&group) else { return };
        let Some(election) = &state.election else { return };
        let membership = &state.membership;
        let members: BTreeSet<ServerId> = membership
            .in_sync
            .iter()
            .chain(&membership.joining)
            .chain(&membership.forgetful)
            .copied()
            .chain(election.old_primary())
            .chain(election.candidates().only())
            .chain(outsiders(cluster, group, membership))
            .collect();
        // Once every in-sync disk is lost, any server may have the best remaining copy.
        let everyone = (membership.in_sync.is_empty() && cluster.keeps_files(group)).then(|| cluster.servers());
        for server in members.into_iter().chain(everyone.into_iter().flatten()) {
            if cluster.is_heard(server) && !election.has_promised(server) {
                let prepare = Directive::Prepare { epoch: election.epoch() };
                out.send(server, Some(group), ControlMessage::Directive(prepare));
            }
        }
    }

    pub(super) fn try_to_finish_election(&mut self, cluster: Cluster<'_>, group: GroupId, out: &mut CoordinatorOut) {
        let Some(state) = self.groups.get(&group) else { return };
        let Some(election) = &state.election else { return };
        let timing = cluster.configuration.timing;
        let waited = election.has_waited(cluster.now, timing);
        let membership = &state.membership;
        // Once every in-sync disk is known to be lost, the most up-to-date of the other servers is the best choice.
        let outsiders = outsiders(cluster, group, membership);
        let is_in_sync = |server: &ServerId| {
            (membership.in_sync.is_empty() && cluster.keeps_files(group))
                || outsiders.contains(server)
                || membership.in_sync.contains(server)
                || broken(Mutation::PromoteOutsider)
        };
        let only = election.candidates().only();
        let eligible = |server: &ServerId| only.map_or_else(|| is_in_sync(server), |only| *server == only);
        // Wait even if there is only one candidate, since a server that reports its log position may stay in sync.
        let is_awaited = |server: &ServerId| (eligible(server) || is_in_sync(server)) && cluster.is_heard(*server);
        let all_promised = cluster.servers().filter(is_awaited).all(|server| election.has_promised(server));
        // Every promise leads here, so all but the last return before the work that grows with the number of servers.
        if !all_promised && !waited {
            if let Some(election) = self.groups.get_mut(&group).and_then(|state| state.election.as_mut()) {
                election.is_deferred = false;
            }
            return;
        }
        let counts = |(server, _): &(ServerId, Position)| eligible(server) && cluster.is_heard(*server);
        let promised: Vec<(ServerId, Position)> = election.promised().filter(counts).collect();
        let acks = cluster.acks(group);
        let needed = acks.promises_needed(membership.holders()).min(membership.in_sync.len().max(1));
        // The new primary makes the others discard what it lacks, so every server that may have the data must answer
        // (KIP-966).
        let may_skip_holders = cluster.policy().unclean_election;
        let has_answered = |server: ServerId| election.has_promised(server) && cluster.is_heard(server);
        let has_heard_holders = may_skip_holders || state.last_holders(cluster).all(has_answered);
        let successor = cluster.successor(group);
        let takes_any = (successor == Successor::BestReachable || !cluster.keeps_files(group)) && !promised.is_empty();
        let needs_operator = successor == Successor::OnlyInSync
            && membership.in_sync.is_empty()
            && promised.iter().any(|(_, last)| last.index > 0);
        let enough = only.is_some() || takes_any || (promised.len() >= needed && has_heard_holders && !needs_operator);
        let wanted = cluster.preferred_leaders(group, promised.iter().map(|(server, _)| *server));
        let all_have_all = acks == Acks::All && !membership.in_sync.is_empty();
        let is_handed_over = match election.candidates() {
            Candidates::AfterHandOver(primary) => !election.awaits_hand_over_of(primary),
            Candidates::InSync | Candidates::Named(_) | Candidates::Founder(_) | Candidates::OldPrimary(_) => true,
        };
        let may_end = enough && is_handed_over && self.lease_is_over(cluster, membership, election);
        // With no in-sync server left, a restart says nothing about who has more.
        let has_restarted =
            |server| !membership.in_sync.is_empty() && membership.incarnation_of(server) != cluster.incarnation(server);
        let best = match successor {
            Successor::FirstInSync => first(&promised, &wanted, election.old_primary(), has_restarted),
            Successor::BestInSync | Successor::BestReachable | Successor::OnlyInSync => {
                best(&promised, &wanted, all_have_all)
            }
        };
        let best = if may_end { best } else { None };
        let may_miss_updates = only.is_none() && cluster.configuration.acknowledges_early(group);
        let gives_up = if may_miss_updates { election.has_waited_long(cluster.now, timing) } else { waited };
        if (all_promised || gives_up)
            && let Some((server, last)) = best
        {
            return self.finish_election(cluster, group, server, last, out);
        }
        let Some(election) = self.groups.get_mut(&group).and_then(|state| state.election.as_mut()) else { return };
        election.is_deferred = waited && best.is_some();
        if waited && !enough && election.mark_no_candidate() {
            out.note(Some(group), CoordinatorNote::NoCandidate { epoch: election.epoch() });
        }
    }

    /// Whether the old primary can no longer serve reads, because it has promised or its lease has expired.
    fn lease_is_over(&self, cluster: Cluster<'_>, membership: &Membership, election: &Election) -> bool {
        let has_promised = |server: &ServerId| election.has_promised(*server);
        let is_over = match election.old_primary() {
            Some(old) => has_promised(&old) || self.leases.is_over(cluster.now, old),
            // An earlier leader began this election. Its decisions don't name the old primary, but that server was in
            // sync.
            None => self.leases.are_inherited_over(cluster.now) || membership.in_sync.iter().all(has_promised),
        };
        is_over || broken(Mutation::IgnoreLease)
    }

    fn finish_election(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        server: ServerId,
        last: Position,
        out: &mut CoordinatorOut,
    ) {
        let alive: BTreeSet<ServerId> = cluster.servers().filter(|one| cluster.is_heard(*one)).collect();
        let wanted: BTreeSet<ServerId> = cluster.wanted(group).into_iter().collect();
        let keeps_data = cluster.keeps_files(group);
        let Some(state) = self.groups.get_mut(&group) else { return };
        let Some(election) = state.election.take() else { return };
        state.waits_for_operator = false;
        let membership = &mut state.membership;
        debug_assert!(election.epoch() > membership.epoch, "each primary begins an epoch of its own");
        debug_assert!(election.has_promised(server), "the new primary has promised");
        let has_same_log = |other: &ServerId| election.log_ends_at(*other, last);
        let keeps_silent_instances = !keeps_data && !cluster.configuration.health_checked.contains(&group);
        let all_count = matches!(cluster.acks(group), Acks::Count(_)) || keeps_silent_instances;
        // With a fixed number of acks every holder stays a member, since it may be needed again. Otherwise a server
        // stays in sync only if its log matches the new primary's exactly.
        let stays = |other: &ServerId| all_count || (alive.contains(other) && has_same_log(other));
        let dropped: Vec<ServerId> = membership.in_sync.iter().copied().filter(|other| !stays(other)).collect();
        membership.in_sync.retain(stays);
        membership.in_sync.insert(server);
        membership.forgetful.remove(&server);
        membership.leaving.clear();
        membership.admitted.clear();
        let in_sync = &membership.in_sync;
        let before = core::mem::take(&mut membership.joining);
        let may_join =
            |one: &&ServerId| alive.contains(*one) && !in_sync.contains(*one) && !cluster.avoids(group, **one);
        membership.joining = wanted.iter().chain(&before).filter(may_join).copied().collect();
        if !keeps_data {
            membership.in_sync.append(&mut membership.joining);
        }
        membership.epoch = election.epoch();
        membership.primary = Some(server);
        membership.hands_over = false;
        for other in dropped {
            state.mark_absent(cluster, other);
        }
        let joining = state.membership.joining.difference(&before);
        let rebuilt: Vec<ServerId> = joining.copied().filter(|one| state.needs_repair(cluster, group, *one)).collect();
        let by_hand = matches!(election.candidates(), Candidates::Named(_));
        out.note(
            Some(group),
            CoordinatorNote::Promoted { server, epoch: election.epoch(), index: last.index, by_hand },
        );
        for server in rebuilt {
            out.note(Some(group), CoordinatorNote::RepairStarted { server });
        }
        self.plan_due.insert(group);
        self.publish(cluster, group);
    }
}
