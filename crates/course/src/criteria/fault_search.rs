//! A criterion's search for a schedule of faults that breaks the learner's design.

use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text::quoted;
use replicarium_scenario::embedding::Problem;
use replicarium_scenario::{Scenario, TimedCommand};
use replicarium_session::analysis::{Coverage, Progress, Search, SearchError, SearchFault, SearchGoal, SearchSettings};

use crate::criteria::finding::{Finding, Remark};
use crate::criteria::result::{CriterionResult, Outcome};
use crate::exercise::attempt::Running;
use crate::format::form::SearchForm;

/// How many schedules are tried unless the criterion says otherwise.
const SCHEDULES: u32 = 200;

impl SearchForm {
    pub(crate) fn settings(&self, field: &str) -> Result<SearchSettings, Problem> {
        let mut settings = SearchSettings::default();
        settings.kinds = Some(named(&format!("{field}.kinds"), &self.kinds, SearchFault::ALL, SearchFault::name)?);
        settings.goals = match &self.goals {
            Some(goals) => named(&format!("{field}.goals"), goals, SearchGoal::ALL, SearchGoal::name)?,
            None => vec![SearchGoal::LostWrite],
        };
        settings.faults = self.faults.0.into();
        settings.lost_disks = self.lost_disks.map_or(settings.lost_disks, |disks| disks.0.into());
        settings.schedules = self.schedules.map_or(SCHEDULES, |schedules| schedules.0).into();
        settings.file.clone_from(&self.file);
        settings.apart = self.apart.map(|apart| apart.0);
        Ok(settings)
    }
}

/// The items with these names, of which there must be at least one.
fn named<T: Copy>(field: &str, words: &[String], all: &[T], name: fn(T) -> &'static str) -> Result<Vec<T>, Problem> {
    let refuse = |found: &str| {
        let names: Vec<&str> = all.iter().copied().map(name).collect();
        Problem::new(field, format!("expected some of {}, not {found}", names.join(", ")))
    };
    if words.is_empty() {
        return Err(refuse("an empty list"));
    }
    let item =
        |word: &String| all.iter().copied().find(|item| name(*item) == word).ok_or_else(|| refuse(&quoted(word)));
    words.iter().map(item).collect()
}

fn all_clear(coverage: &Coverage) -> Finding {
    [Remark::check(coverage.all_clear())].into_iter().collect()
}

/// A search in progress.
pub(crate) enum FaultSearch {
    /// Runs the learner's commands, which are part of the design.
    Building(Box<Running>, SearchSettings),
    /// The search, the time at which it began, and the number of schedules so far.
    Exploring(Box<Search>, Span, Option<Progress>),
    /// Plays the failing run.
    Replaying(Box<Running>, Failure),
    Ended(CriterionResult),
}

/// What a search has found.
pub(crate) struct Failure {
    goal: SearchGoal,
    file: String,
    finding: Finding,
    /// The time of its first fault.
    from: Span,
}

impl FaultSearch {
    pub fn new(scenario: &Arc<Scenario>, seed: u64, commands: &[TimedCommand], settings: SearchSettings) -> Self {
        Self::Building(Box::new(Running::new(scenario, seed, commands).until_last_command()), settings)
    }

    /// How many schedules it has tried, and whether one has failed.
    pub fn progress(&self) -> Option<(Progress, bool)> {
        let Self::Exploring(search, _, progress) = self else { return None };
        Some(((*progress)?, search.has_found()))
    }

    /// Does one slice of work.
    pub fn step(self) -> Self {
        self.try_step().unwrap_or_else(|error| {
            Self::Ended(CriterionResult::missed_because(format!("The design could not be searched: {error}.")))
        })
    }

    fn try_step(self) -> Result<Self, SearchError> {
        Ok(match self {
            Self::Building(mut running, settings) => {
                if running.step() {
                    return Ok(Self::Building(running, settings));
                }
                let session = running.finish().session;
                Self::Exploring(Box::new(Search::new(&session, settings)?), session.now().since(session.start()), None)
            }
            Self::Exploring(mut search, began, _) => {
                if let progress @ Some(_) = search.go_on(|| false) {
                    return Ok(Self::Exploring(search, began, progress));
                }
                let result = search.finish()?;
                let Some(found) = result.counterexample else {
                    return Ok(Self::Ended(CriterionResult::met(all_clear(&result.coverage))));
                };
                let times = found.scenario.plan.iter().map(|timed| timed.at.since(Time::ZERO));
                let from = times.filter(|time| *time >= began).min().unwrap_or(began);
                let running = Running::new(&found.scenario, found.scenario.seed, &[]);
                let mut finding = Finding::from_iter([Remark::check(found.sentence)]);
                // A loss is left to *why*, which tests its causes.
                finding.headline.extend((found.goal != SearchGoal::LostWrite).then(|| Remark::check(found.why)));
                Self::Replaying(Box::new(running), Failure { goal: found.goal, file: found.file, finding, from })
            }
            Self::Replaying(mut running, failure) => {
                if running.step() {
                    return Ok(Self::Replaying(running, failure));
                }
                let Failure { goal, file, finding, from } = failure;
                let session = running.finish().session;
                let loss = Outcome::from_loss(&session, &file).filter(|_| goal == SearchGoal::LostWrite);
                Self::Ended(CriterionResult::missed(finding).with_outcome(loss).in_run(session, from))
            }
            ended @ Self::Ended(_) => ended,
        })
    }
}
