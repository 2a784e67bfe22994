//! Keeps the draft in the browser, for all tabs, and its history in this tab.

use std::cell::RefCell;
use std::rc::Rc;

use replicarium_course::Manuscript;
use serde::{Deserialize, Serialize};
use web_sys::Storage;

use super::draft::{Draft, OtherType};
use super::history::History;
use super::import::Prefilled;
use crate::browser::dom;

/// In local storage: the draft's name, a newline, and the teacher's file.
const FILE_KEY: &str = "replicarium-draft";
/// In local storage: the rest of the draft, as JSON. A draft may lack it.
const EXTRAS_KEY: &str = "replicarium-draft-extras";
/// In session storage.
const HISTORY_KEY: &str = "replicarium-draft-history";
const EXTRAS_VERSION: u32 = 1;
/// How many steps in each direction survive a reload. The first number that fits is used.
const STORED_STEPS: [usize; 4] = [50, 5, 1, 0];

thread_local! {
    /// It outlives the editor's component, even in a browser that stores nothing.
    static HISTORY: RefCell<Option<History>> = const { RefCell::new(None) };
    /// What local storage held when this tab last read or wrote it.
    static LAST_SEEN: RefCell<Option<StoredDraft>> = const { RefCell::new(None) };
}

/// The values of the two keys in local storage.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct StoredDraft {
    pub(super) file: String,
    pub(super) extras: Option<String>,
}

#[derive(Serialize, Deserialize)]
struct Extras {
    version: u32,
    uploaded_to: String,
    prefilled: Prefilled,
    other_types: Vec<StoredType>,
}

#[derive(Serialize, Deserialize)]
struct StoredType {
    file: String,
    prefilled: Prefilled,
}

#[derive(Default, Serialize, Deserialize)]
struct StoredHistory {
    past: Vec<StoredDraft>,
    future: Vec<StoredDraft>,
}

impl StoredDraft {
    pub(super) fn new(draft: &Draft) -> Self {
        let stored_type =
            |other: &OtherType| StoredType { file: other.manuscript.text(), prefilled: other.prefilled.clone() };
        let extras = Extras {
            version: EXTRAS_VERSION,
            uploaded_to: draft.uploaded_to.clone(),
            prefilled: draft.prefilled.clone(),
            other_types: draft.other_types.iter().map(stored_type).collect(),
        };
        Self {
            file: format!("{}\n{}", draft.name, draft.manuscript.text()),
            extras: serde_json::to_string(&extras).ok(),
        }
    }

    pub(super) fn open(&self) -> Option<Draft> {
        let mut draft = self.open_file()?;
        if let Some(extras) = self.extras.as_ref().and_then(|json| serde_json::from_str::<Extras>(json).ok()) {
            let other_type = |stored: StoredType| {
                let manuscript = Manuscript::read(&draft.name, &stored.file).ok()?;
                Some(OtherType { manuscript, prefilled: stored.prefilled })
            };
            draft.other_types = extras.other_types.into_iter().filter_map(other_type).collect();
            draft.uploaded_to = extras.uploaded_to;
            draft.prefilled = extras.prefilled;
        }
        Some(draft)
    }

    fn open_file(&self) -> Option<Draft> {
        let (name, source) = self.file.split_once('\n')?;
        Some(Draft::new(name, Manuscript::read(name, source).ok()?))
    }

    fn read() -> Option<Self> {
        let storage = local_storage()?;
        Some(Self { file: storage.get_item(FILE_KEY).ok()??, extras: storage.get_item(EXTRAS_KEY).ok()? })
    }

    fn write(&self) -> Option<()> {
        let storage = local_storage()?;
        storage.set_item(FILE_KEY, &self.file).ok()?;
        storage.set_item(EXTRAS_KEY, self.extras.as_ref()?).ok()
    }

    /// What another tab has stored since this one last looked.
    fn unseen() -> Option<Self> {
        Self::read().filter(|stored| LAST_SEEN.with_borrow(|seen| seen.as_ref() != Some(stored)))
    }
}

/// The history as this tab left it; `None` if the teacher has no draft yet.
pub(super) fn load() -> Option<History> {
    HISTORY.with_borrow(Clone::clone).or_else(|| {
        let mut history = History::new(take_foreign_change()?);
        let json = session_storage().and_then(|storage| storage.get_item(HISTORY_KEY).ok()?);
        let stored: StoredHistory = json.and_then(|json| serde_json::from_str(&json).ok()).unwrap_or_default();
        let open = |drafts: &[StoredDraft]| drafts.iter().filter_map(StoredDraft::open).map(Rc::new).collect();
        history.past = open(&stored.past);
        history.future = open(&stored.future);
        HISTORY.set(Some(history.clone()));
        Some(history)
    })
}

/// The draft, if another tab has changed it.
pub(super) fn take_foreign_change() -> Option<Draft> {
    let stored = StoredDraft::unseen()?;
    let draft = stored.open();
    LAST_SEEN.set(Some(stored));
    draft
}

/// The newest version of the draft, for its preview.
pub(super) fn latest() -> Option<Rc<Draft>> {
    let foreign = StoredDraft::unseen().and_then(|stored| stored.open_file()).map(Rc::new);
    foreign.or_else(|| HISTORY.with_borrow(|history| Some(Rc::clone(&history.as_ref()?.current))))
}

/// Returns whether the browser has stored the draft.
pub(super) fn store_draft(draft: &Draft) -> bool {
    let is_stored = StoredDraft::new(draft).write().is_some();
    LAST_SEEN.set(StoredDraft::read());
    is_stored
}

pub(super) fn store_history(history: &History) {
    let lengths = |history: &History| [history.past.len(), history.future.len()];
    let earlier = HISTORY.replace(Some(history.clone()));
    // Most keystrokes only extend the current step.
    if earlier.is_some_and(|earlier| lengths(&earlier) == lengths(history)) {
        return;
    }
    let Some(storage) = session_storage() else { return };
    for steps in STORED_STEPS {
        let nearest = |drafts: &[Rc<Draft>]| {
            drafts[drafts.len().saturating_sub(steps)..].iter().map(|draft| StoredDraft::new(draft)).collect()
        };
        let json =
            serde_json::to_string(&StoredHistory { past: nearest(&history.past), future: nearest(&history.future) });
        if json.is_ok_and(|json| storage.set_item(HISTORY_KEY, &json).is_ok()) {
            return;
        }
    }
}

fn local_storage() -> Option<Storage> {
    dom::window()?.local_storage().ok()?
}

fn session_storage() -> Option<Storage> {
    dom::window()?.session_storage().ok()?
}
