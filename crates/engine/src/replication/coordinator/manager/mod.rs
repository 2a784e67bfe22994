//! The manager of the groups that have a primary. It implements the rules by which their memberships change.
//!
//! The rules are those of primary–replica, and chains and services follow them too. A primary is elected by *prepare*
//! and *promise* ([`search`]): the members promise the new epoch, and the most up-to-date in-sync server is appointed.
//! The memberships ([`members`]) record which servers are in sync, catching up or leaving, and [`plan`] moves them
//! towards the desired placement. A primary serves reads on its own only while it holds a lease ([`leases`]).
//!
//! The controller passes server events to the manager and collects the changed memberships, without knowing the rules.
//! A group that runs another protocol can have a different manager, or none.

mod election;
mod leases;
mod members;
mod plan;
mod search;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use self::election::{Candidates, Election};
pub(super) use self::leases::LeaseRequest;
use self::leases::Leases;
use super::CoordinatorOut;
use super::cluster::Cluster;
use super::note::CoordinatorNote;
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{ControlMessage, Epoch, MemberReport, Membership};
use crate::sim::{GroupId, ServerId, Span, Time};

/// A group as its manager sees it.
#[derive(Clone, Debug)]
struct ManagedGroup {
    membership: Membership,
    /// The in-sync servers of the last published decision that still have their disks. No server knows of a later
    /// decision, so they all have every acknowledged update.
    in_effect: BTreeSet<ServerId>,
    election: Option<Election>,
    waits_for_operator: bool,
    /// The earliest time for the next step of a hand-over.
    hand_over_after: Time,
    /// Until when the joining servers of an adjustable file count as repairs.
    repairing_until: Time,
    /// The servers whose surplus copies were trimmed but may not be erased yet, each with the number of its disk.
    trimmed: BTreeMap<ServerId, u32>,
}

impl ManagedGroup {
    fn new(membership: Membership) -> Self {
        Self {
            in_effect: membership.in_sync.clone(),
            membership,
            election: None,
            waits_for_operator: false,
            hand_over_after: Time::ZERO,
            repairing_until: Time::ZERO,
            trimmed: BTreeMap::new(),
        }
    }

    /// A member drops out of the group, and keeps what is on its disk.
    fn mark_absent(&mut self, cluster: Cluster<'_>, server: ServerId) {
        self.membership.absent.insert(server, cluster.incarnation(server).disk);
    }

    /// Whether a server that joins gets a new copy of movable files. One that returns with its disk only catches up.
    fn needs_repair(&self, cluster: Cluster<'_>, group: GroupId, server: ServerId) -> bool {
        // A new leader of the coordinator assumes the first disk until it hears the server.
        let has_copy =
            self.membership.absent.get(&server).is_some_and(|disk| cluster.incarnation(server).disk <= *disk);
        (cluster.is_on_ring(group) || cluster.is_adjustable(group)) && !has_copy
    }

    /// Whether a server that joins an adjustable file takes the place of a silent one.
    fn is_replacement(&self, cluster: Cluster<'_>, group: GroupId, server: ServerId) -> bool {
        let is_replaced = |former: &ServerId| {
            cluster.has(*former) && !cluster.is_heard(*former) && !cluster.wanted(group).contains(former)
        };
        cluster.is_adjustable(group)
            && self.needs_repair(cluster, group, server)
            && self.membership.absent.keys().chain(&self.membership.in_sync).any(is_replaced)
    }

    /// If every in-sync disk is lost, the servers that may still have some of the group's data.
    fn last_holders<'a>(&'a self, cluster: Cluster<'a>) -> impl Iterator<Item = ServerId> + 'a {
        let membership = &self.membership;
        // A new leader of the coordinator assumes the first disk until it hears the server.
        let has_disk = move |(server, disk): &(&ServerId, &u32)| {
            cluster.has(**server) && cluster.incarnation(**server).disk <= **disk
        };
        let absent = membership.absent.iter().chain(&self.trimmed).filter(has_disk).map(|(server, _)| server);
        let all = membership.in_sync.is_empty().then(|| membership.joining.iter().chain(absent).copied());
        all.into_iter().flatten()
    }
}

