//! Tests Lamport's happened-before order on small scripted runs and on random ones, the findings about an event's past,
//! and the two moments of a loss: when it became unavoidable and when it happened.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use replicarium_engine::replication::primary_replica::Settings;
use replicarium_engine::replication::{Acks, Policy};
use replicarium_engine::sim::{Content, CoordinatorId, EventId, NodeId, ServerId, Span, Time};
use replicarium_engine::world::{Command, Event, EventKind, MessageKind, Placement, ReadFrom, WorldSettings};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_session::analysis::{Causality, Cone, Fate, Heartbeats};

const S1: ServerId = ServerId(1);
const S2: ServerId = ServerId(2);
const S3: ServerId = ServerId(3);
const FIRST: EventId = EventId(0);
const LAST: EventId = EventId(u64::MAX);

#[expect(clippy::large_types_passed_by_value, reason = "tests build the policy in place")]
fn session(policy: Policy, seed: u64) -> Session {
    let mut scenario = Scenario::clone(&Scenario::all()[0]);
    scenario.settings = WorldSettings { policy, ..WorldSettings::with_servers(3) };
    scenario.files = vec![("notes.txt".to_owned(), Content::new(b"one"), Placement::EveryServer)];
    Session::new(&Arc::new(scenario), seed)
}

fn run(session: &mut Session, milliseconds: u64) {
    session.advance(session.now() + Span::from_millis(milliseconds));
}

fn give(session: &mut Session, command: Command) {
    session.apply(command).expect("the command can be carried out");
}

fn write(session: &mut Session, text: &str) {
    let content = Content::new(text.as_bytes());
    give(session, Command::Write { file: "notes.txt".to_owned(), content, placement: Placement::EveryServer });
}

fn read(session: &mut Session) {
    give(session, Command::Read { file: "notes.txt".to_owned(), from: ReadFrom::Primary });
}

fn causality(session: &Session) -> Causality {
    let mut causality = Causality::default();
    causality.refresh(session);
    causality
}

fn last(session: &Session, is_it: impl Fn(&EventKind) -> bool) -> Event {
    session.events().iter().rfind(|event| is_it(&event.kind)).expect("it happened")
}

fn is_ok(kind: &EventKind) -> bool {
    matches!(kind, EventKind::OperationDone { .. })
}

fn past(session: &Session, event: EventId) -> Cone {
    causality(session).past(session, event, FIRST, Heartbeats::Counted)
}

/// A write is acknowledged before any replica has it, and then the only server that has it is killed.
fn lost_async_write() -> Session {
    let mut session = session(
        Policy { primary_replica: Settings { acks: Acks::None, ..Settings::default() }, ..Policy::default() },
        61,
    );
    run(&mut session, 100);
    write(&mut session, "two");
    run(&mut session, 6);
    write(&mut session, "three");
    while !matches!(session.events().last().map(|event| event.kind), Some(EventKind::OperationDone { version, .. }) if version.0 == 3)
    {
        session.advance(session.now() + Span::from_micros(100));
    }
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 700);
    read(&mut session);
    run(&mut session, 200);
    session
}

#[test]
fn a_send_happens_before_its_delivery_and_a_lost_message_orders_nothing() {
    let session = lost_async_write();
    let mut arrived = 0;
    let mut lost = 0;
    for event in session.events() {
        match (&event.kind, event.cause) {
            (EventKind::MessageReceived { .. }, Some(sent)) => {
                assert!(
                    past(&session, event.id).contains(sent),
                    "{sent} is the sending of what arrived with {}",
                    event.id
                );
                arrived += 1;
            }
            (EventKind::MessageLost { to: NodeId::Server(S1), .. }, Some(sent)) => {
                let future = causality(&session).future(&session, sent, LAST);
                let at_receiver = |id: &EventId| {
                    let event = session.events().find(*id);
                    event.is_some_and(|event| {
                        matches!(event.kind, EventKind::MessageReceived { to: NodeId::Server(S1), .. })
                    })
                };
                assert!(!future.events().any(|id| at_receiver(&id)), "S1 is dead, and nothing reaches it");
                lost += 1;
            }
            _ => {}
        }
    }
    assert!(arrived > 100 && lost > 0, "{arrived} arrived and {lost} were lost");
}

#[test]
fn two_replicas_store_the_same_update_concurrently() {
    let mut session = session(
        Policy { primary_replica: Settings { acks: Acks::All, ..Settings::default() }, ..Policy::default() },
        61,
    );
    run(&mut session, 100);
    write(&mut session, "two");
    run(&mut session, 200);
    let on_disk = |server: ServerId| {
        last(&session, |kind| matches!(kind, EventKind::UpdateOnDisk { server: of, version, .. } if *of == server && version.0 == 2)).id
    };
    let second = on_disk(S2);
    let third = on_disk(S3);
    assert!(!past(&session, second).contains(third) && !past(&session, third).contains(second));
    let ok = last(&session, is_ok).id;
    let before_ok = past(&session, ok);
    assert!(before_ok.contains(second) && before_ok.contains(third), "with acks = all the ok rests on both");
}

