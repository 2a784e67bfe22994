//! A server: its status, its disk, its clock, and the protocols that it runs, one for each group.

mod cache;
mod disk_space;
mod instances;

use std::collections::{BTreeMap, VecDeque};

use self::instances::Instances;
use super::due::Due;
use crate::replication::{Incarnation, Instance, Packet, Policy, ProtocolKind};
use crate::sim::{Clock, Disk, DiskCondition, GroupId, Span, Stream, Time, ZoneId};
use crate::world::settings::DiskSettings;
use crate::world::status::ServerStatus;

#[derive(Clone, Debug)]
pub(crate) struct Server {
    zone: ZoneId,
    status: ServerStatus,
    incarnation: Incarnation,
    pub clock: Clock,
    disk: Disk,
    cache: cache::Cache,
    capacity_bytes: Option<u64>,
    /// The groups of the records that were written and not yet synced, oldest first.
    unsynced: VecDeque<GroupId>,
    instances: Instances,
    /// When it finishes the work that it has accepted.
    busy_until: Time,
    /// What came due while it was paused.
    deferred: Vec<Due>,
    /// Whether it has been dead long enough that its shards move to other servers.
    is_given_up: bool,
    /// How often it has deleted its log of each group that elects its leader.
    retirements: BTreeMap<GroupId, u32>,
}

impl Server {
    /// A server that has never started, with an empty disk.
    pub fn new(zone: ZoneId, settings: DiskSettings, stream: Stream) -> Self {
        Self {
            zone,
            status: ServerStatus::Crashed,
            incarnation: Incarnation { disk: 1, start: 0 },
            clock: Clock::default(),
            disk: Disk::new(settings.sync_time, settings.bandwidth_bytes_per_second, stream),
            cache: cache::Cache::default(),
            capacity_bytes: settings.capacity_bytes,
            unsynced: VecDeque::new(),
            instances: Instances::default(),
            busy_until: Time::ZERO,
            deferred: Vec::new(),
            is_given_up: false,
            retirements: BTreeMap::new(),
        }
    }

    pub fn zone(&self) -> ZoneId {
        self.zone
    }

    pub fn status(&self) -> ServerStatus {
        self.status
    }

    /// Whether it is running and not paused.
    pub fn is_up(&self) -> bool {
        self.status == ServerStatus::Up
    }

    /// Whether its machine receives messages, which it also does while paused.
    pub fn receives(&self) -> bool {
        matches!(self.status, ServerStatus::Up | ServerStatus::Paused)
    }

    /// Which disk it runs on and how often it has started.
    pub fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// Its incarnation as a group sees it. A voter that deleted its log has forgotten its votes, as if it had a new disk.
    pub fn incarnation_in(&self, group: GroupId) -> Incarnation {
        let retirements = self.retirements.get(&group).copied().unwrap_or(0);
        Incarnation { disk: self.incarnation.disk + retirements, ..self.incarnation }
    }

    /// Leaves a group that elects its leader. It can return only as a new member.
    pub fn retire_voter(&mut self, group: GroupId) {
        self.leave(group);
        *self.retirements.entry(group).or_default() += 1;
    }

    /// Starts or restarts it.
    pub fn start(&mut self) -> Incarnation {
        self.status = ServerStatus::Up;
        self.is_given_up = false;
        self.incarnation.start += 1;
        self.incarnation
    }

    /// Stops it and clears its memory. Returns whether unsynced writes were lost.
    pub fn crash(&mut self) -> bool {
        let had_unsynced = !self.unsynced.is_empty();
        self.lose_memory();
        self.status = ServerStatus::Crashed;
        had_unsynced
    }

    /// Stops it and destroys its disk.
    pub fn kill(&mut self) {
        self.wipe();
        self.status = ServerStatus::Killed;
    }

    pub fn give_up(&mut self) {
        self.is_given_up = true;
    }

    pub fn is_given_up(&self) -> bool {
        self.is_given_up
    }

