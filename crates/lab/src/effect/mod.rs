//! What a feature asks the rest of the page to do.
//!
//! The root performs the effects in order, after the feature's handler has returned. It finishes each one, with all
//! the effects that it causes, before it starts the next. A feature that needs their results sends itself a message.

mod notification;
mod open;
mod task;

use replicarium_engine::sim::OperationId;
use replicarium_engine::world::Command;
use replicarium_session::Session;

pub(crate) use self::notification::{Notification, Toast};
pub(crate) use self::open::{OnFailure, OnSuccess, OpenRequest, Trigger};
pub(crate) use self::task::{Task, Timer};
use crate::act::{Act, BranchAct, Dialog, PlaybackAct, SavedRunsAct};
use crate::browser::history::HistoryChange;
use crate::labels::Shared;
use crate::time::timeline::Track;

pub(crate) enum Effect {
    /// Sends a message straight to its feature.
    Send(Act),
    /// Sends a message as the user would, so that an exercise or a comparison can refuse it.
    SendAsUser(Act),
    Browser(Task),
    Notify(Notification),

    Open(Box<OpenRequest>),
    /// Records what triggered the opening, if it is still in progress.
    SetTrigger(Trigger),
    AbandonOpening,

    /// Shows the run's current time.
    Refresh,
    /// Another run has become the current one.
    RunReplaced,
    /// A command in the past has started a branch.
    Forked,
    /// The user's commands have started these operations.
    CommandsApplied(Vec<OperationId>),
    /// A scan has found the whole track of the current branch.
    TrackScanned(Shared<Track>),

    /// Makes an exercise's run the current one, and applies its last command so that it can be undone.
    BeginAttempt {
        session: Box<Session>,
        last_command: Option<Command>,
    },
    /// Lets *Undo* take back the commands that were given in the simple view.
    MakeAttemptUndoable,
    /// Pauses a run that plays, until the user's next command.
    PauseUntilCommand,
    /// Returns to the lab's own runs.
    EndAttempt,
    /// Starts a run with another policy, and shows the message.
    StartRerun {
        session: Box<Session>,
        message: String,
    },
    ShowNewCluster,
    ShowFirstStep,
    /// Chooses a speed at which a variation's result comes soon.
    AwaitVariation,
    CheckVariation,

    /// The diagram has appeared (`true`) or disappeared.
    DiagramToggled(bool),
    PreferTable(bool),
    /// Shows a newly opened scenario in the view that suits it.
    ChooseView,
    SaveViewSettings,
    CloseMenu,
    /// Closes the dialog without resuming playback.
    HideDialog,
    /// Opens a dialog again, unless another one is open.
    RestoreDialog(Dialog),
    HidePolicyEditor,
    ForgetWhy,
}

#[derive(Default)]
pub(crate) struct Effects(Vec<Effect>);

impl Effects {
    pub(crate) fn push(&mut self, effect: Effect) {
        self.0.push(effect);
    }

    pub(crate) fn take(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.0)
    }

    pub(crate) fn send(&mut self, act: Act) {
        self.push(Effect::Send(act));
    }

    pub(crate) fn play(&mut self) {
        self.send(Act::Playback(PlaybackAct::Play));
    }

    pub(crate) fn pause(&mut self) {
        self.send(Act::Playback(PlaybackAct::Pause));
    }

    /// Plays another scenario. The current runs remain as a saved run.
    pub(crate) fn start_entry(&mut self, session: Session) {
        self.send(Act::SavedRuns(SavedRunsAct::Begin(Box::new(session), HistoryChange::Push)));
    }

    /// Plays a rerun. The current run remains as a branch.
    pub(crate) fn start(&mut self, session: Session) {
        self.send(Act::Branch(BranchAct::Start(Box::new(session))));
    }

    pub(crate) fn schedule_save(&mut self) {
        self.send(Act::SavedRuns(SavedRunsAct::Schedule));
    }

    /// Closes the policy editor and any dialog.
    pub(crate) fn close_overlays(&mut self) {
        self.0.extend([Effect::HidePolicyEditor, Effect::HideDialog, Effect::ForgetWhy]);
    }
}
