//! Tests when a client sends requests, and how it handles answers and timeouts.

use super::*;
use crate::replication::{Change, WriteId};
use crate::sim::{Content, CoordinatorId, FileId};

const OPERATION: OperationId = OperationId(7);
const GROUP: GroupId = GroupId(1);
const FILE: FileId = FileId(1);
const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);

fn change() -> Request {
    let write = WriteId { operation: OPERATION, attempt: 0 };
    Request::Change { file: FILE, change: Change::Put(Content::new(b"bytes")), write }
}

fn read() -> Request {
    Request::Read { file: FILE, any_server: false }
}

/// A client with one operation, and a record of its effects.
struct Harness {
    client: Client,
    now: Time,
    /// The receiver and the attempt number of each request.
    sent: Vec<(NodeId, u8)>,
    retries: Vec<u8>,
    outcome: Option<(Time, Outcome)>,
}

impl Harness {
    /// Starts the operation at time 0. With `knows_primary`, the client already knows that S1 is the primary.
    fn new(settings: ClientSettings, request: Request, knows_primary: bool) -> Self {
        let client = Client::new(ClientId(1), settings, 1);
        let mut harness = Self { client, now: Time::ZERO, sent: Vec::new(), retries: Vec::new(), outcome: None };
        if knows_primary {
            harness.receive(NodeId::Coordinator(CoordinatorId(1)), primary_is(S1));
        }
        let mut effects = Vec::new();
        harness.client.start(harness.now, OPERATION, request, Target::Group(GROUP, ReadTarget::Primary), &mut effects);
        harness.note(effects);
        harness
    }

    fn receive(&mut self, from: NodeId, message: ClientMessage) {
        let mut effects = Vec::new();
        self.client.on_message(self.now, from, message, &mut effects);
        self.note(effects);
    }

    fn receive_answer(&mut self, answer: Answer) {
        let sending = u32::try_from(self.sent.len()).ok();
        self.receive(NodeId::Server(S1), ClientMessage::Answer { operation: OPERATION, sending, answer });
    }

    /// Fires the client's timer until this time.
    fn advance_to(&mut self, milliseconds: u64) {
        while self.now < Time::from_millis(milliseconds) {
            self.now = self.now + TICK;
            let mut effects = Vec::new();
            self.client.on_timer(self.now, &mut effects);
            self.note(effects);
        }
    }

    fn note(&mut self, effects: Vec<ClientEffect>) {
        for effect in effects {
            match effect {
                ClientEffect::Send { to, message: ClientMessage::Request { request, .. }, .. } => {
                    let attempt = if let Request::Change { write, .. } = request { write.attempt } else { 0 };
                    self.sent.push((to, attempt));
                }
                ClientEffect::Retried { attempt, .. } => self.retries.push(attempt),
                ClientEffect::End { outcome, .. } => self.outcome = Some((self.now, outcome)),
                ClientEffect::Send { .. }
                | ClientEffect::SetTimer { .. }
                | ClientEffect::Resent { .. }
                | ClientEffect::Saw { .. }
                | ClientEffect::Answered { .. } => {}
            }
        }
    }

    fn outcome(&self) -> Option<Outcome> {
        self.outcome.as_ref().map(|(_, outcome)| outcome.clone())
    }
}

fn primary_is(server: ServerId) -> ClientMessage {
    ClientMessage::PrimaryIs { group: GROUP, primary: Some(server), reader: Some(server), members: vec![S1, S2] }
}

fn attempts(attempts: u8, with_key: bool) -> ClientSettings {
    ClientSettings { attempts, with_key, ..ClientSettings::default() }
}

#[test]
fn a_change_is_retried_as_configured_and_keeps_its_id_only_with_a_key() {
    let first = NodeId::Server(S1);
    for (with_key, expected) in
        [(true, [(first, 0), (first, 0), (first, 0)]), (false, [(first, 0), (first, 1), (first, 2)])]
    {
        let mut harness = Harness::new(attempts(3, with_key), change(), true);
        harness.advance_to(125);
        assert_eq!(harness.sent.len(), 1);
        harness.advance_to(150);
        assert_eq!(harness.sent.len(), 2);
        harness.advance_to(775);
        assert_eq!((&harness.sent[..], &harness.retries[..]), (&expected[..], &[1, 2][..]));
    }
}

#[test]
fn a_read_is_resent_until_the_timeout_without_counting_retries() {
    let mut harness = Harness::new(attempts(1, true), read(), true);
    harness.advance_to(775);
    assert_eq!((harness.sent.len(), harness.retries.len()), (6, 0), "once every 150 ms");
    harness.advance_to(800);
    assert_eq!(harness.outcome, Some((Time::from_millis(800), Outcome::Refused(Refusal::NoAnswer))));
    assert!(!harness.client.knows_of(GROUP), "the silence may mean that another is primary by now");
}

