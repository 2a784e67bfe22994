//! Grades an attempt in slices, and saves it as a submission.

use replicarium_course::{Grading, Provenance, Secret, Submission};
use replicarium_engine::sim::Content;
use replicarium_report::GradeReport;
use serde::Serialize;

use crate::act::Act;
use crate::browser::{dom, files, outlet};
use crate::course::state::CourseState;
use crate::course::{CourseAct, assignment};
use crate::labels::Shared;
use crate::playground::Playground;

/// The time budget of one slice of grading.
const SLICE_MS: f64 = 8.0;

/// The result sent to an embedding page: the grade, and the submission that reproduces it.
#[derive(Serialize)]
struct SubmissionResult {
    grade: GradeReport,
    submission: Option<String>,
    /// Whether the answers of this variant had been shown, although the student could have taken another one.
    revealed: bool,
}

impl Playground {
    /// Grades what the student sees, including changes that are chosen in the editor and not yet applied.
    pub(super) fn submit(&mut self) {
        self.end_counterexample();
        let changes = self.panels.unapplied().to_vec();
        if changes.is_empty() {
            self.grade_attempt();
        } else {
            self.rerun(&changes, Self::grade_attempt);
        }
    }

    fn provenance(&self) -> Provenance {
        let mut provenance = Provenance::default();
        provenance.student =
            self.course.as_ref().and_then(|course| assignment::student(course.progress.student.as_deref()));
        provenance.is_revealed = self.opened().is_some_and(|opened| opened.is_revealed);
        provenance
    }

    fn grade_attempt(&mut self) {
        if let Some(submission) = self.submission() {
            self.grade(&submission);
        }
    }

    /// Grades a submission file as it is, or regrades a resumed attempt that was graded before.
    pub(super) fn grade_again(&mut self) {
        let Some(opened) = self.opened() else { return };
        if let Some(submission) = opened.submitted.clone() {
            self.grade(&submission);
        } else if opened.is_regrade
            && let Some(submission) = self.submission()
        {
            self.grade(&submission);
        }
    }

    /// The learner's attempt, with the name if one was typed.
    fn submission(&self) -> Option<Submission> {
        let course = self.course.as_ref()?;
        let mut submission = course.opened.as_ref()?.submission(self.attempt());
        submission.name.clone_from(&course.progress.name);
        Some(submission)
    }

    fn grade(&mut self, submission: &Submission) {
        let Some(opened) = self.opened() else { return };
        let total = opened.exercise.criteria.len() + opened.exercise.asked().count();
        match Grading::new(&opened.exercise, submission, &Secret::default()) {
            Ok(grading) => {
                self.play(false);
                self.with_course(|course| course.grading = Some(grading));
                self.with_opened(|opened| {
                    opened.graded = Some((0, total));
                    opened.last_submission = Some(Shared::new(submission.clone()));
                    opened.grade = None;
                });
                self.later(Act::Course(CourseAct::GradeSlice));
            }
            Err(error) => self.notify(format!("This attempt can't be graded: {error}."), true),
        }
    }

    pub(super) fn grade_further(&mut self) {
        let Some(course) = &mut self.course else { return };
        let Some(grading) = &mut course.grading else { return };
        let until_ms = dom::now_ms() + SLICE_MS;
        loop {
            match grading.step() {
                Ok(Some(progress)) => {
                    if let Some(opened) = &mut course.opened {
                        opened.graded = Some((progress.done, progress.total));
                    }
                    if dom::now_ms() > until_ms {
                        break self.later(Act::Course(CourseAct::GradeSlice));
                    }
                }
                Ok(None) => break self.graded(),
                Err(error) => {
                    course.grading = None;
                    self.with_opened(|opened| opened.graded = None);
                    break self.notify(format!("This attempt can't be graded: {error}."), true);
                }
            }
        }
    }

    pub(super) fn graded(&mut self) {
        let Some(mut grading) = self.course.as_mut().and_then(|course| course.grading.take()) else { return };
        let counterexamples = grading.take_counterexamples().into_iter().collect();
        let submission = grading.submission().text_with_provenance(&self.provenance());
        let grade = grading.finish();
        let revealed = self.opened().is_some_and(|opened| opened.is_revealed && opened.exercise.another(0).is_some());
        let result = SubmissionResult { grade: GradeReport::from(&grade), submission, revealed };
        let is_lesson = self.opened().is_some_and(|opened| !opened.exercise.is_challenge());
        let is_own = self.opened().is_some_and(|opened| opened.submitted.is_none());
        let is_regrade = self.opened().is_some_and(|opened| opened.is_regrade);
        let message = if grade.passed { "Solved" } else { "Not solved yet" };
        let message = format!("{message}: {} of {} points.", grade.score, grade.maximum);
        self.with_opened(|opened| {
            opened.graded = None;
            opened.tries += u32::from(!is_regrade);
            opened.is_regrade = false;
            opened.done |= grade.passed;
            if is_lesson && !opened.is_revealed {
                opened.right = (grade.score, grade.maximum);
            }
            opened.grade = Some(Shared::new(grade));
            opened.counterexamples = Shared::new(counterexamples);
        });
        self.save_course();
        if let (true, Ok(text)) = (is_own && !is_regrade, serde_json::to_string(&result)) {
            outlet::emit("replicarium-result", &text);
        }
        // A lesson explains its answers one by one instead.
        if !is_lesson && !is_regrade {
            self.announce_text(&message);
            dom::focus_and_scroll_later("[data-testid='grade'] h2");
        }
    }

    /// Checks the locked-in answers for one slice.
    pub(super) fn decide_further(&mut self) {
        let Some(CourseState { opened: Some(opened), deciding, .. }) = &mut self.course else { return };
        let until_ms = dom::now_ms() + SLICE_MS;
        while opened.decide(deciding) {
            if dom::now_ms() > until_ms {
                return self.later(Act::Course(CourseAct::DecideSlice));
            }
        }
    }

    pub(super) fn download_submission(&mut self) {
        // The file holds what was graded, even if the student has tried something else since.
        let last_submission = self.opened().and_then(|opened| opened.last_submission.as_deref().cloned());
        let Some(mut submission) = last_submission.or_else(|| self.submission()) else { return };
        submission.name = self.course.as_ref().and_then(|course| course.progress.name.clone());
        match submission.text_with_provenance(&self.provenance()) {
            Some(text) => {
                files::download(&file_name(&submission), &Content::new(text.as_bytes()));
            }
            None => self.notify("A submission can't contain manually started chaos or binary files.".to_owned(), true),
        }
    }
}

/// The name of a submission's file. It includes the student's name, so that a class can share one folder.
fn file_name(submission: &Submission) -> String {
    let typed = submission.name.as_deref().unwrap_or_default();
    let words = typed.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    let mut parts = vec![submission.exercise.clone(), submission.seed.to_string()];
    parts.extend(words.map(str::to_lowercase));
    format!("{}.toml", parts.join("-"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_name_includes_the_students_name() {
        let text = "submission = 1\nexercise = \"a-b\"\nrevision = 1\nengine = \"1\"\nseed = 61\n";
        let mut submission = Submission::read("a.toml", text).unwrap();
        assert_eq!(file_name(&submission), "a-b-61.toml");
        submission.name = Some(" Zoë O'Hara/.. ".to_owned());
        assert_eq!(file_name(&submission), "a-b-61-zoë-o-hara.toml");
    }
}
