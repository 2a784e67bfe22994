//! Names and lists as a caption writes them.

use replicarium_engine::notation::{Names, Unnamed, with_labels};
use replicarium_engine::sim::{ClientId, Content, FileId, GroupId, NodeId};
use replicarium_engine::text::visible;
use replicarium_engine::world::View;
use replicarium_session::Session;
pub(crate) use replicarium_stage::words::{client_name, list, short_name};

const EXCERPT_LIMIT_BYTES: usize = 24;
/// The dot after these ends no sentence.
const ABBREVIATIONS: [&str; 8] = ["e.g", "i.e", "cf", "vs", "approx", "fig", "dr", "st"];

/// The lines of a very short text, as in "milk, eggs".
pub(super) fn excerpt(content: &Content) -> Option<String> {
    let text =
        std::str::from_utf8(content.bytes()).ok().filter(|text| (1..=EXCERPT_LIMIT_BYTES).contains(&text.len()))?;
    Some(text.lines().map(visible).collect::<Vec<_>>().join(", "))
}

/// A client at the start of a sentence. A client that has a name keeps its ID, which [`Names::apply`] draws.
pub(super) fn client_subject(node: NodeId, session: &Session, view: &View) -> String {
    match node {
        NodeId::Client(client) if session.names().get(client).is_some() => client.to_string(),
        NodeId::Client(client) => client_label(client, true, view),
        _ => "The client".to_owned(),
    }
}

/// The client that a caption is about, in the middle of a sentence.
pub(super) fn the_client(session: &Session, view: &View) -> String {
    match &view.clients[..] {
        [only] if session.names().get(only.id).is_some() => only.id.to_string(),
        _ => "the client".to_owned(),
    }
}

fn client_label(client: ClientId, starts_sentence: bool, view: &View) -> String {
    let label =
        if view.clients.len() > 1 { client_name(client, view, &Names::default()) } else { "The client".to_owned() };
    if starts_sentence || label == client.to_string() { label } else { label.to_ascii_lowercase() }
}

fn group_label(group: GroupId, view: &View) -> String {
    let copies = || view.servers.iter().flat_map(|server| &server.copies);
    let files = view.ledger.rows.iter().filter(|row| copies().any(|copy| (copy.file, copy.group) == (row.file, group)));
    let files: Vec<String> = files.map(|row| short_name(&row.name)).collect();
    if files.is_empty() { "a file".to_owned() } else { list(&files, 2, "files") }
}

/// A text of the engine, with its clients as the stage calls them, and each group by its files.
pub(crate) fn in_plain_words(text: &str, view: &View) -> String {
    with_labels(text, |id| match id {
        Unnamed::Client { id, starts_sentence } => client_label(id, starts_sentence, view),
        Unnamed::Group(group) => group_label(group, view),
    })
}

/// The name of the adjustable file that has this group to itself.
pub(super) fn adjustable_name(group: GroupId, session: &Session) -> Option<String> {
    let file = (0..).map_while(|file| session.describe(FileId(file))).find(|file| file.group == group)?;
    file.wanted.map(|_| short_name(session.file_name(file.file)))
}

/// The first sentence of an author's text.
pub(super) fn first_sentence(text: &str) -> &str {
    let is_end = |end: &usize| {
        let word = text[..*end].rsplit([' ', '(']).next().unwrap_or_default();
        !ABBREVIATIONS.iter().any(|abbreviation| word.eq_ignore_ascii_case(abbreviation))
    };
    text.match_indices(". ").map(|(end, _)| end).find(is_end).map_or(text, |end| &text[..=end]).trim()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_abbreviation_ends_no_sentence() {
        let first = "Two sites (e.g. Dublin vs. St. Louis) keep a file.";
        assert_eq!(first_sentence(&format!("{first} One fails.")), first);
    }

    #[test]
    fn the_dot_in_a_file_name_ends_no_sentence() {
        assert_eq!(first_sentence("Only S1 has draft.txt. S1 is the primary."), "Only S1 has draft.txt.");
    }
}
