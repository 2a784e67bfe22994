//! The behaviour of a member at any position in the chain.

use std::sync::Arc;

use replicarium_engine::replication::chain::{Chain, Message, Passed, Route, Settings};
use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::{
    ControlPolicy, Epoch, Identity, Incarnation, Observed as _, Protocol as _, Request,
};
use replicarium_engine::sim::{FileId, ServerId, Span, Time};
use wasm_bindgen_test::wasm_bindgen_test;

use super::super::lab::{EPOCH, FILE, S4, disk, membership, place, snapshot, update};
use super::super::{S1, S2, S3};
use super::head::{head, head_with_entering};
use super::{Member, S5, passes, probe, query, route};

fn fresh(server: ServerId) -> Member {
    Member::started(server, &LogDisk::default(), |_| ())
}

/// The member between head and tail, which has forwarded `count` unacknowledged updates.
fn middle(count: u64) -> Member {
    let route = route(1, &[S1, S2, S3], None);
    let mut member = fresh(S2);
    member.receive(S1, probe(&route, 2, place(0, 0)), &[]);
    member.syncs(&["S3: asked at 0 on S1 S2 S3"]);
    for index in 1..=count {
        let previous = member.state.log_end().expect("it has a log");
        member.receive(S1, passes(&route, 2, previous, index..=index), &[]);
        member.syncs(&[&format!("S3: updates {index}")]);
    }
    member
}

/// Like `middle(1)`, with apportioned reads and a client that reads the update in flight.
fn asking_for_version() -> Member {
    let mut member = middle(1);
    member.state.set_policy(ControlPolicy::default(), Settings { apportioned_reads: true, ..Settings::default() });
    member.request(99, Request::Read { file: FILE, any_server: true }, &["S3: which version for client of 99?"]);
    member
}

#[wasm_bindgen_test(unsupported = test)]
fn an_apportioned_read_is_answered_once_by_the_ack_if_that_comes_first() {
    let mut member = asking_for_version();
    member.receive(
        S3,
        Message::Ack { epoch: EPOCH, route: 1, index: 1 },
        &["client of 99: found v1", "S1: all have 1"],
    );
    member.receive(S3, Message::VersionIs { epoch: EPOCH, index: 1, query: query(FILE) }, &[]);
}

