//! Moves a run through the steps of a story: a scenario's own, or those that lead up to a grade.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text::counted;
use replicarium_scenario::{Highlight, Scenario, TimedCommand};
use replicarium_session::{Fulfilment, Session, command_label};
use replicarium_table::caption::{Caption, Topic};

use crate::run::Run;
use crate::story::in_plain_words;

/// The time to look at the picture, beyond that to read the caption.
const VIEWING_MS: f64 = 1_500.0;

#[derive(Clone, Copy, Debug, PartialEq)]
enum Phase {
    /// The run is on its way to the step.
    Moving,
    /// The step has been shown for so many milliseconds.
    Shown(f64),
    /// The narrator has the run.
    Left,
}

/// One moment of a story.
pub struct Step {
    at: Span,
    /// The step's own caption. Without one, the narrator's is shown.
    pub(crate) caption: Option<Caption>,
    highlight: Vec<Highlight>,
    variation: Option<usize>,
    /// Set if this step or the one before it shows an undone run, and the other doesn't show the same.
    fork: Option<Fork>,
}

/// Where a step's run parts from that of the step before it.
struct Fork {
    /// The last moment that the runs share, or that of the earlier step if it comes first.
    at: Span,
    /// What the reader has seen since that moment, in words.
    undone: Option<String>,
}

impl Fork {
    fn between(session: &Session, earlier: &Step, variation: Option<usize>) -> Option<Self> {
        let is_undone = |run: Option<usize>| run.is_some_and(|number| session.presentation().undone.contains(&number));
        let has_own_design = |run: Option<usize>| run.is_some() && !is_undone(run);
        if earlier.variation == variation || has_own_design(earlier.variation) || has_own_design(variation) {
            return None;
        }
        let left = session.scenario().varied(earlier.variation).ok()?.plan;
        let next = session.scenario().varied(variation).ok()?.plan;
        let shared = left.iter().zip(&next).take_while(|(one, other)| one == other).count();
        let time = |timed: &TimedCommand| timed.at.since(Time::ZERO);
        let just_before = |timed| Span::from_micros(time(timed).as_micros().saturating_sub(1));
        let at = left.get(shared).into_iter().chain(next.get(shared)).map(just_before).fold(earlier.at, Span::min);
        let seen: Vec<&TimedCommand> = left[shared..].iter().filter(|timed| time(timed) <= earlier.at).collect();
        let undone = seen.split_first().map(|(first, rest)| {
            let label = session.named(command_label(&first.command));
            if rest.is_empty() { label } else { format!("{label}, and {}", counted(rest.len() as u64, "later action")) }
        });
        Some(Self { at, undone })
    }
}

impl Step {
    /// A step at a time since the start, with its own text or else the narrator's.
    #[must_use]
    pub fn new(at: Span, text: Option<&str>) -> Self {
        let caption = text.map(|text| Caption::plain(Topic::Step, text));
        Self { at, caption, highlight: Vec::new(), variation: None, fork: None }
    }

    /// The actions that are taken back on the way to this step, in words.
    pub(crate) fn undone(&self) -> Option<&str> {
        self.fork.as_ref()?.undone.as_deref()
    }
}

/// The story of a run, and the reader's place in it.
pub struct Walkthrough {
    /// The session whose story it is, without the reader's actions.
    untouched: Session,
    steps: Vec<Step>,
    /// Whether the first step shows the run just before the others. The scenario has only the others.
    has_opening: bool,
    index: usize,
    phase: Phase,
}

/// The steps in a session's scenario.
///
/// # Errors
/// A sentence for the author, if a step does not hold.
pub fn steps_of(session: &Session) -> Result<Vec<Step>, String> {
    let mut steps: Vec<Step> = Vec::new();
    for (number, (step, result)) in (1..).zip(session.steps().iter().zip(session.check_steps())) {
        let (Fulfilment::Met, Some(at)) = (result.fulfilment, result.at) else {
            return Err(format!("Step {number} of the story does not hold. {}", result.problems.join(" ")));
        };
        let fork = steps.last().and_then(|earlier| Fork::between(session, earlier, step.variation));
        steps.push(Step {
            at,
            caption: Some(Caption::from_step(step)),
            highlight: step.highlight.clone(),
            variation: step.variation,
            fork,
        });
    }
    Ok(steps)
}

