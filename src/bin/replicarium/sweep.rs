//! `replicarium sweep`: one scenario under many seeds.

mod summary;

use anyhow::{Context as _, Result};
use clap::Args;
use indicatif::ParallelProgressIterator as _;
use rayon::ThreadPoolBuilder;
use rayon::iter::{ParallelBridge as _, ParallelIterator as _};
use replicarium::check::Verdict;
use replicarium::report::{MetricsReport, OperationsReport, TimesReport};
use replicarium::sim::Span;

use self::summary::{MEASURED, SeedReport, SweepReport};
use crate::course::RunEnd;
use crate::input::{Input, Ran};
use crate::interruption::Interruption;
use crate::length::Length;
use crate::load::Choice;
use crate::output::{self, Target};
use crate::run::RunReport;
use crate::{ExitStatus, progress, value};

#[derive(Args)]
#[command(allow_negative_numbers = true)]
pub struct Arguments {
    #[command(flatten)]
    choice: Choice,
    /// The number of seeds to run, from 1 to 10000000.
    #[arg(long, value_name = "N", value_parser = value::whole::<1, 10_000_000>)]
    seeds: u64,
    /// The first seed. The sweep counts up from it.
    #[arg(long, value_name = "S", value_parser = value::seed, default_value_t = 1)]
    first_seed: u64,
    /// The number of threads. Defaults to one per processor.
    #[arg(long, value_name = "T", value_parser = value::whole::<1, 1_024>)]
    threads: Option<u64>,
    #[command(flatten)]
    length: Length,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
}

/// Runs a scenario under many seeds and reports how often it fails.
pub fn sweep(arguments: &Arguments) -> Result<ExitStatus> {
    let target = Target::Output;
    let input = arguments.choice.load()?;
    let last_seed = arguments.first_seed.checked_add(arguments.seeds - 1);
    let last_seed = last_seed.context("the last seed would exceed the largest possible seed")?;
    let length = arguments.length.of(&input);
    if let Some(own) = input.link_seed() {
        let first = arguments.first_seed;
        output::note(&format!(
            "the sweep replays the link with seeds {first} to {last_seed} instead of its own seed, {own}"
        ));
    }
    input.note_late_commands(length);
    let threads = usize::try_from(arguments.threads.unwrap_or(0))?;
    let pool = ThreadPoolBuilder::new().num_threads(threads).build().context("the threads can't be started")?;
    let interruption = Interruption::watch()?;
    let bar = progress::bar(arguments.seeds, "seeds");
    // Seeds are handed out one by one, so an interrupted sweep has run nearly all of the first seeds. No seed starts
    // after the interruption.
    let seeds = (arguments.first_seed..=last_seed).take_while(|_| !interruption.is_requested()).par_bridge();
    let run = |seed| one_run(&input, seed, length, interruption).transpose();
    let runs: Result<Vec<SeedReport>> = pool.install(|| seeds.progress_with(bar.clone()).filter_map(run).collect());
    let mut runs = runs?;
    runs.sort_unstable_by_key(|run| run.seed);
    bar.finish_and_clear();
    let mut skipping = runs.iter().filter(|run| run.skips_commands).map(|run| run.seed);
    if let Some(first) = skipping.next() {
        output::note(&format!(
            "some of the link's commands were skipped for {} of {} seeds; use `replicarium run` with --seed {first} to see an example",
            1 + skipping.count(),
            runs.len()
        ));
    }

    let report = SweepReport::new(&arguments.choice.repeat(arguments.length), &input.scenario, arguments.seeds, &runs);
    if arguments.json {
        target.json(&report)?;
    } else {
        target.lines(&report.lines())?;
    }
    Ok(report.ending())
}

/// Runs one seed. Returns `None` if it is interrupted, since a partial run is not comparable.
fn one_run(input: &Input, seed: u64, length: Span, interruption: Interruption) -> Result<Option<SeedReport>> {
    let Ran { session, course, skipped } = input.run_quietly(seed, &[], length, interruption)?;
    let full = match course {
        RunEnd::Interrupted => return Ok(None),
        RunEnd::Full(full) => Some(full),
        RunEnd::Complete => None,
    };
    let report = RunReport::new(&session, length, course);
    let lost = report.ledger.count(Verdict::LostAcknowledged);
    let unavailable = report.ledger.count(Verdict::Unavailable);
    Ok(Some(SeedReport {
        seed,
        full,
        events: report.events,
        lost_files: lost,
        unavailable_files: unavailable,
        linearizable: report.consistency.linearizable,
        drew_no_fault: report.chaos_notice.is_some(),
        measured: measured(&report.metrics),
        failures: report.failures(),
        skips_commands: !skipped.is_empty(),
    }))
}

/// The metrics of a run that a sweep summarizes, in the order of [`MEASURED`].
#[expect(clippy::cast_precision_loss, reason = "no run sends as many bytes as a float has whole numbers")]
fn measured(metrics: &MetricsReport) -> [Option<f64>; MEASURED.len()] {
    let latency = |operations: &OperationsReport, which: fn(&TimesReport) -> f64| {
        (operations.latency.count > 0).then(|| which(&operations.latency))
    };
    let failovers = metrics.failovers.iter().map(|failover| failover.until_primary_ms);
    [
        metrics.writes.availability_percent,
        latency(&metrics.writes, |times| times.median_ms),
        latency(&metrics.writes, |times| times.p99_ms),
        metrics.reads.availability_percent,
        latency(&metrics.reads, |times| times.p99_ms),
        failovers.max_by(f64::total_cmp),
        Some(metrics.sent_bytes as f64),
    ]
}
