//! What `grade` writes for Moodle, Canvas, Excel and the teacher.

use std::fs;

use replicarium_course::{Exercise, Submission, text_of};
use replicarium_engine::world::Command;
use replicarium_session::Session;

use crate::class::{Files, PASS, PDF, file, folder, grade, partial, zip};
use crate::grade::GOOD;
use crate::{Ended, replicarium};

/// The lines of a CSV file, which must begin with a byte order mark.
fn lines(csv: &str) -> Vec<&str> {
    csv.strip_prefix('\u{feff}').expect("it has a byte order mark").lines().collect()
}

#[test]
fn the_moodle_file_is_a_grading_worksheet_on_the_assignments_scale() {
    let worksheet = "\u{feff}Identifier,\"Full name\",\"Email address\",Status,Grade,\"Maximum Grade\",\"Last modified (grade)\"\n\
                     \"Participant 11\",\"Zoë Sample\",zoe@example.org,Submitted,,100.00,-\n\
                     \"Participant 12\",\"Student B\",b@example.org,Submitted,,100.00,-\n\
                     \"Participant 13\",\"Student C\",c@example.org,\"No submission\",,100.00,-\n";
    let roster = file("worksheet.csv", worksheet.as_bytes());
    let files: &Files<'_> = &[
        ("Student B_12_assignsubmission_file/<b>.pdf", PDF),
        ("Zoë Sample_11_assignsubmission_file/a.toml", &partial()),
    ];
    let download = zip("gradebook-moodle.zip", files);
    let ended = grade(&download, &["--roster", &roster, "--format", "moodle"]);
    let starts = [
        "Identifier,Full name,Email address,ID number,Username,Grade,Maximum Grade,Last modified (grade),Feedback comments",
        "Participant 11,Zoë Sample,zoe@example.org,,,33.33,100,,",
    ];
    assert_eq!(lines(&ended.out).len(), starts.len());
    for (line, start) in lines(&ended.out).into_iter().zip(starts) {
        assert!(line.starts_with(start), "{line}");
    }
    assert!(ended.err.contains("note: Student B: \"<b>.pdf\" is a PDF"), "{}", ended.err);
}

#[test]
fn no_gradebook_is_written_while_its_students_or_its_scale_are_uncertain() {
    let worksheet = "Identifier,Full name,Status,Maximum Grade\nParticipant 11,Student A,Submitted,100.00\n";
    let export = "Student,ID,Section,Week 3 (417)\nPoints Possible,,,10\n\"A, Student\",21,Lab 1,\n";
    let own = "name,id\nStudent A,1001\nStudent B,1002\n";
    let in_moodle = "Student A_11_assignsubmission_file/a.toml";
    let in_canvas = "astudent_21_901_a.toml";
    let stale = worksheet.replace("Submitted", "No submission");
    for (path, roster, options, needed) in [
        (in_moodle, None, &["moodle", "--points", "3"][..], "needs --roster"),
        (in_canvas, None, &["canvas", "--points", "3"], "needs --roster"),
        (in_moodle, Some(own), &["moodle", "--points", "3"], "needs the assignment's grading worksheet"),
        (in_moodle, Some(worksheet), &["moodle", "--points", "10"], "out of 100, not 10"),
        (in_moodle, Some(stale.as_str()), &["moodle"], "download both again"),
        ("Red_12_assignsubmission_file/a.toml", Some(worksheet), &["moodle"], "Not on the roster"),
        ("hw_1_2_final.toml", Some(export), &["canvas", "--assignment", "Week 3"], "Not on the roster"),
        (in_canvas, Some(export), &["canvas", "--assignment", "Week 4"], "no assignment \"Week 4\""),
        (in_canvas, Some(own), &["canvas"], "give the maximum as --points"),
        ("1001/a.toml", Some(own), &["moodle"], "the maximum as --points"),
        ("1002/a.toml", Some(own), &["moodle", "--points", "3"], "name different students"),
        ("1002/a.toml", Some(own), &["canvas", "--points", "3"], "name different students"),
        ("a.toml", Some("name\nStudent A\n"), &["moodle", "--points", "3"], "needs an ID or an email address"),
        ("a.toml", Some("name\nStudent A\n"), &["canvas", "--points", "3"], "needs an ID or an email address"),
    ] {
        let download = zip("uncertain-marks.zip", &[(path, GOOD.replace("=Ada", "Student A").as_bytes())]);
        let roster = roster.map(|text| file("uncertain-marks.csv", text.as_bytes()));
        let to = file("uncertain-marks-grades.csv", b"earlier");
        let mut arguments = [&["--to", &to, "--format"], options].concat();
        arguments.extend(roster.iter().flat_map(|roster| ["--roster", roster]));
        let ended = grade(&download, &arguments);
        assert!(ended.refusal().contains(needed), "{path} {options:?}: {}", ended.err);
        assert_eq!(fs::read(to).unwrap(), b"earlier");
    }
}

