//! `replicarium database`.

use super::{replicarium, replicarium_reading, scratch, unused_scratch};

const FILE: &str =
    "synchronous_commit = on\r\nprimary_conninfo = 'password=hunter2'\r\nsynchronous_commit = 'off' # fast\r\n";

#[test]
#[ignore = "slow"]
fn a_file_gets_an_answer_whose_runs_can_be_replayed_without_its_passwords() {
    let folder = unused_scratch("database-runs");
    let arguments = ["database", "-", "--set", "standbys=0", "--json", "--save", folder.to_str().unwrap()];
    let ended = replicarium_reading(&arguments, FILE);
    assert_eq!(ended.code, Some(1), "{}", ended.err);
    assert!(!ended.out.contains("hunter2") && !ended.err.contains("hunter2"));
    let crash = &ended.json()["rows"][0];
    assert_eq!(crash["loss"]["text"], "The latest commits");
    assert_eq!(crash["remedy"]["lines"], serde_json::json!(["synchronous_commit = on"]));
    let saved = folder.join("process-crash.toml");
    let replayed = replicarium(&["run", saved.to_str().unwrap()]);
    assert!(replayed.out.contains("lost after it was acknowledged"), "{}{}", replayed.out, replayed.err);
    let again = replicarium(&["database", saved.to_str().unwrap(), "--json", "--no-remedy"]).json();
    assert_eq!(again["sentence"], ended.json()["sentence"]);
}

#[test]
#[ignore = "slow"]
fn a_remedy_is_printed_as_a_setting_that_every_command_takes() {
    let path = scratch("remedy.toml");
    std::fs::write(&path, "version = 2\nsystem = { name = 'postgresql', standbys = 0, synchronous_commit = 'off' }\n")
        .unwrap();
    let path = path.to_str().unwrap();
    let setting = "system.synchronous_commit=on";
    assert!(replicarium(&["database", path]).out.contains(&format!("--set {setting}\n")));
    let fixed = replicarium(&["database", path, "--no-remedy", "--fail-on", "process-crash", "--set", setting]);
    assert_eq!([fixed.code, replicarium(&["run", path, "--set", setting]).code], [Some(0); 2], "{}", fixed.err);
}

#[test]
fn only_the_chosen_failures_decide_the_exit_code() {
    let code = |failure| replicarium(&["database", "--system", "kafka", "--no-remedy", "--fail-on", failure]).code;
    assert_eq!(["process-crash", "power-cut", "partition"].map(code), [Some(0), Some(1), Some(2)]);
}

#[test]
fn a_check_never_passes_on_input_that_was_not_read() {
    let check = |text, more: &[&str]| {
        replicarium_reading(
            &[&["database", "-", "--system", "postgresql", "--no-remedy", "--fail-on", "power-cut"], more].concat(),
            text,
        )
    };
    let plain = check("shared_buffers = 1GB\n", &[]);
    assert!(
        plain.code == Some(0) && plain.out.contains("This assumes PostgreSQL 18, one server and no backups."),
        "{}",
        plain.out
    );
    for text in ["", "include_dir 'conf.d'\n", "fsinc = off\n", "colour = red\n"] {
        let ended = check(text, &[]);
        assert!(ended.code == Some(2) && ended.err.contains("while input is unread"), "{text}: {}", ended.err);
    }
    assert_eq!(check("standbys = 1\nfsync = on\n", &["--set", "standbys=1"]).code, Some(0));
}

#[test]
#[ignore = "slow"]
fn thresholds_accept_a_bounded_loss_and_refuse_a_long_outage() {
    let code = |failure, more: &[&str]| {
        let arguments =
            ["database", "--system", "patroni", "--set", "backups=nightly", "--no-remedy", "--fail-on", failure];
        replicarium(&[&arguments, more].concat()).code.unwrap()
    };
    assert_eq!([code("deletion", &["--max-loss", "24h"]), code("deletion", &["--max-loss", "23h"])], [0, 1]);
    assert_eq!(code("last-copy-destroyed", &["--max-loss", "1h"]), 1);
    let outage = |limit| code("primary-destroyed", &["--set", "synchronous_mode=on", "--max-outage", limit]);
    assert_eq!([outage("1min"), outage("20s")], [0, 1]);
}

