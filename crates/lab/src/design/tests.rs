use replicarium_engine::sim::{Content, ServerId, Span};
use replicarium_engine::world::{Command, OutcomeView, Placement};
use replicarium_session::Session;

use super::*;

fn design(keyword: &str, servers: usize, zones: usize) -> Design {
    Design { software: Software::from_keyword(keyword).unwrap(), servers, zones }
}

#[test]
fn every_design_starts_empty_and_takes_a_write_at_once() {
    // The registry of a test build also has the student's unfinished protocols.
    let protocols = ["primary-replica", "chain", "raft", "quorum", "erasure", "multi-primary"]
        .map(|keyword| Software::from_keyword(keyword).unwrap());
    for software in protocols.into_iter().chain(Software::databases()) {
        let range = software.servers();
        for servers in [*range.start(), range.start() + 1, replicarium_table::SERVERS_LIMIT.min(*range.end())] {
            let design = Design { software, servers, zones: servers.min(2) };
            let scenario = Arc::new(design.scenario("").unwrap());
            assert_eq!(Software::from_scenario(&scenario), software);
            assert!(story(&scenario).is_none());
            let mut session = Session::new(&scenario, scenario.seed);
            assert_eq!(session.view().servers.len(), servers, "{design:?}");
            assert!(session.view().operations.is_empty(), "{design:?}");
            let content = Content::new(b"Hello");
            session.apply(Command::Write { file: "a".to_owned(), content, placement: Placement::EveryServer }).unwrap();
            session.advance(session.now() + Span::from_millis(3_000));
            let outcome = &session.view().operations[0].outcome;
            assert!(matches!(outcome, OutcomeView::Ok { .. }), "{design:?}: {outcome:?}");
        }
    }
}

#[test]
fn the_first_write_after_a_failover_succeeds() {
    for keyword in ["primary-replica", "chain", "raft", "quorum", "multi-primary"] {
        let mut session = Session::new(&Arc::new(design(keyword, 5, 2).scenario("").unwrap()), 61);
        let write =
            Command::Write { file: "a".to_owned(), content: Content::new(b"Hello"), placement: Placement::EveryServer };
        for command in [write.clone(), Command::Kill { server: ServerId(1) }, write] {
            session.apply(command).unwrap();
            session.advance(session.now() + Span::from_millis(1_000));
        }
        let outcome = &session.view().operations[1].outcome;
        assert!(matches!(outcome, OutcomeView::Ok { .. }), "{keyword}: {outcome:?}");
    }
}

#[test]
fn neighbours_share_a_zone() {
    assert_eq!(design("raft", 5, 2).scenario("").unwrap().settings.servers, [0, 0, 0, 1, 1].map(ZoneId));
    let largest = design("raft", 50, 26);
    let summary = largest.software.summary(&largest.scenario("").unwrap().settings.servers);
    assert_eq!(summary, "Raft on 50 servers in 26 zones");
}

#[test]
fn an_impossible_design_is_refused_with_the_possible_range() {
    let error = |keyword, servers, zones| design(keyword, servers, zones).scenario("").unwrap_err();
    assert_eq!(error("erasure", 5, 1), "Erasure coding can start with 6 to 50 servers here.");
    assert_eq!(error("mongodb", 8, 1), "MongoDB can start with 1 to 7 servers here.");
    assert_eq!(error("raft", 0, 0), "Raft can start with 1 to 50 servers here.");
    assert_eq!(error("raft", 3, 4), "Choose 1 to 3 zones for 3 servers.");
}

#[test]
fn a_story_is_dropped_only_where_the_user_has_changed_its_cluster() {
    let original = Scenario::by_slug("at-work").unwrap();
    let after = |key, value| story(&Arc::new(crate::policy::protocol::set(original, key, value).unwrap())).unwrap();
    assert_eq!(after("policy.checksums", "false").story, original.story);
    assert_ne!(after("cluster.servers", "5").story, original.story);
    let raft = after("protocol.name", "raft");
    assert_eq!(raft.title, "Raft on 3 servers in 3 zones");
    assert!(raft.tries.is_empty() && raft.invitation.is_empty() && !raft.story.contains("primary"));
    for scenario in Scenario::all() {
        for number in 1..=scenario.tries.len() {
            assert!(!is_redesigned(&scenario.varied(Some(number)).unwrap()), "{}, {number}", scenario.slug);
        }
    }
}
