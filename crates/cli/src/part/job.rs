//! The fingerprint that all parts of one job share.

use anyhow::{Context as _, Result};
use replicarium_engine::text::quoted;
use replicarium_session::ENGINE_VERSION;
use serde::{Deserialize, Serialize};

use crate::input::Input;

/// Everything that decides a job's result. The fields are separate so that `merge` can say which one differs.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Job {
    /// The command, such as `sweep`. It decides the type of the payload.
    pub task: String,
    pub engine: String,
    scenario: String,
    /// Of the scenario's text and the link's commands. Its path is left out, since that may differ between machines.
    digest: String,
    /// The overrides, including the variation.
    settings: Vec<String>,
    options: String,
}

impl Job {
    /// The value of a numeric option.
    pub fn number(&self, flag: &str) -> Option<u64> {
        self.options.split(' ').skip_while(|word| *word != flag).nth(1)?.parse().ok()
    }

    /// `options` spells out the command's own options that affect the result, with their defaults.
    pub fn new(task: &str, input: &Input, options: String) -> Result<Self> {
        let scenario = &input.scenario;
        let lines: Vec<&str> = scenario.source.lines().collect();
        let content = postcard::to_vec(&(lines, input.commands())).ok().context("the job can't be encoded")?;
        Ok(Self {
            task: task.to_owned(),
            engine: ENGINE_VERSION.to_owned(),
            scenario: scenario.slug().to_owned(),
            digest: blake3::hash(&content).to_hex()[..32].to_owned(),
            settings: scenario.overrides.iter().map(|one| format!("{}={}", one.key, one.value)).collect(),
            options,
        })
    }

    /// A job that its options describe completely.
    pub fn without_scenario(task: &str, options: String) -> Self {
        let task = task.to_owned();
        let engine = ENGINE_VERSION.to_owned();
        Self { task, engine, scenario: "none".to_owned(), digest: String::new(), settings: Vec::new(), options }
    }

    /// A phrase for each way in which this job differs from the expected one.
    pub(super) fn differences(&self, expected: &Self) -> Vec<String> {
        let settings = |job: &Self| if job.settings.is_empty() { "none".to_owned() } else { job.settings.join(", ") };
        let fields = [
            ("another command", quoted(&self.task), quoted(&expected.task)),
            ("another engine", quoted(&self.engine), quoted(&expected.engine)),
            ("another scenario", quoted(&self.scenario), quoted(&expected.scenario)),
            ("other settings", settings(self), settings(expected)),
            ("other options", self.options.clone(), expected.options.clone()),
        ];
        let differing = fields.into_iter().filter(|(_, found, expected)| found != expected);
        let mut phrases: Vec<String> =
            differing.map(|(what, found, expected)| format!("{what} ({found} instead of {expected})")).collect();
        if self.scenario == expected.scenario && self.digest != expected.digest {
            phrases.push("another version of the scenario's text or the link's commands".to_owned());
        }
        phrases
    }
}
