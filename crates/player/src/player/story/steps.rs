//! Moves a story through time: from step to step, or with the narrator.

use super::{Beginning, Story};
use crate::player::context::Context;
use crate::player::message::{Control, Move, StoryMessage};
use crate::searched::is_rerun;
use crate::settings;
use crate::source::Source;
use crate::walkthrough::Walkthrough;

/// A narrated run that loops rests this long at its end, beyond the time to read its last caption.
const REST_MS: f64 = 2_000.0;

const HEALTHY: &str = "The cluster starts without any fault. The next steps show what the search has found.";
const FIXED: &str = "This is the design with your fixes. The next steps repeat what broke it before.";
const NO_STEPS: &str = "This run has no steps. Add [[step]] to its scenario, or remove the attribute step. \
                        Steps don't apply to a variation, another seed or a link with actions.";

impl Story {
    /// The steps, while the reader follows them.
    pub(crate) fn walkthrough(&self) -> Option<&Walkthrough> {
        self.steps.as_ref().filter(|steps| steps.is_active())
    }

    /// The button that leads to the steps, if there are any.
    pub(crate) fn steps_button(&self) -> Option<Control> {
        let label = if self.has_begun { "Back to the story" } else { "Follow the story" };
        self.steps.as_ref().map(|_| Control::new("to-story", label, StoryMessage::Go(Move::Return)))
    }

    pub(crate) fn is_between_steps(&self) -> bool {
        self.walkthrough().is_some_and(Walkthrough::is_moving)
    }

    pub(crate) fn is_over(&self) -> bool {
        self.walkthrough().map_or_else(|| self.run.is_over(), Walkthrough::is_over)
    }

    /// Finds the steps, and shows one if that was asked for.
    pub(super) fn open_steps(&mut self, beginning: Beginning, context: &mut Context) -> Result<(), String> {
        let first = match beginning {
            Beginning::First(step) => step,
            Beginning::Again => context.options.step,
            Beginning::Failure => Some(0),
            Beginning::WithoutSteps => return Ok(()),
        };
        let is_fixed = is_rerun(self.run.session().scenario());
        self.steps = Some(match Walkthrough::from_session(self.run.session()) {
            Ok(Some(steps)) if matches!(beginning, Beginning::Failure) => {
                steps.with_search_opening(if is_fixed { FIXED } else { HEALTHY })
            }
            Ok(Some(steps)) => steps,
            // The run of a link is worth showing even without its story.
            Err(error) if context.options.is_front && matches!(self.source, Source::Link(_)) => {
                context.show_notice(error);
                return Ok(());
            }
            Err(error) if first.is_some() => return Err(error),
            _ if context.options.requires_steps => return Err(NO_STEPS.to_owned()),
            _ => return Ok(()),
        });
        if let Some(index) = first {
            self.show_step(index, context);
            context.playback.is_playing = (context.options.plays_steps || is_fixed) && !context.reduces_motion;
        }
        Ok(())
    }

    pub(super) fn go(&mut self, to: Move, context: &mut Context) {
        let current = if self.has_begun { self.steps.as_ref().map(Walkthrough::index) } else { None };
        let target = match to {
            Move::PlayAll if self.walkthrough().is_some_and(Walkthrough::is_over) => Some(0),
            Move::PlayAll if self.is_between_steps() => current,
            _ => to.target(current),
        };
        let Some(index) = target else {
            context.playback.is_playing = false;
            return self.leave_steps();
        };
        if self.steps.is_some() {
            self.show_step(index, context);
            context.playback.set_playing(matches!(to, Move::PlayAll));
        }
    }

    fn show_step(&mut self, index: usize, context: &Context) {
        let Some(steps) = &mut self.steps else { return };
        if !steps.is_active() {
            self.source = self.source_of_steps.clone();
            self.own_file = None;
            self.saved_writes.clear();
        }
        self.has_begun = true;
        steps.go_to(&mut self.run, index, context.playback.is_visible && !context.reduces_motion);
    }

    pub(super) fn leave_steps(&mut self) {
        if let Some(steps) = self.steps.as_mut().filter(|steps| steps.is_active()) {
            self.selectors = settings::selectors(self.run.session().scenario());
            steps.leave(&mut self.run);
        }
    }

    /// Plays or pauses. At the end, playing starts over.
    pub(super) fn play(&mut self, is_playing: bool, context: &mut Context) {
        match self.walkthrough() {
            Some(steps) if is_playing => self.go(if steps.is_over() { Move::To(0) } else { Move::Return }, context),
            None if is_playing && self.run.is_over() => self.run.seek_share(0.0),
            _ => {}
        }
        context.playback.set_playing(is_playing);
    }

    pub(super) fn tick(&mut self, frame_ms: f64, context: &mut Context) {
        let run = &mut self.run;
        match self.steps.as_mut().filter(|steps| steps.is_active()) {
            Some(steps) => {
                if steps.tick(run, frame_ms) && context.playback.is_playing {
                    steps.go_to(run, if steps.is_over() { 0 } else { steps.index() + 1 }, !context.reduces_motion);
                }
                context.playback.is_playing &= !steps.is_over() || context.options.loops;
            }
            None if run.is_over() && context.options.loops => {
                self.rested_ms += frame_ms;
                if self.rested_ms >= run.caption().reading_ms() + REST_MS {
                    self.rested_ms = 0.0;
                    run.seek_share(0.0);
                }
            }
            None => run.tick(frame_ms * context.playback.speed_factor()),
        }
    }
}
