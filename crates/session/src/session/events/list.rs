//! A view of a range of a run's events, in chronological order.

use std::iter::FusedIterator;
use std::sync::Arc;

use replicarium_engine::sim::{EventId, FileId, Time};
use replicarium_engine::world::Event;

use super::block::{BLOCK, Block};
use super::{Events, Subject};

/// A range of a run's events. They are returned by value, since most of a long run is packed.
#[derive(Clone, Copy)]
pub struct EventList<'a> {
    events: &'a Events,
    from: usize,
    /// Exclusive, and at least `from`.
    until: usize,
}

impl<'a> EventList<'a> {
    pub(super) fn new(events: &'a Events, from: usize, until: usize) -> Self {
        Self { events, from, until: until.max(from) }
    }

    /// The number of events.
    #[must_use]
    pub fn len(&self) -> usize {
        self.until - self.from
    }

    /// Whether there are no events.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The event at a zero-based index.
    #[must_use]
    pub fn get(&self, index: usize) -> Option<Event> {
        let position = Some(self.from + index).filter(|position| *position < self.until)?;
        self.events.block(position / BLOCK)?.get(position % BLOCK).cloned()
    }

    /// The last event.
    #[must_use]
    pub fn last(&self) -> Option<Event> {
        self.len().checked_sub(1).and_then(|last| self.get(last))
    }

    /// The ID of the last event.
    #[must_use]
    pub fn last_id(&self) -> Option<EventId> {
        let before = u64::try_from(self.until.checked_sub(1).filter(|last| *last >= self.from)?).ok()?;
        self.events.first_id().map(|first| EventId(first.0 + before))
    }

    /// The event with this ID.
    #[must_use]
    pub fn find(&self, id: EventId) -> Option<Event> {
        let position = self.events.first_id().and_then(|first| id.0.checked_sub(first.0))?;
        let position = usize::try_from(position).ok()?;
        position.checked_sub(self.from).and_then(|index| self.get(index))
    }

    /// The events before this one.
    #[must_use]
    pub fn before(&self, id: EventId) -> Self {
        self.until_position(self.position_of(id))
    }

    /// The events up to and including this one.
    #[must_use]
    pub fn up_to(&self, id: EventId) -> Self {
        self.until_position(self.position_of(EventId(id.0.saturating_add(1))))
    }

    /// This event and the ones after it.
    #[must_use]
    pub fn from(&self, id: EventId) -> Self {
        self.since_position(self.position_of(id))
    }

    /// The events after this one.
    #[must_use]
    pub fn after(&self, id: EventId) -> Self {
        self.since_position(self.position_of(EventId(id.0.saturating_add(1))))
    }

    /// The events before a time.
    #[must_use]
    pub fn before_time(&self, at: Time) -> Self {
        self.until_position(self.position_at(|event_at| event_at < at))
    }

    /// The events in a time window, including both ends.
    #[must_use]
    pub fn within(&self, from: Time, to: Time) -> Self {
        let first = self.position_at(|at| at < from);
        let end = self.position_at(|at| at <= to);
        self.until_position(end).since_position(first)
    }

    /// The first `most` events, or all if there are fewer.
    #[must_use]
    pub fn first(&self, most: usize) -> Self {
        self.until_position(self.from.saturating_add(most))
    }

    /// All but the first `count` events.
    #[must_use]
    pub fn skip(&self, count: usize) -> Self {
        self.since_position(self.from.saturating_add(count))
    }

