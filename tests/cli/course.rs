//! `grade` and `lint` on a course's folder. `tests/course/` covers the browser and workshop tasks.

use crate::class::{Files, PASS, PDF, assert_mentions, file, folder, results, zip};
use crate::grade::GOOD;
use crate::{Ended, replicarium};

const LESSON: &str = include_str!("../course/clinic/the-flood.toml");
const CHALLENGE: &str = include_str!("../course/clinic/keep-the-dose.toml");
const PROGRESS: &str = include_str!("../course/progress-without-best.toml");
const DOSE: &[u8] =
    b"submission = 1\nexercise = 'keep-the-dose'\nrevision = 1\nengine = '1'\nseed = 7\nset = ['protocol.acks = 1']\n";

/// A course of 1 + 2 × 4 + 3 points.
pub fn course(name: &str) -> String {
    let index = b"version = 1\ntitle = 'Clinic <IT>'\nexercises = ['the-flood', 'keep-the-dose', 'lose-an-ok']\n\
                  weights = { keep-the-dose = 2 }\n";
    let files: &Files<'_> =
        &[("course.toml", index), ("the-flood.toml", LESSON.as_bytes()), ("Keep the dose.toml", CHALLENGE.as_bytes())];
    folder(&format!("{name}-course"), files)
}

fn grade(name: &str, files: &Files<'_>, options: &[&str]) -> Ended {
    replicarium(&[&["grade", &course(name), &zip(&format!("{name}.zip"), files)], options].concat())
}

/// Each student's three marks and total.
fn marks(name: &str, files: &Files<'_>, options: &[&str]) -> Vec<String> {
    let ended = grade(name, files, &[&["--format", "csv"], options].concat());
    ended.out.lines().skip(1).map(|line| line.split(',').skip(3).take(4).collect::<Vec<_>>().join(",")).collect()
}

fn anonymous() -> Vec<u8> {
    GOOD.replace("name = \"=Ada\"\n", "").into_bytes()
}

#[test]
fn a_folder_with_a_short_id_and_several_files_is_one_student() {
    let roster = file("short-ids.csv", b"id,name\n11,A\n12,B\n13,C\n");
    let good = anonymous();
    let files: &Files<'_> = &[
        ("11/lose-an-ok-61.toml", &good),
        ("11/keep-the-dose-7.toml", DOSE),
        ("12/x.toml", &good),
        ("12/y.toml", &good),
    ];
    let rows = crate::class::grade(&folder("short-ids", files), &["--roster", &roster, "--format", "json"]).json();
    assert_eq!(results(&rows, "id"), ["11 3", "12 3", "13 missing"]);
    assert_eq!(marks("short-ids", files, &["--roster", &roster]), [",8,3,11", ",,3,3", ",,,"]);
}

#[test]
fn without_a_roster_files_are_joined_by_folder_or_typed_name() {
    let good = anonymous();
    let named = [DOSE, b"name = '=Ada'"].concat();
    let joined = |files: &Files<'_>| marks("joined", files, &[]);
    assert_eq!(joined(&[("keep-the-dose-7.toml", DOSE), ("lose-an-ok-61 (1).toml", &good)]), [",8,3,11"]);
    assert_eq!(joined(&[("a.toml", &named), ("b.toml", &good), ("c.toml", PASS)]), [",8,3,11", ",,3,3"]);
    assert_eq!(joined(&[("1001/a.toml", &named), ("1002/c.toml", PASS)]), [",8,,8", ",,3,3"]);
    assert_eq!(joined(&[("a.toml", DOSE), ("b.toml", &good)]), [",8,,8", ",,3,3"]);
    let loose: &Files<'_> = &[("a.toml", &named), ("b.toml", &good), ("c.toml", PASS)];
    let by_name = grade("joined", loose, &["--format", "csv"]).out;
    assert!(by_name.contains("joined because the same name was typed"), "{by_name}");
}

