//! The front page's table and caption for any run, whatever its protocol.

mod board;
mod caption;
mod pace;
#[cfg(test)]
mod tests;

use replicarium_engine::sim::{FileId, NodeId};
use replicarium_engine::world::{BackupAction, Command, Direction, MessageKind, MessageView, View};
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use crate::advice::{Advice, Situation, Step, hint};
use crate::board::acks::AckPanel;
use crate::board::caption::{claims, receivers};
use crate::board::origin::{self, given};
use crate::board::row::Row;
use crate::board::transfer::Transfer;
use crate::board::trial::ShownTrials;
use crate::board::{Board, claim};
use crate::run::Run;
use crate::story::Caption;
use crate::timeline::AFTER_ACTION;

/// The table has room for so many servers.
pub const SERVERS_LIMIT: usize = 12;
/// The table has room for so many files, deleted ones included.
pub const FILES_LIMIT: usize = 50;
/// Further messages would only cover these.
const MESSAGES_LIMIT: usize = 32;
/// With more transfers than this, their labels would cover each other.
const LABELS_LIMIT: usize = 7;

/// Whether the table can show a cluster. It has no place for services.
#[must_use]
pub fn has_room(view: &View) -> bool {
    view.servers.len() <= SERVERS_LIMIT && view.ledger.rows.len() <= FILES_LIMIT && view.services.is_empty()
}

/// Whether this is the front page's scenario, perhaps with other settings.
#[must_use]
pub fn is_free_play(scenario: &Scenario) -> bool {
    scenario.slug == origin::SLUG && scenario.variation.is_none()
}

/// A table at one moment, with its advice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Table {
    pub(crate) board: Board,
    pub(crate) advice: Advice,
    pub(crate) messages: Vec<MessageView>,
    pub(crate) transfers: Vec<Transfer>,
    pub(crate) acks: Vec<AckPanel>,
    pub(crate) trials: ShownTrials,
    /// The backup's age in whole seconds.
    pub(crate) backup_age: Option<u64>,
    /// The row that has to be in sight.
    pub(crate) watched: Option<FileId>,
    /// The number of commands so far. With each, that row is scrolled to again.
    pub(crate) actions: usize,
}

impl Table {
    pub(crate) fn new(
        session: &Session,
        view: &View,
        board: Board,
        advice: Advice,
        messages: Vec<MessageView>,
    ) -> Self {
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
            Some(Command::RestoreFile { file, .. }) => *file == row.name,
            _ => false,
        };
        let watched = last_action
            .and_then(row_of)
            .or_else(|| first(&is_hit))
            .or_else(|| first(&|row| !receivers(row, &board).is_empty()))
            .or_else(|| advice.meant.as_ref().and_then(row_of))
            .map(|row| row.file);
        let transfers = Transfer::all(&messages, &board, session, view);
        let acks = view.servers.iter().filter_map(|server| AckPanel::of(server, session, view)).collect();
        let trials = ShownTrials::default();
        Self { board, advice, messages, transfers, acks, trials, backup_age, watched, actions: session.given() }
    }

    pub(crate) fn show_trials(&mut self, trials: ShownTrials) {
        let lost = trials.current.as_ref().and_then(|trial| self.board.row(trial.lost.first()?));
        self.watched = lost.map(|row| row.file);
        self.trials = trials;
    }

    /// Whether the transfers show what they carry. If not, they are small marks.
    pub(crate) fn has_labels(&self) -> bool {
        self.transfers.len() <= LABELS_LIMIT
    }
}

/// One moment of a run, as a table with a caption.
#[derive(Debug, PartialEq, Eq)]
pub struct Overview {
    /// What is true now.
    pub caption: Caption,
    pub(crate) table: Table,
}

impl Overview {
    /// The present moment of a run.
    #[must_use]
    pub fn of(session: &Session) -> Self {
        let view = session.view();
        let messages = drawn(&view.messages).cloned().collect();
        if !is_as_on_front_page(session) {
            let board = board::of(session, &view);
            let advice = hint::beside_table(session, &view, &board);
            return Self {
                caption: caption::of(session, &view, &board),
                table: Table::new(session, &view, board, advice, messages),
            };
        }
        let board = Board::of(session, &view);
        let is_at_rest = is_at_rest(session, &view);
        let mut advice = Situation::of(session, &view, &board, is_at_rest).advice(|| None);
        advice.offer.take_if(|offer| !matches!(offer.step, Step::Give(_)));
        advice.meant = None;
        Self {
            caption: claim::caption(&claims(session, &view, &board)),
            table: Table::new(session, &view, board, advice, messages),
        }
    }

    /// Like its stage, a story's table shows zones only if they matter.
    pub(crate) fn of_story(run: &Run) -> Self {
        let mut overview = Self::of(run.session());
        for column in &mut overview.table.board.columns {
            column.zone.take_if(|_| !run.scene().detail.zones);
        }
        overview
    }

    /// Whether it is up to date with these messages in flight.
    #[must_use]
    pub fn has_messages(&self, messages: &[MessageView]) -> bool {
        drawn(messages).eq(&self.table.messages)
    }
}

fn drawn(messages: &[MessageView]) -> impl Iterator<Item = &MessageView> {
    let is_drawn = |message: &&MessageView| {
        let is_between_servers =
            matches!([message.from, message.to], [NodeId::Server(from), NodeId::Server(to)] if from != to);
        match message.kind {
            MessageKind::VoteRequest | MessageKind::VoteGranted | MessageKind::VoteRefused => is_between_servers,
            MessageKind::Control => is_between_servers && message.file.is_some(),
            _ => crate::board::is_drawn(message),
        }
    };
    messages.iter().filter(is_drawn).take(MESSAGES_LIMIT)
}

/// The front page's words cover only what a visitor can do there.
fn is_as_on_front_page(session: &Session) -> bool {
    let is_offered = |command: &Command| match command {
        Command::Partition { side, direction: Direction::Both } => matches!(side[..], [NodeId::Server(_)]),
        Command::Write { .. }
        | Command::Read { .. }
        | Command::Delete { .. }
        | Command::SetCopies { .. }
        | Command::Kill { .. }
        | Command::Crash { .. }
        | Command::Restart { .. }
        | Command::Promote { .. }
        | Command::TakeOver { .. }
        | Command::AddServer { .. }
        | Command::RemoveServer { .. }
        | Command::Backup { action: BackupAction::Snapshot, .. }
        | Command::Restore { .. }
        | Command::RestoreFile { .. }
        | Command::HealAll => true,
        _ => false,
    };
    origin::suits(session) && given(session).all(is_offered) && !has_workload(session)
}

fn has_workload(session: &Session) -> bool {
    session.settings().clients.iter().any(|client| client.workload.is_some())
}

/// Whether the cluster has had the time to do all that it does by itself.
fn is_at_rest(session: &Session, view: &View) -> bool {
    let last_action = session.commands()[..session.given()].last().map_or(session.start(), |timed| timed.at);
    view.now >= last_action + AFTER_ACTION && view.operations.iter().all(|operation| operation.ended.is_some())
}
