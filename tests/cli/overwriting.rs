//! No command replaces one of its inputs, however the path is spelled.

use std::fs;

use crate::class::{PASS, PDF, folder};
use crate::course::course;
use crate::replicarium;

fn assert_kept(folder: &str, name: &str, arguments: &[&str]) {
    let last = folder.rsplit(['/', '\\']).next().expect("the folder has a name");
    let indirect = format!("{folder}/../{last}/{name}");
    let before = fs::read(&indirect).expect("the input exists");
    let ended = replicarium(&[arguments, &[&indirect]].concat());
    assert_eq!(ended.code, Some(2), "{arguments:?} {name}");
    assert!(ended.err.contains("would overwrite the input"), "{}", ended.err);
    assert_eq!(fs::read(&indirect).expect("the input still exists"), before);
}

#[test]
fn no_output_replaces_the_scenario() {
    let folder = folder("own-scenario", &[("mine.toml", include_bytes!("../../scenarios/ack-none.toml"))]);
    let scenario = format!("{folder}/mine.toml");
    for flag in ["--trace", "--csv", "--history"] {
        assert_kept(&folder, "mine.toml", &["run", &scenario, flag]);
    }
    assert_kept(&folder, "mine.toml", &["search", &scenario, "--save"]);
}

#[test]
fn grades_replace_earlier_grades_but_no_input() {
    let course = course("own-inputs");
    let class = folder("own-class", &[("11/a.toml", PASS), ("11/notes.pdf", PDF), ("roster.csv", b"student_id\n11\n")]);
    let roster = format!("{class}/roster.csv");
    let grade = ["grade", &course, &class, "--roster", &roster, "--format", "csv", "--to"];
    for name in ["11/a.toml", "11/notes.pdf", "roster.csv"] {
        assert_kept(&class, name, &grade);
    }
    for name in ["course.toml", "the-flood.toml"] {
        assert_kept(&course, name, &grade);
    }
    let report = format!("{class}/grades.csv");
    for _ in 0..2 {
        let ended = replicarium(&[&grade[..], &[&report]].concat());
        assert_eq!(ended.code, Some(1), "{}", ended.err);
    }
}
