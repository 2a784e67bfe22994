//! The search finds nothing within the contract of a correct design.

use std::sync::Arc;

use replicarium::session::SearchGoal::{Invariant, Linearizability, LostWrite, Outage};
use replicarium::session::{Scenario, Search, SearchGoal, SearchSettings, Session};

use crate::depth;
use crate::seeds::number_from_environment;

/// Tries the schedules with one fault and about as many others, times `REPLICARIUM_SEARCH_TIMES`. Without
/// `--deep`, it tries every eleventh of them.
fn assert_withstands(design: &str, goals: &[SearchGoal], lost_disks: usize, schedules: u64) {
    let text = format!("version = 2\n{design}\n[[files]]\nname = \"notes.txt\"\ntext = \"one\"\n");
    let scenario = Arc::new(Scenario::parse("correct.toml", &text).expect("it is valid"));
    let mut settings = SearchSettings::default();
    (settings.goals, settings.lost_disks) = (goals.to_vec(), lost_disks);
    settings.schedules = schedules * number_from_environment("REPLICARIUM_SEARCH_TIMES").unwrap_or(1);
    let search = Search::new(&Session::new(&scenario, scenario.seed), settings).expect("the settings fit");
    let result = search.with_shard(0, depth::count(11, 1)).finish().expect("it runs");
    assert!(
        result.counterexample.is_none(),
        "{}",
        result.counterexample.map(|found| found.scenario.to_toml()).unwrap_or_default()
    );
    assert!(result.coverage.walks > 0, "{design}");
}

#[test]
fn raft() {
    let raft = |rest: &str| format!("protocol.name = \"raft\"\n{rest}");
    assert_withstands(&raft(""), SearchGoal::ALL, 1, 3_000);
    assert_withstands(&raft("cluster.servers = 5\nprotocol.entries_per_append = 1"), SearchGoal::ALL, 2, 3_500);
    assert_withstands(
        &raft("protocol.read_mode = \"lease\"\nclients = [{ attempts = 2 }, {}]"),
        SearchGoal::ALL,
        1,
        2_000,
    );
    // Without the empty entry, reads wait for the next write.
    let plain = "cluster.servers = 4\nprotocol.pre_vote = false\nprotocol.no_op_on_election = false";
    assert_withstands(&raft(plain), &[LostWrite, Invariant, Linearizability], 1, 3_000);
}

#[test]
fn primary_and_replicas() {
    assert_withstands("protocol.acks = 1", &[LostWrite, Invariant, Outage], 1, 2_000);
    assert_withstands("protocol.min_in_sync = 2\ncluster.coordinators = 3", &[LostWrite, Invariant, Outage], 1, 1_500);
    // A write may be on a single disk.
    assert_withstands("", &[LostWrite, Invariant, Outage], 0, 1_500);
    assert_withstands("protocol.name = \"chain\"", &[LostWrite, Invariant, Outage], 0, 2_000);
}

#[test]
fn without_a_leader() {
    assert_withstands("protocol.name = \"quorum\"", &[Invariant, Outage], 1, 2_000);
    assert_withstands("protocol.name = \"erasure\"\ncluster.servers = 6", &[LostWrite, Invariant, Outage], 1, 3_000);
}
