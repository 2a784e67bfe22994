//! `grade` on the submissions of groups. No grade may go to a student outside the group.

use replicarium_course::assigned_seed;

use crate::Ended;
use crate::class::{Files, PASS, assert_mentions, file, grade, partial, results, zip};
use crate::grade::GOOD;

const CANVAS_GROUPS: &str = "name,canvas_user_id,user_id,login_id,sections,group_name,canvas_group_id,group_id\n\
                             \"A, Student\",21,001,a,Lab 1,Team_1,7,\n\"B, Student\",22,002,b,Lab 1,Team_1,7,\n\
                             \"C, Student\",1,003,c,Lab 2,Team 2,8,\n\"D, Student\",24,004,d,Lab 2,Team 2,9,\n";

/// A Moodle worksheet with the students A, B, C… as the participants 11, 12, 13…, in these groups.
fn worksheet(groups: &[&str]) -> String {
    let row = |((group, letter), number): ((&&str, char), u32)| {
        format!("Participant {number},Student {letter},{letter}@example.org,Submitted for grading,{group},100.00\n")
    };
    let rows: String = groups.iter().zip('A'..='Z').zip(11..).map(row).collect();
    format!("Identifier,Full name,Email address,Status,Group,Maximum Grade\n{rows}")
}

fn run(name: &str, roster: &str, files: &Files<'_>, options: &[&str]) -> Ended {
    let roster = file(&format!("groups/{name}.csv"), roster.as_bytes());
    grade(&zip(&format!("groups/{name}.zip"), files), &[&["--roster", &roster], options].concat())
}

#[test]
fn each_member_of_a_moodle_group_gets_its_grade() {
    let roster = worksheet(&["Red", "Blue", "Red", "R&D_1", "Green"]);
    // Each group's ID is the participant number of a student in another group.
    let files: &Files<'_> = &[
        ("Green_11_assignsubmission_file_a.toml", PASS),
        ("Ramp;D 1_13_assignsubmission_file/a.toml", &partial()),
        ("Red_12_assignsubmission_file/a.toml", PASS),
    ];
    let rows = run("moodle", &roster, files, &["--format", "json"]).json();
    assert_eq!(results(&rows, "moodleId"), ["15 3", "14 1", "11 3", "13 3", "12 missing"]);
    let revision = "Graded against revision 1; the current revision is 2.";
    let notes = [revision, "Submitted by the group \"Red\".", "Identical to the submission of Student E."];
    assert_eq!(rows[2]["notes"], serde_json::json!(notes));
    let csv = run("moodle", &roster, files, &["--format", "moodle"]).out;
    assert!(csv.contains("Participant 13,Student C,C@example.org,,,100,") && !csv.contains("Student B"), "{csv}");
}

#[test]
fn a_download_with_a_folder_for_each_member_is_matched_by_participant() {
    let files: &Files<'_> = &[("Red-Student B_12_assignsubmission_file_/a.toml", PASS)];
    let rows = run("members", &worksheet(&["Blue", "Red"]), files, &["--format", "json"]).json();
    assert_eq!(results(&rows, "moodleId"), ["12 3", "11 missing"]);
}

#[test]
fn no_gradebook_is_written_if_a_moodle_folder_has_no_certain_owner() {
    let groups = worksheet(&["Red", "Team 1", "Team_1", "Default group"]);
    let other = "Identifier,Full name\nParticipant 11,Student A\nParticipant 12,Al\n";
    for (roster, folders, reason) in [
        (groups.as_str(), &["Green_12"][..], "has no group \"Green\""),
        (&groups, &["Green_99"], "has no group \"Green\""),
        (&groups, &["Team 1_11"], "Several groups on the roster match"),
        (&groups, &["Red_12", "Red_13"], "Several submissions match"),
        (&groups, &["Default group"], "without a group"),
        (other, &["Team Alpha_12"], "gives the number of \"Team Alpha\" to \"Al\""),
    ] {
        let paths: Vec<String> = folders.iter().map(|name| format!("{name}_assignsubmission_file/a.toml")).collect();
        let files: Vec<_> = paths.iter().map(|path| (path.as_str(), PASS)).collect();
        let ended = run("uncertain", roster, &files, &["--format", "moodle"]);
        assert!(ended.refusal().contains(reason), "{}", ended.err);
        let rows = run("uncertain", roster, &files, &["--format", "json"]).json();
        assert!(!results(&rows, "moodleId").iter().any(|row| row.ends_with(" 3")), "{rows}");
    }
}

#[test]
fn the_status_separates_two_moodle_groups_with_the_same_name() {
    let roster = worksheet(&["Red", "Red"]).replacen("Submitted for grading", "No submission", 1);
    let rows = run("status", &roster, &[("Red_11_assignsubmission_file/a.toml", PASS)], &["--format", "json"]).json();
    assert_eq!(results(&rows, "moodleId"), ["12 3", "11 missing"]);
}

#[test]
fn a_group_with_a_similar_name_is_mentioned_and_gets_no_grade() {
    let files: &Files<'_> = &[("Team 11_12_assignsubmission_file/a.toml", PASS)];
    let rows = run("similar", &worksheet(&["Team 11", "team 1.1"]), files, &["--format", "json"]).json();
    assert_eq!(results(&rows, "moodleId"), ["11 3", "12 missing"]);
    assert_mentions(&rows[0]["notes"], "team 1.1");
}

