//! The cheapest change of the design after which the search no longer finds its failure.
//!
//! Repeating the failing run with a change proves nothing: its faults are timed to the microsecond, so any change of the
//! timing would seem to help.

use std::sync::Arc;

use replicarium_engine::replication::counted;
use replicarium_engine::sim::Span;
use replicarium_scenario::{Override, Scenario};

use super::coverage::{Coverage, with_faults};
use super::explorer::{Explored, Explorer};
use super::origin::Origin;
use super::schedule::{Decision, Ending, Schedule};
use super::settings::{SearchGoal, SearchSettings};
use super::shrink::Shrinker;
use super::space::Counts;
use super::trial::Trial;
use crate::analysis::why::Candidates;
use crate::analysis::{Progress, RemedyChange, Trouble};
use crate::session::{Opening, Session};

/// The fewest and the most schedules that confirm a change, unless the search itself had fewer.
const FEWEST_SCHEDULES: u64 = 2_000;
const MOST_SCHEDULES: u64 = 15_000;
/// Between those, a change is confirmed with this many times the schedules that the failure took to find.
const MARGIN: u64 = 3;

/// A change after which the search finds no such failure.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct SearchRemedy {
    /// One change or two, or up to four of a real database.
    pub changes: Vec<RemedyChange>,
    /// The overrides that make the changes; empty if overrides alone can't.
    pub settings: Vec<Override>,
    /// What to change, and what it costs.
    pub advice: String,
    /// What the search tried with the change.
    pub coverage: Coverage,
}

enum Stage {
    Next,
    Opening(Box<Opening>),
    /// Checks that the design still serves, and then tries the schedule that failed without the change.
    Repeating(Box<Explorer>, Box<Trial>, bool),
    Exploring(Box<Explorer>),
    Ended,
}

/// A search for a remedy for a [`Counterexample`](super::Counterexample). It can be dropped at any time.
pub struct RemedySearch {
    /// The run up to the origin.
    scenario: Arc<Scenario>,
    until: Span,
    settings: SearchSettings,
    /// The failing schedule before it was shrunk.
    failed: Schedule,
    /// The number of faults after it was shrunk.
    needed_faults: usize,
    candidates: Candidates,
    /// The index of the candidate in progress.
    next: usize,
    stage: Stage,
    remedy: Option<SearchRemedy>,
}

impl RemedySearch {
    pub(super) fn new(
        explorer: &Explorer,
        shrinker: &Shrinker,
        settings: &SearchSettings,
        past: Arc<Scenario>,
    ) -> Option<Self> {
        let (origin, found) = (&explorer.origin, &shrinker.best);
        let goal = found.failure?.goal;
        let file = &origin.targets[found.schedule.target].name;
        let trouble = match goal {
            SearchGoal::LostWrite => Trouble::Lost,
            SearchGoal::Outage => Trouble::Failed,
            SearchGoal::Invariant | SearchGoal::Linearizability => Trouble::Inconsistent,
        };
        let mut settings = settings.clone();
        (settings.goals, settings.kinds, settings.file) = (vec![goal], Some(origin.kinds.clone()), Some(file.clone()));
        settings.schedules =
            settings.schedules.min(shrinker.number.saturating_mul(MARGIN).clamp(FEWEST_SCHEDULES, MOST_SCHEDULES));
        Some(Self {
            candidates: Candidates::recommended(&found.session, &past, file, trouble),
            scenario: past,
            until: origin.session.now().since(origin.session.start()),
            failed: Schedule { target: 0, ..explorer.schedule(shrinker.number) },
            needed_faults: found.faults,
            settings,
            next: 0,
            stage: Stage::Next,
            remedy: None,
        })
    }