/// Grades one participant with 1 of 3 points, with a worksheet that has this last column.
fn with_column(name: &str, heading: &str, cell: &str, format: &str) -> Ended {
    let other = if heading == "Status" { "Maximum Grade" } else { "Other" };
    let worksheet = format!("Identifier,Full name,{heading},{other}\nParticipant 11,Student A,\"{cell}\",3\n");
    let roster = file(&format!("{name}.csv"), worksheet.as_bytes());
    let download = zip(&format!("{name}.zip"), &[("Student A_11_assignsubmission_file/a.toml", &partial())]);
    grade(&download, &["--roster", &roster, "--format", format])
}

#[test]
fn work_that_the_moodle_worksheet_calls_late_gets_a_note() {
    for (status, is_late) in [
        ("Submitted for grading - 2 days 3 hours late", true),
        ("Submitted for grading - 5 mins late - Graded", true),
        ("Submitted for grading - Extension granted until: Friday, 1 May 2026, 9:00 AM", false),
    ] {
        assert_eq!(with_column("late", "Status", status, "json").json()[0]["late"], is_late, "{status}");
        assert_eq!(with_column("late", "Status", status, "moodle").err.contains("Student A: Submitted late."), is_late);
    }
}

#[test]
fn a_moodle_maximum_may_have_any_number_of_decimals() {
    for (maximum, grade) in
        [("100.000", "33.33,100"), ("100,00000", "33.33,100"), ("7.500", "2.5,7.5"), ("30", "10,30")]
    {
        let ended = with_column("maximum", "Maximum Grade", maximum, "moodle");
        assert!(ended.out.contains(&format!("Student A,,,,{grade},")), "{}{}", ended.out, ended.err);
    }
    assert!(with_column("maximum", "Maximum Grade", "7.125", "moodle").refusal().contains("change it on the platform"));
}

#[test]
fn points_are_not_written_for_a_moodle_scale() {
    let ended = with_column("scale", "Scale", "Fail\n Pass", "moodle");
    assert!(ended.refusal().contains("the scale \"Fail, Pass\""), "{}", ended.err);
    assert_eq!(with_column("scale", "Scale", "Fail\n Pass", "json").json()[0]["grade"]["score"], 1);
}

#[test]
fn the_canvas_file_has_the_assignments_column_and_points() {
    let export = "Student,ID,SIS User ID,SIS Login ID,Section,Week 3 (417),Current Score\n,,,,,Manual Posting,\n\
                  \x20   Points Possible,,,,,6.00,(read only)\n\"Sample, Zoë\",21,007,zoe,Lab 1,,\n\"B, Student\",22,008,b,Lab 2,4,\n";
    let roster = file("canvas-export.csv", export.as_bytes());
    let download = zip("gradebook-canvas.zip", &[("samplezoë_21_901_a.toml", &partial())]);
    let ended = grade(&download, &["--roster", &roster, "--format", "canvas", "--assignment", "week 3"]);
    let expected = [
        "Student,ID,SIS User ID,SIS Login ID,Section,Week 3 (417)",
        "Points Possible,,,,,6",
        "\"Sample, Zoë\",21,007,zoe,Lab 1,2",
    ];
    assert_eq!(lines(&ended.out), expected);
    // Canvas would treat a number in the ID column as one of its own user IDs.
    let own = file("canvas-own.csv", "name,id\nZoë Sample,007\nStudent B,21\n".as_bytes());
    let ended = grade(&download, &["--roster", &own, "--format", "canvas", "--points", "3"]);
    assert_eq!(lines(&ended.out)[2..], ["Zoë Sample,21,007,,,1"]);
}

