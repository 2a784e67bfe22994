//! Inputs on which a guess would reassure.

use crate::files::read_files;
use crate::system::System;

#[test]
fn each_case_is_read_rightly_or_not_at_all() {
    check(include_str!("cases.txt"));
}

#[test]
fn helm_values_have_the_charts_defaults() {
    check(include_str!("helm.txt"));
}

#[test]
fn compose_files_are_merged_as_compose_merges_them() {
    check(include_str!("compose.txt"));
}

#[test]
fn a_status_is_read_for_the_replication_that_is_happening() {
    check(include_str!("status.txt"));
}

fn check(cases: &str) {
    for case in cases.split("\n=== ").skip(1) {
        let mut parts = case.split("\n>>> ");
        let claims: Vec<&str> = parts.next().unwrap().split("; ").collect();
        let files: Vec<(&str, &str)> = parts.map(|file| file.split_once('\n').unwrap()).collect();
        let with = |kind: &'static str| claims.iter().filter_map(move |claim| claim.strip_prefix(kind));
        let result = read_files(&files, with("system: ").next().and_then(System::from_name));
        if let Some(words) = with("refused: ").next() {
            assert!(result.as_ref().is_err_and(|error| error.message.contains(words)), "{case}\n{result:?}");
            continue;
        }
        let reading = result.unwrap_or_else(|error| panic!("{case}\n{error}"));
        let is_unread = |words| reading.gaps.iter().any(|gap| gap.note.contains(words));
        assert!(with("unread: ").next().map_or(reading.gaps.is_empty(), is_unread), "{case}\n{:?}", reading.gaps);
        for words in with("note: ") {
            assert!(reading.notes.iter().any(|note| note.contains(words)), "{case}\n{:?}", reading.notes);
        }
        for words in with("limit: ") {
            assert!(reading.limits().iter().any(|limit| limit.contains(words)), "{case}\n{:?}", reading.limits());
        }
        for (name, value) in
            claims.iter().filter(|claim| !claim.contains(": ")).map(|claim| claim.split_once('=').unwrap())
        {
            assert_eq!(reading.configuration.text(name), value, "{case}");
        }
        for (change, words) in with("step: ").map(|claim| claim.split_once(" needs ").unwrap()) {
            let mut changed = reading.configuration.clone();
            let (name, value) = change.split_once('=').unwrap();
            changed.set(name, value).unwrap();
            let steps = changed.steps(&[name], reading.manager).join(" ");
            assert!(steps.contains(words), "{case}\n{steps}");
        }
    }
}
