//! The events of a world, in the order in which they happen, each with its cause.

use crate::event::{Event, EventKind};
use crate::sim::{EventId, Time};

/// Numbers the events and hands them out.
#[derive(Clone, Debug)]
pub(super) struct EventLog {
    next: u64,
    /// The event that causes what happens now, if any does.
    cause: Option<EventId>,
    fresh: Vec<Event>,
}

impl EventLog {
    /// Nothing has happened yet.
    pub fn new() -> Self {
        Self { next: 1, cause: None, fresh: Vec::new() }
    }

    /// How many events there were.
    pub fn count(&self) -> u64 {
        self.next - 1
    }

    /// The id that the next event will have.
    pub fn next_id(&self) -> EventId {
        EventId(self.next)
    }

    /// The event that causes what happens now.
    pub fn cause(&self) -> Option<EventId> {
        self.cause
    }

    /// What happens from now on has this cause.
    pub fn set_cause(&mut self, cause: Option<EventId>) {
        self.cause = cause;
    }

    /// Records an event, caused by what is being handled.
    pub fn emit(&mut self, at: Time, kind: EventKind) -> EventId {
        let id = self.next_id();
        self.next += 1;
        self.fresh.push(Event { id, at, cause: self.cause, kind });
        id
    }

    /// The events since they were last taken, in order.
    pub fn fresh(&self) -> &[Event] {
        &self.fresh
    }

    /// Hands out the events since the last call, in order.
    pub fn take(&mut self) -> Vec<Event> {
        // As much happens next, most likely.
        let room = self.fresh.len();
        core::mem::replace(&mut self.fresh, Vec::with_capacity(room))
    }

    /// Forgets the events since they were last taken, and keeps their memory for the next ones.
    pub fn forget(&mut self) {
        self.fresh.clear();
    }
}
