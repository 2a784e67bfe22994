//! The table's lanes whose links are cut.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::sim::{ClientId, Content, NodeId, ServerId, Span};
use replicarium_engine::world::{Command, Direction, FileRequest, Placement};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_table::Overview;
use replicarium_table::grid::{CLIENT, lane};

use crate::overview::Narrated as _;

const S1: NodeId = NodeId::Server(ServerId(1));
const S2: NodeId = NodeId::Server(ServerId(2));
const S3: NodeId = NodeId::Server(ServerId(3));

fn cluster(settings: &str) -> Session {
    let text = format!("version = 2\ncluster.servers = 3\nfiles = [{{ name = 'a.txt', text = 'Hello' }}]\n{settings}");
    let mut session = Session::new(&Arc::new(Scenario::parse("mine.toml", &text).unwrap()), 61);
    session.advance(session.now() + Span::from_millis(500));
    session
}

#[track_caller]
fn assert_cut(session: &Session, expected: &[[NodeId; 2]]) {
    let expected: BTreeSet<_> = expected.iter().map(|[one, other]| lane(*one, *other)).collect();
    assert_eq!(Overview::from_session(session).table.grid.cut_lanes, expected);
}

#[test]
fn a_cut_link_is_shown_only_where_the_table_has_a_lane() {
    let mut session = cluster("");
    session.apply(Command::CutLink { first: S2, second: S3 }).unwrap();
    session.apply(Command::CutLink { first: CLIENT, second: S3 }).unwrap();
    assert_cut(&session, &[]);
    session.apply(Command::CutOneWay { from: S2, to: S1 }).unwrap();
    session.apply(Command::CutLink { first: CLIENT, second: S1 }).unwrap();
    assert_cut(&session, &[[S1, S2], [CLIENT, S1]]);
    session.apply(Command::Kill { server: ServerId(2) }).unwrap();
    assert_cut(&session, &[[CLIENT, S1]]);
    session.apply(Command::HealAll).unwrap();
    assert_cut(&session, &[]);
}

#[test]
fn a_primary_that_is_cut_off_keeps_a_cut_lane_through_its_failover() {
    let mut session = cluster("");
    session.apply(Command::Partition { side: vec![S1], direction: Direction::Both }).unwrap();
    assert_cut(&session, &[[CLIENT, S1], [S1, S2], [S1, S3]]);
    for _ in 0..100 {
        session.advance(session.now() + Span::from_millis(10));
        assert!(Overview::from_session(&session).table.grid.cut_lanes.contains(&lane(S1, S2)), "{:?}", session.now());
    }
    assert_eq!(Overview::from_session(&session).table.grid.rows[0].primary, Some(ServerId(2)));
}

#[test]
fn a_chain_has_cut_lanes_only_between_neighbours() {
    let mut session = cluster("protocol.name = 'chain'");
    session.apply(Command::CutLink { first: S1, second: S3 }).unwrap();
    session.apply(Command::CutLink { first: S2, second: S3 }).unwrap();
    assert_cut(&session, &[[S2, S3]]);
}

#[test]
fn the_lane_from_the_visitors_to_an_instance_can_be_cut() {
    let mut session = cluster("[[services]]\nname = 'website'\ninstances = 1\nservers = ['S2']\ntraffic = 30");
    session.apply(Command::CutLink { first: CLIENT, second: S2 }).unwrap();
    assert_cut(&session, &[[CLIENT, S2]]);
}

#[test]
fn an_instance_without_a_copy_has_a_lane_to_the_one_that_it_reads() {
    let text = "version = 2\ncluster.servers = 3\nfiles = [{ name = 'a.txt', text = 'Hello', copies = 'one server S1' }]\n\
                [[services]]\nname = 'website'\nreads = 'a.txt'\ninstances = 1\nservers = ['S3']\ntraffic = 30";
    let mut session = Session::new(&Arc::new(Scenario::parse("mine.toml", text).unwrap()), 61);
    session.advance(session.now() + Span::from_millis(500));
    assert_eq!(
        Overview::from_session(&session).table.grid.lanes_of_services(),
        [lane(CLIENT, S3), lane(S1, S3)].into()
    );
}

#[test]
fn a_server_that_is_cut_off_with_the_client_keeps_its_wire_and_is_named_as_the_holder() {
    let mut session = cluster("protocol = { name = 'quorum', write_quorum = 1 }");
    let partition = Command::Partition { side: vec![S1, CLIENT], direction: Direction::Both };
    let request = FileRequest::Write {
        file: "a.txt".to_owned(),
        content: Content::new(b"Eggs"),
        placement: Placement::EveryServer,
    };
    let write = Command::ByClient { client: ClientId(1), via: Some(ServerId(1)), request };
    for command in [partition, write] {
        session.apply(command).unwrap();
        session.advance(session.now() + Span::from_millis(1_000));
    }
    let overview = Overview::from_session(&session);
    assert_eq!(overview.caption.text(), "The write is acknowledged. The latest a.txt is only on S1.");
    assert_eq!(overview.table.grid.lanes, Some([lane(CLIENT, S1)].into()));
}
