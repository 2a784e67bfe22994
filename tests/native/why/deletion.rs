//! An acknowledged deletion that a failover undid is explained like any other loss.

use replicarium_engine::replication::primary_replica::SettingRemedy as Own;
use replicarium_session::analysis::Trouble;

use super::texts::{FILE, at, run_text};
use super::{changes, explained, kinds, own};

#[test]
fn a_deletion_that_only_the_primary_had_is_undone_by_the_failover() {
    let plan = [
        at("100 ms", "cut = [\"S1\", \"S2\"]"),
        at("100 ms", "cut = [\"S1\", \"S3\"]"),
        at("150 ms", "delete = \"a\""),
        at("250 ms", "kill = \"S1\""),
    ];
    let session = run_text(&["until = \"4 s\"\n[policy]\nacks = \"none\"\n", FILE, &plan.concat()].concat());
    let found = explained(&session, "a");
    assert_eq!(found.trouble, Trouble::Lost);
    assert_eq!(
        found.summary,
        "The deletion of a was undone. When it was acknowledged, only S1 had it on disk. Then the disk of S1 was lost, \
         and S2 became primary without it."
    );
    let expected = ["LinkCut", "LinkCut", "UpdateAnswered", "OperationDone", "ServerKilled", "Promoted"];
    assert_eq!(kinds(&session, &found), expected);
    assert!(found.steps[5].sentence.ends_with("S2 does not have the deletion."), "{found:#?}");
    assert_eq!(changes(&session, "a"), [own(Own::AcksOf { replicas: 1 })]);
}

#[test]
fn a_deletion_that_only_the_last_server_of_a_chain_had_is_undone_by_a_promotion() {
    let plan = [
        at("100 ms", "crash = \"S1\""),
        at("100 ms", "crash = \"S2\""),
        at("1500 ms", "delete = \"a\""),
        at("2500 ms", "kill = \"S3\""),
        at("2600 ms", "restart = \"S1\""),
        at("3 s", "promote = \"S1\""),
    ];
    let session = run_text(&["until = \"5 s\"\n[protocol]\nname = \"chain\"\n", FILE, &plan.concat()].concat());
    let found = explained(&session, "a");
    assert!(found.summary.starts_with("The deletion of a was undone."), "{}", found.summary);
    assert!(found.summary.contains("only S3 had it on disk"), "{}", found.summary);
    let causes = found.causes.expect("it is a loss");
    assert!(causes.is_complete && !causes.necessary.is_empty(), "{causes:?}");
}
