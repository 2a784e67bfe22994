//! Nodes of the coordinator that run on servers.

use replicarium_engine::client::{Arrivals, Workload};
use replicarium_engine::replication::{Acks, Detector};
use replicarium_engine::sim::{CoordinatorId, NodeId, ServerId, Span, ZoneId};
use replicarium_engine::world::{Command, CommandError, Direction, Placement, WorldSettings};

use super::random::check_runs;
use super::{PAGE, Site, design, kill, restart, servers, write};

const ZONE_A: ZoneId = ZoneId(0);

pub fn with_coordinator_on(mut settings: WorldSettings, hosts: &[u16]) -> WorldSettings {
    settings.coordinator_servers = servers(hosts.iter().copied());
    settings.coordinators = u8::try_from(hosts.len()).expect("they are few");
    settings
}

fn running_nodes(site: &Site) -> Vec<bool> {
    site.world.view().coordinator.nodes.iter().map(|node| node.is_up).collect()
}

/// An asynchronous primary on S1 takes 20 writes per second from a client in its zone. Failures are noticed after 3 s.
fn two_sites(hosts: &[u16]) -> Site {
    let mut settings = with_coordinator_on(design("Adb A Bdb B C", "primary-replica"), hosts);
    settings.policy.control.detector = Detector::TimeOut { after: Span::from_millis(3_000) };
    settings.policy.primary_replica.acks = Acks::None;
    let writes = Workload {
        rate_per_second_hundredths: 2_000,
        arrivals: Arrivals::Steady,
        read_percent: 0,
        files: 1,
        ..Workload::default()
    };
    settings.clients[0].workload = Some(writes);
    settings.clients[0].time_out = Span::from_millis(150);
    let mut site = Site::new(settings, 1);
    site.world = site.world.with_workload_files(vec![PAGE.to_owned()]);
    site.apply(write(PAGE, Placement::EveryServer));
    site.run(500);
    site.world.begin_workloads();
    site.run(1_000);
    site
}

/// The writes that fail during a fault of 30 s.
fn failed_writes(hosts: &[u16], fault: Command) -> u32 {
    let mut site = two_sites(hosts);
    site.apply(fault);
    site.run(30_000);
    site.writes.failed
}

fn cut_off_zone_b() -> Command {
    Command::Partition { side: vec![ServerId(3).into(), ServerId(4).into()], direction: Direction::Both }
}

#[test]
fn of_two_sites_only_the_one_with_the_majority_survives_the_other() {
    assert_eq!(failed_writes(&[1, 2, 3], cut_off_zone_b()), 0);
    assert!(failed_writes(&[1, 2, 3], Command::ZoneOutage { zone: ZONE_A }) >= 590);
    assert!(failed_writes(&[1, 2, 3, 4], Command::ZoneOutage { zone: ZONE_A }) >= 590);
}

#[test]
fn a_witness_in_a_third_site_limits_the_outage_to_the_failover() {
    // A node outside the lost zone leads, so the coordinator needs no election of its own.
    let failed = failed_writes(&[5, 1, 3], Command::ZoneOutage { zone: ZONE_A });
    assert!((54..=66).contains(&failed), "{failed}");
    let with_election = failed_writes(&[1, 3, 5], Command::ZoneOutage { zone: ZONE_A });
    assert!((failed..=75).contains(&with_election), "{with_election}");
}

#[test]
fn a_coordinator_that_is_split_in_half_replaces_no_primary_until_the_links_are_back() {
    let mut site = two_sites(&[1, 2, 3, 4]);
    site.apply(cut_off_zone_b());
    site.run(5_000);
    assert_eq!(site.writes.failed, 0, "a primary here doesn't demote itself");
    site.apply(Command::Crash { server: ServerId(1) });
    site.apply(restart(1));
    site.run(5_000);
    let outage = site.world.outage(site.file(PAGE)).expect("it has no primary").to_string();
    assert!(outage.contains("cut off from each other"), "{outage}");
    site.apply(site.world.advice(site.file(PAGE)).expect("it needs an operator").command());
    site.run(5_000);
    let before = site.writes;
    site.run(1_000);
    assert_eq!((site.writes.failed, site.writes.succeeded > before.succeeded), (before.failed, true));
}

