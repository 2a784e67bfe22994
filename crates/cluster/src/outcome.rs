//! Turns what a client saw into a value or a typed error.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::client::{Outcome, Refusal};
use replicarium_engine::replication::Copy;
use replicarium_engine::sim::{Content, FileId, OperationId};
use replicarium_engine::world::{Advice, EventKind, Intervention, OperationKind, World};
use replicarium_session::{Session, Subject};

use crate::error::{Error, ErrorKind};

/// A client's operation.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Operation {
    pub id: OperationId,
    pub kind: OperationKind,
    pub file: FileId,
    /// Whether it names the only server that its client may ask.
    pub is_via: bool,
}

/// What a client got. Only a call has more than bytes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Reply {
    /// They are empty for a write.
    pub bytes: Vec<u8>,
    pub server: String,
    pub is_stale: bool,
    pub siblings: Vec<Vec<u8>>,
}

/// Whether a file's current contents are lost. The ledger's verdict also remembers losses that were overwritten since.
pub(crate) fn is_lost(world: &World, file: FileId) -> bool {
    let is_current = |operation| world.frontier(file).iter().any(|revision| revision.write.operation == operation);
    world.lost_writes(file).iter().any(|lost| is_current(lost.operation))
}

/// The ledger's reason for its verdict on a file.
pub(crate) fn ledger_reason(session: &Session, file: FileId) -> String {
    session.named(session.world().ledger_row(file).reason)
}

pub(crate) fn loss(session: &Session, file: FileId) -> Error {
    let reason = ledger_reason(session, file);
    Error::new(ErrorKind::Lost, format!("An acknowledged write of {} was lost. {reason}", session.file_name(file)))
}

/// The cause already says what the request waited for, but not what a takeover risks.
fn after_cause(advice: &Advice) -> String {
    match advice.intervention {
        Intervention::Promote(..) | Intervention::ForceConfiguration(..) => format!(" {advice}"),
        _ => format!(" {}.", advice.imperative()),
    }
}

impl Operation {
    /// Call it at the moment when the operation ends.
    pub fn result(self, session: &Session, outcome: &Outcome) -> Result<Reply, Error> {
        match outcome {
            Outcome::Done(_) => Ok(Reply::default()),
            Outcome::Served => self.response(session),
            Outcome::Found(copy) => Ok(Reply { bytes: self.value(session, copy.as_ref())?, ..Reply::default() }),
            Outcome::Refused(_) if self.kind == OperationKind::Call => Err(self.failed_call(session)),
            Outcome::Unknown => {
                Err(self.failure(session, ErrorKind::OutcomeUnknown, "may or may not have been applied"))
            }
            Outcome::Refused(_) if self.kind == OperationKind::Read && is_lost(session.world(), self.file) => {
                Err(loss(session, self.file))
            }
            Outcome::Refused(Refusal::Corrupt) => Err(self.failure(session, ErrorKind::Corrupt, "failed")),
            Outcome::Refused(_) => Err(self.failure(session, ErrorKind::Unavailable, "failed")),
        }
    }

    fn response(self, session: &Session) -> Result<Reply, Error> {
        let Some(call) = session.world().call_view(self.id) else { return Ok(Reply::default()) };
        let content = call.copy.as_ref().and_then(|copy| copy.content.as_ref());
        let bytes = content.map_or_default(|content| content.bytes().to_vec());
        if content.is_some_and(Content::is_corrupt) {
            let reason = format!("The call to {} returned corrupt data.", session.file_name(self.file));
            return Err(self.call_error(session, ErrorKind::Corrupt, reason).with_values(vec![bytes]));
        }
        let server = call.server.map_or_default(|server| session.names().label(server));
        let Some(read) = call.read.and_then(|read| Self::read(session, read)) else {
            return Ok(Reply { bytes, server, is_stale: call.is_stale, siblings: Vec::new() });
        };
        if read.has_missed_lost_write(session, call.copy.as_ref()) {
            let reason = loss(session, read.file).reason().to_owned();
            return Err(self.call_error(session, ErrorKind::Lost, reason).with_values(vec![bytes]));
        }
        let values = read.values(session.world(), call.copy.as_ref());
        let siblings = if values.len() > 1 { values } else { Vec::new() };
        Ok(Reply { bytes, server, is_stale: call.is_stale, siblings })
    }

    /// The read that an instance made for a call.
    fn read(session: &Session, id: OperationId) -> Option<Self> {
        session.events().about(Subject::Operation(id)).rev().find_map(|event| match event.kind {
            EventKind::OperationStarted { kind, file, .. } => Some(Self { id, kind, file, is_via: false }),
            _ => None,
        })
    }

    fn failed_call(self, session: &Session) -> Error {
        let world = session.world();
        let name = session.file_name(self.file);
        let file = world.describe_service(name).and_then(|service| service.reads);
        let kind = if file.is_some_and(|file| is_lost(world, file)) { ErrorKind::Lost } else { ErrorKind::Unavailable };
        let cause = session.failure(self.id).map(|cause| format!(": {}", session.named(cause.in_the_past())));
        self.call_error(session, kind, format!("The call to {name} failed{}.", cause.unwrap_or_default()))
    }

