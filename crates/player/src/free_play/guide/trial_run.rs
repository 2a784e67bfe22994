//! Plays the last step's trials on the table, one after the other, until one would lose a file.

use replicarium_table::advice::{Offer, Situation};
use replicarium_table::claim::{ClusterFact, TableClaim};
use replicarium_table::grid::request::ADD_SERVER;
use replicarium_table::trial::{ShownTrials, Trial};

use crate::free_play::step::{Advice, Step};

const TRIAL_MS: f64 = 1_500.0;
/// Each trial is shown for this share of the time of the one before, so that a large cluster ends soon too.
const SPEED_UP: f64 = 0.88;

#[derive(Clone)]
pub(crate) struct TrialRun {
    trials: Vec<Trial>,
    passed: usize,
    shown_ms: f64,
    due_ms: f64,
}

impl TrialRun {
    pub(crate) fn new(trials: Vec<Trial>) -> Self {
        Self { trials, passed: 0, shown_ms: 0.0, due_ms: TRIAL_MS }
    }

    fn failure(&self) -> Option<&Trial> {
        self.trials.get(self.passed).filter(|trial| !trial.lost.is_empty())
    }

    pub(crate) fn has_passed(&self) -> bool {
        self.passed == self.trials.len()
    }

    pub(crate) fn is_playing(&self) -> bool {
        !self.has_passed() && self.failure().is_none()
    }

    /// Returns whether the next trial is shown.
    pub(crate) fn tick(&mut self, frame_ms: f64) -> bool {
        self.shown_ms += frame_ms;
        let before = self.passed;
        while self.is_playing() && self.shown_ms >= self.due_ms {
            self.passed += 1;
            self.shown_ms -= self.due_ms;
            self.due_ms *= SPEED_UP;
        }
        self.passed > before
    }

    pub(crate) fn shown(&self) -> ShownTrials {
        let current = self.trials.get(self.passed).cloned();
        ShownTrials { passed: self.trials[..self.passed].to_vec(), current, attack: Vec::new() }
    }

    pub(crate) fn claim(&self) -> TableClaim {
        TableClaim::Cluster(match self.failure() {
            Some(trial) => ClusterFact::WouldLose(trial.clone()),
            None if self.has_passed() => ClusterFact::SurvivesAnyPair,
            None => ClusterFact::TryingPairs,
        })
    }

    /// None once every trial has passed. The advice points at the cure, and leaves it to the visitor.
    pub(crate) fn advice(&self, situation: &Situation<'_>) -> Option<Advice> {
        let Some(trial) = self.failure() else {
            return if self.is_playing() { Some(Advice::default()) } else { None };
        };
        let file = trial.lost.iter().min_by_key(|file| trial.restorable.contains(file))?;
        let mut advice = Advice::from_table(situation.second_copy(situation.grid.row(file)?));
        advice.offer = Some(Offer { label: "Try again".to_owned(), step: Step::TryPairs });
        if advice.meant == Some(ADD_SERVER) {
            advice.meant = None;
        }
        Some(advice)
    }
}
