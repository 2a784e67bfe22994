//! Policy changes in a running cluster take effect at once, are recorded, and break no guarantee.

use std::sync::Arc;

use replicarium_engine::replication::primary_replica::{SettingChange, WhenShort};
use replicarium_engine::replication::{AckWhen, Acks, ControlChange, Detector, Failover, Policy, PolicyChange};
use replicarium_engine::sim::{ClientId, Content, Purpose, ServerId, Span, Stream, Streams};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{
    Command, CommandError, EventKind, Placement, RandomFault, RandomFaultKind, ServerStatus,
};
use replicarium_scenario::{Chaos, FaultRate, Scenario, command_from_line, command_from_text};
use replicarium_session::Session;

const TEXT: &str = r#"
version = 1
title = "Rules change"
teaches = "Rules can change."
story = "Three servers."
invitation = "Change a rule."
[[files]]
name = "notes.txt"
text = "Hello."
"#;

fn session(text: &str, seed: u64) -> Session {
    Session::new(&Arc::new(Scenario::parse("rules.toml", text).expect("the scenario is right")), seed)
}

fn advance(session: &mut Session, milliseconds: u64) {
    session.advance(session.now() + Span::from_millis(milliseconds));
}

fn write(text: &str) -> Command {
    let file = "notes.txt".to_owned();
    let content = Content::new(text.as_bytes());
    Command::Write { file, content, placement: Placement::EveryServer }
}

fn set(change: PolicyChange) -> Command {
    Command::SetPolicy { changes: vec![change] }
}

fn done(session: &Session) -> usize {
    let is_done = |kind: &EventKind| matches!(kind, EventKind::OperationDone { .. });
    session.events().iter().filter(|event| is_done(&event.kind)).count()
}

#[test]
fn a_waiting_write_is_acknowledged_when_the_policy_needs_fewer_acks() {
    let text = TEXT.replace("[[files]]", "[policy]\nacks = 2\n[[clients]]\ntime_out = \"9 s\"\n[[files]]");
    let mut session = session(&text, 1);
    session.apply(Command::Crash { server: ServerId(3) }).unwrap();
    session.apply(write("again")).unwrap();
    advance(&mut session, 2_000);
    let before = done(&session);
    assert_eq!(session.view().policy.primary_replica.acks, Acks::Count(2));
    session.apply(set(PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(1))))).unwrap();
    advance(&mut session, 100);
    assert_eq!((done(&session), session.view().policy.primary_replica.acks), (before + 1, Acks::Count(1)));
    let event = session.events().iter().find(|event| matches!(event.kind, EventKind::PolicyChanged { .. })).unwrap();
    assert_eq!(session.sentence(&event), "An operator set acks to 1.");
    assert_eq!(
        session.apply(set(PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(1))))),
        Err(CommandError::SamePolicy)
    );
    assert!(session.apply(set(PolicyChange::PrimaryReplica(SettingChange::Window(0)))).is_err());
}

#[test]
fn switching_to_automatic_failover_ends_the_wait_for_an_operator() {
    let mut session = session(&TEXT.replace("[[files]]", "[policy]\nfailover = \"manual\"\n[[files]]"), 1);
    session.apply(Command::Crash { server: ServerId(1) }).unwrap();
    advance(&mut session, 1_000);
    assert_eq!(session.view().coordinator.primary, Some(ServerId(1)));
    session.apply(set(PolicyChange::Control(ControlChange::Failover(Failover::Automatic)))).unwrap();
    advance(&mut session, 1_000);
    assert_ne!(session.view().coordinator.primary, Some(ServerId(1)));
    assert_eq!(session.violations(), []);
}

#[test]
fn a_write_in_flight_completes_after_a_switch_to_acks_when_applied() {
    let mut session = session(&TEXT.replace("[[files]]", "[policy]\napply_time = \"30 ms\"\n[[files]]"), 1);
    session.apply(write("one")).unwrap();
    advance(&mut session, 35);
    session.apply(set(PolicyChange::PrimaryReplica(SettingChange::AckWhen(AckWhen::Applied)))).unwrap();
    let before = done(&session);
    advance(&mut session, 1_500);
    assert_eq!(done(&session), before + 1);
    assert_eq!(session.violations(), []);
}

