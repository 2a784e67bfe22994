//! Grades every design that a build challenge allows, so that its author sees which ones pass.

use std::sync::Arc;

use replicarium_engine::text::quoted;
use replicarium_scenario::{Override, Scenario};

use crate::authoring::setting_values::possible_values;
use crate::exercise::Exercise;
use crate::exercise::allowed::Limits;
use crate::grading::grade::Grading;
use crate::grading::secret::Secret;
use crate::submission::Submission;

/// The most combinations of values that are parsed.
const COMBINATIONS_LIMIT: usize = 5_000;
/// The most valid designs that are graded.
const DESIGNS_LIMIT: usize = 500;

/// The result of grading every allowed design.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Designs {
    /// How many different designs the exercise allows.
    pub allowed: usize,
    /// Those that meet every criterion.
    pub passing: Vec<PassingDesign>,
}

/// A design that meets every criterion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PassingDesign {
    /// The value of each allowed setting.
    pub overrides: Vec<Override>,
    /// Whether the exercise lists it as a solution.
    pub is_solution: bool,
}

/// Why the allowed designs can't be enumerated.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DesignsError {
    /// A design may include commands, at any time.
    #[error("a design may include commands")]
    Commands,
    /// This setting is a time, a list, a table or a number without a small bound.
    #[error("{} has too many possible values", quoted(.0))]
    OpenSetting(String),
    /// The settings have too many combinations.
    #[error("the settings have too many combinations")]
    TooMany,
}

impl Exercise {
    /// Grades every design that `[allow]` and `[limits]` permit, in this variant.
    ///
    /// # Errors
    /// If there are too many.
    pub fn designs(&self) -> Result<Designs, DesignsError> {
        let designs = self.allowed_designs()?;
        // Each design names every allowed setting, also those that it leaves unchanged.
        let unlimited = Self { limits: Limits { settings: None, ..self.limits }, ..self.clone() };
        let solutions: Vec<_> = self.solutions.iter().filter_map(|trial| self.varied(&trial.overrides).ok()).collect();
        let allowed = designs.len();
        let passing = designs.into_iter().filter(|design| unlimited.is_passed_by(design)).map(|overrides| {
            let is_solution = self.varied(&overrides).is_ok_and(|own| solutions.iter().any(|one| is_same(one, &own)));
            PassingDesign { overrides, is_solution }
        });
        Ok(Designs { allowed, passing: passing.collect() })
    }

    fn allowed_designs(&self) -> Result<Vec<Vec<Override>>, DesignsError> {
        if !self.allowed.commands.is_empty() {
            return Err(DesignsError::Commands);
        }
        // Each combination, with the number of settings that it changes.
        let mut combinations: Vec<(Vec<Override>, u32)> = vec![(Vec::new(), 0)];
        for key in &self.allowed.settings {
            let values = possible_values(&self.scenario, key).ok_or_else(|| DesignsError::OpenSetting(key.clone()))?;
            if combinations.len() * values.len() > COMBINATIONS_LIMIT {
                return Err(DesignsError::TooMany);
            }
            let mut longer = Vec::new();
            for value in values {
                let is_change = !self.scenario.set(key, &value).is_ok_and(|varied| is_same(&varied, &self.scenario));
                let setting = [Override { key: key.clone(), value }];
                longer.extend(
                    combinations.iter().map(|(others, changes)| {
                        ([others.as_slice(), &setting].concat(), changes + u32::from(is_change))
                    }),
                );
            }
            longer.retain(|(_, changes)| self.limits.settings.is_none_or(|most| *changes <= most));
            combinations = longer;
        }
        let limits = Limits { settings: None, ..self.limits };
        let mut designs = Vec::new();
        let mut scenarios = Vec::<Arc<Scenario>>::new();
        for (overrides, _) in combinations {
            let Ok(scenario) = self.varied(&overrides) else { continue };
            let is_allowed = self.allowed.check(limits, &scenario, &overrides, &[]).is_ok();
            if is_allowed && !scenarios.iter().any(|known| is_same(known, &scenario)) {
                scenarios.push(scenario);
                designs.push(overrides);
            }
            if designs.len() > DESIGNS_LIMIT {
                return Err(DesignsError::TooMany);
            }
        }
        Ok(designs)
    }

    fn is_passed_by(&self, overrides: &[Override]) -> bool {
        let submission = Submission { overrides: overrides.to_vec(), ..Submission::new(self) };
        let Ok(mut grading) = Grading::new(self, &submission, &Secret::default()).map(Grading::without_causes) else {
            return false;
        };
        while grading.first_missed().is_none() && grading.step().is_ok_and(|progress| progress.is_some()) {}
        let grade = grading.finish();
        grade.criteria.iter().take(self.criteria.len()).filter(|one| one.passed).count() == self.criteria.len()
    }
}

pub(crate) fn is_same(one: &Scenario, other: &Scenario) -> bool {
    (&one.settings, &one.files, &one.plan, &one.chaos) == (&other.settings, &other.files, &other.plan, &other.chaos)
        && (&one.backups, &one.services) == (&other.backups, &other.services)
}
