//! The messages about the runs saved in the browser.

use std::rc::Rc;

use replicarium_session::{Branches, Session};

use crate::browser::history::{HistoryChange, Visit};
use crate::browser::saved_runs::{Entry, Slot};

/// The state of the list of saved runs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum SavedRunList {
    /// The list is loading.
    Loading,
    /// The reason why the browser's storage is unavailable.
    Unavailable(String),
    /// The saved runs, and the ID of this tab's run.
    List(Vec<Entry>, String),
}

/// A saved run that can't be opened.
#[derive(Clone)]
pub(crate) struct UnreadableRun {
    pub(crate) id: String,
    pub(crate) bytes: Vec<u8>,
    pub(crate) reason: String,
}

/// The saved run that is about to become the current one.
pub(crate) struct Destination {
    /// Its ID in the tab's history. The slot moves to another ID if another tab takes this one.
    pub(crate) id: String,
    pub(crate) slot: Rc<Slot>,
    pub(crate) history: HistoryChange,
}

pub(crate) enum SavedRunsAct {
    /// Saves the runs in the browser.
    Save,
    /// The browser could not save the runs.
    Failed(String),
    /// Shows the list of saved runs.
    Show,
    Listed(SavedRunList),
    Open(String),
    Read(String, Result<Vec<u8>, String>),
    /// The browser has gone back or forward to this history entry.
    Visit(Visit),
    /// What the database has for that entry.
    VisitRead(Visit, Option<Vec<u8>>),
    Forget(String),
    /// Downloads the bytes of an unreadable run.
    Download(String),
    /// Reports an unreadable run, and whether the browser still stores it.
    Unreadable(UnreadableRun, bool),
    Fresh,
    /// Saves the present runs, and begins a new entry with this one.
    Begin(Box<Session>, HistoryChange),
    /// Schedules a save, replacing any pending one.
    Schedule,
    /// Saves the current runs, and replaces them with these.
    Opened(Destination, Box<Branches>),
}