#[test]
fn workload_changes_take_effect_and_replay_after_a_seek_or_from_a_link() {
    let mut session = session(TEXT, 5);
    let client = ClientId(1);
    let at_rate = |rate, read_percent| Command::SetWorkload {
        client,
        rate_per_second_hundredths: Some(rate),
        read_percent: Some(read_percent),
    };
    advance(&mut session, 1_000);
    assert_eq!(done(&session), 1);
    session.apply(at_rate(200, 0)).unwrap();
    advance(&mut session, 4_000);
    let slow = done(&session);
    session.apply(at_rate(600, 0)).unwrap();
    advance(&mut session, 4_000);
    let fast = done(&session) - slow;
    assert!((2..=16).contains(&(slow - 1)) && fast > slow * 2, "{slow} and {fast}");
    session.apply(at_rate(0, 0)).unwrap();
    advance(&mut session, 2_000);
    let quiet = done(&session);
    advance(&mut session, 2_000);
    assert_eq!(done(&session), quiet);
    assert!(session.apply(at_rate(0, 101)).is_err() && session.apply(at_rate(u32::MAX, 0)).is_err());
    let hash = session.trace_hash();
    let now = session.now();
    assert_eq!(Session::from_link(&session.to_link()).unwrap().trace_hash(), hash);
    session.seek(session.start());
    session.seek(now);
    assert_eq!(session.trace_hash(), hash);
}

#[test]
fn plans_and_commands_change_the_policy_in_scenario_syntax() {
    let changes = vec![
        PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(1))),
        PolicyChange::PrimaryReplica(SettingChange::Fencing(false)),
    ];
    assert_eq!(command_from_text("policy = { acks = 1, fencing = false }", 1), Ok(Command::SetPolicy { changes }));
    let said = command_from_text("policy = { read_lease = \"1 s\" }", 1).unwrap_err();
    assert!(said.contains("policy.read_lease") && said.contains("set it before the run starts"), "{said}");
    let workload =
        Command::SetWorkload { client: ClientId(2), rate_per_second_hundredths: Some(250), read_percent: None };
    assert_eq!(command_from_text("workload = { client = \"client 2\", rate = 2.5 }", 1), Ok(workload));
    let text = format!("{TEXT}\n[[at]]\ntime = \"1 s\"\npolicy = {{ acks = \"none\", scrub_every = \"never\" }}\n");
    let mut session = session(&text, 1);
    advance(&mut session, 1_100);
    assert_eq!(session.view().policy.primary_replica.acks, Acks::None);
}

/// A random policy change that a running cluster accepts.
fn rule(stream: &mut Stream) -> PolicyChange {
    let number = usize::try_from(1 + stream.below(3)).expect("it is small");
    let is_on = stream.below(2) == 0;
    let after = Span::from_millis(40 + stream.below(400));
    match stream.below(13) {
        0 => PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::None)),
        1 => PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::All)),
        2 => PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(number.min(2)))),
        3 => PolicyChange::PrimaryReplica(SettingChange::AckWhen(AckWhen::Received)),
        4 => PolicyChange::PrimaryReplica(SettingChange::AckWhen(if is_on {
            AckWhen::InMemory
        } else {
            AckWhen::Applied
        })),
        5 => PolicyChange::PrimaryReplica(SettingChange::AckWhen(AckWhen::OnDisk)),
        6 => PolicyChange::PrimaryReplica(SettingChange::Window(number * number)),
        7 => PolicyChange::PrimaryReplica(SettingChange::MinInSync(number)),
        8 => PolicyChange::PrimaryReplica(SettingChange::WhenShort(match number {
            1 => WhenShort::Wait,
            2 => WhenShort::TimeOut { after },
            _ => WhenShort::GoAsync { after },
        })),
        9 => PolicyChange::Control(ControlChange::Failover(if is_on { Failover::Automatic } else { Failover::Manual })),
        10 => PolicyChange::PrimaryReplica(SettingChange::Fencing(is_on)),
        11 => PolicyChange::Control(ControlChange::Checksums(is_on)),
        _ if is_on => PolicyChange::Control(ControlChange::ScrubEvery((number > 1).then_some(after))),
        _ => PolicyChange::Control(ControlChange::Detector(Detector::TimeOut { after: after + Span::from_millis(60) })),
    }
}

fn random_faults(seed: u64) -> Chaos {
    let mut stream = Streams::new(seed).stream(Purpose::Chaos, (1, 77));
    let mut rate =
        |lasts| FaultRate::per_minute(u32::try_from(stream.below(25)).expect("it is small"), Span::from_millis(lasts));
    Chaos {
        until: Span::from_millis(5_000),
        crash: rate(500),
        pause: rate(400),
        cut: rate(400),
        one_way_cut: rate(400),
        slow_link: rate(500),
        coordinator_crash: rate(500),
        slow_disk: rate(600),
        rot: if seed.is_multiple_of(3) { rate(0) } else { FaultRate::default() },
        kill: if seed.is_multiple_of(4) { rate(700) } else { FaultRate::default() },
        ..Chaos::default()
    }
}

