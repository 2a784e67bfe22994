//! What several causes look up in a run, and how they word it.

use core::mem::discriminant;

use replicarium_engine::check::CopyHealth;
use replicarium_engine::notation::shown;
use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, OperationId, ServerId, Span, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_engine::world::{Event, EventKind, ServerStatus};
use replicarium_session::Session;
use replicarium_session::analysis::CauseSearch;

/// The events since the learner entered.
pub(super) fn events(session: &Session) -> impl DoubleEndedIterator<Item = Event> {
    session.events().within(session.start(), session.now()).iter()
}

/// A time on the learner's clock, in whole milliseconds.
pub(super) fn clock(session: &Session, at: Time) -> String {
    shown(Span::from_millis(at.since(session.start()).as_micros() / 1_000))
}

/// The first of several sentences, without its full stop. A full stop in a quotation ends none.
pub(crate) fn first_sentence(text: &str) -> &str {
    let is_quoted = |end: usize| text[..end].rfind('“') > text[..end].rfind('”');
    let end = text.match_indices(". ").map(|(end, _)| end).find(|end| !is_quoted(*end));
    end.map_or(text, |end| &text[..end]).trim_end_matches('.')
}

pub(super) fn row(session: &Session, name: &str) -> Option<LedgerRow> {
    session.ledger().rows.into_iter().find(|row| row.name == name)
}

/// The servers whose copy has this health.
pub(super) fn having(row: &LedgerRow, health: CopyHealth) -> Vec<ServerId> {
    row.copies.iter().filter(|(_, found)| *found == health).map(|(server, _)| *server).collect()
}

pub(super) fn is_up(session: &Session, server: ServerId) -> bool {
    session.view().servers.iter().any(|one| one.id == server && one.status == ServerStatus::Up)
}

/// Servers as the subject of a verb, which has these forms for one and for several.
pub(super) fn subject(servers: &[ServerId], one: &str, several: &str) -> String {
    format!("{} {}", listed(servers), if servers.len() == 1 { one } else { several })
}

/// What the protocol calls the server that leads.
pub(super) fn leader(session: &Session) -> &'static str {
    session.description().roles().map_or("primary", |roles| roles.leader)
}

/// The server that an event stops.
pub(super) fn stopped(event: &Event) -> Option<ServerId> {
    match event.kind {
        EventKind::ServerKilled { server }
        | EventKind::ServerCrashed { server, .. }
        | EventKind::ServerPaused { server }
        | EventKind::DiskWiped { server } => Some(server),
        _ => None,
    }
}

/// The server that an event brings back.
pub(super) fn returned(event: &Event) -> Option<ServerId> {
    match event.kind {
        EventKind::ServerRestarted { server, .. } | EventKind::ServerResumed { server } => Some(server),
        _ => None,
    }
}

/// The server that an event makes the leader of this file.
pub(super) fn new_leader(session: &Session, file: FileId, event: &Event) -> Option<ServerId> {
    let EventKind::BecamePrimary { server, group, .. } = event.kind else { return None };
    (session.world().group_of(file) == Some(group)).then_some(server)
}

/// A failure as a clause. It names all servers that failed in the same way at that moment.
pub(super) fn failure(session: &Session, event: &Event) -> Option<String> {
    let is_alike = |other: &&Event| other.at == event.at && discriminant(&other.kind) == discriminant(&event.kind);
    let mut servers: Vec<ServerId> = session.events().incidents().iter().filter(is_alike).filter_map(stopped).collect();
    servers.sort_unstable();
    Some(match event.kind {
        EventKind::ServerKilled { .. } => subject(&servers, "was destroyed", "were destroyed"),
        EventKind::ServerCrashed { .. } => subject(&servers, "crashed", "crashed"),
        EventKind::ServerPaused { .. } => subject(&servers, "was paused", "were paused"),
        EventKind::DiskWiped { .. } => subject(&servers, "was wiped", "were wiped"),
        EventKind::ProcessCrashed { server } => format!("the process of {server} crashed"),
        EventKind::ZoneFailed { zone } => format!("{zone} lost power"),
        _ => return None,
    })
}

/// The first failure since the learner entered, as a clause.
pub(crate) fn first_failure(session: &Session) -> Option<String> {
    events(session).find_map(|event| failure(session, &event))
}

/// A write that a server has logged.
pub(super) struct Write {
    pub file: FileId,
    pub version: Version,
    pub operation: OperationId,
    /// The server that logged it first, and when.
    pub origin: ServerId,
    pub at: Time,
    /// Its file and its version, as a sentence names them.
    pub name: String,
}

impl Write {
    /// The last write that was logged since the learner entered, to this file or to any.
    pub fn last(session: &Session, name: Option<&str>) -> Option<Self> {
        Self::last_until(session, name, session.now())
    }

    /// The last write that was acknowledged since the learner entered, to this file or to any.
    pub fn last_acknowledged(session: &Session, name: Option<&str>) -> Option<Self> {
        let acknowledged = events(session).filter_map(|event| match event.kind {
            EventKind::OperationDone { operation, file, .. }
                if name.is_none_or(|name| session.file_name(file) == name) =>
            {
                Some(operation)
            }
            _ => None,
        });
        Self::of(session, acknowledged.max()?)
    }

    /// Like [`Self::last`], up to this time.
    pub fn last_until(session: &Session, name: Option<&str>, until: Time) -> Option<Self> {
        let is_of_file = |write: &Self| name.is_none_or(|name| session.file_name(write.file) == name);
        let writes = events(session).filter_map(|event| Self::logged(session, &event)).filter(is_of_file);
        let operation = writes.filter(|write| write.at <= until).map(|write| write.operation).max()?;
        Self::of(session, operation)
    }

    /// The write of an operation.
    pub fn of(session: &Session, operation: OperationId) -> Option<Self> {
        events(session).filter_map(|event| Self::logged(session, &event)).find(|write| write.operation == operation)
    }

    fn logged(session: &Session, event: &Event) -> Option<Self> {
        let EventKind::UpdateLogged { server, file, version, operation, .. } = event.kind else { return None };
        let name = format!("{} {version}", session.file_name(file));
        Some(Self { file, version, operation, origin: server, at: event.at, name })
    }

    /// When a server first had it on disk.
    pub fn stored_at(&self, session: &Session, on: ServerId) -> Option<Time> {
        let is_stored = |event: &Event| matches!(event.kind, EventKind::UpdateOnDisk { server, operation, .. } if (server, operation) == (on, self.operation));
        events(session).find(is_stored).map(|event| event.at)
    }

    /// Whether a server can't have had it: it never stored it, and took no full copy afterwards.
    pub fn has_missed(&self, session: &Session, on: ServerId) -> bool {
        let is_full_copy =
            |event: &Event| matches!(event.kind, EventKind::FullCopyTaken { server, .. } if server == on);
        self.stored_at(session, on).is_none()
            && !events(session).any(|event| event.at >= self.at && is_full_copy(&event))
    }

    /// When its client got the ack.
    pub fn acknowledged_at(&self, session: &Session) -> Option<Time> {
        let is_ack = |event: &Event| matches!(event.kind, EventKind::OperationDone { operation, .. } if operation == self.operation);
        events(session).find(is_ack).map(|event| event.at)
    }
}

/// Why an operation went wrong. The session forgets old operations, so this looks at the moment at which it ended.
pub(super) fn why(session: &Session, operation: OperationId, ended: Time) -> Option<String> {
    let mut then = session.clone();
    then.seek(ended);
    let search = CauseSearch::for_operation(&then, operation).ok()?;
    Some(format!("{}.", first_sentence(&search.explanation().summary)))
}
