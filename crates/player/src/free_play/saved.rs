//! Keeps free play in its tab, so that a reload continues the run, the guide and *Undo*.

use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use replicarium_session::Session;

use super::guide::{Guide, Topic};
use super::undo::UndoStep;
use super::{FreePlay, Progress};
use crate::board::origin::is_untouched;
use crate::source;
use crate::undo::UndoStack;

/// The run, in the format of saved runs.
const RUN: &str = "";
/// The number of the guide's step, or 0, and the number of commands before it.
const GUIDE: &str = "-guide";
/// [`UNDO_VERSION`], the progress and the undo stack, in postcard.
const UNDO: &str = "-undo";
/// Present while the run is newer than what is stored.
const OUTDATED: &str = "-outdated";
const UNDO_VERSION: u8 = 1;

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
    WithoutUndo,
    EarlierRun,
}

impl Saved {
    pub(crate) fn warning(self) -> Option<&'static str> {
        match self {
            Self::Everything => None,
            Self::WithoutUndo => {
                Some("Undo is not saved: the browser has no room for it. A reload keeps only this run.")
            }
            Self::EarlierRun => {
                Some("Not saved: the browser has no room for this run. A reload loses your latest actions.")
            }
        }
    }
}

/// The stored texts.
#[derive(Clone, Debug, Default)]
pub(crate) struct Record {
    /// None for a run that the page opens with anyway.
    run: Option<String>,
    guide: Option<String>,
    undo: Option<String>,
    is_outdated: bool,
}

impl Record {
    pub(crate) fn read(storage: &dyn Storage) -> Self {
        Self {
            run: storage.get(RUN),
            guide: storage.get(GUIDE),
            undo: storage.get(UNDO),
            is_outdated: storage.get(OUTDATED).is_some(),
        }
    }

    /// Stores as much as there is room for. What is stored always belongs together.
    pub(crate) fn write(&self, storage: &mut dyn Storage) -> Saved {
        // Marking it first reserves the room for the mark.
        storage.set(OUTDATED, "1");
        let old_undo = storage.get(UNDO);
        storage.remove(UNDO);
        if !put(storage, RUN, self.run.as_deref()) {
            put(storage, UNDO, old_undo.as_deref());
            return Saved::EarlierRun;
        }
        put(storage, GUIDE, self.guide.as_deref());
        let has_undo = put(storage, UNDO, self.undo.as_deref());
        storage.remove(OUTDATED);
        if has_undo { Saved::Everything } else { Saved::WithoutUndo }
    }

    pub(crate) fn run(&self) -> Option<Arc<[u8]>> {
        let text = self.run.as_ref()?;
        // The reader reports a damaged run.
        Some(BASE64_STANDARD.decode(text).unwrap_or_else(|_| text.clone().into_bytes()).into())
    }

    /// What the reload has lost.
    pub(crate) fn notice(&self) -> Option<&'static str> {
        if self.is_outdated {
            return Some("The browser had no room for your latest actions. This is the run as it was last saved.");
        }
        (self.undo.is_some() && self.undo_steps().is_none()).then_some("The saved steps of Undo can't be read.")
    }

    fn guide(&self) -> Option<Guide> {
        let (number, since) = self.guide.as_ref()?.split_once(' ')?;
        let topic = Topic::STEPS.into_iter().find(|topic| topic.number() == number.parse().ok());
        Some(Guide::at(topic.unwrap_or(Topic::Off), since.parse().ok()?))
    }

    fn undo_steps(&self) -> Option<(Progress, UndoStack<UndoStep>)> {
        let bytes = BASE64_STANDARD.decode(self.undo.as_ref()?).ok()?;
        postcard::from_bytes(bytes.strip_prefix(&[UNDO_VERSION])?).ok()
    }
}

fn put(storage: &mut dyn Storage, key: &str, text: Option<&str>) -> bool {
    let Some(text) = text else {
        storage.remove(key);
        return true;
    };
    storage.set(key, text)
}

/// Removes a run that can't be opened, with all that belongs to it. Returns its text.
pub(crate) fn take_run(storage: &mut dyn Storage) -> Option<String> {
    let run = storage.get(RUN)?;
    Record::default().write(storage);
    Some(run)
}

impl FreePlay {
    /// Continues where a record left off. `guide` applies if the record has none.
    pub(crate) fn resume(session: Session, record: &Record, guide: Guide) -> Self {
        let mut resumed = match record.undo_steps().filter(|_| record.run.is_some()) {
            Some((progress, undo)) => Self::with(session, progress, undo),
            None => Self::new(session, record.guide().unwrap_or(guide)),
        };
        resumed.needs_save |= record.is_outdated;
        resumed
    }

    /// What to store, if that has changed since the last call.
    pub(crate) fn take_record(&mut self) -> Option<Record> {
        if !std::mem::take(&mut self.needs_save) {
            return None;
        }
        let Guide { topic, since, .. } = self.progress.guide;
        let mut record =
            Record { guide: Some(format!("{} {since}", topic.number().unwrap_or(0))), ..Record::default() };
        if !is_untouched(&self.session) || self.can_undo() || self.progress.rescue.is_some() {
            let undo = postcard::to_allocvec(&(UNDO_VERSION, &self.progress, &self.undo));
            record.run = Some(BASE64_STANDARD.encode(source::saved(&self.session)));
            record.undo = undo.ok().map(|bytes| BASE64_STANDARD.encode(bytes));
        }
        Some(record)
    }
}
