//! The search for what a real database would lose. It runs the experiment of each kind of failure, with a steady load
//! and an operator.

mod answer;
mod courses;
mod deployment;
mod doubt;
mod failure;
mod impact;
mod outcome;
mod remedy;
mod row;
mod story;

use std::mem::discriminant;
use std::rc::Rc;

use replicarium_systems::{Configuration, Reading};

pub use self::answer::{DatabaseAnswer, DatabaseRow};
pub use self::deployment::DatabaseError;
use self::deployment::Deployment;
pub use self::doubt::Doubt;
use self::doubt::Unknowns;
pub use self::failure::DatabaseFailure;
pub use self::impact::{DataLoss, WriteOutage};
pub use self::remedy::DatabaseRemedy;
use self::remedy::RemedyTrials;
use self::row::RowSearch;
use crate::analysis::experiment::Trial;
use crate::session::Opening;

enum DatabaseStage {
    Searching(Box<RowSearch>),
    Shrinking(Box<RowSearch>, Box<Trial>),
    Replaying(Box<RowSearch>, Box<Trial>, Box<Opening>),
    /// For the row with this index.
    Remedying(usize, Box<RemedyTrials>),
    Ended,
}

/// A search for what a configuration would lose. It finds all rows first, and then their remedies.
pub struct DatabaseSearch {
    deployment: Rc<Deployment>,
    failures: Vec<DatabaseFailure>,
    finds_remedies: bool,
    unknowns: Unknowns,
    answer: DatabaseAnswer,
    stage: DatabaseStage,
}

impl DatabaseSearch {
    /// Starts a search of the model alone, whose replicas keep up. For a real database, use [`Self::of_reading`].
    ///
    /// # Errors
    /// If the settings don't fit together, or exceed a limit of the model.
    pub fn new(configuration: &Configuration) -> Result<Self, DatabaseError> {
        let deployment = Rc::new(Deployment::new(configuration)?);
        let failures =
            DatabaseFailure::ALL.iter().copied().filter(|failure| failure.applies_to(&deployment.preset)).collect();
        let answer = DatabaseAnswer::new(&deployment);
        let unknowns = Unknowns::default();
        let mut search =
            Self { deployment, failures, finds_remedies: true, unknowns, answer, stage: DatabaseStage::Ended };
        search.stage = search.next_row();
        Ok(search)
    }

    /// Starts a search for what was read, with its assumptions, its gaps and the server's present fault.
    ///
    /// # Errors
    /// As [`Self::new`].
    pub fn of_reading(reading: &Reading) -> Result<Self, DatabaseError> {
        let mut search = Self::new(&reading.configuration)?;
        search.unknowns = Unknowns::new(reading);
        search.answer.assumptions = reading.assumptions();
        search.answer.has_unread_input = reading.may_hide_a_loss();
        search.answer.present_fault.clone_from(&reading.present_fault);
        Ok(search)
    }

    /// Sets whether it looks for remedies, which takes most of the time. It does by default.
    #[must_use]
    pub fn with_remedies(self, finds_remedies: bool) -> Self {
        Self { finds_remedies, ..self }
    }

    /// Works while `has_time` returns true, and always makes some progress. Returns whether the search has ended.
    ///
    /// # Errors
    /// If a run can't be written as a scenario.
    pub fn go_on(&mut self, mut has_time: impl FnMut() -> bool) -> Result<bool, DatabaseError> {
        loop {
            let stage = core::mem::replace(&mut self.stage, DatabaseStage::Ended);
            self.stage = self.step(stage)?;
            let has_ended = matches!(self.stage, DatabaseStage::Ended);
            if has_ended || !has_time() {
                return Ok(has_ended);
            }
        }
    }

    /// Works until the search has ended.
    ///
    /// # Errors
    /// As [`Self::go_on`].
    pub fn finish(mut self) -> Result<DatabaseAnswer, DatabaseError> {
        self.go_on(|| true)?;
        Ok(self.answer)
    }

