//! Opens a course's workshop task, and records the results of its checks.

use replicarium_course::progress::Draft;
use replicarium_course::{Exercise, Submission};
use replicarium_report::GradeReport;
use replicarium_session::Session;

use super::grading::SubmissionResult;
use super::state::CourseState;
use crate::browser::embedding;
use crate::course::workshop::Checked;
use crate::effect::Effects;
use crate::labels::Shared;

impl CourseState {
    pub(super) fn begin_workshop(&mut self, exercise: &Exercise, session: &Session, out: &mut Effects) {
        self.close_exercise(session, out);
        let mut draft = Draft::default();
        draft.seed = exercise.seed;
        draft.revision = Some(exercise.revision);
        self.error = None;
        self.workshop = Some(Shared::new(exercise.clone()));
        self.change_progress(|progress, learner, now| {
            progress.open(learner, exercise, now);
            progress.save_draft(learner, &exercise.id, draft, true, now);
        });
        embedding::emit("replicarium-opened", &exercise.id);
        out.focus("[data-testid='workshop']");
    }

    pub(super) fn code_checked(&mut self, json: &str) {
        let Some(exercise) = self.workshop.clone() else { return };
        let Ok(checked) = serde_json::from_str::<Checked>(json) else { return };
        let submission = Submission::with_code(&exercise, &checked.source);
        let grade = checked.grade(&exercise, self.name());
        self.progress_store.note_work(&exercise.id);
        let submission = self.change_progress(|progress, learner, now| {
            progress.submit_attempt(learner, &exercise, &submission, &grade, now)
        });
        let tries = self.standing(&exercise.id).tries();
        let grade = GradeReport::from(&grade);
        self.emit_result(SubmissionResult { grade, submission, tries, streak: None, r#final: false });
    }

    /// The ID under which the workshop keeps its drafts. The browser's first student has those without an ID.
    pub(super) fn drafts_student(&self) -> Option<String> {
        let learner = self.learner();
        learner.assigned_student().filter(|_| !self.progress.is_first_student(&learner)).map(str::to_lowercase)
    }
}