#[test]
fn a_failed_check_names_the_limit_that_each_failure_exceeds() {
    let failures = "process-crash,primary-destroyed";
    let check = ["database", "--system", "postgresql", "--no-remedy", "--fail-on", failures, "--max-outage", "1min"];
    let ended = replicarium(&check);
    let note = "fails on process-crash (outage over the limit), primary-destroyed (loss and outage over the limit)";
    assert!(ended.code == Some(1) && ended.err.contains(note), "{}", ended.err);
}

#[test]
fn wrong_input_is_refused_with_its_place() {
    assert!(replicarium(&["database"]).refusal().contains("--system postgresql"));
    assert!(
        replicarium_reading(&["database", "-"], "fsync = on\nsynchronous_commit = maybe\n")
            .refusal()
            .contains("line 2")
    );
    assert!(replicarium(&["database", "--system", "kafka", "--set", "ack=1"]).refusal().contains("`acks`"));
}

#[test]
fn an_estimate_ends_with_the_command_that_would_confirm_it() {
    let command = replicarium(&["database", "--system", "postgresql", "--print-command"]).out;
    let estimate = replicarium_reading(&["database", "-", "--no-remedy", "--set", "backups=nightly"], FILE).out;
    assert!(estimate.ends_with(&format!("{} | replicarium database -\n", command.trim_end())), "{estimate}");
    for marked in ["synchronous_commit = off  (read)", "backups = nightly  (given)", "standbys = 1  (assumed)"] {
        assert!(estimate.contains(marked), "{estimate}");
    }
}

#[test]
#[ignore = "slow"]
fn released_checks_of_helm_values_and_compose_files_keep_their_exit_codes() {
    let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/fixtures/released/eab82651/configurations");
    let text = std::fs::read_to_string(format!("{folder}/checks.json")).unwrap();
    let checks: Vec<serde_json::Value> = serde_json::from_str(&text).unwrap();
    for check in checks {
        let files = check["files"].as_array().unwrap();
        let paths: Vec<String> = files.iter().map(|file| format!("{folder}/{}", file.as_str().unwrap())).collect();
        let mut arguments = vec!["database", "--fail-on", check["fail_on"].as_str().unwrap()];
        arguments.extend(paths.iter().map(String::as_str));
        let ended = replicarium(&arguments);
        assert_eq!(ended.code.map(i64::from), check["code"].as_i64(), "{check}\n{}{}", ended.out, ended.err);
    }
}

#[test]
fn a_loss_that_grows_with_the_lag_passes_only_if_the_status_shows_the_lag() {
    let check = |failure, position: &str| {
        let status = format!(
            "name|bytes|pg_sleep\nwal position|900|\n(1 row)\nname|setting|source\nserver_version|18.6|\nfsync|on|\n\
             full_page_writes|on|\nsynchronous_commit|off|\nsynchronous_standby_names||\nin recovery|false|\n\
             standby|streaming async 0 192.0.2.2{position}|a\n(7 rows)\n"
        );
        replicarium_reading(&["database", "-", "--no-remedy", "--max-loss", "1s", "--fail-on", failure], &status)
    };
    assert_eq!(check("primary-destroyed", " 900 0").code, Some(0));
    let unknown = check("primary-destroyed", "");
    assert!(unknown.code == Some(2) && unknown.err.contains("grows with the replication lag"), "{}", unknown.err);
    assert_eq!(check("process-crash", "").code, Some(0));
}

/// The exit code of a check of one failure, and that failure's row.
fn checked_row(file: &str, failure: &str, more: &[&str]) -> (Option<i32>, serde_json::Value) {
    let arguments = ["database", "-", "--no-remedy", "--json", "--fail-on", failure];
    let ended = replicarium_reading(&[&arguments, more].concat(), file);
    let report = ended.json();
    let row = report["rows"].as_array().unwrap().iter().find(|row| row["failure"] == failure);
    (ended.code, row.unwrap().clone())
}