/// The managed groups and their members' leases.
#[derive(Clone, Debug)]
pub(super) struct Manager {
    groups: BTreeMap<GroupId, ManagedGroup>,
    /// The groups with an election in progress, and those whose election has ended since the last tick.
    recently_electing: BTreeSet<GroupId>,
    leases: Leases,
    /// The groups whose members may differ from their placement.
    plan_due: BTreeSet<GroupId>,
    /// The draining servers that no group needs any more.
    drained: BTreeSet<ServerId>,
    /// For each server, the groups that list it as trimmed.
    unerased: BTreeMap<ServerId, BTreeSet<GroupId>>,
    changed: BTreeSet<GroupId>,
    last_number: u64,
}

impl Manager {
    /// Takes over the groups from their decided memberships.
    pub fn new(cluster: Cluster<'_>, decided: &BTreeMap<GroupId, Arc<Membership>>) -> Self {
        // A leader before this one may have granted leases until just now.
        let lease = if broken(Mutation::ForgetLeases) { None } else { cluster.policy().read_lease };
        let group = |membership: &Arc<Membership>| ManagedGroup::new((**membership).clone());
        let mut manager = Self {
            groups: decided.iter().map(|(id, membership)| (*id, group(membership))).collect(),
            recently_electing: BTreeSet::new(),
            leases: Leases::new(cluster.servers(), cluster.now + lease.unwrap_or(Span::ZERO)),
            plan_due: decided.keys().copied().collect(),
            drained: BTreeSet::new(),
            unerased: BTreeMap::new(),
            changed: BTreeSet::new(),
            last_number: decided.values().map(|membership| membership.number).max().unwrap_or(0),
        };
        let undecided = cluster.configuration.groups.keys().filter(|group| !decided.contains_key(group));
        for group in undecided {
            manager.add_group(cluster, *group);
        }
        manager
    }

    /// Creates a group from the reachable servers of its placement. If there are none, `plan` tries again later.
    pub fn add_group(&mut self, cluster: Cluster<'_>, group: GroupId) {
        let wanted = cluster.wanted(group);
        let members: Vec<ServerId> = wanted.into_iter().filter(|server| cluster.is_heard(*server)).collect();
        if members.is_empty() {
            return;
        }
        let membership = Membership {
            epoch: Epoch(1),
            primary: members.first().copied(),
            in_sync: members.into_iter().take(cluster.in_sync_limit(group)).collect(),
            ..Membership::default()
        };
        self.groups.insert(group, ManagedGroup::new(membership));
        self.publish(cluster, group);
        self.plan_due.insert(group);
    }

    /// The group's latest membership, which may not be committed yet.
    pub fn membership(&self, group: GroupId) -> Option<&Membership> {
        self.groups.get(&group).map(|state| &state.membership)
    }

    /// Whether an election is in progress.
    pub fn is_electing(&self, group: GroupId) -> bool {
        self.groups.get(&group).is_some_and(|state| state.election.is_some())
    }

    pub fn is_election_stalled(&self, group: GroupId, is_silent: impl Fn(ServerId) -> bool) -> bool {
        let election = self.groups.get(&group).and_then(|state| state.election.as_ref());
        election.is_some_and(|election| election.is_stalled(is_silent))
    }

    /// The server that alone can win the election in progress.
    pub fn only_candidate(&self, group: GroupId) -> Option<ServerId> {
        self.groups.get(&group)?.election.as_ref()?.candidates().only()
    }

    /// Whether the group waits for an operator to name a primary.
    pub fn waits_for_operator(&self, group: GroupId) -> bool {
        self.groups.get(&group).is_some_and(|state| state.waits_for_operator)
    }

    /// Whether some group could elect a primary, but waits for a replica that may have more acknowledged updates.
    pub fn defers_failover(&self) -> bool {
        self.elections().any(|election| election.is_deferred)
    }

    fn elections(&self) -> impl Iterator<Item = &Election> {
        self.recently_electing.iter().filter_map(|group| self.groups.get(group)?.election.as_ref())
    }

