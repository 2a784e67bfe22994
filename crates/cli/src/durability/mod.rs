//! `replicarium durability`: what a design loses over years, and what it costs.

mod flags;
mod text;

use std::ops::Range;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context as _, Result, ensure};
use clap::Args;
use replicarium_durability::{Estimate, Goal, Inputs, Model, Sampler, Tally, chart};
use serde::{Deserialize, Serialize};

use self::flags::{InputFlags, flag, flag_error};
use crate::host::Host;
use crate::load::{Choice, quoted};
use crate::part::{self, Job, Part, Shard};
use crate::{ExitStatus, value};

/// The name of this command in its parts.
pub const TASK: &str = "durability";
const STANDARD_OUTPUT: &str = "-";
const TRIALS_LIMIT: u64 = Sampler::TRIALS_LIMIT as u64;
/// A trial is a year, so a job is a century.
const TRIALS_PER_JOB: u32 = 100;

#[derive(Args)]
#[command(allow_negative_numbers = true, after_help = "A FILE of `-` is standard output, in place of the report.")]
pub struct Arguments {
    /// Take the design from a built-in scenario, a TOML file, a share link, or `-` for standard input. The other
    /// options override it.
    scenario: Option<String>,
    /// Override a setting of the scenario, such as `protocol.parity_shards=3`. Can be repeated.
    #[arg(long, value_name = "KEY=VALUE", requires = "scenario")]
    set: Vec<String>,
    /// Use one of the scenario's variations, chosen by its number or the start of its title.
    #[arg(long = "try", value_name = "WHICH", requires = "scenario")]
    variation: Option<String>,
    /// Find the cheapest design with this durability for a given file, such as "11 nines".
    #[arg(long, value_name = "NINES")]
    goal: Option<String>,
    /// Find the cheapest design with this availability, such as "99.99 %".
    #[arg(long, value_name = "NINES")]
    availability_goal: Option<String>,
    /// How many years to sample for the chance of losing any file.
    #[arg(long, value_name = "N", default_value_t = Sampler::DEFAULT_TRIALS.into(), value_parser = value::whole::<1, TRIALS_LIMIT>)]
    trials: u64,
    /// The random seed of the placement, the sampled years and the saved loss.
    #[arg(long, value_name = "S", default_value_t = 1, value_parser = value::seed)]
    seed: u64,
    /// Sample only the I-th of N shares of the years, counted from 1, and write a part for `replicarium merge` to
    /// standard output instead of a report.
    #[arg(long, value_name = "I/N", conflicts_with_all = ["save", "svg", "csv"])]
    shard: Option<Shard>,
    #[command(flatten)]
    outputs: Outputs,
    #[command(flatten)]
    inputs: InputFlags,
}

#[derive(Args)]
pub struct Outputs {
    /// Save a sampled loss as a scenario file.
    #[arg(long, value_name = "FILE")]
    pub save: Option<PathBuf>,
    /// Save the chart of nines against cost as SVG.
    #[arg(long, value_name = "FILE")]
    pub svg: Option<PathBuf>,
    /// Save the designs as CSV, one in each row.
    #[arg(long, value_name = "FILE")]
    pub csv: Option<PathBuf>,
    /// Print the report as JSON.
    #[arg(long)]
    pub json: bool,
}

impl Outputs {
    fn paths(&self) -> impl Iterator<Item = &Path> {
        [&self.save, &self.svg, &self.csv].into_iter().filter_map(Option::as_deref)
    }

    fn check(&self) -> Result<()> {
        let mut used = Vec::from_iter(self.json.then_some(Path::new(STANDARD_OUTPUT)));
        for path in self.paths() {
            ensure!(!used.contains(&path), "two outputs would go to `{}`; give each its own file", path.display());
            used.push(path);
        }
        Ok(())
    }
}

/// Everything that decides the result. A part holds it with a [`Tally`], and stores the fields by position.
#[derive(Serialize, Deserialize)]
struct Question {
    /// Those that differ from the defaults.
    inputs: Vec<(String, String)>,
    goal: Option<String>,
    availability_goal: Option<String>,
    trials: u64,
    seed: u64,
}

impl Question {
    fn new(host: &dyn Host, arguments: &Arguments) -> Result<Self> {
        let Arguments { scenario, set, variation, goal, availability_goal, trials, seed, .. } = arguments;
        let mut inputs = Inputs::default();
        if let Some(scenario) = scenario {
            let choice = Choice { scenario: scenario.clone(), set: set.clone(), variation: variation.clone() };
            inputs = choice.load(host)?.scenario.durability()?;
        }
        arguments.inputs.apply(&mut inputs)?;
        let inputs = inputs.changed().into_iter().map(|(name, text)| (name.to_owned(), text)).collect();
        Ok(Self {
            inputs,
            goal: goal.clone(),
            availability_goal: availability_goal.clone(),
            trials: *trials,
            seed: *seed,
        })
    }

