//! A service whose members elect their leader, without any coordinator.

use super::Votes;
use crate::check::{Checker, Invariant};
use crate::client::Outcome;
use crate::replication::ProtocolKind;
use crate::sim::{ServerId, Span};
use crate::world::{Command, Duty, ServiceSettings, World, WorldSettings};

/// Three servers, all of which run the service.
struct Cluster {
    world: World,
    checker: Checker,
}

impl Cluster {
    fn new(voting: Votes) -> Self {
        let servers = [1, 2, 3].map(ServerId).to_vec();
        let service = ServiceSettings { name: "lock".to_owned(), protocol: ProtocolKind::Elected(voting), servers };
        let settings = WorldSettings { coordinators: 0, services: vec![service], ..WorldSettings::default() };
        Self { world: World::new(settings, 61), checker: Checker::default() }
    }

    fn give(&mut self, command: Command) -> Option<Outcome> {
        let operation = self.world.apply(command).expect("it can be done");
        let until = self.world.now() + Span::from_millis(2_000);
        while self.world.next_at().is_some_and(|at| at <= until) {
            self.world.step();
            let events = self.world.take_events();
            self.checker.observe(&self.world, &events);
        }
        self.world.outcome_of(operation?).cloned()
    }

    fn call(&mut self) -> Option<Outcome> {
        self.give(Command::Call { service: "lock".to_owned() })
    }

    fn who(&self, duty: Duty) -> Vec<ServerId> {
        let service = self.world.view().services.remove(0);
        service.instances.iter().filter(|instance| instance.duty == duty).map(|instance| instance.server).collect()
    }
}

#[test]
fn members_elect_who_leads_and_clients_find_that_one() {
    let mut cluster = Cluster::new(Votes::Once);
    assert_eq!(cluster.call(), Some(Outcome::Served));
    let [leader] = cluster.who(Duty::Serves)[..] else { panic!("one of them leads") };
    assert_eq!(cluster.who(Duty::StandsBy).len(), 2);
    cluster.give(Command::Crash { server: leader });
    assert_eq!([cluster.call(), cluster.call()], [(); 2].map(|()| Some(Outcome::Served)));
    let [next] = cluster.who(Duty::Serves)[..] else { panic!("one of them leads") };
    assert_ne!(next, leader);
    cluster.give(Command::Crash { server: next });
    assert!(matches!(cluster.call(), Some(Outcome::Refused(_))), "one vote of three is no majority");
    assert_eq!(cluster.checker.violations(), []);
}

#[test]
fn who_votes_for_all_makes_two_leaders_in_one_epoch_and_the_checks_notice() {
    let mut cluster = Cluster::new(Votes::ForAll);
    for _ in 0..3 {
        cluster.call();
    }
    let found = cluster.checker.violations().iter().map(|violation| violation.invariant);
    assert!({ found }.any(|invariant| invariant == Invariant::OnePrimaryPerEpoch));
}
