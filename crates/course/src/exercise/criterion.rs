//! Criteria: the graded requirements of a challenge, checked under one seed or many.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text::{counted, listed};
use replicarium_scenario::embedding::Problem;
use replicarium_scenario::{Condition, Expectation, Override, RecoveryMeasure, Scenario, TimedCommand};
use replicarium_session::analysis::{Harm, SearchFault, SearchSettings};

use crate::exercise::depth::Depth;
use crate::exercise::tolerance::{AfterWrite, Tolerance};

/// One graded requirement of a challenge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Criterion {
    /// Its short name.
    pub id: String,
    /// The requirement, as shown to the learner.
    pub title: String,
    /// The points for meeting it.
    pub points: u32,
    /// Whether it already holds for an empty attempt. If so, it earns points only together with all other criteria, or
    /// with one of those that its `counts_with` names.
    pub already: bool,
    /// The seeds under which it must hold. `None` means only the exercise's grading seed.
    pub seeds: Option<Seeds>,
    /// Settings applied on top of the learner's.
    pub overrides: Vec<Override>,
    /// Commands run in addition to the learner's.
    pub commands: Vec<TimedCommand>,
    /// The expectations that must be met.
    pub expectations: Vec<Expectation>,
    /// Whether every invariant must hold.
    pub invariants: bool,
    /// The fault audit that the cluster must pass.
    pub audit: Option<Audited>,
    /// The feedback if the criterion is missed. May be empty.
    pub because: String,
    /// The criteria of which one must be met before this one earns points.
    pub(crate) counts_with: Vec<String>,
    /// The search that must not break the design.
    pub(crate) search: Option<SearchSettings>,
    pub(crate) tolerance: Option<Tolerance>,
    pub(crate) depth: Depth,
    /// At how many moments its commands are tried.
    pub(crate) moments: u8,
    /// Whether they are also tried at each request and each job of a backup.
    pub(crate) worst_moment: bool,
}

impl Criterion {
    /// Reduces it to [the partial checks](Depth::Partial).
    pub(crate) fn make_partial(&mut self) {
        self.depth = Depth::Partial;
        if let Some(search) = &mut self.search {
            search.runs_experiments = false;
            // The search stalls disks only in its runs with a workload.
            search.runs_loads = search.kinds.iter().flatten().any(|kind| *kind == SearchFault::Stall);
        }
        if let Some(Tolerance { after_write: Some(AfterWrite::WithLag(lag)), .. }) = &mut self.tolerance {
            *lag = Depth::Partial.lag();
        }
    }

    /// Whether [`Self::make_partial`] can affect it.
    pub(crate) fn has_partial_check(&self) -> bool {
        self.audit.is_some() || self.search.is_some() || self.tolerance.is_some()
    }

    /// If it holds from the start, when it earns its points among `all` criteria, as in "together with “…”".
    pub(crate) fn condition_for_points(&self, all: &[Self]) -> String {
        let named = all.iter().filter(|one| self.counts_with.contains(&one.id));
        let titles: Vec<String> = named.map(|one| format!("“{}”", one.title)).collect();
        match titles.len() {
            0 if all.iter().any(|one| one.already && one.id != self.id) => {
                "once the criteria that fail at the start are met".to_owned()
            }
            0 => "once the other criteria are met".to_owned(),
            _ => format!("together with {}", titles.join(" or ")),
        }
    }

    /// The time of its first command, counted from when the learner enters.
    pub(crate) fn begins_at(&self) -> Span {
        self.commands.iter().map(|timed| timed.at.since(Time::ZERO)).min().unwrap_or_default()
    }

    /// The criterion with its commands and checks delayed, so that the first command comes at this time.
    #[must_use]
    pub fn delayed_to(&self, time: Span) -> Self {
        let delay = Span::from_micros(time.as_micros().saturating_sub(self.begins_at().as_micros()));
        let mut delayed = self.clone();
        delayed.commands.iter_mut().for_each(|timed| timed.at = timed.at + delay);
        delayed.expectations.iter_mut().for_each(|expectation| expectation.at = expectation.at + delay);
        delayed
    }

