//! Raft's features, one at a time.

use replicarium_engine::replication::{ConsensusRole, Epoch, Version};
use replicarium_engine::sim::{ClientId, ServerId, Span};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, CommandError, EventKind, MessageKind};
use replicarium_scenario::{command_from_line, command_text};
use replicarium_session::Session;

use super::{SCRIPTED, assert_said, cluster, leader, play, played, scenario, view};

fn assert_healthy(session: &Session) {
    assert_eq!(session.violations(), []);
    assert_eq!(session.check_settled(), []);
    assert_eq!(session.check_readable(), []);
}

#[test]
fn the_view_follows_an_election() {
    let mut session = played(SCRIPTED, "crash S1; timeout S2; 5");
    assert_eq!(session.view().coordinator.nodes, []);
    let servers = view(&session).servers;
    let roles: Vec<_> = servers.iter().map(|server| server.role).collect();
    assert_eq!(roles, [None, Some(ConsensusRole::Candidate), Some(ConsensusRole::Follower)]);
    let candidate = &servers[1];
    assert_eq!((candidate.term, candidate.voted_for, candidate.votes_needed), (Epoch(2), Some(ServerId(2)), 2));
    let timer = candidate.timer.expect("a candidate has a timer");
    assert_eq!(
        (timer.set + Span::from_millis(5), timer.expires.since(timer.set)),
        (session.now(), Span::from_millis(60_000))
    );
    let on_disk: Vec<_> =
        servers[0].log.iter().map(|entry| (entry.index, entry.term.0, entry.label.as_str())).collect();
    assert_eq!(on_disk, [(1, 1, "no-op"), (2, 1, "notes.txt v1")]);

    let has =
        |session: &Session, kind, label| session.messages().iter().any(|one| one.kind == kind && one.label == label);
    assert!(has(&session, MessageKind::VoteRequest, "vote?"));
    play(&mut session, "10");
    assert!(has(&session, MessageKind::VoteGranted, "yes"));
    play(&mut session, "10");
    assert!(has(&session, MessageKind::Update, "no-op"));
    assert_eq!(view(&session).servers[1].votes, [ServerId(2), ServerId(3)]);
    play(&mut session, "100");
    assert_eq!((leader(&session), view(&session).servers[2].commit_index), (Some(2), 3));
}

#[test]
fn a_refused_vote_says_why() {
    let session = played(SCRIPTED, "partition S3; write notes.txt two; 100; crash S1; heal all; timeout S3; 100");
    assert_said(&session, "S2 refuses to vote for S3: its own log is newer.");
    assert_eq!(leader(&session), None);
}

#[test]
fn a_leader_without_a_majority_steps_down_only_with_check_quorum() {
    let role = |rest| view(&played(rest, "partition S1; 450")).servers[0].role;
    assert_ne!(role(""), Some(ConsensusRole::Leader));
    assert_eq!(role("check_quorum = false"), Some(ConsensusRole::Leader));
}

#[test]
fn a_lease_saves_the_round_trip_of_read_index() {
    let latency = |rest| {
        let read = played(rest, "read notes.txt; 100").view().operations.pop().expect("there was a read");
        read.ended.expect("it has ended").since(read.started).as_micros() / 1_000
    };
    assert_eq!((latency(""), latency("read_mode = \"lease\"")), (30, 10));
}

#[test]
fn a_follower_that_is_far_behind_gets_a_snapshot() {
    let writes = "write notes.txt more; 40; ".repeat(10);
    let session = played("snapshot_after = 4", &format!("crash S3; {writes} restart S3; 500"));
    assert!(view(&session).servers[2].snapshot_index > 2);
    assert!(
        session.events().iter().any(|event| matches!(event.kind, EventKind::FullCopyTaken { server: ServerId(3), .. }))
    );
    assert_healthy(&session);
}

#[test]
fn a_server_that_lost_its_disk_rejoins_as_a_learner() {
    let mut session = played("", "wipe S3; 5");
    assert_eq!(view(&session).servers[2].role, Some(ConsensusRole::Learner));
    assert_eq!(view(&session).status.joining, [ServerId(3)]);
    play(&mut session, "1000");
    assert_said(&session, "S1 proposes to remove S3 from the voters, so that it can rejoin with its new disk.");
    assert_eq!(view(&session).status.members.len(), 3);
    assert_healthy(&session);
}

#[test]
fn the_ledger_counts_voters() {
    let verdict = |script| {
        let session = played("", script);
        let (verdict, reason) = session.world().ledger_reason(session.ledger().rows[0].file);
        (verdict, reason.to_string())
    };
    assert_eq!(verdict("100").0, Verdict::Safe);
    let intact = "v1 is intact on S1, S2 and S3, but";
    assert_eq!(verdict("crash S3"), (Verdict::AtRisk, format!("{intact} one more failure would leave no majority.")));
    let expected = format!("{intact} a majority needs 2 running voters and has 1.");
    assert_eq!(verdict("crash S2; crash S3"), (Verdict::Unavailable, expected));
    assert_eq!(verdict("cut S1 S2; cut S1 S3").1, format!("{intact} the leader S1 can't reach a majority."));
}

