//! The result of a search for a schedule that breaks a design.

use replicarium_session::analysis::{Counterexample, Coverage, RemedySearch, SearchResult};
use serde::{Deserialize, Serialize};

use super::span_milliseconds;

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SearchReport {
    /// The result in a few sentences.
    pub sentence: String,
    /// False if it was stopped early.
    pub is_complete: bool,
    /// The failure that it found, or null.
    pub counterexample: Option<CounterexampleReport>,
    /// What it tried.
    pub coverage: CoverageReport,
}

/// A schedule that breaks the design, shrunk until nothing more can be removed.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CounterexampleReport {
    /// The failure that it shows.
    #[cfg_attr(feature = "api", tsify(type = "SearchGoal"))]
    pub goal: String,
    /// The name of the invariant that it violates, or null.
    pub invariant: Option<String>,
    /// The file or service that the clients use.
    pub file: String,
    /// The number of the schedule that it was shrunk from, counted from 0.
    pub schedule: u64,
    /// The number of faults that the search added to the run.
    pub faults: usize,
    /// How the failure came about.
    pub why: String,
    /// What happens, in order.
    pub steps: Vec<SearchStepReport>,
    /// The result of the search for a remedy, or null if there was no such search.
    pub remedy: Option<SearchRemedyReport>,
    /// A link to the start of the failing run, or null if it would be too long.
    pub link: Option<String>,
    /// The failing run as the text of a scenario file.
    pub scenario: String,
}

/// One step of a counterexample.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SearchStepReport {
    /// Its time, in milliseconds since the initial files were written.
    pub after_ms: f64,
    /// What happens.
    pub text: String,
}

/// The result of the search for a remedy.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct SearchRemedyReport {
    /// What to change and how that was tested, or why there is no remedy.
    pub sentence: String,
    /// Whether there is one.
    pub is_found: bool,
    /// The overrides that make the change, as `key = value`. Empty if overrides alone can't.
    pub settings: Vec<String>,
}

/// What a search tried, up to and including the failing schedule.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CoverageReport {
    /// The rest of this report, and what the search left out, in words.
    pub sentences: Vec<String>,
    /// The failures that it looked for.
    #[cfg_attr(feature = "api", tsify(type = "SearchGoal[]"))]
    pub goals: Vec<String>,
    /// The kinds of fault that it chose from.
    #[cfg_attr(feature = "api", tsify(type = "SearchFault[]"))]
    pub kinds: Vec<String>,
    /// The files and services that the clients used.
    pub files: Vec<String>,
    /// The most faults in one schedule.
    pub faults: usize,
    /// How many of those could destroy a disk or corrupt a copy.
    pub lost_disks: usize,
    /// How many schedules it tried in all.
    pub schedules: u64,
    /// How many of the schedules with one fault it tried.
    pub singles: u64,
    /// How many of those exist.
    pub singles_total: u64,
    /// How many of the schedules with two faults it tried.
    pub pairs: u64,
    /// How many of those exist.
    pub pairs_total: u64,
    /// How many of the small cases it tried.
    #[serde(default)]
    pub cases: u64,
    /// How many of those exist.
    #[serde(default)]
    pub cases_total: u64,
    /// How many random schedules it tried.
    pub walks: u64,
    /// On how few disks the protocol's contract lets an acknowledged write be, for the file that is easiest to lose. Null
    /// if there is no contract, or lost writes were no goal.
    pub fewest_disks: Option<usize>,
    /// How many of those must be destroyed to lose the write. That is all of them, unless they hold shards.
    pub fatal_disks: Option<usize>,
    /// Whether the allowed faults can destroy that many, so that finding nothing clears nothing.
    #[serde(default)]
    pub allows_loss: bool,
}

impl SearchReport {
    /// The report of a search, and of the search for a remedy that followed it.
    #[must_use]
    pub fn new(result: SearchResult, remedies: Option<&RemedySearch>) -> Self {
        Self {
            coverage: CoverageReport::new(&result.coverage),
            counterexample: result.counterexample.map(|found| CounterexampleReport::new(found, remedies)),
            sentence: result.sentence,
            is_complete: result.is_complete,
        }
    }
}

impl CounterexampleReport {
    fn new(mut found: Counterexample, remedies: Option<&RemedySearch>) -> Self {
        if let Some(remedies) = remedies {
            found = found.with_remedy(remedies);
        }
        let remedy = remedies.map(|remedies| SearchRemedyReport {
            sentence: remedies.sentence(),
            is_found: remedies.remedy().is_some(),
            settings: remedies.remedy().iter().flat_map(|remedy| &remedy.settings).map(ToString::to_string).collect(),
        });
        Self {
            link: found.session().to_checked_link().ok(),
            scenario: found.scenario.to_toml(),
            goal: found.goal.to_string(),
            invariant: found.invariant.map(|invariant| invariant.to_string()),
            steps: (found.steps.into_iter())
                .map(|step| SearchStepReport { after_ms: span_milliseconds(step.at), text: step.text })
                .collect(),
            file: found.file,
            schedule: found.schedule,
            faults: found.faults,
            why: found.why,
            remedy,
        }
    }
}

impl CoverageReport {
    fn new(coverage: &Coverage) -> Self {
        Self {
            sentences: coverage.sentences(),
            goals: coverage.goals.iter().map(ToString::to_string).collect(),
            kinds: coverage.kinds.iter().map(ToString::to_string).collect(),
            files: coverage.files.clone(),
            faults: coverage.faults,
            lost_disks: coverage.lost_disks,
            schedules: coverage.schedules,
            singles: coverage.singles,
            singles_total: coverage.singles_total,
            pairs: coverage.pairs,
            pairs_total: coverage.pairs_total,
            cases: coverage.cases,
            cases_total: coverage.cases_total,
            walks: coverage.walks,
            fewest_disks: coverage.fewest_disks(),
            fatal_disks: coverage.fatal_disks(),
            allows_loss: coverage.allows_loss(),
        }
    }
}
