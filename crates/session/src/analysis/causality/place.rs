//! Where an event happens: on the line of a server, of a client or of a node of the coordinator.

use replicarium_engine::sim::{CoordinatorId, EventId, NodeId};
use replicarium_engine::world::{Event, EventKind};

use super::known::Known;
use crate::session::events::traits::{Place, Traits};

/// Who led the coordinator's nodes from which event on.
pub(super) type Leaders = [(EventId, CoordinatorId)];

/// The line of a node on which an event happens; none for what befalls the network, a message or a whole zone, which
/// are no events of a process.
pub(super) fn place(known: Known<'_>, leaders: &Leaders, event: &Event) -> Option<NodeId> {
    match Traits::of(&event.kind).place {
        Place::At(node) => Some(node),
        Place::Coordinator => Some(deciding_node(known, leaders, event)),
        Place::Nowhere => None,
    }
}

/// Whether with this event all that its server knew is gone.
///
/// A server that has lost its disk starts as another process: nothing that happened to it before can reach what it does
/// afterwards along its own line, only by messages of others. A crashed server has its disk, and goes on as the same.
pub(super) fn forgets_everything(event: &Event) -> bool {
    matches!(event.kind, EventKind::ServerKilled { .. } | EventKind::DiskWiped { .. } | EventKind::ServerRemoved { .. })
}

/// The node of the coordinator that decided something: the one at which its cause was, or else the one that led.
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
