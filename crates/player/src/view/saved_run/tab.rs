//! The tab's storage, in which free play survives a reload.

use crate::free_play::saved::Storage;

/// `static/placeholder/placeholder.js` knows this key too.
const KEY: &str = "replicarium-free-play";

fn storage() -> Option<web_sys::Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}

/// The keys of one address. A shared link has a run of its own.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct TabStorage {
    prefix: String,
}

impl TabStorage {
    pub(super) fn for_address() -> Self {
        let fragment = web_sys::window().and_then(|window| window.location().hash().ok());
        Self::at(&fragment.unwrap_or_default())
    }

    pub(super) fn at(fragment: &str) -> Self {
        Self { prefix: format!("{KEY}{fragment}") }
    }
}

impl Storage for TabStorage {
    fn get(&self, key: &str) -> Option<String> {
        storage()?.get_item(&format!("{}{key}", self.prefix)).ok()?
    }

    fn set(&mut self, key: &str, text: &str) -> bool {
        storage().is_some_and(|storage| storage.set_item(&format!("{}{key}", self.prefix), text).is_ok())
    }

    fn remove(&mut self, key: &str) {
        if let Some(storage) = storage() {
            storage.remove_item(&format!("{}{key}", self.prefix)).ok();
        }
    }
}

pub(crate) fn save_speed(index: usize) -> Option<()> {
    storage()?.set_item(&format!("{KEY}-speed"), &index.to_string()).ok()
}

pub(crate) fn load_speed() -> Option<usize> {
    storage()?.get_item(&format!("{KEY}-speed")).ok()??.parse().ok()
}

pub(super) fn keep_unreadable(text: &str) -> Option<()> {
    storage()?.set_item(&format!("{KEY}-unreadable"), text).ok()
}
