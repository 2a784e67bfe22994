//! `replicarium why`: what is wrong with a file, which faults caused it, and what would have saved it.

use std::collections::BTreeSet;

use anyhow::{Result, bail};
use clap::Args;
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text;
use replicarium_report::{RemedyReport, StepReport, TroubleLabel, WhyReport};
use replicarium_session::analysis::{CauseSearch, Remedies, Trouble, WhyError};
use replicarium_session::{HEADLESS_TITLE, Session};
use serde::Serialize;

use crate::advance::RunEnd;
use crate::host::Host;
use crate::input::Ran;
use crate::lines::Lines;
use crate::load::{Choice, quoted};
use crate::output::Output;
use crate::{ExitStatus, suggest, table, value};

/// The maximum number of files that an error suggests.
const SUGGESTED_FILES_LIMIT: usize = 5;

#[derive(Args)]
#[command(allow_negative_numbers = true)]
pub struct Arguments {
    #[command(flatten)]
    choice: Choice,
    /// The file or the service to explain. Defaults to the one with the worst problem, which is lost data if there is
    /// any.
    file: Option<String>,
    /// The random seed. Defaults to the seed of the link or scenario.
    #[arg(long, value_name = "S", value_parser = value::seed)]
    seed: Option<u64>,
    /// The time to explain, measured from when the initial files are written. Defaults to the end of the run.
    #[arg(long, value_name = "TIME", value_parser = value::span)]
    at: Option<Span>,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
}

/// Explains what is wrong with a file, and searches for the cheapest change that would have saved it.
pub fn why(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let target = host.output();
    if arguments.file.as_ref().is_some_and(|file| file.trim().is_empty()) {
        bail!("the file name is empty; expected a name such as notes.txt");
    }
    let input = arguments.choice.load(host)?;
    host.watch_signals()?;
    let length = arguments.at.unwrap_or(input.length());
    let Ran { session, end, .. } = input.run(host, arguments.seed.unwrap_or(input.seed()), &[], length)?;
    match end {
        RunEnd::Complete => {}
        RunEnd::Full(full) => bail!("the run can't be explained at {}: {full}", value::shown(length)),
        RunEnd::Interrupted => return report_interrupted(arguments, target),
    }
    let file = match &arguments.file {
        Some(file) => file.clone(),
        None => match default_file(host, &session)? {
            _ if host.is_interrupted() => return report_interrupted(arguments, target),
            Some(file) => file,
            None => return report_healthy(arguments, target, &session, None),
        },
    };
    let mut causes = match CauseSearch::new(&session, &file) {
        Ok(causes) => causes,
        Err(WhyError::NothingWrong(_)) => return report_healthy(arguments, target, &session, Some(&file)),
        Err(error) => bail!("{error}{}", suggestion(&session, &file)),
    };
    while !host.is_interrupted() && causes.go_on(|| !host.is_interrupted()).is_some() {}
    let mut remedies = Remedies::new(&session, &file)?;
    while let Some(progress) = if host.is_interrupted() { None } else { remedies.step() } {
        host.show_progress(progress.done, progress.total, "changes");
    }
    host.clear_progress();
    let report = WhyReport::new(causes.explanation(), &remedies.finish());
    let row = session
        .ledger()
        .rows
        .into_iter()
        .find(|row| row.name == report.file && session.world().is_adjustable(row.file));
    let advice = row.and_then(|row| session.advice(row.file)).map(|advice| session.named(advice.to_string()));
    let explained = Explained {
        advice,
        start: session.start(),
        interrupted: host.is_interrupted() && !report.remedy.is_complete,
        report,
    };
    if arguments.json {
        target.json(&explained)?;
    } else {
        target.lines(&explained.lines())?;
    }
    if !input.commands().is_empty() && session.scenario().title != HEADLESS_TITLE {
        host.note(
            "the remedies were tried with the link's commands at their recorded times. A test that waits for an answer \
             may act at other times, so try the remedy in that test too",
        );
    }
    Ok(if explained.interrupted { ExitStatus::Interrupted } else { ExitStatus::Success })
}

