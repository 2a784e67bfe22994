//! One edited line earns no marks, and the submissions of earlier releases keep theirs.

use replicarium_course::progress::{Learner, Progress};
use replicarium_course::{ENGINE_VERSION, Exercise, Submission, with_checksum};
use replicarium_scenario::Override;
use serde_json::Value;

use crate::class::{assert_mentions, file, folder};
use crate::replicarium;

const SAVED: &str = include_str!("../fixtures/released/formats/submission-with-checksum.toml");
const ALL_ANSWERS: &str = include_str!("../fixtures/released/formats/answers-with-checksum.toml");

/// Its criterion misses `LOSES_DATA` only in the whole checks.
const VERSION_1: &str = r#"version = 1
kind = "build"
title = "Keep the write"
summary = "One line."
goal = "One sentence."
minutes = 3
text = "Text."
allow = { settings = ["protocol.acks", "protocol.min_in_sync"], because = "Only the acks." }

[scenario]
text = '''
version = 2
until = "3 s"
cluster = { servers = 3 }
files = [{ name = "a.txt", text = "x" }]
'''

[[criterion]]
id = "kept"
title = "No acknowledged write is lost"
tolerates = { any = 1, of = "servers", lose_disks = true, keeps = ["data"], after_write = "with lag" }
"#;
const LOSES_DATA: [&str; 2] = ["protocol.acks = all", "protocol.min_in_sync = 1"];

/// The result of each file.
fn rows(test: &str, exercise: &str, texts: &[String]) -> Vec<Value> {
    let names: Vec<String> = (0..texts.len()).map(|index| format!("{index:03}.toml")).collect();
    let files: Vec<_> = names.iter().zip(texts).map(|(name, text)| (name.as_str(), text.as_bytes())).collect();
    let ended = replicarium(&["grade", exercise, &folder(&format!("edited/{test}"), &files), "--format", "json"]);
    let rows = ended.json().as_array().expect("a list of rows").clone();
    assert_eq!(rows.len(), texts.len());
    rows
}

/// The text with one line deleted, changed, or replaced by the start of a table that `grade` ignores.
fn edits(text: &str) -> Vec<String> {
    let lines: Vec<&str> = text.lines().collect();
    let mut edits = Vec::new();
    for (index, line) in lines.iter().enumerate() {
        let renumbered = line.replace(|letter: char| letter.is_ascii_digit(), "1");
        for edited in ["", "[score]", &renumbered, &line.replace(ENGINE_VERSION, "0.1.0")] {
            edits.push([&lines[..index], &[edited], &lines[index + 1..]].concat().join("\n"));
        }
    }
    edits.dedup();
    edits
}

#[test]
fn a_new_try_at_an_exercise_of_version_1_gets_the_whole_checks_whichever_line_is_edited() {
    let exercise = Exercise::parse("kept.toml", VERSION_1).expect("it is valid");
    let overrides = LOSES_DATA.into_iter().filter_map(Override::from_line).collect();
    let submission = Submission { overrides, ..Submission::new(&exercise) };
    let graded = exercise.check_try(&submission).expect("it is graded");
    assert!(!graded.passed);

    let learner = Learner::new(None, None);
    let mut progress = Progress::default();
    let saved = progress.submit_attempt(&learner, &exercise, &submission, &graded, 1).expect("it has a text");
    let all_answers = with_checksum(progress.handed_in(&learner, None).text());
    let mut texts = [edits(&saved), edits(&all_answers)].concat();
    // Without its settings, the design is another one.
    texts.retain(|text| text.contains("min_in_sync"));
    let path = file("edited/kept.toml", VERSION_1.as_bytes());
    for (row, text) in rows("version-1", &path, &texts).iter().zip(&texts) {
        assert_ne!(row["grade"]["score"], 1, "{text}");
    }
}

#[test]
fn only_a_submission_that_an_earlier_page_saved_keeps_the_partial_checks() {
    let text = |engine: &str, tries: &str| {
        let head = "submission = 1\nexercise = 'kept'\nrevision = 1\nseed = 61";
        format!("{head}\nengine = '{engine}'\nset = {LOSES_DATA:?}\n{tries}")
    };
    let stored = text("0.1.0+d6fe5159", "tries = 2");
    let submission = Submission::read("a.toml", &stored).expect("it is valid");
    let saved_again = submission.saved_text().expect("it has a text");
    let texts = [text("0.1.0", ""), stored, saved_again, text("0.1.0+d6fe5159", "")];
    for (version, expected) in [(1, [1, 1, 1, 0]), (2, [0; 4])] {
        let source = VERSION_1.replacen("version = 1", &format!("version = {version}"), 1);
        let rows = rows("stored", &file("edited/stored-exercise/kept.toml", source.as_bytes()), &texts);
        assert_eq!(rows.iter().map(|row| row["grade"]["score"].clone()).collect::<Vec<_>>(), expected);
    }
}

#[test]
fn a_saved_file_is_refused_after_an_edit_but_not_after_a_change_of_its_name_or_spelling() {
    for saved in [SAVED, ALL_ANSWERS] {
        let respelled = format!("# Week 3\n{}", saved.replacen("revision = ", "revision=", 1)).replace('\n', "\r\n");
        let renamed = saved.replacen("Student A", "Student B", 1);
        for row in rows("kept", "lose-an-ok", &[saved.to_owned(), respelled, renamed]) {
            assert_eq!([&row["grade"]["score"], &row["tries"]], [3, 2], "{row}");
        }
        let edits = [
            ("revision = 2", "revision = 1"),
            ("tries = 2", "tries = 1"),
            ("+d6fe5159", ""),
            ("S1", "S2"),
            ("checksum =", "# checksum ="),
        ];
        for row in rows("refused", "lose-an-ok", &edits.map(|(from, to)| saved.replace(from, to))) {
            assert_mentions(&row["error"], "was edited after it was saved");
        }
    }
}

#[test]
fn a_file_without_a_checksum_must_name_an_engine_that_had_its_revision() {
    let text = |id: &str, revision: u32, engine: &str, rest: &str| {
        format!("submission = 1\nexercise = '{id}'\nrevision = {revision}\nengine = '{engine}'\nseed = 61\n{rest}")
    };
    let guesses = ["0.1.0", "0.1.0+cbb45abf"].map(|engine| text("who-lied", 4, engine, "answers = { liar = 's1' }"));
    let design = "set = ['policy.checksums = true', 'policy.scrub_every = 50 ms', 'protocol.acks = none']";
    let relabelled = ["0.1.0+18e8c2e8", ENGINE_VERSION].map(|engine| text("no-rotten-read", 1, engine, design));
    for row in [rows("guess", "who-lied", &guesses), rows("relabelled", "no-rotten-read", &relabelled)].concat() {
        assert_mentions(&row["error"], "never had revision");
    }
    let honest = text("no-rotten-read", 1, "0.1.0+cbb45abf", design);
    assert_eq!(rows("honest", "no-rotten-read", &[honest])[0]["grade"]["passed"], true);

    // The page carries an answer from before the streaks over to a later revision that has the same options.
    let carried = Submission::read("a.toml", &guesses[1]).expect("it is valid");
    let saved = carried.saved_text().expect("it has a text");
    assert_eq!(rows("carried", "who-lied", &[saved])[0]["grade"]["passed"], true);
}
