//! Saves the runs in the browser shortly after each action, so that they survive a reload.

use gloo::events::EventListener;
use gloo::timers::callback::Timeout;
use replicarium_engine::sim::Content;
use replicarium_session::{Branches, StoredBranches};
use yew::html::Scope;

use super::Playground;
use crate::act::{Act, Dialog, FilePreview, SavedRunList, SavedRunsAct, UnreadableRun};
use crate::browser::saved_runs::{self, Entry};
use crate::browser::{crash, dom, history, tab};
use crate::opening::reason;

/// The delay between the last action and the save.
const SAVE_DELAY_MS: u32 = 150;

/// The save state of the current runs.
pub(super) struct SaveState {
    /// Their ID in the browser's storage.
    id: String,
    /// The timer of the pending save.
    save_timer: Option<Timeout>,
    /// Whether a save has failed, so that the error is reported only once.
    has_failed: bool,
}

impl SaveState {
    pub(super) fn new(id: String) -> Self {
        Self { id, save_timer: None, has_failed: false }
    }
}

/// Saves the work when the page is hidden, since the visitor may not come back.
///
/// This sends no message: after a slow frame Yew defers messages to a timer, which never fires in a page that is unloading.
pub(super) fn save_when_hidden(page: &Scope<Playground>) -> Option<EventListener> {
    let page = page.clone();
    let document = dom::document()?;
    Some(EventListener::new(&document, "visibilitychange", move |_| {
        if crash::stopped() {
            return;
        }
        match page.get_component() {
            Some(page) if page.suspended.is_some() => page.store_attempt(),
            Some(page) => page.save_runs(),
            None => {}
        }
    }))
}

impl Playground {
    pub(super) fn on_saved_runs(&mut self, act: SavedRunsAct) {
        match act {
            SavedRunsAct::Save => self.save_now(),
            SavedRunsAct::Failed(reason) => {
                let is_known = std::mem::replace(&mut self.save_state.has_failed, true);
                if !is_known {
                    self.notify(format!("This browser can't save runs, so a reload will start over: {reason}."), true);
                }
            }
            SavedRunsAct::Show => {
                self.save_now();
                self.dialog = Some(Dialog::Runs(SavedRunList::Loading));
                let act = self.act.clone();
                let own = self.save_state.id.clone();
                wasm_bindgen_futures::spawn_local(async move {
                    let kept = saved_runs::list().await;
                    act.emit(Act::SavedRuns(SavedRunsAct::Listed(kept.map_or_else(
                        |error| SavedRunList::Unavailable(error.to_string()),
                        |entries| SavedRunList::List(entries, own),
                    ))));
                });
            }
            SavedRunsAct::Listed(kept) => {
                if let Some(Dialog::Runs(shown)) = &mut self.dialog {
                    *shown = kept;
                }
            }
            SavedRunsAct::Open(id) => {
                let act = self.act.clone();
                wasm_bindgen_futures::spawn_local(async move {
                    let read = saved_runs::load(&id).await.map_err(|error| error.to_string());
                    act.emit(Act::SavedRuns(SavedRunsAct::Read(id, read.map(Option::unwrap_or_default))));
                });
            }
            SavedRunsAct::Read(id, read) => self.open_saved(id, read),
            SavedRunsAct::Forget(id) => {
                let act = self.act.clone();
                wasm_bindgen_futures::spawn_local(async move {
                    saved_runs::forget(&id).await.ok();
                    act.emit(Act::SavedRuns(SavedRunsAct::Show));
                });
            }
            SavedRunsAct::Unreadable(run, is_kept) => self.offer_unreadable(run, is_kept),
            SavedRunsAct::Download(id) => {
                let act = self.act.clone();
                wasm_bindgen_futures::spawn_local(async move {
                    act.emit(match saved_runs::load(&id).await {
                        Ok(bytes) => download(&id, &bytes.unwrap_or_default()),
                        Err(error) => Act::SavedRuns(SavedRunsAct::Read(id, Err(error.to_string()))),
                    });
                });
            }
            SavedRunsAct::Fresh => {
                self.open_session("a new run", super::default_run(), |page, session| {
                    page.replace_runs(tab::new_id(), Branches::new(session, super::ROOT_BRANCH_NAME));
                    page.play(true);
                });
            }
        }
    }

