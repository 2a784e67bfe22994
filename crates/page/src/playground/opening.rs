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
use crate::opening::{Pending, Slice, complaint};

/// Called once the run is open.
type Then = Box<dyn FnOnce(&mut Playground, Opened)>;

/// Called if the run can't be opened.
type OnFailure = Box<dyn FnOnce(&mut Playground, &OpeningError)>;

/// The run that is being opened, with its callbacks.
pub(super) struct Awaited {
    pending: Pending,
    then: Then,
    on_failure: Option<OnFailure>,
    /// The dialog that the progress card replaced. It is restored if the opening fails or is cancelled.
    dialog: Option<Dialog>,
    way: Way,
}

/// What triggered an opening. It determines how the address and the history are restored if the run doesn't open.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) enum Way {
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
        self.open_run_or(what, opening, then, |page, error| page.tell(complaint(error), true));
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
        let (dialog, way) = self.awaited.take().map_or_else(Default::default, |old| (old.dialog, old.way));
        let pending = Pending::new(what.to_owned(), opening);
        self.awaited =
            Some(Awaited { pending, then: Box::new(then), on_failure: Some(Box::new(on_failure)), dialog, way });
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
            page.tell(format!("Restarted the scenario with {setting} and the same seed."), false);
        });
    }

    /// Restarts the scenario with another seed.
    pub(super) fn reseed(&mut self, seed: u64) {
        let opening = Opening::new(self.session().scenario(), seed);
        self.open_session(&format!("the scenario with seed {seed}"), opening, Self::start);
    }

    /// Records what triggered the opening, if it is still in progress.
    pub(super) fn came_by(&mut self, way: Way) {
        if let Some(awaited) = &mut self.awaited {
            awaited.way = way;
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
    pub(super) fn says_it_waits(&self) -> bool {
        self.awaited.as_ref().is_some_and(|awaited| awaited.pending.is_said())
    }

    /// Works for one slice; returns whether to render.
    fn slice_opening(&mut self) -> bool {
        let Some(mut awaited) = self.awaited.take() else { return false };
        let act = self.act.clone();
        match awaited.pending.slice(move || act.emit(Act::Opening(OpeningAct::Slice))) {
            Slice::More(is_drawn) => {
                self.awaited = Some(awaited);
                is_drawn
            }
            Slice::Said => {
                // The dialog would cover the progress card.
                if let Some(dialog) = self.dialog.take() {
                    awaited.dialog = Some(dialog);
                }
                self.whisper(format!("Opening {}. Press Escape to cancel.", awaited.pending.what()));
                self.awaited = Some(awaited);
                true
            }
            Slice::Opened(opened) => {
                let told = awaited.pending.is_said().then(|| format!("Opened {}.", awaited.pending.what()));
                if told.is_some() {
                    Self::leave_card();
                }
                self.close_comparison();
                (awaited.then)(self, *opened);
                // Showing a new run resets the pending announcements, so this comes last.
                if let Some(told) = told {
                    self.whisper(told);
                }
                true
            }
            Slice::Failed(error) => {
                let on_failure = awaited.on_failure.take();
                self.put_back(awaited);
                if let Some(on_failure) = on_failure {
                    on_failure(self, &error);
                }
                true
            }
        }
    }

    /// Cancels the opening at the user's request.
    pub(super) fn cancel_opening(&mut self) {
        let Some(awaited) = self.awaited.take() else { return };
        let what = awaited.pending.what().to_owned();
        self.put_back(awaited);
        self.whisper(format!("Cancelled opening {what}."));
        self.tell("Cancelled. Nothing has changed.".to_owned(), false);
    }

    /// Drops the opening because another action supersedes it.
    pub(super) fn give_up_opening(&mut self) {
        if let Some(awaited) = self.awaited.take() {
            let what = awaited.pending.what().to_owned();
            if awaited.pending.is_said() {
                self.whisper(format!("Stopped opening {what}."));
            }
            self.put_back(awaited);
        }
    }

    /// Restores the dialog, the header's fields and the address.
    fn put_back(&mut self, awaited: Awaited) {
        if self.dialog.is_none() {
            self.dialog = awaited.dialog;
        }
        Self::leave_card();
        header::put_back(self.session().scenario(), self.session().seed());
        match awaited.way {
            Way::Page => {}
            Way::Link => {
                history::leave_link(self.runs.current());
                self.keep_soon();
            }
            Way::History => history::replace(self.runs.current()),
            Way::Exercise => self.go_to_map(),
        }
    }

    /// Moves the focus off the progress card before it disappears.
    fn leave_card() {
        if dom::is_there(".opening-card :focus") {
            dom::focus_later("[data-testid=stage]".to_owned());
        }
    }

    /// Queues a screen reader announcement that is never dropped.
    fn whisper(&mut self, told: String) {
        self.announced.push(told);
        self.speak();
    }

    /// The progress card, if it is shown.
    pub(super) fn waiting(&self) -> Html {
        let cancel = self.act.reform(|_: MouseEvent| Act::Opening(OpeningAct::Cancel));
        self.awaited.as_ref().map(|awaited| awaited.pending.draw(cancel)).unwrap_or_default()
    }
}
