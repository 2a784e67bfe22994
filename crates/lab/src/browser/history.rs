//! Maps the browser's back and forward buttons to branches: each history entry stores a branch ID.

use replicarium_session::BranchId;
use wasm_bindgen::JsValue;

use crate::browser::dom;

/// Adds an entry for a branch, and removes the previous run's link from the address.
pub(crate) fn push(branch: BranchId) {
    if let Some(window) = dom::window()
        && let Ok(history) = window.history()
    {
        history.push_state_with_url(&number(branch), "", Some(&dom::page_address())).ok();
    }
}

/// Sets the current entry's branch.
pub(crate) fn replace(branch: BranchId) {
    if let Some(window) = dom::window()
        && let Ok(history) = window.history()
    {
        history.replace_state(&number(branch), "").ok();
    }
}

/// Sets the current entry's branch, and removes the link of a run that was not opened from the address.
pub(crate) fn clear_link(branch: BranchId) {
    if let Some(window) = dom::window()
        && let Ok(history) = window.history()
    {
        history.replace_state_with_url(&number(branch), "", Some(&dom::page_address())).ok();
    }
}

/// Changes the address within the current entry, without an event.
pub(crate) fn replace_fragment(fragment: &str) {
    if let Some(window) = dom::window()
        && let Ok(history) = window.history()
    {
        history.replace_state_with_url(&history.state().unwrap_or(JsValue::NULL), "", Some(fragment)).ok();
    }
}

/// Goes to a fragment. The page follows on the `hashchange` event.
pub(crate) fn navigate(fragment: &str) {
    if let Some(window) = dom::window() {
        window.location().set_hash(fragment).ok();
    }
}

/// The current entry's branch, if it has one.
pub(crate) fn present() -> Option<BranchId> {
    let state = dom::window()?.history().ok()?.state().ok()?.as_f64()?;
    // This page only stores small integers there.
    #[allow(clippy::cast_possible_truncation, clippy::cast_sign_loss)]
    (state.fract() == 0.0 && (0.0..1e9).contains(&state)).then_some(BranchId(state as u32))
}

fn number(branch: BranchId) -> JsValue {
    JsValue::from_f64(f64::from(branch.0))
}
