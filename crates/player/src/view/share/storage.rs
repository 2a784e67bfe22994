//! Keeps a draft for each demo in the browser, where the front page and the lab both find it.

use std::cell::RefCell;
use std::collections::BTreeMap;

use gloo::events::EventListener;
use replicarium_scenario::{Scenario, StoryStep};
use replicarium_session::Session;
use web_sys::Storage;
use yew::Callback;

use crate::demo::draft::Draft;
use crate::demo::fingerprint::{Fingerprints, checksum};

const KEY_PREFIX: &str = "replicarium-demo-";
const UNSAVED_WARNING: &str =
    "This browser can't store your steps, so a reload would lose them. Save the file under Share.";
const UNREADABLE_WARNING: &str =
    "The steps that this browser stored for this scenario are damaged or from a later version.";

thread_local! {
    /// The drafts that the browser refused to store, by their keys.
    static UNSAVED: RefCell<BTreeMap<String, Draft>> = RefCell::default();
}

/// A draft, and its place among those of its scenario.
#[derive(Clone)]
pub(super) struct Stored {
    pub(super) slot: usize,
    pub(super) draft: Draft,
}

pub(super) struct Loaded {
    pub(super) own: Stored,
    /// The demos of the scenario's other runs.
    pub(super) others: Vec<Stored>,
    pub(super) warning: Option<&'static str>,
}

fn storage() -> Option<Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

fn key(scenario: &Scenario, slot: usize) -> String {
    let first = format!("{KEY_PREFIX}{:08x}", checksum(&scenario.source));
    if slot == 0 { first } else { format!("{first}-{slot}") }
}

/// Each slot's draft, or none if it can't be read.
fn slots(scenario: &Scenario) -> Vec<Option<Draft>> {
    let read = |slot| {
        let key = key(scenario, slot);
        if let Some(draft) = UNSAVED.with_borrow(|unsaved| unsaved.get(&key).cloned()) {
            return Some(Some(draft));
        }
        Some(Draft::from_json(&storage()?.get_item(&key).ok()??))
    };
    (0..).map_while(read).collect()
}

fn slot_of(run: &Fingerprints, slots: &[Option<Draft>]) -> Option<usize> {
    let rank =
        |slot: &usize| slots[*slot].as_ref().and_then(|draft| Some((draft.shared_steps(run)?, draft.steps.len())));
    (0..slots.len()).filter(|slot| rank(slot).is_some()).max_by_key(rank)
}

/// The steps of a run after the edits that the browser has stored; none if there are no edits.
#[must_use]
pub fn edited_steps(session: &Session) -> Option<Vec<StoryStep>> {
    let run = Fingerprints::of(session);
    let slots = slots(session.scenario());
    Some(slots[slot_of(&run, &slots)?].as_ref()?.story_steps(&run))
}

pub(super) fn load(session: &Session) -> Loaded {
    let scenario = session.scenario();
    let mut slots = slots(scenario);
    let found = slot_of(&Fingerprints::of(session), &slots);
    let slot = found.unwrap_or(slots.len());
    let is_unsaved = UNSAVED.with_borrow(|unsaved| unsaved.contains_key(&key(scenario, slot)));
    let is_unreadable = found.is_none() && slots.contains(&None);
    let warning = is_unsaved.then_some(UNSAVED_WARNING).or(is_unreadable.then_some(UNREADABLE_WARNING));
    let draft = slots.get_mut(slot).and_then(Option::take).unwrap_or_else(|| Draft::of(scenario));
    let others = slots.into_iter().enumerate().filter_map(|(slot, draft)| Some(Stored { slot, draft: draft? }));
    Loaded {
        own: Stored { slot, draft },
        others: others.filter(|other| !other.draft.steps.is_empty()).collect(),
        warning,
    }
}

/// Reports each change that another tab makes to a draft.
pub(super) fn listen(changed: Callback<()>) -> Option<EventListener> {
    let window = web_sys::window()?;
    Some(EventListener::new(&window, "storage", move |event| {
        let key = js_sys::Reflect::get(event, &"key".into()).ok().and_then(|key| key.as_string());
        if key.is_some_and(|key| key.starts_with(KEY_PREFIX)) {
            changed.emit(());
        }
    }))
}

/// Returns a warning if the draft will not survive a reload.
pub(super) fn save(scenario: &Scenario, slot: usize, draft: &Draft) -> Option<&'static str> {
    let key = key(scenario, slot);
    if storage().is_some_and(|storage| storage.set_item(&key, &draft.to_json()).is_ok()) {
        UNSAVED.with_borrow_mut(|unsaved| unsaved.remove(&key));
        crate::view::run_store::request_persistence();
        return None;
    }
    UNSAVED.with_borrow_mut(|unsaved| unsaved.insert(key, draft.clone()));
    Some(UNSAVED_WARNING)
}
