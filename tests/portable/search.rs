//! A search has the same result on every target.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{Search, SearchFault, SearchGoal, SearchSettings};
use wasm_bindgen_test::wasm_bindgen_test;

#[wasm_bindgen_test(unsupported = test)]
fn a_random_schedule_is_found_and_shrunk_in_the_same_way() {
    let scenario = Arc::clone(Scenario::by_slug("ack-in-memory").expect("it is built in"));
    let mut settings = SearchSettings::default();
    (settings.goals, settings.kinds) = (vec![SearchGoal::LostWrite], Some(vec![SearchFault::PowerCut]));
    settings.schedules = 300;
    let mut search = Search::from_start(&Session::new(&scenario, scenario.seed), settings).expect("it starts");
    let result = search.finish().expect("it runs");
    let found = result.counterexample.expect("it finds a loss");
    assert!(result.coverage.walks > 0);
    let mut run = found.session();
    run.advance(run.start() + found.scenario.until);
    assert_eq!((found.schedule, search.events(), &run.trace_hash()[..16]), (103, 45_862, "c641a7d9b35548c9"));
}
