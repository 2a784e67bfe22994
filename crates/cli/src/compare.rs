//! `replicarium compare`: two runs side by side under the same seed, faults and operations.

use anyhow::{Result, bail};
use clap::Args;
use replicarium_engine::sim::{Span, Time};
use replicarium_report::{ComparisonReport, ContrastReport, DifferenceReport, JudgementLabel, WorldReport};
use replicarium_scenario::Scenario;
use replicarium_session::analysis::{Comparison, Contender, Judgement, OutcomeRow};
use serde::Serialize;

use crate::host::Host;
use crate::input::Input;
use crate::lines::Lines;
use crate::load::{Choice, varied};
use crate::value::seconds;
use crate::{ExitStatus, link, table, value};

/// How many later differences the text lists. The JSON has more.
const DIFFERENCES_LIMIT: usize = 12;

#[derive(Args)]
#[command(allow_negative_numbers = true)]
pub struct Arguments {
    /// The scenario for run A: a built-in name (see `replicarium scenarios`), a TOML file, a share link, or `-` for
    /// standard input.
    #[arg(value_name = "A")]
    first: String,
    /// The scenario for run B. Defaults to the same scenario as A.
    #[arg(value_name = "B")]
    second: Option<String>,
    /// Override a setting in A, such as `protocol.acks=none`. Can be repeated.
    #[arg(long, value_name = "KEY=VALUE")]
    set_a: Vec<String>,
    /// Override a setting in B. Can be repeated.
    #[arg(long, value_name = "KEY=VALUE", visible_alias = "set")]
    set_b: Vec<String>,
    /// Run one of the scenario's variations as B, chosen by its number or the start of its title.
    #[arg(long = "try", value_name = "WHICH")]
    variation: Option<String>,
    /// The random seed for both runs. Defaults to the seed of A's link or scenario.
    #[arg(long, value_name = "S", value_parser = value::seed)]
    seed: Option<u64>,
    /// How long to run both, such as "3 s", measured from when the initial files are written. Defaults to the longer
    /// of the two durations.
    #[arg(long, value_name = "TIME", value_parser = value::span)]
    until: Option<Span>,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
}

/// A comparison, and how it ended.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Compared {
    #[serde(flatten)]
    report: ComparisonReport,
    /// Whether it was interrupted before its end.
    interrupted: bool,
}

/// Runs both sides and reports their differences.
pub fn compare(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let target = host.output();
    let (a, b) = load(host, arguments)?;
    host.watch_signals()?;
    let seed = arguments.seed.unwrap_or(a.seed());
    if let Some(own) = b.link_seed().filter(|own| *own != seed && arguments.seed.is_none()) {
        host.note(&format!("both runs use A's seed, {seed}, although B's link has seed {own}"));
    }
    let length = arguments.until.unwrap_or(a.length().max(b.length()));
    let contender = |input| contender(host, input, seed, length);
    let mut comparison = Comparison::new(contender(&a)?, contender(&b)?, length);
    let mut interrupted = host.is_interrupted();
    while let Some(progress) = if interrupted { None } else { comparison.step() } {
        host.show_progress(progress.done, progress.total, "ms");
        interrupted = host.is_interrupted();
    }
    host.clear_progress();
    comparison.finish();
    let compared = Compared { report: ComparisonReport::new(&comparison), interrupted };
    if arguments.json {
        target.json(&compared)?;
    } else {
        target.lines(&compared.lines(&comparison.outcome_at_end()))?;
    }
    Ok(match (interrupted, comparison.full()) {
        (true, _) => ExitStatus::Interrupted,
        (false, Some(_)) => ExitStatus::Full,
        (false, None) => ExitStatus::Success,
    })
}

/// A run with its link's commands applied, which the comparison then replays.
fn contender(host: &dyn Host, input: &Input, seed: u64, length: Span) -> Result<Contender> {
    let last = input.commands().last().map_or(Span::ZERO, |timed| timed.at.since(Time::ZERO));
    let mut input = input.clone();
    input.is_seekable = true;
    let ran = input.run(host, seed, &[], length.min(last))?;
    Ok(Contender::new(&name(&input.scenario), ran.session))
}

fn load(host: &dyn Host, arguments: &Arguments) -> Result<(Input, Input)> {
    let Arguments { first, second, set_a, set_b, variation, .. } = arguments;
    if second.is_none() && set_a.is_empty() && set_b.is_empty() && variation.is_none() {
        bail!(
            "there is nothing to compare {} with; name another scenario, change a setting (such as --set policy.failover=manual), or use --try 1",
            replicarium_engine::text::quoted(first)
        );
    }
    if second.as_deref() == Some("-") && first == "-" {
        bail!("only one scenario can come from standard input");
    }
    let vary = |input| varied(input, variation.as_deref());
    let choice =
        |scenario: &str, set: &[String]| Choice { scenario: scenario.to_owned(), set: set.to_vec(), variation: None };
    if second.is_none() && (first == "-" || link::in_argument(host, first)?.is_some()) {
        // The standard input can be read only once, and opening a link takes a whole run.
        let read = choice(first, &[]).load(host)?;
        let changed = |set: &[String]| choice(first, set).change(&read);
        return Ok((changed(set_a)?, vary(changed(set_b)?)?));
    }
    let a = choice(first, set_a).load(host)?;
    let b = choice(second.as_ref().unwrap_or(first), set_b).load(host)?;
    Ok((a, vary(b)?))
}

