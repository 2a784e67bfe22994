//! Everything that travels over the table: messages, the files of a new backup, and the primary's badge.

use replicarium_engine::sim::{FileId, NodeId, ServerId, Span, Time};
use replicarium_engine::world::{EventKind, MessageKind, MessageView, OperationKind, OperationView, View};
use replicarium_session::Session;

use crate::grid::Grid;
use crate::grid::failover::{BADGE_FLIGHT, Failover, FailoverPhase};
use crate::grid::recent::last_change;
use crate::grid::row::FileRow;
use crate::payload::{Payload, file_of};
use crate::time::milliseconds;

/// A snapshot takes no time in the engine. Its files are shown on their way for this long afterwards.
const BACKUP_FLIGHT: Span = Span::from_millis(20);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Place {
    Client,
    Server(ServerId),
    Backup,
}

impl From<NodeId> for Place {
    fn from(node: NodeId) -> Self {
        if let NodeId::Server(server) = node { Self::Server(server) } else { Self::Client }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Transfer {
    pub from: Place,
    pub to: Place,
    pub file: Option<FileId>,
    pub payload: Payload,
    /// Whether it ends in its file's cell. If not, it ends above the column.
    pub enters_cell: bool,
    pub sent: Time,
    pub arrives: Time,
    pub lost: Option<Time>,
    pub is_doomed: bool,
}

impl Transfer {
    pub fn all(messages: &[MessageView], grid: &Grid, session: &Session, view: &View) -> Vec<Self> {
        let mut all: Vec<Self> = messages.iter().map(|one| Self::from_message(one, grid, session, view)).collect();
        if grid.backup_time.is_some()
            && let Some(last) = last_change(session, view)
            && matches!(last.kind, EventKind::BackupTaken { .. })
            && grid.backup_time == Some(last.at.since(session.start()))
            && view.now < last.at + BACKUP_FLIGHT
        {
            all.extend(
                grid.rows
                    .iter()
                    .filter(|row| !grid.skipped_by_backup.contains(&row.file))
                    .filter_map(|row| Self::to_backup(row, last.at)),
            );
        }
        for failover in grid.failovers.iter().filter(|failover| failover.is_badge_moving(view.now)) {
            all.extend(Self::from_badge(*failover, grid.roles.leader));
        }
        all
    }

    fn new(from: Place, to: Place, payload: Payload, sent: Time, arrives: Time) -> Self {
        Self { from, to, file: None, payload, enters_cell: false, sent, arrives, lost: None, is_doomed: false }
    }

    fn from_message(message: &MessageView, grid: &Grid, session: &Session, view: &View) -> Self {
        let file = file_of(message, grid, session, view);
        let row = grid.rows.iter().map(AsRef::as_ref).find(|row| Some(row.file) == file);
        let payload = Payload::from_message(message, row, session, view);
        let mut from = message.from.into();
        let mut enters_cell = payload.is_data() && !message.doomed && message.kind != MessageKind::Answer;
        if message.kind == MessageKind::Request {
            let operations = session.operations_in(message.id);
            let request = view.operations.iter().rfind(|one| operations.contains(&one.id));
            enters_cell &= row.and_then(|row| row.primary).map(NodeId::from) == Some(message.to)
                && request.is_some_and(|request| !may_be_queued(request, session, view));
            let is_kept = row.and_then(|row| row.backup.clone()).is_some_and(|kept| Payload::Content(kept) == payload);
            if is_kept && request.is_some_and(|request| is_of_restore(request, session)) {
                from = Place::Backup;
            }
        }
        let plain = Self::new(from, message.to.into(), payload, message.sent, message.arrives);
        Self { file, enters_cell, lost: message.lost, is_doomed: message.doomed, ..plain }
    }

    /// A message of a service's traffic. An answer is told from a call by its payload.
    pub(super) fn from_call(message: &MessageView) -> Self {
        let payload = if message.kind == MessageKind::Answer { Payload::Ok } else { Payload::Other("") };
        let plain = Self::new(message.from.into(), message.to.into(), payload, message.sent, message.arrives);
        Self { lost: message.lost, is_doomed: message.doomed, ..plain }
    }

    fn to_backup(row: &FileRow, taken: Time) -> Option<Self> {
        if row.protocol.splits_files() {
            return None;
        }
        let kept = row.backup.as_ref()?;
        let source = row.primary.iter().chain(&row.holders).find(|server| row.content_on(**server) == Some(kept))?;
        let payload = Payload::Content(kept.clone());
        let plain = Self::new(Place::Server(*source), Place::Backup, payload, taken, taken + BACKUP_FLIGHT);
        Some(Self { file: Some(row.file), enters_cell: true, ..plain })
    }

    fn from_badge(Failover { old, phase }: Failover, role: &'static str) -> Option<Self> {
        let FailoverPhase::TakenOver { by, at } = phase else { return None };
        Some(Self::new(Place::Server(old), Place::Server(by), Payload::Role(role), at, at + BADGE_FLIGHT))
    }

    pub fn brings_badge_of(&self, row: &FileRow) -> bool {
        let is_from_member = row.placed.iter().any(|server| self.from == Place::Server(*server));
        self.is_badge() && is_from_member && row.primary.map(Place::Server) == Some(self.to)
    }

    /// How much of its way it has behind it, from 0 to 1.
    pub(crate) fn flown_share(&self, now: Time) -> f64 {
        let flown = milliseconds(self.lost.unwrap_or(now).min(now).since(self.sent));
        (flown / milliseconds(self.arrives.since(self.sent)).max(0.001)).min(1.0)
    }

    pub fn is_badge(&self) -> bool {
        matches!(self.payload, Payload::Role(_))
    }
}

/// Whether an earlier change of the same group has no answer yet.
fn may_be_queued(request: &OperationView, session: &Session, view: &View) -> bool {
    let group = |operation: &OperationView| session.world().group_of(operation.file);
    let mut earlier = view.operations.iter().take_while(|one| one.id != request.id);
    earlier.any(|one| one.ended.is_none() && one.kind != OperationKind::Read && group(one) == group(request))
}

/// During a restore, every other write of its files is refused before it is sent.
fn is_of_restore(request: &OperationView, session: &Session) -> bool {
    session.is_restoring()
        && session.recoveries().last().is_some_and(|restore| {
            request.started >= session.start() + restore.started
                && restore.file.as_ref().is_none_or(|file| **file == *request.name)
        })
}
