//! The events of a world, in the order in which they happen, each with its cause.

use crate::event::{Event, EventKind};
use crate::sim::{EventId, Time};

/// Numbers the events and hands them out.
#[derive(Clone, Debug)]
pub(crate) struct EventLog {
    next: u64,
    /// The cause of the events being emitted, if any.
    cause: Option<EventId>,
    fresh: Vec<Event>,
}

impl EventLog {
    pub fn new() -> Self {
        Self { next: 1, cause: None, fresh: Vec::new() }
    }

    /// The number of events so far.
    pub fn count(&self) -> u64 {
        self.next - 1
    }

    /// The id that the next event will have.
    pub fn next_id(&self) -> EventId {
        EventId(self.next)
    }

    /// The cause of the events being emitted.
    pub fn cause(&self) -> Option<EventId> {
        self.cause
    }

    /// Sets the cause of the following events.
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

    /// Takes the events since the last call, in order.
    pub fn take(&mut self) -> Vec<Event> {
        // The next batch is likely to have a similar size.
        let room = self.fresh.len();
        core::mem::replace(&mut self.fresh, Vec::with_capacity(room))
    }

    /// Drops the events that were not taken yet, and keeps their buffer.
    pub fn forget(&mut self) {
        self.fresh.clear();
    }
}