    /// Clears its memory and gives it an empty disk.
    pub fn wipe(&mut self) {
        self.lose_memory();
        self.empty_cache(false);
        self.instances = Instances::default();
        self.incarnation.disk += 1;
    }

    fn lose_memory(&mut self) {
        self.disk.crash();
        self.unsynced.clear();
        self.deferred.clear();
        self.busy_until = Time::ZERO;
        self.instances.change_all(Instance::crash);
    }

    pub fn pause(&mut self) {
        self.status = ServerStatus::Paused;
    }

    /// Resumes it, and returns the items that were deferred.
    pub fn resume(&mut self) -> Vec<Due> {
        self.status = ServerStatus::Up;
        core::mem::take(&mut self.deferred)
    }

    /// Whether it can handle a due item now. A paused server defers the item, and one that is down drops it.
    pub fn runs_or_defers(&mut self, due: impl FnOnce() -> Due) -> bool {
        if self.status == ServerStatus::Paused {
            self.deferred.push(due());
        }
        self.is_up()
    }

    /// The messages that have arrived while it was paused.
    pub fn unread(&self) -> impl Iterator<Item = &Packet> {
        self.deferred.iter().filter_map(|due| match due {
            Due::Served { delivery, .. } => Some(&delivery.envelope.packet),
            _ => None,
        })
    }

    /// Queues work of this duration behind all earlier work. Returns when it will be done.
    pub fn reserve_service_time(&mut self, now: Time, takes: Span) -> Time {
        self.busy_until = self.busy_until.max(now) + takes;
        self.busy_until
    }

    /// Its protocol instance for a group.
    pub fn instance(&self, group: GroupId) -> Option<&Instance> {
        self.instances.get(group)
    }

    pub fn instance_mut(&mut self, group: GroupId) -> Option<&mut Instance> {
        self.instances.get_mut(group)
    }

    /// Its protocol instance for a group, created if needed.
    pub fn instance_or_new(&mut self, group: GroupId, kind: ProtocolKind) -> &mut Instance {
        self.instances.get_or_new(group, kind)
    }

    /// All its instances, ordered by group.
    pub fn instances(&self) -> impl Iterator<Item = (GroupId, &Instance)> {
        self.instances.iter()
    }

    /// The sum by which the coordinator sees whether the server has its latest memberships.
    pub fn membership_sum(&mut self) -> u64 {
        self.instances.membership_sum()
    }

    /// The next group after `group` for which it has an instance, or the first for `None`.
    pub fn group_after(&self, group: Option<GroupId>) -> Option<GroupId> {
        self.instances.group_after(group)
    }

    /// Drops its instance for a group.
    pub fn leave(&mut self, group: GroupId) {
        self.instances.remove(group);
    }

    pub fn set_policy(&mut self, policy: &Policy) {
        self.instances.change_all(|instance| instance.set_policy(policy));
    }

    /// The bytes of files on its disk.
    pub fn used_bytes(&self) -> u64 {
        self.instances.iter().map(|(_, instance)| instance.bytes_on_disk()).sum()
    }

    pub fn disk_condition(&self) -> DiskCondition {
        self.disk.condition()
    }

    pub fn set_disk_condition(&mut self, condition: DiskCondition) {
        self.disk.set_condition(condition);
    }

    /// A group's instance has written a record.
    pub fn on_written(&mut self, group: GroupId, size_bytes: u64) {
        self.disk.on_written(size_bytes);
        self.unsynced.push_back(group);
    }

    /// Starts a sync if one is needed and none is running. Returns how long it takes.
    pub fn begin_sync(&mut self) -> Option<Span> {
        self.disk.begin_sync()
    }

    /// Applies the records that the finished sync covered. Returns their groups.
    pub fn end_sync(&mut self) -> Vec<GroupId> {
        let count = self.disk.end_sync();
        let mut groups: Vec<GroupId> = self.unsynced.drain(..count.min(self.unsynced.len())).collect();
        for group in &groups {
            if let Some(instance) = self.instance_mut(*group) {
                instance.sync_one();
            }
        }
        groups.sort_unstable();
        groups.dedup();
        groups
    }
}
