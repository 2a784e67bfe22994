//! Moves the groups towards their placement, adding members before removing any.

use crate::replication::mutation::{Mutation, broken};
use std::collections::BTreeSet;

use super::election::Candidates;
use super::{ManagedGroup, Manager};
use crate::replication::coordinator::CoordinatorOut;
use crate::replication::coordinator::cluster::Cluster;
use crate::replication::coordinator::note::CoordinatorNote;
use crate::replication::hand_over::HAND_OVER_UNITS;
use crate::replication::reconfiguration::{MoveStep, Reconfiguration};
use crate::replication::{GroupPlacement, Membership};
use crate::sim::{GroupId, ServerId};

/// The pause, in units, between two attempts to make a leaving primary hand over.
const HAND_OVER_PAUSE_UNITS: u64 = 20;
/// How many units the repair of one adjustable file holds up others. It may be stuck behind a cut link or a full disk.
const REPAIR_UNITS: u64 = 200;

impl Manager {
    /// Whether the group is known to match its placement with all members in sync, so that there is nothing to plan.
    fn is_settled(&self, cluster: Cluster<'_>, group: GroupId) -> bool {
        let placement = cluster.configuration.groups.get(&group).map(|spec| &spec.placement);
        let (Some(placement), Some(membership)) = (placement, self.membership(group)) else { return false };
        if !(membership.joining.is_empty() && membership.leaving.is_empty() && membership.forgetful.is_empty()) {
            return false;
        }
        let in_sync = &membership.in_sync;
        match placement {
            GroupPlacement::Everyone => {
                let stay = cluster.configuration.servers.iter().filter(|(_, place)| !place.draining);
                in_sync.iter().eq(stay.map(|(server, _)| server))
            }
            GroupPlacement::Ring { .. } => {
                let wanted = cluster.on_ring(group);
                wanted.len() == in_sync.len() && wanted.iter().all(|server| in_sync.contains(server))
            }
            // Such groups are few, and servers without data become members as soon as they are reachable.
            GroupPlacement::Fixed(_) | GroupPlacement::Adjustable(_) => false,
        }
    }

    /// Moves the groups towards their placement a few servers at a time, adding members before removing any.
    pub fn plan(&mut self, cluster: Cluster<'_>, out: &mut CoordinatorOut) {
        if self.groups.len() < cluster.configuration.groups.len() {
            let missing = cluster.configuration.groups.keys().filter(|group| !self.groups.contains_key(group));
            for group in missing.copied().collect::<Vec<_>>() {
                self.add_group(cluster, group);
            }
        }
        let groups = core::mem::take(&mut self.plan_due);
        if groups.is_empty() {
            return;
        }
        for group in groups.iter().filter(|group| cluster.is_removed_service(**group)) {
            self.dismiss_instances(cluster, *group);
        }
        let needs_plan = |group: &GroupId| !self.is_electing(*group) && !self.is_settled(cluster, *group);
        let unsettled: Vec<GroupId> = groups.into_iter().filter(needs_plan).collect();
        if !unsettled.is_empty() {
            let mut repairs = self.repairs_under_way(cluster);
            for group in unsettled {
                self.add_wanted_members(cluster, group, &mut repairs, out);
                // A group that waits for an operator removes no server, since it might be the only one with all the
                // data.
                if self.has_primary(group) {
                    self.postpone_joins(cluster, group);
                    self.remove_unwanted_members(cluster, group, out);
                }
            }
        }
        self.report_drained(cluster, out);
    }

    fn dismiss_instances(&mut self, cluster: Cluster<'_>, group: GroupId) {
        let Some(state) = self.groups.get_mut(&group) else { return };
        let dismissed =
            Membership { number: state.membership.number, epoch: state.membership.epoch, ..Membership::default() };
        let has_changed = state.membership != dismissed;
        *state = ManagedGroup::new(dismissed);
        if has_changed {
            self.publish(cluster, group);
        }
    }

    fn has_primary(&self, group: GroupId) -> bool {
        self.membership(group).is_some_and(|membership| membership.primary.is_some())
    }

    /// How many servers are catching up in ring groups, or as replacements. Groups without a primary don't count.
    fn repairs_under_way(&self, cluster: Cluster<'_>) -> usize {
        let is_repaired = |(group, state): &(&GroupId, &ManagedGroup)| {
            let counts = cluster.is_on_ring(**group) || cluster.now < state.repairing_until;
            counts && state.membership.in_sync.len() < cluster.in_sync_limit(**group)
        };
        let growing = self.groups.iter().filter(|(_, state)| !state.membership.joining.is_empty());
        let memberships = growing.filter(is_repaired).map(|(_, state)| &state.membership);
        memberships.filter(|membership| membership.primary.is_some()).map(|membership| membership.joining.len()).sum()
    }

