//! `grade` gives the same design the same score, and checks a submission's variant and revision.

use replicarium_course::{Attempt, Exercise, Submission, assigned_seed, text_of};
use serde_json::Value;

use crate::class::{file, folder};
use crate::replicarium;

fn submission(exercise: &str, seed: u64, rest: &str) -> String {
    format!("submission = 1\nexercise = \"{exercise}\"\nrevision = 1\nengine = \"0.1.0\"\nseed = {seed}\n{rest}")
}

/// A correct submission for a seed's variant of an exercise, with `fields` prepended.
fn solved(text: &str, id: &str, seed: u64, fields: &str) -> String {
    let exercise = Exercise::parse(&format!("{id}.toml"), text).and_then(|one| one.drawn(seed)).expect("it reads");
    let run = Attempt::run(&exercise.scenario, seed, &[]);
    let mut submission = Submission::new(&exercise);
    for question in exercise.asked() {
        let right = question.right(&exercise, &run).expect("it can be judged");
        submission.answers.insert(question.id.clone(), question.solution(&right).expect("one is right"));
    }
    format!("{fields}{}", submission.text().expect("it has a text"))
}

fn rows(arguments: &[&str]) -> Vec<Value> {
    let ended = replicarium(&[&["grade"], arguments, &["--format", "json"]].concat());
    ended.json().as_array().expect("a list of rows").clone()
}

fn missed(row: &Value) -> Vec<&str> {
    let criteria = row["grade"]["criteria"].as_array().expect("it is graded");
    criteria.iter().filter(|one| one["passed"] == false).filter_map(|one| one["id"].as_str()).collect()
}

#[test]
fn the_same_design_gets_the_same_grade_under_every_seed() {
    let design = "set = ['cluster.zones = [\"A\", \"A\", \"B\", \"B\", \"C\"]', 'protocol.acks = all']\n";
    let files = [1, 2, 3]
        .map(|seed| file(&format!("same-design/{seed}.toml"), submission("survive-any-zone", seed, design).as_bytes()));
    let rows = rows(&["survive-any-zone", &files[0], &files[1], &files[2]]);
    assert_eq!(missed(&rows[0]), ["fast"]);
    assert!(rows.iter().all(|row| row["grade"]["criteria"] == rows[0]["grade"]["criteria"]), "{rows:?}");
}

#[test]
fn no_fallback_to_asynchronous_replication_passes_the_storm_with_or_without_a_secret() {
    let secret = file("storm/secret.txt", b"seeds = [71, 2026, 9]");
    for after in ["100 ms", "500 ms", "20 s"] {
        let design = format!("set = ['protocol.acks = 1', 'protocol.when_short = {{ go_async = \"{after}\" }}']\n");
        let path = file("storm/design.toml", submission("through-the-storm", 1, &design).as_bytes());
        assert!(missed(&rows(&["through-the-storm", &path, "--secret", &secret])[0]).contains(&"kept"), "{after}");
    }
}

/// A design passes the two public storms of this exercise, although some other storms lose its writes.
const LUCKY: &str = r#"version = 1
kind = "build"
title = "Two storms"
summary = "One line."
goal = "One sentence."
minutes = 5
text = "Text."

[scenario]
text = """
version = 2
until = "6 s"
[protocol]
acks = "none"
[[clients]]
workload = { rate = 10, read_percent = 0, files = 3, until = "5 s" }
[chaos]
from = "0.5 s"
until = "4 s"
partition = { per_minute = 20, lasts = "800 ms" }
"""

[allow]
settings = ["protocol"]
because = "Only the rules."

[[criterion]]
id = "kept"
title = "No acknowledged write is lost"
seeds = { from = FROM, to = FROM }
expect = [{ count = "files lost after they were acknowledged", at_most = 0 }]

[[solution]]
set = ["protocol.acks = 1"]
"#;

