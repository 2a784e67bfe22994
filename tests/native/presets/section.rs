//! The section `[system]` of a scenario.

use replicarium_course::Exercise;
use replicarium_engine::sim::Span;
use replicarium_scenario::Scenario;
use replicarium_session::Session;

use super::{played, scenario};

const KAFKA: &str = "[system]\nname = 'kafka'\nreplication.factor = 3\n";

#[test]
fn dotted_names_work_with_and_without_quotes_in_files_and_overrides() {
    for written in ["min.insync.replicas", "'min.insync.replicas'"] {
        let base = scenario(&format!("{KAFKA}{written} = 2"));
        assert_eq!(base.settings.policy.primary_replica.min_in_sync, 2);
        for key in ["system.min.insync.replicas", "system.\"min.insync.replicas\""] {
            let changed = base.set(key, "3").unwrap();
            assert_eq!(changed.settings.policy.primary_replica.min_in_sync, 3);
            assert_eq!(changed.system().unwrap().text("min.insync.replicas"), "3");
        }
        assert_eq!(base.set("system.default.replication.factor", "2").unwrap().settings.servers.len(), 2);
    }
    assert_eq!(scenario("").system(), None);
}

#[test]
fn the_scenarios_own_settings_win_and_every_client_gets_the_defaults() {
    let settings =
        scenario(&format!("protocol.window = 7\nclients = [{{ time_out = '1 s' }}, {{}}]\n{KAFKA}")).settings;
    assert_eq!(settings.policy.primary_replica.window, 7);
    assert_eq!(settings.policy.primary_replica.drop_after, Span::from_millis(30_000));
    let timeouts: Vec<Span> = settings.clients.iter().map(|client| client.time_out).collect();
    assert_eq!(timeouts, [1_000, 120_000].map(Span::from_millis));
}

#[test]
fn errors_name_their_line() {
    for (text, expected) in [
        ("system = 'kafka'", "line 2, system: expected a table"),
        ("[system]\nacks = 1", "line 2, system.name: expected one of \"postgresql\""),
        ("[system]\nname = 'oracle'", "line 3, system.name: expected one of"),
        (&format!("{KAFKA}acks = 2"), "line 5, system.acks: `acks` must be 0, 1 or all"),
        (&format!("{KAFKA}acks = [1]"), "line 5, system.acks: expected a string"),
        (&format!("{KAFKA}min.insync.replica = 2"), "line 5, system.min.insync.replica: the model of Kafka has no"),
        (&format!("{KAFKA}'replication.factor' = 2"), "line 5, system.replication.factor: this is set twice"),
        (&format!("{KAFKA}brokers = 2"), "line 4, system.replication.factor: "),
        (&format!("{KAFKA}[protocol]\nname = 'raft'"), "line 6, protocol.name: expected \"primary-replica\""),
        (&format!("{KAFKA}[policy]\nsync = 3"), "line 6, policy.sync: "),
        ("[system]\nname = 'redis'\nwait = 3", "line 4, system.wait: `wait` waits for 3 servers out of 2"),
        ("cluster.servers = 2\n[system]\nname = 'cassandra'", "line 3, protocol.replication_factor: "),
    ] {
        let error = Scenario::parse("x.toml", &format!("version = 2\n{text}")).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
    let error = scenario(KAFKA).set("system.min.insync.replicas", "0").unwrap_err().to_string();
    assert!(error.contains("set system.min.insync.replicas = 0, "), "{error}");
}

#[test]
fn the_example_in_the_docs_plays_and_survives_variations_links_and_counterexamples() {
    let docs = include_str!("../../../docs/reference/presets.md");
    let example =
        docs.split("$ cat kafka.toml\nversion = 2\n").nth(1).and_then(|rest| rest.split("\n$ ").next()).unwrap();
    let base = scenario(example);
    let varied = base.varied(Some(1)).unwrap();
    assert_ne!(base.system(), varied.system());
    for one in [base, varied] {
        let rewritten = scenario(&one.design_text());
        assert_eq!((rewritten.system(), &rewritten.settings), (one.system(), &one.settings));
        let session = played(one);
        assert_eq!(Session::from_link(&session.to_link()).unwrap().trace_hash(), session.trace_hash());
    }
}

#[test]
fn a_challenge_is_graded_on_the_systems_settings() {
    let text = format!(
        "version = 1\nkind = 'build'\ntitle = 't'\nsummary = 's'\ngoal = 'g'\nminutes = 1\ntext = 't'\nexplain = 'e'\n\
         scenario.text = \"\"\"version = 2\nuntil = '20 s'\n{KAFKA}acks = 1\n\"\"\"\n\
         allow = {{ settings = ['system.acks'], because = 'b' }}\n\
         [[criterion]]\nid = 'kept'\ntitle = 't'\nbecause = 'b'\n\
         at = [{{ time = '1 s', partition = ['broker1', 'C1'] }}, \
         {{ time = '2 s', write = {{ file = 'a', text = '1', via = 'broker1' }} }}, {{ time = '3 s', kill = 'broker1' }}]\n\
         expect = [{{ count = 'files lost after they were acknowledged', at_most = 0 }}]"
    );
    let designs = Exercise::parse("x.toml", &text).unwrap().designs().unwrap();
    let passing: Vec<&str> = designs.passing.iter().map(|design| design.overrides[0].value.as_str()).collect();
    assert_eq!((designs.allowed, passing), (3, vec!["all"]));
}
