//! A criterion's search tries the same schedules in every release, so that no submission gets another grade.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{Search, SearchFault, SearchGoal, SearchSettings};

/// The number of events is a fingerprint of the schedules, with their waits and their endings.
#[test]
fn the_search_of_a_criterion_is_frozen() {
    let fingerprint = |protocol: &str| {
        let text = format!("version = 2\nprotocol.name = '{protocol}'\nfiles = [{{ name = 'a', text = 'one' }}]");
        let scenario = Arc::new(Scenario::parse("frozen.toml", &text).expect("it is valid"));
        let mut settings = SearchSettings::default();
        (settings.goals, settings.kinds) = (vec![SearchGoal::Outage], Some(SearchFault::ALL[..10].to_vec()));
        (settings.faults, settings.schedules, settings.runs_experiments) = (6, 3_000, false);
        settings.runs_loads = false;
        let search = Search::new(&Session::new(&scenario, scenario.seed), settings).expect("the settings fit");
        let mut search = search.with_shard(0, 47);
        let coverage = search.finish().expect("it runs").coverage;
        (coverage.singles, coverage.pairs, coverage.walks, search.events())
    };
    assert_eq!(
        ["primary-replica", "raft", "quorum"].map(fingerprint),
        [(738, 300, 1_961, 42_837), (943, 300, 1_756, 47_039), (663, 300, 2_036, 12_853)],
        "put a tuned search behind a new field of `SearchSettings`, and leave that off for the criteria that exist"
    );
}
