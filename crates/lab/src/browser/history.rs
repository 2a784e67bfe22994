//! Maps the browser's back and forward buttons to runs: each history entry names a saved run and one of its branches.

use js_sys::Array;
use replicarium_session::BranchId;
use wasm_bindgen::{JsCast as _, JsValue};
use web_sys::History;

use crate::browser::dom;

/// What a history entry shows. `static/route.js` knows that its state is an array.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Visit {
    pub(crate) run_id: String,
    pub(crate) branch: BranchId,
    /// The fragment that reproduces an untouched run, which is not saved. It is empty for the first scenario.
    pub(crate) fragment: Option<String>,
}

/// How a visit gets into the history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum HistoryChange {
    /// Adds an entry, whose address lacks the previous run's link.
    Push,
    /// Takes the current entry.
    Replace,
    /// Takes the current entry, and removes the link of a run that was not opened from its address.
    ClearLink,
}

fn history() -> Option<History> {
    dom::window()?.history().ok()
}

pub(crate) fn record(visit: &Visit, change: HistoryChange) {
    let Some(history) = history() else { return };
    let state = Array::of3(&visit.run_id.as_str().into(), &visit.branch.0.into(), &visit.fragment.as_deref().into());
    let address = dom::page_address();
    let result = match change {
        HistoryChange::Push => history.push_state_with_url(&state, "", Some(&address)),
        HistoryChange::Replace => history.replace_state(&state, ""),
        HistoryChange::ClearLink => history.replace_state_with_url(&state, "", Some(&address)),
    };
    result.ok();
}

/// Lets the current entry's address decide what it shows.
pub(crate) fn forget_visit() {
    if let Some(history) = history() {
        history.replace_state(&JsValue::NULL, "").ok();
    }
}

/// Changes the address within the current entry, without an event.
pub(crate) fn replace_fragment(fragment: &str) {
    if let Some(history) = history() {
        history.replace_state_with_url(&history.state().unwrap_or(JsValue::NULL), "", Some(fragment)).ok();
    }
}

/// Goes to a fragment. The page follows on the `hashchange` event.
pub(crate) fn navigate(fragment: &str) {
    if let Some(window) = dom::window() {
        window.location().set_hash(fragment).ok();
    }
}

/// The current entry's visit, unless the lab hasn't shown that entry yet.
pub(crate) fn present() -> Option<Visit> {
    let state: Array = history()?.state().ok()?.dyn_into().ok()?;
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "the page has stored a `u32` there")]
    let branch = BranchId(state.get(1).as_f64()? as u32);
    Some(Visit { run_id: state.get(0).as_string()?, branch, fragment: state.get(2).as_string() })
}
