//! Times one test with `Cluster` and in turmoil: three servers take some writes, the primary is killed, and the last
//! value is read back. `cargo xtask bench --turmoil` runs this.

mod peer;

use std::time::{Duration, Instant};

use replicarium::Cluster;

const WRITES: [u32; 3] = [1, 100, 1_000];
/// The two take turns for this long, and the fastest turn of each counts.
const TURNS: Duration = Duration::from_secs(2);

fn main() -> turmoil::Result {
    println!("| writes | `Cluster` | turmoil | ratio |\n|---|---|---|---|");
    for writes in WRITES {
        let begun = Instant::now();
        let mut ours = Duration::MAX;
        let mut theirs = Duration::MAX;
        while begun.elapsed() < TURNS {
            ours = ours.min(time(|| failover(writes))?);
            theirs = theirs.min(time(|| peer::failover(writes))?);
        }
        println!("| {writes} | {ours:.2?} | {theirs:.2?} | {:.1} |", theirs.div_duration_f64(ours));
    }
    Ok(())
}

fn time(test: impl FnOnce() -> turmoil::Result) -> turmoil::Result<Duration> {
    let begun = Instant::now();
    test()?;
    Ok(begun.elapsed())
}

fn failover(writes: u32) -> turmoil::Result {
    let mut cluster = Cluster::new(3)?;
    for value in 1..=writes {
        cluster.write("notes.txt", value.to_string())?;
    }
    cluster.kill("S1")?;
    Ok(cluster.expect_read("notes.txt", writes.to_string())?)
}