#[test]
fn loose_files_go_by_the_typed_id_and_two_ids_are_never_joined() {
    let first = [b"student = '11'\n", DOSE].concat();
    let second = [b"student = '12'\n".to_vec(), anonymous()].concat();
    let files: &Files<'_> = &[("keep-the-dose-7.toml", &first), ("lose-an-ok-61.toml", &second)];
    assert_eq!(marks("typed-ids", files, &[]), [",8,,8", ",,3,3"]);
    let roster = file("typed-ids.csv", b"id\n11\n12\n");
    let rows = grade("typed-ids", files, &["--roster", &roster, "--format", "json"]).json();
    assert_eq!(results(&rows, "id"), ["11 graded", "12 graded"]);
}

#[test]
fn marks_come_from_the_answers_and_never_from_the_scores_in_the_file() {
    let wrong = PROGRESS.replace("acks = 1", "acks = none").replace("\"told\" = \"ok\"", "\"told\" = \"safe\"");
    let files: &Files<'_> = &[("a.toml", PROGRESS.as_bytes()), ("b.toml", wrong.as_bytes())];
    assert_eq!(marks("recomputed", files, &["--require-tries"]), ["1,8,,9", "0,0,,0"]);
    assert_eq!(marks("recomputed", &files[..1], &["--first-try"]), ["1,not graded,,not graded"]);
}

#[test]
fn saved_answers_keep_their_best_try_and_their_streak() {
    let saved = include_bytes!("../fixtures/released/formats/course-answers.toml");
    assert_eq!(marks("saved", &[("a.toml", saved)], &["--assignment-key", "spring"]), ["1,8,,9"]);
    // The file says that its two answers are right, but the last is not.
    let claimed = include_str!("../fixtures/released/formats/progress-with-streak.toml");
    let right = claimed.replace(r#""keeps" },"#, r#""loses" },"#).replace(r#""keeps" }]"#, r#""loses" }]"#);
    for (text, length) in [(claimed, "0 of 5"), (right.as_str(), "2 of 5")] {
        let streak = file("streak-progress.toml", text.as_bytes());
        let rows = replicarium(&["grade", "who-wins-the-vote", &streak, "--format", "json"]).json();
        assert_eq!([&rows[0]["grade"]["score"], &rows[0]["tries"]], [0, 3]);
        assert_mentions(&rows[0]["grade"]["notes"], length);
    }
}

#[test]
fn every_file_is_graded_or_listed_and_no_format_shows_an_incomplete_total() {
    let foreign = GOOD.replace("lose-an-ok", "serve-rot");
    let files: &Files<'_> = &[
        ("a_1_901_all.toml", PROGRESS.as_bytes()),
        ("a_1_902_notes.pdf", PDF),
        ("a_1_903_other.toml", foreign.as_bytes()),
        ("b_2_904_cut.toml", &PASS[..30]),
        ("b_2_905_dose.toml", DOSE),
    ];
    let roster = file("listed.csv", b"Student,ID,SIS User ID,Section\nPoints Possible,,,\nA,1,a1,\nB,2,b2,\n");
    let graded = |options: &[&str]| grade("listed", files, &[&["--roster", &roster, "--format"], options].concat());
    let rows = graded(&["json"]).json();
    assert_eq!([rows[0]["total"].as_u64(), rows[1]["total"].as_u64()], [Some(9), None]);
    assert_mentions(&rows[0]["unusedFiles"][1], "serve-rot, which the course doesn't have");
    for (options, expected) in [
        (&["table"][..], ["missing     9\n", "missing     not graded\n"]),
        (&["excel"], ["A,a1,,1,8,,9,12,graded", "B,b2,,,8,,not graded,12,ungradable"]),
        (&["moodle", "--points", "100"], ["Feedback comments\n", "A,,a1,,75,100,"]),
        (&["canvas"], [",1,8,3,12\n", "A,1,a1,,,1,8,0,9\n"]),
        (&["canvas", "--assignment", "Week 1", "--points", "12"], [",Week 1\n", "A,1,a1,,,9\n"]),
        (&["html"], ["<h1>Clinic &lt;IT&gt;</h1>", ">not graded</td>"]),
        (&["junit"], ["name=\"Keep the dose\"/>", "<error "]),
    ] {
        let ended = graded(options);
        assert!(expected.iter().all(|text| ended.out.contains(text)), "{}", ended.out);
        assert!(!matches!(options[0], "moodle" | "canvas") || !ended.out.contains("b2"), "{}", ended.out);
        let all = ended.out + &ended.err;
        assert!(["is a PDF", "serve-rot", "invalid TOML"].iter().all(|reason| all.contains(reason)), "{all}");
    }
    let one = |format| grade("listed", &files[3..], &["--autograder", "--format", format]).json();
    assert_eq!([&one("gradescope")["score"], &one("classroom50")["score"]], [8, 8]);
    assert_eq!(one("prairielearn")["gradable"], false);
}

