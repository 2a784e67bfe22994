//! The event store of a run. After a seek backwards, it also holds the recorded future.
//!
//! A long run has millions of events, and all are kept in blocks. The newest blocks stay plain, since the page and the
//! checks read them constantly. Older blocks are packed to a quarter of their size or less. They are unpacked on
//! demand, and the most recently read ones are cached.
//!
//! Scanning a long run is slow and rarely necessary. Incidents are also kept in a separate plain list, and each block
//! has a summary of its [`Subject`]s.

mod block;
mod cache;
mod list;
mod subject;
mod summary;
pub(crate) mod traits;

use std::sync::Arc;

use replicarium_engine::sim::EventId;
use replicarium_engine::world::Event;

use self::block::{BLOCK, Block};
use self::cache::Cache;
pub use self::list::{EventIter, EventList};
pub use self::subject::{Subject, leads};
use self::summary::Summary;
pub(crate) use self::traits::{Place, Traits};

/// The number of newest blocks that stay plain: about half a million events.
const PLAIN_BLOCKS: usize = 256;

#[derive(Clone, Default)]
pub(crate) struct Events {
    /// All but the last are full.
    blocks: Vec<Block>,
    /// The number of events, including the recorded future.
    count: usize,
    /// The number of events up to now.
    past: usize,
    /// One for each full block.
    summaries: Vec<Arc<Summary>>,
    /// All incidents, including those of the recorded future.
    incidents: Arc<Vec<Event>>,
    cache: Cache,
}

impl Events {
    /// The events up to now.
    pub fn past(&self) -> EventList<'_> {
        EventList::new(self, 0, self.past)
    }

    /// Adds the next events. Those that repeat the recorded future are identical to it, and are not stored again.
    pub fn append(&mut self, fresh: Vec<Event>) {
        let replayed = (self.count - self.past).min(fresh.len());
        debug_assert!(
            EventList::new(self, self.past, self.past + replayed).iter().zip(&fresh).all(|(old, new)| old == *new),
            "a replay produces the same events"
        );
        self.past += fresh.len();
        let mut incidents =
            fresh[replayed..].iter().filter(|event| Traits::from_kind(&event.kind).is_incident).peekable();
        if incidents.peek().is_some() {
            Arc::make_mut(&mut self.incidents).extend(incidents.cloned());
        }
        let mut new = fresh.into_iter().skip(replayed);
        while new.len() > 0 {
            let open = self.open_block();
            let before = open.len();
            open.extend(new.by_ref().take(BLOCK - before));
            let after = open.len();
            let summary = (after == BLOCK).then(|| Arc::new(Summary::from_events(open)));
            self.count += after - before;
            self.summaries.extend(summary);
        }
    }

    /// Moves the present to just after the first `past` events.
    pub fn go_to(&mut self, past: usize) {
        self.past = past.min(self.count);
    }

    /// Discards the recorded future.
    pub fn forget_future(&mut self) {
        if self.past == self.count {
            return;
        }
        self.count = self.past;
        self.blocks.truncate(self.count.div_ceil(BLOCK));
        self.summaries.truncate(self.count / BLOCK);
        let known = self.past().incidents().len();
        if known < self.incidents.len() {
            Arc::make_mut(&mut self.incidents).truncate(known);
        }
        self.cache.forget_from(self.count / BLOCK);
        let rest = self.count % BLOCK;
        if let Some(last) = self.blocks.last_mut()
            && rest > 0
        {
            last.truncate(rest);
        }
    }

    /// The block with room for another event. Starting a new block packs the oldest plain one if there are too many.
    fn open_block(&mut self) -> &mut Vec<Event> {
        if self.count == self.blocks.len() * BLOCK {
            // Preallocate all blocks but the first, since a short run never fills one.
            let room = if self.blocks.is_empty() { 0 } else { BLOCK };
            self.blocks.push(Block::with_capacity(room));
            let old = self.blocks.len().checked_sub(PLAIN_BLOCKS + 1);
            if let Some(old) = old.and_then(|old| self.blocks.get_mut(old)) {
                old.pack();
            }
        }
        let last = self.blocks.len() - 1;
        self.blocks[last].open()
    }

    fn block(&self, index: usize) -> Option<Arc<Vec<Event>>> {
        Some(match self.blocks.get(index)? {
            Block::Plain(events) => Arc::clone(events),
            Block::Packed(packed) => self.cache.get_or_unpack(index, packed),
        })
    }

    fn first_id(&self) -> Option<EventId> {
        self.blocks.first().and_then(Block::first_id)
    }
}

