//! The coordinator as a single point of failure, manual failover, and the state that survives a change of its leader.

use std::collections::BTreeSet;

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::service::ServiceMode;
use replicarium_engine::replication::{Acks, Failover, FailoverReason, ProtocolKind};
use replicarium_engine::sim::{CoordinatorId, DiskCondition, NodeId, ServerId, Span, ZoneId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{
    Command, EventKind, MessageKind, Placement, ReadFrom, ServerStatus, ServerView, ServiceSettings, WorldSettings,
};
use wasm_bindgen_test::wasm_bindgen_test;

use super::lab::{COORDINATOR, Lab, S1, S2, S3, holders, is_ok};

#[wasm_bindgen_test(unsupported = test)]
fn failover_needs_the_coordinator_and_three_nodes_survive_a_crash() {
    for (nodes, replaced) in [(1, false), (3, true)] {
        let mut lab = Lab::new(|settings| settings.coordinators = nodes);
        assert!(is_ok(&lab.written("a", "first")), "{}", lab.story());
        lab.give(Command::CrashCoordinator { node: CoordinatorId(1) });
        assert!(is_ok(&lab.written("a", "second")), "writes go on without it: {}", lab.story());
        lab.give(Command::Kill { server: S1 });
        lab.run(2_000);
        // The client keeps using the old primary until a request times out.
        lab.written("a", "lost");
        assert_eq!(is_ok(&lab.written("a", "third")), replaced, "{nodes} nodes: {}", lab.story());
        lab.give(Command::RestartCoordinator { node: CoordinatorId(1) });
        lab.run(2_000);
        assert!(is_ok(&lab.written("a", "fourth")), "{nodes} nodes: {}", lab.story());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn manual_failover_waits_for_the_operator() {
    let mut lab = Lab::new(|settings| settings.policy.control.failover = Failover::Manual);
    lab.written("a", "first");
    lab.give(Command::Kill { server: S1 });
    lab.run(1_500);
    assert!(lab.happened(|kind| matches!(kind, EventKind::WaitsForOperator { .. })), "{}", lab.story());
    assert!(!is_ok(&lab.written("a", "second")));
    lab.give(Command::Promote { server: S3 });
    lab.run(500);
    assert!(is_ok(&lab.written("a", "third")), "{}", lab.story());
    assert_eq!(lab.primary(), Some(S3));
}

/// Groups on the ring and services also need an operator, and one promotion is enough.
#[wasm_bindgen_test(unsupported = test)]
fn manual_failover_applies_to_all_groups() {
    let mut lab = Lab::new(|settings| {
        settings.policy.control.failover = Failover::Manual;
        settings.policy.control.repair_after = Span::from_millis(500);
        let protocol = ProtocolKind::Service(ServiceMode::ActiveStandby);
        settings.services = vec![ServiceSettings { name: "web".to_owned(), protocol, servers: vec![S1, S2, S3] }];
    });
    lab.write("a", "one", Placement::Ring { factor: 2 });
    lab.run(500);
    let leads = |server: &ServerView| server.copies.iter().any(|copy| copy.is_primary);
    let primary = lab.world.view().servers.into_iter().find(leads).expect("a primary").id;
    for victim in BTreeSet::from([primary, S1]) {
        lab.give(Command::Kill { server: victim });
    }
    lab.run(5_000);
    let promoted = |kind: &EventKind| matches!(kind, EventKind::Promoted { .. });
    assert!(!lab.happened(promoted), "{}", lab.story());
    for server in lab.world.view().servers.into_iter().filter(|server| server.status == ServerStatus::Up) {
        lab.give(Command::Promote { server: server.id });
        lab.run(1_000);
    }
    assert_eq!(lab.text("a", ReadFrom::Primary), "one");
    lab.give(Command::Call { service: "web".to_owned() });
    lab.run(1_000);
    assert!(is_ok(&lab.last_outcome()), "{}", lab.story());
}

fn slow_disk(server: ServerId, slow_factor: u16) -> Command {
    Command::SetDisk { server, condition: DiskCondition { slow_factor, ..DiskCondition::default() } }
}

/// A primary that returns with its disk remains primary, however slowly it recovers. No stale replica replaces it.
#[wasm_bindgen_test(unsupported = test)]
fn with_manual_failover_a_returning_primary_keeps_its_role() {
    for (slow_factor, fencing) in [(1, true), (100, true), (100, false)] {
        let mut lab = Lab::new(|settings| {
            settings.policy.control.failover = Failover::Manual;
            settings.policy.primary_replica.acks = Acks::Count(1);
            settings.policy.primary_replica.fencing = fencing;
        });
        // S2 gets the write, and is down when S1 returns. S3 misses it.
        lab.give(Command::CutLink { first: NodeId::Server(S1), second: NodeId::Server(S3) });
        assert!(is_ok(&lab.written("a", "acknowledged")), "{}", lab.story());
        lab.give(Command::Crash { server: S2 });
        lab.give(Command::Crash { server: S1 });
        lab.run(50);
        lab.give(slow_disk(S1, slow_factor));
        lab.give(Command::Restart { server: S1 });
        lab.run(3_000);
        assert_eq!(lab.primary(), Some(S1), "{}", lab.story());
        lab.give(Command::HealAll);
        lab.run(500);
        assert_eq!(lab.text("a", ReadFrom::Primary), "acknowledged", "{}", lab.story());
        assert!(!lab.happened(|kind| matches!(kind, EventKind::Promoted { server: S2 | S3, .. })), "{}", lab.story());
    }
}

/// A primary that comes back without its disk waits for an operator, and the view says so.
#[wasm_bindgen_test(unsupported = test)]
fn a_primary_without_its_disk_waits_for_an_operator() {
    for suspected in [false, true] {
        let mut lab = Lab::new(|settings| settings.policy.control.failover = Failover::Manual);
        assert!(is_ok(&lab.written("a", "acknowledged")), "{}", lab.story());
        lab.give(Command::Kill { server: S1 });
        lab.run(if suspected { 1_000 } else { 50 });
        lab.give(Command::Restart { server: S1 });
        lab.run(2_000);
        let disk_lost = |kind: &EventKind| {
            matches!(kind, EventKind::WaitsForOperator { primary: S1, reason: FailoverReason::DiskLost, .. })
        };
        assert!(lab.happened(disk_lost), "{}", lab.story());
        let coordinator = lab.world.view().coordinator;
        assert_eq!((coordinator.primary, coordinator.waits_for_operator), (None, true), "{}", lab.story());
        assert_eq!(coordinator.in_sync, [S2, S3], "nobody leaves meanwhile: {}", lab.story());
        lab.give(Command::Promote { server: S3 });
        lab.run(1_000);
        assert!(!lab.world.view().coordinator.waits_for_operator);
        assert_eq!(lab.text("a", ReadFrom::Primary), "acknowledged", "{}", lab.story());
        assert_eq!(lab.verdict("a"), Verdict::Safe, "S1 is filled again: {}", lab.story());
    }
}

/// If the operator removes the primary and the server that was being promoted, the group waits for another promotion.
#[wasm_bindgen_test(unsupported = test)]
fn removing_the_promoted_server_needs_another_promotion() {
    let mut lab = Lab::new(|settings| settings.policy.control.failover = Failover::Manual);
    assert!(is_ok(&lab.written("a", "acknowledged")), "{}", lab.story());
    lab.give(Command::Kill { server: S1 });
    lab.run(1_000);
    lab.give(slow_disk(S3, 1_000));
    lab.give(Command::Promote { server: S3 });
    lab.run(20);
    lab.give(Command::Kill { server: S3 });
    lab.give(Command::RemoveServer { server: S3 });
    lab.give(Command::RemoveServer { server: S1 });
    lab.run(2_000);
    assert_eq!(lab.primary(), None, "{}", lab.story());
    assert!(lab.world.view().coordinator.waits_for_operator, "{}", lab.story());
    lab.give(Command::Promote { server: S2 });
    lab.run(1_000);
    assert_eq!(lab.text("a", ReadFrom::Primary), "acknowledged", "{}", lab.story());
}

/// A group that waits for an operator doesn't block the read leases of other groups.
#[wasm_bindgen_test(unsupported = test)]
fn a_group_that_waits_for_an_operator_holds_up_no_other() {
    let mut lab = Lab::new(|settings| {
        settings.policy.control.failover = Failover::Manual;
        settings.policy.control.read_lease = Some(Span::from_millis(185));
        settings.policy.control.repair_after = Span::from_millis(60_000);
    });
    lab.write("a", "one", Placement::Ring { factor: 3 });
    lab.run(500);
    let leads = |server: &ServerView| server.copies.iter().any(|copy| copy.name == "a" && copy.is_primary);
    let primary = lab.world.view().servers.into_iter().find(leads).expect("a primary").id;
    assert_ne!(primary, S1, "the primary of the group of all servers is another one");
    lab.give(Command::CutLink { first: NodeId::Server(primary), second: COORDINATOR });
    lab.run(500);
    lab.give(Command::Wipe { server: S1 });
    lab.run(500);
    lab.give(Command::HealAll);
    lab.run(1_000);
    assert!(lab.world.view().coordinator.waits_for_operator, "{}", lab.story());
    assert_eq!(lab.text("a", ReadFrom::Primary), "one", "{}", lab.story());
}

/// The coordinator's next leader doesn't promote a server either.
#[wasm_bindgen_test(unsupported = test)]
fn the_next_leader_waits_for_the_operator_too() {
    let mut lab = Lab::new(|settings| {
        settings.policy.control.failover = Failover::Manual;
        settings.coordinators = 3;
    });
    assert!(is_ok(&lab.written("a", "acknowledged")), "{}", lab.story());
    lab.give(Command::Wipe { server: S1 });
    lab.run(1_000);
    assert_eq!(lab.primary(), None, "{}", lab.story());
    lab.give(Command::CrashCoordinator { node: CoordinatorId(1) });
    lab.run(3_000);
    assert!(!lab.happened(|kind| matches!(kind, EventKind::Promoted { .. })), "{}", lab.story());
    assert!(lab.world.view().coordinator.waits_for_operator, "{}", lab.story());
    lab.give(Command::Promote { server: S2 });
    lab.run(2_000);
    assert_eq!(lab.text("a", ReadFrom::Primary), "acknowledged", "{}", lab.story());
}

/// If the coordinator's leader crashes during an election, its successor still knows that a server has a new disk.
#[wasm_bindgen_test(unsupported = test)]
fn the_next_leader_knows_which_server_lost_its_disk() {
    for crashes_after in (10..120).step_by(10) {
        let settings = WorldSettings { servers: vec![ZoneId(0); 5], ..WorldSettings::default() };
        let mut lab = Lab::at_start(settings);
        // The group is created before the first heartbeat.
        lab.write("a", "kept", Placement::Ring { factor: 2 });
        lab.run(500);
        let leads = |server: &ServerView| server.copies.iter().any(|copy| copy.name == "a" && copy.is_primary);
        let primary = lab.world.view().servers.into_iter().find(leads).expect("a primary").id;
        // The replica's promise is slow, so the leader crashes before it decides.
        for server in holders(&lab, "a").into_iter().filter(|server| *server != primary) {
            let condition = DiskCondition { slow_factor: 40, ..DiskCondition::default() };
            lab.give(Command::SetDisk { server, condition });
        }
        lab.give(Command::Wipe { server: primary });
        lab.run(crashes_after);
        lab.give(Command::CrashCoordinator { node: CoordinatorId(1) });
        lab.run(10);
        lab.give(Command::RestartCoordinator { node: CoordinatorId(1) });
        lab.run(1_500);
        assert_eq!(lab.text("a", ReadFrom::Primary), "kept", "{}", lab.story());
        assert_eq!(lab.verdict("a"), Verdict::Safe, "{}", lab.story());
    }
}

/// If no server is in sync, the most up-to-date one is promoted, even if another responds first.
#[wasm_bindgen_test(unsupported = test)]
fn with_no_server_in_sync_the_coordinator_waits_for_the_best_one() {
    let mut lab = Lab::new(|settings| {
        settings.servers = vec![ZoneId(0); 2];
        settings.policy.primary_replica.acks = Acks::Count(1);
    });
    assert!(is_ok(&lab.written("a", "kept")), "{}", lab.story());
    // S2 returns with a new disk and catches up, without the coordinator's knowledge.
    lab.give(Command::CutLink { first: NodeId::Server(S2), second: COORDINATOR });
    lab.give(Command::Kill { server: S2 });
    lab.run(200);
    lab.give(Command::Restart { server: S2 });
    lab.write("b", "has S2 ask for what it lacks", Placement::EveryServer);
    lab.run(500);
    assert_eq!(lab.health("a", S2), CopyHealth::Fresh, "{}", lab.story());
    lab.give(Command::Kill { server: S1 });
    lab.run(1_000);
    lab.give(Command::Restart { server: S1 });
    lab.run(500);
    lab.give(Command::HealLink { first: NodeId::Server(S2), second: COORDINATOR });
    lab.run(1_500);
    assert_eq!(lab.primary(), Some(S2), "{}", lab.story());
    assert_eq!(lab.text("a", ReadFrom::Primary), "kept", "{}", lab.story());
}

/// A server with a new disk has forgotten its promise to follow another primary. So its acks don't count until the
/// coordinator knows about the disk.
#[wasm_bindgen_test(unsupported = test)]
fn a_deposed_primary_gets_no_acknowledgements_from_new_disks() {
    let mut lab = Lab::new(|_| {});
    assert!(is_ok(&lab.written("a", "first")), "{}", lab.story());
    let client = lab.world.client();
    lab.give(Command::CutLink { first: client, second: COORDINATOR });
    lab.give(Command::CutLink { first: NodeId::Server(S1), second: COORDINATOR });
    for server in [S2, S3] {
        // This keeps the replicas from telling S1 about the new primary.
        lab.give(Command::CutLink { first: NodeId::Server(S1), second: NodeId::Server(server) });
    }
    lab.run(500);
    assert_eq!(lab.primary(), Some(S2), "{}", lab.story());
    for server in [S2, S3] {
        lab.give(Command::CutLink { first: NodeId::Server(server), second: COORDINATOR });
        lab.give(Command::Kill { server });
    }
    lab.run(100);
    for server in [S2, S3] {
        lab.give(Command::Restart { server });
        lab.give(Command::HealLink { first: NodeId::Server(S1), second: NodeId::Server(server) });
    }
    assert!(!is_ok(&lab.written("a", "second")), "{}", lab.story());
    assert_eq!(lab.health("a", S3), CopyHealth::Fresh, "they have it, {}", lab.story());
}

#[wasm_bindgen_test(unsupported = test)]
fn the_in_sync_change_after_a_lost_disk_is_reported_once() {
    let mut lab = Lab::new(|settings| settings.policy.control.failover = Failover::Manual);
    assert!(is_ok(&lab.written("a", "x")));
    lab.give(Command::Kill { server: S1 });
    lab.run(900);
    lab.give(Command::Restart { server: S1 });
    lab.run(900);
    let notices = lab
        .events
        .iter()
        .filter(|event| matches!(&event.kind, EventKind::InSyncChanged { servers, .. } if *servers == [S2, S3]));
    assert_eq!(notices.count(), 1, "{}", lab.story());
    assert_eq!(lab.primary(), None, "{}", lab.story());
    lab.give(Command::Promote { server: S2 });
    lab.run(900);
    assert_eq!(lab.primary(), Some(S2), "{}", lab.story());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_crash_during_a_hand_over_waits_for_manual_failover() {
    for (milliseconds, is_killed) in (0..=8).flat_map(|milliseconds| [(milliseconds, false), (milliseconds, true)]) {
        let mut lab = Lab::new(|settings| settings.policy.control.failover = Failover::Manual);
        assert!(is_ok(&lab.written("a", "x")));
        lab.give(Command::RemoveServer { server: S1 });
        lab.run(milliseconds);
        let is_promise = |kind: &EventKind| match kind {
            EventKind::MessageSent { from, to, cargo, .. } => {
                (*from, *to, cargo.kind) == (S1.into(), COORDINATOR, MessageKind::Election)
            }
            _ => false,
        };
        assert!(!lab.happened(is_promise), "{milliseconds} ms: it has handed over already");
        lab.give(if is_killed { Command::Kill { server: S1 } } else { Command::Crash { server: S1 } });
        lab.run(2_000);
        let is_promoted = |kind: &EventKind| matches!(kind, EventKind::Promoted { .. });
        assert!(!lab.happened(is_promoted), "{milliseconds} ms: {}", lab.story());
        assert!(
            lab.happened(|kind| matches!(kind, EventKind::WaitsForOperator { primary: S1, .. })),
            "{}",
            lab.story()
        );
        lab.give(Command::Restart { server: S1 });
        lab.run(4_000);
        if is_killed {
            assert_eq!(lab.primary(), None, "{milliseconds} ms: {}", lab.story());
            lab.give(Command::Promote { server: S3 });
            lab.run(4_000);
            assert_eq!(lab.primary(), Some(S3), "{milliseconds} ms: {}", lab.story());
        } else {
            // S1 resumes as primary with its disk, and then completes the hand-over.
            assert!(matches!(lab.primary(), Some(S2 | S3)), "{milliseconds} ms: {}", lab.story());
        }
        assert_ne!(lab.verdict("a"), Verdict::LostAcknowledged);
    }
}
