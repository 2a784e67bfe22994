//! A reader's way through the steps of a scenario's story.

use replicarium_engine::sim::Span;
use replicarium_scenario::StoryStep;
use replicarium_session::{Fulfilment, Session};

use crate::run::Run;
use crate::story::Caption;

/// The time to look at the picture, beyond that to read the caption.
const LOOKING_MS: f64 = 1_500.0;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Phase {
    /// The run has moved towards the step for so many milliseconds.
    Moving(f64),
    /// The step has been shown for so many milliseconds.
    Shown(f64),
    /// The narrator has the run.
    Left,
}

/// The story of a run, and the reader's place in it.
pub(crate) struct Walkthrough {
    /// The session whose story it is, without the reader's actions.
    untouched: Session,
    moments: Vec<Span>,
    index: usize,
    phase: Phase,
}

impl Walkthrough {
    /// The story of a session, if it has steps. The narrator has the run until a step is shown.
    ///
    /// # Errors
    /// A sentence for the author, if a step does not hold.
    pub(crate) fn of(session: &Session) -> Result<Option<Self>, String> {
        let mut moments = Vec::new();
        for (number, result) in (1..).zip(session.check_steps()) {
            match result.at.filter(|_| result.fulfilment == Fulfilment::Met) {
                Some(at) => moments.push(at),
                None => return Err(format!("Step {number} of the story does not hold. {}", result.problems.join(" "))),
            }
        }
        Ok((!moments.is_empty()).then(|| Self { untouched: session.clone(), moments, index: 0, phase: Phase::Left }))
    }

    pub(crate) fn steps(&self) -> &[StoryStep] {
        self.untouched.steps()
    }

    /// A variation to offer at the end, preferably a new one: its number, its title, and whether a step has shown it.
    pub(crate) fn variation(&self) -> Option<(usize, &str, bool)> {
        let is_told = |number: usize| self.steps().iter().any(|step| step.variation == Some(number));
        let all = (1..).zip(&self.untouched.scenario().tries);
        all.min_by_key(|(number, _)| is_told(*number))
            .map(|(number, tried)| (number, tried.title.as_str(), is_told(number)))
    }

    /// The index of the step that is shown, that the run moves to, or that the reader left.
    pub(crate) fn index(&self) -> usize {
        self.index
    }

    pub(crate) fn is_active(&self) -> bool {
        self.phase != Phase::Left
    }

    pub(crate) fn is_moving(&self) -> bool {
        matches!(self.phase, Phase::Moving(_))
    }

    /// Whether the last step is shown.
    pub(crate) fn is_over(&self) -> bool {
        matches!(self.phase, Phase::Shown(_)) && self.index + 1 == self.moments.len()
    }

    /// The step's text. It is true only of the step's moment, so there is none on the way there.
    pub(crate) fn caption(&self) -> Option<Caption> {
        matches!(self.phase, Phase::Shown(_)).then(|| Caption::of_step(&self.steps()[self.index]))
    }

    /// Goes to a step, or to the last one if there are fewer. If `is_animated`, the run plays to the following step.
    pub(crate) fn go_to(&mut self, run: &mut Run, index: usize, is_animated: bool) {
        let index = index.min(self.moments.len() - 1);
        let (from, step) = (self.index, &self.steps()[index]);
        let is_same_run = self.is_active() && self.steps()[from].variation == step.variation;
        if is_same_run && index == from {
            return;
        }
        if !is_same_run {
            // It was opened once already, to check the step.
            let Ok(session) = self.untouched.run_of_step(step) else { return };
            *run = Run::new(session).with_history(run.shown().history.is_some());
        }
        let start = if is_same_run { self.moments[from] } else { Span::ZERO };
        let plays = is_animated && self.is_active() && index == from + 1 && start < self.moments[index];
        self.index = index;
        if plays {
            run.show_step(run.session().start() + start, &[]);
            self.phase = Phase::Moving(0.0);
        } else {
            self.arrive(run);
        }
    }

    /// Hands the run to the narrator, where it is.
    pub(crate) fn leave(&mut self, run: &mut Run) {
        if self.is_active() {
            self.phase = Phase::Left;
            run.leave_story();
        }
    }

    /// Lets so many milliseconds of the wall clock pass. Returns whether the step has been shown long enough to go on.
    pub(crate) fn tick(&mut self, run: &mut Run, frame_ms: f64) -> bool {
        match self.phase {
            Phase::Moving(moved_ms) => {
                self.phase = Phase::Moving(moved_ms + frame_ms);
                if run.hurry_to(frame_ms, moved_ms, run.session().start() + self.moments[self.index]) {
                    self.arrive(run);
                }
                false
            }
            Phase::Shown(shown_ms) => {
                self.phase = Phase::Shown(shown_ms + frame_ms);
                self.caption().is_some_and(|caption| shown_ms >= caption.reading_ms() + LOOKING_MS)
            }
            Phase::Left => false,
        }
    }

    fn arrive(&mut self, run: &mut Run) {
        run.show_step(run.session().start() + self.moments[self.index], &self.steps()[self.index].highlight);
        self.phase = Phase::Shown(0.0);
    }
}
