//! Keeps the progress in step with what is stored, which other tabs change too.

use replicarium_course::progress::{Learner, Progress, Standing, Timestamp};
use replicarium_session::Session;

use super::begin::InitialState;
use super::state::CourseState;
use crate::act::Act;
use crate::browser::dom;
use crate::course::assignment;
use crate::course::platform::{self, Report};
use crate::effect::Effects;

impl CourseState {
    /// The student at work. An open exercise stays its student's, whatever ID another tab is given.
    pub(super) fn learner(&self) -> Learner {
        self.opened.as_ref().map_or_else(|| self.stored_learner(), |opened| opened.standing.learner().clone())
    }

    pub(super) fn stored_learner(&self) -> Learner {
        let typed = self.progress.student();
        let student = assignment::student(typed).or(typed.map(str::to_owned));
        let learner = Learner::new(assignment::key(), student);
        learner.on_platform(platform::is_present()).in_assessment(assignment::is_assessment())
    }

    pub(super) fn standing(&self, id: &str) -> Standing {
        self.progress.standing(&self.learner(), id)
    }

    /// The name to put in submissions.
    pub(super) fn name(&self) -> Option<String> {
        self.progress.name(&self.learner()).map(str::to_owned)
    }

    /// Applies a change to the latest progress of all tabs, and stores the result.
    pub(super) fn change_progress<T>(&mut self, change: impl FnOnce(&mut Progress, &Learner, Timestamp) -> T) -> T {
        self.progress_store.load(&mut self.progress);
        let learner = self.learner();
        let result = change(&mut self.progress, &learner, now());
        let learner = self.learner();
        self.progress_store.save(&mut self.progress, &learner);
        self.show_progress();
        result
    }

    pub(super) fn save_draft(&mut self, session: &Session) {
        let Some(opened) = &mut self.opened else { return };
        let Some(draft) = opened.unsaved_draft(session) else { return };
        let id = opened.exercise.id.clone();
        let is_untouched = opened.saved_draft.replace(draft.clone()).is_none();
        if !is_untouched {
            self.progress_store.note_work(&id);
        }
        self.change_progress(|progress, learner, now| progress.save_draft(learner, &id, draft, is_untouched, now));
    }

    /// Stores the same as [`Self::save_draft`], for a caller that can't change the page.
    pub(super) fn store_draft(&self, session: &Session) {
        let Some(opened) = &self.opened else { return };
        let Some(draft) = opened.unsaved_draft(session) else { return };
        let mut store = self.progress_store.clone();
        let mut progress = self.progress.clone();
        store.load(&mut progress);
        if progress.generation() == opened.generation {
            progress.save_draft(&self.learner(), &opened.exercise.id, draft, false, now());
            store.save(&mut progress, &self.learner());
        }
    }

    /// Takes in what other tabs have stored. Returns whether the open exercise starts again because of it.
    pub(super) fn follow_storage(&mut self, out: &mut Effects) -> bool {
        let before = self.progress.clone();
        // Two tabs that write at the same moment both miss the other's text.
        if self.progress_store.load(&mut self.progress) {
            self.change_progress(|_, _, _| ());
        } else if self.progress != before {
            self.show_progress();
        }
        let learner = self.stored_learner();
        let Some(opened) = self.opened.as_ref().filter(|opened| opened.submitted.is_none()) else { return false };
        let is_reassigned = learner.is_assigned() && learner != *opened.standing.learner();
        if is_reassigned || self.progress.generation() != opened.generation {
            self.close_without_saving(out);
            out.send(Act::HashChanged);
            return true;
        }
        if !opened.is_answered_in_another_tab() {
            return false;
        }
        if self.starting.is_none() {
            let exercise = (*opened.exercise).clone();
            self.begin_exercise(exercise, InitialState::Saved, out);
            out.info("You have answered this in another tab, so that answer is shown here too.");
        }
        true
    }

    /// Brings the open exercise and a learning platform up to date.
    pub(super) fn show_progress(&mut self) {
        if let Some(opened) = &mut self.opened {
            opened.set_standing(self.progress.standing(opened.standing.learner(), &opened.exercise.id));
        }
        self.report_to_platform();
    }

    pub(super) fn report_to_platform(&self) {
        let Some(map) = &self.map else { return };
        let open = self.open_exercise().map(|exercise| exercise.id.as_str());
        if let Some(report) = Report::new(&self.progress, &self.learner(), map, &self.outline, open) {
            if self.progress_store.is_blocked() { report.without_progress() } else { report }.send();
        }
    }
}

#[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "it is a time after 1970")]
fn now() -> Timestamp {
    (dom::date_ms() / 1_000.0) as Timestamp
}
