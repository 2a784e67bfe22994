//! What a browser stores.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::task::{Context, Poll, Waker};

use replicarium_table::website::WebsiteGuide;

use crate::free_play::saved::Storage;
use crate::free_play::saver::Database;

/// Like `sessionStorage`, it counts keys and texts against its quota.
#[derive(Clone)]
pub(super) struct Tab {
    pub(super) texts: BTreeMap<String, String>,
    pub(super) quota: usize,
    /// Whether its address is that of the website.
    pub(super) guide: Option<WebsiteGuide>,
}

impl Default for Tab {
    fn default() -> Self {
        Self { texts: BTreeMap::new(), quota: 5 << 20, guide: None }
    }
}

impl Storage for Tab {
    fn get(&self, key: &str) -> Option<String> {
        self.texts.get(key).cloned()
    }

    fn set(&mut self, key: &str, text: &str) -> bool {
        let others = self.texts.iter().filter(|(other, _)| *other != key);
        let used: usize = others.map(|(key, text)| key.len() + text.len()).sum();
        let has_room = used + key.len() + text.len() <= self.quota;
        if has_room {
            self.texts.insert(key.to_owned(), text.to_owned());
        }
        has_room
    }

    fn remove(&mut self, key: &str) {
        self.texts.remove(key);
    }
}

/// The database that outlives a tab.
#[derive(Clone, Default)]
pub(super) struct Disk {
    pub(super) records: RefCell<BTreeMap<String, Vec<u8>>>,
    pub(super) undone: RefCell<Vec<String>>,
    pub(super) is_full: Cell<bool>,
    ids: Cell<usize>,
}

#[expect(clippy::unused_async_trait_impl, reason = "like the browser's, each call takes effect when it is awaited")]
impl Database for Disk {
    fn new_id(&self) -> String {
        format!("{:06}", self.ids.replace(self.ids.get() + 1))
    }

    async fn put(&self, id: &str, _title: String, bytes: &[u8]) -> bool {
        !self.is_full.get() && self.records.borrow_mut().insert(id.to_owned(), bytes.to_vec()).is_none()
    }

    async fn load(&self, id: &str) -> Option<Vec<u8>> {
        self.records.borrow().get(id).cloned()
    }

    async fn forget(&self, id: &str) {
        self.records.borrow_mut().remove(id);
    }

    async fn mark_undone(&self, id: &str) {
        self.undone.borrow_mut().push(id.to_owned());
    }
}

/// The result of a future that never has to wait.
pub(super) fn finish<T>(future: impl Future<Output = T>) -> T {
    match std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => result,
        Poll::Pending => panic!("the future waits"),
    }
}
