//! The run that decided a grade, shown in steps that end at the deciding moment.

use replicarium_course::{Counterexample, Criterion, Exercise, Grade, Kind, Submission};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Event, EventKind};
use replicarium_player::moments::{in_caption_words, moments};
use replicarium_player::walkthrough::{Step, Walkthrough, steps_of};
use replicarium_session::Session;

use super::playback::Playback;
use crate::course::assignment;

/// The most steps that are shown before the deciding moment.
const STEPS_LIMIT: usize = 11;

pub(super) struct Review {
    pub(super) playback: Playback,
    /// The title of the criterion.
    pub(super) title: String,
    pub(super) is_met: bool,
    /// The settings in which the run differs from the student's.
    pub(super) rerun: Option<String>,
    /// What is true at the deciding moment.
    conclusion: String,
    /// Whether the conclusion is an audit's finding, which names both the fault and its harm.
    is_audit: bool,
    pub(super) story: Walkthrough,
}

/// The criterion whose run says most about a grade: the first that is missed in a run, or else the main goal of a break
/// challenge. A design that passes has no single run that proves it.
pub(super) fn decisive<'a>(
    exercise: &'a Exercise,
    grade: &Grade,
    has_counterexample: impl Fn(&str) -> bool,
) -> Option<&'a Criterion> {
    let missed = exercise.criteria.iter().filter(|criterion| has_counterexample(&criterion.id));
    // An attack is judged best by the student's own run.
    let missed = missed.min_by_key(|criterion| exercise.kind == Kind::Break && criterion.changed_settings().is_some());
    let goal = exercise.criteria.iter().filter(|criterion| !criterion.already).max_by_key(|criterion| criterion.points);
    if grade.passed && exercise.kind == Kind::Break { missed.or(goal) } else { missed }
}

impl Review {
    /// The run that meets a criterion. `found` is what the grade says about it.
    pub(super) fn of_met(
        exercise: &Exercise,
        criterion: &Criterion,
        submission: &Submission,
        found: &str,
    ) -> Option<Self> {
        let session = exercise.graded_run(submission, criterion).ok()?;
        let (at, conclusion) = criterion.deciding_moment(&session)?;
        let steps = narrated(&session, Span::ZERO, at);
        Self::new(exercise, session, criterion, true, &shown_conclusion(conclusion, found), steps)
    }

    /// The run that misses a criterion. `found` is what the grade says about it.
    pub(super) fn of_missed(
        exercise: &Exercise,
        criterion: &Criterion,
        run: &Counterexample,
        found: &str,
    ) -> Option<Self> {
        let session = run.session.clone();
        // The search writes its run as a scenario of its own, with steps.
        let is_found = session.scenario().source != exercise.scenario.source;
        let written_steps = if is_found { steps_of(&session).unwrap_or_default() } else { Vec::new() };
        // The run of an audit has faults of its own, and ends when their harm has shown.
        let is_audited = session.now() != session.start() + session.scenario().until;
        let deciding =
            || if is_audited || is_found { None } else { criterion.delayed_to(run.from).deciding_moment(&session) };
        let (conclusion, steps) = if !written_steps.is_empty() {
            (session.scenario().teaches.clone(), written_steps)
        } else if let Some((at, conclusion)) = deciding() {
            (shown_conclusion(conclusion, found), narrated(&session, run.from, at))
        } else {
            let end = session.now().since(session.start());
            (found.to_owned(), narrated(&session, run.from, end))
        };
        let review = Self::new(exercise, session, criterion, false, &conclusion, steps)?;
        Some(Self { is_audit: is_audited && !is_found, ..review })
    }

    fn new(
        exercise: &Exercise,
        session: Session,
        of: &Criterion,
        is_met: bool,
        conclusion: &str,
        steps: Vec<Step>,
    ) -> Option<Self> {
        let conclusion = in_caption_words(conclusion, &session);
        let mut playback = Playback::new(exercise, session);
        let story = Walkthrough::at_end(&mut playback.run, steps)?;
        let rerun = of.changed_settings_in(&exercise.scenario);
        Some(Self { playback, title: of.title.clone(), is_met, rerun, conclusion, is_audit: false, story })
    }

    /// Goes to the next step or to the previous one.
    pub(super) fn turn(&mut self, is_forward: bool) {
        let index = if is_forward { self.story.index() + 1 } else { self.story.index().saturating_sub(1) };
        self.story.go_to(&mut self.playback.run, index, true);
    }

    /// Whether the narrator's caption would only repeat the harm that the conclusion reports.
    pub(super) fn is_narration_redundant(&self) -> bool {
        self.is_audit
    }

    /// The conclusion, while the deciding moment is shown.
    pub(super) fn conclusion(&self) -> Option<&str> {
        self.story.is_over().then_some(&self.conclusion)
    }
}

/// The sentence about the deciding moment names the criterion's goal, so an assessment shows the grade's instead.
fn shown_conclusion(conclusion: String, found: &str) -> String {
    if assignment::is_assessment() { found.to_owned() } else { conclusion }
}

/// The moments between two times, and then the later time itself.
fn narrated(session: &Session, from: Span, to: Span) -> Vec<Step> {
    let on_clock = |at: Time| at.since(session.start());
    let mut all = moments(session, session.start() + to);
    all.retain(|moment| !moment.is_quiet && (from..to).contains(&on_clock(moment.at)));
    all.drain(..all.len().saturating_sub(STEPS_LIMIT));
    let steps = all.into_iter().map(|moment| Step::new(on_clock(moment.at), moment.sentence.as_deref()));
    steps.chain([last_step(session, to)]).collect()
}

/// A request that fails just as the examiner moves on to the next fault is shown with the fault that made it fail.
fn last_step(session: &Session, at: Span) -> Step {
    let time = session.start() + at;
    let is_failure = |event: &Event| {
        event.at == time
            && matches!(event.kind, EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. })
    };
    let has_command = session.commands().iter().any(|timed| timed.at == time);
    let failure = if has_command { session.events().iter().find(is_failure) } else { None };
    let at = Span::from_micros(at.as_micros().saturating_sub(u64::from(failure.is_some())));
    Step::new(at, failure.map(|event| session.sentence(&event)).as_deref())
}
