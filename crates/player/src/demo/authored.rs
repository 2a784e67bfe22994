//! What an export keeps of the author's own file: its description and its variations.

use std::collections::BTreeSet;

use replicarium_engine::sim::Time;
use replicarium_engine::text::listed;
use replicarium_scenario::{Scenario, TimedCommand, toml_string};
use replicarium_session::Session;

use super::is_own;
use super::undone::authored_variations;

const ENTRY: &str = "\n[[at]]\n";

pub(super) fn description(scenario: &Scenario) -> String {
    let fields = [("teaches", &scenario.teaches), ("story", &scenario.story), ("invitation", &scenario.invitation)];
    let written = fields.into_iter().filter(|(_, text)| is_own(scenario) && !text.is_empty());
    written.map(|(key, text)| [key, " = ", &toml_string(text), "\n"].concat()).collect()
}

/// Whether the author's steps still describe the variations of this run.
pub(super) fn is_as_written(run: &Session) -> bool {
    run.commands().is_empty() && run.scenario().overrides.is_empty() && run.seed() == run.scenario().seed
}

/// An exported scenario with the variations of the original. None if they would mean something else there: the export
/// numbers its plan anew, and has an active variation and the random faults built in.
pub(super) fn with_variations(text: &str, run: &Session, plan: &[TimedCommand]) -> Option<String> {
    let scenario = run.scenario();
    let count = authored_variations(scenario);
    let mut settings = scenario.tries.iter().flat_map(|one| &one.settings);
    let changes_plan = settings.any(|setting| setting.key.starts_with("at"));
    if !is_own(scenario) || count == 0 || scenario.variation.is_some() || scenario.chaos.is_some() || changes_plan {
        return None;
    }
    let varied: Vec<Scenario> = (1..=count).map(|number| scenario.varied(Some(number)).ok()).collect::<Option<_>>()?;
    let mut without = vec![BTreeSet::new(); varied.len()];
    let mut entries = text.split(ENTRY);
    let mut named = entries.next()?.to_owned();
    for timed in plan {
        let planned = TimedCommand { at: Time::ZERO + timed.at.since(run.start()), command: timed.command.clone() };
        let omits = |number: &usize| scenario.plan.contains(&planned) && !varied[number - 1].plan.contains(&planned);
        let numbers: Vec<usize> = (1..=varied.len()).filter(omits).collect();
        named.push_str(ENTRY);
        if !numbers.is_empty() {
            let name = format!("not in {}", listed(&numbers));
            named.extend(["name = ", &toml_string(&name), "\n"]);
            for number in numbers {
                without[number - 1].insert(name.clone());
            }
        }
        named.push_str(entries.next()?);
    }
    let without: Vec<Vec<String>> = without.into_iter().map(Vec::from_iter).collect();
    entries.next().is_none().then(|| named + &scenario.variations_text(&without, is_as_written(run)))
}
