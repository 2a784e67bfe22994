//! A load balancer in front of a service.

use replicarium_engine::replication::Detector;
use replicarium_engine::sim::{CoordinatorId, ServerId, Span, ZoneId};
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{Command, CommandError, Direction, ServiceOption};

use super::coordinator::with_coordinator_on;
use super::random::check_runs;
use super::{Site, WEB, design, kill, restart, servers};

const TWO_SITES: &str = "Alb Blb Aapp Bapp Adb Bdb";

fn balancer(numbers: &[u16]) -> ServiceOption {
    ServiceOption::Balancer(servers(numbers.iter().copied()))
}

fn set_balancer(numbers: &[u16]) -> Command {
    Command::SetService { service: WEB.to_owned(), options: vec![balancer(numbers)] }
}

fn website(balancers: &[u16]) -> Site {
    let options = vec![ServiceOption::active_active(), balancer(balancers)];
    Site::new(design(TWO_SITES, "primary-replica"), 1).with_website(2, options, 50)
}

/// Balancers on S1 and S2, and an instance on each app server. Each serves 100 calls per second, no call is sent again,
/// and failures are noticed after 3 s.
fn slow_website(layout: &str, calls_per_second: u32) -> Site {
    let mut settings = design(layout, "primary-replica");
    let detection = Span::from_millis(3_000);
    settings.policy.control.detector = Detector::TimeOut { after: detection };
    settings.clients[0].attempt_time_out = Span::from_millis(1_000);
    let instances = u8::try_from(layout.matches("app").count()).expect("they are few");
    let options = vec![
        ServiceOption::active_active(),
        ServiceOption::Reads(None),
        ServiceOption::Capacity(Some(100)),
        balancer(&[1, 2]),
        ServiceOption::BalancerTimeout(detection),
    ];
    let mut site = Site::new(settings, 1).with_website(instances, options, calls_per_second);
    assert_eq!(site.count_calls(2_000).failed, 0);
    site
}

fn holders(site: &Site) -> Vec<ServerId> {
    site.service().balancers.iter().filter(|balancer| balancer.holds_address).map(|balancer| balancer.server).collect()
}

#[test]
fn both_claim_the_address_while_their_heartbeats_are_cut_and_no_call_fails() {
    let mut site = slow_website(TWO_SITES, 80);
    site.apply(Command::CutLink { first: ServerId(1).into(), second: ServerId(2).into() });
    site.run(2_900);
    assert_eq!(holders(&site), servers([1]));
    site.run(200);
    assert_eq!(holders(&site), servers([1, 2]));
    assert_eq!(site.count_calls(6_900).failed, 0);
    site.apply(Command::HealAll);
    let after_healing = site.count_calls(2_000);
    assert_eq!(holders(&site), servers([1]));
    assert!(after_healing.failed <= 5, "only calls on their way to the loser fail: {after_healing:?}");
    assert_eq!(site.count_calls(5_000).failed, 0);
}

#[test]
fn the_loss_of_a_site_costs_its_share_until_it_is_noticed_and_then_the_missing_capacity() {
    for (layout, expected) in [
        ("Alb Blb Aapp Aapp Bapp Bapp Adb", 2_540),
        ("Alb Blb Aapp Aapp Aapp Bapp Bapp Bapp Adb", 420),
        ("Alb Blb Aapp Aapp Bapp Bapp Capp Capp Adb", 280),
    ] {
        let mut site = slow_website(layout, 280);
        site.apply(Command::ZoneOutage { zone: ZoneId(1) });
        let failed = site.count_calls(30_000).failed;
        assert!(failed.abs_diff(expected) <= expected / 10, "{layout}: {failed}");
    }
}

#[test]
fn a_lone_balancer_is_a_single_point_of_failure_and_the_advice_adds_a_standby() {
    let mut site = website(&[1]);
    let row = site.row();
    assert_eq!(row.verdict, ServiceVerdict::AtRisk);
    assert!(
        row.reason.contains("If S1 is killed, it is down: its only load balancer, on S1, is not running."),
        "{}",
        row.reason
    );
    assert!(row.reason.contains("Add a standby load balancer on S2."), "{}", row.reason);
    site.apply(row.advice.unwrap().command());
    site.run(500);
    let row = site.row();
    assert_eq!(row.verdict, ServiceVerdict::Up);
    assert!(row.reason.contains("but the coordinator was not tested"), "{}", row.reason);
}

#[test]
fn a_standby_takes_over_and_drops_a_dead_instance_without_the_coordinator() {
    let mut site = website(&[1, 2]);
    site.run(500);
    for command in [Command::CrashCoordinator { node: CoordinatorId(1) }, kill(1), kill(3)] {
        site.apply(command);
    }
    site.run(1_500);
    assert_eq!(site.service().balancers[1].targets, servers([4]));
    site.apply(restart(1));
    assert_eq!(site.count_calls(2_000).failed, 0);
    assert_eq!(holders(&site), servers([2]), "nothing fails back");
}

#[test]
fn a_balancer_that_reaches_no_instance_keeps_its_last_list() {
    let mut site = website(&[1]);
    site.run(500);
    site.apply(Command::Partition { side: vec![ServerId(3).into(), ServerId(4).into()], direction: Direction::Both });
    site.run(2_000);
    assert_ne!(site.service().balancers[0].targets, []);
    assert!(site.row().reason.contains("the load balancer can't reach S3 and S4"), "{}", site.row().reason);
}

#[test]
fn a_balancer_is_added_moved_and_removed_without_a_failed_call() {
    let mut site = website(&[]);
    for balancers in [&[1][..], &[1, 2], &[2], &[3, 4], &[]] {
        site.apply(set_balancer(balancers));
        assert_eq!(site.count_calls(1_200).failed, 0, "{balancers:?}");
        assert_eq!(holders(&site), servers(balancers.first().copied()));
    }
    site.apply(set_balancer(&[1]));
    assert!(matches!(
        site.try_apply(Command::RemoveServer { server: ServerId(1) }),
        Err(CommandError::HostsBalancer { .. })
    ));
}

#[test]
fn an_app_server_leaves_from_behind_a_balancer_without_a_failed_call() {
    for mode in [ServiceOption::active_active(), ServiceOption::active_standby()] {
        let mut site =
            Site::new(design(TWO_SITES, "primary-replica"), 1).with_website(1, vec![mode, balancer(&[1])], 50);
        let server = site.service().servers[0];
        site.apply(Command::RemoveServer { server });
        assert_eq!(site.count_calls(4_000).failed, 0);
        assert!(site.world.view().servers.iter().all(|other| other.id != server));
    }
}

#[test]
fn random_runs_behind_a_balancer() {
    check_runs(
        |dice| {
            let mut settings = design("Alb Blb Aapp Bapp Adb Bdb Cdb", dice.pick(&["primary-replica", "raft"]));
            if dice.below(2) == 0 {
                settings = with_coordinator_on(settings, &[5, 6, 7]);
            }
            (settings, vec![balancer(dice.pick(&[&[1][..], &[1, 2], &[3, 4], &[2, 1, 7]]))])
        },
        |dice, site| {
            let (one, other) = (dice.server(site), dice.server(site));
            dice.pick(&[
                set_balancer(&[one.0, other.0]),
                Command::CutLink { first: one.into(), second: other.into() },
                Command::CutLink { first: ServerId(1).into(), second: ServerId(2).into() },
                Command::CutLink { first: one.into(), second: site.world.client() },
                Command::CrashCoordinator { node: CoordinatorId(1) },
            ])
        },
    );
}
