//! A cluster of the user's own design, used like the front page's.

use std::sync::Arc;

use replicarium_engine::sim::{Content, ServerId};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, CopyCount};
use replicarium_session::Session;
use replicarium_session::analysis::Remedies;
use replicarium_table::backup_task::BackupTask;

use crate::act::{Act, Dialog, Draft, PlaybackAct, RestartAct};
use crate::design::{Design, Software};
use crate::playground::lab::Lab;
use crate::saved_runs::entry_title;
use crate::time::speed::DEFAULT_SPEED;

fn empty(keyword: &str) -> Lab {
    let design = Design { software: Software::from_keyword(keyword).unwrap(), servers: 3, zones: 3 };
    Lab::with_session(Session::new(&Arc::new(design.scenario("Ann's \"shop\"").unwrap()), 61))
}

pub(super) fn with_a_file(keyword: &str) -> Lab {
    let mut lab = empty(keyword);
    lab.send(Act::Store("a.txt".to_owned(), Content::new(b"Hello")));
    lab.play_for(2_000);
    lab
}

fn row(lab: &Lab) -> LedgerRow {
    lab.runs.session().view().ledger.rows.remove(0)
}

#[test]
fn its_saved_entry_has_its_name() {
    assert_eq!(entry_title(with_a_file("raft").runs.branches()), "Ann's \"shop\": Raft, 3 servers with a.txt");
    assert_eq!(entry_title(empty("postgresql").runs.branches()), "Ann's \"shop\": PostgreSQL, 3 servers");
}

#[test]
fn the_copies_of_a_file_change_without_a_rerun() {
    for keyword in ["primary-replica", "chain", "raft"] {
        let mut lab = with_a_file(keyword);
        for count in [2, 3] {
            let copies = CopyCount::Exactly(count);
            lab.send(Act::Apply(Command::SetCopies { file: "a.txt".to_owned(), copies, server: None }));
            lab.play_for(2_000);
            assert_eq!(row(&lab).copies.len(), usize::from(count), "{keyword}");
        }
    }
}

#[test]
fn a_fix_applies_although_it_changes_the_users_own_command() {
    let mut lab = with_a_file("primary-replica");
    lab.send(Act::Apply(Command::SetCopies { file: "a.txt".to_owned(), copies: CopyCount::Exactly(1), server: None }));
    lab.play_for(2_000);
    lab.kill(row(&lab).copies[0].0.0);
    lab.play_for(1_000);
    assert_eq!(row(&lab).verdict, Verdict::LostAcknowledged);

    let mut remedies = Remedies::new(lab.runs.session(), "a.txt").unwrap();
    while remedies.step().is_some() {}
    let remedy = remedies.finish().remedy.unwrap();
    assert_eq!(remedy.settings, []);
    lab.send(Act::Restart(RestartAct::WithRemedy(Box::new(remedy))));
    assert_eq!(lab.branch_name(), "Keep 2 copies of a.txt");
    lab.press(PlaybackAct::Seek(lab.runs.session().end()));
    lab.play_for(1_000);
    assert!((1..=3).any(|server| !lab.is_up(server)));
    assert_ne!(row(&lab).verdict, Verdict::LostAcknowledged);
}

#[test]
fn a_restore_does_not_wait_in_slow_motion() {
    let mut lab = with_a_file("primary-replica");
    lab.send(Act::Backup(BackupTask::BackUp));
    lab.play_for(1_000);
    (1..=3).for_each(|server| lab.kill(server));
    lab.play_for(1_000);
    lab.send(Act::Apply(Command::Restart { server: ServerId(1) }));
    lab.send(Act::Backup(BackupTask::Restore(None)));
    lab.press(PlaybackAct::SetSpeed(DEFAULT_SPEED));
    lab.press(PlaybackAct::Pause);
    lab.press(PlaybackAct::Play);
    for at_ms in (0..20_000).step_by(20) {
        lab.send(Act::Frame(f64::from(at_ms)));
    }
    assert!(!lab.runs.session().world().is_restoring());
    assert_ne!(row(&lab).verdict, Verdict::LostAcknowledged);
}

#[test]
fn a_file_can_be_written_after_a_website_is_added() {
    let mut lab = empty("primary-replica");
    lab.send(Act::Apply(Command::AddService {
        service: "website".to_owned(),
        instances: 1,
        servers: Vec::new(),
        options: Vec::new(),
    }));
    lab.play_for(500);
    lab.send(Act::Open(Dialog::Write(Draft::default())));
    assert!(matches!(lab.dialogs.current(), Some(Dialog::Write(_))));
}
