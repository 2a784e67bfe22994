//! Chooses where the diagram opens: the last interesting event, and a readable window around it.
//!
//! The diagram's window holds the 48 messages nearest to that event, so it opens as fast in a busy run as in a quiet
//! one.

use std::collections::BTreeSet;

use replicarium_engine::replication::Epoch;
use replicarium_engine::sim::{EventId, MessageId, Span, Time};
use replicarium_engine::world::{Event, EventKind, MessageKind};

use super::Causality;
use crate::analysis::Loss;
use crate::session::Session;

/// How far back to search for the last response to a client.
const SEARCH_LIMIT_EVENTS: usize = 20_000;

/// If a write is lost this soon after its ack, the diagram opens at the ack, since both fit into one window.
const SOON: Span = Span::from_millis(300);

/// The maximum extent of a window on either side.
const REACH: Span = Span::from_millis(250);

/// The maximum number of events examined on either side, including heartbeats.
const WINDOW_LIMIT_EVENTS: usize = 4_096;

impl Causality {
    /// The past event at which the diagram opens: the last loss of an acknowledged write, or else the last failover, or
    /// else the last response to a client.
    #[must_use]
    pub fn highlight(&self, session: &Session) -> Option<EventId> {
        let events = session.events();
        let is_past_loss = |loss: &&Loss| events.last_id().is_some_and(|last| loss.certain <= last);
        let last = self.losses.iter().filter(is_past_loss).max_by_key(|loss| (loss.certain, loss.done));
        if let Some(loss) = last {
            return Some(self.ack_of_loss(session, loss).unwrap_or(loss.certain));
        }
        let is_failover = |event: &&Event| {
            event.at >= session.start() && session.appointment(&event.kind).is_some_and(|(_, epoch)| epoch > Epoch(1))
        };
        let failover = events.incidents().iter().rfind(is_failover).map(|event| event.id);
        failover.or_else(|| Self::last_answer(session))
    }

    /// The last acknowledged write, or else the last other response to a client.
    #[must_use]
    pub fn last_answer(session: &Session) -> Option<EventId> {
        let last = || {
            let events = session.events().iter().rev().take(SEARCH_LIMIT_EVENTS);
            events.take_while(|event| event.at >= session.start())
        };
        let is_write = |event: &Event| matches!(event.kind, EventKind::OperationDone { .. });
        let is_answer =
            |event: &Event| matches!(event.kind, EventKind::OperationFound { .. } | EventKind::OperationServed { .. });
        last().find(is_write).or_else(|| last().find(is_answer)).map(|event| event.id)
    }

    /// The ack of a lost write, if the loss became unavoidable soon after it.
    fn ack_of_loss(&self, session: &Session, loss: &Loss) -> Option<EventId> {
        let done = self.event(session, loss.done?)?;
        let certain = self.event(session, loss.certain)?;
        let is_soon = done.at >= session.start() && certain.at <= done.at + SOON;
        is_soon.then_some(done.event)
    }

    /// The window that holds the `most` messages nearest to an event, not counting heartbeats.
    #[must_use]
    pub fn window(&self, session: &Session, event: EventId, most: usize) -> Option<(Time, Time)> {
        let known = self.known(session);
        let at = known.find(event)?.at;
        let distance = |other: Time| other.since(at).as_micros().max(at.since(other).as_micros());
        let near = |other: &Event| distance(other.at) <= REACH.as_micros();
        let mut before =
            known.back_from(event).take(WINDOW_LIMIT_EVENTS).take_while(near).filter(is_not_heartbeat).peekable();
        let mut after =
            known.from(event).skip(1).take(WINDOW_LIMIT_EVENTS).take_while(near).filter(is_not_heartbeat).peekable();
        let mut moments = vec![at];
        let mut messages = BTreeSet::new();
        loop {
            let is_before = match (before.peek(), after.peek()) {
                (Some(before), Some(after)) => distance(before.at) <= distance(after.at),
                (before, _) => before.is_some(),
            };
            let Some(next) = (if is_before { before.next() } else { after.next() }) else { break };
            if let Some(message) = message(&next.kind) {
                messages.insert(message);
            }
            if messages.len() > most {
                // Also drop the events that are equally far away.
                moments.retain(|moment| distance(*moment) < distance(next.at));
                break;
            }
            moments.push(next.at);
        }
        Some((moments.iter().copied().min().unwrap_or(at), moments.iter().copied().max().unwrap_or(at)))
    }
}

/// The message that an event is about.
fn message(kind: &EventKind) -> Option<MessageId> {
    match kind {
        EventKind::MessageSent { message, .. }
        | EventKind::MessageDuplicated { message, .. }
        | EventKind::MessageReceived { message, .. }
        | EventKind::MessageLost { message, .. } => Some(*message),
        _ => None,
    }
}

fn is_not_heartbeat(event: &Event) -> bool {
    match &event.kind {
        EventKind::MessageSent { cargo, .. }
        | EventKind::MessageDuplicated { cargo, .. }
        | EventKind::MessageReceived { cargo, .. }
        | EventKind::MessageLost { cargo, .. } => cargo.kind != MessageKind::Heartbeat,
        _ => true,
    }
}
