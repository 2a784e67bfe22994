use replicarium_engine::sim::{ClientId, CoordinatorId, ZoneId};

use super::node::Server;
use super::*;

/// The stages of a figure of 340×400 and of 700×450, and of the front page on a phone, a laptop and a projector.
const STAGES: [(f64, f64); 6] =
    [(322.0, 226.0), (670.0, 300.0), (700.0, 230.0), (378.0, 470.0), (1_342.0, 470.0), (1_896.0, 780.0)];

fn input(topology: Topology, servers: u16, copies: usize, (width, height): (f64, f64)) -> Input {
    let servers = (1..=servers).map(|id| Server { id: ServerId(id), zone: ZoneId(0), copies }).collect();
    Input {
        zone_name_width: 0.0,
        server_name_width: 0.0,
        client_name_width: 0.0,
        width,
        height,
        topology,
        servers,
        clients: vec![NodeId::Client(ClientId(1))],
        uses: Vec::new(),
        coordinators: Vec::new(),
        zones: Vec::new(),
        offsets: Vec::new(),
        is_heat_map: false,
        panels: Vec::new(),
        is_lab: false,
        may_zoom: false,
        logs_share: 0.39,
    }
}

#[test]
fn the_whole_cluster_fits_every_stage() {
    for topology in [Topology::Fan, Topology::Line, Topology::Pair, Topology::Mesh] {
        for (stage, servers, copies) in cases(12) {
            let input = input(topology, servers, copies, stage);
            let Layout { nodes, bounds, .. } = Layout::new(&input);
            assert_eq!(nodes.len(), usize::from(servers) + 1);
            for (index, Node { rect, .. }) in nodes.iter().enumerate() {
                assert!(rect.x >= 0.0 && rect.y >= 0.0 && rect.height >= 26.0, "{rect:?} in {input:?}");
                assert!(rect.right() <= bounds.width && rect.bottom() <= bounds.height, "{rect:?} in {input:?}");
                assert!(!nodes[..index].iter().any(|other| other.rect.overlaps(rect)), "{rect:?} in {input:?}");
            }
        }
    }
}

fn cases(most_servers: u16) -> impl Iterator<Item = ((f64, f64), u16, usize)> {
    let sizes = STAGES.into_iter().flat_map(move |stage| (1..=most_servers).map(move |servers| (stage, servers)));
    sizes.flat_map(|(stage, servers)| [0, 2, 7].map(|copies| (stage, servers, copies)))
}

#[test]
fn a_primary_has_a_long_clear_link_to_each_of_up_to_seven_replicas() {
    for (stage, servers, copies) in cases(8) {
        for hub in 1..=servers {
            let input = input(Topology::Fan, servers, copies, stage);
            let layout = Layout::new(&input);
            let hub = NodeId::Server(ServerId(hub));
            let least = match stage.0 {
                // A projector's units are much larger than its pixels.
                1_500.0.. => 161.0 / layout.scale,
                1_000.0.. => 110.0,
                _ => 45.0,
            };
            for other in layout.nodes.iter().filter(|node| node.id != hub) {
                let route = layout.route(hub, other.id).unwrap();
                assert!(route.length() >= least, "{} to {} in {input:?}", route.length(), other.id);
                let is_covered = |point| layout.nodes.iter().any(|node| node.rect.grown(-1.0).contains(point));
                assert!(!route.samples().any(|(_, point)| is_covered(point)), "to {} in {input:?}", other.id);
            }
        }
    }
}

#[test]
fn up_to_eight_servers_have_room_for_the_names_of_four_files_on_a_laptop() {
    for servers in 1..=8 {
        let layout = Layout::new(&input(Topology::Fan, servers, 4, STAGES[4]));
        assert!(layout.nodes.iter().all(|node| choice::has_names(node, 4)), "{:?}", layout.nodes);
    }
}

#[test]
fn a_zone_with_three_of_four_servers_is_drawn_once() {
    for stage in [(374.0, 230.0), STAGES[1], STAGES[3], STAGES[4]] {
        let mut input = input(Topology::Fan, 4, 1, stage);
        input.servers[3].zone = ZoneId(1);
        input.zones = vec![ZoneId(0), ZoneId(1)];
        assert_eq!(assert_clear(&input).areas.len(), 2, "{stage:?}");
    }
}

#[test]
fn a_phone_draws_each_zone_of_five_servers_once() {
    for zones in [[0, 0, 0, 1, 1], [0, 0, 1, 1, 2]] {
        let mut input = input(Topology::Fan, 5, 1, (374.0, 260.0));
        input.servers.iter_mut().zip(zones).for_each(|(server, zone)| server.zone = ZoneId(zone));
        input.zones = (0..=zones[4]).map(ZoneId).collect();
        assert_eq!(assert_clear(&input).areas.len(), input.zones.len(), "{zones:?}");
    }
}

