//! Whose file it is, if no platform says so.

use serde_json::Value;

use crate::class::{Files, PDF, assert_mentions, file, folder, grade, results};
use crate::grade::GOOD;

/// A submission with 3 points. An empty name is left out.
fn full(name: &str) -> Vec<u8> {
    GOOD.replace("=Ada", name).replace("name = \"\"\n", "").into_bytes()
}

/// A submission with 1 point.
fn partial(name: &str) -> Vec<u8> {
    String::from_utf8(full(name)).expect("it is text").replace("338 ms", "900 ms").into_bytes()
}

fn rows(test: &str, students: &str, files: &Files<'_>) -> Value {
    let roster = file(&format!("attribution/{test}.csv"), format!("name,id\n{students}").as_bytes());
    grade(&folder(&format!("attribution/{test}"), files), &["--roster", &roster, "--format", "json"]).json()
}

#[test]
fn a_folder_keeps_a_classmates_file_and_the_row_says_so() {
    for prefix in ["10", "100", "200", "1000", "s1000000"] {
        let copied = format!("{prefix}2/replicarium-lose-an-ok-student-a.toml");
        let own = format!("{prefix}2/old/b.toml");
        let files: &Files<'_> = &[(&copied, &full("Student A")), (&own, &partial("Student B"))];
        let rows = rows("copied", &format!("Student A,{prefix}1\nStudent B,{prefix}2"), files);
        assert_eq!(results(&rows, "name"), ["Student B 3", "Student A missing"], "{prefix}");
        assert_mentions(&rows[0]["notes"], &format!("matches Student A ({prefix}1)"));
    }
}

#[test]
fn every_disagreement_gets_a_note() {
    for (path, typed, note) in [
        ("1002/1001.toml", "", "the file name"),
        ("1002/1001/a.toml", "", "the folder"),
        ("Student A 1002/a.toml", "Student B", "the folder"),
        ("1002-a.toml", "Student A", "the typed name"),
        ("1002/a.toml", "Guest", "is not on the roster"),
        ("Student B_7_assignsubmission_file/a.toml", "Student A", "the typed name"),
        ("Student B_7_assignsubmission_file/1001.toml", "", "the file name"),
        ("bstudent_7_900_a.toml", "Student A", "the typed name"),
    ] {
        let rows = rows("disagreement", "Student A,1001\nStudent B,1002", &[(path, &full(typed))]);
        assert_eq!(results(&rows, "id"), ["1002 3", "1001 missing"], "{path}");
        assert_mentions(&rows[0]["notes"], note);
    }
}

#[test]
fn an_id_in_a_files_name_tells_namesakes_in_one_folder_apart() {
    for (prefix, suffix) in
        [("", ""), ("10001", ""), ("100", "-lose-an-ok"), ("100", "-student-a"), ("200", "-student-a")]
    {
        let paths = [7, 8].map(|digit| format!("late/{prefix}{digit}{suffix}.toml"));
        let files: &Files<'_> =
            &[(&paths[0], &full("Student A")), (&paths[1], &partial("Student A")), ("z.toml", &full("Student B"))];
        let rows = rows("namesakes", &format!("Student A,{prefix}7\nStudent A,{prefix}8\nStudent B,9"), files);
        assert_eq!(results(&rows, "id"), [format!("{prefix}7 3"), format!("{prefix}8 1"), "9 3".to_owned()]);
    }
}

#[test]
fn a_section_a_year_or_a_try_is_not_the_student_with_that_id() {
    for (id, paths) in [
        ("1", ["1/a.toml", "1/b.toml"]),
        ("1", ["a/1.toml", "b/try-1.toml"]),
        ("101", ["101/a.toml", "101/b.toml"]),
        ("2027", ["2027/a.toml", "2027/b.toml"]),
        ("2027", ["a-2027.toml", "b-2027.toml"]),
        ("1001", ["a-10-01.toml", "b-10-01.toml"]),
        ("tutor", ["tutor/student-a/a.toml", "tutor/student-b/b.toml"]),
    ] {
        let files: &Files<'_> = &[(paths[0], &full("Student A")), (paths[1], &partial("Student B"))];
        let rows = rows("chance", &format!("Student A,7\nStudent B,8\nStudent C,{id}"), files);
        assert_eq!(results(&rows, "name"), ["Student A 3", "Student B 1", "Student C missing"], "{paths:?}");
    }
}

#[test]
fn a_seed_or_a_short_number_in_a_files_name_is_no_id() {
    let seeded = GOOD.replace("seed = 61", "seed = 10017");
    let files: &Files<'_> = &[("lose-an-ok-10017.toml", seeded.as_bytes()), ("try-2.toml", &full(""))];
    let rows = rows("seed", "Student A,10017\nStudent B,2", files);
    assert_eq!(results(&rows, "id")[2..], ["10017 missing", "2 missing"]);
    assert_mentions(&rows[1]["notes"], "put the file in a folder named 2");
}

#[test]
fn an_attachment_stays_with_the_submission_beside_it() {
    let files: &Files<'_> = &[("a/1001-answer.toml", &full("")), ("a/notes.pdf", PDF), ("b/1002.toml", &partial(""))];
    assert_eq!(results(&rows("attachment", "Student A,1001\nStudent B,1002", files), "id"), ["1001 3", "1002 1"]);
}

#[test]
fn markdown_around_a_roster_is_no_student() {
    let class = folder("attribution/markdown", &[("1001.toml", &full(""))]);
    for text in [
        "```csv\nname,id\nStudent A,1001\n```\n",
        "The class:\n~~~\nid,name\n1001,Student A\n~~~\nThat is everyone.\n",
        "| name | id |\n|:---|---:|\n| Student A | 1001 |\n",
    ] {
        let roster = file("attribution/markdown.csv", text.as_bytes());
        assert_eq!(results(&grade(&class, &["--roster", &roster, "--format", "json"]).json(), "id"), ["1001 3"]);
    }
}