#[test]
fn anonymous_moodle_submissions_are_matched_by_number() {
    let files: &Files<'_> = &[("Participant_11_assignsubmission_file/a.toml", PASS)];
    for roster in ["Identifier,Grade\nParticipant 11,\n", "Identifier,Full name\nParticipant 11,Student A\n"] {
        assert_eq!(results(&run("anonymous", roster, files, &["--format", "json"]).json(), "moodleId"), ["11 3"]);
    }
}

#[test]
fn without_a_worksheet_the_number_of_a_moodle_folder_is_no_student_id() {
    let download = zip("groups/alone.zip", &[("Red_12_assignsubmission_file/a.toml", PASS)]);
    let csv = grade(&download, &["--format", "csv"]).out;
    assert!(csv.ends_with(",Red,,,graded,\n"), "{csv}");
}

#[test]
fn a_total_row_and_a_group_in_full_width_letters_are_reported() {
    let roster = worksheet(&["Red", "Ｒｅｄ"]) + "Total,2,,,,\n";
    let ended = run("notes", &roster, &[("Red_12_assignsubmission_file/a.toml", PASS)], &["--format", "json"]);
    assert_eq!(results(&ended.json(), "moodleId"), ["11 3", "12 missing"]);
    assert_mentions(&ended.json()[0]["notes"], "also has a group");
    for note in ["line 3: the group \"Ｒｅｄ\" differs from \"Red\"", "line 4: skipped the row \"Total\""] {
        assert!(ended.err.contains(note), "{}", ended.err);
    }
}

#[test]
fn the_members_in_an_own_roster_do_not_inherit_the_number_in_the_path() {
    let roster = "name,id,group\nStudent A,1,Red\nStudent B,2,Red\nStudent C,3,Blue\nStudent D,4,Blue\n";
    for (field, paths) in [
        ("moodleId", ["Red_12_assignsubmission_file/a.toml", "Student C_13_assignsubmission_file/a.toml"]),
        ("canvasId", ["red_12_901_a.toml", "studentc_13_902_a.toml"]),
    ] {
        let rows = run("own", roster, &paths.map(|path| (path, PASS)), &["--format", "json"]).json();
        assert_eq!(results(&rows, "id"), ["1 3", "2 3", "3 3", "4 missing"]);
        assert_eq!(results(&rows, field), ["3", "3", "13 3", "missing"]);
    }
}

#[test]
fn each_member_of_a_canvas_group_gets_its_grade() {
    let files: &Files<'_> = &[("team2_24_902_a.toml", &partial()), ("team_1_LATE_22_901_a.toml", PASS)];
    let options = ["--format", "canvas", "--assignment", "Week 3", "--points", "6"];
    let ended = run("canvas", CANVAS_GROUPS, files, &options);
    let expected =
        ["\"D, Student\",24,004,d,Lab 2,2", "\"A, Student\",21,001,a,Lab 1,6", "\"B, Student\",22,002,b,Lab 1,6"];
    assert_eq!(ended.out.lines().skip(2).collect::<Vec<_>>(), expected, "{}", ended.err);
    assert_eq!(ended.err.matches("Submitted late.").count(), 2, "{}", ended.err);
}

#[test]
fn the_best_file_of_a_canvas_group_counts_whoever_uploaded_it() {
    let files: &Files<'_> = &[("team_1_21_901_a.toml", &partial()), ("team_1_22_902_a.toml", PASS)];
    let rows = run("two-files", CANVAS_GROUPS, files, &["--format", "json"]).json();
    assert_eq!(results(&rows, "canvasId"), ["21 3", "22 3", "1 missing", "24 missing"]);
}

#[test]
fn canvas_members_who_are_graded_individually_keep_their_own_grades() {
    let rows = run("individual", CANVAS_GROUPS, &[("astudent_21_901_a.toml", PASS)], &["--format", "json"]).json();
    assert_eq!(results(&rows, "canvasId"), ["21 3", "22 missing", "1 missing", "24 missing"]);
}

#[test]
fn a_canvas_gradebook_has_no_groups_so_the_row_names_the_file_that_does() {
    let roster = "Student,ID,Section\n\"A, Student\",21,Lab 1\n\"B, Student\",22,Lab 1\n";
    let rows = run("gradebook", roster, &[("red_21_901_a.toml", PASS)], &["--format", "json"]).json();
    assert_eq!(results(&rows, "canvasId"), ["21 3", "22 missing"]);
    assert_mentions(&rows[0]["notes"], "group set's CSV file");
}

#[test]
fn the_variant_of_any_member_counts_for_the_group() {
    let seed = assigned_seed("week-3", "B@example.org", "lose-an-ok");
    let submission = GOOD.replace("seed = 61", &format!("seed = {seed}"));
    let files = ["Blue_2_assignsubmission_file/a.toml", "Red_1_assignsubmission_file/a.toml"];
    let files = files.map(|path| (path, submission.as_bytes()));
    let options = ["--assignment-key", "week-3", "--format", "json"];
    let rows = run("variant", &worksheet(&["Red", "Red", "Blue"]), &files, &options).json();
    assert_eq!([0, 1, 2].map(|row| rows[row]["status"].as_str().unwrap()), ["ungradable", "graded", "graded"]);
}
