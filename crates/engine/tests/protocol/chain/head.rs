//! What the head decides: who stands where, what may go on its way, and what the coordinator has to know.

use replicarium_engine::replication::chain::{Chain, Message, Settings};
use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::{
    Epoch, Identity, Incarnation, Membership, Observed as _, Protocol as _, Request, Version, Waiting,
};
use replicarium_engine::sim::{ServerId, Span, Time};

use super::super::lab::{EPOCH, FILE, S4, disk, membership, place, write};
use super::super::{S1, S2, S3};
use super::{Member, S5, passes, route};

impl Member {
    /// The tail of this route has acknowledged everything up to here.
    #[track_caller]
    fn is_acknowledged(&mut self, route: u64, index: u64, expected: &[&str]) {
        self.hears(S2, Message::Ack { epoch: EPOCH, route, index }, expected);
    }
}

fn started(membership: Membership, change: impl FnOnce(&mut Identity<Settings>)) -> Member {
    let mut member = Member::started(S1, &LogDisk { epoch: EPOCH, ..LogDisk::default() }, change);
    member.takes_in(membership);
    member
}

/// The head of S1, S2 and S3, which has sent so many updates that nobody has acknowledged.
pub fn head(count: u64, joining: &[ServerId]) -> Member {
    let mut member = started(membership(1, &[S1, S2, S3], joining), |_| ());
    for index in 1..=count {
        member.is_asked(index, write(index), &[]);
        member.syncs(&[&format!("S2: updates {index}")]);
    }
    member
}

fn learned(index: u64) -> Message {
    Message::Learned { epoch: EPOCH, index, incarnation: Incarnation::FIRST }
}

/// The same once S4 stands behind S3 and is still to get what there was before.
pub fn head_with_entering(count: u64) -> Member {
    let mut member = head(count, &[S4]);
    member.hears(S4, learned(count), &[&format!("S2: asked at {count} on S1 S2 S3 S4")]);
    member
}

/// At most one update is on its way.
fn one_by_one(identity: &mut Identity<Settings>) {
    identity.settings.in_flight = 1;
}

#[test]
fn who_is_there_keeps_its_place_and_who_comes_stands_behind_the_others() {
    let mut head = head(0, &[]);
    head.is_told(membership(3, &[S1, S3], &[]), &["S3: asked at 0 on S1 S3"]);
    head.is_told(membership(2, &[S1, S2, S3], &[]), &[]);
    head.is_told(membership(4, &[S1, S2, S3], &[S4, S5]), &["S3: asked at 0 on S1 S3 S2 + S4"]);
    head.is_told(membership(5, &[S1, S2, S3], &[S4, S5]), &[]);
    head.is_told(membership(6, &[S1, S2, S3], &[S5]), &["S3: asked at 0 on S1 S3 S2 + S5"]);
    // It comes in with the disk that it has, and stays when the coordinator knows.
    let incarnation = Incarnation { disk: 2, start: 2 };
    let with_s5 = "S3: asked at 0 on S1 S3 S2 S5 with disk 2";
    head.hears(S5, Message::Learned { epoch: EPOCH, index: 0, incarnation }, &[with_s5]);
    head.is_told(membership(7, &[S1, S2, S3], &[S5]), &[with_s5]);
    let incarnations = [(S5, incarnation)].into_iter().collect();
    let in_sync = Membership { incarnations, ..membership(8, &[S1, S2, S3, S5], &[]) };
    head.is_told(in_sync, &[with_s5]);
    head.is_told(membership(9, &[S1, S2, S3], &[]), &["S3: asked at 0 on S1 S3 S2"]);
}

#[test]
fn who_comes_has_everything_once_the_tail_of_its_own_route_says_so() {
    let mut head = head_with_entering(2);
    head.is_acknowledged(1, 2, &[]);
    head.is_acknowledged(2, 1, &[]);
    let news = "coordinator: S4 has caught up";
    head.is_acknowledged(2, 2, &[news]);
    head.is_acknowledged(2, 2, &[]);
    // That may be lost on the way.
    head.ticks_at(50, &[news]);
}

#[test]
fn who_comes_stays_behind_those_who_have_everything() {
    // The coordinator had taken S5 in before, and the head hears of it late.
    let (mut head, with_both) = (head_with_entering(0), "S2: asked at 0 on S1 S2 S3 S5 S4");
    head.is_told(membership(2, &[S1, S2, S3, S5], &[S4]), &[with_both]);
    assert_eq!(head.state.reader(), Some(S5));
}

/// It may have been out of the group in between, and have dropped its copies.
#[test]
fn that_who_comes_has_everything_is_said_anew_after_each_decision() {
    let (mut head, news) = (head_with_entering(1), "coordinator: S4 has caught up");
    head.is_acknowledged(2, 1, &[news]);
    head.is_told(membership(2, &[S1, S2, S3], &[S4]), &["S2: asked at 1 on S1 S2 S3 S4"]);
    head.is_acknowledged(2, 1, &[]);
    head.ticks_at(50, &[]);
    head.is_acknowledged(3, 1, &[news]);
}

