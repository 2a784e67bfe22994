//! Downtime in series and in parallel.

use crate::reference::Dice;
use crate::{assert_close, simple};

fn down(settings: &str) -> f64 {
    simple(&format!("repair=1 ms|{settings}")).summary().availability.unavailability
}

#[test]
fn services_multiply_in_series_and_in_parallel() {
    assert_close(down("services=99 %; 99.9 %"), 1.0 - 0.99 * 0.999, 1e-9);
    assert_close(down("services=web: 3 x 99 %"), 1e-6, 1e-9);
    assert_close(down("services=db: 2 of 3 x 99 %"), 3.0 * 1e-4 * 0.99 + 1e-6, 1e-9);
    assert_close(simple("services=99.9 %, failover 1 min").summary().availability.minutes_per_year, 525.6, 1e-6);
}

#[test]
fn storage_is_down_when_too_many_servers_or_zones_are() {
    assert_close(down("server_outages=1 a year|server_outage_time=8.76 h"), 1e-9, 0.002);
    let zones = |more| down(&format!("zone_outages=1 a year|zone_outage_time=8.76 h|{more}"));
    assert_close(zones("zones=1"), 1e-3, 0.002);
    assert_close(zones("redundancy=17+3"), 3e-3, 0.002);
    assert_close(zones("redundancy=6+3"), 3e-6, 0.002);
    assert_close(down("server_outages=4 a year|failover=1 min|repair=1 h"), 4.0136 / 525_600.0, 1e-4);
}

#[test]
fn a_pair_with_failover_agrees_with_a_simulation() {
    // In minutes. Each instance is up 99 % of the time.
    let uptime = 9900.0;
    let outage = 100.0;
    let failover = 2.0;
    let end = 2e9;
    let mut dice = Dice::new(1);
    let mut is_up = [true; 2];
    let mut changes = [0.0, 500.0];
    let mut active = 0;
    let mut now = 0.0_f64;
    let mut ready = 0.0;
    let mut served = 0.0;
    while now < end {
        let next = usize::from(changes[1] < changes[0]);
        if is_up[active] {
            served += f64::max(changes[next] - now.max(ready), 0.0);
        }
        now = changes[next];
        is_up[next] = !is_up[next];
        changes[next] += if is_up[next] { dice.wait(1.0 / uptime) } else { outage };
        if !is_up[active] && is_up[1 - active] {
            (active, ready) = (1 - active, now + failover);
        }
    }
    assert_close(down("services=2 x 99 %, failover 2 min, outage 100 min"), 1.0 - served / now, 0.03);
}
