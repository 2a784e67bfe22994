//! The result of a sweep.

use replicarium::session::{RunIsFull, Scenario};
use serde::Serialize;

use crate::interval::Share;
use crate::lines::Lines;
use crate::{ExitStatus, table};

/// How many seeds of each kind the text lists. The JSON has them all.
const SEEDS_SHOWN: usize = 20;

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

/// The result of all seeds.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SweepReport {
    scenario: String,
    title: String,
    /// How many seeds were run.
    seeds: usize,
    /// How many seeds were requested.
    seeds_asked: u64,
    /// Whether the sweep was interrupted before all of them were run.
    interrupted: bool,
    events: usize,
    /// The share of complete runs with no failed expectation and no violated invariant.
    passed: Share,
    /// The share of complete runs that ended with a lost acknowledged write.
    lost_acknowledged: Share,
    /// The share of complete runs that ended with an unavailable file.
    unavailable: Share,
    /// The share of complete runs whose history is not linearizable.
    not_linearizable: Share,
    /// The seeds of those runs, and of the runs that the judge could not decide.
    not_linearizable_seeds: Vec<u64>,
    undecided_seeds: Vec<u64>,
    /// In how many runs the scenario's chaos drew no fault.
    runs_without_faults: usize,
    /// The range of each metric over the complete runs.
    metrics: Vec<Spread>,
    /// The seeds with a failure, including those of incomplete runs.
    failures: Vec<Notable>,
    /// The seeds whose runs reached a size limit before their end.
    full: Vec<Notable>,
}

/// The range of one metric over the runs that have a value for it.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Spread {
    measure: &'static str,
    /// How many runs have a value.
    runs: usize,
    least: f64,
    /// The lower median.
    median: f64,
    most: f64,
}

/// A seed that failed or reached a limit.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Notable {
    seed: u64,
    /// The reasons, as sentences.
    reasons: Vec<String>,
    /// The command that repeats the run.
    repeat: String,
}

impl SweepReport {
    /// `repeat` is the command that repeats a run, without `--seed`.
    pub fn new(repeat: &str, scenario: &Scenario, seeds_asked: u64, runs: &[SeedReport]) -> Self {
        let whole: Vec<&SeedReport> = runs.iter().filter(|run| run.full.is_none()).collect();
        let share = |is_so: &dyn Fn(&SeedReport) -> bool| {
            Share::new(whole.iter().filter(|run| is_so(run)).count() as u64, whole.len() as u64)
        };
        let notable = |run: &SeedReport, reasons: Vec<String>| Notable {
            seed: run.seed,
            reasons,
            repeat: format!("{repeat} --seed {}", run.seed),
        };
        let seeds_with = |answer| whole.iter().filter(|run| run.linearizable == answer).map(|run| run.seed).collect();
        let failed = runs.iter().filter(|run| !run.failures.is_empty());
        Self {
            scenario: scenario.slug().to_owned(),
            title: scenario.title().to_owned(),
            seeds: runs.len(),
            seeds_asked,
            interrupted: (runs.len() as u64) < seeds_asked,
            events: runs.iter().map(|run| run.events).sum(),
            passed: share(&|run| run.failures.is_empty()),
            lost_acknowledged: share(&|run| run.lost_files > 0),
            unavailable: share(&|run| run.unavailable_files > 0),
            not_linearizable: share(&|run| run.linearizable == "no"),
            not_linearizable_seeds: seeds_with("no"),
            undecided_seeds: seeds_with("unknown"),
            runs_without_faults: runs.iter().filter(|run| run.drew_no_fault).count(),
            metrics: (0..MEASURED.len()).filter_map(|measure| Spread::new(measure, &whole)).collect(),
            failures: failed.map(|run| notable(run, run.failures.clone())).collect(),
            full: runs.iter().filter_map(|run| Some(notable(run, vec![run.full?.to_string()]))).collect(),
        }
    }

    pub fn ending(&self) -> ExitStatus {
        if self.interrupted {
            ExitStatus::Interrupted
        } else if !self.failures.is_empty() {
            ExitStatus::Failure
        } else if !self.full.is_empty() {
            ExitStatus::Full
        } else {
            ExitStatus::Success
        }
    }