    /// Schedules a save, replacing any pending one.
    pub(super) fn schedule_save(&mut self) {
        let act = self.act.clone();
        self.save_state.save_timer =
            Some(Timeout::new(SAVE_DELAY_MS, move || act.emit(Act::SavedRuns(SavedRunsAct::Save))));
    }

    pub(super) fn save_now(&mut self) {
        self.save_state.save_timer = None;
        if self.suspended.is_some() {
            // The current runs belong to an exercise, which is saved with the course progress.
            self.save_course();
        } else {
            self.save_runs();
        }
    }

    fn save_runs(&self) {
        if self.runs.is_untouched() {
            // The address and the clock are enough to reproduce it.
            return tab::remember_watched(self.session().now().since(self.session().start()));
        }
        let branches = u32::try_from(self.runs.list().len()).unwrap_or(u32::MAX);
        let entry = Entry {
            id: self.save_state.id.clone(),
            title: self.session().scenario().title.clone(),
            branches,
            at_ms: js_sys::Date::now(),
            is_unreadable: false,
        };
        let act = self.act.clone();
        let bytes = self.runs.to_bytes();
        tab::remember(&entry.id);
        tab::remember_runs(&bytes);
        self.save_view_settings();
        wasm_bindgen_futures::spawn_local(async move {
            if let Err(error) = saved_runs::keep(&entry, &bytes).await {
                act.emit(Act::SavedRuns(SavedRunsAct::Failed(error.to_string())));
            }
        });
    }

    fn open_saved(&mut self, id: String, read: Result<Vec<u8>, String>) {
        let bytes = match read {
            Ok(bytes) => bytes,
            Err(error) => return self.notify(format!("This run can't be opened: {error}."), true),
        };
        match StoredBranches::read(&bytes) {
            Ok(stored) => {
                let own_id = id.clone();
                self.open_run_or(
                    "a saved run",
                    stored.opening(),
                    |page, opened| page.replace_runs(own_id, stored.with(opened.session)),
                    |page, error| page.keep_unreadable(UnreadableRun { id, bytes, reason: reason(error) }),
                );
            }
            Err(error) => self.keep_unreadable(UnreadableRun { id, bytes, reason: error.to_string() }),
        }
    }

    /// Keeps a saved run that can't be opened, says so, and offers it for download.
    pub(super) fn keep_unreadable(&mut self, run: UnreadableRun) {
        // The dialog would cover the toast.
        self.dialog = None;
        let act = self.act.clone();
        wasm_bindgen_futures::spawn_local(async move {
            let is_kept = saved_runs::keep_unreadable(&run.id, &run.bytes).await.is_ok();
            act.emit(Act::SavedRuns(SavedRunsAct::Unreadable(run, is_kept)));
        });
    }

    fn offer_unreadable(&mut self, UnreadableRun { id, bytes, reason }: UnreadableRun, is_kept: bool) {
        let place = if is_kept { "You can find it under “Your runs”." } else { "This browser can't store it." };
        let text = format!("A saved run can't be opened: {reason}. {place}");
        self.offer(text, true, "Download it", move || download(&id, &bytes));
    }

    /// Saves the current runs and replaces them with `runs`.
    fn replace_runs(&mut self, id: String, runs: Branches) {
        self.save_now();
        self.dialog = None;
        self.runs = runs;
        self.save_state.id = id;
        self.summaries = super::BranchSummaries::default();
        self.play(false);
        self.reset_views();
        history::push(self.runs.current());
    }
}

/// The message that downloads the bytes of a saved run.
fn download(id: &str, bytes: &[u8]) -> Act {
    let name = format!("replicarium-run-{id}.bin");
    Act::Download(FilePreview { name, origin: "a saved run".to_owned(), content: Content::new(bytes) })
}