#[test]
fn late_news_of_a_disk_that_is_gone_sends_nobody_back() {
    let (mut head, another) = (head(0, &[S4]), Incarnation { disk: 3, start: 3 });
    let asked = "S2: asked at 0 on S1 S2 S3 S4 with disk 3";
    head.hears(S4, Message::Learned { epoch: EPOCH, index: 0, incarnation: another }, &[asked]);
    let says = |disk| Message::OtherDisk { epoch: EPOCH, incarnation: Incarnation { disk, start: disk } };
    head.hears(S4, says(2), &[]);
    head.hears(S4, says(4), &["S2: asked at 0 on S1 S2 S3 + S4"]);
}

#[test]
fn a_learner_comes_in_when_it_lacks_no_more_than_is_on_its_way_anyway() {
    let mut head = started(membership(1, &[S1, S2, S3], &[S4]), one_by_one);
    for index in 1..=3 {
        head.is_asked(index, write(index), &[]);
        head.syncs(&[&format!("S2: updates {index}")]);
        head.is_acknowledged(1, index, &[]);
    }
    head.hears(S4, learned(1), &[]);
    head.hears(S3, learned(3), &[]);
    head.hears(S4, learned(2), &["S2: asked at 3 on S1 S2 S3 S4"]);
    // Only another disk sends it back.
    for from in [S3, S4] {
        let incarnation = Incarnation { disk: if from == S4 { 1 } else { 2 }, start: 2 };
        head.hears(from, Message::OtherDisk { epoch: EPOCH, incarnation }, &[]);
    }
}

#[test]
fn in_the_place_of_a_silent_learner_the_next_one_learns() {
    let silent = |route| Message::Silent { epoch: EPOCH, route };
    let with = |learner| format!("S2: asked at 0 on S1 S2 S3 + {learner}");
    let mut first = head(0, &[S4, S5]);
    first.hears(S3, silent(1), &[&with(S5)]);
    first.hears(S3, silent(2), &[&with(S4)]);
    // It has four fifths of a second, and is asked all the while.
    let mut second = head(0, &[S4, S5]);
    second.now = Time::from_millis(700);
    second.hears(S2, Message::Pong { epoch: EPOCH, route: 1 }, &[]);
    second.ticks_at(799, &[&with(S4)]);
    second.ticks_at(800, &[&with(S5)]);
}

#[test]
fn who_is_silent_before_it_has_everything_learns_anew_and_of_others_the_coordinator_hears() {
    let silent = || Message::Silent { epoch: EPOCH, route: 2 };
    head_with_entering(0).hears(S3, silent(), &["S2: asked at 0 on S1 S2 S3 + S4"]);
    head_with_entering(0).hears(S2, silent(), &["coordinator: S3 lags"]);
    let mut member = head_with_entering(0);
    member.is_acknowledged(2, 0, &["coordinator: S4 has caught up"]);
    member.hears(S3, silent(), &["coordinator: S4 lags"]);
    head(0, &[]).ticks_at(400, &["coordinator: S2 lags", "S2: are you there?"]);
}

#[test]
fn what_nobody_has_acknowledged_is_asked_for_again_after_a_while() {
    let asked = "S2: asked at 1 on S1 S2 S3";
    let mut open = head(1, &[]);
    open.ticks_at(149, &[]);
    open.ticks_at(150, &[asked]);
    open.ticks_at(199, &[]);
    let mut settled = head(1, &[]);
    settled.is_acknowledged(1, 1, &[]);
    settled.ticks_at(199, &[]);
    head_with_entering(0).ticks_at(150, &["S2: asked at 0 on S1 S2 S3 S4"]);
}

#[test]
fn who_is_to_go_may_leave_unless_it_may_have_the_last_good_copy() {
    let all = [S1, S2, S3];
    let (may_leave, is_forgotten) = ("coordinator: S3 may leave", "coordinator: S4 may leave");
    for (leaving, departed, expected) in [
        (&[][..], &[][..], &[][..]),
        (&[S3], &[], &[may_leave]),
        (&[], &[S4], &[is_forgotten]),
        (&[S3], &[S4], &[may_leave, is_forgotten]),
    ] {
        let set = |servers: &[ServerId]| servers.iter().copied().collect();
        let told = Membership { leaving: set(leaving), departed: set(departed), ..membership(1, &all, &[]) };
        started(told, |_| ()).ticks_at(50, expected);
    }
    let mut disk = disk(place(2, 5));
    assert!(disk.store.rot(FILE, 3));
    let mut damaged = Member::started(S1, &disk, |_| ());
    damaged.is_told(Membership { leaving: [S3].into(), ..membership(1, &all, &[]) }, &["S2: asked at 5 on S1 S2 S3"]);
    damaged.ticks_at(50, &["S2: send a good copy", "S3: send a good copy"]);
}

