//! The acks that a primary waits for, and the updates in its queue.

use replicarium_engine::sim::{FileId, OperationId, ServerId};
use replicarium_engine::world::{EventKind, MessageKind, OperationKind, ServerStatus, ServerView, View};
use replicarium_session::{Session, Subject};

use crate::contents::{LABEL_CHARACTERS, change_label};
use crate::words::{list, short_name};

/// A longer queue moves too quickly for its texts to be read.
const LABELLED_LIMIT: usize = 4;

/// A server that waits for acks.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "the names say it")]
pub struct Waiting {
    pub server: ServerId,
    /// A sentence that names the servers whose acks are missing.
    pub text: String,
    pub queue: Option<Queue>,
}

/// The updates that a primary has received and may not send yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Queue {
    /// The file of the first.
    pub file: FileId,
    /// The text of the first, or else the name of its file.
    pub label: String,
    /// How many wait behind it.
    pub more: usize,
}

impl Waiting {
    pub(super) fn new(server: &ServerView, session: &Session, view: &View) -> Option<Self> {
        if server.status != ServerStatus::Up || server.station.is_some() {
            return None;
        }
        let waiting = server.waiting.as_ref()?;
        let needed = waiting.acks_needed.checked_sub(waiting.acks).filter(|needed| *needed > 0)?;
        let more = if waiting.acks > 0 { " more" } else { "" };
        let more = if needed == 1 { format!("one{more} ack") } else { format!("{needed}{more} acks") };
        let acks = match waiting.missing.as_slice() {
            [] => format!("{more}, but none can come"),
            few if few.len() < needed => format!("{more}, but only {} can come", few.len()),
            [only] => format!("{only}'s ack"),
            all if all.len() == needed => format!("acks from {}", list(all, 2, "replicas")),
            _ => more,
        };
        let what = if waiting.queued > 0 { "The next update" } else { "The write" };
        let text = session.reword(format!("{what} waits for {acks}."));
        let queue = if waiting.queued > 0 { Queue::new(server.id, session, view) } else { None };
        Some(Self { server: server.id, text, queue })
    }
}

impl Queue {
    fn new(server: ServerId, session: &Session, view: &View) -> Option<Self> {
        let queued = session.window(server)?.queued;
        let file = *queued.first()?;
        let text = first_queued_write(&queued, session, view)
            .and_then(|write| change_label(session, write, false, LABEL_CHARACTERS));
        let label = text.unwrap_or_else(|| short_name(session.file_name(file)));
        Some(Self { file, label, more: queued.len() - 1 })
    }
}

/// A queue lists only files. Its first write is known if it matches one client's requests that are delivered but not logged.
#[must_use]
pub fn first_queued_write(queued: &[FileId], session: &Session, view: &View) -> Option<OperationId> {
    if queued.len() > LABELLED_LIMIT {
        return None;
    }
    let requests = view.messages.iter().filter(|message| message.kind == MessageKind::Request);
    let in_flight: Vec<OperationId> = requests.flat_map(|message| session.operations_in(message.id)).collect();
    let is_logged = |write: OperationId| {
        session
            .events()
            .about(Subject::Operation(write))
            .any(|event| matches!(event.kind, EventKind::UpdateLogged { .. }))
    };
    let pending = view.operations.iter().filter(|one| one.ended.is_none() && one.kind != OperationKind::Read);
    let unlogged: Vec<_> = pending.filter(|one| !in_flight.contains(&one.id) && !is_logged(one.id)).collect();
    let first = unlogged.first()?;
    let matches_queue = unlogged.iter().map(|one| &one.file).eq(queued);
    (matches_queue && unlogged.iter().all(|one| one.client == first.client)).then_some(first.id)
}
