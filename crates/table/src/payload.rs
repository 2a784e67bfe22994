//! What a message carries. Contents are shown only where they are known for certain.

use replicarium_engine::sim::{Content, FileId, NodeId, OperationId, Span};
use replicarium_engine::world::{EventKind, MessageKind, MessageView, OperationKind, View};
use replicarium_session::Session;
use replicarium_stage::reply::Reply;

use crate::grid::Grid;
use crate::grid::row::FileRow;

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Payload {
    Content(Content),
    Deletion,
    Ack,
    /// A server tells the client that its write has succeeded.
    Ok,
    /// The badge of this role.
    Role(&'static str),
    /// Anything else, by its name.
    Other(&'static str),
}

impl Payload {
    pub(super) const UPDATE: Self = Self::Other("update");

    pub(super) fn from_operation(operation: OperationId, session: &Session, view: &View) -> Option<Self> {
        match view.operations.iter().rfind(|one| one.id == operation).map(|one| one.kind) {
            Some(OperationKind::Delete) => Some(Self::Deletion),
            Some(OperationKind::Read) => Some(Self::Other("read")),
            _ if session.edit_of(operation).is_some() => None,
            _ => session.written_by(operation).cloned().map(Self::Content),
        }
    }

    pub(super) fn from_message(message: &MessageView, row: Option<&FileRow>, session: &Session, view: &View) -> Self {
        let carried = || Self::from_operation(*session.operations_in(message.id).last()?, session, view);
        // Otherwise the servers exchange shards, edits or several siblings.
        let is_whole = row.is_some_and(|row| {
            !row.protocol.splits_files()
                && row.protocol.data_type().is_none()
                && (row.protocol.has_leader() || session.operations_in(message.id).len() == 1)
        });
        match message.kind {
            MessageKind::Request => carried().unwrap_or(Self::Other("request")),
            MessageKind::Update => carried().filter(|_| is_whole).unwrap_or(Self::UPDATE),
            MessageKind::FullCopy => {
                let content = carried().or_else(|| unchanged_copy(message, row?, view));
                content.filter(|_| is_whole).unwrap_or(Self::Other("copy"))
            }
            MessageKind::Ack => Self::Ack,
            MessageKind::Answer => match Reply::new(message, session, view) {
                Some(Reply::Contents(_, content)) => Self::Content(content),
                Some(Reply::Ok) => Self::Ok,
                Some(Reply::Other(words)) => Self::Other(words),
                None => Self::Other("answer"),
            },
            MessageKind::VoteRequest => Self::Other("vote request"),
            MessageKind::VoteGranted => Self::Other("vote"),
            MessageKind::VoteRefused => Self::Other("no vote"),
            _ => Self::Other(""),
        }
    }

    /// Whether it changes a copy.
    pub fn is_data(&self) -> bool {
        matches!(self, Self::Content(_) | Self::Deletion)
    }
}

/// The sender's copy, if no request can have changed it since the message left.
fn unchanged_copy(message: &MessageView, row: &FileRow, view: &View) -> Option<Payload> {
    let NodeId::Server(sender) = message.from else { return None };
    let mut changes = view.operations.iter().filter(|one| one.file == row.file && one.kind != OperationKind::Read);
    let is_unchanged = changes.all(|one| one.ended.is_some_and(|ended| ended < message.sent));
    row.content_on(sender).filter(|content| is_unchanged && !content.is_corrupt()).cloned().map(Payload::Content)
}

/// A full copy names only its group, which often has a single file.
pub(super) fn file_of(message: &MessageView, grid: &Grid, session: &Session, view: &View) -> Option<FileId> {
    if let Some(Reply::Contents(file, _)) = Reply::new(message, session, view) {
        return Some(file);
    }
    if message.file.is_some() || message.kind != MessageKind::FullCopy {
        return message.file;
    }
    let events = session.events().within(message.sent, message.sent + Span::from_micros(1));
    let group = events.iter().find_map(|event| match event.kind {
        EventKind::MessageSent { message: id, cargo, .. } if id == message.id => cargo.group,
        _ => None,
    })?;
    let mut files = grid.rows.iter().map(|row| row.file).filter(|file| session.world().group_of(*file) == Some(group));
    files.next().filter(|_| files.next().is_none())
}
