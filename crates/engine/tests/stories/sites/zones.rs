//! Zones as single points of failure. The random runs of the other modules check every zone's mark.

use replicarium_engine::sim::ZoneId;
use replicarium_engine::world::ServiceOption;
use replicarium_engine::world::ledger::{ServiceRow, ServiceVerdict};

use super::coordinator::with_coordinator_on;
use super::{Site, design, kill, servers};

/// Two sites with two app servers each, and a witness.
const LAYOUT: &str = "Adb Bdb Aapp Bapp Aapp Bapp C";

fn website(coordinator: &[u16], balancer: [u16; 2], calls_per_second: u32) -> Site {
    let options = vec![
        ServiceOption::active_active(),
        ServiceOption::Capacity(Some(100)),
        ServiceOption::Balancer(servers(balancer)),
    ];
    let settings = with_coordinator_on(design(LAYOUT, "primary-replica"), coordinator);
    let mut site = Site::new(settings, 1).with_website(4, options, calls_per_second);
    site.run(500);
    site
}

fn marks(row: &ServiceRow) -> Vec<(ZoneId, ServiceVerdict)> {
    assert_eq!(row.verdict, ServiceVerdict::Up, "a zone doesn't change the verdict: {}", row.reason);
    row.critical_zones.iter().flatten().map(|critical| (critical.zone, critical.trouble.verdict)).collect()
}

#[test]
fn with_a_witness_no_zone_is_marked_and_nothing_is_assumed() {
    let row = website(&[1, 2, 7], [3, 4], 150).row();
    assert_eq!(marks(&row), []);
    assert_eq!(
        row.reason,
        "web is up. It answers again after the kill of any one server. It also recovers from the loss of any one zone."
    );
}

#[test]
fn the_zone_with_the_coordinators_majority_is_marked() {
    let row = website(&[1, 2, 3], [3, 4], 150).row();
    assert_eq!(marks(&row), [(ZoneId(0), ServiceVerdict::Down)]);
    assert!(
        row.reason.contains("If Zone A is lost, it is down: ") && row.reason.contains("majority"),
        "{}",
        row.reason
    );
}

#[test]
fn the_zone_with_both_balancers_is_marked() {
    let row = website(&[1, 2, 7], [4, 6], 150).row();
    assert_eq!(marks(&row), [(ZoneId(1), ServiceVerdict::Down)]);
    assert!(
        row.reason.contains("If Zone B is lost, it is down: none of its load balancers is running."),
        "{}",
        row.reason
    );
}

#[test]
fn both_zones_are_marked_if_one_alone_lacks_capacity() {
    let row = website(&[1, 2, 7], [3, 4], 280).row();
    assert_eq!(marks(&row), [0, 1].map(|zone| (ZoneId(zone), ServiceVerdict::Overloaded)));
    assert!(row.reason.contains("If Zone A or Zone B is lost, it is overloaded: "), "{}", row.reason);
}

#[test]
fn no_zone_is_tried_while_the_service_is_down() {
    let mut site = website(&[1, 2, 7], [3, 4], 150);
    site.apply(kill(3));
    site.apply(kill(4));
    assert_eq!(site.row().critical_zones, None);
}
