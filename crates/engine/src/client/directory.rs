//! A client's cache of which servers serve which group.

use std::collections::{BTreeMap, BTreeSet};

use super::ReadTarget;
use super::route::{Attempt, REFRESH_INTERVAL, Route, pick};
use crate::sim::{CoordinatorId, GroupId, NodeId, OperationId, ServerId, Span, Time};

#[derive(Clone, Debug, Default)]
struct DirectoryEntry {
    /// The server that takes requests. In an unmanaged group, the presumed leader or the member to try next.
    primary: Option<ServerId>,
    /// The server that answers reads: the primary, or the tail of a chain.
    reader: Option<ServerId>,
    members: Vec<ServerId>,
    asked_at: Option<Time>,
    /// Whether a request has succeeded since `asked_at`, which shows that the coordinator node is up to date.
    has_succeeded: bool,
    /// Whether the group is unmanaged. Its members are then fixed, and any of them may take a request.
    is_fixed: bool,
    /// The lookups since the coordinator last answered in full.
    unanswered_lookups: u8,
    route: Option<Route>,
    /// The server that was last said to have the address of the service's load balancer, if it has one.
    balancer: Option<ServerId>,
    /// Whether the client's own server has the file, in sync or not.
    has_local_copy: bool,
}

/// A client's cache of primaries and members, and the coordinator node that it asks next.
#[derive(Clone, Debug)]
pub(super) struct Directory {
    groups: BTreeMap<GroupId, DirectoryEntry>,
    neighbours: BTreeSet<ServerId>,
    /// The server on which the client runs, if it belongs to an instance of a service.
    home: Option<ServerId>,
    /// The servers that have failed a request, and have not recovered. Another member is asked while there is one.
    failed: BTreeSet<ServerId>,
    coordinators: u8,
    next_coordinator: u8,
}

impl Directory {
    pub(super) fn new(coordinators: u8) -> Self {
        Self {
            groups: BTreeMap::new(),
            neighbours: BTreeSet::new(),
            home: None,
            failed: BTreeSet::new(),
            coordinators,
            next_coordinator: 0,
        }
    }

    /// The directory of a new client on a server. It knows only the groups that need no lookup.
    pub(super) fn on_server(&self, server: ServerId) -> Self {
        let unmanaged = self.groups.iter().filter(|(_, entry)| entry.is_fixed);
        let groups = unmanaged.map(|(group, entry)| (*group, entry.clone())).collect();
        Self { groups, home: Some(server), ..Self::new(self.coordinators) }
    }

    pub(super) fn set_coordinators(&mut self, count: u8) {
        self.coordinators = count;
    }

    pub(super) fn set_route(&mut self, group: GroupId, queue_wait: Span) {
        self.groups.entry(group).or_default().route.get_or_insert_default().queue_wait = queue_wait;
    }

    pub(super) fn route(&self, group: GroupId) -> Option<Route> {
        self.groups.get(&group)?.route
    }

    pub(super) fn set_balancer(&mut self, group: GroupId, server: Option<ServerId>) {
        self.groups.entry(group).or_default().balancer = server;
    }

    pub(super) fn balancer(&self, group: GroupId) -> Option<ServerId> {
        self.groups.get(&group)?.balancer
    }

    /// An instance that the coordinator has named has left a call unanswered.
    pub(super) fn doubt(&mut self, group: GroupId) {
        if let Some(route) = self.groups.get_mut(&group).and_then(|entry| entry.route.as_mut()) {
            route.is_doubted = true;
        }
    }

    pub(super) fn set_local_copy(&mut self, group: GroupId, has_copy: bool) {
        if self.home.is_some() {
            self.groups.entry(group).or_default().has_local_copy = has_copy;
        }
    }

