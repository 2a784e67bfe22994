//! Failures from the bug reports of real systems, in whole clusters of primary–replica and of chains.

use std::sync::Arc;

use replicarium_engine::replication::{ControlChange, PolicyChange};
use replicarium_engine::sim::{NodeId, ServerId, Span};
use replicarium_engine::world::{Command, EventKind, MessageKind};
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};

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
        assert!(refusal.to_string().contains("no other in-sync server has all the data on S1"), "{refusal}");
    }
}

const READ: &str = "read = { file = \"a\" }";
const WRITE: &str = "write = { file = \"a\", text = \"two\" }";

#[test]
fn clients_send_their_reads_to_the_current_tail() {
    let plan = [
        (200, READ),
        (500, "crash = \"S3\""),
        (1_000, READ),
        (1_200, "restart = \"S3\""),
        (2_000, "crash = \"S2\""),
        (2_500, "restart = \"S2\""),
        (3_500, READ),
        (4_000, "crash = \"S1\""),
        (5_000, READ),
    ];
    let mut session = Session::new(&scenario(CHAIN, &plan, &[]), 1);
    session.advance(session.start() + Span::from_millis(6_000));
    let events = session.events().iter().filter(|event| event.at > session.start());
    let requests = events.filter_map(|event| match event.kind {
        EventKind::MessageSent { to: NodeId::Server(to), cargo, .. } if cargo.kind == MessageKind::Request => {
            Some(to.0)
        }
        _ => None,
    });
    assert_eq!(requests.collect::<Vec<_>>(), [3, 2, 2, 3]);
}

#[test]
fn a_cut_between_head_and_tail_stops_nothing() {
    let plan = [(100, "cut = [\"S1\", \"S3\"]"), (1_000, WRITE), (2_000, READ)];
    let whole = ["file = \"a\"\nread = 2", "file = \"a\"\nverdict = \"safe\"", "in_sync = [\"S1\", \"S2\", \"S3\"]"];
    let expected = [&whole[..], &NO_FAILED_OPERATION].concat();
    assert_holds(&scenario(CHAIN, &plan, &expected), 10);
    let readers =
        "[[clients]]\nread_from = \"any\"\nworkload = { rate = 40, read_percent = 50, files = 1, until = \"3 s\" }\n";
    let apportioned = format!("{CHAIN}apportioned_reads = true\n[[clients]]\n{readers}");
    assert_holds(&scenario(&apportioned, &plan, &expected), 10);
}

#[test]
fn a_server_joins_a_chain_without_a_link_to_the_head() {
    let cut = (100, "cut = [\"S1\", \"S3\"]");
    let returns = [cut, (200, "kill = \"S3\""), (1_000, WRITE), (2_000, "restart = \"S3\"")];
    let expected = ["in_sync = [\"S1\", \"S2\", \"S3\"]", "file = \"a\"\ncopies = 3"];
    assert_holds(&scenario(&format!("{CHAIN}{WRITER}"), &returns, &expected), 10);
    let added = [cut, (1_000, "add_server = { zone = \"A\" }"), (1_000, "cut = [\"S1\", \"S4\"]")];
    assert_holds(&scenario(CHAIN, &added, &["in_sync = [\"S1\", \"S2\", \"S3\", \"S4\"]"]), 10);
}

#[test]
fn the_head_learns_of_a_silent_tail_without_a_link_to_its_predecessor() {
    let four = format!("[cluster]\nservers = 4\n{CHAIN}");
    let plan = [(100, "cut = [\"S1\", \"S3\"]"), (200, "cut = [\"S3\", \"S4\"]"), (2_000, WRITE)];
    assert_holds(&scenario(&four, &plan, &["file = \"a\"\nacknowledged = 2"]), 10);
}

/// The paper assumes that a removed server has stopped. This one keeps running, and the client never learns of the new
/// tail.
#[test]
fn a_deposed_tail_serves_stale_reads_unless_it_needs_a_lease() {
    let plan = [
        (100, "cut = [\"S2\", \"S3\"]"),
        (100, "cut = [\"coordinator\", \"S3\"]"),
        (100, "cut = [\"coordinator\", \"client 1\"]"),
        (1_000, WRITE),
        (2_000, READ),
    ];
    assert_holds(&scenario(CHAIN, &plan, &["count = \"stale reads\"\nat_least = 1"]), 5);
    let leased = format!("{CHAIN}[policy]\nread_lease = \"150 ms\"\n");
    assert_holds(&scenario(&leased, &plan, &["count = \"stale reads\"\nat_most = 0"]), 5);
}

#[test]
fn the_tail_answers_reads_while_the_head_is_down() {
    let manual = format!("{CHAIN}[policy]\nfailover = \"manual\"\n");
    let expected = ["file = \"a\"\nread = 1", "file = \"a\"\nverdict = \"at risk\""];
    assert_holds(&scenario(&manual, &[(100, "crash = \"S1\""), (2_000, READ)], &expected), 5);
}
