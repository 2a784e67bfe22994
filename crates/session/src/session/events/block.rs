//! A block of consecutive events, either plain or packed.

use std::sync::Arc;

use replicarium_engine::sim::{EventId, Time};
use replicarium_engine::world::{Event, EventKind};
use serde::Deserialize;

/// The number of events in a full block.
pub(super) const BLOCK: usize = 2_048;

#[derive(Clone)]
pub(super) enum Block {
    Plain(Arc<Vec<Event>>),
    Packed(PackedEvents),
}

impl Block {
    pub fn with_capacity(count: usize) -> Self {
        Self::Plain(Arc::new(Vec::with_capacity(count)))
    }

    /// The events for modification. Unpacks the block if necessary.
    pub fn open(&mut self) -> &mut Vec<Event> {
        loop {
            match self {
                Self::Plain(events) => return Arc::make_mut(events),
                Self::Packed(packed) => *self = Self::Plain(Arc::new(packed.unpack())),
            }
        }
    }

    pub fn truncate(&mut self, count: usize) {
        self.open().truncate(count);
    }

    /// Does nothing if the block is already packed.
    pub fn pack(&mut self) {
        if let Self::Plain(events) = self
            && let Some(packed) = PackedEvents::from_events(events)
        {
            *self = Self::Packed(packed);
        }
    }

    pub fn first_id(&self) -> Option<EventId> {
        match self {
            Self::Plain(events) => events.first().map(|event| event.id),
            Self::Packed(packed) => Some(packed.first_id),
        }
    }

    pub fn first_at(&self) -> Option<Time> {
        match self {
            Self::Plain(events) => events.first().map(|event| event.at),
            Self::Packed(packed) => Some(packed.first_at),
        }
    }
}

/// A compact encoding of events. Each has its time relative to the previous event, the distance back to its cause, and
/// its kind. IDs are consecutive, so only the first is stored.
#[derive(Clone)]
pub(super) struct PackedEvents {
    first_id: EventId,
    first_at: Time,
    bytes: Arc<[u8]>,
}

/// The time delta, the distance to the cause, and the kind.
type PackedEvent<Kind> = (u64, Option<u64>, Kind);

impl PackedEvents {
    /// Returns none if there are no events.
    fn from_events(events: &[Event]) -> Option<Self> {
        let first = events.first()?;
        let mut before = first.at.as_micros();
        let mut bytes = Vec::with_capacity(events.len() * 24);
        let mut scratch = [0; 256];
        for event in events {
            let at = event.at.as_micros();
            let cause = event.cause.map(|cause| event.id.0.wrapping_sub(cause.0));
            let encoded: PackedEvent<&EventKind> = (at.wrapping_sub(before), cause, &event.kind);
            match postcard::to_slice(&encoded, &mut scratch) {
                Ok(packed) => bytes.extend_from_slice(packed),
                // An event that lists many servers overflows the scratch buffer.
                Err(_) => bytes.extend(postcard::to_vec(&encoded).ok()?),
            }
            before = at;
        }
        Some(Self { first_id: first.id, first_at: first.at, bytes: Arc::from(bytes) })
    }

    pub fn unpack(&self) -> Vec<Event> {
        let mut events = Vec::with_capacity(BLOCK);
        let mut bytes = postcard::Deserializer::from_bytes(&self.bytes);
        let mut id = self.first_id.0;
        let mut at = self.first_at.as_micros();
        while let Ok((delta, cause, kind)) = PackedEvent::<EventKind>::deserialize(&mut bytes) {
            at = at.wrapping_add(delta);
            let cause = cause.map(|before| EventId(id.wrapping_sub(before)));
            events.push(Event { id: EventId(id), at: Time::from_micros(at), cause, kind });
            id += 1;
        }
        events
    }
}
