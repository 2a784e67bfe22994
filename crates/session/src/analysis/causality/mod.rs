//! Causality: a session's events as Lamport's space-time diagram.
//!
//! The nodes of a cluster share no clock, so "earlier" says little about what a node could have known. What matters is
//! whether information could flow from one event to another. Lamport (*Time, Clocks, and the Ordering of Events in a
//! Distributed System*, Communications of the ACM 21(7), 1978) calls this relation *happened before*:
//!
//! - Of two events on the same lane, the earlier happened before the later.
//! - The sending of a message happened before its arrival. A lost message conveys nothing.
//! - The relation is transitive.
//!
//! This is a partial order. Two events can be concurrent however far apart they are in real time. Then neither could
//! have known of the other, under any protocol. That is why the causal *past* of an event is worth drawing: if no
//! replica has the update in the past of an ack, no replica backs that ack.
//!
//! This module restricts the definition in two ways. A server that loses its disk remembers nothing, so its lane starts
//! afresh. And a user's command is not an event of any node. It is in the past of its effects, but has no past of its
//! own beyond its lane.
//!
//! The *chain* of an event is its cause, that event's cause, and so on back to a root. It is a single path through the
//! causal past, and usually a small part of it.

mod ahead;
mod chain;
mod cone;
mod diagram;
mod finding;
mod highlight;
mod known;
mod landmarks;
mod place;

use std::sync::Arc;

use replicarium_engine::sim::{EventId, FileId, NodeId, Time};
use replicarium_engine::world::{Event, World};
use replicarium_scenario::{Scenario, TimedCommand};

use self::ahead::Ahead;
pub use self::chain::Link;
pub use self::cone::{Cone, Heartbeats};
pub use self::diagram::{Arrow, Diagram, Fate, Point, Quiet, Wait};
pub use self::finding::Conclusion;
use self::known::Known;
use self::landmarks::Landmarks;
pub use self::landmarks::{Absence, Learned, Outage, Primacy};
use crate::analysis::why::Loss;
use crate::session::Session;
pub use crate::session::events::traits::Sort;

/// How many later events are searched for the effects of an event. Without a limit, an event with no effects would scan
/// the rest of a long run.
const EFFECT_SEARCH_EVENTS: usize = 8_000;

/// An index of one run's events, updated as the run advances, from which any part of it can be drawn.
#[derive(Clone, Default)]
pub struct Causality {
    landmarks: Landmarks,
    ahead: Option<Ahead>,
    losses: Vec<Loss>,
    /// The number of events when `losses` was computed.
    losses_at: usize,
    /// The run's inputs, used to detect a different run.
    scenario: Option<Arc<Scenario>>,
    seed: u64,
    commands: Vec<TimedCommand>,
    /// The time up to which events have been processed.
    noted_to: Time,
}

impl Causality {
    /// Processes the session's new events. If it is a different run, or its past has changed, this starts over and
    /// returns `true`.
    pub fn refresh(&mut self, session: &Session) -> bool {
        self.refresh_some(session, usize::MAX)
    }

    /// Like [`Self::refresh`], but processes at most `most` events. Call it until it is no longer
    /// [behind](Self::is_behind).
    pub fn refresh_some(&mut self, session: &Session, most: usize) -> bool {
        let is_same = self.scenario.as_ref().is_some_and(|scenario| Arc::ptr_eq(scenario, &session.scenario))
            && self.seed == session.seed
            && session.commands.starts_with(&self.commands)
            && session.commands[self.commands.len()..].iter().all(|new| new.at >= self.noted_to);
        if !is_same {
            *self = Self { scenario: Some(Arc::clone(&session.scenario)), seed: session.seed, ..Self::default() };
        }
        if session.commands.len() > self.commands.len() {
            // A new command changes what comes after it.
            self.ahead = None;
            self.commands = session.commands.to_vec();
        }
        let now = session.now();
        self.ahead = self.ahead.take().filter(|ahead| ahead.began <= now && now <= ahead.world().now());
        self.landmarks.note_some(session.events(), most);
        self.noted_to = self.noted_to.max(now);
        // Compute the losses only at the end of the run.
        if now >= session.end() && session.events().len() != self.losses_at {
            self.losses = session.losses();
            self.losses_at = session.events().len();
        }
        !is_same
    }

    /// Whether there are unprocessed events. If so, outages and epochs are incomplete and nothing should be drawn yet.
    #[must_use]
    pub fn is_behind(&self, session: &Session) -> bool {
        self.landmarks.is_behind(session.events())
    }

    /// Runs a copy of the session ahead, up to `until` or the end of the recording. Each call simulates about `most`
    /// events, and returns whether there is more to do.
    pub fn look_ahead(&mut self, session: &Session, until: Time, most: usize) -> bool {
        let until = until.min(session.end());
        if until <= session.now().max(self.looked_to()) {
            return false;
        }
        let ahead = self.ahead.get_or_insert_with(|| Ahead::new(session));
        let is_done = ahead.run(until, most);
        self.landmarks.note_some(ahead.events(), usize::MAX);
        self.noted_to = self.noted_to.max(ahead.world().now());
        !is_done
    }

