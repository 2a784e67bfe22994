//! `grade` on a whole class: downloads, rosters and limits.

use std::fs;
use std::io::{Cursor, Write as _};

use serde_json::Value;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

use crate::grade::GOOD;
use crate::{Ended, replicarium, scratch};

pub type Files<'a> = [(&'a str, &'a [u8])];

pub const PASS: &[u8] = GOOD.as_bytes();
pub const PDF: &[u8] = b"%PDF-1.4\n";

/// A submission with 1 of 3 points.
pub fn partial() -> Vec<u8> {
    GOOD.replace("338 ms", "900 ms").into_bytes()
}

fn named(name: &str) -> Vec<u8> {
    GOOD.replace("=Ada", name).into_bytes()
}

fn zipped(files: &Files<'_>) -> Vec<u8> {
    let mut writer = ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        let method = if bytes.len() < 10 { CompressionMethod::Stored } else { CompressionMethod::Deflated };
        writer.start_file(*name, SimpleFileOptions::default().compression_method(method)).expect("the name is new");
        writer.write_all(bytes).expect("it is in memory");
    }
    writer.finish().expect("it is in memory").into_inner()
}

/// Writes a scratch file and returns its path.
pub fn file(name: &str, bytes: &[u8]) -> String {
    let path = scratch(name);
    fs::create_dir_all(path.parent().expect("it is in a folder")).expect("the folder can be made");
    fs::write(&path, bytes).expect("it can be written");
    path.display().to_string()
}

pub fn zip(name: &str, files: &Files<'_>) -> String {
    file(name, &zipped(files))
}

pub fn folder(name: &str, files: &Files<'_>) -> String {
    let _ = fs::remove_dir_all(scratch(name));
    for (path, bytes) in files {
        file(&format!("{name}/{path}"), bytes);
    }
    scratch(name).display().to_string()
}

pub fn grade(path: &str, options: &[&str]) -> Ended {
    replicarium(&[&["grade", "lose-an-ok", path], options].concat())
}

/// For each row, a field of the student and the score or the status.
pub fn results(rows: &Value, field: &str) -> Vec<String> {
    let result = |row: &Value| {
        let score = row["grade"]["score"].as_u64().map(|score| score.to_string());
        let outcome = score.as_deref().or(row["status"].as_str()).expect("it has a status").to_owned();
        format!("{} {outcome}", row["student"][field].as_str().expect("it is a string")).trim().to_owned()
    };
    rows.as_array().expect("it is a list").iter().map(result).collect()
}

#[track_caller]
pub fn assert_mentions(value: &Value, text: &str) {
    assert!(value.to_string().contains(text), "{value}");
}

#[test]
fn every_student_in_a_moodle_download_gets_one_row() {
    let utf16: Vec<u8> = format!("\u{feff}{GOOD}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let own_zip = zipped(&[("Student A_11_assignsubmission_file/a.toml", &partial()), (".DS_Store", b"x")]);
    let files: &Files<'_> = &[
        ("Student A_11_assignsubmission_file/a.TOML.txt", &utf16),
        ("Student B_12_assignsubmission_file/1.toml", &partial()),
        ("Student B_12_assignsubmission_file/2", PASS),
        ("Student B_12_assignsubmission_onlinetext/onlinetext.html", b"<p>Done.</p>"),
        ("Student C_13_assignsubmission_file/a.toml", PDF),
        ("Student D_14_assignsubmission_file/work.zip", &own_zip),
        ("Student E_15_assignsubmission_file/Thumbs.db", b"x"),
        ("Student F_16_assignsubmission_file/broken.zip", b"PK"),
        ("Étudiant G_17_assignsubmission_file_a.toml", PASS),
        ("__MACOSX/._a", b"x"),
    ];
    for path in [zip("moodle.zip", files), folder("moodle", files)] {
        let ended = grade(&path, &["--format", "json"]);
        let rows = ended.json();
        let expected = ["11 3", "12 3", "13 ungradable", "14 1", "15 ungradable", "16 ungradable", "17 3"];
        assert_eq!(results(&rows, "moodleId"), expected);
        assert_eq!(rows[6]["student"]["name"], "Étudiant G");
        assert_mentions(&rows[1]["notes"], "1.toml\\\" (1 of 3)");
        assert_mentions(&rows[2]["error"], "is a PDF");
        assert_mentions(&rows[5]["error"], "not a zip archive");
        assert!(ended.err.contains("ignored 3 system files"), "{}", ended.err);
        assert_eq!(ended.code, Some(1));
    }
}

