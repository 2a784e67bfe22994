//! Keeps free play in its tab, so that a reload continues the run, the guide, *Undo* and *Redo*.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use replicarium_engine::sim::Content;
use replicarium_engine::text::counted;
use replicarium_engine::world::Command;
use replicarium_session::Session;
use replicarium_table::opening::finish;
use replicarium_table::origin::{is_untouched, website_guide};
use replicarium_table::website::WebsiteGuide;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::guide::sample::is_sample_text;
use super::guide::{Guide, Topic};
use super::undo::UndoStep;
use super::{FreePlay, Progress};
use crate::source::{self, Source};
use crate::undo::{RedoStack, UndoStack};

/// The run, in the format of saved runs.
const RUN: &str = "";
/// The number of the guide's step, or 0, and the number of commands before it.
const GUIDE: &str = "-guide";
/// This is added to the number of a step, for each guide before its own.
const GUIDE_OFFSET: usize = 10;
/// [`UNDO_VERSION`], the progress and the undo stack, in postcard.
const UNDO: &str = "-undo";
/// [`UNDO_VERSION`] and the redo stack, in postcard.
const REDO: &str = "-redo";
/// Present while the run is newer than what is stored.
pub(super) const OUTDATED: &str = "-outdated";
/// The tab stores no title.
const UNTITLED: &str = "left open in a tab";
const UNDO_VERSION: u8 = 1;
const RECORD_VERSION: u8 = 1;

/// The texts that a tab keeps for one address, by the endings of their keys.
pub(crate) trait Storage {
    fn get(&self, key: &str) -> Option<String>;
    /// Returns whether there was room. If not, the old text stays.
    fn set(&mut self, key: &str, text: &str) -> bool;
    fn remove(&mut self, key: &str);
}

/// What a reload would bring back.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Saved {
    #[default]
    Everything,
    /// Everything, but the next visit could not offer the visitor's files.
    OnlyInTab,
    WithoutUndo,
    EarlierRun,
}

impl Saved {
    pub(crate) fn warning(self) -> Option<&'static str> {
        match self {
            Self::Everything => None,
            Self::OnlyInTab => Some("Your files could not be saved for your next visit. Closing this tab loses them."),
            Self::WithoutUndo => {
                Some("Undo and Redo are not saved: the browser has no room. A reload keeps only this run.")
            }
            Self::EarlierRun => {
                Some("Not saved: the browser's storage is full or turned off. A reload loses your latest actions.")
            }
        }
    }
}

/// The stored texts. The database has them in one piece, so the fields are part of a format.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Record {
    /// None for a run that the page opens with anyway.
    run: Option<String>,
    guide: Option<String>,
    undo: Option<String>,
    redo: Option<String>,
    #[serde(skip)]
    pub(super) is_outdated: bool,
    /// For each of the visitor's writes in this run, a checksum of that write and all before it.
    #[serde(skip)]
    pub(super) own_writes: Vec<u32>,
    /// What the offer calls it.
    #[serde(skip)]
    pub(super) title: String,
}

impl Record {
    pub(crate) fn read(storage: &dyn Storage) -> Self {
        Self {
            run: storage.get(RUN),
            guide: storage.get(GUIDE),
            undo: storage.get(UNDO),
            redo: storage.get(REDO),
            own_writes: Vec::new(),
            title: UNTITLED.to_owned(),
            is_outdated: storage.get(OUTDATED).is_some(),
        }
    }

    /// Stores as much as there is room for. What is stored always belongs together.
    pub(super) fn write(&self, storage: &mut dyn Storage) -> Saved {
        // Marking it first reserves the room for the mark.
        storage.set(OUTDATED, "1");
        let old_undo = storage.get(UNDO);
        let old_redo = storage.get(REDO);
        storage.remove(UNDO);
        storage.remove(REDO);
        if !put(storage, RUN, self.run.as_deref()) {
            put(storage, UNDO, old_undo.as_deref());
            put(storage, REDO, old_redo.as_deref());
            return Saved::EarlierRun;
        }
        put(storage, GUIDE, self.guide.as_deref());
        let has_undo = put(storage, UNDO, self.undo.as_deref()) && put(storage, REDO, self.redo.as_deref());
        storage.remove(OUTDATED);
        if has_undo { Saved::Everything } else { Saved::WithoutUndo }
    }

    pub(super) fn is_touched(&self) -> bool {
        self.run.is_some()
    }

    pub(super) fn follows_undo(&self) -> bool {
        self.redo.is_some()
    }

    /// The record with only those steps that can't bring back another cluster's files.
    pub(super) fn without_other_runs(&self) -> Self {
        let undo = self.undo_steps().and_then(|(progress, mut steps)| {
            steps.keep_newest(UndoStep::is_prefix);
            encode(&(progress, steps))
        });
        Self { undo, redo: None, ..self.clone() }
    }

    pub(super) fn to_bytes(&self) -> Option<Vec<u8>> {
        postcard::to_vec(&(RECORD_VERSION, self)).ok()
    }

