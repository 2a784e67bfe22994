//! Read repair: a read updates the stale replicas that it meets, after its answer or, as in Cassandra, before it.

use std::sync::Arc;

use super::coordinator::{BlockingRepair, Coordination};
use super::{Fact, Message, Quorum, Siblings};
use crate::replication::{Answer, Out, RequestId};
use crate::sim::ServerId;

impl Quorum {
    /// Read repair: once a read is answered, the replicas that replied with less get what the others had.
    pub(super) fn repair_replicas(&mut self, coordination: &mut Coordination, out: &mut Out<Self>) {
        let Coordination { file, value, replies, is_answered: true, .. } = coordination else { return };
        for (replica, values) in replies {
            if !self.members.contains(replica) {
                continue;
            }
            let Some(values) = values.as_mut() else { continue };
            let is_stale = self.settings.read_repair && values.digest() != value.digest();
            if is_stale || (self.is_corrupt(values) && !value.is_corrupt()) {
                *values = Arc::clone(value);
                out.fact(Fact::ReadRepair { file: *file, replica: *replica });
                self.send(*replica, Message::Repair { file: *file, siblings: Arc::clone(value) }, out);
            }
        }
    }

    /// The repair that a read with a quorum must finish before it is answered, if any.
    pub(super) fn blocking_repair(&self, coordination: &Coordination) -> Option<BlockingRepair> {
        let Coordination { value, replies, .. } = coordination;
        let differs = || replies.iter().any(|(server, values)| self.lacks(*server, values.as_deref(), value));
        (self.control.blocking_read_repair && differs()).then(|| BlockingRepair {
            result: Arc::clone(value),
            quorum: coordination.quorum(),
            holders: Vec::new(),
            compared: 0,
        })
    }

    /// A fallback server is not repaired, since the next read may ask another one.
    fn lacks(&self, server: ServerId, values: Option<&Siblings>, result: &Siblings) -> bool {
        self.members.contains(&server) && values.is_some_and(|values| values.digest() != result.digest())
    }

    /// Answers the read if enough servers have its result. Returns the writes for those that have replied without it.
    pub(super) fn continue_blocking_repair(
        &self,
        request: RequestId,
        coordination: &mut Coordination,
        out: &mut Out<Self>,
    ) -> Vec<(ServerId, Message)> {
        let needed = coordination.needed(&self.settings);
        let Coordination { client, operation, file, replies, repair: Some(repair), is_answered, .. } = coordination
        else {
            return Vec::new();
        };
        let mut writes = Vec::new();
        for (server, values) in replies.iter_mut().skip(repair.compared) {
            if self.lacks(*server, values.as_deref(), &repair.result) {
                *values = Some(Arc::clone(&repair.result));
                out.fact(Fact::ReadRepair { file: *file, replica: *server });
                let value = Arc::clone(&repair.result);
                writes.push((*server, Message::Put { request, owner: *server, file: *file, value }));
            } else {
                repair.on_stored(*server);
            }
        }
        repair.compared = replies.len();
        if repair.holders.len() >= needed {
            *is_answered = true;
            out.note(repair.quorum.clone());
            out.answer(*client, *operation, Answer::Siblings(repair.result.for_client().collect()));
            coordination.repair = None;
        }
        writes
    }
}
