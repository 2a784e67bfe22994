//! Follows a call through the instances of its service.

use super::Requests;
use super::operations::{CallTrail, Operation};
use crate::client::Outcome;
use crate::replication::Answer;
use crate::sim::{NodeId, OperationId};

impl Requests {
    pub fn forget_open_calls(&mut self) {
        self.operations.forget_open_calls();
    }

    pub fn on_read_for_call(&mut self, call: OperationId, read: OperationId) {
        if let Some(call) = self.operations.get_mut(call).filter(|call| call.ended.is_none()) {
            call.call.get_or_insert_default().read = Some(read);
        }
    }

    /// The call's client has received the answer that ends it.
    pub fn on_call_answered(&mut self, call: OperationId, by: NodeId, answer: Answer) {
        let (read, copy) = match answer {
            Answer::ServedWith { read, copy } => (Some(read), Some(copy)),
            Answer::FileUnavailable { read } => (Some(read), None),
            _ => (None, None),
        };
        let is_stale = read.and_then(|read| self.operations.get(read)).is_some_and(is_stale);
        let answered_by = if let NodeId::Server(server) = by { Some(server) } else { None };
        if let Some(call) = self.operations.get_mut(call) {
            let hop = call.call.as_ref().and_then(|trail| trail.hop);
            call.call = Some(Box::new(CallTrail { read, answered_by, copy, is_stale, hop }));
        }
    }
}

fn is_stale(read: &Operation) -> bool {
    let Some((_, Outcome::Found(Some(copy)))) = &read.ended else { return false };
    read.missed.is_some() || read.latest.is_some_and(|(_, version)| copy.version < version)
}
