//! The steps and messages of a protocol, at which loads aim their faults.

use replicarium_engine::replication::{Describe as _, Importance};
use replicarium_engine::sim::{GroupId, NodeId, ServerId, Time};
use replicarium_engine::world::{EventKind, MessageKind, World};

use crate::analysis::experiment::moment::WritePhase;

/// The server that has taken a step, if the event marks one.
pub fn server_of(kind: &EventKind, group: GroupId) -> Option<ServerId> {
    match kind {
        EventKind::Protocol { server, fact, .. } if fact.importance() != Importance::Routine => Some(*server),
        _ => WritePhase::new(kind, group)?.1,
    }
}

/// The link of a message between servers that is no heartbeat, if the event is its sending.
pub fn link_of(kind: &EventKind) -> Option<(NodeId, NodeId)> {
    let EventKind::MessageSent { from: from @ NodeId::Server(_), to: to @ NodeId::Server(_), cargo, .. } = *kind else {
        return None;
    };
    (cargo.kind != MessageKind::Heartbeat).then_some((from, to))
}

pub(super) struct SentMessage {
    pub sent: Time,
    pub from: NodeId,
    pub to: NodeId,
}

/// Runs a copy of the world ahead, to learn when and where one of its next messages is sent.
pub(super) fn next_message(world: &World, mut number: usize, limit: Time) -> Option<SentMessage> {
    let mut world = world.clone();
    while world.next_at()? <= limit {
        world.drop_events();
        world.step();
        for (from, to) in world.fresh_events().iter().filter_map(|event| link_of(&event.kind)) {
            if number == 0 {
                return Some(SentMessage { sent: world.now(), from, to });
            }
            number -= 1;
        }
    }
    None
}
