//! The workloads, shared by the native and the Wasm benchmarks.

pub mod headless;

use replicarium_engine::check::{Checker, Meter};
use replicarium_engine::client::{Arrivals, ClientSettings, Popularity, Size, Workload};
use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::sim::{Content, Span, Time, ZoneId};
use replicarium_engine::world::{Command, Placement, World, WorldSettings};

/// A primary–replica cluster under a steady load of 100-byte writes.
fn cluster(servers: u16, writes_per_second: u32) -> World {
    started(loaded(servers, writes_per_second))
}

fn loaded(servers: u16, writes_per_second: u32) -> WorldSettings {
    let workload = Workload {
        rate_per_second_hundredths: writes_per_second * 100,
        read_percent: 0,
        files: 4,
        popularity: Popularity::Uniform,
        size_bytes: Size::Uniform { least: 100, most: 100 },
        arrivals: Arrivals::Steady,
        until: None,
    };
    let clients = vec![ClientSettings::default(), ClientSettings { workload: Some(workload), ..Default::default() }];
    let mut settings = WorldSettings { clients, ..WorldSettings::with_servers(servers) };
    settings.policy.primary_replica.window = 16;
    settings
}

fn started(settings: WorldSettings) -> World {
    let mut world = World::new(settings, 1);
    world.begin_workloads();
    world
}

/// Runs five servers under 200 writes a second for at least `events` events, and returns the actual count.
pub fn steady_load(events: u64) -> u64 {
    let mut world = cluster(5, 200);
    while world.event_count() < events {
        run(&mut world, 100);
    }
    world.event_count()
}

/// Five Raft servers, idle or under the same load.
pub fn raft(is_loaded: bool) -> World {
    let mut settings = if is_loaded { loaded(5, 200) } else { WorldSettings::with_servers(5) };
    (settings.policy.files, settings.coordinators) = (ProtocolKind::Raft(()), 0);
    started(settings)
}

/// Six servers under 200 writes a second to 500 files, so that writes to one file rarely overlap.
pub fn with_protocol(name: &str) -> World {
    let mut settings = loaded(6, 200);
    settings.policy.files = ProtocolKind::for_files(name).expect("there is such a protocol");
    settings.coordinators = u8::from(settings.needs_coordinator());
    for workload in settings.clients.iter_mut().filter_map(|client| client.workload.as_mut()) {
        workload.files = 500;
    }
    started(settings)
}

/// The steady load with every step checked and measured, as a session does it.
pub fn checked_load(events: u64) -> u64 {
    run_checked(cluster(5, 200), events).0.event_count()
}

/// The sizes of the small and the large ring. The large one should be at most three times slower per event.
pub const RING_SERVERS: [u16; 2] = [5, 1_000];

/// Runs a ring in up to ten zones for at least `events` events, checked and measured. The load is 4,000 operations a
/// second on 10,000 files with three copies each. Then builds the ledger and the metrics, as at the end of a run.
pub fn ring_load(servers: u16, events: u64) -> u64 {
    let workload = Workload {
        rate_per_second_hundredths: 400_000,
        read_percent: 50,
        files: 10_000,
        size_bytes: Size::Uniform { least: 100, most: 1_000 },
        ..Workload::default()
    };
    let client = ClientSettings { workload: Some(workload), replication_factor: Some(3), ..ClientSettings::default() };
    let zones = (0..servers).map(|index| ZoneId((index % 10) as u8)).collect();
    let clients = vec![ClientSettings::default(), client];
    let mut settings = WorldSettings { servers: zones, clients, ..WorldSettings::default() };
    settings.ring.shards = 1_024;
    settings.policy.primary_replica.window = 64;
    let mut world = World::new(settings, 1);
    world.begin_workloads();
    let (world, meter) = run_checked(world, events);
    let ledger = world.ledger();
    let metrics = meter.metrics(&world, world.now());
    assert!(ledger.rows.len() > 1_000 && metrics.writes.ok > 1_000, "most of the load is done");
    world.event_count()
}

fn run_checked(mut world: World, events: u64) -> (World, Meter) {
    let mut checker = Checker::default();
    let mut meter = Meter::new(&world, world.now());
    while world.event_count() < events {
        if let Some(next) = world.next_at() {
            meter.sample(&world, next);
        }
        world.step();
        checker.observe(&world, world.fresh_events());
        meter.observe(&world, world.fresh_events());
        world.drop_events();
    }
    assert_eq!(checker.violations(), []);
    (world, meter)
}

/// A world of five servers with 1,000 events of history.
pub fn world_with_history() -> World {
    let mut world = cluster(5, 20);
    while world.event_count() < 1_000 {
        world.step();
    }
    world.drop_events();
    world
}

/// A thousand servers in ten zones, with three copies each of 33,334 files, under 500 operations a second.
pub fn thousand_servers() -> World {
    let workload = Workload {
        rate_per_second_hundredths: 50_000,
        read_percent: 50,
        files: 5_000,
        size_bytes: Size::Uniform { least: 100, most: 1_000 },
        ..Workload::default()
    };
    let client = ClientSettings { workload: Some(workload), replication_factor: Some(3), ..ClientSettings::default() };
    let zones = (0..1_000_u32).map(|index| ZoneId((index % 10) as u8)).collect();
    let clients = vec![ClientSettings::default(), client];
    let mut settings = WorldSettings { servers: zones, clients, ..WorldSettings::default() };
    settings.ring.shards = 2_048;
    settings.policy.primary_replica.window = 64;
    let mut world = World::new(settings, 1);
    world.begin_workloads();
    world.advance(Time::from_millis(100));
    for index in 0..33_334_u32 {
        let command = Command::Write {
            file: format!("file {index}"),
            content: Content::new(b"some bytes of a file"),
            placement: Placement::Ring { factor: 3 },
        };
        world.apply(command).expect("there is room for the file");
        if index % 50 == 0 {
            world.advance(world.now() + Span::from_millis(1));
            world.drop_events();
        }
    }
    world.advance(world.now() + Span::from_millis(2_000));
    world.drop_events();
    world
}

/// How many copies are on disk and up to date.
pub fn copies(world: &World) -> usize {
    world.files().map(|file| world.fresh_copies(file)).sum()
}

/// Advances the world by `milliseconds`.
pub fn run(world: &mut World, milliseconds: u64) {
    for _ in 0..milliseconds / 10 {
        run_a_little(world);
    }
}

/// Not inlined, because a Wasm engine optimizes a function after many calls, not during one.
#[inline(never)]
fn run_a_little(world: &mut World) {
    world.advance(world.now() + Span::from_millis(10));
    world.drop_events();
}
