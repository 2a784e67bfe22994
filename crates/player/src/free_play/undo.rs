//! Takes an action back or repeats it, together with the guide's step.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::TimedCommand;
use replicarium_session::{Opening, Session};
use replicarium_table::advice::Rescue;
use replicarium_table::backup;
use replicarium_table::opening::finish;
use replicarium_table::origin::{is_before_backup, is_untouched};
use serde::{Deserialize, Serialize};

use super::guide::{Guide, Topic};
use super::{FreePlay, Progress};
use crate::source::{self, Source};
use crate::undo::RedoStack;

/// Free play before an action.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct UndoStep {
    /// None after a reload. The run is then rebuilt when the step is needed.
    #[serde(skip)]
    session: Option<Session>,
    stored: StoredRun,
    /// The number of commands that the run had been given.
    given: usize,
    progress: Progress,
}

/// Most steps share the commands of the run that follows them, so a visitor's files are stored only once.
#[derive(Clone, Serialize, Deserialize)]
enum StoredRun {
    /// The following run, up to this time since its start.
    Prefix { clock: Span, has_backup: bool },
    /// A replay whose later commands the action discarded, in the format of saved runs.
    Discarded(Arc<[u8]>),
    /// A run that another one replaced, in the same format.
    Replaced(Arc<[u8]>),
}

impl StoredRun {
    fn open(self, following: &Session) -> Result<Session, String> {
        let opening = match self {
            Self::Discarded(bytes) | Self::Replaced(bytes) => Source::Saved(bytes).opening()?,
            Self::Prefix { clock, has_backup } => {
                let scenario = following.scenario();
                let scenario = if has_backup { Arc::clone(scenario) } else { backup::removed_from(scenario)? };
                let since_start = |timed: &TimedCommand| TimedCommand {
                    at: Time::ZERO + timed.at.since(following.start()),
                    command: timed.command.clone(),
                };
                let commands = following.commands().iter().map(since_start);
                let earlier = commands.take_while(|timed| timed.at <= Time::ZERO + clock).collect();
                Opening::like_until(&scenario, following.seed(), earlier, clock)
            }
        };
        finish(opening)
    }
}

impl UndoStep {
    fn new(session: &Session, stored: StoredRun, progress: &Progress) -> Self {
        Self { session: Some(session.clone()), stored, given: session.given(), progress: progress.clone() }
    }

    /// Whether it leads to an earlier moment of the run that follows it, and so has no other files.
    pub(super) fn is_prefix(&self) -> bool {
        matches!(self.stored, StoredRun::Prefix { .. })
    }

    fn open(&mut self, following: &Session) -> Result<&Session, String> {
        let session = self.session.take().map_or_else(|| self.stored.clone().open(following), Ok)?;
        Ok(self.session.insert(session))
    }
}

impl FreePlay {
    pub(crate) fn can_redo(&self) -> bool {
        !self.redo.is_empty()
    }

    pub(crate) fn can_undo(&self) -> bool {
        !self.undo.is_empty()
    }

    pub(crate) fn is_last_action_captioned(&self) -> bool {
        self.undo.is_last_captioned()
    }

    /// Continues with the session that an action has led to.
    pub(super) fn continue_with(&mut self, next: Session, progress: Progress) {
        let session = &self.session;
        self.keep_for_undo(if session.is_followed_by_commands() {
            StoredRun::Discarded(source::saved(session))
        } else {
            StoredRun::Prefix { clock: session.now().since(session.start()), has_backup: !session.backups().is_empty() }
        });
        self.show_session(next, progress);
    }

    /// Continues with another run. An untouched one begins the guide again.
    pub(crate) fn switch_to(&mut self, next: Session) {
        let guide = match self.progress.guide {
            _ if is_untouched(&next) => Guide::start(&next),
            // The last step's test was passed by another cluster.
            Guide { topic: Topic::Finished | Topic::Website(_), .. } => Guide::default(),
            guide => guide,
        };
        if !is_untouched(&self.session) || !is_untouched(&next) || guide.topic != self.progress.guide.topic {
            self.keep_for_undo(StoredRun::Replaced(source::saved(&self.session)));
        }
        self.show_session(next, Progress { guide, ..Progress::default() });
    }

