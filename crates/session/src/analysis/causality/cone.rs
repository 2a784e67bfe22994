//! The causal past and future of an event.
//!
//! The past is found in a single backward sweep.

use std::collections::BTreeSet;

use replicarium_engine::sim::{EventId, NodeId};
use replicarium_engine::world::{Event, EventKind, MessageKind};

use super::known::Known;
use super::place::{Leaders, erases_state, place};

/// Whether heartbeats count as messages that can carry knowledge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Heartbeats {
    /// They count like any other message.
    Counted,
    /// They are ignored, so only protocol messages carry knowledge.
    LeftOut,
}

/// The events in the causal past or future of an event, within the requested range.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cone {
    events: BTreeSet<EventId>,
    lanes: BTreeSet<NodeId>,
}

impl Cone {
    /// Whether it contains an event.
    #[must_use]
    pub fn contains(&self, event: EventId) -> bool {
        self.events.contains(&event)
    }

    /// Its events, in chronological order.
    pub fn events(&self) -> impl DoubleEndedIterator<Item = EventId> + '_ {
        self.events.iter().copied()
    }

    /// The lanes on which it has events.
    pub fn lanes(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.lanes.iter().copied()
    }

    fn take(&mut self, event: EventId, lane: Option<NodeId>) {
        self.events.insert(event);
        self.lanes.extend(lane);
    }
}

/// Whether this is a heartbeat's arrival.
fn is_heartbeat(event: &Event) -> bool {
    matches!(&event.kind, EventKind::MessageReceived { cargo, .. } if cargo.kind == MessageKind::Heartbeat)
}

/// The causal past of `event`, back to `down_to`.
pub(super) fn past(
    known: Known<'_>,
    leaders: &Leaders,
    event: EventId,
    down_to: EventId,
    heartbeats: Heartbeats,
) -> Cone {
    let mut cone = Cone::default();
    let mut reached: BTreeSet<NodeId> = BTreeSet::new();
    let mut pending = BTreeSet::from([event]);
    for found in known.back_from(event).take_while(|found| found.id >= down_to) {
        let lane = place(known, leaders, &found);
        let by_message = pending.remove(&found.id);
        let by_lane = lane.is_some_and(|lane| reached.contains(&lane));
        if by_lane && !by_message && erases_state(&found) {
            lane.map(|lane| reached.remove(&lane));
            continue;
        }
        if !by_message && !by_lane {
            continue;
        }
        reached.extend(lane);
        if found.id != event {
            cone.take(found.id, lane);
        }
        if heartbeats == Heartbeats::Counted || !is_heartbeat(&found) {
            pending.extend(found.cause);
        }
    }
    cone
}

/// The causal future of `event`, up to `up_to`.
pub(super) fn future(known: Known<'_>, leaders: &Leaders, event: EventId, up_to: EventId) -> Cone {
    let mut cone = Cone::default();
    let mut reached: BTreeSet<NodeId> = BTreeSet::new();
    for found in known.from(event).take_while(|found| found.id <= up_to) {
        let lane = place(known, leaders, &found);
        let by_cause = found.cause.is_some_and(|cause| cause == event || cone.contains(cause));
        let by_lane = lane.is_some_and(|lane| reached.contains(&lane));
        if found.id != event && !by_cause && !by_lane {
            continue;
        }
        reached.extend(lane);
        if found.id != event {
            cone.take(found.id, lane);
        }
        if let Some(lane) = lane
            && erases_state(&found)
        {
            reached.remove(&lane);
        }
    }
    cone
}
