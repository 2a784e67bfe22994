//! Saves the student's progress and submissions, in the browser and as files.

use replicarium_course::Submission;
use replicarium_engine::sim::Content;
use replicarium_scenario::Decoded;
use replicarium_session::Session;
use replicarium_stage::export::show_to_copy;

use super::state::CourseState;
use crate::act::Act;
use crate::act::course::Delivery;
use crate::browser::files;
use crate::course::progress::{ExerciseProgress, Progress};
use crate::course::{CourseAct, assignment};
use crate::effect::Effects;
use crate::import;

pub(super) struct UnsavedAttempt {
    id: String,
    work: ExerciseProgress,
}

impl CourseState {
    pub(super) fn save_attempt(&mut self, session: &Session) {
        if let Some(UnsavedAttempt { id, work }) = self.unsaved_attempt(session) {
            self.progress.kept.insert(id, work);
            self.store();
        }
    }

    /// Stores the same as [`Self::save_attempt`], for a caller that can't change the page.
    pub(super) fn store_attempt(&self, session: &Session) {
        if let Some(UnsavedAttempt { id, work }) = self.unsaved_attempt(session) {
            let mut progress = self.progress.clone();
            progress.kept.insert(id, work);
            self.progress_store.clone().save(&progress);
        }
    }

    pub(super) fn unsaved_attempt(&self, session: &Session) -> Option<UnsavedAttempt> {
        // Someone else's submission is not the learner's own progress.
        let opened = self.opened.as_ref().filter(|opened| opened.submitted.is_none())?;
        let id = opened.exercise.id.clone();
        let work = opened.kept(session);
        (self.progress.kept.get(&id) != Some(&work)).then_some(UnsavedAttempt { id, work })
    }

    pub(super) fn toggle_erasing(&mut self, out: &mut Effects) {
        self.confirms_erase = !self.confirms_erase;
        out.focus(if self.confirms_erase {
            "[data-testid='progress-erase-sure']"
        } else {
            "[data-testid='progress-erase']"
        });
    }

    pub(super) fn erase(&mut self, out: &mut Effects) {
        self.progress = Progress::default();
        self.store();
        self.confirms_erase = false;
        out.announce("Your progress has been erased.");
        out.focus("[data-testid='progress-erase']");
    }

    pub(super) fn export_progress(&self) {
        files::download(
            "replicarium-progress.toml",
            &Content::new(self.progress.clone().without_practice().text().as_bytes()),
        );
    }

    pub(super) fn import_progress(&mut self, read: Result<Vec<u8>, String>, out: &mut Effects) {
        let decoded =
            read.and_then(|bytes| Decoded::from_bytes(&bytes).ok_or_else(|| "this is not a text file".to_owned()));
        let progress = match decoded.map(|decoded| decoded.text) {
            Ok(text) if import::is_submission(&text) => {
                return out.send(Act::Course(CourseAct::OpenSubmission { name: "submission.toml".to_owned(), text }));
            }
            text => text.and_then(|text| Progress::read(&text)),
        };
        match progress {
            Ok(progress) => {
                self.progress.merge(progress);
                self.store();
                out.info("Your progress has been imported.");
            }
            Err(error) => out.error(format!("This progress can't be imported: {error}.")),
        }
    }

    pub(super) fn download_unreadable(&mut self) {
        for (number, text) in (1..).zip(self.progress_store.unreadable()) {
            let name = format!("replicarium-progress-unreadable-{number}.toml");
            files::download(&name, &Content::new(text.as_bytes()));
        }
        self.downloaded_unreadable = self.progress_store.unreadable().len();
    }

    pub(super) fn delete_unreadable(&mut self, out: &mut Effects) {
        self.progress_store.delete_unreadable(&self.progress);
        self.downloaded_unreadable = 0;
        out.announce("The unreadable progress has been deleted.");
        out.focus("main h1");
    }

    /// Saves the progress in the course's own exercises, which `grade` takes as one submission.
    pub(super) fn deliver_all(&self, delivery: Delivery, out: &mut Effects) {
        let Some(map) = &self.map else { return };
        let mut progress = self.progress.clone();
        progress.kept.retain(|id, _| map.entry(id).is_some());
        progress.student = assignment::student(progress.student.as_deref()).or(progress.student);
        let name = with_student("replicarium-answers", progress.name.as_deref());
        deliver(delivery, &name, &progress.without_practice().text());
        if delivery == Delivery::Download {
            out.info(format!("Give {name} to your teacher."));
        }
    }

    pub(super) fn deliver_submission(&self, delivery: Delivery, session: &Session, out: &mut Effects) {
        // The file holds what was graded, even if the student has tried something else since.
        let last_submission = self.opened.as_ref().and_then(|opened| opened.last_submission.as_deref().cloned());
        let Some(mut submission) = last_submission.or_else(|| self.submission(session)) else { return };
        submission.name.clone_from(&self.progress.name);
        match self.to_hand_in(submission) {
            Some((submission, text)) => deliver(delivery, &file_name(&submission), &text),
            None => out.error("A submission can't contain manually started chaos or binary files."),
        }
    }
}

fn deliver(delivery: Delivery, name: &str, text: &str) {
    let is_downloaded =
        delivery == Delivery::Download && files::download(name, &Content::new(text.as_bytes())).is_some();
    if !is_downloaded {
        show_to_copy(name, text);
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
