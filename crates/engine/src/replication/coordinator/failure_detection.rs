//! Failure detection: which servers a node suspects, and the last known incarnation of each.

use core::ops::Range;
use std::collections::BTreeSet;

use litemap::LiteMap;

use crate::replication::{Detector, HeartbeatHistory, Incarnation};
use crate::sim::{ServerId, Span, Time};

#[derive(Clone, Debug)]
struct DetectedStatus {
    history: HeartbeatHistory,
    incarnation: Option<Incarnation>,
    suspected_since: Option<Time>,
}

/// What a heartbeat reveals about its server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Heard {
    /// Whether it was suspected until now.
    pub was_suspected: bool,
    /// Whether this is the first known heartbeat of the server.
    pub is_first: bool,
    /// Its previous incarnation.
    pub before: Incarnation,
}

/// One node's view of the servers' liveness.
#[derive(Clone, Debug)]
pub(super) struct FailureDetection {
    servers: LiteMap<ServerId, DetectedStatus>,
}

impl FailureDetection {
    /// Starts monitoring these servers. An earlier leader may have recorded their incarnations.
    pub fn new(
        now: Time,
        heartbeat_every: Span,
        servers: impl Iterator<Item = (ServerId, Option<Incarnation>)>,
    ) -> Self {
        let seen = |incarnation| DetectedStatus {
            history: HeartbeatHistory::new(now, heartbeat_every),
            incarnation,
            suspected_since: None,
        };
        let servers = servers.map(|(server, incarnation)| (server, seen(incarnation))).collect();
        Self { servers }
    }

    pub fn add(&mut self, now: Time, heartbeat_every: Span, server: ServerId) {
        let history = HeartbeatHistory::new(now, heartbeat_every);
        let seen = DetectedStatus { history, incarnation: None, suspected_since: None };
        self.servers.insert(server, seen);
    }

    pub fn remove(&mut self, server: ServerId) {
        self.servers.remove(&server);
    }

    /// All servers, including suspected ones.
    pub fn servers(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.servers.keys().copied()
    }

    /// Whether the server belongs to the cluster.
    pub fn knows(&self, server: ServerId) -> bool {
        self.servers.contains_key(&server)
    }

    /// Whether the server belongs to the cluster and is not suspected.
    pub fn is_heard(&self, server: ServerId) -> bool {
        self.servers.get(&server).is_some_and(|seen| seen.suspected_since.is_none())
    }

    /// The servers that are suspected.
    pub fn suspects(&self) -> impl Iterator<Item = ServerId> + '_ {
        self.servers.iter().filter(|(_, seen)| seen.suspected_since.is_some()).map(|(server, _)| *server)
    }

    pub fn suspected_since(&self, server: ServerId) -> Option<Time> {
        self.servers.get(&server)?.suspected_since
    }

    /// From the server's last heartbeat until the detector expires. None if the server is suspected already.
    pub fn timeout(&self, server: ServerId, detector: Detector) -> Option<Range<Time>> {
        let history = &self.servers.get(&server).filter(|seen| seen.suspected_since.is_none())?.history;
        Some(history.last_heard()..history.last_heard() + history.tolerated_silence(detector))
    }

    /// The server's last reported incarnation, or `None` if it has never been heard from.
    pub fn incarnation(&self, server: ServerId) -> Option<Incarnation> {
        self.servers.get(&server).and_then(|seen| seen.incarnation)
    }

    /// Records a heartbeat. Returns `None` if it is from an unknown server or an earlier incarnation.
    pub fn on_heartbeat(&mut self, now: Time, server: ServerId, incarnation: Incarnation) -> Option<Heard> {
        let seen = self.servers.get_mut(&server)?;
        if seen.incarnation.is_some_and(|known| incarnation < known) {
            return None;
        }
        let is_first = seen.incarnation.is_none();
        let before = seen.incarnation.replace(incarnation).unwrap_or(Incarnation::FIRST);
        seen.history.heard(now);
        Some(Heard { was_suspected: seen.suspected_since.take().is_some(), is_first, before })
    }

    /// Suspects the servers that the detector considers silent. Returns the new suspects.
    pub fn suspect_silent_servers(&mut self, now: Time, detector: Detector) -> Vec<ServerId> {
        self.suspect_if(now, |_, history| history.is_silent(detector, now))
    }

    /// Suspects these servers, whatever their heartbeats were. Returns the new suspects.
    pub fn suspect(&mut self, now: Time, servers: &BTreeSet<ServerId>) -> Vec<ServerId> {
        self.suspect_if(now, |server, _| servers.contains(&server))
    }

    fn suspect_if(&mut self, now: Time, is_suspect: impl Fn(ServerId, &HeartbeatHistory) -> bool) -> Vec<ServerId> {
        let mut suspects = Vec::new();
        for (server, seen) in &mut self.servers {
            if seen.suspected_since.is_none() && is_suspect(*server, &seen.history) {
                seen.suspected_since = Some(now);
                suspects.push(*server);
            }
        }
        suspects
    }

    /// The servers that have been suspected for at least `span`.
    pub fn suspected_for(&self, now: Time, span: Span) -> impl Iterator<Item = ServerId> + '_ {
        let is_late = move |seen: &DetectedStatus| seen.suspected_since.is_some_and(|since| now.since(since) >= span);
        self.servers.iter().filter(move |(_, seen)| is_late(seen)).map(|(server, _)| *server)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const S1: ServerId = ServerId(1);
    const S2: ServerId = ServerId(2);

    fn incarnation(disk: u32, start: u32) -> Incarnation {
        Incarnation { disk, start }
    }

    /// An earlier leader has heard from S1, but none from S2.
    fn detection() -> FailureDetection {
        let servers = [(S1, Some(incarnation(1, 2))), (S2, None)];
        FailureDetection::new(Time::ZERO, Span::from_millis(50), servers.into_iter())
    }

    #[test]
    fn a_heartbeat_from_before_a_restart_is_ignored() {
        let mut detection = detection();
        let now = Time::from_millis(50);
        assert_eq!(detection.on_heartbeat(now, S1, incarnation(1, 1)), None);
        let first = Heard { was_suspected: false, is_first: true, before: Incarnation::FIRST };
        assert_eq!(detection.on_heartbeat(now, S2, incarnation(2, 4)), Some(first));
        let known = Heard { was_suspected: false, is_first: false, before: incarnation(1, 2) };
        assert_eq!(detection.on_heartbeat(now, S1, incarnation(1, 3)), Some(known));
        assert_eq!(detection.on_heartbeat(now, ServerId(3), Incarnation::FIRST), None, "the server is unknown");
    }

    #[test]
    fn a_silent_server_is_suspected_once_until_its_next_heartbeat() {
        let mut detection = detection();
        let at = Time::from_millis;
        let detector = Detector::TimeOut { after: Span::from_millis(160) };
        detection.on_heartbeat(at(100), S2, Incarnation::FIRST);
        assert_eq!(detection.suspect_silent_servers(at(200), detector), [S1]);
        assert_eq!(detection.suspect_silent_servers(at(210), detector), []);
        assert!(!detection.is_heard(S1) && detection.is_heard(S2) && detection.knows(S1));
        assert_eq!(detection.suspected_for(at(299), Span::from_millis(100)).count(), 0);
        assert_eq!(detection.suspected_for(at(300), Span::from_millis(100)).collect::<Vec<_>>(), [S1]);
        assert!(detection.on_heartbeat(at(310), S1, incarnation(1, 2)).is_some_and(|heard| heard.was_suspected));
        assert_eq!(detection.suspects().count(), 0);
    }
}
