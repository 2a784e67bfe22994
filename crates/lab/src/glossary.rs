//! Glossary terms that show their definition in a tooltip.

use gloo::events::{EventListener, EventListenerOptions, EventListenerPhase};
use gloo::timers::callback::Timeout;
pub(crate) use replicarium_course::glossary::{entries, meaning};
use replicarium_table::view::verbatim::verbatim;
use wasm_bindgen::JsCast as _;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::browser::dom;

/// The maximum length of a definition, in characters.
#[cfg(test)]
const LIMIT: usize = 200;
/// The gap between a term and its tooltip, in pixels.
const GAP: f64 = 6.0;
/// The time that the pointer has to get from the term to its definition.
const CROSSING_MS: u32 = 200;
/// The space that a tooltip needs above its term, in pixels.
const ROOM: f64 = 130.0;

/// A part of a text: plain, or a form of a term.
#[derive(Debug, PartialEq, Eq)]
enum Part<'a> {
    Plain(&'a str),
    Term(&'static str, &'a str),
}

/// Renders a text with a tooltip on the first occurrence of each glossary term, for at most `limit` terms.
pub(crate) fn explained(text: &str, limit: usize) -> Html {
    html! { <Explained text={crate::names::text(text)} {limit} /> }
}

#[derive(Clone, PartialEq, Properties)]
struct ExplainedProps {
    text: AttrValue,
    limit: usize,
}

/// A component, so that the text is searched again only when it changes.
#[component]
fn Explained(ExplainedProps { text, limit }: &ExplainedProps) -> Html {
    let parts = parts(text, *limit).into_iter().enumerate().map(|(index, part)| match part {
        Part::Plain(plain) => html! { <span key={index}>{ verbatim(plain) }</span> },
        Part::Term(term, shown) => {
            html! { <Term key={index} word={term} shown={Some(AttrValue::from(shown.to_owned()))} /> }
        }
    });
    html! { <>{ for parts }</> }
}

fn parts(text: &str, limit: usize) -> Vec<Part<'_>> {
    let mut terms: Vec<&'static str> = entries().map(|(term, _)| term).collect();
    terms.sort_by_key(|term| core::cmp::Reverse(term.len()));
    let mut parts = Vec::new();
    let mut plain_from = 0;
    let mut at = 0;
    let mut left = limit;
    while at < text.len() && left > 0 {
        let begins_word = !text[..at].ends_with(|letter: char| letter.is_alphanumeric() || letter == '-');
        let found = terms.iter().position(|term| begins_word && form_of(term, &text[at..]).is_some());
        let Some(index) = found else {
            at += text[at..].chars().next().map_or(1, char::len_utf8);
            continue;
        };
        let term = terms.remove(index);
        let length = form_of(term, &text[at..]).unwrap_or(0);
        if plain_from < at {
            parts.push(Part::Plain(&text[plain_from..at]));
        }
        parts.push(Part::Term(term, &text[at..at + length]));
        at += length;
        plain_from = at;
        left -= 1;
    }
    if plain_from < text.len() {
        parts.push(Part::Plain(&text[plain_from..]));
    }
    parts
}

/// The length of `term` or its plural if `text` starts with it as a whole word, ignoring case.
fn form_of(term: &str, text: &str) -> Option<usize> {
    let start = text.get(..term.len()).filter(|start| start.eq_ignore_ascii_case(term))?;
    let rest = &text[start.len()..];
    let ends = |rest: &str| !rest.starts_with(|letter: char| letter.is_alphanumeric() || letter == '-');
    if ends(rest) {
        return Some(start.len());
    }
    rest.strip_prefix('s').filter(|rest| ends(rest)).map(|_| start.len() + 1)
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    /// The term as the glossary spells it.
    pub(crate) word: AttrValue,
    /// The text to display, if it is another form of the term.
    #[prop_or_default]
    pub(crate) shown: Option<AttrValue>,
}

pub(crate) enum Message {
    Show,
    Hide,
    /// The pointer has left the term or its definition.
    Leave,
}

/// A term with a dotted underline. Its definition appears on hover, focus or tap, and Escape hides it. The tooltip
/// never covers the term.
pub(crate) struct Term {
    word: NodeRef,
    /// The tooltip's position while it is shown.
    style: Option<String>,
    hiding: Option<Timeout>,
    escape: Option<EventListener>,
}

impl Component for Term {
    type Message = Message;
    type Properties = Props;

    fn create(_: &Context<Self>) -> Self {
        Self { word: NodeRef::default(), style: None, hiding: None, escape: None }
    }

