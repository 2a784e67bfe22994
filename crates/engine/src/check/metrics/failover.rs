//! Failover times: from the fault to the new primary, and to the first write that is acknowledged again.
//!
//! The fault is the start of the old primary's outage that was under way when the successful election began. An outage
//! that ended earlier doesn't count, and neither does a candidacy that failed while the old primary was working.
//!
//! A primary *stops working* when it crashes, pauses, loses its disk or steps down. It also stops working when it can't
//! reach a majority of Raft's voters, or is cut off from a majority of the coordinator's nodes. If it worked until the
//! election, as in a planned handover, the failover counts from the start of the election.

use std::collections::{BTreeMap, VecDeque};

use serde::Serialize;

use crate::replication::Epoch;
use crate::sim::{GroupId, ServerId, Span, Time};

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
    /// When the old primary stopped, stepped down, or lost contact with a majority of the nodes that choose the primary.
    /// `None` if it worked until the election, as in a hand-over.
    pub fault: Option<Time>,
    /// When the coordinator suspected the old primary. `None` if it learned of the fault in another way.
    pub suspected: Option<Time>,
    /// When the coordinator started the election, or the first server became a candidate.
    pub election: Time,
    /// When the new primary took over.
    pub leads: Time,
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

/// A group's latest primary, and the attempts to replace it.
#[derive(Clone, Debug)]
struct Primary {
    server: ServerId,
    epoch: Epoch,
    failed_since: Option<Time>,
    /// The coordinator's first election since this primary took over.
    election: Option<TimedElection>,
    /// Each server's latest candidacy.
    candidacies: BTreeMap<ServerId, TimedElection>,
}

/// Records failovers.
#[derive(Clone, Debug, Default)]
pub(super) struct Failovers {
    suspected: BTreeMap<ServerId, Time>,
    primaries: BTreeMap<GroupId, Primary>,
    pub count: u64,
    last: VecDeque<FailoverTimes>,
}

impl Primary {
    fn set_working(&mut self, now: Time, is_working: bool) {
        self.failed_since = if is_working { None } else { self.failed_since.or(Some(now)) };
    }
}

impl Failovers {
    /// Call it when a fault begins or ends.
    pub fn check_all(&mut self, now: Time, is_working: impl Fn(ServerId, GroupId) -> bool) {
        for (group, primary) in &mut self.primaries {
            primary.set_working(now, is_working(primary.server, *group));
        }
    }

    /// Call it when a role changes in the group.
    pub fn check(&mut self, now: Time, group: GroupId, is_working: impl Fn(ServerId, GroupId) -> bool) {
        if let Some(primary) = self.primaries.get_mut(&group) {
            primary.set_working(now, is_working(primary.server, group));
        }
    }

    pub fn on_suspected(&mut self, now: Time, server: ServerId) {
        self.suspected.insert(server, now);
    }

    pub fn on_heard(&mut self, server: ServerId) {
        self.suspected.remove(&server);
    }

    /// The coordinator has started an election. A group's first election is not a failover.
    pub fn on_election(&mut self, now: Time, group: GroupId) {
        let Some(old) = self.primaries.get_mut(&group) else { return };
        let suspected = self.suspected.get(&old.server).copied();
        old.election.get_or_insert(TimedElection { began: now, fault: old.failed_since, suspected });
    }

    pub fn on_candidate(&mut self, now: Time, group: GroupId, candidate: ServerId) {
        let Some(old) = self.primaries.get_mut(&group) else { return };
        let fault = old.failed_since;
        let suspected = self.suspected.get(&old.server).copied();
        // All candidacies during one outage belong to one election.
        let earlier = old.candidacies.values().find(|other| fault.is_some() && other.fault == fault).copied();
        old.candidacies.insert(candidate, earlier.unwrap_or(TimedElection { began: now, fault, suspected }));
    }

