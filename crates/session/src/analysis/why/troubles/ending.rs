//! How an operation ended, and the same operation in another run.

use replicarium_engine::client::Refusal;
use replicarium_engine::sim::{FileId, NodeId, OperationId, Span, Time};
use replicarium_engine::world::{Event, EventKind};

use crate::analysis::{Trouble, WhyError};
use crate::session::{Session, Subject};

/// An operation that failed, returned stale or corrupt data, or was a slow call.
#[derive(Clone, Debug)]
pub(crate) struct Ending {
    pub operation: OperationId,
    pub started: Event,
    pub ended: Event,
    pub trouble: Trouble,
    /// The start of the client's request, which identifies it in a rerun. For an instance's read, that is the call.
    request: Event,
    /// How many requests like it began at the same time before it.
    rank: usize,
}

impl Ending {
    pub fn new(session: &Session, operation: OperationId) -> Result<Self, WhyError> {
        let started =
            session.events().about(Subject::Operation(operation)).next().ok_or(WhyError::NoSuchOperation(operation))?;
        let EventKind::OperationStarted { file, .. } = started.kind else {
            return Err(WhyError::NoSuchOperation(operation));
        };
        let ending = end_of(session, operation).and_then(|ended| {
            let trouble = trouble_between(session, started.at, &ended)?;
            let request = call_for(session, &started, &ended).unwrap_or_else(|| started.clone());
            let rank = requests_like(session, &request).position(|other| other.id == request.id)?;
            Some(Ending { operation, started, ended, trouble, request, rank })
        });
        ending.ok_or_else(|| WhyError::NothingWrong(session.file_name(file).to_owned()))
    }

    /// Whether the operation ends as badly in another run; none while it is pending there.
    pub fn recurs_in(&self, run: &Session) -> Option<bool> {
        let Some(request) = requests_like(run, &self.request).take(self.rank + 1).last() else { return Some(false) };
        let EventKind::OperationStarted { operation, .. } = request.kind else { return Some(false) };
        let mut end = end_of(run, operation)?;
        if self.request.id != self.started.id {
            let Some(end_of_read) = run.read_for_call(operation).and_then(|read| end_of(run, read)) else {
                return Some(false);
            };
            end = end_of_read;
        }
        Some(trouble_between(run, self.started.at, &end) == Some(self.trouble))
    }
}

fn trouble_between(session: &Session, started: Time, end: &Event) -> Option<Trouble> {
    let is_slow = slow_after(session, &end.kind).is_some_and(|limit| end.at.since(started) > limit);
    trouble_of(session, &end.kind).or(is_slow.then_some(Trouble::Slow))
}

/// How long the call that an event ends may take: the time for its work, and its client's timeout for one attempt.
pub(super) fn slow_after(session: &Session, end: &EventKind) -> Option<Span> {
    let EventKind::OperationServed { client: NodeId::Client(client), file, .. } = end else { return None };
    let capacity = session.world.describe_service(session.file_name(*file)).and_then(|service| service.capacity);
    let work = capacity.map_or(Span::ZERO, |rate| Span::from_micros(1_000_000 / u64::from(rate)));
    Some(session.settings().clients.get(usize::from(client.0).checked_sub(1)?)?.attempt_time_out + work)
}

/// What was wrong with each operation on a file that ended badly.
pub(super) fn troubles(session: &Session, file: FileId) -> impl Iterator<Item = Trouble> {
    session.events().about(Subject::File(file)).filter_map(|event| trouble_of(session, &event.kind))
}

/// The operation that an event ends, and its file.
pub(crate) fn ended(kind: &EventKind) -> Option<(OperationId, FileId)> {
    match kind {
        EventKind::OperationDone { operation, file, .. }
        | EventKind::OperationFound { operation, file, .. }
        | EventKind::OperationServed { operation, file, .. }
        | EventKind::OperationRefused { operation, file, .. }
        | EventKind::OperationUnknown { operation, file, .. } => Some((*operation, *file)),
        _ => None,
    }
}

/// What is wrong with the way in which an operation ended.
pub(crate) fn trouble_of(session: &Session, end: &EventKind) -> Option<Trouble> {
    match end {
        // The reader has failed, and not the file.
        EventKind::OperationRefused { refusal: Refusal::InstanceStopped, .. } => None,
        EventKind::OperationFound { corrupt: true, .. } => Some(Trouble::Corrupt),
        EventKind::OperationFound { operation, .. } => session.missed_by(*operation).map(|_| Trouble::Stale),
        EventKind::OperationRefused { .. } | EventKind::OperationUnknown { .. } => Some(Trouble::Failed),
        _ => None,
    }
}

/// The operation on a file that ended last.
pub(crate) fn last_ending(session: &Session, file: FileId) -> Option<OperationId> {
    session.events().about(Subject::File(file)).rev().find_map(|event| Some(ended(&event.kind)?.0))
}

fn end_of(session: &Session, operation: OperationId) -> Option<Event> {
    session.events().about(Subject::Operation(operation)).find(|event| ended(&event.kind).is_some())
}

/// The start of the call that an instance's read has answered.
fn call_for(session: &Session, started: &Event, end: &Event) -> Option<Event> {
    let EventKind::OperationStarted { operation: read, client: NodeId::Server(_), .. } = started.kind else {
        return None;
    };
    let longest_wait = session.settings().clients.iter().map(|client| client.time_out).max()?;
    let later = session.events().after(end.id).iter().take_while(|event| event.at <= end.at + longest_wait);
    let mut ends = later.filter_map(|event| Some(ended(&event.kind)?.0));
    let call = ends.find(|call| session.read_for_call(*call) == Some(read))?;
    session.events().about(Subject::Operation(call)).next()
}

/// The starts of a client's requests of the same kind at the same time as this one.
fn requests_like(session: &Session, request: &Event) -> impl Iterator<Item = Event> {
    let sender_and_kind = |event: &Event| match event.kind {
        EventKind::OperationStarted { client, kind, .. } => Some((client, kind)),
        _ => None,
    };
    let events = session.events().skip(session.events().before_time(request.at).len()).iter();
    events
        .take_while(|event| event.at == request.at)
        .filter(move |event| sender_and_kind(event) == sender_and_kind(request))
}
