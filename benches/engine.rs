//! The engine's benchmarks, natively: `cargo bench -p replicarium --no-default-features --bench engine`.

mod work;

use divan::Bencher;
use divan::counter::ItemsCount;

fn main() {
    divan::main();
}

/// Events per second of five servers under a steady write load. The goal is 3 million.
#[divan::bench(sample_count = 20)]
fn steady_load(bencher: Bencher<'_, '_>) {
    bencher.counter(ItemsCount::new(500_000_u64)).bench(|| work::steady_load(500_000));
}

/// The same, with every step checked and measured. The goal is at least half that rate.
#[divan::bench(sample_count = 20)]
fn checked_load(bencher: Bencher<'_, '_>) {
    bencher.counter(ItemsCount::new(500_000_u64)).bench(|| work::checked_load(500_000));
}

/// Ten virtual seconds of five Raft servers, idle and under the steady load.
#[divan::bench(args = [false, true], sample_count = 20)]
fn raft(bencher: Bencher<'_, '_>, is_loaded: bool) {
    bencher.with_inputs(|| work::raft(is_loaded)).bench_refs(|world| work::run(world, 10_000));
}

/// Ten virtual seconds of six servers under the same writes.
#[divan::bench(args = ["primary-replica", "quorum", "erasure"], sample_count = 20)]
fn protocols(bencher: Bencher<'_, '_>, name: &str) {
    bencher.with_inputs(|| work::with_protocol(name)).bench_refs(|world| work::run(world, 10_000));
}

/// Events per second of a ring with 10,000 files. The goal for many servers is a third of the rate for few.
#[divan::bench(args = work::RING_SERVERS, sample_count = 5, sample_size = 1)]
fn ring_load(bencher: Bencher<'_, '_>, servers: u16) {
    bencher.counter(ItemsCount::new(400_000_u64)).bench(|| work::ring_load(servers, 400_000));
}

/// Cloning a world of five servers after 1,000 events. The goal is 50 µs.
#[divan::bench]
fn clone_of_a_world(bencher: Bencher<'_, '_>) {
    let world = work::world_with_history();
    bencher.bench(|| world.clone());
}

/// Building a view of that world, as the page does for each frame.
#[divan::bench]
fn view_of_a_world(bencher: Bencher<'_, '_>) {
    let world = work::world_with_history();
    bencher.bench(|| world.view());
}

/// One virtual second of 1,000 servers and 100,000 copies under load. The goal is less than a real second.
#[divan::bench(sample_count = 5, sample_size = 1)]
fn a_second_of_a_thousand_servers(bencher: Bencher<'_, '_>) {
    let world = work::thousand_servers();
    assert!(work::copies(&world) >= 100_000, "the copies are there");
    bencher.with_inputs(|| world.clone()).bench_values(|mut world| work::run(&mut world, 1_000));
}

/// Writes so many files one after the other, with the defaults of `Cluster`.
#[divan::bench(args = [100, 1_000], sample_count = 5, sample_size = 1)]
fn adjustable_files(files: u32) {
    work::headless::write_files(files).expect("the files are written");
}

/// A virtual minute of calls to two instances that read a file. The goal for ten times the calls is 12 times the time.
#[divan::bench(args = [100, 1_000], sample_count = 5, sample_size = 1)]
fn a_minute_of_calls(calls_per_second: u32) {
    work::headless::a_minute_of_calls(calls_per_second).expect("the minute passes");
}

/// The verdicts of ten services on so many servers.
#[divan::bench(args = [10, 100], sample_count = 5, sample_size = 1)]
fn service_verdicts(servers: usize) {
    work::headless::service_verdicts(servers).expect("each service has a verdict");
}
