//! Opening a run in the background.
//!
//! The current run stays in use until the new one is open. After 300 ms a card shows progress and *Cancel*, which
//! restores the dialog, the header and the address. A second opening replaces the first.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::{Opened, Opening, OpeningError, Session};
use yew::prelude::*;

use super::Playground;
use crate::act::{Act, Dialog, OpeningAct};
use crate::browser::{dom, history};
use crate::header;
use crate::opening::{Pending, Slice, error_message};

/// Called once the run is open.
type Then = Box<dyn FnOnce(&mut Playground, Opened)>;

/// Called if the run can't be opened.
type OnFailure = Box<dyn FnOnce(&mut Playground, &OpeningError)>;

/// The run that is being opened, with its callbacks.
pub(super) struct PendingOpen {
    pending: Pending,
    then: Then,
    on_failure: Option<OnFailure>,
    /// The dialog that the progress card replaced. It is restored if the opening fails or is cancelled.
    dialog: Option<Dialog>,
    trigger: Trigger,
}

/// What triggered an opening. It determines how the address and the history are restored if the run doesn't open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Trigger {
    /// A control on the page, so there is nothing to restore.
    #[default]
    Page,
    /// A link in the address.
    Link,
    /// Navigation to another history entry.
    History,
    /// The address of an exercise.
    Exercise,
}

impl Playground {
    /// Opens a run, replacing any opening in progress. A run that fits in one slice opens before this returns.
    pub(super) fn open_run(&mut self, what: &str, opening: Opening, then: impl FnOnce(&mut Self, Opened) + 'static) {
        self.open_run_or(what, opening, then, |page, error| page.notify(error_message(error), true));
    }

    /// Like [`Self::open_run`], with a callback for failure.
    pub(super) fn open_run_or(
        &mut self,
        what: &str,
        opening: Opening,
        then: impl FnOnce(&mut Self, Opened) + 'static,
        on_failure: impl FnOnce(&mut Self, &OpeningError) + 'static,
    ) {
        // When openings replace each other, a failure restores the state from before the first.
        let (dialog, trigger) = self.pending_open.take().map_or_else(Default::default, |old| (old.dialog, old.trigger));
        let pending = Pending::new(what.to_owned(), opening);
        self.pending_open = Some(PendingOpen {
            pending,
            then: Box::new(then),
            on_failure: Some(Box::new(on_failure)),
            dialog,
            trigger,
        });
        self.slice_opening();
    }

    /// Like [`Self::open_run`], for callers that only need the session.
    pub(super) fn open_session(
        &mut self,
        what: &str,
        opening: Opening,
        then: impl FnOnce(&mut Self, Session) + 'static,
    ) {
        self.open_run(what, opening, |page, opened| then(page, opened.session));
    }

    /// Restarts with a changed scenario; `setting` describes the change.
    pub(super) fn redesign(&mut self, scenario: &Arc<Scenario>, setting: String) {
        let opening = Opening::new(scenario, self.session().seed());
        self.open_session(&format!("the scenario with {setting}"), opening, move |page, session| {
            page.start(session);
            page.notify(format!("Restarted the scenario with {setting} and the same seed."), false);
        });
    }

    /// Restarts the scenario with another seed.
    pub(super) fn reseed(&mut self, seed: u64) {
        let opening = Opening::new(self.session().scenario(), seed);
        self.open_session(&format!("the scenario with seed {seed}"), opening, Self::start);
    }

    /// Records what triggered the opening, if it is still in progress.
    pub(super) fn set_trigger(&mut self, trigger: Trigger) {
        if let Some(pending_open) = &mut self.pending_open {
            pending_open.trigger = trigger;
        }
    }

    pub(super) fn on_opening(&mut self, act: OpeningAct) -> bool {
        match act {
            OpeningAct::Slice => self.slice_opening(),
            OpeningAct::Cancel => {
                self.cancel_opening();
                true
            }
        }
    }

    /// Whether the progress card is shown.
    pub(super) fn shows_progress_card(&self) -> bool {
        self.pending_open.as_ref().is_some_and(|pending_open| pending_open.pending.shows_card())
    }

    /// Works for one slice; returns whether to render.
    fn slice_opening(&mut self) -> bool {
        let Some(mut pending_open) = self.pending_open.take() else { return false };
        let act = self.act.clone();
        match pending_open.pending.slice(move || act.emit(Act::Opening(OpeningAct::Slice))) {
            Slice::More(is_drawn) => {
                self.pending_open = Some(pending_open);
                is_drawn
            }
            Slice::Said => {
                // The dialog would cover the progress card.
                if let Some(dialog) = self.dialog.take() {
                    pending_open.dialog = Some(dialog);
                }
                self.announce_always(format!("Opening {}. Press Escape to cancel.", pending_open.pending.what()));
                self.pending_open = Some(pending_open);
                true
            }
            Slice::Opened(opened) => {
                let message =
                    pending_open.pending.shows_card().then(|| format!("Opened {}.", pending_open.pending.what()));
                if message.is_some() {
                    Self::move_focus_off_card();
                }
                self.close_comparison();
                (pending_open.then)(self, *opened);
                // Showing a new run resets the pending announcements, so this comes last.
                if let Some(message) = message {
                    self.announce_always(message);
                }
                true
            }
            Slice::Failed(error) => {
                let on_failure = pending_open.on_failure.take();
                self.roll_back(pending_open);
                if let Some(on_failure) = on_failure {
                    on_failure(self, &error);
                }
                true
            }
        }
    }

    /// Cancels the opening at the user's request.
    pub(super) fn cancel_opening(&mut self) {
        let Some(pending_open) = self.pending_open.take() else { return };
        let what = pending_open.pending.what().to_owned();
        self.roll_back(pending_open);
        self.announce_always(format!("Cancelled opening {what}."));
        self.notify("Cancelled. Nothing has changed.".to_owned(), false);
    }

    /// Drops the opening because another action supersedes it.
    pub(super) fn abandon_opening(&mut self) {
        if let Some(pending_open) = self.pending_open.take() {
            let what = pending_open.pending.what().to_owned();
            if pending_open.pending.shows_card() {
                self.announce_always(format!("Stopped opening {what}."));
            }
            self.roll_back(pending_open);
        }
    }

    /// Restores the dialog, the header's fields and the address.
    fn roll_back(&mut self, pending_open: PendingOpen) {
        if self.dialog.is_none() {
            self.dialog = pending_open.dialog;
        }
        Self::move_focus_off_card();
        header::reset_fields(self.session().scenario(), self.session().seed());
        match pending_open.trigger {
            Trigger::Page => {}
            Trigger::Link => {
                history::clear_link(self.runs.current());
                self.schedule_save();
            }
            Trigger::History => history::replace(self.runs.current()),
            Trigger::Exercise => self.go_to_map(),
        }
    }

    /// Moves the focus off the progress card before it disappears.
    fn move_focus_off_card() {
        if dom::exists(".opening-card :focus") {
            dom::focus_later("[data-testid=stage]".to_owned());
        }
    }

    /// Queues a screen reader announcement that is never dropped.
    fn announce_always(&mut self, message: String) {
        self.announced.push(message);
        self.schedule_announcement();
    }

    /// The progress card, if it is shown.
    pub(super) fn waiting(&self) -> Html {
        let cancel = self.act.reform(|_: MouseEvent| Act::Opening(OpeningAct::Cancel));
        self.pending_open.as_ref().map(|pending_open| pending_open.pending.draw(cancel)).unwrap_or_default()
    }
}