impl Walkthrough {
    /// The story of a session, if it has steps. The narrator has the run until a step is shown.
    pub(crate) fn from_session(session: &Session) -> Result<Option<Self>, String> {
        let steps = steps_of(session)?;
        Ok((!steps.is_empty()).then(|| Self {
            untouched: session.clone(),
            steps,
            has_opening: false,
            index: 0,
            phase: Phase::Left,
        }))
    }

    /// Adapts a story that a search wrote: it uses the stage's words, and starts with an `opening` step that shows the
    /// cluster beforehand.
    pub(crate) fn with_search_opening(mut self, opening: &str) -> Self {
        let view = self.untouched.view();
        for caption in self.steps.iter_mut().filter_map(|step| step.caption.as_mut()) {
            caption.parts.iter_mut().for_each(|(_, text)| *text = in_plain_words(text, &view));
        }
        let before = Span::from_micros(self.steps[0].at.as_micros().saturating_sub(1));
        self.steps.insert(0, Step::new(before, Some(opening)));
        Self { has_opening: true, ..self }
    }

    /// Shows the last of these steps of a run; none if there are no steps.
    pub fn at_end(run: &mut Run, steps: Vec<Step>) -> Option<Self> {
        let index = steps.len().checked_sub(1)?;
        let mut story =
            Self { untouched: run.session().clone(), steps, has_opening: false, index, phase: Phase::Moving };
        story.arrive(run);
        Some(story)
    }

    /// All steps.
    #[must_use]
    pub fn steps(&self) -> &[Step] {
        &self.steps
    }

    /// Whether some steps show another variation than the rest, apart from undone runs.
    pub(crate) fn has_several_runs(&self) -> bool {
        self.steps.windows(2).any(|pair| pair[0].variation != pair[1].variation && pair[1].fork.is_none())
    }

    /// A variation to offer at the end, preferably a new one: its number, its title, and whether a step has shown it.
    pub(crate) fn variation(&self) -> Option<(usize, &str, bool)> {
        let is_in_story = |number: usize| self.steps().iter().any(|step| step.variation == Some(number));
        let all = (1..).zip(&self.untouched.scenario().tries);
        all.filter(|(number, _)| !self.is_undone(*number))
            .min_by_key(|(number, _)| is_in_story(*number))
            .map(|(number, tried)| (number, tried.title.as_str(), is_in_story(number)))
    }

    fn is_undone(&self, variation: usize) -> bool {
        self.untouched.presentation().undone.contains(&variation)
    }

    /// The title of the variation that the current step shows, unless that is an undone run.
    pub(crate) fn variation_title(&self) -> Option<&str> {
        let number = self.steps[self.index].variation.filter(|number| !self.is_undone(*number))?;
        Some(&self.untouched.scenario().tries.get(number - 1)?.title)
    }

    /// The session that has the steps, if the current step shows an undone run in its place.
    pub(crate) fn behind_undone_run(&self) -> Option<&Session> {
        self.steps[self.index].variation.is_some_and(|number| self.is_undone(number)).then_some(&self.untouched)
    }

    /// The index of the step that is shown, that the run moves to, or that the reader left.
    #[must_use]
    pub fn index(&self) -> usize {
        self.index
    }

    pub(crate) fn is_active(&self) -> bool {
        self.phase != Phase::Left
    }

    pub(crate) fn is_moving(&self) -> bool {
        self.phase == Phase::Moving
    }

    /// Whether the last step is shown.
    #[must_use]
    pub fn is_over(&self) -> bool {
        matches!(self.phase, Phase::Shown(_)) && self.index + 1 == self.steps.len()
    }

