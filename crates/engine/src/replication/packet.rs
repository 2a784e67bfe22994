//! What travels over the network.

use super::{Cargo, ClientMessage, ControlMessage, Payload, PeerMessage};
use crate::sim::GroupId;

/// The bytes of a packet's header, about.
const HEADER_BYTES: u64 = 100;

/// A message on the network, apart by who talks with whom.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Packet {
    /// From or to a client.
    Client(ClientMessage),
    /// From or to a node of the coordinator.
    Control(ControlMessage),
    /// Between two members of a group.
    Peer(PeerMessage),
}

impl Packet {
    /// The bytes that it takes on a link: its files, and a header.
    #[must_use]
    pub fn size_bytes(&self) -> u64 {
        let body = match self {
            Self::Client(message) => message.size_bytes(),
            Self::Control(message) => message.size_bytes(),
            Self::Peer(message) => message.size_bytes(),
        };
        HEADER_BYTES + body
    }

    /// What it carries, as a part of what is said in a group.
    #[must_use]
    pub fn cargo(&self, group: Option<GroupId>) -> Cargo {
        let cargo = match self {
            Self::Client(message) => message.cargo(),
            Self::Control(message) => message.cargo(),
            Self::Peer(message) => message.cargo(),
        };
        Cargo { group, ..cargo }
    }

    /// Whether it brings updates or files, which take room at the server that gets them.
    #[must_use]
    pub fn brings_data(&self) -> bool {
        match self {
            Self::Client(message) => message.brings_data(),
            Self::Control(message) => message.brings_data(),
            Self::Peer(message) => message.brings_data(),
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
