//! The front page's use of the browser's database.

use std::cell::RefCell;
use std::rc::Rc;

use super::tab::TabStorage;
use crate::free_play::saver::{Database, Saver};
use crate::player::effect::StoryRun;
use crate::view::run_store::{Entry, RunStore, new_id};

/// A key of the local storage that changes with the database. That sends the other tabs a `storage` event.
const CHANGED: &str = "replicarium-free-play-changed";
const STORE: RunStore = RunStore::FREE_PLAY;
/// Free play has one branch. A record whose last write was undone is stored with this number instead.
const UNDONE: u32 = 0;

/// The state of one address, which its unfinished saves share.
pub(super) struct Shared {
    pub(super) saver: Saver,
    pub(super) tab: TabStorage,
    /// The story that was saved last.
    pub(super) story: RefCell<Option<Entry>>,
}

impl PartialEq for Shared {
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

fn local_storage() -> Option<web_sys::Storage> {
    web_sys::window()?.local_storage().ok()?
}

pub(super) fn has_been_used() -> bool {
    local_storage().and_then(|storage| storage.get_item(CHANGED).ok()?).is_some()
}

fn announce_change() -> Option<()> {
    local_storage()?.set_item(CHANGED, &new_id()).ok()
}

fn entry(id: String, title: String) -> Entry {
    Entry { id, title, branches: 1, at_ms: js_sys::Date::now(), is_unreadable: false }
}

pub(super) struct Records;

impl Database for Records {
    fn new_id(&self) -> String {
        new_id()
    }

    async fn put(&self, id: &str, title: String, bytes: &[u8]) -> bool {
        // Without the key, no later visit would look for the record.
        let is_marked = has_been_used() || announce_change().is_some();
        is_marked && STORE.put(&entry(id.to_owned(), title), Some(bytes)).await.is_ok()
    }

    async fn load(&self, id: &str) -> Option<Vec<u8>> {
        STORE.load(id).await.ok()?
    }

    async fn forget(&self, id: &str) {
        // A record that can't be deleted is offered again.
        STORE.forget(id).await.ok();
        announce_change();
    }

    async fn mark_undone(&self, id: &str) {
        let entries = STORE.list().await.unwrap_or_default();
        if let Some(entry) = entries.into_iter().find(|entry| entry.id == id) {
            // Without the mark, it only counts like any other record.
            STORE.put(&Entry { branches: UNDONE, ..entry }, None).await.ok();
        }
    }
}

pub(super) fn is_undone(entry: &Entry) -> bool {
    entry.branches == UNDONE && !entry.is_unreadable
}

/// The records of other visits, newest first, and then the undone ones.
pub(super) async fn others(shared: &Shared) -> Vec<Entry> {
    let mut entries = STORE.list().await.unwrap_or_default();
    entries.retain(|entry| !shared.saver.owns(&entry.id));
    entries.sort_by_key(is_undone);
    entries
}

pub(super) async fn flush(shared: Rc<Shared>) {
    shared.saver.flush(&mut shared.tab.clone(), &Records).await;
}

pub(super) async fn restore(shared: Rc<Shared>) {
    shared.saver.restore(&mut shared.tab.clone(), &Records).await;
}

/// Another tab may have continued or discarded the record of this one, which is still open.
pub(super) async fn save_if_deleted(shared: Rc<Shared>) {
    let Ok(entries) = STORE.list().await else { return };
    let saver = &shared.saver;
    if saver.needs_database() && !saver.is_busy() && !entries.iter().any(|entry| saver.owns(&entry.id)) {
        saver.repeat();
        flush(shared).await;
    }
}

/// Returns whether it is saved.
pub(super) async fn save_story(shared: Rc<Shared>, story: StoryRun) -> bool {
    let entries = RunStore::LAB.list().await.unwrap_or_default();
    let is_continued_in_lab = |last: &Entry| entries.iter().any(|one| one.id == last.id && one.at_ms > last.at_ms);
    let replaced = shared.story.take().filter(|last| !story.is_new && !is_continued_in_lab(last));
    let entry = entry(replaced.map_or_else(new_id, |last| last.id), story.title);
    shared.story.replace(Some(entry.clone()));
    RunStore::LAB.put(&entry, Some(&story.bytes)).await.is_ok()
}
