use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::*;
use crate::stage::cast::Cast;

const ALONE: Strip = Strip { clients: 1, coordinators: 1 };

fn guests(servers: u16, zones: u8) -> Vec<Guest> {
    (0..servers)
        .map(|index| Guest {
            id: ServerId(index + 1),
            zone: ZoneId(u8::try_from(index).unwrap_or(0) % zones),
            copies: 5,
            duties: 0,
        })
        .collect()
}

#[test]
fn nothing_overlaps_and_all_stays_on_the_stage() {
    for width in [374.0, 480.0, 780.0, 1_200.0] {
        for servers in 1..=9 {
            for zones in 1..=5 {
                for strip in [ALONE, Strip { clients: 3, coordinators: 3 }, Strip { clients: 64, coordinators: 1 }] {
                    let layout = lay_out(&guests(servers, zones), strip, width, 620.0);
                    assert_eq!(layout.servers.len(), usize::from(servers));
                    let nodes = layout.servers.values().chain(layout.coordinators.values());
                    let places: Vec<Rect> = nodes.chain(layout.clients.values()).copied().collect();
                    for (index, one) in places.iter().enumerate() {
                        assert!(
                            one.x >= 0.0 && one.right() <= width && one.bottom() <= layout.height,
                            "{one:?} of {servers} servers in {zones} zones, {strip:?}, {width} wide"
                        );
                        assert!(
                            places[index + 1..].iter().all(|other| !one.overlaps(other)),
                            "{one:?} of {servers} servers in {zones} zones, {strip:?}, {width} wide, at {}",
                            layout.scale
                        );
                    }
                }
            }
        }
    }
}

#[test]
fn nine_servers_need_no_scrolling_on_a_desktop_and_keep_their_width_on_a_phone() {
    let mut nine = guests(9, 3);
    for guest in &mut nine {
        guest.copies = 2;
    }
    assert!(lay_out(&nine, ALONE, 806.0, 650.0).height <= 650.0);
    assert!(lay_out(&guests(9, 3), ALONE, 820.0, 630.0).height <= 630.0);
    let phone = lay_out(&guests(9, 3), ALONE, 390.0, 0.0);
    assert!(phone.servers.values().all(|vessel| vessel.width > 152.0));
}

#[test]
fn fifty_servers_stay_in_sight_where_branches_take_some_of_the_height() {
    let strip = Strip { clients: 2, coordinators: 1 };
    let layout = lay_out(&guests(50, 5), strip, 660.0, 420.0);
    assert_eq!(layout.density, Density::Compact);
    assert!(layout.height < 420.1, "{}", layout.height);
}

#[test]
fn a_way_runs_from_edge_to_edge() {
    let layout = lay_out(&guests(3, 3), ALONE, 780.0, 620.0);
    let way = layout.way(ServerId(1).into(), ServerId(2).into()).expect("both are on the stage");
    assert!((way.from().y - layout.servers[&ServerId(1)].bottom()).abs() < 1e-6);
    assert!((way.at(1.0).y - layout.servers[&ServerId(2)].y).abs() < 1e-6);
}

#[test]
fn any_number_of_servers_stands_without_overlap_at_any_size() {
    let sizes = [
        (360.0, 0.0),
        (390.0, 0.0),
        (392.0, 420.0),
        (516.0, 480.0),
        (660.0, 440.0),
        (746.0, 480.0),
        (820.0, 620.0),
        (1_300.0, 800.0),
        (1_940.0, 1_160.0),
    ];
    for (width, height) in sizes {
        for servers in 1..=60 {
            let layout = lay_out(&guests(servers, 3), ALONE, width, height);
            let places: Vec<Rect> = layout.servers.values().chain(layout.coordinators.values()).copied().collect();
            assert_eq!(layout.servers.len(), usize::from(servers));
            for (index, one) in places.iter().enumerate() {
                let is_inside = one.x >= 0.0 && one.right() <= layout.width && one.bottom() <= layout.height;
                assert!(is_inside, "{servers} servers, {width} by {height}: {one:?}");
                assert!(places[index + 1..].iter().all(|other| !one.overlaps(other)), "{servers}, {width} by {height}");
            }
        }
    }
}

#[test]
fn a_big_screen_has_a_bigger_stage_and_many_servers_are_boxes_or_cells() {
    let big = lay_out(&guests(3, 3), ALONE, 1_940.0, 1_160.0);
    assert!(big.scale > 1.6, "{}", big.scale);
    assert!(big.servers[&ServerId(1)].bottom() < big.servers[&ServerId(2)].y, "the primary stands above its replicas");
    assert!((lay_out(&guests(3, 3), ALONE, 820.0, 620.0).scale - 1.0).abs() < 1e-9);
    let density = |servers: u16| lay_out(&guests(servers, 3), ALONE, 820.0, 640.0).density;
    assert_eq!(
        [density(3), density(12), density(50), density(300)],
        [Density::Full, Density::Full, Density::Compact, Density::Heat]
    );
    assert_eq!(lay_out(&guests(12, 3), ALONE, 392.0, 417.0).density, Density::Compact);
}

#[test]
fn a_link_goes_round_the_server_between_its_ends() {
    let layout = lay_out(&guests(3, 1), ALONE, 820.0, 620.0);
    let (first, third) = (ServerId(1).into(), ServerId(3).into());
    let way = layout.way(first, third).expect("both are on the stage");
    assert!(!layout.is_blocked(first, third));
    assert!(way.samples().all(|(_, at)| !layout.is_behind_another(at, first, third)));
}

