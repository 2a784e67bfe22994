//! What travels over the network.

use super::{BalancerMessage, Cargo, ClientMessage, ControlMessage, Payload, PeerMessage};
use crate::sim::GroupId;

/// The approximate size of a packet's header.
const HEADER_BYTES: u64 = 100;

/// A message on the network, classified by its endpoints.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Packet {
    /// From or to a client.
    Client(ClientMessage),
    /// From or to a node of the coordinator.
    Control(ControlMessage),
    /// Between two members of a group.
    Peer(PeerMessage),
    /// From or to a load balancer.
    Balancer(BalancerMessage),
}

impl Packet {
    /// Its size on a link, including the header.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        let body = match self {
            Self::Client(message) => message.size_bytes(),
            Self::Control(message) => message.size_bytes(),
            Self::Peer(message) => message.size_bytes(),
            Self::Balancer(message) => message.size_bytes(),
        };
        HEADER_BYTES + body
    }

    /// Its summary, attributed to `group`.
    #[must_use]
    pub fn cargo(&self, group: Option<GroupId>) -> Cargo {
        let cargo = match self {
            Self::Client(message) => message.cargo(),
            Self::Control(message) => message.cargo(),
            Self::Peer(message) => message.cargo(),
            Self::Balancer(message) => message.cargo(),
        };
        Cargo { group, ..cargo }
    }

    /// Whether it carries updates or files, which take space at the receiver.
    #[must_use]
    pub fn brings_data(&self) -> bool {
        match self {
            Self::Client(message) => message.brings_data(),
            Self::Control(message) => message.brings_data(),
            Self::Peer(message) => message.brings_data(),
            Self::Balancer(message) => message.brings_data(),
        }
    }
}

impl From<ClientMessage> for Packet {
    fn from(message: ClientMessage) -> Self {
        Self::Client(message)
    }
}

impl From<ControlMessage> for Packet {
    fn from(message: ControlMessage) -> Self {
        Self::Control(message)
    }
}

impl From<PeerMessage> for Packet {
    fn from(message: PeerMessage) -> Self {
        Self::Peer(message)
    }
}
