//! Tests one chain member in isolation, by its inputs and outputs. The expectations follow from the protocol's
//! description.

mod head;
mod member;

use std::ops::RangeInclusive;
use std::sync::Arc;

use replicarium_engine::replication::chain::{Chain, Link, Message, Passed, Query, Route};
use replicarium_engine::replication::{Epoch, Position};
use replicarium_engine::sim::{FileId, OperationId, ServerId};

use super::lab::{self, CLIENT, S5, Summary, place, update};

type Member = lab::Member<Chain>;

impl Summary for Message {
    fn text(&self) -> String {
        match self {
            Message::Pass { route, previous, updates, .. } if updates.is_empty() => {
                let name = |link: &Link| match link.disk {
                    1 => link.server.to_string(),
                    disk => format!("{} with disk {disk}", link.server),
                };
                let order: Vec<String> = route.links.iter().map(name).collect();
                let learner = route.learner.map_or_default(|learner| format!(" + {learner}"));
                format!("asked at {} on {}{learner}", previous.index, order.join(" "))
            }
            Message::Pass { updates, .. } => {
                let indices: Vec<String> =
                    updates.iter().map(|passed| passed.update.position.index.to_string()).collect();
                format!("updates {}", indices.join(" "))
            }
            Message::Ack { index, .. } => format!("all have {index}"),
            Message::Learned { index, .. } => format!("learned {index}"),
            Message::OtherDisk { .. } => "another disk".to_owned(),
            Message::Mismatch { agreeing, .. } => format!("agrees up to {:?}", agreeing.map(|place| place.index)),
            Message::FullCopy { snapshot, .. } => format!("full copy up to {}", snapshot.position.index),
            Message::Query { query, .. } => format!("answer client of {}", query.operation.0),
            Message::AskVersion { query, .. } => format!("which version for client of {}?", query.operation.0),
            Message::VersionIs { index, .. } => format!("all have {index}, for a client"),
            Message::Ping { .. } => "are you there?".to_owned(),
            Message::Pong { route, .. } => format!("there, on route {route}"),
            Message::Silent { .. } => "the next one is silent".to_owned(),
            Message::FetchCopy { .. } => "send a good copy".to_owned(),
            Message::GoodCopy { .. } => "a good copy".to_owned(),
            Message::Refused { current } => format!("epoch {current} has begun"),
            Message::ForHead { origin, message, .. } => format!("{}, from {origin} for the head", message.text()),
        }
    }
}

/// A route whose last member answers reads.
pub fn route(number: u64, servers: &[ServerId], learner: Option<ServerId>) -> Arc<Route> {
    let links = servers.iter().map(|server| Link { server: *server, disk: 1 }).collect();
    Arc::new(Route { number, links, learner, reader: servers.last().copied() })
}

/// The head of an epoch sends these updates, each with its client.
fn passes(route: &Arc<Route>, epoch: u64, previous: Position, indices: RangeInclusive<u64>) -> Message {
    let end_index = *indices.end();
    let updates = indices.map(|index| Passed { update: update(place(epoch, index)), client: Some(CLIENT) }).collect();
    Message::Pass { epoch: Epoch(epoch), route: Arc::clone(route), previous, updates, end_index, membership: 1 }
}

/// The head of an epoch probes whether the receiver has everything up to `at`, the end of the head's log.
fn probe(route: &Arc<Route>, epoch: u64, at: Position) -> Message {
    let epoch = Epoch(epoch);
    let route = Arc::clone(route);
    let updates = Vec::new();
    Message::Pass { epoch, route, previous: at, updates, end_index: at.index, membership: 1 }
}

/// A client's read, as operation 99.
fn query(file: FileId) -> Query {
    Query { client: CLIENT, operation: OperationId(99), file }
}
