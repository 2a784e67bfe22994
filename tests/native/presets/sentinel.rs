//! Redis fails over only if a quorum of the Sentinels misses the master, and a majority of them can act.

use replicarium_engine::world::EventKind;
use replicarium_session::Session;
use replicarium_systems::{Configuration, System};

use super::{played, scenario};

/// Runs the plan, after which a write must succeed.
fn run(sentinels: u32, quorum: u32, plan: &[String]) -> Session {
    played(scenario(&format!(
        "until = '20 s'
         system = {{ name = 'redis', sentinels = {sentinels}, quorum = {quorum}, down-after-milliseconds = 2000 }}
         at = [{} {{ time = '15 s', write = {{ file = 'a', text = 'a' }} }}]
         expect = [{{ file = 'a', acknowledged = 1 }}]",
        plan.concat()
    )))
}

fn cut(server: &str, sentinel: u32) -> String {
    format!("{{ time = '1 s', cut = ['{server}', 'coordinator {sentinel}'] }},")
}

fn promotions(session: &Session) -> usize {
    session.events().iter().filter(|event| matches!(event.kind, EventKind::Promoted { .. })).count()
}

#[test]
fn any_quorum_of_sentinels_replaces_the_master_once_and_no_smaller_set_does() {
    for sentinels in 2..=4 {
        for quorum in 1..=sentinels {
            for subset in 0..1_u32 << sentinels {
                let cut_off = (1..=sentinels).filter(|sentinel| subset & (1 << (sentinel - 1)) != 0);
                let plan: Vec<String> = cut_off.map(|sentinel| cut("redis1", sentinel)).collect();
                let expected = usize::from(subset.count_ones() >= quorum);
                assert_eq!(promotions(&run(sentinels, quorum, &plan)), expected, "{quorum} of {sentinels}: {plan:?}");
            }
        }
    }
}

#[test]
fn a_minority_that_reaches_its_quorum_leaves_the_master_alone() {
    let crash = |sentinel| format!("{{ time = '1 s', crash_coordinator = 'coordinator {sentinel}' }},");
    assert_eq!(promotions(&run(5, 2, &[crash(3), crash(4), crash(5), cut("redis1", 1), cut("redis1", 2)])), 0);
}

#[test]
fn a_sentinel_that_reaches_no_replica_leaves_the_failover_to_the_others() {
    let kill = "{ time = '2 s', kill = 'redis1' },".to_owned();
    assert_eq!(promotions(&run(3, 2, &[cut("redis2", 1), cut("redis3", 1), kill])), 1);
}

#[test]
fn the_loss_of_a_zone_must_leave_the_quorum_and_a_majority() {
    for (sentinels, quorum, stops_failover) in
        [("3", "2", false), ("3", "3", true), ("4", "2", true), ("5", "3", false), ("5", "4", true)]
    {
        let mut configuration = Configuration::new(System::Redis);
        configuration.set("sentinels", sentinels).unwrap();
        configuration.set("quorum", quorum).unwrap();
        assert_eq!(configuration.preset().unwrap().zone_takes_coordinator, stops_failover, "{quorum} of {sentinels}");
    }
}
