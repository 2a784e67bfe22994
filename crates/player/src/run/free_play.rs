//! How a run moves in free play, where a table takes the place of the scene and the narrator.

use std::rc::Rc;

use replicarium_engine::replication::Importance;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Event, EventKind, MessageView};
use replicarium_session::Session;

use super::{AFTER_ACTION, Run, planned_end};
use crate::free_play::advice::{Advice, Rescue, Situation};
use crate::free_play::board::{Board, carries_data, is_drawn};
use crate::free_play::caption::caption;
use crate::free_play::row::Status;
use crate::pace::PaceInput;

/// The run is checked for changes at this interval, which is shorter than a message's flight.
const STEP: Span = Span::from_micros(250);
/// A caption holds up a visitor's action for at most this long.
const READING_MS_LIMIT: f64 = 2_000.0;

/// What free play shows at one moment.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Table {
    pub(crate) board: Board,
    pub(crate) advice: Advice,
    pub(crate) messages: Vec<MessageView>,
}

#[derive(Clone, Debug, Default)]
pub(super) struct FreePlay {
    loss: Option<Rescue>,
    rescue: Option<Rescue>,
    /// Whether the run has stopped because its caption is out of date and has not been read yet.
    pub(super) is_waiting: bool,
}

impl Run {
    /// Switches the run to free play, which is shown as a table.
    pub(crate) fn into_free_play(mut self) -> Self {
        self.free_play = Some(FreePlay::default());
        self.show_now();
        self
    }

    pub(crate) fn table(&self) -> Option<&Rc<Table>> {
        self.shown.table.as_ref()
    }

    /// Takes back the kill that lost a file. The advice then leads to a second copy, and to the same kill.
    pub(crate) fn begin_rescue(&mut self, rescue: Rescue) {
        self.free_play = Some(FreePlay { rescue: Some(rescue), ..FreePlay::default() });
        self.undo();
        if self.session.given() == 0 {
            // The rest of the opening would distract from it.
            self.seek(self.horizon);
        }
    }

    /// Continues with another session, in a way that can be undone.
    pub(crate) fn switch_to(&mut self, session: Session) {
        let before = std::mem::replace(&mut self.session, session);
        self.keep_for_undo(before);
        self.free_play = Some(FreePlay::default());
        self.horizon = planned_end(&self.session);
        self.show_now();
    }

    /// Shows the table after an action, an undo or a seek.
    pub(super) fn show_table(&mut self) {
        let loss = self.last_loss();
        if let Some(state) = &mut self.free_play {
            state.loss = loss;
        }
        self.unread_ms = 0.0;
        // A jump is no change within the run, so it must not move the run's end.
        self.shown.table = None;
        self.update_table();
    }

    /// A file that the last action has lost.
    fn last_loss(&self) -> Option<Rescue> {
        let Command::Kill { server } = self.session.commands().last()?.command else { return None };
        let before = self.before_actions.last()?.view().ledger.rows;
        let was_intact = |file| before.iter().any(|row| row.file == file && row.verdict != Verdict::LostAcknowledged);
        let board = Board::of(&self.session, &self.session.view());
        let lost = board.files().find(|row| row.status == Status::Lost && was_intact(row.file))?;
        Some(Rescue { file: lost.name.clone(), server })
    }

    pub(super) fn tick_table(&mut self, frame_ms: f64) {
        self.unread_ms -= frame_ms;
        if !self.is_caption_current() {
            if self.unread_ms <= 0.0 {
                self.update_table();
            }
            return;
        }
        let now = self.session.now();
        let input = PaceInput {
            now,
            messages: &self.messages,
            unread_ms: self.unread_ms,
            is_following: self.session.given() == 0,
            shows_heartbeats: false,
            timeout: None,
        };
        let until = (now + self.pace.step(frame_ms, input)).min(self.horizon);
        let has_changed = self.advance_to_change(until);
        // A lost message fades without any further event.
        let has_arrived = self.messages.iter().any(|message| message.arrives <= self.session.now());
        if has_changed || has_arrived || self.is_over() {
            self.update_table();
        }
    }

    /// Runs until a time, or until something happens that the table may show. Returns whether that was so.
    fn advance_to_change(&mut self, until: Time) -> bool {
        while self.session.now() < until && self.session.check_room().is_ok() {
            let seen = self.session.events().len();
            self.session.advance((self.session.now() + STEP).min(until));
            if self.session.events().skip(seen).iter().any(|event| may_show(&event)) {
                return true;
            }
        }
        false
    }

    fn update_table(&mut self) {
        self.view = self.session.view();
        let board = Board::of(&self.session, &self.view);
        let caption = caption(&self.session, &self.view, &board);
        let Some(state) = &mut self.free_play else { return };
        state.is_waiting = caption != self.caption && self.unread_ms > 0.0;
        if state.is_waiting {
            return;
        }
        if caption != self.caption {
            let longest_ms = if self.session.given() == 0 { f64::MAX } else { READING_MS_LIMIT };
            self.unread_ms = caption.reading_ms().min(longest_ms);
            self.caption = caption;
        }
        let now = self.session.now();
        let mut messages: Vec<MessageView> =
            self.view.messages.iter().filter(|message| is_drawn(message)).cloned().collect();
        let is_busy = self.view.operations.iter().any(|operation| operation.ended.is_none());
        if is_busy || self.shown.table.as_ref().is_some_and(|shown| shown.board != board) {
            self.horizon = self.horizon.max(now + AFTER_ACTION);
        }
        let is_at_rest = now >= self.horizon;
        if is_at_rest {
            // A primary may keep resending to a server that is away.
            messages.clear();
        }
        let situation = Situation {
            session: &self.session,
            view: &self.view,
            board: &board,
            is_at_rest,
            loss: state.loss.as_ref(),
            rescue: state.rescue.as_ref(),
        };
        let advice = situation.advice();
        self.messages.clone_from(&messages);
        self.shown.table = Some(Rc::new(Table { board, advice, messages }));
    }
}

fn may_show(event: &Event) -> bool {
    match &event.kind {
        EventKind::MessageSent { cargo, .. } => carries_data(cargo.kind, cargo.file),
        EventKind::DiskSynced { .. } => true,
        _ => event.importance() != Importance::Routine,
    }
}
