//! Frozen exercises, each with a submission that solved it.

use replicarium_course::{ENGINE_VERSION, Exercise, Outline, Submission, assigned_seed};
use replicarium_engine::sim::{ServerId, Span, Time};
use replicarium_engine::world::Command;

use super::{
    ENGINE_OF_3FAA378B, ENGINE_OF_44D605F6, ENGINE_OF_15777D78, ENGINE_OF_A496FD34, ENGINE_OF_EAB82651,
    ENGINE_OF_FDA7DA14, assert_notice_names, text,
};

fn open(id: &str) -> (Exercise, Submission) {
    open_of("fa610d4f", id)
}

fn open_of(release: &str, id: &str) -> (Exercise, Submission) {
    let file = format!("{id}.toml");
    let exercise = Exercise::parse(&file, &text(&format!("{release}/exercises/{file}"))).expect("the exercise opens");
    let submission = Submission::read(&file, &text(&format!("{release}/submissions/{file}"))).expect("it opens");
    (exercise, submission)
}

#[test]
fn submissions_get_the_same_points_and_a_notice() {
    for (id, points) in [("lose-an-ok", 3), ("survive-any-server", 5), ("whose-ack-is-late", 3)] {
        let (exercise, submission) = open(id);
        let graded = exercise.check_try(&submission).expect("it is graded");
        assert_eq!((graded.score, graded.maximum, graded.passed), (points, points, true), "{id}");
        assert_eq!((graded.name.as_deref(), graded.seed), (Some("Ada \"L.\" Müller"), 61), "{id}");
        let notice = submission.engine_notice().expect("an earlier engine made it");
        assert!(notice.contains("version 0.1.0 of the engine") && notice.contains(ENGINE_VERSION), "{notice}");
        assert_eq!(graded.notes, [notice], "{id}");
    }
}

#[test]
fn submissions_for_raft_and_quorums_get_the_same_points() {
    for (id, points) in [("longest-log-wins", 3), ("miss-the-quorum", 3), ("size-the-quorums", 4)] {
        let (exercise, submission) = open_of("44d605f6", id);
        let graded = exercise.check_try(&submission).expect("it is graded");
        assert_eq!((graded.score, graded.maximum, graded.passed), (points, points, true), "{id}");
        assert_notice_names(submission.engine_notice(), ENGINE_OF_44D605F6);
    }
}

#[test]
fn submissions_graded_by_a_restore_the_durability_model_or_a_search_get_the_same_points() {
    for (id, points) in [("plan-the-recovery", 4), ("eight-nines", 4), ("survive-any-server", 5)] {
        let (exercise, submission) = open_of("fda7da14", id);
        let graded = exercise.check_try(&submission).expect("it is graded");
        assert_eq!((graded.score, graded.maximum, graded.passed), (points, points, true), "{id}");
        assert_notice_names(submission.engine_notice(), ENGINE_OF_FDA7DA14);
    }
}

#[test]
fn submissions_graded_by_tolerated_failures_or_by_divergence_get_the_same_points() {
    for (id, points) in [("survive-any-zone", 5), ("archive-on-a-budget", 4), ("count-every-like", 3)] {
        let (exercise, submission) = open_of("eab82651", id);
        let graded = exercise.check_try(&submission).expect("it is graded");
        assert_eq!((graded.score, graded.maximum, graded.passed), (points, points, true), "{id}");
        assert_notice_names(submission.engine_notice(), ENGINE_OF_EAB82651);
    }
    let with_moments = text("eab82651/exercises/plan-the-recovery.toml");
    Exercise::parse("plan-the-recovery.toml", &with_moments).expect("it opens");
}

#[test]
fn a_submission_graded_at_the_worst_moment_gets_the_same_points() {
    let (exercise, submission) = open_of("15777d78", "plan-the-recovery");
    let graded = exercise.check_try(&submission).expect("it is graded");
    assert_eq!((submission.revision, graded.score, graded.maximum, graded.passed), (3, 4, 4, true));
    assert_notice_names(submission.engine_notice(), ENGINE_OF_15777D78);
}

#[test]
fn a_submission_graded_by_the_capacity_of_a_service_gets_the_same_points() {
    let (exercise, submission) = open_of("3faa378b", "keep-the-website-up");
    let graded = exercise.check_try(&submission).expect("it is graded");
    assert_eq!((submission.revision, graded.score, graded.maximum, graded.passed), (2, 7, 7, true));
    assert_notice_names(submission.engine_notice(), ENGINE_OF_3FAA378B);
}

#[test]
fn the_exercises_of_a496fd34_open_and_its_submission_gets_the_same_points() {
    for entry in std::fs::read_dir(super::fixture("a496fd34/exercises")).expect("the folder is there") {
        let file = entry.expect("it can be read").file_name().display().to_string();
        Exercise::parse(&file, &text(&format!("a496fd34/exercises/{file}"))).unwrap_or_else(|error| panic!("{error}"));
    }
    let (exercise, submission) = open_of("a496fd34", "size-the-quorums");
    let graded = exercise.check_try(&submission).expect("it is graded");
    assert_eq!((submission.revision, graded.score, graded.maximum, graded.passed), (4, 6, 6, true));
    assert_notice_names(submission.engine_notice(), ENGINE_OF_A496FD34);
}

