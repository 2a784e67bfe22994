//! The scores of the whole built-in course fit into SCORM 1.2's suspend data.

use std::fmt::Write as _;

use fastrand::Rng;
use replicarium_course::progress::{Assigned, Learner, Shortening};
use replicarium_course::{BUILT_IN, Course, Kind};

use super::tab::read;

/// The whole course after hundreds of tries at three revisions of each exercise, with numbers that don't compress.
fn longest_progress(course: &Course, solved_percent: u8) -> String {
    let mut rng = Rng::with_seed(1);
    let mut text = "progress = 2\nlast = 'one-copy'\nlast_time = 1800000000\n".to_owned();
    for entry in &course.entries {
        let is_solved = rng.u8(..100) < solved_percent;
        let tries = rng.u32(1..999);
        let began = rng.u32(..);
        let _ = writeln!(
            text,
            "[[record]]\nexercise = '{}'\ndone = {is_solved}\ntries = {tries}\nbegan = {began}",
            entry.id
        );
        let latest = rng.u32(3..8);
        for revision in latest - 2..=latest {
            let maximum = if entry.kind.is_of_questions() { 1 } else { rng.u32(2..8) };
            let points = if is_solved && revision == latest { maximum } else { rng.u32(..maximum) };
            let _ = writeln!(text, "[[record.try]]\nrevision = {revision}\nseed = {}\nbegan = {began}", rng.u32(..));
            let _ = writeln!(text, "number = {}\nscore = {{ points = {points}, of = {maximum} }}", rng.u32(1..=tries));
            let start = if entry.kind == Kind::Lesson { 0 } else { rng.u32(..tries) };
            let streak = format!("first_seed = {}, start = {start}, varied = true", rng.u32(..100_000));
            let _ = if entry.kind.is_of_questions() {
                writeln!(text, "streak = {{ {streak}, answers = [{{ q = '{}' }}], tries = 1 }}", rng.u64(..))
            } else {
                writeln!(text, "text = '{:?}'", [(); 50].map(|()| rng.u32(..)))
            };
        }
        let _ = writeln!(text, "[record.draft]\ntime = {}\nseed = {}\nhints = 2", rng.u32(..), rng.u32(..));
    }
    text
}

#[test]
fn the_scores_of_the_whole_course_fit_into_4096_characters() {
    let course = Course::read("course.toml", include_str!("../../../exercises/course.toml")).expect("it is valid");
    assert_eq!(course.entries.len(), BUILT_IN.len());
    let assigned: Vec<Assigned> = course.entries.iter().map(|entry| Assigned::new(&entry.id, None)).collect();
    let learner = Learner::default().on_platform(true);
    for solved_percent in [0, 20, 50, 100] {
        let progress = read(&longest_progress(&course, solved_percent));
        let steps = (1..).map(|round| round * course.entries.len());
        let shortest =
            steps.map_while(|steps| progress.shortened(steps, Shortening::Answers)).last().expect("it has one");
        let mark = progress.mark(&learner, &assigned);
        assert_eq!(shortest.mark(&learner, &assigned), mark);
        // As `static/embed/record.js` packs it.
        let numbers = serde_json::json!({ "score": mark.score, "isComplete": false, "hasPassed": false });
        let record = serde_json::json!({ "progress": shortest.text(), "mark": numbers, "floor": numbers });
        let packed = miniz_oxide::deflate::compress_to_vec(record.to_string().as_bytes(), 6);
        let length = "r2:".len() + packed.len().div_ceil(3) * 4;
        assert!(length <= 4_096, "{length} characters with {solved_percent}% solved");
        println!("{length} characters with {solved_percent}% solved");
    }
}