#[test]
fn the_outcome_of_a_timeout_differs_for_unsent_requests_reads_and_changes() {
    let after_silence = |request, knows_primary| {
        let mut harness = Harness::new(ClientSettings::default(), request, knows_primary);
        harness.advance_to(800);
        harness.outcome()
    };
    assert_eq!(after_silence(change(), false), Some(Outcome::Refused(Refusal::NoPrimary)));
    assert_eq!(after_silence(change(), true), Some(Outcome::Unknown));
    assert_eq!(after_silence(read(), true), Some(Outcome::Refused(Refusal::NoAnswer)));
}

#[test]
fn a_refusal_of_a_retried_change_is_an_unknown_outcome() {
    for (after_ms, request, expected) in [
        (0, change(), Outcome::Refused(Refusal::DiskFull)),
        (150, change(), Outcome::Unknown),
        (150, read(), Outcome::Refused(Refusal::DiskFull)),
    ] {
        let mut harness = Harness::new(attempts(2, true), request, true);
        harness.advance_to(after_ms);
        harness.receive_answer(Answer::DiskFull);
        assert_eq!(harness.outcome(), Some(expected));
    }
}

#[test]
fn a_not_primary_answer_does_not_use_up_an_attempt() {
    let mut harness = Harness::new(attempts(1, true), change(), true);
    harness.receive_answer(Answer::NotPrimary);
    harness.receive(NodeId::Coordinator(CoordinatorId(1)), primary_is(S2));
    assert_eq!((harness.sent.len(), harness.sent[1].0, harness.retries.len()), (2, NodeId::Server(S2), 0));
    harness.receive_answer(Answer::SteppedDown);
    assert_eq!(harness.outcome(), Some(Outcome::Refused(Refusal::SteppedDown)));
    // After two attempts, the first may have been applied.
    let mut harness = Harness::new(attempts(3, true), change(), true);
    harness.advance_to(150);
    harness.receive_answer(Answer::NotPrimary);
    harness.receive(NodeId::Coordinator(CoordinatorId(1)), primary_is(S2));
    harness.receive_answer(Answer::SteppedDown);
    assert_eq!(harness.outcome(), Some(Outcome::Unknown));
}

#[test]
fn a_duplicated_refusal_does_not_apply_to_a_later_attempt() {
    let mut harness = Harness::new(attempts(1, true), change(), true);
    let no = ClientMessage::Answer { operation: OPERATION, sending: Some(1), answer: Answer::NotPrimary };
    harness.receive(NodeId::Server(S1), no.clone());
    harness.receive(NodeId::Coordinator(CoordinatorId(1)), primary_is(S1));
    assert_eq!(harness.sent.len(), 2, "S1 has become the primary, and is asked again");
    harness.receive(NodeId::Server(S1), no);
    harness.advance_to(5_000);
    assert_eq!((harness.sent.len(), harness.outcome()), (2, Some(Outcome::Unknown)), "it may have been done");
}

#[test]
fn a_read_reports_a_corrupt_copy_only_at_its_timeout() {
    let mut harness = Harness::new(ClientSettings::default(), read(), true);
    harness.receive_answer(Answer::Corrupt);
    assert_eq!(harness.outcome(), None, "another copy may be found in time");
    harness.advance_to(25);
    assert_eq!(harness.sent.len(), 2, "it asks again at the next tick");
    harness.receive_answer(Answer::Corrupt);
    harness.advance_to(800);
    assert_eq!(harness.outcome(), Some(Outcome::Refused(Refusal::Corrupt)));
}

#[test]
fn an_answer_to_a_dropped_operation_is_ignored() {
    let mut harness = Harness::new(ClientSettings::default(), change(), true);
    harness.client.forget_operations();
    harness.receive_answer(Answer::Done { version: Version(1) });
    harness.advance_to(1_000);
    assert_eq!(harness.outcome(), None);
}

#[test]
fn an_answer_to_a_call_counts_only_until_its_deadline() {
    for (late_by, is_served) in [(0, true), (1, false)] {
        let settings = ClientSettings::default();
        let deadline = Time::ZERO + settings.time_out;
        let mut harness = Harness::new(settings, Request::Call, true);
        harness.client.set_route(GROUP, Span::ZERO);
        harness.now = deadline + Span::from_micros(late_by);
        harness.receive_answer(Answer::Served);
        assert_eq!(harness.outcome() == Some(Outcome::Served), is_served);
    }
}
