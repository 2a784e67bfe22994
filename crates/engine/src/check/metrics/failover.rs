//! Failover times: from the fault to the new primary, and to the first write that is acknowledged again.

use std::collections::{BTreeMap, VecDeque};

use serde::Serialize;

use crate::replication::Epoch;
use crate::sim::{GroupId, NodeId, ServerId, Span, Time};

/// How many failovers are remembered with their times.
pub const FAILOVERS_LIMIT: usize = 64;

/// One failover: a group got a primary in a new epoch, possibly the same server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct FailoverTimes {
    /// The group.
    pub group: GroupId,
    /// The epoch of the new primary.
    pub epoch: Epoch,
    /// The new primary.
    pub server: ServerId,
    /// When the old primary stopped, paused, lost its disk or was cut off; none for a hand-over.
    pub fault: Option<Time>,
    /// When the coordinator suspected the old primary. `None` if it learned of the fault in another way.
    pub suspected: Option<Time>,
    /// When the coordinator started the election, or the first server became a candidate.
    pub election: Time,
    /// When the new primary took over.
    pub leads: Time,
    /// The earlier name of `leads`.
    pub reigns: Time,
    /// When a client first received an acknowledgement after that.
    pub first_acknowledged: Option<Time>,
}

impl FailoverTimes {
    /// The time from the fault to the new primary. Without a fault, from the start of the election.
    #[must_use]
    pub fn until_primary(&self) -> Span {
        self.leads.since(self.fault.unwrap_or(self.election))
    }

    /// The time from the suspicion to the new primary. Without a suspicion, from the start of the election.
    #[must_use]
    pub fn from_suspicion(&self) -> Span {
        self.leads.since(self.suspected.unwrap_or(self.election))
    }

    /// From the fault to the first acknowledged change, if there was one.
    #[must_use]
    pub fn until_acknowledged(&self) -> Option<Span> {
        Some(self.first_acknowledged?.since(self.fault.unwrap_or(self.election)))
    }
}

#[derive(Clone, Copy, Debug)]
struct TimedElection {
    began: Time,
    fault: Option<Time>,
    suspected: Option<Time>,
}

/// Records failovers.
#[derive(Clone, Debug, Default)]
pub(super) struct Failovers {
    /// Since when each server is down, paused or without its disk.
    stopped: BTreeMap<ServerId, Time>,
    /// Since when each server is cut off from another node.
    cut_off: BTreeMap<ServerId, Time>,
    suspected: BTreeMap<ServerId, Time>,
    primaries: BTreeMap<GroupId, (Epoch, ServerId)>,
    elections: BTreeMap<GroupId, TimedElection>,
    pub count: u64,
    last: VecDeque<FailoverTimes>,
}

impl Failovers {
    pub fn on_stopped(&mut self, now: Time, server: ServerId) {
        self.stopped.entry(server).or_insert(now);
    }

    pub fn on_cut(&mut self, now: Time, nodes: &[NodeId]) {
        for node in nodes {
            if let NodeId::Server(server) = node {
                self.cut_off.entry(*server).or_insert(now);
            }
        }
    }

    pub fn on_resumed(&mut self, server: ServerId) {
        self.stopped.remove(&server);
    }

    pub fn on_link_healed(&mut self, nodes: &[NodeId]) {
        for node in nodes {
            if let NodeId::Server(server) = node {
                self.cut_off.remove(server);
            }
        }
    }

    pub fn on_all_healed(&mut self) {
        self.cut_off.clear();
    }

    pub fn on_suspected(&mut self, now: Time, server: ServerId) {
        self.suspected.insert(server, now);
    }

    pub fn on_heard(&mut self, server: ServerId) {
        self.suspected.remove(&server);
        self.stopped.remove(&server);
        self.cut_off.remove(&server);
    }

    /// An election has started to replace the group's primary.
    pub fn on_election(&mut self, now: Time, group: GroupId) {
        let old = self.primaries.get(&group).map(|(_, server)| *server);
        let faults = old.map(|old| [self.stopped.get(&old).copied(), self.cut_off.get(&old).copied()]);
        let fault = faults.into_iter().flatten().flatten().min();
        let suspected = old.and_then(|old| self.suspected.get(&old).copied());
        self.elections.entry(group).or_insert(TimedElection { began: now, fault, suspected });
    }

    /// A member has become a candidate. A group's first election is not a failover.
    pub fn on_candidate(&mut self, now: Time, group: GroupId) {
        if self.primaries.contains_key(&group) {
            self.on_election(now, group);
        }
    }

    pub fn on_primary(&mut self, now: Time, group: GroupId, epoch: Epoch, server: ServerId) {
        if self.primaries.get(&group).is_some_and(|(known, _)| *known >= epoch) {
            return;
        }
        self.primaries.insert(group, (epoch, server));
        // It is running, even if it restarted too quickly to be suspected.
        self.stopped.remove(&server);
        let Some(election) = self.elections.remove(&group) else { return };
        self.count += 1;
        if self.last.len() >= FAILOVERS_LIMIT {
            self.last.pop_front();
        }
        let TimedElection { began, fault, suspected } = election;
        self.last.push_back(FailoverTimes {
            group,
            epoch,
            server,
            fault,
            suspected,
            election: began,
            leads: now,
            reigns: now,
            first_acknowledged: None,
        });
    }