    /// The instance for the next attempt of a call, if all of them are active.
    pub(super) fn instance(&mut self, group: GroupId, call: OperationId, last: Option<Attempt>) -> Option<ServerId> {
        let entry = self.groups.get_mut(&group)?;
        match last {
            None => entry.route.as_mut()?.first(&entry.members),
            Some(last) => Route::retry(&entry.members, call, last),
        }
    }

    pub(super) fn needs_refresh(&self, group: GroupId, now: Time) -> bool {
        let Some(entry) = self.groups.get(&group).filter(|entry| entry.route.is_some()) else { return false };
        let seeks_leader = (1..=self.coordinators).contains(&entry.unanswered_lookups);
        seeks_leader || entry.asked_at.is_none_or(|at| now.since(at) >= REFRESH_INTERVAL)
    }

    pub(super) fn set_neighbours(&mut self, servers: BTreeSet<ServerId>) {
        self.neighbours = servers;
    }

    pub(super) fn knows_member(&self, group: GroupId, server: ServerId) -> bool {
        self.groups.get(&group).is_some_and(|entry| entry.members.contains(&server))
    }

    /// Whether a group is unmanaged.
    pub(super) fn is_fixed(&self, group: GroupId) -> bool {
        self.groups.get(&group).is_some_and(|entry| entry.is_fixed)
    }

    /// Whether any server of the group is known.
    pub(super) fn knows_of(&self, group: GroupId) -> bool {
        self.groups.get(&group).is_some_and(|entry| entry.primary.is_some() || !entry.members.is_empty())
    }

    /// The presumed primary of a group.
    pub(super) fn taken_for_primary(&self, group: GroupId) -> Option<ServerId> {
        self.groups.get(&group)?.primary
    }

    /// The server that is presumed to answer the reads of a managed group.
    pub(super) fn taken_for_reader(&self, group: GroupId) -> Option<ServerId> {
        self.groups.get(&group)?.reader
    }

    /// Stores a coordinator node's answer.
    pub(super) fn learn(
        &mut self,
        group: GroupId,
        primary: Option<ServerId>,
        reader: Option<ServerId>,
        members: Vec<ServerId>,
    ) {
        let entry = self.groups.entry(group).or_default();
        entry.primary = primary;
        entry.reader = reader;
        entry.members = members;
        entry.unanswered_lookups = 0;
    }

    /// Stores a list of instances that may include silent ones, unless the coordinator's leader may still give a better one.
    pub(super) fn learn_unchecked(&mut self, group: GroupId, primary: Option<ServerId>, members: Vec<ServerId>) {
        let entry = self.groups.entry(group).or_default();
        entry.primary = primary;
        let has_asked_all = entry.unanswered_lookups > self.coordinators;
        if !has_asked_all {
            entry.members.retain(|server| members.contains(server));
        }
        if has_asked_all || entry.members.is_empty() {
            entry.members = members;
        }
    }

    /// Sets the members of an unmanaged group, which needs no lookups.
    pub(super) fn set_fixed_members(&mut self, group: GroupId, members: Vec<ServerId>) {
        self.groups.insert(group, DirectoryEntry { members, is_fixed: true, ..DirectoryEntry::default() });
    }

    pub(super) fn forget(&mut self, group: GroupId) {
        if let Some(entry) = self.groups.get_mut(&group) {
            entry.primary = None;
            entry.reader = None;
            if !entry.is_fixed {
                entry.members.clear();
            }
        }
    }

    /// Forgets a primary that has left the cluster, unless the coordinator will name its successor. A router and the
    /// client of an unmanaged group learn of that in other ways.
    pub(super) fn on_removed(&mut self, server: ServerId, is_subscribed: impl Fn(GroupId) -> bool) {
        for (group, entry) in self.groups.iter_mut().filter(|(_, entry)| !entry.is_fixed && entry.route.is_none()) {
            entry.primary.take_if(|primary| *primary == server && !is_subscribed(*group));
        }
    }