#[test]
fn the_lab_draws_the_zone_of_a_primary_and_its_replica_once() {
    for servers in [4, 5] {
        let input = in_lab(input(Topology::Fan, servers, 1, STAGES[4]), 2, 1);
        assert_eq!(assert_clear(&Input { is_lab: true, ..input }).areas.len(), 2, "{servers}");
    }
}

#[test]
fn a_chain_of_five_is_a_line_on_a_laptop() {
    let layout = Layout::new(&input(Topology::Line, 5, 1, STAGES[4]));
    let centres: Vec<_> = layout.nodes[..5].iter().map(|node| node.rect.centre()).collect();
    assert!(centres.windows(2).all(|two| two[0].x < two[1].x && (two[0].y - two[1].y).abs() < 0.1), "{centres:?}");
}

#[test]
fn the_links_of_a_chain_stay_straight_and_long_in_a_figure() {
    for stage in STAGES {
        let layout = Layout::new(&input(Topology::Line, 5, 1, stage));
        for server in 1..5 {
            let route = layout.route(ServerId(server).into(), ServerId(server + 1).into()).unwrap();
            assert!(!route.is_round() && route.length() >= 35.0, "{} after S{server} on {stage:?}", route.length());
        }
    }
}

#[test]
fn a_ring_and_its_logs_fit_every_stage() {
    for (stage, servers, _) in cases(8) {
        let input = input(Topology::Ring, servers, 0, stage);
        let Layout { nodes, bounds, logs, .. } = Layout::new(&input);
        let logs = logs.expect("a ring has logs");
        assert_eq!(logs.kept_in(&bounds.grown(0.01)), logs, "{input:?}");
        for (index, Node { rect, .. }) in nodes.iter().enumerate() {
            assert!(rect.kept_in(&bounds) == *rect && !rect.overlaps(&logs), "{rect:?} in {input:?}");
            // The corners of a circle's box are empty.
            let body = rect.grown(-rect.height * 0.15);
            assert!(!nodes[..index].iter().any(|other| other.rect.overlaps(&body)), "{rect:?} in {input:?}");
        }
    }
}

#[test]
fn a_column_and_a_row_fit_every_stage_with_clear_links() {
    for topology in [Topology::Column, Topology::Row] {
        for (stage, servers, _) in cases(9) {
            let input = input(topology, servers, 1, stage);
            let layout = Layout::new(&input);
            let rects: Vec<Rect> = layout.nodes.iter().map(|node| node.rect).chain(layout.file_text).collect();
            for (index, rect) in rects.iter().enumerate() {
                assert!(rect.kept_in(&layout.bounds.grown(0.01)) == *rect, "{rect:?} in {input:?}");
                assert!(!rects[..index].iter().any(|other| other.overlaps(rect)), "{rect:?} in {input:?}");
            }
            for (from, to) in layout.pairs() {
                let route = layout.route(from, to).unwrap();
                let is_covered = |point| layout.nodes.iter().any(|node| node.rect.grown(-1.0).contains(point));
                let is_hidden = |point| is_covered(point) || !layout.bounds.contains(point);
                // The links between two rows pass behind the file.
                let hidden = route.samples().filter(|(_, point)| is_hidden(*point)).count();
                assert!(hidden <= if topology == Topology::Row { 18 } else { 0 }, "{from} to {to} in {input:?}");
            }
        }
    }
}

/// The lab's stage on a laptop, a tablet, a phone, and in a low window.
const LAB_STAGES: [(f64, f64); 4] = [(737.0, 490.0), (384.0, 440.0), (352.0, 340.0), (690.0, 220.0)];

/// Spreads a cluster's servers over zones in turn, and adds coordinators if the topology needs them.
fn in_lab(mut input: Input, zones: u8, coordinators: u8) -> Input {
    for (server, zone) in input.servers.iter_mut().zip((0..zones).cycle()) {
        server.zone = ZoneId(zone);
    }
    if input.topology.groups_zones() {
        input.servers.sort_by_key(|server| server.zone);
    }
    let is_leaderless = matches!(input.topology, Topology::Ring | Topology::Column | Topology::Row);
    input.zones = (0..zones).map(ZoneId).take(input.servers.len()).collect();
    let coordinators = if is_leaderless { 0 } else { coordinators };
    input.coordinators = (1..=coordinators).map(|id| NodeId::Coordinator(CoordinatorId(id))).collect();
    input
}