    pub(super) fn from_bytes(bytes: &[u8]) -> Option<Self> {
        postcard::from_bytes(bytes.strip_prefix(&[RECORD_VERSION])?).ok()
    }

    pub(crate) fn run(&self) -> Option<Arc<[u8]>> {
        let text = self.run.as_ref()?;
        // The reader reports a damaged run.
        Some(BASE64_STANDARD.decode(text).unwrap_or_else(|_| text.clone().into_bytes()).into())
    }

    /// The fragment of the page on which its run began. None if that can't be opened.
    pub(super) fn page(&self) -> Option<&'static str> {
        let session = finish(Source::Saved(self.run()?).opening().ok()?).ok()?;
        Some(website_guide(&session).map_or("", WebsiteGuide::route))
    }

    /// What the reload has lost.
    pub(crate) fn notice(&self) -> Option<&'static str> {
        if self.is_outdated {
            return Some("The browser could not save your latest actions. This is the run as it was last saved.");
        }
        if self.undo.is_some() && self.undo_steps().is_none() {
            return Some("The saved steps of Undo can't be read.");
        }
        (self.redo.is_some() && self.redo_steps().is_none()).then_some("The saved steps of Redo can't be read.")
    }

    fn guide(&self) -> Option<Guide> {
        let (number, since) = self.guide.as_ref()?.split_once(' ')?;
        let mut topics = Topic::GUIDES.into_iter().flatten().copied();
        let topic = topics.find(|topic| Some(stored_number(*topic)) == number.parse().ok());
        Some(Guide::at(topic.unwrap_or(Topic::Off), since.parse().ok()?))
    }

    fn undo_steps(&self) -> Option<(Progress, UndoStack<UndoStep>)> {
        decode(self.undo.as_ref()?)
    }

    fn redo_steps(&self) -> Option<RedoStack<UndoStep>> {
        decode(self.redo.as_ref()?)
    }
}

fn stored_number(topic: Topic) -> usize {
    let earlier_guides = Topic::GUIDES.iter().take_while(|steps| !steps.contains(&topic)).count();
    topic.number().map_or(0, |number| GUIDE_OFFSET * earlier_guides + number)
}

fn encode(steps: &impl Serialize) -> Option<String> {
    Some(BASE64_STANDARD.encode(postcard::to_vec(&(UNDO_VERSION, steps)).ok()?))
}

fn decode<T: DeserializeOwned>(text: &str) -> Option<T> {
    let bytes = BASE64_STANDARD.decode(text).ok()?;
    postcard::from_bytes(bytes.strip_prefix(&[UNDO_VERSION])?).ok()
}

fn put(storage: &mut dyn Storage, key: &str, text: Option<&str>) -> bool {
    let Some(text) = text else {
        storage.remove(key);
        return true;
    };
    storage.set(key, text)
}

/// Removes a run that can't be opened, with all that belongs to it. Returns its text.
pub(super) fn take_run(storage: &mut dyn Storage) -> Option<String> {
    let run = storage.get(RUN)?;
    Record::default().write(storage);
    Some(run)
}

impl FreePlay {
    /// Continues where a record left off. `guide` applies if the record has none.
    pub(crate) fn resume(session: Session, record: &Record, guide: Guide) -> Self {
        let mut resumed = match record.undo_steps().filter(|_| record.run.is_some()) {
            Some((progress, undo)) => {
                Self { redo: record.redo_steps().unwrap_or_default(), ..Self::with(session, progress, undo) }
            }
            None => Self::new(session, record.guide().unwrap_or(guide)),
        };
        // The reload may have interrupted a write to the database.
        resumed.needs_save |= record.is_outdated || record.run.is_some();
        resumed
    }

    fn own_writes(&self) -> Vec<u32> {
        let mut checksums = Vec::new();
        for timed in self.session.commands() {
            if let Command::Write { file, content, .. } = &timed.command
                && !is_sample_text(content)
            {
                let earlier = checksums.last().copied().unwrap_or(0_u32);
                let text = format!("{earlier} {} {}", content.checksum(), file.as_str());
                checksums.push(Content::new(text.as_bytes()).checksum());
            }
        }
        checksums
    }

    /// What to store, if that has changed since the last call.
    pub(crate) fn take_record(&mut self, is_link: bool) -> Option<Record> {
        if !std::mem::take(&mut self.needs_save) {
            return None;
        }
        let Guide { topic, since, .. } = self.progress.guide;
        let mut record = Record { guide: Some(format!("{} {since}", stored_number(topic))), ..Record::default() };
        if !is_untouched(&self.session) || self.can_undo() || self.can_redo() || self.progress.rescue.is_some() {
            record.run = Some(BASE64_STANDARD.encode(source::saved(&self.session)));
            record.undo = encode(&(&self.progress, &self.undo));
            record.redo = encode(&self.redo).filter(|_| self.can_redo());
            // Until the visitor acts, a link has only its author's files.
            if self.can_undo() || !is_link {
                record.own_writes = self.own_writes();
            }
            let writes = counted(record.own_writes.len() as u64, "write");
            record.title = format!("{}; {writes}", replicarium_table::summary(&self.session));
        }
        Some(record)
    }
}
