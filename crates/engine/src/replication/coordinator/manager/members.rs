//! Membership changes: members catch up, lag, fall silent, lose their disks and leave.
//!
//! When a write waits for all replicas or for none, the in-sync set shrinks around a silent server, as Kafka's does.
//! When it waits for `k`, the set does not shrink, as in Raft: an update may be on any `k` replicas, so a failover must
//! hear from all but `k` of those that can have it. That includes the *forgetful* (in sync until they lost their disk)
//! and the *departed* (removed while they may have had what too few others have). `Acks::promises_needed` has both
//! rules.
//!
//! A server enters the in-sync set in two steps: the primary first waits for its acks, then the coordinator admits it.
//! It leaves in two as well: the primary reports that everything acknowledged is safe without it, then the coordinator
//! removes it. Until then it may be promoted.

use super::election::{Candidates, Election};
use super::{ManagedGroup, Manager};
use crate::replication::coordinator::CoordinatorOut;
use crate::replication::coordinator::cluster::Cluster;
use crate::replication::coordinator::note::{CoordinatorNote, FailoverReason};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{AfterRestart, Epoch, Failover, Incarnation};
use crate::sim::{GroupId, ServerId};

impl Manager {
    /// A server was removed from the cluster.
    pub fn on_removed(&mut self, cluster: Cluster<'_>, server: ServerId, out: &mut CoordinatorOut) {
        self.leases.remove(server);
        self.forget_in_effect(server);
        let is_manual = cluster.is_manual();
        let only_candidate =
            |state: &ManagedGroup| state.election.as_ref().is_some_and(|election| election.depends_on(server));
        let without_candidate: Vec<GroupId> =
            self.groups.iter().filter(|(_, state)| is_manual && only_candidate(state)).map(|(id, _)| *id).collect();
        for (group, state) in &mut self.groups {
            let Some(election) = &mut state.election else { continue };
            election.remove_server(server, cluster.resumes_automatically(*group));
        }
        for group in self.groups_of(server) {
            let Some(state) = self.groups.get_mut(&group) else { continue };
            let membership = &mut state.membership;
            membership.joining.remove(&server);
            let was_in_sync = membership.in_sync.remove(&server);
            if membership.forgetful.remove(&server) || was_in_sync {
                membership.departed.insert(server);
            }
            membership.leaving.remove(&server);
            if was_in_sync
                && membership.in_sync.is_empty()
                && let Some(election) = state.election.as_mut()
            {
                election.widen(cluster.now);
            }
            if membership.primary != Some(server) {
                self.publish(cluster, group);
            } else if is_manual {
                self.leave_to_operator(cluster, group, Epoch(0), server, FailoverReason::Removed, out);
            } else {
                self.start_election(cluster, group, Candidates::InSync, out);
            }
        }
        for group in without_candidate {
            self.replace_candidate(cluster, group, server, out);
        }
    }

    /// A suspected server is reachable again. If it is a primary, it no longer needs replacing.
    pub fn on_heard_again(&mut self, server: ServerId) {
        for state in self.groups.values_mut().filter(|state| state.membership.primary == Some(server)) {
            state.waits_for_operator = false;
        }
    }

    /// A server has just become suspected.
    pub fn on_suspected(&mut self, cluster: Cluster<'_>, server: ServerId, out: &mut CoordinatorOut) {
        for group in self.groups_of(server) {
            self.on_suspected_member(cluster, group, server, out);
        }
    }

    fn on_suspected_member(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        server: ServerId,
        out: &mut CoordinatorOut,
    ) {
        let Some(state) = self.groups.get_mut(&group) else { return };
        if cluster.needs_surplus(group, &state.membership) {
            self.plan_due.insert(group);
        }
        let was_joining = state.membership.joining.remove(&server);
        if was_joining {
            state.mark_absent(cluster, server);
        }
        let candidates = state.election.as_ref().map(Election::candidates);
        // A service has no data, so any other instance is as good as the one that an operator has named.
        let is_awaited = candidates == Some(Candidates::OldPrimary(server))
            || (candidates == Some(Candidates::Named(server)) && !cluster.keeps_files(group));
        let hands_over = state.election.as_ref().is_some_and(|election| election.awaits_hand_over_of(server));
        if state.membership.primary == Some(server) || is_awaited || hands_over {
            match cluster.policy().failover {
                Failover::Automatic => self.start_election(cluster, group, Candidates::InSync, out),
                Failover::Manual if !state.waits_for_operator => {
                    state.waits_for_operator = true;
                    if hands_over {
                        self.cancel_hand_over(cluster, group, server, out);
                    }
                    out.note(
                        Some(group),
                        CoordinatorNote::WaitsForOperator { primary: server, reason: FailoverReason::Silent },
                    );
                }
                Failover::Manual => {}
            }
        } else if state.membership.primary.is_some() {
            // Servers may leave the in-sync set only while there is a primary. Without one, the server that leaves
            // could be the only one with all acknowledged updates.
            let leaves =
                cluster.may_shrink(group, state.membership.in_sync.len()) && state.membership.in_sync.remove(&server);
            if leaves {
                state.mark_absent(cluster, server);
                if state.membership.leaving.remove(&server) {
                    self.plan_due.insert(group);
                }
                self.publish(cluster, group);
            } else if was_joining {
                self.publish(cluster, group);
            }
        }
    }