#[wasm_bindgen_test(unsupported = test)]
fn only_the_tail_answers_a_read_and_only_until_it_knows_that_it_is_out() {
    let read = || Request::Read { file: FILE, any_server: false };
    let refused = ["client of 99: NotPrimary"];
    middle(0).request(99, read(), &refused);
    let mut tail = fresh(S3);
    tail.request(99, read(), &refused);
    tail.receive_and_sync(S2, passes(&route(1, &[S1, S2, S3], None), 2, place(0, 0), 1..=1));
    tail.request(99, read(), &["client of 99: found v1"]);
    tail.set_membership(membership(2, &[S1, S2], &[S3]));
    tail.request(99, read(), &refused);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_tail_answers_reads_while_its_lease_runs() {
    let read = || Request::Read { file: FILE, any_server: false };
    let lease = |identity: &mut Identity<Settings>| identity.control.read_lease = Some(Span::from_millis(100));
    let mut tail = Member::started(S3, &LogDisk::default(), lease);
    tail.receive_and_sync(S2, passes(&route(1, &[S1, S2, S3], None), 2, place(0, 0), 1..=1));
    tail.state.on_lease(Time::from_millis(50));
    for (milliseconds, expected) in [(149, "client of 99: found v1"), (150, "client of 99: NotPrimary")] {
        tail.now = Time::from_millis(milliseconds);
        tail.request(99, read(), &[expected]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_message_for_the_head_travels_back_along_the_chain() {
    let message = Box::new(Message::Learned { epoch: EPOCH, index: 0, incarnation: Incarnation::FIRST });
    let relayed = Message::ForHead { route: route(1, &[S1, S2, S3], Some(S4)), origin: S4, message };
    middle(0).receive(S3, relayed.clone(), &["S1: learned 0, from S4 for the head"]);
    head(0, &[S4]).receive(S2, relayed, &["S2: asked at 0 on S1 S2 S3 S4"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn messages_about_another_epoch_are_ignored() {
    const DISK: Incarnation = Incarnation { disk: 2, start: 2 };
    type Case = (Member, ServerId, fn(Epoch) -> Message, &'static str);
    let cases: [Case; 7] = [
        (middle(1), S3, |epoch| Message::Ack { epoch, route: 1, index: 1 }, "S1: all have 1"),
        (middle(1), S3, |epoch| Message::Mismatch { epoch, agreeing: Some(place(0, 0)) }, "S3: updates 1"),
        (middle(1), S3, |epoch| Message::Pong { epoch, route: 0 }, "S3: asked at 1 on S1 S2 S3"),
        (
            asking_for_version(),
            S3,
            |epoch| Message::VersionIs { epoch, index: 1, query: query(FILE) },
            "client of 99: found v1",
        ),
        (head(0, &[S4]), S2, |epoch| Message::Silent { epoch, route: 1 }, "coordinator: S3 lags"),
        (
            head(0, &[S4]),
            S4,
            |epoch| Message::Learned { epoch, index: 0, incarnation: Incarnation::FIRST },
            "S2: asked at 0 on S1 S2 S3 S4",
        ),
        (
            head_with_entering(0),
            S4,
            |epoch| Message::OtherDisk { epoch, incarnation: DISK },
            "S2: asked at 0 on S1 S2 S3 + S4",
        ),
    ];
    for (mut member, from, message, expected) in cases {
        for other in [1, 3] {
            member.clone().receive(from, message(Epoch(other)), &[]);
        }
        member.receive(from, message(EPOCH), &[expected]);
    }
    // A message about another route is ignored too.
    head(0, &[]).receive(S2, Message::Silent { epoch: EPOCH, route: 0 }, &[]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_ping_is_answered_with_the_route_or_refused_as_stale() {
    let ping = |epoch| Message::Ping { epoch: Epoch(epoch) };
    middle(0).receive(S1, ping(2), &["S1: there, on route 1"]);
    middle(0).receive(S1, ping(3), &["S1: there, on route 0"]);
    middle(0).receive(S1, ping(1), &["S1: epoch 2 has begun"]);
}

/// Its client gives up earlier.
#[wasm_bindgen_test(unsupported = test)]
fn a_read_waits_up_to_five_seconds_for_a_commit() {
    let route = route(1, &[S1, S2, S3], None);
    let replies = ["client of 21: v1 is done", "client of 99: found v1", "S2: all have 1"];
    for (waited_ms, answered) in [(4_999, &replies[..]), (5_000, &[replies[0], replies[2]])] {
        let mut tail = fresh(S3);
        tail.receive(S2, passes(&route, 2, place(0, 0), 1..=1), &[]);
        let ask = |file| Message::Query { epoch: EPOCH, route: Arc::clone(&route), query: query(file) };
        tail.receive(S1, ask(FileId(1)), &["client of 99: found nothing"]);
        tail.receive(S1, ask(FILE), &[]);
        tail.ticks_at(waited_ms, &[]);
        tail.syncs(answered);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_member_that_dropped_its_copies_answers_no_late_read() {
    let first = route(1, &[S1, S2, S3], None);
    let second = route(2, &[S1, S2], Some(S3));
    let late = Message::Query { epoch: EPOCH, route: Arc::clone(&first), query: query(FILE) };
    let version = Message::AskVersion { epoch: EPOCH, route: Arc::clone(&first), query: query(FILE) };
    let mut member = fresh(S3);
    member.receive(S1, late.clone(), &[]);
    // It may learn that it is rejoining before it receives any data.
    member.set_membership(membership(2, &[S1, S2], &[S3]));
    member.receive(S1, late.clone(), &[]);
    member.receive(S2, version.clone(), &[]);
    // It rejoins, and has the first of two updates so far.
    member.receive(S2, passes(&second, 2, place(0, 0), 1..=1), &[]);
    member.syncs(&["S2: learned 1, from S3 for the head"]);
    member.receive(S1, late, &[]);
    member.receive(S2, version, &[]);
    member.receive(S2, Message::VersionIs { epoch: EPOCH, index: 2, query: query(FILE) }, &[]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_repeated_update_is_acknowledged_again_and_answered_once() {
    let route = route(1, &[S1, S2, S3], None);
    let mut tail = fresh(S3);
    tail.receive(S2, passes(&route, 2, place(0, 0), 1..=2), &[]);
    tail.syncs(&["client of 21: v1 is done", "client of 22: v2 is done", "S2: all have 2"]);
    tail.receive(S2, passes(&route, 2, place(0, 0), 1..=2), &["S2: all have 2"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_learner_reports_progress_and_as_tail_answers_only_new_updates() {
    let first = route(1, &[S1, S2], Some(S3));
    let second = route(2, &[S1, S2, S3], None);
    let mut learner = fresh(S3);
    learner.receive(S2, passes(&first, 2, place(0, 0), 1..=1), &[]);
    learner.syncs(&["S2: learned 1, from S3 for the head"]);
    learner.receive(S2, probe(&second, 2, place(2, 1)), &["S2: all have 1"]);
    learner.receive(S2, passes(&second, 2, place(2, 1), 2..=2), &[]);
    learner.syncs(&["client of 22: v2 is done", "S2: all have 2"]);
    // A server that is not in the chain sends nothing.
    let mut stranger = fresh(S4);
    stranger.receive(S2, passes(&first, 2, place(0, 0), 1..=1), &[]);
    stranger.syncs(&[]);
}

/// Updates 1 to 3 of epoch 1 are in the log, and settled up to `settled`; the head of epoch 2 has only two of them.
fn cut_off(settled: u64) -> Member {
    let first = route(1, &[S1, S2, S3], None);
    let second = route(1, &[S3, S2], None);
    let mut member = fresh(S2);
    member.receive(S1, passes(&first, 1, place(0, 0), 1..=3), &[]);
    member.syncs(&["S3: updates 1 2 3"]);
    member.receive(
        S3,
        Message::Ack { epoch: Epoch(1), route: 1, index: settled },
        &[&format!("S1: all have {settled}")],
    );
    member.receive(S3, probe(&second, 2, place(1, 2)), &[]);
    assert_eq!(member.state.log_end(), Some(place(1, 2)));
    member
}

#[wasm_bindgen_test(unsupported = test)]
fn updates_that_a_new_head_lacks_are_truncated_without_an_answer() {
    let chain = route(1, &[S3, S2], None);
    let mut member = cut_off(1);
    member.syncs(&["client of 12: v2 is done", "S3: all have 2"]);
    assert_eq!(member.shown(), Some(2));
    // The next update names no client.
    let updates = vec![Passed { update: update(place(2, 3)), client: None }];
    let epoch = EPOCH;
    let membership = 1;
    let next = Message::Pass { epoch, route: chain, previous: place(1, 2), updates, end_index: 3, membership };
    member.receive(S3, next, &[]);
    member.syncs(&["S3: all have 3"]);
    assert_eq!(member.shown(), Some(3));
}

/// The updates that they waited for will never be committed.
#[wasm_bindgen_test(unsupported = test)]
fn reads_that_wait_for_truncated_updates_are_refused() {
    let first = route(1, &[S1, S2, S3], None);
    let second = route(1, &[S2, S3], None);
    for full_copy in [false, true] {
        let mut tail = fresh(S3);
        tail.receive(S2, passes(&first, 1, place(0, 0), 1..=2), &[]);
        let ask = Message::Query { epoch: Epoch(1), route: Arc::clone(&first), query: query(FILE) };
        tail.receive(S1, ask, &[]);
        let epoch = EPOCH;
        let route = Arc::clone(&second);
        let membership = 2;
        let news = if full_copy {
            Message::FullCopy { epoch, route, snapshot: snapshot(place(2, 5)), membership }
        } else {
            probe(&second, 2, place(1, 1))
        };
        tail.receive(S2, news, &["client of 99: NotPrimary"]);
    }
}

/// It may be the last intact copy.
#[wasm_bindgen_test(unsupported = test)]
fn an_intact_copy_survives_a_corrupt_full_copy() {
    let corrupt = || {
        let mut disk = disk(place(2, 5));
        assert!(disk.store.rot(FILE, 3));
        disk.store.snapshot_at(5).expect("it is all there")
    };
    for checksums in [true, false] {
        let mut member = Member::started(S2, &disk(place(1, 5)), |identity| identity.control.checksums = checksums);
        let own = member.state.files().expect("it has files")[&FILE].clone();
        let mut snapshot = corrupt();
        snapshot.files.get_mut(&FILE).expect("it is there").write = own.write;
        let epoch = EPOCH;
        let route = route(1, &[S1, S2], None);
        let membership = 1;
        member.receive_and_sync(S1, Message::FullCopy { epoch, route, snapshot, membership });
        assert_eq!(member.state.files().expect("it has files")[&FILE].is_sound(), checksums);
    }
}

/// An operator has promoted a head that lacks committed updates.
#[wasm_bindgen_test(unsupported = test)]
fn committed_updates_that_a_new_head_lacks_are_truncated_too() {
    let chain = route(1, &[S3, S2], None);
    let mut member = cut_off(3);
    assert_eq!(member.shown(), Some(2));
    member.syncs(&["S3: all have 2"]);
    member.receive(S3, passes(&chain, 2, place(1, 2), 3..=3), &[]);
    member.syncs(&["client of 23: v3 is done", "S3: all have 3"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_late_message_from_the_same_head_truncates_nothing() {
    let mut member = middle(2);
    member.receive(S1, passes(&route(1, &[S1, S2, S3], None), 2, place(0, 0), 1..=1), &["S3: updates 1"]);
    assert_eq!(member.state.log_end(), Some(place(2, 2)));
}

#[wasm_bindgen_test(unsupported = test)]
fn nothing_is_forwarded_before_it_is_synced() {
    let lacks_all = || Message::Mismatch { epoch: EPOCH, agreeing: Some(place(0, 0)) };
    let mut member = middle(1);
    member.receive(S1, passes(&route(1, &[S1, S2, S3], None), 2, place(2, 1), 2..=2), &[]);
    member.receive(S3, lacks_all(), &["S3: updates 1"]);
    // Nor is an update that replaced a truncated one.
    let mut member = cut_off(1);
    member.syncs(&["client of 12: v2 is done", "S3: all have 2"]);
    member.receive(S3, passes(&route(2, &[S3, S2, S1], None), 2, place(1, 2), 3..=3), &[]);
    member.receive(S1, lacks_all(), &["S1: updates 1 2"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn readers_see_the_committed_version_or_initially_the_one_on_disk() {
    let chain = route(1, &[S1, S2, S3], None);
    let mut member = Member::started(S2, &disk(place(1, 1)), |_| ());
    let all_have = |index| Message::Ack { epoch: EPOCH, route: 1, index };
    assert_eq!(member.shown(), Some(1));
    member.receive(S1, passes(&chain, 2, place(1, 1), 2..=4), &[]);
    member.syncs(&["S3: updates 2 3 4"]);
    assert_eq!(member.shown(), Some(1));
    for (index, version) in [(2, 2), (2, 2), (4, 4), (3, 4)] {
        member.receive(S3, all_have(index), &[&format!("S1: all have {index}")]);
        assert_eq!(member.shown(), Some(version));
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn the_successor_is_pinged_after_200_ms_and_reported_after_400_ms() {
    let ask = "S3: are you there?";
    let mut member = middle(1);
    member.ticks_at(199, &[]);
    member.ticks_at(200, &[ask]);
    member.ticks_at(399, &[ask]);
    member.ticks_at(400, &["S1: the next one is silent", ask]);
    // Any message from the successor shows that it is alive, but one from another server doesn't.
    let epoch = EPOCH;
    let signs = [
        Message::Ack { epoch, route: 1, index: 1 },
        Message::Mismatch { epoch, agreeing: Some(place(2, 1)) },
        Message::Pong { epoch, route: 1 },
    ];
    for sign in signs {
        for (from, expected) in [(S3, &[][..]), (S4, &[ask])] {
            let mut member = middle(1);
            member.now = Time::from_millis(150);
            member.receive_and_sync(from, sign.clone());
            member.ticks_at(349, expected);
        }
    }
    // A new successor gets a fresh timeout.
    for (next, expected) in [(S3, &["S1: the next one is silent", ask][..]), (S4, &[])] {
        let mut member = middle(0);
        member.now = Time::from_millis(390);
        let asked = format!("{next}: asked at 0 on S1 S2 {next}");
        member.receive(S1, probe(&route(2, &[S1, S2, next], None), 2, place(0, 0)), &[&asked]);
        member.ticks_at(400, expected);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn updates_in_flight_to_the_successor_are_not_resent() {
    let agrees = |index| Message::Mismatch { epoch: EPOCH, agreeing: Some(place(2, index)) };
    let lost = || Message::Mismatch { epoch: EPOCH, agreeing: None };
    let mut member = middle(5);
    member.receive(S4, agrees(3), &[]);
    member.receive(S3, agrees(3), &["S3: updates 4 5"]);
    member.receive(S3, agrees(3), &[]);
    member.receive(S3, agrees(4), &[]);
    member.receive(S3, agrees(2), &["S3: updates 3 4 5"]);
    member.receive(S3, agrees(3), &[]);
    member.receive(S3, agrees(5), &["S3: asked at 5 on S1 S2 S3"]);
    member.receive(S3, lost(), &["S3: full copy up to 5"]);
    member.receive(S3, lost(), &[]);
    member.receive(S3, agrees(3), &[]);
    // After a timeout it may have been lost.
    member.now = Time::from_millis(149);
    member.receive(S3, lost(), &[]);
    member.now = Time::from_millis(150);
    member.receive(S3, lost(), &["S3: full copy up to 5"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_late_full_copy_rolls_nothing_back() {
    let chain = route(1, &[S1, S2, S3], None);
    for (log, copy, is_taken) in [
        (place(2, 5), place(2, 4), false),
        (place(2, 5), place(2, 5), false),
        (place(2, 5), place(2, 6), true),
        (place(1, 5), place(1, 5), false),
        (place(1, 5), place(2, 4), true),
        (place(1, 5), place(1, 6), true),
    ] {
        let mut member = Member::started(S2, &disk(log), |_| ());
        let epoch = EPOCH;
        let route = Arc::clone(&chain);
        let snapshot = snapshot(copy);
        let output = member.receive_and_sync(S1, Message::FullCopy { epoch, route, snapshot, membership: 1 });
        assert_eq!(output, [format!("S3: asked at {} on S1 S2 S3", copy.index)]);
        assert_eq!(member.state.log_end(), Some(if is_taken { copy } else { log }), "{log:?}, {copy:?}");
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn syncing_one_full_copy_does_not_confirm_the_next() {
    let first = route(1, &[S1, S2, S3], None);
    let second = route(1, &[S1, S2, S3], None);
    let copy =
        |route, at| Message::FullCopy { epoch: Epoch(at), route, snapshot: snapshot(place(at, 6 - at)), membership: 1 };
    let mut member = fresh(S2);
    member.receive(S1, copy(first, 1), &[]);
    member.receive(S1, copy(second, 2), &[]);
    // Each full copy writes two records: the epoch and the copy.
    member.syncs_up_to(2, &[]);
    let lacks = Message::Mismatch { epoch: EPOCH, agreeing: Some(place(2, 4)) };
    member.receive(S3, lacks.clone(), &[]);
    member.syncs(&["S3: asked at 4 on S1 S2 S3"]);
    member.receive(S3, lacks, &["S3: asked at 4 on S1 S2 S3"]);
}

/// Another server may still have a good copy. After that, a corrupt one is better than none.
#[wasm_bindgen_test(unsupported = test)]
fn a_corrupt_full_copy_is_postponed_twice() {
    let mut disk = disk(place(2, 5));
    assert!(disk.store.rot(FILE, 3));
    let mut member = Member::started(S2, &disk, |_| ());
    member.receive(S1, probe(&route(1, &[S1, S2, S3], None), 2, place(2, 5)), &["S3: asked at 5 on S1 S2 S3"]);
    let lacks_all = || Message::Mismatch { epoch: EPOCH, agreeing: None };
    let fetches = ["S1: send a good copy", "S3: send a good copy"];
    let sends = "S3: full copy up to 5";
    let mut repaired = member.clone();
    for expected in [&fetches[..], &fetches, &[fetches[0], fetches[1], sends]] {
        member.receive(S3, lacks_all(), expected);
    }
    repaired.receive(S3, lacks_all(), &fetches);
    repaired.receive(S1, Message::GoodCopy { file: FILE, copy: update(place(2, 5)).copy() }, &[]);
    repaired.receive(S3, lacks_all(), &[sends]);
}

#[wasm_bindgen_test(unsupported = test)]
fn apportioned_reads_ask_the_tail_only_about_dirty_files() {
    let read = |file| Request::Read { file, any_server: true };
    let started = |server| {
        let apportioned = |identity: &mut Identity<Settings>| identity.settings.apportioned_reads = true;
        let mut member = Member::started(server, &disk(place(2, 5)), apportioned);
        // S3 has caught up, and S4 has not yet.
        let chain = Arc::new(Route { reader: Some(S3), ..(*route(1, &[S1, S2, S3, S4], None)).clone() });
        member.receive_and_sync(S1, probe(&chain, 2, place(2, 5)));
        member.receive_and_sync(S4, Message::Ack { epoch: EPOCH, route: 1, index: 5 });
        member.receive(S1, passes(&chain, 2, place(2, 5), 6..=6), &[]);
        member
    };
    let mut member = started(S2);
    member.request(99, read(FileId(1)), &["client of 99: found nothing"]);
    member.request(99, read(FILE), &["S3: which version for client of 99?"]);
    started(S3).request(99, read(FILE), &[]);
    started(S4).request(99, read(FileId(1)), &["client of 99: NotPrimary"]);
    // The read returns the version at that index, as far as the log reaches back.
    member.syncs(&["S3: updates 6"]);
    for (index, found) in [(4, 5), (5, 5), (6, 6)] {
        let answer = Message::VersionIs { epoch: EPOCH, index, query: query(FILE) };
        member.clone().receive(S3, answer, &[&format!("client of 99: found v{found}")]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_member_reports_its_position_and_its_size() {
    let station = |server| {
        let mut member = fresh(server);
        member.receive_and_sync(S5, probe(&route(1, &[S1, S2, S3], Some(S4)), 2, place(0, 0)));
        member.state.station().map(|station| (station.title, station.next))
    };
    let expected = [Some(("head", Some(S2))), Some(("middle", Some(S3))), Some(("tail", Some(S4))), None];
    assert_eq!([S1, S2, S3, S4].map(station), expected);
    let member = middle(1).state;
    assert_eq!((member.held_bytes(), member.heard_membership(), member.membership_number()), (10, 1, 0));
    let chain = route(1, &[S1, S2, S3], None);
    let after = |member, message: &Message| Chain::held_bytes_after(member, message);
    assert_eq!(after(Some(&member), &passes(&chain, 2, place(2, 1), 2..=2)), Some(10), "the same file");
    assert_eq!(after(Some(&member), &passes(&chain, 2, place(2, 4), 5..=5)), None, "it does not take it");
    assert_eq!(after(None, &passes(&chain, 2, place(2, 1), 2..=2)), None);
    let epoch = EPOCH;
    let snapshot = snapshot(place(2, 9));
    assert_eq!(after(None, &Message::FullCopy { epoch, route: chain, snapshot, membership: 1 }), Some(10));
}
