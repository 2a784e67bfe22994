//! The run that decided a grade, shown in steps that end at the deciding moment.

use replicarium_course::{Counterexample, Criterion, Exercise, Finding, Grade, Kind, Submission};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Event, EventKind};
use replicarium_player::moments::{in_caption_words, moments};
use replicarium_player::walkthrough::{Step, Walkthrough, steps_of};
use replicarium_session::Session;

use super::playback::Playback;

/// The most steps that are shown between the opening and the deciding moment.
const STEPS_LIMIT: usize = 10;
/// How many of them are taken from the start of a longer run, where its fault is.
const FIRST_STEPS: usize = 4;
/// How long a replay shows the cluster before anything happens.
const LEAD_IN: Span = Span::from_millis(50);

pub(super) struct Review {
    pub(super) playback: Playback,
    /// The title of the criterion.
    pub(super) title: String,
    pub(super) is_met: bool,
    /// The settings in which the run differs from the student's.
    pub(super) rerun: Option<String>,
    /// Why the run met or missed the criterion.
    conclusion: String,
    pub(super) story: Walkthrough,
}

/// The criterion whose run says most about a grade: the first that is missed in a run, or else the main goal of a break
/// challenge.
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
    /// The run that meets a criterion.
    pub(super) fn for_met(
        exercise: &Exercise,
        criterion: &Criterion,
        submission: &Submission,
        finding: &Finding,
    ) -> Option<Self> {
        let session = exercise.graded_run(submission, criterion).ok()?;
        let at = criterion.deciding_moment(&session)?;
        let steps = narrated(&session, Span::ZERO, at);
        Self::new(exercise, session, criterion, true, &finding.headline_text(), steps)
    }

    /// A run in which a design that passes survives its failure.
    pub(super) fn for_solved_design(exercise: &Exercise, submission: &Submission) -> Option<Self> {
        let run = exercise.withstood_failure(submission)?;
        let criterion = exercise.criteria.iter().find(|criterion| criterion.id == run.criterion)?;
        let steps = narrated(&run.session, run.from, run.session.now().since(run.session.start()));
        let conclusion = run.session.named(format!("This design meets every criterion. {}", run.sentence));
        Self::new(exercise, run.session, criterion, true, &conclusion, steps)
    }

    /// The run that misses a criterion.
    pub(super) fn for_missed(
        exercise: &Exercise,
        criterion: &Criterion,
        run: &Counterexample,
        finding: &Finding,
    ) -> Option<Self> {
        let session = run.session.clone();
        // The search writes its run as a scenario of its own, with steps.
        let is_found = session.scenario().source != exercise.scenario.source;
        let written_steps = if is_found { steps_of(&session).unwrap_or_default() } else { Vec::new() };
        // The run of an audit has faults of its own, and ends when their harm has shown.
        let is_audited = session.now() != session.start() + session.scenario().until;
        let deciding =
            || if is_audited || is_found { None } else { criterion.delayed_to(run.from).deciding_moment(&session) };
        let steps = if written_steps.is_empty() {
            let end = deciding().unwrap_or_else(|| session.now().since(session.start()));
            narrated(&session, run.from, end)
        } else {
            opening(run.from).into_iter().chain(written_steps).collect()
        };
        Self::new(exercise, session, criterion, false, &finding.headline_text(), steps)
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
        Some(Self { playback, title: of.title.clone(), is_met, rerun, conclusion, story })
    }

    /// Goes to the next step or to the previous one.
    pub(super) fn turn(&mut self, is_forward: bool) {
        let index = if is_forward { self.story.index() + 1 } else { self.story.index().saturating_sub(1) };
        self.story.go_to(&mut self.playback.run, index, true);
    }

    /// Plays the run from its first step to its last.
    pub(super) fn replay(&mut self) {
        let run = &mut self.playback.run;
        self.story.go_to(run, 0, false);
        let first = run.clock();
        self.story.go_to(run, usize::MAX, false);
        let last = run.clock();
        self.playback.play(first, last);
    }

    /// Advances by one frame.
    pub(super) fn tick(&mut self, frame_ms: f64) {
        if self.story.is_over() {
            self.playback.run.approach(frame_ms);
        } else {
            self.story.tick(&mut self.playback.run, frame_ms);
        }
    }

    /// The conclusion, while the run plays to the deciding moment or shows it.
    pub(super) fn conclusion(&self) -> Option<&str> {
        self.story.is_over().then_some(&self.conclusion)
    }
}

/// The step that shows the cluster just before this time, unless the run begins then.
fn opening(at: Span) -> Option<Step> {
    let before = Span::from_micros(at.as_micros().saturating_sub(LEAD_IN.as_micros()));
    (before < at).then(|| Step::new(before, Some("This is the cluster beforehand.")))
}

/// The cluster beforehand, the moments between two times, and then the later time itself.
fn narrated(session: &Session, from: Span, to: Span) -> Vec<Step> {
    let on_clock = |at: Time| at.since(session.start());
    let mut all = moments(session, session.start() + to);
    all.retain(|moment| !moment.is_quiet && (from..to).contains(&on_clock(moment.at)));
    if all.len() > STEPS_LIMIT {
        all.drain(FIRST_STEPS..all.len() - (STEPS_LIMIT - FIRST_STEPS));
    }
    let first = all.first().map_or(to, |moment| on_clock(moment.happened_at));
    let opening = opening(if from == Span::ZERO { first } else { from.min(first) });
    let steps = all.into_iter().map(|moment| Step::new(on_clock(moment.at), moment.sentence.as_deref()));
    opening.into_iter().chain(steps).chain([last_step(session, to)]).collect()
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
