//! The rules of a member that depend on its private state.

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

/// The second of two servers, as it starts with this disk.
fn tail(disk: u32) -> Chain {
    let incarnation = Incarnation { disk, start: 2 };
    let identity =
        Identity { server: TAIL, incarnation, control: ControlPolicy::default(), settings: Settings::default() };
    Chain::on_start(identity, &LogDisk::default(), &mut Out::new())
}

/// The way from the head to it, with the first disks of both.
fn route() -> Arc<Route> {
    let links = [HEAD_SERVER, TAIL].map(|server| Link { server, disk: 1 }).to_vec();
    Arc::new(Route { number: 1, links, learner: None, reader: Some(TAIL) })
}

/// Whether a member takes an update on a route that names the disk that it had before.
fn takes_for_its_old_disk() -> bool {
    let (mut chain, route, head) = (tail(2), route(), HEAD_SERVER);
    let (epoch, previous) = (Epoch(1), Position::default());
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
    let tells = |effect: &Effect<Chain>| matches!(effect, Effect::Send { to, message: Message::OtherDisk { .. } } if *to == head);
    assert_eq!(out.effects.iter().any(tells), chain.store.last().index == 0, "it takes it, or says why not");
    chain.store.last().index == 1
}

#[test]
fn who_has_another_disk_than_the_route_says_takes_nothing() {
    assert!(!takes_for_its_old_disk());
}

/// Else the head takes it for one that was asked, and a read waits there until the next write.
#[test]
fn who_has_heard_of_the_chain_by_a_read_alone_is_still_to_be_asked_what_it_has() {
    let (mut chain, route, epoch) = (tail(1), route(), Epoch(1));
    let query = Query { client: NodeId::Client(ClientId(1)), operation: OperationId(1), file: FileId(0) };
    chain.on_message(Time::ZERO, HEAD_SERVER, Message::Query { epoch, route, query }, &mut Out::new());
    let mut out = Out::new();
    chain.on_message(Time::ZERO, HEAD_SERVER, Message::Ping { epoch }, &mut out);
    let is_unasked =
        |effect: &Effect<Chain>| matches!(effect, Effect::Send { message: Message::Pong { route: 0, .. }, .. });
    assert!(out.effects.iter().any(is_unasked), "{:?}", out.effects);
}

#[cfg(feature = "mutations")]
#[test]
fn the_rule_about_new_disks_is_needed() {
    use crate::replication::mutation::{Mutation, break_on_purpose};

    break_on_purpose(Some(Mutation::CountNewDisk));
    assert!(takes_for_its_old_disk());
    break_on_purpose(None);
}