    /// The step's text. It is true only at the step's moment, so it is `None` while the run moves there.
    #[must_use]
    pub fn caption(&self) -> Option<Caption> {
        if matches!(self.phase, Phase::Shown(_)) { self.steps[self.index].caption.clone() } else { None }
    }

    /// The text of the step that the run has just left, while it moves to the next. An undo makes that text false.
    pub(crate) fn passed_caption(&self) -> Option<&Caption> {
        if !self.is_moving() || self.steps[self.index].undone().is_some() {
            return None;
        }
        self.steps[self.index.checked_sub(1)?].caption.as_ref()
    }

    /// Goes to a step, or to the last one if there are fewer. If `is_animated`, the run plays to the following step.
    pub fn go_to(&mut self, run: &mut Run, index: usize, is_animated: bool) {
        let index = index.min(self.steps.len() - 1);
        let from = self.index;
        let step = &self.steps()[index];
        let leaves_opening = self.has_opening && from == 0 && index > 0;
        let is_same_run = self.is_active() && self.steps()[from].variation == step.variation && !leaves_opening;
        if is_same_run && index == from {
            return;
        }
        if !is_same_run {
            let Some(next) = self.open_run(index, run) else { return };
            *run = match self.compared_run(index, run) {
                Some(earlier) => next.after(&earlier),
                None => next,
            };
        }
        let start = match &step.fork {
            _ if is_same_run || leaves_opening => self.steps[from].at,
            Some(fork) => fork.at,
            None => Span::ZERO,
        };
        let plays = is_animated && self.is_active() && index == from + 1 && start < step.at;
        self.index = index;
        if plays {
            run.show_step(run.session().start() + start, &[]);
            run.hurry_to(run.session().start() + self.steps[index].at);
            self.phase = Phase::Moving;
        } else {
            self.arrive(run);
        }
    }

    /// A step's run at its start. It was opened once already, to check the step.
    fn open_run(&self, index: usize, shown: &Run) -> Option<Run> {
        let step = &self.untouched.steps()[index.saturating_sub(usize::from(self.has_opening))];
        Some(Run::for_story(self.untouched.run_of_step(step).ok()?, shown))
    }

    /// The run that the story showed before a step's run, at its last step. It doesn't matter how far the reader has
    /// watched it.
    fn compared_run(&self, index: usize, shown: &Run) -> Option<Run> {
        let last = self.steps[..index].iter().rposition(|step| step.variation != self.steps[index].variation)?;
        if self.steps[last + 1].fork.is_some() || (self.has_opening && last == 0) {
            return None;
        }
        let mut earlier = self.open_run(last, shown)?;
        earlier.show_step(earlier.session().start() + self.steps[last].at, &[]);
        Some(earlier)
    }

    /// Hands the run to the narrator, where it is.
    pub(crate) fn leave(&mut self, run: &mut Run) {
        if self.is_active() {
            self.phase = Phase::Left;
            run.leave_story();
        }
    }

    /// Advances by one frame. Returns whether the step has been shown long enough to continue.
    pub fn tick(&mut self, run: &mut Run, frame_ms: f64) -> bool {
        match self.phase {
            Phase::Moving => {
                run.approach(frame_ms);
                if !run.is_moving() {
                    self.arrive(run);
                }
                false
            }
            Phase::Shown(shown_ms) => {
                self.phase = Phase::Shown(shown_ms + frame_ms);
                self.caption().is_some_and(|caption| shown_ms >= caption.reading_ms() + VIEWING_MS)
            }
            Phase::Left => false,
        }
    }

    /// Shows the step at once.
    pub fn arrive(&mut self, run: &mut Run) {
        if self.has_opening && self.index == 0 && self.steps[1].at == Span::ZERO {
            let healthy = Scenario { plan: Vec::new(), chaos: None, ..Scenario::clone(self.untouched.scenario()) };
            run.show_opening(Session::new(&Arc::new(healthy), self.untouched.seed()));
        } else {
            run.show_step(run.session().start() + self.steps[self.index].at, &self.steps[self.index].highlight);
        }
        self.phase = Phase::Shown(0.0);
    }
}