#[test]
fn the_lint_knows_the_files_beside_an_exercise_and_its_format_version() {
    let course = course("lint-beside");
    let ended = replicarium(&["lint", &format!("{course}/the-flood.toml")]);
    assert_eq!(ended.code, Some(0), "{}", ended.out);
    assert!(ended.err.contains("to check keep-the-dose too, lint the whole folder"), "{}", ended.err);
    for (name, text, advice) in [
        ("a.toml", LESSON.split_once('\n').expect("it has lines").1, "write version = 2"),
        ("course.toml", "version = '1'", "write version = 1"),
    ] {
        let ended = replicarium(&["lint", &file(&format!("lint-version/{name}"), text.as_bytes())]);
        assert!(ended.out.contains(advice), "{}", ended.out);
    }
}

#[test]
fn a_canvas_gradebook_may_have_its_columns_in_another_order() {
    let gradebook = b"Week 1 (7),ID,Student,SIS User ID,SIS Login ID,Section\n100,,Points Possible,,,\n,5,A,11,a,S\n";
    let roster = file("reordered-columns.csv", gradebook);
    let options = ["--roster", &roster, "--format", "canvas", "--assignment", "Week 1"];
    let ended = grade("reordered-columns", &[("a_5_1_answer.toml", PASS)], &options);
    assert!(ended.out.ends_with("Points Possible,,,,,100\nA,5,11,a,S,25\n"), "{}{}", ended.out, ended.err);
}

#[test]
fn canvas_gets_scores_out_of_the_maximum_that_it_already_has() {
    let gradebook = b"Student,ID,SIS User ID,SIS Login ID,Section,Week 1 (7)\nPoints Possible,,,,,100\nA,5,11,a,S,\n";
    let roster = file("existing-maximum.csv", gradebook);
    let options = ["--roster", &roster, "--format", "canvas", "--assignment", "Week 1", "--points", "10"];
    let ended = grade("existing-maximum", &[("a_5_1_answer.toml", PASS)], &options);
    assert!(ended.out.ends_with("Points Possible,,,,,100\nA,5,11,a,S,25\n"), "{}{}", ended.out, ended.err);
    assert!(ended.err.contains("despite --points"), "{}", ended.err);
}

#[test]
fn a_skipped_exercise_keeps_the_mark_that_canvas_has() {
    let files: &Files<'_> = &[("a_5_1_answer.toml", PASS), ("b_6_2_answer.toml", PASS)];
    let graded = |roster: &str| {
        grade("skipped", files, &["--roster", &file("skipped.csv", roster.as_bytes()), "--format", "canvas"])
    };
    let ended = graded("Student,ID,Section,Keep the dose (7)\nPoints Possible,,,8\nA,5,S,EX\nB,6,S,\nC,7,S,4\n");
    assert!(ended.out.ends_with("\nA,5,,,S,0,EX,3,3\nB,6,,,S,0,0,3,3\n"), "{}{}", ended.out, ended.err);
    assert!(graded("name\nA\nB\n").refusal().contains("needs the export of Canvas's gradebook"));
}

