//! Dragging on the stage: a server or a zone to another place, or a stroke that cuts links.

use std::rc::Rc;

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_stage::layout::Layout;
use replicarium_stage::scene::Topology;
use replicarium_stage::view::Stage;
use replicarium_stage::view::placed::data_box;
use web_sys::Element;
use yew::prelude::*;

use super::arrangement::Move;
use super::handle::Frame;
use super::target::Target;
use super::wall;
use crate::act::Act;
use crate::geometry::Point;

/// How far the pointer moves before a press is a drag, in pixels.
const SLACK: f64 = 6.0;

#[derive(Clone, Copy)]
enum Dragged {
    Server(ServerId),
    Zone(ZoneId),
    Stroke,
}

/// A press of the pointer that may become a drag.
pub(super) struct Drag {
    what: Dragged,
    stage: Element,
    layout: Rc<Layout>,
    /// Where the pointer has been, in the units of the layout. It stays one point until the press is a drag.
    path: Vec<Point>,
}

impl Drag {
    /// Starts with the main button or the first finger. If a finger scrolls instead, the browser cancels the pointer.
    pub(super) fn begin(event: &PointerEvent, frame: &Frame, stage: &Stage) -> Option<Self> {
        let topology = frame.scene.topology;
        let what = match Target::from_event(event, frame) {
            _ if event.button() != 0 || !event.is_primary() => return None,
            Some(Target::Zone(zone)) if topology.groups_zones() => Dragged::Zone(zone),
            _ if topology == Topology::Crowd => return None,
            Some(Target::Server(server)) => Dragged::Server(server),
            Some(Target::Link(..)) | None => Dragged::Stroke,
            Some(_) => return None,
        };
        let mut drag = Self { what, stage: stage.element()?, layout: stage.layout()?.clone(), path: Vec::new() };
        drag.path.push(drag.point_of(event));
        Some(drag)
    }

    fn point_of(&self, event: &PointerEvent) -> Point {
        let stage = self.stage.get_bounding_client_rect();
        let scale = self.layout.scale;
        Point {
            x: (f64::from(event.client_x()) - stage.left()) / scale,
            y: (f64::from(event.client_y()) - stage.top()) / scale,
        }
    }

    pub(super) fn has_moved(&self) -> bool {
        self.path.len() > 1
    }

    fn offset(&self) -> Point {
        let first = self.path[0];
        let last = self.path[self.path.len() - 1];
        Point { x: last.x - first.x, y: last.y - first.y }
    }

    /// Follows the pointer; returns whether the press is a drag by now.
    pub(super) fn follow(&mut self, event: &PointerEvent) -> bool {
        let point = self.point_of(event);
        if self.has_moved() || point.distance(self.path[0]) * self.layout.scale > SLACK {
            self.stage.set_pointer_capture(event.pointer_id()).ok();
            self.path.push(point);
        }
        self.has_moved()
    }

    /// The outline of what is dragged, or the stroke.
    pub(super) fn draw(&self) -> Html {
        let rect = match self.what {
            _ if !self.has_moved() => None,
            Dragged::Server(server) => self.layout.node(server.into()).map(|node| node.rect),
            Dragged::Zone(zone) => self.layout.areas.iter().find(|area| area.zone == zone).map(|area| area.rect),
            Dragged::Stroke => {
                let points: Vec<String> = self.path.iter().map(|at| format!("{:.1},{:.1}", at.x, at.y)).collect();
                return html! { <svg class="overlay"><polyline class="stroke" points={points.join(" ")} /></svg> };
            }
        };
        rect.map_or_default(|rect| html! { <div class="ghost" data-box={data_box(rect.moved(self.offset()))} /> })
    }

    /// What the finished drag does.
    pub(super) fn end(self, frame: &Frame) -> Vec<Act> {
        match self.what {
            _ if !self.has_moved() => Vec::new(),
            Dragged::Server(server) => vec![Act::Arrange(Move::Server(server, self.offset()))],
            Dragged::Zone(zone) => {
                let end = self.path[self.path.len() - 1];
                let other = self.layout.areas.iter().find(|area| area.zone != zone && area.rect.contains(end));
                other.map(|other| Act::Arrange(Move::Zones(zone, other.zone))).into_iter().collect()
            }
            Dragged::Stroke => {
                wall::cut_by(&self.path, &frame.view, &frame.scene, &self.layout).into_iter().map(Act::Apply).collect()
            }
        }
    }
}
