//! Network partitions: which nodes are cut off, and where to draw the wall between the sides.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::sim::{NodeId, Time};
use replicarium_engine::world::{Command, LinkView, View};
use replicarium_stage::layout::{Layout, Style, number};
use replicarium_stage::scene::Scene;

use crate::geometry::{Point, Rect};
use crate::labels;
use crate::stage::boundary;

/// A wall between some nodes and all the others.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Wall {
    /// The nodes behind the wall.
    pub(crate) side: Vec<NodeId>,
    /// The links that it cuts, including client links.
    pub(crate) links: Vec<(NodeId, NodeId)>,
    pub(crate) since: Option<Time>,
    /// The effect on the nodes behind it: "cut off", "can't send" or "can't receive".
    pub(crate) effect: &'static str,
    /// The polylines to draw. There are several if a side is not contiguous.
    pub(crate) lines: Vec<Vec<Point>>,
}

impl Wall {
    /// A short list of the nodes behind the wall.
    pub(crate) fn side_label(&self) -> String {
        let names: Vec<String> = self.side.iter().map(|node| labels::node_slug(*node)).collect();
        match names.as_slice() {
            [first, second, third, _, more @ ..] => format!("{first}, {second}, {third} and {} more", more.len() + 1),
            _ => names.join(", "),
        }
    }

    pub(crate) fn heal(&self, view: &View) -> Vec<Command> {
        let cuts = view.links.iter().chain(&view.client_cuts).filter(|link| link.cut);
        if cuts.clone().all(|link| self.links.contains(&(link.first, link.second))) {
            return vec![Command::HealAll];
        }
        self.links.iter().map(|(first, second)| Command::HealLink { first: *first, second: *second }).collect()
    }
}

/// The walls of a view: one for each connected component except the largest.
pub(crate) fn walls(view: &View, layout: &Layout) -> Vec<Wall> {
    if !view.links.iter().any(|link| link.cut) {
        return Vec::new();
    }
    let whole = |link: &&LinkView| !link.cut;
    let components = components(view, &view.links.iter().filter(whole).map(|link| (link.first, link.second)).collect());
    let Some(main) = components.iter().max_by_key(|component| (component.len(), has_coordinator(component))) else {
        return Vec::new();
    };
    components
        .iter()
        .filter(|component| *component != main)
        .filter_map(|component| wall(component, view, layout))
        .collect()
}

fn has_coordinator(component: &BTreeSet<NodeId>) -> bool {
    component.iter().any(|node| matches!(node, NodeId::Coordinator(_)))
}

/// The connected components that these links form among the servers and coordinator nodes.
fn components(view: &View, links: &BTreeSet<(NodeId, NodeId)>) -> Vec<BTreeSet<NodeId>> {
    let mut component_of: BTreeMap<NodeId, usize> = BTreeMap::new();
    let nodes = view.servers.iter().map(|server| NodeId::Server(server.id));
    let nodes = nodes.chain(view.coordinator.nodes.iter().map(|node| NodeId::Coordinator(node.id)));
    for (index, node) in nodes.enumerate() {
        component_of.insert(node, index);
    }
    for (first, second) in links {
        let (Some(one), Some(other)) = (component_of.get(first).copied(), component_of.get(second).copied()) else {
            continue;
        };
        if one != other {
            for component in component_of.values_mut().filter(|component| **component == other) {
                *component = one;
            }
        }
    }
    let mut components: BTreeMap<usize, BTreeSet<NodeId>> = BTreeMap::new();
    for (node, component) in component_of {
        components.entry(component).or_default().insert(node);
    }
    components.into_values().collect()
}