/// `LUCKY` with a public seed under which doing nothing passes, and a seed under which it doesn't.
fn lucky() -> (String, u64) {
    let with = |seed: u64| LUCKY.replace("FROM", &seed.to_string());
    let passes = |seed: &u64| {
        let exercise = Exercise::parse("lucky.toml", &with(*seed)).expect("it reads");
        exercise.check_try(&Submission::new(&exercise)).expect("it is graded").passed
    };
    let mut seeds = 987_001..987_200;
    (with(seeds.clone().find(passes).expect("a calm seed")), seeds.find(|seed| !passes(seed)).expect("a rough seed"))
}

#[test]
fn secret_seeds_add_to_the_public_ones_and_are_never_named() {
    let (text, rough) = lucky();
    let exercise = file("secret/lucky.toml", text.as_bytes());
    let path = file("secret/a.toml", submission("lucky", 5, "").as_bytes());
    let secret = file("secret/secret.toml", format!("seeds = [{rough}]").as_bytes());
    assert_eq!(replicarium(&["grade", &exercise, &path]).code, Some(0));
    let ended = replicarium(&["grade", &exercise, &path, "--secret", &secret, "--format", "gradescope"]);
    assert!(ended.out.contains("a secret seed") && !ended.out.contains(&rough.to_string()), "{}", ended.out);
    assert!(ended.code == Some(1) && !ended.err.contains("no effect"), "{}", ended.err);

    let unused = replicarium(&[
        "grade",
        "lose-an-ok",
        &file("secret/b.toml", crate::grade::GOOD.as_bytes()),
        "--secret",
        &secret,
    ]);
    assert!(unused.err.contains("--secret has no effect, because no criterion"), "{}", unused.err);
}

#[test]
fn the_lint_reports_a_neighbouring_design_that_passes_by_luck() {
    let wrong = "[[wrong]]\nbelief = \"B\"\nset = ['protocol.acks = 1', 'protocol.when_short = { go_async = \"10 ms\" }']\nmisses = [\"kept\"]\n";
    let report = replicarium(&["lint", &file("lint-luck/lucky.toml", (lucky().0 + wrong).as_bytes())]).out;
    let lucky: Vec<&str> = report
        .lines()
        .filter(|line| line.contains("passes, but only by luck.") && line.contains("with seed 1000"))
        .collect();
    assert!(lucky.iter().any(|line| line.contains("go_async = \"40 ms\"")), "{report}");
    assert!(!lucky.iter().any(|line| line.contains("[protocol.acks = 1]")), "{report}");
}

#[test]
fn an_assignment_key_ties_each_variant_to_a_student() {
    let id = "whose-ack-is-late";
    let text = text_of("whose-ack-is-late").expect("it is built in");
    let of =
        |student: &str| solved(text, id, assigned_seed("week-3", student, id), &format!("student = \"{student}\"\n"));
    let own = of("S1");
    let other = of("s1");
    let random = solved(text, id, 4, "");
    let class = folder(
        "assigned",
        &[("s1.toml", own.as_bytes()), ("s2.toml", other.as_bytes()), ("s3.toml", random.as_bytes())],
    );
    let roster = file("assigned.csv", b"id\ns1\ns2\ns3\n");
    let checked = rows(&[id, &class, "--assignment-key", "week-3", "--roster", &roster]);
    assert_eq!(checked[0]["grade"]["criteria"][0]["passed"], true);
    assert!(!checked[0]["notes"].to_string().contains("variant"), "{}", checked[0]);
    assert!(
        checked[1]["error"].as_str().unwrap().contains("the variant of the ID \"s1\", but this student's ID is \"s2\"")
    );
    assert!(checked[2]["error"].as_str().unwrap().contains("not this student's variant"));

    let unchecked = rows(&[id, &class, "--assignment-key", "week-3"]);
    for (row, other) in unchecked.iter().zip(["s2.toml", "s1.toml"]) {
        let notes = row["notes"].to_string();
        assert!(notes.contains("the typed ID") && notes.contains("Identical to") && notes.contains(other), "{notes}");
    }
    assert!(!rows(&[id, &class])[2]["notes"].to_string().contains("Identical"));
}

#[test]
fn a_variant_with_revealed_answers_is_not_a_first_try() {
    let id = "whose-ack-is-late";
    let path =
        file("revealed.toml", solved(text_of(id).expect("it is built in"), id, 4, "revealed = true\n").as_bytes());
    assert!(rows(&[id, &path])[0]["notes"][0].as_str().unwrap().starts_with("Not a first try"));
    assert_eq!(rows(&[id, &path, "--first-try"])[0]["status"], "ungradable");
}

