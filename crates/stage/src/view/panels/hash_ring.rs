//! The hash ring: a tick for each position of a server, and a dot for each file, labelled with its holders.

use std::f64::consts::TAU;

use replicarium_engine::notation::Names;
use replicarium_engine::sim::ServerId;
use yew::prelude::*;

use super::{Drawing, LETTER, fitted};
use crate::flight::ratio;
use crate::geometry::{Point, px};
use crate::hue::hue_index;
use crate::layout::number;
use crate::scene::panels::{HashRing, Holding, RingFile};
use crate::words::list;

const CENTRE: Point = Point { x: 175.0, y: 118.0 };
const RADIUS: f64 = 62.0;
/// The distance of the labels from the centre, and their width.
const LABEL_OFFSET: f64 = 84.0;
const LABEL_WIDTH: f64 = 87.0;
/// The height that the labels of one side share, and how many fit.
const LABELS_HEIGHT: f64 = 226.0;
const MOST_LABELS: usize = 9;
const MOST_DOTS: usize = 256;
/// With no more positions than this, each has its server's name.
const MOST_NAMED_POSITIONS: usize = 12;

fn at(position: u64, radius: f64) -> Point {
    let (sin, cos) = (TAU * ratio(position >> 48, 1 << 16)).sin_cos();
    Point { x: CENTRE.x + radius * sin, y: CENTRE.y - radius * cos }
}

fn line(from: Point, to: Point) -> String {
    format!("M{} {}L{} {}", px(from.x), px(from.y), px(to.x), px(to.y))
}

fn path(drawing: &mut Drawing, class: &'static str, d: String) {
    drawing.elements.push(html! { <path {class} {d} /> });
}

fn circle(drawing: &mut Drawing, class: String, centre: Point, radius: f64) {
    drawing.elements.push(html! { <circle {class} cx={px(centre.x)} cy={px(centre.y)} r={px(radius)} /> });
}

pub(super) fn draw(drawing: &mut Drawing, ring: &HashRing, names: &Names) {
    drawing.description.push("Hash ring".to_owned());
    circle(drawing, "rim".to_owned(), CENTRE, RADIUS);
    positions(drawing, ring, names);
    let (right, left) = ring.files.split_at(ring.files.partition_point(|file| file.position < 1 << 63));
    labels(drawing, right.iter().collect(), 1.0, names);
    labels(drawing, left.iter().rev().collect(), -1.0, names);
    for file in ring.files.iter().step_by(ring.files.len() / MOST_DOTS + 1) {
        let radius = if file.has_changed() { 5.0 } else { 3.5 };
        circle(drawing, format!("dot hue-{}", hue_index(file.file)), at(file.position, RADIUS + 6.0), radius);
    }
    let (kept, arrived) = (ring.count(Holding::Kept), ring.count(Holding::Arrived));
    let placed = kept + ring.count(Holding::Gone);
    let (count, what) = match arrived {
        0 if placed == kept => (kept.to_string(), "copies"),
        0 => (format!("{} of {placed}", placed - kept), "copies gone"),
        _ => (format!("{arrived} of {placed}"), "copies moved"),
    };
    drawing.description.push(format!("{count} {what}"));
    drawing.text("middle total", CENTRE.x, CENTRE.y, count);
    drawing.text("middle muted", CENTRE.x, CENTRE.y + 14.0, what.to_owned());
}

fn positions(drawing: &mut Drawing, HashRing { ring, added, down, .. }: &HashRing, names: &Names) {
    let class = |server: ServerId| match () {
        () if down.contains(&server) => "tick lost",
        () if added.contains(&server) => "tick new",
        () => "tick",
    };
    for (wanted, length) in [("tick", 6.0), ("tick new", 12.0), ("tick lost", 12.0)] {
        let ticks = ring.virtual_nodes().filter(|(_, server)| class(*server) == wanted);
        let ticks = ticks.map(|(position, _)| line(at(position, RADIUS), at(position, RADIUS - length)));
        path(drawing, wanted, ticks.collect());
    }
    if ring.virtual_nodes().count() <= MOST_NAMED_POSITIONS {
        for (position, server) in ring.virtual_nodes() {
            let Point { x, y } = at(position, RADIUS - 19.0);
            drawing.text("middle", x, y + 4.0, fitted(&names.label(server), 40.0));
        }
    }
    let named = |servers: &[ServerId]| fitted(&names.apply(list(servers, 2, "servers")), 70.0);
    let each = ring.settings().virtual_nodes;
    drawing.text("muted", 10.0, 248.0, format!("Ticks: server positions, {each} each"));
    let keys = [("end new", added), ("end lost", down)].into_iter().filter(|(_, servers)| !servers.is_empty());
    for (index, (class, servers)) in keys.enumerate() {
        drawing.text(class, 340.0 - 76.0 * number(index), 248.0, format!("| {}", named(servers)));
    }
}

/// The labels of one side, from the top. If not all fit, those of changed files are kept.
fn labels(drawing: &mut Drawing, mut files: Vec<&RingFile>, side: f64, names: &Names) {
    let mut spare = MOST_LABELS.saturating_sub(files.iter().filter(|file| file.has_changed()).count());
    files.retain(|file| file.has_changed() || spare.checked_sub(1).map(|left| spare = left).is_some());
    files.truncate(MOST_LABELS);
    let pitch = (LABELS_HEIGHT / number(files.len())).min(46.0);
    let (x, anchor) = (CENTRE.x + side * LABEL_OFFSET, if side > 0.0 { "start" } else { "end" });
    for (index, file) in files.iter().enumerate() {
        let y = CENTRE.y + pitch * (number(index) - number(files.len() - 1) / 2.0);
        let (dot, end) = (at(file.position, RADIUS + 6.0), Point { x: x - side * 3.0, y });
        path(drawing, "leader", line(dot, end));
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
