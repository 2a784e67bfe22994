//! A criterion with a search is met only by a design that the search can't break.

use replicarium_course::{Exercise, Grading, Secret, Submission};
use replicarium_engine::sim::Time;
use replicarium_engine::world::ledger::Verdict;

use super::credit::{current, first_revision, graded, graded_as_stored, submission};

/// Its script never kills S1 at the one moment that loses a write.
const SCRIPTED: &str = r#"version = 1
kind = "build"
title = "Keep every write"
summary = "One line."
goal = "One sentence."
minutes = 5
text = "Text."

[scenario]
name = "ack-none"

[allow]
settings = ["protocol.acks"]
commands = ["kill"]
because = "Only the acks."

[[criterion]]
id = "kept"
title = "No acknowledged write is lost when a server dies"
at = [{ time = "300 ms", write = { file = "notes.txt", text = "New." } }, { time = "800 ms", kill = "S1" }]
expect = [{ count = "files lost after they were acknowledged", at_most = 0 }]
"#;

const SEARCH: &str = "search = { kinds = ['disk-loss'], faults = 1, schedules = 100 }\n";

fn with(search: &str) -> Exercise {
    Exercise::parse("kept.toml", &format!("{SCRIPTED}{search}")).expect("it parses")
}

#[test]
fn a_design_that_the_search_breaks_fails_with_the_shortest_run() {
    assert!(graded(&with(""), "").passed);
    let exercise = with(SEARCH);
    let mut grading = Grading::new(&exercise, &submission(&exercise, ""), &Secret::default()).expect("it belongs");
    while grading.step().expect("it can be graded").is_some() {}
    let (_, run) = grading.take_counterexamples().pop().expect("a failing run");
    let found = &grading.finish().criteria[0];
    assert!(found.found.starts_with("notes.txt v3 was lost: only S1 had it on disk"), "{found:?}");
    assert!(found.found.contains(". With 1 fault, an acknowledged write to notes.txt is lost."), "{found:?}");
    assert_eq!(run.session.ledger().rows[0].verdict, Verdict::LostAcknowledged);
    let commands = &run.session.scenario().plan;
    assert_eq!(commands.len(), 3, "two writes and one fault: {commands:?}");
    assert_eq!(commands[0].at, Time::ZERO + run.from);
    assert!(run.session.to_checked_link().is_ok());
}

#[test]
fn a_design_that_the_search_cannot_break_passes_and_the_grade_says_what_was_tried() {
    let grade = graded(&with(SEARCH), "set = ['protocol.acks = 1']");
    assert!(grade.passed && grade.criteria[0].found.contains("found in 100 schedules"), "{grade:?}");
}

#[test]
fn the_grade_says_if_the_budget_did_not_cover_every_single_fault() {
    for (schedules, is_short) in [("10", true), ("400", false)] {
        let grade = graded(&with(&SEARCH.replace("100", schedules)), "set = ['protocol.acks = 1']");
        assert_eq!(grade.criteria[0].found.contains("some single faults"), is_short, "{grade:?}");
    }
}

#[test]
fn in_version_1_only_a_stored_submission_escapes_the_whole_search_and_audit() {
    let search = "search = { kinds = ['disk-loss', 'partition'], faults = 2, schedules = 20 }\n";
    for (check, design) in
        [(search, "set = ['protocol.acks = all']"), ("audit = { keeps = ['data'], time = '200 ms' }\n", "")]
    {
        let exercise = with(check);
        assert!(graded_as_stored(&exercise, design).passed, "{check}");
        let mut grading =
            Grading::new(&exercise, &submission(&exercise, design), &Secret::default()).expect("it belongs");
        while grading.step().expect("it can be graded").is_some() {}
        let (_, run) = grading.take_counterexamples().pop().expect("a failing run");
        assert_eq!(run.session.ledger().rows[0].verdict, Verdict::LostAcknowledged, "{check}");
    }
}

#[test]
fn the_search_begins_after_the_students_commands() {
    let attempt = "set = ['protocol.acks = all']\nat = [{ time = '100 ms', kill = ['S2', 'S3'] }]";
    let grade = graded(&with(SEARCH), attempt);
    assert!(grade.criteria[0].found.contains(". With 1 further fault"), "{grade:?}");
}

#[test]
fn the_search_gives_a_design_the_same_grade_under_every_seed() {
    let exercise = current("survive-any-server");
    let under =
        |seed| graded(&exercise.drawn(seed).expect("it parses"), "set = ['policy.failover = automatic']").criteria;
    assert!(under(1).iter().any(|one| one.found.contains("With 1 fault")), "{:?}", under(1));
    assert_eq!(under(1), under(2));
}

#[test]
fn scrubbing_does_not_make_up_for_asynchronous_replication() {
    let design = "set = ['policy.checksums = true', 'policy.scrub_every = 100 ms', 'protocol.acks = none']";
    assert!(graded(&current("no-rotten-read"), design).criteria[1].found.contains(". With 1 fault"));
    assert!(graded(&first_revision("no-rotten-read"), design).passed);
}

/// Its faults take more schedules than a page can wait for, so the exercise itself has no search.
#[test]
fn the_search_cannot_break_the_only_passing_design_for_quorums() {
    let search = "search = { kinds = ['crash', 'partition'], faults = 4, schedules = 600 }\n[[solution]]";
    let text = current("size-the-quorums").source.replacen("\n[[solution]]", search, 1);
    let exercise = Exercise::parse("size-the-quorums.toml", &text).expect("it parses");
    let of = |trial| exercise.check_try(&Submission::from_exercise(&exercise, trial)).expect("it is graded");
    let solved = of(exercise.solutions.first());
    assert!(solved.passed && solved.criteria[3].found.contains("600 schedules"), "{solved:?}");
    let broken = of(exercise.wrong.iter().find(|trial| trial.misses == [solved.criteria[3].id.as_str()]));
    assert!(
        broken.criteria[3].found.contains(", an acknowledged write to catalogue.txt is lost."),
        "the search finds the flaw of a near miss: {broken:?}"
    );
}

#[test]
fn a_mistake_in_a_search_is_named() {
    for (from, to, said) in [
        ("'disk-loss'", "'kill'", "criterion[1].search.kinds: expected some of disk-loss, crash"),
        ("'disk-loss'", "", "not an empty list"),
        ("faults = 1", "faults = 1, goals = ['loss']", "search.goals: expected some of lost-write"),
        ("faults = 1", "faults = 31", "from 0 to 30"),
    ] {
        let text = format!("{SCRIPTED}{}", SEARCH.replace(from, to));
        let error = Exercise::parse("kept.toml", &text).expect_err("it is invalid").to_string();
        assert!(error.contains(said), "{error}");
    }
    let grade = graded(&with(&SEARCH.replace("faults", "file = 'none.txt', faults")), "");
    assert!(!grade.passed && grade.criteria[0].found.contains("no file or service named \"none.txt\""), "{grade:?}");
}

#[test]
fn grading_can_move_between_threads() {
    fn is_shareable<T: Send + Sync>() {}
    is_shareable::<Grading>();
}
