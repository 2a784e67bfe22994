//! `replicarium run`: one run with a full report.

mod files;
mod requests;
mod text;
mod warnings;

use std::path::PathBuf;

use anyhow::Result;
use clap::Args;
use replicarium_consistency::formats::write_json_lines;
use replicarium_engine::sim::{Span, Time};
use replicarium_report::{
    BackupReport, ConsistencySummary, EventReport, ExpectationReport, LedgerReport, MetricsReport, NameReport,
    RecoveryReport, ServiceMetricsReport, ServiceReport, StoryStepReport, TryReport, ViolationReport, figures_csv,
    milliseconds, span_milliseconds,
};
use replicarium_session::Session;
use serde::Serialize;

use self::files::Trace;
use crate::advance::RunEnd;
use crate::host::Host;
use crate::input::Ran;
use crate::length::Length;
use crate::load::Choice;
use crate::orders::{self, Order};
use crate::{ExitStatus, value};

#[derive(Args)]
#[command(allow_negative_numbers = true)]
pub struct Arguments {
    #[command(flatten)]
    choice: Choice,
    /// The random seed. Defaults to the seed of the link or scenario.
    #[arg(long, value_name = "S", value_parser = value::seed)]
    seed: Option<u64>,
    #[command(flatten)]
    length: Length,
    /// Schedule a command, such as "0.5 s: kill S1". Accepts the same commands as the page. Can be repeated.
    #[arg(long = "do", value_name = "TIME: COMMAND", value_parser = orders::order)]
    orders: Vec<Order>,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
    /// Write every event to this file, one JSON object per line. With `-`, events go to standard output and the
    /// report goes to standard error.
    #[arg(long, value_name = "FILE")]
    trace: Option<PathBuf>,
    /// Write the metrics to this file as CSV, with a name, value and unit in each row.
    #[arg(long, value_name = "FILE")]
    csv: Option<PathBuf>,
    /// Write the clients' operations to this file as JSON lines, which `replicarium check` reads.
    #[arg(long, value_name = "FILE")]
    history: Option<PathBuf>,
}

/// The result of a run.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub struct RunReport {
    scenario: String,
    title: String,
    /// The active variation.
    variation: Option<TryReport>,
    seed: u64,
    /// When the initial files were written. Times in the text are measured from here.
    #[serde(skip)]
    start: Time,
    /// When the run ended, in milliseconds since the world began.
    now_ms: f64,
    /// Its length, measured from when the initial files were written.
    ran_ms: f64,
    /// The requested length, measured in the same way.
    asked_ms: f64,
    /// Whether it was interrupted before its end.
    interrupted: bool,
    /// The message about the size limit, if the run reached one before its end.
    full: Option<String>,
    /// How many events there were.
    pub events: usize,
    /// How many of the scenario's planned commands could not be carried out.
    refused_commands: usize,
    /// For each command of a link that could not be carried out, a sentence that says why.
    skipped_commands: Vec<String>,
    /// The warning that another engine recorded the link, or that the scenario was written for an earlier one.
    engine_notice: Option<String>,
    /// The scenario's refused commands, each with its reason.
    refusals: Vec<EventReport>,
    /// Set if the scenario has chaos that generated no fault in this run.
    pub chaos_notice: Option<String>,
    /// Set if an initial file was not acknowledged before the run began.
    opening_notice: Option<String>,
    trace_hash: String,
    /// The names that the sentences use in place of IDs.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    names: Vec<NameReport>,
    pub ledger: LedgerReport,
    services: Vec<ServiceReport>,
    backups: Vec<BackupReport>,
    recoveries: Vec<RecoveryReport>,
    /// Why every invariant can hold although acknowledged data was lost.
    #[serde(skip)]
    unpromised_loss: Option<String>,
    /// The removals that wait, which no ledger shows.
    #[serde(skip)]
    warnings: Vec<String>,
    pub metrics: MetricsReport,
    service_metrics: Vec<ServiceMetricsReport>,
    pub consistency: ConsistencySummary,
    expectations: Vec<ExpectationReport>,
    /// The steps of the scenario's story, if this is the run that they describe.
    steps: Vec<StoryStepReport>,
    /// Whether the scenario has steps that describe another run.
    #[serde(skip)]
    has_other_steps: bool,
    /// The invariants that did not hold.
    violations: Vec<ViolationReport>,
    /// What failed, as sentences.
    pub failures: Vec<String>,
    /// Whether it reached its end with no failed expectation or step, and no violated invariant. If the scenario has
    /// chaos, that must have generated a fault by the scenario's end.
    passed: bool,
}