fn assert_clear(input: &Input) -> Layout {
    let layout = Layout::new(input);
    assert_eq!(layout.nodes.len(), input.servers.len() + 1 + input.coordinators.len(), "{input:?}");
    // The corners of a circle's box are empty.
    let slack = if input.topology == Topology::Ring { 0.15 } else { 0.01 };
    let all: Vec<Rect> = layout.taken().map(|rect| rect.grown(-rect.height.min(rect.width) * slack)).collect();
    for (index, rect) in all.iter().enumerate() {
        assert!(rect.kept_in(&layout.bounds) == *rect, "{rect:?} is off the stage in {input:?}");
        assert!(!all[..index].iter().any(|other| other.overlaps(rect)), "{rect:?} is covered in {input:?}");
    }
    for server in &input.servers {
        let centre = layout.node(server.id.into()).unwrap().rect.centre();
        let mut around = layout.areas.iter().filter(|area| area.rect.contains(centre)).peekable();
        assert!(around.peek().is_some() && around.all(|area| area.zone == server.zone), "{} in {input:?}", server.id);
    }
    layout
}

#[test]
fn each_server_is_in_its_own_zone_and_nothing_is_covered() {
    use Topology::{Column, Fan, Line, Mesh, Pair, Ring, Row};
    for topology in [Fan, Line, Pair, Mesh, Ring, Column, Row] {
        for stage in LAB_STAGES {
            for (servers, zones, coordinators) in
                [(1, 1, 1), (3, 3, 1), (3, 1, 3), (5, 3, 1), (6, 6, 5), (9, 3, 1), (12, 4, 3)]
            {
                let layout = assert_clear(&in_lab(input(topology, servers, 3, stage), zones, coordinators));
                assert!(
                    stage != LAB_STAGES[0] || servers > 6 || layout.scale > 0.99,
                    "{topology:?} of {servers} is scaled down"
                );
            }
        }
    }
}

#[test]
fn fifty_boxes_and_a_thousand_cells_fit_a_laptop_unscaled() {
    for (servers, is_heat_map, style) in [(50, false, Style::Box), (1_000, true, Style::Cell)] {
        let crowd = Input { is_heat_map, ..input(Topology::Crowd, servers, 0, LAB_STAGES[0]) };
        let layout = assert_clear(&in_lab(crowd, 3, 1));
        assert!(layout.scale > 0.99 && layout.nodes[0].style == style, "{servers} servers");
    }
}

#[test]
fn a_dragged_server_moves_as_far_as_there_is_room() {
    let fan = in_lab(input(Topology::Fan, 3, 1, LAB_STAGES[0]), 3, 1);
    let place = |offset| {
        let layout = assert_clear(&Input { offsets: vec![(ServerId(2), offset)], ..fan.clone() });
        layout.node(ServerId(2).into()).unwrap().rect
    };
    let home = place(Point::default());
    assert_eq!(place(Point { x: 0.0, y: 16.0 }), home.moved(Point { x: 0.0, y: 16.0 }));
    for (x, y) in [(0.0, 330.0), (-270.0, 160.0), (9_000.0, -9_000.0)] {
        place(Point { x, y });
    }
}

#[test]
fn panels_cover_nothing_and_are_left_out_only_on_the_smallest_stages() {
    use Topology::{Column, Fan, Line, Mesh, Ring, Row};
    for topology in [Fan, Line, Mesh, Ring, Column, Row] {
        for (index, stage) in STAGES.into_iter().enumerate() {
            for panels in [vec![(290.0, 100.0)], vec![(350.0, 256.0)], vec![(290.0, 92.0), (290.0, 100.0)]] {
                let input = Input { panels, ..input(topology, 5, 2, stage) };
                let layout = Layout::new(&input);
                assert!(index == 0 || layout.panels.len() == input.panels.len(), "{input:?}");
                for panel in &layout.panels {
                    assert_eq!(panel.kept_in(&layout.bounds.grown(0.01)), *panel, "{input:?}");
                    assert_eq!(layout.taken().filter(|rect| rect.overlaps(panel)).count(), 1, "{input:?}");
                }
            }
        }
    }
}

#[test]
fn messages_above_a_row_of_shards_stay_on_the_stage() {
    for stage in &STAGES[1..] {
        let layout = Layout::new(&input(Topology::Row, 6, 1, *stage));
        let route = layout.route(ServerId(1).into(), ServerId(6).into()).unwrap();
        assert!(route.samples().all(|(_, at)| at.y > row::MESSAGE_REACH - 0.1), "{stage:?}");
    }
}
