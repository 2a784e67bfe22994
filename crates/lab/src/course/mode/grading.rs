//! Grades an attempt in slices.

use replicarium_course::{Grading, Secret, Submission};
use replicarium_report::GradeReport;
use replicarium_session::Session;
use serde::Serialize;

use super::state::CourseState;
use crate::act::Act;
use crate::browser::{dom, embedding};
use crate::course::progress::Best;
use crate::course::{CourseAct, assignment, progress_store};
use crate::effect::Effects;
use crate::labels::Shared;

/// The time budget of one slice of grading.
const SLICE_MS: f64 = 8.0;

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

impl SubmissionResult {
    pub(super) fn emit(&self) {
        if let Ok(text) = serde_json::to_string(self) {
            embedding::emit("replicarium-result", &text);
        }
    }
}

#[derive(Serialize)]
pub(super) struct StreakResult {
    length: u32,
    needed: u32,
}

impl CourseState {
    /// What to hand in after this try, and its text.
    pub(super) fn to_hand_in(&self, latest: Submission) -> Option<(Submission, String)> {
        let (submission, mut provenance) = self.opened.as_ref()?.to_hand_in(latest);
        provenance.student = assignment::student(self.progress.student.as_deref());
        let text = submission.text_with_provenance(&provenance)?;
        Some((submission, text))
    }

    pub(super) fn grade_attempt(&mut self, session: &Session, out: &mut Effects) {
        if self.simple_run.is_none() {
            self.switch_view(false, session, out);
        }
        if let Some(submission) = self.submission(session)
            && let Some(opened) = &mut self.opened
        {
            opened.count_answers(&submission);
            self.grade(&submission, out);
        }
    }

    /// Grades a submission file as it is, or regrades a resumed attempt that was graded before.
    pub(super) fn grade_again(&mut self, session: &Session, out: &mut Effects) {
        let Some(opened) = &self.opened else { return };
        if let Some(submission) = opened.submitted.clone() {
            self.grade(&submission, out);
        } else if opened.is_regrade
            && let Some(submission) = self.submission(session)
        {
            self.grade(&submission, out);
        }
    }

    /// The learner's attempt, with the name if one was typed.
    pub(super) fn submission(&self, session: &Session) -> Option<Submission> {
        let mut submission = self.opened.as_ref()?.submission(session);
        submission.name.clone_from(&self.progress.name);
        Some(submission)
    }

    fn grade(&mut self, submission: &Submission, out: &mut Effects) {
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

    fn finish_grading(&mut self, session: &Session, out: &mut Effects) {
        let Some(mut grading) = self.grading.take() else { return };
        let counterexamples = grading.take_counterexamples().into_iter().collect();
        let submission = grading.submission().clone();
        let mut grade = grading.finish();
        let Some(opened) = &mut self.opened else { return };
        let is_new = opened.count_grade(&submission, &mut grade);
        let is_lesson = !opened.exercise.is_challenge();
        let is_regrade = std::mem::take(&mut opened.is_regrade);
        let counting = opened.counting.clone();
        let mut result = SubmissionResult {
            grade: GradeReport::from(&grade),
            submission: None,
            tries: opened.tries,
            streak: counting.needed.map(|needed| StreakResult { length: counting.length(), needed }),
            r#final: counting.streak.is_some() && counting.needed.is_none(),
        };
        let message = format!("{}.", opened.headline(&grade));
        opened.graded = None;
        opened.done |= grade.passed;
        let is_best = !opened.exercise.kind.is_of_questions()
            && (opened.score.maximum != grade.maximum || opened.score.points < grade.score);
        if (is_lesson || is_best) && is_new {
            opened.score.points = grade.score;
            opened.score.maximum = grade.maximum;
        }
        opened.grade = Some(Shared::new(grade));
        opened.counterexamples = Shared::new(counterexamples);
        result.submission = self.to_hand_in(submission).map(|(_, text)| text);
        if let Some(submission) = result.submission.clone()
            && let Some(opened) = &mut self.opened
        {
            opened.keep_if_best(Best { score: result.grade.score, submission });
        }
        self.save_attempt(session);
        if is_new {
            result.emit();
        }
        // A lesson explains its answers one by one instead.
        if !is_lesson && !is_regrade {
            // The explanation of a wrong answer is above the grade.
            let is_wrong = self.opened.as_ref().is_some_and(|opened| opened.verdicts.values().any(|one| !one.is_right));
            if is_wrong {
                out.announce(&message);
            }
            let target = if is_wrong { ".judged.wrong" } else { "[data-testid='grade'] h2" };
            out.dom(move || dom::focus_and_scroll_later(target));
        } else if is_lesson && counting.is_practice && progress_store::is_held() {
            out.info("This try is practice. Only your first answer counts for the score.");
        }
    }

    /// Checks the locked-in answers for one slice.
    pub(super) fn decide_slice(&mut self, out: &mut Effects) {
        let Some(opened) = &mut self.opened else { return };
        let until_ms = dom::now_ms() + SLICE_MS;
        while opened.decide(&mut self.deciding) {
            if dom::now_ms() > until_ms {
                return out.later(Act::Course(CourseAct::DecideSlice));
            }
        }
    }
}
