//! Earlier revisions of the built-in exercises keep their marks and their exit codes.

use crate::class::file;
use crate::replicarium;

#[test]
fn a_submission_to_an_earlier_revision_keeps_its_points() {
    for line in include_str!("earlier_marks.tsv").lines().skip(1) {
        let [id, revision, seed, answers, points] = line.split('\t').collect::<Vec<_>>()[..] else { panic!("{line}") };
        let head = format!("submission = 1\nexercise = '{id}'\nrevision = {revision}\nengine = '0.1.0'");
        let text = format!("{head}\nseed = {seed}\nanswers = {{ {answers} }}\n");
        let path = file(&format!("earlier-marks/{id}.toml"), text.as_bytes());
        let rows = replicarium(&["grade", id, &path, "--format", "json"]).json();
        assert_eq!(rows[0]["grade"]["score"].to_string(), points, "{rows}");
    }
}

#[test]
fn the_lint_warns_of_a_goal_that_is_too_easy_and_still_passes() {
    let lenient = include_str!("../../exercises/revisions/4/repair.toml");
    let solved_by_all =
        lenient.replace("repair_after = 10 s", "repair_after = 3 s") + "[[task.action]]\nid = 'wait'\nlabel = 'Wait'\n";
    for (text, warning) in
        [(lenient, "solves the task, but has feedback for a miss"), (&solved_by_all, "every design solves the task")]
    {
        let ended = replicarium(&["lint", &file("lint-warning/lenient.toml", text.as_bytes())]);
        assert!(ended.code == Some(0) && ended.out.contains(warning), "{}", ended.out);
    }
}
