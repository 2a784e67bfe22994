//! How a run moves in free play, where a table takes the place of the scene and the narrator.

use std::rc::Rc;

use replicarium_engine::replication::Importance;
use replicarium_engine::sim::{Content, FileId, OperationId, Span, Time};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, CommandError, Event, EventKind, MessageView, Placement};
use replicarium_session::{Session, Subject};

use super::{AFTER_ACTION, AwaitedWrite, Run, planned_end};
use crate::action::Action;
use crate::board::backup;
use crate::board::caption::{claims, is_writing_twice, receivers};
use crate::board::claim::caption;
use crate::board::origin::given;
use crate::board::row::{Row, Status};
use crate::board::{Board, carries_data, is_drawn};
use crate::free_play::advice::{Advice, Rescue, Situation};
use crate::free_play::guide::{Guide, LaterSteps};
use crate::pace::PaceInput;

/// The run is checked for changes at this interval, which is shorter than a message's flight.
const STEP: Span = Span::from_micros(250);
/// A visitor's write starts at this pace, which doubles every `DOUBLING_MS`.
const HURRIED_STEPS_PER_MS: f64 = 0.06;
const DOUBLING_MS: f64 = 250.0;
/// A caption holds up a visitor's action for at most this long.
const READING_MS_LIMIT: f64 = 2_000.0;

/// What free play shows at one moment.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Table {
    pub(crate) board: Board,
    pub(crate) advice: Advice,
    pub(crate) messages: Vec<MessageView>,
    /// The backup's age in whole seconds.
    pub(crate) backup_age: Option<u64>,
    /// The row that has to be in sight.
    pub(crate) watched: Option<FileId>,
    /// The number of commands so far. With each, that row is scrolled to again.
    pub(crate) actions: usize,
}

impl Table {
    pub(crate) fn new(session: &Session, board: Board, advice: Advice, messages: Vec<MessageView>) -> Self {
        let backup_age =
            board.backup_time.map(|time| session.now().since(session.start() + time).as_micros() / 1_000_000);
        let row_of = |command: &Command| match command {
            Command::Write { file, .. }
            | Command::Read { file, .. }
            | Command::Delete { file }
            | Command::SetCopies { file, .. } => board.row(file),
            _ => None,
        };
        let first = |is_it: &dyn Fn(&Row) -> bool| board.shown_rows().map(AsRef::as_ref).find(|row| is_it(row));
        let last_action = given(session).next_back();
        let is_hit = |row: &Row| match last_action {
            Some(Command::Kill { server } | Command::Crash { server }) => {
                row.placed.contains(server) && row.holders.is_empty()
            }
            Some(Command::Restore { .. }) => !row.exists(),
            _ => false,
        };
        let watched = last_action
            .and_then(row_of)
            .or_else(|| first(&is_hit))
            .or_else(|| first(&|row| !receivers(row, &board).is_empty()))
            .or_else(|| advice.meant.as_ref().and_then(row_of))
            .map(|row| row.file);
        Self { board, advice, messages, backup_age, watched, actions: session.given() }
    }
}

#[derive(Clone, Debug, Default)]
pub(super) struct FreePlay {
    loss: Option<Rescue>,
    rescue: Option<Rescue>,
    pub(super) guide: Guide,
    later: Option<LaterSteps>,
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

    pub(crate) fn guide(&self) -> Guide {
        self.free_play.as_ref().map(|state| state.guide).unwrap_or_default()
    }

    pub(crate) fn set_guide(&mut self, guide: Guide) {
        if let Some(state) = &mut self.free_play {
            state.guide = guide;
            self.show_table();
        }
    }

    pub(crate) fn lacks_later_steps(&self) -> bool {
        self.free_play.as_ref().is_some_and(|state| state.guide.needs_later_steps() && state.later.is_none())
    }

    pub(crate) fn set_later_steps(&mut self, later: LaterSteps) {
        if let Some(state) = &mut self.free_play {
            state.later = Some(later);
            self.update_table();
        }
    }

    /// Sends two writes at once, so that the second has to wait.
    pub(crate) fn write_twice(&mut self, file: &str) -> Result<(), CommandError> {
        let write = |text: &str| Command::Write {
            file: file.to_owned(),
            content: Content::new(text.as_bytes()),
            placement: Placement::EveryServer,
        };
        self.apply_all([write("Meet at 8\n"), write("Meet at 9\n")]).map(drop)
    }

