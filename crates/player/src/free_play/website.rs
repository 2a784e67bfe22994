//! What the visitor can ask of the website's guide.

use replicarium_table::grid::Grid;
use replicarium_table::opening::NOT_LOADED;
use replicarium_table::view::ControlScope;

use super::guide::{Guide, Topic};
use super::kill_test::KillTest;
use super::mode::Mode;
use super::{FreePlay, Picture, begin_action};
use crate::free_play::step::Scene;

impl Picture {
    /// Whether it shows the puzzle.
    pub(crate) fn has_hints(&self) -> bool {
        self.controls == ControlScope::Rows
    }
}

impl FreePlay {
    /// It is one action, which *Undo* takes back.
    pub(crate) fn play_scene(&mut self, scene: Scene) -> Result<(), String> {
        self.play_scene_of_step(scene, self.progress.guide.topic.next())
    }

    /// `topic` is the step that the scene may begin.
    pub(super) fn play_scene_of_step(&mut self, scene: Scene, topic: Topic) -> Result<(), String> {
        let later = self.later.ok_or(NOT_LOADED)?;
        let before = Grid::now(&self.session);
        let mut next = self.session_at_playhead()?;
        begin_action(&mut next)?;
        (later.play_scene)(&mut next, scene)?;
        let mut progress = self.progress_after(&before, &next);
        if scene.begins_step {
            progress.guide = Guide::at(topic, self.session.given());
        }
        self.continue_with(next, progress);
        Ok(())
    }

    pub(crate) fn give_hint(&mut self) {
        self.memory.add_hint();
        self.show_jump();
    }

    pub(crate) fn begin_kill_test(&mut self) {
        let (Some(later), Topic::Website(step)) = (self.later, self.progress.guide.topic) else { return };
        let test = KillTest::new(&self.session, (later.kill_each)(step, &self.session));
        self.mode = test.map_or_default(|test| Mode::KillTest(Box::new(test)));
        self.announcer.restart();
        self.show_jump();
    }

    /// Returns whether the picture has changed.
    pub(super) fn play_kill_test(&mut self, frame_ms: f64) -> bool {
        let Mode::KillTest(test) = &mut self.mode else { return false };
        let has_changed = test.tick(&self.session, &self.picture.table, frame_ms);
        if test.has_passed() {
            self.memory.keep_kills(test.kills());
            self.set_guide(Guide::at(self.progress.guide.topic.next(), self.session.given()));
            return true;
        }
        self.show_frame(has_changed)
    }
}
