//! The visitors' window and their chart: what the last one got, how long each waited, and how many come.

use replicarium_engine::sim::Span;
use replicarium_stage::style::Icon;
use yew::prelude::*;

use super::calls::{self, SLOW_MS};
use super::contents::preview;
use super::stepper::Stepper;
use super::{Controls, Request, evidence, results};
use crate::Table;
use crate::grid::service::{Service, title};
use crate::time::milliseconds;
use crate::visitors::{Page, Summary};

pub(super) fn draw(table: &Table, controls: Controls<'_>) -> Option<Html> {
    let service = table.grid.shown_service()?;
    let monitor = table.monitor.as_ref()?;
    let visitors = &monitor.visitors;
    let recent = service.reads.as_ref().and_then(|name| table.grid.row(name)).map_or(&[][..], |row| &row.recent);
    let shown = table.evidence.as_ref();
    if let Some(stale_read) = shown.and_then(|shown| shown.stale_read.as_ref()) {
        return Some(evidence::windows(stale_read, recent));
    }
    let samples = shown.map_or(&[][..], |shown| &shown.samples);
    let live_title = shown.and_then(|shown| shown.live.clone());
    let is_live = samples.is_empty() || live_title.is_some();
    let (class, page) = match &visitors.page {
        Page::Nothing => ("quiet", html! { <b>{ "nothing yet" }</b> }),
        Page::Loading => ("risk", html! { <b>{ "waiting…" }</b> }),
        Page::Failed => ("bad", html! { <b>{ "✗ no page" }</b> }),
        Page::Served { content: None, .. } => ("", html! { <b>{ "an answer" }</b> }),
        Page::Served { content: Some(content), is_old } => {
            (if *is_old { "is-old" } else { "" }, preview(content, recent))
        }
    };
    let is_trial = table.trials.current.is_some();
    let is_old = matches!(visitors.page, Page::Served { is_old: true, .. });
    let (tone, summary) = summary(visitors.summary, service, is_trial);
    let old_texts = visitors.old_texts();
    Some(html! {
        <div key="visitors" role="group" aria-label="Visitors" data-testid="visitors">
            <div class="table-sender">
                <div class={classes!("table-client", "visitors-window", is_old.then_some("is-old"))}>
                    <div class="table-title">{ Icon::Users.draw() }<b>{ if is_old { "Old text" } else if is_trial { "Would see" } else { "Visitors see" } }</b></div>
                    <div class={classes!("visitors-page", class)} data-testid="visitors-page">{ page }</div>
                    { controls.request.map_or_else(|| rate(service), |request| traffic(service, request)) }
                </div>
                { results::draw(table) }
            </div>
            <div class="visitors-chart">
                <>{ shown.map(evidence::samples) }</>
                if is_live {
                    <div class="visitors-panel">
                        if let Some(title) = live_title { <b>{ title }</b> }
                        <p>
                            <b class={tone} data-testid="visitors-summary">{ summary }</b>
                            if old_texts > 0 { <b class="is-old" data-testid="old-texts">{ format!("{old_texts} got the old text") }</b> }
                            if samples.is_empty() { <span class="visitors-key" aria-hidden="true">{ "each bar is one visitor's wait" }</span> }
                        </p>
                        { calls::chart() }
                    </div>
                }
            </div>
        </div>
    })
}

fn seconds(span: Span) -> String {
    format!("{:.1} s", milliseconds(span) / 1_000.0)
}

fn summary(summary: Summary, service: &Service, is_trial: bool) -> (&'static str, String) {
    let subject = title(&service.name);
    match summary {
        Summary::NoVisitors => ("quiet", "No visitors".to_owned()),
        Summary::NoAnswerYet => ("quiet", "No visitor has an answer yet".to_owned()),
        Summary::IsDown(_) if is_trial => ("bad", format!("{subject} would be down")),
        Summary::SomeFail { failed, of } if is_trial => ("bad", format!("{failed} of {of} visitors would get no page")),
        Summary::IsDown(span) => ("bad", format!("{subject} has been down for {}", seconds(span))),
        Summary::WasDown(span) => ("bad", format!("{subject} was down for {}", seconds(span))),
        Summary::SomeFail { failed, of } => ("bad", format!("{failed} of the last {of} visitors got no page")),
        Summary::Stalled => ("risk", "Visitors get no answer".to_owned()),
        Summary::IsSilent(span) => ("risk", format!("No answer for {}", seconds(span))),
        Summary::WasSilent(span) => ("risk", format!("No answer for {}, but nobody was turned away", seconds(span))),
        Summary::Wait { least, most } => {
            let [least, most] = [least, most].map(milliseconds);
            let waits = if most > least { format!("{least} to {most}") } else { most.to_string() };
            (if most > SLOW_MS { "risk" } else { "safe" }, format!("Visitors wait {waits} ms"))
        }
    }
}

fn rate(service: &Service) -> Html {
    html! { <div class="visitors-traffic"><span data-testid="traffic">{ format!("{} visitors/s", service.calls_per_second) }</span></div> }
}

fn traffic(service: &Service, request: &Callback<Request>) -> Html {
    let stepper = Stepper {
        subject: "visitors".to_owned(),
        id: "visitors",
        value: service.traffic_label(),
        fewer: service.less_traffic().into(),
        more: service.more_traffic().into(),
    };
    html! { <div class="visitors-traffic"><small aria-hidden="true">{ "visitors" }</small>{ stepper.draw(request, "traffic") }</div> }
}