    /// The diagram of a time window. If the window has more than `most` events, it is shortened around the anchor.
    #[must_use]
    pub fn diagram(&self, session: &Session, from: Time, to: Time, anchor: Time, most: usize) -> Diagram {
        Diagram::new(self, session, from, to, anchor, most)
    }

    /// The events that happened before this one, back to `down_to`.
    #[must_use]
    pub fn past(&self, session: &Session, event: EventId, down_to: EventId, heartbeats: Heartbeats) -> Cone {
        cone::past(self.known(session), &self.landmarks.leaders, event, down_to, heartbeats)
    }

    /// The events that this one happened before, up to `up_to`.
    #[must_use]
    pub fn future(&self, session: &Session, event: EventId, up_to: EventId) -> Cone {
        cone::future(self.known(session), &self.landmarks.leaders, event, up_to)
    }

    /// The chain of causes that led to an event, the root first and the event itself last.
    #[must_use]
    pub fn chain(&self, session: &Session, event: EventId) -> Vec<EventId> {
        chain::causes(self.known(session), event)
    }

    /// The direct effects of an event, among the known events shortly after it.
    pub fn effects<'a>(&'a self, session: &'a Session, event: EventId) -> impl Iterator<Item = EventId> + use<'a> {
        let later = self.known(session).from(event).skip(1).take(EFFECT_SEARCH_EVENTS);
        later.filter(move |found| found.cause == Some(event)).map(|found| found.id)
    }

    /// The chain for display: what happened on each lane it passes through, and the number of earlier links omitted.
    #[must_use]
    pub fn told(&self, session: &Session, event: EventId) -> (Vec<Link>, usize) {
        let known = self.known(session);
        let shown = chain::shown_events(known, &self.landmarks.leaders, &chain::causes(known, event));
        let left_out = shown.len().saturating_sub(chain::LINKS_SHOWN);
        let links = shown[left_out..].iter().map(|event| self.link(session, event)).collect();
        (links, left_out)
    }

    /// One event, for display.
    #[must_use]
    pub fn event(&self, session: &Session, event: EventId) -> Option<Link> {
        self.known(session).find(event).map(|event| self.link(session, &event))
    }

    /// What the causal past of an event shows.
    #[must_use]
    pub fn finding(&self, session: &Session, event: EventId) -> Conclusion {
        finding::finding(self, session, event)
    }

    /// The acknowledged writes that are lost by the end of the run so far.
    #[must_use]
    pub fn losses(&self) -> &[Loss] {
        &self.losses
    }

    /// The name of the file and its loss, if the event is the ack of a lost write or one of the two marks of its loss.
    #[must_use]
    pub fn lost_file(&self, session: &Session, event: EventId) -> Option<(String, &Loss)> {
        let of = |loss: &&Loss| [Some(loss.certain), Some(loss.carried_out), loss.done].contains(&Some(event));
        let loss = self.losses.iter().find(of)?;
        Some((self.file_name(session, loss.file).to_owned(), loss))
    }

    /// Formats a time as on the visible clock, which shows 0 when the learner enters.
    #[must_use]
    pub fn clock(&self, session: &Session, at: Time) -> String {
        let start = session.start();
        if at >= start {
            (Time::ZERO + at.since(start)).to_string()
        } else {
            format!("−{}", Time::ZERO + start.since(at))
        }
    }

    fn link(&self, session: &Session, event: &Event) -> Link {
        let place: Option<NodeId> = place::place(self.known(session), &self.landmarks.leaders, event);
        Link { event: event.id, at: event.at, place, sentence: self.sentence(session, event) }
    }

    fn known<'a>(&'a self, session: &'a Session) -> Known<'a> {
        Known::new(session.events(), self.ahead.as_ref().map(Ahead::events))
    }

    /// The time up to which events are known.
    #[must_use]
    pub fn known_to(&self, session: &Session) -> Time {
        self.looked_to().max(session.now())
    }

    /// The last known event.
    #[must_use]
    pub fn last(&self, session: &Session) -> Option<EventId> {
        self.known(session).last_id()
    }

    fn looked_to(&self) -> Time {
        self.ahead.as_ref().map_or(Time::ZERO, |ahead| ahead.world().now())
    }

    /// Uses the furthest world, since a future event may mention a file that the session doesn't know yet.
    fn sentence(&self, session: &Session, event: &Event) -> String {
        self.furthest(session).sentence(event)
    }

    fn file_name<'a>(&'a self, session: &'a Session, file: FileId) -> &'a str {
        self.furthest(session).file_name(file)
    }

    fn furthest<'a>(&'a self, session: &'a Session) -> &'a World {
        match &self.ahead {
            Some(ahead) if ahead.world().now() > session.now() => ahead.world(),
            _ => &session.world,
        }
    }
}
