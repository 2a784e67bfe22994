//! Carries a run from the simple view to the lab in the same tab, with the big files that a link leaves out.

use base64::prelude::{BASE64_STANDARD, Engine as _};

const KEY: &str = "replicarium-handover";
/// Here the lab keeps its address's fragment, a line break, and the ID of the run that the user has changed in this tab.
pub const LAB_RUN_KEY: &str = "replicarium-run";

fn storage() -> Option<web_sys::Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}

/// Stores saved runs for the page that opens this link next; returns whether the browser had room.
#[must_use]
pub fn put(link: &str, runs: &[u8]) -> bool {
    storage().is_some_and(|storage| storage.set_item(KEY, &format!("{link}\n{}", BASE64_STANDARD.encode(runs))).is_ok())
}

/// The saved runs that were stored for this link.
#[must_use]
pub fn get(link: &str) -> Option<Vec<u8>> {
    let stored = storage()?.get_item(KEY).ok()??;
    let (_, runs) = stored.split_once('\n').filter(|(stored_for, _)| *stored_for == link)?;
    BASE64_STANDARD.decode(runs).ok()
}

/// Call it once the lab can save the runs itself. Until then, a reload needs them.
pub fn clear() {
    if let Some(storage) = storage() {
        storage.remove_item(KEY).ok();
    }
}

/// The fragment under which the lab continues this tab's run, if it has one.
#[must_use]
pub fn fragment_of_lab_run() -> Option<String> {
    let kept = storage()?.get_item(LAB_RUN_KEY).ok()??;
    Some(kept.split_once('\n')?.0.to_owned())
}
