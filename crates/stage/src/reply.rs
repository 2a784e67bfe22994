//! What a server's reply tells its client, and which server has answered a request.

use replicarium_engine::replication::{Answer, Copy};
use replicarium_engine::sim::{Content, FileId, NodeId, ServerId};
use replicarium_engine::world::{Event, EventKind, MessageKind, MessageView, OperationView, View};
use replicarium_session::{Session, Subject};

/// The label of a reply that only confirms its request.
pub(crate) const OK: &str = "ok";

/// What a reply says.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The contents that a read gets.
    Contents(FileId, Content),
    /// The write or the call has succeeded.
    Ok,
    /// Anything else, in a few words.
    Other(&'static str),
}

impl Reply {
    /// None unless this is a server's reply to a client.
    #[must_use]
    pub fn new(message: &MessageView, session: &Session, view: &View) -> Option<Self> {
        if message.kind != MessageKind::Answer {
            return None;
        }
        let (operation, answer) = session.world().answer_in(message.id)?;
        let found = |copy: Option<&Copy>| {
            let Some(content) = copy.and_then(|copy| copy.content.clone()) else {
                return Some(Self::Other("no such file"));
            };
            Some(Self::Contents(view.operations.iter().rfind(|one| one.id == operation)?.file, content))
        };
        Some(match answer {
            Answer::Done { .. } | Answer::Served => Self::Ok,
            Answer::Found(copy) => found(copy.as_ref())?,
            Answer::Siblings(siblings) if siblings.len() > 1 => Self::Other("siblings"),
            Answer::Siblings(siblings) => found(siblings.first().map(|only| &only.copy))?,
            Answer::NotPrimary | Answer::Redirect { .. } => Self::Other("not me"),
            Answer::ServedWith { read, copy } => Self::Contents(
                session.events().about(Subject::Operation(*read)).find_map(file_of_start)?,
                copy.content.clone()?,
            ),
            Answer::FileUnavailable { .. } => Self::Other("no file"),
            Answer::Overloaded => Self::Other("too busy"),
            Answer::NotConfirmed => Self::Other("unconfirmed"),
            Answer::SteppedDown | Answer::TooFewInSync | Answer::DiskFull | Answer::Corrupt => Self::Other("refused"),
        })
    }
}

#[expect(clippy::needless_pass_by_value, reason = "a list of events yields them by value")]
fn file_of_start(event: Event) -> Option<FileId> {
    if let EventKind::OperationStarted { file, .. } = event.kind { Some(file) } else { None }
}

/// The server whose reply has completed an operation. None if it has failed, or is still waiting.
pub(crate) fn answered_by(request: &OperationView, session: &Session) -> Option<ServerId> {
    let ended = request.ended?;
    let events = session.events().within(ended, ended);
    let success = events.iter().find(|event| match event.kind {
        EventKind::OperationDone { operation, .. }
        | EventKind::OperationFound { operation, .. }
        | EventKind::OperationServed { operation, .. } => operation == request.id,
        _ => false,
    })?;
    match events.find(success.cause?)?.kind {
        EventKind::MessageReceived { from: NodeId::Server(server), .. } => Some(server),
        _ => None,
    }
}
