//! The caption as text with emphasis.

use yew::prelude::*;

use super::verbatim::verbatim;
use crate::caption::{Caption, Tone};

/// A caption whose first sentence is a line of its own.
pub fn lines(caption: &Caption, draw: impl Fn(&str) -> Html) -> Html {
    let rest = caption.rest();
    html! {
        <>
            <span class="caption-headline" data-testid="headline">{ parts_with(&caption.headline(), &draw) }</span>
            if !rest.parts.is_empty() { { " " }{ parts_with(&rest, &draw) } }
        </>
    }
}

/// The parts of a caption.
pub fn parts(caption: &Caption) -> Html {
    parts_with(caption, verbatim)
}

fn parts_with(caption: &Caption, draw: impl Fn(&str) -> Html) -> Html {
    let part = |(tone, text): &(Tone, String)| match tone {
        Tone::Plain => draw(text),
        Tone::Strong => html! { <b>{ draw(text) }</b> },
        Tone::Good => html! { <b class="good">{ draw(text) }</b> },
        Tone::Bad => html! { <b class="bad">{ draw(text) }</b> },
    };
    caption.parts.iter().map(part).collect()
}