#[test]
fn a_head_that_is_being_removed_finishes_its_updates_and_takes_no_new_ones_for_a_second() {
    let (mut head, ready) = (head(1, &[]), "coordinator: S1 may leave");
    head.is_told(Membership { hands_over: true, ..membership(2, &[S1, S2, S3], &[]) }, &[]);
    head.is_asked(2, write(2), &["client of 2: NotPrimary"]);
    head.is_acknowledged(1, 1, &[ready]);
    head.is_acknowledged(1, 1, &[]);
    head.ticks_at(50, &[ready]);
    head.now = Time::from_millis(1_000);
    head.is_asked(2, write(2), &[]);
    head.syncs(&["S2: updates 2"]);
}

#[test]
fn a_request_that_comes_again_is_done_once_and_answered_when_all_have_it() {
    let mut head = started(membership(1, &[S1, S2, S3], &[]), one_by_one);
    let done = "client of 1: v1 is done";
    head.is_asked(1, write(1), &[]);
    head.syncs(&["S2: updates 1"]);
    for operation in [1, 2, 2] {
        head.is_asked(operation, write(operation), &[]);
    }
    head.syncs(&[]);
    head.is_acknowledged(1, 1, &[done]);
    head.syncs(&["S2: updates 2"]);
    head.is_acknowledged(1, 2, &[]);
    assert_eq!(head.state.log_end(), Some(place(2, 2)), "the second one was not logged twice");
    head.is_asked(1, write(1), &[done]);
}

#[test]
fn a_head_that_is_replaced_says_no_to_what_waits_and_nothing_about_the_rest() {
    let mut head = started(membership(1, &[S1, S2, S3], &[]), one_by_one);
    head.is_asked(1, write(1), &[]);
    head.is_asked(2, write(2), &[]);
    head.hears(S2, Message::Refused { current: Epoch(3) }, &["client of 2: SteppedDown"]);
    head.is_asked(3, write(3), &["client of 3: NotPrimary"]);
    // The coordinator takes it for the head still, and has to hear of the epoch.
    head.ticks_at(50, &["coordinator: epoch 3 has begun"]);
}

/// Until another one can be named there may be none, in the same epoch.
#[test]
fn a_head_that_is_named_no_more_steps_down() {
    let mut head = started(membership(1, &[S1, S2, S3], &[]), one_by_one);
    head.is_asked(1, write(1), &[]);
    head.is_asked(2, write(2), &[]);
    let nobody = Membership { primary: None, ..membership(2, &[S1, S2, S3], &[]) };
    head.is_told(nobody, &["client of 2: SteppedDown"]);
    head.is_asked(3, write(3), &["client of 3: NotPrimary"]);
}

#[test]
fn a_head_has_reads_answered_while_its_lease_runs() {
    let read = || Request::Read { file: FILE, any_server: false };
    let (no, yes) = ("client of 99: NotPrimary", "S3: answer client of 99");
    head(0, &[]).is_asked(99, read(), &[yes]);
    let lease = |identity: &mut Identity<Settings>| identity.control.read_lease = Some(Span::from_millis(100));
    let mut head = started(membership(1, &[S1, S2, S3], &[]), lease);
    head.is_asked(99, read(), &[no]);
    head.state.on_lease(Time::from_millis(50));
    for (milliseconds, expected) in [(149, yes), (150, no)] {
        head.now = Time::from_millis(milliseconds);
        head.is_asked(99, read(), &[expected]);
        assert_eq!(head.state.answers_reads(head.now), expected == yes);
    }
}

#[test]
fn a_head_without_others_answers_by_itself() {
    let mut head = started(membership(1, &[S1], &[]), |_| ());
    head.is_asked(1, write(1), &[]);
    assert_eq!(head.state.waiting().map(|waiting| (waiting.acks_needed, waiting.missing)), Some((0, Vec::new())));
    head.syncs(&["client of 1: v1 is done"]);
    head.is_asked(99, Request::Read { file: FILE, any_server: false }, &["client of 99: found v1"]);
    assert_eq!((head.state.waiting(), head.state.reader()), (None, None));
}

#[test]
fn those_who_watch_see_what_waits_at_the_head() {
    let mut head = started(membership(1, &[S1, S2, S3], &[]), one_by_one);
    for operation in 1..=3 {
        head.is_asked(operation, write(operation), &[]);
    }
    let (queued, missing, version) = (vec![FILE, FILE], vec![S3], Version(1));
    let expected = Waiting { queued, file: FILE, version, acks: 0, acks_needed: 1, missing, window: 1 };
    assert_eq!((head.state.waiting(), head.state.reader()), (Some(expected), Some(S3)));
    assert_eq!(head.state.held_bytes(), 30, "one in the log, and two that wait");
    let next = passes(&route(1, &[S1], None), 2, place(2, 1), 2..=2);
    assert_eq!(Chain::held_bytes_after(Some(&head.state), &next), Some(30));
}
