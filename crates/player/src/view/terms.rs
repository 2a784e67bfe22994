//! The words of a caption that show their glossary entries.

use replicarium_stage::view::placed;
use web_sys::Element;
use yew::prelude::*;

struct Term {
    words: &'static str,
    /// The guide's main ideas are bold.
    is_main: bool,
    meaning: &'static str,
}

/// The first download has only these entries of the glossary.
const TERMS: [Term; 10] = [
    Term {
        words: "ack",
        is_main: true,
        meaning: "A replica's confirmation of an update, which allows the primary to send the next one. The reply that acknowledges a client's write is also called an ack.",
    },
    Term {
        words: "backup",
        is_main: true,
        meaning: "A copy of the data from an earlier time, which later updates do not change.",
    },
    Term {
        words: "consistency",
        is_main: true,
        meaning: "Agreement among reads: once one has returned a write, no later one returns something older.",
    },
    Term {
        words: "instance",
        is_main: false,
        meaning: "One running copy of a service, such as a website. It keeps no data, so another can replace it.",
    },
    Term {
        words: "failover",
        is_main: true,
        meaning: "Promoting another server to primary because the old primary appears to have failed.",
    },
    Term {
        words: "primary",
        is_main: false,
        meaning: "The server that accepts all writes and sends the updates to the replicas. It is also called the leader.",
    },
    Term {
        words: "redundancy",
        is_main: true,
        meaning: "Having more copies or servers than you need while nothing fails.",
    },
    Term {
        words: "replica",
        is_main: false,
        meaning: "A server that stores the primary's updates and can take over from it. It is also called a follower.",
    },
    Term { words: "replication", is_main: true, meaning: "Keeping redundant copies up to date as the data changes." },
    Term {
        words: "single point of failure",
        is_main: true,
        meaning: "A part whose failure alone stops the service or loses data.",
    },
];

impl Term {
    fn id(&self) -> String {
        format!("term-{}", self.words.replace(' ', "-"))
    }

    /// Its length with any plural, if a text begins with it. A file's name, such as backup.zip, is no term.
    fn length_in(&self, text: &str) -> Option<usize> {
        let (start, rest) = text.split_at_checked(self.words.len())?;
        let rest = rest.strip_prefix('s').unwrap_or(rest);
        let ends_word = rest.trim_start_matches(['.', ',', '?', ':']).chars().next().is_none_or(|next| next == ' ');
        (ends_word && start.eq_ignore_ascii_case(self.words)).then(|| text.len() - rest.len())
    }

    fn button(&self, text: &str) -> Html {
        let id = self.id();
        let onclick =
            move |event: MouseEvent| place_definition(&event.target_unchecked_into(), &id).unwrap_or_default();
        let class = classes!("term", self.is_main.then_some("is-main"));
        html! { <button type="button" {class} popovertarget={self.id()} {onclick}>{ text.to_owned() }</button> }
    }
}

fn place_definition(term: &Element, id: &str) -> Option<()> {
    let definition = term.closest(".player").ok()??.query_selector(&format!("#{id}")).ok()??;
    let place = term.get_bounding_client_rect();
    placed::set(&definition, "--left", &format!("{:.0}px", place.left()));
    placed::set(&definition, "--top", &format!("{:.0}px", place.bottom()));
    Some(())
}

/// A text whose terms open their [`definitions`].
pub(super) fn explained(text: &str) -> Html {
    let mut parts = Vec::new();
    let mut drawn = 0;
    for start in std::iter::once(0).chain(text.match_indices(' ').map(|(space, _)| space + 1)) {
        for term in &TERMS {
            if let Some(length) = term.length_in(&text[start..]).filter(|_| start >= drawn) {
                parts.push(Html::from(text[drawn..start].to_owned()));
                let end = start + length;
                // A line may break after a button, even before its full stop.
                drawn = text[end..].find(' ').map_or(text.len(), |space| end + space);
                parts.push(html! { <span class="unbroken">{ term.button(&text[start..end]) }{ text[end..drawn].to_owned() }</span> });
            }
        }
    }
    parts.into_iter().chain([Html::from(text[drawn..].to_owned())]).collect()
}

/// They are no part of the caption, so an open one outlasts its sentence. In a live region, it is spoken as it opens.
pub(super) fn definitions() -> Html {
    let definition = |term: &Term| {
        html! {
            <p class="definition" id={term.id()} popover="auto">
                <b>{ term.words }</b>{ ": " }{ term.meaning }
                // Before iOS 18.3, a tap outside doesn't close a popover.
                <button type="button" aria-label="Close" popovertarget={term.id()} popovertargetaction="hide" />
            </p>
        }
    };
    TERMS.iter().map(definition).collect()
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    #[test]
    fn the_entries_are_those_of_the_glossary() {
        for term in super::TERMS {
            let row = format!("| **{}** | {} |", term.words, term.meaning);
            match replicarium_course::glossary::meaning(term.words) {
                Some(meaning) => assert_eq!(meaning, term.meaning),
                None => assert!(include_str!("../../../../docs/reference/glossary.md").contains(&row), "{row}"),
            }
        }
    }
}