    /// The groups with an election in progress, ordered by id.
    pub fn electing(&self) -> impl Iterator<Item = GroupId> + '_ {
        self.recently_electing.iter().copied().filter(|group| self.is_electing(*group))
    }

    /// The groups whose membership changed since the last call.
    pub fn take_changed(&mut self) -> BTreeSet<GroupId> {
        core::mem::take(&mut self.changed)
    }

    /// Marks a group for replanning.
    pub fn replan(&mut self, group: GroupId) {
        self.plan_due.insert(group);
    }

    /// Marks every group for replanning.
    pub fn plan_all(&mut self) {
        self.plan_due = self.groups.keys().copied().collect();
    }

    /// Handles a report from a member of a group.
    pub fn on_report(
        &mut self,
        cluster: Cluster<'_>,
        from: ServerId,
        group: GroupId,
        report: MemberReport,
        out: &mut CoordinatorOut,
    ) {
        match report {
            // A server that has restarted since may have lost its promise and its data.
            MemberReport::Promise { epoch, incarnation, last } if cluster.incarnation(from) == incarnation => {
                let state = self.groups.get_mut(&group);
                let election = state.and_then(|state| state.election.as_mut());
                if let Some(election) = election.filter(|election| election.epoch() == epoch) {
                    election.on_promise(from, incarnation, last);
                    self.try_to_finish_election(cluster, group, out);
                }
            }
            MemberReport::Refused { current } => {
                let Some(state) = self.groups.get(&group) else { return };
                let newest = state.election.as_ref().map_or(state.membership.epoch, Election::epoch);
                if current > newest {
                    // The election for that epoch was lost with the coordinator node that ran it.
                    self.start_election_after(cluster, group, current, out);
                }
            }
            MemberReport::CaughtUp { epoch, membership, replica, incarnation }
                if self.is_primary(group, from, epoch)
                    && (self.is_current(group, membership) || broken(Mutation::TakeOldCaughtUp)) =>
            {
                self.on_caught_up(cluster, group, replica, incarnation);
                self.plan_due.insert(group);
                self.plan(cluster, out);
            }
            MemberReport::Lags { epoch, replica } if self.is_primary(group, from, epoch) && replica != from => {
                self.on_lags(cluster, group, replica);
            }
            MemberReport::MayLeave { epoch, membership, replica } if self.is_primary(group, from, epoch) => {
                let Some(state) = self.groups.get_mut(&group) else { return };
                let current = &mut state.membership;
                if membership != current.number && !broken(Mutation::TakeOldLeave) {
                    return;
                }
                if replica == from && current.hands_over {
                    state.hand_over_after = cluster.now;
                    self.plan_due.insert(group);
                    self.plan(cluster, out);
                } else if current.departed.remove(&replica) {
                    self.publish(cluster, group);
                } else if current.leaving.remove(&replica) {
                    current.in_sync.remove(&replica);
                    state.trimmed.insert(replica, cluster.incarnation(replica).disk);
                    self.unerased.entry(replica).or_default().insert(group);
                    out.note(Some(group), CoordinatorNote::Trimmed { server: replica });
                    self.publish(cluster, group);
                    self.plan_due.insert(group);
                }
            }
            // These come from an earlier incarnation or a deposed primary.
            MemberReport::Promise { .. }
            | MemberReport::CaughtUp { .. }
            | MemberReport::Lags { .. }
            | MemberReport::MayLeave { .. } => {}
        }
    }

    /// A server's heartbeat shows that it has only the groups that it should have.
    pub fn on_up_to_date(&mut self, server: ServerId) {
        for group in self.unerased.remove(&server).unwrap_or_default() {
            if let Some(state) = self.groups.get_mut(&group) {
                state.trimmed.remove(&server);
            }
        }
    }

    /// Confirms a heartbeat, which lets a primary serve reads for the duration of the lease.
    pub fn grant_lease(&mut self, cluster: Cluster<'_>, request: LeaseRequest, out: &mut CoordinatorOut) {
        let LeaseRequest { server, clock, is_confirmed, is_up_to_date, is_replaced } = request;
        // A primary that steps down without the coordinator needs the confirmation, but no lease.
        let confirmation = cluster.policy().step_down_after.map(|_| Span::ZERO);
        let Some(lease) = cluster.policy().read_lease.or(confirmation) else { return };
        let is_due = (is_confirmed || broken(Mutation::LeaseUnconfirmed))
            && (is_up_to_date || broken(Mutation::LeaseOutdated))
            && (!is_replaced || broken(Mutation::LeaseReplaced));
        // A primary that is being replaced gets no renewal.
        if is_due && !self.elections().any(|election| election.replaces(server)) && cluster.has(server) {
            self.leases.grant(server, cluster.now + lease);
            out.send(server, None, ControlMessage::Lease { clock });
        }
    }

    /// An operator promotes this server, even if it lacks updates. This always applies to the main group. It also
    /// applies to the server's other groups that wait for an operator or whose election may be stalled, unless they are
    /// `spared`.
    pub fn promote(
        &mut self,
        cluster: Cluster<'_>,
        main: GroupId,
        server: ServerId,
        spared: &BTreeSet<GroupId>,
        out: &mut CoordinatorOut,
    ) {
        let waits = |(group, state): &(&GroupId, &ManagedGroup)| {
            let membership = &state.membership;
            let has_part = membership.has(server)
                || membership.forgetful.contains(&server)
                || (cluster.is_adjustable(**group)
                    && cluster.is_draining(server)
                    && membership.absent.contains_key(&server))
                || state.last_holders(cluster).any(|holder| holder == server)
                || cluster.wanted(**group).contains(&server);
            let is_stalled = state.election.as_ref().is_some_and(|election| {
                election.may_be_stalled() || election.is_stalled(|server| !cluster.is_heard(server))
            });
            let can_switch = cluster.is_adjustable(**group)
                && membership.in_sync.contains(&server)
                && membership.primary != Some(server);
            **group == main || can_switch || (has_part && (state.waits_for_operator || is_stalled))
        };
        let groups: Vec<GroupId> = self.groups.iter().filter(waits).map(|(group, _)| *group).collect();
        for group in groups.into_iter().filter(|group| !spared.contains(group)) {
            self.promote_in(cluster, group, server, out);
        }
    }

    /// An operator promotes this server in one group.
    pub fn promote_in(&mut self, cluster: Cluster<'_>, group: GroupId, server: ServerId, out: &mut CoordinatorOut) {
        self.start_election(cluster, group, Candidates::Named(server), out);
    }

    pub fn recreate(&mut self, cluster: Cluster<'_>, group: GroupId, server: ServerId, out: &mut CoordinatorOut) {
        self.start_election(cluster, group, Candidates::Founder(server), out);
    }

    /// A decision about a group is committed and about to be published.
    pub fn on_decided(&mut self, group: GroupId, decided: &Membership, is_known: impl Fn(ServerId) -> bool) {
        let Some(state) = self.groups.get_mut(&group) else { return };
        let forgetful = &state.membership.forgetful;
        let has_disk = |server: &&ServerId| is_known(**server) && !forgetful.contains(*server);
        state.in_effect = decided.in_sync.iter().filter(has_disk).copied().collect();
        if state.election.is_some() {
            // It takes effect during an election, so servers outside its in-sync set may now lack updates.
            state.membership.in_sync.retain(|server| decided.in_sync.contains(server));
        }
    }

    /// Marks the membership as changed. During an election, publishing waits until the election ends.
    fn publish(&mut self, cluster: Cluster<'_>, group: GroupId) {
        let Some(state) = self.groups.get_mut(&group).filter(|state| state.election.is_none()) else { return };
        self.last_number += 1;
        let membership = &mut state.membership;
        membership.number = self.last_number;
        membership.hands_over &= membership.primary.is_some();
        let in_sync = &membership.in_sync;
        let joining = &membership.joining;
        membership
            .absent
            .retain(|server, _| cluster.has(*server) && !in_sync.contains(server) && !joining.contains(server));
        membership.admitted.retain(|server| in_sync.contains(server));
        debug_assert!(in_sync.is_disjoint(joining), "an in-sync server is not joining");
        debug_assert!(in_sync.is_disjoint(&membership.forgetful), "a server that lost its disk is not in sync");
        debug_assert!(membership.leaving.is_subset(in_sync), "only in-sync servers are leaving");
        debug_assert!(membership.primary.is_none_or(|primary| membership.has(primary)), "a primary is a member");
        debug_assert!(
            membership.primary.is_none_or(|primary| !membership.leaving.contains(&primary)),
            "a primary hands over before it leaves"
        );
        let members = in_sync.iter().chain(joining);
        membership.incarnations =
            members.filter_map(|server| Some((*server, cluster.reported_incarnation(*server)?))).collect();
        self.changed.insert(group);
    }
}
