//! The titles that the built-in scenarios' variations had in release fa610d4f. `--try` still takes them.

use replicarium_scenario::Scenario;

/// A line for each scenario: its name, and then its titles in the order of its variations.
const ALIASES: &str = include_str!("title_aliases.tsv");

/// The earlier titles of a scenario's variations. A file that only shares a built-in scenario's name has none.
pub fn of(scenario: &Scenario) -> Vec<&'static str> {
    let is_built_in = Scenario::by_slug(scenario.slug()).is_some_and(|known| known.source == scenario.source);
    if !is_built_in {
        return Vec::new();
    }
    let row = ALIASES.lines().filter_map(|line| line.split_once('\t')).find(|(slug, _)| *slug == scenario.slug());
    row.map_or_else(Vec::new, |(_, titles)| titles.split('\t').collect())
}