fn wall(component: &BTreeSet<NodeId>, view: &View, layout: &Layout) -> Option<Wall> {
    let is_crossing = |link: &&LinkView| component.contains(&link.first) != component.contains(&link.second);
    let cut: Vec<&LinkView> = view.links.iter().filter(|link| link.cut).filter(is_crossing).collect();
    let mut side: Vec<NodeId> = component.iter().copied().collect();
    let mut links: Vec<(NodeId, NodeId)> = cut.iter().map(|link| (link.first, link.second)).collect();
    // A client is behind the wall if it is cut off from nodes outside the component, and from none inside it.
    for client in view.clients.iter().map(|client| NodeId::Client(client.id)) {
        let own: Vec<&LinkView> =
            view.client_cuts.iter().filter(|link| link.first == client || link.second == client).collect();
        let inside = own.iter().any(|link| component.contains(&link.first) || component.contains(&link.second));
        if !own.is_empty() && !inside {
            side.push(client);
        }
        let behind = side.contains(&client);
        let other = |link: &LinkView| if link.first == client { link.second } else { link.first };
        let is_crossing = own.iter().filter(|link| component.contains(&other(link)) != behind);
        links.extend(is_crossing.map(|link| (link.first, link.second)));
    }
    let from_inside = |link: &&LinkView| link.cut_from.map(|from| component.contains(&from));
    let effect = match cut.first().map(from_inside) {
        Some(Some(true)) if cut.iter().all(|link| from_inside(link) == Some(true)) => "can't send",
        Some(Some(false)) if cut.iter().all(|link| from_inside(link) == Some(false)) => "can't receive",
        _ => "cut off",
    };
    let since = cut.iter().filter_map(|link| link.cut_since).min();
    let lines = lines(&side, view, layout)?;
    Some(Wall { side, links, since, effect, lines })
}

/// The wall's shape: a straight line in the widest gap between the two sides, or else a winding one.
fn lines(side: &[NodeId], view: &View, layout: &Layout) -> Option<Vec<Vec<Point>>> {
    let rects = |inside: bool| -> Vec<Rect> {
        let servers = view.servers.iter().map(|server| NodeId::Server(server.id));
        let nodes = servers.chain(view.coordinator.nodes.iter().map(|node| NodeId::Coordinator(node.id)));
        // A client without cut links may be on either side.
        let has_cut =
            |client: &NodeId| view.client_cuts.iter().any(|link| link.first == *client || link.second == *client);
        let clients = view.clients.iter().map(|client| NodeId::Client(client.id));
        let clients = clients.filter(has_cut);
        nodes
            .chain(clients)
            .filter(|node| side.contains(node) == inside)
            .filter_map(|node| Some(layout.node(node)?.rect))
            .collect()
    };
    let (behind, before) = (rects(true), rects(false));
    if behind.is_empty() || before.is_empty() {
        return None;
    }
    if matches!(layout.nodes[0].style, Style::Box | Style::Cell) {
        return Some(Vec::new());
    }
    let is_clear =
        |line: &Vec<Point>| !layout.nodes.iter().any(|node| node.rect.grown(4.0).is_crossed_by(line[0], line[1]));
    let straight = straight(&behind, &before, layout).filter(is_clear);
    Some(straight.map_or_else(
        || boundary::between(&behind, &before, (layout.bounds.width, layout.bounds.height)),
        |line| vec![line],
    ))
}

/// The mean of the rectangles' centres.
fn centre(rects: &[Rect]) -> Point {
    let count = number(rects.len());
    let sum =
        rects.iter().map(Rect::centre).fold(Point::default(), |sum, at| Point { x: sum.x + at.x, y: sum.y + at.y });
    Point { x: sum.x / count, y: sum.y / count }
}

/// A straight line in the widest gap between two sides, if there is one.
fn straight(behind: &[Rect], before: &[Rect], layout: &Layout) -> Option<Vec<Point>> {
    if behind.is_empty() || before.is_empty() {
        return None;
    }
    let (from, to) = (centre(behind), centre(before));
    let length = from.distance(to).max(1e-6);
    let axes = [
        Point { x: (to.x - from.x) / length, y: (to.y - from.y) / length },
        Point { x: if to.x < from.x { -1.0 } else { 1.0 }, y: 0.0 },
        Point { x: 0.0, y: if to.y < from.y { -1.0 } else { 1.0 } },
    ];
    let far = |rect: &Rect, axis: Point, end: f64| {
        let centre = rect.centre();
        let reach = (axis.x * rect.width / 2.0).abs() + (axis.y * rect.height / 2.0).abs();
        centre.x * axis.x + centre.y * axis.y + reach * end
    };
    let gap = |axis: Point| {
        let near = behind.iter().map(|rect| far(rect, axis, 1.0)).fold(f64::MIN, f64::max);
        let next = before.iter().map(|rect| far(rect, axis, -1.0)).fold(f64::MAX, f64::min);
        (near, next)
    };
    let widest = axes
        .into_iter()
        .map(|axis| (axis, gap(axis)))
        .max_by(|(_, one), (_, other)| (one.1 - one.0).total_cmp(&(other.1 - other.0)));
    let (axis, (near, next)) = widest.filter(|(_, (near, next))| next - near > 14.0)?;
    Some(across(axis, f64::midpoint(near, next), (behind, before), layout))
}

