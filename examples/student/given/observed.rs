//! The state of a server that the checks and the page can observe.

use super::member::Member;
use super::{Listed, Message};
use crate::replication::{FileMap, Observed, Position, Rank};
use crate::sim::Time;

impl<S: Listed> Observed for Member<S> {
    fn files(&self) -> Option<&FileMap> {
        Some(self.server.log().files())
    }

    fn log_end(&self) -> Option<Position> {
        Some(self.server.log().last())
    }

    fn rank(&self) -> Option<Rank> {
        Some(Rank { is_primary: self.group.is_primary, epoch: self.group.epoch })
    }

    fn answers_reads(&self, now: Time) -> bool {
        self.group.is_primary && self.has_lease(now)
    }

    fn held_bytes(&self) -> u64 {
        self.written.size_bytes()
    }

    fn held_bytes_after(member: Option<&Self>, message: &Message) -> Option<u64> {
        match message {
            Message::Log { log, .. } => Some(log.size_bytes()),
            Message::Update { update, .. } => {
                let mut written = member?.written.clone();
                written.put(update);
                Some(written.size_bytes())
            }
            Message::Ack { .. } | Message::Refused { .. } => None,
        }
    }
}
