//! The variations of a scenario that the learner has tried, and their outcomes.

use std::collections::BTreeMap;
use std::sync::Arc;

use replicarium_engine::sim::{Span, Time};
use replicarium_scenario::{Scenario, Try};
use replicarium_session::{Fulfilment, Session};

use super::question::{Choice, VariationOutcome};
use crate::labels;

/// The outcomes of one scenario's variations so far.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Attempts {
    /// The scenario's source text.
    source: Arc<str>,
    /// The outcome of each variation, by number.
    outcomes: BTreeMap<usize, VariationOutcome>,
    /// The seed to use when returning to the original scenario.
    seed: u64,
}

impl Attempts {
    pub(crate) fn new(session: &Session) -> Self {
        let mut attempts =
            Self { source: Arc::clone(&session.scenario().source), outcomes: BTreeMap::new(), seed: session.seed() };
        attempts.begin(session);
        attempts
    }

    /// Records the start of a session. Earlier outcomes are kept if the scenario is the same.
    pub(crate) fn begin(&mut self, session: &Session) {
        let scenario = session.scenario();
        if self.source != scenario.source {
            self.source = Arc::clone(&scenario.source);
            self.outcomes.clear();
        }
        match (scenario.variation, scenario.tried()) {
            (Some(number), Some(one)) => {
                if one.seed.is_none() {
                    self.seed = session.seed();
                }
                self.outcomes.insert(number, VariationOutcome::Due(labels::clock(due(session, one), session.start())));
            }
            _ => self.seed = session.seed(),
        }
    }

    /// The original scenario's seed, ignoring any seed that a variation sets.
    pub(crate) fn seed(&self) -> u64 {
        self.seed
    }

    /// The time left until the running variation's result is due, if it is pending.
    pub(crate) fn awaited(session: &Session) -> Option<Span> {
        let one = session.scenario().tried()?;
        Some(due(session, one).since(session.now())).filter(|left| *left > Span::ZERO)
    }

    /// Whether any variation has run to its result.
    pub(crate) fn answered(&self) -> bool {
        self.outcomes.values().any(|outcome| !matches!(outcome, VariationOutcome::Due(_)))
    }

    /// Checks whether the running variation has reached its result. Returns the message to announce, once.
    pub(crate) fn record_result(&mut self, session: &Session) -> Option<String> {
        let scenario = session.scenario();
        let number = scenario.variation?;
        let one = scenario.tried()?;
        if !matches!(self.outcomes.get(&number), Some(VariationOutcome::Due(_))) || session.now() < due(session, one) {
            return None;
        }
        let failed = session.check_expectations().into_iter().find(|result| result.fulfilment != Fulfilment::Met);
        let (message, outcome) = match failed {
            None => (one.answer.clone(), VariationOutcome::Held(one.answer.clone())),
            Some(result) => (format!("Not this time. {}", result.sentence), VariationOutcome::Missed(result.sentence)),
        };
        self.outcomes.insert(number, outcome);
        Some(format!("{}: {message}", one.title))
    }

    /// The variations to list on the card.
    pub(crate) fn choices(&self, scenario: &Scenario) -> Vec<Choice> {
        let choice = |(number, one): (usize, &Try)| Choice {
            title: one.title.clone(),
            note: one.note.clone(),
            on: scenario.variation == Some(number),
            outcome: self.outcomes.get(&number).filter(|outcome| is_shown(scenario, number, outcome)).cloned(),
        };
        (1..).zip(&scenario.tries).map(choice).collect()
    }
}

/// A pending outcome is shown only for the running variation.
fn is_shown(scenario: &Scenario, number: usize, outcome: &VariationOutcome) -> bool {
    !matches!(outcome, VariationOutcome::Due(_)) || scenario.variation == Some(number)
}

/// The time of a variation's last expectation.
fn due(session: &Session, one: &Try) -> Time {
    let last = one.expectations.iter().map(|expectation| expectation.at).max();
    session.start() + last.unwrap_or(session.scenario().until)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn varied(slug: &str, number: usize) -> Session {
        let scenario = Scenario::by_slug(slug).expect("a built-in scenario");
        Session::new(&Arc::new(scenario.varied(Some(number)).expect("the variation is good")), 61)
    }

    #[test]
    fn a_result_is_announced_once_and_then_kept() {
        let mut session = varied("split-brain", 1);
        let mut attempts = Attempts::new(&session);
        assert!(matches!(attempts.choices(session.scenario())[0].outcome, Some(VariationOutcome::Due(_))));
        assert_eq!((attempts.record_result(&session), attempts.answered()), (None, false));
        session.advance(session.start() + session.scenario().until);
        let message = attempts.record_result(&session).expect("it has come");
        assert!(message.starts_with("Turn fencing on: S3 rejects S1's messages"), "{message}");
        assert_eq!((attempts.record_result(&session), attempts.answered()), (None, true));
        let scenario = Scenario::by_slug("split-brain").expect("a built-in scenario");
        attempts.begin(&Session::new(scenario, 61));
        let choices = attempts.choices(scenario);
        assert!(matches!(choices[0].outcome, Some(VariationOutcome::Held(_))) && !choices[0].on, "{choices:?}");
        assert_eq!(choices[1].outcome, None);
        let other = Scenario::by_slug("three-copies").expect("a built-in scenario");
        attempts.begin(&Session::new(other, 61));
        assert!(!attempts.answered(), "another scenario has its own");
    }

    #[test]
    fn a_failed_expectation_is_reported_as_missed() {
        let mut session = varied("three-copies", 1);
        session.advance(session.start() + replicarium_engine::sim::Span::from_millis(600));
        let mut attempts = Attempts::new(&session);
        // Interfere, so that the expected outcome doesn't occur.
        let text = replicarium_engine::sim::Content::new(b"again");
        let placement = replicarium_engine::world::Placement::OneServer(replicarium_engine::sim::ServerId(2));
        let write =
            replicarium_engine::world::Command::Write { file: "notes.txt".to_owned(), content: text, placement };
        session.apply(write).expect("it can be written");
        session
            .apply(replicarium_engine::world::Command::Wipe { server: replicarium_engine::sim::ServerId(3) })
            .expect("there is a disk");
        session
            .apply(replicarium_engine::world::Command::Crash { server: replicarium_engine::sim::ServerId(2) })
            .expect("it runs");
        session.advance(session.start() + session.scenario().until);
        attempts.record_result(&session);
        assert!(matches!(attempts.choices(session.scenario())[0].outcome, Some(VariationOutcome::Missed(_))));
    }

    #[test]
    fn a_variations_seed_does_not_replace_the_original_seed() {
        let scenario = Scenario::by_slug("stormy-weather").expect("a built-in scenario");
        let mut attempts = Attempts::new(&Session::new(scenario, 5));
        let varied = Arc::new(scenario.varied(Some(2)).expect("the variation is good"));
        attempts.begin(&Session::new(&varied, varied.seed));
        assert_eq!((varied.seed, attempts.seed()), (71, 5));
    }
}
