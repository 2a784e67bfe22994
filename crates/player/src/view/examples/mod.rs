//! The page of examples, and what a story's toolbar says about one of them.

mod example;
mod lesson_link;
mod page;
mod search;

use replicarium_scenario::Scenario;
use yew::prelude::*;

use self::lesson_link::LessonLink;
use crate::gallery::GALLERY;
use crate::parts::part;
use crate::related::Related;

const ROUTE: &str = "#/examples";

#[derive(Clone, Copy)]
pub(super) struct Examples {
    /// Draws the page with the search in the fragment of an address.
    pub(super) page: fn(&str) -> Html,
    pub(super) about: fn(&Scenario) -> Html,
    pub(super) links: fn(&str) -> Html,
}

part!(pub(super) EXAMPLES: Examples in stories = super::style::with_styles(crate::parts::with_protocols(Examples { page: page::draw, about, links })));

pub(super) fn is_route(fragment: &str) -> bool {
    fragment.starts_with(ROUTE)
}

fn about(scenario: &Scenario) -> Html {
    html! {
        <>
            <p>{ scenario.story.clone() }</p>
            <p><b>{ scenario.invitation.clone() }</b></p>
            { source(&scenario.slug) }
            { links(&scenario.slug) }
        </>
    }
}

/// The links from a story to its lesson and its page of the manual.
fn links(slug: &str) -> Html {
    let Some(related) = Related::for_story(slug) else { return Html::default() };
    html! {
        <p class="related">
            if let Some(id) = related.lesson() { <LessonLink {id} /> }
            <a href={related.manual_address()} data-testid="to-manual">{ "Read more" }<span class="unseen">{ " in the manual" }</span></a>
        </p>
    }
}

fn source(slug: &str) -> Option<Html> {
    let incident = GALLERY.incident(slug)?;
    Some(html! {
        <p class="source">
            { "Source: " }<a href={incident.url.clone()} target="_blank" rel="noopener">{ incident.source.clone() }</a>
            { ". Simplified: " }{ incident.simplified.clone() }
        </p>
    })
}
