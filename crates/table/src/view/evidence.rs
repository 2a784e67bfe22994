//! The evidence of the website's guide: samples side by side, or the windows of two visitors.

use replicarium_engine::sim::Content;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::calls::{self, SLOW_MS};
use super::contents::preview;
use crate::evidence::{Evidence, Sample, StaleRead, Visit};
use crate::time::milliseconds;
use crate::visitors::Answer;

/// They share one scale, so that their bars can be compared.
pub(super) fn samples(Evidence { samples, live, are_tests, .. }: &Evidence) -> Html {
    let is_comparison = !are_tests && (samples.len() > 1 || live.is_some());
    let full_ms = samples.iter().filter_map(Sample::longest_wait).map(milliseconds).fold(SLOW_MS, f64::max);
    let draw = |(index, sample): (usize, &Sample)| {
        let (tone, sign) = match (sample.count(Answer::Failed), sample.count(Answer::Old)) {
            (0, 0) => ("safe", "✓"),
            (0, _) => ("is-old", "✗"),
            _ => ("bad", "✗"),
        };
        html! {
            <div class="visitors-panel" data-tone={tone} data-testid="sample">
                <b>if is_comparison && index == 0 { <span class="quiet">{ "Before: " }</span> }{ sample.title.clone() }</b>
                <p>
                    <b class={tone}><span aria-hidden="true">{ format!("{sign} ") }</span>{ sample.outcome() }</b>
                    if let Some(wait) = sample.longest_wait() {
                        <span class="visitors-waits"><span>{ "waits up to " }</span>{ format!("{} ms", milliseconds(wait)) }</span>
                    }
                </p>
                { calls::still_chart(&sample.bars, full_ms) }
            </div>
        }
    };
    samples.iter().enumerate().map(draw).collect()
}

pub(super) fn windows(StaleRead { first, later }: &StaleRead, recent: &[Content]) -> Html {
    let window = |title: &'static str, visit: &Visit, is_old: bool| {
        let class = is_old.then_some("is-old");
        let age = if is_old { "old" } else { "new" };
        html! {
            <div class={classes!("table-client", "visitors-window", class)} data-testid={format!("window-{age}")}>
                <div class="table-title">{ Icon::Users.draw() }<b>{ title }</b></div>
                <div class={classes!("visitors-page", class)}>{ preview(&visit.content, recent) }</div>
                <div class="visitors-traffic"><span>{ format!("{age} text, from {}", visit.server) }</span></div>
            </div>
        }
    };
    html! {
        <div key="two-visitors" role="group" aria-label="Two visitors" data-testid="visitors">
            <div class="table-sender">{ window("First visitor", first, false) }</div>
            <div class="visitors-chart has-window">
                <div class="visitors-later">
                    <span>{ format!("{:.0} ms later", milliseconds(later.ended.since(first.ended))) }</span>{ Icon::ArrowRight.draw() }
                </div>
                { window("Later visitor", later, true) }
            </div>
        </div>
    }
}
