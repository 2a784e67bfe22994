//! The timeline below the stage of a lesson or a challenge.

use replicarium_engine::sim::Span;
use replicarium_scenario::shown_span;
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// A slider over whole milliseconds.
pub(crate) fn draw(label: &str, now: Span, end: Span, seek: &Callback<Span>) -> Html {
    let milliseconds = |span: Span| span.as_micros().div_ceil(1_000).to_string();
    let oninput = seek.reform(|event: InputEvent| {
        Span::from_millis(event.target_unchecked_into::<HtmlInputElement>().value().parse().unwrap_or(0))
    });
    let shown = shown_span(Span::from_millis(now.as_micros() / 1_000));
    html! {
        <label class="lesson-time">
            { label }
            <input type="range" min="0" max={milliseconds(end)} value={milliseconds(now)} aria-valuetext={shown.clone()} data-testid="seek" {oninput} />
            <span aria-hidden="true" data-testid="clock" data-micros={now.as_micros().to_string()}>{ shown }</span>
        </label>
    }
}
