//! The front page's table and caption for any run, whatever its protocol.

mod advice;
pub mod backup;
mod board;
mod caption;
mod highlight;
mod legend;
mod pace;
mod subject;
#[cfg(test)]
mod tests;

use replicarium_engine::sim::{FileId, NodeId};
use replicarium_engine::world::{BackupAction, Command, Direction, MessageKind, MessageView, OperationKind, View};
use replicarium_scenario::Scenario;
use replicarium_session::Session;

pub use self::advice::UndoState;
pub(crate) use self::subject::is_table_story;
pub use self::subject::needs_stage;
use crate::advice::Advice;
pub use crate::advice::Rescue;
use crate::board::acks::AckPanel;
use crate::board::caption::{claims, receivers};
use crate::board::monitor::Monitor;
use crate::board::origin::{self, given, has_workload};
use crate::board::result::ClientResult;
use crate::board::row::Row;
use crate::board::transfer::Transfer;
use crate::board::trial::ShownTrials;
use crate::board::wait::Wait;
use crate::board::{Board, claim, view_without_traffic};
use crate::run::Run;
use crate::story::Caption;
use crate::verdicts::Verdicts;

/// The table has room for so many servers.
pub const SERVERS_LIMIT: usize = 12;
/// The table has room for so many files and services, deleted files included.
pub const FILES_LIMIT: usize = 50;
/// Further messages would only cover these.
const MESSAGES_LIMIT: usize = 32;
/// With more transfers than this, their labels would cover each other.
const LABELS_LIMIT: usize = 7;

/// Whether the table can show a cluster.
#[must_use]
pub fn has_room(view: &View) -> bool {
    view.servers.len() <= SERVERS_LIMIT && view.ledger.rows.len() + view.services.len() <= FILES_LIMIT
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
    pub(crate) waits: Vec<Wait>,
    /// The results that stand beside the client.
    pub(crate) results: Vec<ClientResult>,
    pub(crate) trials: ShownTrials,
    /// None without a service, and until the code for services has arrived.
    pub(crate) monitor: Option<Monitor>,
    /// The backup's age in whole seconds.
    pub(crate) backup_age: Option<u64>,
    /// The row that has to be in sight.
    pub(crate) watched: Option<FileId>,
    /// The number of commands so far. With each, that row is scrolled to again.
    pub(crate) actions: usize,
    /// The protocol's rule that explains the cells.
    pub(crate) legend: Option<String>,
    pub(crate) is_client_highlighted: bool,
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
        let waits = Wait::all(session, view);
        let results = ClientResult::of_last_read(session, view).into_iter().collect();
        let trials = ShownTrials::default();
        Self {
            board,
            advice,
            messages,
            transfers,
            acks,
            waits,
            results,
            trials,
            monitor: None,
            backup_age,
            watched,
            actions: session.given(),
            legend: None,
            is_client_highlighted: false,
        }
    }

    pub(crate) fn show_trials(&mut self, trials: ShownTrials) {
        let lost =
            trials.current.as_ref().and_then(|trial| self.board.row(trial.lost.first().or(trial.outdated.first())?));
        self.watched = lost.map(|row| row.file);
        self.trials = trials;
    }

    /// The messages of the services' traffic.
    pub(crate) fn dots(&self) -> &[Transfer] {
        self.monitor.as_ref().map_or(&[], |monitor| &monitor.dots)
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
        Self::with(session, &Verdicts::default(), &UndoState::default())
    }

    /// The same, with the advice that needs *Undo*. It keeps the `earlier` verdicts if they still hold.
    #[must_use]
    pub fn with(session: &Session, earlier: &Verdicts, undo: &UndoState) -> Self {
        let view = view_without_traffic(session);
        let verdicts = earlier.updated(session, &view);
        let messages = drawn(&view.messages).cloned().collect();
        let is_as_on_front_page = is_as_on_front_page(session);
        let board = if is_as_on_front_page { Board::of(session, &view) } else { board::of(session, &view) };
        let caption = if is_as_on_front_page {
            claim::caption(&claims(session, &view, &board, &verdicts))
        } else {
            caption::of(session, &view, &board, &verdicts)
        };
        let monitor = Monitor::of(session, &board, &verdicts);
        let advice = advice::of(session, &view, &board, monitor.as_ref(), undo, is_as_on_front_page);
        let mut table = Table::new(session, &view, board, advice, messages);
        table.monitor = monitor;
        if table.monitor.is_some() {
            // With each message of the traffic, the table is out of date.
            table.messages = drawn(&session.messages()).cloned().collect();
        }
        table.legend = legend::of(&table.board, session.description()).filter(|_| !is_as_on_front_page);
        table.watched = followed_file(session, &table.board).or(table.watched);
        Self { caption, table }
    }

    /// The same without the advice and the marks, which could give an exercise's answer away.
    #[must_use]
    pub fn of_exercise(session: &Session, earlier: &Verdicts) -> Self {
        let mut overview = Self::with(session, earlier, &UndoState::default());
        overview.table.advice = Advice::default();
        overview.table.monitor = overview.table.monitor.map(Monitor::without_marks);
        overview
    }

    /// The verdicts on its services, if it has any.
    #[must_use]
    pub fn verdicts(&self) -> Option<&Verdicts> {
        self.table.monitor.as_ref().map(|monitor| &monitor.verdicts)
    }

    /// Like its stage, a story's table shows zones only if they matter.
    pub(crate) fn of_story(run: &Run) -> Self {
        let mut overview = Self::with(run.session(), run.verdicts(), &UndoState::default());
        overview.table.monitor = overview.table.monitor.map(Monitor::without_marks);
        for column in &mut overview.table.board.columns {
            column.zone.take_if(|_| !run.scene().detail.zones);
        }
        overview.table.highlight(run.highlights());
        overview.table.results = run.scene().clients.iter().filter_map(ClientResult::of).collect();
        // The scene knows whether the story is about heartbeats.
        overview.table.waits = Wait::of_scene(run.scene());
        overview
    }

    /// Whether it is up to date with these messages in flight.
    #[must_use]
    pub fn has_messages(&self, messages: &[MessageView]) -> bool {
        drawn(messages).eq(&self.table.messages)
    }
}

