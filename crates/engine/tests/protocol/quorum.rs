//! The guards of leaderless quorums. S1 to S3 are the replicas, and S4 is a fallback server.

use replicarium_engine::replication::quorum::{Conflicts, Message, Quorum, Settings, Timer};
use replicarium_engine::replication::{
    Answer, Change, Copy, Observed as _, Protocol as _, Request, Stored as _, Version, VersionVector, WriteContext,
    WriteId,
};
use replicarium_engine::sim::{ClientId, Content, OperationId, ServerId, Span};
use wasm_bindgen_test::wasm_bindgen_test;

use super::group;
use super::lab::{CLIENT, FILE, S4, S5, at};
use super::{S1, S2, S3};

type Group = group::Group<Quorum>;
type Server = group::Server<Quorum>;

const REPLICAS: [ServerId; 3] = [S1, S2, S3];

fn group(settings: Settings) -> Group {
    let mut group = Group::new(4, 3, settings);
    group[S1].state.on_fallbacks(&[S4]);
    group
}

/// A client's change, which replaces the same client's earlier ones and no others.
fn change(server: &mut Server, client: u16, version: u64, change: Change) {
    let operation = OperationId(version);
    let version = Version(version);
    let request = Request::Change { file: FILE, change, write: WriteId { operation, attempt: 0 } };
    let context = WriteContext { version, vector: VersionVector::new(ClientId(client), version) };
    server.input(|state, now, out| state.on_causal_client(now, CLIENT, operation, request, context, out));
}

fn write(server: &mut Server, version: u64) {
    change(server, 1, version, Change::Put(Content::new(b"some bytes")));
}

fn done(version: u64) -> Answer {
    Answer::Done { version: Version(version) }
}

fn ask_fallbacks(group: &mut Group) {
    group[S1].expire(|timer| matches!(timer, Timer::Fallback(_)));
}

/// S3 misses a write, and S4 keeps it with a hint.
fn write_with_hint(group: &mut Group, version: u64) {
    write(&mut group[S1], version);
    group.exchange(&[S1, S2]);
    group[S1].take(S3);
    ask_fallbacks(group);
    group.exchange(&[S1, S4]);
    assert_eq!(group[S4].state.hints(FILE), [S3]);
}

fn hinted() -> Group {
    let mut group = group(Settings::default());
    write_with_hint(&mut group, 1);
    group
}

/// The owner of a hint gets the value. Its confirmation is not delivered yet.
fn hand_off(group: &mut Group, holder: ServerId, owner: ServerId) {
    group[holder].expire(|timer| *timer == Timer::Handoff);
    for (from, to) in [(holder, owner), (owner, holder), (holder, owner)] {
        assert!(group.deliver(from, to), "{from} has sent nothing to {to}");
    }
}

fn is_intact(server: &Server) -> bool {
    server.disk.held(FILE).all().iter().all(Copy::is_sound)
}

