//! The presets of real databases.

mod behaviour;
mod real_rows;
mod real_servers;
mod section;
mod sentinel;
mod settings;
mod simulated;

use std::sync::Arc;

use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::{Fulfilment, Session};

fn scenario(text: &str) -> Scenario {
    Scenario::parse("test.toml", &format!("version = 2\n{text}")).unwrap_or_else(|error| panic!("{error}\n{text}"))
}

fn command(text: &str) -> Command {
    scenario(&format!("[[at]]\ntime = '0 s'\n{text}")).plan.remove(0).command
}

/// Runs a scenario to its end. Its expectations must be met, and every invariant must hold.
fn played(scenario: Scenario) -> Session {
    let scenario = Arc::new(scenario);
    let mut session = Session::new(&scenario, scenario.seed);
    session.advance(session.start() + scenario.until);
    for result in session.check_expectations() {
        assert_eq!(result.fulfilment, Fulfilment::Met, "{}\n{}", result.sentence, scenario.source);
    }
    assert_eq!((session.violations(), session.refused()), (&[][..], 0), "{}", scenario.source);
    session
}
