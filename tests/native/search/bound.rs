//! The search knows on how few disks an acknowledged write can be, and destroys just those.

use replicarium_engine::world::Command;
use replicarium_session::analysis::{Search, SearchFault, SearchGoal, SearchSettings};

use super::cases::{looking_for, session};
use super::{assert_replays, find};

const THREE_OF_FIVE: &str = "cluster.servers = 5\nprotocol.min_in_sync = 3";

/// The one numbered schedule has no fault.
fn destroying(disks: usize) -> SearchSettings {
    let mut settings = looking_for(SearchGoal::LostWrite, disks);
    settings.schedules = 1;
    settings.kinds = Some(vec![SearchFault::DiskLoss, SearchFault::Crash]);
    settings
}

#[test]
fn every_protocol_loses_a_write_with_as_many_disks_as_its_contract_says() {
    for (protocol, fewest, fatal) in [
        ("min_in_sync = 1", 1, 1),
        ("min_in_sync = 3", 3, 3),
        ("acks = 1", 2, 2),
        ("acks = 1\nmin_in_sync = 3", 2, 2),
        ("acks = 2\n[policy]\nstandbys = { any = ['S4', 'S5'] }", 3, 3),
        ("acks = 1\n[policy]\nstandbys = { first = ['S5', 'S2'] }", 2, 2),
        ("name = 'chain'", 1, 1),
        ("name = 'raft'", 3, 3),
        ("name = 'quorum'", 2, 2),
        ("name = 'erasure'\ndata_shards = 3\nparity_shards = 2\nextra_shards = 1", 4, 2),
        ("name = 'multi-primary'\nresolution = 'siblings'", 1, 1),
    ] {
        let result = session(&format!("cluster.servers = 5\n[protocol]\n{protocol}"))
            .search(destroying(fatal))
            .expect("it runs");
        assert_eq!(result.coverage.fewest_disks(), Some(fewest), "{protocol}");
        assert_eq!(result.coverage.fatal_disks(), Some(fatal), "{protocol}");
        assert_eq!(result.coverage.schedules, 0, "{protocol}: {}", result.sentence);
        let found = result.counterexample.expect("it finds the loss");
        let kills = found.scenario.plan.iter().filter(|timed| matches!(timed.command, Command::Kill { .. }));
        assert_eq!(kills.count(), fatal, "{protocol}");
        assert_replays(&found);
    }
}

#[test]
fn the_limits_hold_and_a_search_without_a_find_states_the_bound() {
    let design = session(THREE_OF_FIVE);
    assert_eq!(find(&design, destroying(3)).faults, 5);
    let mut few_faults = destroying(3);
    few_faults.faults = 4;
    let mut only_disks = destroying(3);
    only_disks.kinds = Some(vec![SearchFault::DiskLoss]);
    for settings in [destroying(2), few_faults.clone(), only_disks] {
        let result = design.search(settings).expect("it runs");
        assert_eq!(result.counterexample, None);
        assert!(
            result.sentence.contains("may be on just 3 disks, and destroying those loses it."),
            "{}",
            result.sentence
        );
    }
    few_faults.kinds = None;
    assert_eq!(find(&design, few_faults).faults, 4, "one partition replaces two crashes");
}

#[test]
fn a_primary_that_stops_waiting_for_acks_loses_a_write_with_one_disk() {
    assert_replays(&find(&session("protocol = { acks = 1, when_short = { go_async = '3 s' } }"), destroying(1)));
}

#[test]
fn a_bound_within_the_allowed_disks_is_no_all_clear() {
    let mut only_disks = destroying(3);
    only_disks.kinds = Some(vec![SearchFault::DiskLoss]);
    let result = session(THREE_OF_FIVE).search(only_disks).expect("it runs");
    assert!(
        result.coverage.allows_loss() && result.sentence.starts_with("This design can lose"),
        "{}",
        result.sentence
    );
}

#[test]
fn a_lower_ack_level_lowers_the_bound() {
    for (weaker, fewest) in [("clients = [{}, { acks = 'none' }]", 1), ("protocol.ack_when = 'in memory'", 0)] {
        let mut settings = destroying(1);
        settings.faults = 0;
        let result = session(&format!("{THREE_OF_FIVE}\n{weaker}")).search(settings).expect("it runs");
        assert_eq!(result.coverage.fewest_disks(), Some(fewest), "{weaker}");
    }
}

#[test]
fn the_search_of_a_criterion_ignores_the_bound() {
    let mut settings = destroying(3);
    settings.runs_experiments = false;
    let result = session(THREE_OF_FIVE).search(settings).expect("it runs");
    assert_eq!(result.counterexample, None);
    assert_eq!(result.coverage.fewest_disks(), None);
}

#[test]
fn the_remedy_for_three_lost_disks_puts_every_write_on_four() {
    for servers in [3, 4, 5] {
        let design = session(&format!("cluster.servers = {servers}\nprotocol.min_in_sync = 3"));
        let mut search = Search::new(&design, destroying(3)).expect("it starts");
        search.finish().expect("it runs");
        let mut remedies = search.remedies().expect("it has found a loss");
        remedies.go_on(|| true);
        let remedy = remedies.remedy().unwrap_or_else(|| panic!("{}", remedies.sentence()));
        assert!(remedy.settings.iter().any(|one| one.to_string() == "protocol.min_in_sync=4"), "{}", remedy.advice);
        assert_eq!(remedy.advice.contains("Add one server"), servers == 3, "{}", remedy.advice);
        assert_eq!(remedy.coverage.fewest_disks(), Some(4));
    }
}