/// The guarantees hold under any mix of policy changes and faults, and the run replays identically.
#[test]
fn no_guarantee_breaks_under_policy_changes_and_random_faults() {
    let seeds = std::env::var("REPLICARIUM_SEEDS").ok().and_then(|count| count.parse().ok());
    for seed in 0..seeds.unwrap_or(crate::depth::count(50, 300)) {
        let mut stream = Streams::new(seed).stream(Purpose::Chaos, (2, 77));
        let servers = 3 + stream.below(3);
        let coordinators = if stream.below(3) == 0 { 3 } else { 1 };
        let text = TEXT.replace(
            "[[files]]",
            &format!(
                "[cluster]\nservers = {servers}\ncoordinators = {coordinators}\n[[clients]]\ntime_out = \"2 s\"\n\
                 [[clients]]\nworkload = {{ rate = 30, read_percent = 40, files = 2 }}\n[[files]]"
            ),
        );
        let mut session = session(&text, seed);
        let names = session.scenario().file_names();
        let mut faults =
            random_faults(seed).schedule(&session.scenario().settings, &names, seed).into_iter().peekable();
        let start = session.start();
        let mut passed = Span::ZERO;
        while passed < Span::from_millis(6_000) {
            passed = passed + Span::from_millis(20 + stream.below(500));
            while let Some(fault) =
                faults.next_if(|fault| fault.at.since(replicarium_engine::sim::Time::ZERO) <= passed)
            {
                session.advance(start + fault.at.since(replicarium_engine::sim::Time::ZERO));
                drop(session.apply(fault.command));
            }
            session.advance(start + passed);
            drop(session.apply(set(rule(&mut stream))));
        }
        for fault in faults {
            session.advance(start + fault.at.since(replicarium_engine::sim::Time::ZERO));
            drop(session.apply(fault.command));
        }
        assert_eq!(session.violations(), [], "seed {seed}");
        let hash = session.trace_hash();
        if seed.is_multiple_of(10) {
            assert_eq!(Session::from_link(&session.to_link()).unwrap().trace_hash(), hash, "seed {seed}");
        }
        // With the default policy, the cluster recovers.
        drop(session.apply(Command::HealAll));
        for server in session.view().servers {
            drop(session.apply(Command::Restart { server: server.id }));
            drop(session.apply(Command::Resume { server: server.id }));
        }
        let usual = Policy::default();
        let usual = vec![
            PolicyChange::Control(ControlChange::Failover(usual.control.failover)),
            PolicyChange::PrimaryReplica(SettingChange::Acks(usual.primary_replica.acks)),
            PolicyChange::PrimaryReplica(SettingChange::AckWhen(usual.primary_replica.ack_when)),
            PolicyChange::PrimaryReplica(SettingChange::Fencing(true)),
            PolicyChange::PrimaryReplica(SettingChange::MinInSync(1)),
            PolicyChange::PrimaryReplica(SettingChange::WhenShort(usual.primary_replica.when_short)),
            PolicyChange::Control(ControlChange::Detector(usual.control.detector)),
            PolicyChange::Control(ControlChange::Checksums(true)),
        ];
        drop(session.apply(Command::SetPolicy { changes: usual }));
        let client = ClientId(2);
        let still = Command::SetWorkload { client, rate_per_second_hundredths: Some(0), read_percent: None };
        session.apply(still).unwrap();
        advance(&mut session, 3_000);
        session.apply(write("in the end")).unwrap();
        advance(&mut session, 3_000);
        assert_eq!(session.violations(), [], "seed {seed}, in the end");
        assert!(session.view().coordinator.primary.is_some(), "seed {seed}");
    }
}