    fn add_wanted_members(
        &mut self,
        cluster: Cluster<'_>,
        group: GroupId,
        repairs: &mut usize,
        out: &mut CoordinatorOut,
    ) {
        let Some(spec) = cluster.configuration.groups.get(&group) else { return };
        let is_ring = cluster.is_on_ring(group);
        let has_primary = self.has_primary(group);
        let is_limited = cluster.policy().limits_adjustable_repairs();
        let mut changed = false;
        for server in cluster.wanted(group) {
            let available = cluster.is_heard(server) && !cluster.avoids(group, server);
            let Some(state) = self.groups.get_mut(&group) else { return };
            let membership = &mut state.membership;
            if membership.leaving.remove(&server) {
                changed = true;
            }
            if membership.has(server) || !available || (is_ring && broken(Mutation::LoseReplication)) {
                continue;
            }
            let is_repair = has_primary && (is_ring || (is_limited && state.is_replacement(cluster, group, server)));
            let membership = &mut state.membership;
            if !spec.keeps_files() {
                membership.in_sync.insert(server);
            } else if is_repair && *repairs >= cluster.configuration.policy.control.repairs_at_once {
                // The others start once the current repairs finish.
                self.plan_due.insert(group);
                continue;
            } else {
                // Join even if there is no primary yet, since only members receive the group's decisions.
                membership.joining.insert(server);
                if is_repair {
                    *repairs += 1;
                    state.repairing_until = cluster.now + cluster.configuration.timing.units(REPAIR_UNITS);
                }
                if membership.primary.is_some() && state.needs_repair(cluster, group, server) {
                    out.note(Some(group), CoordinatorNote::RepairStarted { server });
                }
            }
            changed = true;
        }
        if changed {
            self.publish(cluster, group);
        }
    }

    fn postpone_joins(&mut self, cluster: Cluster<'_>, group: GroupId) {
        let Some(state) = self.groups.get_mut(&group) else { return };
        let joining = state.membership.joining.iter().copied();
        let postponed: Vec<ServerId> = joining.filter(|server| cluster.would_block_chain(group, *server)).collect();
        for server in &postponed {
            state.membership.joining.remove(server);
            state.mark_absent(cluster, *server);
        }
        if !postponed.is_empty() {
            self.publish(cluster, group);
        }
    }

    fn remove_unwanted_members(&mut self, cluster: Cluster<'_>, group: GroupId, out: &mut CoordinatorOut) {
        let wanted: BTreeSet<ServerId> = cluster.wanted(group).into_iter().collect();
        let Some(state) = self.groups.get_mut(&group) else { return };
        let membership = &mut state.membership;
        let before = membership.joining.len();
        membership.joining.retain(|server| wanted.contains(server));
        let mut changed = membership.joining.len() < before;
        let forgetful = core::mem::take(&mut membership.forgetful);
        // An unwanted server never catches up, so it would count as a holder forever.
        let (stay, gone): (BTreeSet<ServerId>, BTreeSet<ServerId>) =
            forgetful.into_iter().partition(|server| wanted.contains(server));
        changed |= !gone.is_empty();
        membership.forgetful = stay;
        membership.departed.extend(gone);
        let step = next_step(cluster, group, membership);
        if step.is_wait() && (!membership.leaving.is_empty() || membership.hands_over) {
            // A wanted server has lost its data or dropped out, so the leaving servers are needed again.
            membership.leaving.clear();
            membership.hands_over = false;
            changed = true;
        }
        if membership.hands_over && membership.primary.is_some_and(|primary| wanted.contains(&primary)) {
            // The move was taken back.
            membership.hands_over = false;
            changed = true;
        }
        if let MoveStep::HandOver(primary) = step {
            self.hand_over(cluster, group, primary, out);
        } else if let MoveStep::Remove(unwanted) = step {
            let keeps_data = cluster.keeps_files(group);
            for server in unwanted {
                if keeps_data && !broken(Mutation::TrimEarly) {
                    changed |= membership.leaving.insert(server);
                } else {
                    membership.in_sync.remove(&server);
                    changed = true;
                }
            }
        }
        if changed {
            self.publish(cluster, group);
        }
    }

