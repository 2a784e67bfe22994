//! Timers, failovers, repairs, power and conditions in whole clusters, each set up by the text of a scenario.

mod ack_levels;
mod backups;
mod conditions;
mod copies;
mod databases;
mod every_file;
mod failover;
mod line_ends;
mod page_cache;
mod power;
mod restores;
mod retries;
mod timers;
mod usable_servers;
mod values;

use std::sync::Arc;

use replicarium_engine::sim::Span;
use replicarium_engine::world::EventKind;
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};

/// The file that most of these clusters begin with.
const FILE: &str = "files = [{ name = 'a', text = 'one' }]\n";

fn opened(text: &str) -> Session {
    let scenario = Scenario::parse("test.toml", &format!("version = 2\n{text}"));
    let scenario = Arc::new(scenario.unwrap_or_else(|error| panic!("{error}\n{text}")));
    Session::new(&scenario, scenario.seed)
}

/// Runs a scenario to its end. Its expectations must be met, and every invariant must hold.
fn played(text: &str) -> Session {
    let mut session = opened(text);
    session.advance(session.start() + session.scenario().until);
    for result in session.check_expectations() {
        assert_eq!(result.fulfilment, Fulfilment::Met, "{}\n{text}", result.sentence);
    }
    assert_eq!(session.violations(), [], "{text}");
    session
}

/// The time of the first matching event, from the start of the scenario.
fn first(session: &Session, is_it: impl Fn(&EventKind) -> bool) -> Option<Span> {
    let mut events = session.events().iter().filter(|event| event.at >= session.start());
    events.find(|event| is_it(&event.kind)).map(|event| event.at.since(session.start()))
}

fn assert_between(found: Option<Span>, least_ms: u64, most_ms: u64) {
    let range = Span::from_millis(least_ms)..=Span::from_millis(most_ms);
    assert!(found.is_some_and(|found| range.contains(&found)), "{found:?} is not in {range:?}");
}

fn is_promotion(kind: &EventKind) -> bool {
    matches!(kind, EventKind::Promoted { .. })
}
