//! The brackets beside a column of servers: whom the last write reached, whom the read asked, and where they overlap.

use replicarium_engine::notation::Names;
use replicarium_engine::sim::{NodeId, ServerId};
use yew::prelude::*;

use crate::geometry::{Rect, px};
use crate::layout::{BRACKETS_WIDTH, Layout};
use crate::scene::featured::Sets;
use crate::words::list;

/// How far the two brackets and their labels are from the cards.
const WRITTEN_X: f64 = 15.0;
const READ_X: f64 = 29.0;
const LABEL_X: f64 = 35.0;

pub(super) fn draw(sets: &Sets, layout: &Layout, names: &Names) -> Html {
    if sets.written.is_empty() && sets.read.is_empty() {
        return Html::default();
    }
    let cards = || {
        layout
            .nodes
            .iter()
            .filter_map(|node| if let NodeId::Server(id) = node.id { Some((id, node.rect)) } else { None })
    };
    let marks = cards().map(|(id, card)| {
        let label = |class: &'static str, offset: f64| {
            html! { <text {class} x={px(card.right() + LABEL_X)} y={px(card.centre().y + offset)}>{ class }</text> }
        };
        match (sets.written.contains(&id), sets.read.contains(&id)) {
            (true, true) => html! {
                <g data-testid={format!("overlap-{id}")}>
                    <rect x={px(card.right() - 12.0)} y={px(card.y)} width={px(BRACKETS_WIDTH + 12.0)} height={px(card.height)} rx="8" />
                    { label("written", -3.0) }{ label("read", 12.0) }
                </g>
            },
            (true, false) => html! {
                <>
                    { label("written", -3.0) }
                    <text class="written" x={px(card.right() + LABEL_X)} y={px(card.centre().y + 12.0)}>{ sets.version.map(|version| version.to_string()) }</text>
                </>
            },
            (false, true) => label("read", 4.0),
            (false, false) => Html::default(),
        }
    });
    let cards: Vec<(ServerId, Rect)> = cards().collect();
    html! {
        <svg class="brackets" role="img" aria-label={names.apply(description(sets))} data-testid="brackets">
            { for marks }
            { bracket("written", &sets.written, &cards, WRITTEN_X) }
            { bracket("read", &sets.read, &cards, READ_X) }
        </svg>
    }
}

/// One bracket for each run of neighbours, and a dotted line past the servers between them.
fn bracket(class: &'static str, set: &[ServerId], cards: &[(ServerId, Rect)], offset: f64) -> Html {
    let runs = cards.split(|(id, _)| !set.contains(id)).filter_map(|run| Some((run.first()?.1, run.last()?.1)));
    let spans: Vec<_> =
        runs.map(|(first, last)| (first.right() + offset, first.y + 4.0, last.bottom() - 4.0)).collect();
    let solid = spans.iter().map(|(x, top, bottom)| format!("M{:.1} {top:.1}h8V{bottom:.1}h-8", x - 8.0));
    let dotted = spans.windows(2).map(|two| format!("M{:.1} {:.1}V{:.1}", two[0].0, two[0].2, two[1].1));
    html! {
        <g {class}>
            { for solid.map(|d| html! { <path {d} /> }) }
            { for dotted.map(|d| html! { <path class="gap" {d} /> }) }
        </g>
    }
}

fn description(sets: &Sets) -> String {
    let named = [("Written", &sets.written), ("Read", &sets.read)].into_iter().filter(|(_, set)| !set.is_empty());
    let mut parts: Vec<String> = named.map(|(name, set)| format!("{name}: {}.", list(set, usize::MAX, ""))).collect();
    if parts.len() == 2 {
        let shared = list(&sets.overlap(), usize::MAX, "");
        parts.push(if shared.is_empty() { "No overlap.".to_owned() } else { format!("Overlap: {shared}.") });
    }
    parts.join(" ")
}
