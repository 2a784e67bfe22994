//! Earlier revisions of the built-in exercises, and exercises of version 1, keep their marks and their exit codes.

use replicarium::exercise::{Exercise, Submission};

use crate::class::file;
use crate::replicarium;

#[test]
fn a_submission_to_an_earlier_revision_keeps_its_points() {
    for line in include_str!("earlier_marks.tsv").lines().skip(1) {
        let [id, revision, seed, answers, points] = line.split('\t').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let head = format!("submission = 1\nexercise = '{id}'\nrevision = {revision}\nengine = '0.1.0'");
        let text = format!("{head}\nseed = {seed}\nanswers = {{ {answers} }}\n");
        let path = file(&format!("earlier-marks/{id}.toml"), text.as_bytes());
        let rows = replicarium(&["grade", id, &path, "--format", "json"]).json();
        assert_eq!(rows[0]["grade"]["score"].to_string(), points, "{rows}");
    }
}

#[test]
fn the_lint_warns_of_a_goal_that_is_too_easy_and_still_passes() {
    let lenient = include_str!("../../exercises/revisions/4/repair.toml");
    let solved_by_all =
        lenient.replace("repair_after = 10 s", "repair_after = 3 s") + "[[task.action]]\nid = 'wait'\nlabel = 'Wait'\n";
    for (text, warning) in
        [(lenient, "solves the task, but has feedback for a miss"), (&solved_by_all, "every design solves the task")]
    {
        let ended = replicarium(&["lint", &file("lint-warning/lenient.toml", text.as_bytes())]);
        assert!(ended.code == Some(0) && ended.out.contains(warning), "{}", ended.out);
    }
}

const VERSION_1: &str = r#"version = 1
kind = "build"
title = "Keep every write"
summary = "One line."
goal = "One sentence."
minutes = 5
text = "Text."
scenario = { name = "ack-none" }
allow = { settings = ["protocol.acks"], because = "Only the acks." }

[[criterion]]
id = "kept"
title = "No acknowledged write is lost"
"#;

#[test]
fn lint_and_grade_note_a_criterion_that_version_1_weakens_and_no_other() {
    let expect = "expect = [{ count = 'files lost after they were acknowledged', at_most = 0 }]";
    let search = |options: &str| format!("{expect}\nsearch = {{ faults = 1, schedules = 10, {options} }}");
    let tolerates = |options: &str| format!("tolerates = {{ any = 1, of = 'servers', keeps = ['data']{options} }}");
    for (check, is_weaker) in [
        (search("kinds = ['stall']"), true),
        (search("kinds = ['crash'], goals = ['invariant']"), true),
        (search("kinds = ['stall'], goals = ['invariant']"), false),
        ("audit = { keeps = ['data'], time = '200 ms' }".to_owned(), true),
        (tolerates(", after_write = 'with lag'"), true),
        (tolerates(""), false),
        (expect.to_owned(), false),
    ] {
        for version in [1, 2] {
            let text = format!("{VERSION_1}{check}\n").replacen("version = 1", &format!("version = {version}"), 1);
            let exercise = Exercise::parse("kept.toml", &text).expect("it is valid");
            let answer = Submission::new(&exercise).text().expect("it has no commands");
            let path = file("version-1/kept.toml", text.as_bytes());
            let answer = file("version-1/answer.toml", answer.as_bytes());
            for arguments in [&["lint", &path, "--json"][..], &["grade", &path, &answer, "--format", "json"]] {
                let ended = replicarium(arguments);
                let is_note = |line: &&str| line.starts_with("note: ") && line.contains("set version = 2");
                let note = ended.err.lines().find(is_note);
                assert_eq!(note.is_some(), is_weaker && version == 1, "{check}: {}", ended.err);
                assert!(note.is_none_or(|note| note.contains("\"kept\"")), "{note:?}");
                assert!(!ended.json().to_string().contains("version = 2"), "{}", ended.out);
            }
        }
    }
}

#[test]
fn the_note_about_version_1_fails_nothing() {
    let source = include_str!("../fixtures/released/formats/exercise-2.toml").replacen("version = 2", "version = 1", 1);
    let exercise = Exercise::parse("old.toml", &source).expect("it is valid");
    let solution = Submission::of(&exercise, exercise.solutions.first()).text().expect("it can be written");
    let path = file("version-1-passes/old.toml", source.as_bytes());
    let ended = replicarium(&["grade", &path, &file("version-1-passes/answer.toml", solution.as_bytes())]);
    assert!(ended.code == Some(0) && ended.err.contains("set version = 2"), "{}{}", ended.out, ended.err);
}
