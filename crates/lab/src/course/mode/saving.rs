//! Erases, imports and exports the student's progress, and saves submissions as files.

use replicarium_course::progress::{Progress, StoredProgress};
use replicarium_course::with_checksum;
use replicarium_engine::sim::Content;
use replicarium_engine::text::{listed, quoted};
use replicarium_scenario::decode_text;
use replicarium_stage::export::show_to_copy;

use super::state::CourseState;
use crate::act::Act;
use crate::act::course::Delivery;
use crate::browser::files;
use crate::course::{CourseAct, platform};
use crate::effect::Effects;
use crate::import;

impl CourseState {
    pub(super) fn toggle_erasing(&mut self, out: &mut Effects) {
        self.confirms_erase = !self.confirms_erase;
        out.focus(if self.confirms_erase {
            "[data-testid='progress-erase-sure']"
        } else {
            "[data-testid='progress-erase']"
        });
    }

    pub(super) fn erase(&mut self, out: &mut Effects) {
        self.change_progress(|progress, learner, _| progress.erase(learner));
        self.confirms_erase = false;
        out.announce("Your progress has been erased.");
        out.focus("[data-testid='progress-erase']");
    }

    pub(super) fn export_progress(&self, out: &mut Effects) {
        let text = file_text(&self.progress.backup(&self.learner()));
        files::download(&self.file_name("replicarium-progress"), &Content::new(text.as_bytes()));
        out.info("Keep this backup for “Import”. To hand in your work, press “Save all answers” instead.");
    }

    pub(super) fn import_progress(&mut self, name: &str, read: Result<Vec<u8>, String>, out: &mut Effects) {
        let progress = match read.and_then(|bytes| decode_text(name, &bytes).map_err(|error| error.to_string())) {
            Ok(text) if import::is_submission(&text) => {
                return out.send(Act::Course(CourseAct::OpenSubmission { name: name.to_owned(), text }));
            }
            text => text.and_then(|text| self.read_own(name, &text)),
        };
        match progress {
            Ok(stored) => self.import(stored, out),
            Err(error) => out.error(format!("This progress can't be imported: {error}.")),
        }
    }

    /// The progress in a file, unless a learning platform would credit this student with another student's work.
    fn read_own(&self, name: &str, text: &str) -> Result<StoredProgress, String> {
        let stored = StoredProgress::read(name, text).map_err(|error| error.to_string())?;
        match platform::account().and_then(|account| account.refusal(text, &stored.progress, self.name().as_deref())) {
            Some(refusal) => Err(format!("{refusal}. If it is your own work, send the file to your teacher")),
            None => Ok(stored),
        }
    }

    fn import(&mut self, stored: StoredProgress, out: &mut Effects) {
        let student = stored.progress.student().map(str::to_owned);
        let mut message = "Your progress has been imported.".to_owned();
        if platform::is_present() {
            let unchanged = self.change_progress(|progress, _, _| progress.import_keeping_answers(stored.progress));
            let entries = unchanged.iter().filter_map(|id| self.map.as_ref()?.entry(id));
            let titles: Vec<String> = entries.map(|entry| format!("“{}”", entry.title)).collect();
            if !titles.is_empty() {
                message = format!("{message} The answers that you gave here to {} still count.", listed(&titles));
            }
        } else {
            self.change_progress(|progress, _, _| progress.import(stored.progress));
        }
        if let Some(student) = student.filter(|student| !self.learner().has_id(student)) {
            message = format!(
                "{message} It belongs to the student ID {}, so it counts only under that ID.",
                quoted(&student)
            );
        }
        if !stored.is_whole {
            message += " Some unfinished work in it can't be read, so keep the file.";
        }
        out.info(message);
    }

    pub(super) fn download_unreadable(&mut self) {
        self.downloaded_unreadable = self.progress_store.unreadable(&self.progress, &self.learner());
        for (number, text) in (1..).zip(&self.downloaded_unreadable) {
            let name = format!("replicarium-progress-unreadable-{number}.toml");
            files::download(&name, &Content::new(text.as_bytes()));
        }
    }

    pub(super) fn delete_unreadable(&mut self, out: &mut Effects) {
        let learner = self.learner();
        let downloaded = std::mem::take(&mut self.downloaded_unreadable);
        if !self.progress_store.delete_unreadable(&downloaded, &mut self.progress, &learner) {
            return out.error("The rest of the unreadable progress can't be set aside, so nothing has been deleted.");
        }
        self.show_progress();
        out.announce(if downloaded.is_empty() {
            "The unreadable progress has been set aside."
        } else {
            "The unreadable progress has been deleted."
        });
        out.focus("main h1");
    }

    /// Saves the student's tries that count, which `grade` takes as one submission.
    pub(super) fn deliver_all(&self, delivery: Delivery, out: &mut Effects) {
        let name = self.file_name("replicarium-answers");
        deliver(delivery, &name, &file_text(&self.progress.handed_in(&self.learner(), None)));
        if delivery == Delivery::Download && platform::is_present() {
            out.info(format!("Keep {name} for “Import”, or for your teacher."));
        } else if delivery == Delivery::Download {
            out.info(format!("Give {name} to your teacher."));
        }
    }

    /// Saves the try that gives the open exercise its mark, even if the student has tried something else since.
    pub(super) fn deliver_submission(&self, delivery: Delivery, out: &mut Effects) {
        let Some(opened) = &self.opened else { return };
        let exercise = &opened.exercise;
        if opened.standing.answers().next().is_none() {
            return out.error(if exercise.kind.is_of_questions() {
                "None of your answers that count is saved here, so there is nothing to hand in."
            } else {
                "A submission can't contain manually started chaos or binary files."
            });
        }
        let best = opened.standing.best_submission(Some(exercise));
        let Some((submission, text)) = best.and_then(|best| {
            let text = best.saved_text()?;
            Some((best, text))
        }) else {
            // Only `grade` has the earlier revision from which such an answer's variant follows.
            let text = file_text(&self.progress.handed_in(&self.learner(), Some(&exercise.id)));
            let name = self.file_name(&exercise.id);
            if deliver(delivery, &name, &text) {
                out.info(format!("Saved {name}."));
            }
            return;
        };
        let name = self.file_name(&format!("{}-{}", submission.exercise, submission.seed));
        let is_downloaded = deliver(delivery, &name, &text);
        let shown = opened.last_submission.as_deref().cloned().unwrap_or_else(|| opened.answered());
        if !submission.is_same_try(&shown)
            && let Some(score) = opened.standing.score()
        {
            out.info(format!("The submission holds your earlier try that counts, with {score}."));
        } else if is_downloaded {
            out.info(format!("Saved {name}."));
        }
    }

    /// It has the student's name, or else their ID, so that a class can share one folder.
    fn file_name(&self, stem: &str) -> String {
        with_student(stem, self.name().as_deref().or(self.learner().student()))
    }
}

fn file_text(progress: &Progress) -> String {
    let text = with_checksum(progress.text());
    match platform::account() {
        Some(account) => account.mark(text),
        None => text,
    }
}

/// Returns whether the text was downloaded, rather than shown to copy.
fn deliver(delivery: Delivery, name: &str, text: &str) -> bool {
    let is_downloaded =
        delivery == Delivery::Download && files::download(name, &Content::new(text.as_bytes())).is_some();
    if !is_downloaded {
        show_to_copy(name, text);
    }
    is_downloaded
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
        assert_eq!(with_student("a-b-61", None), "a-b-61.toml");
        assert_eq!(with_student("a-b-61", Some(" Zoë O'Hara/.. ")), "a-b-61-zoë-o-hara.toml");
    }
}