#[test]
fn no_link_runs_behind_a_third_server_where_there_is_room_to_go_round() {
    for (servers, zones, width, height) in [
        (6, 3, 806.0, 620.0),
        (9, 3, 806.0, 620.0),
        (9, 3, 1_200.0, 800.0),
        (12, 4, 900.0, 620.0),
        (12, 4, 1_400.0, 800.0),
    ] {
        let layout = lay_out(&guests(servers, zones), ALONE, width, height);
        assert!(layout.blocked.is_empty(), "{servers} servers, {width}x{height}: {:?}", layout.blocked);
    }
}

#[test]
fn what_was_moved_stays_within_its_zone_and_covers_nothing() {
    use crate::stage::arrangement::Move;
    let before = lay_out(&guests(6, 3), ALONE, 820.0, 640.0);
    let mut arranged = Arrangement::default();
    arranged.take(Move::Server(ServerId(2), Point { x: 4_000.0, y: -900.0 }), &before.zones);
    arranged.take(Move::Zones(ZoneId(0), ZoneId(2)), &before.zones);
    let after = lay_out_with(&guests(6, 3), ALONE, 820.0, 640.0, &arranged);
    assert_eq!(after.zones[0].0, ZoneId(2));
    let (_, zone) = after.zones.iter().find(|(zone, _)| *zone == ZoneId(1)).expect("it is there");
    let moved = after.servers[&ServerId(2)];
    assert_eq!(moved.kept_in(zone), moved);
    assert!(!after.servers.iter().any(|(id, rect)| *id != ServerId(2) && rect.overlaps(&moved)));
    arranged.take(Move::Reset, &after.zones);
    assert_eq!(lay_out_with(&guests(6, 3), ALONE, 820.0, 640.0, &arranged), before);
}

#[test]
fn one_capsule_holds_the_instances_of_a_service_and_no_other_server() {
    let zones = [0, 0, 1, 1, 2];
    let serves = [ServerId(4), ServerId(5)];
    let all: Vec<Guest> = (1..)
        .zip(zones)
        .map(|(id, zone)| Guest {
            id: ServerId(id),
            zone: ZoneId(zone),
            copies: 2,
            duties: usize::from(serves.contains(&ServerId(id))),
        })
        .collect();
    for (width, height) in [(360.0, 0.0), (390.0, 0.0), (660.0, 430.0), (780.0, 560.0), (1_300.0, 800.0)] {
        let layout = lay_out(&all, ALONE, width, height);
        let capsule = layout.capsule.expect("the service is drawn").rect;
        for (id, rect) in &layout.servers {
            let is_inside = rect.kept_in(&capsule) == *rect;
            assert_eq!(is_inside, serves.contains(id), "{id} at {width} by {height}");
            assert!(is_inside || !capsule.overlaps(rect), "{id} at {width} by {height}");
        }
        let mut others = layout.coordinators.values().chain(layout.clients.values());
        assert!(others.all(|node| !capsule.overlaps(node)));
    }
}

/// Three copies on each server, as on the first page.
fn with_three_copies(servers: u16) -> Vec<Guest> {
    guests(servers, 3).into_iter().map(|guest| Guest { copies: 3, ..guest }).collect()
}

#[test]
fn no_line_runs_through_the_name_of_a_zone() {
    for (width, height) in [(660.0, 460.0), (660.0, 385.0), (820.0, 640.0), (374.0, 0.0)] {
        let layout = lay_out(&with_three_copies(3), ALONE, width, height);
        for (ends, way) in &layout.ways {
            let crossed = layout.names.iter().find(|(_, name)| way.samples().any(|(_, at)| name.contains(at)));
            assert!(crossed.is_none(), "{ends:?} through {crossed:?} at {width} by {height}");
        }
    }
}

#[test]
fn a_server_that_is_added_on_a_low_screen_takes_no_file_from_sight_and_moves_no_zone() {
    let before = lay_out(&with_three_copies(3), ALONE, 660.0, 460.0);
    let after = lay_out(&with_three_copies(4), ALONE, 660.0, 420.0);
    assert!(after.density == Density::Full && after.most_copies >= 3, "{} copies", after.most_copies);
    let places = |layout: &Layout| layout.zones.iter().map(|(zone, rect)| (*zone, rect.x)).collect::<Vec<_>>();
    assert_eq!(places(&before), places(&after));
    let twelve = lay_out(&with_three_copies(12), ALONE, 660.0, 460.0);
    assert!(twelve.density == Density::Full && twelve.most_copies > 0, "twelve servers name a file each");
}

/// The rooms that the stage has on phones and desks, the lowest first.
const ROOMS: [(f64, f64); 9] = [
    (344.0, 0.0),
    (374.0, 0.0),
    (516.0, 480.0),
    (660.0, 385.0),
    (660.0, 460.0),
    (746.0, 480.0),
    (806.0, 620.0),
    (1_300.0, 800.0),
    (1_940.0, 1_160.0),
];

#[test]
fn in_no_scenario_does_a_link_run_behind_a_third_node() {
    for scenario in Scenario::all() {
        let cast = Cast::of(&Session::new(scenario, 1).view());
        for (width, height) in ROOMS {
            let layout = lay_out(&cast.guests, cast.strip, width, height);
            assert!(layout.blocked.is_empty(), "{} at {width} by {height}: {:?}", scenario.title(), layout.blocked);
        }
    }
}
