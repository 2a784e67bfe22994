//! A demo's captions along its own run, for a view that can't show the runs that its author has undone.

use replicarium_engine::sim::Span;
use replicarium_scenario::{StepMoment, StoryStep};
use replicarium_session::Session;

/// The plain text of a step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimedCaption {
    /// Its time since the start of the run.
    pub at: Span,
    /// What it says.
    pub text: String,
}

/// A step with a time in its own run.
pub(super) struct WrittenStep {
    pub(super) at: Span,
    pub(super) text: String,
    pub(super) is_undone: bool,
}

impl TimedCaption {
    /// The captions of a scenario. None if a step waits for an event, has conditions or shows another design.
    #[must_use]
    pub fn from_session(session: &Session) -> Option<Vec<Self>> {
        let written = |step: &StoryStep| {
            let StepMoment::Time(at) = step.moment else { return None };
            let is_undone = step.variation.is_some_and(|number| session.presentation().undone.contains(&number));
            let is_timed = step.conditions.is_empty() && (is_undone || step.variation.is_none());
            is_timed.then(|| WrittenStep { at, text: step.text(), is_undone })
        };
        let steps: Vec<WrittenStep> = session.steps().iter().map(written).collect::<Option<_>>()?;
        Some(Self::from_steps(&steps))
    }

    /// The text of an undone step is shown with the next step of the run itself, or else with the last one.
    pub(super) fn from_steps(steps: &[WrittenStep]) -> Vec<Self> {
        let caption = |(index, step): (usize, &WrittenStep)| {
            let (earlier, later) = steps.split_at(index);
            let kept = later.iter().chain(earlier.iter().rev()).find(|other| !other.is_undone);
            let follows_undone = earlier.last().is_some_and(|before| before.is_undone);
            let prefix = match (follows_undone, step.is_undone) {
                (false, true) => "Before an undo: ",
                (true, false) => "Now: ",
                _ => "",
            };
            Self { at: kept.unwrap_or(step).at, text: format!("{prefix}{}", step.text) }
        };
        let mut captions: Vec<Self> = steps.iter().enumerate().map(caption).collect();
        captions.sort_by_key(|caption| caption.at);
        captions
    }
}
