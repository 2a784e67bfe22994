//! Errors in overrides and in numbers.

use replicarium_scenario::{Override, Scenario};
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

use super::{HEAD, error_message};

/// The error must blame the override, not the file's own value for the same key.
#[wasm_bindgen_test(unsupported = test)]
fn an_error_in_an_override_names_the_override() {
    let cases = [
        ("three-copies", "until", "\"90 min\"", "set until = \"90 min\", until: expected a time above 0"),
        ("stormy-weather", "title", "\"\"", "set title = \"\", title: expected a text of 1 to 80 characters"),
        (
            "ring-repair",
            "cluster.zones",
            "[]",
            "set cluster.zones = [], cluster.zones: expected a zone for at least one server",
        ),
        ("slow-disk", "at[1].kill", "S1", "set at[1].kill = S1, at[1]: expected only one command"),
        ("three-copies", "files[1].size", "5", "set files[1].size = 5, files[1]: expected either text or size"),
    ];
    for (slug, key, value, expected) in cases {
        let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
        let found = scenario.set(key, value).expect_err("the setting is wrong").to_string();
        assert!(found.starts_with(&format!("{slug}.toml, {expected}")), "{found}");
    }
    // An error in the file itself still has its line.
    let text = format!("{HEAD}[policy]\nwindow = 0\n");
    let set = Override { key: "protocol.acks".to_owned(), value: "none".to_owned() };
    let found = Scenario::parse_with("x.toml", &text, &[set]).expect_err("the window is wrong").to_string();
    assert!(found.starts_with("x.toml, line 7, protocol.window: "), "{found}");
}

#[wasm_bindgen_test(unsupported = test)]
fn an_invalid_number_is_reported_with_its_range_and_no_rust_type() {
    let cases = [
        ("protocol.window", "1000000000000", "a whole number from 1 to 1000000"),
        ("protocol.window", "99999999999999999999999", "a whole number from 1 to 1000000"),
        ("protocol.window", "18446744073709551615", "a whole number from 1 to 1000000"),
        ("protocol.window", "many", "a whole number from 1 to 1000000"),
        ("protocol.log_limit", "-1", "a whole number from 1 to 1000000"),
        ("cluster.servers", "100000", "a whole number from 1 to 1000"),
        ("cluster.coordinators", "8", "a whole number from 0 to 7"),
        ("cluster.ring.shards", "0", "a whole number from 1 to 1024"),
        ("clients[1].attempts", "256", "a whole number from 1 to 255"),
        ("clients[1].workload.read_percent", "101", "a whole number from 0 to 100"),
        ("clients[1].workload.files", "10001", "a whole number from 1 to 10000"),
        ("seed", "-1", "a whole number from 0 to 18446744073709551615"),
        ("version", "\"1\"", "a whole number from 1 to 2"),
        ("version", "3", "a whole number from 1 to 2"),
        ("at[1].clock", "{ server = \"S1\", drift_ppm = 1000000000000 }", "a whole number from -100000 to 100000"),
        ("at[1].disk", "{ server = \"S1\", slow_factor = 1.5 }", "a whole number from 1 to 1000"),
        ("at[1].link", "{ from = \"S1\", to = \"S2\", slow_factor = 1001 }", "a whole number from 1 to 1000"),
        ("at[1].rot", "{ server = \"S1\", file = \"notes.txt\", bit = -1 }", "a whole number from 0 to 4294967295"),
        ("expect[1].at_most", "-1", "a whole number from 0 to 1000000000000"),
        ("expect[1].percentile", "101", "a whole number from 0 to 100"),
    ];
    let types = ["u8", "u16", "u32", "u64", "i32", "i64", "usize", "overflow", "struct"];
    for (key, value, expected) in cases {
        let scenario = Scenario::by_slug("three-copies").expect("a built-in scenario");
        let found = scenario.set(key, value).expect_err("the number is wrong").to_string();
        assert!(found.ends_with(&format!("expected {expected}")), "{found}");
        assert!(!types.iter().any(|name| found.contains(name)), "{found}");
    }
}

