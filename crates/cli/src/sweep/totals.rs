//! What a sweep keeps of its runs. Totals add up exactly and in any order, across threads and across shards.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_session::RunIsFull;
use serde::{Deserialize, Serialize};

/// The metrics whose range over all runs is reported.
pub const MEASURED: [&str; 7] = [
    "writes: availability, %",
    "writes: median latency, ms",
    "writes: 99 % latency, ms",
    "reads: availability, %",
    "reads: 99 % latency, ms",
    "longest failover, ms",
    "bytes sent",
];

/// The result of one seed.
pub struct SeedReport {
    pub seed: u64,
    /// The size limit that it reached before its end, if any.
    pub full: Option<RunIsFull>,
    pub events: usize,
    pub lost_files: usize,
    pub unavailable_files: usize,
    /// `yes`, `no` or `unknown`.
    pub linearizable: &'static str,
    /// Whether the scenario has chaos that generated no fault.
    pub drew_no_fault: bool,
    /// The value of each metric in [`MEASURED`], if the run has one.
    pub measured: [Option<f64>; MEASURED.len()],
    /// What failed, as sentences.
    pub failures: Vec<String>,
    /// Whether a command of the link could not be carried out.
    pub skips_commands: bool,
}

/// Seeds by their sentences, which many of them share.
pub type SeedsByReasons = BTreeMap<Vec<String>, BTreeSet<u64>>;

/// How many runs had each value, by the value's bits.
pub type Histogram = BTreeMap<u64, u64>;

/// The results of any number of seeds. Parts store the fields by position, so a change needs a new format version.
#[derive(Default, Serialize, Deserialize)]
pub struct Totals {
    pub seeds: u64,
    pub events: u64,
    pub without_faults: u64,
    pub skipping_commands: BTreeSet<u64>,
    pub failures: SeedsByReasons,
    pub full: SeedsByReasons,
    /// The runs that reached their end. The remaining fields cover only these.
    pub complete: u64,
    pub passed: u64,
    pub lost_acknowledged: u64,
    pub unavailable: u64,
    pub not_linearizable: BTreeSet<u64>,
    pub undecided: BTreeSet<u64>,
    pub measured: [Histogram; MEASURED.len()],
}

impl Totals {
    pub fn with_run(mut self, run: SeedReport) -> Self {
        self.seeds += 1;
        self.events += run.events as u64;
        self.without_faults += u64::from(run.drew_no_fault);
        self.skipping_commands.extend(run.skips_commands.then_some(run.seed));
        if let Some(full) = run.full {
            self.full.entry(vec![full.to_string()]).or_default().insert(run.seed);
        } else {
            self.complete += 1;
            self.passed += u64::from(run.failures.is_empty());
            self.lost_acknowledged += u64::from(run.lost_files > 0);
            self.unavailable += u64::from(run.unavailable_files > 0);
            self.not_linearizable.extend((run.linearizable == "no").then_some(run.seed));
            self.undecided.extend((run.linearizable == "unknown").then_some(run.seed));
            for (histogram, value) in self.measured.iter_mut().zip(run.measured) {
                if let Some(value) = value {
                    *histogram.entry(value.to_bits()).or_default() += 1;
                }
            }
        }
        if !run.failures.is_empty() {
            self.failures.entry(run.failures).or_default().insert(run.seed);
        }
        self
    }

    pub fn merged(mut self, other: Self) -> Self {
        self.seeds += other.seeds;
        self.events += other.events;
        self.without_faults += other.without_faults;
        self.skipping_commands.extend(other.skipping_commands);
        for (own, others) in [(&mut self.failures, other.failures), (&mut self.full, other.full)] {
            for (reasons, seeds) in others {
                own.entry(reasons).or_default().extend(seeds);
            }
        }
        self.complete += other.complete;
        self.passed += other.passed;
        self.lost_acknowledged += other.lost_acknowledged;
        self.unavailable += other.unavailable;
        self.not_linearizable.extend(other.not_linearizable);
        self.undecided.extend(other.undecided);
        for (own, others) in self.measured.iter_mut().zip(other.measured) {
            for (bits, runs) in others {
                *own.entry(bits).or_default() += runs;
            }
        }
        self
    }
}
