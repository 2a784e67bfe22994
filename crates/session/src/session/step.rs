//! Stepping to the next notable event, the next message, or the next event of some kind.

use replicarium_engine::replication::{Describe as _, Topic};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Event, EventKind, Importance};

use super::Session;

/// The kind of event that a step stops at.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stop {
    /// The next event that is not routine.
    #[default]
    Event,
    /// The next message that is sent, arrives or is lost.
    Message,
    /// The next fault, or the moment at which one is noticed.
    Fault,
    /// The next event of a failover.
    Failover,
    /// The next data loss or failed operation. A lost message doesn't count, since it is sent again.
    Loss,
    /// The next event of rebuilding a copy or catching up.
    Repair,
}

impl Stop {
    /// All variants.
    pub const ALL: [Self; 6] = [Self::Event, Self::Message, Self::Fault, Self::Failover, Self::Loss, Self::Repair];

    /// Whether a step stops at this event.
    #[must_use]
    pub fn is_at(self, event: &Event) -> bool {
        match self {
            Self::Event => event.importance() != Importance::Routine,
            Self::Message => matches!(
                event.kind,
                EventKind::MessageSent { .. } | EventKind::MessageReceived { .. } | EventKind::MessageLost { .. }
            ),
            Self::Fault => event.importance() == Importance::Fault,
            Self::Failover => event.importance() == Importance::Failover,
            Self::Loss => {
                let is_of_a_message = matches!(event.kind, EventKind::MessageLost { .. } | EventKind::Fenced { .. });
                event.importance() == Importance::Loss && !is_of_a_message
            }
            Self::Repair => match &event.kind {
                EventKind::Protocol { fact, .. } => fact.topic() == Topic::Recovery,
                kind => matches!(
                    kind,
                    EventKind::RepairStarted { .. }
                        | EventKind::FullCopyTaken { .. }
                        | EventKind::RotRepaired { .. }
                        | EventKind::BackInSync { .. }
                ),
            },
        }
    }
}

impl Session {
    /// Advances to the next event that is not routine, by at most a second. Returns whether there was one.
    pub fn step(&mut self) -> bool {
        self.step_to(Stop::Event, self.now() + Span::from_millis(1_000))
    }

    /// Advances to the next matching event, but not past `limit`. Returns whether there was one.
    pub fn step_to(&mut self, stop: Stop, limit: Time) -> bool {
        let known = self.events().len();
        while self.now() < limit && self.check_room().is_ok() {
            self.advance(self.next_moment(limit).max(self.now() + Span::from_micros(1)));
            if self.events().skip(known).iter().any(|event| stop.is_at(&event)) {
                return true;
            }
        }
        false
    }

    /// Runs everything that is due at the next moment, or advances to `limit` if nothing is due by then.
    pub(crate) fn run_next_moment(&mut self, limit: Time) {
        self.advance_without_saving(self.next_moment(limit));
    }

    /// The next time at which the world has work or a command is due, capped at `limit`.
    fn next_moment(&self, limit: Time) -> Time {
        let command = self.next_command(limit).map(|(timed, _)| timed.at);
        [self.world.next_at(), command].into_iter().flatten().fold(limit, Time::min)
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{Content, LinkQuality, NodeId, ServerId};
    use replicarium_engine::world::{Command, Placement, ReadFrom};
    use replicarium_scenario::Scenario;

    use super::*;

    fn begin() -> Session {
        Session::new(Scenario::by_slug("three-copies").expect("the scenario is built in"), 61)
    }

    #[test]
    fn each_step_ends_at_an_event_of_its_kind() {
        for stop in Stop::ALL {
            let mut session = begin();
            let far = session.now() + Span::from_millis(10_000);
            session.advance(session.now() + Span::from_millis(10));
            // The request is lost when its destination is killed.
            let read = Command::Read { file: "notes.txt".to_owned(), from: ReadFrom::Primary };
            session.apply(read).expect("the request is valid");
            session.apply(Command::Kill { server: ServerId(1) }).expect("the server is up");
            session.advance(session.now() + Span::from_millis(1_500));
            session.apply(Command::Restart { server: ServerId(1) }).expect("the server is down");
            let rot = Command::Rot { server: ServerId(2), file: "notes.txt".to_owned(), bit: 0 };
            session.apply(rot).expect("the server has a copy");
            session.seek(session.start());
            let known = session.events().len();
            assert!(session.step_to(stop, far), "{stop:?}");
            let news = session.events().skip(known);
            let first = news.iter().position(|event| stop.is_at(&event)).expect("there is such an event");
            // A step advances by at least a microsecond.
            let is_now = |event: Event| session.now().since(event.at) <= Span::from_micros(1);
            assert!(news.skip(first).iter().all(is_now), "{stop:?} goes no further");
        }
    }

    #[test]
    fn a_repair_is_not_a_fault_and_a_lost_message_is_not_a_loss() {
        let mut session = begin();
        let link = |quality| Command::SetLink {
            from: NodeId::Server(ServerId(1)),
            to: NodeId::Server(ServerId(2)),
            both_ways: true,
            quality,
        };
        let known = session.events().len();
        session.apply(link(LinkQuality { loss_per_mille: 1_000, ..LinkQuality::default() })).expect("the link exists");
        let write = Command::Write {
            file: "notes.txt".to_owned(),
            content: Content::new(b"new"),
            placement: Placement::EveryServer,
        };
        session.apply(write).expect("the request is valid");
        session.advance(session.now() + Span::from_millis(60));
        session.apply(link(LinkQuality::default())).expect("the link exists");
        let events: Vec<Event> = session.events().skip(known).iter().collect();
        assert!(events.iter().any(|event| matches!(event.kind, EventKind::MessageLost { .. })));
        assert!(!events.iter().any(|event| Stop::Loss.is_at(event)));
        assert_eq!(events.iter().filter(|event| Stop::Fault.is_at(event)).count(), 1);
    }

    #[test]
    fn an_unsuccessful_search_stops_at_its_limit() {
        let mut session = begin();
        let limit = session.now() + Span::from_millis(2_000);
        let end = session.end();
        let hash = session.trace_hash();
        assert!(!session.step_to(Stop::Fault, limit));
        assert_eq!(session.now(), limit);
        session.forget_after(end);
        assert_eq!((session.now(), session.end(), session.trace_hash()), (end, end, hash));
        // The discarded part replays identically.
        session.advance(limit);
        let mut other = begin();
        other.advance(limit);
        assert_eq!(session.trace_hash(), other.trace_hash());
    }
}