    fn update(&mut self, ctx: &Context<Self>, message: Message) -> bool {
        let hide = ctx.link().callback(|()| Message::Hide);
        self.hiding = None;
        let shows = match message {
            Message::Show => true,
            Message::Hide => false,
            Message::Leave => {
                let has_focus = dom::focused() == self.word.cast();
                self.hiding = (!has_focus).then(|| Timeout::new(CROSSING_MS, move || hide.emit(())));
                return false;
            }
        };
        if shows == self.style.is_some() {
            return false;
        }
        self.escape = shows.then(|| on_escape(hide));
        self.style = shows.then(|| self.word.cast::<HtmlElement>().map_or_else(String::new, |word| place(&word)));
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let Props { word, shown } = ctx.props();
        let link = ctx.link();
        let id = format!("term-{}", word.replace(' ', "-"));
        html! {
            <>
                <button key="word" type="button" class="term-word" ref={self.word.clone()} data-term={word.clone()}
                    aria-description={meaning(word)}
                    onmouseenter={link.callback(|_: MouseEvent| Message::Show)} onmouseleave={link.callback(|_: MouseEvent| Message::Leave)}
                    onfocus={link.callback(|_: FocusEvent| Message::Show)} onblur={link.callback(|_: FocusEvent| Message::Hide)}
                    onclick={link.callback(|_: MouseEvent| Message::Show)}>{ shown.as_ref().unwrap_or(word) }</button>
                if let Some(style) = &self.style {
                    <span key="tip" role="tooltip" class="term-tip" {id} style={style.clone()}
                        onmouseenter={link.callback(|_| Message::Show)} onmouseleave={link.callback(|_| Message::Leave)}>
                        <b>{ word }</b>{ meaning(word).unwrap_or_default() }
                    </span>
                }
            </>
        }
    }
}

/// Takes Escape wherever the focus is, before it closes anything else.
fn on_escape(hide: Callback<()>) -> EventListener {
    let options = EventListenerOptions { phase: EventListenerPhase::Capture, passive: false };
    EventListener::new_with_options(&gloo::utils::window(), "keydown", options, move |event| {
        if event.dyn_ref::<KeyboardEvent>().is_some_and(|event| event.key() == "Escape") {
            event.prevent_default();
            event.stop_propagation();
            hide.emit(());
        }
    })
}

/// Places the tooltip above the term, so that it doesn't hide the text that follows, or below if there is no room.
fn place(word: &Element) -> String {
    let bounds = word.get_bounding_client_rect();
    let (width, height) = dom::viewport();
    let left = bounds.left().clamp(8.0, (width - 308.0).max(8.0));
    if bounds.top() > ROOM {
        format!("left:{left}px;bottom:{}px", height - bounds.top() + GAP)
    } else {
        format!("left:{left}px;top:{}px", bounds.bottom() + GAP)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn terms_are_unique_and_definitions_are_short() {
        let terms: Vec<&str> = entries().map(|(term, _)| term).collect();
        let known: BTreeSet<&str> = terms.iter().copied().collect();
        assert!(terms.len() >= 25 && known.len() == terms.len());
        for (term, meaning) in entries() {
            let count = meaning.chars().count();
            assert!((10..=LIMIT).contains(&count) && meaning.ends_with('.'), "{term} has {count} characters");
        }
    }

    #[test]
    fn each_term_is_explained_at_its_first_occurrence() {
        let text = "Replicas send acks. Two acks are enough, said the primary-elect.";
        let expected = vec![
            Part::Term("replica", "Replicas"),
            Part::Plain(" send "),
            Part::Term("ack", "acks"),
            Part::Plain(". Two acks are enough, said the primary-elect."),
        ];
        assert_eq!(parts(text, 9), expected);
        assert_eq!(parts(text, 0), vec![Part::Plain(text)]);
        assert_eq!(parts("é, ack", 1), vec![Part::Plain("é, "), Part::Term("ack", "ack")]);
    }

    #[test]
    fn the_terms_of_the_stage_and_the_policy_are_defined() {
        for word in [
            "coordinator",
            "epoch",
            "in sync",
            "fenced",
            "window",
            "ack",
            "primary",
            "replica",
            "zone",
            "stale",
            "corrupt",
            "lease",
            "quorum",
            "scrub",
            "repair",
            "failover",
            "split brain",
            "acknowledged",
            "outcome unknown",
            "chaos",
            "lag",
            "partition",
        ] {
            assert!(meaning(word).is_some(), "{word}");
        }
    }
}
