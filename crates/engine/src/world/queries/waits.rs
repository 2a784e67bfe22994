//! Questions about what takes time: the failure detector's timeout, the repair delay, and the servers' queues.

use core::ops::Range;

use crate::replication::{Answer, ClientMessage, Packet};
use crate::sim::{FileId, MessageId, OperationId, ServerId, Span, Time};
use crate::world::engine::World;
use crate::world::state::due::Due;

/// A request or an update that a server has received, and has not finished handling.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueuedWork {
    /// The server.
    pub server: ServerId,
    /// None for an update from another server.
    pub operation: Option<OperationId>,
    /// The file that it is about, if there is only one.
    pub file: Option<FileId>,
    /// When the server works on it.
    pub service: Range<Time>,
}

impl World {
    /// From the last heartbeat that the coordinator has received from a server, until its detector expires. None if it
    /// suspects the server already, or has no running leader.
    #[must_use]
    pub fn failure_timeout(&self, server: ServerId) -> Option<Range<Time>> {
        self.cluster.coordinators.best_informed()?.failure_timeout(server)
    }

    /// The time for which the cluster waits for a failed server, before other servers take over its copies.
    #[must_use]
    pub fn repair_delay(&self, server: ServerId) -> Option<Range<Time>> {
        let delay = self.cluster.settings.policy.control.repair_after;
        let present = self.cluster.servers.get(server)?.incarnation();
        let replacement = self.queue.iter().find(
            |(_, due)| matches!(due, Due::ReplaceKilled { server: killed, incarnation } if *killed == server && *incarnation == present),
        );
        let after_kill = replacement.map(|(end, _)| starting_before(end, delay));
        let after_suspicion = || self.cluster.coordinators.best_informed()?.repair_delay(server);
        after_kill.or_else(after_suspicion).filter(|delay| delay.end > self.now)
    }

    /// What waits for the servers' service time, in the order in which it will be done.
    #[must_use]
    pub fn queued_work(&self) -> Vec<QueuedWork> {
        let service_time = self.cluster.settings.service_time;
        if service_time == Span::ZERO {
            return Vec::new();
        }
        let mut all = Vec::new();
        for (end, due) in self.queue.iter() {
            let Due::Served { server, incarnation, delivery } = due else { continue };
            if !self.cluster.servers.get(*server).is_some_and(|one| one.is_up() && one.incarnation() == *incarnation) {
                continue;
            }
            let envelope = &delivery.envelope;
            let request = if let Packet::Client(message) = &envelope.packet { message.request() } else { None };
            let work = QueuedWork {
                server: *server,
                operation: request.map(|(operation, ..)| operation),
                file: envelope.cargo.file,
                service: starting_before(end, service_time),
            };
            all.insert(all.partition_point(|earlier: &QueuedWork| earlier.service.end <= end), work);
        }
        all
    }

    /// The operation that a message in flight answers, and its answer.
    #[must_use]
    pub fn answer_in(&self, message: MessageId) -> Option<(OperationId, &Answer)> {
        match &self.cluster.network.flights().find(|flight| flight.id == message)?.message.packet {
            Packet::Client(
                ClientMessage::Answer { operation, answer, .. } | ClientMessage::Relayed { operation, answer, .. },
            ) => Some((*operation, answer)),
            _ => None,
        }
    }
}

fn starting_before(end: Time, length: Span) -> Range<Time> {
    Time::from_micros(end.as_micros().saturating_sub(length.as_micros()))..end
}
