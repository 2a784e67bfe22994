use replicarium_engine::sim::Span;
use replicarium_engine::world::{Command, CopyCount};
use replicarium_scenario::Scenario;

use super::tests::{at, full, live_links, roles};
use super::*;

fn under(protocol: &str, slug: &str) -> Session {
    let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
    Session::new(&scenario.set("protocol.name", protocol).expect("a protocol").into(), 61)
}

fn take_from_s1(session: &mut Session, file: &str) {
    let command =
        Command::SetCopies { file: file.to_owned(), copies: CopyCount::Exactly(2), server: Some(ServerId(1)) };
    session.apply(command).expect("the file is adjustable");
    session.advance(session.now() + Span::from_millis(1_500));
}

#[test]
fn adjustable_files_are_drawn_like_the_files_of_one_group() {
    for protocol in ["primary-replica", "chain", "raft"] {
        let fixed = full(&under(protocol, "at-work@2"));
        let adjustable = full(&under(protocol, "at-work"));
        assert_eq!(adjustable.topology, fixed.topology, "{protocol}");
        assert_eq!(roles(&adjustable), roles(&fixed), "{protocol}");
        assert_eq!(live_links(&adjustable), live_links(&fixed), "{protocol}");
        assert_eq!(adjustable.coordinators, fixed.coordinators, "{protocol}");
    }
}

#[test]
fn the_logs_are_those_of_the_file_that_the_client_writes() {
    let session = under("raft", "at-work");
    let group = focus::consensus_view(&session, Focus::from_session(&session)).expect("the servers elect a leader");
    assert!(group.servers[0].log.iter().any(|entry| entry.label == "diary.txt v1"));
}

#[test]
fn a_replica_that_leads_another_file_says_so() {
    let mut session = at("at-work", 0);
    take_from_s1(&mut session, "notes.txt");
    let scene = full(&session);
    let leader = session.describe(FileId(0)).and_then(|file| file.leader);
    let card = scene.cards.iter().find(|card| Some(card.id) == leader).expect("notes.txt has a primary");
    assert_eq!(roles(&scene), "primary replica replica");
    assert_eq!(card.notes, ["primary of notes.txt"]);
    assert_eq!(live_links(&scene), "S1S2 S1S3 S2S3");
}

#[test]
fn the_leader_of_the_empty_main_group_is_not_called_the_primary() {
    let mut session = at("free-play", 200);
    take_from_s1(&mut session, "notes.txt");
    assert_eq!(session.view().coordinator.groups[0].primary, Some(ServerId(1)));
    let scene = full(&session);
    let leader = session.describe(FileId(0)).and_then(|file| file.leader);
    assert_eq!(scene.hub, leader);
    assert_eq!(scene.cards[0].role, "");
    assert_eq!(session.view().ripple().map(|ripple| ripple.primary), leader);
}

#[test]
fn a_lost_file_comes_last_on_its_card_where_it_keeps_its_name() {
    let mut session = at("at-work", 0);
    session.apply(Command::Kill { server: ServerId(1) }).expect("S1 runs");
    session.advance(session.now() + Span::from_millis(1_000));
    let scene = full(&session);
    let last = scene.cards[0].chips.last().expect("S1 had files");
    assert_eq!((last.name.as_str(), last.state), ("draft.txt", "lost"));
}

#[test]
fn a_new_file_gives_the_roles_once_the_scenarios_files_are_lost() {
    let mut session = at("free-play", 200);
    let kills = (1..=3).map(|server| Command::Kill { server: ServerId(server) });
    let add = Command::AddServer { zone: None };
    let placement = Placement::EveryServer.adjustable();
    let write = Command::Write { file: "a.txt".to_owned(), content: vec![1].into(), placement };
    for command in kills.chain([add.clone(), add, write]) {
        session.apply(command).expect("it is possible");
        session.advance(session.now() + Span::from_millis(1_000));
    }
    assert_eq!(roles(&full(&session)), "killed killed killed primary replica");
}