    /// A timeout may mean that the primary has changed. An instance has looked that up with each retry of its read, so
    /// it keeps what it knows in case the coordinator is down.
    pub(super) fn on_time_out(&mut self, group: GroupId, asked: Option<ServerId>) {
        if self.home.is_some() {
            self.on_no_answer(group, asked);
        } else {
            self.forget(group);
        }
    }

    /// An instance's file should exist, so the server that lacks it may have left the group.
    pub(super) fn on_not_found(&mut self, group: GroupId) {
        if self.home.is_some() && !self.is_fixed(group) {
            self.forget(group);
        }
    }

    pub(super) fn on_not_primary(&mut self, group: GroupId, server: NodeId) {
        let Some(entry) = self.groups.get_mut(&group) else { return };
        if entry.is_fixed {
            // The members elect their own leader, so try the next one.
            let place = entry.members.iter().position(|member| NodeId::Server(*member) == server);
            entry.primary = place.and_then(|place| entry.members.iter().cycle().nth(place + 1)).copied();
        } else {
            entry.primary.take_if(|primary| NodeId::Server(*primary) == server);
            entry.reader.take_if(|reader| NodeId::Server(*reader) == server);
        }
    }

    /// A member of an unmanaged group has named its leader, or has answered as the leader.
    pub(super) fn learn_leader(&mut self, group: GroupId, leader: ServerId) {
        if let Some(entry) = self.groups.get_mut(&group).filter(|entry| entry.is_fixed) {
            entry.primary = Some(leader);
        }
    }

    /// A member did not answer. In an unmanaged group, another one is tried next.
    ///
    /// An instance keeps the leader that it knows until that is the silent one. Each of its many retries would otherwise
    /// start the search again.
    pub(super) fn on_no_answer(&mut self, group: GroupId, asked: Option<ServerId>) {
        let is_instance = self.home.is_some();
        if let Some(entry) = self.groups.get_mut(&group).filter(|entry| entry.is_fixed) {
            entry.primary.take_if(|leader| !is_instance || asked == Some(*leader));
        }
    }

    pub(super) fn on_failure(&mut self, server: ServerId) {
        self.failed.insert(server);
    }

    pub(super) fn failed(&self) -> impl Iterator<Item = ServerId> {
        self.failed.iter().copied()
    }

    pub(super) fn on_recovered(&mut self, server: ServerId) {
        self.failed.remove(&server);
    }

    /// The member to ask in place of one that has just failed a request.
    pub(super) fn avoiding_failed(&self, group: GroupId, server: ServerId) -> ServerId {
        if !self.failed.contains(&server) {
            return server;
        }
        let entry = self.groups.get(&group).filter(|entry| entry.is_fixed);
        let others = entry.into_iter().flat_map(|entry| &entry.members).filter(|other| !self.failed.contains(other));
        others.min_by_key(|other| !self.neighbours.contains(other)).copied().unwrap_or(server)
    }

    /// The server to ask. `turn` spreads requests over the members.
    pub(super) fn server(&self, group: GroupId, target: ReadTarget, turn: u64) -> Option<ServerId> {
        let entry = self.groups.get(&group)?;
        match target {
            ReadTarget::Primary if !entry.is_fixed || entry.primary.is_some() => entry.primary,
            ReadTarget::Primary | ReadTarget::Any => pick(&entry.members, turn),
            ReadTarget::Nearest => {
                let near: Vec<ServerId> =
                    entry.members.iter().copied().filter(|server| self.neighbours.contains(server)).collect();
                let home =
                    self.home.filter(|home| entry.members.contains(home) || (entry.has_local_copy && !entry.is_fixed));
                home.or_else(|| pick(&near, turn)).or_else(|| pick(&entry.members, turn))
            }
        }
    }

    /// The server to ask for a read.
    pub(super) fn reader(&self, group: GroupId, target: ReadTarget, turn: u64) -> Option<ServerId> {
        let is_named = target == ReadTarget::Primary && !self.groups.get(&group)?.is_fixed;
        if is_named { self.taken_for_reader(group) } else { self.server(group, target, turn) }
    }

