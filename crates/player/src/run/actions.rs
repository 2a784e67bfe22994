//! The visitor's actions, with *Undo* and *Redo*.

use replicarium_engine::sim::{OperationId, Span};
use replicarium_engine::world::{Command, CommandError};
use replicarium_session::Session;

use super::Run;
use crate::action::Action;
use crate::timeline::planned_end;
use crate::undo::RedoStack;

impl Run {
    /// Whether there is an action to take back.
    pub(crate) fn can_undo(&self) -> bool {
        !self.before_actions.is_empty()
    }

    pub(crate) fn can_redo(&self) -> bool {
        !self.undone.is_empty()
    }

    /// Carries out a visitor's action. In the past, it replaces what the visitor did later.
    ///
    /// # Errors
    /// If the engine refuses it; nothing changes then.
    pub fn act(&mut self, action: Action) -> Result<(), CommandError> {
        self.apply(action.command(&self.session, &self.view))
    }

    /// Applies a command as an action of the visitor.
    ///
    /// # Errors
    /// If the engine refuses it; nothing changes then.
    pub fn apply(&mut self, command: Command) -> Result<(), CommandError> {
        self.apply_all([command]).map(drop)
    }

    /// Applies commands as one action, and returns the operation that the last one starts.
    pub(super) fn apply_all(
        &mut self,
        commands: impl IntoIterator<Item = Command>,
    ) -> Result<Option<OperationId>, CommandError> {
        let before = self.session.clone();
        // Each action has a moment of its own, so that the caption reports the last one even while the run is paused.
        if self.narrator.at() == self.session.now() && self.narrator.number() > 0 {
            self.session.advance(self.session.now() + Span::from_micros(1));
        }
        let applied = commands.into_iter().try_fold(None, |_, command| self.session.apply(command));
        if applied.is_err() {
            self.session = before;
            // The picture may be waiting for its caption, and not show the reason yet.
            if !self.is_caption_current() {
                self.show_now();
            }
            return applied;
        }
        self.before_actions.push(before.now(), before);
        self.undone = RedoStack::default();
        self.horizon = planned_end(&self.session);
        self.show_now();
        applied
    }

    pub(crate) fn mark_captioned(&mut self) {
        self.before_actions.mark_captioned(self.session.now());
    }

    /// Whether an undo would take back something that a caption describes.
    pub(crate) fn is_last_action_captioned(&self) -> bool {
        self.before_actions.is_last_captioned()
    }

    /// Takes back the last action.
    pub fn undo(&mut self) {
        if let Some(before) = self.before_actions.undo(&mut self.undone, || self.session.clone()) {
            self.show_session(before);
        }
    }

    pub(crate) fn redo(&mut self) {
        if let Some(after) = self.before_actions.redo(&mut self.undone) {
            self.show_session(after);
        }
    }

    fn show_session(&mut self, session: Session) {
        self.session = session;
        self.awaited = None;
        self.horizon = planned_end(&self.session);
        self.show_now();
    }
}