    /// The settings that it changes in the learner's design or its surroundings, in words. `None` if it changes at most
    /// the length of the run, its faults and its workloads.
    #[must_use]
    pub fn changed_settings(&self) -> Option<String> {
        self.describe_overrides(&[])
    }

    /// Like [`Self::changed_settings`], but calls the files of `scenario` by their names.
    #[must_use]
    pub fn changed_settings_in(&self, scenario: &Scenario) -> Option<String> {
        let files: Vec<&str> = scenario.files.iter().map(|(name, ..)| name.as_str()).collect();
        self.describe_overrides(&files)
    }

    fn describe_overrides(&self, files: &[&str]) -> Option<String> {
        let is_about_loss =
            |one: &Expectation| matches!(one.condition, Condition::Recovery { measure: RecoveryMeasure::DataLost, .. });
        let is_setting = |Override { key, .. }: &&Override| {
            // A quicker replay loses the same data, and only shortens the run.
            let is_shortcut = key.ends_with("replay_time") && self.expectations.iter().all(is_about_loss);
            key != "until" && key != "at" && !key.starts_with("chaos") && !key.contains("workload") && !is_shortcut
        };
        let words = |Override { key, value }: &Override| {
            let name = key.rsplit('.').next().unwrap_or(key).replace('_', " ");
            match value.contains(['{', '[']) {
                _ if name == "copies" => describe_copies(key, value, files),
                _ if key.starts_with("network.") => "other network delays".to_owned(),
                true => format!("another setting for {name}"),
                false => format!("{name} = {value}"),
            }
        };
        let mut changed: Vec<String> = self.overrides.iter().filter(is_setting).map(words).collect();
        changed.dedup();
        (!changed.is_empty()).then(|| listed(&changed))
    }
}

/// An override of `copies` in words, such as "notes.txt on every server".
fn describe_copies(key: &str, value: &str, files: &[&str]) -> String {
    let file = files.iter().zip(1_usize..).find(|(_, number)| key == format!("files[{number}].copies"));
    let file = file.map_or("a file", |(name, _)| name);
    match value.parse() {
        Ok(count) => format!("{file} on {}", counted(count, "server")),
        Err(_) => format!("{file} on {}", value.trim_matches('"')),
    }
}

/// An inclusive range of seeds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Seeds {
    /// The first seed.
    pub from: u64,
    /// The last seed.
    pub to: u64,
}

/// A fault audit that a cluster must pass.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Audited {
    /// When the audit runs, counted from when the learner enters.
    pub at: Span,
    /// Whether pairs of faults are tried too.
    pub pairs: bool,
    /// The harms that no fault may cause.
    pub harms: Vec<Harm>,
    /// Whether cutting a client's own link counts as harm to that client. No cluster can prevent it.
    pub own_links: bool,
}

/// The keywords of `keeps`, each with the harm that it rules out.
pub(crate) const KEPT: [(&str, Harm); 5] = [
    ("data", Harm::LosesData),
    ("reads", Harm::StopsReads),
    ("writes", Harm::StopsWrites),
    ("services", Harm::StopsService),
    ("capacity", Harm::OverloadsService),
];

/// The harms that the keywords of `keeps` rule out.
pub(crate) fn harms(field: &str, keeps: &[String]) -> Result<Vec<Harm>, Problem> {
    let harm = |word: &String| KEPT.iter().find(|(kept, _)| kept == word).map(|(_, harm)| *harm);
    let harms: Option<Vec<Harm>> = keeps.iter().map(harm).collect();
    let words: Vec<&str> = KEPT.iter().map(|(word, _)| *word).collect();
    let expected = || Problem::new(format!("{field}.keeps"), format!("expected some of {}", words.join(", ")));
    harms.filter(|harms| !harms.is_empty()).ok_or_else(expected)
}
