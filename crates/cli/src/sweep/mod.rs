//! `replicarium sweep`: one scenario under many seeds.

mod parallel;
mod summary;
mod totals;

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::Verdict;
use replicarium_report::{MetricsReport, OperationsReport, TimesReport};
use serde::{Deserialize, Serialize};

use self::summary::SweepReport;
use self::totals::{MEASURED, SeedReport, Totals};
use crate::advance::RunEnd;
use crate::host::Host;
use crate::input::{Input, Ran};
use crate::length::Length;
use crate::load::Choice;
use crate::part::{self, Job, Part, Shard};
use crate::run::RunReport;
use crate::{ExitStatus, value};

/// The name of this command in its parts.
pub const TASK: &str = "sweep";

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
    /// Run only the I-th of N shares of the seeds, counted from 1, and write a part for `replicarium merge` to
    /// standard output instead of a report.
    #[arg(long, value_name = "I/N")]
    shard: Option<Shard>,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
}

/// All that a report is made from, and the payload of a part. Parts store the fields by position.
#[derive(Serialize, Deserialize)]
struct SweepOutcome {
    scenario: String,
    title: String,
    /// The command that repeats a run, without `--seed`.
    repeat: String,
    /// In the whole sweep, not in one shard.
    seeds_asked: u64,
    /// A part has this among its job's options.
    #[serde(skip)]
    first_seed: u64,
    totals: Totals,
}

/// Runs a scenario under many seeds and reports how often it fails.
pub fn sweep(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let input = arguments.choice.load(host)?;
    host.watch_signals()?;
    let last_seed = arguments.first_seed.checked_add(arguments.seeds - 1);
    let last_seed = last_seed.context("the last seed would exceed the largest possible seed")?;
    let length = arguments.length.span(&input);
    if let Some(own) = input.link_seed() {
        let first = arguments.first_seed;
        host.note(&format!(
            "the sweep replays the link with seeds {first} to {last_seed} instead of its own seed, {own}"
        ));
    }
    input.note_late_commands(host, length);
    if arguments.shard.is_some() && arguments.json {
        host.note("--json doesn't change a part; give it to `replicarium merge`");
    }
    let share = arguments.shard.unwrap_or(Shard::WHOLE).share(arguments.seeds);
    let share_size = share.end - share.start;
    let threads = arguments.threads.map(u16::try_from).transpose()?;
    let run = |index: usize| one_run(host, &input, arguments.first_seed + share.start + index as u64, length);
    let totals = parallel::run(host, share_size.try_into()?, threads, run)?;

    let outcome = SweepOutcome {
        scenario: input.scenario.slug().to_owned(),
        title: input.scenario.title().to_owned(),
        repeat: arguments.choice.repeat(arguments.length),
        seeds_asked: arguments.seeds,
        first_seed: arguments.first_seed,
        totals,
    };
    match arguments.shard {
        None => report(host, &outcome, arguments.json),
        Some(shard) if outcome.totals.seeds < share_size => Ok(part::interrupted(host, shard)),
        Some(shard) => {
            let seeds = arguments.seeds;
            let first = arguments.first_seed;
            let until = length.as_micros();
            let options = format!("--seeds {seeds} --first-seed {first} --until {until}us");
            part::write(host, Job::new(TASK, &input, options)?, shard, &outcome)
        }
    }
}

/// Reports a sweep from all of its parts.
pub fn merge(host: &dyn Host, job: &Job, parts: &[Part], json: bool) -> Result<ExitStatus> {
    let (first, others) = parts.split_first().context("there are no parts")?;
    let mut outcome: SweepOutcome = first.payload()?;
    outcome.first_seed = job.number("--first-seed").context("the parts have no first seed; run all shards again")?;
    for part in others {
        outcome.totals = outcome.totals.merged(part.payload::<SweepOutcome>()?.totals);
    }
    let found = outcome.totals.seeds;
    let asked = outcome.seeds_asked;
    ensure!(found == asked, "the parts hold {found} seeds instead of {asked}; run all shards again with one program");
    report(host, &outcome, json)
}

fn report(host: &dyn Host, outcome: &SweepOutcome, json: bool) -> Result<ExitStatus> {
    let skipping = &outcome.totals.skipping_commands;
    if let Some(first) = skipping.first() {
        host.note(&format!(
            "some of the link's commands were skipped for {} of {} seeds; use `replicarium run` with --seed {first} to see an example",
            skipping.len(),
            outcome.totals.seeds
        ));
    }
    let report = SweepReport::new(outcome);
    if json {
        host.output().json(&report)?;
    } else {
        host.output().lines(&report.lines())?;
    }
    Ok(report.ending())
}

/// Runs one seed. Returns `None` if it is interrupted, since a partial run is not comparable.
fn one_run(host: &dyn Host, input: &Input, seed: u64, length: Span) -> Result<Option<SeedReport>> {
    let Ran { session, end, skipped } = input.run_quietly(host, seed, &[], length)?;
    let full = match end {
        RunEnd::Interrupted => return Ok(None),
        RunEnd::Full(full) => Some(full),
        RunEnd::Complete => None,
    };
    let report = RunReport::new(&session, length, end);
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
        failures: report.failures,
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
