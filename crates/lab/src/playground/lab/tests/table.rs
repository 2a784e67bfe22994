//! The view in which the lab opens, and the table's backup.

use replicarium_engine::sim::Content;
use replicarium_engine::world::Command;
use replicarium_table::backup_task::{BackupQuestion, BackupTask};

use crate::act::spacetime::View;
use crate::act::{Act, BranchAct, Dialog, PlaybackAct, RestartAct};
use crate::playground::lab::Lab;

#[test]
fn the_lab_opens_on_the_table_unless_the_topology_is_the_subject() {
    let mut lab = Lab::with_scenario("at-work");
    assert_eq!(lab.current_view(), View::Table);
    for (slug, view) in [
        ("chain", View::Stage),
        ("three-copies", View::Table),
        ("split-brain", View::Stage),
        ("gitlab-2017", View::Stage),
        ("raft-election", View::Stage),
        ("ack-none", View::Table),
        ("active-standby", View::Table),
    ] {
        lab.send(Act::Restart(RestartAct::BuiltIn(slug.to_owned())));
        assert_eq!(lab.current_view(), view, "{slug}");
    }
}

#[test]
fn a_saved_demo_opens_in_its_view() {
    for (name, view) in [("stage", View::Stage), ("table", View::Table)] {
        let text = format!("version = 2\nview = '{name}'\nstep = [{{ text = 'Look', time = '0 s' }}]");
        let scenario = replicarium_scenario::Scenario::parse("demo.toml", &text).unwrap();
        let lab = Lab::with_session(replicarium_session::Session::new(&scenario.into(), 61));
        assert_eq!(lab.current_view(), view);
    }
}

#[test]
fn a_challenge_keeps_its_picture_in_the_lab() {
    for (id, view) in [("lose-an-ok", View::Table), ("stop-all-writes", View::Stage)] {
        let mut lab = Lab::with_scenario("at-work");
        lab.open_exercise(id);
        assert_eq!(lab.current_view(), view, "{id}");
    }
}

#[test]
fn the_first_backup_continues_the_run_and_the_next_asks_before_it_drops_a_file() {
    let mut lab = Lab::with_scenario("at-work");
    lab.send(Act::Store("mine.txt".to_owned(), Content::new(b"Hire me")));
    lab.play_for(500);
    let clock = lab.clock();
    lab.send(Act::Backup(BackupTask::BackUp));
    assert_eq!(lab.clock(), clock);
    assert_eq!(lab.runs.session().backups()[0].files.len(), 4);
    lab.send(Act::Apply(Command::Delete { file: "mine.txt".to_owned() }));
    lab.play_for(500);
    lab.send(Act::Backup(BackupTask::BackUp));
    assert_eq!(lab.dialogs.current(), Some(&Dialog::Backup(BackupQuestion::Replace(vec!["mine.txt".to_owned()]))));
    lab.send(Act::Branch(BranchAct::Undo));
    assert_eq!(lab.dialogs.current(), None);
}

#[test]
fn no_frame_runs_the_trials_of_a_verdict() {
    let mut lab = Lab::with_scenario("active-standby");
    lab.play_for(0);
    lab.kill(1);
    let tried_at = |lab: &Lab| lab.monitor.snapshot().verdicts.tried_at();
    let at_kill = tried_at(&lab);
    for at_ms in (100..2_000).step_by(100) {
        let before = tried_at(&lab);
        lab.update(Act::Frame(f64::from(at_ms)));
        assert_eq!(tried_at(&lab), before, "at {at_ms} ms");
        lab.finish_tasks();
    }
    assert!(tried_at(&lab) > at_kill);
    assert!(lab.monitor.snapshot().verdicts.are_current(lab.runs.session()));
}

#[test]
fn the_command_after_an_undo_resumes_only_a_run_that_was_playing() {
    for was_playing in [true, false] {
        let mut lab = Lab::with_scenario("at-work");
        lab.press(if was_playing { PlaybackAct::Play } else { PlaybackAct::Pause });
        lab.kill(1);
        lab.send(Act::Branch(BranchAct::Undo));
        assert!(!lab.playback.is_playing());
        lab.kill(2);
        assert_eq!(lab.playback.is_playing(), was_playing);
    }
}