    /// The incidents, which are the events other than routine traffic. They have their own index, so this is fast even
    /// in a long run.
    #[must_use]
    pub fn incidents(&self) -> &'a [Event] {
        let incidents = &self.events.incidents;
        let before = |position: usize| incidents.partition_point(|event| self.position_of(event.id) < position);
        &incidents[before(self.from)..before(self.until)]
    }

    /// Iterates over the events about a subject. Blocks that can't contain any are skipped.
    pub fn about(&self, subject: Subject) -> impl DoubleEndedIterator<Item = Event> + use<'a> {
        let list = *self;
        let summaries = &self.events.summaries;
        (self.from / BLOCK..self.until.div_ceil(BLOCK))
            .filter(move |block| summaries.get(*block).is_none_or(|summary| summary.may_contain(subject)))
            .flat_map(move |block| list.since_position(block * BLOCK).until_position((block + 1) * BLOCK))
            .filter(move |event| subject.matches_event(event))
    }

    /// The number of acknowledged writes and deletions of this file.
    #[must_use]
    pub fn acknowledged(&self, file: FileId) -> usize {
        let first = self.from.div_ceil(BLOCK);
        let end = self.until / BLOCK;
        let whole = self.events.summaries.get(first..end).unwrap_or_default();
        let ends = [self.until_position(first * BLOCK), self.since_position(first.max(end) * BLOCK)];
        whole.iter().map(|summary| summary.acknowledged(file)).sum::<usize>()
            + ends.iter().map(|rest| rest.about(Subject::Acknowledged(file)).count()).sum::<usize>()
    }

    /// Iterates over the events.
    #[must_use]
    pub fn iter(&self) -> EventIter<'a> {
        EventIter { events: self.events, from: self.from, until: self.until, first: None, last: None }
    }

    fn until_position(&self, position: usize) -> Self {
        Self { until: position.max(self.from).min(self.until), ..*self }
    }

    fn since_position(&self, position: usize) -> Self {
        Self { from: position.max(self.from).min(self.until), ..*self }
    }

    /// The index of this event in the whole run.
    fn position_of(&self, id: EventId) -> usize {
        let first = self.events.first_id().map_or(0, |first| first.0);
        usize::try_from(id.0.saturating_sub(first)).unwrap_or(usize::MAX)
    }

    /// The index, in the whole run, of the first event whose time is not `earlier`.
    fn position_at(&self, earlier: impl Fn(Time) -> bool) -> usize {
        let blocks = &self.events.blocks;
        let begun = blocks.partition_point(|block| Block::first_at(block).is_some_and(&earlier));
        let Some(last) = begun.checked_sub(1) else { return 0 };
        let within = self.events.block(last).map_or(0, |events| events.partition_point(|event| earlier(event.at)));
        last * BLOCK + within
    }
}

impl core::fmt::Debug for EventList<'_> {
    fn fmt(&self, formatter: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        formatter.debug_list().entries(self.iter()).finish()
    }
}

impl<'a> IntoIterator for EventList<'a> {
    type Item = Event;
    type IntoIter = EventIter<'a>;

    fn into_iter(self) -> EventIter<'a> {
        self.iter()
    }
}

impl<'a> IntoIterator for &EventList<'a> {
    type Item = Event;
    type IntoIter = EventIter<'a>;

    fn into_iter(self) -> EventIter<'a> {
        self.iter()
    }
}

/// A block's index and its events.
type CachedBlock = Option<(usize, Arc<Vec<Event>>)>;

/// A double-ended iterator over events.
#[derive(Clone)]
pub struct EventIter<'a> {
    events: &'a Events,
    from: usize,
    until: usize,
    /// The current block at the front.
    first: CachedBlock,
    /// The current block at the back.
    last: CachedBlock,
}

impl EventIter<'_> {
    fn read(events: &Events, cached: &mut CachedBlock, position: usize) -> Option<Event> {
        let wanted = position / BLOCK;
        if cached.as_ref().is_none_or(|(index, _)| *index != wanted) {
            *cached = Some((wanted, events.block(wanted)?));
        }
        cached.as_ref().and_then(|(_, block)| block.get(position % BLOCK)).cloned()
    }
}

impl Iterator for EventIter<'_> {
    type Item = Event;

    fn next(&mut self) -> Option<Event> {
        let position = Some(self.from).filter(|from| *from < self.until)?;
        self.from += 1;
        Self::read(self.events, &mut self.first, position)
    }

    fn nth(&mut self, count: usize) -> Option<Event> {
        self.from = self.from.saturating_add(count).min(self.until);
        self.next()
    }

    fn size_hint(&self) -> (usize, Option<usize>) {
        let left = self.until - self.from;
        (left, Some(left))
    }

    fn last(mut self) -> Option<Event> {
        self.next_back()
    }
}

impl DoubleEndedIterator for EventIter<'_> {
    fn next_back(&mut self) -> Option<Event> {
        let position = self.until.checked_sub(1).filter(|position| *position >= self.from)?;
        self.until = position;
        Self::read(self.events, &mut self.last, position)
    }
}

impl ExactSizeIterator for EventIter<'_> {}

impl FusedIterator for EventIter<'_> {}
