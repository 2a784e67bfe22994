//! Prints one rate per line, on any target. `cargo xtask bench` runs this natively and in Node, and compares the two.
//!
//! With `--against`, it also compiles this folder for an earlier commit.

mod timing;
mod work;

use timing::{print_line, seconds};
use wasm_bindgen_test::wasm_bindgen_test;
use work::headless;

/// The best of several rounds: other work on the machine can only make a round slower.
fn best(rounds: u32, mut round: impl FnMut() -> f64) -> f64 {
    (0..rounds).map(|_| round()).fold(f64::INFINITY, f64::min)
}

fn headless_test() -> Result<(), replicarium::Error> {
    let mut cluster = replicarium::Cluster::new(3)?;
    cluster.write("notes.txt", "Meet at 5")?;
    cluster.add_server()?;
    cluster.kill("S1")?;
    cluster.expect_read("notes.txt", "Meet at 5")
}

/// The seconds that a job takes.
fn timed(job: impl FnOnce() -> Result<(), replicarium::Error>) -> f64 {
    let begun = seconds();
    job().expect("the job succeeds");
    seconds() - begun
}

/// This must run first. Wasm memory never shrinks, so only the first large job pays for growing it.
fn first_job_rate() {
    // Growing the memory makes Node collect garbage, which takes longer with the objects of a real test program.
    #[cfg(target_arch = "wasm32")]
    let _objects = js_sys::JSON::parse(&format!("[{}{{}}]", "{},".repeat(200_000)));
    let took = timed(|| headless::a_minute_of_calls(1_000));
    print_line(&format!("rate: Cluster, traffic, first job of its process = {:.0} calls/s", 60_000.0 / took));
}

fn headless_rates() {
    let took = best(2, || timed(|| headless::a_minute_of_calls(1_000)));
    print_line(&format!("rate: Cluster, traffic = {:.0} calls/s", 60_000.0 / took));
    let took = best(2, || timed(|| headless::write_files(1_000)));
    print_line(&format!("rate: Cluster, 1000 files written singly = {:.0} files/s", 1_000.0 / took));
    let took = best(2, || timed(|| headless::service_verdicts(100)));
    let rate = f64::from(headless::SERVICES) / took;
    print_line(&format!("rate: Cluster, service verdicts, 100 servers = {rate:.1} verdicts/s"));
}

#[wasm_bindgen_test(unsupported = test)]
fn rates() {
    // Under callgrind, which counts instructions, one short round of one load is enough.
    let number = |name| std::env::var(name).ok().and_then(|text| text.parse::<u32>().ok());
    let only = number("REPLICARIUM_EVENTS");
    if let (Some(events), Some(servers)) = (only, number("REPLICARIUM_RING_SERVERS")) {
        work::ring_load(u16::try_from(servers).unwrap_or(u16::MAX), u64::from(events));
        return;
    }
    if only.is_none() {
        first_job_rate();
        headless_rates();
    }
    let events = only.unwrap_or(2_000_000);
    let took = best(if only.is_some() { 1 } else { 5 }, || {
        let begun = seconds();
        work::steady_load(u64::from(events));
        (seconds() - begun) / f64::from(events)
    });
    print_line(&format!("rate: steady load, 5 servers = {:.0} events/s", 1.0 / took));
    if only.is_some() {
        return;
    }
    let took = best(5, || {
        let begun = seconds();
        work::checked_load(u64::from(events));
        (seconds() - begun) / f64::from(events)
    });
    print_line(&format!("rate: steady load, checked and measured = {:.0} events/s", 1.0 / took));
    let took = best(5, || {
        let begun = seconds();
        for _ in 0..500 {
            headless_test().expect("the file survives");
        }
        (seconds() - begun) / 500.0
    });
    print_line(&format!("rate: the README's headless test = {:.0} tests/s", 1.0 / took));
    for is_loaded in [true, false] {
        let mut world = work::raft(is_loaded);
        let virtual_seconds = if is_loaded { 100_u32 } else { 2_000 };
        let took = best(5, || {
            let begun = seconds();
            work::run(&mut world, u64::from(virtual_seconds) * 1_000);
            seconds() - begun
        });
        print_line(&if is_loaded {
            let events = u32::try_from(world.event_count() / 5).unwrap_or(u32::MAX);
            format!("rate: Raft, steady load, 5 servers = {:.0} events/s", f64::from(events) / took)
        } else {
            format!("rate: Raft, idle, 5 servers = {:.0} virtual seconds per second", f64::from(virtual_seconds) / took)
        });
    }
    for name in ["primary-replica", "quorum", "erasure", "multi-primary"] {
        let mut world = work::with_protocol(name);
        let took = best(5, || {
            let begun = seconds();
            let before = world.event_count();
            work::run(&mut world, 20_000);
            (seconds() - begun) / f64::from(u32::try_from(world.event_count() - before).unwrap_or(u32::MAX))
        });
        print_line(&format!("rate: {name}, 500 files, 6 servers = {:.0} events/s", 1.0 / took));
    }
    let rings = work::RING_SERVERS.map(|servers| {
        let took = best(3, || {
            let begun = seconds();
            work::ring_load(servers, 400_000);
            (seconds() - begun) / 400_000.0
        });
        print_line(&format!("rate: ring, {servers} servers, 10000 files = {:.0} events/s", 1.0 / took));
        took
    });
    print_line(&format!(
        "the large ring takes {:.2} times as long as the small one for each event",
        rings[1] / rings[0]
    ));
    let world = work::world_with_history();
    let took = best(5, || {
        let begun = seconds();
        for _ in 0..20_000 {
            std::hint::black_box(world.clone());
        }
        (seconds() - begun) / 20_000.0
    });
    print_line(&format!("rate: clone of a world, 5 servers, 1000 events = {:.0} clones/s", 1.0 / took));
    let world = work::thousand_servers();
    assert!(work::copies(&world) >= 100_000, "the copies are there");
    let took = best(2, || {
        let mut world = world.clone();
        let begun = seconds();
        work::run(&mut world, 1_000);
        seconds() - begun
    });
    print_line(&format!("rate: 1000 servers, 100000 copies = {:.1} virtual seconds per second", 1.0 / took));
}
