//! A run's metrics match the values calculated for it, and the checks raise no false alarms.

use std::sync::Arc;

use replicarium_engine::check::CopiesAt;
use replicarium_engine::client::{Arrivals, ClientSettings, ReadTarget, Workload, workload_file_name};
use replicarium_engine::replication::primary_replica::Settings;
use replicarium_engine::replication::{Acks, ControlPolicy, Failover, Policy};
use replicarium_engine::sim::{Content, CoordinatorId, Latency, NetworkSettings, NodeId, ServerId, Span};
use replicarium_engine::world::{
    Command, Direction, DiskSettings, EventKind, MessageKind, Placement, ReadFrom, WorldSettings,
};
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use wasm_bindgen_test::wasm_bindgen_test;

const S1: ServerId = ServerId(1);
const S3: ServerId = ServerId(3);
/// The one-way latency between two servers, which are in different zones.
const BETWEEN: Span = Span::from_millis(14);
/// The one-way latency between a server and the client or the coordinator.
const OUTSIDE: Span = Span::from_millis(8);
const SYNC: Span = Span::from_millis(2);
const FILE: &str = "w0001.txt";

/// Three servers with constant latencies.
fn settings() -> WorldSettings {
    let bandwidth_bytes_per_second = 1_000_000_000_000;
    let network = NetworkSettings {
        within_zone: Latency::Constant(Span::from_millis(4)),
        between_zones: Latency::Constant(BETWEEN),
        outside_zones: Latency::Constant(OUTSIDE),
        bandwidth_bytes_per_second,
    };
    let disk = DiskSettings { sync_time: Latency::Constant(SYNC), bandwidth_bytes_per_second, capacity_bytes: None };
    WorldSettings { network, disk, ..WorldSettings::with_servers(3) }
}

/// A session that begins with one file, so that the client knows the primary.
fn session(settings: WorldSettings) -> Session {
    session_with(settings, Placement::EveryServer)
}

fn session_with(settings: WorldSettings, placement: Placement) -> Session {
    let built_in = (*Scenario::all()[0]).clone();
    let files = vec![(FILE.to_owned(), Content::new(&[0; 1_000]), placement)];
    let scenario = Scenario { settings, files, plan: Vec::new(), expectations: Vec::new(), ..built_in };
    Session::new(&Arc::new(scenario), 1)
}

fn give(session: &mut Session, command: Command) {
    session.apply(command).expect("the command can be carried out");
}

fn run(session: &mut Session, milliseconds: u64) {
    session.advance(session.now() + Span::from_millis(milliseconds));
}

fn write(session: &mut Session) {
    let file = FILE.to_owned();
    let content = Content::new(&[1; 1_000]);
    give(session, Command::Write { file, content, placement: Placement::EveryServer });
    run(session, 200);
}

