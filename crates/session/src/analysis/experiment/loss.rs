//! Whether any of some failures can lose a write to one file.

use std::ops::ControlFlow;

use replicarium_engine::sim::ClientId;
use replicarium_engine::world::World;

use super::files::is_lost;
use super::{Experiment, Failure, Load, Rehearsal, Trial};

#[derive(Clone, Debug)]
pub(crate) struct LossSearch {
    file: String,
    rehearsal: Rehearsal,
    /// The next one is last.
    failures: Vec<Failure>,
    experiment: Option<Experiment<()>>,
}

impl LossSearch {
    pub(crate) fn new(world: &World, file: &str, failures: Vec<Failure>) -> Self {
        let file = file.to_owned();
        let rehearsal = Rehearsal::new(world, Load::from_files(world, std::slice::from_ref(&file), ClientId(1)));
        let failures = failures.into_iter().rev().map(|failure| failure.with_recovery(world)).collect();
        Self { file, rehearsal, failures, experiment: None }
    }

    /// Does one small unit of work. It breaks with each trial that `counts` and loses a write, and with none at its end.
    pub(crate) fn step(&mut self, counts: impl FnOnce(&Trial) -> bool) -> ControlFlow<Option<Trial>> {
        if let Some(experiment) = &mut self.experiment {
            let has_ended = experiment.step(|trial| (is_lost(&trial.world, &self.file) && counts(trial)).then_some(()));
            if let Some(((), trial)) = experiment.worst.take() {
                return ControlFlow::Break(Some(trial));
            }
            if has_ended {
                self.experiment = None;
            }
        } else if self.rehearsal.step() {
            let Some(failure) = self.failures.pop() else { return ControlFlow::Break(None) };
            self.experiment = Some(Experiment::new(&self.rehearsal, failure, |_| true));
        }
        ControlFlow::Continue(())
    }
}
