//! Failure detection by several nodes, as in Redis Sentinel.
//!
//! Every node monitors the servers, and the followers report to the leader. The leader suspects a replica by itself. It
//! suspects a primary only if a quorum of the nodes misses it, the leader included, and a majority can be reached.
//!
//! Any Sentinel can act on a server, but here only the leader does. So a leader resigns if a follower is better placed:
//! the follower shares the quorum's view of more primaries, or else hears more servers. The best placed
//! follower then starts the next election.

use std::collections::BTreeSet;

use litemap::LiteMap;

use super::configuration::Configuration;
use super::failure_detection::FailureDetection;
use crate::sim::{CoordinatorId, ServerId, Time};

/// For how many units a follower's report counts.
const REPORT_UNITS: u64 = 3;
/// For how many units a follower must be better placed. The nodes notice the same failure at slightly different times.
const RESIGNATION_UNITS: u64 = 4;

/// What one node knows of the servers. Just after its start, a server can be in neither list.
#[derive(Clone, Debug)]
pub(super) struct Observation {
    pub heard: Box<[ServerId]>,
    pub silent: Box<[ServerId]>,
}

#[derive(Clone, Debug)]
struct Report {
    observation: Observation,
    received: Time,
}

/// How well a node is placed to lead. The first field takes priority.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    primaries_agreed_on: usize,
    servers_heard: usize,
}

/// What the leader should do.
pub(super) enum Assessment {
    Suspect(BTreeSet<ServerId>),
    Resign { successor: CoordinatorId },
}

/// One node's volatile state.
#[derive(Clone, Debug)]
pub(super) struct SuspicionQuorum {
    quorum: usize,
    majority: usize,
    pub detection: FailureDetection,
    reports: LiteMap<CoordinatorId, Report>,
    outranked_since: Option<Time>,
}

impl SuspicionQuorum {
    /// Returns `None` if the leader decides alone.
    pub fn new(configuration: &Configuration, node_count: usize, now: Time) -> Option<Self> {
        let policy = &configuration.policy.control;
        if policy.suspicion_quorum == 0 || node_count == 1 {
            return None;
        }
        let servers = configuration.servers.keys().map(|server| (*server, None));
        Some(Self {
            quorum: policy.suspicion_quorum.min(node_count),
            majority: node_count / 2 + 1,
            detection: FailureDetection::new(now, policy.heartbeat_every, servers),
            reports: LiteMap::new(),
            outranked_since: None,
        })
    }

    pub fn on_report(&mut self, now: Time, from: CoordinatorId, observation: Observation) {
        self.reports.insert(from, Report { observation, received: now });
    }

    /// Runs this node's own failure detector.
    pub fn observe(&mut self, configuration: &Configuration, now: Time) -> Observation {
        self.detection.suspect_silent_servers(now, configuration.policy.control.detector);
        let detection = &self.detection;
        let is_heard = |server: &ServerId| detection.is_heard(*server) && detection.incarnation(*server).is_some();
        Observation { heard: detection.servers().filter(is_heard).collect(), silent: detection.suspects().collect() }
    }

    /// Compares the leader's observation with the followers' reports.
    pub fn assess(&mut self, configuration: &Configuration, now: Time, primaries: &BTreeSet<ServerId>) -> Assessment {
        let unit = configuration.timing.coordinator_unit();
        self.reports.retain(|_, report| now.since(report.received) <= unit.times(REPORT_UNITS));
        let own = self.observe(configuration, now);
        let all: Vec<&Observation> = self.reports.values().map(|report| &report.observation).chain([&own]).collect();
        let has_majority = all.len() >= self.majority;
        let is_down = |server: &ServerId| {
            has_majority && all.iter().filter(|node| node.silent.contains(server)).count() >= self.quorum
        };
        let rank = |node: &Observation| {
            let agrees = |primary: &&ServerId| {
                if is_down(primary) { node.silent.contains(primary) } else { node.heard.contains(primary) }
            };
            Rank { primaries_agreed_on: primaries.iter().filter(agrees).count(), servers_heard: node.heard.len() }
        };
        let best = self.reports.iter().max_by_key(|(_, report)| rank(&report.observation));
        if has_majority
            && let Some((&successor, report)) = best
            && rank(&report.observation) > rank(&own)
        {
            let since = *self.outranked_since.get_or_insert(now);
            if now.since(since) >= unit.times(RESIGNATION_UNITS) {
                self.outranked_since = None;
                return Assessment::Resign { successor };
            }
        } else {
            self.outranked_since = None;
        }
        let suspects = own.silent.iter().filter(|server| !primaries.contains(server) || is_down(server));
        Assessment::Suspect(suspects.copied().collect())
    }
}
