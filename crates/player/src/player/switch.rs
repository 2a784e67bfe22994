//! Changes the mode, once the run for it is open.

use replicarium_session::Session;
use replicarium_table::origin;

use super::Player;
use super::dialog::Dialog;
use super::effect::{Effect, Report};
use super::mode::Mode;
use super::opener::{Opener, Purpose};
use super::story::{Beginning, Narration};
use crate::free_play::FreePlay;
use crate::free_play::guide::Guide;
use crate::source::Source;
use crate::timeline::planned_end;

impl Player {
    pub(super) fn open(&mut self, opener: Opener) {
        self.dialog.take_if(|dialog| !matches!(dialog, Dialog::NewFile));
        self.opener = Some(opener);
        self.context.playback.set_playing(true);
        self.continue_opening();
    }

    pub(super) fn continue_opening(&mut self) {
        let Some(mut opener) = self.opener.take() else { return };
        let mut session = match opener.step((self.environment.time_slice)()) {
            Ok(Some(session)) => session,
            Ok(None) => {
                self.opener = Some(opener);
                return self.context.effects.push(Effect::NextSlice);
            }
            Err(error) if matches!(self.mode, Mode::Empty) => return self.context.report(Report::Error(error)),
            Err(error) => return self.context.show_notice(error),
        };
        // A link names a moment. A figure that plays shows how the run got there.
        if self.context.playback.is_playing && !matches!(opener.source, Source::Saved(_)) {
            session.seek(origin::replay_start(&session));
        }
        if let Some(notice) = session.engine_notice().or_else(|| session.opening_notice()) {
            self.context.show_notice(notice);
        }
        let lacks_judge = self.context.options.history && self.environment.judge.is_none();
        if self.context.options.is_front && origin::suits(&session) {
            self.show_free_play(session, &opener);
            self.context.report(Report::Ready);
        } else if !lacks_judge && let Some(narration) = self.environment.narration {
            self.show_story(session, opener, narration);
        } else {
            self.opener = Some(opener);
        }
    }

    /// If the visitor had a run before, *Undo* returns to it.
    fn show_free_play(&mut self, mut session: Session, opener: &Opener) {
        let before = self.leave_mode();
        let is_new = matches!(opener.source, Source::Scenario(..));
        if is_new {
            // The page opens on a still picture.
            let end = planned_end(&session);
            session.seek(end);
            session.advance(end);
        }
        let guide = if is_new { Guide::start(&session) } else { Guide::default() };
        self.mode = Mode::FreePlay(if let Mode::FreePlay(mut free_play) = before {
            free_play.switch_to(session);
            free_play
        } else if let Purpose::First { record, .. } = &opener.purpose {
            if let Some(notice) = record.notice() {
                self.context.show_notice(notice.to_owned());
            }
            Box::new(FreePlay::resume(session, record, guide))
        } else {
            Box::new(FreePlay::new(session, guide))
        });
    }

    fn show_story(&mut self, session: Session, opener: Opener, narration: Narration) {
        let Opener { source, purpose, .. } = opener;
        if let (Purpose::Fixed, Some(before)) = (&purpose, self.search.original()) {
            self.context.report(Report::Fixed { before: Box::new(before.clone()), after: Box::new(session.clone()) });
        }
        if let (Mode::Story(story), Purpose::Rerun | Purpose::Fixed) | (Mode::Failure(story), Purpose::Rerun) =
            (&mut self.mode, &purpose)
        {
            return (narration.rerun)(story, session, source, &mut self.context);
        }
        let beginning = match purpose {
            Purpose::First { step, .. } => Beginning::First(step),
            Purpose::Return => Beginning::Again,
            Purpose::Failure => Beginning::Failure,
            Purpose::Rerun | Purpose::Fixed => Beginning::WithoutSteps,
        };
        // The search that has made a fix goes on.
        let search = self.dialog.take_if(|dialog| matches!((&purpose, dialog), (Purpose::Fixed, Dialog::Search(_))));
        self.leave_mode();
        self.dialog = search.or(self.dialog.take());
        let judge = if self.context.options.history { self.environment.judge } else { None };
        let story = (narration.begin)(session, source, judge, beginning, &mut self.context);
        self.mode = if matches!(beginning, Beginning::Failure) { Mode::Failure(story) } else { Mode::Story(story) };
    }

    /// A dialog belongs to the run behind it. Only the form for a new file suits any run.
    fn leave_mode(&mut self) -> Mode {
        self.dialog.take_if(|dialog| !matches!(dialog, Dialog::NewFile));
        self.awaited = None;
        std::mem::take(&mut self.mode)
    }

    pub(super) fn leave_failure(&mut self) {
        self.opener.take_if(|opener| matches!(opener.purpose, Purpose::Failure));
        if matches!(self.mode, Mode::Failure(_)) {
            let original = || Opener::new(self.context.options.source.clone(), Purpose::Return);
            self.open(self.search.fixed_run().unwrap_or_else(original));
        }
    }
}
