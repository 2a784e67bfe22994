//! Decides what is saved in the tab, and what in the browser's database.
//!
//! The tab's storage is written at once, but is small and ends with the tab. The database therefore also gets each run
//! that has the visitor's files or is too big for the tab. A later visit offers the records that it finds there.
//!
//! A record in the database never changes. A save adds a new one, and then deletes those that it supersedes. Two tabs
//! that continue the same record thus can't overwrite each other. A record is superseded only by one that has all of its
//! visitor's writes, so *Start over* and *Undo* delete no file.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use replicarium_engine::text::counted;

use super::saved::{self, OUTDATED, Record, Saved, Storage};

/// The IDs of the records of the tab's present run, with spaces between them.
const OWNED: &str = "-records";
/// Likewise, the tab's records with writes that its run no longer has. *Undo* or *Redo* may bring those back.
const KEPT: &str = "-kept";
/// Separates the unique part of an ID from the checksum of the record's writes, if it has any.
const BEFORE_CHECKSUM: char = '_';
/// The ID of a record that has more than the tab's texts. `static/placeholder/placeholder.js` knows this key too.
const OVERFLOW: &str = "-overflow";

/// The records that all tabs share.
pub(crate) trait Database {
    fn new_id(&self) -> String;
    /// Returns whether it is stored.
    async fn put(&self, id: &str, title: String, bytes: &[u8]) -> bool;
    async fn load(&self, id: &str) -> Option<Vec<u8>>;
    async fn forget(&self, id: &str);
}

/// Saves the free play of one address in one tab. The visitor keeps acting while it waits for the database.
#[derive(Clone, Default)]
pub(crate) struct Saver {
    /// What was last opened or saved.
    record: RefCell<Rc<Record>>,
    /// Oldest first.
    owned: RefCell<Vec<String>>,
    /// How much of the record the tab has.
    in_tab: Cell<Saved>,
    /// Whether the database is yet to learn of the record.
    is_pending: Cell<bool>,
    is_flushing: Cell<bool>,
    /// Whether the last write to the database has failed.
    has_failed: Cell<bool>,
}

impl Saver {
    pub(crate) fn new(tab: &dyn Storage) -> Self {
        let owned = tab.get(OWNED).unwrap_or_default().split_terminator(' ').map(str::to_owned).collect();
        Self { record: RefCell::new(Rc::new(Record::read(tab))), owned: RefCell::new(owned), ..Self::default() }
    }

    pub(crate) fn record(&self) -> Rc<Record> {
        Rc::clone(&self.record.borrow())
    }

    /// Whether [`Self::restore`] has to come before the record is used.
    pub(crate) fn has_overflowed(tab: &dyn Storage) -> bool {
        tab.get(OVERFLOW).is_some()
    }

    pub(crate) fn owns(&self, id: &str) -> bool {
        self.owned.borrow().iter().any(|owned| owned == id)
    }

    pub(crate) fn needs_database(&self) -> bool {
        !self.record().own_writes.is_empty() || self.in_tab.get() != Saved::Everything
    }

    pub(crate) fn is_busy(&self) -> bool {
        self.is_pending.get() || self.is_flushing.get()
    }

    /// Whether a reload at this moment would lose something that is about to be saved.
    pub(crate) fn must_finish(&self) -> bool {
        self.is_busy() && self.in_tab.get() != Saved::Everything && !self.has_failed.get()
    }

    pub(crate) fn saved(&self) -> Saved {
        match self.in_tab.get() {
            _ if !self.has_failed.get() || !self.needs_database() => Saved::Everything,
            Saved::Everything => Saved::OnlyInTab,
            in_tab => in_tab,
        }
    }

    /// Writes to the tab. If that leaves it busy, [`Self::flush`] does the rest.
    pub(crate) fn save(&self, record: Record, tab: &mut dyn Storage) {
        self.in_tab.set(record.write(tab));
        if self.in_tab.get() != Saved::EarlierRun {
            tab.remove(OVERFLOW);
        }
        self.record.replace(Rc::new(record));
        self.is_pending.set(self.needs_database() || !self.owned.borrow().is_empty());
    }

    /// Asks for another flush, because another tab has deleted the record.
    pub(crate) fn repeat(&self) {
        self.is_pending.set(true);
    }

    /// The database can't be reached. The next save tries again.
    pub(crate) fn give_up(&self) {
        self.is_pending.set(false);
        self.has_failed.set(true);
    }

    /// Brings the database up to date, unless an earlier call is still doing that.
    pub(crate) async fn flush(&self, tab: &mut dyn Storage, database: &impl Database) {
        if self.is_flushing.replace(true) {
            return;
        }
        while self.is_pending.take() {
            self.has_failed.set(!self.replace_owned(tab, database).await);
        }
        self.is_flushing.set(false);
    }

