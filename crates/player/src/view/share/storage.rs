//! Keeps a draft for each scenario in the browser, where the front page and the lab both find it.

use std::cell::RefCell;
use std::collections::BTreeMap;

use replicarium_scenario::{Scenario, StoryStep};
use replicarium_session::Session;
use web_sys::Storage;

use crate::demo::draft::Draft;
use crate::demo::fingerprint::{Fingerprints, checksum};

const UNSAVED_WARNING: &str =
    "This browser can't store your steps, so a reload would lose them. Save the file under Share.";
const UNREADABLE_WARNING: &str =
    "The steps that this browser stored for this scenario are damaged or from a later version.";

thread_local! {
    /// The drafts that the browser refused to store, by their keys.
    static UNSAVED: RefCell<BTreeMap<String, Draft>> = RefCell::default();
}

pub(super) struct Loaded {
    pub(super) draft: Draft,
    pub(super) warning: Option<&'static str>,
}

fn storage() -> Option<Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

fn key(scenario: &Scenario) -> String {
    format!("replicarium-demo-{:08x}", checksum(&scenario.source))
}

/// The steps of a run after the edits that the browser has stored; none if there are no edits.
#[must_use]
pub fn edited_steps(session: &Session) -> Option<Vec<StoryStep>> {
    let draft = Draft::from_json(&storage()?.get_item(&key(session.scenario())).ok()??)?;
    Some(draft.story_steps(&Fingerprints::of(session)))
}

pub(super) fn load(scenario: &Scenario) -> Loaded {
    let key = key(scenario);
    if let Some(draft) = UNSAVED.with_borrow(|unsaved| unsaved.get(&key).cloned()) {
        return Loaded { draft, warning: Some(UNSAVED_WARNING) };
    }
    let Some(text) = storage().and_then(|storage| storage.get_item(&key).ok()?) else {
        return Loaded { draft: Draft::of(scenario), warning: None };
    };
    if let Some(draft) = Draft::from_json(&text) {
        return Loaded { draft, warning: None };
    }
    // The next edit overwrites it.
    storage().and_then(|storage| storage.set_item(&format!("{key}-unreadable"), &text).ok());
    Loaded { draft: Draft::of(scenario), warning: Some(UNREADABLE_WARNING) }
}

/// Returns a warning if the draft will not survive a reload.
pub(super) fn save(scenario: &Scenario, draft: &Draft) -> Option<&'static str> {
    let key = key(scenario);
    if storage().is_some_and(|storage| storage.set_item(&key, &draft.to_json()).is_ok()) {
        UNSAVED.with_borrow_mut(|unsaved| unsaved.remove(&key));
        return None;
    }
    UNSAVED.with_borrow_mut(|unsaved| unsaved.insert(key, draft.clone()));
    Some(UNSAVED_WARNING)
}
