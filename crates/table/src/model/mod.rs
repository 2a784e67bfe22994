//! The table and its caption for any run, whatever its protocol.

mod advice;
mod highlight;
mod legend;
mod pace;

use replicarium_engine::sim::{FileId, NodeId};
use replicarium_engine::world::{Command, MessageKind, MessageView, OperationKind, View};
use replicarium_session::Session;

pub use self::advice::UndoState;
use crate::acks::AckPanel;
use crate::advice::Advice;
use crate::caption::Caption;
use crate::claim::writer::{claims, receivers};
use crate::evidence::Evidence;
use crate::grid::row::FileRow;
use crate::grid::{Grid, view_without_traffic};
use crate::lines;
use crate::monitor::Monitor;
use crate::origin::given;
use crate::result::ClientResult;
use crate::transfer::Transfer;
use crate::trial::ShownTrials;
use crate::verdicts::Verdicts;
use crate::wait::Wait;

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

/// A table at one moment, with its advice.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Table {
    pub grid: Grid,
    pub advice: Advice,
    pub messages: Vec<MessageView>,
    pub transfers: Vec<Transfer>,
    pub acks: Vec<AckPanel>,
    pub waits: Vec<Wait>,
    /// The results that stand beside the client.
    pub results: Vec<ClientResult>,
    pub trials: ShownTrials,
    /// None without a service, and until the code for services has arrived.
    pub monitor: Option<Monitor>,
    /// None outside the website's guide.
    pub evidence: Option<Evidence>,
    /// The backup's age in whole seconds.
    pub backup_age: Option<u64>,
    /// The row that has to be in sight.
    pub watched: Option<FileId>,
    /// The number of commands so far. With each, that row is scrolled to again.
    pub actions: usize,
    /// The protocol's rule that explains the cells.
    pub legend: Option<String>,
    pub is_client_highlighted: bool,
}

impl Table {
    pub fn new(session: &Session, view: &View, grid: Grid, advice: Advice, messages: Vec<MessageView>) -> Self {
        let backup_age =
            grid.backup_time.map(|time| session.now().since(session.start() + time).as_micros() / 1_000_000);
        let row_of = |command: &Command| match command {
            Command::Write { file, .. }
            | Command::Read { file, .. }
            | Command::Delete { file }
            | Command::SetCopies { file, .. } => grid.row(file),
            _ => None,
        };
        let first = |is_it: &dyn Fn(&FileRow) -> bool| grid.shown_rows().map(AsRef::as_ref).find(|row| is_it(row));
        let last_action = given(session).next_back();
        let is_hit = |row: &FileRow| match last_action {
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
            .or_else(|| first(&|row| !receivers(row, &grid).is_empty()))
            .or_else(|| advice.meant.as_ref().and_then(row_of))
            .map(|row| row.file);
        let transfers = Transfer::all(&messages, &grid, session, view);
        let acks = view.servers.iter().filter_map(|server| AckPanel::new(server, session, view)).collect();
        let waits = Wait::all(session, view);
        let results = ClientResult::from_last_read(session, view).into_iter().collect();
        let trials = ShownTrials::default();
        Self {
            grid,
            advice,
            messages,
            transfers,
            acks,
            waits,
            results,
            trials,
            monitor: None,
            evidence: None,
            backup_age,
            watched,
            actions: session.given(),
            legend: None,
            is_client_highlighted: false,
        }
    }

    pub fn show_trials(&mut self, trials: ShownTrials) {
        let lost =
            trials.current.as_ref().and_then(|trial| self.grid.row(trial.lost.first().or(trial.outdated.first())?));
        self.watched = lost.map(|row| row.file);
        self.trials = trials;
    }

    /// Brings what the visitors get up to date, and nothing else. Returns whether a text has changed.
    pub fn follow_visitors(&mut self, session: &Session) -> bool {
        self.monitor.as_mut().is_some_and(|monitor| monitor.follow_visitors(session, &self.grid))
    }

    /// The messages of the services' traffic.
    pub fn dots(&self) -> &[Transfer] {
        self.monitor.as_ref().map_or(&[], |monitor| &monitor.dots)
    }

    /// Whether the transfers show what they carry. If not, they are small marks.
    pub fn has_labels(&self) -> bool {
        self.transfers.len() <= LABELS_LIMIT
    }
}

/// One moment of a run, as a table with a caption.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Overview {
    /// What is true now.
    pub caption: Caption,
    pub table: Table,
}

impl Overview {
    /// It keeps the `earlier` verdicts if they still hold.
    #[must_use]
    pub fn build(session: &Session, earlier: &Verdicts, undo: &UndoState) -> Self {
        let view = view_without_traffic(session);
        let verdicts = earlier.updated(session, &view);
        let messages = drawn(&view.messages).cloned().collect();
        let grid = Grid::new(session, &view);
        let monitor = Monitor::new(session, &grid, &verdicts);
        let mut advice = advice::advice(session, &view, &grid, monitor.as_ref(), undo);
        let caption = lines::fit(&claims(session, &view, &grid, &verdicts), &mut advice, &grid.names);
        let mut table = Table::new(session, &view, grid, advice, messages);
        table.monitor = monitor;
        table.legend = legend::legend(&table.grid, session.description());
        table.watched = followed_file(session, &table.grid).or(table.watched);
        Self { caption, table }
    }

    /// The verdicts on its services, if it has any.
    #[must_use]
    pub fn verdicts(&self) -> Option<&Verdicts> {
        self.table.monitor.as_ref().map(|monitor| &monitor.verdicts)
    }

    /// Whether it is up to date with these messages in flight, none of which belongs to a service's traffic.
    #[must_use]
    pub fn has_messages(&self, messages: &[MessageView]) -> bool {
        drawn(messages).eq(&self.table.messages)
    }
}

/// The file that the user wrote last, if only faults have followed.
fn followed_file(session: &Session, grid: &Grid) -> Option<FileId> {
    match &*given(session).rfind(|command| !command.is_fault())?.plain() {
        Command::Write { file, .. } => Some(grid.row(file)?.file),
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
            _ => crate::grid::is_drawn(message),
        }
    };
    messages.iter().filter(is_drawn).take(MESSAGES_LIMIT)
}

/// Tells saved clusters apart without showing what any file holds, as in "3 servers with a.txt and b.txt".
#[must_use]
pub fn summary(session: &Session) -> String {
    let servers = replicarium_engine::text::counted(session.world().servers().count() as u64, "server");
    let mut names: Vec<String> =
        session.world().files().map(|file| replicarium_stage::words::short_name(session.file_name(file))).collect();
    // A write may not have reached a server yet.
    for operation in session.view().operations.iter().filter(|operation| operation.kind == OperationKind::Write) {
        let name = replicarium_stage::words::short_name(&operation.name);
        if !names.contains(&name) {
            names.push(name);
        }
    }
    // The visitor's own files are the newest.
    names.reverse();
    let mut parts: Vec<String> = session.world().service_names().map(crate::grid::service::noun).collect();
    match &names[..] {
        [first, rest @ ..] if rest.len() > 2 => parts.extend([first.clone(), format!("{} other files", rest.len())]),
        _ => parts.extend(names),
    }
    if parts.is_empty() { servers } else { format!("{servers} with {}", replicarium_engine::text::listed(&parts)) }
}
