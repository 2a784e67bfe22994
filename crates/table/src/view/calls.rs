//! What moves with every call of a visitor: the dots on the wires, the queues and the chart's bars.
//!
//! Each is a few paths that [`paint`] fills in, so a call neither renders the table nor changes its layout.

use std::fmt::Write as _;

use replicarium_engine::sim::{ServerId, Time};
use replicarium_stage::geometry::Point;
use web_sys::Element;
use yew::prelude::*;

use super::focus_grid::all;
use super::lanes::Lane;
use crate::Table;
use crate::monitor::Monitor;
use crate::payload::Payload;
use crate::time::milliseconds;
use crate::transfer::Transfer;
use crate::visitors::{Answer, BARS, Bar};

/// The wait that fills the chart's height. The scale is fixed, so that bars can be compared over time.
const FULL_WAIT_MS: f64 = 600.0;
/// A longer wait is slow.
pub(super) const SLOW_MS: f64 = 150.0;
/// The chart's units: each bar has so many across, and so many up.
const PITCH: usize = 10;
const HEIGHT: f64 = 100.0;
/// A capsule has room for so many waiting calls.
const QUEUE_DOTS: usize = 10;

const DOT_PATHS: [&str; 3] = ["is-call", "is-core", "is-doomed"];
const BAR_PATHS: [&str; 6] = ["is-quick", "is-slow", "is-old", "is-waiting", "is-failed", "is-outage"];

fn paths(names: &'static [&'static str]) -> Html {
    names
        .iter()
        .map(|name| html! { <path class={*name} data-painted={*name} vector-effect="non-scaling-stroke" /> })
        .collect()
}

pub(super) fn dots() -> Html {
    html! { <svg class="table-calls" viewBox="0 0 100 100" preserveAspectRatio="none">{ paths(&DOT_PATHS) }</svg> }
}

pub(super) fn chart() -> Html {
    let width = BARS * PITCH;
    html! {
        <svg viewBox={format!("0 0 {width} 120")} preserveAspectRatio="none" aria-hidden="true">
            <path class="is-axis" d={format!("M0 {HEIGHT}h{width}")} vector-effect="non-scaling-stroke" />
            { paths(&BAR_PATHS) }
        </svg>
    }
}

/// Calls that have ended. They fill the width, and a wait of `full_ms` fills the height.
pub(super) fn still_chart(calls: &[Bar], full_ms: f64) -> Html {
    // Among more bars, a cross would be too narrow to be seen.
    let is_crowded = calls.len() > BARS;
    let path = |name: &'static str| {
        let outline = outline(calls, name, Scale { first: 0, full_ms, has_crosses: !is_crowded });
        html! { <path class={classes!(name, is_crowded.then_some("is-crowded"))} d={outline} vector-effect="non-scaling-stroke" /> }
    };
    html! {
        <svg viewBox={format!("0 0 {} {HEIGHT}", calls.len().max(1) * PITCH)} preserveAspectRatio="none" aria-hidden="true">
            { for ["is-quick", "is-slow", "is-old", "is-failed"].map(path) }
        </svg>
    }
}

fn queue_name(service: usize, server: ServerId) -> String {
    format!("queue-{service}-{server}")
}

/// The calls that wait at one instance of the service in this row.
pub(super) fn queue(service: usize, server: ServerId) -> Html {
    html! {
        <span class="table-queue" aria-hidden="true">
            <svg viewBox={format!("0 0 {QUEUE_DOTS} 2")} preserveAspectRatio="none">
                <path data-painted={queue_name(service, server)} vector-effect="non-scaling-stroke" />
            </svg>
        </span>
    }
}

