//! Grades an attempt in slices, and saves it as a submission.

use replicarium_course::{Grading, Secret, Submission};
use replicarium_engine::sim::Content;
use replicarium_report::GradeReport;
use serde::Serialize;

use crate::act::Act;
use crate::browser::{dom, embedding, files};
use crate::course::progress::Best;
use crate::course::state::CourseState;
use crate::course::{CourseAct, assignment, progress_store};
use crate::labels::Shared;
use crate::playground::Playground;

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

impl Playground {
    /// Grades what the student sees, including changes that are chosen in the editor and not yet applied.
    pub(super) fn submit(&mut self) {
        let changes = self.panels.unapplied().to_vec();
        if changes.is_empty() {
            self.grade_attempt();
        } else {
            self.rerun(&changes, Self::grade_attempt);
        }
    }

    /// What to hand in after this try, and its text.
    fn to_hand_in(&self, latest: Submission) -> Option<(Submission, String)> {
        let (submission, mut provenance) = self.opened()?.to_hand_in(latest);
        provenance.student = assignment::student(self.course.as_ref()?.progress.student.as_deref());
        let text = submission.text_with_provenance(&provenance)?;
        Some((submission, text))
    }

    fn grade_attempt(&mut self) {
        if self.course.as_ref().is_some_and(|course| course.simple.is_none()) {
            self.switch_view(false);
        }
        if let Some(submission) = self.submission() {
            self.with_opened(|opened| opened.count_answers(&submission));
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
        let mut submission = course.opened.as_ref()?.submission(self.session());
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
        let submission = grading.submission().clone();
        let mut grade = grading.finish();
        let Some(opened) = self.course.as_mut().and_then(|course| course.opened.as_mut()) else { return };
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
        if let Some(submission) = result.submission.clone() {
            self.with_opened(|opened| opened.keep_if_best(Best { score: result.grade.score, submission }));
        }
        self.save_course();
        if is_new {
            result.emit();
        }
        // A lesson explains its answers one by one instead.
        if !is_lesson && !is_regrade {
            self.announce_text(&message);
            // The explanation of a wrong answer is above the grade.
            let is_wrong = self.opened().is_some_and(|opened| opened.verdicts.values().any(|one| !one.is_right));
            dom::focus_and_scroll_later(if is_wrong { ".judged.wrong" } else { "[data-testid='grade'] h2" });
        } else if is_lesson && counting.is_practice && progress_store::is_held() {
            self.notify("This try is practice. Only your first answer counts for the score.".to_owned(), false);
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

    /// Saves the progress in the course's own exercises, which `grade` takes as one submission.
    pub(super) fn download_all(&mut self) {
        let Some(CourseState { map: Some(map), progress, .. }) = &self.course else { return };
        let mut progress = progress.clone();
        progress.kept.retain(|id, _| map.entry(id).is_some());
        progress.student = assignment::student(progress.student.as_deref()).or(progress.student);
        let name = with_student("replicarium-answers", progress.name.as_deref());
        files::download(&name, &Content::new(progress.text().as_bytes()));
        self.notify(format!("Your browser has saved {name}. Give that file to your teacher."), false);
    }

    pub(super) fn download_submission(&mut self) {
        // The file holds what was graded, even if the student has tried something else since.
        let last_submission = self.opened().and_then(|opened| opened.last_submission.as_deref().cloned());
        let Some(mut submission) = last_submission.or_else(|| self.submission()) else { return };
        submission.name = self.course.as_ref().and_then(|course| course.progress.name.clone());
        match self.to_hand_in(submission) {
            Some((submission, text)) => {
                files::download(&file_name(&submission), &Content::new(text.as_bytes()));
            }
            None => self.notify("A submission can't contain manually started chaos or binary files.".to_owned(), true),
        }
    }
}

/// The name of a submission's file. It includes the student's name, so that a class can share one folder.
fn file_name(submission: &Submission) -> String {
    with_student(&format!("{}-{}", submission.exercise, submission.seed), submission.name.as_deref())
}

fn with_student(stem: &str, name: Option<&str>) -> String {
    let typed = name.unwrap_or_default();
    let words = typed.split(|letter: char| !letter.is_alphanumeric()).filter(|word| !word.is_empty());
    let mut parts = vec![stem.to_owned()];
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
