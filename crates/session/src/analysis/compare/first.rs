//! The first difference between two runs.
//!
//! This is the first event whose content or time differs, to the microsecond, or a loss that only one ledger shows.
//! Heartbeats and the events' ids are ignored. After that, the report lists only the notable events that one run has
//! and the other lacks in the same millisecond.

use replicarium_engine::sim::Span;
use replicarium_engine::world::{Cargo, Event, EventKind, MessageKind};

use super::contender::{Contender, Side};
use super::happening::Happening;
use super::identity::Names;
use crate::session::Session;

/// What happened in one run at the point where the two diverge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Parting {
    /// The time on the visible clock.
    pub at: Span,
    /// What happened, as a sentence.
    pub sentence: String,
}

/// The first difference between two runs.
///
/// The events of both runs are compared pairwise from the start. Routine events count, but heartbeats don't, since
/// their timing says nothing about the designs. Two events are equal if they have the same time on the visible clock,
/// to the microsecond, and the same content: kind, servers, versions, epochs and numbers of acks. The IDs of events,
/// messages, operations and files are ignored, and files are compared by name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FirstDifference {
    /// The time of the earlier of the two events.
    pub at: Span,
    /// A's event at that point; none if A has no more events.
    pub a: Option<Parting>,
    /// B's event at that point; none if B has no more events.
    pub b: Option<Parting>,
}

impl FirstDifference {
    /// The event of one side.
    #[must_use]
    pub fn event(&self, side: Side) -> Option<&Parting> {
        match side {
            Side::A => self.a.as_ref(),
            Side::B => self.b.as_ref(),
        }
    }
}

fn is_heartbeat(event: &Event) -> bool {
    matches!(
        event.kind,
        EventKind::MessageSent { cargo: Cargo { kind: MessageKind::Heartbeat, .. }, .. }
            | EventKind::MessageReceived { cargo: Cargo { kind: MessageKind::Heartbeat, .. }, .. }
            | EventKind::MessageLost { cargo: Cargo { kind: MessageKind::Heartbeat, .. }, .. }
            | EventKind::MessageDuplicated { cargo: Cargo { kind: MessageKind::Heartbeat, .. }, .. }
    )
}

/// Searches for the first difference while the runs advance.
#[derive(Clone, Debug, Default)]
pub(super) struct FirstSearch {
    /// For each run, the number of events up to the end of the common prefix.
    same: [usize; 2],
    has_diverged: bool,
    /// Whether `found` is a loss that only one ledger shows.
    is_loss: bool,
    found: Option<FirstDifference>,
}

impl FirstSearch {
    /// Skips the events of the opening.
    pub fn new(worlds: &[Contender; 2]) -> Self {
        let before = |world: &Contender| world.session().events().len();
        Self { same: [before(&worlds[0]), before(&worlds[1])], has_diverged: false, is_loss: false, found: None }
    }

    pub fn found(&self) -> Option<&FirstDifference> {
        self.found.as_ref()
    }

    pub fn on_loss(&mut self, side: Side, loss: &Happening) {
        if self.found.as_ref().is_none_or(|found| loss.at < found.at) {
            let parting = |of: Side| {
                let sentence =
                    if of == side { loss.sentence.clone() } else { "No matching loss at this time.".to_owned() };
                Some(Parting { at: loss.at, sentence })
            };
            self.found = Some(FirstDifference { at: loss.at, a: parting(Side::A), b: parting(Side::B) });
            self.is_loss = true;
        }
    }

    /// Reads the new events. Both runs must be at the same time.
    pub fn read(&mut self, worlds: &[Contender; 2], names: &mut Names) {
        let [a, b] = [worlds[0].session(), worlds[1].session()];
        if !self.has_diverged {
            let is_read = |(_, event): &(usize, Event)| !is_heartbeat(event);
            let [from_a, from_b] = self.same;
            let all_a = (from_a + 1..).zip(a.events().skip(from_a)).filter(is_read);
            let all_b = (from_b + 1..).zip(b.events().skip(from_b)).filter(is_read);
            for ((read_a, of_a), (read_b, of_b)) in all_a.zip(all_b) {
                let is_same = of_a.at.since(a.start()) == of_b.at.since(b.start())
                    && names.signature(a, &of_a) == names.signature(b, &of_b);
                if !is_same {
                    self.has_diverged = true;
                    break;
                }
                self.same = [read_a, read_b];
            }
        }
        let next = |session: &Session, count: usize| {
            session
                .events()
                .skip(count)
                .iter()
                .find(|event| !is_heartbeat(event))
                .map(|event| Parting { at: event.at.since(session.start()), sentence: session.sentence(&event) })
        };
        let [of_a, of_b] = [next(a, self.same[0]), next(b, self.same[1])];
        // If only one run has another event by now, they have diverged.
        self.has_diverged |= of_a.is_some() || of_b.is_some();
        let is_complete = self.found.as_ref().is_some_and(|found| found.a.is_some() && found.b.is_some());
        if self.has_diverged && !is_complete && !self.is_loss {
            let at = of_a.iter().chain(&of_b).map(|parting| parting.at).min();
            self.found = at.map(|at| FirstDifference { at, a: of_a, b: of_b });
        }
    }
}