/// The run's only file, or else the file or service with the worst problem. None if nothing has a problem.
fn default_file(host: &dyn Host, session: &Session) -> Result<Option<String>> {
    let view = session.view();
    // A file whose first write reached no server has no row in the ledger.
    let requested = view.operations.into_iter().map(|operation| operation.name.to_string());
    let mut files: BTreeSet<String> = view.ledger.rows.iter().map(|row| row.name.clone()).chain(requested).collect();
    let world = session.world();
    let services: Vec<_> = world.service_names().filter_map(|name| world.describe_service(name)).collect();
    if files.len() == 1 && view.ledger.rows.len() == 1 && services.is_empty() {
        return Ok(files.pop_first());
    }
    files.retain(|file| services.iter().all(|service| service.name != *file));
    let trouble = |name: &String| Some((name.clone(), session.explain_from_events(name).ok()?.trouble));
    let files = files.iter().take_while(|_| !host.is_interrupted());
    let mut troubled: Vec<(String, Trouble)> = files.filter_map(trouble).take(SUGGESTED_FILES_LIMIT).collect();
    if troubled.len() > 1 {
        let names: Vec<String> = troubled.iter().map(|(file, _)| text::quoted(file)).collect();
        bail!("several files have a problem; name one after the scenario, such as {}", names.join(" or "));
    }
    let file = troubled.pop();
    let mut troubled: Vec<(String, Trouble)> = services.iter().filter_map(|service| trouble(&service.name)).collect();
    // The explanation of such a service is only that of its file.
    troubled.retain(|(_, trouble)| *trouble != Trouble::Lost);
    troubled.sort_by_key(|(_, trouble)| match trouble {
        Trouble::Unavailable => 0,
        Trouble::Overloaded => 1,
        Trouble::Slow => 3,
        _ => 2,
    });
    // A service that lacks its file is explained together with it. Otherwise the file comes first.
    let lacks = |service: &str, file: &str| {
        let reads = world.describe_service(service).and_then(|service| service.reads);
        reads.is_some_and(|read| session.file_name(read) == file)
            && world.service_trouble(service).is_some_and(|trouble| trouble.lacks_file)
    };
    let position = troubled.iter().position(|(service, _)| file.as_ref().is_none_or(|(file, _)| lacks(service, file)));
    let chosen = position.map(|index| troubled.remove(index)).or(file);
    if !troubled.is_empty() {
        let names: Vec<String> = troubled.iter().map(|(service, _)| text::quoted(service)).collect();
        let others = text::listed(&names);
        host.note(&format!("there is also a problem with {others}; to explain a service, name it after the scenario"));
    }
    Ok(chosen.map(|(name, _)| name))
}

/// An explanation with the result of the search for a remedy.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Explained {
    /// What an operator should do now.
    #[serde(skip_serializing_if = "Option::is_none")]
    advice: Option<String>,
    /// When the initial files were written. Times in the text are measured from here.
    #[serde(skip)]
    start: Time,
    #[serde(flatten)]
    report: WhyReport,
    /// Whether the search for a remedy was interrupted.
    interrupted: bool,
}

/// The JSON when there is nothing to explain. It has a subset of the report's fields.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct NoExplanation<'a> {
    file: Option<&'a str>,
    trouble: Option<TroubleLabel>,
    summary: &'a str,
    steps: [StepReport; 0],
    interrupted: bool,
}

/// That nothing is wrong is a valid answer, and not an input error.
fn report_healthy(
    arguments: &Arguments,
    target: Output<'_>,
    session: &Session,
    file: Option<&str>,
) -> Result<ExitStatus> {
    let summary = file.map_or_else(|| session.overall_health_summary(), |file| session.health_summary(file));
    report_no_explanation(arguments, target, file, &summary, false)?;
    Ok(ExitStatus::Success)
}

