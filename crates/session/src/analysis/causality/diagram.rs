//! The space-time diagram of a time window: lanes, events on them, and messages between them.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::event::{cargo_label, label};
use replicarium_engine::replication::{Describe as _, Epoch, Topic};
use replicarium_engine::sim::{EventId, GroupId, MessageId, NodeId, Span, Time};
use replicarium_engine::world::{Cargo, Event, EventKind, Importance, LossReason, MessageKind};

use super::Causality;
use super::known::Known;
use super::landmarks::{Learned, Outage, Primacy};
use super::place::place;
use crate::session::Session;
use crate::session::events::traits::{Sort, Traits};

/// How many events after the window are searched for the ends of messages sent in it.
const EVENTS_BEYOND: usize = 4_000;

/// What happened to a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fate {
    /// It arrived.
    Delivered,
    /// It was lost, for this reason.
    Lost(LossReason),
    /// It is still in flight, as far as is known.
    UnderWay,
}

/// A message from one lane to another.
#[derive(Clone, Debug, PartialEq)]
pub struct Arrow {
    /// The message.
    pub message: MessageId,
    /// The send event.
    pub sent: EventId,
    /// When it was sent.
    pub sent_at: Time,
    /// The sender.
    pub from: NodeId,
    /// The recipient.
    pub to: NodeId,
    /// The event of its arrival or its loss, if one is known.
    pub ended: Option<EventId>,
    /// When it ended. For a message in flight, the last known time.
    pub ended_at: Time,
    /// What happened to it.
    pub fate: Fate,
    /// What it carries.
    pub cargo: Cargo,
    /// Whether it is a duplicate that the network made.
    pub is_duplicate: bool,
    /// A word or two about its contents; may be empty.
    pub label: String,
}

/// An event on a lane, or outside all lanes.
#[derive(Clone, Debug, PartialEq)]
pub struct Point {
    /// The event.
    pub event: EventId,
    /// When it happened.
    pub at: Time,
    /// Its lane; none if it affects the network or a zone.
    pub place: Option<NodeId>,
    /// The event that caused it.
    pub cause: Option<EventId>,
    /// Its category, which determines its shape.
    pub sort: Sort,
    /// How much it matters.
    pub importance: Importance,
    /// Whether it is the sending or arrival of a heartbeat.
    pub is_heartbeat: bool,
    /// A few words about what happened; may be empty.
    pub label: String,
}

/// An interval in which an update waits at a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Wait {
    /// The event that started the wait.
    pub event: EventId,
    /// The node.
    pub node: NodeId,
    /// The start time.
    pub from: Time,
    /// The end time, as far as it is known.
    pub to: Time,
    /// A few words about what it is waiting for.
    pub label: String,
}

/// An interval with nothing but heartbeats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quiet {
    /// The start time.
    pub from: Time,
    /// The end time.
    pub to: Time,
}

/// A space-time diagram of a time window.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    /// The start of the window.
    pub from: Time,
    /// The end of the window.
    pub to: Time,
    /// Whether the requested window was shortened because it had too many events.
    pub is_cut: bool,
    /// The time up to which events are known.
    pub known_to: Time,
    /// The lanes: clients, then servers, then coordinator nodes.
    pub lanes: Vec<NodeId>,
    /// The events, in chronological order.
    pub points: Vec<Point>,
    /// The messages, in the order in which they were sent.
    pub arrows: Vec<Arrow>,
    /// The intervals in which updates wait.
    pub waits: Vec<Wait>,
    /// The outages that overlap the window.
    pub outages: Vec<Outage>,
    /// The group's primaries and their tenures, up to the end of the window.
    pub primacies: Vec<Primacy>,
    /// The group whose epochs are shown.
    pub group: Option<GroupId>,
    /// When each node learned of each epoch, up to the end of the window.
    pub learned: Vec<Learned>,
    /// The intervals with nothing but heartbeats.
    pub quiet: Vec<Quiet>,
}

impl Diagram {
    /// The point of an event, if it is in the window.
    #[must_use]
    pub fn point(&self, event: EventId) -> Option<&Point> {
        self.points.binary_search_by_key(&event, |point| point.event).ok().map(|index| &self.points[index])
    }

    /// Each new highest epoch, with the time at which a node first learned of it.
    #[must_use]
    pub fn epochs(&self) -> Vec<(Time, Epoch)> {
        let mut epochs: Vec<(Time, Epoch)> = Vec::new();
        for learned in &self.learned {
            if epochs.last().is_none_or(|(_, epoch)| *epoch < learned.epoch) {
                epochs.push((learned.at, learned.epoch));
            }
        }
        epochs
    }