    /// Works while `has_time` returns true, and always makes some progress. Returns none once the search has ended.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Option<Progress> {
        loop {
            let stage = core::mem::replace(&mut self.stage, Stage::Ended);
            self.stage = self.step(stage).unwrap_or_else(|| {
                self.next += 1;
                Stage::Next
            });
            if matches!(self.stage, Stage::Ended) {
                return None;
            }
            if !has_time() {
                return Some(Progress { done: self.next, total: self.candidates.sets.len() });
            }
        }
    }

    /// The remedy, once one is confirmed.
    #[must_use]
    pub fn remedy(&self) -> Option<&SearchRemedy> {
        self.remedy.as_ref()
    }

    /// The result so far, in a few sentences.
    #[must_use]
    pub fn sentence(&self) -> String {
        let noun = self.settings.goals.first().map_or("failure", |goal| goal.noun());
        match (&self.remedy, &self.stage, self.next) {
            (Some(remedy), ..) => format!(
                "{} With this change, the search found no {noun} in {} {}. It looked for no other failure.",
                remedy.advice,
                counted(remedy.coverage.schedules, "schedule"),
                with_faults(remedy.coverage.most_faults())
            ),
            (None, Stage::Ended, 0) => "There is no change of the settings to try.".to_owned(),
            (None, Stage::Ended, tested) => {
                format!(
                    "No remedy was found in {}. With each, the search still found some {noun}, perhaps with another cause, or no write succeeded.",
                    counted(tested as u64, "tested change")
                )
            }
            (None, ..) => "The search for a remedy was stopped before it confirmed one.".to_owned(),
        }
    }

    /// The next stage; none if the candidate has failed.
    fn step(&mut self, stage: Stage) -> Option<Stage> {
        // If no change withstands all the faults, one may still withstand as many as the failure took.
        if self.next == self.candidates.sets.len() && self.settings.faults > self.needed_faults {
            (self.next, self.settings.faults) = (0, self.needed_faults);
        }
        let Some(changes) = self.candidates.sets.get(self.next) else { return Some(Stage::Ended) };
        Some(match stage {
            Stage::Next => {
                let changed = Arc::new(self.candidates.changed(&self.scenario, changes));
                Stage::Opening(Box::new(Opening::like_until(&changed, changed.seed, Vec::new(), self.until)))
            }
            Stage::Opening(mut opening) => match opening.go_on(|| false).ok()? {
                Some(opened) => self.begin(opened.session)?,
                None => Stage::Opening(opening),
            },
            Stage::Repeating(explorer, mut trial, has_served) => {
                if !trial.step(&explorer.origin) {
                    Stage::Repeating(explorer, trial, has_served)
                } else if trial.failure.is_some() || !has_served && !trial.has_served(&explorer.origin) {
                    return None;
                } else if has_served {
                    Stage::Exploring(explorer)
                } else {
                    let trial = Box::new(Trial::new(&explorer.origin, self.failed.clone(), None));
                    Stage::Repeating(explorer, trial, true)
                }
            }
            Stage::Exploring(mut explorer) => match explorer.step() {
                Explored::Open => Stage::Exploring(explorer),
                Explored::Failed(_) => return None,
                Explored::Exhausted => {
                    let session = &explorer.origin.session;
                    self.remedy = Some(SearchRemedy {
                        changes: changes.clone(),
                        settings: self.candidates.overrides(&self.scenario, changes),
                        advice: session.named(self.candidates.advice(&self.scenario, changes, session)),
                        coverage: Coverage::of(&explorer, explorer.schedules),
                    });
                    Stage::Ended
                }
            },
            Stage::Ended => Stage::Ended,
        })
    }

    fn begin(&self, session: Session) -> Option<Stage> {
        let origin = Origin::new(session, &self.settings, &[]).ok().filter(|origin| !origin.goals.is_empty())?;
        let healthy = Schedule { target: 0, decisions: vec![Decision::RepairAll], ending: Ending::Probe };
        let trial = Box::new(Trial::new(&origin, healthy, None));
        let mut explorer = Explorer::new(origin, self.settings.schedules, self.settings.seed, (0, 1));
        // Schedules with one fault come first. They must not use up the budget if the failure took more.
        let Counts { faultless, singles, .. } = explorer.space.before(u64::MAX);
        if self.needed_faults > 1 {
            let schedules = self.settings.schedules + faultless + singles;
            explorer = Explorer::new(explorer.origin, schedules, self.settings.seed, (0, 1));
        }
        Some(Stage::Repeating(Box::new(explorer), trial, false))
    }
}