#[test]
fn every_student_in_a_canvas_download_gets_one_row() {
    let files: &Files<'_> = &[
        ("astudent_21_901_notes.pdf", PDF),
        ("astudent_21_902_lose-an-ok-1.toml", PASS),
        ("bstudent_LATE_22_903_a.toml", &partial()),
        ("cstudent_23_text.html", b"<!DOCTYPE html>"),
    ];
    let rows = grade(&zip("canvas.zip", files), &["--format", "json"]).json();
    assert_eq!(results(&rows, "canvasId"), ["21 3", "22 1", "23 ungradable"]);
    assert_eq!((&rows[0]["late"], &rows[1]["late"]), (&false.into(), &true.into()));
}

#[test]
fn without_a_platform_a_folder_is_one_student_unless_it_holds_several() {
    let count =
        |files: &Files<'_>| results(&grade(&zip("plain.zip", files), &["--format", "json"]).json(), "name").len();
    let a = named("A");
    let b = named("B");
    let anonymous = GOOD.replace("name = \"=Ada\"\n", "").into_bytes();
    assert_eq!(count(&[("1/a.toml", &a), ("1/b.toml", &a), ("1/c.pdf", PDF), ("2/a.pdf", PDF)]), 2);
    assert_eq!(count(&[("all/a.toml", &a), ("all/b.pdf", PDF)]), 2);
    assert_eq!(count(&[("am/a.toml", &a), ("am/b.toml", &b), ("pm/a.toml", &anonymous), ("pm/b.toml", &anonymous)]), 4);
    assert_eq!(count(&[("am/1/a.toml", &a), ("am/2/a.pdf", PDF), ("pm/3/a.toml", &b)]), 3);
    assert_eq!(count(&[("am/a.toml", &a), ("am/b.toml", b"submission = 1\nname = \"B"), ("pm/a.toml", &a)]), 3);
    // These only look like Canvas's names.
    assert_eq!(count(&[("hw_1_2_a.toml", &a), ("hw_1_2_b.toml", &b)]), 2);
}

#[test]
fn a_roster_identifies_students_and_missing_submissions() {
    let roster = "ID;Name;E-mail\n61;Sample, Zoë;zoe@example.org\n100002;Student B;\n100003;Student C;\n\
                  100004;Twin;\n100005;Twin;\n";
    let roster = file("roster-plain.csv", roster.as_bytes());
    let files: &Files<'_> = &[
        ("100002_week3.pdf", PDF),
        ("lose-an-ok-61-a.toml", &named("zoe sample")),
        ("lose-an-ok-61-b.toml", &named("Twin")),
        ("lose-an-ok-61-c.toml", &named("Guest")),
        ("student-b/a.toml", &partial()),
    ];
    let ended = grade(&folder("roster-plain", files), &["--roster", &roster, "--format", "json"]);
    let rows = ended.json();
    let expected = ["100002 1", "61 3", "3", "3", "100003 missing", "100004 ungradable", "100005 ungradable"];
    assert_eq!(results(&rows, "id"), expected);
    for (row, note) in [(1, "name typed"), (2, "Matches several"), (3, "Not on the roster")] {
        assert_mentions(&rows[row]["notes"], note);
    }
    assert!(ended.err.contains("1 student submitted nothing: Student C\n"), "{}", ended.err);
}

#[test]
fn neither_an_equal_name_nor_an_unrelated_id_merges_two_students() {
    let roster = file("roster-twins.csv", b"id,name\n13,Twin\n11,Student C\n");
    let files: &Files<'_> =
        &[("Twin_11_assignsubmission_file/a.toml", PASS), ("Twin_12_assignsubmission_file/a.toml", &partial())];
    let rows = grade(&zip("twins.zip", files), &["--roster", &roster, "--format", "json"]).json();
    assert_eq!(results(&rows, "name"), ["Twin 3", "Twin 1", "Twin ungradable", "Student C missing"]);
}

#[test]
fn the_rows_of_namesakes_say_that_the_match_is_ambiguous() {
    // The roster's IDs equal the participant numbers only by chance.
    let roster = file("roster-namesakes.csv", b"name,id,email\nTwin,2,a@example.org\nTwin,1,b@example.org\n");
    let files: &Files<'_> =
        &[("Twin_1_assignsubmission_file/a.toml", PASS), ("Twin_2_assignsubmission_file/a.toml", &partial())];
    let download = zip("namesakes.zip", files);
    let rows = grade(&download, &["--roster", &roster, "--format", "json"]).json();
    assert_eq!(results(&rows, "email"), ["3", "1", "a@example.org ungradable", "b@example.org ungradable"]);
    for row in [2, 3] {
        assert_mentions(&rows[row]["error"], "the match is ambiguous");
        assert_mentions(&rows[row]["notes"], "Twin_2_assignsubmission_file");
    }
    for format in ["table", "html"] {
        let ended = grade(&download, &["--roster", &roster, "--format", format]);
        assert_eq!(ended.out.matches("the match is ambiguous").count(), 2, "{}", ended.out);
        assert!(!(ended.out + &ended.err).to_lowercase().contains("nothing"), "{format}");
    }
}