    /// Continues with the same actions on another design. The guide stays at its step.
    pub(crate) fn continue_in(&mut self, next: Session) {
        self.keep_for_undo(StoredRun::Replaced(source::saved(&self.session)));
        let dropped = self.session.commands().len().saturating_sub(next.commands().len());
        let mut progress = self.progress.clone();
        progress.guide.since = progress.guide.since.saturating_sub(dropped);
        self.show_session(next, progress);
    }

    fn keep_for_undo(&mut self, stored: StoredRun) {
        self.undo.push(self.session.now(), UndoStep::new(&self.session, stored, &self.progress));
        self.redo = RedoStack::default();
    }

    /// Takes back the last action. With a rescue, the advice then leads to a second copy, and to the same kill.
    pub(crate) fn undo(&mut self, rescue: Option<Rescue>) -> Result<(), String> {
        let Some(step) = self.undo.newest_first().next() else { return Ok(()) };
        let session = step.open(&self.session)?.clone();
        let mut progress = step.progress.clone();
        let present =
            || UndoStep::new(&self.session, StoredRun::Replaced(source::saved(&self.session)), &self.progress);
        self.undo.undo(&mut self.redo, present);
        // The rest of the opening would distract from a rescue. In a replay, the next action would discard work again.
        let skips_to_end = (rescue.is_some() && session.given() == 0) || session.is_followed_by_commands();
        if rescue.is_some() {
            // This undo is the second step's task.
            if progress.guide.topic == Topic::FirstLoss {
                progress.guide = self.progress.guide;
            }
            progress.rescue = rescue;
            progress.loss = None;
        }
        self.show_session(session, progress);
        if skips_to_end {
            self.seek_share(1.0);
        }
        Ok(())
    }

    /// Makes the steps of *Undo* independent of the present run, which is about to be replaced.
    pub(super) fn store_last_step_whole(&mut self) -> Result<(), String> {
        if let Some(step) = self.undo.newest_first().next() {
            step.stored = StoredRun::Replaced(source::saved(step.open(&self.session)?));
        }
        Ok(())
    }

    /// Returns to the run as it was before the last undo.
    pub(crate) fn redo(&mut self) -> Result<(), String> {
        // After a reload, each run is rebuilt from the one that follows it. The newest is stored whole.
        let mut following = &self.session;
        for step in self.redo.newest_first() {
            following = step.open(following)?;
        }
        if let Some(UndoStep { session: Some(session), progress, .. }) = self.undo.redo(&mut self.redo) {
            self.show_session(session, progress);
            if self.session.is_followed_by_commands() {
                self.seek_share(1.0);
            }
        }
        Ok(())
    }

    /// Ends the guide, so that neither a redo nor an undo within this run brings it back.
    pub(crate) fn skip_guide(&mut self) {
        self.steps_of_this_run().for_each(|step| step.progress.guide = Guide::default());
        self.redo.newest_first().for_each(|step| step.progress.guide = Guide::default());
        self.set_guide(Guide::default());
    }

    /// An action in a replay may discard the first backup, and then nothing may claim that a file has one.
    pub(super) fn session_at_playhead(&self) -> Result<Session, String> {
        let session = &self.session;
        if !session.is_followed_by_commands() || !is_before_backup(session) {
            return Ok(session.clone());
        }
        StoredRun::Prefix { clock: session.now().since(session.start()), has_backup: false }.open(session)
    }

    /// An action in a replay discards the later actions, and so the steps of the guide that they completed.
    pub(super) fn progress_at_playhead(&mut self) -> Progress {
        let given = self.session.given();
        let present = self.progress.clone();
        if !self.session.is_followed_by_commands() {
            return present;
        }
        let mut steps = self.steps_of_this_run().filter(|step| step.is_prefix());
        steps.find(|step| step.given <= given).map_or(present, |step| step.progress.clone())
    }

    fn steps_of_this_run(&mut self) -> impl Iterator<Item = &mut UndoStep> {
        self.undo.newest_first().take_while(|step| !matches!(step.stored, StoredRun::Replaced(_)))
    }
}
