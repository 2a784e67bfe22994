//! In random classes, every format and platform shows the mark that was earned.

mod class;
mod platforms;

use std::collections::BTreeMap;

use fastrand::Rng;

use self::class::{Class, Download};
use self::platforms::{Canvas, LANGUAGES, Moodle, Table, number};
use crate::class::file;
use crate::{Ended, depth, is_npm, replicarium};

/// Rounding to hundredths of three points or more changes a percentage by less.
const ROUNDING_PERCENT: f64 = 0.35;

struct Trial {
    name: String,
    rng: Rng,
    class: Class,
    course: String,
}

fn trials(test: &str) -> impl Iterator<Item = Trial> {
    let seeds = if is_npm() { 1 } else { depth::count(9, 300) };
    (0..seeds).zip((1..=9).cycle()).map(move |(seed, id_digits)| {
        let name = format!("marks/{test}-{seed}");
        let mut rng = Rng::with_seed(seed);
        let class = Class::draw(&mut rng, id_digits);
        Trial { course: class.write_course(&name), name, rng, class }
    })
}

impl Trial {
    fn grade(&self, download: Download, options: &[&str]) -> Ended {
        let answers = self.class.write_answers(&self.name, download);
        let ended = replicarium(&[&["grade", &self.course, &answers, "--format"], options].concat());
        assert_ne!(ended.code, Some(2), "{}: {}", self.name, ended.err);
        ended
    }

    fn roster(&self, text: &str) -> String {
        file(&format!("{}.csv", self.name), text.as_bytes())
    }

    /// In the order of the students.
    fn totals(&self) -> Vec<f64> {
        let rows = self.grade(Download::Folders, &["json"]).json();
        rows.as_array().expect("a list").iter().map(|row| row["total"].as_f64().expect("a total")).collect()
    }

    #[track_caller]
    fn assert_earned(&self, percentages: &BTreeMap<u32, f64>) {
        assert_eq!(percentages.len(), self.class.students.len(), "{}: each student has one row", self.name);
        for student in &self.class.students {
            let earned = self.class.percent(student);
            let shown = percentages[&student.id];
            let is_right = (shown - earned).abs() < ROUNDING_PERCENT && (shown < 100.0) == (earned < 100.0);
            assert!(is_right, "{}: {} earned {earned} %, but has {shown} %", self.name, student.id);
        }
    }
}

#[test]
fn each_student_has_one_row_and_all_formats_agree() {
    for trial in trials("formats") {
        let Trial { name, class, course, .. } = &trial;
        let totals = trial.totals();
        let ids = class.students.iter().map(|student| student.id);
        trial.assert_earned(&ids.zip(totals.iter().map(|total| 100.0 * total / class.maximum())).collect());
        for format in ["csv", "excel"] {
            let table = Table::read(&trial.grade(Download::Folders, &[format]).out);
            let column = table.rows.iter().map(|row| number(&row[table.column("total_score")]));
            assert_eq!(column.collect::<Vec<_>>(), totals, "{name}");
        }
        let table = trial.grade(Download::Folders, &["table"]).out;
        let page = trial.grade(Download::Folders, &["html"]).out;
        for ((line, row), total) in table.lines().skip(4).zip(page.split("<tr>").skip(2)).zip(&totals) {
            assert!(line.ends_with(&format!(" {total}")), "{name}: {line}");
            assert!(row.contains(&format!(">{total}</td><td>")), "{name}: {row}");
        }
        let first = format!("{}/{}", class.write_answers(name, Download::Folders), class.students[0].id);
        let score = |format| {
            replicarium(&["grade", course, &first, "--autograder", "--format", format]).json()["score"]
                .as_f64()
                .unwrap()
        };
        assert!((score("gradescope") - totals[0]).abs() < 1e-9, "{name}");
        assert!((score("prairielearn") * class.maximum() - totals[0]).abs() < 1e-9, "{name}");
        // Classroom 50 gets whole points for each of up to three exercises.
        assert!((0.0..3.0).contains(&(totals[0] - score("classroom50"))), "{name}");
    }
}

#[test]
fn a_roster_gives_each_student_their_own_files_in_any_layout() {
    for trial in trials("layouts") {
        let class = &trial.class;
        let lines: Vec<String> = class.students.iter().map(|one| format!("{},{}", one.name, one.id)).collect();
        let roster = trial.roster(&format!("name,id\n{}", lines.join("\n")));
        for download in [Download::Folders, Download::Nested, Download::Shared] {
            let report = trial.grade(download, &["csv", "--roster", &roster]).out;
            assert!(!report.contains("Check who made"), "{report}");
            let table = Table::read(&report);
            let percentages = table.rows.iter().map(|row| {
                let id = row[table.column("student_id")].parse().expect(&report);
                (id, 100.0 * number(&row[table.column("total_score")]) / class.maximum())
            });
            trial.assert_earned(&percentages.collect());
        }
    }
}

#[test]
fn handing_in_more_or_in_another_order_never_lowers_a_mark() {
    for mut trial in trials("more") {
        let before = trial.totals();
        for student in &mut trial.class.students {
            trial.rng.shuffle(&mut student.answers);
        }
        assert_eq!(trial.totals(), before, "{}", trial.name);
        for index in 0..before.len() {
            let answer = trial.class.draw_answer(&mut trial.rng);
            trial.class.students[index].answers.insert(trial.rng.usize(..2), answer);
        }
        let after = trial.totals();
        assert_eq!(after.len(), before.len(), "{}", trial.name);
        assert!(after.iter().zip(&before).all(|(after, before)| after >= before), "{}", trial.name);
    }
}

#[test]
fn canvas_shows_the_percentage_that_was_earned() {
    for trial in trials("canvas") {
        let first = trial.class.exercises[0].maximum();
        let import = |heading: &str, points: f64, options: &[&str]| {
            let canvas = Canvas { assignments: BTreeMap::from([(heading.to_owned(), points)]) };
            let roster = trial.roster(&canvas.export(&trial.class.students));
            let ended = trial.grade(Download::Canvas, &[&["canvas", "--roster", &roster], options].concat());
            (canvas.import(&ended.out), ended.err)
        };
        trial.assert_earned(&import("Essay (7)", 50.0, &[]).0);
        trial.assert_earned(&import("e0 (7)", first, &[]).0);
        trial.assert_earned(&import("Course (7)", 100.0, &["--points", "10"]).0);
        let (_, notes) = import("e0 (7)", first + 1.0, &[]);
        assert!(notes.contains("Canvas will compute another total"), "{notes}");
    }
}

#[test]
fn moodle_shows_the_percentage_that_was_earned() {
    for (mut trial, language) in trials("moodle").zip(LANGUAGES.into_iter().cycle()) {
        let moodle = Moodle { language, maximum: trial.rng.u32(3..=100).into() };
        let roster = trial.roster(&moodle.export(&trial.class.students));
        trial.assert_earned(&moodle.import(&trial.grade(Download::Moodle, &["moodle", "--roster", &roster]).out));

        // An exercise that is graded alone gives the same share as in its course.
        trial.course += "/e0.toml";
        let grades = moodle.import(&trial.grade(Download::Moodle, &["moodle", "--roster", &roster]).out);
        for student in &trial.class.students {
            let shown = grades.get(&student.id).copied().unwrap_or_default();
            assert!((shown - 100.0 * trial.class.share(student, 0)).abs() < ROUNDING_PERCENT, "{}", trial.name);
        }
    }
}