#[test]
fn a_node_stops_and_starts_with_its_server() {
    let server = ServerId(2);
    for (fault, repair) in [
        (Command::Crash { server }, restart(2)),
        (Command::CrashProcess { server }, restart(2)),
        (Command::Pause { server }, Command::Resume { server }),
        (Command::ZoneOutage { zone: ZoneId(1) }, Command::ZoneReturn { zone: ZoneId(1) }),
        (kill(2), restart(2)),
    ] {
        let mut site = Site::new(with_coordinator_on(design("A B C", "primary-replica"), &[1, 2, 3]), 1);
        site.apply(fault);
        assert_eq!(running_nodes(&site), [true, false, true]);
        let node = CoordinatorId(2);
        assert_eq!(site.try_apply(Command::RestartCoordinator { node }), Err(CommandError::HostDown { node, server }));
        site.apply(repair);
        assert_eq!(running_nodes(&site), [true; 3]);
        assert_eq!(site.try_apply(Command::RemoveServer { server }), Err(CommandError::HostsCoordinator(server)));
    }
}

#[test]
fn nodes_that_have_lost_a_majority_of_their_disks_wait_for_an_operator() {
    let mut site = Site::new(with_coordinator_on(design("A B C", "primary-replica"), &[1, 2, 3]), 1);
    for command in [kill(1), kill(2), restart(1), restart(2)] {
        site.apply(command);
    }
    assert_eq!(running_nodes(&site), [false, false, true]);
    site.apply(Command::RestartCoordinator { node: CoordinatorId(2) });
    assert_eq!(running_nodes(&site), [true; 3]);
}

fn place(hosts: &[u16]) -> Command {
    Command::PlaceCoordinator { servers: servers(hosts.iter().copied()) }
}

#[test]
fn a_node_that_has_moved_shares_the_fate_of_its_new_place() {
    for (hosts, takes_over) in [(&[1, 3, 5][..], true), (&[3, 2, 1], false), (&[1], true)] {
        let mut site = two_sites(&[1, 2, 3]);
        site.apply(place(hosts));
        site.run(1_000);
        site.apply(Command::ZoneOutage { zone: ZONE_A });
        site.run(10_000);
        assert_eq!(site.writes.failed < 100, takes_over, "{hosts:?}");
    }
}

#[test]
fn a_node_that_moves_gets_the_cuts_of_its_new_server() {
    let mut site = two_sites(&[1, 2, 3]);
    site.apply(cut_off_zone_b());
    site.apply(place(&[1, 4, 5]));
    let is_cut = |node, other: NodeId| site.world.is_cut(CoordinatorId(node).into(), other);
    assert!(is_cut(2, ServerId(1).into()) && is_cut(2, CoordinatorId(3).into()) && !is_cut(2, ServerId(3).into()));
    assert!(is_cut(3, ServerId(3).into()) && !is_cut(3, CoordinatorId(1).into()));
}

#[test]
fn the_node_of_a_dead_server_can_move_to_a_running_one() {
    let mut site = two_sites(&[1, 2, 3]);
    site.apply(kill(2));
    for (hosts, error) in [
        (&[2, 1, 3][..], CommandError::Down(ServerId(2))),
        (&[1, 3, 3], CommandError::SharedHost(ServerId(3))),
        (&[1, 3, 4, 5], CommandError::TooFewNodes { nodes: 3, servers: 4 }),
    ] {
        assert_eq!(site.try_apply(place(hosts)), Err(error));
    }
    site.apply(place(&[1, 5, 3]));
    assert_eq!(running_nodes(&site), [true; 3]);
    site.apply(Command::RemoveServer { server: ServerId(2) });
}

#[test]
fn random_runs_with_the_coordinator_on_servers() {
    check_runs(
        |dice| {
            let settings = design("Adb Bapp Bdb Aapp Cdb C", dice.pick(&["primary-replica", "chain", "raft"]));
            let hosts: &[u16] = dice.pick(&[&[1][..], &[4], &[1, 3, 6], &[1, 2, 4], &[1, 2, 3, 4]]);
            (with_coordinator_on(settings, hosts), Vec::new())
        },
        |dice, site| {
            let node = CoordinatorId(1 + dice.below(3));
            let hosts = (0..dice.below(4)).map(|_| dice.server(site)).collect();
            let zone_b = vec![ServerId(2).into(), ServerId(3).into()];
            let (first, second) = (dice.server(site).into(), dice.server(site).into());
            dice.pick(&[
                Command::CrashCoordinator { node },
                Command::RestartCoordinator { node },
                Command::Partition { side: zone_b, direction: Direction::Both },
                Command::CutLink { first, second },
                Command::PlaceCoordinator { servers: hosts },
            ])
        },
    );
}