    /// Notes a group's new primary, and returns the failover that this completes.
    pub fn on_primary(&mut self, now: Time, group: GroupId, epoch: Epoch, server: ServerId) -> Option<FailoverTimes> {
        if self.primaries.get(&group).is_some_and(|known| known.epoch >= epoch) {
            return None;
        }
        let new = Primary { server, epoch, failed_since: None, election: None, candidacies: BTreeMap::new() };
        let old = self.primaries.insert(group, new)?;
        // The election is missing if it began before the old primary had taken over.
        let unseen = TimedElection { began: now, fault: old.failed_since, suspected: None };
        let TimedElection { began, fault, suspected } =
            old.election.or(old.candidacies.get(&server).copied()).unwrap_or(unseen);
        Some(FailoverTimes {
            group,
            epoch,
            server,
            fault,
            suspected,
            election: began,
            leads: now,
            first_acknowledged: None,
        })
    }

    pub fn add(&mut self, failover: FailoverTimes) {
        self.count += 1;
        self.last.push_back(failover);
        if self.last.len() > FAILOVERS_LIMIT {
            let oldest = self.last[0].until_primary();
            let is_longest = self.last.iter().skip(1).all(|later| later.until_primary() < oldest);
            if is_longest {
                self.last.remove(1);
            } else {
                self.last.pop_front();
            }
        }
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

    const GROUP: GroupId = GroupId(1);
    const S1: ServerId = ServerId(1);
    const S2: ServerId = ServerId(2);

    fn at(milliseconds: u64) -> Time {
        Time::from_millis(milliseconds)
    }

    fn led_by_s1() -> Failovers {
        let mut failovers = Failovers::default();
        assert_eq!(failovers.on_primary(at(0), GROUP, Epoch(1), S1), None);
        failovers
    }

    #[test]
    fn a_failover_is_measured_from_the_outage_that_lasted_until_the_election() {
        let mut failovers = led_by_s1();
        for (time, is_working) in [(2, false), (5, true), (10, false), (20, false)] {
            failovers.check_all(at(time), |_, _| is_working);
        }
        failovers.on_suspected(at(90), S1);
        failovers.on_election(at(100), GROUP);
        failovers.check_all(at(110), |_, _| true);
        let failover = failovers.on_primary(at(130), GROUP, Epoch(2), S2).unwrap();
        failovers.add(failover);
        assert_eq!(failovers.on_primary(at(140), GROUP, Epoch(1), S1), None, "a late report is no failover");
        failovers.on_acknowledged(at(145), GroupId(2));
        failovers.on_acknowledged(at(150), GROUP);
        failovers.on_acknowledged(at(160), GROUP);
        let times = failovers.last()[0];
        assert_eq!(times.until_primary(), Span::from_millis(120));
        assert_eq!(times.from_suspicion(), Span::from_millis(40));
        assert_eq!(times.until_acknowledged(), Some(Span::from_millis(140)));
    }

    #[test]
    fn without_a_fault_times_count_from_the_successful_candidacy() {
        let mut failovers = led_by_s1();
        failovers.on_suspected(at(5), S1);
        failovers.on_heard(S1);
        failovers.on_candidate(at(10), GROUP, S2);
        failovers.on_candidate(at(100), GROUP, S2);
        let times = failovers.on_primary(at(130), GROUP, Epoch(3), S2).unwrap();
        assert_eq!([times.until_primary(), times.from_suspicion()], [Span::from_millis(30); 2]);
    }

    #[test]
    fn the_longest_and_the_last_failovers_are_remembered_and_all_are_counted() {
        let mut failovers = led_by_s1();
        for epoch in 2..=100 {
            let duration = if epoch == 7 { 5 } else { 1 };
            failovers.on_election(at(10 * epoch), GROUP);
            let failover = failovers.on_primary(at(10 * epoch + duration), GROUP, Epoch(epoch), S1).unwrap();
            failovers.add(failover);
        }
        let epochs: Vec<u64> = failovers.last().iter().map(|times| times.epoch.0).collect();
        assert_eq!((failovers.count, epochs), (99, [7].into_iter().chain(38..=100).collect()));
    }
}
