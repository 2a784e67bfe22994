//! The strip above the table: what the last visitor got, how long each one waited, and how many come.

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;
use yew::prelude::*;

use super::contents::preview;
use super::{Controls, Request, service_row};
use crate::Table;
use crate::grid::service::{Service, title};
use crate::time::milliseconds;
use crate::visitors::{Answer, BARS, Bar, Page, Summary};

/// The wait that fills the chart's height. The scale is fixed, so that bars can be compared over time.
const FULL_WAIT_MS: f64 = 600.0;
/// A longer wait is slow.
const SLOW_MS: f64 = 150.0;
/// The chart's units: each bar has so many across, and so many up.
const PITCH: usize = 10;
const HEIGHT: f64 = 100.0;

pub(super) fn draw(table: &Table, controls: Controls<'_>) -> Html {
    let Some((service, monitor)) = table.grid.shown_service().zip(table.monitor.as_ref()) else {
        return Html::default();
    };
    let visitors = &monitor.visitors;
    let recent = service.reads.as_ref().and_then(|name| table.grid.row(name)).map_or(&[][..], |row| &row.recent);
    let (class, page) = match &visitors.page {
        Page::Nothing => ("quiet", html! { <b>{ "nothing yet" }</b> }),
        Page::Loading => ("risk", html! { <b>{ "waiting…" }</b> }),
        Page::Failed => ("bad", html! { <b>{ "✗ no page" }</b> }),
        Page::Served { content: None, .. } => ("", html! { <b>{ "an answer" }</b> }),
        Page::Served { content: Some(content), is_old } => {
            (if *is_old { "is-old" } else { "" }, preview(content, recent))
        }
    };
    let is_old = matches!(visitors.page, Page::Served { is_old: true, .. });
    let (tone, summary) = summary(visitors.summary, service);
    let old_texts = visitors.bars.iter().filter(|bar| bar.answer == Answer::Old).count();
    let settings = controls
        .request
        .into_iter()
        .flat_map(|request| table.grid.services.iter().map(|service| service_row::settings(table, service, request)));
    html! {
        <div class="visitors" role="group" aria-label="Visitors" data-testid="visitors">
            <div class={classes!("visitors-window", class)}>
                <small>{ if is_old { "a visitor sees old text" } else { "visitors see" } }</small>
                <div data-testid="visitors-page">{ page }</div>
            </div>
            <div class="visitors-chart">
                <p>
                    <b class={tone} data-testid="visitors-summary">{ summary }</b>
                    if old_texts > 0 { <b class="is-old" data-testid="old-texts">{ format!("{old_texts} got the old text") }</b> }
                </p>
                { chart(&visitors.bars) }
            </div>
            { controls.request.map(|request| traffic(service, request)) }
            <>{ for settings }</>
        </div>
    }
}

fn seconds(span: Span) -> String {
    format!("{:.1} s", milliseconds(span) / 1_000.0)
}

fn summary(summary: Summary, service: &Service) -> (&'static str, String) {
    let subject = title(&service.name);
    match summary {
        Summary::NoVisitors => ("quiet", "No visitors".to_owned()),
        Summary::NoAnswerYet => ("quiet", "No visitor has an answer yet".to_owned()),
        Summary::IsDown(span) => ("bad", format!("{subject} has been down for {}", seconds(span))),
        Summary::WasDown(span) => ("bad", format!("{subject} was down for {}", seconds(span))),
        Summary::SomeFail { failed, of } => ("bad", format!("{failed} of the last {of} visitors got no page")),
        Summary::IsSilent(span) => ("risk", format!("No answer for {}", seconds(span))),
        Summary::WasSilent(span) => ("risk", format!("No answer for {}, but nobody was turned away", seconds(span))),
        Summary::Wait { least, most } => {
            let [least, most] = [least, most].map(|span| (milliseconds(span) / 10.0).round().max(1.0) * 10.0);
            let waits = if most > 1.5 * least { format!("{least} to {most}") } else { most.to_string() };
            (if most > SLOW_MS { "risk" } else { "safe" }, format!("Visitors wait {waits} ms"))
        }
    }
}

fn chart(bars: &[Bar]) -> Html {
    let left = |index: usize| (BARS - bars.len() + index) * PITCH;
    let bar = |(index, bar): (usize, &Bar)| {
        let x = left(index) + 1;
        let wait = milliseconds(bar.wait);
        let class = match bar.answer {
            Answer::Failed => {
                return html! { <path class="is-failed" d={format!("M{x} 62l7 38m0-38l-7 38")} vector-effect="non-scaling-stroke" /> };
            }
            Answer::Waiting => "is-waiting",
            Answer::Old => "is-old",
            Answer::Served if wait > SLOW_MS => "is-slow",
            Answer::Served => "is-quick",
        };
        let share = if bar.answer == Answer::Old { 1.0 } else { (wait / FULL_WAIT_MS).clamp(0.05, 1.0) };
        let height = (HEIGHT * share).round();
        html! { <path {class} d={format!("M{x} {HEIGHT}v-{height}h7v{height}z")} vector-effect="non-scaling-stroke" /> }
    };
    let outage = bars.iter().position(|bar| bar.is_in_outage).zip(bars.iter().rposition(|bar| bar.is_in_outage));
    html! {
        <svg viewBox={format!("0 0 {} 120", BARS * PITCH)} preserveAspectRatio="none" aria-hidden="true">
            <g>{ for bars.iter().enumerate().map(bar) }</g>
            if let Some((first, last)) = outage {
                <path class="is-outage" d={format!("M{} 106v12H{}v-12", left(first), left(last + 1))} vector-effect="non-scaling-stroke" />
            }
        </svg>
    }
}

fn traffic(service: &Service, request: &Callback<Request>) -> Html {
    let level = service.traffic_label();
    let step = |sign: &'static str, verb: &str, command: Result<Command, String>| {
        let class = command.is_err().then_some("at-limit");
        let onclick = request.reform(move |_| Request::from(command.clone()));
        html! { <button type="button" {class} aria-label={format!("{verb} visitors")} aria-description={format!("now {level}")} data-testid={format!("{verb}-visitors")} {onclick}>{ sign }</button> }
    };
    html! {
        <div class="visitors-traffic">
            <small aria-hidden="true">{ "visitors" }</small>
            <div class="board-count">
                { step("−", "fewer", service.less_traffic()) }
                <b data-testid="traffic">{ level.clone() }</b>
                { step("+", "more", service.more_traffic()) }
            </div>
        </div>
    }
}
