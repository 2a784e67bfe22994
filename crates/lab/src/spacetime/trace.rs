//! The highlights for one event: its causal chain, its causal past and, optionally, its future.

use std::collections::BTreeSet;

use replicarium_engine::sim::{EventId, NodeId};
use replicarium_session::Session;
use replicarium_session::analysis::{Causality, Cone, Fate, Heartbeats};

use super::picture::{DrawnArrow, Picture};

/// How an element of the diagram relates to the event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rank {
    Future,
    Past,
    Cause,
}

impl Rank {
    pub(crate) fn class(self) -> &'static str {
        match self {
            Self::Future => "future",
            Self::Past => "past",
            Self::Cause => "cause",
        }
    }
}

/// The events to highlight.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Trace {
    pub(crate) event: EventId,
    chain: BTreeSet<EventId>,
    past: Cone,
    future: Cone,
}

/// A highlighted segment of a lane.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Stretch {
    pub(crate) rank: Rank,
    pub(crate) node: NodeId,
    /// Its start and end along the time axis.
    pub(crate) along: (f64, f64),
}

impl Trace {
    pub(crate) fn new(
        causality: &Causality,
        session: &Session,
        picture: &Picture,
        event: EventId,
        (heartbeats, with_future): (bool, bool),
    ) -> Self {
        let points = &picture.diagram.points;
        let first = points.first().map_or(event, |point| point.event);
        let last = points.last().map_or(event, |point| point.event);
        let heartbeats = if heartbeats { Heartbeats::Counted } else { Heartbeats::LeftOut };
        // Include messages that were sent before the window and arrive within it.
        let first = picture.diagram.arrows.iter().map(|arrow| arrow.sent).min().map_or(first, |sent| sent.min(first));
        Self {
            event,
            chain: causality.chain(session, event).into_iter().collect(),
            past: causality.past(session, event, first, heartbeats),
            future: if with_future { causality.future(session, event, last) } else { Cone::default() },
        }
    }

    /// The rank of an event, or `None` if it is unrelated.
    pub(crate) fn rank(&self, event: EventId) -> Option<Rank> {
        if event == self.event || self.chain.contains(&event) {
            Some(Rank::Cause)
        } else if self.past.contains(event) {
            Some(Rank::Past)
        } else {
            self.future.contains(event).then_some(Rank::Future)
        }
    }

    /// The rank of a message, which is the lower rank of its two ends. An undelivered message has none.
    pub(crate) fn rank_of(&self, drawn: &DrawnArrow) -> Option<Rank> {
        if drawn.arrow.fate != Fate::Delivered {
            return None;
        }
        let sent = drawn.arrow.sent;
        let arrived = drawn.arrow.ended?;
        if self.chain.contains(&sent) && (self.chain.contains(&arrived) || arrived == self.event) {
            return Some(Rank::Cause);
        }
        let in_past = |event| event == self.event || self.past.contains(event);
        if in_past(sent) && in_past(arrived) {
            return Some(Rank::Past);
        }
        let in_future = |event| event == self.event || self.future.contains(event);
        (in_future(sent) && in_future(arrived)).then_some(Rank::Future)
    }

    /// The highlighted segments of all lanes.
    pub(crate) fn stretches(&self, picture: &Picture) -> Vec<Stretch> {
        let diagram = &picture.diagram;
        let frame = &picture.frame;
        let mut stretches = Vec::new();
        for node in &diagram.lanes {
            let here: Vec<_> = diagram.points.iter().filter(|point| point.place == Some(*node)).collect();
            let mut begins = frame.time.0;
            let mut push = |rank, along: (f64, f64)| {
                if along.1 > along.0 {
                    stretches.push(Stretch { rank, node: *node, along });
                }
            };
            for pair in std::iter::once(None).chain(here.iter().map(Some)).collect::<Vec<_>>().windows(2) {
                let [before, Some(point)] = pair else { continue };
                let at = frame.scale.place(point.at);
                let rank = |event: EventId| self.rank(event);
                match (before.map(|before| rank(before.event)), rank(point.event)) {
                    // If a lane's first event is in the causal past, so is the lane from the window's edge up to it.
                    (None, Some(Rank::Past | Rank::Cause)) => push(Rank::Past, (frame.time.0, at)),
                    (Some(Some(Rank::Cause)), Some(Rank::Cause)) => push(Rank::Cause, (begins, at)),
                    (Some(Some(Rank::Past | Rank::Cause)), Some(Rank::Past | Rank::Cause)) => {
                        push(Rank::Past, (begins, at));
                    }
                    (Some(Some(Rank::Future | Rank::Cause)), Some(Rank::Future)) => push(Rank::Future, (begins, at)),
                    _ => {}
                }
                begins = at;
            }
        }
        // The causal chain is drawn on top.
        stretches.sort_by_key(|stretch| stretch.rank);
        stretches
    }
}