    fn read(&self) -> Result<(Model, Option<Goal>)> {
        let mut inputs = Inputs::default();
        self.inputs.iter().try_for_each(|(name, text)| inputs.set(name, text))?;
        let goal = Goal::from_texts(self.goal.as_deref(), self.availability_goal.as_deref());
        Model::new(&inputs).and_then(|model| Ok((model, goal?))).map_err(|error| flag_error(&error))
    }

    fn options(&self) -> String {
        let mut options = vec![format!("--trials {} --seed {}", self.trials, self.seed)];
        options.extend(self.inputs.iter().map(|(name, text)| format!("{} {}", flag(name), quoted(text))));
        options.extend(self.goal.iter().map(|goal| format!("--goal {}", quoted(goal))));
        options.extend(self.availability_goal.iter().map(|goal| format!("--availability-goal {}", quoted(goal))));
        options.join(" ")
    }
}

pub fn durability(host: &dyn Host, arguments: &Arguments) -> Result<ExitStatus> {
    arguments.outputs.check()?;
    let question = Question::new(host, arguments)?;
    let (model, goal) = question.read()?;
    if arguments.scenario.is_some() {
        host.note("this is for a file that has all its copies; the scenario's acks, services and backups are not used");
    }
    if arguments.shard.is_some() && arguments.outputs.json {
        host.note("--json doesn't change a part; give it to `replicarium merge`");
    }
    host.watch_signals()?;
    let Range { start, end } = arguments.shard.unwrap_or(Shard::WHOLE).share(question.trials);
    let sampler = sample(host, &model, question.seed, start.try_into()?..end.try_into()?)?;
    match arguments.shard {
        Some(shard) if host.is_interrupted() => Ok(part::interrupted(host, shard)),
        Some(shard) => {
            part::write(host, Job::without_scenario(TASK, question.options()), shard, &(question, sampler.tally()))
        }
        None => {
            let status = print(host, &model, sampler.estimate(), goal, question.seed, &arguments.outputs)?;
            Ok(if host.is_interrupted() { ExitStatus::Interrupted } else { status })
        }
    }
}

fn sample(host: &dyn Host, model: &Model, seed: u64, trials: Range<u32>) -> Result<Sampler> {
    let mut sampler = Sampler::new(model, seed);
    if sampler.is_done() {
        return Ok(sampler);
    }
    // This builds the placement, which the clones share.
    sampler.sample([]);
    let starts: Vec<u32> = trials.clone().step_by(TRIALS_PER_JOB as usize).collect();
    let total = Mutex::new(sampler.clone());
    host.run_jobs(starts.len(), "centuries", None, &|index| {
        let mut worker = sampler.clone();
        worker.sample(starts[index]..trials.end.min(starts[index] + TRIALS_PER_JOB));
        total.lock().unwrap_or_else(PoisonError::into_inner).merge(worker.tally());
    })?;
    Ok(total.into_inner().unwrap_or_else(PoisonError::into_inner))
}

/// Reports what one process would have reported.
pub fn merge(host: &dyn Host, parts: &[Part], outputs: &Outputs) -> Result<ExitStatus> {
    outputs.check()?;
    let (question, _): (Question, Tally) = parts.first().context("there are no parts")?.payload()?;
    let (model, goal) = question.read()?;
    let mut sampler = Sampler::new(&model, question.seed);
    for part in parts {
        sampler.merge(&part.payload::<(Question, Tally)>()?.1);
    }
    print(host, &model, sampler.estimate(), goal, question.seed, outputs)
}

fn print(
    host: &dyn Host,
    model: &Model,
    any_loss: Estimate,
    goal: Option<Goal>,
    seed: u64,
    outputs: &Outputs,
) -> Result<ExitStatus> {
    let report = model.report(any_loss, goal);
    if outputs.json {
        host.output().json(&report)?;
    } else if outputs.paths().any(|path| path == Path::new(STANDARD_OUTPUT)) {
        report.summary.notes.iter().for_each(|note| host.note(note));
    } else {
        host.output().lines(&text::lines(&report))?;
    }
    if !report.any_loss.is_converged {
        host.note("the chance of losing any file has not converged; raise --trials");
    }
    let mut files = Vec::new();
    if let Some(path) = &outputs.csv {
        files.push((path, text::csv(&report)?));
    }
    if let Some(path) = &outputs.svg {
        let goal = report.goal.as_ref().map(|goal| goal.target.nines).filter(|nines| *nines > 0.0);
        files.push((path, chart::Chart::new(&report.designs).with_goal(goal).svg(760, 440)));
    }
    if let Some(path) = &outputs.save {
        let scenario = model.sample_loss(seed).to_scenario().map_err(|error| flag_error(&error))?;
        let is_printed = path == Path::new(STANDARD_OUTPUT);
        files.push((path, if is_printed { scenario } else { crate::saved_scenario::contents(host, path, &scenario)? }));
    }
    for (_, text) in files.extract_if(.., |(path, _)| *path == Path::new(STANDARD_OUTPUT)) {
        host.output().write(&text)?;
    }
    host.save(&files)?;
    Ok(if report.goal.is_some_and(|goal| goal.cheapest.is_none()) { ExitStatus::Failure } else { ExitStatus::Success })
}