    pub fn on_acknowledged(&mut self, now: Time, group: GroupId) {
        if let Some(last) = self.last.iter_mut().rev().find(|last| last.group == group) {
            last.first_acknowledged.get_or_insert(now);
        }
    }

    pub fn last(&self) -> Vec<FailoverTimes> {
        self.last.iter().copied().collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::ClientId;

    const GROUP: GroupId = GroupId(1);
    const S1: ServerId = ServerId(1);
    const S2: ServerId = ServerId(2);

    fn at(milliseconds: u64) -> Time {
        Time::from_millis(milliseconds)
    }

    /// S1 is primary and `happen` runs. An election starts at 100 ms, and S2 takes over at 130 ms.
    fn after(happen: impl FnOnce(&mut Failovers)) -> FailoverTimes {
        let mut failovers = Failovers::default();
        failovers.on_primary(at(0), GROUP, Epoch(1), S1);
        happen(&mut failovers);
        failovers.on_election(at(100), GROUP);
        failovers.on_primary(at(130), GROUP, Epoch(2), S2);
        // Neither the first primary nor a late report of it counts as a failover.
        failovers.on_primary(at(140), GROUP, Epoch(1), S1);
        assert_eq!(failovers.count, 1);
        failovers.on_acknowledged(at(145), GroupId(2));
        failovers.on_acknowledged(at(150), GROUP);
        failovers.on_acknowledged(at(160), GROUP);
        failovers.last()[0]
    }

    #[test]
    fn a_failover_is_measured_from_the_first_fault_that_lasts() {
        let fault = |happen: fn(&mut Failovers)| after(happen).fault;
        assert_eq!(fault(|_| ()), None);
        assert_eq!(
            fault(|all| {
                all.on_stopped(at(10), S1);
                all.on_stopped(at(20), S1);
            }),
            Some(at(10))
        );
        assert_eq!(fault(|all| all.on_stopped(at(10), S2)), None, "another server failed");
        let client = NodeId::Client(ClientId(1));
        let first = NodeId::Server(S1);
        assert_eq!(after(|all| all.on_cut(at(10), &[client, first])).fault, Some(at(10)));
        assert_eq!(
            fault(|all| {
                all.on_stopped(at(10), S1);
                all.on_resumed(S1);
            }),
            None
        );
    }

    #[test]
    fn link_faults_and_server_faults_are_cleared_separately() {
        let first = [NodeId::Server(S1)];
        let healed: [&dyn Fn(&mut Failovers); 2] = [&Failovers::on_all_healed, &|all| all.on_link_healed(&first)];
        for heals in healed {
            let cut_off = after(|all| {
                all.on_cut(at(10), &first);
                heals(all);
            });
            let down = after(|all| {
                all.on_stopped(at(10), S1);
                heals(all);
            });
            assert_eq!((cut_off.fault, down.fault), (None, Some(at(10))));
        }
        let both = after(|all| {
            all.on_cut(at(20), &first);
            all.on_stopped(at(10), S1);
            all.on_resumed(S1);
        });
        assert_eq!(both.fault, Some(at(20)));
    }

    #[test]
    fn becoming_primary_clears_an_earlier_fault() {
        let mut failovers = Failovers::default();
        failovers.on_stopped(at(10), S2);
        failovers.on_election(at(100), GROUP);
        failovers.on_primary(at(130), GROUP, Epoch(1), S2);
        failovers.on_election(at(5_000), GROUP);
        failovers.on_primary(at(5_030), GROUP, Epoch(2), S1);
        assert_eq!(failovers.last()[1].until_primary(), Span::from_millis(30));
    }

    #[test]
    fn times_count_from_the_election_without_a_known_fault() {
        let without = after(|_| ());
        let spans = |times: FailoverTimes| (times.until_primary(), times.from_suspicion(), times.until_acknowledged());
        let millis = Span::from_millis;
        assert_eq!(spans(without), (millis(30), millis(30), Some(millis(50))));
        let with = after(|all| {
            all.on_stopped(at(10), S1);
            all.on_suspected(at(90), S1);
        });
        assert_eq!(spans(with), (millis(120), millis(40), Some(millis(140))));
        let heard = after(|all| {
            all.on_suspected(at(90), S1);
            all.on_heard(S1);
        });
        assert_eq!(heard.suspected, None);
        assert_eq!(FailoverTimes { first_acknowledged: None, ..with }.until_acknowledged(), None);
    }

    #[test]
    fn the_last_failovers_are_remembered_and_all_are_counted() {
        let mut failovers = Failovers::default();
        for epoch in 1..=100 {
            failovers.on_election(at(epoch), GROUP);
            failovers.on_primary(at(epoch), GROUP, Epoch(epoch), S1);
        }
        let epochs: Vec<u64> = failovers.last().iter().map(|times| times.epoch.0).collect();
        assert_eq!((failovers.count, epochs), (100, (37..=100).collect()));
    }
}
