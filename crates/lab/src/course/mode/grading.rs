//! Grades an attempt in slices.

use replicarium_course::progress::anonymous_submission;
use replicarium_course::{Deciding, Grade, Grading, Secret, Submission};
use replicarium_report::GradeReport;
use replicarium_session::Session;
use serde::Serialize;

use super::state::CourseState;
use crate::act::Act;
use crate::browser::{dom, embedding};
use crate::course::finding;
use crate::course::opened::Opened;
use crate::course::{CourseAct, assignment};
use crate::effect::Effects;
use crate::labels::Shared;
use crate::parts::part;

/// The time budget of one slice of grading.
const SLICE_MS: f64 = 8.0;

/// A lesson can begin without it, so it arrives while the student reads. No page offers to submit anything before that.
#[derive(Clone, Copy)]
pub(super) struct Grader {
    decide: fn(&mut Opened, &mut Deciding) -> bool,
    start: fn(&mut CourseState, &Submission, &mut Effects),
    resume: fn(&mut CourseState, &Session, &mut Effects),
    go_on: fn(&mut CourseState, &Session, &mut Effects),
}

part!(pub(super) GRADER: Grader in grading = Grader {
    decide: Opened::decide,
    start: CourseState::start_grading,
    resume: CourseState::resume_grading,
    go_on: CourseState::go_on_grading,
});

/// The result sent to an embedding page: the grade, and the submission that reproduces it.
#[derive(Serialize)]
pub(super) struct SubmissionResult {
    pub(super) grade: GradeReport,
    pub(super) submission: Option<String>,
    pub(super) tries: u32,
    pub(super) streak: Option<StreakResult>,
    /// Whether no later try can change this result.
    pub(super) r#final: bool,
}

#[derive(Serialize)]
pub(super) struct StreakResult {
    length: u32,
    needed: u32,
}

impl CourseState {
    /// Sends a result to the embedding page, as far as that page may read it.
    pub(super) fn emit_result(&self, mut result: SubmissionResult) {
        if let Some(disclosed) = self.progress_store.disclosed_exercises() {
            if !disclosed.contains(&result.grade.exercise) {
                return;
            }
            if !self.learner().is_assigned() {
                result.grade.name = None;
                result.submission = result.submission.as_deref().and_then(anonymous_submission);
            }
        }
        if let Ok(text) = serde_json::to_string(&result) {
            embedding::emit("replicarium-result", &text);
        }
    }

    pub(super) fn grade_attempt(&mut self, session: &Session, out: &mut Effects) {
        let Some(grader) = GRADER.get() else { return };
        if self.simple_run.is_none() {
            self.switch_view(false, session, out);
        }
        let Some((opened, submission)) = self.opened.as_ref().zip(self.submission(session)) else { return };
        self.progress_store.note_work(&opened.exercise.id);
        if opened.exercise.kind.is_of_questions() && opened.submitted.is_none() {
            let exercise = opened.exercise.clone();
            self.change_progress(|progress, learner, now| {
                progress.submit_answers(learner, &exercise, &submission, now)
            });
        }
        (grader.start)(self, &submission, out);
    }

    /// Grades a submission file as it is, a resumed attempt that was graded before, or answers that have no grade yet.
    pub(super) fn grade_again(&mut self, session: &Session, out: &mut Effects) {
        self.awaits_grader = GRADER.get().is_none();
        if let Some(grader) = GRADER.get() {
            (grader.resume)(self, session, out);
        }
    }

    /// Judges what the exercise was opened with.
    pub(super) fn grader_loaded(&mut self, session: &Session, out: &mut Effects) {
        if self.awaits_grader {
            self.decide_slice(out);
            self.grade_again(session, out);
        }
        if self.opened.as_ref().is_some_and(Opened::needs_grader) {
            out.focus_if_lost("[data-testid='exercise'] h1");
        }
    }

    fn resume_grading(&mut self, session: &Session, out: &mut Effects) {
        let Some(opened) = &mut self.opened else { return };
        if let Some(submission) = opened.submitted.clone() {
            return self.start_grading(&submission, out);
        }
        let exercise = opened.exercise.clone();
        let ungraded = opened.standing.ungraded(&exercise);
        opened.is_regrade |= ungraded.is_some() && opened.standing.is_latest(&exercise, &opened.answered());
        let is_regrade = opened.is_regrade;
        if let Some(earlier) = ungraded.filter(|ungraded| *ungraded != opened.answered() || !is_regrade)
            && let Ok(mut grade) = exercise.check_try(&earlier)
        {
            self.change_progress(|progress, learner, _| {
                progress.grade_answers(learner, &exercise, &earlier, &mut grade);
            });
        }
        if is_regrade && let Some(submission) = self.submission(session) {
            self.start_grading(&submission, out);
        }
    }

    /// The learner's attempt, with the name if one was typed.
    fn submission(&self, session: &Session) -> Option<Submission> {
        Some(Submission { name: self.name(), ..self.opened.as_ref()?.submission(session) })
    }

