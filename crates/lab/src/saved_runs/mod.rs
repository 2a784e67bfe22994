//! Saves the runs in the browser shortly after each action, so that they survive a reload.
//!
//! All branches are saved in `IndexedDB` and in the tab's own storage, so the run continues at once after a reload.

pub(crate) mod list;
mod view_settings;

use std::rc::Rc;

use replicarium_engine::sim::Content;
use replicarium_player::view::update::{self, Retry};
use replicarium_session::{Branches, StoredBranches};

pub(crate) use self::view_settings::ViewSettings;
use crate::act::course::CourseAct;
use crate::act::{Act, BranchAct, Dialog, FilePreview, SavedRunList, SavedRunsAct, UnreadableRun};
use crate::browser::saved_runs::{self as storage, STORE, Slot};
use crate::browser::{dom, tab};
use crate::design;
use crate::effect::{Effect, Effects, OpenRequest, Task, Timer, Toast};
use crate::opening::reason;
use crate::runs::{ROOT_BRANCH_NAME, Runs, default_run};

/// The delay between the last action and the save.
const SAVE_DELAY_MS: u32 = 150;

pub(crate) struct SavedRuns {
    /// The place of the current runs in the browser's storage.
    slot: Rc<Slot>,
    /// Whether a save has failed, so that the error is reported only once.
    has_failed: bool,
}

impl SavedRuns {
    pub(crate) fn new(id: String) -> Self {
        Self { slot: Rc::new(Slot::new(id, tab::saved_at_ms().unwrap_or(0.0))), has_failed: false }
    }

    pub(crate) fn update(&mut self, act: SavedRunsAct, runs: &Runs, dialog: Option<&Dialog>, out: &mut Effects) {
        match act {
            SavedRunsAct::Schedule => out.start_timer(Timer::Save, SAVE_DELAY_MS, Act::SavedRuns(SavedRunsAct::Save)),
            SavedRunsAct::Save => self.save(runs, out),
            SavedRunsAct::Failed(reason) => {
                if !self.has_failed {
                    out.error(format!("This browser can't save runs, so a reload will start over: {reason}."));
                }
                self.has_failed = true;
            }
            SavedRunsAct::Show => {
                let saving = if runs.is_attempt() { None } else { self.store(runs.branches()) };
                let slot = Rc::clone(&self.slot);
                out.send(Act::Open(Dialog::Runs(SavedRunList::Loading)));
                out.spawn(async move {
                    // The list must have the present run.
                    if let Some(Task::Spawn(saving)) = saving {
                        saving.await;
                    }
                    list(slot.id()).await
                });
            }
            SavedRunsAct::Listed(list) => {
                if matches!(dialog, Some(Dialog::Runs(_))) {
                    out.send(Act::Open(Dialog::Runs(list)));
                }
            }
            SavedRunsAct::Open(id) => out.spawn(async move {
                let read = load(&id).await;
                Act::SavedRuns(SavedRunsAct::Read(id, read))
            }),
            SavedRunsAct::Read(id, Ok(bytes)) => open(id, bytes, out),
            SavedRunsAct::Read(_, Err(error)) => out.error(format!("This run can't be opened: {error}.")),
            SavedRunsAct::Fresh => out.open("a new run", default_run(), |opened, out| {
                out.send(Act::SavedRuns(SavedRunsAct::Begin(Box::new(opened.session))));
            }),
            SavedRunsAct::Begin(session) => {
                out.send(switch_to(storage::new_id(), Branches::new(*session, ROOT_BRANCH_NAME)));
                out.play();
                if is_worth_saving(runs.branches()) {
                    out.info("Your previous run is saved. Press Open… to return to it.");
                }
            }
            SavedRunsAct::Opened { id, branches } => {
                self.save(runs, out);
                self.slot = Rc::new(Slot::new(id, dom::date_ms()));
                out.push(Effect::HideDialog);
                out.send(Act::Branch(BranchAct::ReplaceAll(branches)));
            }
            SavedRunsAct::Forget(id) => out.spawn(async move {
                STORE.forget(&id).await.ok();
                Act::SavedRuns(SavedRunsAct::Show)
            }),
            SavedRunsAct::Unreadable(run, is_kept) => offer_unreadable(run, is_kept, out),
            SavedRunsAct::Download(id) => out.spawn(async move {
                match load(&id).await {
                    Ok(bytes) => download(&id, &bytes),
                    Err(error) => Act::SavedRuns(SavedRunsAct::Read(id, Err(error))),
                }
            }),
        }
    }

