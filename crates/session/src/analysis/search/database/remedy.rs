//! Tests the remedies for a row by running its experiment again. One that only reduces the loss counts too.

use std::rc::Rc;

use replicarium_systems::{Configuration, Safeguard};

use super::deployment::{Deployment, HOLD_LIMIT};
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
    /// What the changes cost in latency or availability, in sentences. Empty if they cost neither.
    pub cost: String,
    /// The names of the changed settings.
    names: Vec<&'static str>,
}

pub(super) struct RemedyTrials {
    original: Configuration,
    failure: DatabaseFailure,
    loss: DataLoss,
    search: Option<RowSearch>,
    pub selection: Selection<DatabaseRemedy>,
}

/// The length of a series of lost writes depends on the schedule, so a shorter one is no improvement.
fn severity(loss: DataLoss) -> DataLoss {
    if let DataLoss::Writes(_) = loss { DataLoss::Writes(replicarium_engine::sim::Span::ZERO) } else { loss }
}

impl RemedyTrials {
    pub(super) fn new(original: &Configuration, failure: DatabaseFailure, loss: DataLoss) -> Self {
        Self { original: original.clone(), failure, loss, search: None, selection: Selection::for_database(original) }
    }

    /// None if the changes don't fit together, or would only keep the experiment from showing the failure.
    fn begin(&self, changes: &[RemedyChange]) -> Option<RowSearch> {
        let mut configuration = self.original.clone();
        for (name, value) in changes.iter().filter_map(|change| change.safeguard()).flat_map(Safeguard::settings) {
            configuration.set(name, &value).ok()?;
        }
        let deployment = Deployment::new(&configuration).ok().filter(|_| configuration != self.original)?;
        let is_speculative = changes.iter().any(|change| change.is_speculative());
        let is_tested = self.failure.applies_to(&deployment.preset) && deployment.reaction_time() <= HOLD_LIMIT;
        (is_tested || !is_speculative).then(|| RowSearch::new(&Rc::new(deployment), self.failure))
    }

    /// Does one small unit of work, and returns whether the search has ended.
    pub(super) fn step(&mut self) -> bool {
        let Some(changes) = self.selection.current() else { return true };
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
            self.selection.conclude(Verdict::Works(DatabaseRemedy::new(&self.original, &search)));
        } else {
            self.selection.conclude(Verdict::Fails);
        }
        false
    }
}

impl DatabaseRemedy {
    fn new(original: &Configuration, search: &RowSearch) -> Self {
        let configuration = search.deployment.configuration.clone();
        let words = &search.deployment.preset.words;
        let names = original.system().settings().iter().map(|setting| setting.name);
        let names: Vec<&str> = names.filter(|name| configuration.text(name) != original.text(name)).collect();
        let loss = match search.loss {
            DataLoss::NotFound => "no loss is found".to_owned(),
            loss => format!("it loses {}", loss.text(words.write).to_ascii_lowercase()),
        };
        let effect = match search.outage {
            WriteOutage::NotFound => format!("Then {loss}."),
            outage => format!("Then {loss}, and writes stop {}.", outage.text(words.follower).to_ascii_lowercase()),
        };
        let lines = names.iter().map(|name| configuration.instruction(name)).collect();
        let prices = distinct(names.iter().map(|name| configuration.price(name)));
        let is_repeated =
            |price: &str| prices.iter().any(|other| *other != price && other.starts_with(price.trim_end_matches('.')));
        let cost = prices.iter().copied().filter(|price| !is_repeated(price)).collect::<Vec<_>>().join(" ");
        Self { configuration, lines, loss: search.loss, outage: search.outage, effect, cost, names }
    }

    /// The steps that make the changes, as sentences. `manager` is what writes the servers' files, as a `Reading` names it.
    #[must_use]
    pub fn steps(&self, manager: Option<&str>) -> Vec<String> {
        self.configuration.steps(&self.names, manager)
    }

    /// The same as one text.
    #[must_use]
    pub fn place(&self, manager: Option<&str>) -> String {
        self.steps(manager).join(" ")
    }
}

/// The texts that are not empty, each once.
fn distinct<T: AsRef<str> + PartialEq>(texts: impl Iterator<Item = T>) -> Vec<T> {
    let mut all = Vec::new();
    for text in texts {
        if !text.as_ref().is_empty() && !all.contains(&text) {
            all.push(text);
        }
    }
    all
}
