//! Whether single characters are shortcuts. Speech input would type them by accident, so they can be turned off.

use std::cell::Cell;

use crate::browser::dom;

const KEY: &str = "replicarium-character-shortcuts";

thread_local! {
    /// The choice also holds where the browser stores nothing.
    static ARE_ON: Cell<bool> = Cell::new(stored().as_deref() != Some("off"));
}

fn storage() -> Option<web_sys::Storage> {
    dom::window()?.local_storage().ok()?
}

fn stored() -> Option<String> {
    storage()?.get_item(KEY).ok()?
}

pub(crate) fn are_on() -> bool {
    ARE_ON.get()
}

pub(crate) fn turn(on: bool) {
    ARE_ON.set(on);
    if let Some(storage) = storage() {
        storage.set_item(KEY, if on { "on" } else { "off" }).ok();
    }
}
