//! The messages about the runs saved in the browser.

use replicarium_session::Branches;

use crate::browser::saved_runs::Entry;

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
    Forget(String),
    /// Downloads the bytes of an unreadable run.
    Download(String),
    /// Reports an unreadable run, and whether the browser still stores it.
    Unreadable(UnreadableRun, bool),
    Fresh,
    /// Saves the present runs, and begins a new entry with this one.
    Begin(Box<replicarium_session::Session>),
    /// Schedules a save, replacing any pending one.
    Schedule,
    /// Saves the current runs, and replaces them with these.
    Opened {
        id: String,
        branches: Box<Branches>,
    },
}