#[test]
fn more_acks_than_there_are_replicas_are_refused_unless_the_primary_gives_up_waiting() {
    let mut session = session(TEXT, 5);
    let acks = |count| PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(count)));
    let refused = session.apply(Command::SetPolicy { changes: vec![acks(3)] });
    assert_eq!(refused, Err(CommandError::TooManyAcks { acks: 3, others: 2 }));
    let gives_up =
        PolicyChange::PrimaryReplica(SettingChange::WhenShort(WhenShort::GoAsync { after: Span::from_millis(200) }));
    session.apply(Command::SetPolicy { changes: vec![acks(3), gives_up] }).unwrap();
    let refused = session.apply(Command::SetPolicy {
        changes: vec![PolicyChange::PrimaryReplica(SettingChange::WhenShort(WhenShort::Wait))],
    });
    assert_eq!(refused, Err(CommandError::TooManyAcks { acks: 3, others: 2 }));
    session.apply(Command::AddServer { zone: None }).unwrap();
    session
        .apply(Command::SetPolicy {
            changes: vec![PolicyChange::PrimaryReplica(SettingChange::WhenShort(WhenShort::Wait))],
        })
        .unwrap();
}

#[test]
fn live_chaos_is_reproducible_and_heals_its_faults_when_it_ends() {
    let text =
        TEXT.replace("[[files]]", "[[clients]]\n[[clients]]\nworkload = { rate = 10, read_percent = 50 }\n[[files]]");
    let mut session = session(&text, 9);
    advance(&mut session, 1_300);
    let fault = |kind, lasts| RandomFault { kind, per_minute_hundredths: 2_500, lasts: Span::from_millis(lasts) };
    let faults = vec![
        fault(RandomFaultKind::Crash, 600),
        fault(RandomFaultKind::Cut, 500),
        fault(RandomFaultKind::SlowLink, 500),
    ];
    let begin = Command::BeginChaos { faults, span: Span::from_millis(20_000) };
    session.apply(begin.clone()).unwrap();
    advance(&mut session, 8_000);
    let tally = session.chaos();
    assert!(tally.total() > 5 && tally.struck.len() == 3, "{tally:?}");
    assert_eq!(session.violations(), []);
    session.apply(Command::EndChaos).unwrap();
    assert_eq!(session.apply(Command::EndChaos), Err(CommandError::NoChaos));
    let struck = session.chaos().total();
    advance(&mut session, 9_000);
    let view = session.view();
    assert_eq!(session.chaos().total(), struck);
    assert!(view.servers.iter().all(|server| server.status == ServerStatus::Up), "what was crashed starts again");
    let said = session.chaos().sentence();
    assert!(said.starts_with("Survived ") && said.contains(&format!(" of {struck} faults: ")), "{said}");
    // Damage that the user causes afterwards is not attributed to chaos.
    let alive = session.clone();
    for server in 1..=3 {
        session.apply(Command::Kill { server: ServerId(server) }).unwrap();
    }
    advance(&mut session, 500);
    assert!(session.ledger().rows.iter().any(|row| row.verdict == Verdict::LostAcknowledged));
    assert_eq!(session.chaos(), alive.chaos());
    let mut session = alive;
    let hash = session.trace_hash();
    let now = session.now();
    let tally = session.chaos();
    let again = Session::from_link(&session.to_link()).unwrap();
    assert_eq!((again.trace_hash(), again.chaos()), (hash.clone(), tally.clone()));
    session.seek(session.start() + Span::from_millis(4_700));
    session.seek(now);
    assert_eq!((session.trace_hash(), session.chaos()), (hash, tally));
    // An action in the past discards the later chaos.
    session.seek(session.start());
    session.apply(write("anew")).unwrap();
    advance(&mut session, 8_000);
    assert_eq!(session.chaos().total(), 0);
    assert!(session.apply(Command::BeginChaos { faults: Vec::new(), span: Span::from_millis(1) }).is_err());
}

#[test]
fn a_setting_that_no_protocol_uses_is_refused_with_the_valid_ones() {
    let scenario = Scenario::by_slug("chain").expect("a built-in scenario");
    let mut session = Session::new(scenario, 61);
    let mut set = |line: &str| {
        let rule = command_from_line(line, 1, ClientId(1)).expect("it is a rule");
        session.apply(rule).map_err(|refused| refused.to_string())
    };
    let refused = "chain replication has no setting acks; it has in_flight and apportioned_reads";
    assert_eq!(set("acks = 1"), Err(refused.to_owned()));
    assert_eq!(set("in_flight = 2"), Ok(None));
    assert_eq!(session.settings().policy.chain.in_flight, 2);
    let text = format!("{}\n[[at]]\ntime = \"2 s\"\npolicy = {{ acks = 1 }}\n", scenario.source);
    let planned = Scenario::parse("chain.toml", &text).expect_err("it would change nothing").to_string();
    assert!(planned.ends_with(refused), "{planned}");
}