/// The file that the user wrote last, if only faults have followed.
fn followed_file(session: &Session, board: &Board) -> Option<FileId> {
    match &*given(session).rfind(|command| !command.is_fault())?.plain() {
        Command::Write { file, .. } => Some(board.row(file)?.file),
        _ => None,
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
        | Command::AddService { .. }
        | Command::RemoveService { .. }
        | Command::SetInstances { .. }
        | Command::SetService { .. }
        | Command::SetTraffic { .. }
        | Command::HealAll => true,
        _ => false,
    };
    origin::suits(session) && given(session).all(is_offered) && !has_workload(session)
}

/// Tells saved clusters apart without showing what any file holds, as in "3 servers with a.txt and b.txt".
#[must_use]
pub fn summary(session: &Session) -> String {
    let servers = replicarium_engine::text::counted(session.world().servers().count() as u64, "server");
    let mut names: Vec<String> =
        session.world().files().map(|file| crate::story::short_name(session.file_name(file))).collect();
    // A write may not have reached a server yet.
    for operation in session.view().operations.iter().filter(|operation| operation.kind == OperationKind::Write) {
        let name = crate::story::short_name(&operation.name);
        names.extend((!names.contains(&name)).then_some(name));
    }
    // The visitor's own files are the newest.
    names.reverse();
    names.splice(..0, session.world().service_names().map(crate::board::service::noun));
    if names.is_empty() { servers } else { format!("{servers} with {}", named_first(&names)) }
}

fn named_first(names: &[String]) -> String {
    match names {
        [first, rest @ ..] if rest.len() > 2 => format!("{first} and {} other files", rest.len()),
        _ => replicarium_engine::text::listed(names),
    }
}
