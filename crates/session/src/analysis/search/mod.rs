//! The search for a schedule of faults and requests that breaks a design.
//!
//! It replays the run up to now (the `origin`), tries numbered schedules from there (the `space`), and shrinks the first
//! that fails. The result is a scenario with a story. It knows no protocol: faults wait for the `moment`s that all
//! protocols report, and name servers by `role`.
//!
//! It tries the following, in this order:
//!
//! 1. The loss of the fewest disks that can hold a write. If the design doesn't promise to keep acknowledged writes, as
//!    with asynchronous replication, this moves to the end of the list, because a simpler failure probably exists.
//! 2. Two writes in a row, without a fault.
//! 3. Each single fault after each protocol event of those writes, for up to 40 events.
//! 4. Pairs of faults, in up to a tenth of the schedules.
//! 5. Random schedules. Each repeats a few kinds of fault and request, a technique called swarm testing.
//! 6. Loads, in the last tenth of the schedules.
//! 7. If no write was lost, each single fault and a power cut everywhere, as the audit tries them.
//!
//! The number of schedules limits items 2 to 6, and items 1 and 7 run in addition.

mod bound;
mod bound_trials;
mod counterexample;
mod coverage;
mod database;
mod experiments;
mod explorer;
mod fault;
mod load;
mod origin;
mod race;
mod random;
mod remedy;
mod retelling;
mod role;
mod schedule;
mod script;
mod settings;
mod shrink;
mod small;
mod space;
mod story;
mod targets;
mod trial;
mod walk;

use replicarium_engine::text::counted;
use replicarium_engine::world::Placement;

pub use self::counterexample::Counterexample;
pub use self::coverage::Coverage;
pub use self::database::{
    DataLoss, DatabaseAnswer, DatabaseError, DatabaseFailure, DatabaseRemedy, DatabaseRow, DatabaseSearch, Doubt,
    WriteOutage,
};
use self::explorer::{Explored, Explorer, Shard};
use self::origin::Origin;
pub use self::remedy::{RemedySearch, SearchRemedy};
pub use self::settings::{SearchError, SearchFault, SearchGoal, SearchSettings};
use self::shrink::Shrinker;
pub use self::story::CounterexampleStep;
use super::Progress;
use crate::session::{Opening, Session};

/// The result of a search.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SearchResult {
    /// The failure that it found, if any.
    pub counterexample: Option<Counterexample>,
    /// What it tried, up to and including the failing schedule.
    pub coverage: Coverage,
    /// False if it was stopped before it had found a failure or tried all its schedules. An overload, or an anomaly that
    /// the policy allows, doesn't end a search that has other goals too.
    pub is_complete: bool,
    /// The result in a sentence or two.
    pub sentence: String,
}

enum SearchStage {
    Opening(Box<Opening>, Vec<(String, Placement)>),
    Exploring(Box<Explorer>),
    Shrinking(Box<Explorer>, Box<Shrinker>),
    Ended(Box<Explorer>, Option<Box<Shrinker>>),
    Refused(SearchError),
}

/// A search in progress. It can be dropped, or asked for its result, at any time.
pub struct Search {
    /// The title of the searched scenario, unless a search has written that too.
    name: Option<String>,
    settings: SearchSettings,
    shard: Shard,
    stage: SearchStage,
    is_stopped: bool,
}

impl Search {
    /// Starts a search from the session's current moment. The rest of its plan and its chaos are left out.
    ///
    /// # Errors
    /// If the settings are out of range, or the run can't be written as a scenario.
    pub fn new(session: &Session, settings: SearchSettings) -> Result<Self, SearchError> {
        settings.validate()?;
        let past = script::past_scenario(session)?;
        let opening = Opening::like_until(&past, session.seed(), Vec::new(), session.now().since(session.start()));
        let stage = SearchStage::Opening(Box::new(opening), origin::planned_files(session.scenario()));
        Ok(Self::with_stage(session, settings, stage))
    }

