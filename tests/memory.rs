//! The memory that clones and long runs take, by counting allocations.
//!
//! This is a program of its own, because the counting allocator would slow down every other test in it.
#![cfg(not(target_arch = "wasm32"))]

#[path = "support/parallel.rs"]
mod parallel;

use std::sync::Arc;
use std::time::Duration;

use allocation_counter::AllocationInfo;
use replicarium::{Cluster, Error, ServiceOptions};
use replicarium_engine::sim::{Content, Span};
use replicarium_engine::world::{Command, Placement, ReadFrom};
use replicarium_scenario::Scenario;
use replicarium_session::Session;

const PROTOCOLS: [&str; 5] = ["primary-replica", "chain", "raft", "quorum", "erasure"];

fn write(file: usize) -> Command {
    Command::Write { file: format!("file {file}"), content: Content::new(b"text"), placement: Placement::EveryServer }
}

/// An idle cluster in which each of `files` files was written and read.
fn cluster(protocol: &str, files: usize) -> Session {
    let text = format!("version = 2\n[cluster]\nservers = 6\n[protocol]\nname = \"{protocol}\"\n");
    let mut session = Session::new(&Arc::new(Scenario::parse("a.toml", &text).expect("it is sound")), 1);
    session.stop_saving_worlds();
    for file in 0..files {
        let read = Command::Read { file: format!("file {file}"), from: ReadFrom::Primary };
        for command in [write(file), read] {
            session.apply(command).expect("it is accepted");
            session.advance(session.now() + Span::from_millis(60));
        }
    }
    session.advance(session.now() + Span::from_millis(1_000));
    assert_eq!(session.ledger().rows.iter().filter(|row| row.acknowledged.is_some()).count(), files, "{protocol}");
    session
}

/// The bytes that a clone of the world holds once it has overwritten one file and created another.
fn bytes_of_changed_clone(session: &Session, files: usize) -> i64 {
    let mut clone = None;
    let measured = allocation_counter::measure(|| {
        let world = clone.insert(session.copy_of_world());
        for file in [7, files] {
            world.apply(write(file)).expect("it is accepted");
            world.advance(world.now() + Span::from_millis(500));
        }
        world.take_events();
    });
    let rows = clone.expect("it was made").ledger().rows;
    assert_eq!(
        rows.iter().filter_map(|row| Some(row.acknowledged?.0)).sum::<u64>(),
        files as u64 + 2,
        "{}",
        session.scenario().source
    );
    measured.bytes_current
}

/// Logs and remembered writes are full in both clusters. One plain map of the files would take over 40 bytes for each.
#[test]
#[ignore = "slow"]
fn a_clone_shares_the_files_that_it_does_not_change() {
    crate::parallel::for_each(PROTOCOLS, |protocol| {
        let [few, many] = [1_200, 3_200].map(|files| bytes_of_changed_clone(&cluster(protocol, files), files));
        assert!(many - few < 20 * 2_000, "{protocol}: {few} bytes with 1,200 files, {many} with 3,200");
    });
}

/// The allocations of a job, while its cluster still exists.
fn allocations(job: impl FnOnce(&mut Cluster) -> Result<(), Error>) -> AllocationInfo {
    let mut cluster = Cluster::new(3).expect("it is sound");
    allocation_counter::measure(|| job(&mut cluster).expect("nothing fails"))
}

/// Each file has a group of its own. Work on all groups for each write, or a saved world for each second, would show.
#[test]
fn ten_times_the_files_take_about_ten_times_the_memory() {
    let write_all =
        |files| allocations(|cluster| (0..files).try_for_each(|file| cluster.write(&format!("f{file}"), "x")));
    let [few, many] = [100, 1_000].map(write_all);
    assert!(many.bytes_max < 50_000_000, "{many:?}");
    assert!(many.count_total < 20 * few.count_total, "{few:?} for 100 files, {many:?} for 1,000");
}

/// Encoding the error's link would copy every command, and a view would assess every file.
#[test]
fn an_error_and_a_disk_fault_take_no_more_allocations_in_a_long_run() {
    let count_after = |files| {
        let mut cluster = Cluster::builder().adjustable(false).build().expect("the design is valid");
        (0..files).try_for_each(|file| cluster.write(&format!("f{file}"), "x")).expect("nothing fails");
        let measured = allocation_counter::measure(|| {
            cluster.read("none").expect_err("there is no such file");
            cluster.fill_disk("S2").expect("the server exists");
        });
        measured.count_total
    };
    let [short, long] = [3, 300].map(count_after);
    assert!(long < short + 50, "{short} allocations after 3 files, {long} after 300");
}

/// An instance remembers each call until its client gives up, and the saved worlds share these calls.
#[test]
fn ten_times_the_traffic_takes_about_ten_times_the_memory() {
    let serve = |calls_per_second| {
        allocations(|cluster| {
            cluster.add_service("web", &ServiceOptions::new().unlimited_capacity())?;
            cluster.set_traffic("web", calls_per_second)?;
            cluster.advance(Duration::from_secs(5))
        })
    };
    let [light, heavy] = [1_000, 10_000].map(serve);
    assert!(heavy.bytes_max < 15 * light.bytes_max, "{light:?} for 1,000 calls per second, {heavy:?} for 10,000");
}
