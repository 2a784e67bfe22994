//! Chains in whole clusters, judged by the invariants that hold for every protocol.

use std::sync::Arc;

use replicarium_engine::replication::ProtocolFact;
use replicarium_engine::world::EventKind;
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};

const HEAD: &str = "version = 2\ntitle = \"t\"\nteaches = \"t\"\nstory = \"s\"\ninvitation = \"i\"\n";

fn scenario(text: &str) -> Scenario {
    Scenario::parse("chain.toml", &format!("{HEAD}{text}")).unwrap_or_else(|error| panic!("{error}"))
}

fn run(scenario: Scenario, seed: u64) -> Session {
    let until = scenario.until;
    let mut session = Session::new(&Arc::new(scenario), seed);
    session.advance(session.start() + until);
    session
}

fn assert_kept(session: &Session, name: &str) {
    assert_eq!(session.violations(), [], "{name}");
    for result in session.check_expectations() {
        assert_eq!(result.fulfilment, Fulfilment::Met, "{name}: {}", result.sentence);
    }
}

fn sentences(session: &Session) -> Vec<String> {
    session.events().iter().map(|event| session.sentence(&event)).collect()
}

/// All kinds of faults, and then ten seconds without any.
const STORM: &str = r#"
until = "26 s"
[cluster]
zones = ["A", "B", "C", "A", "B"]
coordinators = 3
[protocol]
name = "chain"
[policy]
scrub_every = "100 ms"
[[clients]]
[[clients]]
attempts = 3
idempotency_key = true
workload = { rate = 20, read_percent = 40, files = 4, until = "18 s" }
[chaos]
until = "15 s"
crash = { per_minute = 4, lasts = "800 ms" }
kill = { per_minute = 1, lasts = "2 s" }
wipe = { per_minute = 1, lasts = "1 s" }
pause = { per_minute = 3, lasts = "600 ms" }
rot = { per_minute = 3, lasts = "1 s" }
slow_disk = { per_minute = 2, lasts = "1 s" }
full_disk = { per_minute = 1, lasts = "1 s" }
cut = { per_minute = 3, lasts = "1 s" }
one_way_cut = { per_minute = 3, lasts = "1 s" }
bad_link = { per_minute = 3, lasts = "1 s" }
loss = { per_minute = 3, lasts = "1 s" }
slow_link = { per_minute = 2, lasts = "1 s" }
partition = { per_minute = 3, lasts = "1 s" }
zone_outage = { per_minute = 1, lasts = "1 s" }
clock_skew = { per_minute = 1, lasts = "1 s" }
coordinator_crash = { per_minute = 2, lasts = "1 s" }
[[expect]]
in_sync = ["S1", "S2", "S3", "S4", "S5"]
[[expect]]
primaries = 1
"#;

#[test]
fn a_chain_keeps_its_guarantees_under_all_faults_and_recovers() {
    for seed in 1..=12 {
        assert_kept(&run(scenario(STORM), seed), &format!("seed {seed}"));
    }
}

#[test]
fn files_with_different_protocols_share_a_cluster() {
    let scenario = scenario(
        r#"
until = "1 s"
[protocol]
acks = 1
chain = { in_flight = 2 }
[[files]]
name = "chained.txt"
text = "one after the other"
protocol = "chain"
[[files]]
name = "replicated.txt"
text = "all at once"
[[expect]]
file = "chained.txt"
copies = 3
[[expect]]
file = "replicated.txt"
copies = 3
"#,
    );
    assert_eq!(scenario.settings.policy.chain.in_flight, 2);
    let session = run(scenario, 61);
    assert_kept(&session, "both");
    let is_of_chain = |kind: &EventKind| matches!(kind, EventKind::Protocol { fact: ProtocolFact::Chain(_), .. });
    assert!(session.events().iter().any(|event| is_of_chain(&event.kind)));
    assert!(sentences(&session).iter().any(|sentence| sentence.contains("is S1 → S2 → S3.")), "the order is told");
    let groups = session.view().coordinator.groups;
    assert_eq!(groups.iter().map(|group| group.in_sync.len()).collect::<Vec<_>>(), [3, 3]);
}

#[test]
fn a_file_on_one_server_cannot_have_a_protocol() {
    let text =
        format!("{HEAD}[[files]]\nname = \"a\"\ntext = \"a\"\ncopies = \"one server S1\"\nprotocol = \"chain\"\n");
    let error = Scenario::parse("x.toml", &text).expect_err("there is nothing to replicate").to_string();
    assert!(error.starts_with("x.toml, line 10, files[1].protocol: "), "{error}");
}

#[test]
fn a_returning_server_becomes_the_tail() {
    let scenario = Scenario::by_slug("chain-gap").expect("a built-in scenario");
    let session = run((**scenario).clone(), scenario.seed);
    let orders: Vec<String> = sentences(&session).into_iter().filter(|sentence| sentence.contains(" → ")).collect();
    assert_eq!(orders, ["The chain is S1 → S2 → S3.", "The chain is S1 → S3.", "The chain is S1 → S3 → S2."]);
}
