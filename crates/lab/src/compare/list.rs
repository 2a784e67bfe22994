//! The events around the current time, split into those of one run only and those of both.

use std::collections::BTreeMap;

use replicarium_engine::sim::{Span, Time};
use replicarium_session::analysis::{Comparison, Side};
use yew::prelude::*;

use super::{Move, class};
use crate::act::Act;

/// The number of lines up to and including the current time, and the number after it. Two are in sight.
const BEFORE: usize = 1;
const AFTER: usize = 3;
/// How many events of each run are read on either side of the current time. Several can share a line.
const EVENTS_LIMIT: usize = 16;

/// The events of one millisecond.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Line {
    at: Span,
    /// The events that occur only in A, and only in B.
    only: [Vec<String>; 2],
    /// The events that occur in both runs.
    both: Vec<String>,
    /// Whether the runs first diverge here.
    is_first: bool,
}

/// The lines around the current time, including the first divergence if it is among them.
pub(crate) fn lines(comparison: &Comparison) -> Vec<Line> {
    let now = comparison.now();
    let mut lines: BTreeMap<u64, Line> = BTreeMap::new();
    for side in Side::BOTH {
        let events = comparison.told(side);
        let place = events.partition_point(|happening| happening.at <= now);
        let around = place.saturating_sub(EVENTS_LIMIT)..(place + EVENTS_LIMIT).min(events.len());
        for happening in events.get(around).unwrap_or_default() {
            let line = line_at(&mut lines, happening.at);
            if comparison.is_difference(side, happening) {
                only(line, side).push(happening.sentence.clone());
            } else if side == Side::A {
                // List a shared event once, at its time in A.
                line.both.push(happening.sentence.clone());
            }
        }
    }
    if let Some(first) = comparison.first_difference() {
        for side in Side::BOTH {
            let Some(divergence) = first.event(side) else { continue };
            let line = line_at(&mut lines, divergence.at);
            line.is_first |= divergence.at == first.at;
            let sentences = only(line, side);
            if !sentences.contains(&divergence.sentence) {
                sentences.insert(0, divergence.sentence.clone());
            }
        }
    }
    lines.retain(|_, line| !line.both.is_empty() || line.only.iter().any(|only| !only.is_empty()));
    let is_past = |line: &Line| line.at <= now;
    let mut shown: Vec<Line> = lines.into_values().collect();
    let place = shown.partition_point(is_past);
    shown.truncate(place + AFTER);
    shown.drain(..place.saturating_sub(BEFORE));
    shown
}

fn line_at(lines: &mut BTreeMap<u64, Line>, at: Span) -> &mut Line {
    lines.entry(at.as_micros() / 1_000).or_insert_with(|| Line { at, ..Line::default() })
}

fn only(line: &mut Line, side: Side) -> &mut Vec<String> {
    match side {
        Side::A => &mut line.only[0],
        Side::B => &mut line.only[1],
    }
}

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct Props {
    pub(crate) lines: Vec<Line>,
    pub(crate) now: Span,
    pub(crate) act: Callback<Act>,
}

#[component]
pub(crate) fn NearbyEvents(props: &Props) -> Html {
    let Props { lines, now, act } = props;
    html! {
        <ol class="around" aria-label="Events around this moment" data-testid="around">
            if lines.is_empty() {
                <li key="none" class="quiet">{ "Nothing notable happens in either run." }</li>
            }
            { for lines.iter().map(|line| draw(line, *now, act)) }
        </ol>
    }
}

fn draw(line: &Line, now: Span, act: &Callback<Act>) -> Html {
    let onclick = {
        let act = act.clone();
        let at = line.at;
        Callback::from(move |_: MouseEvent| act.emit(Act::Compare(Move::To(at))))
    };
    let is_same = line.only.iter().all(Vec::is_empty);
    let classes =
        classes!(is_same.then_some("same"), (line.at > now).then_some("to-come"), line.is_first.then_some("first"));
    html! {
        <li key={line.at.as_micros().to_string()} class={classes} data-micros={line.at.as_micros().to_string()}>
            <button key="at" class="link" {onclick} title="Go to this moment">{ (Time::ZERO + line.at).to_string() }</button>
            if !line.both.is_empty() {
                <span key="both" class="both"><b>{ "A and B:" }</b>{ format!(" {}", line.both.join(" ")) }</span>
            }
            { for Side::BOTH.into_iter().zip(&line.only).filter(|(_, only)| !only.is_empty()).map(|(side, only)| html! {
                <span key={class(side)} class={class(side)}><b>{ format!("{}:", side.letter()) }</b>{ format!(" {}", only.join(" ")) }</span>
            }) }
        </li>
    }
}
