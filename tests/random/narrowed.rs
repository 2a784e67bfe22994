//! Families that focus on safety rules which other runs rarely exercise.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::replication::primary_replica::WhenShort;
use replicarium_engine::replication::{Acks, ProtocolKind};
use replicarium_engine::sim::{Purpose, Span, Streams};
use replicarium_engine::world::Placement;
use replicarium_scenario::{Chaos, FaultRate};

use super::options::{Family, Options, Targeted, milliseconds, pick};

/// Specializes a run that was drawn from the family's base.
pub fn narrowed(mut options: Options) -> Options {
    match options.family {
        Family::Calm | Family::Crashes | Family::Disks | Family::Anything => {}
        Family::Leases => leases(&mut options),
        Family::Voters => voters(&mut options),
        Family::Keys => keys(&mut options),
        Family::Members => members(&mut options),
        Family::CopiesDisks | Family::CopiesAnything => return with_adjustable_files(options),
        Family::CopiesChains => {
            chains(&mut options);
            return with_adjustable_files(options);
        }
        Family::ChainsCalm | Family::ChainsCrashes | Family::ChainsDisks | Family::ChainsAnything => {
            chains(&mut options);
            return options.with_operator();
        }
    }
    options
}

fn with_adjustable_files(mut options: Options) -> Options {
    options.placement = options.placement.adjustable();
    // As on the ring, a file that fits on one small disk might never fit on another.
    options.settings.disk.capacity_bytes = None;
    options.with_operator()
}

/// Replaces primary–replica replication with chains, and keeps all other options.
fn chains(options: &mut Options) {
    let mut stream = Streams::new(options.seed).stream(Purpose::Chaos, (u64::MAX - 12, 0));
    let policy = &mut options.settings.policy;
    policy.files = ProtocolKind::Chain(());
    policy.chain.in_flight = pick(&mut stream, &[1, 2, 4, 16]);
    policy.chain.apportioned_reads = stream.below(2) == 0;
    policy.primary_replica = replicarium_engine::replication::primary_replica::Settings::default();
}

/// Only cuts and coordinator crashes, with long leases and frequent reads.
fn leases(options: &mut Options) {
    let mut stream = Streams::new(options.seed).stream(Purpose::Chaos, (u64::MAX - 8, 0));
    let policy = &mut options.settings.policy;
    policy.control.read_lease = Some(milliseconds(&mut stream, 600, 1_500));
    policy.primary_replica.when_short = WhenShort::Wait;
    policy.primary_replica.min_in_sync = 1;
    options.settings.coordinators = pick(&mut stream, &[1, 3, 3]);
    options.targeted = Targeted { cut: true, coordinator: true, ..Targeted::default() };
    let partition = FaultRate::per_minute(60, milliseconds(&mut stream, 500, 2_500));
    options.chaos = Chaos { until: options.chaos.until, partition, ..Chaos::default() };
    for client in &mut options.settings.clients {
        client.attempts = 4;
        client.read_from = ReadTarget::Primary;
        if let Some(workload) = &mut client.workload {
            workload.rate_per_second_hundredths = 6_000;
            workload.files = 1;
        }
    }
}

/// Servers and coordinator nodes restart during elections. Writes need a fixed number of acks, so logs differ in epoch
/// and length.
fn voters(options: &mut Options) {
    let mut stream = Streams::new(options.seed).stream(Purpose::Chaos, (u64::MAX - 9, 0));
    if options.settings.servers.len() < 3 {
        options.settings.servers = replicarium_engine::world::WorldSettings::with_servers(3).servers;
    }
    options.placement = Placement::EveryServer;
    let replicas = options.settings.servers.len() - 1;
    let policy = &mut options.settings.policy;
    policy.primary_replica.acks = Acks::Count(pick(&mut stream, &[1, replicas.div_ceil(2)]));
    policy.primary_replica.window = pick(&mut stream, &[4, 8]);
    policy.primary_replica.log_limit = 64;
    options.targeted = Targeted { crash: true, cut: true, coordinator: true, disk: true, ..Targeted::default() };
    let crash = FaultRate::per_minute(90, milliseconds(&mut stream, 20, 400));
    let partition = FaultRate::per_minute(60, milliseconds(&mut stream, 100, 900));
    options.chaos =
        Chaos { until: options.chaos.until, crash, coordinator_crash: crash, partition, ..Chaos::default() };
    options.max_gap = Span::from_millis(40);
    for client in &mut options.settings.clients {
        client.replication_factor = None;
    }
}

/// Clients retry early and often, links lose and duplicate messages, and logs are trimmed quickly.
fn keys(options: &mut Options) {
    let mut stream = Streams::new(options.seed).stream(Purpose::Chaos, (u64::MAX - 10, 0));
    let policy = &mut options.settings.policy;
    policy.primary_replica.log_limit = 2;
    policy.primary_replica.window = pick(&mut stream, &[1, 1, 2]);
    policy.primary_replica.when_short = match stream.below(3) {
        0 => WhenShort::Wait,
        _ => WhenShort::TimeOut { after: milliseconds(&mut stream, 50, 200) },
    };
    options.targeted = Targeted { cut: true, bad_link: true, crash: true, ..Targeted::default() };
    for client in &mut options.settings.clients {
        client.attempts = 6;
        client.attempt_time_out = milliseconds(&mut stream, 50, 150);
        client.with_key = true;
    }
}

/// Servers join, leave and lose their disks, and the coordinator learns of it late.
fn members(options: &mut Options) {
    let mut stream = Streams::new(options.seed).stream(Purpose::Chaos, (u64::MAX - 11, 0));
    options.targeted = Targeted {
        membership: true,
        kill_when_well: true,
        cut: true,
        bad_link: stream.below(2) == 0,
        coordinator: stream.below(2) == 0,
        ..Targeted::default()
    };
    options.chaos = Chaos { until: options.chaos.until, ..Chaos::default() };
}
