//! The hash ring: an arc for each position of a server, and a dot for each file, labelled with its holders.

use std::f64::consts::TAU;
use std::fmt::Write as _;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::ServerId;
use yew::prelude::*;

use super::{Drawing, LETTER, fitted, line};
use crate::flight::ratio;
use crate::geometry::{Point, Rect, px};
use crate::hue::HUES;
use crate::layout::number;
use crate::scene::panels::{HashRing, Holding, RingFile};

const CENTRE: Point = Point { x: 175.0, y: 118.0 };
const ARC_RADIUS: f64 = 58.0;
const DOT_RADIUS: f64 = 72.0;
/// The distance of the labels from the centre, and their width.
const LABEL_OFFSET: f64 = 84.0;
const LABEL_WIDTH: f64 = 87.0;
/// The height that the labels of one side share, and how many fit.
const LABELS_HEIGHT: f64 = 226.0;
const LABELS_LIMIT: usize = 9;
const DOTS_LIMIT: usize = 256;
/// With no more arcs than this, each has its server's name.
const NAMED_ARCS_LIMIT: usize = 24;

fn at(position: u64, radius: f64) -> Point {
    let (sin, cos) = (TAU * ratio(position >> 48, 1 << 16)).sin_cos();
    Point { x: CENTRE.x + radius * sin, y: CENTRE.y - radius * cos }
}

pub(super) fn draw(drawing: &mut Drawing, ring: &HashRing, names: &Names) {
    drawing.description.push("Hash ring".to_owned());
    arcs(drawing, ring, names);
    let (right, left) = ring.files.split_at(ring.files.partition_point(|file| file.position < 1 << 63));
    labels(drawing, right.iter().collect(), 1.0, names);
    labels(drawing, left.iter().rev().collect(), -1.0, names);
    for file in ring.files.iter().step_by(ring.files.len() / DOTS_LIMIT + 1) {
        let radius = if file.has_changed() { 5.0 } else { 3.5 };
        let Point { x, y } = at(file.position, DOT_RADIUS);
        drawing.elements.push(html! { <circle class="dot" cx={px(x)} cy={px(y)} r={px(radius)} /> });
    }
    let kept = ring.count(Holding::Kept);
    let arrived = ring.count(Holding::Arrived);
    let placed = kept + ring.count(Holding::Gone);
    let (count, what) = match arrived {
        0 if placed == kept => (kept.to_string(), "copies in all"),
        0 => (format!("{} of {placed}", placed - kept), "copies gone"),
        _ => (format!("{arrived} of {placed}"), "copies moved"),
    };
    drawing.description.push(format!("{count} {what}"));
    drawing.text("middle total", CENTRE.x, CENTRE.y, count);
    drawing.text("middle muted", CENTRE.x, CENTRE.y + 14.0, what.to_owned());
}

/// A server owns the arc that ends at its position.
fn arcs(drawing: &mut Drawing, HashRing { ring, added, down, .. }: &HashRing, names: &Names) {
    let hue = |server: ServerId| usize::from(server.0 - 1) % HUES.len();
    let is_few = ring.virtual_nodes().count() <= NAMED_ARCS_LIMIT;
    let mut servers = Vec::<(ServerId, String)>::new();
    let mut start = ring.virtual_nodes().last().map_or(0, |(position, _)| position);
    for (end, server) in ring.virtual_nodes() {
        // The only position of a ring owns all of it.
        let length = end.wrapping_sub(start).wrapping_sub(1);
        let middle = start.wrapping_add(length / 2);
        let gap = (length / 8).min(1 << 56);
        let place = servers.partition_point(|(known, _)| *known < server);
        if servers.get(place).is_none_or(|(known, _)| *known != server) {
            servers.insert(place, (server, String::new()));
        }
        for (index, position) in [start.wrapping_add(gap), middle, end].into_iter().enumerate() {
            let Point { x, y } = at(position, ARC_RADIUS);
            let d = &mut servers[place].1;
            let _ = if index == 0 { write!(d, "M") } else { write!(d, "A{0} {0} 0 0 1 ", px(ARC_RADIUS)) };
            let _ = write!(d, "{} {}", px(x), px(y));
        }
        if is_few && length > u64::MAX / 28 {
            let Point { x, y } = at(middle, ARC_RADIUS);
            drawing.text("middle title", x, y + 4.0, fitted(&names.label(server), 40.0));
        }
        start = end;
    }
    let pitch = (330.0 / number(servers.len())).min(110.0);
    for (index, (server, d)) in servers.into_iter().enumerate() {
        let state = if down.contains(&server) {
            " down"
        } else if added.contains(&server) {
            " added"
        } else {
            ""
        };
        // The arcs go behind their labels, on top of the frame.
        drawing.elements.insert(1, html! { <path class={format!("arc hue-{}{state}", hue(server))} {d} /> });
        let key = Rect { x: 10.0 + pitch * number(index), y: 235.0, width: pitch - 3.0, height: 16.0 };
        let label = names.label(server) + if pitch > 54.0 { state } else { "" };
        drawing.token(&format!("update hue-{}", hue(server)), key, &label);
    }
}

/// The labels of one side, from the top. If not all fit, those of changed files are kept.
fn labels(drawing: &mut Drawing, mut files: Vec<&RingFile>, side: f64, names: &Names) {
    let mut spare = LABELS_LIMIT.saturating_sub(files.iter().filter(|file| file.has_changed()).count());
    files.retain(|file| file.has_changed() || spare.checked_sub(1).map(|left| spare = left).is_some());
    files.truncate(LABELS_LIMIT);
    let pitch = (LABELS_HEIGHT / number(files.len())).min(46.0);
    let x = CENTRE.x + side * LABEL_OFFSET;
    let anchor = if side > 0.0 { "start" } else { "end" };
    for (index, file) in files.iter().enumerate() {
        let y = CENTRE.y + pitch * (number(index) - number(files.len() - 1) / 2.0);
        let dot = at(file.position, DOT_RADIUS);
        let end = Point { x: x - side * 3.0, y };
        drawing.elements.push(html! { <path class="leader" d={line(dot, end)} /> });
        let class = match (file.has_changed(), side > 0.0) {
            (true, true) => "title",
            (true, false) => "title end",
            (false, true) => "",
            (false, false) => "end",
        };
        drawing.text(class, x, y - 1.0, fitted(&file.name, LABEL_WIDTH));
        let holder = |(server, holding): &(ServerId, Holding)| match holding {
            Holding::Kept => ("muted", names.label(*server)),
            Holding::Gone => ("gone", names.label(*server)),
            Holding::Arrived => ("new", format!("→{}", names.label(*server))),
            Holding::Arriving => ("new", format!("→{}…", names.label(*server))),
        };
        let holders: Vec<_> = file.holders.iter().map(holder).collect();
        let present: Vec<&str> = holders.iter().filter(|one| one.0 != "gone").map(|one| one.1.as_str()).collect();
        drawing.description.push(format!("{}: {}", file.name, present.join(" ")));
        let letters: usize = holders.iter().map(|(_, name)| name.chars().count() + 1).sum();
        let squeezed = (number(letters) * LETTER > LABEL_WIDTH + 12.0).then(|| px(LABEL_WIDTH));
        let spans = holders.into_iter().map(|(class, name)| html! { <>{ " " }<tspan {class}>{ name }</tspan></> });
        drawing.elements.push(html! {
            <text class={anchor} x={px(x)} y={px(y + 11.0)} textLength={squeezed} lengthAdjust="spacingAndGlyphs">{ for spans }</text>
        });
    }
}
