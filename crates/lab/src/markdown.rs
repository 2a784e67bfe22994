//! Renders Markdown as elements. Raw HTML is never parsed. It is dropped, and so are images.

use pulldown_cmark::{Event, Options, Parser, Tag};
use replicarium_table::view::verbatim::verbatim;
use yew::prelude::*;

use crate::glossary::{Term, entries};

/// The kinds of element that course texts need.
enum ElementKind {
    Paragraph,
    Heading,
    Quote,
    Block,
    List,
    Numbered,
    Item,
    Emphasis,
    Strong,
    Term(&'static str),
    InternalLink(String),
    ExternalLink(String),
    Plain,
    /// Not rendered.
    Hidden,
}

/// An element whose end tag has not been reached, with its children and its plain text so far.
struct OpenElement {
    kind: ElementKind,
    children: Vec<Html>,
    plain_text: String,
    /// Whether the last child is a glossary term. Punctuation after it must not wrap to the next line on its own.
    ends_in_term: bool,
}

/// A text without markup.
pub(crate) fn plain(text: &str) -> Html {
    verbatim(&with_non_breaking_units(text))
}

pub(crate) fn markdown(text: &str) -> Html {
    let mut open = vec![OpenElement::new(ElementKind::Plain)];
    for event in Parser::new_ext(text, Options::empty()) {
        match event {
            Event::Start(tag) => open.push(OpenElement::new(ElementKind::from_tag(&tag))),
            Event::End(_) => close(&mut open),
            Event::Text(text) => add_text(&mut open, &text),
            Event::Code(text) => {
                let shown = text.to_string();
                add(&mut open, html! { <code>{ shown }</code> }, &text);
            }
            Event::SoftBreak => add_text(&mut open, " "),
            Event::HardBreak => add(&mut open, html! { <br /> }, " "),
            Event::Rule => add(&mut open, html! { <hr /> }, ""),
            Event::Html(_)
            | Event::InlineHtml(_)
            | Event::InlineMath(_)
            | Event::DisplayMath(_)
            | Event::FootnoteReference(_)
            | Event::TaskListMarker(_) => {}
        }
    }
    while open.len() > 1 {
        close(&mut open);
    }
    let children = open.pop().map_or_default(|whole| whole.children);
    html! { <div class="prose">{ for children }</div> }
}

impl OpenElement {
    fn new(kind: ElementKind) -> Self {
        Self { kind, children: Vec::new(), plain_text: String::new(), ends_in_term: false }
    }

    fn element(self) -> Html {
        let children = self.children;
        match self.kind {
            ElementKind::Paragraph => html! { <p>{ for children }</p> },
            ElementKind::Heading => html! { <h3>{ for children }</h3> },
            ElementKind::Quote => html! { <blockquote>{ for children }</blockquote> },
            ElementKind::Block => html! { <pre>{ for children }</pre> },
            ElementKind::List => html! { <ul>{ for children }</ul> },
            ElementKind::Numbered => html! { <ol>{ for children }</ol> },
            ElementKind::Item => html! { <li>{ for children }</li> },
            ElementKind::Emphasis => html! { <em>{ for children }</em> },
            ElementKind::Strong => html! { <strong>{ for children }</strong> },
            ElementKind::Term(word) => html! { <Term {word} shown={Some(AttrValue::from(self.plain_text))} /> },
            ElementKind::InternalLink(href) => html! { <a {href}>{ for children }</a> },
            ElementKind::ExternalLink(href) => {
                html! { <a {href} rel="noopener noreferrer" target="_blank">{ for children }</a> }
            }
            ElementKind::Plain => html! { <span>{ for children }</span> },
            ElementKind::Hidden => html! { <span></span> },
        }
    }
}

impl ElementKind {
    fn from_tag(tag: &Tag<'_>) -> Self {
        match tag {
            Tag::Paragraph => Self::Paragraph,
            Tag::Heading { .. } => Self::Heading,
            Tag::BlockQuote(_) => Self::Quote,
            Tag::CodeBlock(_) => Self::Block,
            Tag::List(None) => Self::List,
            Tag::List(Some(_)) => Self::Numbered,
            Tag::Item => Self::Item,
            Tag::Emphasis => Self::Emphasis,
            Tag::Strong => Self::Strong,
            Tag::Link { dest_url, .. } => Self::from_link(dest_url),
            Tag::Image { .. } | Tag::HtmlBlock | Tag::MetadataBlock(_) => Self::Hidden,
            Tag::FootnoteDefinition(_)
            | Tag::DefinitionList
            | Tag::DefinitionListTitle
            | Tag::DefinitionListDefinition
            | Tag::Table(_)
            | Tag::TableHead
            | Tag::TableRow
            | Tag::TableCell
            | Tag::Strikethrough
            | Tag::Superscript
            | Tag::Subscript => Self::Plain,
        }
    }