    /// Says what happened to this call, and then the service's verdict, which has the advice.
    fn call_error(self, session: &Session, kind: ErrorKind, reason: String) -> Error {
        match session.service_row(session.file_name(self.file)) {
            Some(row) if session.world().clients().count() > 1 => {
                Error::new(kind, format!("{reason} For the first client, {}", row.reason))
            }
            Some(row) => Error::new(kind, format!("{reason} {}", row.reason)),
            None => Error::new(kind, reason),
        }
    }

    fn failure(self, session: &Session, kind: ErrorKind, what_happened: &str) -> Error {
        let noun = match self.kind {
            OperationKind::Write => "write",
            OperationKind::Read => "read",
            OperationKind::Delete => "deletion",
            OperationKind::Call => "call",
        };
        let file = session.file_name(self.file);
        let world = session.world();
        if !world.servers().any(|server| world.is_up(server)) {
            return Error::new(kind, format!("The {noun} of {file} {what_happened}: no server was running."));
        }
        let advice = session.advice(self.file).filter(|advice| advice.blocker.stops_requests());
        let asks_primary = self.is_via && self.kind == OperationKind::Read && world.asks_primary(self.id);
        let has_leader = || world.describe(self.file).is_some_and(|file| file.leader.is_some());
        let hint = (asks_primary && has_leader())
            .then(|| " To read a replica's own copy, use from instead of via.".to_owned());
        let advice = advice.map(|advice| session.named(after_cause(&advice))).or(hint).unwrap_or_default();
        let cause = session.failure(self.id).map(|cause| format!(": {}", session.named(cause.in_the_past())));
        Error::new(kind, format!("The {noun} of {file} {what_happened}{}.{advice}", cause.unwrap_or_default()))
    }

    fn contents<'a>(self, world: &'a World, newest: Option<&'a Copy>) -> impl Iterator<Item = &'a Content> {
        world.siblings(self.id).iter().chain(newest).filter_map(|copy| copy.content.as_ref())
    }

    /// The different values that a read found, oldest first. A retried write can leave the same value twice.
    fn values(self, world: &World, newest: Option<&Copy>) -> Vec<Vec<u8>> {
        let mut values: Vec<Vec<u8>> = Vec::new();
        for bytes in self.contents(world, newest).map(Content::bytes) {
            if values.iter().all(|value| value != bytes) {
                values.push(bytes.to_vec());
            }
        }
        values
    }

    fn value(self, session: &Session, newest: Option<&Copy>) -> Result<Vec<u8>, Error> {
        let world = session.world();
        let file = session.file_name(self.file);
        let mut values = self.values(world, newest);
        let error = if self.contents(world, newest).any(Content::is_corrupt) {
            Error::new(ErrorKind::Corrupt, format!("The read of {file} returned corrupt data."))
        } else if let Some(error) = self.missed_write(session, newest) {
            error
        } else if values.len() > 1 {
            let reason = format!("{file} has {} concurrent values. Write it again to replace them.", values.len());
            Error::new(ErrorKind::Conflict, reason)
        } else if let Some(value) = values.pop() {
            return Ok(value);
        } else if world.asks_primary(self.id) {
            Error::new(ErrorKind::NotFound, format!("The read found no file named {file}."))
        } else {
            Error::new(ErrorKind::NotFound, format!("The server that was asked has no file named {file}."))
        };
        Err(error.with_values(values))
    }

    fn missed_write(self, session: &Session, found: Option<&Copy>) -> Option<Error> {
        let world = session.world();
        // A read from a replica asks for whatever that server has.
        if !world.asks_primary(self.id) {
            return None;
        }
        if self.has_missed_lost_write(session, found) {
            return Some(loss(session, self.file));
        }
        let missed = session.missed_by(self.id)?;
        let file = session.file_name(self.file);
        let reason = format!("The read of {file} missed {missed}, which was acknowledged before the read began.");
        Some(Error::new(ErrorKind::Stale, reason))
    }

    fn has_missed_lost_write(self, session: &Session, found: Option<&Copy>) -> bool {
        let world = session.world();
        // A delayed retry can undo a write that overlapped it, and then the read doesn't count as stale.
        let is_other_write = found.is_some_and(|copy| !world.frontier(self.file).contains(&copy.revision()));
        if is_other_write && is_lost(world, self.file) {
            return true;
        }
        let Some(missed) = session.missed_by(self.id) else { return false };
        let was_replaced = || world.frontier(self.file).iter().all(|revision| revision.version != missed);
        let was_dropped = || was_replaced() && world.lost_writes(self.file).iter().any(|lost| lost.version == missed);
        is_lost(world, self.file) || was_dropped()
    }
}
