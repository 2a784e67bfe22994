//! The runs that the lab keeps in the browser. Only the user deletes one.

use std::cell::{Cell, RefCell};
use std::sync::atomic::{AtomicU32, Ordering};

pub(crate) use replicarium_player::view::run_store::Entry;
use replicarium_player::view::run_store::{Error, RunStore};

use crate::browser::tab;

pub(crate) const STORE: RunStore = RunStore::LAB;

/// The entry that a tab's runs are saved in. Another tab may have opened the same one.
pub(crate) struct Slot {
    id: RefCell<String>,
    /// An entry from after this time was written by another tab.
    known_at_ms: Cell<f64>,
}

impl Slot {
    pub(crate) fn new(id: String, known_at_ms: f64) -> Self {
        Self { id: RefCell::new(id), known_at_ms: Cell::new(known_at_ms) }
    }

    pub(crate) fn id(&self) -> String {
        self.id.borrow().clone()
    }

    /// Moves to a new entry if another tab has saved other work in this one.
    async fn leave_if_taken(&self, bytes: &[u8]) -> Result<(), Error> {
        let entries = STORE.list().await?;
        let id = self.id();
        let is_newer = entries.iter().any(|entry| entry.id == id && entry.at_ms > self.known_at_ms.get());
        if is_newer && STORE.load(&id).await?.is_some_and(|stored| stored != bytes) && self.id() == id {
            self.id.replace(new_id());
            if tab::run_id() == Some(id) {
                tab::remember(&self.id());
            }
        }
        Ok(())
    }
}

/// Saves a run in place of this tab's previous version of it.
pub(crate) async fn keep(slot: &Slot, title: String, branches: u32, bytes: &[u8]) -> Result<(), Error> {
    slot.leave_if_taken(bytes).await?;
    let at_ms = js_sys::Date::now();
    slot.known_at_ms.set(at_ms);
    tab::remember_saved_at(at_ms);
    STORE.put(&Entry { id: slot.id(), title, branches, at_ms, is_unreadable: false }, Some(bytes)).await
}

/// Keeps bytes that could not be read, and marks them in the list.
pub(crate) async fn keep_unreadable(id: &str, bytes: &[u8]) -> Result<(), Error> {
    if STORE.load(id).await?.unwrap_or_default() == bytes
        && let Some(entry) = STORE.list().await?.into_iter().find(|entry| entry.id == id)
    {
        return STORE.put(&Entry { is_unreadable: true, ..entry }, None).await;
    }
    // The bytes came from the tab's own copy, and the database's version under this ID may still be readable.
    STORE.put(&Entry::unreadable(format!("{id}-unreadable"), js_sys::Date::now()), Some(bytes)).await
}

/// The ID of a new run. Native tests have no clock.
pub(crate) fn new_id() -> String {
    static COUNT: AtomicU32 = AtomicU32::new(0);
    if cfg!(target_arch = "wasm32") {
        replicarium_player::view::run_store::new_id()
    } else {
        COUNT.fetch_add(1, Ordering::Relaxed).to_string()
    }
}
