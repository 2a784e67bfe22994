//! The words for the end of an operation: what a read found, or why the operation failed.

use replicarium_engine::client::Refusal;
use replicarium_engine::event::refusal_sentence;
use replicarium_engine::replication::Version;
use replicarium_engine::sim::OperationId;
use replicarium_engine::world::{OperationKind, OutcomeView, View};
use replicarium_session::Session;
use replicarium_stage::scene::short_text;
use replicarium_table::caption::{Caption, StoryClaim, Tone};

use super::beat::Request;
use super::words::{client_subject, in_plain_words, short_name, the_client};
use super::write_names::WriteNames;

/// A longer chain of causes doesn't fit into a caption, and is left to *Why?*.
const CAUSE_LIMIT_CHARACTERS: usize = 150;

/// What a read found, and the newest version that had been acknowledged when it began.
#[derive(Clone, Copy)]
pub(super) struct Versions {
    pub(super) found: Option<Version>,
    pub(super) acknowledged: Option<Version>,
}

/// The text that a read returned, if it is short enough to quote.
fn received(read: OperationId, view: &View) -> Option<String> {
    match &view.operations.iter().find(|operation| operation.id == read)?.outcome {
        OutcomeView::Ok { content, .. } => short_text(content.as_ref()?),
        _ => None,
    }
}

pub(super) fn read(
    caption: &mut Caption,
    session: &Session,
    view: &View,
    writes: &WriteNames,
    request: Request,
    versions: Versions,
    corrupt: bool,
) {
    let client = client_subject(request.client, session, view);
    let file = short_name(session.file_name(request.file));
    let read = request.operation;
    let Versions { found, acknowledged } = versions;
    caption.claim(StoryClaim::Found { read, version: found });
    caption.say(&match found {
        // The version would be named by the text that was written, which is not what arrived.
        Some(_) if corrupt => match received(read, view) {
            Some(text) => format!("{client} reads “{text}”."),
            None => format!("{client} reads {file}."),
        },
        Some(version) => format!("{client} reads {}.", writes.write(request.file, version, session)),
        None => format!("{client} finds no {file}."),
    });
    if corrupt {
        caption.sentence(Tone::Bad, "The data is corrupt");
        caption.then(&format!(", and nothing warns {}.", the_client(session, view)));
    } else if found < acknowledged
        && let Some(version) = acknowledged
    {
        let missed = caption.claim(StoryClaim::Missed { read, version });
        let missed = writes.version(request.file, version, session).unwrap_or(missed);
        match found {
            Some(_) => caption.sentence(Tone::Bad, "This read is stale:"),
            None => caption.say("Yet"),
        };
        caption.then(&format!(" {missed} had already been acknowledged."));
    }
}

/// An operation that was refused, or whose outcome the client can't know.
pub(super) fn failure(
    caption: &mut Caption,
    session: &Session,
    view: &View,
    request: Request,
    refusal: Option<Refusal>,
) {
    let file = short_name(session.file_name(request.file));
    let operation = match request.kind {
        OperationKind::Write => format!("write of {file}"),
        OperationKind::Read => format!("read of {file}"),
        OperationKind::Delete => format!("deletion of {file}"),
        OperationKind::Call => "call".to_owned(),
    };
    let why =
        session.failure(request.operation).filter(|why| why.in_the_past().chars().count() <= CAUSE_LIMIT_CHARACTERS);
    let end = if why.is_some() { ":" } else { "." };
    if refusal.is_some() {
        caption.sentence(Tone::Bad, &format!("The {operation} fails{end}"));
    } else {
        let client = client_subject(request.client, session, view);
        caption.say(&format!("{client} can't know whether its {operation} succeeded{end}"));
    }
    if let Some(why) = why {
        caption.claims.extend(why.claims().map(|claim| StoryClaim::Failure(request.operation, claim.clone())));
        caption.then(&in_plain_words(&session.named(format!(" {}.", why.in_the_past())), view));
    } else if let Some(refusal) = refusal {
        caption.say(&refusal_sentence(refusal));
    }
}