    fn start_grading(&mut self, submission: &Submission, out: &mut Effects) {
        let Some(opened) = &mut self.opened else { return };
        let total = opened.exercise.criteria.len() + opened.exercise.asked().count();
        let grading = Grading::new(&opened.exercise, submission, &Secret::default());
        match grading.map(|grading| grading.assessing(assignment::is_assessment())) {
            Ok(grading) => {
                out.pause();
                self.grading = Some(grading);
                opened.graded = Some((0, total));
                opened.last_submission = Some(Shared::new(submission.clone()));
                opened.grade = None;
                out.later(Act::Course(CourseAct::GradeSlice));
            }
            Err(error) => out.error(format!("This attempt can't be graded: {error}.")),
        }
    }

    pub(super) fn stop_grading(&mut self) {
        self.grading = None;
        if let Some(opened) = &mut self.opened {
            opened.graded = None;
        }
    }

    pub(super) fn grade_slice(&mut self, session: &Session, out: &mut Effects) {
        if let Some(grader) = GRADER.get() {
            (grader.go_on)(self, session, out);
        }
    }

    fn go_on_grading(&mut self, session: &Session, out: &mut Effects) {
        let Some(grading) = &mut self.grading else { return };
        let until_ms = dom::now_ms() + SLICE_MS;
        loop {
            match grading.step() {
                Ok(Some(progress)) => {
                    if let Some(opened) = &mut self.opened {
                        opened.graded = Some((progress.done, progress.total));
                    }
                    if dom::now_ms() > until_ms {
                        break out.later(Act::Course(CourseAct::GradeSlice));
                    }
                }
                Ok(None) => break self.finish_grading(session, out),
                Err(error) => {
                    self.stop_grading();
                    break out.error(format!("This attempt can't be graded: {error}."));
                }
            }
        }
    }

    /// Adds a grade to the student's progress. Returns the result for an embedding page, if it is new and counts.
    fn record_grade(&mut self, submission: &Submission, grade: &mut Grade) -> Option<SubmissionResult> {
        let opened = self.opened.as_ref().filter(|opened| opened.submitted.is_none())?;
        let exercise = opened.exercise.clone();
        let text = if exercise.kind.is_of_questions() {
            // Practice has no result, and a regraded try has had its own, unless a reload interrupted the grading.
            let is_new =
                !opened.counting.is_practice && (!opened.is_regrade || opened.standing.ungraded(&exercise).is_some());
            self.change_progress(|progress, learner, _| progress.grade_answers(learner, &exercise, submission, grade));
            let latest = self.standing(&exercise.id).latest_submission(&exercise);
            is_new.then(|| latest.and_then(|latest| latest.saved_text()))?
        } else if opened.is_regrade {
            self.change_progress(|progress, learner, _| progress.regrade_attempt(learner, submission, grade));
            return None;
        } else {
            self.change_progress(|progress, learner, now| {
                progress.submit_attempt(learner, &exercise, submission, grade, now)
            })
        };
        let opened = self.opened.as_ref()?;
        let counting = &opened.counting;
        Some(SubmissionResult {
            grade: GradeReport::from(&*grade),
            submission: text,
            tries: opened.standing.tries(),
            streak: counting.needed.map(|needed| StreakResult { length: counting.length, needed }),
            r#final: exercise.kind.is_of_questions() && counting.needed.is_none(),
        })
    }

    fn finish_grading(&mut self, session: &Session, out: &mut Effects) {
        let Some(mut grading) = self.grading.take() else { return };
        let counterexamples = grading.take_counterexamples().into_iter().collect();
        let submission = grading.submission().clone();
        let mut grade = grading.finish();
        let result = self.record_grade(&submission, &mut grade);
        let Some(opened) = &mut self.opened else { return };
        finding::use_caption_words(&mut grade, &opened.exercise, &submission, &counterexamples);
        let is_lesson = !opened.exercise.is_challenge();
        let is_regrade = std::mem::take(&mut opened.is_regrade);
        let is_practice = opened.counting.is_practice;
        let message = format!("{}.", opened.headline(&grade));
        opened.graded = None;
        opened.grade = Some(Shared::new(grade));
        opened.counterexamples = Shared::new(counterexamples);
        self.save_draft(session);
        if let Some(result) = result {
            self.emit_result(result);
        }
        // A lesson explains its answers one by one instead.
        if !is_lesson && !is_regrade {
            // A quiz explains its answers above the grade.
            let is_quiz = self.opened.as_ref().is_some_and(|opened| !opened.verdicts.is_empty());
            let is_wrong = self.opened.as_ref().is_some_and(|opened| opened.verdicts.values().any(|one| !one.is_right));
            if is_quiz {
                out.announce(&message);
            }
            let target = if is_wrong { ".judged.wrong" } else { ".judged, [data-testid='grade'] h2" };
            out.dom(move || dom::focus_and_scroll_later(target));
        } else if is_lesson && is_practice {
            out.info("This try is practice. Only your first answer counts for your mark.");
        }
    }

    /// Checks the locked-in answers for one slice.
    pub(super) fn decide_slice(&mut self, out: &mut Effects) {
        let Some((opened, grader)) = self.opened.as_mut().zip(GRADER.get()) else { return };
        let until_ms = dom::now_ms() + SLICE_MS;
        while (grader.decide)(opened, &mut self.deciding) {
            if dom::now_ms() > until_ms {
                return out.later(Act::Course(CourseAct::DecideSlice));
            }
        }
    }
}