#[wasm_bindgen_test(unsupported = test)]
fn a_hint_is_confirmed_once_it_is_on_disk() {
    let mut group = hinted();
    group[S3].has_slow_disk = true;
    hand_off(&mut group, S4, S3);
    assert!(!group.deliver(S3, S4));
    group[S3].sync();
    group.deliver(S3, S4);
    assert_eq!((group[S3].versions(), group[S4].versions()), (vec![1], vec![]));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_server_that_is_no_longer_a_replica_confirms_no_hint() {
    let mut group = hinted();
    group[S3].state.on_members(&[S1, S2, S5]);
    hand_off(&mut group, S4, S3);
    assert_eq!(group[S3].take(S4), []);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_later_value_confirms_neither_a_hint_nor_a_write() {
    let mut group = hinted();
    write(&mut group[S2], 2);
    let late = group[S2].take(S3);
    write(&mut group[S3], 3);
    group[S3].rot();
    group.lose_messages();
    hand_off(&mut group, S4, S3);
    group[S3].receive_all(S2, &late);
    assert_eq!(group[S3].sent, []);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_confirmation_does_not_cover_what_arrived_after_the_handoff() {
    let mut group = hinted();
    hand_off(&mut group, S4, S3);
    write_with_hint(&mut group, 2);
    group.deliver(S3, S4);
    assert_eq!((group[S4].versions(), group[S4].state.hints(FILE)), (vec![2], &[S3][..]));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_hint_for_a_former_replica_goes_to_all_current_ones_before_it_is_dropped() {
    let mut group = hinted();
    hand_off(&mut group, S4, S3);
    group[S4].state.on_members(&[S1, S2]);
    group.deliver(S3, S4);
    for (owner, left) in [(S1, vec![1]), (S2, vec![])] {
        hand_off(&mut group, S4, owner);
        group.deliver(owner, S4);
        assert_eq!(group[S4].versions(), left);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_confirmation_without_a_hint_drops_nothing() {
    let mut group = hinted();
    hand_off(&mut group, S4, S3);
    let confirmation = group[S3].take(S4);
    group[S2].state.on_members(&[S1, S3, S5]);
    group[S2].receive_all(S3, &confirmation);
    assert_eq!(group[S2].versions(), [1]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_coordinator_hands_a_write_to_a_silent_replica_and_keeps_its_own_copy() {
    let mut group = group(Settings::default());
    write(&mut group[S1], 1);
    group.exchange(&[S1, S2]);
    group.lose_messages();
    group[S1].expire(|timer| matches!(timer, Timer::Timeout(_)));
    assert_eq!(group[S1].answers(), [done(1)]);
    hand_off(&mut group, S1, S3);
    group.deliver(S3, S1);
    assert_eq!((group[S1].versions(), group[S1].state.hints(FILE)), (vec![1], &[][..]));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_write_is_answered_once() {
    let mut group = group(Settings::default());
    write(&mut group[S1], 1);
    group.exchange(&REPLICAS);
    assert_eq!(group[S1].answers(), [done(1)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replica_counts_once_however_often_it_or_its_fallback_replies() {
    let mut group = group(Settings { write_quorum: 3, ..Settings::default() });
    write(&mut group[S1], 1);
    ask_fallbacks(&mut group);
    group.deliver(S1, S2);
    let ack = group[S2].take(S1);
    group[S1].receive_all(S2, &ack);
    group[S1].receive_all(S2, &ack);
    group.exchange(&[S1, S4]);
    assert_eq!(group[S1].answers(), []);
    group.exchange(&[S1, S3]);
    assert_eq!(group[S1].answers(), [done(1)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn an_ack_from_before_a_restart_does_not_count() {
    let mut group = group(Settings::default());
    write(&mut group[S1], 1);
    group.deliver(S1, S2);
    group[S1].restart();
    write(&mut group[S1], 2);
    group.deliver(S2, S1);
    assert_eq!(group[S1].answers(), []);
}

#[wasm_bindgen_test(unsupported = test)]
fn no_fallback_stands_in_for_the_coordinator() {
    let mut group = group(Settings::default());
    group[S1].has_slow_disk = true;
    write(&mut group[S1], 1);
    group.exchange(&REPLICAS);
    ask_fallbacks(&mut group);
    assert_eq!(group[S1].take(S4), []);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_read_that_meets_rot_waits_for_an_intact_copy_and_repairs_it() {
    let mut group = group(Settings { read_quorum: 1, ..Settings::default() });
    write(&mut group[S2], 1);
    group.exchange(&REPLICAS);
    group[S1].rot();
    group[S1].request_read();
    assert_eq!(group[S1].answers(), []);
    group.exchange(&[S1, S2]);
    assert!(matches!(&group[S1].answers()[..], [Answer::Siblings(all)] if all[0].copy.is_sound()));
    assert!(is_intact(&group[S1]));
}

#[wasm_bindgen_test(unsupported = test)]
fn read_repair_leaves_nothing_on_a_fallback_server() {
    let mut group = group(Settings::default());
    write(&mut group[S2], 1);
    group.exchange(&REPLICAS);
    group[S1].request_read();
    ask_fallbacks(&mut group);
    group.exchange(&[S1, S4]);
    assert_eq!((group[S1].answers().len(), group[S4].versions()), (1, vec![]));
}

#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_value_is_not_stored() {
    let mut group = hinted();
    group[S1].rot();
    group[S1].receive(S3, Message::Pull { file: FILE });
    assert!(group.deliver(S1, S3));
    assert_eq!(group[S3].versions(), Vec::<u64>::new());
}

#[wasm_bindgen_test(unsupported = test)]
fn a_late_write_does_not_come_back_beside_its_successor() {
    let mut group = group(Settings::default());
    write(&mut group[S1], 1);
    write(&mut group[S2], 2);
    group.deliver(S1, S2);
    assert_eq!(group[S2].versions(), [2]);
}

#[wasm_bindgen_test(unsupported = test)]
fn the_latest_timestamp_wins_even_if_it_belongs_to_a_retry() {
    let mut group = group(Settings { conflicts: Conflicts::LastWriterWins, ..Settings::default() });
    for (coordinator, now, version) in [(S1, 10, 1), (S2, 30, 1), (S1, 20, 2)] {
        group[coordinator].now = at(now);
        write(&mut group[coordinator], version);
        group.deliver(coordinator, S3);
    }
    assert_eq!(group[S3].versions(), [1]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_tombstone_expires_after_its_lifetime_and_takes_no_value_with_it() {
    let mut group = group(Settings { tombstone_lifetime: Some(Span::from_millis(1_000)), ..Settings::default() });
    write(&mut group[S2], 1);
    change(&mut group[S1], 2, 2, Change::Delete);
    group.deliver(S1, S2);
    for (server, now, left) in [(S1, 999, vec![2]), (S1, 1_000, vec![]), (S2, 1_000, vec![1, 2])] {
        group[server].now = at(now);
        group[server].expire(|timer| *timer == Timer::Expiry);
        assert_eq!(group[server].versions(), left);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_fallback_server_starts_no_anti_entropy() {
    let mut group = hinted();
    group[S4].expire(|timer| *timer == Timer::AntiEntropy);
    assert_eq!(group[S4].sent, []);
}

#[wasm_bindgen_test(unsupported = test)]
fn rot_does_not_reach_a_value_on_its_way_to_the_disk() {
    let mut group = hinted();
    group[S2].has_slow_disk = true;
    write(&mut group[S2], 2);
    group[S2].rot();
    group[S2].sync();
    assert_eq!(group[S2].state.files(), group[S2].disk.files());
}
