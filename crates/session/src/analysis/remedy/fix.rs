//! A fix: a list of changes, from which its words, its cost and every run with it are derived.

use std::sync::Arc;

use replicarium_engine::notation::Names;
use replicarium_engine::replication::{ControlRemedy, PolicyRemedy};
use replicarium_engine::text::listed;
use replicarium_engine::world::Command;
use replicarium_scenario::embedding::without_entry;
use replicarium_scenario::{Override, Scenario, TimedCommand};

use super::change::RemedyChange;
use super::setting::overrides_between;
use super::system;
use crate::session::Session;

/// Everything that has to change in a design, so that a trouble is gone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fix {
    pub(super) changes: Vec<RemedyChange>,
    pub(super) vocabulary: Vocabulary,
}

/// What the words of a change depend on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Vocabulary {
    pub names: Names,
    /// What the protocol calls its primary.
    pub leader: &'static str,
    /// The title of the real database that the design models.
    pub system: Option<&'static str>,
    pub has_automatic_failover: bool,
}

impl Fix {
    /// The changes, in the order in which they are made.
    #[must_use]
    pub fn changes(&self) -> &[RemedyChange] {
        &self.changes
    }

    /// Each change as an imperative in lower case.
    #[must_use]
    pub fn clauses(&self) -> Vec<String> {
        let Vocabulary { names, leader, has_automatic_failover, .. } = &self.vocabulary;
        let clause = |change: &RemedyChange| match change {
            RemedyChange::Rule(PolicyRemedy::Control(ControlRemedy::AutomaticFailover)) if *has_automatic_failover => {
                "promote no server by hand, and rely on automatic failover".to_owned()
            }
            change => names.apply(change.clause(leader)),
        };
        self.changes.iter().map(clause).collect()
    }

    /// All changes as a name, such as "Keep 2 copies of draft.txt".
    #[must_use]
    pub fn title(&self) -> String {
        let clauses = listed(&self.clauses());
        let mut letters = clauses.chars();
        letters.next().into_iter().flat_map(char::to_uppercase).chain(letters).collect()
    }

    /// Two sentences: what to change, and what that costs. `observed` is a further cost that a run has shown.
    pub(crate) fn advice(&self, observed: Option<&str>) -> String {
        let has_rule = self.changes.iter().any(|one| matches!(one, RemedyChange::Rule(_) | RemedyChange::Setting(_)));
        let system = self.vocabulary.system.filter(|_| has_rule);
        let caveat =
            system.map_or_default(|system| format!(" (a setting of the simulator, which {system} may not have)"));
        let known = self.changes.iter().filter(|change| !change.is_speculative() || change.weakens());
        let mut costs: Vec<String> = Vec::new();
        // "Slower writes" is not repeated beside "slower writes across zones".
        for cost in known.map(|change| change.cost(self.vocabulary.leader)) {
            costs.retain(|other| !cost.starts_with(other));
            if !costs.iter().any(|other| other.starts_with(&cost)) {
                costs.push(cost);
            }
        }
        costs.extend(observed.map(str::to_owned));
        let cost = match costs.len() {
            0 => "Its cost was not measured.".to_owned(),
            _ => self.vocabulary.names.apply(format!("The cost is {}.", costs.join(", plus "))),
        };
        format!("{}{caveat}. {cost}", self.title())
    }

    /// The scenario with the changes, also in its plan. None if no overrides of its text make them, so that the run could
    /// be neither saved nor shared.
    #[must_use]
    pub fn applied_to(&self, original: &Arc<Scenario>) -> Option<Arc<Scenario>> {
        if self.changed(original) == **original {
            return Some(Arc::clone(original));
        }
        let is_dropped = |timed: &TimedCommand| self.translate(std::slice::from_ref(timed)).is_empty();
        let mut scenario = Scenario::clone(original);
        while let Some(index) = scenario.plan.iter().position(is_dropped) {
            let removal = without_entry(&scenario, index + 1)?;
            scenario = scenario.set(&removal.key, &removal.value).ok()?;
        }
        let overrides = [&scenario.overrides[..], &self.overrides(&scenario)?].concat();
        let changed = Scenario::parse_with(&original.file_name(), &original.source, &overrides).ok()?;
        // The entries of the text need not be in the order of the plan.
        let expected = self.translate(&original.plan);
        let has_same_times = changed.plan.iter().map(|timed| timed.at).eq(expected.iter().map(|timed| timed.at));
        has_same_times.then(|| Arc::new(changed))
    }

    /// The equivalent commands in a run with the changes. Some may be dropped.
    #[must_use]
    pub fn translate(&self, commands: &[TimedCommand]) -> Vec<TimedCommand> {
        let translate = |TimedCommand { at, command }: TimedCommand| {
            let command = self.changes.iter().try_fold(command, |command, change| change.translate(command))?;
            Some(TimedCommand { at, command })
        };
        commands.iter().cloned().filter_map(translate).collect()
    }

    /// The commands that make the changes in a running cluster. None if one of them takes a new run.
    #[must_use]
    pub fn commands(&self, session: &Session) -> Option<Vec<Command>> {
        let mut commands = Vec::new();
        for change in &self.changes {
            commands.extend(change.commands(session)?);
        }
        Some(commands)
    }

    /// The scenario with the changes, whose text stays as it is.
    pub(crate) fn changed(&self, scenario: &Scenario) -> Scenario {
        let mut changed = system::changed(scenario, &self.changes).unwrap_or_else(|| scenario.clone());
        changed.plan = self.translate(&scenario.plan);
        // Where the copies go depends on the number of servers.
        let (servers, others): (Vec<_>, Vec<_>) = self.changes.iter().partition(|change| change.adds_server());
        for change in servers.into_iter().chain(others) {
            change.apply(&mut changed);
        }
        changed
    }

    /// None if overrides alone can't make the changes.
    pub(crate) fn overrides(&self, scenario: &Scenario) -> Option<Vec<Override>> {
        overrides_between(scenario, &self.changed(scenario), &self.changes)
    }

    pub(crate) fn is_speculative(&self) -> bool {
        self.changes.iter().any(RemedyChange::is_speculative)
    }

    /// How many copies it gives a file, if it changes that.
    pub(crate) fn copies(&self, file: &str) -> Option<u8> {
        self.changes.iter().filter_map(|change| change.copies(file)).max()
    }
}
