//! Frozen saved runs: four branches, with steps to undo and one to redo.

use std::fs;

use replicarium_engine::replication::Acks;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::{BranchId, Branches, Fork};

use super::{
    EARLIER_ENGINE, ENGINE_OF_44D605F6, ENGINE_OF_FDA7DA14, ENGINE_OF_FORMATS, assert_notice_names, fixture, moment,
    timed,
};

const FIRST: BranchId = BranchId(0);
const KILLED: BranchId = BranchId(1);

fn open(name: &str) -> Branches {
    Branches::from_bytes(&fs::read(fixture(name)).expect("the fixture is there")).expect("it opens")
}

fn check(mut branches: Branches) {
    let list = branches.list();
    let found: Vec<_> = list.iter().map(|branch| (branch.name.as_str(), branch.fork, branch.run.seed)).collect();
    let expected = [
        ("First", Fork::Root, 31),
        ("Killed", Fork::At { branch: FIRST, at: moment(300) }, 31),
        ("Another seed", Fork::Anew { branch: KILLED }, 32),
        ("Own", Fork::Root, 33),
    ];
    assert_eq!(found, expected);

    let crash = timed(200, Command::Crash { server: ServerId(2) });
    let kill = timed(300, Command::Kill { server: ServerId(1) });
    assert_eq!((branches.current(), branches.session().now()), (KILLED, moment(800)));
    assert_eq!(branches.session().commands(), [crash.clone(), kill.clone()]);
    assert_eq!((branches.undo_label(), branches.redo_label()), (Some("go to Killed"), Some("pause S3")));

    branches.redo().expect("the step can be redone");
    let pause = timed(800, Command::Pause { server: ServerId(3) });
    assert_eq!(branches.session().commands(), [crash.clone(), kill, pause]);

    branches.switch(FIRST).expect("the branch opens");
    let first = branches.session();
    assert_eq!(first.commands(), [crash, timed(400, Command::Restart { server: ServerId(2) })]);
    assert_eq!((first.now(), first.end(), first.given()), (moment(300), moment(600), 1));

    branches.switch(BranchId(3)).expect("the branch opens");
    let own = branches.session().scenario();
    assert_eq!((own.title(), own.settings.policy.primary_replica.acks), ("A scenario in a link", Acks::Count(1)));
}

#[test]
fn version_2_keeps_its_branches_and_history() {
    let branches = open("fa610d4f/saved-runs.bin");
    assert_eq!(branches.session().engine_notice().as_deref(), Some(EARLIER_ENGINE));
    check(branches);
}

#[test]
fn version_2_is_migrated_whole_and_a_branch_keeps_its_engine_until_it_is_opened() {
    let mut migrated = Branches::from_bytes(&open("fa610d4f/saved-runs.bin").to_bytes()).expect("it opens");
    check(migrated.clone());
    assert_eq!(migrated.session().engine_notice(), None);
    migrated.switch(FIRST).expect("the branch opens");
    assert_eq!(migrated.session().engine_notice().as_deref(), Some(EARLIER_ENGINE));
}

#[test]
fn version_3_names_the_engine_of_each_run() {
    for (name, engine) in
        [("formats/saved-runs-3.bin", ENGINE_OF_FORMATS), ("44d605f6/saved-runs.bin", ENGINE_OF_44D605F6)]
    {
        let mut branches = open(name);
        check(branches.clone());
        assert_notice_names(branches.session().engine_notice(), engine);
        branches.switch(FIRST).expect("the branch opens");
        assert_eq!(branches.session().engine_notice().as_deref(), Some(EARLIER_ENGINE));
    }
}

#[test]
fn version_3_keeps_two_revisions_of_a_scenario_apart() {
    let mut branches = open("fda7da14/saved-runs.bin");
    assert_notice_names(branches.session().engine_notice(), ENGINE_OF_FDA7DA14);
    assert_eq!(branches.session().scenario().versioned_slug(), "gitlab-2017@2");
    assert_eq!(branches.session().commands(), [timed(100, Command::Restore { backup: None, to: None })]);
    branches.switch(FIRST).expect("the branch opens");
    assert_eq!(Some(branches.session().scenario()), Scenario::by_slug("gitlab-2017@1"));
}