pub(super) fn paint(sheet: &Element, table: &Table, now: Time) {
    let Some(monitor) = &table.monitor else { return };
    for path in all(sheet, "[data-painted]") {
        let name = path.get_attribute("data-painted").unwrap_or_default();
        let outline = match name.as_str() {
            "is-call" => dots_of(table, now, |dot| !dot.is_doomed),
            // An answer is hollow.
            "is-core" => dots_of(table, now, |dot| !dot.is_doomed && dot.payload == Payload::Ok),
            "is-doomed" => dots_of(table, now, |dot| dot.is_doomed),
            "is-outage" => outage(&monitor.visitors.bars),
            name if BAR_PATHS.contains(&name) => bars(&monitor.visitors.bars, name),
            name => waiting_calls(monitor, name),
        };
        if path.get_attribute("d").unwrap_or_default() != outline {
            path.set_attribute("d", &outline).ok();
        }
    }
}

/// The round cap of a very short line is a dot.
fn dots_of(table: &Table, now: Time, is_wanted: fn(&Transfer) -> bool) -> String {
    let mut outline = String::new();
    for dot in table.dots().iter().filter(|dot| is_wanted(dot)) {
        let Point { x, y } = Lane::between(&table.grid, dot.from, dot.to).at(dot.flown_share(now));
        write!(outline, "M{x:.2} {y:.2}h.01").ok();
    }
    outline
}

fn waiting_calls(monitor: &Monitor, name: &str) -> String {
    let mut queues =
        monitor.queues.iter().enumerate().flat_map(|(service, all)| all.iter().map(move |one| (service, one)));
    let calls =
        queues.find(|(service, queue)| queue_name(*service, queue.server) == name).map_or(0, |(_, queue)| queue.calls);
    let mut outline = String::new();
    for place in (0..QUEUE_DOTS).rev().take(calls) {
        write!(outline, "M{place}.5 1h.01").ok();
    }
    outline
}

fn left(bars: &[Bar], index: usize) -> usize {
    (BARS - bars.len() + index) * PITCH
}

fn path_of(bar: &Bar) -> &'static str {
    match bar.answer {
        Answer::Failed => "is-failed",
        Answer::Waiting => "is-waiting",
        Answer::Old => "is-old",
        Answer::Served if milliseconds(bar.wait) > SLOW_MS => "is-slow",
        Answer::Served => "is-quick",
    }
}

#[derive(Clone, Copy)]
struct Scale {
    /// Where the first bar begins.
    first: usize,
    full_ms: f64,
    has_crosses: bool,
}

fn bars(bars: &[Bar], path: &str) -> String {
    outline(bars, path, Scale { first: left(bars, 0), full_ms: FULL_WAIT_MS, has_crosses: true })
}

fn outline(bars: &[Bar], path: &str, scale: Scale) -> String {
    let mut outline = String::new();
    for (index, bar) in bars.iter().enumerate().filter(|(_, bar)| path_of(bar) == path) {
        let x = scale.first + index * PITCH + 1;
        let height = (HEIGHT * (milliseconds(bar.wait) / scale.full_ms).clamp(0.08, 1.0)).round();
        match bar.answer {
            Answer::Failed if scale.has_crosses => write!(outline, "M{x} 62l8 38m0-38l-8 38"),
            Answer::Failed => write!(outline, "M{x} {HEIGHT}V0h8V{HEIGHT}z"),
            // A taller bar would look like a longer wait, so an arrowhead points at it.
            Answer::Old => write!(outline, "M{x} {HEIGHT}v-{height}h8v{height}zm0-{}l4 25l4-25z", height + 35.0),
            Answer::Waiting | Answer::Served => write!(outline, "M{x} {HEIGHT}v-{height}h8v{height}z"),
        }
        .ok();
    }
    outline
}

fn outage(bars: &[Bar]) -> String {
    let first = bars.iter().position(|bar| bar.is_in_outage);
    let last = bars.iter().rposition(|bar| bar.is_in_outage);
    let bracket = |(first, last)| format!("M{} 106v12H{}v-12", left(bars, first), left(bars, last + 1));
    first.zip(last).map_or_default(bracket)
}
