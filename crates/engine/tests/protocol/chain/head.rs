//! The head's decisions: the order of the chain, which updates may be sent, and what it reports to the coordinator.

use replicarium_engine::replication::chain::{Chain, Message, Settings};
use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::{
    Epoch, Identity, Incarnation, Membership, Observed as _, Protocol as _, Request, Version, Waiting,
};
use replicarium_engine::sim::{ServerId, Span, Time};
use wasm_bindgen_test::wasm_bindgen_test;

use super::super::lab::{EPOCH, FILE, S4, disk, membership, place, write};
use super::super::{S1, S2, S3};
use super::{Member, S5, passes, route};

impl Member {
    /// The tail of this route has acknowledged everything up to here.
    #[track_caller]
    fn receive_ack(&mut self, route: u64, index: u64, expected: &[&str]) {
        self.receive(S2, Message::Ack { epoch: EPOCH, route, index }, expected);
    }
}

fn started(membership: Membership, change: impl FnOnce(&mut Identity<Settings>)) -> Member {
    let mut member = Member::started(S1, &LogDisk { epoch: EPOCH, ..LogDisk::default() }, change);
    member.set_membership(membership);
    member
}

/// The head of S1, S2 and S3, with `count` unacknowledged updates in flight.
pub fn head(count: u64, joining: &[ServerId]) -> Member {
    let mut member = started(membership(1, &[S1, S2, S3], joining), |_| ());
    for index in 1..=count {
        member.request(index, write(index), &[]);
        member.syncs(&[&format!("S2: updates {index}")]);
    }
    member
}

fn learned(index: u64) -> Message {
    Message::Learned { epoch: EPOCH, index, incarnation: Incarnation::FIRST }
}

/// Like `head`, with S4 appended after S3 but not yet caught up.
pub fn head_with_entering(count: u64) -> Member {
    let mut member = head(count, &[S4]);
    member.receive(S4, learned(count), &[&format!("S2: asked at {count} on S1 S2 S3 S4")]);
    member
}

/// At most one update is in flight.
fn one_by_one(identity: &mut Identity<Settings>) {
    identity.settings.in_flight = 1;
}

