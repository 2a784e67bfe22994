//! A real system is described in its own words.

use std::sync::Arc;

use replicarium_scenario::Scenario;

use super::Visit;

#[test]
fn cards_captions_and_events_use_the_systems_roles() {
    for (system, leader, follower, foreign) in [
        ("name = 'postgresql'", "primary", "standby", &["replica", "replicas"][..]),
        ("name = 'redis'", "master", "replica", &["primary"]),
        ("name = 'kafka', replication.factor = 3", "leader", "follower", &["primary", "replica", "replicas"]),
    ] {
        let text = format!(
            "version = 2\nuntil = '20 s'\nsystem = {{ {system} }}\n\
             at = [{{ time = '1 s', write = {{ file = 'a', text = 'x' }} }}, \
             {{ time = '2 s', kill = 'S1' }}, {{ time = '3 s', promote = 'S2' }}]"
        );
        let mut visit = Visit::from_scenario(&Arc::new(Scenario::parse("test.toml", &text).unwrap()));
        let roles: Vec<_> = visit.run.scene().cards.iter().map(|card| card.role).collect();
        assert_eq!(roles, [leader, follower, follower]);
        visit.watch_to_the_end();
        let session = visit.run.session();
        let mut sentences: Vec<String> = session.events().iter().map(|event| session.sentence(&event)).collect();
        sentences.push(visit.transcript());
        assert!(visit.transcript().contains(leader), "{}", visit.transcript());
        for sentence in sentences {
            assert!(
                !sentence.split(|letter: char| !letter.is_alphabetic()).any(|word| foreign.contains(&word)),
                "{sentence}"
            );
        }
    }
}
