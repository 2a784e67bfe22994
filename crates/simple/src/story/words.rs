//! Names and lists as a caption writes them.

use std::fmt::Display;

use replicarium_engine::sim::{ClientId, Content, NodeId};
use replicarium_engine::text::visible;
use replicarium_engine::world::View;

const NAME_LIMIT_CHARACTERS: usize = 22;
const EXCERPT_LIMIT_BYTES: usize = 24;

/// A file's name, shortened in the middle so that its ending stays.
pub(crate) fn short_name(name: &str) -> String {
    let letters: Vec<char> = visible(name).chars().collect();
    if letters.len() <= NAME_LIMIT_CHARACTERS {
        return letters.into_iter().collect();
    }
    letters[..NAME_LIMIT_CHARACTERS - 8].iter().chain(&['…']).chain(&letters[letters.len() - 7..]).collect()
}

/// "S1", "S1 and S2", "S1, S2 and S3"; more than `most` are counted as `plural`.
pub(crate) fn list<T: Display>(items: &[T], most: usize, plural: &str) -> String {
    match items {
        [] => String::new(),
        [only] => only.to_string(),
        _ if items.len() > most => format!("{} {plural}", items.len()),
        [first @ .., last] => {
            format!("{} and {last}", first.iter().map(T::to_string).collect::<Vec<_>>().join(", "))
        }
    }
}

/// The lines of a very short text, as in "milk, eggs".
pub(super) fn excerpt(content: &Content) -> Option<String> {
    let text =
        std::str::from_utf8(content.bytes()).ok().filter(|text| (1..=EXCERPT_LIMIT_BYTES).contains(&text.len()))?;
    Some(text.lines().map(visible).collect::<Vec<_>>().join(", "))
}

/// What the stage calls a client.
pub(crate) fn client_name(client: ClientId, view: &View) -> String {
    if view.clients.len() == 1 { "Client".to_owned() } else { format!("Client {}", client.0) }
}

/// A client at the start of a sentence.
pub(super) fn client_subject(node: NodeId, view: &View) -> String {
    match node {
        NodeId::Client(client) if view.clients.len() > 1 => client_name(client, view),
        _ => "The client".to_owned(),
    }
}

/// A text of the engine, which calls a client C1, with the names that the stage uses.
pub(super) fn with_client_names(text: &str, view: &View) -> String {
    let word = |(index, word): (usize, &str)| {
        let name = word.trim_end_matches([',', '.']);
        let Some(client) = view.clients.iter().find(|client| client.id.to_string() == name) else {
            return word.to_owned();
        };
        let client = client_subject(NodeId::Client(client.id), view);
        format!("{}{}", if index == 0 { client } else { client.to_ascii_lowercase() }, &word[name.len()..])
    };
    text.split(' ').enumerate().map(word).collect::<Vec<_>>().join(" ")
}

/// The first sentence of a text.
pub(super) fn first_sentence(text: &str) -> &str {
    text.find(". ").map_or(text, |end| &text[..=end]).trim()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_name_keeps_its_ending() {
        assert_eq!(short_name("notes.txt"), "notes.txt");
        assert_eq!(short_name("Screenshot 2026-12-25 at 22.10.png"), "Screenshot 202….10.png");
    }

    #[test]
    fn a_long_list_is_counted() {
        assert_eq!(list(&["S1", "S2", "S3"], 3, "servers"), "S1, S2 and S3");
        assert_eq!(list(&["S1", "S2", "S3"], 2, "servers"), "3 servers");
    }

    #[test]
    fn the_dot_in_a_file_name_ends_no_sentence() {
        assert_eq!(first_sentence("Only S1 has draft.txt. S1 is the primary."), "Only S1 has draft.txt.");
    }
}
