//! A server's protocol instances, and the sum of their memberships that each heartbeat carries.

use core::ops::Bound;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::replication::{Instance, ProtocolKind, share_of_sum};
use crate::sim::GroupId;

/// A heartbeat's summand for a group that the server has files of but has heard nothing about since it started. It
/// matches no membership, so the coordinator sends an update.
const UNKNOWN_MEMBERSHIP: u64 = 1;

/// One instance for each of the server's groups. Most of many groups are quiet, so a heartbeat asks only the
/// instances that may have changed since the last one.
#[derive(Clone, Debug, Default)]
pub(super) struct Instances {
    slots: BTreeMap<GroupId, Slot>,
    sum: MembershipSum,
}

#[derive(Clone, Debug)]
struct Slot {
    /// The clones of a world share an instance until it changes.
    instance: Arc<Instance>,
    /// None if the instance may have changed since this was computed.
    summand: Option<u64>,
}

#[derive(Clone, Debug, Default)]
struct MembershipSum {
    /// The sum of the slots that have a summand.
    known: u64,
    /// The groups of the other slots.
    outdated: Vec<GroupId>,
}

impl MembershipSum {
    /// The only way to change an instance.
    fn release<'a>(&mut self, group: GroupId, slot: &'a mut Slot) -> &'a mut Instance {
        if let Some(summand) = slot.summand.take() {
            self.known = self.known.wrapping_sub(summand);
            self.outdated.push(group);
        }
        Arc::make_mut(&mut slot.instance)
    }
}

impl Instances {
    pub fn get(&self, group: GroupId) -> Option<&Instance> {
        self.slots.get(&group).map(|slot| &*slot.instance)
    }

    pub fn get_mut(&mut self, group: GroupId) -> Option<&mut Instance> {
        Some(self.sum.release(group, self.slots.get_mut(&group)?))
    }

    pub fn get_or_new(&mut self, group: GroupId, kind: ProtocolKind) -> &mut Instance {
        let new = || Slot { instance: Arc::new(kind.instance()), summand: Some(0) };
        self.sum.release(group, self.slots.entry(group).or_insert_with(new))
    }

    pub fn change_all(&mut self, mut change: impl FnMut(&mut Instance)) {
        for (group, slot) in &mut self.slots {
            change(self.sum.release(*group, slot));
        }
    }

    pub fn remove(&mut self, group: GroupId) {
        match self.slots.remove(&group).and_then(|slot| slot.summand) {
            Some(summand) => self.sum.known = self.sum.known.wrapping_sub(summand),
            None => self.sum.outdated.retain(|other| *other != group),
        }
    }

    pub fn iter(&self) -> impl Iterator<Item = (GroupId, &Instance)> {
        self.slots.iter().map(|(group, slot)| (*group, &*slot.instance))
    }

    pub fn group_after(&self, group: Option<GroupId>) -> Option<GroupId> {
        let from = group.map_or(Bound::Unbounded, Bound::Excluded);
        self.slots.range((from, Bound::Unbounded)).next().map(|(group, _)| *group)
    }

    pub fn membership_sum(&mut self) -> u64 {
        for group in self.sum.outdated.drain(..) {
            let slot = self.slots.get_mut(&group).expect("a removed group is not outdated");
            let summand = *slot.summand.insert(summand(&slot.instance));
            self.sum.known = self.sum.known.wrapping_add(summand);
        }
        self.sum.known
    }
}

fn summand(instance: &Instance) -> u64 {
    match instance.membership_number() {
        0 if instance.has_managed_files() => UNKNOWN_MEMBERSHIP,
        number => share_of_sum(number),
    }
}
