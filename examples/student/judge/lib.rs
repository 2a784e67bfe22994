//! Judges a student's protocol: runs it in clusters with faults, and checks the guarantees after each step.
//!
//! Each [`Story`] is a scenario whose faults are drawn from a seed. The checks are the engine's invariants, its ledger
//! and the scenario's expectations. A failing run is shrunk to the faults that the failure needs.

mod report;
mod shrink;
#[cfg(test)]
mod tests;

use core::ops::Range;
use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};

pub use report::Broken;

/// The interval between checks for a violation.
const STEP: Span = Span::from_millis(250);

/// A cluster with its client operations and faults.
#[derive(Clone, Copy, Debug)]
pub struct Story {
    /// The name of its file.
    pub name: &'static str,
    text: &'static str,
}

macro_rules! stories {
    ($($name:literal),+ $(,)?) => {
        [$(Story { name: $name, text: include_str!(concat!("stories/", $name, ".toml")) }),+]
    };
}

/// All stories, from the easiest to the hardest.
pub const STORIES: [Story; 6] =
    stories!["nothing-fails", "servers-crash", "the-power-fails", "messages-get-lost", "the-network-splits", "storm"];

/// A failed check.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Fault {
    /// The name of the invariant, or the number of the expectation.
    pub kind: String,
    /// When it was noticed.
    pub at: Time,
    /// Its time, measured from the start of the run.
    pub after: Span,
    /// What is wrong, in one sentence.
    pub sentence: String,
    /// Whether it shows only at the end of the run.
    pub is_at_end: bool,
}

impl Story {
    /// Judges the protocol with this scenario name under each seed.
    ///
    /// # Errors
    /// If a guarantee is violated. The error has the seed, the violation and the smallest run that shows it.
    ///
    /// # Panics
    /// If there is no such protocol.
    pub fn judge(&self, protocol: &str, seeds: Range<u64>) -> Result<(), Box<Broken>> {
        let scenario = Scenario::parse(&format!("{}.toml", self.name), &self.text.replace("student", protocol));
        let scenario = scenario.unwrap_or_else(|error| panic!("{error}"));
        for seed in seeds {
            // Turn the chaos into ordinary planned commands, so that shrinking can remove single faults.
            let chaos = scenario
                .chaos
                .iter()
                .flat_map(|chaos| chaos.schedule(&scenario.settings, &scenario.file_names(), seed));
            let drawn = Scenario { seed, chaos: None, ..scenario.clone() };
            let faults: Vec<_> = chaos.filter(|timed| timed.at <= Time::ZERO + scenario.until).collect();
            if let Some(fault) = shrink::run(&drawn, &faults).1 {
                return Err(Box::new(shrink::shrink(&drawn, faults, fault)));
            }
        }
        Ok(())
    }
}

/// Runs a scenario until a check fails, or to its end.
pub(crate) fn run_until_broken(scenario: Scenario) -> (Session, Option<Fault>) {
    let seed = scenario.seed;
    let until = scenario.until;
    let mut session = Session::new(&Arc::new(scenario), seed);
    let end = session.start() + until;
    while session.now() < end {
        session.advance(end.min(session.now() + STEP));
        if let Some(violation) = session.violations().first().cloned() {
            let kind = violation.invariant.name().to_owned();
            let sentence = violation.sentence;
            let after = violation.at.since(session.start());
            return (session, Some(Fault { kind, at: violation.at, after, sentence, is_at_end: false }));
        }
    }
    // The random faults are part of the plan here, and the cluster may refuse those.
    let expected = session.judge(&session.scenario().expectations).into_iter().enumerate();
    let failed = expected.filter(|(_, result)| result.fulfilment == Fulfilment::Failed);
    let failed = failed.map(|(number, result)| (format!("expectation {number}"), result.sentence));
    let unsettled = || session.check_settled().into_iter().map(|one| (one.invariant.name().to_owned(), one.sentence));
    let wrong = failed.chain(unsettled()).next();
    let fault = wrong.map(|(kind, sentence)| Fault { kind, at: end, after: until, sentence, is_at_end: true });
    (session, fault)
}
