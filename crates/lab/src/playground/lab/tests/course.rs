//! Exercises in the lab.

use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::Command;

use crate::act::compare::Move;
use crate::act::course::{CourseAct, ExerciseAct};
use crate::act::{Act, BranchAct, PolicyAct};
use crate::playground::lab::Lab;

#[test]
fn a_run_stops_at_the_last_moment_for_a_command() {
    let mut lab = Lab::with_scenario("at-work");
    lab.open_exercise("stop-all-writes");
    lab.play_for(2_000);
    lab.expect_toast("This is your last chance");
    assert!(!lab.is_animating());
    assert_eq!(lab.clock(), Span::from_millis(1_000));
    lab.play_for(20_000);
    assert!(lab.notifications.toast().unwrap().button.is_some());
    lab.kill(1);
    lab.expect_toast("Too late.");
    lab.press_toast_button();
    assert_eq!(lab.clock(), Span::from_millis(1_000));
}

#[test]
fn an_attempt_and_the_labs_own_run_are_kept_apart() {
    let mut lab = Lab::with_scenario("three-copies");
    lab.kill(2);
    lab.open_exercise("serve-rot");
    assert!(lab.is_up(2));
    lab.kill(1);
    lab.send(Act::Compare(Move::Open));
    lab.expect_toast("Comparisons are only available in the lab.");
    lab.visit("/course");
    lab.kill(1);
    assert!(lab.is_up(1), "the map ignores commands");
    lab.open_exercise("serve-rot");
    assert!(!lab.is_up(1), "the attempt is resumed");
    lab.send(Act::Course(CourseAct::Exercise(ExerciseAct::Again)));
    assert!(lab.is_up(1));
    lab.press_toast_button();
    assert!(!lab.is_up(1), "the restart is undone");
    lab.send(Act::Course(CourseAct::Leave));
    assert!(!lab.course.is_open());
    assert!(!lab.is_up(2));
}

#[test]
fn submitting_applies_the_changes_in_the_policy_editor_first() {
    let mut lab = Lab::with_scenario("at-work");
    lab.open_exercise("no-rotten-read");
    lab.send(Act::Policy(PolicyAct::Open));
    lab.send(Act::Policy(PolicyAct::Pending(vec![("policy.checksums".to_owned(), "true".to_owned())])));
    lab.send(Act::Course(CourseAct::Exercise(ExerciseAct::Submit)));
    let opened = lab.course.opened().unwrap();
    assert!(opened.grade.is_some());
    assert_eq!(opened.last_submission.as_ref().unwrap().overrides[0].key, "policy.checksums");
    assert!(!lab.is_animating());
}

#[test]
fn a_challenge_starts_paused_and_offers_to_rewind_after_its_end() {
    let mut lab = Lab::with_scenario("at-work");
    lab.open_exercise("serve-rot");
    assert!(!lab.is_animating());
    let began = lab.clock();
    lab.play_for(20_000);
    assert!(!lab.is_animating());
    assert!(lab.notifications.toast().unwrap().button.is_some());
    assert_eq!(lab.clock(), began + Span::from_millis(5_000));
    lab.kill(1);
    lab.expect_toast("Too late");
    assert!(lab.is_up(1));
    lab.press_toast_button();
    assert_eq!(lab.clock(), began);
    lab.kill(1);
    assert!(!lab.is_up(1));
}

#[test]
fn the_lab_can_undo_each_command_from_the_simple_view() {
    let mut lab = Lab::with_scenario("at-work");
    lab.open_exercise("serve-rot");
    lab.send(Act::Course(CourseAct::InLab(false)));
    let mut attempt = lab.runs.session().clone();
    for server in [ServerId(1), ServerId(2)] {
        attempt.apply(Command::Kill { server }).unwrap();
        attempt.advance(attempt.now() + Span::from_millis(200));
    }
    lab.send(Act::Course(CourseAct::Attempt(Box::new(attempt.clone()))));
    lab.send(Act::Course(CourseAct::InLab(true)));
    assert_eq!((lab.runs.session().commands(), lab.runs.session().now()), (attempt.commands(), attempt.now()));
    for left in [1, 0] {
        lab.send(Act::Branch(BranchAct::Undo));
        assert_eq!(lab.runs.session().commands().len(), left);
    }
}