/// A scenario's short name with its overrides.
fn name(scenario: &Scenario) -> String {
    let mut name = scenario.slug().to_owned();
    for (index, one) in scenario.overrides.iter().enumerate() {
        if scenario.overrides[index + 1..].iter().any(|later| later.key == one.key) {
            continue;
        }
        name.push_str(", ");
        name.push_str(&one.to_string());
    }
    name
}

impl Compared {
    fn lines(&self, outcomes: &[OutcomeRow]) -> Lines {
        let report = &self.report;
        let length = seconds(report.length_ms);
        let mut lines = Lines::default();
        lines.append(&table::pairs([("A".to_owned(), title(&report.a)), ("B".to_owned(), title(&report.b))]));
        if let Some(full) = &report.full {
            lines.add(format_args!("Both runs end at {length} because {full}."));
        }
        if self.interrupted {
            lines.add(format_args!("Interrupted at {length}."));
        }
        lines.blank();
        lines.add(&report.summary);
        lines.blank();
        for (letter, world) in [("A", &report.a), ("B", &report.b)] {
            lines.add(format_args!("{letter}: {}", world.situation.sentence));
            if !world.situation.detail.is_empty() {
                lines.add(format_args!("   {}", world.situation.detail));
            }
        }
        lines.blank();
        let rows = outcomes.iter().filter(|row| row.is_shown()).map(outcome_cells);
        lines.append(&table::table(&["", "A", "B", "B − A", "B is"], rows));
        self.add_setup(&mut lines);
        self.add_differences(&mut lines);
        lines.blank();
        lines.add(format_args!(
            "This compares {length} of virtual time under one seed. `replicarium sweep` tries others."
        ));
        lines
    }

    fn add_setup(&self, lines: &mut Lines) {
        let report = &self.report;
        lines.blank();
        let same: Vec<String> = report
            .same
            .iter()
            .map(|one| if one.detail.is_empty() { one.what.clone() } else { format!("{} ({})", one.what, one.detail) })
            .collect();
        lines.add(format_args!("Same in both: {}", or_nothing(&same.join(", "))));
        if report.different.is_empty() {
            lines.add("Different: nothing");
        } else {
            lines.add("Different:");
            let row = |one: &ContrastReport| vec![format!("  {}", one.key), one.a.clone(), one.b.clone()];
            lines.append(&table::table(&["", "A", "B"], report.different.iter().map(row)));
        }
    }

    fn add_differences(&self, lines: &mut Lines) {
        let report = &self.report;
        lines.blank();
        let Some(first) = &report.first_difference else {
            lines.add("Both runs have identical events. Heartbeats are not compared.");
            return;
        };
        lines.add(format_args!("First difference at {}", seconds(first.at_ms)));
        let parting = |letter: &str, parting: &Option<replicarium_report::PartingReport>| match parting {
            Some(parting) => vec![format!("  {letter}"), seconds(parting.at_ms), parting.sentence.clone()],
            None => vec![format!("  {letter}"), String::new(), "No further events.".to_owned()],
        };
        lines.append(&table::rows([parting("A", &first.a), parting("B", &first.b)]));
        if report.differences.is_empty() {
            return;
        }
        lines.blank();
        lines.add("Events that happen in only one run, or at different times");
        let row = |one: &DifferenceReport| {
            let other =
                one.in_the_other_ms.map_or_else(String::new, |at| format!(" (at {} in the other run)", seconds(at)));
            vec![format!("  {}", one.world), seconds(one.at_ms), format!("{}{other}", one.sentence)]
        };
        lines.append(&table::rows(report.differences.iter().take(DIFFERENCES_LIMIT).map(row)));
        let more = report.differences.len().saturating_sub(DIFFERENCES_LIMIT);
        if more > 0 || report.more_differences {
            let least = if report.more_differences { "at least " } else { "" };
            lines.add(format_args!("  and {least}{more} more (use --json to list them)"));
        }
    }
}

fn outcome_cells(row: &OutcomeRow) -> Vec<String> {
    let has_no_winner = row.judgement == Judgement::Neither || (row.judgement == Judgement::Same && row.differs());
    let judgement = if has_no_winner { "" } else { JudgementLabel::from(&row.judgement).as_str() };
    vec![row.label.clone(), row.a.shown(), row.b.shown(), row.delta_shown(), judgement.to_owned()]
}

fn title(world: &WorldReport) -> String {
    format!("{} ({}), seed {}", world.title, world.name, world.seed)
}

fn or_nothing(text: &str) -> &str {
    if text.is_empty() { "nothing" } else { text }
}
