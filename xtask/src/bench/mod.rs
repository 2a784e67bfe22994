//! The benchmarks: native and Node rates side by side, and instruction counts, which are repeatable.

pub mod against;
pub mod bench_page;
mod export;
mod rates;

use anyhow::{Context as _, Result};

use crate::bench::rates::Rate;
use crate::project::Project;
use crate::setup::{self, Need};
use crate::system::headings::under;
use crate::system::process::{command, find, tee};
use crate::test::native;
use crate::test::wasm_tests::wasm;

/// The event counts of two callgrind runs. Their difference excludes the startup cost.
const COUNTED_EVENTS: [u64; 2] = [50_000, 150_000];

/// The ring sizes and the event count for callgrind. Startup is included, since creating the groups is part of the
/// load.
const COUNTED_RINGS: ([u16; 2], u64) = ([5, 1_000], 400_000);

/// Measures natively and in Node, and prints both with their ratio.
pub fn bench(project: &Project) -> Result<bool> {
    let ready = setup::setup(project, &[Need::TestRunner])?;
    let (natively, _) = under("natively", || rates::measure(&mut native::cargo_test(project)));
    let (in_node, _) = under("Wasm in Node", || rates::measure(&mut wasm(project, &ready)));
    let natively = natively?;
    let in_node = in_node?;
    println!();
    for rate in &natively {
        let other = in_node.iter().find(|other| other.name == rate.name).context("Node measured something else")?;
        let share = 100.0 * other.per_second / rate.per_second;
        let Rate { name, per_second, unit } = rate;
        println!("{name:<44} {per_second:>12.1} natively {:>12.1} in Node {share:>5.0} % {unit}", other.per_second);
    }
    println!("the machine is shared: compare the two of one run, or use --against to compare two commits");
    if find("valgrind").is_some() {
        let (counted, _) = under("instructions", || instructions_per_event(project));
        println!("{:.0} instructions per event (callgrind, native, steady load)", counted?);
        let (rings, events) = COUNTED_RINGS;
        for servers in rings {
            let (counted, _) = under("instructions", || instructions(project, events, Some(servers)));
            let per_event = counted? / events;
            println!("{per_event} instructions per event (callgrind, native, ring of {servers} servers)");
        }
    } else {
        println!("instructions are not counted: valgrind is not installed");
    }
    Ok(true)
}

/// Prints the search's times and events, and the events that random chaos needs.
pub fn search(project: &Project) -> Result<bool> {
    let ready = setup::setup(project, &[Need::TestRunner])?;
    let mut cargo = wasm(project, &ready);
    cargo.args([
        "--profile",
        "release-fast",
        "--package",
        "replicarium",
        "--no-default-features",
        "--bench",
        "search",
        "--",
        "--nocapture",
    ]);
    Ok(tee(&mut cargo, |_| {})?.success())
}

/// Prints the time that guided and plain sampling need for the same precision.
pub fn durability(project: &Project) -> Result<bool> {
    run_natively_and_in_node(project, &["--package", "replicarium-durability", "--bench", "sampler"])
}

/// Prints how much longer each job takes at ten times its usual size.
pub fn growth(project: &Project) -> Result<bool> {
    run_natively_and_in_node(project, &["--package", "replicarium", "--no-default-features", "--bench", "growth"])
}

/// Prints the times of one headless test with `Cluster` and in turmoil.
pub fn turmoil(project: &Project) -> Result<bool> {
    let mut cargo = command("cargo");
    cargo.current_dir(project.root()).args(["run", "--profile", "release-fast", "--package", "turmoil-bench"]);
    Ok(tee(&mut cargo, |_| {})?.success())
}

/// `program` has the arguments of `cargo test` that choose a benchmark.
fn run_natively_and_in_node(project: &Project, program: &[&str]) -> Result<bool> {
    let ready = setup::setup(project, &[Need::TestRunner])?;
    for mut cargo in [native::cargo_test(project), wasm(project, &ready)] {
        cargo.args(["--profile", "release-fast"]).args(program);
        if !tee(cargo.args(["--", "--nocapture"]), |_| {})?.success() {
            return Ok(false);
        }
    }
    Ok(true)
}

fn instructions_per_event(project: &Project) -> Result<f64> {
    let counts = COUNTED_EVENTS.map(|events| instructions(project, events, None));
    let [fewer, more] = counts;
    #[allow(clippy::cast_precision_loss, reason = "far below 2^52")]
    let per_event = (more? - fewer?) as f64 / (COUNTED_EVENTS[1] - COUNTED_EVENTS[0]) as f64;
    Ok(per_event)
}

/// The instruction count for running `events` events of the steady load, or of a ring.
fn instructions(project: &Project, events: u64, ring_servers: Option<u16>) -> Result<u64> {
    let host = host_triple().context("rustc does not tell its host")?;
    let runner = format!("CARGO_TARGET_{}_RUNNER", host.to_uppercase().replace('-', "_"));
    let mut cargo = native::cargo_test(project);
    cargo
        .args(rates::PROGRAM)
        .args(["--", "--nocapture", "--test-threads=1"])
        .env(runner, "valgrind --tool=callgrind --callgrind-out-file=/dev/null")
        .env("REPLICARIUM_EVENTS", events.to_string());
    if let Some(servers) = ring_servers {
        cargo.env("REPLICARIUM_RING_SERVERS", servers.to_string());
    }
    let output = cargo.output().context("valgrind can't be started")?;
    let text = String::from_utf8_lossy(&output.stderr);
    let collected = text.lines().find_map(|line| line.split_once("Collected :")?.1.trim().parse().ok());
    collected.with_context(|| format!("callgrind did not tell its count ({})", output.status))
}

pub fn host_triple() -> Option<String> {
    let text = crate::system::process::output(command("rustc").arg("-vV"))?;
    text.lines().find_map(|line| line.strip_prefix("host: ")).map(str::to_owned)
}
