//! How calls are spread over the instances of a service. A load balancer does that, or else the visitors' router,
//! which never fails itself.

use crate::sim::{OperationId, ServerId, Span, mixed};

/// The router asks for the instances at least this often, since a coordinator that restarts forgets to tell it.
pub(super) const REFRESH_INTERVAL: Span = Span::from_millis(1_000);

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Route {
    /// How many calls have begun.
    turn: u64,
    /// How long a call can wait in an instance's queue.
    pub queue_wait: Span,
    /// The coordinator node to ask, counted from 0. If routers shared it, they could keep skipping the same node.
    pub next_coordinator: u8,
    /// Whether an instance has left a call unanswered since the last lookup.
    pub is_doubted: bool,
}

/// The last attempt of a call.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Attempt {
    pub server: ServerId,
    /// Whether the instance may still have the call in its queue.
    pub may_be_queued: bool,
}

impl Route {
    /// Each instance gets a new call in turn.
    pub fn first(&mut self, instances: &[ServerId]) -> Option<ServerId> {
        let instance = pick(instances, self.turn)?;
        self.turn += 1;
        Some(instance)
    }

    /// A call that may be queued stays with its instance. Otherwise every slow call would be served twice.
    pub fn retry(instances: &[ServerId], call: OperationId, last: Attempt) -> Option<ServerId> {
        match instances.iter().position(|server| *server == last.server) {
            Some(_) if last.may_be_queued => Some(last.server),
            Some(place) => pick(instances, place as u64 + 1),
            None => pick(instances, mixed(call.0)),
        }
    }
}

pub(super) fn pick(servers: &[ServerId], turn: u64) -> Option<ServerId> {
    let place = turn.checked_rem(servers.len() as u64)?;
    servers.get(usize::try_from(place).ok()?).copied()
}
