//! `replicarium why`: what is wrong with a file, which faults caused it, and what would have saved it.

use anyhow::{Result, bail};
use clap::Args;
use replicarium_consistency::{Answer, Level};
use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text;
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_report::{StepReport, TroubleLabel, WhyReport};
use replicarium_session::Session;
use replicarium_session::analysis::{CauseSearch, Remedies, WhyError};
use serde::Serialize;

use crate::advance::RunEnd;
use crate::host::Host;
use crate::input::Ran;
use crate::lines::Lines;
use crate::load::{Choice, quoted};
use crate::output::Output;
use crate::{ExitStatus, suggest, table, value};

#[derive(Args)]
#[command(allow_negative_numbers = true)]
pub struct Arguments {
    #[command(flatten)]
    choice: Choice,
    /// The file to explain.
    file: String,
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
    if arguments.file.trim().is_empty() {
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
    let mut causes = match CauseSearch::new(&session, &arguments.file) {
        Ok(causes) => causes,
        Err(well @ WhyError::NothingWrong(_)) => return report_healthy(arguments, target, &session, &well),
        Err(error) => bail!("{error}{}", suggestion(&session, &arguments.file)),
    };
    while !host.is_interrupted() && causes.go_on(|| !host.is_interrupted()).is_some() {}
    let mut remedies = Remedies::new(&session, &arguments.file)?;
    while let Some(progress) = if host.is_interrupted() { None } else { remedies.step() } {
        host.show_progress(progress.done, progress.total, "changes");
    }
    host.clear_progress();
    let report = WhyReport::new(causes.explanation(), &remedies.finish());
    let explained =
        Explained { start: session.start(), interrupted: host.is_interrupted() && !report.remedy.is_complete, report };
    if arguments.json {
        target.json(&explained)?;
    } else {
        target.lines(&explained.lines())?;
    }
    if !input.commands().is_empty() {
        host.note(
            "the remedies were tried with the link's commands at their recorded times. A test that waits for an answer \
             may act at other times, so try the remedy in that test too",
        );
    }
    Ok(if explained.interrupted { ExitStatus::Interrupted } else { ExitStatus::Success })
}

/// An explanation with the result of the search for a remedy.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Explained {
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
    file: &'a str,
    trouble: Option<TroubleLabel>,
    summary: &'a str,
    steps: [StepReport; 0],
    interrupted: bool,
}

/// Reports that nothing is wrong with the file. That is a valid answer, not an input error.
fn report_healthy(arguments: &Arguments, target: Output<'_>, session: &Session, well: &WhyError) -> Result<ExitStatus> {
    let row = session.ledger().rows.into_iter().find(|row| row.name == arguments.file);
    let remark = |row: LedgerRow| match row.verdict {
        Verdict::Deleted => {
            Some(" A client deleted it. If that was a mistake, only a backup can bring it back.".to_owned())
        }
        _ => Some(format!(" {} {}", session.risk(row.file)?, row.reason)),
    };
    let mut risk = row.and_then(remark).unwrap_or_default();
    if session
        .consistency()
        .report
        .keys
        .iter()
        .any(|key| key.key == arguments.file && key.holds(Level::Linearizable) == Answer::Unknown)
    {
        risk.push_str(" The judge reached its limit, so the history may not be linearizable.");
    }
    report_no_explanation(arguments, target, &session.named(format!("{}.{risk}", capital(&well.to_string()))), false)?;
    Ok(ExitStatus::Success)
}

fn report_interrupted(arguments: &Arguments, target: Output<'_>) -> Result<ExitStatus> {
    report_no_explanation(arguments, target, "Interrupted before the run reached the time to explain.", true)?;
    Ok(ExitStatus::Interrupted)
}

fn report_no_explanation(arguments: &Arguments, target: Output<'_>, summary: &str, interrupted: bool) -> Result<()> {
    if arguments.json {
        let file = &arguments.file;
        return target.json(&NoExplanation { file, trouble: None, summary, steps: [], interrupted });
    }
    let mut lines = Lines::default();
    lines.add(summary);
    target.lines(&lines)
}

/// A "did you mean" hint for an unknown file name.
fn suggestion(session: &Session, file: &str) -> String {
    let rows = session.view().ledger.rows;
    let names = rows.iter().map(|row| row.name.as_str());
    suggest::nearest(file, names).map_or_else(String::new, |meant| format!("; did you mean {}?", text::quoted(meant)))
}

fn capital(sentence: &str) -> String {
    let mut letters = sentence.chars();
    letters.next().map_or_else(String::new, |first| first.to_uppercase().chain(letters).collect())
}

impl Explained {
    fn lines(&self) -> Lines {
        let report = &self.report;
        let mut lines = Lines::default();
        lines.add(format_args!("{}: {}", report.file, report.trouble.as_str()));
        lines.blank();
        lines.add(&report.summary);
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
        match (&remedy.evidence, &remedy.confirmation) {
            (Some(evidence), Some(confirmation)) => {
                add_remedy(&mut lines, [&remedy.sentence, evidence, confirmation], &remedy.settings);
            }
            _ => lines.add(format_args!("  {}", remedy.sentence)),
        }
        if let Some(alternative) = &remedy.alternative {
            lines.blank();
            lines.add("A cheaper alternative, which makes some requests fail instead:");
            let sentences = [&alternative.sentence, &alternative.evidence, &alternative.confirmation];
            add_remedy(&mut lines, sentences, &alternative.settings);
        }
        lines
    }
}

/// Adds a remedy's sentences, and the options that rerun the scenario with it.
fn add_remedy(lines: &mut Lines, sentences: [&String; 3], settings: &[String]) {
    for sentence in sentences {
        lines.add(format_args!("  {sentence}"));
    }
    if settings.is_empty() {
        lines.add("  Settings alone can't make this change. The run also needs a different command.");
    }
    for setting in settings {
        lines.add(format_args!("  --set {}", quoted(setting)));
    }
}
