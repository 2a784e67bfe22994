//! The calls that one instance of a service holds.
//!
//! The instance works on one call at a time, in the order of arrival. Its read of a file takes none of that time.

use std::collections::VecDeque;

use litemap::LiteMap;

use crate::replication::{Answer, Incarnation};
use crate::sim::{EventId, NodeId, OperationId, SharedMap, Span, Time};

#[derive(Clone, Copy, Debug)]
pub(crate) struct HeldCall {
    pub operation: OperationId,
    pub client: NodeId,
    /// When its client gives up.
    pub deadline: Time,
    pub received: Option<EventId>,
}

#[derive(Clone, Debug)]
struct KnownCall {
    deadline: Time,
    answer: Option<Answer>,
}

/// What an instance can take on.
#[derive(Clone, Copy, Debug)]
pub(crate) struct QueueLimits {
    pub service_time: Span,
    pub length: u16,
    /// The time that a call needs once it has left the queue.
    pub reserve: Span,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Admission {
    /// The instance was idle, and begins to work on it.
    Begun,
    /// It waits its turn, or the instance has it already.
    Held,
    Answer(Answer),
}

#[derive(Clone, Debug)]
pub(crate) struct CallQueue {
    pub incarnation: Incarnation,
    /// The first one is being served.
    calls: VecDeque<HeldCall>,
    /// When that one is done.
    pub done_at: Time,
    /// The calls that wait for these reads.
    reading: LiteMap<OperationId, HeldCall>,
    /// The calls that may be resent. Heavy traffic leaves tens of thousands, so the clones of a world share them.
    known: SharedMap<OperationId, KnownCall>,
    /// When it last received or answered a call.
    active_at: Time,
}

impl CallQueue {
    pub fn new(incarnation: Incarnation) -> Self {
        Self {
            incarnation,
            calls: VecDeque::new(),
            done_at: Time::ZERO,
            reading: LiteMap::new(),
            known: SharedMap::default(),
            active_at: Time::ZERO,
        }
    }

    /// The number of calls that wait or are being served.
    pub fn len(&self) -> usize {
        self.calls.len()
    }

    pub fn knows(&self, call: OperationId) -> bool {
        self.known.get(&call).is_some()
    }

    /// Whether it holds no call, and has had none since this time.
    pub fn is_idle_since(&self, since: Time) -> bool {
        self.calls.is_empty() && self.reading.is_empty() && self.active_at <= since
    }

    pub fn admit(&mut self, now: Time, call: HeldCall, limits: QueueLimits) -> Admission {
        self.active_at = now;
        while let Some(expired) = self.oldest_expired(now) {
            self.known.remove(&expired);
        }
        if let Some(known) = self.known.get(&call.operation) {
            return known.answer.clone().map_or(Admission::Held, Admission::Answer);
        }
        if !self.has_room(now, call, limits) {
            return Admission::Answer(Answer::Overloaded);
        }
        debug_assert!(
            self.calls.iter().all(|held| held.operation != call.operation),
            "an instance never holds the same call twice"
        );
        self.known.insert(call.operation, KnownCall { deadline: call.deadline, answer: None });
        self.calls.push_back(call);
        if self.calls.len() > 1 {
            return Admission::Held;
        }
        self.done_at = now + limits.service_time;
        Admission::Begun
    }

    fn oldest_expired(&self, now: Time) -> Option<OperationId> {
        let (operation, oldest) = self.known.iter().next()?;
        (oldest.deadline < now).then_some(*operation)
    }

    /// A call whose answer would come too late would only delay the others.
    fn has_room(&self, now: Time, call: HeldCall, limits: QueueLimits) -> bool {
        let done_at = self.done_at.max(now) + limits.service_time.times(self.calls.len() as u64);
        self.calls.is_empty() || (self.calls.len() <= limits.length.into() && done_at + limits.reserve <= call.deadline)
    }

    /// Takes the call that is done, and begins the next one whose client still waits.
    pub fn finish(&mut self, now: Time, service_time: Span) -> Option<HeldCall> {
        if now < self.done_at {
            return None;
        }
        let done = self.calls.pop_front()?;
        while self.calls.front().is_some_and(|next| next.deadline < now) {
            self.calls.pop_front();
        }
        self.done_at = now + service_time;
        Some(done)
    }

    pub fn on_read_started(&mut self, read: OperationId, call: HeldCall) {
        let earlier = self.reading.insert(read, call);
        debug_assert!(earlier.is_none(), "a read serves one call");
    }

    pub fn on_read_ended(&mut self, read: OperationId) -> Option<HeldCall> {
        self.reading.remove(&read)
    }

    pub fn on_answered(&mut self, now: Time, call: OperationId, answer: &Answer) {
        self.active_at = now;
        if let Some(known) = self.known.get_mut(&call) {
            debug_assert!(known.answer.is_none(), "an instance works on a call once");
            known.answer = Some(answer.clone());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::ClientId;

    const LIMITS: QueueLimits =
        QueueLimits { service_time: Span::from_millis(10), length: 2, reserve: Span::from_millis(5) };

    fn call(number: u64, deadline_ms: u64) -> HeldCall {
        let deadline = Time::from_millis(deadline_ms);
        HeldCall { operation: OperationId(number), client: NodeId::Client(ClientId(1)), deadline, received: None }
    }

    #[test]
    fn a_resent_call_takes_no_second_place_and_gets_the_same_answer() {
        let mut queue = CallQueue::new(Incarnation::FIRST);
        assert_eq!(queue.admit(Time::ZERO, call(1, 800), LIMITS), Admission::Begun);
        assert_eq!(queue.admit(Time::ZERO, call(1, 800), LIMITS), Admission::Held);
        assert!(queue.finish(Time::from_millis(10), LIMITS.service_time).is_some());
        queue.on_answered(Time::from_millis(10), OperationId(1), &Answer::Served);
        assert_eq!(queue.admit(Time::from_millis(150), call(1, 800), LIMITS), Admission::Answer(Answer::Served));
        assert_eq!(queue.len(), 0);
    }

    #[test]
    fn no_work_is_done_for_a_call_whose_client_has_given_up() {
        let mut queue = CallQueue::new(Incarnation::FIRST);
        for (number, deadline_ms) in [(1, 100), (2, 100), (3, 800)] {
            queue.admit(Time::ZERO, call(number, deadline_ms), LIMITS);
        }
        let done = [500, 510].map(|now| queue.finish(Time::from_millis(now), LIMITS.service_time));
        assert_eq!(done.map(|call| call.map(|call| call.operation.0)), [Some(1), Some(3)]);
    }

    #[test]
    fn a_call_is_refused_if_the_queue_is_full_or_its_answer_would_be_late() {
        let mut queue = CallQueue::new(Incarnation::FIRST);
        let refused = Admission::Answer(Answer::Overloaded);
        for (number, deadline_ms, expected) in [
            (1, 800, Admission::Begun),
            (2, 24, refused.clone()),
            (3, 25, Admission::Held),
            (4, 800, Admission::Held),
            (5, 800, refused),
        ] {
            assert_eq!(queue.admit(Time::ZERO, call(number, deadline_ms), LIMITS), expected, "call {number}");
        }
    }
}