/// Each segment of a key takes a stack frame, so too many would overflow the stack.
#[wasm_bindgen_test(unsupported = test)]
fn a_key_with_too_many_segments_is_rejected_in_a_link_too() {
    let scenario = Scenario::by_slug("three-copies").expect("a built-in scenario");
    for key in ["a.".repeat(20_000) + "a", format!("a{}", "[1]".repeat(20_000)), "a.".repeat(16) + "a"] {
        let error = scenario.set(&key, "1").expect_err("the key is too long").to_string();
        assert!(error.contains("expected a key of at most 16 segments"), "{error}");
        assert!(error.len() < 400, "an error doesn't repeat the whole key: {error}");
        let value = format!("{{ {key} = 1 }}");
        assert!(scenario.set("policy", &value).is_err());
        assert!(Scenario::parse("x.toml", &format!("{HEAD}{key} = 1\n")).is_err());
        let mut forged = (**scenario).clone();
        forged.overrides.push(Override { key, value: "1".to_owned() });
        let link = Session::new(&std::sync::Arc::new(forged), 1).to_link();
        let error = Session::from_link(&link).expect_err("the key is too long").to_string();
        assert!(error.contains("expected a key of at most 16 segments"), "{error}");
    }
}

/// With such a policy, every write would wait forever.
#[wasm_bindgen_test(unsupported = test)]
fn more_acks_than_there_can_be_replicas_are_refused() {
    let ring = "[[files]]\nname = \"a\"\ntext = \"\"\ncopies = 2\n";
    let write = "[[at]]\ntime = \"1 s\"\nwrite = { file = \"b\", text = \"\", copies = 2 }\n";
    let load = "[[clients]]\ncopies = 2\nworkload = {}\n";
    let wrong = [
        (
            "[policy]\nacks = 3\n".to_owned(),
            "line 7, protocol.acks: expected at most 2, not 3, because a cluster of 3 servers has no",
        ),
        (
            "[cluster]\nservers = 1\n[policy]\nacks = 1\n".to_owned(),
            "line 9, protocol.acks: expected at most 0, not 1, because a",
        ),
        (
            format!("[policy]\nacks = 2\n{ring}"),
            "line 11, files[1].copies: expected at least 3 copies, including the primary's",
        ),
        (format!("[policy]\nacks = 2\n{write}"), "line 10, at[1].write.copies: expected at least 3 copies"),
        (format!("[policy]\nacks = 2\n{load}"), "line 9, clients[1].copies: expected at least 3 copies"),
    ];
    for (rest, expected) in wrong {
        let found = error_message(&rest);
        assert!(found.contains(expected), "{found}");
    }
    let good = [
        "[policy]\nacks = 2\n".to_owned(),
        "[policy]\nacks = 3\n[[at]]\ntime = \"1 s\"\nadd_server = {}\n".to_owned(),
        "[policy]\nacks = 3\nwhen_short = { time_out = \"1 s\" }\n".to_owned(),
        "[policy]\nacks = 3\nwhen_short = { go_async = \"1 s\" }\n".to_owned(),
        format!("[policy]\nacks = 1\n{ring}{write}{load}"),
    ];
    for rest in good {
        assert_eq!(Scenario::parse("x.toml", &format!("{HEAD}{rest}")).err(), None, "{rest}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_server_without_a_zone_joins_the_smallest_zone() {
    let cases = [
        ("[\"D\", \"D\"]", 3),
        ("[\"D\", \"F\", \"E\", \"D\"]", 4),
        ("[\"A\", \"B\", \"C\"]", 0),
        ("[\"A\", \"A\", \"F\"]", 5),
    ];
    for (zones, expected) in cases {
        let rest = format!("[cluster]\nzones = {zones}\n[[at]]\ntime = \"100 ms\"\nadd_server = {{}}\n");
        let scenario = Scenario::parse("x.toml", &format!("{HEAD}{rest}")).expect("the scenario is good");
        let mut session = Session::new(&std::sync::Arc::new(scenario), 1);
        session.advance(session.start() + replicarium_engine::sim::Span::from_millis(200));
        let added = session.view().servers.last().map(|server| server.zone);
        assert_eq!(added, Some(replicarium_engine::sim::ZoneId(expected)), "{zones}");
    }
    let nobody = "[cluster]\nzones = [\"D\"]\n[[at]]\ntime = \"1 s\"\nadd_server = {}\n[[at]]\ntime = \"2 s\"\nzone_outage = \"A\"\n";
    assert!(error_message(nobody).contains("at[2].zone_outage: Zone A has no servers"), "{}", error_message(nobody));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_threshold_is_above_zero_and_has_at_most_one_decimal() {
    let scenario = Scenario::by_slug("three-copies").expect("a built-in scenario");
    for (threshold, is_possible) in [("8", true), ("8.5", true), ("0.1", true), ("8.05", false), ("0", false)] {
        let detector = format!("{{ phi = {{ threshold = {threshold} }} }}");
        assert_eq!(scenario.set("policy.detector", &detector).is_ok(), is_possible, "{threshold}");
    }
}
