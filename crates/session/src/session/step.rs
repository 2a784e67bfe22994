//! Steps in time: to the next event that is news, to the next message, or to the next event of a kind.

use replicarium_engine::replication::{Describe as _, Topic};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::{Event, EventKind, Importance};

use super::Session;

/// What a step goes to.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stop {
    /// The next event that is more than routine.
    #[default]
    Event,
    /// The next message that is sent, arrives or is lost.
    Message,
    /// The next fault, or the moment at which one is noticed.
    Fault,
    /// The next thing that happens to who is primary.
    Failover,
    /// The next thing that a client or a disk loses, or that a client is refused. A lost message is none: it is sent again.
    Loss,
    /// The next copy that is made anew or catches up.
    Repair,
}

impl Stop {
    /// All of them.
    pub const ALL: [Self; 6] = [Self::Event, Self::Message, Self::Fault, Self::Failover, Self::Loss, Self::Repair];

    /// Whether an event is one to stop at.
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
    /// Runs on to the next event that is more than routine, for at most a second; whether there was one.
    pub fn step(&mut self) -> bool {
        self.step_to(Stop::Event, self.now() + Span::from_millis(1_000))
    }

    /// Runs on to the next event to stop at, at most until `limit`; whether there was one.
    pub fn step_to(&mut self, stop: Stop, limit: Time) -> bool {
        let known = self.events().len();
        while self.now() < limit && self.check_room().is_ok() {
            // A command that is yet to come is an event of its own.
            let command = self.next_command(limit).map(|(timed, _)| timed.at);
            let next = [self.world.next_at(), command].into_iter().flatten().min().unwrap_or(limit).min(limit);
            self.advance(next.max(self.now() + Span::from_micros(1)));
            if self.events().skip(known).iter().any(|event| stop.is_at(&event)) {
                return true;
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use replicarium_engine::sim::{Content, LinkQuality, NodeId, ServerId};
    use replicarium_engine::world::{Command, Placement, ReadFrom};
    use replicarium_scenario::Scenario;

    use super::*;

    fn begin() -> Session {
        Session::new(Scenario::by_slug("three-copies").expect("it is built in"), 61)
    }

    #[test]
    fn each_step_ends_at_an_event_of_its_kind() {
        for stop in Stop::ALL {
            let mut session = begin();
            let far = session.now() + Span::from_millis(10_000);
            session.advance(session.now() + Span::from_millis(10));
            // The question is lost with the server that it is on its way to.
            let read = Command::Read { file: "notes.txt".to_owned(), from: ReadFrom::Primary };
            session.apply(read).expect("a client can ask");
            session.apply(Command::Kill { server: ServerId(1) }).expect("it is up");
            session.advance(session.now() + Span::from_millis(1_500));
            session.apply(Command::Restart { server: ServerId(1) }).expect("it is down");
            let rot = Command::Rot { server: ServerId(2), file: "notes.txt".to_owned(), bit: 0 };
            session.apply(rot).expect("it has a copy");
            session.seek(session.start());
            let known = session.events().len();
            assert!(session.step_to(stop, far), "{stop:?}");
            let news = session.events().skip(known);
            let first = news.iter().position(|event| stop.is_at(&event)).expect("there is one");
            // Time passes by at least a microsecond.
            let is_now = |event: Event| session.now().since(event.at) <= Span::from_micros(1);
            assert!(news.skip(first).iter().all(is_now), "{stop:?} goes no further");
        }
    }

    #[test]
    fn what_heals_is_no_fault_and_a_lost_message_no_loss() {
        let mut session = begin();
        let link = |quality| Command::SetLink {
            from: NodeId::Server(ServerId(1)),
            to: NodeId::Server(ServerId(2)),
            both_ways: true,
            quality,
        };
        let known = session.events().len();
        session.apply(link(LinkQuality { loss_per_mille: 1_000, ..LinkQuality::default() })).expect("they have a link");
        let write = Command::Write {
            file: "notes.txt".to_owned(),
            content: Content::new(b"new"),
            placement: Placement::EveryServer,
        };
        session.apply(write).expect("a client can ask");
        session.advance(session.now() + Span::from_millis(60));
        session.apply(link(LinkQuality::default())).expect("they have a link");
        let events: Vec<Event> = session.events().skip(known).iter().collect();
        assert!(events.iter().any(|event| matches!(event.kind, EventKind::MessageLost { .. })));
        assert!(!events.iter().any(|event| Stop::Loss.is_at(event)));
        assert_eq!(events.iter().filter(|event| Stop::Fault.is_at(event)).count(), 1);
    }

    #[test]
    fn a_search_in_vain_ends_at_its_limit() {
        let mut session = begin();
        let limit = session.now() + Span::from_millis(2_000);
        let (end, hash) = (session.end(), session.trace_hash());
        assert!(!session.step_to(Stop::Fault, limit));
        assert_eq!(session.now(), limit);
        session.forget_after(end);
        assert_eq!((session.now(), session.end(), session.trace_hash()), (end, end, hash));
        // What was forgotten happens again in the same way.
        session.advance(limit);
        let mut other = begin();
        other.advance(limit);
        assert_eq!(session.trace_hash(), other.trace_hash());
    }
}