    pub(crate) fn save(&self, runs: &Runs, out: &mut Effects) {
        out.cancel_timer(Timer::Save);
        if runs.is_attempt() {
            out.send(Act::Course(CourseAct::Save));
        } else if let Some(task) = self.store(runs.branches()) {
            out.push(Effect::SaveViewSettings);
            out.push(Effect::Browser(task));
        }
    }

    /// Stores the runs in the tab, and returns the task that stores them in the database, unless they are untouched.
    pub(crate) fn store(&self, runs: &Branches) -> Option<Task> {
        let session = runs.session();
        if !is_worth_saving(runs) {
            // The address and the clock are enough to reproduce it.
            tab::remember_watched(session.now().since(session.start()));
            return None;
        }
        let slot = Rc::clone(&self.slot);
        let title = design::entry_title(session);
        let branches = u32::try_from(runs.list().len()).unwrap_or(u32::MAX);
        let bytes = runs.to_bytes();
        tab::remember(&slot.id());
        tab::remember_runs(&bytes);
        Some(Task::Spawn(Box::pin(async move {
            let error = storage::keep(&slot, title, branches, &bytes).await.err()?;
            Some(Act::SavedRuns(SavedRunsAct::Failed(error.to_string())))
        })))
    }
}

fn is_worth_saving(runs: &Branches) -> bool {
    !runs.is_untouched() || design::is_own(runs.session())
}

async fn list(own_id: String) -> Act {
    let list = match STORE.list().await {
        Ok(entries) => SavedRunList::List(entries, own_id),
        Err(error) => SavedRunList::Unavailable(error.to_string()),
    };
    Act::SavedRuns(SavedRunsAct::Listed(list))
}

async fn load(id: &str) -> Result<Vec<u8>, String> {
    STORE.load(id).await.map(Option::unwrap_or_default).map_err(|error| error.to_string())
}

fn open(id: String, bytes: Vec<u8>, out: &mut Effects) {
    let stored = match StoredBranches::read(&bytes) {
        Ok(stored) => stored,
        Err(error) => return keep_unreadable(UnreadableRun { id, bytes, reason: error.to_string() }, out),
    };
    let own_id = id.clone();
    out.push(Effect::Open(Box::new(OpenRequest {
        title: "a saved run".to_owned(),
        opening: stored.opening(),
        on_success: Box::new(|opened, out| out.send(switch_to(own_id, stored.with(opened.session)))),
        on_failure: Some(Box::new(|error, out| {
            keep_unreadable(UnreadableRun { id, bytes, reason: reason(error) }, out);
        })),
    })));
}

fn switch_to(id: String, branches: Branches) -> Act {
    Act::SavedRuns(SavedRunsAct::Opened { id, branches: Box::new(branches) })
}

/// Keeps a saved run that can't be opened, says so, and offers it for download.
pub(crate) fn keep_unreadable(run: UnreadableRun, out: &mut Effects) {
    // The dialog would cover the toast.
    out.push(Effect::HideDialog);
    out.spawn(async move {
        let is_kept = storage::keep_unreadable(&run.id, &run.bytes).await.is_ok();
        Act::SavedRuns(SavedRunsAct::Unreadable(run, is_kept))
    });
}

fn offer_unreadable(UnreadableRun { id, bytes, reason }: UnreadableRun, is_kept: bool, out: &mut Effects) {
    if is_kept {
        update::request(Retry::Choice);
    }
    let place = if is_kept { "Open… lists it under “Your runs”." } else { "This browser can't store it." };
    let text = format!("A saved run can't be opened: {reason}. {place}");
    out.offer(Toast::error(text), "Download it", move || download(&id, &bytes));
}

/// The message that downloads the bytes of a saved run.
fn download(id: &str, bytes: &[u8]) -> Act {
    let name = format!("replicarium-run-{id}.bin");
    Act::Download(FilePreview { name, origin: "a saved run".to_owned(), content: Content::new(bytes) })
}
