//! Notices when *Undo* or *Redo* leaves a run that has captions, so that the demo can keep that run.

use replicarium_session::Session;

use super::effect::Report;
use super::message::{FreePlayMessage, Message, RunMessage};
use super::mode::Mode;

pub(super) struct Turn {
    before: Session,
    is_redo: bool,
}

impl Turn {
    /// None if the message can't leave a captioned run.
    pub(super) fn begin(message: &Message, mode: &Mode) -> Option<Self> {
        let is_redo = matches!(message, Message::Run(RunMessage::Redo));
        // The advice's button may be an undo too.
        let may_undo = matches!(
            message,
            Message::Run(RunMessage::Undo) | Message::FreePlay(FreePlayMessage::Follow(_) | FreePlayMessage::Advance)
        );
        if is_redo || (may_undo && mode.is_last_action_captioned()) {
            Some(Self { before: mode.session()?.clone(), is_redo })
        } else {
            None
        }
    }

    pub(super) fn finish(self, mode: &Mode) -> Option<Report> {
        let after = mode.session()?;
        let has_left = if self.is_redo {
            mode.is_last_action_captioned()
        } else {
            !after.commands().starts_with(self.before.commands())
        };
        has_left.then(|| Report::Undone { before: Box::new(self.before), after: Box::new(after.clone()) })
    }
}
