//! The result of a sweep.

use std::collections::BTreeSet;

use serde::{Serialize, Serializer};
use serde_json::json;

use super::SweepOutcome;
use super::totals::{Histogram, MEASURED, SeedsByReasons};
use crate::interval::Share;
use crate::lines::Lines;
use crate::{ExitStatus, table};

/// How many seeds of each kind the text lists. The JSON has them all.
const SEEDS_SHOWN: usize = 20;

/// The result of all seeds.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SweepReport<'a> {
    scenario: &'a str,
    title: &'a str,
    /// How many seeds were run.
    seeds: u64,
    /// How many seeds were requested.
    seeds_asked: u64,
    /// Whether the sweep was interrupted before all of them were run.
    interrupted: bool,
    events: u64,
    /// The share of complete runs with no failed expectation and no violated invariant.
    passed: Share,
    /// The share of complete runs that ended with a lost acknowledged write.
    lost_acknowledged: Share,
    /// The share of complete runs that ended with an unavailable file.
    unavailable: Share,
    /// The share of complete runs whose history is not linearizable.
    not_linearizable: Share,
    /// The seeds of those runs, and of the runs that the judge could not decide.
    not_linearizable_seeds: &'a BTreeSet<u64>,
    undecided_seeds: &'a BTreeSet<u64>,
    /// In how many runs the scenario's chaos drew no fault.
    runs_without_faults: u64,
    /// The range of each metric over the complete runs.
    metrics: Vec<Spread>,
    /// The seeds with a failure, including those of incomplete runs.
    failures: NotableSeeds<'a>,
    /// The seeds whose runs reached a size limit before their end.
    full: NotableSeeds<'a>,
    first_seed: u64,
    /// The seeds of `failures`, each with only its first reason.
    #[serde(serialize_with = "first_reasons")]
    failed: NotableSeeds<'a>,
    linearizable: AnswerCounts,
}

/// How many complete runs got each answer.
#[derive(Serialize)]
struct AnswerCounts {
    yes: u64,
    no: u64,
    unknown: u64,
}

fn first_reasons<S: Serializer>(failed: &NotableSeeds<'_>, serializer: S) -> Result<S::Ok, S::Error> {
    let entries = failed.seeds.iter().map(|(seed, reasons)| json!({ "seed": seed, "sentence": reasons.first() }));
    serializer.collect_seq(entries)
}

/// The range of one metric over the runs that have a value for it.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Spread {
    measure: &'static str,
    /// How many runs have a value.
    runs: u64,
    least: f64,
    /// The lower median.
    median: f64,
    most: f64,
}

/// A seed that failed or reached a limit.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Notable<'a> {
    seed: u64,
    /// The reasons, as sentences.
    reasons: &'a [String],
    /// The command that repeats the run.
    repeat: String,
}

/// Seeds in ascending order. There may be millions, so each [`Notable`] is made only when it is written.
struct NotableSeeds<'a> {
    repeat: &'a str,
    seeds: Vec<(u64, &'a [String])>,
}

impl<'a> NotableSeeds<'a> {
    fn new(repeat: &'a str, by_reasons: &'a SeedsByReasons) -> Self {
        let seeds = by_reasons.iter().flat_map(|(reasons, seeds)| seeds.iter().map(|seed| (*seed, reasons.as_slice())));
        let mut seeds: Vec<_> = seeds.collect();
        seeds.sort_unstable_by_key(|(seed, _)| *seed);
        Self { repeat, seeds }
    }

    fn iter(&self) -> impl Iterator<Item = Notable<'a>> {
        let repeat = self.repeat;
        self.seeds.iter().map(move |&(seed, reasons)| Notable {
            seed,
            reasons,
            repeat: format!("{repeat} --seed {seed}"),
        })
    }

    fn len(&self) -> usize {
        self.seeds.len()
    }

    fn is_empty(&self) -> bool {
        self.seeds.is_empty()
    }
}

impl Serialize for NotableSeeds<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

impl<'a> SweepReport<'a> {
    pub(super) fn new(outcome: &'a SweepOutcome) -> Self {
        let totals = &outcome.totals;
        let share = |count| Share::new(count, totals.complete);
        let no = totals.not_linearizable.len() as u64;
        let unknown = totals.undecided.len() as u64;
        let metrics = MEASURED.into_iter().zip(&totals.measured);
        Self {
            scenario: &outcome.scenario,
            title: &outcome.title,
            seeds: totals.seeds,
            seeds_asked: outcome.seeds_asked,
            interrupted: totals.seeds < outcome.seeds_asked,
            events: totals.events,
            passed: share(totals.passed),
            lost_acknowledged: share(totals.lost_acknowledged),
            unavailable: share(totals.unavailable),
            not_linearizable: share(no),
            not_linearizable_seeds: &totals.not_linearizable,
            undecided_seeds: &totals.undecided,
            runs_without_faults: totals.without_faults,
            metrics: metrics.filter_map(|(measure, histogram)| Spread::new(measure, histogram)).collect(),
            failures: NotableSeeds::new(&outcome.repeat, &totals.failures),
            full: NotableSeeds::new(&outcome.repeat, &totals.full),
            first_seed: outcome.first_seed,
            failed: NotableSeeds::new(&outcome.repeat, &totals.failures),
            linearizable: AnswerCounts { yes: totals.complete.saturating_sub(no + unknown), no, unknown },
        }
    }

    pub fn ending(&self) -> ExitStatus {
        if self.interrupted {
            ExitStatus::Interrupted
        } else if !self.failures.is_empty() {
            ExitStatus::Failure
        } else if !self.full.is_empty() {
            ExitStatus::Full
        } else if self.runs_without_faults == self.seeds {
            ExitStatus::Undecided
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
            ("Passed the scenario's checks".to_owned(), self.passed.sentence()),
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
                let least = number(spread.least);
                let median = number(spread.median);
                let most = number(spread.most);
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
                for reason in one.reasons {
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
    fn new(measure: &'static str, histogram: &Histogram) -> Option<Self> {
        let mut values: Vec<(f64, u64)> = histogram.iter().map(|(bits, runs)| (f64::from_bits(*bits), *runs)).collect();
        values.sort_by(|one, other| one.0.total_cmp(&other.0));
        let runs: u64 = histogram.values().sum();
        let mut seen = 0;
        let (median, _) = *values.iter().find(|(_, count)| {
            seen += count;
            seen >= runs.div_ceil(2)
        })?;
        Some(Self { measure, runs, least: values.first()?.0, median, most: values.last()?.0 })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sweep::totals::{SeedReport, Totals};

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
        let totals = runs.into_iter().fold(Totals::default(), Totals::with_run);
        let spread = Spread::new(MEASURED[0], &totals.measured[0]).unwrap();
        let range = [spread.least, spread.median, spread.most];
        assert_eq!((spread.runs, range.map(|value| value.to_string())), (4, ["1", "4", "9"].map(str::to_owned)));
        assert!(Spread::new(MEASURED[1], &totals.measured[1]).is_none());
    }
}
