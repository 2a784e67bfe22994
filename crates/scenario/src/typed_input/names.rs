//! Finds names in a typed command, where they may have several words and no quotation marks.

use replicarium_engine::notation::{Named, Names};

/// The characters between the arguments of a typed command.
pub(crate) const SEPARATORS: [char; 5] = [' ', ',', '\t', '–', '|'];

/// The words of a name or of arguments. A typed command has already lost its articles.
fn words(text: &str) -> impl Iterator<Item = &str> {
    let words = text.split(|letter: char| letter.is_whitespace() || SEPARATORS.contains(&letter));
    words.filter(|word| !word.is_empty() && !word.trim_matches('"').eq_ignore_ascii_case("the"))
}

fn is_same(one: &str, other: &str) -> bool {
    let [one, other] = [one, other].map(|word| word.trim_matches('"').chars().flat_map(char::to_lowercase));
    one.eq(other)
}

/// The arguments of a verb with IDs in place of the names in scope. `None` if there are no names.
pub(crate) fn with_ids(verb: &str, arguments: &str) -> Option<String> {
    let names = Some(Names::in_scope()).filter(|names| !names.is_empty())?;
    let typed: Vec<&str> = words(arguments).collect();
    let mut result = Vec::new();
    let mut at = 0;
    let mut has_found = false;
    while at < typed.len() {
        // A file may be called like a server or a client.
        let is_possible = |id: Named| match verb {
            "read" | "call" => at > 0,
            "copies" => at > 1,
            "rot" => id.is_server() && !has_found,
            _ => true,
        };
        let matching = names.iter().filter(|(id, _)| is_possible(*id)).filter_map(|(id, name)| {
            let found = typed.get(at..at + words(name).count()).filter(|found| !found.is_empty())?;
            words(name).zip(found).all(|(one, other)| is_same(one, other)).then_some((id, found.len()))
        });
        let longest = matching.max_by_key(|(_, length)| *length);
        has_found |= longest.is_some();
        result.push(longest.map_or_else(|| typed[at].to_owned(), |(id, _)| id.to_string()));
        at += longest.map_or(1, |(_, length)| length);
    }
    Some(result.join(" "))
}
