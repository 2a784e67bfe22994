//! Opening a run in the background.
//!
//! The current run stays in use until the new one is open. After 300 ms a card shows progress and *Cancel*, which
//! restores the dialog, the header and the address. A second opening replaces the first.

use replicarium_session::Branches;
use yew::prelude::*;

use super::{Pending, Slice, error_message};
use crate::act::compare::Move;
use crate::act::course::CourseAct;
use crate::act::{Act, BranchAct, Dialog, OpeningAct};
use crate::browser::dom;
use crate::browser::history::HistoryChange;
use crate::effect::{Effect, Effects, Notification, OnFailure, OnSuccess, OpenRequest, Trigger};
use crate::header;

#[derive(Default)]
pub(crate) struct Opener {
    job: Option<Job>,
}

struct Job {
    pending: Pending,
    on_success: OnSuccess,
    on_failure: Option<OnFailure>,
    rollback: Rollback,
}

/// What to restore if the run doesn't open.
#[derive(Default)]
struct Rollback {
    /// The dialog that the progress card replaced.
    dialog: Option<Dialog>,
    trigger: Trigger,
}

impl Opener {
    pub(crate) fn open(&mut self, request: OpenRequest, out: &mut Effects) {
        let OpenRequest { title, opening, on_success, on_failure } = request;
        // When openings replace each other, a failure restores the state from before the first.
        let rollback = self.job.take().map_or_default(|old| old.rollback);
        self.job = Some(Job { pending: Pending::new(title, opening), on_success, on_failure, rollback });
        out.send(Act::Opening(OpeningAct::Slice));
    }

    pub(crate) fn set_trigger(&mut self, trigger: Trigger) {
        if let Some(job) = &mut self.job {
            job.rollback.trigger = trigger;
        }
    }

    pub(crate) fn shows_progress_card(&self) -> bool {
        self.job.as_ref().is_some_and(|job| job.pending.shows_card())
    }

    /// Works for one slice; returns whether to render.
    pub(crate) fn slice(
        &mut self,
        branches: &Branches,
        dialog: Option<&Dialog>,
        act: &Callback<Act>,
        out: &mut Effects,
    ) -> bool {
        let Some(mut job) = self.job.take() else { return false };
        let act = act.clone();
        match job.pending.slice(move || act.emit(Act::Opening(OpeningAct::Slice))) {
            Slice::More(should_render) => {
                self.job = Some(job);
                return should_render;
            }
            Slice::Said => {
                // The dialog would cover the progress card.
                job.rollback.dialog = dialog.cloned().or(job.rollback.dialog);
                out.push(Effect::HideDialog);
                announce(format!("Opening {}. Press Escape to cancel.", job.pending.what()), out);
                self.job = Some(job);
            }
            Slice::Opened(opened) => {
                if job.pending.shows_card() {
                    move_focus_off_card(out);
                    announce(format!("Opened {}.", job.pending.what()), out);
                }
                out.send(Act::Compare(Move::Close));
                (job.on_success)(*opened, out);
            }
            Slice::Failed(error) => {
                job.rollback.apply(branches, out);
                match job.on_failure {
                    Some(on_failure) => on_failure(&error, out),
                    None => out.error(error_message(&error)),
                }
            }
        }
        true
    }

    /// Cancels the opening at the user's request.
    pub(crate) fn cancel(&mut self, branches: &Branches, out: &mut Effects) {
        let Some(job) = self.job.take() else { return };
        job.rollback.apply(branches, out);
        announce(format!("Cancelled opening {}.", job.pending.what()), out);
        out.info("Cancelled. Nothing has changed.");
    }

    /// Drops the opening because another action supersedes it.
    pub(crate) fn abandon(&mut self, branches: &Branches, out: &mut Effects) {
        let Some(job) = self.job.take() else { return };
        if job.pending.shows_card() {
            announce(format!("Stopped opening {}.", job.pending.what()), out);
        }
        job.rollback.apply(branches, out);
    }

    /// The progress card, if it is shown.
    pub(crate) fn view(&self, act: &Callback<Act>) -> Html {
        let Some(job) = &self.job else { return Html::default() };
        job.pending.draw(act.reform(|_| Act::Opening(OpeningAct::Cancel)))
    }
}

impl Rollback {
    fn apply(self, branches: &Branches, out: &mut Effects) {
        if let Some(dialog) = self.dialog {
            out.push(Effect::RestoreDialog(dialog));
        }
        move_focus_off_card(out);
        header::reset_seed(branches.session().seed());
        match self.trigger {
            Trigger::Page => {}
            Trigger::Link => {
                out.send(Act::Branch(BranchAct::RecordVisit(HistoryChange::ClearLink)));
                out.schedule_save();
            }
            Trigger::History => out.send(Act::Branch(BranchAct::RecordVisit(HistoryChange::ClearLink))),
            Trigger::Exercise => out.send(Act::Course(CourseAct::Map)),
        }
    }
}

fn move_focus_off_card(out: &mut Effects) {
    if dom::exists(".opening-card :focus") {
        out.focus("[data-testid=stage]");
    }
}

fn announce(sentence: String, out: &mut Effects) {
    out.notify(Notification::AnnounceAlways(sentence));
}
