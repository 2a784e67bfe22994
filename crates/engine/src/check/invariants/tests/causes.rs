//! Which events justify a promotion.

use std::slice::from_ref;

use super::made_up::{FakeWorld, GROUP, S1, S2, S3, with_acks};
use crate::check::invariants::Invariant;
use crate::event::EventKind;
use crate::replication::{
    Acks, ControlChange, ControlPolicy, Epoch, Failover, GroupPlacement, Policy, PolicyChange, ProtocolKind,
};
use crate::sim::{CoordinatorId, ServerId};

fn leads(server: ServerId, epoch: u64) -> EventKind {
    EventKind::BecamePrimary { server, group: GROUP, epoch: Epoch(epoch) }
}

fn searched(epoch: u64) -> EventKind {
    EventKind::ElectionStarted { group: GROUP, epoch: Epoch(epoch), only: None }
}

fn named(server: ServerId, epoch: u64) -> EventKind {
    EventKind::Promoted { server, group: GROUP, epoch: Epoch(epoch), index: 0, by_hand: false }
}

fn crashed(server: ServerId) -> EventKind {
    EventKind::ServerCrashed { server, unsynced: false }
}

fn restarted(server: ServerId) -> EventKind {
    EventKind::ServerRestarted { server, with_empty_disk: false }
}

fn suspected(server: ServerId) -> EventKind {
    EventKind::Suspected { server }
}

fn killed(server: ServerId) -> EventKind {
    EventKind::ServerKilled { server }
}

fn wiped(server: ServerId) -> EventKind {
    EventKind::DiskWiped { server }
}

fn asked(server: ServerId) -> EventKind {
    EventKind::PromotionAsked { server }
}

fn leaves(server: ServerId) -> EventKind {
    EventKind::ServerLeaves { server }
}

fn with_failover(failover: Failover) -> FakeWorld {
    FakeWorld::new(Policy { control: ControlPolicy { failover, ..ControlPolicy::default() }, ..Policy::default() })
}

/// Whether these events violate `PromotedForACause`.
fn is_blamed(mut world: FakeWorld, events: &[EventKind]) -> bool {
    for kind in events {
        world.emit(kind.clone());
    }
    world.checker.violations().iter().any(|violation| violation.invariant == Invariant::PromotedForACause)
}

/// Whether promoting `second` after the events in `between` is a violation under this kind of failover.
fn blames(failover: Failover, between: &[EventKind], second: ServerId) -> bool {
    let events = [from_ref(&leads(S1, 1)), between, &[searched(2), leads(second, 2)]].concat();
    is_blamed(with_failover(failover), &events)
}

#[test]
fn a_primary_is_replaced_after_something_happened_to_it() {
    assert!(blames(Failover::Automatic, &[], S2));
    assert!(blames(Failover::Automatic, &[suspected(S2)], S3), "S1 was healthy");
    for failure in [suspected(S1), crashed(S1), killed(S1), wiped(S1)] {
        assert!(!blames(Failover::Automatic, from_ref(&failure), S2), "{failure:?}");
    }
}

#[test]
fn a_new_coordinator_leader_an_operator_or_a_failed_election_are_causes_too() {
    let leader = EventKind::CoordinatorElected { node: CoordinatorId(2), term: 2 };
    for cause in [leader, asked(S3), searched(1)] {
        assert!(!blames(Failover::Automatic, from_ref(&cause), S2), "{cause:?}");
    }
}

#[test]
fn events_before_its_election_are_no_cause_to_replace_a_primary() {
    let second = [leads(S1, 1), suspected(S2), suspected(S1), searched(2), leads(S2, 2)];
    assert!(!is_blamed(with_failover(Failover::Automatic), &second));
    let third = [&second[..], &[searched(3), leads(S3, 3)]].concat();
    assert!(is_blamed(with_failover(Failover::Automatic), &third));
}

