//! `replicarium database`.

use super::{replicarium, replicarium_reading, scratch};

const FILE: &str =
    "synchronous_commit = on\r\nprimary_conninfo = 'password=hunter2'\r\nsynchronous_commit = 'off' # fast\r\n";

#[test]
fn a_file_gets_an_answer_whose_runs_can_be_replayed_without_its_passwords() {
    let folder = scratch("database-runs");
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
fn wrong_input_is_refused_with_its_place() {
    assert!(replicarium(&["database"]).refusal().contains("--system postgresql"));
    assert!(
        replicarium_reading(&["database", "-"], "fsync = on\nsynchronous_commit = maybe\n")
            .refusal()
            .contains("line 2")
    );
    assert!(replicarium(&["database", "--system", "kafka", "--set", "ack=1"]).refusal().contains("`acks`"));
}
