//! A small picture of an example's stage.

use std::sync::Arc;

use gloo::timers::callback::Timeout;
use replicarium_engine::sim::{NodeId, Span, Time};
use replicarium_engine::world::ServerStatus;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_stage::geometry::{Point, px};
use replicarium_stage::hue::hue_index;
use replicarium_stage::layout::{Adjustments, Input, Layout, Node};
use replicarium_stage::logs::Cell;
use yew::prelude::*;

use crate::run::Run;

const THUMBNAIL: (f64, f64) = (640.0, 320.0);

#[derive(PartialEq, Properties)]
pub(super) struct Props {
    pub(super) scenario: Arc<Scenario>,
}

/// Each is drawn in a task of its own, so that the gallery opens at once.
#[function_component]
pub(super) fn Thumbnail(Props { scenario }: &Props) -> Html {
    let picture = use_state(Html::default);
    let set = picture.setter();
    use_effect_with(Arc::clone(scenario), |scenario| {
        let scenario = Arc::clone(scenario);
        let task = Timeout::new(0, move || set.set(miniature(&scenario)));
        move || drop(task)
    });
    html! { <svg class="thumbnail" viewBox={format!("0 0 {} {}", THUMBNAIL.0, THUMBNAIL.1)} aria-hidden="true">{ (*picture).clone() }</svg> }
}

/// The real stage just after the scenario's first fault, or else in the middle of its first operation.
fn miniature(scenario: &Arc<Scenario>) -> Html {
    let mut session = Session::new(scenario, scenario.seed);
    let first_fault = scenario.plan.iter().find(|timed| timed.command.is_fault());
    let first = first_fault.or(scenario.plan.first()).map_or(Span::ZERO, |timed| timed.at.since(Time::ZERO));
    session.advance(session.start() + first + Span::from_millis(25));
    let run = Run::new(session);
    let layout = Layout::new(&Input::of(run.scene(), THUMBNAIL, &Adjustments::default()));
    let rect = |class: String, (x, y, width, height): (f64, f64, f64, f64)| {
        html! { <rect {class} x={px(x)} y={px(y)} width={px(width)} height={px(height)} rx="10" /> }
    };
    let node = |Node { id, rect: at, .. }: &Node| {
        let whole = (at.x, at.y, at.width, at.height);
        let Some(card) = run.scene().cards.iter().find(|card| NodeId::Server(card.id) == *id) else {
            return rect(if matches!(id, NodeId::Client(_)) { "client" } else { "server" }.to_owned(), whole);
        };
        let state = if card.status == ServerStatus::Up { if card.is_leader { "leader" } else { "" } } else { "down" };
        if layout.logs.is_some() {
            let Point { x, y } = at.centre();
            return html! { <circle class={format!("server {state}")} cx={px(x)} cy={px(y)} r={px(at.width / 2.0)} /> };
        }
        let shown = &card.chips[..card.chips.len().min(4)];
        let width = (at.width - 14.0) / f64::from(u8::try_from(shown.len().max(2)).unwrap_or(4));
        let copies = shown.iter().zip(0_u8..).map(|(chip, index)| {
            let class = format!("copy {} hue-{}", chip.state, hue_index(chip.file));
            rect(
                class,
                (at.x + 10.0 + width * f64::from(index), at.y + at.height * 0.28, width - 6.0, at.height * 0.44),
            )
        });
        html! { <>{ rect(format!("server {state}"), whole) }{ for copies }</> }
    };
    let links = run.scene().links.iter().filter_map(|link| Some((link.state, layout.route(link.from, link.to)?)));
    let messages = run.traffic().messages.iter().take(12).filter_map(|message| layout.route(message.from, message.to));
    let mut entries = Vec::new();
    if let Some((logs, area)) = run.scene().logs.as_ref().zip(layout.logs) {
        for (row, y) in logs.rows.iter().zip(0_u8..) {
            for (cell, x) in row.cells.iter().zip(0_u8..5) {
                if let Cell::Entry { term, is_committed, .. } = cell {
                    let class = format!("copy {} hue-{}", if *is_committed { "" } else { "behind" }, (term + 5) % 6);
                    entries.push(rect(class, (area.x + 48.0 * f64::from(x), area.y + 44.0 * f64::from(y), 40.0, 34.0)));
                }
            }
        }
    }
    html! {
        <>
            { for entries }
            { for links.map(|(class, route)| html! { <path {class} d={route.path()} /> }) }
            { for messages.map(|route| html! { <circle cx={px(route.at(0.5).x)} cy={px(route.at(0.5).y)} r="12" /> }) }
            { for layout.nodes.iter().map(node) }
        </>
    }
}
