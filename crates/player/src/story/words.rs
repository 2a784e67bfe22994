//! Names and lists as a caption writes them.

use replicarium_engine::notation::Names;
use replicarium_engine::sim::{Content, FileId, GroupId, NodeId};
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

/// A client at the start of a sentence.
pub(super) fn client_subject(node: NodeId, view: &View) -> String {
    match node {
        NodeId::Client(client) if view.clients.len() > 1 => client_name(client, view, &Names::default()),
        _ => "The client".to_owned(),
    }
}

/// A text of the engine, which calls a client C1, with the names that the stage uses.
pub(super) fn with_client_names(text: &str, view: &View) -> String {
    let mut words: Vec<String> = Vec::new();
    for word in text.split(' ') {
        let name = word.trim_end_matches([',', '.', ':']).trim_end_matches("'s");
        words.push(match view.clients.iter().find(|client| client.id.to_string() == name) {
            None => word.to_owned(),
            Some(client) => {
                let client = client_subject(NodeId::Client(client.id), view);
                let starts_sentence = words.last().is_none_or(|last| last.ends_with('.'));
                let keeps_case = starts_sentence || client == name;
                format!("{}{}", if keeps_case { client } else { client.to_ascii_lowercase() }, &word[name.len()..])
            }
        });
    }
    words.join(" ")
}

/// Replaces client IDs by their names, and a group's number by its files.
pub(crate) fn in_plain_words(text: &str, view: &View) -> String {
    let text = with_client_names(text, view);
    let mut parts = text.split("group ");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        let rest = part.trim_start_matches(|letter: char| letter.is_ascii_digit());
        let group = format!("group {}", &part[..part.len() - rest.len()]);
        let copies = || view.servers.iter().flat_map(|server| &server.copies);
        let is_in_group = |file| copies().any(|copy| copy.file == file && copy.group.to_string() == group);
        let files = view.ledger.rows.iter().filter(|row| is_in_group(row.file));
        let files: Vec<String> = files.map(|row| short_name(&row.name)).collect();
        match &files[..] {
            [] if rest.len() == part.len() => format!("{text}group {part}"),
            [] => format!("{text}a file{rest}"),
            files => format!("{text}{}{rest}", list(files, 2, "files")),
        }
    })
}

/// A finished part of a caption, with the author's names. A caption calls an only client "the client".
pub(super) fn with_names(text: &str, names: &Names, view: &View) -> String {
    let only = if let [only] = &view.clients[..] { names.get(only.id) } else { None };
    let Some(name) = only else { return names.apply(text.to_owned()) };
    let mut result = String::new();
    let mut copied = 0;
    for (at, found) in text.match_indices("he client") {
        let end = at + found.len();
        if text[..at].ends_with(['T', 't']) && !text[end..].starts_with(char::is_alphanumeric) {
            result.push_str(&text[copied..at - 1]);
            result.push_str(name);
            copied = end;
        }
    }
    names.apply(result + &text[copied..])
}

/// The name of the adjustable file that has this group to itself.
pub(super) fn adjustable_name(group: GroupId, session: &Session) -> Option<String> {
    let file = (0..).map_while(|file| session.describe(FileId(file))).find(|file| file.group == group)?;
    file.wanted.map(|_| short_name(session.file_name(file.file)))
}

/// The first sentence of a text.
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
