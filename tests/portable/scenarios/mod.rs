//! Each built-in scenario meets its expectations and has the same trace on every target. Invalid scenarios are rejected
//! with a message.

mod consistency;
mod counted;
mod ripple;
mod room;
mod settings;
mod tries;

use replicarium_engine::sim::Span;
use replicarium_engine::world::{Event, EventKind};
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};
use wasm_bindgen_test::wasm_bindgen_test;

/// Runs a scenario to its end with its own seed.
fn run(scenario: &std::sync::Arc<Scenario>) -> Session {
    let mut session = Session::new(scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    session
}

#[test]
fn the_story_of_each_earlier_revision_still_holds() {
    let first = Scenario::listed().iter().filter_map(|(slug, _)| Scenario::by_versioned_slug(slug));
    let earlier: Vec<_> = first.filter(|scenario| !scenario.is_built_in()).collect();
    assert!(earlier.len() >= 36);
    for scenario in earlier {
        let steps = Session::new(scenario, scenario.seed).check_steps();
        assert!(steps.iter().all(|step| step.fulfilment == Fulfilment::Met), "{}", scenario.slug);
    }
}

#[test]
fn a_workload_uses_the_files_that_are_named_for_it() {
    let parse = |names: &str| {
        let rest = "files = [{ name = 'a', text = 'a' }]\nclients = [{ workload = { rate = 50, files = 2 } }]";
        Scenario::parse("t.toml", &format!("version = 2\nuntil = '1 s'\nworkload_files = {names}\n{rest}"))
    };
    let scenario = std::sync::Arc::new(parse("['a']").expect("it is valid"));
    let rows = run(&scenario).ledger().rows;
    assert_eq!(rows.iter().map(|row| row.name.clone()).collect::<Vec<_>>(), ["a", "w0002.txt"]);
    assert!(scenario.file_names() == ["a", "w0002.txt"] && rows[0].acknowledged.is_some_and(|version| version.0 > 1));
    for (names, place) in [("['b']", "workload_files[1]"), ("['a', 'a']", "workload_files[2]")] {
        assert!(parse(names).expect_err("it is wrong").to_string().contains(place));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn each_meets_its_expectations() {
    for scenario in Scenario::all() {
        let session = run(scenario);
        let may_be_refused = scenario.chaos.is_some();
        assert!(may_be_refused || session.refused() == 0, "{}: a planned command was refused", scenario.slug);
        assert_eq!(session.violations(), [], "{}: invariants hold in every scenario", scenario.slug);
        let results = session.check_expectations();
        assert!(!results.is_empty(), "{} expects nothing", scenario.slug);
        for result in results {
            assert_eq!(result.fulfilment, Fulfilment::Met, "{}: {}", scenario.slug, result.sentence);
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn each_opens_with_its_files_acknowledged() {
    for scenario in Scenario::all() {
        let session = Session::new(scenario, scenario.seed);
        let rows = session.view().ledger.rows;
        for (name, _, _) in &scenario.files {
            let row = rows.iter().find(|row| row.name == *name).expect("each file has a row");
            assert!(row.acknowledged.is_some(), "{}: {name}", scenario.slug);
        }
        let opening = session.start().since(replicarium_engine::sim::Time::ZERO);
        // The opening waits for the services, which a replicated coordinator starts later.
        let waits = scenario.settings.coordinators > 1 && !scenario.services.is_empty();
        assert_eq!(opening, Span::from_millis(if waits { 550 } else { 400 }), "{}", scenario.slug);
    }
}

/// No workload runs before the learner enters, so the learner sees all of it.
#[wasm_bindgen_test(unsupported = test)]
fn a_workload_begins_when_the_learner_enters() {
    let with_workload =
        Scenario::all().iter().filter(|scenario| scenario.settings.clients.iter().any(|one| one.workload.is_some()));
    let mut count = 0;
    for scenario in with_workload {
        let session = Session::new(scenario, scenario.seed);
        let is_operation = |event: &Event| matches!(event.kind, EventKind::OperationStarted { .. });
        let before = session.events().iter().filter(is_operation).count();
        assert_eq!(before, scenario.files.len(), "{}: only its files are written before", scenario.slug);
        count += 1;
    }
    assert_eq!(count, 3, "the scenarios whose point is their workload");
}

/// The first lines of a scenario. The line numbers in the errors below include them.
const HEAD: &str = "version = 1\ntitle = \"t\"\nteaches = \"t\"\nstory = \"s\"\ninvitation = \"i\"\n";

fn error_message(rest: &str) -> String {
    let parsed = Scenario::parse("scenarios/x.toml", &format!("{HEAD}{rest}"));
    parsed.expect_err("the scenario is wrong").to_string()
}

#[wasm_bindgen_test(unsupported = test)]
fn errors_name_the_file_line_and_field() {
    let cases = [
        (
            "[cluster]\nzones = [\"A\", \"b\"]\n",
            "line 7, cluster.zones[2]: \"b\" could be mistaken for a number or an ID",
        ),
        ("[cluster]\nzone = \"A\"\n", "line 7, cluster.zone: unknown field `zone`, expected one of"),
        (
            "[policy]\nacks = \"most\"\n",
            "line 7, protocol.acks: invalid value: string \"most\", expected \"all\", \"none\"",
        ),
        ("cluster = [\"A\"]\n", "line 6, cluster: expected a table, not a list"),
        ("[cluster]\nzones = []\n", "line 7, cluster.zones: expected a zone for at least one server"),
        (
            "[policy]\nwindow = 0\n",
            "line 7, protocol.window: invalid value: integer `0`, expected a whole number from 1 to 1000000",
        ),
        ("[policy]\nfencing = 1\n", "line 7, protocol.fencing: invalid type: integer `1`, expected true or false"),
        ("[policy.detector]\ntime_out = \"0 s\"\n", "line 7, policy.detector.time_out: expected a time from 1 ms"),
        ("[[at]]\ntime = \"1 s\"\nkill = \"S9\"\n", "line 8, at[1].kill: there is no server S9; the cluster has 3"),
        ("[[at]]\ntime = \"1 s\"\n", "line 6, at[1]: expected a command as well as the time"),
        ("[[at]]\ntime = 1\nkill = \"S1\"\n", "line 7, at[1].time: invalid type: integer `1`, expected a time such as"),
        (
            "[[at]]\ntime = \"2 s\"\nkill = \"S1\"\n[[at]]\ntime = \"1 s\"\nkill = \"S2\"\n",
            "line 10, at[2].time: the time is out of order; the previous entry is at 2.000 s",
        ),
        ("[[at]]\ntime = \"1 s\"\nlink = { from = \"S1\", to = \"S1\" }\n", "line 8, at[1].link: there is no link"),
        (
            "[[at]]\ntime = \"1 s\"\nread = { file = \"x\" }\n",
            "line 8, at[1].read.file: there is no file named \"x\" at that time",
        ),
        ("[[files]]\nname = \"a\"\n", "line 6, files[1]: expected either text or size"),
        (
            "[[files]]\nname = \"a\"\ntext = \"\"\ncopies = \"one server S4\"\n",
            "line 6, files[1]: there is no server S4",
        ),
        ("[[files]]\nname = \"a\"\nsize = \"5 MB\"\n", "line 8, files[1].size: expected at most 4194304 bytes"),
        (
            "[[expect]]\nverdict = \"fine\"\n",
            "line 7, expect[1].verdict: invalid value: string \"fine\", expected \"safe\"",
        ),
        ("[[expect]]\ncopies = 3\n", "line 7, expect[1].copies: expected a file name"),
        ("[[expect]]\nprimary = \"S1\"\nfile = \"a\"\n", "line 8, expect[1].file: this field does not apply"),
        (
            "[cluster]\ncoordinators = 0\n",
            "line 7, cluster.coordinators: expected at least 1, because this protocol needs a coordinator",
        ),
        ("[[clients]]\nworkload = { rate = 2.555 }\n", "line 7, clients[1].workload.rate: invalid value"),
        ("until = \"2 w\"\n", "line 6, until: invalid value: string \"2 w\", expected a time such as \"150 ms\""),
        ("[network\n", "line 6: invalid TOML: "),
    ];
    for (rest, expected) in cases {
        let expected = format!("scenarios/x.toml, {expected}");
        let found = error_message(rest);
        assert!(found.starts_with(&expected), "\nfound    {found}\nexpected {expected}");
        assert!(!found.contains('\n'), "{found}");
    }
    let error = Scenario::parse("x.toml", "title = \"t\"\n").expect_err("the version is missing").to_string();
    assert!(error.contains("the whole file: missing field `version`; for example, write version = 2"), "{error}");
}

#[wasm_bindgen_test(unsupported = test)]
fn an_override_replaces_the_files_setting_and_errors_name_it() {
    let scenario = Scenario::by_slug("three-copies").expect("a built-in scenario");
    assert!(scenario.is_built_in());
    let changed = scenario.set("protocol.acks", "none").and_then(|one| one.set("network.between_zones", "20 ms"));
    let changed = changed.and_then(|one| one.set("clients[1].workload.rate", "2.5")).expect("the settings are good");
    assert_eq!(changed.settings.policy.primary_replica.acks, replicarium_engine::replication::Acks::None);
    assert_eq!(changed.settings.clients[0].workload.map(|one| one.rate_per_second_hundredths), Some(250));
    assert!(!changed.is_built_in());
    let cases = [
        ("protocol.acks", "most", "set protocol.acks = most, protocol.acks: invalid value: string \"most\""),
        ("policy.ack", "1", "set policy.ack = 1, policy.ack: unknown field `ack`"),
        (
            "cluster.servers",
            "5000",
            "set cluster.servers = 5000, cluster.servers: invalid value: integer `5000`, expected",
        ),
        ("title.x", "1", "set title.x = 1, title.x: a value of type string has no field \"x\""),
        ("files[9].name", "x", "set files[9].name = x, files[9].name: there is no entry 9, only 2"),
        ("", "x", "set  = x: expected a key such as policy.failover"),
    ];
    for (key, value, expected) in cases {
        let found = scenario.set(key, value).expect_err("the setting is wrong").to_string();
        assert!(found.starts_with(&format!("three-copies.toml, {expected}")), "{found}");
    }
}

/// For each scenario, overrides that remove the premise of its lesson, so that an expectation fails.
const WITHOUT_PREMISE: [(&str, &[(&str, &str)]); 72] = [
    ("shards", &[("files[1].servers", "['S2', 'S3', 'S4']")]),
    ("two-data-centres", &[("cluster.coordinator_servers", "['db-1', 'app-2', 'db-2']")]),
    ("backup-and-restore", &[("backups[1].log_archive", "100 ms")]),
    ("mysql-silent-fallback", &[("system.rpl_semi_sync_source_timeout", "4294967295")]),
    ("mongodb-arbiter", &[("system.members", "3"), ("system.arbiters", "0")]),
    ("updates-and-acks", &[("cluster.servers", "1")]),
    ("first-look", &[("cluster.servers", "1")]),
    ("free-play", &[("cluster.servers", "1")]),
    ("three-copies", &[("cluster.servers", "1")]),
    ("at-work", &[("cluster.servers", "1")]),
    ("ack-none", &[("cluster.servers", "1")]),
    ("ack-one", &[("protocol.acks", "none"), ("cluster.servers", "1")]),
    ("ack-all-window", &[("cluster.servers", "1")]),
    ("one-copy", &[("cluster.servers", "2"), ("files[1].copies", "every server")]),
    ("slow-disk", &[("protocol.acks", "1")]),
    ("semi-sync", &[("protocol.when_short", "wait")]),
    ("min-in-sync", &[("protocol.min_in_sync", "1")]),
    ("unclean-election", &[("policy.unclean_election", "false")]),
    ("ack-in-memory", &[("protocol.ack_when", "on disk")]),
    ("paused-primary", &[("protocol.fencing", "false")]),
    ("split-brain", &[("protocol.fencing", "true")]),
    ("by-hand", &[("at[4].promote", "S2")]),
    ("skewed-lease", &[("at[1].clock.drift_ppm", "0")]),
    ("rot-unseen", &[("policy.checksums", "true")]),
    ("rot-caught", &[("policy.checksums", "false")]),
    ("scrub", &[("policy.scrub_every", "1 min")]),
    ("disk-full", &[("at[3].disk.full", "false")]),
    ("twice", &[("clients[1].idempotency_key", "true")]),
    ("lossy-links", &[("protocol.resend_after", "1 min")]),
    ("stale-reads", &[("at[1].link.slow_factor", "1")]),
    ("read-spread", &[("clients[1].read_from", "primary")]),
    ("ring-repair", &[("policy.repair_after", "1 min")]),
    ("hash-ring", &[("cluster.servers", "3")]),
    ("add-server", &[("at[1].time", "4 s")]),
    ("zone-outage-repair", &[("cluster.zones", "[\"B\"]")]),
    ("lone-coordinator", &[("cluster.coordinators", "3")]),
    ("three-coordinators", &[("cluster.coordinators", "1")]),
    ("active-standby", &[("services[1].mode", "active-active")]),
    ("stormy-weather", &[("protocol.acks", "none")]),
    ("active-active", &[("services[1].mode", "active-standby")]),
    ("chain", &[("protocol.name", "primary-replica")]),
    ("chain-tail", &[("files[1].copies", "one server S4")]),
    ("chain-reads", &[("protocol.apportioned_reads", "false")]),
    ("chain-gap", &[("policy.detector", "{ time_out = \"10 s\" }")]),
    ("raft-election", &[("cluster.servers", "2")]),
    ("raft-split-vote", &[("protocol.election_timeout_max", "300 ms")]),
    ("raft-minority", &[("cluster.servers", "7")]),
    ("raft-figure-8", &[("protocol.commit_own_term_only", "false")]),
    ("raft-disruptive", &[("protocol.pre_vote", "true")]),
    ("raft-stale-read", &[("protocol.read_mode", "read index")]),
    ("raft-membership", &[("at[2].remove_server", "S2")]),
    ("raft-membership-bug", &[("policy.commit_before_change", "false")]),
    ("quorum-overlap", &[("protocol.read_quorum", "1")]),
    ("quorum-stale-read", &[("protocol.write_quorum", "2"), ("protocol.read_quorum", "2")]),
    ("quorum-sloppy", &[("protocol.sloppy", "false")]),
    ("quorum-skewed-clock", &[("at[1].clock.offset", "0 s")]),
    ("quorum-cart", &[("protocol.conflicts", "last writer wins")]),
    ("quorum-tombstone", &[("protocol.tombstone_lifetime", "never")]),
    ("sites-lost-update", &[("protocol.resolution", "siblings")]),
    ("sites-deleted-item", &[("protocol.resolution", "home site")]),
    ("sites-counter", &[("protocol.resolution", "last writer wins")]),
    ("sites-broken-ring", &[("protocol.topology", "all-to-all")]),
    ("sites-last-ticket", &[("protocol.resolution", "home site")]),
    ("erasure-any-two", &[("protocol.parity_shards", "1"), ("protocol.data_shards", "5")]),
    ("erasure-one-too-many", &[("protocol.data_shards", "3"), ("protocol.parity_shards", "3")]),
    ("erasure-repair", &[("policy.repair_after", "1 min")]),
    ("erasure-rot", &[("policy.checksums", "false")]),
    ("erasure-zones", &[("cluster.zones", "[\"A\", \"A\", \"B\", \"B\", \"C\", \"C\"]")]),
    ("github-2018", &[("policy.failover", "manual")]),
    ("gitlab-2017", &[("backups[1].log_archive", "100 ms")]),
    ("redis-jepsen", &[("protocol.acks", "1")]),
    ("kafka-last-replica", &[("protocol.min_in_sync", "2")]),
];

#[wasm_bindgen_test(unsupported = test)]
fn each_fails_an_expectation_without_its_premise() {
    assert_eq!(WITHOUT_PREMISE.len(), Scenario::all().len());
    for (slug, settings) in WITHOUT_PREMISE {
        let mut scenario = (**Scenario::by_slug(slug).expect("a built-in scenario")).clone();
        for (key, value) in settings {
            scenario = scenario.set(key, value).expect("the setting is good");
        }
        let results = run(&std::sync::Arc::new(scenario)).check_expectations();
        let failed = results.iter().filter(|result| result.fulfilment == Fulfilment::Failed);
        assert!(failed.count() > 0, "{slug} expects the same without {settings:?}");
    }
}

/// The final trace hash of each built-in scenario with its own seed, one per line.
const GOLDEN: &str = include_str!("../../../scenarios/golden.txt");

#[wasm_bindgen_test(unsupported = test)]
fn each_has_its_golden_trace_on_every_target() {
    let lines: Vec<String> =
        Scenario::all().iter().map(|scenario| format!("{} {}\n", scenario.slug, run(scenario).trace_hash())).collect();
    let found: String = lines.concat();
    #[cfg(not(target_arch = "wasm32"))]
    if std::env::var_os("REPLICARIUM_BLESS").is_some() {
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/golden.txt");
        std::fs::write(path, found).expect("the file can be written");
        return;
    }
    let changed: Vec<&str> = lines.iter().map(|line| line.trim_end()).filter(|line| !GOLDEN.contains(line)).collect();
    assert!(
        found == GOLDEN,
        "the traces of these changed: {changed:#?}\nif that is meant: \
         REPLICARIUM_BLESS=1 cargo xtask test native golden"
    );
}

#[wasm_bindgen_test(unsupported = test)]
fn a_link_carries_a_scenario_that_is_not_built_in() {
    let built_in = Scenario::by_slug("ring-repair").expect("a built-in scenario");
    let changed = built_in.set("policy.repair_after", "700 ms").expect("the setting is good");
    let session = run(&std::sync::Arc::new(changed));
    let link = session.to_link();
    // The engine's version and its length, in Base64.
    let engine = (replicarium_session::ENGINE_VERSION.len() + 1) * 4 / 3;
    assert!(run(built_in).to_link().len() < 60 + engine, "a built-in scenario travels by its name");
    let reopened = Session::from_link(&link).expect("the link opens");
    assert_eq!(reopened.trace_hash(), session.trace_hash());
    assert_eq!(reopened.scenario(), session.scenario());
    for cut in 0..link.len() {
        assert!(Session::from_link(&link[..cut]).is_err());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn oversized_scenarios_are_rejected_with_the_limit() {
    let many = |entry: &str, count: usize| entry.repeat(count);
    let cases = [
        (many("# a comment of some length\n", 10_000), "expected at most 262144 bytes of text"),
        (many("[[at]]\ntime = \"1 s\"\nheal_all = true\n", 1_001), "at: expected at most 1000 entries, not 1001"),
        (many("[[expect]]\nepoch = 1\n", 201), "expect: expected at most 200 entries, not 201"),
        (many("[[clients]]\n", 101), "clients: expected at most 100 entries, not 101"),
        (many("[[files]]\nname = \"a\"\ntext = \"\"\n", 201), "files: expected at most 200 files"),
        (
            "[cluster]\nservers = 1001\n".to_owned(),
            "cluster.servers: invalid value: integer `1001`, expected a whole number from 1 to 1000",
        ),
        ("until = \"61 min\"\n".to_owned(), "until: expected a time above 0 and at most an hour"),
        ("[[clients]]\nworkload = { rate = 10001 }\n".to_owned(), "workload.rate: expected at most 10000 operations"),
        ("[policy]\nscrub_every = \"10 us\"\n".to_owned(), "policy.scrub_every: expected a time from 1 ms to a day"),
    ];
    for (rest, expected) in cases {
        let found = error_message(&rest);
        assert!(found.contains(expected), "{found}");
    }
}

/// Small mutations of valid scenarios never panic. Each either opens or gives an error that names the file.
#[wasm_bindgen_test(unsupported = test)]
#[cfg_attr(not(target_arch = "wasm32"), ignore = "slow")]
fn no_text_panics() {
    use replicarium_engine::sim::{Purpose, Streams};
    let rounds = if cfg!(target_arch = "wasm32") { 4 } else { 60 };
    let pieces =
        ["\"", "[", "]", "=", "\n", "{", "}", ".", ",", "0", "-1", "99999999999999999999", "S", "\u{e9}", "\\u"];
    for (number, scenario) in (0..).zip(Scenario::all()) {
        let mut stream = Streams::new(number).stream(Purpose::WorkloadContent, (1, number));
        let mut pick = |count: usize| usize::try_from(stream.below(count as u64)).unwrap_or(0);
        for _ in 0..rounds {
            let mut text = scenario.source.to_string();
            for _ in 0..=pick(3) {
                let at = (0..=pick(text.len())).rev().find(|at| text.is_char_boundary(*at)).unwrap_or(0);
                let end =
                    (at..=text.len().min(at + pick(12))).rev().find(|end| text.is_char_boundary(*end)).unwrap_or(at);
                text.replace_range(at..end, pieces[pick(pieces.len())]);
            }
            match Scenario::parse("x.toml", &text) {
                Ok(scenario) => drop(Session::new(&std::sync::Arc::new(scenario), 1)),
                Err(error) => assert!(error.to_string().starts_with("x.toml, "), "{error}"),
            }
        }
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_example_in_the_documentation_meets_its_expectations() {
    let page = include_str!("../../../docs/testing/scenarios.md");
    let example =
        page.split("```toml\n").nth(1).and_then(|rest| rest.split("```").next()).expect("the page has an example");
    let scenario = Scenario::parse("docs/testing/scenarios.md", example).map_err(|error| error.to_string());
    let session = run(&std::sync::Arc::new(scenario.expect("the example is good")));
    for result in session.check_expectations() {
        assert_eq!(result.fulfilment, Fulfilment::Met, "{}", result.sentence);
    }
}

#[cfg(all(feature = "schema", not(target_arch = "wasm32")))]
mod schema {
    use replicarium_scenario::{Scenario, scenario_schema};
    use serde_json::Value;

    const PATH: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/scenarios/schema.json");

    #[test]
    fn the_schema_is_up_to_date() {
        if std::env::var_os("REPLICARIUM_BLESS").is_some() {
            std::fs::write(PATH, scenario_schema()).expect("the file can be written");
        }
        let committed = std::fs::read_to_string(PATH).expect("the schema is there");
        assert!(committed == scenario_schema(), "it is not; REPLICARIUM_BLESS=1 cargo xtask test native schema");
    }

    /// Asserts that every field has a description.
    fn assert_documented(name: &str, schema: &Value) {
        for (field, inner) in schema["properties"].as_object().into_iter().flatten() {
            assert!(inner["description"].is_string(), "{name}.{field} has no description");
        }
    }

    #[test]
    fn the_schema_documents_every_field_and_accepts_every_built_in_scenario() {
        let schema: Value = serde_json::from_str(&scenario_schema()).expect("the schema is JSON");
        assert_documented("the top", &schema);
        for (name, inner) in schema["$defs"].as_object().expect("there are definitions") {
            assert_documented(name, inner);
        }
        let mut schemas = boon::Schemas::new();
        let mut compiler = boon::Compiler::new();
        compiler.add_resource("schema.json", schema).expect("the schema has a good address");
        let index = compiler.compile("schema.json", &mut schemas).expect("the schema is one");
        for scenario in Scenario::all() {
            let value: Value = toml::from_str(&scenario.source).expect("the text is TOML");
            let error_message = schemas.validate(&value, index).err().map(|error| error.to_string());
            assert_eq!(error_message, None, "{}", scenario.slug);
        }
        let mut wrong: Value = toml::from_str(&Scenario::all()[0].source).expect("the text is TOML");
        wrong["cluster"]["zones"] = "A".into();
        assert!(schemas.validate(&wrong, index).is_err(), "the schema refuses what the parser refuses");
    }
}