#[test]
fn an_option_that_does_not_fit_is_refused() {
    let class = folder("gradebook-unknown", &[("a.toml", PASS)]);
    assert!(grade(&class, &["--points", "10"]).refusal().contains("--points needs --format"));
    let submission = format!("{class}/a.toml");
    assert!(grade(&submission, &["--to", &submission]).refusal().contains("would overwrite"));
}

#[test]
fn the_csv_keeps_its_released_columns_and_has_a_byte_order_mark_only_for_excel() {
    let submission = file("excel/a.toml", GOOD.replace("=Ada", "Zoë;=1+1").as_bytes());
    let plain = grade(&submission, &["--format", "csv"]).out;
    assert!(plain.starts_with("submission,name,seed,score,maximum,passed,lost,goes-on,error,notes,student_name,"));
    assert!(plain.contains(",\"Zoë;'=1+1\",61,"), "{plain}");
    let to = file("excel/grades.csv", b"");
    assert_eq!(grade(&submission, &["--format", "excel", "--to", &to]).out, "");
    assert_eq!(fs::read_to_string(to).unwrap(), format!("\u{feff}{plain}"));
}

/// The teacher's page, from the author's file. The npm package's own copy has no wrong tries.
fn teachers_page(submissions: &str, options: &[&str]) -> String {
    replicarium(&[&["grade", "exercises/lose-an-ok.toml", submissions, "--format", "html"], options].concat()).out
}

/// The text of the page between a heading and the next one.
fn section<'a>(page: &'a str, heading: &str) -> &'a str {
    page.split("<h2>").find(|section| section.starts_with(heading)).expect("the page has the section")
}

#[test]
fn the_teachers_page_has_scores_mistakes_and_a_replay_of_each_attempt() {
    let hostile = GOOD.replace("=Ada", "<script>alert(1)</script>");
    let files: &Files<'_> =
        &[("a.toml", hostile.as_bytes()), ("b.toml", &partial()), ("c.toml", &partial()), ("d.pdf", PDF)];
    let page = teachers_page(&folder("page", files), &["--site", "https://example.org/r/#/course"]);
    assert!(!page.contains("<script") && page.contains("&lt;script&gt;"), "{page}");
    assert!(section(&page, "Scores").contains("1 of 3</th><td class=\"short\">2 (67%)"), "{page}");
    let missed = section(&page, "Most missed");
    assert!(missed.contains("(lost)</th><td class=\"short\">2 (67%)") && !missed.contains("goes-on"), "{missed}");
    // Two wrong tries miss this criterion; the second is the one that kills the primary late.
    let exercise = Exercise::parse("lose-an-ok.toml", text_of("lose-an-ok").unwrap()).unwrap();
    let beliefs = section(&page, "Most common");
    assert!(beliefs.contains(exercise.wrong[1].belief.as_ref().unwrap()) && beliefs.matches("scope").count() == 1);

    let links: Vec<&str> = page.split("href=\"https://example.org/r/#").skip(1).collect();
    let kills = links.iter().map(|rest| {
        let session = Session::from_link(rest.split('"').next().unwrap()).unwrap();
        let kill = session.commands().iter().find(|timed| matches!(timed.command, Command::Kill { .. })).unwrap();
        kill.at.since(session.start()).as_micros()
    });
    assert_eq!(kills.collect::<Vec<_>>(), [338_000, 900_000, 900_000]);
    assert_eq!(grade("a", &["--format", "html", "--site", "javascript:alert(1)"]).code, Some(2));
}

