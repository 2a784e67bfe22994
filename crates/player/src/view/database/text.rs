//! Messages that put the names of settings in backticks.

use yew::prelude::*;

pub(super) fn with_code(message: &str) -> Html {
    let part = |(index, text): (usize, &str)| {
        if index % 2 == 1 {
            html! { <code>{ text }</code> }
        } else {
            text.into()
        }
    };
    message.split('`').enumerate().map(part).collect()
}
