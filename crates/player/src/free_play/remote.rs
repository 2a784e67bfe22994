//! Moves through a guide as through a deck of slides.

use replicarium_table::opening::NOT_LOADED;

use super::FreePlay;
use super::guide::{Guide, Topic};
use super::step::{Scene, Step, TableStep};

/// A skip plays the run in frames of this length, so that the guide still sees each change.
const SKIPPED_FRAME_MS: f64 = 2_000.0;
const SKIPPED_FRAMES_LIMIT: usize = 200;

impl FreePlay {
    /// Whether a presenter's remote has something to move.
    pub(crate) fn is_guided(&self) -> bool {
        self.picture.topic != Topic::Off || self.mode.shows_experiment()
    }

    /// What the page asks for. In a puzzle, the offer only tests the design, so a hinted move comes first.
    fn requested_step(&self) -> Option<Step> {
        let advice = &self.picture.advice;
        let pointed_at = advice.meant.clone().map(|command| Step::Table(TableStep::Give(command)));
        match advice.offer.clone().map(|offer| offer.step) {
            Some(test @ (Step::TryPairs | Step::KillEach)) => pointed_at.or(Some(test)),
            offered => offered.or(pointed_at),
        }
    }

    /// The step that a press of the remote takes. While the page has no request, the press skips to the next one.
    pub(crate) fn advance(&mut self) -> Option<Step> {
        self.catch_up();
        let step = self.requested_step();
        if step == Some(Step::EndAttack) && self.mode.kill_test().is_some() {
            self.memory.show_all_hints();
        }
        for _ in 0..SKIPPED_FRAMES_LIMIT {
            if self.requested_step().is_some() || self.is_over() {
                break;
            }
            self.tick(SKIPPED_FRAME_MS);
            self.show_verdicts();
            self.catch_up();
        }
        step
    }

    /// Goes to a step of the present guide, and gives the cluster that step's design. The visitor's files stay.
    pub(crate) fn open_step(&mut self, topic: Topic) -> Result<(), String> {
        self.end_attack();
        self.seek_share(1.0);
        let Topic::Website(step) = topic else {
            self.set_guide(Guide::at(topic, self.session.given()));
            return Ok(());
        };
        let design = (self.later.ok_or(NOT_LOADED)?.first_design)(step);
        self.play_scene_of_step(Scene { design, trigger: None, begins_step: true }, topic)
    }
}