    pub fn lines(&self) -> Lines {
        let mut lines = Lines::default();
        lines.add(format_args!("{} ({}), {} seeds, {} events", self.title, self.scenario, self.seeds, self.events));
        if self.interrupted {
            lines.add(format_args!("Interrupted after {} of {} seeds.", self.seeds, self.seeds_asked));
        }
        lines.blank();
        let mut rows = vec![
            ("Passed".to_owned(), self.passed.sentence()),
            ("Lost an acknowledged write".to_owned(), self.lost_acknowledged.sentence()),
            ("Ended with an unavailable file".to_owned(), self.unavailable.sentence()),
            ("Not linearizable".to_owned(), self.not_linearizable.sentence()),
        ];
        for (label, seeds) in [
            ("First seeds not linearizable", &self.not_linearizable_seeds),
            ("Consistency undecided", &self.undecided_seeds),
        ] {
            if !seeds.is_empty() {
                rows.push((label.to_owned(), seeds.iter().take(5).map(u64::to_string).collect::<Vec<_>>().join(", ")));
            }
        }
        if !self.full.is_empty() {
            let count = format!("{} of {} (excluded from the percentages)", self.full.len(), self.seeds);
            rows.push(("Reached a run limit".to_owned(), count));
        }
        if self.runs_without_faults > 0 {
            let count = format!("{} of {} (these runs tested nothing)", self.runs_without_faults, self.seeds);
            rows.push(("Chaos generated no faults".to_owned(), count));
        }
        lines.append(&table::pairs(rows));
        if !self.metrics.is_empty() {
            let rows = self.metrics.iter().map(|spread| {
                let number = |value: f64| format!("{value:.2}");
                let (least, median, most) = (number(spread.least), number(spread.median), number(spread.most));
                vec![spread.measure.to_owned(), spread.runs.to_string(), least, median, most]
            });
            lines.blank();
            lines.append(&table::table(&["metric", "runs", "min", "median", "max"], rows));
        }
        for (what, seeds) in [("failed", &self.failures), ("reached a run limit", &self.full)] {
            for one in seeds.iter().take(SEEDS_SHOWN) {
                lines.blank();
                lines.add(format_args!("Seed {} {what}. Reproduce it with:", one.seed));
                lines.add(format_args!("    {}", one.repeat));
                for reason in &one.reasons {
                    lines.add(format_args!("  {reason}"));
                }
            }
            let more = seeds.len().saturating_sub(SEEDS_SHOWN);
            if more > 0 {
                lines.blank();
                lines.add(format_args!("{more} more {what}. Use --json to list them all."));
            }
        }
        lines
    }
}

impl Spread {
    /// `None` if no run has a value.
    fn new(measure: usize, runs: &[&SeedReport]) -> Option<Self> {
        let mut values: Vec<f64> = runs.iter().filter_map(|run| run.measured[measure]).collect();
        values.sort_by(f64::total_cmp);
        let middle = values.len().saturating_sub(1) / 2;
        Some(Self {
            measure: MEASURED[measure],
            runs: values.len(),
            least: *values.first()?,
            median: *values.get(middle)?,
            most: *values.last()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_spread_covers_only_the_runs_with_a_value() {
        let run = |value| SeedReport {
            skips_commands: false,
            seed: 1,
            full: None,
            events: 1,
            lost_files: 0,
            unavailable_files: 0,
            linearizable: "yes",
            drew_no_fault: false,
            measured: [value, None, None, None, None, None, None],
            failures: Vec::new(),
        };
        let runs = [run(Some(9.0)), run(None), run(Some(1.0)), run(Some(4.0)), run(Some(5.0))];
        let runs: Vec<&SeedReport> = runs.iter().collect();
        let spread = Spread::new(0, &runs).unwrap();
        let told = [spread.least, spread.median, spread.most];
        assert_eq!((spread.runs, told.map(|value| value.to_string())), (4, ["1", "4", "9"].map(str::to_owned)));
        assert!(Spread::new(1, &runs).is_none());
    }
}
