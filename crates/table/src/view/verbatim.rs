//! Keeps the browser's translator away from the names and contents of files within a sentence.

use std::ops::Range;

use yew::prelude::*;

/// A text in which names such as notes.txt, and quotations, stay untranslated.
pub fn verbatim(text: &str) -> Html {
    verbatim_with(text, &[], |plain| Html::from(plain.to_owned()))
}

/// The `names` need no extension. `draw` gets the rest of the text.
pub fn verbatim_with(text: &str, names: &[String], draw: impl Fn(&str) -> Html) -> Html {
    let mut parts = Vec::new();
    let mut drawn = 0;
    for Range { start, end } in ranges(text, names) {
        parts.push(draw(&text[drawn..start]));
        parts.push(html! { <bdi translate="no">{ text[start..end].to_owned() }</bdi> });
        drawn = end;
    }
    parts.into_iter().chain([draw(&text[drawn..])]).collect()
}

fn ranges(text: &str, names: &[String]) -> Vec<Range<usize>> {
    let mut found: Vec<Range<usize>> = Vec::new();
    for start in std::iter::once(0).chain(text.match_indices(' ').map(|(space, _)| space + 1)) {
        if found.last().is_none_or(|last| last.end <= start) {
            found.extend(length(&text[start..], names).map(|length| start..start + length));
        }
    }
    found
}

/// The length of the name or quotation with which a text begins.
fn length(text: &str, names: &[String]) -> Option<usize> {
    if text.starts_with('“') {
        return Some(text.find('”')? + '”'.len_utf8());
    }
    let begins_text = |name: &&String| text.strip_prefix(*name).is_some_and(|rest| first_word(rest).is_empty());
    let known = names.iter().filter(begins_text).map(String::len).max();
    known.or_else(|| {
        let word = first_word(text);
        let (_, extension) = word.rsplit_once('.')?;
        extension.starts_with(char::is_alphabetic).then_some(word.len())
    })
}

fn first_word(text: &str) -> &str {
    text.split(' ').next().unwrap_or_default().trim_end_matches(['.', ',', ':', ';', '?', '!', ')'])
}

#[cfg(test)]
mod tests {
    #[test]
    fn names_and_quotations_are_found_but_no_numbers_or_parts_of_words() {
        let text = "At 0.5 s, a planner read “Meet at 7. Or 8” from notes.txt, my café and plan.";
        let found = super::ranges(text, &["plan".to_owned(), "my café".to_owned()]);
        let found: Vec<&str> = found.into_iter().map(|range| &text[range]).collect();
        assert_eq!(found, ["“Meet at 7. Or 8”", "notes.txt", "my café", "plan"]);
    }
}
