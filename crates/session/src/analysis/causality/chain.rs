//! The causal chain of an event: each link is the cause of the next.

use replicarium_engine::sim::{EventId, NodeId, Time};
use replicarium_engine::world::{Event, EventKind, Importance};

use super::known::Known;
use super::place::{Leaders, place};

/// The maximum number of links that are shown, counted from the end.
pub(super) const LINKS_SHOWN: usize = 12;

/// One link of a chain, for display.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Link {
    /// The event.
    pub event: EventId,
    /// When it happened.
    pub at: Time,
    /// The lane that it is on.
    pub place: Option<NodeId>,
    /// What happened.
    pub sentence: String,
}

/// The chain of causes, from the root to the event itself.
pub(super) fn causes(known: Known<'_>, event: EventId) -> Vec<EventId> {
    let mut chain = vec![event];
    let mut cause = known.find(event).and_then(|found| found.cause);
    while let Some(found) = cause.and_then(|cause| known.find(cause)) {
        chain.push(found.id);
        cause = found.cause;
    }
    chain.reverse();
    chain
}

/// The events that describe a chain. For each lane that it passes through, it prefers what the node did to the sending
/// and receiving of messages.
pub(super) fn shown_events(known: Known<'_>, leaders: &Leaders, chain: &[EventId]) -> Vec<Event> {
    let events: Vec<Event> = chain.iter().filter_map(|id| known.find(*id)).collect();
    let mut shown: Vec<Event> = Vec::new();
    let mut index = 0;
    while index < events.len() {
        let here = place(known, leaders, &events[index]);
        let visit = events[index..].iter().take_while(|event| place(known, leaders, event) == here).count().max(1);
        let stay = &events[index..index + visit];
        let first = stay[0].id;
        let last = stay[visit - 1].id;
        let is_done_here = |event: &Event| {
            (stay.iter().any(|link| link.id == event.id)
                || event.cause.is_some_and(|cause| stay.iter().any(|link| link.id == cause)))
                && place(known, leaders, event) == here
                && is_informative(event)
        };
        let before = shown.len();
        shown.extend(known.from(first).take_while(|event| event.id <= last).take(2_000).filter(is_done_here));
        if shown.len() == before {
            shown.push(stay[0].clone());
        }
        index += visit;
    }
    if let Some(last) = events.last().filter(|last| shown.last().map(|shown| shown.id) != Some(last.id)) {
        shown.push(last.clone());
    }
    shown
}

/// Whether an event says more than that a message was sent, received or lost.
fn is_informative(event: &Event) -> bool {
    matches!(event.kind, EventKind::UpdateAnswered { .. })
        || (event.importance() != Importance::Routine && !matches!(event.kind, EventKind::MessageLost { .. }))
}
