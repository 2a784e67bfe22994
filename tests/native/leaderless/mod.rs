//! Quorums and erasure coding in short scripted runs: their settings, their contracts and their analyses.

mod analyses;
mod erasure;
mod quorum;
mod quorum_levels;

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::LedgerRow;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

const FILE: &str = "notes.txt";

/// `protocol` is the body of that section, and each step of `plan` is a time in milliseconds and a command.
fn text(servers: usize, protocol: &str, plan: &[(u64, &str)]) -> String {
    let plan: Vec<String> =
        plan.iter().map(|(at, command)| format!("[[at]]\ntime = \"{at} ms\"\n{command}\n")).collect();
    format!(
        "version = 2\n[cluster]\nservers = {servers}\n[protocol]\n{protocol}\n[[clients]]\n[[clients]]\n\
         [[files]]\nname = \"{FILE}\"\ntext = \"the first version\"\n{}",
        plan.concat()
    )
}

fn played(servers: usize, protocol: &str, plan: &[(u64, &str)], until_ms: u64) -> Session {
    let scenario =
        Scenario::parse("test.toml", &text(servers, protocol, plan)).unwrap_or_else(|error| panic!("{error}"));
    let mut session = Session::new(&Arc::new(scenario), 61);
    session.advance(session.start() + Span::from_millis(until_ms));
    assert_eq!(session.violations(), []);
    session
}

fn built_in(slug: &str) -> Session {
    let scenario = Scenario::by_slug(slug).expect("it is built in");
    let mut session = Session::new(scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

fn row(session: &Session) -> LedgerRow {
    session.ledger().rows.remove(0)
}

#[test]
fn impossible_settings_are_rejected_with_their_location_and_a_fix() {
    let write = "write = { file = \"new.txt\", text = \"x\", copies = 1 }";
    for (servers, protocol, command, expected) in [
        (
            3,
            "name = \"quorum\"\nread_quorum = 4",
            "heal_all = true",
            "protocol.read_quorum: R = 4 is above N = 3; lower read_quorum",
        ),
        (
            2,
            "name = \"quorum\"",
            "heal_all = true",
            "protocol.replication_factor: N = 3 replicas don't fit on 2 servers",
        ),
        (3, "name = \"quorum\"", "policy = { write_quorum = 4 }", "at[1].policy.write_quorum: W = 4 is above N = 3"),
        (
            3,
            "name = \"quorum\"",
            write,
            "at[1].write.copies: W = 2 is above N = 1; lower write_quorum or raise the file's copies",
        ),
        (
            5,
            "name = \"erasure\"",
            "heal_all = true",
            "protocol.data_shards: 4 + 2 shards don't fit on 5 servers; use 6 servers",
        ),
        (
            6,
            "name = \"erasure\"\nextra_shards = 3",
            "heal_all = true",
            "protocol.extra_shards: no write can store 4 + 3 of 6 shards",
        ),
        (6, "name = \"erasure\"", write, "at[1].write.copies: a file in 4 + 2 shards can't have copies = 1"),
        (
            3,
            "name = \"quorum\"",
            "merge = { file = \"notes.txt\", client = \"client 3\" }",
            "at[1].merge.client: there is no client 3",
        ),
        (
            3,
            "name = \"quorum\"",
            "delete = { file = \"notes.txt\", via = \"S4\" }",
            "at[1].delete.via: there is no server S4",
        ),
    ] {
        let error =
            Scenario::parse("test.toml", &text(servers, protocol, &[(1, command)])).expect_err(expected).to_string();
        assert!(error.contains(expected), "{error}");
    }
}