    /// A request to the group has succeeded.
    pub(super) fn on_success(&mut self, group: GroupId) {
        if let Some(entry) = self.groups.get_mut(&group) {
            entry.has_succeeded = true;
        }
    }

    /// The coordinator node to ask about a group, unless one was asked recently.
    ///
    /// Moves on to the next node if the last one didn't answer, or if no request has succeeded since. A partitioned
    /// node may keep naming a primary that is gone. A success isn't enough for a router or an instance, since their
    /// requests go to several servers, and any one of those can give it.
    pub(super) fn coordinator_to_ask(&mut self, group: GroupId, now: Time, again_after: Span) -> Option<CoordinatorId> {
        let entry = self.groups.entry(group).or_default();
        let again_after = if entry.route.is_some() { again_after.min(REFRESH_INTERVAL) } else { again_after };
        let waits = entry.asked_at.is_some_and(|at| now.since(at) < again_after);
        if waits || entry.is_fixed || self.coordinators == 0 {
            return None;
        }
        let is_doubted = entry.route.as_mut().is_some_and(|route| core::mem::take(&mut route.is_doubted));
        let needs_answer = entry.route.is_some() || self.home.is_some();
        let is_trusted = entry.has_succeeded && !is_doubted && (!needs_answer || entry.unanswered_lookups == 0);
        entry.unanswered_lookups = entry.unanswered_lookups.saturating_add(1);
        let next = entry.route.as_mut().map_or(&mut self.next_coordinator, |route| &mut route.next_coordinator);
        if entry.asked_at.is_some() && !is_trusted {
            *next = (*next + 1) % self.coordinators;
        }
        entry.asked_at = Some(now);
        entry.has_succeeded = false;
        Some(CoordinatorId(*next + 1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const GROUP: GroupId = GroupId(1);
    const AGAIN_AFTER: Span = Span::from_millis(150);

    fn servers(numbers: &[u16]) -> Vec<ServerId> {
        numbers.iter().copied().map(ServerId).collect()
    }

    #[test]
    fn a_success_is_no_reason_for_an_instance_to_ask_a_silent_coordinator_node_again() {
        let mut directory = Directory::new(3).on_server(ServerId(1));
        let asked = [0, 1, 2].map(|second| {
            directory.on_success(GROUP);
            directory.coordinator_to_ask(GROUP, Time::from_millis(1_000 * second), AGAIN_AFTER)
        });
        assert_eq!(asked, [1, 2, 3].map(|node| Some(CoordinatorId(node))));
    }

    #[test]
    fn a_router_takes_unchecked_instances_only_once_every_node_has_had_its_turn() {
        let mut directory = Directory::new(3);
        directory.set_route(GROUP, Span::ZERO);
        directory.learn(GROUP, None, None, servers(&[2]));
        let knows_silent = [0, 1, 2, 3].map(|second| {
            directory.coordinator_to_ask(GROUP, Time::from_millis(1_000 * second), AGAIN_AFTER);
            directory.learn_unchecked(GROUP, None, servers(&[1, 2]));
            directory.knows_member(GROUP, ServerId(1))
        });
        assert_eq!(knows_silent, [false, false, false, true]);
    }

    #[test]
    fn requests_rotate_over_members_and_prefer_near_ones() {
        let mut directory = Directory::new(1);
        directory.set_neighbours(BTreeSet::from([ServerId(2), ServerId(3), ServerId(9)]));
        assert!(!directory.knows_of(GROUP) && directory.server(GROUP, ReadTarget::Any, 0).is_none());
        directory.learn(GROUP, Some(ServerId(1)), Some(ServerId(1)), servers(&[1, 2, 3]));
        let asked = |directory: &Directory, target| -> Vec<ServerId> {
            (0..4).filter_map(|turn| directory.server(GROUP, target, turn)).collect()
        };
        assert_eq!(asked(&directory, ReadTarget::Any), servers(&[1, 2, 3, 1]));
        assert_eq!(asked(&directory, ReadTarget::Nearest), servers(&[2, 3, 2, 3]));
        assert_eq!(asked(&directory, ReadTarget::Primary), servers(&[1, 1, 1, 1]));
        directory.learn(GROUP, None, None, servers(&[4, 5]));
        assert!(directory.knows_of(GROUP), "members are enough");
        assert_eq!(asked(&directory, ReadTarget::Nearest), servers(&[4, 5, 4, 5]), "none is near");
        directory.learn(GROUP, Some(ServerId(4)), Some(ServerId(4)), Vec::new());
        assert!(directory.knows_of(GROUP), "a primary is enough");
        directory.forget(GROUP);
        assert!(!directory.knows_of(GROUP) && directory.taken_for_primary(GROUP).is_none());
    }

    #[test]
    fn an_unmanaged_group_uses_any_member_and_no_coordinator() {
        let mut directory = Directory::new(1);
        directory.set_fixed_members(GROUP, servers(&[1, 2]));
        directory.on_not_primary(GROUP, ServerId(2).into());
        let asked = |directory: &Directory, turn| directory.server(GROUP, ReadTarget::Primary, turn);
        assert_eq!([0, 1].map(|turn| asked(&directory, turn)), [Some(ServerId(1)); 2], "it is the next one's turn");
        directory.forget(GROUP);
        assert_eq!([0, 1, 2].map(|turn| asked(&directory, turn)), [1, 2, 1].map(|number| Some(ServerId(number))));
        assert_eq!(directory.coordinator_to_ask(GROUP, Time::ZERO, AGAIN_AFTER), None);
        assert_eq!(Directory::new(0).coordinator_to_ask(GROUP, Time::ZERO, AGAIN_AFTER), None, "there is none");
    }

    #[test]
    fn only_a_refusal_from_the_cached_primary_clears_it() {
        let mut directory = Directory::new(1);
        directory.learn(GROUP, Some(ServerId(1)), Some(ServerId(1)), servers(&[1, 2]));
        directory.on_not_primary(GROUP, NodeId::Server(ServerId(2)));
        assert_eq!(directory.taken_for_primary(GROUP), Some(ServerId(1)));
        directory.on_not_primary(GROUP, NodeId::Server(ServerId(1)));
        assert_eq!(directory.taken_for_primary(GROUP), None);
    }

    #[test]
    fn reads_go_to_the_tail_until_it_refuses_them() {
        let mut directory = Directory::new(1);
        directory.learn(GROUP, Some(ServerId(1)), Some(ServerId(3)), servers(&[1, 2, 3]));
        let asked = |directory: &Directory| {
            (directory.server(GROUP, ReadTarget::Primary, 0), directory.reader(GROUP, ReadTarget::Primary, 0))
        };
        assert_eq!(asked(&directory), (Some(ServerId(1)), Some(ServerId(3))));
        directory.on_not_primary(GROUP, ServerId(3).into());
        assert_eq!(asked(&directory), (Some(ServerId(1)), None));
    }

    #[test]
    fn the_coordinator_node_is_changed_unless_a_request_succeeded() {
        let mut directory = Directory::new(3);
        let mut ask = |milliseconds, helped| {
            if helped {
                directory.on_success(GROUP);
            }
            directory.coordinator_to_ask(GROUP, Time::from_millis(milliseconds), AGAIN_AFTER).map(|node| node.0)
        };
        assert_eq!(ask(0, false), Some(1));
        assert_eq!(ask(149, false), None, "it may still answer");
        assert_eq!([ask(150, false), ask(300, false), ask(450, false)], [Some(2), Some(3), Some(1)]);
        assert_eq!([ask(600, true), ask(750, false)], [Some(1), Some(2)]);
    }
}