#[test]
fn a_kill_erases_a_servers_past_but_a_crash_does_not() {
    for (command, remembers) in [(Command::Kill { server: S3 }, false), (Command::Crash { server: S3 }, true)] {
        let mut session = session(Policy::default(), 61);
        run(&mut session, 100);
        let before =
            last(&session, |kind| matches!(kind, EventKind::MessageReceived { to: NodeId::Server(S3), .. })).id;
        give(&mut session, command);
        give(&mut session, Command::Restart { server: S3 });
        let start = last(&session, |kind| matches!(kind, EventKind::ServerRestarted { .. })).id;
        assert_eq!(past(&session, start).contains(before), remembers);
        let future = causality(&session).future(&session, before, start);
        assert_eq!(future.contains(start), remembers);
    }
}

/// A run with random faults.
fn with_random_faults(seed: u64) -> Session {
    let mut session = session(Policy::default(), seed);
    let mut pick = seed;
    for step in 0..12_u64 {
        pick = pick.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        let server = ServerId(u16::try_from(pick >> 33).unwrap_or(0) % 3 + 1);
        let command = match (pick >> 40) % 6 {
            0 => Command::Kill { server },
            1 => Command::Crash { server },
            2 | 3 => Command::Restart { server },
            4 => Command::CutLink { first: server.into(), second: NodeId::Coordinator(CoordinatorId(1)) },
            _ => Command::HealLink { first: server.into(), second: NodeId::Coordinator(CoordinatorId(1)) },
        };
        // Commands that don't apply in the current state are refused.
        let _ = session.apply(command);
        write(&mut session, &format!("text {step}"));
        run(&mut session, 60 + (pick >> 50) % 90);
    }
    session
}

#[test]
fn happened_before_is_a_partial_order_that_agrees_with_time_and_with_its_definition() {
    for seed in [1, 2, 3, 5, 8] {
        let session = with_random_faults(seed);
        let causality = causality(&session);
        let events: Vec<Event> = session.events().iter().collect();
        let sample: Vec<EventId> = events.iter().step_by(events.len() / 40).map(|event| event.id).collect();
        let pasts: BTreeMap<EventId, Cone> =
            sample.iter().map(|id| (*id, causality.past(&session, *id, FIRST, Heartbeats::Counted))).collect();
        for (event, past) in &pasts {
            assert!(!past.contains(*event), "no event happened before itself");
            assert!(past.events().all(|before| before < *event), "what happened before was not later");
            for before in past.events().filter(|before| pasts.contains_key(before)) {
                assert!(pasts[&before].events().all(|earlier| past.contains(earlier)), "{before} passes on its past");
                assert!(causality.future(&session, before, *event).contains(*event), "{event} is after {before}");
            }
            for other in sample.iter().filter(|other| **other < *event && !past.contains(**other)) {
                assert!(
                    !causality.future(&session, *other, *event).contains(*event),
                    "{other} and {event} are unrelated"
                );
            }
            let chain = causality.chain(&session, *event);
            assert!(chain[..chain.len() - 1].iter().all(|link| past.contains(*link)), "the chain runs within the past");
        }
        let unrelated = sample.iter().flat_map(|one| sample.iter().map(move |other| (one, other)));
        assert!(unrelated.filter(|(one, other)| one < other).any(|(one, other)| !pasts[other].contains(*one)));
    }
}

#[test]
fn a_diagram_has_each_message_once_and_only_heartbeats_in_quiet_periods() {
    let session = with_random_faults(13);
    let causality = causality(&session);
    let from = session.start();
    let to = session.now();
    let diagram = causality.diagram(&session, from, to, to, usize::MAX);
    let messages: BTreeSet<_> = diagram.arrows.iter().map(|arrow| arrow.message).collect();
    assert_eq!(messages.len(), diagram.arrows.len());
    let sent = |event: &Event| matches!(event.kind, EventKind::MessageSent { .. }) && event.at >= from;
    assert!(diagram.arrows.len() >= session.events().iter().filter(sent).count());
    for arrow in &diagram.arrows {
        assert!(arrow.sent_at <= arrow.ended_at && arrow.from != arrow.to);
        assert_eq!(arrow.fate == Fate::UnderWay, arrow.ended.is_none());
    }
    assert!(diagram.arrows.iter().any(|arrow| matches!(arrow.fate, Fate::Lost(_))));
    for quiet in &diagram.quiet {
        let inside = |at: Time| at > quiet.from && at < quiet.to;
        assert!(diagram.points.iter().all(|point| point.is_heartbeat || !inside(point.at)));
    }
    let narrow = causality.diagram(&session, from, to, to, 200);
    assert!(narrow.is_cut && narrow.points.len() <= 200 && narrow.to == to && narrow.from > from);
}