#[wasm_bindgen_test(unsupported = test)]
fn members_keep_their_order_and_new_ones_are_appended() {
    let mut head = head(0, &[]);
    head.receive_membership(membership(3, &[S1, S3], &[]), &["S3: asked at 0 on S1 S3"]);
    head.receive_membership(membership(2, &[S1, S2, S3], &[]), &[]);
    head.receive_membership(membership(4, &[S1, S2, S3], &[S4, S5]), &["S3: asked at 0 on S1 S3 S2 + S4"]);
    head.receive_membership(membership(5, &[S1, S2, S3], &[S4, S5]), &[]);
    head.receive_membership(membership(6, &[S1, S2, S3], &[S5]), &["S3: asked at 0 on S1 S3 S2 + S5"]);
    // It joins with its current disk, and stays once the coordinator has recorded that disk.
    let incarnation = Incarnation { disk: 2, start: 2 };
    let with_s5 = "S3: asked at 0 on S1 S3 S2 S5 with disk 2";
    head.receive(S5, Message::Learned { epoch: EPOCH, index: 0, incarnation }, &[with_s5]);
    head.receive_membership(membership(7, &[S1, S2, S3], &[S5]), &[with_s5]);
    let incarnations = [(S5, incarnation)].into_iter().collect();
    let in_sync = Membership { incarnations, ..membership(8, &[S1, S2, S3, S5], &[]) };
    head.receive_membership(in_sync, &[with_s5]);
    head.receive_membership(membership(9, &[S1, S2, S3], &[]), &["S3: asked at 0 on S1 S3 S2"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_joining_server_has_caught_up_once_the_tail_of_its_route_acks() {
    let mut head = head_with_entering(2);
    head.receive_ack(1, 2, &[]);
    head.receive_ack(2, 1, &[]);
    let news = "coordinator: S4 has caught up";
    head.receive_ack(2, 2, &[news]);
    head.receive_ack(2, 2, &[]);
    // The report is repeated, because it may be lost.
    head.ticks_at(50, &[news]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_joining_server_stays_behind_the_in_sync_ones() {
    // The coordinator had admitted S5 earlier, and the head learns of it late.
    let mut head = head_with_entering(0);
    let with_both = "S2: asked at 0 on S1 S2 S3 S5 S4";
    head.receive_membership(membership(2, &[S1, S2, S3, S5], &[S4]), &[with_both]);
    assert_eq!(head.state.reader(), Some(S5));
}

/// The server may have left the group in between, and dropped its copies.
#[wasm_bindgen_test(unsupported = test)]
fn catch_up_is_reported_again_after_each_decision() {
    let mut head = head_with_entering(1);
    let news = "coordinator: S4 has caught up";
    head.receive_ack(2, 1, &[news]);
    head.receive_membership(membership(2, &[S1, S2, S3], &[S4]), &["S2: asked at 1 on S1 S2 S3 S4"]);
    head.receive_ack(2, 1, &[]);
    head.ticks_at(50, &[]);
    head.receive_ack(3, 1, &[news]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_late_report_of_an_older_disk_is_ignored() {
    let mut head = head(0, &[S4]);
    let another = Incarnation { disk: 3, start: 3 };
    let asked = "S2: asked at 0 on S1 S2 S3 S4 with disk 3";
    head.receive(S4, Message::Learned { epoch: EPOCH, index: 0, incarnation: another }, &[asked]);
    let says = |disk| Message::OtherDisk { epoch: EPOCH, incarnation: Incarnation { disk, start: disk } };
    head.receive(S4, says(2), &[]);
    head.receive(S4, says(4), &["S2: asked at 0 on S1 S2 S3 + S4"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_learner_joins_once_its_lag_is_within_the_window() {
    let mut head = started(membership(1, &[S1, S2, S3], &[S4]), one_by_one);
    for index in 1..=3 {
        head.request(index, write(index), &[]);
        head.syncs(&[&format!("S2: updates {index}")]);
        head.receive_ack(1, index, &[]);
    }
    head.receive(S4, learned(1), &[]);
    head.receive(S3, learned(3), &[]);
    head.receive(S4, learned(2), &["S2: asked at 3 on S1 S2 S3 S4"]);
    // Only a new disk makes it a learner again.
    for from in [S3, S4] {
        let incarnation = Incarnation { disk: if from == S4 { 1 } else { 2 }, start: 2 };
        head.receive(from, Message::OtherDisk { epoch: EPOCH, incarnation }, &[]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_silent_learner_is_replaced_by_the_next_one() {
    let silent = |route| Message::Silent { epoch: EPOCH, route };
    let with = |learner| format!("S2: asked at 0 on S1 S2 S3 + {learner}");
    let mut first = head(0, &[S4, S5]);
    first.receive(S3, silent(1), &[&with(S5)]);
    first.receive(S3, silent(2), &[&with(S4)]);
    // The learner gets 800 ms, and is probed throughout.
    let mut second = head(0, &[S4, S5]);
    second.now = Time::from_millis(700);
    second.receive(S2, Message::Pong { epoch: EPOCH, route: 1 }, &[]);
    second.ticks_at(799, &[&with(S4)]);
    second.ticks_at(800, &[&with(S5)]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_silent_joiner_becomes_a_learner_again_and_a_silent_member_is_reported() {
    let silent = || Message::Silent { epoch: EPOCH, route: 2 };
    head_with_entering(0).receive(S3, silent(), &["S2: asked at 0 on S1 S2 S3 + S4"]);
    head_with_entering(0).receive(S2, silent(), &["coordinator: S3 lags"]);
    let mut member = head_with_entering(0);
    member.receive_ack(2, 0, &["coordinator: S4 has caught up"]);
    member.receive(S3, silent(), &["coordinator: S4 lags"]);
    head(0, &[]).ticks_at(400, &["coordinator: S2 lags", "S2: are you there?"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn unacknowledged_updates_are_probed_after_a_timeout() {
    let asked = "S2: asked at 1 on S1 S2 S3";
    let mut open = head(1, &[]);
    open.ticks_at(149, &[]);
    open.ticks_at(150, &[asked]);
    open.ticks_at(199, &[]);
    let mut settled = head(1, &[]);
    settled.receive_ack(1, 1, &[]);
    settled.ticks_at(199, &[]);
    head_with_entering(0).ticks_at(150, &["S2: asked at 0 on S1 S2 S3 S4"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leaving_server_is_released_unless_it_may_have_the_last_good_copy() {
    let all = [S1, S2, S3];
    let may_leave = "coordinator: S3 may leave";
    let is_forgotten = "coordinator: S4 may leave";
    for (leaving, departed, expected) in [
        (&[][..], &[][..], &[][..]),
        (&[S3], &[], &[may_leave]),
        (&[], &[S4], &[is_forgotten]),
        (&[S3], &[S4], &[may_leave, is_forgotten]),
    ] {
        let set = |servers: &[ServerId]| servers.iter().copied().collect();
        let directive = Membership { leaving: set(leaving), departed: set(departed), ..membership(1, &all, &[]) };
        started(directive, |_| ()).ticks_at(50, expected);
    }
    let mut disk = disk(place(2, 5));
    assert!(disk.store.rot(FILE, 3));
    let mut damaged = Member::started(S1, &disk, |_| ());
    damaged.receive_membership(
        Membership { leaving: [S3].into(), ..membership(1, &all, &[]) },
        &["S2: asked at 5 on S1 S2 S3"],
    );
    damaged.ticks_at(50, &["S2: send a good copy", "S3: send a good copy"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_head_that_is_being_removed_finishes_its_updates_and_takes_no_new_ones_for_a_second() {
    let mut head = head(1, &[]);
    let ready = "coordinator: S1 may leave";
    head.receive_membership(Membership { hands_over: true, ..membership(2, &[S1, S2, S3], &[]) }, &[]);
    head.request(2, write(2), &["client of 2: NotPrimary"]);
    head.receive_ack(1, 1, &[ready]);
    head.receive_ack(1, 1, &[]);
    head.ticks_at(50, &[ready]);
    head.now = Time::from_millis(1_000);
    head.request(2, write(2), &[]);
    head.syncs(&["S2: updates 2"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_repeated_request_is_applied_once_and_answered_when_all_have_it() {
    let mut head = started(membership(1, &[S1, S2, S3], &[]), one_by_one);
    let done = "client of 1: v1 is done";
    head.request(1, write(1), &[]);
    head.syncs(&["S2: updates 1"]);
    for operation in [1, 2, 2] {
        head.request(operation, write(operation), &[]);
    }
    head.syncs(&[]);
    head.receive_ack(1, 1, &[done]);
    head.syncs(&["S2: updates 2"]);
    head.receive_ack(1, 2, &[]);
    assert_eq!(head.state.log_end(), Some(place(2, 2)), "the second one was not logged twice");
    head.request(1, write(1), &[done]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replaced_head_refuses_queued_writes_and_leaves_logged_ones_unanswered() {
    let mut head = started(membership(1, &[S1, S2, S3], &[]), one_by_one);
    head.request(1, write(1), &[]);
    head.request(2, write(2), &[]);
    head.receive(S2, Message::Refused { current: Epoch(3) }, &["client of 2: SteppedDown"]);
    head.request(3, write(3), &["client of 3: NotPrimary"]);
    // The coordinator still considers it the head, and has to learn of the new epoch.
    head.ticks_at(50, &["coordinator: epoch 3 has begun"]);
}

/// An epoch may have no head until another one can be appointed.
#[wasm_bindgen_test(unsupported = test)]
fn a_head_that_is_no_longer_appointed_steps_down() {
    let mut head = started(membership(1, &[S1, S2, S3], &[]), one_by_one);
    head.request(1, write(1), &[]);
    head.request(2, write(2), &[]);
    let nobody = Membership { primary: None, ..membership(2, &[S1, S2, S3], &[]) };
    head.receive_membership(nobody, &["client of 2: SteppedDown"]);
    head.request(3, write(3), &["client of 3: NotPrimary"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_head_forwards_reads_while_its_lease_is_valid() {
    let read = || Request::Read { file: FILE, any_server: false };
    let no = "client of 99: NotPrimary";
    let yes = "S3: answer client of 99";
    head(0, &[]).request(99, read(), &[yes]);
    let lease = |identity: &mut Identity<Settings>| identity.control.read_lease = Some(Span::from_millis(100));
    let mut head = started(membership(1, &[S1, S2, S3], &[]), lease);
    head.request(99, read(), &[no]);
    head.state.on_lease(Time::from_millis(50));
    for (milliseconds, expected) in [(149, yes), (150, no)] {
        head.now = Time::from_millis(milliseconds);
        head.request(99, read(), &[expected]);
        assert_eq!(head.state.answers_reads(head.now), expected == yes);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_head_without_others_answers_by_itself() {
    let mut head = started(membership(1, &[S1], &[]), |_| ());
    head.request(1, write(1), &[]);
    assert_eq!(head.state.waiting().map(|waiting| (waiting.acks_needed, waiting.missing)), Some((0, Vec::new())));
    head.syncs(&["client of 1: v1 is done"]);
    head.request(99, Request::Read { file: FILE, any_server: false }, &["client of 99: found v1"]);
    assert_eq!((head.state.waiting(), head.state.reader()), (None, None));
}

#[wasm_bindgen_test(unsupported = test)]
fn the_head_reports_its_waiting_updates() {
    let mut head = started(membership(1, &[S1, S2, S3], &[]), one_by_one);
    for operation in 1..=3 {
        head.request(operation, write(operation), &[]);
    }
    let queued = vec![FILE, FILE];
    let missing = vec![S3];
    let version = Version(1);
    let expected = Waiting { queued, file: FILE, version, acks: 0, acks_needed: 1, missing, window: 1 };
    assert_eq!((head.state.waiting(), head.state.reader()), (Some(expected), Some(S3)));
    assert_eq!(head.state.held_bytes(), 30, "one in the log, and two that wait");
    let next = passes(&route(1, &[S1], None), 2, place(2, 1), 2..=2);
    assert_eq!(Chain::held_bytes_after(Some(&head.state), &next), Some(30));
}
