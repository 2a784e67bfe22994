//! Every short story of a website in two sites with a witness, judged like a random run.

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_engine::world::{Command, Direction, ServiceOption};

use super::coordinator::with_coordinator_on;
use super::random::{SETTLING_MS, assert_within_tiers, check_verdict};
use super::{Site, WEB, design, kill, restart, servers};
use crate::setting;

/// The next action comes in the middle of a failover.
const PAUSE_MS: u64 = 300;

fn actions() -> Vec<Command> {
    let cut_off = |side: &[u16]| Command::Partition {
        side: side.iter().map(|number| ServerId(*number).into()).collect(),
        direction: Direction::Both,
    };
    let changes = [
        cut_off(&[1, 3]),
        cut_off(&[2, 4]),
        cut_off(&[3]),
        Command::HealAll,
        Command::ZoneReturn { zone: ZoneId(0) },
        restart(1),
        restart(3),
        Command::RemoveServer { server: ServerId(3) },
        Command::AddServerToTier { tier: "db".to_owned(), zone: None },
        Command::PlaceCoordinator { servers: servers([1, 2, 3]) },
        Command::SetService { service: WEB.to_owned(), options: vec![ServiceOption::Balancer(servers([5]))] },
    ];
    let outages = (0..2).map(|zone| Command::ZoneOutage { zone: ZoneId(zone) });
    (1..=5).map(kill).chain(outages).chain(changes).collect()
}

fn check_stories(site: &Site, story: &str, actions_left: u64) {
    println!("story:{story}");
    let mut settled = site.clone();
    settled.run(SETTLING_MS);
    assert_within_tiers(&settled);
    check_verdict(settled);
    for action in actions().into_iter().filter(|_| actions_left > 0) {
        let mut next = site.clone();
        if next.try_apply(action.clone()).is_ok() {
            next.run(PAUSE_MS);
            check_stories(&next, &format!("{story} {action:?}"), actions_left - 1);
        }
    }
}

#[test]
fn every_short_story_of_two_sites() {
    let settings = with_coordinator_on(design("Adb Bdb Aapp Bapp C", "primary-replica"), &[1, 2, 5]);
    let options = vec![ServiceOption::active_active(), ServiceOption::Balancer(servers([3, 4]))];
    let site = Site::new(settings, 1).with_website(2, options, 20);
    check_stories(&site, "", setting("REPLICARIUM_SITE_ACTIONS", 1, 3));
}
