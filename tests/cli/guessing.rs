//! `grade` counts tries across variants, and `lint` reports the chance of guessing.

use replicarium_course::{Attempt, Exercise, Streak, Submission, assigned_seed, text_of};
use serde_json::Value;

use crate::class::{assert_mentions, file};
use crate::replicarium;

const ID: &str = "who-wins-the-vote";

/// The submission of a student who gets these variants right or wrong, beginning with the variant of this seed.
fn after(first_seed: u64, results: impl IntoIterator<Item = bool>) -> String {
    let exercise = exercise();
    let mut streak = Streak::new(first_seed, false);
    for (number, is_right) in (1..).zip(results) {
        let variant = exercise
            .drawn(streak.next_seed(&exercise, None).expect("the built-in exercise is valid"))
            .expect("the built-in exercise is valid");
        let question = &variant.questions[0];
        let mut submission = Submission::new(&variant);
        let right = question
            .right(&variant, &Attempt::run(&variant.scenario, variant.seed, &[]))
            .expect("the built-in exercise is valid");
        let answer = question
            .answers
            .iter()
            .find(|answer| question.judge(&right, &answer.id).0 == is_right)
            .expect("the built-in exercise is valid");
        submission.answers.insert(question.id.clone(), answer.id.clone());
        streak.answer(&variant, None, &submission.answers, number);
        streak.judge(&variant, &submission, is_right);
    }
    Submission { provenance: streak.provenance(), ..streak.last(&exercise).expect("the built-in exercise is valid") }
        .saved_text()
        .expect("the built-in exercise is valid")
}

fn exercise() -> Exercise {
    Exercise::parse(&format!("{ID}.toml"), text_of(ID).expect("the built-in exercise is valid"))
        .expect("the built-in exercise is valid")
}

fn whole_streak() -> impl Iterator<Item = bool> {
    (0..exercise().streak().expect("the built-in exercise is valid")).map(|_| true)
}

fn row(name: &str, text: &str, options: &[&str]) -> Value {
    let path = file(&format!("guessing/{name}.toml"), text.as_bytes());
    replicarium(&[&["grade", ID, &path, "--format", "json"], options].concat()).json()[0].clone()
}

#[test]
fn a_lucky_third_guess_earns_nothing_and_is_no_first_try() {
    let text = after(5, [false, false, true]);
    let graded = row("third", &text, &[]);
    assert_eq!((&graded["grade"]["score"], &graded["tries"]), (&0.into(), &3.into()));
    assert_mentions(&graded["grade"]["notes"], "1 of 5 variants right in a row");
    assert_mentions(&row("third", &text, &["--first-try"])["error"], "not a first try, but try 3");

    let path = file("guessing/Ann_11_assignsubmission_file_a.toml", text.as_bytes());
    let worksheet = file("guessing/worksheet.csv", b"Identifier,Full name,Maximum Grade\nParticipant 11,Ann,10\n");
    let written = |format| replicarium(&["grade", ID, &path, "--roster", &worksheet, "--format", format]).out;
    assert!(written("csv").ends_with(",graded,3\n"));
    assert!(written("moodle").contains("Tries: 3."));
}

#[test]
fn deleting_lines_never_raises_a_mark_even_without_a_checksum() {
    let without = |text: &str, keys: &[&str]| {
        let is_deleted = |line: &str| keys.iter().chain(&["checksum"]).any(|key| line.starts_with(key));
        text.lines().filter(|line| !is_deleted(line)).collect::<Vec<_>>().join("\n")
    };
    let incomplete = after(5, [true]);
    let after_a_miss = after(5, [false].into_iter().chain(whole_streak()));
    for keys in [&["tries"][..], &["streak"], &["tries", "streak"], &["tries", "streak", "engine"]] {
        for (text, options) in [(&incomplete, &[][..]), (&after_a_miss, &["--first-try"])] {
            let graded = row("deleted", &without(text, keys), options);
            assert!(graded["status"] == "ungradable" || graded["grade"]["score"] == 0, "{keys:?}: {graded}");
        }
    }
    assert_mentions(&row("deleted", &without(&incomplete, &["tries", "streak"]), &[])["notes"], "save it again");
}

#[test]
fn a_streak_without_a_miss_is_a_first_try() {
    let graded = row("first", &after(5, whole_streak()), &["--first-try", "--require-tries"]);
    assert!(graded["grade"]["passed"] == true && graded["notes"] == Value::Array(Vec::new()), "{graded}");
}

#[test]
fn an_assigned_streak_must_begin_with_the_students_variant() {
    let text = after(assigned_seed("week-3", "s1", ID), [false].into_iter().chain(whole_streak()));
    let roster = file("guessing/roster.csv", b"id\ns1\ns2\n");
    let options = ["--assignment-key", "week-3", "--roster", &roster];
    let own = row("s1", &text, &options);
    assert_eq!(own["grade"]["passed"], true);
    assert_mentions(&own["notes"], "Submitted on try 6.");
    assert_mentions(&row("s2", &text, &options)["error"], "not this student's variant");
}

#[test]
fn a_submission_without_tries_keeps_its_result_with_a_note() {
    let text = include_str!("../fixtures/released/formats/submission-without-tries.toml");
    let graded = row("earlier", text, &["--first-try"]);
    assert_eq!(graded["grade"]["passed"], true);
    assert_mentions(&graded["notes"], "The number of tries is unknown");
    assert_mentions(&row("earlier", text, &["--require-tries"])["error"], "doesn't record its tries");
}

#[test]
fn a_frozen_streak_keeps_its_result() {
    let text = include_str!("../fixtures/released/formats/submission-with-streak.toml");
    let graded = row("frozen", text, &[]);
    assert_eq!((&graded["grade"]["passed"], &graded["tries"]), (&true.into(), &6.into()), "{graded}");
}

#[test]
fn the_lint_reports_the_chance_of_guessing_and_the_streak_that_it_takes() {
    let lint = |id: &str, streak: &str| {
        let text = text_of(id).unwrap().replacen("\nminutes = ", &format!("\n{streak}\nminutes = "), 1);
        replicarium(&["lint", &file(&format!("guessing-lint/{id}.toml"), text.replace("streak = 5\n", "").as_bytes())])
    };
    let short = lint("how-long-it-waits", "streak = 1");
    assert!(short.out.contains("% per try, 1 in a row); set streak = ") && short.code == Some(0), "{}", short.out);
    let lesson = lint("one-copy", "streak = 2").out;
    assert!(lesson.contains("streak: only a diagnose or order challenge"), "{lesson}");
    assert!(lesson.contains("33.3 % at random (no streak, so only the first answer counts)"), "{lesson}");
}