    /// The server has restarted and lost its memory. With `new_disk` it has lost its data too.
    pub fn on_restart(&mut self, cluster: Cluster<'_>, server: ServerId, new_disk: bool, out: &mut CoordinatorOut) {
        if new_disk {
            self.forget_in_effect(server);
        }
        // Servers outside a group also promise, once its in-sync set is empty.
        for election in self.groups.values_mut().filter_map(|state| state.election.as_mut()) {
            election.forget(server);
        }
        for group in self.groups_of(server) {
            self.on_member_restart(cluster, group, server, new_disk, out);
        }
    }

    /// Handles the restart of a member of this group.
    pub(super) fn on_member_restart(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        server: ServerId,
        new_disk: bool,
        out: &mut CoordinatorOut,
    ) {
        let keeps_data = cluster.keeps_files(group);
        let Some(state) = self.groups.get_mut(&group) else { return };
        let is_resuming =
            state.election.as_ref().is_some_and(|election| election.candidates() == Candidates::OldPrimary(server));
        let is_primary = is_resuming || state.membership.primary == Some(server);
        let new_disk = new_disk && !(is_primary && cluster.after_restart(group) == AfterRestart::AlwaysResume);
        if new_disk {
            state.in_effect.remove(&server);
        }
        let membership = &mut state.membership;
        let leaves = new_disk && keeps_data && membership.in_sync.remove(&server);
        let is_manual = cluster.is_manual() && !broken(Mutation::ElectUnasked);
        let goes_to_operator = state.election.as_ref().map_or_else(
            || is_manual && membership.primary == Some(server),
            |election| (is_resuming && !cluster.resumes_automatically(group)) || election.awaits_hand_over_of(server),
        );
        if leaves {
            membership.leaving.remove(&server);
            membership.forgetful.insert(server);
            if goes_to_operator {
                // `leave_to_operator` below publishes the in-sync set.
            } else if state.election.is_none() && membership.primary != Some(server) {
                self.publish(cluster, group);
            } else {
                // Nothing is decided about the group until it has a primary.
                out.note(Some(group), CoordinatorNote::InSync(membership.in_sync.iter().copied().collect()));
            }
        }
        let Some(state) = self.groups.get_mut(&group) else { return };
        if let Some(election) = &mut state.election {
            election.forget(server);
            // The operator has named a server that had the data, and not an empty one.
            let is_named = election.candidates() == Candidates::Named(server) && !is_manual;
            if leaves && goes_to_operator {
                self.leave_to_operator(cluster, group, Epoch(0), server, FailoverReason::DiskLost, out);
            } else if leaves && (is_resuming || is_named) {
                self.start_election(cluster, group, Candidates::InSync, out);
            } else if election.awaits_hand_over_of(server) {
                self.cancel_hand_over(cluster, group, server, out);
            } else if leaves && state.membership.in_sync.is_empty() {
                election.widen(cluster.now);
            }
        } else if state.membership.primary == Some(server) {
            self.replace_primary(cluster, group, Epoch(0), out);
        }
    }

    pub(super) fn on_caught_up(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        replica: ServerId,
        incarnation: Incarnation,
    ) {
        let same_disk = cluster.incarnation(replica).disk == incarnation.disk;
        let Some(state) = self.groups.get_mut(&group) else { return };
        if same_disk && state.membership.joining.remove(&replica) {
            state.membership.in_sync.insert(replica);
            state.membership.admitted.push(replica);
            state.membership.forgetful.remove(&replica);
            self.publish(cluster, group);
        }
    }

    /// The primary gets no acks from `replica`, which must catch up before it is in sync again.
    pub(super) fn on_lags(&mut self, cluster: Cluster<'_>, group: GroupId, replica: ServerId) {
        let Some(state) = self.groups.get_mut(&group) else { return };
        if cluster.may_shrink(group, state.membership.in_sync.len()) && state.membership.in_sync.remove(&replica) {
            if state.membership.leaving.remove(&replica) {
                self.plan_due.insert(group);
            } else if cluster.would_block_chain(group, replica) {
                state.mark_absent(cluster, replica);
            } else {
                state.membership.joining.insert(replica);
            }
            self.publish(cluster, group);
        }
    }

    /// Whether this is the number of the last decision about the group.
    pub(super) fn is_current(&self, group: GroupId, number: u64) -> bool {
        self.membership(group).is_some_and(|membership| membership.number == number)
    }

    pub(super) fn is_primary(&self, group: GroupId, server: ServerId, epoch: Epoch) -> bool {
        let membership = self.membership(group);
        membership.is_some_and(|membership| membership.primary == Some(server) && membership.epoch == epoch)
    }

    /// The server has lost its data, so no election may restore it to an in-sync set.
    fn forget_in_effect(&mut self, server: ServerId) {
        for state in self.groups.values_mut() {
            state.in_effect.remove(&server);
        }
    }

    fn groups_of(&self, server: ServerId) -> Vec<GroupId> {
        let has = |state: &ManagedGroup| state.membership.has(server) || state.membership.primary == Some(server);
        self.groups.iter().filter(|(_, state)| has(state)).map(|(group, _)| *group).collect()
    }
}
