//! Whether what a lesson shows can be watched: an eye that comes from the text needs a moment before something happens, and
//! another one to see what comes of it.

use replicarium_engine::sim::{Span, Time};

use super::findings::Findings;
use super::pace::Observation;
use super::task::Exercise;

/// The least time that a watcher has before a deed, and after it.
const LEAST: Span = Span::from_millis(1_000);

/// Looks at each deed that comes while the learner watches.
pub(super) fn check(exercise: &Exercise, seed: u64, findings: &mut Findings) {
    let Some(observation) = &exercise.observation else { return };
    let begins = exercise.predict.as_ref().and_then(|question| question.at).unwrap_or_default();
    let mut before = begins;
    for deed in deeds(exercise, observation, begins) {
        if observation.watched(before, deed) < LEAST {
            let since = if before == begins {
                "the run goes on".to_owned()
            } else {
                format!("what happens at {}", clock(before))
            };
            let message = format!(
                "nobody can watch what happens at {}: it comes less than a second after {since}; show it slower",
                clock(deed)
            );
            findings.add_under(seed, "observe.speed", message);
        }
        before = deed;
    }
    if before != begins && observation.watched(before, observation.until) < LEAST {
        let deed = clock(before);
        findings.add_under(
            seed,
            "observe.speed",
            format!("the run stands less than a second after what happens at {deed}"),
        );
    }
}

/// When something is done while the run is watched; what is done in one moment is one deed.
fn deeds(exercise: &Exercise, observation: &Observation, begins: Span) -> Vec<Span> {
    let times = exercise.scenario.plan.iter().map(|timed| timed.at.since(Time::ZERO));
    let mut deeds: Vec<Span> = times.filter(|at| begins <= *at && *at <= observation.until).collect();
    deeds.sort_unstable();
    deeds.dedup();
    deeds
}

/// A moment as the page's clock shows it.
fn clock(moment: Span) -> String {
    (Time::ZERO + moment).to_string()
}