/// A line perpendicular to an axis, slightly longer than the narrower side is wide.
fn across(axis: Point, offset: f64, (behind, before): (&[Rect], &[Rect]), layout: &Layout) -> Vec<Point> {
    let along = Point { x: -axis.y, y: axis.x };
    let extent = |rects: &[Rect]| {
        let project = |rect: &Rect, end: f64| {
            let centre = rect.centre();
            let reach = (along.x * rect.width / 2.0).abs() + (along.y * rect.height / 2.0).abs();
            centre.x * along.x + centre.y * along.y + reach * end
        };
        let start = rects.iter().map(|rect| project(rect, -1.0)).fold(f64::MAX, f64::min);
        let end = rects.iter().map(|rect| project(rect, 1.0)).fold(f64::MIN, f64::max);
        (start, end)
    };
    let ((a, b), (c, d)) = (extent(behind), extent(before));
    let (start, end) = if b - a < d - c { (a - 26.0, b + 26.0) } else { (c - 26.0, d + 26.0) };
    let at = |share: f64| Point {
        x: (axis.x * offset + along.x * share).clamp(6.0, (layout.bounds.width - 6.0).max(6.0)),
        y: (axis.y * offset + along.y * share).clamp(6.0, (layout.bounds.height - 6.0).max(6.0)),
    };
    vec![at(start), at(end)]
}

/// The commands for a stroke across the stage: a partition if it splits the cluster, or else cuts of single links.
pub(crate) fn cut_by(stroke: &[Point], view: &View, scene: &Scene, layout: &Layout) -> Vec<Command> {
    use crate::geometry::cross;
    let crosses = |first: NodeId, second: NodeId| {
        let Some(way) = layout.way(first, second) else { return false };
        let points: Vec<Point> = way.samples().map(|(_, point)| point).collect();
        points.windows(2).any(|piece| stroke.windows(2).any(|part| cross((piece[0], piece[1]), (part[0], part[1]))))
    };
    let (crossed, whole): (Vec<&LinkView>, Vec<&LinkView>) =
        view.links.iter().filter(|link| !link.cut).partition(|link| crosses(link.first, link.second));
    let components = components(view, &whole.iter().map(|link| (link.first, link.second)).collect());
    let before = component_count(view);
    let smallest = components.iter().filter(|component| {
        crossed.iter().any(|link| component.contains(&link.first) != component.contains(&link.second))
    });
    let smallest = smallest.min_by_key(|component| (has_coordinator(component), component.len()));
    match smallest {
        Some(component) if components.len() > before => {
            let mut side: Vec<NodeId> = component.iter().copied().collect();
            for client in view.clients.iter().map(|client| NodeId::Client(client.id)) {
                let servers = view.servers.iter().map(|server| NodeId::Server(server.id));
                let (inside, outside): (Vec<NodeId>, Vec<NodeId>) =
                    servers.partition(|server| component.contains(server));
                let count = |servers: &[NodeId]| servers.iter().filter(|server| crosses(client, **server)).count();
                if count(&outside) * inside.len() > count(&inside) * outside.len() {
                    side.push(client);
                }
            }
            vec![Command::Partition { side, direction: replicarium_engine::world::Direction::Both }]
        }
        _ => {
            let drawn = scene.links.iter().filter(|link| link.state != "cut" && crosses(link.from, link.to));
            drawn.map(|link| Command::CutLink { first: link.from, second: link.to }).collect()
        }
    }
}