#[test]
fn promote_transfers_the_leadership_and_the_client_follows_the_hint() {
    let mut session = played("read_mode = \"lease\"", "promote S3; 100; write notes.txt two; 100");
    assert_eq!((leader(&session), session.ledger().rows[0].acknowledged), (Some(3), Some(Version(2))));
    assert_eq!(session.apply(Command::Promote { server: ServerId(3) }), Err(CommandError::NoTransfer(ServerId(3))));
    assert_eq!(
        session.apply(Command::ForceTimeout { server: ServerId(3) }),
        Err(CommandError::NoElectionTimer(ServerId(3)))
    );
    assert_healthy(&session);
}

#[test]
fn a_server_that_is_down_is_removed_through_the_log() {
    let session = played("", "crash S3; remove S3; 500");
    assert_eq!(session.view().servers.len(), 2);
    assert_said(&session, "S1 commits the new set of voters: S1, S2.");
    assert_healthy(&session);
}

#[test]
fn rot_is_repaired() {
    let session = played("[policy]\nscrub_every = \"50 ms\"", "rot S2 notes.txt; 300");
    assert!(
        session.events().iter().any(|event| matches!(event.kind, EventKind::RotRepaired { server: ServerId(2), .. }))
    );
    assert_healthy(&session);
}

#[test]
fn raft_groups_live_on_the_ring_and_beside_a_coordinator() {
    let rest = "[cluster]\nservers = 5\n[[files]]\nname = \"ring.txt\"\ntext = \"r\"\ncopies = 3\n\
                [[files]]\nname = \"chain.txt\"\ntext = \"c\"\nprotocol = \"chain\"";
    let session = played(rest, "add server; 1000; remove S1; 2000; remove S2; 3000");
    assert_eq!((session.view().coordinator.nodes.len(), session.view().servers.len()), (1, 4));
    assert!(session.ledger().rows.iter().all(|row| row.verdict == Verdict::Safe), "{:?}", session.ledger());
    assert_healthy(&session);
}

#[test]
fn one_message_is_dropped_by_its_id_and_a_link_replays_that() {
    let mut session = played(SCRIPTED, "crash S1; timeout S2; 15");
    let vote = session.messages().into_iter().find(|one| one.kind == MessageKind::VoteGranted).expect("S3 has voted");
    let drop = Command::DropMessage { from: vote.from, to: vote.to, message: Some(vote.id) };
    let text = command_text(&drop).expect("a scenario can hold it");
    assert_eq!(command_from_line(&text, 0, ClientId(1)), Ok(drop.clone()));
    session.apply(drop.clone()).expect("it is in flight");
    assert_eq!(session.apply(drop), Err(CommandError::NotInFlight { from: vote.from, to: vote.to }));
    play(&mut session, "200");
    assert_eq!(leader(&session), None);
    assert_said(&session, "A vote for term 2 from S3 to S2 was lost because the network dropped it.");
    assert_eq!(Session::from_link(&session.to_link()).expect("the link opens").trace_hash(), session.trace_hash());
}

#[test]
fn the_next_message_on_a_link_is_dropped_in_any_protocol() {
    let other = scenario("").set("protocol.name", "primary-replica").expect("the protocol exists");
    for mut session in [cluster(""), Session::new(&other.into(), 61)] {
        play(&mut session, "drop message S1 S2; write notes.txt two; 700");
        assert_eq!((session.metrics().messages_lost, session.ledger().rows[0].acknowledged), (1, Some(Version(2))));
    }
}

#[test]
fn only_a_protocol_that_needs_no_coordinator_runs_without_one() {
    let without = scenario("[cluster]\ncoordinators = 0");
    let error = without.set("protocol.name", "chain").expect_err("a chain needs one").to_string();
    assert!(error.contains("this protocol needs a coordinator"), "{error}");
}

#[test]
fn a_leader_is_replaced_when_heartbeats_are_a_minute_apart() {
    let slow =
        "election_timeout_min = \"3 min\"\nelection_timeout_max = \"6 min\"\n[policy]\nheartbeat_every = \"1 min\"";
    let mut session = played(slow, "600000");
    assert_eq!((leader(&session), view(&session).status.epoch), (Some(1), Epoch(1)));
    play(&mut session, "crash S1; 720000; restart S1; 120000; write notes.txt two; 120000");
    assert!(matches!(leader(&session), Some(2 | 3)));
    assert_eq!(session.ledger().rows[0].acknowledged, Some(Version(2)));
    assert_healthy(&session);
}
