//! Idle groups go quiet, like the hibernating regions of `TiKV`: they get no ticks, and so send no heartbeats.
//!
//! Only a group whose heartbeats would all succeed goes quiet. A request or a new decision wakes it. So does any command
//! that changes a server, a link or a rule, and a fault's timeouts thus start when the first heartbeat would be missed.

use crate::replication::{ALWAYS_AWAKE_FILES, Directive, Input, Instance, InstanceEffect};
use crate::sim::{GroupId, ServerId};
use crate::world::command::Command;
use crate::world::engine::World;

/// A group goes quiet after so many units of its timers.
const IDLE_UNITS: u64 = 4;

/// Whether it may change what an idle group's heartbeats would find. The others reach a group only through its inputs.
pub(super) fn affects_idle_groups(command: &Command) -> bool {
    !matches!(
        command,
        Command::SetCopies { .. }
            | Command::Backup { .. }
            | Command::Restore { .. }
            | Command::RestoreFile { .. }
            | Command::SetTraffic { .. }
            | Command::SetWorkload { .. }
    )
}

impl World {
    /// Lets a test choose above how many adjustable files the idle groups go quiet.
    #[must_use]
    pub fn with_always_awake_files(mut self, count: usize) -> Self {
        self.activity.always_awake_files = Some(count);
        self
    }

    fn may_have_quiet_groups(&self) -> bool {
        self.cluster.catalogue.adjustable_files().len() > self.activity.always_awake_files.unwrap_or(ALWAYS_AWAKE_FILES)
    }

    pub(super) fn tick_awake_groups(&mut self, server: ServerId) {
        if !self.may_have_quiet_groups() {
            return self.with_all_instances(server, || Input::Tick);
        }
        let idle_time = self.cluster.settings.timing().units(IDLE_UNITS);
        for group in self.activity.awake() {
            let Some(instance) = self.cluster.servers.instance(server, group) else { continue };
            let leads = instance.rank().is_some_and(|rank| rank.is_primary);
            let is_idle = self.activity.idle_since(group).is_some_and(|since| self.now.since(since) >= idle_time);
            if leads && is_idle && self.cluster.may_go_quiet(server, group) {
                self.activity.set_quiet(group);
                self.tell_members(group, &Input::Quiet);
            } else {
                self.with_instance(server, group, Input::Tick);
            }
        }
    }

    pub(super) fn wake_for_input(&mut self, server: ServerId, group: GroupId, input: &Input<'_>) {
        // If one of these matters, its effects wake the group.
        let is_routine = match input {
            Input::Tick | Input::Timer(_) | Input::Message { .. } | Input::Lease(_) => true,
            Input::Directive { directive: Directive::NewMembership(membership), .. } => {
                self.cluster.servers.instance(server, group).map(Instance::membership_number) == Some(membership.number)
            }
            _ => false,
        };
        if !is_routine {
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
        if !self.may_have_quiet_groups() {
            return;
        }
        for group in self.cluster.catalogue.groups().map(|(group, _)| group).collect::<Vec<_>>() {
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
        for id in self.cluster.servers.instances_of(group).map(|(id, _)| id).collect::<Vec<_>>() {
            let effects = self.cluster.servers.step(id, |server, effects| {
                let local = server.clock.reading(now);
                if let Some(instance) = server.instance_mut(group) {
                    instance.handle(local, input.clone(), effects);
                }
            });
            self.apply_effects(id, group, effects, None);
        }
    }
}
