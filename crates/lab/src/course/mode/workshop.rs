//! Opens a course's workshop task, and records the results of its checks.

use replicarium_course::{Exercise, Submission};
use replicarium_report::GradeReport;
use replicarium_session::Session;

use super::grading::SubmissionResult;
use super::state::CourseState;
use crate::browser::embedding;
use crate::course::opened::Step;
use crate::course::progress::Best;
use crate::course::workshop::Checked;
use crate::effect::Effects;
use crate::labels::Shared;

impl CourseState {
    pub(super) fn begin_workshop(&mut self, exercise: Exercise, session: &Session, out: &mut Effects) {
        self.close_exercise(session, out);
        let id = exercise.id.clone();
        let kept = self.progress.kept.entry(id.clone()).or_default();
        kept.seed = exercise.seed;
        kept.revision = Some(exercise.revision);
        Step::Work.word().clone_into(&mut kept.step);
        self.progress.last = Some(id.clone());
        self.error = None;
        self.workshop = Some(Shared::new(exercise));
        self.store();
        embedding::emit("replicarium-opened", &id);
        out.focus("[data-testid='workshop']");
    }

    pub(super) fn code_checked(&mut self, json: &str) {
        let Some(exercise) = self.workshop.clone() else { return };
        let Ok(checked) = serde_json::from_str::<Checked>(json) else { return };
        let Some(submission) = Submission::of_code(&exercise, &checked.source).text() else { return };
        let grade = checked.grade(&exercise, self.progress.name.clone());
        let kept = self.progress.kept.entry(exercise.id.clone()).or_default();
        kept.tries += 1;
        kept.done |= grade.passed;
        let latest = Best { score: grade.score, submission: submission.clone() };
        // Of two versions with the same score, a student expects the newer one to be handed in.
        if kept.best.as_ref().is_none_or(|best| latest.score == best.score || latest.replaces(best)) {
            kept.best = Some(latest);
        }
        let tries = kept.tries;
        self.store();
        SubmissionResult {
            grade: GradeReport::from(&grade),
            submission: Some(submission),
            tries,
            streak: None,
            r#final: false,
        }
        .emit();
    }
}
