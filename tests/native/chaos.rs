//! A session under a schedule of random faults.

use replicarium_engine::sim::Span;
use replicarium_scenario::{Chaos, FaultRate, Scenario};
use replicarium_session::Session;

const MINUTE: Span = Span::from_millis(60_000);

fn everything() -> Chaos {
    let often = FaultRate::per_minute(30, Span::from_millis(500));
    Chaos {
        until: MINUTE,
        crash: often,
        kill: often,
        pause: often,
        wipe: often,
        rot: often,
        slow_disk: often,
        full_disk: often,
        bad_link: often,
        one_way_cut: often,
        cut: often,
        loss: often,
        slow_link: often,
        removal: often,
        partition: often,
        zone_outage: often,
        clock_skew: often,
        coordinator_crash: often,
        ..Chaos::default()
    }
}

#[test]
fn a_chaos_run_is_deterministic_and_counts_refused_commands() {
    let mut scenario = Scenario::clone(Scenario::by_slug("three-copies").expect("a built-in scenario"));
    scenario.chaos = Some(Chaos { until: Span::from_millis(5_000), ..everything() });
    let scenario = std::sync::Arc::new(scenario);
    let run = || {
        let mut session = Session::new(&scenario, 9);
        session.advance(session.start() + Span::from_millis(8_000));
        session
    };
    let mut session = run();
    let hash = session.trace_hash();
    assert_eq!(hash, run().trace_hash());
    assert!(session.refused() > 0);
    session.seek(session.start());
    session.seek(session.end());
    assert_eq!(session.trace_hash(), hash);
}