    pub(super) fn new(
        causality: &Causality,
        session: &Session,
        from: Time,
        to: Time,
        anchor: Time,
        most: usize,
    ) -> Self {
        let known = causality.known(session);
        let known_to = known.last().map_or(session.now(), |last| last.at).max(session.now()).max(causality.looked_to());
        let asked_from = from;
        let asked_to = to.min(known_to).max(from);
        let (from, to) = narrowed(known, asked_from, asked_to, anchor, most);
        let landmarks = &causality.landmarks;
        let mut builder = Builder { known, causality, session, points: Vec::new(), arrows: BTreeMap::new() };
        for event in known.within(from, to) {
            builder.take(&event);
        }
        builder.follow(to);
        let points = builder.points;
        let waits = Vec::new();
        let arrows: Vec<Arrow> = builder.arrows.into_values().collect();
        let group = landmarks.group();
        let learned = group.map_or(&[] as &[Learned], |group| landmarks.learned(group));
        let outages = landmarks.outages.iter();
        let mut diagram = Self {
            from,
            to,
            is_cut: (from, to) != (asked_from, asked_to),
            known_to,
            lanes: Vec::new(),
            quiet: quiet(&points, &arrows, from, to),
            points,
            arrows,
            waits,
            outages: outages.filter(|out| out.from <= to && out.to.is_none_or(|end| end >= from)).cloned().collect(),
            primacies: landmarks
                .primacies
                .iter()
                .filter(|primacy| Some(primacy.group) == group && primacy.from <= to)
                .cloned()
                .collect(),
            group,
            learned: learned.iter().filter(|learned| learned.at <= to).copied().collect(),
        };
        diagram.lanes = lanes(session, &diagram);
        diagram.waits = waits_of(known, &diagram);
        diagram.sort_arrows();
        diagram
    }

    fn sort_arrows(&mut self) {
        self.arrows.sort_by_key(|arrow| (arrow.sent, arrow.message));
    }
}

/// The sort key of a lane: clients first, then servers, then coordinator nodes.
pub(super) fn lane_order(node: NodeId) -> (u8, NodeId) {
    let rank = match node {
        NodeId::Client(_) => 0,
        NodeId::Server(_) => 1,
        NodeId::Coordinator(_) => 2,
    };
    (rank, node)
}

/// Shrinks a window around the anchor until it has at most `most` events.
fn narrowed(known: Known<'_>, from: Time, to: Time, anchor: Time, most: usize) -> (Time, Time) {
    let mut from = from;
    let mut to = to;
    let anchor = anchor.max(from).min(to);
    while known.count_within(from, to) > most && from < to {
        let half = |span: Span| Span::from_micros(span.as_micros() / 2);
        let before = anchor.since(from);
        let after = to.since(anchor);
        if before >= after {
            from = anchor - half(before);
        } else {
            to = anchor + half(after);
        }
    }
    (from, to)
}

fn lanes(session: &Session, diagram: &Diagram) -> Vec<NodeId> {
    let ends = diagram.arrows.iter().flat_map(|arrow| [arrow.from, arrow.to]);
    let on = diagram.points.iter().filter_map(|point| point.place);
    let all: BTreeSet<NodeId> = session.world.servers().map(NodeId::Server).chain(ends).chain(on).collect();
    let mut lanes: Vec<NodeId> = all.into_iter().collect();
    lanes.sort_by_key(|node| lane_order(*node));
    lanes
}

/// The intervals with nothing but heartbeats.
fn quiet(points: &[Point], arrows: &[Arrow], from: Time, to: Time) -> Vec<Quiet> {
    let is_not_heartbeat = |cargo: &Cargo| cargo.kind != MessageKind::Heartbeat;
    let on_points = points.iter().filter(|point| !point.is_heartbeat).map(|point| (point.at, point.at));
    let on_arrows =
        arrows.iter().filter(|arrow| is_not_heartbeat(&arrow.cargo)).map(|arrow| (arrow.sent_at, arrow.ended_at));
    let mut busy: Vec<(Time, Time)> = on_points.chain(on_arrows).collect();
    busy.sort_unstable();
    let mut quiet = Vec::new();
    let mut since = from;
    for (begins, ends) in busy.into_iter().chain([(to, to)]) {
        if begins > since {
            quiet.push(Quiet { from: since, to: begins });
        }
        since = since.max(ends);
    }
    quiet
}

/// A wait lasts from when a primary reports that an update must wait until it sends the next update or stops.
fn waits_of(known: Known<'_>, diagram: &Diagram) -> Vec<Wait> {
    let wait = |event: Event| {
        let EventKind::Protocol { server, fact, .. } = &event.kind else { return None };
        let waits_for = fact.waits_for()?;
        let node = NodeId::Server(*server);
        let ends = |later: &Event| match &later.kind {
            EventKind::MessageSent { from, cargo, .. } => *from == node && cargo.kind == MessageKind::Update,
            EventKind::ServerCrashed { server: of, .. }
            | EventKind::ServerKilled { server: of }
            | EventKind::ServerRemoved { server: of }
            | EventKind::DiskWiped { server: of }
            | EventKind::SteppedDown { server: of, .. } => of == server,
            _ => false,
        };
        let end = known.from(event.id).skip(1).take(EVENTS_BEYOND).find(ends).map_or(diagram.to, |end| end.at);
        Some(Wait { event: event.id, node, from: event.at, to: end, label: format!("waiting: {waits_for}") })
    };
    known.within(diagram.from, diagram.to).filter_map(wait).collect()
}