fn component_count(view: &View) -> usize {
    components(view, &view.links.iter().filter(|link| !link.cut).map(|link| (link.first, link.second)).collect()).len()
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::ServerId;
    use replicarium_engine::world::Direction;
    use replicarium_scenario::Scenario;
    use replicarium_session::Session;
    use replicarium_stage::layout::{Adjustments, Input};
    use replicarium_stage::scene::Detail;

    use super::*;

    fn scene(session: &Session) -> Scene {
        Scene::of(session, &session.view(), Detail::FULL, None)
    }

    fn lay_out(session: &Session, size: (f64, f64)) -> Layout {
        Layout::new(&Input::of(&scene(session), size, &Adjustments::default()))
    }

    fn stage() -> (Session, Layout) {
        let session = Session::new(Scenario::by_slug("three-copies").expect("it is built in"), 61);
        let layout = lay_out(&session, (820.0, 640.0));
        (session, layout)
    }

    #[test]
    fn a_partition_is_one_wall() {
        let (mut session, layout) = stage();
        assert!(walls(&session.view(), &layout).is_empty());
        let side = vec![NodeId::Server(ServerId(2))];
        session.apply(Command::Partition { side: side.clone(), direction: Direction::Both }).expect("it is possible");
        let view = session.view();
        let walls = walls(&view, &layout);
        assert_eq!(walls.len(), 1);
        assert_eq!(walls[0].side, side);
        assert_eq!(walls[0].since, Some(view.now));
        assert_eq!(walls[0].heal(&view), vec![Command::HealAll]);
    }

    #[test]
    fn no_wall_crosses_a_node_in_any_partition() {
        let session = Session::new(Scenario::by_slug("at-work").expect("it is built in"), 61);
        let all: Vec<NodeId> = lay_out(&session, (820.0, 640.0)).nodes.iter().map(|node| node.id).collect();
        for (width, height) in [(820.0, 640.0), (640.0, 480.0), (1180.0, 700.0), (374.0, 340.0)] {
            let layout = lay_out(&session, (width, height));
            for chosen in 1..(1_u32 << all.len()) - 1 {
                let behind = |place: &usize| chosen & (1 << place) != 0;
                let side: Vec<NodeId> = (0..all.len()).filter(behind).map(|place| all[place]).collect();
                let mut session = session.clone();
                if session.apply(Command::Partition { side, direction: Direction::Both }).is_err() {
                    continue;
                }
                for wall in walls(&session.view(), &layout) {
                    assert!(!wall.lines.is_empty(), "{:?} have no wall", wall.side);
                    for piece in wall.lines.iter().flat_map(|line| line.windows(2)) {
                        let over = layout.nodes.iter().find(|node| node.rect.is_crossed_by(piece[0], piece[1]));
                        assert!(over.is_none(), "{over:?} under the wall of {:?}, {width} by {height}", wall.side);
                    }
                }
            }
        }
    }

    #[test]
    fn a_stroke_around_a_server_isolates_it() {
        let (session, layout) = stage();
        let rect = layout.node(ServerId(3).into()).expect("S3").rect.grown(14.0);
        let corners = [
            (rect.x, rect.y),
            (rect.right(), rect.y),
            (rect.right(), rect.bottom()),
            (rect.x, rect.bottom()),
            (rect.x, rect.y),
        ];
        let stroke: Vec<Point> = corners.map(|(x, y)| Point { x, y }).to_vec();
        let commands = cut_by(&stroke, &session.view(), &scene(&session), &layout);
        let [Command::Partition { side, .. }] = commands.as_slice() else { panic!("{commands:?}") };
        assert_eq!(side, &vec![NodeId::Server(ServerId(3))]);
    }

    #[test]
    fn a_stroke_over_the_lines_from_the_shards_cuts_the_client_off() {
        let mut session = Session::new(Scenario::by_slug("erasure-any-two").expect("it is built in"), 61);
        let layout = lay_out(&session, (820.0, 640.0));
        let y = layout.nodes[0].rect.bottom() + 20.0;
        let stroke = [0.0, layout.bounds.width].map(|x| Point { x, y });
        for command in cut_by(&stroke, &session.view(), &scene(&session), &layout) {
            session.apply(command).expect("the link can be cut");
        }
        assert!(scene(&session).clients[0].is_cut_off);
    }

    #[test]
    fn a_stroke_over_one_link_cuts_that_link() {
        let (session, layout) = stage();
        let (one, other) = (NodeId::Server(ServerId(2)), NodeId::Server(ServerId(3)));
        let middle = layout.way(one, other).expect("both are there").at(0.5);
        let stroke = [Point { x: middle.x - 12.0, ..middle }, Point { x: middle.x + 12.0, ..middle }];
        let commands = cut_by(&stroke, &session.view(), &scene(&session), &layout);
        assert_eq!(commands, vec![Command::CutLink { first: one, second: other }]);
    }
}
