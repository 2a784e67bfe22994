//! Wiped, full and small disks.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::Acks;
use replicarium_engine::sim::{DiskCondition, Latency, NodeId, Span};
use replicarium_engine::world::{Command, OutcomeView, Placement, ReadFrom};
use wasm_bindgen_test::wasm_bindgen_test;

use super::lab::{COORDINATOR, Lab, S1, S2, S3, is_ok};

#[wasm_bindgen_test(unsupported = test)]
fn a_wiped_server_starts_empty_and_catches_up() {
    let mut lab = Lab::new(|_| {});
    lab.written("a", "first");
    lab.give(Command::Wipe { server: S2 });
    assert_eq!(lab.health("a", S2), CopyHealth::Missing);
    lab.run(1_500);
    assert_eq!(lab.health("a", S2), CopyHealth::Fresh, "{}", lab.story());
    assert_eq!(lab.world.view().coordinator.in_sync, [S1, S2, S3]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_view_shows_each_servers_last_log_index() {
    let mut lab = Lab::new(|settings| settings.policy.primary_replica.acks = Acks::None);
    lab.written("a", "first");
    lab.give(Command::Crash { server: S2 });
    lab.written("a", "second");
    let logs = |lab: &Lab| lab.world.view().servers.iter().map(|server| server.last_index).collect::<Vec<u64>>();
    assert_eq!(logs(&lab), [2, 1, 2]);
    lab.give(Command::Kill { server: S3 });
    assert_eq!(logs(&lab), [2, 1, 0]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_primary_that_is_back_at_once_with_an_empty_disk_is_replaced() {
    let mut lab = Lab::new(|_| {});
    lab.written("a", "first");
    lab.give(Command::Wipe { server: S1 });
    lab.run(1_500);
    assert_ne!(lab.primary(), Some(S1), "{}", lab.story());
    assert_eq!(lab.health("a", S1), CopyHealth::Fresh, "{}", lab.story());
    assert_eq!(lab.world.view().coordinator.in_sync, [S1, S2, S3], "{}", lab.story());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_full_disk_takes_no_updates_and_leaves_the_in_sync_set() {
    let mut lab = Lab::new(|_| {});
    lab.written("a", "first");
    lab.give(Command::SetDisk { server: S3, condition: DiskCondition { full: true, slow_factor: 1 } });
    lab.write("a", "second", Placement::EveryServer);
    lab.run(1_500);
    assert_eq!(lab.health("a", S3), CopyHealth::Stale);
    assert_eq!(lab.world.view().coordinator.in_sync, [S1, S2], "{}", lab.story());
    lab.give(Command::SetDisk { server: S1, condition: DiskCondition { full: true, slow_factor: 1 } });
    assert!(matches!(lab.written("a", "third"), OutcomeView::Refused(_)), "{}", lab.story());
    lab.give(Command::SetDisk { server: S1, condition: DiskCondition::default() });
    lab.give(Command::SetDisk { server: S3, condition: DiskCondition::default() });
    lab.run(2_000);
    assert_eq!(lab.health("a", S3), CopyHealth::Fresh, "{}", lab.story());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_disk_with_a_capacity_fills_up() {
    let mut lab = Lab::new(|settings| settings.disk.capacity_bytes = Some(1_000));
    assert!(is_ok(&lab.written("a", &"x".repeat(600))));
    assert!(matches!(lab.written("b", &"x".repeat(600)), OutcomeView::Refused(_)), "{}", lab.story());
    assert!(is_ok(&lab.read("a", ReadFrom::Primary)));
}

/// S3 has a file of its own, which the others don't have.
#[wasm_bindgen_test(unsupported = test)]
fn a_replica_rejects_an_update_if_other_files_fill_its_disk() {
    for (other_bytes, expected) in [(300, CopyHealth::Fresh), (600, CopyHealth::Missing)] {
        let mut lab = Lab::new(|settings| settings.disk.capacity_bytes = Some(1_000));
        lab.write("own", &"x".repeat(other_bytes), Placement::OneServer(S3));
        lab.run(300);
        lab.write("a", &"x".repeat(600), Placement::EveryServer);
        lab.run(1_500);
        assert_eq!((lab.health("a", S2), lab.health("a", S3)), (CopyHealth::Fresh, expected), "{}", lab.story());
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn unsynced_writes_count_towards_the_capacity() {
    let mut lab = Lab::new(|settings| {
        settings.disk.capacity_bytes = Some(1_000);
        settings.disk.sync_time = Latency::Constant(Span::from_millis(50));
        settings.policy.primary_replica.window = 8;
    });
    for file in ["a", "b", "c", "d"] {
        lab.write(file, &"x".repeat(700), Placement::EveryServer);
    }
    lab.run(2_000);
    let outcomes = lab.world.view().operations.into_iter().map(|operation| operation.outcome);
    assert_eq!(outcomes.filter(is_ok).count(), 1);
    assert!(lab.world.view().servers.iter().all(|server| server.used_bytes == 700));
}

#[wasm_bindgen_test(unsupported = test)]
fn capacity_counts_only_the_current_versions() {
    let mut lab = Lab::new(|settings| settings.disk.capacity_bytes = Some(1_000));
    assert!(is_ok(&lab.written("old", &"x".repeat(900))));
    lab.give(Command::Delete { file: "old".to_owned() });
    lab.run(500);
    assert!(is_ok(&lab.written("a", &"x".repeat(800))));
    assert!(is_ok(&lab.written("a", &"y".repeat(900))), "it takes the room of what it replaces");
    lab.give(Command::Wipe { server: S2 });
    lab.run(2_000);
    assert_eq!(
        lab.health("a", S2),
        CopyHealth::Fresh,
        "a history larger than the disk does not keep it from catching up"
    );
}

/// A server whose log diverged too long ago to be truncated gets a full copy, which replaces all its files.
#[wasm_bindgen_test(unsupported = test)]
fn replaced_files_do_not_count_against_a_full_copy() {
    let mut lab = Lab::new(|settings| {
        settings.disk.capacity_bytes = Some(700);
        settings.policy.primary_replica.acks = Acks::None;
        settings.policy.primary_replica.log_limit = 4;
    });
    assert!(is_ok(&lab.written("n", "the client knows the primary")), "{}", lab.story());
    let client = lab.world.client();
    for other in [NodeId::Server(S2), NodeId::Server(S3), COORDINATOR] {
        lab.give(Command::CutLink { first: NodeId::Server(S1), second: other });
    }
    lab.give(Command::CutLink { first: client, second: COORDINATOR });
    for text in ["1", "2", "3", "4", "5", "6"] {
        assert!(is_ok(&lab.written("a", &text.repeat(400))), "{}", lab.story());
    }
    assert_eq!(lab.primary(), Some(S2), "{}", lab.story());
    lab.give(Command::HealLink { first: client, second: COORDINATOR });
    lab.give(Command::CutLink { first: client, second: NodeId::Server(S1) });
    lab.written("b", "lost on the way to the old primary");
    for text in ["7", "8", "9"] {
        assert!(is_ok(&lab.written("b", &text.repeat(600))), "{}", lab.story());
    }
    lab.give(Command::HealAll);
    lab.run(2_000);
    assert_eq!(lab.health("b", S1), CopyHealth::Fresh, "{}", lab.story());
    assert_eq!(lab.health("a", S1), CopyHealth::Missing, "{}", lab.story());
}
