//! The commands that make a partition and heal it.

use replicarium_engine::sim::NodeId;
use replicarium_engine::world::{Command, LinkView, View};
use replicarium_stage::layout::Layout;
use replicarium_stage::scene::Scene;
use replicarium_stage::scene::partition::{Partition, components, has_coordinator};

use crate::geometry::Point;

pub(crate) fn heal(partition: &Partition, view: &View) -> Vec<Command> {
    let mut cuts = view.links.iter().chain(&view.client_cuts).filter(|link| link.cut);
    if cuts.all(|link| partition.links.contains(&(link.first, link.second))) {
        return vec![Command::HealAll];
    }
    partition.links.iter().map(|(first, second)| Command::HealLink { first: *first, second: *second }).collect()
}

/// The commands for a stroke across the stage: a partition if it splits the cluster, or else cuts of single links.
pub(crate) fn cut_by(stroke: &[Point], view: &View, scene: &Scene, layout: &Layout) -> Vec<Command> {
    use crate::geometry::cross;
    let crosses = |first: NodeId, second: NodeId| {
        let Some(route) = layout.route(first, second) else { return false };
        let points: Vec<Point> = route.samples().map(|(_, point)| point).collect();
        points.windows(2).any(|piece| stroke.windows(2).any(|part| cross((piece[0], piece[1]), (part[0], part[1]))))
    };
    let (crossed, whole): (Vec<&LinkView>, Vec<&LinkView>) =
        view.links.iter().filter(|link| !link.cut).partition(|link| crosses(link.first, link.second));
    let before = components(view, &mut view.links.iter().filter(|link| !link.cut)).len();
    let components = components(view, &mut whole.into_iter());
    let smallest = components.iter().filter(|component| {
        crossed.iter().any(|link| component.contains(&link.first) != component.contains(&link.second))
    });
    let smallest = smallest.min_by_key(|component| (has_coordinator(component), component.len()));
    match smallest {
        Some(component) if components.len() > before => {
            let mut side: Vec<NodeId> = component.clone();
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
            let drawn = scene.links.iter().filter(|link| !link.is_cut() && crosses(link.from, link.to));
            drawn.map(|link| Command::CutLink { first: link.from, second: link.to }).collect()
        }
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::ServerId;
    use replicarium_engine::world::Direction;
    use replicarium_scenario::Scenario;
    use replicarium_session::Session;
    use replicarium_stage::layout::{Adjustments, Input};
    use replicarium_stage::scene::Detail;

    use replicarium_stage::scene::partition::partitions;

    use super::*;

    fn scene(session: &Session) -> Scene {
        Scene::new(session, &session.view(), Detail::FULL, None)
    }

    fn lay_out(session: &Session, size: (f64, f64)) -> Layout {
        Layout::new(&Input::new(&scene(session), size, &Adjustments::default()))
    }

    fn stage() -> (Session, Layout) {
        let session = Session::new(Scenario::by_slug("three-copies").expect("it is built in"), 61);
        let layout = lay_out(&session, (820.0, 640.0));
        (session, layout)
    }

    #[test]
    fn a_partition_is_one_wall() {
        let (mut session, _) = stage();
        assert_eq!(partitions(&session.view()), []);
        let side = vec![NodeId::Server(ServerId(2))];
        session.apply(Command::Partition { side: side.clone(), direction: Direction::Both }).expect("it is possible");
        let view = session.view();
        let walls = partitions(&view);
        assert_eq!(walls.len(), 1);
        assert_eq!(walls[0].side, side);
        assert_eq!(walls[0].since, Some(view.now));
        assert_eq!(heal(&walls[0], &view), vec![Command::HealAll]);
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
                for wall in partitions(&session.view()) {
                    assert!(!layout.wall(&wall).is_empty(), "{:?} have no wall", wall.side);
                    for piece in layout.wall(&wall).iter().flat_map(|line| line.windows(2)) {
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
        let one = NodeId::Server(ServerId(2));
        let other = NodeId::Server(ServerId(3));
        let middle = layout.route(one, other).expect("both are there").at(0.5);
        let stroke = [Point { x: middle.x - 12.0, ..middle }, Point { x: middle.x + 12.0, ..middle }];
        let commands = cut_by(&stroke, &session.view(), &scene(&session), &layout);
        assert_eq!(commands, vec![Command::CutLink { first: one, second: other }]);
    }
}
