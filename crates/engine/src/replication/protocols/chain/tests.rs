//! Tests that need a member's private state.

use std::sync::Arc;

use super::{Chain, Link, Message, Passed, Query, Route, Settings};
use crate::replication::log_disk::LogDisk;
use crate::replication::{
    Change, ControlPolicy, Effect, Epoch, Identity, Incarnation, Out, Position, Protocol as _, Revisions, Update,
    Version, WriteId,
};
use crate::sim::{ClientId, Content, FileId, NodeId, OperationId, ServerId, Time};

const HEAD_SERVER: ServerId = ServerId(1);
const TAIL: ServerId = ServerId(2);

/// The second of two servers, started with this disk.
fn tail(disk: u32) -> Chain {
    let incarnation = Incarnation { disk, start: 2 };
    let identity =
        Identity { server: TAIL, incarnation, control: ControlPolicy::default(), settings: Settings::default() };
    Chain::on_start(identity, &LogDisk::default(), &mut Out::new())
}

/// The route from the head to the tail, naming the first disk of each.
fn route() -> Arc<Route> {
    let links = [HEAD_SERVER, TAIL].map(|server| Link { server, disk: 1 }).to_vec();
    Arc::new(Route { number: 1, links, learner: None, reader: Some(TAIL) })
}

/// Whether a member accepts an update on a route that names its previous disk.
fn accepts_route_with_old_disk() -> bool {
    let mut chain = tail(2);
    let route = route();
    let head = HEAD_SERVER;
    let epoch = Epoch(1);
    let previous = Position::default();
    let update = Arc::new(Update {
        position: Position { epoch, index: 1 },
        file: FileId(0),
        version: Version(1),
        change: Change::Put(Content::new(b"text")),
        write: WriteId { operation: OperationId(1), attempt: 0 },
        replaces: Revisions::None,
    });
    let updates = vec![Passed { update, client: None }];
    let mut out = Out::new();
    let pass = Message::Pass { epoch, route, previous, updates, end_index: 1, membership: 1 };
    chain.on_message(Time::ZERO, head, pass, &mut out);
    let reports_new_disk = |effect: &Effect<Chain>| match effect {
        Effect::Send { to, message: Message::OtherDisk { .. } } => *to == head,
        _ => false,
    };
    assert_eq!(
        out.effects.iter().any(reports_new_disk),
        chain.store.last().index == 0,
        "it accepts the update or reports its new disk"
    );
    chain.store.last().index == 1
}

#[test]
fn a_member_with_a_new_disk_rejects_the_old_route() {
    assert!(!accepts_route_with_old_disk());
}

/// Otherwise the head would assume that the member has been probed, and a read would wait there until the next write.
#[test]
fn a_member_does_not_adopt_a_route_from_a_read() {
    let mut chain = tail(1);
    let route = route();
    let epoch = Epoch(1);
    let query = Query { client: NodeId::Client(ClientId(1)), operation: OperationId(1), file: FileId(0) };
    chain.on_message(Time::ZERO, HEAD_SERVER, Message::Query { epoch, route, query }, &mut Out::new());
    let mut out = Out::new();
    chain.on_message(Time::ZERO, HEAD_SERVER, Message::Ping { epoch }, &mut out);
    let has_no_route =
        |effect: &Effect<Chain>| matches!(effect, Effect::Send { message: Message::Pong { route: 0, .. }, .. });
    assert!(out.effects.iter().any(has_no_route), "{:?}", out.effects);
}

#[cfg(feature = "mutations")]
#[test]
fn the_rule_about_new_disks_is_needed() {
    use crate::replication::mutation::{Mutation, break_on_purpose};

    break_on_purpose(Some(Mutation::CountNewDisk));
    assert!(accepts_route_with_old_disk());
    break_on_purpose(None);
}
