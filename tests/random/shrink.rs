//! Shrinks a failure: removes commands, servers and settings as long as the same invariant still fails.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use replicarium_scenario::TimedCommand;
use replicarium_session::Session;

use super::model::Failure;
use super::scenario_file;
use super::trial::Trial;

/// How long shrinking may take.
const PATIENCE: Duration = Duration::from_secs(20);

/// A failing run in its smallest known form.
pub struct Shrunk<T> {
    pub trial: T,
    pub commands: Vec<TimedCommand>,
    pub failure: Failure,
}

/// Removes everything that the failure doesn't need.
pub fn shrink<T: Trial>(trial: &T, commands: Vec<TimedCommand>, failure: Failure) -> Shrunk<T> {
    let began = Instant::now();
    let mut smallest = Shrunk { trial: trial.clone(), commands, failure };
    // Shrinking only works if the replay fails in the same way as the original run.
    if !smallest.try_instead(trial.clone(), smallest.commands.clone()) {
        return smallest;
    }
    let mut size = smallest.commands.len().div_ceil(2);
    while size > 0 && began.elapsed() < PATIENCE {
        let mut from = 0;
        while from < smallest.commands.len() && began.elapsed() < PATIENCE {
            let mut fewer = smallest.commands.clone();
            fewer.drain(from..(from + size).min(fewer.len()));
            if !smallest.try_instead(smallest.trial.clone(), fewer) {
                from += size;
            }
        }
        size = if size == 1 { 0 } else { size.div_ceil(2) };
    }
    smallest.simplify_settings();
    smallest
}

impl<T: Trial> Shrunk<T> {
    fn try_instead(&mut self, trial: T, commands: Vec<TimedCommand>) -> bool {
        let found = trial.replay(&commands).1.filter(|found| found.invariant == self.failure.invariant);
        let Some(failure) = found else { return false };
        *self = Self { trial, commands, failure };
        true
    }

    fn simplify_settings(&mut self) {
        for change in T::SIMPLIFICATIONS {
            let mut trial = self.trial.clone();
            change(&mut trial);
            if trial.is_possible() {
                self.try_instead(trial, self.commands.clone());
            }
        }
    }

    /// Writes the run as a scenario file, and returns its path.
    pub fn write(&self) -> PathBuf {
        let from_start = || Session::new(&Arc::new(self.trial.scenario()), self.trial.seed());
        let session = self.trial.replay(&self.commands).0.unwrap_or_else(from_start);
        scenario_file::write(&self.trial, &session, &self.failure)
    }
}

#[cfg(feature = "mutations")]
#[test]
fn a_failure_of_a_scripted_run_is_shrunk_to_a_scenario_that_shows_it() {
    use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};
    use replicarium_scenario::Scenario;

    use super::leaderless::quorum::CARTS;
    use super::trial::Draw as _;

    break_on_purpose(Some(Mutation::DropSibling));
    let failing = |seed| {
        let trial = CARTS.draw(seed);
        let outcome = trial.generate();
        let failure = outcome.failure.filter(|failure| failure.invariant == "acknowledged-is-kept")?;
        Some(shrink(&trial, outcome.commands, failure))
    };
    let shrunk = (0..20).find_map(failing).expect("siblings are common");
    assert!(shrunk.commands.len() <= 10, "{} commands are left", shrunk.commands.len());
    let text = std::fs::read_to_string(shrunk.write()).expect("it was written");
    let scenario = Arc::new(Scenario::parse("shrunk.toml", &text).unwrap_or_else(|error| panic!("{error}")));
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    break_on_purpose(None);
    assert_eq!(session.violations().first().map(|violation| violation.invariant.name()), Some("acknowledged-is-kept"));
}
