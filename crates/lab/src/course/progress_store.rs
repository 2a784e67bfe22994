//! Where the progress of one course is stored. Stored text that this page can't read is backed up before it is replaced.

use replicarium_course::Submission;

use crate::browser::{dom, embedding, persistence};
use crate::course::progress::Progress;

/// The prefix that identifies progress of any version in a frame's name.
const HELD_PREFIX: &str = "progress = ";
/// Starts the line with the random ID that `static/workshop/student.js` adds to such progress.
const DRAFTS_PREFIX: &str = "# drafts: ";

/// The progress of one course in the browser's storage, or in the frame if an embedding page holds it.
#[derive(Clone, Default)]
pub(crate) struct ProgressStore {
    /// The key in local storage. A draft has none, and is not stored.
    key: Option<String>,
    /// The last text known to be readable, which needs no second check.
    checked: Option<String>,
    /// The texts that could not be read in full, oldest first.
    unreadable: Vec<String>,
    /// Whether the stored text is unreadable and has no backup, so that nothing may replace it.
    is_blocked: bool,
}

impl ProgressStore {
    /// Opens the store, and returns as much of its progress as can be read.
    pub(crate) fn open(key: Option<String>) -> (Self, Progress) {
        let mut store = Self { key, ..Self::default() };
        store.unreadable = (0..).map_while(|number| storage()?.get_item(&store.backup_key(number)?).ok()?).collect();
        store.back_up_unreadable();
        let progress = store.text().and_then(|text| Progress::read(&text).ok()).unwrap_or_default();
        (store, progress)
    }

    /// Stores the progress and reports it to an embedding page, unless that would destroy unreadable text.
    pub(crate) fn save(&mut self, progress: &Progress) {
        // Another tab, perhaps of a newer version, may have written since the store was opened.
        self.back_up_unreadable();
        if !self.is_blocked {
            self.write(progress);
        }
    }

    /// The texts that could not be read in full, oldest first.
    pub(crate) fn unreadable(&self) -> &[String] {
        &self.unreadable
    }

    /// Whether new progress is not being stored, because the unreadable text could not be backed up.
    pub(crate) fn is_blocked(&self) -> bool {
        self.is_blocked
    }

    /// Deletes the unreadable texts, and stores this progress in their place.
    pub(crate) fn delete_unreadable(&mut self, progress: &Progress) {
        for number in 0..self.unreadable.len() {
            if let (Some(storage), Some(key)) = (storage(), self.backup_key(number)) {
                storage.remove_item(&key).ok();
            }
        }
        self.unreadable.clear();
        self.is_blocked = false;
        self.write(progress);
    }

    fn text(&self) -> Option<String> {
        let key = self.key.as_ref()?;
        embedding::held(HELD_PREFIX).or_else(|| storage()?.get_item(key).ok()?)
    }

    fn write(&mut self, progress: &Progress) {
        let Some(key) = &self.key else { return };
        let mut text = progress.text();
        if let Some(held) = embedding::held(HELD_PREFIX) {
            text = with_drafts_id(text, &held);
            embedding::hold(&text);
        } else if let Some(storage) = storage() {
            storage.set_item(key, &text).ok();
            if progress.has_work() {
                persistence::request();
            }
        }
        embedding::emit("replicarium-progress", &text);
        self.checked = Some(text);
    }

    fn back_up_unreadable(&mut self) {
        self.is_blocked = false;
        let Some(text) = self.text().filter(|text| self.checked.as_ref() != Some(text)) else { return };
        if is_fully_readable(&text) {
            self.checked = Some(text);
            return;
        }
        self.is_blocked = self.back_up(&text).is_none();
        if !self.unreadable.contains(&text) {
            self.unreadable.push(text);
        }
    }

    /// Copies a text to the first free backup key, unless a backup has it already.
    fn back_up(&self, text: &str) -> Option<()> {
        let storage = storage()?;
        let mut number = 0;
        loop {
            let key = self.backup_key(number)?;
            match storage.get_item(&key).ok()? {
                None => return storage.set_item(&key, text).ok(),
                Some(backup) if backup == text => return Some(()),
                Some(_) => number += 1,
            }
        }
    }

    /// Progress that an embedding page holds has no backups: the next user of this browser must not find it.
    fn backup_key(&self, number: usize) -> Option<String> {
        if is_held() {
            return None;
        }
        let key = self.key.as_ref()?;
        Some(format!("unreadable-{number}:{key}"))
    }
}

/// Whether an embedding page, such as a SCORM package, stores the progress instead of the browser.
pub(crate) fn is_held() -> bool {
    embedding::held(HELD_PREFIX).is_some()
}

/// Carries the ID of the student's workshop drafts over from the previous text.
fn with_drafts_id(text: String, previous: &str) -> String {
    match previous.lines().find(|line| line.starts_with(DRAFTS_PREFIX)) {
        Some(line) => text.replacen('\n', &format!("\n{line}\n"), 1),
        None => text,
    }
}

/// Whether reading a text and storing it again loses neither an exercise nor an attempt.
fn is_fully_readable(text: &str) -> bool {
    Progress::read_all(text).is_ok_and(|progress| {
        progress.kept.values().all(|kept| {
            kept.has_known_step()
                && (kept.attempt.is_empty() || Submission::read("attempt.toml", &kept.attempt).is_ok())
        })
    })
}

fn storage() -> Option<web_sys::Storage> {
    dom::window()?.local_storage().ok().flatten()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_with_any_part_that_would_be_lost_is_unreadable() {
        let with = |fields: &str| format!("progress = 1\n[exercise.a]\nseed = 1\n{fields}");
        assert!(is_fully_readable(&with("step = \"work\"")));
        for text in [with("step = \"review\""), with("step = \"work\"\nattempt = \"?\""), "progress = 2".to_owned()] {
            assert!(!is_fully_readable(&text), "{text}");
        }
    }
}