    /// Returns whether it has succeeded. If not, the earlier records stay.
    async fn replace_owned(&self, tab: &mut dyn Storage, database: &impl Database) -> bool {
        let record = self.record();
        let earlier = self.owned.borrow().clone();
        let new_id = self.needs_database().then(|| id_for(&record, database));
        if let Some(id) = &new_id {
            let Some(bytes) = record.to_bytes() else { return false };
            // After a reload in the middle of this, the tab must not be offered its own record.
            self.own(earlier.iter().chain([id]).cloned().collect(), tab);
            let title = counted(record.own_writes.len() as u64, "write");
            if !database.put(id, title, &bytes).await {
                self.own(earlier, tab);
                return false;
            }
            self.point_to(id, tab);
        }
        let kept_before = tab.get(KEPT).unwrap_or_default();
        let mut kept = Vec::new();
        for id in kept_before.split_terminator(' ').chain(earlier.iter().map(String::as_str)) {
            if supersedes(&record, id) {
                database.forget(id).await;
            } else {
                kept.push(id);
            }
        }
        if kept.is_empty() || !tab.set(KEPT, &kept.join(" ")) {
            tab.remove(KEPT);
        }
        self.own(new_id.into_iter().collect(), tab);
        true
    }

    /// Makes a reload open this record, if it has more than the tab. Without room for that, a reload offers it.
    fn point_to(&self, id: &str, tab: &mut dyn Storage) {
        let is_latest = !self.is_pending.get();
        let in_tab = self.in_tab.get();
        if in_tab == Saved::EarlierRun || (is_latest && in_tab == Saved::WithoutUndo) {
            if !tab.set(OVERFLOW, id) {
                saved::take_run(tab);
                tab.set(OVERFLOW, id);
            }
            if is_latest {
                tab.remove(OUTDATED);
            }
        }
    }

    fn own(&self, ids: Vec<String>, tab: &mut dyn Storage) {
        if ids.is_empty() || !tab.set(OWNED, &ids.join(" ")) {
            tab.remove(OWNED);
        }
        self.owned.replace(ids);
    }

    /// Leaves the tab's records in the database, where the page offers them.
    fn release(&self, tab: &mut dyn Storage) {
        self.own(Vec::new(), tab);
        tab.remove(OVERFLOW);
    }

    /// Reads the record that was too big for the tab. If that fails, the tab's earlier run continues, with a notice.
    pub(crate) async fn restore(&self, tab: &mut dyn Storage, database: &impl Database) {
        let Some(id) = tab.get(OVERFLOW) else { return };
        let loaded = load(&id, database).await;
        if loaded.is_none() {
            self.release(tab);
        }
        let is_outdated = loaded.is_none() || self.record().is_outdated;
        let mut record = loaded.unwrap_or_else(|| Record::read(tab));
        record.is_outdated = is_outdated;
        self.record.replace(Rc::new(record));
    }

    /// Continues an offered record in this tab. The error is a sentence for the visitor, and nothing changes then.
    pub(crate) async fn adopt(
        &self,
        id: &str,
        tab: &mut dyn Storage,
        database: &impl Database,
    ) -> Result<(), &'static str> {
        let record =
            load(id, database).await.ok_or("That cluster can't be read, or another tab has just changed it.")?;
        if self.is_busy() || self.saved() != Saved::Everything {
            return Err("The cluster on the screen is not saved yet. Open the other one in a new tab.");
        }
        self.own(vec![id.to_owned()], tab);
        saved::take_run(tab);
        tab.set(OVERFLOW, id);
        self.record.replace(Rc::new(record));
        Ok(())
    }

    /// Removes a run that can't be opened from the tab, and returns its text.
    pub(crate) fn set_aside(&self, tab: &mut dyn Storage) -> Option<String> {
        self.release(tab);
        saved::take_run(tab)
    }
}

fn id_for(record: &Record, database: &impl Database) -> String {
    let id = database.new_id();
    match record.own_writes.last() {
        Some(checksum) => format!("{id}{BEFORE_CHECKSUM}{checksum}"),
        None => id,
    }
}

fn supersedes(record: &Record, id: &str) -> bool {
    let Some((_, checksum)) = id.split_once(BEFORE_CHECKSUM) else { return true };
    checksum.parse().is_ok_and(|checksum| record.own_writes.contains(&checksum))
}

async fn load(id: &str, database: &impl Database) -> Option<Record> {
    Record::from_bytes(&database.load(id).await?)
}
