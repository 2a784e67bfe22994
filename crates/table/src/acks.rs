//! The acks that a primary collects for an update, and the updates that wait for them.

use replicarium_engine::replication::Version;
use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::{EventKind, MessageKind, ServerStatus, ServerView, View};
use replicarium_session::{Session, Subject};
use replicarium_stage::scene::first_queued_write;

use crate::payload::Payload;

/// An update's acks are looked for among so many events. Later ones are shown without their senders.
const EVENTS_LIMIT: usize = 2_000;

/// The place for one ack that an update needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Slot {
    /// None if several servers could fill it.
    pub server: Option<ServerId>,
    pub is_filled: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Update {
    pub file: FileId,
    pub payload: Payload,
    /// A queued update has none yet.
    pub slots: Vec<Slot>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AckPanel {
    pub server: ServerId,
    /// The update that has all its acks, while the answer travels to the client.
    pub answered: Option<Update>,
    /// The oldest update in flight.
    pub current: Option<Update>,
    pub next: Option<Update>,
    /// How many updates are queued, including the next.
    pub queued: usize,
}

impl AckPanel {
    pub fn new(server: &ServerView, session: &Session, view: &View) -> Option<Self> {
        // A chain's head gets one ack for all its members.
        if server.status != ServerStatus::Up || server.groups.iter().any(|group| group.station.is_some()) {
            return None;
        }
        let primary = Primary { server, session, view };
        let queued = session.window(server.id)?.queued;
        let next = queued.first().map(|file| {
            let write = first_queued_write(&queued, session, view);
            let payload = write.and_then(|write| Payload::from_operation(write, session, view));
            Update { file: *file, payload: payload.unwrap_or(Payload::UPDATE), slots: Vec::new() }
        });
        let current = primary.current();
        let answered = if next.is_none() { primary.answered() } else { None };
        let is_shown = next.is_some() || current.is_some() || answered.is_some();
        is_shown.then_some(Self { server: server.id, answered, current, next, queued: queued.len() })
    }
}

struct Primary<'a> {
    server: &'a ServerView,
    session: &'a Session,
    view: &'a View,
}

impl Primary<'_> {
    fn current(&self) -> Option<Update> {
        let (file, version) = *self.session.window(self.server.id)?.in_flight.first()?;
        let waiting = self.session.world().waiting(self.server.id, file).filter(|waiting| waiting.acks_needed > 0)?;
        let mut update = self.with_acks(file, version, waiting.acks.min(waiting.acks_needed))?;
        let open = waiting.acks_needed - update.slots.len();
        let awaited = |index: usize| (waiting.missing.len() == open).then(|| waiting.missing[index]);
        update.slots.extend((0..open).map(|index| Slot { server: awaited(index), is_filled: false }));
        Some(update.in_order())
    }

    fn answered(&self) -> Option<Update> {
        let mut messages = self.view.messages.iter();
        let answer = messages.rfind(|one| one.kind == MessageKind::Answer && one.from == self.server.id.into())?;
        let since = self.session.events().within(answer.sent, self.view.now);
        since.iter().take_while(|event| event.at == answer.sent).find_map(|event| match event.kind {
            EventKind::UpdateAnswered { server, file, version, acks: acks @ 1.., .. } if server == self.server.id => {
                self.with_acks(file, version, acks).map(Update::in_order)
            }
            _ => None,
        })
    }

    /// An update with a filled slot for each of the acks that the engine has counted.
    fn with_acks(&self, file: FileId, version: Version, acks: usize) -> Option<Update> {
        let events = self.session.events();
        let primary = self.server.id;
        let logged = events
            .about(Subject::Version(file, version))
            .rfind(|event| matches!(event.kind, EventKind::UpdateLogged { server, .. } if server == primary))?;
        let EventKind::UpdateLogged { group: own_group, index: own_index, operation, .. } = logged.kind else {
            return None;
        };
        let mut senders = Vec::new();
        for event in events.after(logged.id).first(EVENTS_LIMIT) {
            if let EventKind::AckCounted { server, group, by, index, .. } = event.kind
                && (server == primary && group == own_group && index >= own_index)
                && !senders.contains(&by)
            {
                senders.push(by);
            }
        }
        let slot = |index: usize| Slot { server: (senders.len() == acks).then(|| senders[index]), is_filled: true };
        let payload = Payload::from_operation(operation, self.session, self.view).unwrap_or(Payload::UPDATE);
        Some(Update { file, payload, slots: (0..acks).map(slot).collect() })
    }
}

impl Update {
    /// Each server's slot keeps its place while the others fill.
    fn in_order(mut self) -> Self {
        self.slots.sort_by_key(|slot| slot.server.map_or(u16::MAX, |server| server.0));
        self
    }
}
