//! Opens a course's workshop task, and records the results of its checks.

use replicarium_course::{Exercise, Submission};
use replicarium_report::GradeReport;

use super::grading::SubmissionResult;
use crate::browser::{dom, embedding};
use crate::course::opened::Step;
use crate::course::progress::Best;
use crate::course::workshop::Checked;
use crate::labels::Shared;
use crate::playground::Playground;

impl Playground {
    pub(super) fn begin_workshop(&mut self, exercise: Exercise) {
        self.close_exercise();
        let id = exercise.id.clone();
        self.with_course(|course| {
            let kept = course.progress.kept.entry(id.clone()).or_default();
            kept.seed = exercise.seed;
            kept.revision = Some(exercise.revision);
            Step::Work.word().clone_into(&mut kept.step);
            course.progress.last = Some(id.clone());
            course.failed = None;
            course.workshop = Some(Shared::new(exercise));
            course.store();
        });
        embedding::emit("replicarium-opened", &id);
        dom::focus_later("[data-testid='workshop']".to_owned());
    }

    pub(super) fn code_checked(&mut self, json: &str) {
        let Some(course) = &mut self.course else { return };
        let Some(exercise) = course.workshop.clone() else { return };
        let Ok(checked) = serde_json::from_str::<Checked>(json) else { return };
        let Some(submission) = Submission::of_code(&exercise, &checked.source).text() else { return };
        let grade = checked.grade(&exercise, course.progress.name.clone());
        let kept = course.progress.kept.entry(exercise.id.clone()).or_default();
        kept.tries += 1;
        kept.done |= grade.passed;
        let latest = Best { score: grade.score, submission: submission.clone() };
        // Of two versions with the same score, a student expects the newer one to be handed in.
        if kept.best.as_ref().is_none_or(|best| latest.score == best.score || latest.replaces(best)) {
            kept.best = Some(latest);
        }
        let tries = kept.tries;
        course.store();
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
