//! The names of servers, zones and clients on the command line.

#[path = "../support/naming.rs"]
mod naming;

use serde_json::json;

use crate::{Ended, replicarium};

fn with_names(arguments: &[&str]) -> Ended {
    let settings: Vec<String> = naming::named(arguments[1]).overrides.iter().map(ToString::to_string).collect();
    let settings = settings.iter().flat_map(|setting| ["--set", setting]);
    replicarium(&arguments.iter().copied().chain(settings).collect::<Vec<_>>())
}

#[test]
fn the_text_reports_have_no_ids() {
    for arguments in [
        &["run", "ack-none"][..],
        &["run", "stale-reads"],
        &["run", "three-copies", "--do", "0.5 s: kill db-1", "--do", "1 s: power cut in Site no. 1"],
        &["why", "rot-unseen", "notes.txt"],
        &["audit", "three-copies"],
    ] {
        let ended = with_names(arguments);
        assert_eq!(ended.err, "", "{arguments:?}");
        naming::assert_no_ids(ended.out.lines().map(str::to_owned));
    }
}

#[test]
fn json_keeps_its_ids_and_lists_the_names() {
    let report = with_names(&["run", "three-copies", "--json"]).json();
    assert_eq!(report["ledger"]["rows"][0]["copies"][0]["server"], "S1");
    assert!(report["names"].as_array().unwrap().contains(&json!({ "id": "S1", "name": "db-1" })));
    assert!(replicarium(&["run", "three-copies", "--json"]).json().get("names").is_none());
}

#[test]
fn a_refusal_uses_the_name() {
    let ended = with_names(&["run", "three-copies", "--do", "1 s: restart S1"]);
    assert!(ended.refusal().contains(": db-1 "), "{}", ended.err);
}