    /// The answer so far.
    #[must_use]
    pub fn answer(&self) -> &DatabaseAnswer {
        &self.answer
    }

    /// The titles of the rows that are still to come.
    #[must_use]
    pub fn pending_rows(&self) -> Vec<String> {
        let pending = self.failures.iter().skip(self.answer.rows.len());
        pending.map(|failure| answer::title(*failure, &self.deployment.preset)).collect()
    }

    /// How many rows are final, with their remedy or without one.
    #[must_use]
    pub fn finished_rows(&self) -> usize {
        match self.stage {
            DatabaseStage::Searching(_) | DatabaseStage::Shrinking(..) | DatabaseStage::Replaying(..) => 0,
            DatabaseStage::Remedying(index, _) => index,
            DatabaseStage::Ended => self.answer.rows.len(),
        }
    }

    fn step(&mut self, mut stage: DatabaseStage) -> Result<DatabaseStage, DatabaseError> {
        let has_ended = match &mut stage {
            DatabaseStage::Searching(search) => search.step(),
            DatabaseStage::Shrinking(_, trial) => trial.step(),
            DatabaseStage::Replaying(search, shown, opening) => {
                let opened = opening.go_on(|| false).map_err(|error| DatabaseError(error.to_string()))?;
                let Some(opened) = opened else { return Ok(stage) };
                self.answer.rows.push(DatabaseRow::new(search, self.unknowns, shown, &opened.session)?);
                return Ok(self.next_row());
            }
            DatabaseStage::Remedying(_, trials) => trials.step(),
            DatabaseStage::Ended => false,
        };
        Ok(match stage {
            DatabaseStage::Searching(search) if has_ended => {
                let deployment = &search.deployment;
                let Some(worst) = search.worst() else {
                    self.answer.conclude_unwritable(outcome::last_failure(deployment, search.rehearsal.run()));
                    self.failures.clear();
                    return Ok(DatabaseStage::Ended);
                };
                let trial = story::shrunk(deployment, search.failure, worst);
                DatabaseStage::Shrinking(search, Box::new(trial))
            }
            DatabaseStage::Shrinking(search, shrunk) if has_ended => {
                let deployment = &search.deployment;
                let is_alike = discriminant(&outcome::loss(deployment, &shrunk).0) == discriminant(&search.loss);
                let shown = match search.worst() {
                    Some(worst) if !is_alike => Box::new(worst.clone()),
                    _ => shrunk,
                };
                let replay = Box::new(story::replay(deployment, &shown));
                DatabaseStage::Replaying(search, shown, replay)
            }
            DatabaseStage::Remedying(index, trials) if has_ended => {
                self.answer.rows[index].remedy = trials.selection.best;
                self.next_remedy(index + 1)
            }
            stage => stage,
        })
    }

    fn next_row(&mut self) -> DatabaseStage {
        if let Some(failure) = self.failures.get(self.answer.rows.len()) {
            return DatabaseStage::Searching(Box::new(RowSearch::new(&self.deployment, *failure)));
        }
        self.answer.conclude(&self.deployment.preset);
        if self.finds_remedies { self.next_remedy(0) } else { DatabaseStage::Ended }
    }

    fn next_remedy(&self, first: usize) -> DatabaseStage {
        let next = self.answer.rows.iter().enumerate().skip(first).find(|(_, row)| row.has_loss());
        next.map_or(DatabaseStage::Ended, |(index, row)| {
            let both_need_backup = |other: &&DatabaseRow| row.failure.needs_backup() && other.failure.needs_backup();
            let earlier = self.answer.rows.iter().filter(both_need_backup).find_map(|other| other.remedy.as_ref());
            let trials = RemedyTrials::new(&self.answer.configuration, self.unknowns, row.failure, row.loss, earlier);
            DatabaseStage::Remedying(index, Box::new(trials))
        })
    }
}
