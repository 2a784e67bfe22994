//! The caption as text with emphasis.

use yew::prelude::*;

use crate::story::{Caption, Tone};

/// The parts of a caption.
pub fn parts(caption: &Caption) -> Html {
    let part = |(tone, text): &(Tone, String)| match tone {
        Tone::Plain => Html::from(text.clone()),
        Tone::Strong => html! { <b>{ text.clone() }</b> },
        Tone::Good => html! { <b class="good">{ text.clone() }</b> },
        Tone::Bad => html! { <b class="bad">{ text.clone() }</b> },
    };
    caption.parts.iter().map(part).collect()
}
