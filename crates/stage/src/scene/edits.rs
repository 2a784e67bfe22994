//! Edits on their way, and the changes that each server has applied or ignored.

use replicarium_engine::replication::{Describe as _, Edit, Property};
use replicarium_engine::sim::{Content, FileId, MessageId, NodeId, OperationId, ServerId};
use replicarium_engine::world::{Event, EventKind, MessageKind, MessageView, View};
use replicarium_session::{Session, Subject};

use super::card::Card;
use super::chip::AppliedChange;
use super::outcome::APPLIED_AGAIN;
use super::{DUPLICATE, Scene};
use crate::contents::{LABEL_CHARACTERS, edit_label, short_text};
use crate::excerpt::{Excerpt, recent_contents};
use crate::painter::LABELS_LIMIT;
use crate::reply::Reply;
use crate::words::shortened;

/// A message with more edits is labelled with their number.
const EDITS_LIMIT: usize = 3;
/// A card keeps so many changes, from so many of the file's last events.
const CHANGES_LIMIT: usize = 6;
const EVENTS_LIMIT: usize = 300;

/// What a server adds to a file for this write, unless that is a whole value.
fn delta_label(session: &Session, file: FileId, write: OperationId) -> Option<String> {
    session.edit_of(write).or(session.increment_of(file, write).map(Edit::Increment).as_ref()).map(edit_label)
}

fn quoted(content: &Content, file: FileId, session: &Session, view: &View) -> Option<String> {
    let excerpt = Excerpt::new(content, &recent_contents(file, session, view))?;
    Some(format!("“{}”", excerpt.within(LABEL_CHARACTERS)))
}

pub(super) fn replies(session: &Session, view: &View) -> Vec<(MessageId, Reply)> {
    let answers = view.messages.iter().filter(|message| message.kind == MessageKind::Answer).take(LABELS_LIMIT);
    answers.filter_map(|message| Some((message.id, Reply::new(message, session, view)?))).collect()
}

/// What requests, updates and replies carry. Only the servers of a CRDT send each other edits.
pub(super) fn payloads(session: &Session, view: &View) -> Vec<(MessageId, String)> {
    let payload = |message: &MessageView| {
        if let Some(Reply::Contents(file, content)) = Reply::new(message, session, view) {
            return quoted(&content, file, session, view);
        }
        if !matches!(message.kind, MessageKind::Request | MessageKind::Update) {
            return None;
        }
        let file = message.file?;
        let writes = session.operations_in(message.id);
        let protocol = if session.is_edited(file) { session.describe(file)?.protocol } else { session.description() };
        let label = |write, as_edit: bool| {
            if as_edit && let Some(edit) = session.edit_of(write) {
                return Some(edit_label(edit));
            }
            quoted(session.written_by(write)?, file, session, view)
        };
        match writes[..] {
            [write] if matches!(message.from, NodeId::Client(_)) => {
                label(write, protocol.has(Property::AppliesEdits) || protocol.has(Property::ResolvesWrites))
            }
            [_, ..] if protocol.data_type().is_some() && writes.len() <= EDITS_LIMIT => {
                let mut edits = Vec::new();
                for write in writes {
                    edits.push(delta_label(session, file, write)?);
                }
                Some(edits.join(", "))
            }
            [write] if !session.is_batch(message.id) && !protocol.splits_files() => label(write, false),
            _ => None,
        }
    };
    view.messages
        .iter()
        .filter(|message| message.file.is_some() || message.kind == MessageKind::Answer)
        .take(LABELS_LIMIT)
        .filter_map(|message| Some((message.id, payload(message)?)))
        .collect()
}

