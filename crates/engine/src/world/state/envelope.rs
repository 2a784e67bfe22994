//! Wrappers for a message in flight, and for one that waits at a server.

use crate::event::Cargo;
use crate::replication::Packet;
use crate::sim::{EventId, GroupId, NodeId};

/// A message with its group and the event of its sending.
#[derive(Clone, Debug)]
pub(crate) struct Envelope {
    pub packet: Packet,
    pub group: Option<GroupId>,
    pub cargo: Cargo,
    pub sent_event: EventId,
}

/// A message that has arrived at a server and waits to be handled.
#[derive(Clone, Debug)]
pub(crate) struct Delivery {
    pub from: NodeId,
    pub envelope: Box<Envelope>,
    pub cause: Option<EventId>,
}
