//! *Why* a file is unavailable or stale, or a write was refused.

use super::*;

#[test]
fn unavailable_without_a_coordinator() {
    let without = |coordinators: u8| {
        let settings = WorldSettings { coordinators, ..WorldSettings::with_servers(3) };
        let mut session = session_with(settings, &[NOTES]);
        give(&mut session, Command::CrashCoordinator { node: CoordinatorId(1) });
        give(&mut session, Command::Kill { server: S1 });
        run(&mut session, 900);
        session
    };
    let session = without(1);
    let found = explained(&session, "notes.txt");
    assert_eq!(found.trouble, Trouble::Unavailable);
    assert_eq!(kinds(&session, &found), ["OperationDone", "CoordinatorCrashed", "ServerKilled"]);
    assert_eq!(changes(&session, "notes.txt"), [RemedyChange::ThreeCoordinators]);
    assert_eq!(verdict(&without(3), "notes.txt"), Verdict::Safe);
}

#[expect(clippy::large_types_passed_by_value, reason = "tests build the policy in place")]
fn crashed(policy: Policy, servers: &[ServerId]) -> Session {
    let mut session = with_policy(policy, &[NOTES]);
    for server in servers {
        give(&mut session, Command::Crash { server: *server });
    }
    run(&mut session, 900);
    session
}

#[test]
fn unavailable_without_a_candidate() {
    let session = crashed(
        Policy { primary_replica: Settings { acks: Acks::Count(1), ..Settings::default() }, ..Policy::default() },
        &[S1, S2],
    );
    let found = explained(&session, "notes.txt");
    assert_eq!(kinds(&session, &found), ["OperationDone", "ServerCrashed", "ServerCrashed", "NoCandidate"]);
    assert_eq!(changes(&session, "notes.txt"), [own(SettingRemedy::AcksOfAll)]);
    let saved = crashed(Policy::default(), &[S1, S2]);
    assert_eq!(verdict(&saved, "notes.txt"), Verdict::AtRisk);
}

#[test]
fn unavailable_while_all_servers_are_down() {
    let session = crashed(Policy::default(), &[S1, S2, S3]);
    let found = explained(&session, "notes.txt");
    assert_eq!(kinds(&session, &found), ["OperationDone", "ServerCrashed", "ServerCrashed", "ServerCrashed"]);
    assert_eq!(changes(&session, "notes.txt"), [], "a fourth server would crash with the others");
}

#[test]
fn unavailable_until_an_operator_acts() {
    let session = crashed(
        Policy {
            control: ControlPolicy { failover: Failover::Manual, ..ControlPolicy::default() },
            ..Policy::default()
        },
        &[S1],
    );
    let found = explained(&session, "notes.txt");
    assert_eq!(kinds(&session, &found), ["OperationDone", "ServerCrashed", "WaitsForOperator"]);
    assert_eq!(changes(&session, "notes.txt"), [control(ControlRemedy::AutomaticFailover)]);
    assert_eq!(verdict(&crashed(Policy::default(), &[S1]), "notes.txt"), Verdict::Safe);
}

fn behind() -> Session {
    let mut session = with_policy(Policy::default(), &[NOTES]);
    for other in [NodeId::Server(S1), NodeId::Server(S2), COORDINATOR] {
        give(&mut session, Command::CutLink { first: NodeId::Server(S3), second: other });
    }
    run(&mut session, 900);
    write(&mut session, "S3 does not get this");
    run(&mut session, 300);
    session
}

#[test]
fn a_stale_read_at_a_replica() {
    let mut session = behind();
    let copy = explained(&session, "notes.txt");
    assert_eq!((copy.trouble, kinds(&session, &copy)[0].as_str()), (Trouble::Stale, "LinkCut"));
    let operation = read(&mut session, "notes.txt", ReadFrom::Server(S3));
    let found = explained(&session, "notes.txt");
    assert_eq!(found.trouble, Trouble::Stale);
    assert_eq!(kinds(&session, &found), ["LinkCut", "InSyncChanged", "OperationDone", "OperationFound"]);
    assert!(found.summary.contains("missed v2 because the answer came from S3"), "{}", found.summary);
    assert_eq!(changes(&session, "notes.txt"), [RemedyChange::ReadFromPrimary]);
    assert_eq!(session.why_operation(operation), Ok(found));
    let operation = read(&mut session, "notes.txt", ReadFrom::Primary);
    assert!(matches!(session.why_operation(operation), Err(WhyError::NothingWrong(_))));
}

#[test]
fn never_acknowledged_and_lost() {
    let mut session = with_policy(Policy::default(), &[NOTES]);
    for other in [NodeId::Server(S2), NodeId::Server(S3), COORDINATOR] {
        give(&mut session, Command::CutLink { first: NodeId::Server(S1), second: other });
    }
    let content = Content::new(b"nobody else gets this");
    give(&mut session, Command::Write { file: "new.txt".to_owned(), content, placement: Placement::EveryServer });
    run(&mut session, 900);
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 300);
    assert_eq!(verdict(&session, "new.txt"), Verdict::LostUnacknowledged);
    let found = explained(&session, "new.txt");
    assert_eq!(found.trouble, Trouble::LostUnacknowledged);
    assert_eq!(
        kinds(&session, &found),
        ["LinkCut", "LinkCut", "UpdateLogged", "Promoted", "OperationUnknown", "ServerKilled"]
    );
    assert!(found.summary.contains("was never acknowledged"), "{}", found.summary);
}

#[test]
fn a_write_that_was_refused() {
    let mut session = with_policy(
        Policy { primary_replica: Settings { min_in_sync: 3, ..Settings::default() }, ..Policy::default() },
        &[NOTES],
    );
    give(&mut session, Command::Crash { server: S3 });
    run(&mut session, 900);
    write(&mut session, "too few");
    run(&mut session, 900);
    let found = explained(&session, "notes.txt");
    assert_eq!(found.trouble, Trouble::Failed);
    assert_eq!(kinds(&session, &found), ["ServerCrashed", "InSyncChanged", "OperationStarted", "OperationRefused"]);
}

#[test]
fn nothing_to_explain() {
    let session = with_policy(Policy::default(), &[NOTES]);
    assert_eq!(session.why("notes.txt"), Err(WhyError::NothingWrong("notes.txt".to_owned())));
    assert_eq!(session.why("none.txt"), Err(WhyError::NoSuchFile("none.txt".to_owned())));
}
