//! The words of a caption that show their glossary entries.

use yew::prelude::*;

/// The first download has only these entries of the glossary.
const TERMS: [(&str, &str); 4] = [
    (
        "ack",
        "A replica's confirmation of an update, which allows the primary to send the next one. The reply that acknowledges a client's write is also called an ack.",
    ),
    ("backup", "A copy of the data from an earlier time, which later updates do not change."),
    (
        "primary",
        "The server that accepts all writes and sends the updates to the replicas. It is also called the leader.",
    ),
    ("replica", "A server that stores the primary's updates and can take over from it. It is also called a follower."),
];

/// A text whose terms pass their entries to `explain` on a tap or on focus.
pub(super) fn explained(text: &str, explain: &Callback<String>) -> Html {
    let mut parts = Vec::new();
    let mut plain = String::new();
    for token in text.split_inclusive(' ') {
        let word = token.trim_end_matches([' ', '.', ',', '?', ':']);
        let singular = word.strip_suffix('s').unwrap_or(word);
        let Some((term, meaning)) = TERMS.iter().find(|(term, _)| term.eq_ignore_ascii_case(singular)) else {
            plain.push_str(token);
            continue;
        };
        let show = explain.reform(move |()| format!("{term}: {meaning}"));
        parts.push(Html::from(std::mem::replace(&mut plain, token[word.len()..].to_owned())));
        parts.push(html! { <span class="term" tabindex="0" onfocus={show.reform(drop)} onclick={show.reform(drop)}>{ word.to_owned() }</span> });
    }
    parts.into_iter().chain([Html::from(plain)]).collect()
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    #[test]
    fn the_entries_are_those_of_the_glossary() {
        for (term, meaning) in super::TERMS {
            assert_eq!(replicarium_course::glossary::meaning(term), Some(meaning));
        }
    }
}
