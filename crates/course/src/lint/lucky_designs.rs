//! Finds designs that pass a build challenge by luck: they meet its criteria, but not under more seeds.

use replicarium_engine::notation::shown;
use replicarium_engine::sim::Span;
use replicarium_engine::world::ledger::Verdict;
use replicarium_scenario::{Condition, Counted, Override, modern_key, parse_span};

use crate::exercise::criterion::{Criterion, Seeds};
use crate::exercise::tolerance::Tolerance;
use crate::exercise::{Exercise, Trial};

/// The maximum number of neighbouring designs that are graded.
const DESIGNS_LIMIT: usize = 16;
/// The further seeds begin here, far from those that authors choose.
const FIRST_SEED: u64 = 100_001;
/// How many further seeds check a criterion that has a range of seeds, and one that has none.
const MORE_SEEDS: u64 = 40;
const FEW_SEEDS: u64 = 3;

/// The allowed designs that differ from a solution or a wrong try by one step of one setting, the nearest first.
pub(crate) fn designs(exercise: &Exercise) -> Vec<Trial> {
    let trials = || exercise.solutions.iter().chain(&exercise.wrong);
    let mut candidates: Vec<Trial> = Vec::new();
    for step in 0..STEPS {
        for trial in trials() {
            for setting in &trial.overrides {
                candidates.extend(
                    stepped(&setting.value, step).map(|value| with(trial, Override { value, ..setting.clone() })),
                );
            }
        }
        if step == 0 {
            let settings = trials().flat_map(|trial| &trial.overrides);
            candidates
                .extend(settings.flat_map(|setting| exercise.solutions.iter().map(|one| with(one, setting.clone()))));
        }
    }
    let cluster = |trial: &Trial| {
        let scenario = exercise.varied(&trial.overrides).ok()?;
        exercise.check_attempt(&scenario, &trial.overrides, &trial.commands).ok()?;
        Some((scenario.settings.clone(), scenario.files.clone(), scenario.backups.clone(), trial.commands.clone()))
    };
    let mut known: Vec<_> = trials().filter_map(cluster).collect();
    let mut designs = Vec::new();
    for candidate in candidates {
        if let Some(cluster) =
            cluster(&candidate).filter(|cluster| designs.len() < DESIGNS_LIMIT && !known.contains(cluster))
        {
            known.push(cluster);
            designs.push(candidate);
        }
    }
    designs
}

fn with(trial: &Trial, setting: Override) -> Trial {
    let mut overrides = trial.overrides.clone();
    overrides.retain(|other| modern_key(&other.key) != modern_key(&setting.key));
    overrides.push(setting);
    Trial { overrides, misses: Vec::new(), ..trial.clone() }
}

const STEPS: usize = 4;

/// A value with its time or its number changed by one of the steps.
fn stepped(value: &str, step: usize) -> Option<String> {
    let start = value.find(|letter: char| letter.is_ascii_digit())?;
    let (before, rest) = value.split_at(start);
    if before.ends_with(char::is_alphabetic) {
        return None;
    }
    let (number, after) = rest.split_at(rest.find(['"', '\'', ',', '}', ']']).unwrap_or(rest.len()));
    let changed = match (number.trim().parse::<u64>(), parse_span(number.trim())) {
        (Ok(count), _) => [count.checked_add(1), count.checked_sub(1), None, None][step]?.to_string(),
        (Err(_), Some(time)) => {
            let micros = time.as_micros();
            shown(Span::from_micros([micros * 4, micros / 2, micros * 10, micros * 2][step]))
        }
        (Err(_), None) => return None,
    };
    Some(format!("{before}{changed}{after}"))
}

/// The exercise with its criteria under further seeds. A solution must meet all that secret seeds can reach. Any other
/// design must meet those about durability; on the others, some design always passes narrowly.
pub(crate) fn under_more_seeds(exercise: &Exercise, is_solution: bool) -> Exercise {
    let mut wider = exercise.clone();
    let keeps_data = |criterion: &Criterion| criterion.tolerance.as_ref().is_some_and(Tolerance::keeps_data);
    wider.criteria.retain(|criterion| {
        is_about_durability(criterion) || keeps_data(criterion) || (is_solution && criterion.seeds.is_some())
    });
    for criterion in &mut wider.criteria {
        let count = if criterion.seeds.is_some() && criterion.audit.is_none() { MORE_SEEDS } else { FEW_SEEDS };
        criterion.seeds = Some(Seeds { from: FIRST_SEED, to: FIRST_SEED + count - 1 });
    }
    wider
}

fn is_about_durability(criterion: &Criterion) -> bool {
    let is_about_loss = |condition: &Condition| match condition {
        Condition::Count { counted, most, .. } => {
            most.is_some() && matches!(counted, Counted::LostFiles | Counted::CorruptReads | Counted::BrokenInvariants)
        }
        Condition::Verdict { verdict, .. } => matches!(verdict, Verdict::Safe | Verdict::AtRisk),
        _ => false,
    };
    let keeps_data = |audit: &crate::exercise::criterion::Audited| {
        audit.harms.contains(&replicarium_session::analysis::Harm::LosesData)
    };
    criterion.invariants
        || criterion.audit.as_ref().is_some_and(keeps_data)
        || criterion.expectations.iter().any(|expectation| is_about_loss(&expectation.condition))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_changes_a_number_or_a_time_and_no_name() {
        let steps = |value: &str| (0..STEPS).filter_map(|step| stepped(value, step)).collect::<Vec<_>>();
        assert_eq!(steps("1"), ["2", "0"]);
        assert_eq!(steps("{ go_async = \"100 ms\" }")[..2], ["{ go_async = \"400 ms\" }", "{ go_async = \"50 ms\" }"]);
        assert!(steps("one server S1").is_empty() && steps("all").is_empty());
    }
}