    /// A link to the course, a glossary term, a page of the site or an HTTPS address. Any other becomes plain text.
    fn from_link(target: &str) -> Self {
        if let Some(word) = target.strip_prefix("term:") {
            let word = word.replace('-', " ");
            return entries().map(|(term, _)| term).find(|term| *term == word).map_or(Self::Plain, Self::Term);
        }
        if target.starts_with("#/course") {
            Self::InternalLink(target.to_owned())
        } else if let Some(inputs) =
            target.strip_prefix("nines/").filter(|rest| rest.is_empty() || rest.starts_with('#'))
        {
            // A learning platform serves no index for a folder.
            Self::ExternalLink(format!("nines/index.html{inputs}"))
        } else if target == "#/website" {
            // It opens in a new tab, so the lesson stays open, also in a learning platform's frame.
            Self::ExternalLink(format!("index.html{target}"))
        } else if target.starts_with("https://") {
            Self::ExternalLink(target.to_owned())
        } else {
            Self::Plain
        }
    }
}

fn add_text(open: &mut [OpenElement], text: &str) {
    let shown = with_non_breaking_units(text);
    let rest = shown.trim_start_matches(['.', ',', ':', ';', ')', '?', '!']);
    let mark = shown[..shown.len() - rest.len()].to_owned();
    let term =
        open.last_mut().filter(|last| last.ends_in_term && !mark.is_empty()).and_then(|last| last.children.pop());
    match term {
        Some(term) => {
            add(open, html! { <span class="kept-together">{ term }{ &mark }</span> }, &mark);
            let rest = rest.to_owned();
            add(open, verbatim(&rest), &rest);
        }
        None => add(open, verbatim(&shown), text),
    }
}

fn add(open: &mut [OpenElement], node: Html, plain_text: &str) {
    if let Some(last) = open.last_mut() {
        last.children.push(node);
        last.plain_text.push_str(plain_text);
        last.ends_in_term = false;
    }
}

fn close(open: &mut Vec<OpenElement>) {
    let Some(closed) = open.pop() else { return };
    let plain_text = if matches!(closed.kind, ElementKind::Hidden) { String::new() } else { closed.plain_text.clone() };
    let is_term = matches!(closed.kind, ElementKind::Term(_));
    add(open, closed.element(), &plain_text);
    if let Some(last) = open.last_mut() {
        last.ends_in_term = is_term;
    }
}

/// Joins each number to its unit with a non-breaking space.
pub(super) fn with_non_breaking_units(text: &str) -> String {
    let mut shown = String::with_capacity(text.len());
    for word in text.split_inclusive(' ') {
        let is_unit = ["s", "ms", "kB"].contains(&word.trim_end_matches(|end: char| !end.is_alphanumeric()));
        let number = shown.strip_suffix(' ').filter(|before| before.ends_with(|last: char| last.is_ascii_digit()));
        if is_unit && let Some(length) = number.map(str::len) {
            shown.truncate(length);
            shown.push('\u{a0}');
        }
        shown.push_str(word);
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_and_its_unit_stay_together() {
        assert_eq!(
            with_non_breaking_units("At 0.5 s S1 dies; 20 ms later, it is 5 s."),
            "At 0.5\u{a0}s S1 dies; 20\u{a0}ms later, it is 5\u{a0}s."
        );
        assert_eq!(with_non_breaking_units("3 servers, each with  s "), "3 servers, each with  s ");
    }
}