#[test]
fn submissions_keep_their_commands_settings_and_answers() {
    let commands = open("lose-an-ok").1.commands;
    let times: Vec<Time> = commands.iter().map(|timed| timed.at).collect();
    assert_eq!(times, [300, 305, 338].map(Time::from_millis));
    assert_eq!(commands[2].command, Command::Kill { server: ServerId(1) });

    let settings: Vec<String> = open("survive-any-server").1.overrides.iter().map(ToString::to_string).collect();
    assert_eq!(settings, ["files[2].copies=every server", "policy.failover=automatic", "protocol.acks=1"]);

    let answers = open("whose-ack-is-late").1.answers;
    assert_eq!((answers.len(), answers["late"].as_str(), answers["wait"].as_str()), (2, "s4", "ack2"));
}

#[test]
fn a_new_submission_names_this_engine_and_has_no_notice() {
    let text = Submission::new(&open("lose-an-ok").0).text().expect("it has a text");
    let submission = Submission::read("new.toml", &text).expect("it opens");
    assert_eq!((submission.engine.as_str(), submission.engine_notice()), (ENGINE_VERSION, None));
}

#[test]
fn an_assigned_submission_keeps_its_student_and_its_variant() {
    let submission = Submission::read("a.toml", &text("formats/assigned-submission.toml")).expect("it opens");
    assert_eq!((submission.provenance.student.as_deref(), submission.provenance.is_revealed), (Some("s1042"), true));
    assert_eq!(submission.seed, assigned_seed("week-3", "s1042", &submission.exercise));
}

#[test]
fn a_submission_keeps_that_it_follows_another_student_id() {
    let file = text("3faa378b/submissions/second-id.toml");
    let submission = Submission::read("a.toml", &file).expect("it opens");
    assert_eq!((submission.provenance.student.as_deref(), submission.provenance.follows_other_id), (Some("s2"), true));
}

#[test]
fn a_course_keeps_the_lesson_that_a_challenge_needs() {
    let outline = Outline::read("course.toml", &text("3faa378b/course/course.toml")).expect("it opens");
    assert_eq!(outline.needs("keep-the-website-up"), Some("redundancy-for-speed"));
}

#[test]
fn an_exercise_of_version_2_is_graded_and_saved_again() {
    let exercise = Exercise::parse("a.toml", &text("formats/exercise-2.toml")).expect("it opens");
    let copy = exercise.student_copy().expect("it can be saved");
    assert!(copy.contains("version = 2"), "{copy}");
    let copy = Exercise::parse("a.toml", &copy).expect("the copy opens");
    let graded =
        copy.check_try(&Submission::from_exercise(&exercise, exercise.solutions.first())).expect("it is graded");
    assert!(graded.passed && graded.score == graded.maximum, "{graded:?}");
}

#[test]
fn a_lesson_keeps_its_pauses_and_its_task() {
    let lesson = Exercise::parse("a.toml", &text("formats/lesson-with-task.toml")).expect("it opens");
    let plan = lesson.plan.clone();
    assert_eq!(plan.opening_action().expect("an action").commands, [Command::Kill { server: ServerId(1) }]);
    assert_eq!(
        (plan.pauses[1].text.as_str(), plan.details.hides_roles, plan.details.hides_acks),
        ("No copy is left.", true, true)
    );
    let task = plan.practice.expect("a task");
    assert_eq!(task.solve(10).expect("a solution")[0].label, "Crash S1");
    assert_eq!(task.actions[1].design.as_ref().expect("a design").settings.servers.len(), 2);
}

#[test]
fn a_lesson_may_link_to_the_website() {
    let file = text("3faa378b/exercises/redundancy-for-speed.toml");
    let lesson = Exercise::parse("a.toml", &file).expect("it opens");
    assert!(lesson.student_copy().expect("it can be saved").contains("(#/website)"));
}

#[test]
fn a_lesson_keeps_its_table() {
    let lesson = Exercise::parse("a.toml", &text("869d3d05/exercises/one-copy.toml")).expect("it opens");
    assert!(lesson.plan.details.shows_table);
}

#[test]
fn lessons_keep_the_details_of_their_tables() {
    for (id, expected) in [
        ("rot-and-scrubbing", (true, false, false)),
        ("what-an-ack-means", (false, true, false)),
        ("primary-and-replicas", (false, false, true)),
    ] {
        let lesson = Exercise::parse("a.toml", &text(&format!("c4c281b3/exercises/{id}.toml"))).expect("it opens");
        let details = lesson.plan.details;
        assert_eq!((details.shows_checksums, details.shows_disks, details.hides_routes), expected, "{id}");
    }
}

#[test]
fn a_task_keeps_the_titles_of_its_goals_and_the_pause_in_a_move() {
    let lesson = Exercise::parse("a.toml", &text("c4c281b3/exercises/failover.toml")).expect("it opens");
    let task = lesson.plan.practice.clone().expect("a task");
    let titles: Vec<String> = task.start().goals.into_iter().map(|goal| goal.title).collect();
    assert_eq!(titles, ["The freeze causes no failover", "Every call is answered"]);
    let pause = task.actions[0].pause.as_ref().expect("a pause");
    assert_eq!(pause.at, Span::from_millis(1_500));
    assert_eq!(pause.commands, [Command::Kill { server: ServerId(1) }]);
}

#[test]
fn a_task_keeps_its_captions() {
    let lesson = Exercise::parse("a.toml", &text("fda7da14/exercises/redundancy.toml")).expect("it opens");
    let task = lesson.plan.practice.clone().expect("a task");
    let play = |before, action| task.play(&before, action).expect("the move is possible");
    let played = task.actions[..2].iter().fold(task.start(), play);
    assert_eq!(played.caption.as_deref(), Some("Only one copy of the draft is left."));
}
