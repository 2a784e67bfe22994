//! Compares how long the writes of two runs take. Those that waited for a failover are counted apart, because they
//! would otherwise pass for the usual cost of a design.

use std::collections::BTreeMap;

use replicarium_engine::sim::{GroupId, OperationId, Span};
use replicarium_engine::text::counted;
use replicarium_engine::world::{Event, EventKind, OperationKind};

use super::contender::Side;
use super::measure::{Favours, Judgement, Measure, shown_span};
use crate::session::Session;

/// If a failover leaves fewer other writes than this, their median says nothing about a design.
const WRITES_MINIMUM: usize = 3;

/// The durations of a run's acknowledged writes.
#[derive(Clone, Debug, Default)]
pub(super) struct WriteTimes {
    started: BTreeMap<OperationId, Span>,
    /// When each group last got a leader after a time without one.
    failovers: BTreeMap<GroupId, Span>,
    usual: Vec<Span>,
    during_failover: Vec<Span>,
}

impl WriteTimes {
    pub fn on_failover(&mut self, at: Span, group: GroupId) {
        self.failovers.insert(group, at);
    }

    pub fn follow(&mut self, session: &Session, at: Span, event: &Event) {
        match event.kind {
            EventKind::OperationStarted { operation, kind: OperationKind::Write, .. } => {
                self.started.insert(operation, at);
            }
            EventKind::OperationRefused { operation, .. } | EventKind::OperationUnknown { operation, .. } => {
                self.started.remove(&operation);
            }
            EventKind::OperationDone { operation, file, .. } => {
                let Some(start) = self.started.remove(&operation) else { return };
                let failover = session.world.group_of(file).and_then(|group| self.failovers.get(&group));
                let has_waited = failover.is_some_and(|failover| *failover > start);
                let times = if has_waited { &mut self.during_failover } else { &mut self.usual };
                times.push(Span::from_micros(at.as_micros() - start.as_micros()));
            }
            _ => {}
        }
    }

    fn usual_median(&self) -> Measure {
        let mut times = self.usual.clone();
        times.sort_unstable();
        times.get(times.len().saturating_sub(1) / 2).map_or(Measure::Missing, |median| Measure::Percentile(*median))
    }

    fn failover_sentence(&self, side: Side) -> Option<String> {
        let longest = shown_span(*self.during_failover.iter().max()?);
        let waited = self.during_failover.len();
        let all = counted((waited + self.usual.len()) as u64, "acknowledged write");
        Some(format!("In {}, {waited} of {all} waited for a failover, and took up to {longest}.", side.letter()))
    }
}

/// Describes the difference between the medians `a` and `b` of all writes. None if there is none.
pub(super) fn sentences(a: Measure, b: Measure, [of_a, of_b]: [&WriteTimes; 2]) -> Option<String> {
    let overall = difference(a, b)?;
    let failovers = [of_a.failover_sentence(Side::A), of_b.failover_sentence(Side::B)];
    let mut sentences: Vec<String> = failovers.into_iter().flatten().collect();
    if sentences.is_empty() {
        return Some(format!("At the median, {overall}."));
    }
    if of_a.usual.len().min(of_b.usual.len()) >= WRITES_MINIMUM
        && let Some(usual) = difference(of_a.usual_median(), of_b.usual_median())
    {
        sentences.push(format!("Without a failover, {usual} at the median."));
    }
    Some(sentences.join(" "))
}

fn difference(a: Measure, b: Measure) -> Option<String> {
    if a.judge(b, Favours::Less) == Judgement::Same {
        return None;
    }
    let delta = a.delta(b)?;
    let amount = shown_span(Span::from_micros(delta.unsigned_abs()));
    Some(format!("B acknowledges a write {amount} {}", if delta > 0 { "later" } else { "sooner" }))
}
