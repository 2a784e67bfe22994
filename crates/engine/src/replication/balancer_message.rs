//! The messages of a load balancer, apart from the calls that it forwards.

use super::{Cargo, MessageKind, Payload};

/// A message from or to an instance of a load balancer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BalancerMessage {
    /// Balancer → balancer: the sender holds the address.
    Heartbeat,
    /// Balancer → balancer: the sender has given up the address, so the visitors have to hear of the winner again.
    Yielded,
    /// Balancer → client: the address is at the sender from now on.
    Announcement,
    /// Balancer → instance of the service: do you take calls?
    HealthCheck,
    /// Instance of the service → balancer.
    HealthReport {
        /// Whether the instance is active.
        takes_calls: bool,
    },
}

impl Payload for BalancerMessage {
    fn size_bytes(&self) -> u64 {
        0
    }

    fn cargo(&self) -> Cargo {
        Cargo::plain(if *self == Self::Yielded { MessageKind::Control } else { MessageKind::Heartbeat })
    }

    fn brings_data(&self) -> bool {
        false
    }
}
