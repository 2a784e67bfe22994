//! The groups of each server, according to the committed decisions.

use std::collections::BTreeSet;
use std::sync::Arc;

use litemap::LiteMap;

use crate::replication::{Decisions, Membership, share_of_sum};
use crate::sim::{GroupId, ServerId};

/// A debug build compares the index with a rebuilt one. It rebuilds about this many groups per decision.
const CHECKED_GROUPS: u64 = 32;

/// Decisions, indexed by server. Most decisions change one group of many, so the index is updated incrementally.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct MembershipIndex {
    decisions: Arc<Decisions>,
    /// The highest membership number.
    newest: u64,
    by_server: LiteMap<ServerId, ServerGroups>,
}

/// The groups of one server.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct ServerGroups {
    groups: BTreeSet<GroupId>,
    /// The sum of [`share_of_sum`] over its memberships.
    sum: u64,
}

impl MembershipIndex {
    /// The index of these decisions.
    pub fn new(decisions: &Arc<Decisions>) -> Self {
        let mut index = Self::default();
        index.follow(decisions, decisions.memberships.keys().copied());
        index
    }

    /// Updates the index to later decisions, which may differ from the current ones only in the `changed` groups.
    pub fn follow(&mut self, later: &Arc<Decisions>, changed: impl IntoIterator<Item = GroupId>) {
        let earlier = core::mem::replace(&mut self.decisions, Arc::clone(later));
        for group in changed {
            let before = earlier.memberships.get(&group);
            let after = later.memberships.get(&group);
            if let (Some(before), Some(after)) = (before, after)
                && Arc::ptr_eq(before, after)
            {
                continue;
            }
            if let (Some(before), Some(after)) = (before, after) {
                debug_assert!(before.number < after.number, "each membership has a number of its own");
                debug_assert!(before.epoch <= after.epoch, "no later decision goes back to an earlier epoch");
            }
            if let Some(before) = before {
                self.leave(group, before);
            }
            if let Some(after) = after {
                self.enter(group, after);
            }
        }
        debug_assert!(!is_check_due(&earlier, later) || *self == Self::new(later), "a changed group was not listed");
    }

    fn enter(&mut self, group: GroupId, membership: &Membership) {
        for server in membership.in_sync.union(&membership.joining) {
            let entry = self.by_server.entry(*server).or_default();
            entry.groups.insert(group);
            entry.sum = entry.sum.wrapping_add(share_of_sum(membership.number));
        }
        self.newest = self.newest.max(membership.number);
    }

    fn leave(&mut self, group: GroupId, membership: &Membership) {
        for server in membership.in_sync.union(&membership.joining) {
            let Some(entry) = self.by_server.get_mut(server) else { continue };
            entry.groups.remove(&group);
            entry.sum = entry.sum.wrapping_sub(share_of_sum(membership.number));
            if entry.groups.is_empty() {
                self.by_server.remove(server);
            }
        }
    }

    /// The highest membership number.
    pub fn newest(&self) -> u64 {
        self.newest
    }

    /// The indexed decisions.
    pub fn decisions(&self) -> &Arc<Decisions> {
        &self.decisions
    }

    /// The sum of [`share_of_sum`] of the memberships of a server.
    pub fn sum(&self, server: ServerId) -> u64 {
        self.by_server.get(&server).map_or(0, |entry| entry.sum)
    }

    /// The server's groups, ordered by id.
    pub fn groups_of(&self, server: ServerId) -> impl Iterator<Item = GroupId> + '_ {
        self.by_server.get(&server).into_iter().flat_map(|entry| &entry.groups).copied()
    }
}

/// A missed change stays in the sums, so a later check still finds it.
fn is_check_due(earlier: &Decisions, later: &Decisions) -> bool {
    let interval = 1 + later.memberships.len() as u64 / CHECKED_GROUPS;
    earlier.number > 0 && (interval == 1 || earlier.number / interval != later.number / interval)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn membership(number: u64, in_sync: &[u16], joining: &[u16]) -> Arc<Membership> {
        let servers = |numbers: &[u16]| numbers.iter().copied().map(ServerId).collect();
        Arc::new(Membership { number, in_sync: servers(in_sync), joining: servers(joining), ..Membership::default() })
    }

    fn decide(before: &Arc<Decisions>, group: u16, membership: Arc<Membership>) -> Arc<Decisions> {
        let mut decisions = (**before).clone();
        decisions.number += 1;
        decisions.memberships.insert(GroupId(group), membership);
        Arc::new(decisions)
    }

    #[test]
    fn an_updated_index_equals_a_rebuilt_one() {
        let first = decide(&Arc::default(), 0, membership(1, &[1, 2, 3], &[]));
        let second = decide(&first, 7, membership(2, &[1, 3], &[4]));
        let mut index = MembershipIndex::new(&second);
        assert_eq!(index.groups_of(ServerId(1)).collect::<Vec<_>>(), [GroupId(0), GroupId(7)]);
        assert_eq!(index.sum(ServerId(1)), share_of_sum(1).wrapping_add(share_of_sum(2)));
        assert_eq!((index.sum(ServerId(4)), index.sum(ServerId(5))), (share_of_sum(2), 0));

        // Two decisions later, server 1 has left group 7, and server 4 is in sync there.
        let third = decide(&second, 7, membership(3, &[1, 3, 4], &[]));
        let fourth = decide(&third, 7, membership(4, &[3, 4], &[]));
        // Listing an unchanged group has no effect.
        index.follow(&fourth, [GroupId(0), GroupId(7)]);
        assert_eq!(index.groups_of(ServerId(1)).collect::<Vec<_>>(), [GroupId(0)]);
        assert_eq!(index.sum(ServerId(4)), share_of_sum(4));
        assert_eq!(index.newest(), 4);
        assert_eq!(index, MembershipIndex::new(&fourth));

        // A server without groups is dropped from the index.
        let fifth = decide(&fourth, 7, membership(5, &[3], &[]));
        index.follow(&fifth, [GroupId(7)]);
        assert_eq!(index.groups_of(ServerId(4)).count(), 0);
        assert_eq!(index, MembershipIndex::new(&fifth));
    }

    #[test]
    #[should_panic(expected = "a changed group was not listed")]
    #[cfg(debug_assertions)]
    fn an_unlisted_change_is_detected() {
        let first = decide(&Arc::default(), 0, membership(1, &[1, 2, 3], &[]));
        let second = decide(&first, 0, membership(2, &[1, 2], &[]));
        MembershipIndex::new(&first).follow(&second, []);
    }

    #[test]
    #[should_panic(expected = "a changed group was not listed")]
    #[cfg(debug_assertions)]
    fn an_unlisted_change_among_many_groups_is_detected_even_if_its_group_changes_again() {
        let add = |before, group: u16| decide(&before, group, membership(u64::from(group) + 1, &[1, 2, 3], &[]));
        let mut decisions = (0..320).fold(Arc::default(), add);
        let mut index = MembershipIndex::new(&decisions);
        decisions = decide(&decisions, 7, membership(321, &[1, 2], &[]));
        index.follow(&decisions, []);
        for number in 322..332 {
            decisions = decide(&decisions, 7, membership(number, &[1, 2, 3], &[]));
            index.follow(&decisions, [GroupId(7)]);
        }
    }
}
