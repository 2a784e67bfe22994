//! Tests the remedies for a row by running its experiment again. One that only reduces the loss counts too.
//!
//! An experiment takes long, so all the safer changes are first made at once. They are then undone one by one, starting
//! with the most expensive, and only the needed ones stay. Added replicas are undone last, together with the settings
//! that wait for them.

use std::rc::Rc;

use replicarium_systems::Configuration;

use super::deployment::{Deployment, HOLD_LIMIT};
use super::doubt::Unknowns;
use super::failure::DatabaseFailure;
use super::impact::{DataLoss, WriteOutage};
use super::row::RowSearch;
use crate::analysis::remedy::{RemedyChange, Selection, Verdict};

/// Changes with which a kind of failure was searched again, and lost less.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct DatabaseRemedy {
    /// The configuration with the changes.
    pub configuration: Configuration,
    /// The changed settings, in the system's own syntax.
    pub lines: Vec<String>,
    /// The loss that remains.
    pub loss: DataLoss,
    /// The outage with the changes.
    pub outage: WriteOutage,
    /// Both of those in a sentence.
    pub effect: String,
    /// What the changes cost, in one sentence. Empty if no cost is known.
    pub cost: String,
    /// The names of the changed settings.
    names: Vec<&'static str>,
}

pub(super) struct RemedyTrials {
    original: Configuration,
    unknowns: Unknowns,
    failure: DatabaseFailure,
    loss: DataLoss,
    search: Option<RowSearch>,
    /// The remedy of an earlier row, if both rows need a backup.
    earlier_backup: Option<Configuration>,
    pub selection: Selection<DatabaseRemedy>,
}

/// The length of a series of lost writes depends on the schedule, so a shorter one is no improvement.
fn severity(loss: DataLoss) -> DataLoss {
    if let DataLoss::Writes(_) = loss { DataLoss::Writes(replicarium_engine::sim::Span::ZERO) } else { loss }
}

impl RemedyTrials {
    pub(super) fn new(
        original: &Configuration,
        unknowns: Unknowns,
        failure: DatabaseFailure,
        loss: DataLoss,
        earlier_backup: Option<&DatabaseRemedy>,
    ) -> Self {
        Self {
            original: original.clone(),
            unknowns,
            failure,
            loss,
            search: None,
            earlier_backup: earlier_backup.map(|remedy| remedy.configuration.clone()),
            selection: Selection::for_database(original),
        }
    }

    /// None if the changes don't fit together, or would only keep the experiment from showing the failure.
    fn begin(&self, changes: &[RemedyChange]) -> Option<RowSearch> {
        let configuration = self.original.with_safeguards(changes.iter().filter_map(RemedyChange::safeguard))?;
        if configuration == self.original {
            return None;
        }
        let deployment = Deployment::new(&configuration).ok()?;
        let is_speculative = changes.iter().any(RemedyChange::is_speculative);
        let is_tested = self.failure.applies_to(&deployment.preset) && deployment.reaction_time() <= HOLD_LIMIT;
        (is_tested || !is_speculative).then(|| RowSearch::new(&Rc::new(deployment), self.failure))
    }

    /// Does one small unit of work, and returns whether the search has ended.
    pub(super) fn step(&mut self) -> bool {
        let Some(changes) = self.selection.current() else { return self.step_earlier_backup() };
        let Some(mut search) = self.search.take().or_else(|| self.begin(changes)) else {
            self.selection.conclude(Verdict::Fails);
            return false;
        };
        let has_ended = search.step();
        let loss = severity(search.loss);
        let helps = self.selection.best.as_ref().map_or(loss < severity(self.loss), |best| loss <= severity(best.loss));
        if helps && !has_ended {
            self.search = Some(search);
        } else if helps && search.worst().is_some() {
            self.selection.conclude(Verdict::Works(DatabaseRemedy::new(&self.original, self.unknowns, &search)));
        } else {
            self.selection.conclude(Verdict::Fails);
        }
        false
    }

    /// A database has one backup plan. If an earlier row's plan includes this row's, it is tested here too, and replaces
    /// this row's unless it does worse. Returns whether that test has ended.
    fn step_earlier_backup(&mut self) -> bool {
        let Some(best) = &mut self.selection.best else { return true };
        if let Some(earlier) = self.earlier_backup.take()
            && best.is_part_of(&earlier)
            && let Ok(deployment) = Deployment::new(&earlier)
        {
            self.search = Some(RowSearch::new(&Rc::new(deployment), self.failure));
        }
        let Some(search) = &mut self.search else { return true };
        if !search.step() {
            return false;
        }
        if search.worst().is_some() && search.loss <= best.loss && search.outage <= best.outage {
            *best = DatabaseRemedy::new(&self.original, self.unknowns, search);
        }
        true
    }
}

impl DatabaseRemedy {
    fn new(original: &Configuration, unknowns: Unknowns, search: &RowSearch) -> Self {
        let configuration = search.deployment.configuration.clone();
        let words = &search.deployment.preset.words;
        let names = original.system().settings().iter().map(|setting| setting.name);
        let names: Vec<&str> = names.filter(|name| configuration.text(name) != original.text(name)).collect();
        let loss = match search.loss {
            DataLoss::NotFound => "no loss is found".to_owned(),
            loss => format!("it loses {}", loss.text(words.write).to_ascii_lowercase()),
        };
        let mut effect = match search.outage {
            WriteOutage::NotFound => format!("Then {loss}."),
            outage => format!("Then {loss}, and writes stop {}.", outage.text(words.follower).to_ascii_lowercase()),
        };
        if let Some(doubt) = unknowns.loss_doubt(&search.deployment, search.failure, search.loss) {
            effect.extend([" It may lose more, because ", doubt.reason(), "."]);
        }
        let lines = names.iter().map(|name| configuration.instruction_code(name)).collect();
        let cost = configuration.total_cost(&names);
        Self { configuration, lines, loss: search.loss, outage: search.outage, effect, cost, names }
    }

    /// Whether the other configuration has all its changes, and more.
    fn is_part_of(&self, other: &Configuration) -> bool {
        *other != self.configuration && self.names.iter().all(|name| other.text(name) == self.configuration.text(name))
    }

    /// The steps that make the changes, as sentences. `manager` is what writes the servers' files, as a `Reading` names it.
    #[must_use]
    pub fn steps(&self, manager: Option<&str>) -> Vec<String> {
        self.configuration.steps(&self.names, manager)
    }

    /// The steps as one text.
    #[must_use]
    pub fn place(&self, manager: Option<&str>) -> String {
        self.steps(manager).join(" ")
    }
}
