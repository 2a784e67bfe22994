//! The known events of a run: those up to now, and those found by looking ahead.

use replicarium_engine::sim::{EventId, Time};
use replicarium_engine::world::Event;

use crate::session::EventList;

/// The known events, sorted by ID.
#[derive(Clone, Copy, Debug)]
pub(super) struct Known<'a> {
    now: EventList<'a>,
    ahead: Option<EventList<'a>>,
}

impl<'a> Known<'a> {
    /// Joins the two lists without duplicates.
    pub fn new(now: EventList<'a>, ahead: Option<EventList<'a>>) -> Self {
        let last = now.last_id();
        let fresh = ahead.map(|ahead| last.map_or(ahead, |last| ahead.after(last)));
        Self { now, ahead: fresh }
    }

    pub fn find(&self, id: EventId) -> Option<Event> {
        self.now.find(id).or_else(|| self.ahead?.find(id))
    }

    pub fn last(&self) -> Option<Event> {
        self.ahead.and_then(|ahead| ahead.last()).or_else(|| self.now.last())
    }

    pub fn last_id(&self) -> Option<EventId> {
        self.ahead.and_then(|ahead| ahead.last_id()).or_else(|| self.now.last_id())
    }

    /// This event and the ones after it.
    pub fn from(&self, id: EventId) -> impl Iterator<Item = Event> + use<'a> {
        let ahead = self.ahead.map(|ahead| ahead.from(id));
        self.now.from(id).into_iter().chain(ahead.into_iter().flatten())
    }

    /// This event and the ones before it, newest first.
    pub fn back_from(&self, id: EventId) -> impl Iterator<Item = Event> + use<'a> {
        let ahead = self.ahead.map(|ahead| ahead.up_to(id).into_iter().rev());
        ahead.into_iter().flatten().chain(self.now.up_to(id).into_iter().rev())
    }

    /// The events in a time window, including both ends.
    pub fn within(&self, from: Time, to: Time) -> impl DoubleEndedIterator<Item = Event> + use<'a> {
        let ahead = self.ahead.map(|ahead| ahead.within(from, to));
        self.now.within(from, to).into_iter().chain(ahead.into_iter().flatten())
    }

    pub fn count_within(&self, from: Time, to: Time) -> usize {
        self.now.within(from, to).len() + self.ahead.map_or(0, |ahead| ahead.within(from, to).len())
    }
}
