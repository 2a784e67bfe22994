//! Files that are generated from the exercises, or that must list all of them.

use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use replicarium_course::{BUILT_IN, Course, EARLIER_REVISIONS, Exercise, Kind, revision_name};

use super::all;

#[test]
fn every_file_is_built_in() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("exercises");
    let names =
        fs::read_dir(folder).expect("the folder is there").map(|entry| entry.expect("it can be read").file_name());
    let mut files: Vec<String> = names.filter_map(|name| name.into_string().ok()).collect();
    files.retain(|name| !["course.toml", "revisions", "workshop"].contains(&name.as_str()));
    files.sort();
    let mut built_in: Vec<String> = BUILT_IN.iter().map(|(id, _)| format!("{id}.toml")).collect();
    built_in.sort();
    assert_eq!(files, built_in);
}

#[test]
fn every_earlier_revision_is_built_in_and_opens() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("exercises/revisions");
    let files = fs::read_dir(folder)
        .expect("it is there")
        .flatten()
        .map(|one| fs::read_dir(one.path()).expect("a folder").count());
    assert_eq!(files.sum::<usize>(), EARLIER_REVISIONS.len());
    for (name, text) in EARLIER_REVISIONS {
        let earlier = Exercise::parse(&format!("{name}.toml"), text).expect("it opens");
        assert_eq!(revision_name(&earlier.id, earlier.revision), *name);
    }
}

#[test]
fn a_student_copy_lacks_only_the_solutions_wrong_tries_and_teachers_notes() {
    for (name, text) in BUILT_IN.iter().chain(EARLIER_REVISIONS) {
        let parse = |text: &str| Exercise::parse(&format!("{name}.toml"), text).expect("it reads well");
        let whole = parse(text);
        let copy = parse(&whole.student_copy().expect("it is TOML"));
        let source = copy.source.clone();
        assert_eq!(copy, Exercise { solutions: Vec::new(), wrong: Vec::new(), teacher: None, source, ..whole });
    }
}

/// `REPLICARIUM_BLESS=1` regenerates `course.toml` from the exercises.
#[test]
fn the_course_map_matches_the_exercises() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("exercises/course.toml");
    let source = fs::read_to_string(&path).expect("it is there");
    let course = Course::read("course.toml", &source).expect("it reads well").with(&all());
    let text = course.text() + &source[source.find("\n[needs]").expect("it names the lessons that challenges need")..];
    if std::env::var_os("REPLICARIUM_BLESS").is_some() {
        fs::write(&path, text).expect("it can be written");
        return;
    }
    assert_eq!(source, text, "run it once with REPLICARIUM_BLESS=1");
    Course::read("course.toml", &source).expect("each part that a lesson names is there");
}

/// `REPLICARIUM_BLESS=1` regenerates the page for teachers from the exercises.
#[test]
fn the_page_for_teachers_lists_every_exercise() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/teaching/lessons.md");
    let text = page_for_teachers(&all());
    if std::env::var_os("REPLICARIUM_BLESS").is_some() {
        fs::write(&path, text).expect("it can be written");
        return;
    }
    let found = fs::read_to_string(&path).unwrap_or_default();
    assert_eq!(found, text, "run it once with REPLICARIUM_BLESS=1");
}

fn page_for_teachers(exercises: &[Exercise]) -> String {
    let mut text = "# What each lesson teaches\n\n\
                    Each file in [`exercises/`](../../exercises) says under `[teacher]` what it teaches, which \
                    misconceptions it addresses and what it simplifies.\n\
                    The npm package has those notes in its `docs/teaching/lessons.md`. The site has only each \
                    exercise's goal, because students read it. A misconception without a \
                    source is an assumption of the exercise.\n"
        .to_owned();
    for (kind, heading) in [
        (Kind::Lesson, "Lessons"),
        (Kind::Build, "Build it"),
        (Kind::Break, "Break it"),
        (Kind::Diagnose, "Diagnose it"),
        (Kind::Order, "Order it"),
    ] {
        let _ = write!(text, "\n## {heading}\n\n| title | address | minutes |\n|---|---|---|\n");
        for exercise in exercises.iter().filter(|exercise| exercise.kind == kind) {
            let id = &exercise.id;
            let title = &exercise.title;
            let minutes = exercise.minutes;
            let _ = writeln!(text, "| {title} | `#/course/{id}` | {minutes} |");
        }
    }
    text
}