#[test]
fn with_manual_failover_only_an_operator_replaces_a_primary_that_may_come_back() {
    assert!(blames(Failover::Manual, &[crashed(S1)], S2));
    assert!(!blames(Failover::Manual, &[crashed(S1)], S1), "it has its disk");
    assert!(blames(Failover::Manual, &[killed(S1)], S1), "it has lost its disk");
    assert!(!blames(Failover::Manual, &[crashed(S1), asked(S2)], S2));
    assert!(blames(Failover::Manual, &[crashed(S1), asked(S3)], S2), "another one was asked for");
    assert!(!blames(Failover::Manual, &[leaves(S1)], S2), "it hands over");
    assert!(!blames(Failover::Manual, &[asked(S3), leaves(S3)], S2), "the requested server hands over at once");
}

#[test]
fn a_service_may_lead_again_without_the_disk_that_it_does_not_need() {
    let service = ProtocolKind::service_words().next().and_then(ProtocolKind::service).expect("there are services");
    for protocol in [ProtocolKind::default(), service] {
        let mut world = with_failover(Failover::Manual);
        world.spec.protocol = protocol;
        let events = [leads(S1, 1), killed(S1), searched(2), leads(S1, 2)];
        assert_eq!(is_blamed(world, &events), protocol.keeps_files());
    }
}

#[test]
fn on_a_ring_a_primary_may_hand_over_until_it_is_down_and_suspected() {
    let on_ring = |events: &[EventKind]| {
        let mut world = with_failover(Failover::Manual);
        world.spec.placement = GroupPlacement::Ring { shard: 0, factor: 3 };
        is_blamed(world, events)
    };
    let after =
        |between: &[EventKind]| on_ring(&[from_ref(&leads(S1, 1)), between, &[searched(2), leads(S2, 2)]].concat());
    assert!(!after(&[]));
    assert!(!after(&[suspected(S1)]), "it is not down");
    assert!(!after(&[crashed(S1)]), "nobody knows that it is down");
    assert!(after(&[crashed(S1), suspected(S1)]));
    assert!(after(&[killed(S1), suspected(S1)]));
    assert!(!after(&[wiped(S1), suspected(S1)]), "a wiped server restarts at once");
    assert!(!after(&[crashed(S1), suspected(S1), restarted(S1)]));
    // The second election of an epoch may be a hand-over even if the first could not be.
    let missed = [leads(S1, 1), crashed(S1), suspected(S1), searched(2)];
    assert!(!on_ring(&[&missed[..], &[restarted(S1), searched(2), leads(S2, 2)]].concat()));
}

#[test]
fn a_promoted_server_may_hand_over_before_it_leads() {
    for (server, expected) in [(S2, false), (S3, true)] {
        let events = [leads(S1, 1), named(server, 2), leaves(S2), searched(3), leads(S3, 3)];
        assert_eq!(is_blamed(with_failover(Failover::Manual), &events), expected, "{server} was named");
    }
}

#[test]
fn an_election_that_began_under_another_policy_is_not_checked() {
    let policy_change =
        || EventKind::PolicyChanged { changes: vec![PolicyChange::Control(ControlChange::Failover(Failover::Manual))] };
    let current = || with_failover(Failover::Manual);
    assert!(!is_blamed(current(), &[leads(S1, 1), searched(2), policy_change(), leads(S2, 2)]));
    assert!(is_blamed(current(), &[leads(S1, 1), policy_change(), searched(2), leads(S2, 2)]));
}

#[test]
fn late_news_of_an_earlier_primary_is_no_promotion() {
    let events = [leads(S1, 1), suspected(S1), searched(2), searched(3), leads(S3, 3), leads(S2, 2)];
    assert!(!is_blamed(with_failover(Failover::Automatic), &events));
}

#[test]
fn the_violation_says_who_took_over_and_why_that_is_wrong() {
    let mut world = with_acks(Acks::All);
    world.policy.control.failover = Failover::Manual;
    for kind in [leads(S1, 1), killed(S1), searched(2), leads(S1, 2)] {
        world.emit(kind);
    }
    let sentence = &world.checker.violations()[0].sentence;
    assert!(sentence.starts_with("S1, which has lost its disk, took over from S1 "), "{sentence}");
}
