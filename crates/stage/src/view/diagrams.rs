//! The parts of the stage that a simple cluster doesn't have. A view can download them when it first needs them.

use std::fmt::Write as _;
use std::rc::Rc;

use replicarium_engine::replication::SiteTopology;
use replicarium_engine::sim::NodeId;
use yew::prelude::*;

use super::placed::data_box;
use super::{brackets, panels, rebuilt, ring};
use crate::geometry::{Point, Rect, px};
use crate::layout::{Callout, Label, Layout, PlacedAnnotation};
use crate::scene::partition::Partition;
use crate::scene::{Annotation, Card, Scene};

/// Takes the results, the boxes and the walls that annotations must avoid, and adds the boxes of the annotations.
type Draw = fn(&Scene, &Rc<Layout>, &[Callout], &mut Vec<Rect>, &[Vec<Point>]) -> Html;

/// The functions that a view downloads.
#[derive(Clone, Copy)]
pub struct Diagrams {
    pub(super) draw: Draw,
    pub(super) walls: fn(&Layout, &Scene) -> Vec<Vec<Point>>,
}

/// All of them.
pub const ALL: Diagrams = Diagrams { draw, walls: Layout::walls };

/// Whether there is anything to draw.
#[must_use]
pub fn are_needed(scene: &Scene) -> bool {
    let has_own =
        scene.sets.is_some() || scene.logs.is_some() || scene.rebuilt.is_some() || !scene.annotations.is_empty();
    has_own || is_ring_of_sites(scene) || !scene.panels.is_empty() || !scene.partitions.is_empty()
}

fn is_ring_of_sites(scene: &Scene) -> bool {
    scene.protocol.topology() == Some(SiteTopology::Ring) && scene.cards.len() > 2
}

/// An arrowhead on each link of a ring of sites, because updates travel only one way.
fn directions(scene: &Scene, layout: &Layout) -> Html {
    let arrow = |(from, to): (&Card, &Card)| {
        let from = NodeId::Server(from.id);
        let to = NodeId::Server(to.id);
        scene.links.iter().find(|link| (link.from, link.to) == (from.min(to), from.max(to)) && !link.is_cut())?;
        let route = layout.route(from, to)?;
        let tip = route.at(0.75);
        let behind = route.at(0.7);
        let length = tip.distance(behind).max(0.1);
        let (x, y) = (6.0 * (behind.x - tip.x) / length, 6.0 * (behind.y - tip.y) / length);
        let wing = |side: f64| format!("{} {}", px(tip.x + 1.6 * x + side * y), px(tip.y + 1.6 * y - side * x));
        Some(html! { <path class="link" d={format!("M{}L{} {}L{}", wing(1.0), px(tip.x), px(tip.y), wing(-1.0))} /> })
    };
    let pairs = scene.cards.iter().zip(scene.cards.iter().cycle().skip(1));
    html! {
        <svg class="directions" role="img" aria-label="Each site sends its updates to the next one in a ring">
            { for pairs.filter_map(arrow) }
        </svg>
    }
}

/// A box with a line to its node.
fn annotation(placed: &PlacedAnnotation<'_>) -> Html {
    let Annotation { node, text } = placed.annotation;
    html! {
        <>
            <svg class="directions" aria-hidden="true"><path class="pointer" d={panels::line(placed.anchor(), placed.target)} /></svg>
            <div class="annotation" data-testid={format!("annotation-{node}")} data-box={data_box(placed.rect)}>{ text.clone() }</div>
        </>
    }
}

/// The walls, the brackets of quorums, the logs, the rebuilt file, the panels and the annotations.
fn draw(
    scene: &Scene,
    layout: &Rc<Layout>,
    results: &[Callout],
    reserved: &mut Vec<Rect>,
    walls: &[Vec<Point>],
) -> Html {
    let client = scene.clients.first().and_then(|client| layout.node(NodeId::Client(client.id)));
    let file = scene.rebuilt.as_ref().zip(client).zip(layout.file_text);
    // The lab puts a wall's controls on its usual way.
    let mut labels: Vec<Label> = results.iter().filter(|_| !scene.detail.is_full).map(Callout::label).collect();
    let annotations = layout.annotations(scene, reserved, &labels, walls);
    labels.extend(annotations.iter().map(PlacedAnnotation::label));
    reserved.extend(annotations.iter().map(|one| one.rect));
    html! {
        <>
            <Walls partitions={scene.partitions.clone()} {labels} layout={Rc::clone(layout)} />
            { scene.sets.as_ref().map_or_default(|sets| brackets::draw(sets, layout, &scene.names)) }
            { scene.logs.as_ref().zip(layout.logs).map_or_default(|(logs, area)| ring::logs(logs, area)) }
            { file.map_or_default(|((file, node), text)| rebuilt::draw(file, node.rect, text, &scene.names)) }
            if is_ring_of_sites(scene) { { directions(scene, layout) } }
            <div>{ for scene.panels.iter().zip(&layout.panels).map(|(panel, area)| panels::draw(panel, *area, &scene.names)) }</div>
            <div>{ for annotations.iter().map(annotation) }</div>
        </>
    }
}

#[derive(Properties)]
struct Props {
    partitions: Vec<Partition>,
    labels: Vec<Label>,
    layout: Rc<Layout>,
}

impl PartialEq for Props {
    fn eq(&self, other: &Self) -> bool {
        self.partitions == other.partitions && self.labels == other.labels && Rc::ptr_eq(&self.layout, &other.layout)
    }
}

/// Two lines with a hatch between them.
#[function_component]
fn Walls(Props { partitions, labels, layout }: &Props) -> Html {
    let wall = |partition: &Partition| {
        let mut d = String::new();
        for (index, at) in layout.wall_around(partition, labels).iter().flat_map(|line| line.iter().enumerate()) {
            let _ = write!(d, "{}{} {}", if index == 0 { 'M' } else { 'L' }, px(at.x), px(at.y));
        }
        html! {
            <svg class="wall" data-testid="wall" role="img" aria-label="A network partition">
                <path class="wall-rim" d={d.clone()} /><path class="wall-core" d={d.clone()} /><path class="wall-hatch" {d} />
            </svg>
        }
    };
    partitions.iter().map(wall).collect()
}
