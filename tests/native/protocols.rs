//! Failures from the bug reports of real systems, in whole clusters of primary–replica and of chains.

use std::sync::Arc;

use replicarium::replication::{ControlChange, PolicyChange};
use replicarium::session::{Fulfilment, Scenario, Session};
use replicarium::sim::{ServerId, Span};
use replicarium::world::Command;

const HEAD: &str = "version = 2\ntitle = \"t\"\nteaches = \"t\"\nstory = \"s\"\ninvitation = \"i\"\nuntil = \"6 s\"\n";
const FILE: &str = "[[files]]\nname = \"a\"\ntext = \"one\"\n";
const CHAIN: &str = "[protocol]\nname = \"chain\"\n";
const PRIMARY_REPLICA: &str = "[protocol]\nacks = \"all\"\n";
const NOTHING_LOST: &str = "count = \"files lost after they were acknowledged\"\nat_most = 0";

/// A scenario with the file `a`. Each entry of the plan is a time in milliseconds and a command.
fn scenario(sections: &str, plan: &[(u64, &str)], expected: &[&str]) -> Arc<Scenario> {
    let plan = plan.iter().map(|(at, command)| format!("[[at]]\ntime = \"{at} ms\"\n{command}\n"));
    let expected = expected.iter().map(|condition| format!("[[expect]]\n{condition}\n"));
    let entries: String = plan.chain(expected).collect();
    let parsed = Scenario::parse("x.toml", &format!("{HEAD}{sections}{FILE}{entries}"));
    Arc::new(parsed.unwrap_or_else(|error| panic!("{error}")))
}

#[track_caller]
fn assert_holds(scenario: &Arc<Scenario>, seeds: u64) {
    for seed in 1..=seeds {
        let mut session = Session::new(scenario, seed);
        session.advance(session.start() + scenario.until);
        let context = || format!("seed {seed} of\n{}", scenario.source);
        assert_eq!(session.violations(), [], "{}", context());
        assert_eq!(session.refused(), 0, "{}", context());
        for result in session.check_expectations() {
            assert_eq!(result.fulfilment, Fulfilment::Met, "{} In {}", result.sentence, context());
        }
    }
}

const LAST_DISK_LOST: [(u64, &str); 3] = [(100, "crash = \"S2\""), (100, "crash = \"S3\""), (1_000, "wipe = \"S1\"")];

/// Kafka's KIP-966.
#[test]
fn an_empty_server_is_not_promoted_over_replicas_that_can_return() {
    let returns = [(2_000, "restart = \"S2\""), (2_000, "restart = \"S3\""), (3_500, "read = { file = \"a\" }")];
    let expected =
        ["time = \"1.9 s\"\nprimaries = 0", NOTHING_LOST, "file = \"a\"\ncopies = 3", "file = \"a\"\nread = 1"];
    for protocol in [CHAIN, "[protocol]\nmin_in_sync = 2\n", "[protocol]\nacks = 1\n", "[protocol]\nacks = \"none\"\n"]
    {
        assert_holds(&scenario(protocol, &[&LAST_DISK_LOST[..], &returns].concat(), &expected), 10);
    }
}

#[test]
fn a_stale_replica_is_not_promoted_over_a_fresh_one_that_can_return() {
    let plan = [
        (100, "crash = \"S2\""),
        (600, "write = { file = \"a\", text = \"two\" }"),
        (1_200, "crash = \"S3\""),
        (2_000, "wipe = \"S1\""),
        (2_500, "restart = \"S2\""),
        (3_500, "restart = \"S3\""),
    ];
    let expected = ["file = \"a\"\nacknowledged = 2", NOTHING_LOST, "primary = \"S3\"", "file = \"a\"\ncopies = 3"];
    for protocol in [CHAIN, PRIMARY_REPLICA] {
        assert_holds(&scenario(protocol, &plan, &expected), 10);
    }
}

#[test]
fn a_new_leader_of_the_coordinator_waits_for_the_same_servers() {
    let later = [
        (1_500, "crash_coordinator = \"coordinator\""),
        (1_700, "restart_coordinator = \"coordinator\""),
        (3_000, "restart = \"S2\""),
        (3_000, "restart = \"S3\""),
    ];
    let expected = ["time = \"2.9 s\"\nprimaries = 0", NOTHING_LOST, "file = \"a\"\ncopies = 3"];
    for protocol in [CHAIN, PRIMARY_REPLICA] {
        assert_holds(&scenario(protocol, &[&LAST_DISK_LOST[..], &later].concat(), &expected), 10);
    }
}

#[test]
fn turning_unclean_election_on_ends_the_wait_and_a_link_replays_that() {
    for protocol in [CHAIN, PRIMARY_REPLICA] {
        let mut session = Session::new(&scenario(protocol, &LAST_DISK_LOST, &[]), 1);
        session.advance(session.start() + Span::from_millis(2_000));
        let is_electing = |session: &Session| session.view().coordinator.groups[0].electing;
        assert!(is_electing(&session));
        let changes = vec![PolicyChange::Control(ControlChange::UncleanElection(true))];
        session.apply(Command::SetPolicy { changes }).expect("the rule can change");
        session.advance(session.now() + Span::from_millis(500));
        assert!(!is_electing(&session));
        let replayed = Session::from_link(&session.to_link()).expect("the link opens");
        assert_eq!(replayed.trace_hash(), session.trace_hash());
    }
}

const WRITER: &str = "[[clients]]\nworkload = { rate = 20, read_percent = 0, files = 1, until = \"3 s\" }\n";
const NO_FAILED_OPERATION: [&str; 2] =
    ["count = \"operations refused\"\nat_most = 0", "count = \"operations with an open outcome\"\nat_most = 0"];

#[test]
fn a_busy_primary_or_head_finishes_its_updates_and_hands_over() {
    let expected = [&["in_sync = [\"S2\", \"S3\"]", NOTHING_LOST][..], &NO_FAILED_OPERATION].concat();
    let manual = "[policy]\nfailover = \"manual\"\n";
    for rules in [CHAIN, PRIMARY_REPLICA, "[protocol]\nacks = 1\n", "[protocol]\nacks = \"none\"\n", manual] {
        assert_holds(&scenario(&format!("{rules}{WRITER}"), &[(1_000, "remove_server = \"S1\"")], &expected), 30);
    }
}

#[test]
fn a_primary_keeps_serving_if_the_coordinator_crashes_during_its_hand_over() {
    let plan = [
        (1_000, "remove_server = \"S1\""),
        (1_001, "crash_coordinator = \"coordinator\""),
        (2_500, "write = { file = \"a\", text = \"two\" }"),
        (4_000, "restart_coordinator = \"coordinator\""),
    ];
    let expected = ["time = \"3.9 s\"\nfile = \"a\"\nacknowledged = 2", "in_sync = [\"S2\", \"S3\"]", NOTHING_LOST];
    for protocol in [CHAIN, PRIMARY_REPLICA] {
        assert_holds(&scenario(protocol, &plan, &expected), 5);
    }
}

#[test]
fn the_only_in_sync_server_cannot_be_removed() {
    for protocol in [CHAIN, PRIMARY_REPLICA] {
        let mut session = Session::new(&scenario(protocol, &LAST_DISK_LOST[..2], &[]), 1);
        session.advance(session.start() + Span::from_millis(1_000));
        let refusal = session.apply(Command::RemoveServer { server: ServerId(1) }).expect_err("nobody can take over");
        assert!(refusal.to_string().contains("no other in-sync server has everything that S1 has"), "{refusal}");
    }
}
