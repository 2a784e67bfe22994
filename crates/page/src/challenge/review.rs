//! The run that decided a grade, told in steps that end at the deciding moment.

use replicarium_course::{Counterexample, Criterion, Exercise, Grade, Kind, Submission};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Event, EventKind};
use replicarium_scenario::Highlight;
use replicarium_session::Session;
use replicarium_simple::moments::moments;

use super::playback::Playback;

/// Only so many moments before the deciding one are told.
const MOST_STEPS: usize = 11;
/// The time in which the harm of an audit's fault shows.
const AFTER_AUDIT: Span = Span::from_millis(1_000);

struct Step {
    at: Span,
    /// The narrator has the word if there is none.
    text: Option<String>,
    highlight: Vec<Highlight>,
}

pub(super) struct Review {
    pub(super) playback: Playback,
    /// The title of the criterion.
    pub(super) title: String,
    pub(super) is_met: bool,
    /// What is true at the deciding moment.
    conclusion: String,
    steps: Vec<Step>,
    index: usize,
}

/// The criterion whose run says most about a grade: the first that is missed in a run, or else the main goal of a break
/// challenge. A design that passes has no single run that proves it.
pub(crate) fn decisive<'a>(
    exercise: &'a Exercise,
    grade: &Grade,
    has_counterexample: impl Fn(&str) -> bool,
) -> Option<&'a Criterion> {
    let missed = exercise.criteria.iter().find(|criterion| has_counterexample(&criterion.id));
    let goal = exercise.criteria.iter().filter(|criterion| !criterion.already).max_by_key(|criterion| criterion.points);
    missed.or(goal.filter(|_| grade.passed && exercise.kind == Kind::Break))
}

impl Review {
    /// The run that meets a criterion.
    pub(super) fn of_met(exercise: &Exercise, criterion: &Criterion, submission: &Submission) -> Option<Self> {
        let session = exercise.graded_run(submission, criterion).ok()?;
        let (at, conclusion) = criterion.deciding_moment(&session)?;
        let steps = narrated(&session, Span::ZERO, at);
        Some(Self::new(exercise, session, criterion, true, conclusion, steps))
    }

    /// The run that misses a criterion. `found` is what the grade says about it.
    pub(super) fn of_missed(exercise: &Exercise, criterion: &Criterion, run: &Counterexample, found: &str) -> Self {
        let session = run.session.clone();
        // The search writes its run as a scenario of its own, with steps.
        let is_found = session.scenario().source != exercise.scenario.source;
        let told = if is_found { story(&session) } else { Vec::new() };
        let is_audited = criterion.audit.is_some() && session.now() < session.start() + session.scenario().until;
        let (conclusion, steps) = if !told.is_empty() {
            (session.scenario().teaches.clone(), told)
        } else if let Some((at, conclusion)) = criterion.deciding_moment(&session).filter(|_| !is_audited && !is_found)
        {
            (conclusion, narrated(&session, run.from, at))
        } else {
            let end = session.now().since(session.start()).max(run.from + AFTER_AUDIT);
            (found.to_owned(), narrated(&session, run.from, end))
        };
        Self::new(exercise, session, criterion, false, conclusion, steps)
    }

    fn new(
        exercise: &Exercise,
        session: Session,
        of: &Criterion,
        is_met: bool,
        conclusion: String,
        steps: Vec<Step>,
    ) -> Self {
        let (playback, index) = (Playback::new(exercise, session), steps.len().saturating_sub(1));
        let mut review = Self { playback, title: of.title.clone(), is_met, conclusion, steps, index };
        review.show();
        review
    }

    /// The number of the step that is shown, and the number of steps.
    pub(super) fn place(&self) -> (usize, usize) {
        (self.index + 1, self.steps.len())
    }

    /// Goes to the next step or to the previous one.
    pub(super) fn turn(&mut self, is_forward: bool) {
        self.playback.arrive();
        self.index = if is_forward { (self.index + 1).min(self.steps.len() - 1) } else { self.index.saturating_sub(1) };
        self.playback.run.show_step(self.playback.session().now(), &[]);
        self.playback.move_to(self.steps[self.index].at);
        if !self.playback.is_moving() {
            self.show();
        }
    }

    pub(super) fn tick(&mut self, frame_ms: f64) {
        self.playback.tick(frame_ms);
        if !self.playback.is_moving() {
            self.show();
        }
    }

    /// Shows the step at once.
    pub(super) fn show(&mut self) {
        let Some(step) = self.steps.get(self.index) else { return };
        self.playback.arrive();
        self.playback.run.show_step(self.playback.session().start() + step.at, &step.highlight);
    }

    /// The step's own text. It is true only of its moment, so there is none on the way there.
    pub(super) fn text(&self) -> Option<&str> {
        self.steps.get(self.index)?.text.as_deref().filter(|_| !self.playback.is_moving())
    }

    /// The conclusion, while the deciding moment is shown.
    pub(super) fn conclusion(&self) -> Option<&str> {
        (self.index + 1 == self.steps.len() && !self.playback.is_moving()).then_some(&self.conclusion)
    }
}

fn story(session: &Session) -> Vec<Step> {
    let steps = session.steps().iter().zip(session.check_steps());
    let step = |(step, result): (&replicarium_scenario::StoryStep, replicarium_session::StepResult)| {
        Some(Step { at: result.at?, text: Some(result.text), highlight: step.highlight.clone() })
    };
    steps.filter_map(step).collect()
}

/// The moments between two times, and then the later time itself.
fn narrated(session: &Session, from: Span, to: Span) -> Vec<Step> {
    let on_clock = |at: Time| at.since(session.start());
    let mut all = moments(session, session.start() + to);
    all.retain(|moment| !moment.is_quiet && (from..to).contains(&on_clock(moment.at)));
    all.drain(..all.len().saturating_sub(MOST_STEPS));
    let steps =
        all.into_iter().map(|moment| Step { at: on_clock(moment.at), text: moment.sentence, highlight: Vec::new() });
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
    let failure = session.events().iter().find(is_failure).filter(|_| has_command);
    let at = Span::from_micros(at.as_micros().saturating_sub(u64::from(failure.is_some())));
    Step { at, text: failure.map(|event| session.sentence(&event)), highlight: Vec::new() }
}
