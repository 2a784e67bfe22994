//! Why reads returned what they did.

use replicarium_consistency::Verdict;
use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, NodeId, OperationId, ServerId, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Event, EventKind, OperationKind};
use replicarium_session::Session;

use super::run::{Write, clock, events, leader, why};

/// A read that returned something.
struct Read {
    operation: OperationId,
    file: FileId,
    version: Option<Version>,
    is_corrupt: bool,
    end: Event,
}

impl Read {
    fn all(session: &Session, name: Option<&str>) -> Vec<Self> {
        let read = |end: Event| match end.kind {
            EventKind::OperationFound { operation, file, version, corrupt, .. } => {
                Some(Self { operation, file, version, is_corrupt: corrupt, end })
            }
            _ => None,
        };
        let is_of_file = |read: &Self| name.is_none_or(|name| session.file_name(read.file) == name);
        events(session).filter_map(read).filter(is_of_file).collect()
    }

    fn began(&self, session: &Session) -> Option<Time> {
        let is_start = |event: &Event| matches!(event.kind, EventKind::OperationStarted { operation, .. } if operation == self.operation);
        events(session).find(is_start).map(|event| event.at)
    }

    /// The servers of its quorum, or else the server that answered.
    fn sources(&self, session: &Session) -> Option<Vec<ServerId>> {
        let quorum = events(session).find_map(|event| match event.kind {
            EventKind::QuorumReached { operation, servers, .. } if operation == self.operation => Some(servers),
            _ => None,
        });
        quorum.or_else(|| match session.events().find(self.end.cause?)?.kind {
            EventKind::MessageReceived { from: NodeId::Server(server), .. } => Some(vec![server]),
            _ => None,
        })
    }
}

/// Why the first stale read was stale, or else why the last read was not.
pub(super) fn of_staleness(session: &Session) -> Option<String> {
    match Read::all(session, None).into_iter().find(|read| session.missed_by(read.operation).is_some()) {
        Some(stale) => why(session, stale.operation, stale.end.at),
        None => of_last(session, None),
    }
}

/// Why the last read of this file, or of any, returned its version or failed.
pub(super) fn of_last(session: &Session, file: Option<&str>) -> Option<String> {
    let read = match last(session, file) {
        Ok(read) => read,
        Err(cause) => return cause,
    };
    if session.missed_by(read.operation).is_some() {
        return why(session, read.operation, read.end.at);
    }
    let name = session.file_name(read.file);
    let Some(write) = Write::last_until(session, Some(name), read.end.at) else {
        return Some(format!("No write to {name} came before the read, so there was no newer version to miss."));
    };
    let name = &write.name;
    if read.version < Some(write.version) {
        let began = read.began(session)?;
        let is_early = write.acknowledged_at(session).is_none_or(|at| began < at);
        return is_early.then(|| {
            format!("{name} had not been acknowledged when the read began, so the older version was still correct.")
        });
    }
    let sources = read.sources(session)?;
    let stored = |server: &ServerId| Some((write.stored_at(session, *server)?, *server));
    let (since, holder) = sources.iter().filter_map(stored).filter(|(at, _)| *at <= read.end.at).min()?;
    Some(if sources.len() > 1 {
        format!(
            "The read asked {}, and {holder} had already stored {name} at {}.",
            listed(&sources),
            clock(session, since)
        )
    } else {
        format!("The read went to {holder}, which was already serving {name}.")
    })
}

/// The last read, or else why it returned nothing.
fn last(session: &Session, name: Option<&str>) -> Result<Read, Option<String>> {
    let failed = events(session).rev().find_map(|event| match event.kind {
        EventKind::OperationRefused { operation, kind: OperationKind::Read, file, .. }
        | EventKind::OperationUnknown { operation, kind: OperationKind::Read, file, .. }
            if name.is_none_or(|name| session.file_name(file) == name) =>
        {
            Some((operation, event.at))
        }
        _ => None,
    });
    let read = Read::all(session, name).pop().filter(|read| failed.is_none_or(|(_, at)| at < read.end.at));
    read.ok_or_else(|| match failed {
        Some((operation, at)) => why(session, operation, at),
        None => Some(format!("No client completed a read{}.", name.map_or_default(|name| format!(" of {name}")))),
    })
}

/// Why the first corrupt read was corrupt, or else why the last read was not.
pub(super) fn of_corruption(session: &Session) -> Option<String> {
    if let Some(corrupt) = Read::all(session, None).into_iter().find(|read| read.is_corrupt) {
        let sources = corrupt.sources(session).unwrap_or_default();
        let rot = events(session).take_while(|event| event.id < corrupt.end.id).filter_map(|event| match event.kind {
            EventKind::CopyRotted { server, file, .. } if file == corrupt.file && sources == [server] => Some(server),
            _ => None,
        });
        let name = session.file_name(corrupt.file);
        return match rot.last() {
            Some(server) => {
                Some(format!("A bit of {name} flipped on {server}, which served that copy without noticing."))
            }
            None => why(session, corrupt.operation, corrupt.end.at),
        };
    }
    match last(session, None) {
        Ok(read) => {
            let name = session.file_name(read.file);
            Some(format!("The read went to {}, where {name} was intact.", listed(&read.sources(session)?)))
        }
        Err(cause) => cause,
    }
}

/// Why a read went back to an older version, or why none did.
pub(super) fn of_order(session: &Session, file: Option<&str>) -> Option<String> {
    let reads = Read::all(session, file);
    let goes_back = |(index, later): (usize, &Read)| {
        let is_newer = |read: &Read| read.file == later.file && read.version > later.version;
        Some((reads[..index].iter().rposition(is_newer)?, index))
    };
    let is_afterwards =
        |(newer, older): &(usize, usize)| reads[*older].began(session).is_some_and(|at| reads[*newer].end.at <= at);
    if let Some((newer, older)) = reads.iter().enumerate().filter_map(goes_back).find(is_afterwards) {
        let newer = &reads[newer];
        let write = format!("{} {}", session.file_name(newer.file), newer.version?);
        let later = listed(&reads[older].sources(session)?);
        return Some(format!(
            "{} served {write}, and a later read went to {later}, which lacked it.",
            listed(&newer.sources(session)?)
        ));
    }
    if let Some(stale) = reads.iter().find(|read| session.missed_by(read.operation).is_some()) {
        return why(session, stale.operation, stale.end.at);
    }
    if !session.consistency().report.keys.iter().all(|key| matches!(key.verdict, Verdict::Yes(_))) {
        return None;
    }
    let Some(write) = Write::last(session, file) else {
        let to_file = file.map_or_default(|file| format!(" to {file}"));
        return Some(format!("No server received a write{to_file}, so every read returned the same version."));
    };
    let Write { name, origin, .. } = &write;
    let last = reads.iter().rfind(|read| (read.file, read.version) == (write.file, Some(write.version)));
    let Some(last) = last else { return Some(format!("No read ever returned {name}, so no client saw it disappear.")) };
    let sources = last.sources(session)?;
    Some(if sources == [*origin] && session.description().has_leader() {
        format!("{origin} was still {} at the last read of {name}, so no read went back in time.", leader(session))
    } else {
        format!("{} had {name} too, so no read went back in time.", listed(&sources))
    })
}