    /// Like [`Self::new`], but from the start of the session's scenario, before any of its planned commands.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn from_start(session: &Session, settings: SearchSettings) -> Result<Self, SearchError> {
        settings.validate()?;
        let opening = Opening::new(&script::design_scenario(session)?, session.seed());
        let stage = SearchStage::Opening(Box::new(opening), origin::planned_files(session.scenario()));
        Ok(Self::with_stage(session, settings, stage))
    }

    fn with_stage(session: &Session, settings: SearchSettings, stage: SearchStage) -> Self {
        let scenario = session.scenario();
        let name = (scenario.slug != scenario.failure_slug()).then(|| scenario.title.clone());
        Self { name, settings, shard: Shard::WHOLE, stage, is_stopped: false }
    }

    /// Tries only every `count`-th schedule, from the one with the number `first` on. The result is that of the whole
    /// search, if it is the shard with the lowest [`Coverage::schedules`], and among those with the lowest
    /// [`Counterexample::schedule`].
    #[must_use]
    pub fn with_shard(self, first: u64, count: u64) -> Self {
        Self { shard: Shard { first, stride: count.max(1) }, ..self }
    }

    /// Works while `has_time` returns true, and always makes some progress. Returns none once the search has ended.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        loop {
            let stage = core::mem::replace(&mut self.stage, SearchStage::Refused(SearchError::NoGoal));
            self.stage = self.step(stage).unwrap_or_else(SearchStage::Refused);
            if matches!(self.stage, SearchStage::Ended(..) | SearchStage::Refused(_)) {
                return None;
            }
            if !has_time() {
                let done = self.parts().map_or(0, |(explorer, _)| explorer.number);
                let count = |schedules| usize::try_from(schedules).unwrap_or(usize::MAX);
                return Some(Progress { done: count(done), total: count(self.settings.schedules) });
            }
        }
    }

    /// Tries no further schedule. [`Self::go_on`] then only shrinks what has been found.
    pub fn stop(&mut self) {
        self.is_stopped |= matches!(self.stage, SearchStage::Opening(..) | SearchStage::Exploring(_));
    }

    /// Whether it has found a failure. It may still be shrinking it.
    #[must_use]
    pub fn has_found(&self) -> bool {
        self.parts().is_some_and(|(_, shrinker)| shrinker.is_some())
    }

    /// The number of events that its trials have simulated.
    #[must_use]
    pub fn events(&self) -> u64 {
        self.parts().map_or(0, |(explorer, shrinker)| explorer.events + shrinker.map_or(0, |shrinker| shrinker.events))
    }

    /// The result so far; none if it has not yet reached the moment from which it searches.
    ///
    /// # Errors
    /// If the settings don't fit the run.
    pub fn result(&self) -> Result<Option<SearchResult>, SearchError> {
        if let SearchStage::Refused(error) = &self.stage {
            return Err(error.clone());
        }
        let Some((explorer, shrinker)) = self.parts() else { return Ok(None) };
        let has_ended = matches!(self.stage, SearchStage::Ended(..));
        let is_early = shrinker.is_some_and(|shrinker| !shrinker.is_fallback);
        let tried = explorer.number + u64::from(is_early && !explorer.is_opening);
        let mut coverage = Coverage::new(explorer, explorer.schedules.min(tried));
        if is_early && explorer.is_opening {
            coverage.note_opening_find();
        }
        let is_complete = is_early || explorer.is_exhausted();
        let found =
            shrinker.map(|shrinker| Counterexample::new(&explorer.origin, shrinker, self.name.as_deref(), has_ended));
        let counterexample = found.transpose()?.flatten();
        let mut sentences = Vec::new();
        if !is_complete {
            sentences.push("The search was stopped.".to_owned());
        }
        sentences.extend(counterexample.as_ref().map(|found| found.sentence.clone()));
        if !is_early && coverage.allows_loss() {
            let schedules = counted(coverage.schedules, "schedule");
            sentences.push(format!("This design can lose a write, although {schedules} didn't show it."));
            sentences.extend(coverage.bound_sentence());
        } else if !is_early {
            sentences.push(coverage.nothing_found(&explorer.allowed_goals));
            if explorer.origin.has_only_loads {
                sentences.extend(coverage.small_cases());
            }
            sentences.extend(coverage.bound_sentence());
            sentences.push("Other schedules may still fail.".to_owned());
        }
        Ok(Some(SearchResult { counterexample, coverage, is_complete, sentence: sentences.join(" ") }))
    }

    /// Works until the search has ended, and returns its result.
    ///
    /// # Errors
    /// If the settings don't fit the run.
    pub fn finish(&mut self) -> Result<SearchResult, SearchError> {
        loop {
            self.go_on(|| true);
            if let Some(result) = self.result()? {
                return Ok(result);
            }
        }
    }

    /// Starts to look for a remedy; none if it has found no failure.
    #[must_use]
    pub fn remedies(&self) -> Option<RemedySearch> {
        let (explorer, shrinker) = self.parts()?;
        let session = &explorer.origin.session;
        let past = script::run_scenario(session, session.now().since(session.start()), "", "").ok()?;
        RemedySearch::new(explorer, shrinker?, &self.settings, past)
    }

    fn parts(&self) -> Option<(&Explorer, Option<&Shrinker>)> {
        match &self.stage {
            SearchStage::Opening(..) | SearchStage::Refused(_) => None,
            SearchStage::Exploring(explorer) => Some((explorer, None)),
            SearchStage::Shrinking(explorer, shrinker) => Some((explorer, Some(shrinker))),
            SearchStage::Ended(explorer, shrinker) => Some((explorer, shrinker.as_deref())),
        }
    }

    fn step(&self, stage: SearchStage) -> Result<SearchStage, SearchError> {
        Ok(match stage {
            SearchStage::Opening(mut opening, planned) => {
                let opened = opening.go_on(|| false).map_err(|error| SearchError::NotAScenario(error.to_string()))?;
                let Some(opened) = opened else { return Ok(SearchStage::Opening(opening, planned)) };
                let origin = Origin::new(opened.session, &self.settings, &planned)?;
                let SearchSettings { schedules, seed, .. } = self.settings;
                SearchStage::Exploring(Box::new(Explorer::new(origin, schedules, seed, self.shard)))
            }
            SearchStage::Exploring(mut explorer) => {
                match if self.is_stopped { Explored::Exhausted } else { explorer.step() } {
                    Explored::Open => SearchStage::Exploring(explorer),
                    Explored::Exhausted => match explorer.fallback.take() {
                        Some((number, trial)) => {
                            SearchStage::Shrinking(explorer, Box::new(Shrinker::new(trial, number, true)))
                        }
                        None => SearchStage::Ended(explorer, None),
                    },
                    Explored::Failed(trial) => {
                        let shrinker = Box::new(Shrinker::new(trial, explorer.number, false));
                        SearchStage::Shrinking(explorer, shrinker)
                    }
                }
            }
            SearchStage::Shrinking(explorer, mut shrinker) => {
                if shrinker.step(&explorer.origin) {
                    SearchStage::Ended(explorer, Some(shrinker))
                } else {
                    SearchStage::Shrinking(explorer, shrinker)
                }
            }
            ended => ended,
        })
    }
}

impl Session {
    /// Searches from the current moment for a schedule that breaks the design. [`Search`] does the same incrementally.
    ///
    /// # Errors
    /// If the settings are out of range or don't fit the run.
    pub fn search(&self, settings: SearchSettings) -> Result<SearchResult, SearchError> {
        Search::new(self, settings)?.finish()
    }
}