#[test]
fn a_submission_is_graded_against_the_revision_that_it_names() {
    let earlier = include_str!("../../exercises/revisions/2/one-copy.toml");
    let path = file("revisions-of/a.toml", solved(earlier, "one-copy", 7, "").as_bytes());
    let own = file("revisions-of/one-copy.toml", text_of("one-copy").expect("it is built in").as_bytes());
    file("revisions-of/revisions/2/one-copy.toml", earlier.as_bytes());
    for exercise in ["one-copy", &own] {
        let row = &rows(&[exercise, &path])[0];
        assert_eq!((&row["grade"]["score"], &row["grade"]["maximum"]), (&2.into(), &2.into()));
        assert_eq!(row["notes"][0], "Graded against revision 2; the current revision is 3.");
    }
    assert_eq!(rows(&["one-copy", &path, "--min-revision", "3"])[0]["status"], "ungradable");
}

#[test]
fn a_design_that_passes_only_its_earlier_revision_gets_a_note() {
    let notes = |name: &str, zones: &str| {
        let design = format!("set = [\"cluster.zones = {zones}\", 'protocol.acks = 2']\n");
        let text = submission("survive-any-zone", 1, &design).replace("revision = 1", "revision = 2");
        let row = rows(&["survive-any-zone", &file(&format!("only-earlier/{name}.toml"), text.as_bytes())]).remove(0);
        assert_eq!(row["grade"]["passed"], true, "{row}");
        row["notes"].to_string()
    };
    let crowded = notes("crowded", "['A', 'F', 'F', 'F', 'F']");
    assert!(
        crowded.contains("passes only revision 2, and would fail revision 4") && crowded.contains("Zone F"),
        "{crowded}"
    );
    assert!(!notes("spread", "['A', 'A', 'B', 'B', 'C']").contains("passes only"));
}

#[test]
fn an_assessment_says_what_happened_and_not_what_should_have() {
    let empty = submission("three-files", 61, "").replace("revision = 1", "revision = 2");
    let empty = file("assessed/empty.toml", empty.as_bytes());
    let feedback = |options: &[&str]| {
        let rows = rows(&[&["tests/course/three-files.toml", &empty], options].concat());
        rows[0]["grade"]["criteria"][0]["feedback"].as_str().unwrap().to_owned()
    };
    let practice = feedback(&[]);
    assert!(practice.contains("Kill its server") && practice.contains("should"), "{practice}");
    let assessed = feedback(&["--assessment"]);
    assert!(assessed.starts_with("a.txt is at risk.") && !assessed.contains("should"), "{assessed}");
}

#[test]
fn an_assessment_does_not_name_the_goal_of_a_met_criterion() {
    let design = file("assessed/met.toml", submission("keep-the-dose", 1, "set = ['protocol.acks = 1']\n").as_bytes());
    for (options, has_goal) in [(&[][..], true), (&["--assessment"], false)] {
        let rows = rows(&[&["tests/course/clinic/keep-the-dose.toml", &design], options].concat());
        assert_eq!(missed(&rows[0]), Vec::<&str>::new());
        let found = rows[0]["grade"]["criteria"][1]["feedback"].as_str().unwrap();
        assert!(found.contains(" ms"), "{found}");
        assert_eq!(found.contains("150"), has_goal, "{found}");
    }
}

#[test]
fn an_assessment_does_not_explain_an_answer() {
    let text = include_str!("../../exercises/how-long-it-waits.toml");
    let answer = file("assessed/answer.toml", solved(text, "how-long-it-waits", 1, "").as_bytes());
    for (options, is_explained) in [(&[][..], true), (&["--assessment"], false)] {
        let rows = rows(&[&["how-long-it-waits", &answer], options].concat());
        let feedback = rows[0]["grade"]["criteria"][0]["feedback"].as_str().unwrap();
        assert_eq!(!feedback.is_empty(), is_explained, "{feedback}");
    }
}
