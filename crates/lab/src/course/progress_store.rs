//! Where the progress of one course is stored. Other tabs store it there too, so a save first merges what is stored.
//! Text that this page can't read is backed up before it is replaced.

use std::collections::BTreeSet;

use replicarium_course::progress::{DividedText, Learner, Progress, StoredProgress};

use replicarium_player::view::run_store::request_persistence;
use replicarium_player::view::update::{self, Retry};

use crate::browser::{dom, embedding};

/// The prefix that identifies progress of any version in a frame's name.
const HELD_PREFIX: &str = "progress = ";
/// Starts the line with the random ID that `static/workshop/student.js` adds to such progress.
const DRAFTS_PREFIX: &str = "# drafts: ";

/// The progress of one course in the browser's storage, or in the frame if an embedding page holds it.
#[derive(Clone, Default)]
pub(crate) struct ProgressStore {
    /// The key in local storage. A draft has none, and is not stored.
    key: Option<String>,
    /// Whether the embedding page holds the progress. It is decided once, because that page can rename its frame.
    is_held: bool,
    /// The exercises at which the student has worked since the store was opened.
    worked_at: BTreeSet<String>,
    /// The last text that was merged or written, which holds nothing new.
    known: Option<String>,
    /// The texts that could not be read in full, oldest first.
    unreadable: Vec<String>,
    /// Whether the stored text is unreadable and has no backup, so that nothing may replace it.
    is_blocked: bool,
    /// Whether the browser refused the last save.
    has_failed: bool,
}

impl ProgressStore {
    /// Opens the store, and returns as much of its progress as can be read.
    pub(crate) fn open(key: Option<String>) -> (Self, Progress) {
        let mut store = Self { key, is_held: is_held(), ..Self::default() };
        let mut progress = Progress::default();
        // A tab of an earlier release can't read this one's progress, and backs it up before it replaces it.
        for text in store.backups() {
            match read(&text).filter(|stored| stored.is_whole) {
                Some(stored) => merge(&mut progress, stored),
                None => store.unreadable.push(text),
            }
        }
        store.load(&mut progress);
        (store, progress)
    }

    /// Merges what is stored now into the progress. Returns whether the stored text lacks a part of the result.
    pub(crate) fn load(&mut self, progress: &mut Progress) -> bool {
        let Some(text) = self.text().filter(|text| self.known.as_ref() != Some(text)) else { return false };
        let stored = read(&text).unwrap_or_default();
        let is_whole = stored.is_whole;
        let before = stored.progress.clone();
        merge(progress, stored);
        self.is_blocked = !is_whole && self.back_up(&text).is_none();
        if !is_whole && !self.is_blocked && !self.has_failed {
            update::request(Retry::Nothing);
        }
        if !is_whole && !self.unreadable.contains(&text) {
            self.unreadable.push(text.clone());
        }
        self.known = (!self.is_blocked).then_some(text);
        is_whole && before != *progress
    }

    /// Stores the progress and reports it to an embedding page, unless that would destroy unreadable text.
    pub(crate) fn save(&mut self, progress: &mut Progress, learner: &Learner) {
        self.load(progress);
        if !self.is_blocked {
            self.write(progress, learner);
        }
    }

    /// Notes that the student has done more than open this exercise.
    pub(crate) fn note_work(&mut self, id: &str) {
        self.worked_at.insert(id.to_owned());
    }

    /// The only exercises that the embedding page may hear of, or `None` if it may read all of this progress.
    pub(crate) fn disclosed_exercises(&self) -> Option<&BTreeSet<String>> {
        (!self.is_held && embedding::has_untrusted_parent()).then_some(&self.worked_at)
    }

    /// A student's parts of the texts that could not be read in full, oldest first.
    pub(crate) fn unreadable(&self, progress: &Progress, learner: &Learner) -> Vec<String> {
        self.unreadable.iter().filter_map(|text| self.divide(text, progress, learner)).map(|parts| parts.own).collect()
    }

    /// Whether new progress is not being stored, because the unreadable text could not be backed up.
    pub(crate) fn is_blocked(&self) -> bool {
        self.is_blocked
    }

    /// Whether the browser refused the last save.
    pub(crate) fn has_failed(&self) -> bool {
        self.has_failed
    }