#[test]
fn notes_tell_namesakes_apart() {
    let roster =
        file("roster-notes.csv", b"Identifier,Name\nParticipant 1,Twin\nParticipant 2,Twin\nParticipant 3,Twin\n");
    let files: &Files<'_> =
        &[("Twin_1_assignsubmission_file/a.toml", PASS), ("Twin_2_assignsubmission_file/a.toml", PASS)];
    let ended = grade(&zip("notes.zip", files), &["--roster", &roster, "--format", "moodle", "--points", "3"]);
    for note in
        ["Twin (Moodle 1): Identical to the submission of Twin (Moodle 2)", "submitted nothing: Twin (Moodle 3)"]
    {
        assert!(ended.err.contains(note), "{}", ended.err);
    }
}

#[test]
fn a_canvas_file_never_goes_to_a_namesake() {
    let canvas = file("roster-canvas.csv", b"Student,ID,Section\n\"Lee, Sam\",18,A\n\"Roe, Kim\",19,A\n");
    let own = file("roster-own.csv", b"name,id\nSam Lee,s18\nKim Roe,s19\n");
    let partial = partial();
    // The members of a group share an attachment.
    let shared: &Files<'_> =
        &[("leesam_17_900_a.toml", PASS), ("leesam_18_901_a.toml", &partial), ("roekim_19_900_a.toml", PASS)];
    let among_others: &Files<'_> = &[("a.pdf", PDF), ("b.pdf", PDF), ("leesam_17_900_a.toml", PASS)];
    for (files, roster, field, expected) in [
        (shared, &canvas, "canvasId", &["17 3", "18 1", "19 3"][..]),
        (shared, &own, "id", &["3", "1", "s19 3", "s18 ungradable"]),
        (among_others, &canvas, "canvasId", &["ungradable", "ungradable", "17 3", "18 missing", "19 missing"]),
    ] {
        let rows = grade(&zip("canvas-namesakes.zip", files), &["--roster", roster, "--format", "json"]).json();
        assert_eq!(results(&rows, field), expected);
    }
}

#[test]
fn an_oversized_archive_is_rejected_and_a_students_archive_affects_only_that_student() {
    let huge = file("huge.zip", b"");
    fs::File::options().write(true).open(&huge).unwrap().set_len((512 << 20) + 1).unwrap();
    assert!(grade(&huge, &[]).refusal().contains("limit of 512 MiB"));
    fs::remove_file(huge).unwrap();
    let whole = zipped(&[("a.toml", PASS)]);
    assert!(grade(&file("cut.zip", &whole[..whole.len() / 2]), &[]).refusal().contains("damaged"));
    assert!(grade(&zip("litter.zip", &[(".DS_Store", b"x")]), &[]).refusal().contains("has no submissions"));

    let names: Vec<String> = (0..20_001).map(|number| format!("{number}.toml")).collect();
    let copies =
        |count: usize, bytes| zipped(&names[..count].iter().map(|name| (name.as_str(), bytes)).collect::<Vec<_>>());
    assert!(grade(&file("many.zip", &copies(20_001, b"".as_slice())), &[]).refusal().contains("the limit is 20000"));
    let spaces = vec![b' '; 300_000];
    let files: &Files<'_> = &[
        ("A_1_assignsubmission_file/a.zip", &copies(201, b"x".as_slice())),
        ("B_2_assignsubmission_file/a.zip", &copies(9, &spaces[..250_000])),
        ("C_3_assignsubmission_file/a.zip", &copies(21, PASS)),
        ("D_4_assignsubmission_file/a.toml", &spaces),
        ("E_5_assignsubmission_file/../../escaped.toml", PASS),
    ];
    let rows = grade(&zip("limits/inner/class.zip", files), &["--format", "json"]).json();
    for (row, limit) in ["the limit is 200", "more than 2 MiB", "the limit is 20;", "262144 bytes"].iter().enumerate() {
        assert_mentions(&rows[row]["error"], limit);
    }
    assert_eq!(rows[4]["grade"]["score"], 3);
    assert_eq!(fs::read_dir(scratch("limits")).unwrap().count(), 1);
}

#[cfg(unix)]
#[test]
fn an_autograder_does_not_follow_a_students_symlink() {
    let target = file("link-target.toml", PASS);
    let repository = folder("link", &[(".git/HEAD", b"x")]);
    std::os::unix::fs::symlink(target, format!("{repository}/a.toml")).unwrap();
    assert_mentions(&grade(&repository, &["--autograder", "--format", "json"]).json()[0]["error"], "symbolic link");
    assert_eq!(grade(&repository, &[]).code, Some(0));
}