#[test]
fn ignored_files_dont_count_towards_the_limits_of_an_archive() {
    let names: Vec<String> = (0..250).map(|number| format!(".git/{number}")).collect();
    let files: Vec<_> = names.iter().map(|name| (name.as_str(), PDF)).chain([("a.toml", PASS)]).collect();
    let archive = std::fs::read(zip("repository-inner.zip", &files)).unwrap();
    assert_eq!(marks("repository", &[("a.zip", &archive)], &[]), [",,3,3"]);
}

#[test]
fn across_revisions_the_best_share_counts_and_partial_work_is_never_full() {
    let current = include_str!("../course/three-files.toml");
    let earlier = current.replace("revision = 2", "revision = 1").replacen("points = 1", "points = 4", 2);
    let index = b"version = 1\ntitle = 'Revised'\nexercises = ['three']\n";
    let files: &Files<'_> =
        &[("course.toml", index), ("three.toml", current.as_bytes()), ("revisions/1/three.toml", earlier.as_bytes())];
    let answer = |revision: u8, killed: &str| {
        format!("submission = 1\nexercise = 'three'\nrevision = {revision}\nengine = '1'\nseed = 61\nname = 'A'\nat = [{{ time = '1 s', kill = {killed} }}]\n").into_bytes()
    };
    let answers: &Files<'_> = &[
        ("1/4-of-9.toml", &answer(1, "'S1'")),
        ("1/2-of-3.toml", &answer(2, "['S1', 'S2']")),
        ("2/8-of-9.toml", &answer(1, "['S1', 'S2']")),
    ];
    let course = folder("revised", files);
    let class = folder("revised-answers", answers);
    let best = replicarium(&["grade", &format!("{course}/three.toml"), &class, "--format", "json"]).json();
    assert_eq!([&best[0]["grade"]["score"], &best[1]["grade"]["score"]], [2, 8]);
    assert_eq!(replicarium(&["grade", &course, &class, "--format", "json"]).json()[1]["total"], 2.67);
    let alone =
        |format| replicarium(&["grade", &format!("{course}/three.toml"), &format!("{class}/2"), "--format", format]);
    assert_eq!(alone("gradescope").json()["score"], 2.67);
    assert!(alone("csv").out.contains(",61,2.67,3,false,1.33,1.33,0,"), "{}", alone("csv").out);
}

/// Saved progress that calls `lose-an-ok` solved, and has a current answer to `keep-the-dose` but no tries.
fn stripped_progress() -> String {
    let engine = format!("engine = \"{}\"", replicarium_session::ENGINE_VERSION);
    let lines = str::from_utf8(DOSE).expect("it is text").lines().filter(|line| !line.starts_with("engine"));
    let attempt = [engine.as_str()].into_iter().chain(lines).collect::<Vec<_>>().join("\n");
    format!(
        "progress = 1\n[exercise.lose-an-ok]\ndone = true\n[exercise.keep-the-dose]\ngraded = true\nattempt = {attempt:?}"
    )
}

#[test]
fn progress_without_tries_is_no_first_try() {
    let progress = stripped_progress();
    let files: &Files<'_> = &[("all.toml", progress.as_bytes())];
    assert_eq!(marks("stripped", files, &[]), [",8,,8"]);
    for flag in ["--first-try", "--require-tries"] {
        assert_eq!(marks("stripped", files, &[flag]), [",not graded,,not graded"], "{flag}");
    }
}

#[test]
fn a_solved_exercise_without_an_answer_gets_a_note() {
    let out = grade("unproven", &[("all.toml", stripped_progress().as_bytes())], &["--format", "csv"]).out;
    assert!(out.contains("The file calls lose-an-ok solved, but has no answer to it."), "{out}");
}