    /// Deletes the unreadable parts that a student has downloaded, and stores this progress. The rest stays in the
    /// backups. Returns whether there was room for that, and changes nothing otherwise.
    pub(crate) fn delete_unreadable(
        &mut self,
        downloaded: &[String],
        progress: &mut Progress,
        learner: &Learner,
    ) -> bool {
        self.load(progress);
        let backups = self.backups();
        let blocking = self.text().filter(|_| self.is_blocked);
        let rest_of = |text: &String| match self.divide(text, progress, learner) {
            Some(parts) if downloaded.contains(&parts.own) => parts.rest,
            _ => Some(text.clone()),
        };
        let kept: Vec<String> = backups.iter().chain(&blocking).filter_map(rest_of).collect();
        if blocking.is_some() {
            // The browser has no room for a second copy of it.
            self.set_in_browser(&Progress::default().text());
        }
        if self.replace_backups(&kept).is_none() {
            self.replace_backups(&backups);
            if let Some(text) = &blocking {
                self.set_in_browser(text);
            }
            return false;
        }
        self.unreadable = kept.into_iter().filter(|text| !read(text).is_some_and(|stored| stored.is_whole)).collect();
        self.is_blocked = false;
        self.write(progress, learner);
        true
    }

    /// The text for an embedding page, which keeps the ID of the student's workshop drafts.
    pub(crate) fn with_drafts_id(text: String) -> String {
        let held = embedding::held(HELD_PREFIX).unwrap_or_default();
        match held.lines().find(|line| line.starts_with(DRAFTS_PREFIX)) {
            Some(line) => text.replacen('\n', &format!("\n{line}\n"), 1),
            None => text,
        }
    }

    /// An embedding page holds the progress of one student only.
    fn divide(&self, text: &str, progress: &Progress, learner: &Learner) -> Option<DividedText> {
        if self.is_held {
            return Some(DividedText { own: text.to_owned(), rest: None });
        }
        progress.divide_unreadable(text, learner)
    }

    fn set_in_browser(&self, text: &str) {
        if let (Some(storage), Some(key), false) = (storage(), &self.key, self.is_held) {
            storage.set_item(key, text).ok();
        }
    }

    fn text(&self) -> Option<String> {
        let key = self.key.as_ref()?;
        if self.is_held { embedding::held(HELD_PREFIX) } else { storage()?.get_item(key).ok()? }
    }

    fn write(&mut self, progress: &Progress, learner: &Learner) {
        let Some(key) = &self.key else { return };
        let text = Self::with_drafts_id(progress.text_with_summary(learner));
        if self.is_held {
            embedding::hold(&text);
        } else if dom::window().is_some() {
            self.has_failed = storage().is_none_or(|storage| storage.set_item(key, &text).is_err());
            if progress.has_work() {
                request_persistence();
            }
            if !self.has_failed {
                self.delete_merged_backups(progress);
            }
        }
        let excerpt = self.disclosed_exercises().map(|ids| progress.excerpt(learner, ids).text_with_summary(learner));
        embedding::emit("replicarium-progress", excerpt.as_ref().unwrap_or(&text));
        self.known = Some(text);
    }

    fn backups(&self) -> Vec<String> {
        (0..).map_while(|number| storage()?.get_item(&self.backup_key(number)?).ok()?).collect()
    }

    /// Deletes the backups that add nothing to this progress.
    fn delete_merged_backups(&self, progress: &Progress) {
        let is_merged = |text: &String| {
            read(text).filter(|stored| stored.is_whole).is_some_and(|stored| {
                let mut merged = progress.clone();
                merge(&mut merged, stored);
                merged == *progress
            })
        };
        let mut backups = self.backups();
        let count = backups.len();
        backups.retain(|text| self.unreadable.contains(text) || !is_merged(text));
        if backups.len() < count {
            self.replace_backups(&backups);
        }
    }

    fn replace_backups(&self, texts: &[String]) -> Option<()> {
        for number in 0..self.backups().len() {
            if let (Some(storage), Some(key)) = (storage(), self.backup_key(number)) {
                storage.remove_item(&key).ok();
            }
        }
        texts.iter().try_for_each(|text| self.back_up(text))
    }

    /// Copies a text to the first free backup key, unless a backup has it already.
    fn back_up(&self, text: &str) -> Option<()> {
        let backups = self.backups();
        let key = self.backup_key(backups.len())?;
        if backups.iter().any(|backup| backup == text) { Some(()) } else { storage()?.set_item(&key, text).ok() }
    }

    /// Progress that an embedding page holds has no backups: the next user of this browser must not find it.
    fn backup_key(&self, number: usize) -> Option<String> {
        if self.is_held {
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

fn read(text: &str) -> Option<StoredProgress> {
    StoredProgress::read("progress.toml", text).ok()
}

fn merge(progress: &mut Progress, stored: StoredProgress) {
    if stored.is_version_1 {
        progress.import(stored.progress);
    } else {
        progress.merge(stored.progress);
    }
}

fn storage() -> Option<web_sys::Storage> {
    dom::window()?.local_storage().ok().flatten()
}