fn report_interrupted(arguments: &Arguments, target: Output<'_>) -> Result<ExitStatus> {
    let summary = "Interrupted before the run reached the time to explain.";
    report_no_explanation(arguments, target, arguments.file.as_deref(), summary, true)?;
    Ok(ExitStatus::Interrupted)
}

fn report_no_explanation(
    arguments: &Arguments,
    target: Output<'_>,
    file: Option<&str>,
    summary: &str,
    interrupted: bool,
) -> Result<()> {
    if arguments.json {
        return target.json(&NoExplanation { file, trouble: None, summary, steps: [], interrupted });
    }
    let mut lines = Lines::default();
    lines.add(summary);
    target.lines(&lines)
}

/// A "did you mean" hint for an unknown file name.
fn suggestion(session: &Session, file: &str) -> String {
    let rows = session.view().ledger.rows;
    let names = rows.iter().map(|row| row.name.as_str()).chain(session.world().service_names());
    suggest::nearest(file, names).map_or_else(String::new, |meant| format!("; did you mean {}?", text::quoted(meant)))
}

impl Explained {
    fn lines(&self) -> Lines {
        let report = &self.report;
        let mut lines = Lines::default();
        lines.add(format_args!("{}: {}", report.file, report.trouble.as_str()));
        lines.blank();
        lines.add(&report.summary);
        if let Some(advice) = &self.advice {
            lines.add(advice);
        }
        lines.blank();
        let steps = report.steps.iter().map(|step| (value::moment(step.at_ms, self.start), step.sentence.clone()));
        lines.append(&table::pairs(steps));
        lines.blank();
        if let Some(causes) = &report.causes {
            lines.add(&causes.sentence);
            lines.blank();
        }
        let remedy = &report.remedy;
        let runs = if remedy.runs == 1 { "1 run".to_owned() } else { format!("{} runs", remedy.runs) };
        if self.interrupted {
            lines.add(format_args!("Interrupted after {runs} with other settings:"));
        } else {
            lines.add(format_args!("How to prevent it (searched {runs} with other settings):"));
        }
        lines.add(format_args!("  {}", remedy.sentence));
        if !remedy.changes.is_empty() {
            add_settings(&mut lines, &remedy.settings);
        }
        if let Some(alternative) = &remedy.alternative {
            lines.blank();
            lines.add("A cheaper alternative:");
            lines.add(format_args!("  {}", alternative.sentence));
            add_settings(&mut lines, &alternative.settings);
        }
        add_limits(&mut lines, remedy);
        lines
    }
}

/// Adds what the tests of the remedy showed, and what they leave open.
fn add_limits(lines: &mut Lines, remedy: &RemedyReport) {
    let (Some(evidence), Some(confirmation)) = (&remedy.evidence, &remedy.confirmation) else { return };
    lines.blank();
    lines.add("Tests and limits:");
    match &remedy.alternative {
        None => {
            lines.add(format_args!("  {evidence}"));
            lines.add(format_args!("  {confirmation}"));
        }
        Some(alternative) if (&alternative.evidence, &alternative.confirmation) == (evidence, confirmation) => {
            lines.add(format_args!("  Either change: {evidence} {confirmation}"));
        }
        Some(alternative) => {
            lines.add(format_args!("  Remedy: {evidence} {confirmation}"));
            lines.add(format_args!("  Alternative: {} {}", alternative.evidence, alternative.confirmation));
        }
    }
}

/// Adds the options that rerun the scenario with a remedy.
fn add_settings(lines: &mut Lines, settings: &[String]) {
    if settings.is_empty() {
        lines.add("  (--set alone can't make this change. Edit the scenario, including its commands.)");
    }
    for setting in settings {
        lines.add(format_args!("  --set {}", quoted(setting)));
    }
}
