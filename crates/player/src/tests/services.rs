//! What the narrator says about the website, as in a figure that someone has shared.

use std::sync::Arc;

use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::Command;
use replicarium_scenario::Scenario;
use replicarium_session::Session;
use replicarium_table::opening::with_settings;
use replicarium_table::website::{self, WEBSITE};

use super::Visit;
use crate::run::Run;

#[test]
fn the_websites_failover_is_not_that_of_a_primary_and_its_visitors_have_one_name() {
    let scenario = Arc::new(with_settings(&Scenario::free_play(), &website::settings()).unwrap());
    let mut session = Session::new(&scenario, scenario.seed);
    let standby = Command::SetInstances { service: WEBSITE.to_owned(), instances: 2, server: Some(ServerId(3)) };
    for command in [standby, Command::Kill { server: ServerId(2) }] {
        session.apply(command).unwrap();
        session.advance(session.now() + Span::from_millis(800));
    }
    session.seek(session.start());
    let mut visit = Visit { run: Run::new(session), seconds: 0.0, captions: Vec::new() };
    while !visit.run.is_over() && visit.seconds < 120.0 {
        visit.frame();
    }
    let transcript = visit.transcript();
    assert!(visit.has_seen("Failover: S3 takes over the website."), "{transcript}");
    for words in ["as the primary", "lient", "C1", "calls the service"] {
        assert!(!visit.has_seen(words), "{transcript}");
    }
}
