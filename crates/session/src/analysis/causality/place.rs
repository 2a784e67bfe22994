//! Assigns each event to the lane of a server, a client or a coordinator node.

use replicarium_engine::sim::{CoordinatorId, EventId, NodeId};
use replicarium_engine::world::{Event, EventKind};

use super::known::Known;
use crate::session::events::traits::{Place, Traits};

/// The coordinator's leaders, each with the event that elected it.
pub(super) type Leaders = [(EventId, CoordinatorId)];

/// The lane of an event; none if it affects the network, a message or a whole zone instead of a process.
pub(super) fn place(known: Known<'_>, leaders: &Leaders, event: &Event) -> Option<NodeId> {
    match Traits::from_kind(&event.kind).place {
        Place::At(node) => Some(node),
        Place::Coordinator => Some(deciding_node(known, leaders, event)),
        Place::Nowhere => None,
    }
}

/// Whether the event erases all of its server's state.
///
/// A server that lost its disk restarts as a new process. Its earlier events can influence its later ones only through
/// messages from other nodes. A crashed server keeps its disk and remains the same process.
pub(super) fn erases_state(event: &Event) -> bool {
    matches!(event.kind, EventKind::ServerKilled { .. } | EventKind::DiskWiped { .. } | EventKind::ServerRemoved { .. })
}

/// The coordinator node that made a decision: the node where its cause happened, or else the leader.
fn deciding_node(known: Known<'_>, leaders: &Leaders, event: &Event) -> NodeId {
    let mut cause = event.cause;
    while let Some(found) = cause.and_then(|cause| known.find(cause)) {
        match &found.kind {
            EventKind::MessageReceived { to: node @ NodeId::Coordinator(_), .. }
            | EventKind::MessageSent { from: node @ NodeId::Coordinator(_), .. } => return *node,
            EventKind::CoordinatorRestarted { node } | EventKind::CoordinatorElected { node, .. } => {
                return NodeId::Coordinator(*node);
            }
            _ => cause = found.cause,
        }
    }
    let led = leaders.partition_point(|(from, _)| *from <= event.id);
    let leader = led.checked_sub(1).and_then(|index| leaders.get(index));
    NodeId::Coordinator(leader.map_or(CoordinatorId(1), |(_, node)| *node))
}