struct Builder<'a> {
    known: Known<'a>,
    causality: &'a Causality,
    session: &'a Session,
    points: Vec<Point>,
    arrows: BTreeMap<MessageId, Arrow>,
}

impl Builder<'_> {
    fn take(&mut self, event: &Event) {
        match &event.kind {
            EventKind::MessageSent { message, from, to, cargo } => self.depart(event, *message, (*from, *to), *cargo),
            EventKind::MessageDuplicated { message, from, to, cargo } => {
                let Some(sent) = event.cause.and_then(|cause| self.known.find(cause)) else { return };
                self.depart(&sent, *message, (*from, *to), *cargo);
                if let Some(arrow) = self.arrows.get_mut(message) {
                    arrow.is_duplicate = true;
                }
                return;
            }
            EventKind::MessageReceived { message, from, to, cargo } => {
                self.end(event, *message, (*from, *to), *cargo, Fate::Delivered);
            }
            // An arrow ends where its message was lost. A message that a full disk rejects has already arrived.
            EventKind::MessageLost { message, from, to, cargo, reason } => {
                if *reason != LossReason::DiskFull {
                    self.end(event, *message, (*from, *to), *cargo, Fate::Lost(*reason));
                }
                return;
            }
            _ => {}
        }
        let place = place(self.known, &self.causality.landmarks.leaders, event);
        let names = |file| self.causality.file_name(self.session, file);
        let is_idle =
            matches!(event.kind, EventKind::PromotionAsked { .. }) && !self.session.description().has_leader();
        self.points.push(Point {
            event: event.id,
            at: event.at,
            place,
            cause: event.cause,
            sort: Traits::from_kind(&event.kind).sort,
            importance: event.importance(),
            is_heartbeat: is_heartbeat(&event.kind),
            label: if is_idle || is_shown_by_arrows(&event.kind) {
                String::new()
            } else {
                self.session.named(self.session.reword(label(&event.kind, &names)))
            },
        });
    }

    fn depart(&mut self, sent: &Event, message: MessageId, (from, to): (NodeId, NodeId), cargo: Cargo) {
        let label = cargo_label(&cargo, &|file| self.causality.file_name(self.session, file));
        let label = self.session.named(self.session.reword(label));
        let arrow = Arrow {
            message,
            sent: sent.id,
            sent_at: sent.at,
            from,
            to,
            ended: None,
            ended_at: self.causality.looked_to().max(self.session.now()).max(sent.at),
            fate: Fate::UnderWay,
            cargo,
            is_duplicate: false,
            label,
        };
        self.arrows.insert(message, arrow);
    }

    fn end(&mut self, event: &Event, message: MessageId, ends: (NodeId, NodeId), cargo: Cargo, fate: Fate) {
        if !self.arrows.contains_key(&message) {
            let sent = event.cause.and_then(|cause| self.known.find(cause));
            if let Some(sent) = sent.filter(|sent| matches!(sent.kind, EventKind::MessageSent { .. })) {
                self.depart(&sent, message, ends, cargo);
            }
        }
        if let Some(arrow) = self.arrows.get_mut(&message) {
            (arrow.ended, arrow.ended_at, arrow.fate) = (Some(event.id), event.at, fate);
        }
    }

    /// Searches beyond the window for the ends of messages sent in it.
    fn follow(&mut self, to: Time) {
        let Some(last) = self.known.within(Time::ZERO, to).next_back().map(|event| event.id) else { return };
        let mut open = self.arrows.values().filter(|arrow| arrow.fate == Fate::UnderWay).count();
        for event in self.known.from(last).skip(1).take(EVENTS_BEYOND) {
            if open == 0 {
                return;
            }
            let (message, fate) = match &event.kind {
                EventKind::MessageReceived { message, .. } => (message, Fate::Delivered),
                EventKind::MessageLost { message, reason, .. } => (message, Fate::Lost(*reason)),
                _ => continue,
            };
            if let Some(arrow) = self.arrows.get_mut(message).filter(|arrow| arrow.fate == Fate::UnderWay) {
                (arrow.ended, arrow.ended_at, arrow.fate) = (Some(event.id), event.at, fate);
                open -= 1;
            }
        }
    }
}

/// Whether the surrounding arrows already explain a point, as they do for each step of replicating an update.
fn is_shown_by_arrows(kind: &EventKind) -> bool {
    match kind {
        EventKind::Protocol { fact, .. } => fact.topic() == Topic::Traffic,
        EventKind::UpdateOnDisk { .. }
        | EventKind::UpdateApplied { .. }
        | EventKind::AckCounted { .. }
        | EventKind::UpdateAnswered { .. } => true,
        other => Traits::from_kind(other).sort == Sort::Message,
    }
}

fn is_heartbeat(kind: &EventKind) -> bool {
    match kind {
        EventKind::MessageSent { cargo, .. } | EventKind::MessageReceived { cargo, .. } => {
            cargo.kind == MessageKind::Heartbeat
        }
        _ => false,
    }
}