impl RunReport {
    /// The report of a session's current state. `asked` is the requested length.
    pub fn new(session: &Session, asked: Span, end: RunEnd) -> Self {
        let scenario = session.scenario();
        let expectations = ExpectationReport::all(session);
        let violations = ViolationReport::all(session);
        let ledger = session.ledger();
        let failed = expectations.iter().filter(|expectation| expectation.has_failed());
        let violated = violations.iter().map(|violation| format!("{}: {}", violation.invariant, violation.sentence));
        let failures: Vec<String> = failed.map(|expectation| expectation.sentence.clone()).chain(violated).collect();
        let ran = session.now().since(session.start());
        let chaos_notice = session.chaos_notice(ran);
        let has_tested_nothing = chaos_notice.is_some() && ran >= scenario.until;
        Self {
            scenario: scenario.slug().to_owned(),
            title: scenario.title().to_owned(),
            variation: scenario.tried().map(TryReport::from),
            seed: session.seed(),
            start: session.start(),
            now_ms: milliseconds(session.now()),
            ran_ms: span_milliseconds(ran),
            asked_ms: span_milliseconds(asked),
            interrupted: end == RunEnd::Interrupted,
            full: if let RunEnd::Full(full) = end { Some(full.to_string()) } else { None },
            events: session.events().len(),
            refused_commands: session.refused(),
            skipped_commands: Vec::new(),
            engine_notice: None,
            refusals: session.refusals().iter().map(|event| EventReport::new(session, event)).collect(),
            chaos_notice,
            opening_notice: session.opening_notice(),
            trace_hash: session.trace_hash(),
            names: NameReport::all(&session.names()),
            ledger: LedgerReport::from(&ledger),
            services: ServiceReport::all(session),
            backups: BackupReport::all(session),
            recoveries: RecoveryReport::all(session),
            unpromised_loss: session.invariants_caveat(),
            warnings: warnings::all(session),
            metrics: MetricsReport::new(session),
            service_metrics: ServiceMetricsReport::all(session),
            consistency: ConsistencySummary::new(session),
            passed: end == RunEnd::Complete && failures.is_empty() && !has_tested_nothing,
            failures,
            expectations,
            steps: Vec::new(),
            has_other_steps: false,
            violations,
        }
    }

    /// Adds the results of the story's steps.
    fn with_steps(mut self, session: &Session) -> Self {
        let steps = if self.interrupted { Vec::new() } else { StoryStepReport::all(session) };
        let has_steps = || session.scenario().as_written().is_ok_and(|own| !own.presentation.steps.is_empty());
        for (number, step) in (1..).zip(&steps).filter(|(_, step)| step.has_failed()) {
            self.failures.push(format!("Step {number}: {}", step.problems.join(" ")));
        }
        Self {
            passed: self.passed && self.failures.is_empty(),
            has_other_steps: session.steps().is_empty() && has_steps(),
            steps,
            ..self
        }
    }

    fn ending(&self) -> ExitStatus {
        if self.interrupted {
            ExitStatus::Interrupted
        } else if self.passed {
            ExitStatus::Success
        } else if !self.failures.is_empty() {
            ExitStatus::Failure
        } else if self.full.is_some() {
            ExitStatus::Full
        } else {
            ExitStatus::Undecided
        }
    }
}

/// Runs a scenario and prints its report.
pub fn run(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let takes_output = arguments.trace.as_deref().is_some_and(files::is_standard_output);
    let target = if takes_output { host.error_output() } else { host.output() };
    let input = arguments.choice.load(host)?;
    let trace = arguments.trace.as_deref().map(|path| Trace::reserve(host, path)).transpose()?;
    let figures = files::reserve(host, arguments.csv.as_deref(), "--csv", "the CSV file")?;
    let history = files::reserve(host, arguments.history.as_deref(), "--history", "the history")?;
    host.watch_signals()?;
    let length = arguments.length.span(&input);
    let seed = arguments.seed.unwrap_or(input.seed());
    let Ran { session, end, skipped } = input.run(host, seed, &arguments.orders, length)?;
    // Print the report even if an output file can't be written.
    let traced = trace.map_or(Ok(()), |trace| trace.write(&session));
    let traced = traced.and(figures.map_or(Ok(()), |file| file.write(&figures_csv(&session))));
    let traced = traced.and(history.map_or(Ok(()), |file| file.write(&write_json_lines(&session.history()))));
    let report = RunReport {
        engine_notice: input.engine_notice,
        skipped_commands: skipped,
        ..RunReport::new(&session, length, end)
    }
    .with_steps(&session);
    if arguments.json {
        target.json(&report)?;
    } else {
        target.lines(&report.lines(&session))?;
    }
    traced.map(|()| report.ending())
}