#[test]
fn looking_ahead_matches_the_future_and_changes_nothing() {
    let mut session = lost_async_write();
    let from = session.start();
    let to = session.end();
    let whole = causality(&session).diagram(&session, from, to, to, usize::MAX);
    let hash = session.trace_hash();
    let mut causality = causality(&session);
    session.seek(from + Span::from_millis(20));
    causality.refresh(&session);
    while causality.look_ahead(&session, to, 50) {}
    let ahead = causality.diagram(&session, from, to, to, usize::MAX);
    assert_eq!(ahead, whole);
    session.seek(to);
    assert_eq!(session.trace_hash(), hash);
}

#[test]
fn a_new_command_in_the_past_invalidates_the_diagram() {
    let mut session = lost_async_write();
    let mut kept = causality(&session);
    let to = session.end();
    session.seek(session.start() + Span::from_millis(20));
    kept.refresh(&session);
    while kept.look_ahead(&session, to, 500) {}
    give(&mut session, Command::Kill { server: S3 });
    run(&mut session, 400);
    kept.refresh(&session);
    let from = session.start();
    let to = session.now();
    let fresh = causality(&session).diagram(&session, from, to, to, usize::MAX);
    assert_eq!(kept.diagram(&session, from, to, to, usize::MAX), fresh);
}

#[test]
fn an_asynchronous_ack_depends_only_on_the_primary() {
    let session = lost_async_write();
    let ok = last(&session, is_ok).id;
    let found = causality(&session).finding(&session, ok);
    assert!(found.headline.ends_with(", only C1 and S1 could have influenced this event."), "{}", found.headline);
    assert!(found.details.contains(&"No replica had v3 when C1 received the ack.".to_owned()), "{:?}", found.details);
    assert!(found.details.iter().any(|said| said.starts_with("The loss of notes.txt v3 became unavoidable ")
        && said.contains(" later. S1 was killed")));
}

#[test]
fn a_synchronous_ack_has_all_replicas_in_its_past() {
    let mut session = session(
        Policy { primary_replica: Settings { acks: Acks::All, ..Settings::default() }, ..Policy::default() },
        61,
    );
    run(&mut session, 100);
    write(&mut session, "two");
    run(&mut session, 200);
    let found = causality(&session).finding(&session, last(&session, is_ok).id);
    assert_eq!(found.details, ["S2 and S3 had v2 on disk before the ack was sent."]);
}

#[test]
fn findings_explain_a_stale_read_and_an_uninformed_promotion() {
    let session = lost_async_write();
    let causality = causality(&session);
    let promoted = last(&session, |kind| matches!(kind, EventKind::Promoted { .. })).id;
    let found = causality.finding(&session, promoted);
    assert!(found.details[0].contains("S2 was chosen without any knowledge of that write"), "{:?}", found.details);
    let read = last(&session, |kind| matches!(kind, EventKind::OperationFound { .. })).id;
    let found = causality.finding(&session, read);
    assert!(found.details[0].contains("This read is stale. C1 received the ack for v3"), "{:?}", found.details);
    assert!(found.details[0].contains("C1 therefore missed its own write"), "{:?}", found.details);
}

#[test]
fn a_read_ahead_of_the_playhead_has_the_same_finding() {
    let mut session = lost_async_write();
    let read = last(&session, |kind| matches!(kind, EventKind::OperationFound { .. })).id;
    let behind = causality(&session).finding(&session, read);
    assert!(behind.details[0].contains("This read is stale."), "{:?}", behind.details);

    session.seek(session.start() + Span::from_millis(50));
    let mut causality = causality(&session);
    while causality.look_ahead(&session, session.end(), 1_000) {}
    assert_eq!(causality.finding(&session, read), behind);
}

#[test]
fn a_loss_is_unavoidable_at_the_kill_and_happens_at_the_promotion() {
    let session = lost_async_write();
    let losses = session.losses();
    let [loss] = losses.as_slice() else { panic!("one write is lost, but there are {losses:?}") };
    assert_eq!(loss.certain, last(&session, |kind| matches!(kind, EventKind::ServerKilled { .. })).id);
    assert_eq!(loss.carried_out, last(&session, |kind| matches!(kind, EventKind::Promoted { .. })).id);
    assert_eq!(loss.done, Some(last(&session, is_ok).id));
}

