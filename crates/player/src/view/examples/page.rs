//! All examples by topic, with a search.

use std::cell::Cell;
use std::sync::Arc;

use replicarium_engine::replication::counted;
use replicarium_scenario::Scenario;
use wasm_bindgen::JsValue;
use web_sys::{HtmlElement, HtmlInputElement};
use yew::prelude::*;

use super::thumbnail::Thumbnail;
use super::{search, source};
use crate::gallery::{GALLERY, GalleryTopic};

pub(super) fn draw(fragment: &str) -> Html {
    html! { <><style>{ include_str!("examples.css") }</style><Page query={search::read(fragment)} /></> }
}

#[derive(PartialEq, Properties)]
struct Props {
    query: String,
}

thread_local! {
    /// The example that was opened last. It gets the focus when the visitor comes back.
    static OPENED: Cell<&'static str> = const { Cell::new("") };
}

struct Page {
    query: String,
    opened: (&'static str, NodeRef),
}

impl Component for Page {
    type Message = String;
    type Properties = Props;

    fn create(ctx: &Context<Self>) -> Self {
        Self { query: ctx.props().query.clone(), opened: (OPENED.take(), NodeRef::default()) }
    }

    fn update(&mut self, _: &Context<Self>, query: String) -> bool {
        if let Some(history) = web_sys::window().and_then(|window| window.history().ok()) {
            history.replace_state_with_url(&JsValue::NULL, "", Some(&search::write(&query))).ok();
        }
        self.query = query;
        true
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let mut count = 0;
        let mut index = Vec::new();
        let mut sections = Vec::new();
        for topic in &GALLERY.topics {
            let DrawnTopic { found, button, section } = self.topic(topic);
            count += found;
            index.push(button);
            sections.push(section);
        }
        let status = if count == 0 {
            "No example has all of these words. Try fewer, or search the manual.".to_owned()
        } else {
            counted(count, "example")
        };
        let oninput =
            ctx.link().callback(|event: InputEvent| event.target_unchecked_into::<HtmlInputElement>().value());
        html! {
            <div class="gallery">
                <p>{ "Each example is a short story on a running cluster. Step through it, and then break it yourself." }</p>
                <div role="search">
                    <input type="search" aria-label="Search the examples" placeholder="Search: split brain, Kafka, stale read…"
                        data-testid="search-examples" value={self.query.clone()} {oninput} />
                    <p role="status" data-testid="found">{ status }</p>
                </div>
                <nav class="topics" aria-label="Topics">{ for index }</nav>
                { for sections }
            </div>
        }
    }

    fn rendered(&mut self, _: &Context<Self>, is_first: bool) {
        if is_first && let Some(link) = self.opened.1.cast::<HtmlElement>() {
            link.focus().ok();
        }
    }
}

/// A topic as drawn for the current query.
struct DrawnTopic {
    found: u64,
    button: Html,
    section: Html,
}

impl Page {
    /// Examples that don't match are only hidden, so that they keep their thumbnails.
    fn topic(&self, topic: &'static GalleryTopic) -> DrawnTopic {
        let mut found = 0;
        let mut items = Vec::new();
        for scenario in topic.scenarios.iter().filter_map(|slug| Scenario::by_slug(slug)) {
            let is_found = search::matches(&self.query, &topic.title, scenario);
            found += u64::from(is_found);
            items.push(self.example(scenario, is_found));
        }
        let heading = NodeRef::default();
        let section = html! {
            <section hidden={found == 0}>
                <h2 ref={heading.clone()} tabindex="-1">{ topic.title.clone() }</h2>
                <ul>{ for items }</ul>
            </section>
        };
        // Not a link, because a fragment can't name an element of a shadow tree.
        let onclick = move |_| {
            if let Some(heading) = heading.cast::<HtmlElement>() {
                heading.focus().ok();
                heading.scroll_into_view();
            }
        };
        let button = html! { <button type="button" hidden={found == 0} {onclick}>{ topic.title.clone() }</button> };
        DrawnTopic { found, button, section }
    }

    fn example(&self, scenario: &'static Arc<Scenario>, is_found: bool) -> Html {
        let slug = scenario.slug.as_str();
        let link = if slug == self.opened.0 { self.opened.1.clone() } else { NodeRef::default() };
        html! {
            <li hidden={!is_found}>
                <a href={format!("#/example/{slug}")} data-testid={format!("example-{slug}")} ref={link} onclick={move |_| OPENED.set(slug)}>
                    <Thumbnail scenario={Arc::clone(scenario)} />
                    <b>{ scenario.title.clone() }</b><span>{ scenario.teaches.clone() }</span>
                </a>
                { source(slug) }
            </li>
        }
    }
}
