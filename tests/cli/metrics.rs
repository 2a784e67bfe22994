//! The figures and the order of the text reports, on runs that are easy to misreport.

use crate::replicarium_reading;

/// The output of a command on a scenario with the file `a`. Runs of spaces become one.
fn report(command: &[&str], scenario: &str) -> String {
    let files = if scenario.contains("files =") { "" } else { "files = [{ name = 'a', text = 'draft' }]" };
    let ended = replicarium_reading(&[command, &["-"]].concat(), &format!("version = 2\n{files}\n{scenario}"));
    assert!(matches!(ended.code, Some(0 | 1)), "{}", ended.err);
    let lines = ended.out.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" "));
    lines.collect::<Vec<_>>().join("\n")
}

fn run(scenario: &str) -> String {
    report(&["run"], scenario)
}

#[track_caller]
fn assert_in_order(report: &str, parts: &[&str]) {
    let mut rest = report;
    for part in parts {
        (_, rest) = rest.split_once(part).unwrap_or_else(|| panic!("{part:?} is missing or out of order:\n{report}"));
    }
}

fn failover_ms(scenario: &str) -> f64 {
    let report = run(scenario);
    let row = report.lines().find_map(|line| line.strip_prefix("Longest failover ")).expect(&report);
    row.trim_end_matches(" ms").parse().expect("it is a number")
}

#[test]
fn a_hanging_write_counts_against_availability() {
    let report = run("until = '20 s'
        system = { name = 'postgresql', standbys = 1, synchronous_standby_names = '*' }
        at = [
          { time = '1 s', write = { file = 'a', text = 'b' } },
          { time = '2 s', crash = 'pg2' },
          { time = '3 s', write = { file = 'a', text = 'c' } },
        ]
        expect = [{ availability_percent = 100 }]");
    let answer = "1 succeeded and 1 is still waiting.\n1 expectation failed.";
    let request = "3.000 s C1 write \"c\" to a 17.000 s still waiting";
    assert_in_order(&report, &[answer, request, "availability 50.00 %", "lag, max 1 update\n", "covers one run"]);
}

#[test]
fn a_failover_counts_from_the_loss_of_the_majority() {
    let time = failover_ms(
        "until = '6 s'
        protocol.name = 'raft'
        at = [{ time = '1 s', crash = ['S2', 'S3'] }, { time = '4 s', restart = 'S2' }]",
    );
    assert!((3_000.0..4_000.0).contains(&time), "{time}");
}

#[test]
fn a_harmless_cut_does_not_start_a_failover() {
    let time = failover_ms("until = '4 s'\nat = [{ time = '1 s', cut = ['S1', 'C1'] }, { time = '3 s', kill = 'S1' }]");
    assert!((100.0..400.0).contains(&time), "{time}");
}

#[test]
fn a_group_without_files_has_no_failovers() {
    let report = run("until = '2 s'
        files = [{ name = 'a', text = 'draft', adjustable = true }]
        at = [{ time = '1 s', kill = 'S1' }]");
    assert_in_order(&report, &["\nFailovers 1\n"]);
}

#[test]
fn a_rolled_back_update_is_no_lag() {
    let report = run("until = '4 s'
        protocol.acks = 'none'
        at = [
          { time = '1 s', partition = ['S1', 'C1'] },
          { time = '1 s', write = { file = 'a', text = 'b' } },
          { time = '2 s', heal_all = true },
        ]");
    assert_in_order(&report, &["lag, max 0 updates"]);
}

#[test]
fn a_replica_that_is_down_lags() {
    let report = run(
        "until = '3 s'\nat = [{ time = '1 s', crash = 'S3' }, { time = '2 s', write = { file = 'a', text = 'b' } }]",
    );
    assert_in_order(&report, &["lag, max 1 update\n"]);
}

#[test]
fn the_lag_says_that_it_ends_at_the_disk() {
    let report = run("until = '3 s'
        protocol = { acks = 'none', apply_time = '1 s' }
        at = [
          { time = '1 s', write = { file = 'a', text = 'b' } },
          { time = '1.8 s', read = { file = 'a', from = 'S2' } },
        ]");
    assert_in_order(&report, &["not linearizable", "\"draft\", stale: it misses v2", "Time to a replica's disk"]);
}

#[test]
fn a_read_after_a_restore_is_shown_with_its_value() {
    let report = run("until = '5 s'
        backups = [{ name = 'vault' }]
        at = [
          { time = '1 s', write = { file = 'a', text = 'final' } },
          { time = '2 s', delete = 'a' },
          { time = '3 s', restore = 'vault' },
          { time = '4 s', read = 'a' },
        ]");
    assert_in_order(&report, &["C1 write \"final\"", "(restore) write \"draft\"", "C1 read a", "\"draft\"\n"]);
    assert!(!report.contains("no read revealed"), "{report}");
}

#[test]
fn rows_that_do_not_apply_are_left_out() {
    let report = run("until = '1 s'\nprotocol.name = 'quorum'");
    for label in ["Failovers", "Linearizable", "Writes:", "Reads:", "lag", "–"] {
        assert!(!report.contains(label), "{label}:\n{report}");
    }
}

#[test]
fn a_failed_read_does_not_mean_that_writes_never_recover() {
    let scenario = "until = '5 s'
        protocol.name = 'raft'
        at = [
          { time = '1 s', crash = 'S3' },
          { time = '2 s', write = { file = 'a', text = 'b' } },
          { time = '3 s', crash = 'S2' },
          { time = '3.5 s', read = 'a' },
        ]";
    let text = report(&["compare", "--set", "cluster.servers=5"], scenario);
    assert_in_order(&text, &["A answers 0 of 1 read, and B answers 1 of 1.", "B − A", "First difference", "one seed"]);
    assert!(!text.contains("next ack"), "{text}");
    let json = report(&["compare", "--set", "cluster.servers=5", "--json"], scenario);
    assert!(json.contains("\"faultToOk\"") && !json.contains("\"never\""), "{json}");
}

#[test]
fn several_services_get_metrics_of_their_own() {
    let scenario = crate::scratch("calls-by-service.toml");
    let text = "version = 2\nuntil = '9 s'
        services = [{ name = 'web', servers = ['S1'] }, { name = 'api', servers = ['S2'] }]
        at = [{ time = '1 s', crash = 'S2' }, { time = '1 s', call = 'web' }, { time = '1 s', call = 'api' }]";
    std::fs::write(&scenario, text).unwrap();
    let scenario = scenario.to_str().unwrap();
    let services = &crate::replicarium(&["run", scenario, "--json"]).json()["serviceMetrics"];
    assert_eq!((&services[0]["name"], &services[0]["calls"]["ok"]), (&"web".into(), &1.into()));
    assert_eq!((&services[1]["name"], &services[1]["calls"]["refused"]), (&"api".into(), &1.into()));
    let out = crate::replicarium(&["run", scenario]).out;
    let rows = out.lines().skip_while(|line| *line != "Calls by service").filter(|line| line.contains('%'));
    let starts: Vec<String> = rows.map(|row| row.split_whitespace().take(5).collect::<Vec<_>>().join(" ")).collect();
    assert_eq!(starts, ["web 100.00 % 1 0", "api 0.00 % 0 1"], "{out}");
}
