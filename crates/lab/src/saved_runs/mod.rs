//! Saves the runs in the browser shortly after each action, so that they survive a reload.
//!
//! All branches are saved in `IndexedDB` and in the tab's own storage, so the run continues at once after a reload.
//! Whatever the user opens gets an entry of its own. Only the reruns of one scenario are branches.

pub(crate) mod list;
mod title;
mod view_settings;

use std::collections::BTreeMap;
use std::rc::Rc;

use replicarium_engine::sim::Content;
use replicarium_player::view::update::{self, Retry};
use replicarium_session::{Branches, Opening, StoredBranches};

pub(crate) use self::title::entry_title;
pub(crate) use self::view_settings::ViewSettings;
use crate::act::course::CourseAct;
use crate::act::{Act, BranchAct, Destination, Dialog, FilePreview, SavedRunList, SavedRunsAct, UnreadableRun};
use crate::browser::history::{self, HistoryChange, Visit};
use crate::browser::saved_runs::{self as storage, STORE, Slot};
use crate::browser::{dom, tab};
use crate::design;
use crate::effect::{Effect, Effects, OpenRequest, Task, Timer, Toast, Trigger};
use crate::opening::reason;
use crate::runs::{ROOT_BRANCH_NAME, Runs, default_run};

/// The delay between the last action and the save.
const SAVE_DELAY_MS: u32 = 150;

/// A run that this tab has left. It may be untouched, or the browser may have failed to save it.
struct LeftRun {
    slot: Rc<Slot>,
    bytes: Vec<u8>,
}

pub(crate) struct SavedRuns {
    /// The place of the current runs in the browser's storage.
    slot: Rc<Slot>,
    /// Whether a save has failed, so that the error is reported only once.
    has_failed: bool,
    /// By their IDs in the tab's history.
    left: BTreeMap<String, LeftRun>,
}

impl SavedRuns {
    pub(crate) fn new(id: String) -> Self {
        Self {
            slot: Rc::new(Slot::new(id, tab::saved_at_ms().unwrap_or(0.0))),
            has_failed: false,
            left: BTreeMap::new(),
        }
    }