#[test]
fn the_teachers_page_names_the_belief_behind_a_wrong_answer() {
    let exercise = Exercise::parse("one-copy.toml", text_of("one-copy").unwrap()).unwrap();
    let question = exercise.asked().next().unwrap();
    let answered = |id: &str| {
        let mut submission = Submission::new(&exercise);
        submission.answers.insert(question.id.clone(), id.to_owned());
        submission
    };
    let is_wrong = |id: &str| !exercise.check_try(&answered(id)).unwrap().criteria[0].passed;
    let wrong = question.answers.iter().find(|answer| is_wrong(&answer.id)).unwrap();
    let path = file("page-answer.toml", answered(&wrong.id).text().unwrap().as_bytes());
    let page = replicarium(&["grade", "one-copy", &path, "--format", "html"]).out;
    let belief = wrong.belief.as_ref().unwrap().replace('"', "&quot;");
    assert!(section(&page, "Most common").contains(&belief), "{page}");
}

#[test]
fn the_teachers_page_says_when_it_cannot_tell_the_beliefs() {
    let exercise = Exercise::parse("lose-an-ok.toml", text_of("lose-an-ok").unwrap()).unwrap();
    let copy = file("page-copy/lose-an-ok.toml", exercise.student_copy().unwrap().as_bytes());
    let page = replicarium(&["grade", &copy, &file("page-copy/a.toml", &partial()), "--format", "html"]).out;
    let beliefs = section(&page, "Most common");
    assert!(beliefs.contains("can't tell") && !beliefs.contains("No submission matches"), "{beliefs}");
    let page = teachers_page(&file("page-copy/b.toml", PASS), &[]);
    assert!(section(&page, "Most common").contains("No submission matches"), "{page}");
}

#[test]
fn a_moodle_draft_counts_only_on_request() {
    for status in ["Draft (not submitted) -  - ", "Reopened"] {
        let ended = with_column("draft", "Status", status, "moodle");
        assert_eq!(lines(&ended.out).len(), 1, "{}", ended.out);
        assert!(
            ended.err.contains("never submitted") && ended.err.contains("--drafts it gets 1 of 3"),
            "{}",
            ended.err
        );
    }
    let roster = file("drafts.csv", b"Identifier,Full name,Status\nParticipant 11,Student A,Draft (not submitted)\n");
    let download = zip("drafts.zip", &[("Student A_11_assignsubmission_file/a.toml", &partial())]);
    let row = &grade(&download, &["--roster", &roster, "--drafts", "--format", "json"]).json()[0];
    assert_eq!(row["grade"]["score"], 1);
    assert_eq!(row["notes"][1], "Uploaded as a draft, and never submitted.");
}

#[test]
fn a_worksheet_in_another_language_has_its_drafts_late_work_and_groups() {
    let header = "ID,Vollständiger Name,Status,Gruppe,Bewertung,Bestwertung,Zuletzt geändert (Bewertung)";
    let worksheet = format!(
        "{header}\nTeilnehmer/in11,Student A,Zur Bewertung abgegeben - 2 Tage zu spät,Rot,,\"6,00\",-\n\
         Teilnehmer/in12,Student B,Entwurf (nicht abgegeben),Blau,,\"6,00\",-\n"
    );
    let roster = file("german.csv", worksheet.as_bytes());
    let files = ["Rot_12_assignsubmission_file/a.toml", "Blau_11_assignsubmission_file/a.toml"];
    let download = zip("german.zip", &files.map(|path| (path, PASS)));
    let ended = grade(&download, &["--roster", &roster, "--format", "moodle"]);
    assert!(ended.out.contains("Teilnehmer/in11,Student A,,,,6,6,"), "{}{}", ended.out, ended.err);
    assert!(!ended.out.contains("Student B"), "{}", ended.out);
    assert!(ended.err.contains("Student A: Submitted late."), "{}", ended.err);
}