#[test]
fn a_deposed_primarys_write_is_doomed_at_the_promotion_and_truncated_on_its_return() {
    let mut session = session(
        Policy { primary_replica: Settings { acks: Acks::None, ..Settings::default() }, ..Policy::default() },
        61,
    );
    run(&mut session, 100);
    // The client can still reach S1.
    for other in [S2.into(), S3.into(), NodeId::Coordinator(CoordinatorId(1))] {
        give(&mut session, Command::CutLink { first: S1.into(), second: other });
    }
    write(&mut session, "two");
    run(&mut session, 900);
    give(&mut session, Command::HealAll);
    run(&mut session, 900);
    let losses = session.losses();
    let [loss] = losses.as_slice() else { panic!("one write is lost, but there are {losses:?}") };
    let promoted = last(&session, |kind| matches!(kind, EventKind::Promoted { .. })).id;
    assert_eq!(loss.certain, promoted);
    let carried_out = session.events().find(loss.carried_out).expect("it happened");
    assert!(
        matches!(
            carried_out.kind,
            EventKind::Truncated { server: S1, .. } | EventKind::FullCopyTaken { server: S1, .. }
        ),
        "{carried_out:?}"
    );
}

/// The number of messages other than heartbeats in the window around an event, and that window.
fn messages_around(session: &Session, event: EventId, most: usize) -> (usize, (Time, Time)) {
    let known = causality(session);
    let (from, to) = known.window(session, event, most).expect("the event is known");
    let diagram = known.diagram(session, from, to, from, usize::MAX);
    let is_loud = |kind: MessageKind| kind != MessageKind::Heartbeat;
    (diagram.arrows.iter().filter(|arrow| is_loud(arrow.cargo.kind)).count(), (from, to))
}

#[test]
fn the_diagram_opens_at_the_lost_writes_ack_and_shows_the_cause() {
    let session = lost_async_write();
    let opened = causality(&session).highlight(&session).expect("there is something to see");
    let broken = last(&session, |kind| matches!(kind, EventKind::OperationDone { version, .. } if version.0 == 3)).id;
    assert_eq!(opened, broken);
    let (messages, (from, to)) = messages_around(&session, opened, 48);
    let kill = last(&session, |kind| matches!(kind, EventKind::ServerKilled { .. })).at;
    assert!(messages > 10 && messages <= 48 && from < kill && kill < to, "{messages} from {from} to {to}");
}

#[test]
fn without_a_loss_the_diagram_opens_at_the_last_failover_or_else_the_last_ack() {
    let mut session = session(
        Policy { primary_replica: Settings { acks: Acks::All, ..Settings::default() }, ..Policy::default() },
        61,
    );
    run(&mut session, 100);
    assert_eq!(causality(&session).highlight(&session), None, "nothing happened yet");
    write(&mut session, "two");
    run(&mut session, 200);
    let ok = last(&session, is_ok);
    assert_eq!(causality(&session).highlight(&session), Some(ok.id));
    give(&mut session, Command::Kill { server: S1 });
    run(&mut session, 1_000);
    write(&mut session, "three");
    run(&mut session, 200);
    let promoted = last(&session, |kind| matches!(kind, EventKind::Promoted { .. })).id;
    assert_eq!(causality(&session).highlight(&session), Some(promoted));
    // After a seek, only the events up to that time count.
    session.seek(ok.at + Span::from_millis(1));
    assert_eq!(causality(&session).highlight(&session), Some(ok.id));
}

#[test]
fn the_window_of_a_busy_run_limits_the_number_of_messages() {
    let busy = "version = 1\ntitle = \"Busy\"\nteaches = \"Load.\"\nstory = \"Load.\"\ninvitation = \"Look.\"\n\
                [[clients]]\nzone = \"A\"\nworkload = { rate = 1000, read_percent = 0 }\n";
    let mut session = Session::new(&Arc::new(Scenario::parse("busy.toml", busy).expect("a scenario")), 61);
    run(&mut session, 500);
    let opened = causality(&session).highlight(&session).expect("clients were told ok");
    let (messages, (from, to)) = messages_around(&session, opened, 48);
    assert!((24..=48).contains(&messages), "{messages} from {from} to {to}");
}

#[test]
fn points_are_labelled_by_their_events_including_protocol_specific_ones() {
    let scenario = Scenario::by_slug("chain-gap").expect("a built-in scenario");
    let mut session = Session::new(scenario, scenario.seed);
    run(&mut session, 2_800);
    let causality = causality(&session);
    let diagram = causality.diagram(&session, Time::ZERO, session.now(), session.now(), usize::MAX);
    let labels: BTreeSet<&str> = diagram.points.iter().map(|point| point.label.as_str()).collect();
    for expected in ["asks to write", "logs v2", "S2 crashed", "S1 → S3", "in sync: S1, S3", "S2 is the new tail"] {
        assert!(labels.contains(expected), "{expected}: {labels:?}");
    }
}