    /// Takes a snapshot. The error is a sentence for the visitor.
    pub(crate) fn back_up(&mut self) -> Result<(), String> {
        let prepared = backup::prepared(&self.session)?;
        let before = std::mem::replace(&mut self.session, prepared);
        let result = self.take_over(Action::Give(backup::snapshot(&self.session)));
        match self.before_actions.last_mut() {
            Some(step) if result.is_ok() => step.session = before,
            _ => self.session = before,
        }
        result.map_err(|error| format!("That isn't possible: {error}."))
    }

    /// Takes back the kill that lost a file. The advice then leads to a second copy, and to the same kill.
    pub(crate) fn begin_rescue(&mut self, rescue: Rescue) {
        if let Some(state) = &mut self.free_play {
            state.rescue = Some(rescue);
        }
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
        let guide = self.guide();
        if let Some(step) = self.before_actions.last_mut() {
            step.guide = Some(guide);
        }
        let later = self.free_play.as_ref().and_then(|state| state.later);
        let guide = if self.session.commands().is_empty() && self.session.scenario().overrides.is_empty() {
            Guide::START
        } else {
            guide
        };
        self.free_play = Some(FreePlay { guide, later, ..FreePlay::default() });
        self.awaited = None;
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
        let before = self.before_actions.last()?.session.view().ledger.rows;
        let was_intact = |file| before.iter().any(|row| row.file == file && row.verdict != Verdict::LostAcknowledged);
        let board = Board::of(&self.session, &self.session.view());
        let lost = board.files().find(|row| row.status == Status::Lost && was_intact(row.file))?;
        Some(Rescue { file: lost.name.clone(), server })
    }

    pub(super) fn tick_table(&mut self, frame_ms: f64) {
        self.unread_ms -= frame_ms;
        if let Some(write) = self.awaited {
            return self.hurry_to_disk(write, frame_ms);
        }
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
            is_following: self.is_following_writes(),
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

    fn is_following_writes(&self) -> bool {
        self.session.given() == 0 || is_writing_twice(&self.session, &self.view)
    }

    /// Lets time pass ever faster, until a server shows the visitor's write.
    fn hurry_to_disk(&mut self, write: AwaitedWrite, frame_ms: f64) {
        let elapsed_ms = write.elapsed_ms + frame_ms;
        let mut steps = frame_ms * HURRIED_STEPS_PER_MS * (elapsed_ms / DOUBLING_MS).exp2();
        while steps > 0.0 && self.is_on_its_way(write.operation) {
            self.session.advance(self.session.now() + STEP);
            steps -= 1.0;
        }
        self.awaited = self.is_on_its_way(write.operation).then_some(AwaitedWrite { elapsed_ms, ..write });
        self.update_table();
        if !self.is_caption_current() {
            self.unread_ms = 0.0;
            self.update_table();
        }
    }

    fn is_on_its_way(&self, write: OperationId) -> bool {
        let events = self.session.events();
        let is_stored = |logged: Event| match logged.kind {
            EventKind::UpdateLogged { file, version, .. } => {
                let mut later = events.after(logged.id).about(Subject::Version(file, version));
                later.any(|event| matches!(event.kind, EventKind::UpdateOnDisk { .. }))
            }
            _ => false,
        };
        self.session.world().outcome_of(write).is_none()
            && self.session.check_room().is_ok()
            && !events.about(Subject::Operation(write)).any(is_stored)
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
        let caption = caption(&claims(&self.session, &self.view, &board));
        let is_following = self.is_following_writes();
        let Some(state) = &mut self.free_play else { return };
        state.is_waiting = caption != self.caption && self.unread_ms > 0.0;
        if state.is_waiting {
            return;
        }
        if caption != self.caption {
            let longest_ms = if is_following { f64::MAX } else { READING_MS_LIMIT };
            self.unread_ms = caption.reading_ms().min(longest_ms);
            self.caption = caption;
        }
        let now = self.session.now();
        let mut messages: Vec<MessageView> =
            self.view.messages.iter().filter(|message| is_drawn(message)).cloned().collect();
        let is_busy = self.session.world().is_restoring()
            || self.view.operations.iter().any(|operation| operation.ended.is_none());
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
        state.guide.observe(&situation, state.later);
        let advice = situation.advice(|| state.guide.prompt(&situation, state.later));
        self.messages.clone_from(&messages);
        self.shown.table = Some(Rc::new(Table::new(&self.session, board, advice, messages)));
    }
}

fn may_show(event: &Event) -> bool {
    match &event.kind {
        EventKind::MessageSent { cargo, .. } => carries_data(cargo.kind, cargo.file),
        EventKind::DiskSynced { .. } => true,
        _ => event.importance() != Importance::Routine,
    }
}
