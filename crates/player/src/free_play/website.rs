//! What the visitor can ask of the website's guide.

use replicarium_table::grid::Grid;
use replicarium_table::opening::NOT_LOADED;
use replicarium_table::view::ControlScope;
use replicarium_table::website::Scene;

use super::guide::{Guide, Topic, WebsiteStep};
use super::kill_test::KillTest;
use super::{FreePlay, Picture, begin_action};

impl Picture {
    /// Whether it shows the puzzle.
    pub(crate) fn has_hints(&self) -> bool {
        self.controls == ControlScope::Rows
    }
}

impl FreePlay {
    /// It is one action, which *Undo* takes back.
    pub(crate) fn play_scene(&mut self, scene: Scene) -> Result<(), String> {
        let later = self.later.ok_or(NOT_LOADED)?;
        let before = Grid::now(&self.session);
        let mut next = self.session_at_playhead()?;
        begin_action(&mut next)?;
        (later.play_scene)(&mut next, scene)?;
        let mut progress = self.progress_after(&before, &next);
        if scene.begins_step {
            progress.guide = Guide::at(progress.guide.topic.next(), self.session.given());
        }
        self.continue_with(next, progress);
        Ok(())
    }

    pub(crate) fn give_hint(&mut self) {
        self.memory.add_hint();
        self.show_jump();
    }

    pub(crate) fn begin_kill_test(&mut self) {
        let Some(later) = self.later else { return };
        self.kill_test = KillTest::new(&self.session, (later.kill_each)(&self.session));
        self.announcer.restart();
        self.show_jump();
    }

    /// Returns whether the picture has changed.
    pub(super) fn play_kill_test(&mut self, frame_ms: f64) -> bool {
        let Some(test) = &mut self.kill_test else { return false };
        let has_changed = test.tick(&self.session, &self.picture.table, frame_ms);
        if test.has_passed() {
            self.memory.keep_kills(test.kills());
            self.set_guide(Guide::at(Topic::Website(WebsiteStep::Finished), self.session.given()));
            return true;
        }
        self.show_frame(has_changed)
    }
}
