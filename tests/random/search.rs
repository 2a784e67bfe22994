//! The search finds nothing within the contract of a correct design, and divergence without a rule of delivery.

use std::sync::Arc;

use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::SearchGoal::{Divergence, Invariant, Linearizability, LostWrite, Outage};
use replicarium_session::analysis::{Search, SearchGoal, SearchSettings};

use crate::depth;
use crate::seeds::number_from_environment;
use crate::sites::{RESOLUTIONS, TOPOLOGIES};

fn search(design: &str, goals: &[SearchGoal], lost_disks: usize, schedules: u64) -> Search {
    let text = format!("version = 2\n{design}\n[[files]]\nname = \"notes.txt\"\ntext = \"one\"\n");
    let scenario = Arc::new(Scenario::parse("design.toml", &text).expect("it is valid"));
    let mut settings = SearchSettings::default();
    settings.goals = goals.to_vec();
    settings.lost_disks = lost_disks;
    settings.schedules = schedules * number_from_environment("REPLICARIUM_SEARCH_TIMES").unwrap_or(1);
    Search::new(&Session::new(&scenario, scenario.seed), settings).expect("the settings fit")
}

/// Tries the schedules with one fault and about as many others, times `REPLICARIUM_SEARCH_TIMES`. Without
/// `--deep`, it tries every eleventh of them.
fn assert_withstands(design: &str, goals: &[SearchGoal], lost_disks: usize, schedules: u64) {
    let search = search(design, goals, lost_disks, schedules);
    let result = search.with_shard(0, depth::count(11, 1)).finish().expect("it runs");
    assert!(
        result.counterexample.is_none(),
        "{}",
        result.counterexample.map_or_default(|found| found.scenario.to_toml())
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

fn sites(resolution: &str, rest: &str) -> String {
    format!("[protocol]\nname = 'multi-primary'\nresolution = '{resolution}'\n{rest}")
}

#[test]
fn sites_converge() {
    for (resolution, topology) in RESOLUTIONS.into_iter().zip(TOPOLOGIES.into_iter().cycle()) {
        let design = sites(resolution, &format!("topology = '{topology}'"));
        // A write may be on a single disk, and last writer wins may drop it.
        let may_lose = resolution == "last writer wins";
        let goals = [LostWrite, Invariant, Outage, Divergence];
        assert_withstands(&design, &goals[usize::from(may_lose)..], usize::from(may_lose), 1_500);
    }
    let whole_values = sites("siblings", "causal_delivery = false\nduplicate_detection = false");
    assert_withstands(&whole_values, &[Invariant, Outage, Divergence], 1, 1_500);
}

#[test]
fn crdts_diverge_without_a_rule_of_delivery() {
    let designs = [
        ("counter", "duplicate_detection"),
        ("set", "duplicate_detection"),
        ("text", "duplicate_detection"),
        ("set", "causal_delivery"),
        ("text", "causal_delivery"),
    ];
    let is_missed = |(resolution, switch): &(&str, &str)| {
        let design = sites(resolution, &format!("{switch} = false"));
        let result = search(&design, &[Divergence], 0, SearchSettings::default().schedules).finish().expect("it runs");
        let Some(found) = result.counterexample else { return true };
        let scenario = Arc::new(Scenario::parse("found.toml", &found.scenario.to_toml()).expect("it is valid"));
        let mut session = Session::new(&scenario, scenario.seed);
        session.advance(session.start() + scenario.until);
        let difference = session.site_difference(session.ledger().rows[0].file);
        !difference.is_some_and(|difference| difference.has_same_updates)
    };
    assert_eq!(designs.into_iter().filter(is_missed).collect::<Vec<_>>(), []);
}
