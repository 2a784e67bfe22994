//! `replicarium search`: a schedule of faults and requests that breaks the design.

use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result, bail};
use clap::Args;
use clap::builder::{PossibleValuesParser, TypedValueParser as _};
use replicarium_engine::sim::{Span, Time};
use replicarium_report::{CounterexampleReport, SearchReport};
use replicarium_session::analysis::{Search, SearchFault, SearchGoal, SearchSettings};
use serde::{Deserialize, Serialize};

use crate::advance::RunEnd;
use crate::host::Host;
use crate::input::Ran;
use crate::lines::Lines;
use crate::load::{Choice, quoted};
use crate::part::{self, Job, Part, Shard};
use crate::{ExitStatus, table, value};

/// The name of this command in its parts.
pub const TASK: &str = "search";
/// The units of work between two updates of the progress bar.
const STEPS_PER_UPDATE: usize = 1_000;
const FAULTS_LIMIT: u64 = SearchSettings::FAULTS_LIMIT as u64;

#[derive(Args)]
#[command(allow_negative_numbers = true)]
pub struct Arguments {
    #[command(flatten)]
    choice: Choice,
    /// The failures to look for, separated by commas. Defaults to all.
    #[arg(long, value_name = "GOAL", value_delimiter = ',', value_parser = PossibleValuesParser::new(SearchGoal::ALL.iter().map(|goal| goal.name())).try_map(|name| SearchGoal::by_name(&name).ok_or("no such goal")))]
    goal: Vec<SearchGoal>,
    /// The kinds of fault, separated by commas. Defaults to all that suit the protocol, except clock and rot.
    #[arg(long, value_name = "KIND", value_delimiter = ',', value_parser = PossibleValuesParser::new(SearchFault::ALL.iter().map(|kind| kind.name())).try_map(|name| SearchFault::by_name(&name).ok_or("no such kind")))]
    kinds: Vec<SearchFault>,
    /// The most faults in one schedule, from 0 to 30. Defaults to 10.
    #[arg(long, value_name = "N", value_parser = value::whole::<0, FAULTS_LIMIT>)]
    faults: Option<u64>,
    /// How many of those faults may destroy a disk or corrupt a copy. Defaults to 1.
    #[arg(long, value_name = "N", value_parser = value::whole::<0, FAULTS_LIMIT>)]
    lost_disks: Option<u64>,
    /// How many schedules to try. Defaults to 5000.
    #[arg(long, value_name = "N", value_parser = value::whole::<1, { SearchSettings::SCHEDULES_LIMIT }>)]
    schedules: Option<u64>,
    /// The file or service that the clients use. Defaults to one of each group, up to three.
    #[arg(long, value_name = "NAME")]
    file: Option<String>,
    /// Search from this time of the run, measured from when the initial files are written. Defaults to the time saved
    /// in the link, or else to the start, before any planned command.
    #[arg(long, value_name = "TIME", value_parser = value::span)]
    at: Option<Span>,
    /// The random seed of the run. Defaults to the seed of the link or scenario.
    #[arg(long, value_name = "S", value_parser = value::seed)]
    seed: Option<u64>,
    /// The seed of the random schedules. Defaults to 1.
    #[arg(long, value_name = "S", value_parser = value::seed)]
    search_seed: Option<u64>,
    /// Don't search for a remedy after a find.
    #[arg(long)]
    no_remedy: bool,
    /// Save a find as a scenario file.
    #[arg(long, value_name = "FILE", conflicts_with = "shard")]
    save: Option<PathBuf>,
    /// Try only the I-th of N shares of the schedules, counted from 1, and write a part for `replicarium merge` to
    /// standard output instead of a report.
    #[arg(long, value_name = "I/N")]
    shard: Option<Shard>,
    /// Print the report as JSON.
    #[arg(long)]
    json: bool,
}

/// The payload of a part. Parts store the fields by position.
#[derive(Serialize, Deserialize)]
struct SearchOutcome {
    heading: String,
    /// A [`SearchReport`], as JSON.
    report: String,
}

impl Arguments {
    fn settings(&self) -> Result<SearchSettings> {
        let mut settings = SearchSettings::default();
        if !self.goal.is_empty() {
            settings.goals = SearchGoal::ALL.iter().copied().filter(|goal| self.goal.contains(goal)).collect();
        }
        let kinds = SearchFault::ALL.iter().copied().filter(|kind| self.kinds.contains(kind));
        settings.kinds = (!self.kinds.is_empty()).then(|| kinds.collect());
        settings.faults = self.faults.map_or(Ok(settings.faults), usize::try_from)?;
        settings.lost_disks = self.lost_disks.map_or(Ok(settings.lost_disks), usize::try_from)?;
        settings.schedules = self.schedules.unwrap_or(settings.schedules);
        settings.seed = self.search_seed.unwrap_or(settings.seed);
        settings.file.clone_from(&self.file);
        Ok(settings)
    }

    /// All options that affect the result, in one spelling.
    fn options(&self, settings: &SearchSettings, seed: u64, at: Option<Span>) -> String {
        let SearchSettings { goals, kinds, faults, lost_disks, schedules, seed: search_seed, file, .. } = settings;
        let goals: Vec<&str> = goals.iter().map(|goal| goal.name()).collect();
        let mut options = vec![format!(
            "--goal {} --faults {faults} --lost-disks {lost_disks} --schedules {schedules} --seed {seed} --search-seed {search_seed}",
            goals.join(",")
        )];
        let names = |kinds: &Vec<SearchFault>| kinds.iter().map(|kind| kind.name()).collect::<Vec<_>>().join(",");
        options.extend(kinds.as_ref().map(|kinds| format!("--kinds {}", names(kinds))));
        options.extend(file.as_ref().map(|file| format!("--file {}", quoted(file))));
        options.extend(at.map(|at| format!("--at {}us", at.as_micros())));
        options.extend(self.no_remedy.then(|| "--no-remedy".to_owned()));
        options.join(" ")
    }
}

