//! The experiment of one kind of failure, judged by its loss and its outage.

use std::rc::Rc;

use super::courses::measures_outage;
use super::deployment::Deployment;
use super::failure::DatabaseFailure;
use super::impact::{DataLoss, WriteOutage};
use super::outcome;
use crate::analysis::experiment::{Experiment, Rehearsal, Trial};

pub(super) struct RowSearch {
    pub deployment: Rc<Deployment>,
    pub failure: DatabaseFailure,
    /// The worst so far, which may come from different runs.
    pub loss: DataLoss,
    pub outage: WriteOutage,
    pub rehearsal: Rehearsal,
    /// None if no write succeeds even without a fault, and until that is known.
    pub experiment: Option<Experiment<(DataLoss, WriteOutage)>>,
}

impl RowSearch {
    pub(super) fn new(deployment: &Rc<Deployment>, failure: DatabaseFailure) -> Self {
        let keeps_machines = matches!(failure, DatabaseFailure::ProcessCrash | DatabaseFailure::Deletion);
        let own = keeps_machines.then(|| deployment.while_machines_run()).flatten();
        let deployment = own.map_or_else(|| Rc::clone(deployment), Rc::new);
        let rehearsal = Rehearsal::new(&deployment.session.world, deployment.load());
        let loss = DataLoss::NotFound;
        let outage = WriteOutage::NotFound;
        Self { deployment, failure, loss, outage, rehearsal, experiment: None }
    }

    /// The run with the worst loss, and among those with the worst outage.
    pub(super) fn worst(&self) -> Option<&Trial> {
        Some(&self.experiment.as_ref()?.worst.as_ref()?.1)
    }

    /// Does one small unit of work, and returns whether the search has ended.
    pub(super) fn step(&mut self) -> bool {
        let Some(experiment) = &mut self.experiment else {
            if !self.rehearsal.step() {
                return false;
            }
            let is_writable = self.rehearsal.writes().any(|(_, write, _)| write.acknowledged.is_some());
            let begin = || Experiment::new(&self.rehearsal, self.deployment.failure(self.failure), |_| true);
            self.experiment = is_writable.then(begin);
            return !is_writable;
        };
        experiment.step(|trial| {
            let loss = outcome::loss(&self.deployment, trial).0;
            let outage = outcome::outage(trial, measures_outage(self.failure, &trial.variant)).0;
            self.loss = self.loss.max(loss);
            self.outage = self.outage.max(outage);
            Some((loss, outage))
        })
    }
}