#[cfg(test)]
impl Events {
    /// Packs all full blocks, as in a long run, and returns their number.
    pub fn pack_all(&mut self) -> usize {
        let full = self.summaries.len();
        self.blocks[..full].iter_mut().for_each(Block::pack);
        full
    }

    /// The number of times that a block was unpacked.
    pub fn unpacked(&self) -> usize {
        self.cache.count.load(core::sync::atomic::Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{Purpose, ServerId, Span, Streams, Time};
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;
    use crate::session::Session;

    /// The events of a busy run.
    fn recorded() -> Vec<Event> {
        let scenario = Scenario::by_slug("three-copies").expect("the scenario is built in");
        let busy =
            scenario.set("clients[1].workload", "{ rate = 400, read_percent = 50 }").expect("the input is valid");
        let mut session = Session::new(&std::sync::Arc::new(busy), 7);
        session
            .apply(Command::Partition {
                side: vec![ServerId(2).into()],
                direction: replicarium_engine::world::Direction::Both,
            })
            .ok();
        session.advance(session.start() + Span::from_millis(4_000));
        session.events().iter().collect()
    }

    /// A store with all blocks but the last packed.
    fn packed(all: &[Event]) -> Events {
        let mut events = Events::default();
        events.append(all.to_vec());
        let blocks = events.blocks.len();
        events.blocks[..blocks - 1].iter_mut().for_each(Block::pack);
        events
    }

    #[test]
    fn packed_events_read_back_unchanged() {
        let all = recorded();
        assert!(all.len() > 3 * BLOCK, "{}", all.len());
        let events = packed(&all);
        assert!(matches!(events.blocks[0], Block::Packed(_)));
        let list = events.past();
        assert!(list.iter().eq(all.iter().cloned()));
        assert!(list.iter().rev().eq(all.iter().rev().cloned()));
        assert_eq!((list.len(), list.last()), (all.len(), all.last().cloned()));
        let mut stream = Streams::new(5).stream(Purpose::Chaos, (0, 0));
        let mut below = |limit: usize| usize::try_from(stream.below(limit as u64)).expect("the index fits");
        for _ in 0..300 {
            let one = below(all.len());
            let other = below(all.len());
            let event = &all[one];
            assert_eq!(list.get(one).as_ref(), Some(event));
            assert_eq!(list.find(event.id).as_ref(), Some(event));
            let count = |list: EventList<'_>, is_in: &dyn Fn(&Event) -> bool| {
                assert_eq!(list.len(), all.iter().filter(|event| is_in(event)).count());
                assert!(list.iter().all(|event| is_in(&event)));
            };
            count(list.before(event.id), &|other| other.id < event.id);
            count(list.up_to(event.id), &|other| other.id <= event.id);
            count(list.from(event.id), &|other| other.id >= event.id);
            count(list.before_time(event.at), &|other| other.at < event.at);
            count(list.within(event.at, all[other].at), &|some| some.at >= event.at && some.at <= all[other].at);
            count(list.skip(one).before(all[other].id), &|other_one| {
                other_one.id >= event.id && other_one.id < all[other].id
            });
        }
        assert_eq!(list.get(all.len()), None);
        assert_eq!(list.find(EventId(0)), None);
        assert_eq!(list.within(Time::ZERO, list.last().expect("there is such an event").at).len(), all.len());
    }

    #[test]
    fn a_search_by_subject_matches_a_full_scan() {
        let all = recorded();
        let events = packed(&all);
        let mut stream = Streams::new(6).stream(Purpose::Chaos, (0, 0));
        let mut below = |limit: usize| usize::try_from(stream.below(limit as u64)).expect("the index fits");
        for _ in 0..200 {
            let one = below(all.len());
            let other = below(all.len());
            let from = one.min(other);
            let until = one.max(other);
            let list = events.past().skip(from).first(until - from);
            let plain = &all[from..until];
            let names = Traits::from_kind(&all[below(all.len())].kind);
            let copy = names.file.zip(names.version).map(|(file, version)| Subject::Version(file, version));
            let of_file = names.file.into_iter().flat_map(|file| [Subject::File(file), Subject::Acknowledged(file)]);
            let subjects = of_file.chain(copy).chain(names.operation.map(Subject::Operation));
            for subject in subjects.chain([Subject::Failure, Subject::LostMessage]) {
                let expected: Vec<&Event> = plain.iter().filter(|event| subject.matches_event(event)).collect();
                assert!(list.about(subject).eq(expected.iter().copied().cloned()), "{subject:?} in {from}..{until}");
                assert!(list.about(subject).rev().eq(expected.iter().rev().copied().cloned()), "{subject:?}");
                if let Subject::Acknowledged(file) = subject {
                    assert_eq!(list.acknowledged(file), expected.len());
                }
            }
            let incidents = plain.iter().filter(|event| Traits::from_kind(&event.kind).is_incident);
            assert!(list.incidents().iter().eq(incidents));
        }
        assert!(events.past().incidents().len() < all.len() / 20, "incidents are few");
    }

    #[test]
    fn discarding_the_future_drops_its_incidents_and_summaries() {
        let all = recorded();
        let mut events = packed(&all);
        events.go_to(BLOCK + 5);
        events.forget_future();
        events.append(all[BLOCK + 5..].to_vec());
        let fresh = packed(&all);
        assert_eq!((&events.incidents, &events.summaries), (&fresh.incidents, &fresh.summaries));
        assert_eq!(events.summaries.len(), all.len() / BLOCK);
    }

    #[test]
    fn both_ends_of_an_iterator_meet() {
        let all = recorded();
        let events = packed(&all);
        let mut iter = events.past().iter();
        let mut seen = 0;
        while let (Some(first), last) = (iter.next(), iter.next_back()) {
            assert_eq!(first, all[seen]);
            assert!(last.is_none_or(|last| last == all[all.len() - 1 - seen]));
            seen += 1;
        }
        assert_eq!(seen, all.len().div_ceil(2));
        assert_eq!(events.past().iter().nth(BLOCK + 3).as_ref(), all.get(BLOCK + 3));
    }

    #[test]
    fn a_new_future_replaces_a_packed_one() {
        let all = recorded();
        let mut events = packed(&all);
        // Cache a block that is about to be replaced.
        assert_eq!(events.past().get(BLOCK + 10).as_ref(), all.get(BLOCK + 10));
        events.go_to(BLOCK + 5);
        assert!(events.past().iter().eq(all[..BLOCK + 5].iter().cloned()));
        events.forget_future();
        let other: Vec<Event> = all[BLOCK + 5..3 * BLOCK]
            .iter()
            .map(|event| Event { at: event.at + Span::from_micros(1), ..event.clone() })
            .collect();
        events.append(other.clone());
        assert!(events.past().iter().eq(all[..BLOCK + 5].iter().chain(&other).cloned()));
    }

    #[test]
    fn only_the_newest_blocks_stay_unpacked() {
        let all = recorded();
        let mut events = Events::default();
        let mut next = 0;
        let numbered = |number: u64| Event { id: EventId(number + 1), cause: None, ..all[0].clone() };
        while events.blocks.len() < PLAIN_BLOCKS + 3 {
            events.append((next..next + 1_000).map(numbered).collect());
            next += 1_000;
        }
        let is_packed: Vec<bool> = events.blocks.iter().map(|block| matches!(block, Block::Packed(_))).collect();
        assert!(is_packed[..3].iter().all(|packed| *packed) && is_packed[3..].iter().all(|packed| !packed));
        assert!(events.past().iter().eq((0..next).map(numbered)));
    }
}
