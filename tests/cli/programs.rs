//! What users of the npm command rely on, in both programs.

use serde_json::json;

use crate::{is_npm, replicarium, replicarium_reading};

const FALSE_STORY: &str = r#"
version = 2
until = "1 s"
files = [{ name = "notes.txt", text = "Draft" }]

[[step]]
time = "0.5 s"
text = "The file is lost."
expect = [{ count = "files lost after they were acknowledged", at_least = 1 }]
"#;

#[test]
fn a_story_with_a_false_step_fails() {
    let ended = replicarium_reading(&["run", "-", "--json"], FALSE_STORY);
    assert_eq!(ended.code, Some(1), "{}", ended.err);
    assert!(ended.json()["failures"][0].as_str().unwrap().starts_with("Step 1: "));
}

#[test]
fn a_sweep_has_the_released_fields_of_the_npm_command() {
    let scenario = "version = 2\nuntil = \"1 s\"\nexpect = [{ epoch = 99 }]";
    let arguments = ["sweep", "-", "--seeds", "1", "--seeds", "3", "--first-seed", "7", "--json"];
    let report = replicarium_reading(&arguments, scenario).json();
    assert_eq!(report["seeds"], 3);
    assert_eq!(report["firstSeed"], 7);
    assert_eq!(report["failed"][2], json!({ "seed": 9, "sentence": report["failures"][2]["reasons"][0] }));
    assert_eq!(report["linearizable"], json!({ "yes": 3, "no": 0, "unknown": 0 }));
}

#[test]
fn only_the_npm_command_has_serve_and_site() {
    let expected = if is_npm() { "has no option `--wrong`" } else { "need the npm package" };
    for command in ["serve", "site"] {
        let ended = replicarium(&[command, "--wrong", "1"]);
        assert!(ended.refusal().contains(expected), "{}", ended.err);
    }
}