#[test]
fn what_was_not_established_is_unknown_in_the_text_the_json_and_the_exit_code() {
    let replicated = "[mysqld]\nlog_bin = log\nrelay_log = relay\nsync_binlog = 1\n";
    let long_timeout =
        format!("{replicated}rpl_semi_sync_source_enabled = ON\nrpl_semi_sync_source_timeout = 3600000\n");
    for (file, failure, text) in [
        (replicated, "primary-destroyed", "The latest commits, or more"),
        ("[mysqld]\nsync_binlog = 1\n!includedir conf.d\n", "power-cut", "Not known"),
        ("[mysqld]\nlog_bin = log\n", "power-cut", "Not known"),
        (&long_timeout, "last-copy-destroyed", "Not known"),
    ] {
        let (code, row) = checked_row(file, failure, &["--max-loss", "1s"]);
        let unknown = serde_json::json!({ "kind": "unknown", "durationMs": null, "text": text });
        assert_eq!((code, &row["loss"]), (Some(2), &unknown), "{file}");
    }
    assert_eq!(checked_row(replicated, "primary-destroyed", &[]).0, Some(1), "some loss is established");
}

#[test]
fn the_heading_has_the_version_of_the_image() {
    let report = replicarium_reading(&["database", "-", "--no-remedy"], "services:\n  db: {image: 'postgres:17'}").out;
    assert!(report.starts_with("PostgreSQL 17: ") && report.contains("the defaults of PostgreSQL 18"), "{report}");
}

#[test]
fn a_form_that_is_not_read_points_to_the_status_command() {
    let ended = replicarium_reading(&["database", "-"], "dbpath=/data\nreplSet=rs0\n");
    assert!(ended.refusal().contains("--print-command"));
}

#[test]
fn a_sentinel_on_the_masters_machine_blocks_only_the_check_of_the_failover() {
    let file = "sentinel monitor m 192.0.2.1 6379 1\nsentinel announce-ip 192.0.2.1\n\
                sentinel known-sentinel m 192.0.2.2 26379 id2\n";
    let loss = ["database", "-", "--no-remedy", "--fail-on", "primary-destroyed", "--set=wait=1", "--set=replicas=2"];
    assert_eq!(replicarium_reading(&loss, file).code, Some(0));
    let outage = replicarium_reading(&[&loss[..], &["--max-outage", "1min"]].concat(), file);
    assert!(outage.code == Some(2) && outage.err.contains("leaves 1 of 2 Sentinels"), "{}", outage.err);
}

#[test]
fn hanging_commits_are_the_headline_and_missing_standbys_are_not_called_observed() {
    let status = "name|setting|source\nserver_version|18.6|\nfsync|on|\nfull_page_writes|on|\nsynchronous_commit|on|\n\
                  synchronous_standby_names|a|\nin recovery|false|\n(6 rows)\n";
    let report = replicarium_reading(&["database", "-", "--no-remedy"], status).out;
    assert!(report.starts_with("PostgreSQL 18.6: Commits hang now"), "{report}");
    assert!(report.contains("Connected standbys: 0.") && report.contains("standbys = 1  (assumed)"), "{report}");
}

#[test]
fn an_ignored_setting_is_not_listed_with_its_default_as_read() {
    let report =
        replicarium_reading(&["database", "-", "--no-remedy"], "ttl: 30\nloop_wait: 10\nmaximum_lag_on_failover: 5\n")
            .out;
    assert!(report.contains("ttl: 30  (read)") && !report.contains("1048576  (read)"), "{report}");
}

#[test]
fn another_commands_status_points_to_the_right_one() {
    let ended = replicarium_reading(&["database", "-"], "# Replication\nrole:master\nconnected_slaves:1\n");
    assert!(ended.refusal().contains("state of replication") && ended.err.contains("--print-command"), "{}", ended.err);
}

#[test]
fn one_instance_that_requires_a_synchronous_standby_is_refused() {
    for section in ["{method: first, number: 1}", "{method: any, number: 1, failoverQuorum: true}"] {
        let head = "apiVersion: postgresql.cnpg.io/v1\nkind: Cluster\nmetadata: {name: shop}\nspec:\n  instances: 1";
        let cluster = format!("{head}\n  postgresql:\n    synchronous: {section}\n");
        let ended = crate::replicarium_reading(&["database", "-", "--no-remedy"], &cluster);
        assert!(ended.refusal().contains("waits for 1 server out of 0"), "{}", ended.err);
    }
}
