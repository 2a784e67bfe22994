//! The waits of a trial. While it waits, the trial also follows which server has which role.

use replicarium_engine::sim::{NodeId, Span, Time};
use replicarium_engine::world::EventKind;

use super::requests::Request;
use super::{SHORT_WAIT_UNITS, STEP_WAIT_UNITS, ScheduleRun, steps};
use crate::analysis::experiment::moment::WritePhase;
use crate::analysis::search::origin::Origin;
use crate::analysis::search::schedule::ScheduledWait;
use crate::analysis::search::targets::Target;
use crate::analysis::why::troubles::ending::ended;

/// The number of world steps between chances to yield.
const STEPS_PER_SLICE: usize = 500;

#[derive(Clone, Copy)]
pub(super) struct ActiveWait {
    wait: ScheduledWait,
    limit: Time,
}

impl ScheduleRun {
    pub(super) fn begin_wait(&mut self, origin: &Origin, target: &Target, wait: ScheduledWait) {
        let now = self.session.now();
        let units = |count| Span::from_micros(origin.unit.as_micros() * count);
        let limit = match wait {
            ScheduledWait::For(moment) if moment.follows_timeout() && target.has_leader => {
                now + origin.failover + units(SHORT_WAIT_UNITS)
            }
            ScheduledWait::Answer | ScheduledWait::Reply if self.is_answered() => now,
            ScheduledWait::AnyMoment | ScheduledWait::For(_) | ScheduledWait::Reply => now + units(SHORT_WAIT_UNITS),
            ScheduledWait::Step if self.is_idle => now,
            ScheduledWait::Step => now + origin.failover.min(units(STEP_WAIT_UNITS)),
            ScheduledWait::Answer => now + origin.failover + units(SHORT_WAIT_UNITS),
            ScheduledWait::NextFault => self.spacing.map_or(now, |spacing| spacing.next_allowed.max(now)),
            ScheduledWait::Units(count) => now + units(count),
            ScheduledWait::Recovery => now + origin.settling,
            ScheduledWait::Until(at) => at.max(now),
        };
        self.waiting = Some(ActiveWait { wait, limit });
    }

    pub(super) fn wait(&mut self, origin: &Origin, target: &Target) {
        let Some(ActiveWait { wait, limit }) = self.waiting else { return };
        let mut until = limit;
        if wait == ScheduledWait::Recovery {
            if target.file.is_none_or(|file| self.session.world.outage(file).is_none()) {
                self.waiting = None;
                return;
            }
            // A fixed grid, so that the slices don't change when the wait ends.
            let left = limit.since(self.session.now()).as_micros().saturating_sub(1);
            until = limit - Span::from_micros(left - left % origin.unit.as_micros());
        }
        let roles = &mut self.roles;
        let responder = &mut self.responder;
        let last_request = self.requests.last().map(|request| request.operation);
        let asked = self.requests.last().and_then(Request::pinned_server);
        let requests = &self.requests;
        let is_awaited = |kind: &EventKind| {
            if origin.has_traffic && is_of_traffic(kind, requests, target) {
                return false;
            }
            match *kind {
                EventKind::ServerRemoved { server } => roles.members.retain(|member| *member != server),
                EventKind::MessageReceived { from: NodeId::Server(server), to: NodeId::Client(_), .. } => {
                    *responder = Some(server);
                    if wait == ScheduledWait::Reply && asked == Some(server) {
                        return true;
                    }
                }
                EventKind::OperationDone { .. } | EventKind::OperationFound { .. } if origin.has_only_loads => {
                    roles.on_new_leader(*responder);
                }
                _ => {}
            }
            if wait == ScheduledWait::Answer
                && ended(kind).is_some_and(|(operation, _)| Some(operation) == last_request)
            {
                return true;
            }
            let step = if wait == ScheduledWait::Step { steps::server_of(kind, target.group) } else { None };
            roles.subject = step.or(roles.subject);
            let Some((moment, server)) = WritePhase::new(kind, target.group) else { return step.is_some() };
            if moment == WritePhase::NewLeader {
                roles.on_new_leader(server);
            }
            let is_awaited = wait == ScheduledWait::AnyMoment || wait == ScheduledWait::For(moment);
            if is_awaited {
                roles.subject = server.or(roles.subject);
            }
            is_awaited || step.is_some()
        };
        self.was_on_time = self.session.run_until(until, STEPS_PER_SLICE, is_awaited);
        if self.was_on_time || self.session.now() >= limit {
            self.is_idle |= wait == ScheduledWait::Step && !self.was_on_time;
            self.waiting = None;
        }
    }
}

/// Whether an event is the answer to some visitor, and not to one of the schedule's requests.
fn is_of_traffic(kind: &EventKind, requests: &[Request], target: &Target) -> bool {
    match kind {
        EventKind::MessageReceived { to: NodeId::Client(_), cargo, .. } => {
            cargo.group.is_some_and(|group| group != target.group)
        }
        _ => ended(kind).is_some_and(|(operation, _)| requests.iter().all(|own| own.operation != operation)),
    }
}
