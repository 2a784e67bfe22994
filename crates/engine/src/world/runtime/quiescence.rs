//! Idle groups go quiet, like the hibernating regions of `TiKV`: they get no ticks, and so send no heartbeats.
//!
//! Only a group whose heartbeats would all succeed goes quiet. A request, a decision or any command of the operator wakes
//! it. Every fault is such a command, so its timeouts start when the first heartbeat would have been missed.

use crate::check::Oracle as _;
use crate::replication::{
    ALWAYS_AWAKE_FILES, ConsensusRole, Copy, GroupPlacement, GroupStatus, Input, Instance, InstanceEffect,
};
use crate::sim::{GroupId, LinkQuality, NodeId, ServerId};
use crate::world::engine::World;
use crate::world::status::ServerStatus;

/// A group goes quiet after so many units of its timers.
const IDLE_UNITS: u64 = 4;

impl World {
    /// Lets a test choose above how many adjustable files the idle groups go quiet.
    #[doc(hidden)]
    #[must_use]
    pub fn with_always_awake_files(mut self, count: usize) -> Self {
        self.activity.always_awake_files = Some(count);
        self
    }

    fn may_have_quiet_groups(&self) -> bool {
        self.catalogue.adjustable_files().len() > self.activity.always_awake_files.unwrap_or(ALWAYS_AWAKE_FILES)
    }

    pub(super) fn tick_awake_groups(&mut self, server: ServerId) {
        if !self.may_have_quiet_groups() {
            return self.with_all_instances(server, || Input::Tick);
        }
        let idle_time = self.settings.timing().units(IDLE_UNITS);
        for group in self.activity.awake() {
            let Some(instance) = self.servers.instance(server, group) else { continue };
            let leads = instance.rank().is_some_and(|rank| rank.is_primary);
            let is_idle = self.activity.idle_since(group).is_some_and(|since| self.now.since(since) >= idle_time);
            if leads && is_idle && self.may_go_quiet(server, group) {
                self.activity.set_quiet(group);
                self.tell_members(group, &Input::Quiet);
            } else {
                self.with_instance(server, group, Input::Tick);
            }
        }
    }

    pub(super) fn wake_for_input(&mut self, group: GroupId, input: &Input<'_>) {
        // If one of these matters, its effects wake the group.
        if !matches!(input, Input::Tick | Input::Timer(_) | Input::Message { .. } | Input::Lease(_)) {
            self.wake(group);
        }
    }

    pub(super) fn wake_for_effects(&mut self, group: GroupId, effects: &[InstanceEffect]) {
        let is_routine = |effect| matches!(effect, &InstanceEffect::Send { .. } | &InstanceEffect::SetTimer { .. });
        if self.may_have_quiet_groups() && !effects.iter().all(is_routine) {
            self.wake(group);
        }
    }

    pub(super) fn wake_all_groups(&mut self) {
        for group in self.catalogue.groups().map(|(group, _)| group).collect::<Vec<_>>() {
            self.wake(group);
        }
    }

    fn wake(&mut self, group: GroupId) {
        if self.may_have_quiet_groups() && self.activity.record(group, self.now) {
            self.tell_members(group, &Input::Wake);
        }
    }

    /// This includes a server that has just been paused, since its timers would have been running.
    fn tell_members(&mut self, group: GroupId, input: &Input<'_>) {
        let now = self.now;
        for id in self.servers.instances_of(group).map(|(id, _)| id).collect::<Vec<_>>() {
            let effects = self.servers.step(id, |server, effects| {
                let local = server.clock.reading(now);
                if let Some(instance) = server.instance_mut(group) {
                    instance.handle(local, input.clone(), effects);
                }
            });
            self.apply_effects(id, group, effects, None);
        }
    }

    fn may_go_quiet(&self, leader: ServerId, group: GroupId) -> bool {
        let Some(GroupPlacement::Adjustable(chosen)) = self.catalogue.spec(group).map(|spec| &spec.placement) else {
            return false;
        };
        let Some(status) = self.group_status(group) else { return false };
        let is_away = |server: &ServerId| {
            !self.servers.is_up(*server) || (*server != leader && self.is_cut(leader.into(), (*server).into()))
        };
        let holders = self.servers.ids().filter(|server| chosen.contains(server) || self.has_updates(*server, group));
        let (away, present): (Vec<ServerId>, Vec<ServerId>) = holders.partition(is_away);
        // Nothing can tell a server that is cut off or paused to stop its election timer.
        let has_timers = |server: &ServerId| {
            self.servers
                .get(*server)
                .is_some_and(|found| matches!(found.status(), ServerStatus::Up | ServerStatus::Paused))
        };
        if self.elects_leader(group) && away.iter().any(has_timers) {
            return false;
        }
        self.current_primary(group).is_some_and(|(current, instance)| current == leader && instance.waiting().is_none())
            && self.is_working_primary(leader, group)
            && present.iter().all(|server| chosen.contains(server) && status.members.contains(server))
            && self.has_final_members(leader, group, &status, &present)
            && present.iter().all(|server| self.matches_leader(*server, leader, group))
            && self.have_good_links(&present)
    }

    fn has_final_members(&self, leader: ServerId, group: GroupId, status: &GroupStatus, present: &[ServerId]) -> bool {
        if let Some(log) = self.consensus_log(leader, group) {
            let wanted = self.catalogue.members(group);
            return log.voters().iter().all(|voter| wanted.contains(&voter.server))
                && self.consensus_state(leader, group).is_some_and(|state| state.commit_index == log.last().index);
        }
        status.servers().all(|server| present.contains(&server))
            && self.membership(group).is_some_and(|membership| membership.departed.is_empty())
    }

    fn matches_leader(&self, server: ServerId, leader: ServerId, group: GroupId) -> bool {
        let Some(file) = self.catalogue.adjustable_file(group) else { return false };
        let log_end = |id| self.servers.instance(id, group).and_then(Instance::log_end);
        let commit_index = |id| self.consensus_state(id, group).map(|state| state.commit_index);
        let stored = self.copy_on_disk(server, group, file);
        let role = self.consensus_state(server, group).map(|state| state.role);
        // A restarted member of a chain learns its place only after a ping.
        let knows_place = |id| self.servers.instance(id, group).and_then(Instance::station).is_some();
        log_end(server) == log_end(leader)
            && knows_place(server) == knows_place(leader)
            && commit_index(server) == commit_index(leader)
            && self.epoch_of(server, group) == self.epoch_of(leader, group)
            && matches!(role, None | Some(ConsensusRole::Leader | ConsensusRole::Follower))
            && !self.servers.instance(server, group).is_some_and(Instance::has_unsynced)
            && self.copy_shown(server, group, file).map(Copy::revision) == stored.map(Copy::revision)
    }

    fn have_good_links(&self, servers: &[ServerId]) -> bool {
        let is_good = |from: NodeId, to: NodeId| {
            from == to || (!self.network.is_cut(from, to) && self.network.quality(from, to) == LinkQuality::default())
        };
        servers.iter().all(|from| servers.iter().all(|to| is_good((*from).into(), (*to).into())))
    }
}