/// Lists the changes of the file that was edited last, on the servers that apply edits themselves.
pub(super) fn add_to_cards(Scene { cards, clients, .. }: &mut Scene, session: &Session, view: &View) -> Option<()> {
    let file = view.operations.iter().rfind(|one| session.is_edited(one.file))?.file;
    let protocol = session.describe(file)?.protocol;
    let is_crdt = protocol.data_type().is_some();
    let events: Vec<Event> = session.events().about(Subject::File(file)).rev().take(EVENTS_LIMIT).collect();
    let since = session.events().from(events.last()?.id);
    for card in cards.iter_mut().filter(|card| is_crdt || card.is_leader && protocol.has(Property::AppliesEdits)) {
        let reset = since.incidents().iter().rfind(|event| resets(&event.kind) == Some(card.id)).map(|event| event.id);
        for event in events.iter().rev().filter(|event| Some(event.id) > reset) {
            let Some(change) = change_at(card, file, event, session, is_crdt) else { continue };
            // A duplicate can arrive before the original is on disk.
            let duplicate =
                card.changes.iter().position(|one| one.operation == change.operation && change.fate.is_empty());
            card.changes.insert(duplicate.unwrap_or(card.changes.len()), change);
        }
        // Adding an item to a set again does no harm.
        let is_harmful = !is_crdt || session.has_counted_twice(file);
        for outcome in clients
            .iter_mut()
            .filter_map(|client| client.outcome.as_mut())
            .filter(|one| is_harmful && one.tone == "good")
        {
            if card.changes.iter().any(|one| one.operation == outcome.operation && one.fate == "again") {
                APPLIED_AGAIN.clone_into(&mut outcome.status);
                outcome.tone = "bad";
            }
        }
        if is_crdt && is_harmful && card.changes.iter().any(|one| one.fate == "again") {
            card.chips.iter_mut().filter(|chip| chip.file == file).for_each(|chip| chip.mark_value(DUPLICATE));
        }
        card.changes.drain(..card.changes.len().saturating_sub(CHANGES_LIMIT));
    }
    Some(())
}

/// The server whose value no longer follows from the changes that it has applied.
fn resets(event: &EventKind) -> Option<ServerId> {
    match *event {
        EventKind::ServerKilled { server }
        | EventKind::DiskWiped { server }
        | EventKind::UnsyncedLost { server }
        | EventKind::Truncated { server, .. }
        | EventKind::FullCopyTaken { server, .. } => Some(server),
        _ => None,
    }
}

fn change_at(card: &Card, file: FileId, event: &Event, session: &Session, is_crdt: bool) -> Option<AppliedChange> {
    let known = |operation| card.changes.iter().rfind(|change| change.operation == operation && change.fate.is_empty());
    let (operation, version, fate) = match event.kind {
        EventKind::UpdateOnDisk { server, operation, version, .. } if server == card.id => match known(operation) {
            None => (operation, version, ""),
            // Two sites have accepted one request, and only one of their updates counts.
            Some(_) if is_crdt && !session.has_counted_twice(file) => (operation, version, "ignored"),
            Some(_) => (operation, version, "again"),
        },
        EventKind::RequestRepeated { server, operation, .. } if server == card.id => {
            (operation, known(operation)?.version, "ignored")
        }
        EventKind::Protocol { server, ref fact, .. } if server == card.id => {
            let (version, is_applied) = fact.duplicate()?;
            // The first delivery may not be on this disk yet, so the site that accepted the write names it.
            let mut earlier = session.events().before(event.id).about(Subject::Version(file, version));
            let operation = earlier.find_map(|event| match event.kind {
                EventKind::UpdateLogged { operation, .. } => Some(operation),
                _ => None,
            })?;
            (operation, version, if is_applied { "again" } else { "ignored" })
        }
        _ => return None,
    };
    let delta = if version.0 > 1 || session.edit_of(operation).is_some() {
        delta_label(session, file, operation)
    } else {
        None
    };
    let label = match (delta, session.written_by(operation).and_then(short_text)) {
        (Some(delta), _) => delta,
        (None, Some(text)) if version.0 == 1 => shortened(&text, LABEL_CHARACTERS),
        // A CRDT takes a whole value as its difference from another one.
        (None, Some(text)) if !is_crdt => format!("= {}", shortened(&text, LABEL_CHARACTERS)),
        _ => version.to_string(),
    };
    Some(AppliedChange { label, fate, operation, version })
}
