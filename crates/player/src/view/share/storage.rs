//! Keeps a draft for each demo in the browser, where the front page and the lab both find it.

use std::cell::RefCell;
use std::collections::BTreeMap;

use gloo::events::EventListener;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use web_sys::Storage;
use yew::Callback;

use crate::demo::captions::TimedCaption;
use crate::demo::fingerprint::Fingerprints;
use crate::demo::identity::Identity;
use crate::demo::library::{KEY_PREFIX, Library, Others, Stored, identity_of_key};

const UNSAVED_WARNING: &str =
    "This browser can't store your steps, so a reload would lose them. Save the file under Share.";
const UNREADABLE_WARNING: &str =
    "The steps that this browser stored for this scenario are damaged or from a later version.";

thread_local! {
    /// The texts that the browser refused to store, by their keys.
    static UNSAVED: RefCell<BTreeMap<String, String>> = RefCell::default();
}

pub(super) struct Loaded {
    pub(super) own: Stored,
    pub(super) others: Others,
    pub(super) warning: Option<&'static str>,
}

fn storage() -> Option<Storage> {
    web_sys::window()?.local_storage().ok().flatten()
}

fn library() -> Library {
    let mut library = Library::default();
    if let Some(storage) = storage() {
        let keys = (0..storage.length().unwrap_or(0)).filter_map(|index| storage.key(index).ok()?);
        let entry = |key: String| storage.get_item(&key).ok()?.map(|text| (key, text));
        library.0.extend(keys.filter(|key| key.starts_with(KEY_PREFIX)).filter_map(entry));
    }
    UNSAVED.with_borrow(|unsaved| library.0.extend(unsaved.clone()));
    library
}

/// Whether the visitor has begun a demo in this browser.
pub(in crate::view) fn has_draft() -> bool {
    !library().0.is_empty()
}

/// The captions of a run after the edits that the browser has stored; none if there are no edits.
#[must_use]
pub fn edited_captions(session: &Session) -> Option<Vec<TimedCaption>> {
    let (own, _) = library().find(session, &Identity::from_scenario(session.scenario()));
    let run = Fingerprints::from_session(session);
    own.filter(|own| own.draft.shared_steps(&run).is_some()).map(|own| own.draft.timed_captions(&run))
}

/// Keeps the captions of what an undo has just taken back, so that the demo shows that undo.
pub fn keep_undone(before: &Session, after: &Session) {
    let (own, _) = library().find(before, &Identity::from_scenario(before.scenario()));
    if let Some(mut own) = own
        && own.draft.keep_undone(before, after)
    {
        // The next dialog shows any warning.
        save(before.scenario(), &mut own);
    }
}

/// Keeps a run's captions in the list of its rerun, such as the run with a fix.
pub fn carry_captions(original: &Session, rerun: &Session) {
    let (own, _) = library().find(original, &Identity::from_scenario(original.scenario()));
    if let Some(mut own) = own
        && own.draft.carry(original, rerun)
    {
        // A fix may change the scenario's text. The next dialog shows any warning.
        save(rerun.scenario(), &mut own);
    }
}

pub(super) fn load(session: &Session) -> Loaded {
    let identity = Identity::from_scenario(session.scenario());
    let (own, others) = library().open(session, &identity);
    let is_unsaved = UNSAVED.with_borrow(|unsaved| unsaved.contains_key(&own.key));
    let is_unreadable =
        own.text.is_none() && others.unreadable.iter().any(|(key, _)| identity.has_any(identity_of_key(key).ids()));
    let warning = is_unsaved.then_some(UNSAVED_WARNING).or(is_unreadable.then_some(UNREADABLE_WARNING));
    Loaded { own, others, warning }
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
pub(super) fn save(scenario: &Scenario, stored: &mut Stored) -> Option<&'static str> {
    let text = library().prepare_save(stored, &Identity::from_scenario(scenario));
    if storage().is_some_and(|storage| storage.set_item(&stored.key, &text).is_ok()) {
        UNSAVED.with_borrow_mut(|unsaved| unsaved.remove(&stored.key));
        crate::view::run_store::request_persistence();
        return None;
    }
    UNSAVED.with_borrow_mut(|unsaved| unsaved.insert(stored.key.clone(), text));
    Some(UNSAVED_WARNING)
}
