//! Which contents came from the user's disk.
//!
//! The browser keeps their checksums, so they are recognized in any saved run, branch, demo or finding of a search.

use std::cell::RefCell;

use replicarium_engine::sim::Content;

thread_local! {
    /// For a browser that refuses its storage.
    static KEYS_OF_THIS_PAGE: RefCell<Vec<String>> = const { RefCell::new(Vec::new()) };
}

/// Notes that the user has chosen or dropped a file with this content.
pub fn remember(content: &Content) {
    let key = storage_key(content);
    if let Some(storage) = storage() {
        storage.set_item(&key, "").ok();
    }
    KEYS_OF_THIS_PAGE.with_borrow_mut(|keys| keys.push(key));
}

pub(super) fn contains(content: &Content) -> bool {
    let key = storage_key(content);
    KEYS_OF_THIS_PAGE.with_borrow(|keys| keys.contains(&key))
        || storage().is_some_and(|storage| matches!(storage.get_item(&key), Ok(Some(_))))
}

fn storage_key(content: &Content) -> String {
    format!("replicarium-disk-file:{}:{}", content.size_bytes(), content.checksum())
}

fn storage() -> Option<web_sys::Storage> {
    if cfg!(target_arch = "wasm32") { web_sys::window()?.local_storage().ok()? } else { None }
}
