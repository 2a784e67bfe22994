//! Decides what is saved in the tab, and what in the browser's database.
//!
//! The tab's storage is written at once, but is small and ends with the tab. The database therefore also gets each run
//! that has the visitor's files or is too big for the tab. A later visit offers the records that it finds there.
//!
//! A record in the database never changes. A save adds a new one, and then deletes those that it supersedes. Two tabs
//! that continue the same record thus can't overwrite each other. A record is superseded only by one that has all of its
//! visitor's writes, so *Start over* and *Undo* delete no file. Only the visitor discards one, and so no other
//! record may bring it back through its steps of *Undo*.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use super::saved::{self, OUTDATED, Record, Saved, Storage};

/// The IDs of the records of the tab's present run, with spaces between them.
const OWNED: &str = "-records";
/// Likewise, the tab's records with writes that its run no longer has. *Undo* or *Redo* may bring those back.
const KEPT: &str = "-kept";
/// Separates the unique part of an ID from the checksum of the record's writes, if it has any.
const BEFORE_CHECKSUM: char = '_';
/// In the ID of a record whose steps of *Undo* lead to other records. Only the tab that still keeps those gets such steps.
const LEADS_TO_OTHERS: char = '+';
/// The ID of a record that has more than the tab's texts.
const OVERFLOW: &str = "-overflow";

/// The records that all tabs share.
pub(crate) trait Database {
    fn new_id(&self) -> String;
    /// Returns whether it is stored.
    async fn put(&self, id: &str, title: String, bytes: &[u8]) -> bool;
    async fn load(&self, id: &str) -> Option<Vec<u8>>;
    async fn forget(&self, id: &str);
    /// The page offers such records after the others.
    async fn mark_undone(&self, id: &str);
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
        let kept_before = tab.get(KEPT).unwrap_or_default();
        let all_earlier = kept_before.split_terminator(' ').chain(earlier.iter().map(String::as_str));
        let (superseded, kept): (Vec<&str>, Vec<&str>) = all_earlier.partition(|id| supersedes(&record, id));
        let new_id = self.needs_database().then(|| id_for(&record, !kept.is_empty(), database));
        if let Some(id) = &new_id {
            // A record that is too big for the tab needs its steps for a reload.
            let has_all_steps = kept.is_empty() || self.in_tab.get() != Saved::Everything;
            // After a reload in the middle of this, the tab must not be offered its own record.
            self.own(earlier.iter().chain([id]).cloned().collect(), tab);
            if !put(id, &record, has_all_steps, database).await {
                self.own(earlier.clone(), tab);
                return false;
            }
            self.point_to(id, tab);
        }
        for id in superseded {
            database.forget(id).await;
        }
        for id in earlier.iter().filter(|id| record.follows_undo() && kept.contains(&id.as_str())) {
            database.mark_undone(id).await;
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
        let loaded = load(&id, tab.get(KEPT).is_some(), database).await;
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
            load(id, false, database).await.ok_or("That cluster can't be read, or another tab has just changed it.")?;
        let present = self.record();
        let is_only_in_tab = present.is_touched() && !self.is_in_database(tab, database).await;
        if self.is_busy()
            || self.saved() != Saved::Everything
            || is_only_in_tab && !put(&database.new_id(), &present, tab.get(KEPT).is_none(), database).await
        {
            return Err("The cluster that it would replace is not saved yet. Open it in a new tab.");
        }
        // The steps of *Undo* that led to those are gone.
        tab.remove(KEPT);
        self.own(vec![id.to_owned()], tab);
        saved::take_run(tab);
        tab.set(OVERFLOW, id);
        self.record.replace(Rc::new(record));
        Ok(())
    }

    /// Whether the database has the present run. The saver of a page that is not shown knows only what the tab stores.
    async fn is_in_database(&self, tab: &dyn Storage, database: &impl Database) -> bool {
        let Some(id) = self.owned.borrow().last().cloned() else { return false };
        Self::has_overflowed(tab) || load(&id, true, database).await.is_some_and(|own| own.run() == self.record().run())
    }

    /// Deletes an offered record. Returns whether the tab's steps of *Undo* led to it, and are now gone too.
    pub(crate) async fn discard(&self, id: &str, tab: &mut dyn Storage, database: &impl Database) -> bool {
        database.forget(id).await;
        if !tab.get(KEPT).unwrap_or_default().split(' ').any(|kept| kept == id) {
            return false;
        }
        tab.remove(KEPT);
        let record = self.record().without_other_runs();
        self.in_tab.set(record.write(tab));
        self.record.replace(Rc::new(record));
        true
    }

    /// Removes a run that can't be opened from the tab, and returns its text.
    pub(crate) fn set_aside(&self, tab: &mut dyn Storage) -> Option<String> {
        self.release(tab);
        saved::take_run(tab)
    }
}

/// The fragment of the page that an offered record belongs to. The stories must be loaded.
pub(crate) async fn page_for(id: &str, database: &impl Database) -> Option<&'static str> {
    load(id, true, database).await?.page()
}

async fn put(id: &str, record: &Record, has_all_steps: bool, database: &impl Database) -> bool {
    let bytes = if has_all_steps { record.to_bytes() } else { record.without_other_runs().to_bytes() };
    let Some(bytes) = bytes else { return false };
    database.put(id, record.title.clone(), &bytes).await
}

fn id_for(record: &Record, leads_to_others: bool, database: &impl Database) -> String {
    let mut id = database.new_id();
    id.extend(leads_to_others.then_some(LEADS_TO_OTHERS));
    match record.own_writes.last() {
        Some(checksum) => format!("{id}{BEFORE_CHECKSUM}{checksum}"),
        None => id,
    }
}

fn supersedes(record: &Record, id: &str) -> bool {
    let Some((_, checksum)) = id.split_once(BEFORE_CHECKSUM) else { return true };
    checksum.parse().is_ok_and(|checksum| record.own_writes.contains(&checksum))
}

async fn load(id: &str, keeps_others: bool, database: &impl Database) -> Option<Record> {
    let record = Record::from_bytes(&database.load(id).await?)?;
    Some(if id.contains(LEADS_TO_OTHERS) && !keeps_others { record.without_other_runs() } else { record })
}