fn sum(spans: &[Span]) -> Span {
    spans.iter().fold(Span::ZERO, |sum, span| sum + *span)
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_takes_the_sum_of_its_parts() {
    let mut session = session(settings());
    write(&mut session);
    write(&mut session);
    let latency = session.metrics().writes.latency;
    // Client to primary, primary to replica, the replica's sync, its ack, and the reply. The primary syncs in parallel.
    let expected = sum(&[OUTSIDE, BETWEEN, SYNC, BETWEEN, OUTSIDE]);
    assert_eq!((latency.count, latency.least, latency.mean, latency.most), (2, expected, expected, expected));
    assert_eq!(latency.p999, expected, "one value only is all percentiles");
    assert_eq!(session.metrics().lags.len(), 2);
    for lag in session.metrics().lags {
        assert_eq!((lag.time.count, lag.time.least, lag.time.most), (2, BETWEEN + SYNC, BETWEEN + SYNC));
        assert_eq!(lag.updates_behind, 0);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn without_acks_a_write_waits_for_no_replica_and_service_time_adds_to_it() {
    let policy = Policy { primary_replica: Settings { acks: Acks::None, ..Settings::default() }, ..Policy::default() };
    let mut plain = session(WorldSettings { policy, ..settings() });
    write(&mut plain);
    assert_eq!(plain.metrics().writes.latency.most, sum(&[OUTSIDE, SYNC, OUTSIDE]));
    let service_time = Span::from_millis(5);
    let mut busy = session(WorldSettings { service_time, ..settings() });
    write(&mut busy);
    let expected = sum(&[OUTSIDE, service_time, BETWEEN, service_time, SYNC, BETWEEN, OUTSIDE]);
    assert_eq!(busy.metrics().writes.latency.most, expected);
}

/// The reads served per second, if each takes a server 5 ms and the client sends 550.
fn reads_per_second(read_from: ReadTarget) -> u64 {
    let workload = Workload {
        rate_per_second_hundredths: 55_000,
        read_percent: 100,
        files: 1,
        arrivals: Arrivals::Steady,
        ..Workload::default()
    };
    let patience = Span::from_millis(60_000);
    let client = ClientSettings {
        workload: Some(workload),
        read_from,
        time_out: patience,
        attempt_time_out: patience,
        ..ClientSettings::default()
    };
    let service_time = Span::from_millis(5);
    let mut session = session(WorldSettings { service_time, clients: vec![client], ..settings() });
    // Warm up before measuring.
    run(&mut session, 2_000);
    let before = session.metrics().reads.ok;
    run(&mut session, 2_000);
    (session.metrics().reads.ok - before) / 2
}

#[wasm_bindgen_test(unsupported = test)]
fn reads_spread_over_replicas_raise_throughput() {
    assert_eq!(workload_file_name(0), FILE);
    let one = reads_per_second(ReadTarget::Primary);
    let three = reads_per_second(ReadTarget::Any);
    assert_eq!((one, three), (200, 550), "one server does 200 in a second, and three keep up");
}

#[wasm_bindgen_test(unsupported = test)]
fn failover_time_is_detection_plus_election() {
    let mut session = session(settings());
    give(&mut session, Command::Crash { server: S1 });
    let crashed = session.now();
    run(&mut session, 600);
    write(&mut session);
    let metrics = session.metrics();
    assert_eq!((metrics.failover_count, metrics.failovers.len()), (1, 1));
    let failover = metrics.failovers[0];
    assert_eq!((failover.fault, failover.server), (Some(crashed), ServerId(2)));
    // The prepare message, the replica's sync, its promise, and the message to the new primary.
    assert_eq!(failover.from_suspicion(), sum(&[OUTSIDE, SYNC, OUTSIDE, OUTSIDE]));
    let suspected = failover.suspected.expect("the coordinator suspected it");
    assert_eq!(failover.until_primary(), suspected.since(crashed) + failover.from_suspicion());
    let is_beat = |kind: &EventKind| {
        let from = NodeId::Server(S1);
        matches!(kind, EventKind::MessageReceived { from: sender, to: NodeId::Coordinator(_), cargo, .. }
            if *sender == from && cargo.kind == MessageKind::Heartbeat)
    };
    let beats = session.events().iter().filter(|event| is_beat(&event.kind));
    let heard = beats.map(|event| event.at).max().expect("S1 sent heartbeats");
    let silence = suspected.since(heard);
    assert!((Span::from_millis(160)..=Span::from_millis(210)).contains(&silence), "{silence:?} of silence");
    let first_ack = session
        .events()
        .iter()
        .find(|event| matches!(event.kind, EventKind::OperationDone { .. }) && event.at > crashed);
    assert_eq!(failover.first_acknowledged, first_ack.map(|event| event.at));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_failover_is_measured_from_the_fault_that_caused_it() {
    let one = NodeId::Server(S1);
    let coordinator = NodeId::Coordinator(CoordinatorId(1));
    for fault in [
        Command::Kill { server: S1 },
        Command::Wipe { server: S1 },
        Command::Pause { server: S1 },
        Command::CutLink { first: coordinator, second: one },
        Command::CutOneWay { from: one, to: coordinator },
        Command::Partition { side: vec![one], direction: Direction::Both },
    ] {
        let mut session = session(settings());
        give(&mut session, fault.clone());
        let began = session.now();
        run(&mut session, 800);
        let faults: Vec<_> = session.metrics().failovers.iter().map(|failover| failover.fault).collect();
        assert_eq!(faults, [Some(began)], "{fault:?}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_fault_that_is_over_is_not_the_cause_of_a_later_hand_over() {
    let first = NodeId::Server(S1);
    let second = NodeId::Server(S3);
    for (fault, end) in [
        (Command::Pause { server: S1 }, Command::Resume { server: S1 }),
        (Command::CutLink { first, second }, Command::HealLink { first, second }),
        (Command::CutOneWay { from: second, to: first }, Command::HealAll),
        // S1 is suspected while it is down. With manual failover, it remains primary once it is back.
        (Command::Crash { server: S1 }, Command::Restart { server: S1 }),
    ] {
        let is_down = matches!(fault, Command::Crash { .. });
        let control = ControlPolicy { failover: Failover::Manual, ..ControlPolicy::default() };
        let mut session = session(WorldSettings { policy: Policy { control, ..Policy::default() }, ..settings() });
        give(&mut session, fault.clone());
        run(&mut session, if is_down { 500 } else { 50 });
        give(&mut session, end);
        run(&mut session, 500);
        assert_eq!(session.metrics().failovers.len(), usize::from(is_down));
        give(&mut session, Command::RemoveServer { server: S1 });
        run(&mut session, 1_000);
        let last = session.metrics().failovers.last().map(|last| (last.server, last.fault, last.suspected));
        assert_eq!(last, Some((ServerId(2), None, None)), "{fault:?}");
    }
}

/// S1 restarts before it is suspected.
#[wasm_bindgen_test(unsupported = test)]
fn a_crash_long_ago_is_not_the_cause_of_a_later_hand_over() {
    let mut session = session(settings());
    give(&mut session, Command::Crash { server: S1 });
    run(&mut session, 20);
    give(&mut session, Command::Restart { server: S1 });
    run(&mut session, 2_000);
    give(&mut session, Command::Promote { server: S1 });
    run(&mut session, 500);
    give(&mut session, Command::RemoveServer { server: S1 });
    run(&mut session, 1_000);
    let failovers = session.metrics().failovers;
    assert_eq!(failovers.iter().map(|failover| failover.fault.is_some()).collect::<Vec<_>>(), [true, false, false]);
}

#[wasm_bindgen_test(unsupported = test)]
fn byte_counts_are_exact() {
    let mut three = session(settings());
    let mut one = session_with(settings(), Placement::OneServer(S1));
    for _ in 0..4 {
        write(&mut three);
        write(&mut one);
    }
    let three = three.metrics();
    let one = one.metrics();
    assert_eq!((three.logged_bytes, three.written_bytes, three.stored_bytes), (4_000, 13_200, 3_000));
    assert_eq!(three.write_amplification_hundredths, Some(330), "three copies, each with 100 bytes of header");
    assert_eq!((one.logged_bytes, one.written_bytes, one.stored_bytes), (4_000, 4_400, 1_000));
    assert_eq!(one.write_amplification_hundredths, Some(110));
    assert_eq!((three.messages_lost, three.sent_bytes > one.sent_bytes), (0, true));
}

#[wasm_bindgen_test(unsupported = test)]
fn every_message_is_counted_once() {
    let mut session = session(settings());
    let is_sent = |kind: &EventKind| matches!(kind, EventKind::MessageSent { .. });
    let sent = |session: &Session| session.events().iter().filter(|event| is_sent(&event.kind)).count() as u64;
    let events = sent(&session);
    let counted = session.metrics().messages_sent;
    write(&mut session);
    let more = session.metrics().messages_sent - counted;
    assert!(more > 0);
    assert_eq!(more, sent(&session) - events);
}

#[wasm_bindgen_test(unsupported = test)]
fn availability_is_the_share_of_successful_operations() {
    let policy = Policy {
        control: ControlPolicy { failover: Failover::Manual, ..ControlPolicy::default() },
        ..Policy::default()
    };
    let mut session = session(WorldSettings { policy, ..settings() });
    write(&mut session);
    write(&mut session);
    give(&mut session, Command::Crash { server: S1 });
    write(&mut session);
    run(&mut session, 2_000);
    let writes = session.metrics().writes;
    assert_eq!((writes.started, writes.ok, writes.refused, writes.unknown), (3, 2, 0, 1));
    assert_eq!(writes.availability_hundredths, Some(6_666));
    let patience = ClientSettings::default().time_out;
    let gap = writes.longest_gap;
    assert!(gap >= patience && gap <= patience + Span::from_millis(25), "{gap:?} until the client gave up");
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_of_an_old_version_is_counted_as_stale() {
    let policy =
        Policy { primary_replica: Settings { acks: Acks::Count(1), ..Settings::default() }, ..Policy::default() };
    let mut session = session(WorldSettings { policy, ..settings() });
    give(&mut session, Command::CutLink { first: NodeId::Server(S1), second: NodeId::Server(S3) });
    write(&mut session);
    for from in [ReadFrom::Server(S3), ReadFrom::Primary, ReadFrom::Primary] {
        give(&mut session, Command::Read { file: FILE.to_owned(), from });
        run(&mut session, 100);
    }
    let metrics = session.metrics();
    assert_eq!((metrics.reads.ok, metrics.stale_reads, metrics.corrupt_reads), (3, 1, 0));
    let behind = metrics.lags.iter().find(|lag| lag.server == S3).expect("S3 is a replica").updates_behind;
    assert_eq!(behind, 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn the_copy_count_drops_and_recovers() {
    let mut session = session(settings());
    run(&mut session, 100);
    give(&mut session, Command::Kill { server: S3 });
    run(&mut session, 500);
    give(&mut session, Command::Restart { server: S3 });
    run(&mut session, 900);
    let counts: Vec<u16> = session.metrics().copies.points.iter().map(|point: &CopiesAt| point.counts[0]).collect();
    let mut steps = counts.clone();
    steps.dedup();
    assert_eq!(steps, [3, 2, 3], "{counts:?}");
    assert_eq!(counts.len(), 30, "a point each 50 ms");
}

#[wasm_bindgen_test(unsupported = test)]
fn each_re_replicated_copy_is_one_repair() {
    let mut repairs = Vec::new();
    for server in [S1, ServerId(2), S3] {
        let mut session = session_with(settings(), Placement::Ring { factor: 2 });
        run(&mut session, 100);
        give(&mut session, Command::Kill { server });
        run(&mut session, 3_000);
        let metrics = session.metrics();
        assert_eq!(metrics.repairs.time.count, metrics.repairs.started, "each has ended");
        repairs.push(metrics.repairs.started);
    }
    repairs.sort_unstable();
    assert_eq!(repairs, [0, 1, 1], "two of three servers have a copy");
}

#[wasm_bindgen_test(unsupported = test)]
fn repairing_a_corrupt_copy_takes_one_round_trip() {
    let mut session = session(settings());
    give(&mut session, Command::Rot { server: S3, file: FILE.to_owned(), bit: 3 });
    give(&mut session, Command::Read { file: FILE.to_owned(), from: ReadFrom::Server(S3) });
    run(&mut session, 500);
    let repairs = session.metrics().rot_repairs;
    assert_eq!((repairs.started, repairs.time.count, repairs.time.most), (1, 1, sum(&[BETWEEN, BETWEEN])));
}

#[wasm_bindgen_test(unsupported = test)]
fn seeking_preserves_metrics_and_violations() {
    let mut session = session(settings());
    for server in [S1, ServerId(2)] {
        write(&mut session);
        give(&mut session, Command::Kill { server });
        run(&mut session, 700);
        give(&mut session, Command::Restart { server });
        run(&mut session, 900);
    }
    let end = session.now();
    let metrics = session.metrics();
    for milliseconds in [100, 2_300, 900] {
        session.seek(session.start() + Span::from_millis(milliseconds));
        assert_eq!(session.metrics().until, session.now());
    }
    session.seek(end);
    assert_eq!(session.metrics(), metrics);
    assert_eq!(session.violations(), []);
    assert_eq!(metrics.failover_count, 2);
    assert!(metrics.rows().iter().all(|row| !row.label.is_empty() && !row.value.is_empty()));
}

#[cfg(not(target_arch = "wasm32"))]
#[test]
fn metrics_and_invariants_serialize_to_json() {
    use replicarium_engine::check::Invariant;
    use replicarium_engine::sim::Time;

    let mut session = session(settings());
    write(&mut session);
    let json = serde_json::to_value(session.metrics()).expect("metrics are JSON");
    assert_eq!(json["writes"]["latency"]["most"], 46_000);
    assert_eq!(json["from"], Time::from_millis(400).as_micros());
    for invariant in Invariant::ALL.iter().copied() {
        assert_eq!(serde_json::to_value(invariant).expect("a name is JSON"), invariant.name());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_largest_lag_includes_a_replica_that_receives_nothing() {
    let server = ServerId(3);
    let lag = |session: &Session| {
        session.metrics().lags.into_iter().find(|lag| lag.server == server).expect("it is a replica")
    };
    let mut session = session(settings());
    give(&mut session, Command::Crash { server });
    for _ in 0..3 {
        run(&mut session, 1_000);
        write(&mut session);
    }
    run(&mut session, 1_000);
    assert_eq!(lag(&session).most_updates_behind, 3);
    give(&mut session, Command::Restart { server });
    run(&mut session, 2_000);
    assert_eq!(lag(&session).updates_behind, 0);
    assert_eq!(lag(&session).most_updates_behind, 3);
}
