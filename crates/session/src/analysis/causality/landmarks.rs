//! The state of a whole run that is needed to draw any part of it: outages, the epochs each node knows, and the
//! coordinator's leaders.

use std::collections::BTreeMap;

use replicarium_engine::replication::Epoch;
use replicarium_engine::sim::{CoordinatorId, EventId, GroupId, NodeId, ServerId, Time};
use replicarium_engine::world::{Cargo, Event, EventKind, MessageKind};

use crate::session::EventList;

/// Why a node is unavailable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Absence {
    /// It stopped but kept its disk.
    Crashed,
    /// It stopped and lost its disk, or was removed.
    Gone,
    /// It is frozen.
    Paused,
}

/// An interval in which a node is unavailable.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Outage {
    /// The node.
    pub node: NodeId,
    /// Why it is unavailable.
    pub absence: Absence,
    /// The start time.
    pub from: Time,
    /// The end time; none if the node has not come back.
    pub to: Option<Time>,
}

/// A node learned of an epoch.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Learned {
    /// The event at which it learned.
    pub event: EventId,
    /// The time of that event.
    pub at: Time,
    /// The node.
    pub node: NodeId,
    /// The epoch.
    pub epoch: Epoch,
}

/// An interval in which a server was the primary of its group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Primacy {
    /// The server.
    pub server: ServerId,
    /// The group.
    pub group: GroupId,
    /// The start time.
    pub from: Time,
    /// The end time; none if it is still the primary.
    pub to: Option<Time>,
}

/// The state derived from a run's events up to `last`.
#[derive(Clone, Debug, Default)]
pub(super) struct Landmarks {
    last: Option<EventId>,
    pub leaders: Vec<(EventId, CoordinatorId)>,
    pub outages: Vec<Outage>,
    pub primacies: Vec<Primacy>,
    learned: BTreeMap<GroupId, Vec<Learned>>,
}

impl Landmarks {
    /// Processes up to `most` new events.
    pub fn note_some(&mut self, events: EventList<'_>, most: usize) {
        for event in self.new_among(events).first(most) {
            self.note(&event);
        }
    }

    /// Whether there are unprocessed events.
    pub fn is_behind(&self, events: EventList<'_>) -> bool {
        !self.new_among(events).is_empty()
    }

    fn new_among<'a>(&self, events: EventList<'a>) -> EventList<'a> {
        self.last.map_or(events, |last| events.after(last))
    }

    fn note(&mut self, event: &Event) {
        self.last = Some(event.id);
        match &event.kind {
            EventKind::ServerCrashed { server, .. } => self.start_outage(event, (*server).into(), Absence::Crashed),
            EventKind::ServerKilled { server } | EventKind::ServerRemoved { server } => {
                self.start_outage(event, (*server).into(), Absence::Gone);
            }
            EventKind::ServerPaused { server } => self.start_outage(event, (*server).into(), Absence::Paused),
            EventKind::CoordinatorCrashed { node } => self.start_outage(event, (*node).into(), Absence::Crashed),
            EventKind::ServerRestarted { server, .. } | EventKind::ServerResumed { server } => {
                self.end_outage(event, (*server).into());
            }
            EventKind::CoordinatorRestarted { node } => self.end_outage(event, (*node).into()),
            EventKind::CoordinatorElected { node, .. } => self.leaders.push((event.id, *node)),
            EventKind::BecamePrimary { server, group, epoch } => {
                self.end_primacy(event, *server, Some(*group));
                self.primacies.push(Primacy { server: *server, group: *group, from: event.at, to: None });
                self.record_epoch(event, (*server).into(), *group, *epoch);
            }
            EventKind::SteppedDown { server, group, newer: epoch, .. } => {
                self.end_primacy(event, *server, Some(*group));
                self.record_epoch(event, (*server).into(), *group, *epoch);
            }
            EventKind::Fenced { server, group, current: epoch, .. } => {
                self.record_epoch(event, (*server).into(), *group, *epoch);
            }
            EventKind::Promoted { group, epoch, .. } => {
                let node = self.leaders.last().map_or(CoordinatorId(1), |(_, node)| *node);
                self.record_epoch(event, node.into(), *group, *epoch);
            }
            EventKind::MessageReceived { from, to, cargo, .. } => self.on_message(event, *from, *to, cargo),
            _ => {}
        }
    }

    /// The group whose epochs are drawn: the main group, or else the first that has any.
    pub fn group(&self) -> Option<GroupId> {
        self.learned.keys().next().copied()
    }

    /// When each node learned of each of the group's epochs, in chronological order.
    pub fn learned(&self, group: GroupId) -> &[Learned] {
        self.learned.get(&group).map_or(&[], Vec::as_slice)
    }

    fn start_outage(&mut self, event: &Event, node: NodeId, absence: Absence) {
        // End any open outage first, since a crashed server can still be killed.
        self.end_outage(event, node);
        if let NodeId::Server(server) = node
            && absence != Absence::Paused
        {
            self.end_primacy(event, server, None);
        }
        self.outages.push(Outage { node, absence, from: event.at, to: None });
    }

    /// Ends the server's tenure as primary of the group, or of all groups if none is given.
    fn end_primacy(&mut self, event: &Event, server: ServerId, group: Option<GroupId>) {
        let open = self.primacies.iter_mut().rev().filter(|primacy| primacy.server == server && primacy.to.is_none());
        for primacy in open.filter(|primacy| group.is_none_or(|group| primacy.group == group)) {
            primacy.to = Some(event.at);
        }
    }

    fn end_outage(&mut self, event: &Event, node: NodeId) {
        if let Some(open) = self.outages.iter_mut().rev().find(|outage| outage.node == node && outage.to.is_none()) {
            open.to = Some(event.at);
        }
    }

    /// A message conveys an epoch if its sender knew the epoch and the message names it. An answer always conveys it,
    /// since it names that epoch's primary.
    fn on_message(&mut self, event: &Event, from: NodeId, to: NodeId, cargo: &Cargo) {
        let Some(group) = cargo.group.or_else(|| self.only_group()) else { return };
        let Some(sent) = event.cause else { return };
        let known = self.learned(group).iter().rev().find(|learned| learned.node == from && learned.event <= sent);
        let Some(epoch) = known.map(|known| known.epoch) else { return };
        let conveys_epoch = match cargo.kind {
            MessageKind::Answer => true,
            MessageKind::Heartbeat | MessageKind::Request => false,
            MessageKind::Update
            | MessageKind::Ack
            | MessageKind::Election
            | MessageKind::VoteRequest
            | MessageKind::VoteGranted
            | MessageKind::VoteRefused
            | MessageKind::FullCopy
            | MessageKind::Control => cargo.epoch == Some(epoch),
        };
        if conveys_epoch {
            self.record_epoch(event, to, group, epoch);
        }
    }

    /// The group that has epochs, if there is exactly one.
    fn only_group(&self) -> Option<GroupId> {
        if self.learned.len() == 1 { self.group() } else { None }
    }

    fn record_epoch(&mut self, event: &Event, node: NodeId, group: GroupId, epoch: Epoch) {
        let learned = self.learned.entry(group).or_default();
        let latest = learned.iter().rev().find(|learned| learned.node == node).map(|learned| learned.epoch);
        if latest.is_none_or(|latest| latest < epoch) {
            learned.push(Learned { event: event.id, at: event.at, node, epoch });
        }
    }
}
