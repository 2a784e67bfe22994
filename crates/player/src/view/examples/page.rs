//! The examples to start with, the others folded by topic, and a search.

use std::cell::{Cell, RefCell};
use std::sync::Arc;

use replicarium_engine::replication::counted;
use wasm_bindgen::JsValue;
use web_sys::{Element, HtmlElement, HtmlInputElement};
use yew::prelude::*;

use super::example::Example;
use super::{search, source};
use crate::gallery::{GALLERY, GalleryTopic};
use crate::view::thumbnail::Thumbnail;

pub(super) fn draw(fragment: &str) -> Html {
    let styles = concat!(include_str!("../thumbnail/thumbnail.css"), include_str!("examples.css"));
    html! { <><style>{ styles }</style><Page query={search::read(fragment)} /></> }
}

#[derive(PartialEq, Properties)]
struct Props {
    query: String,
}

thread_local! {
    /// The example that was opened last. It gets the focus when the visitor comes back.
    static OPENED: Cell<&'static str> = const { Cell::new("") };
    /// The titles of the topics that the visitor has unfolded. They are still open when the visitor comes back.
    static UNFOLDED: RefCell<Vec<&'static str>> = const { RefCell::new(Vec::new()) };
}

enum Message {
    Search(String),
    Toggled { topic: &'static str, is_open: bool },
}

struct Page {
    query: String,
    opened: &'static str,
    opened_link: NodeRef,
}

impl Component for Page {
    type Message = Message;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        Self { query: ctx.props().query.clone(), opened: OPENED.take(), opened_link: NodeRef::default() }
    }

    fn update(&mut self, _: &Context<Self>, message: Message) -> bool {
        match message {
            Message::Search(query) => {
                if let Some(history) = web_sys::window().and_then(|window| window.history().ok()) {
                    history.replace_state_with_url(&JsValue::NULL, "", Some(&search::write(&query))).ok();
                }
                self.query = query;
            }
            Message::Toggled { topic, is_open } => UNFOLDED.with_borrow_mut(|unfolded| {
                unfolded.retain(|other| *other != topic);
                unfolded.extend(is_open.then_some(topic));
            }),
        }
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let status = match GALLERY.topics.iter().flat_map(|topic| self.found(topic)).count() {
            0 => "No example has all of these words. Try fewer, or search the manual.".to_owned(),
            count => counted(count as u64, "example"),
        };
        let oninput = ctx
            .link()
            .callback(|event: InputEvent| Message::Search(event.target_unchecked_into::<HtmlInputElement>().value()));
        html! {
            <div class="gallery">
                <p>{ "Each example is a short story on a running cluster. Step through it, and then break it yourself." }</p>
                <div role="search">
                    <input type="search" aria-label="Search the examples" placeholder="Search: split brain, Kafka, stale read…"
                        data-testid="search-examples" value={self.query.clone()} {oninput} />
                    <p role="status" data-testid="found">{ status }</p>
                </div>
                if self.query.trim().is_empty() { { self.topics(ctx) } } else { { self.results() } }
            </div>
        }
    }

    fn rendered(&mut self, _: &Context<Self>, is_first: bool) {
        if is_first && let Some(link) = self.opened_link.cast::<HtmlElement>() {
            link.focus().ok();
        }
    }
}

impl Page {
    fn found(&self, topic: &'static GalleryTopic) -> impl Iterator<Item = Example> {
        let all = topic.scenarios.iter().flat_map(|card| GALLERY.on_card(card)).filter_map(Example::from_slug);
        all.filter(|example| search::matches(&self.query, &topic.title, *example))
    }

    /// Each result has a card of its own, since the others on its card may not match.
    fn results(&self) -> Html {
        let found = GALLERY.topics.iter().flat_map(|topic| self.found(topic));
        html! { <ul key="results">{ for found.map(|example| self.card(example, &[])) }</ul> }
    }

    fn topics(&self, ctx: &Context<Self>) -> Html {
        let Some((first, others)) = GALLERY.topics.split_first() else { return Html::default() };
        html! {
            <div key="topics" class="topics">
                <h2>{ first.title.clone() }</h2>
                { self.cards(first) }
                <h2>{ "More by topic" }</h2>
                <div>{ for others.iter().map(|topic| self.folded(ctx, topic)) }</div>
            </div>
        }
    }

    /// A folded topic has no cards, because each thumbnail takes a run of its story.
    fn folded(&self, ctx: &Context<Self>, topic: &'static GalleryTopic) -> Html {
        let title = topic.title.as_str();
        let open = UNFOLDED.with_borrow(|unfolded| unfolded.contains(&title));
        let ontoggle = ctx.link().callback(move |event: Event| Message::Toggled {
            topic: title,
            is_open: event.target_unchecked_into::<Element>().has_attribute("open"),
        });
        html! {
            <details {open} {ontoggle}>
                <summary>{ title }{ " " }<small>{ counted(self.found(topic).count() as u64, "example") }</small></summary>
                if open { { self.cards(topic) } }
            </details>
        }
    }

    fn cards(&self, topic: &'static GalleryTopic) -> Html {
        let card = |slug: &'static String| {
            let examples: Vec<Example> = GALLERY.on_card(slug).filter_map(Example::from_slug).collect();
            examples.split_first().map(|(example, similar)| self.card(*example, similar))
        };
        html! { <ul>{ for topic.scenarios.iter().filter_map(card) }</ul> }
    }

    fn card(&self, example: Example, similar: &[Example]) -> Html {
        let face = html! {
            <>
                <Thumbnail scenario={Arc::clone(example.scenario)} moment={example.key_moment()} />
                <b>{ example.title }</b><span class="teaches">{ example.teaches }</span>
            </>
        };
        let other = |(index, other): (usize, &Example)| {
            html! { <>{ if index == 0 { "See also: " } else { " · " } }{ self.link(*other, other.title.into()) }</> }
        };
        html! {
            <li key={example.slug}>
                { self.link(example, face) }
                if !similar.is_empty() { <p class="similar">{ for similar.iter().enumerate().map(other) }</p> }
                { source(example.slug) }
            </li>
        }
    }

    fn link(&self, example: Example, content: Html) -> Html {
        let slug = example.slug;
        let link = if slug == self.opened { self.opened_link.clone() } else { NodeRef::default() };
        html! { <a href={example.address()} data-testid={format!("example-{slug}")} ref={link} onclick={move |_| OPENED.set(slug)}>{ content }</a> }
    }
}