/// Searches for a failure, shrinks it, and searches for a remedy.
pub fn search(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    let input = arguments.choice.load(host)?;
    let settings = arguments.settings()?;
    host.watch_signals()?;
    let seed = arguments.seed.unwrap_or(input.seed());
    let at = arguments.at.or(input.link_moment());
    let Ran { session, end, .. } = input.run(host, seed, &[], at.unwrap_or(Span::ZERO))?;
    if let RunEnd::Full(full) = end {
        bail!("the search can't start at {}: {full}", value::shown(at.unwrap_or(Span::ZERO)));
    }
    if arguments.shard.is_some() && arguments.json {
        host.note("--json doesn't change a part; give it to `replicarium merge`");
    }
    let shard = arguments.shard.unwrap_or(Shard::WHOLE);
    let options = arguments.options(&settings, seed, at);
    let begin = if at.is_some() { Search::new } else { Search::from_start };
    let mut search = begin(&session, settings)?.with_shard(shard.number - 1, shard.count);
    while !host.is_interrupted() {
        let mut steps = 0..STEPS_PER_UPDATE;
        let Some(progress) = search.go_on(|| steps.next().is_some()) else { break };
        host.show_progress(progress.done, progress.total, "schedules");
    }
    host.clear_progress();
    search.stop();
    let result = search.finish()?;
    let mut remedies = if arguments.no_remedy { None } else { search.remedies() };
    if let Some(remedies) = &mut remedies {
        remedies.go_on(|| !host.is_interrupted());
    }
    let report = SearchReport::new(result, remedies.as_ref());
    let from = at.map_or_else(|| "from the start".to_owned(), |at| format!("from {}", value::shown(at)));
    let heading = format!("{}, searched {from}", input.scenario.title());
    match arguments.shard {
        Some(shard) if host.is_interrupted() => Ok(part::interrupted(host, shard)),
        Some(shard) => {
            let outcome = SearchOutcome { heading, report: serde_json::to_string(&report)? };
            part::write(host, Job::new(TASK, &input, options)?, shard, &outcome)
        }
        None => {
            let status = print(host, &heading, &report, arguments.json, arguments.save.as_deref())?;
            Ok(if host.is_interrupted() { ExitStatus::Interrupted } else { status })
        }
    }
}

/// Reports a search from all of its parts: the one that a single process would have ended with.
pub fn merge(host: &dyn Host, parts: &[Part], json: bool, save: Option<&Path>) -> Result<ExitStatus> {
    let rank = |report: &SearchReport| {
        let number = report.counterexample.as_ref().map_or(u64::MAX, |found| found.schedule);
        // A find in the very last schedule comes before an anomaly that the search went past.
        (report.coverage.schedules, number.saturating_add(1) != report.coverage.schedules, number)
    };
    let mut best: Option<(String, SearchReport)> = None;
    for part in parts {
        let SearchOutcome { heading, report } = part.payload()?;
        let report = serde_json::from_str(&report).context("a part has no report; run all shards with one program")?;
        if best.as_ref().is_none_or(|(_, best)| rank(&report) < rank(best)) {
            best = Some((heading, report));
        }
    }
    let (heading, report) = best.context("there are no parts")?;
    print(host, &heading, &report, json, save)
}

fn print(host: &dyn Host, heading: &str, report: &SearchReport, json: bool, save: Option<&Path>) -> Result<ExitStatus> {
    if json {
        host.output().json(report)?;
    } else {
        host.output().lines(&lines(heading, report))?;
    }
    match (&report.counterexample, save) {
        (Some(found), Some(path)) => {
            host.save(&[(path, crate::saved_scenario::contents(host, path, &found.scenario)?)])?;
        }
        (None, Some(path)) => host.note(&format!("nothing was found, so {} was not written", path.display())),
        (_, None) => {}
    }
    Ok(match report.counterexample {
        Some(_) => ExitStatus::Failure,
        None if report.coverage.allows_loss => ExitStatus::Undecided,
        None => ExitStatus::Success,
    })
}

fn lines(heading: &str, report: &SearchReport) -> Lines {
    let mut lines = Lines::default();
    lines.add(heading);
    lines.blank();
    lines.add(&report.sentence);
    if let Some(found) = &report.counterexample {
        add_counterexample(&mut lines, found);
    }
    lines.head("Coverage:");
    for sentence in &report.coverage.sentences {
        lines.add(format_args!("  {sentence}"));
    }
    if let Some(link) = report.counterexample.as_ref().and_then(|found| found.link.as_ref()) {
        lines.head("Link, for `replicarium run` or the page's address:");
        lines.add(format_args!("  #{link}"));
    }
    lines
}

fn add_counterexample(lines: &mut Lines, found: &CounterexampleReport) {
    lines.blank();
    let steps = found.steps.iter().map(|step| (value::moment(step.after_ms, Time::ZERO), step.text.clone()));
    lines.append(&table::pairs(steps));
    lines.head("Why:");
    lines.add(format_args!("  {}", found.why));
    if let Some(remedy) = &found.remedy {
        lines.head("How to prevent it:");
        lines.add(format_args!("  {}", remedy.sentence));
        for setting in &remedy.settings {
            lines.add(format_args!("  --set {}", quoted(setting)));
        }
    }
}
