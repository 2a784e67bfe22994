//! The moment of a run that decides a criterion.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::EventKind;
use replicarium_scenario::{Condition, Counted, Expectation};
use replicarium_session::{ExpectationResult, Fulfilment, Session};

use crate::error::ExerciseError;
use crate::exercise::Exercise;
use crate::exercise::attempt::Attempt;
use crate::exercise::criterion::Criterion;
use crate::submission::Submission;

/// A condition may come and go, so the run is sampled at this many times before it is bisected.
const SAMPLES: u64 = 8;

impl Exercise {
    /// The finished run in which a criterion without seeds of its own is judged.
    ///
    /// # Errors
    /// If the submission's settings are invalid.
    pub fn graded_run(&self, submission: &Submission, criterion: &Criterion) -> Result<Session, ExerciseError> {
        let scenario = self.varied(&[submission.overrides.as_slice(), &criterion.overrides].concat())?;
        let commands = [submission.commands.as_slice(), &criterion.commands].concat();
        Ok(Attempt::run(&scenario, self.grading_seed(), &commands).session)
    }
}

impl Criterion {
    /// The moment at which a finished run came to miss or to meet this criterion. `None` if neither an expectation nor
    /// an invariant decides it.
    #[must_use]
    pub fn deciding_moment(&self, session: &Session) -> Option<Span> {
        let results = session.judge(&self.expectations);
        let judged = || self.expectations.iter().zip(&results);
        let missed = judged().find(|(_, result)| result.fulfilment == Fulfilment::Failed);
        let violation = if self.invariants { session.violations().first() } else { None };
        match (missed, violation) {
            (Some((expectation, _)), _) if is_about_nines(&expectation.condition) => None,
            (Some((expectation, result)), _) => Some(settled_at(session, expectation, result)),
            (None, Some(violation)) => Some(violation.at.since(session.start())),
            (None, None) => judged()
                .filter(|(_, result)| result.fulfilment == Fulfilment::Met)
                .map(|(expectation, result)| settled_at(session, expectation, result))
                .max(),
        }
    }
}

/// Whether the durability model decides a condition, and no moment of the run.
pub(crate) fn is_about_nines(condition: &Condition) -> bool {
    matches!(condition, Condition::Count { counted: Counted::Nines | Counted::IndependentNines, .. })
}

/// When a condition last changed to its final result. If it never did, a failed request or its check decides.
fn settled_at(session: &Session, expectation: &Expectation, last: &ExpectationResult) -> Span {
    let mut session = session.clone();
    let mut differs = |micros: u64| {
        judge_at(&mut session, expectation, Span::from_micros(micros))
            .is_some_and(|one| one.fulfilment != last.fulfilment)
    };
    let sample = |number: u64| expectation.at.as_micros() * number / SAMPLES;
    let Some(number) = (0..SAMPLES).rev().find(|number| differs(sample(*number))) else {
        let failure = failed_request(session.clone(), expectation, last);
        return failure.or_else(|| lost_backup(session, expectation, last)).unwrap_or(expectation.at);
    };
    let mut before = sample(number);
    let mut after = sample(number + 1);
    while after - before > 1 {
        let middle = before.midpoint(after);
        if differs(middle) {
            before = middle;
        } else {
            after = middle;
        }
    }
    let at = Span::from_micros(after);
    visible_at(session, expectation, at, last.at).unwrap_or(at)
}

/// When a result comes into sight. A write counts as lost once a newer primary lacks it, but its server discards it
/// later. A promotion counts once it is decided, but the new primary hears of it later.
fn visible_at(mut session: Session, expectation: &Expectation, from: Span, until: Time) -> Option<Span> {
    let is_discard = |kind: &EventKind| matches!(kind, EventKind::Truncated { .. });
    let is_takeover = |kind: &EventKind| matches!(kind, EventKind::BecamePrimary { .. });
    let shows: fn(&EventKind) -> bool = match expectation.condition {
        Condition::Verdict { verdict, .. } if !verdict.is_intact() => is_discard,
        Condition::Count { counted: Counted::LostFiles, .. } => is_discard,
        Condition::Count { counted: Counted::Promotions, .. } => is_takeover,
        _ => return None,
    };
    session.seek(until);
    let start = session.start();
    let event = session.events().iter().find(|event| event.at >= start + from && shows(&event.kind))?;
    Some(event.at.since(start))
}

/// When the backup was destroyed, if that left the condition without a restore to measure.
fn lost_backup(mut session: Session, expectation: &Expectation, last: &ExpectationResult) -> Option<Span> {
    if !matches!(expectation.condition, Condition::Recovery { .. }) {
        return None;
    }
    session.seek(last.at);
    let event = session.events().iter().rfind(|event| matches!(event.kind, EventKind::BackupDestroyed { .. }))?;
    session.recoveries().is_empty().then(|| event.at.since(session.start()))
}

/// The last request that failed, if the condition needed requests to succeed.
fn failed_request(mut session: Session, expectation: &Expectation, last: &ExpectationResult) -> Option<Span> {
    use Condition::{Acknowledged, Availability, Read};
    let needs_answers = matches!(expectation.condition, Acknowledged { .. } | Read { .. } | Availability { .. });
    if !needs_answers || last.fulfilment != Fulfilment::Failed {
        return None;
    }
    session.seek(last.at);
    let events = session.events();
    let failures = events
        .iter()
        .filter(|event| matches!(event.kind, EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. }));
    Some(failures.last().filter(|event| event.at >= session.start())?.at.since(session.start()))
}

fn judge_at(session: &mut Session, expectation: &Expectation, at: Span) -> Option<ExpectationResult> {
    session.seek(session.start() + at);
    session.judge(&[Expectation { at, ..expectation.clone() }]).pop()
}