    /// Takes the next step towards replacing a leaving primary.
    fn hand_over(&mut self, cluster: Cluster<'_>, group: GroupId, primary: ServerId, out: &mut CoordinatorOut) {
        let is_manual = cluster.is_manual();
        if is_manual && !cluster.is_heard(primary) {
            // The operator has been notified and must choose.
            return;
        }
        let Some(state) = self.groups.get_mut(&group) else { return };
        let needs_notice =
            cluster.is_draining(primary) || cluster.is_adjustable(group) || cluster.policy().leaves_old_primary();
        if cluster.now < state.hand_over_after {
            self.plan_due.insert(group);
        } else if needs_notice && cluster.keeps_files(group) && !state.membership.hands_over {
            state.membership.hands_over = true;
            state.hand_over_after = cluster.now + cluster.configuration.timing.units(HAND_OVER_UNITS);
            self.plan_due.insert(group);
            self.publish(cluster, group);
        } else {
            // If the others lag, the old primary is re-elected, so pause between attempts.
            state.hand_over_after = cluster.now + cluster.configuration.timing.units(HAND_OVER_PAUSE_UNITS);
            let candidates = if is_manual { Candidates::AfterHandOver(primary) } else { Candidates::InSync };
            self.start_election(cluster, group, candidates, out);
        }
    }

    /// Reports draining servers that no group needs any more.
    fn report_drained(&mut self, cluster: Cluster<'_>, out: &mut CoordinatorOut) {
        for (server, _) in cluster.configuration.servers.iter().filter(|(_, place)| place.draining) {
            let needs = |state: &ManagedGroup| {
                let membership = &state.membership;
                // A silent server may have lost its disk, and then this one has the last copy.
                let may_be_last = membership.absent.contains_key(server)
                    && !membership.in_sync.iter().any(|member| cluster.is_heard(*member));
                let is_candidate = state
                    .election
                    .as_ref()
                    .is_some_and(|election| matches!(election.candidates(), Candidates::Founder(only) | Candidates::Named(only) if only == *server));
                membership.has(*server)
                    || (is_candidate && cluster.is_heard(*server))
                    || may_be_last
                    || state.last_holders(cluster).any(|holder| holder == *server)
            };
            let is_needed = self.groups.values().any(needs);
            if !is_needed && self.drained.insert(*server) {
                out.note(None, CoordinatorNote::Drained(*server));
            }
        }
    }
}

/// The surplus instances that serve in place of a leaving server, while no wanted instance of the service is heard.
fn substitutes(cluster: Cluster<'_>, group: GroupId, membership: &Membership) -> Vec<ServerId> {
    let members = || membership.in_sync.iter().copied();
    if cluster.keeps_files(group) || !members().any(|server| cluster.is_draining(server)) {
        return Vec::new();
    }
    let usable: Vec<ServerId> =
        members().filter(|server| cluster.is_heard(*server) && !cluster.is_draining(*server)).collect();
    if cluster.wanted(group).iter().any(|server| usable.contains(server)) { Vec::new() } else { usable }
}

fn next_step(cluster: Cluster<'_>, group: GroupId, membership: &Membership) -> MoveStep {
    let mut wanted = cluster.wanted(group);
    wanted.extend(substitutes(cluster, group, membership));
    let wanted = &wanted;
    let members: Vec<ServerId> = membership.in_sync.iter().copied().collect();
    let is_full = members.len() >= cluster.in_sync_limit(group);
    // One other instance is enough to take over a service.
    let is_replaced =
        !cluster.keeps_files(group) && wanted.iter().any(|id| members.contains(id) && cluster.is_heard(*id));
    let may_join_later = |server: &ServerId| is_replaced || (is_full && membership.has(*server));
    let standbys: Vec<ServerId> = wanted.iter().copied().filter(may_join_later).collect();
    let leader = membership.primary.filter(|primary| members.contains(primary));
    // Otherwise the last instance would hand over to itself, again and again.
    let lacks_successor =
        !cluster.keeps_files(group) && !is_replaced && leader.is_some_and(|leader| !wanted.contains(&leader));
    let change = Reconfiguration {
        wanted,
        members: &members,
        standbys: &standbys,
        leader,
        needs_surplus: wanted.is_empty() || lacks_successor || cluster.needs_surplus(group, membership),
    };
    let step = change.step();
    if step.is_wait() && !change.surplus().is_empty() && broken(Mutation::TrimEarly) {
        change.departure()
    } else {
        step
    }
}