    pub(crate) fn update(&mut self, act: SavedRunsAct, runs: &Runs, dialog: Option<&Dialog>, out: &mut Effects) {
        match act {
            SavedRunsAct::Schedule => out.start_timer(Timer::Save, SAVE_DELAY_MS, Act::SavedRuns(SavedRunsAct::Save)),
            SavedRunsAct::Save => self.save(runs, out),
            SavedRunsAct::Failed(reason) => {
                if !self.has_failed {
                    out.error(format!(
                        "This browser can't save runs: {reason}. Delete some under Open…, or save a file under Share."
                    ));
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
            SavedRunsAct::Open(id) => match self.left.get(&id) {
                // The database may have an older version.
                Some(left) if self.has_failed => left.open(id, HistoryChange::Push, out),
                _ => out.spawn(async move {
                    let read = load(&id).await;
                    Act::SavedRuns(SavedRunsAct::Read(id, read))
                }),
            },
            SavedRunsAct::Read(id, Ok(bytes)) => open(destination(id, HistoryChange::Push), bytes, out),
            SavedRunsAct::Visit(visit) => self.visit(visit, runs, out),
            SavedRunsAct::VisitRead(visit, bytes) => {
                let has_moved_on = history::present().is_some_and(|present| present.run_id != visit.run_id);
                if !has_moved_on && visit.run_id != runs.id() {
                    open_visit(visit, bytes, out);
                }
            }
            SavedRunsAct::Read(_, Err(error)) => out.error(format!("This run can't be opened: {error}.")),
            SavedRunsAct::Fresh => out.open("a new run", default_run(), |opened, out| out.start_entry(opened.session)),
            SavedRunsAct::Begin(session, history) => {
                out.send(switch_to(destination(storage::new_id(), history), Branches::new(*session, ROOT_BRANCH_NAME)));
                out.play();
                if is_worth_saving(runs.branches()) {
                    out.info(if self.has_failed {
                        "Press the browser's Back to return to your previous run."
                    } else {
                        "Your previous run is saved. Press Open… to return to it."
                    });
                }
            }
            SavedRunsAct::Opened(Destination { id, slot, history }, branches) => {
                self.save(runs, out);
                let slot = std::mem::replace(&mut self.slot, slot);
                self.left.insert(runs.id().to_owned(), LeftRun { slot, bytes: runs.branches().to_bytes() });
                self.left.remove(&id);
                out.push(Effect::HideDialog);
                out.send(Act::Branch(BranchAct::ReplaceAll { id, branches, history }));
            }
            SavedRunsAct::Forget(id) => {
                self.left.retain(|_, left| left.slot.id() != id);
                let slot = Rc::clone(&self.slot);
                out.spawn(async move {
                    STORE.forget(&id).await.ok();
                    list(slot.id()).await
                });
                // There may be room now.
                out.schedule_save();
            }
            SavedRunsAct::Unreadable(run, is_kept) => offer_unreadable(run, is_kept, out),
            SavedRunsAct::Download(id) => out.spawn(async move {
                match load(&id).await {
                    Ok(bytes) => download(&id, &bytes),
                    Err(error) => Act::SavedRuns(SavedRunsAct::Read(id, Err(error))),
                }
            }),
        }
    }

    fn visit(&self, visit: Visit, runs: &Runs, out: &mut Effects) {
        if visit.run_id == runs.id() {
            out.send(Act::Branch(BranchAct::Visit(visit.branch)));
        } else if let Some(left) = self.left.get(&visit.run_id) {
            left.open(visit.run_id, HistoryChange::Replace, out);
            out.push(Effect::SetTrigger(Trigger::History));
        } else {
            out.spawn(async move {
                let bytes = STORE.load(&visit.run_id).await.ok().flatten();
                Act::SavedRuns(SavedRunsAct::VisitRead(visit, bytes))
            });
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
        let title = entry_title(runs);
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

impl LeftRun {
    fn open(&self, id: String, history: HistoryChange, out: &mut Effects) {
        open(Destination { id, slot: Rc::clone(&self.slot), history }, self.bytes.clone(), out);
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

fn destination(id: String, history: HistoryChange) -> Destination {
    Destination { slot: Rc::new(Slot::new(id.clone(), dom::date_ms())), id, history }
}

fn open(destination: Destination, bytes: Vec<u8>, out: &mut Effects) {
    let id = destination.slot.id();
    let stored = match StoredBranches::read(&bytes) {
        Ok(stored) => stored,
        Err(error) => return keep_unreadable(UnreadableRun { id, bytes, reason: error.to_string() }, out),
    };
    out.push(Effect::Open(Box::new(OpenRequest {
        title: "a saved run".to_owned(),
        opening: stored.opening(),
        on_success: Box::new(|opened, out| out.send(switch_to(destination, stored.with(opened.session)))),
        on_failure: Some(Box::new(|error, out| {
            keep_unreadable(UnreadableRun { id, bytes, reason: reason(error) }, out);
        })),
    })));
}

/// Opens the run of a history entry from before a reload.
fn open_visit(visit: Visit, bytes: Option<Vec<u8>>, out: &mut Effects) {
    let destination = destination(visit.run_id, HistoryChange::Replace);
    let untouched = |fragment: String| match fragment.as_str() {
        "" => Some(default_run()),
        link => Opening::from_link(link).ok(),
    };
    if let Some(bytes) = bytes {
        open(destination, bytes, out);
    } else if let Some(opening) = visit.fragment.and_then(untouched) {
        out.open("the earlier run", opening, |opened, out| {
            out.send(switch_to(destination, Branches::new(opened.session, ROOT_BRANCH_NAME)));
        });
    } else {
        out.send(Act::Branch(BranchAct::RecordVisit(HistoryChange::ClearLink)));
        return out.error("The earlier run was deleted, or this browser could not save it.");
    }
    out.push(Effect::SetTrigger(Trigger::History));
}

fn switch_to(destination: Destination, branches: Branches) -> Act {
    Act::SavedRuns(SavedRunsAct::Opened(destination, Box::new(branches)))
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
