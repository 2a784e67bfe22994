//! The label on the wall of each partition, which heals it.

use std::rc::Rc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::View;
use replicarium_stage::layout::{Layout, Node, number};
use replicarium_stage::scene::partition::{Partition, partitions};
use replicarium_stage::view::placed::data_box;
use replicarium_stage::view::text_width;
use yew::prelude::*;

use super::wall;
use crate::act::Act;
use crate::geometry::{Point, Rect};
use crate::labels::{self, Shared};

const LABEL_HEIGHT: f64 = 40.0;
/// The distance between the places that are tried for a label.
const STEP: f64 = 10.0;

#[derive(Properties)]
pub(super) struct Props {
    pub(super) view: Shared<View>,
    pub(super) layout: Rc<Layout>,
    pub(super) start: Time,
    /// None if nothing can be healed on this stage.
    pub(super) act: Option<Callback<Act>>,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        let view = &self.view;
        let old = &other.view;
        Rc::ptr_eq(&self.layout, &other.layout) && view.links == old.links && view.client_cuts == old.client_cuts
    }
}

#[component]
pub(super) fn Walls(Props { view, layout, start, act }: &Props) -> Html {
    let mut labels = Vec::new();
    let is_drawn = |wall: &Partition| wall.side.iter().any(|node| layout.node(*node).is_some());
    let walls = partitions(view).into_iter().filter(is_drawn).map(|wall| {
        let lines = layout.wall(&wall);
        let title = format!("{} {}", side_label(&wall), wall.effect);
        let since = wall.since.map_or_else(String::new, |since| format!("since {} · ", labels::clock(since, *start)));
        let width = (text_width(&title).max(text_width(&since) * 0.8 + 28.0) + 16.0).min(layout.bounds.width / 2.0);
        let commands = wall::heal(&wall, view);
        let button = act.clone().map(|act| {
            let onclick = Callback::from(move |_| commands.iter().for_each(|one| act.emit(Act::Apply(one.clone()))));
            let place = label_place(&wall, &lines, layout, width, &labels);
            labels.push(place);
            html! {
                <button class="wall-label" data-testid="heal-wall" data-box={data_box(place)} title={format!("{title}. Heal this partition.")} {onclick}>
                    <b>{ title }</b><small>{ since }<span>{ "heal" }</span></small>
                </button>
            }
        });
        html! {
            <>
                if lines.is_empty() { { for wall.side.iter().filter_map(|node| layout.node(*node)).map(outline) } }
                { button }
            </>
        }
    });
    crate::names::shown(walls.collect())
}

/// A short list of the nodes behind the wall.
fn side_label(wall: &Partition) -> String {
    let names: Vec<String> = wall.side.iter().map(|node| labels::node_slug(*node)).collect();
    match names.as_slice() {
        [first, second, third, _, more @ ..] => format!("{first}, {second}, {third} and {} more", more.len() + 1),
        _ => names.join(", "),
    }
}

/// In a crowd there is no room for a wall, so the nodes behind it are outlined.
fn outline(node: &Node) -> Html {
    html! { <div class="behind-wall" data-box={data_box(node.rect.grown(2.0))} /> }
}

/// The free place that is nearest to the middle of the wall.
fn label_place(wall: &Partition, lines: &[Vec<Point>], layout: &Layout, width: f64, labels: &[Rect]) -> Rect {
    let line = lines.iter().max_by_key(|line| line.len()).map_or(&[][..], Vec::as_slice);
    let ends = line.get(line.len().saturating_sub(1) / 2).zip(line.get(line.len() / 2));
    let first = wall.side.first().and_then(|node| layout.node(*node)).map_or(layout.bounds, |node| node.rect);
    let middle = ends.map_or(first.centre(), |(one, other)| one.towards(*other, 0.5));
    let wanted = Rect { x: middle.x - width / 2.0, y: middle.y - LABEL_HEIGHT / 2.0, width, height: LABEL_HEIGHT };
    let steps = |length: f64| (0..).map(|step| number(step) * STEP).take_while(move |at| *at < length);
    let all =
        steps(layout.bounds.height).flat_map(|y| steps(layout.bounds.width).map(move |x| Rect { x, y, ..wanted }));
    let is_free = |rect: &Rect| layout.is_free(&rect.grown(2.0)) && !labels.iter().any(|other| other.overlaps(rect));
    let distance = |rect: &Rect| rect.centre().distance(middle);
    all.filter(is_free)
        .min_by(|one, other| distance(one).total_cmp(&distance(other)))
        .unwrap_or(wanted.kept_in(&layout.bounds))
}
