//! What a follower does with entries, snapshots and copies.

use replicarium_engine::replication::raft::{AppendResult, Operation, Rpc, Settings, Snapshot};
use replicarium_engine::replication::{ConsensusLog as _, Copy, Epoch, Note, Observed as _, Position};
use wasm_bindgen_test::wasm_bindgen_test;

use super::{Server, append, first_entry, follower, install, message, plain, round, snapshot, voters};
use crate::lab::{FILE, place, update};
use crate::{S1, S2, S3};

fn matched(index: u64, is_heartbeat: bool) -> Rpc {
    Rpc::AppendReply { result: AppendResult::Matched { index, is_heartbeat }, round: round(1) }
}

fn latest(server: &Server) -> Option<&Copy> {
    server.state.files()?.get(&FILE)
}

fn corrupt_copy(position: Position) -> Copy {
    let copy = update(position).copy();
    Copy { content: copy.content.as_ref().map(|content| content.with_flipped_bit(1)), ..copy }
}

#[wasm_bindgen_test(unsupported = test)]
fn entries_beyond_those_that_match_are_neither_committed_nor_acknowledged() {
    let mut follower = follower(&[1, 1, 1], plain());
    // The leader of term 2 has committed other entries at indices 2 and 3.
    follower.receive(S3, append(2, place(0, 0), &[1], 3));
    assert_eq!((follower.raft().commit_index, follower.applied()), (1, Some(1)));
    assert_eq!(follower.rpcs(S3), [matched(1, false)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn entries_after_a_different_entry_are_refused() {
    let mut follower = follower(&[1, 1], plain());
    follower.receive(S3, append(2, place(2, 2), &[2], 0));
    assert_eq!(follower.terms(), [1, 1]);
    assert!(matches!(follower.rpcs(S3)[..], [Rpc::AppendReply { result: AppendResult::Mismatch { .. }, .. }]));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_conflict_deletes_the_entry_and_all_that_follow() {
    let mut follower = follower(&[1, 1, 1], plain());
    follower.receive(S3, append(2, place(1, 1), &[2], 0));
    assert_eq!(follower.terms(), [1, 2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_deleted_update_leaves_no_copy() {
    let mut follower = follower(&[1], plain());
    follower.receive(S3, first_entry(2, Operation::NoOp));
    assert_eq!(latest(&follower), None);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_deleted_configuration_no_longer_applies() {
    let mut follower = follower(&[], plain());
    follower.receive(S2, first_entry(1, Operation::Configuration(voters(&[S1, S2]))));
    assert_eq!(follower.voters(), [S1, S2]);
    follower.receive(S3, first_entry(2, Operation::NoOp));
    assert_eq!(follower.voters(), [S1, S2, S3]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_late_message_takes_back_neither_entries_nor_commits() {
    let mut follower = follower(&[1, 1, 1], plain());
    follower.receive(S2, append(1, place(1, 3), &[], 2));
    follower.receive(S2, append(1, place(0, 0), &[1], 1));
    assert_eq!((follower.terms(), follower.raft().commit_index), (vec![1, 1, 1], 2));
}

#[wasm_bindgen_test(unsupported = test)]
fn entries_are_acknowledged_once_they_are_on_disk() {
    let mut follower = follower(&[], plain());
    follower.has_slow_disk = true;
    follower.receive(S2, append(1, place(0, 0), &[1], 0));
    follower.receive(S2, append(1, place(1, 1), &[], 0));
    assert_eq!(follower.rpcs(S2), []);
    follower.sync();
    assert_eq!(follower.rpcs(S2), [matched(1, false), matched(1, true)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leader_of_an_earlier_term_is_refused_even_after_a_restart() {
    let mut follower = follower(&[1], plain());
    follower.receive(S3, append(2, place(1, 1), &[], 0));
    follower.restart();
    follower.receive(S2, append(1, place(1, 1), &[1], 0));
    follower.receive(S2, install(1, snapshot(place(1, 5))));
    assert_eq!(follower.rpcs(S2), [Rpc::StaleTerm, Rpc::StaleTerm]);
    assert_eq!((follower.raft().term, follower.disk.log.last()), (Epoch(2), place(1, 1)));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_snapshot_replaces_the_state_machine_and_an_older_one_changes_nothing() {
    let mut follower = follower(&[1], plain());
    for index in [3, 2] {
        follower.receive(S2, install(1, snapshot(place(1, index))));
        assert_eq!((follower.raft().commit_index, follower.applied()), (3, Some(3)));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_snapshot_of_a_prefix_keeps_the_entries_after_it() {
    let mut follower = follower(&[1, 1, 1], plain());
    follower.receive(S2, install(1, snapshot(place(1, 2))));
    assert_eq!((follower.disk.log.last(), follower.raft().commit_index), (place(1, 3), 2));
}

#[wasm_bindgen_test(unsupported = test)]
fn entries_that_the_snapshot_covers_are_skipped() {
    let mut follower = follower(&[], plain());
    follower.receive(S2, install(1, snapshot(place(1, 3))));
    follower.receive(S2, append(1, place(1, 1), &[1, 1, 1], 0));
    assert_eq!(follower.rpcs(S2), [matched(3, false), matched(4, false)]);
    assert_eq!((follower.terms(), follower.applied()), (vec![1], Some(3)));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_restart_keeps_the_voters_of_the_snapshot() {
    let mut follower = follower(&[], plain());
    follower.receive(S2, install(1, Snapshot { voters: voters(&[S1, S2]), ..snapshot(place(1, 3)) }));
    follower.restart();
    assert_eq!(follower.voters(), [S1, S2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_snapshot_does_not_replace_an_intact_copy() {
    let mut follower = follower(&[1], plain());
    let mut snapshot = snapshot(place(1, 5));
    snapshot.state.files.insert(FILE, corrupt_copy(place(1, 1)));
    follower.receive(S2, install(1, snapshot));
    assert_eq!(latest(&follower), Some(&update(place(1, 1)).copy()));
}

#[wasm_bindgen_test(unsupported = test)]
fn only_an_intact_copy_of_the_same_write_repairs_rot() {
    let mut follower = follower(&[1, 1], plain());
    follower.rot();
    let older = update(place(1, 1)).copy();
    let same = update(place(1, 2)).copy();
    for (copy, repairs) in [(older, false), (corrupt_copy(place(1, 2)), false), (same, true)] {
        follower.receive(S2, message(1, Rpc::GoodCopy(FILE, copy)));
        assert_eq!(latest(&follower).is_some_and(Copy::is_sound), repairs);
        assert_eq!(follower.notes.iter().any(|note| matches!(note, Note::RotRepaired { .. })), repairs);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn with_unchecked_heartbeats_a_follower_commits_as_far_as_its_log_goes() {
    let mut follower = follower(&[1], Settings { check_heartbeats: false, ..plain() });
    follower.receive(S2, append(1, place(1, 5), &[], 5));
    assert_eq!(follower.raft().commit_index, 1);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_follower_that_always_truncates_takes_deleted_entries_out_of_its_state_machine() {
    let mut follower = follower(&[1, 1, 1], Settings { truncate_conflicts_only: false, ..plain() });
    follower.receive(S2, append(1, place(1, 3), &[], 3));
    follower.receive(S2, append(1, place(1, 1), &[1], 0));
    assert_eq!((follower.raft().commit_index, follower.applied()), (1, Some(1)));
}
