//! What a search has shown, in plain words and with its limit.

use replicarium_engine::replication::{Property, counted};
use replicarium_engine::world::Command;
use replicarium_session::Session;
use replicarium_session::analysis::{Counterexample, SearchGoal, SearchResult};

/// The levels of the game, by the number of disks that may be destroyed.
const LEVELS: [&str; 4] = ["none", "one", "two", "three"];

/// The failure, or else what was tried without finding one.
pub(crate) fn sentence(result: &SearchResult) -> String {
    let SearchResult { counterexample, coverage, .. } = result;
    if let Some(found) = counterexample {
        return found.forecast.clone();
    }
    let runs = counted(coverage.schedules, "run");
    if !result.is_complete {
        return format!("The search was stopped after {runs}. That is too few to tell whether the design holds.");
    }
    if !coverage.goals.contains(&SearchGoal::LostWrite) {
        return result.sentence.clone();
    }
    let bound = coverage.bound_sentence().map_or_default(|bound| format!(" {bound}"));
    if coverage.allows_loss() {
        return format!("This design can lose a write, although {runs} with the chosen faults didn't show it.{bound}");
    }
    let limit = match coverage.destroyable_disks() {
        _ if coverage.faults == 0 => "without any fault".to_owned(),
        0 => "while every disk was kept".to_owned(),
        1 => "with at most one disk destroyed".to_owned(),
        count => format!(
            "with at most {} disks destroyed",
            LEVELS.get(count).map_or(count.to_string(), |word| (*word).to_owned())
        ),
    };
    let service = if coverage.goals.contains(&SearchGoal::Outage) { "the service always came back, and " } else { "" };
    coverage.scope.all_clear(&format!("In {runs}, {service}no acknowledged write was lost {limit}")) + &bound
}

/// The number of disks to destroy next, and its word, after a whole search has found nothing.
pub(crate) fn next_level(result: &SearchResult) -> Option<(usize, &'static str)> {
    let SearchResult { counterexample: None, is_complete: true, coverage, .. } = result else { return None };
    let now = coverage.destroyable_disks();
    let next = coverage.destroyable_disks() + 1;
    let can_rise = now > 0 && next <= coverage.faults && coverage.goals.contains(&SearchGoal::LostWrite);
    if can_rise { LEVELS.get(next).map(|word| (next, *word)) } else { None }
}

/// Why no change that the search has tried prevents a failure of this design.
pub(crate) fn lesson(found: &Counterexample, design: &Session) -> String {
    let mut destroyed = Vec::new();
    for timed in &found.scenario.plan {
        if let Command::Kill { server } | Command::Wipe { server } = timed.command
            && !destroyed.contains(&server)
        {
            destroyed.push(server);
        }
    }
    let reason = match found.goal {
        SearchGoal::LostWrite if destroyed.len() >= design.view().servers.len() => {
            "Every server lost its disk, and copies only help while one of them is left. That takes more servers, or a \
             backup somewhere else."
        }
        SearchGoal::LostWrite if !destroyed.is_empty() && design.description().has(Property::AnswersLocally) => {
            "A site acknowledges a write before any other site has it, so the write is lost if that site's disk dies \
             first. That is the price of taking writes while offline."
        }
        SearchGoal::LostWrite if !destroyed.is_empty() => {
            "A write survives only if, when it is acknowledged, it is on more disks than are then destroyed, and a \
             server that has it takes over."
        }
        SearchGoal::LostWrite => {
            "No disk was destroyed, so more copies don't help: the cluster itself dropped the write."
        }
        SearchGoal::Outage if !destroyed.is_empty() => {
            "The servers that are left can't be sure that they have every acknowledged write. So they refuse requests \
             rather than risk losing one."
        }
        _ => "The cause is in how the protocol works, or it takes more changes at once than the search tries.",
    };
    format!("No setting that the search tried prevents this. {reason}")
}
