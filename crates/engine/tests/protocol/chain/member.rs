//! What any member does, wherever it stands.

use std::sync::Arc;

use replicarium_engine::replication::chain::{Chain, Message, Passed, Route, Settings};
use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::{
    ControlPolicy, Epoch, Identity, Incarnation, Observed as _, Protocol as _, Request,
};
use replicarium_engine::sim::{FileId, ServerId, Span, Time};

use super::super::lab::{EPOCH, FILE, S4, disk, membership, place, snapshot, update};
use super::super::{S1, S2, S3};
use super::head::{head, head_with_entering};
use super::{Member, S5, asks, passes, query, route};

fn fresh(server: ServerId) -> Member {
    Member::started(server, &LogDisk::default(), |_| ())
}

/// The member between head and tail, which has passed on so many updates that nobody has acknowledged.
fn middle(count: u64) -> Member {
    let (route, mut member) = (route(1, &[S1, S2, S3], None), fresh(S2));
    member.hears(S1, asks(&route, 2, place(0, 0)), &[]);
    member.syncs(&["S3: asked at 0 on S1 S2 S3"]);
    for index in 1..=count {
        let previous = member.state.log_end().expect("it has a log");
        member.hears(S1, passes(&route, 2, previous, index..=index), &[]);
        member.syncs(&[&format!("S3: updates {index}")]);
    }
    member
}

/// The same with apportioned reads, and with a client that reads the update that is on its way.
fn asking_for_version() -> Member {
    let mut member = middle(1);
    member.state.set_policy(ControlPolicy::default(), Settings { apportioned_reads: true, ..Settings::default() });
    member.is_asked(99, Request::Read { file: FILE, any_server: true }, &["S3: which version for client of 99?"]);
    member
}

#[test]
fn an_apportioned_read_is_answered_once_by_the_ack_if_that_comes_first() {
    let mut member = asking_for_version();
    member.hears(S3, Message::Ack { epoch: EPOCH, route: 1, index: 1 }, &["client of 99: found v1", "S1: all have 1"]);
    member.hears(S3, Message::VersionIs { epoch: EPOCH, index: 1, query: query(FILE) }, &[]);
}

#[test]
fn only_the_tail_answers_a_read_and_only_until_it_knows_that_it_is_out() {
    let (read, refused) = (|| Request::Read { file: FILE, any_server: false }, ["client of 99: NotPrimary"]);
    middle(0).is_asked(99, read(), &refused);
    let mut tail = fresh(S3);
    tail.is_asked(99, read(), &refused);
    tail.takes(S2, passes(&route(1, &[S1, S2, S3], None), 2, place(0, 0), 1..=1));
    tail.is_asked(99, read(), &["client of 99: found v1"]);
    tail.takes_in(membership(2, &[S1, S2], &[S3]));
    tail.is_asked(99, read(), &refused);
}

#[test]
fn a_tail_answers_reads_while_its_lease_runs() {
    let read = || Request::Read { file: FILE, any_server: false };
    let lease = |identity: &mut Identity<Settings>| identity.control.read_lease = Some(Span::from_millis(100));
    let mut tail = Member::started(S3, &LogDisk::default(), lease);
    tail.takes(S2, passes(&route(1, &[S1, S2, S3], None), 2, place(0, 0), 1..=1));
    tail.state.on_lease(Time::from_millis(50));
    for (milliseconds, expected) in [(149, "client of 99: found v1"), (150, "client of 99: NotPrimary")] {
        tail.now = Time::from_millis(milliseconds);
        tail.is_asked(99, read(), &[expected]);
    }
}

#[test]
fn a_message_for_the_head_travels_back_along_the_chain() {
    let message = Box::new(Message::Learned { epoch: EPOCH, index: 0, incarnation: Incarnation::FIRST });
    let relayed = Message::ForHead { route: route(1, &[S1, S2, S3], Some(S4)), origin: S4, message };
    middle(0).hears(S3, relayed.clone(), &["S1: learned 0, from S4 for the head"]);
    head(0, &[S4]).hears(S2, relayed, &["S2: asked at 0 on S1 S2 S3 S4"]);
}

#[test]
fn what_is_said_about_another_epoch_counts_nothing() {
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
            member.clone().hears(from, message(Epoch(other)), &[]);
        }
        member.hears(from, message(EPOCH), &[expected]);
    }
    // The same of another route.
    head(0, &[]).hears(S2, Message::Silent { epoch: EPOCH, route: 0 }, &[]);
}

#[test]
fn who_asks_whether_it_is_there_hears_by_which_route_and_which_epoch_is_over() {
    let ping = |epoch| Message::Ping { epoch: Epoch(epoch) };
    middle(0).hears(S1, ping(2), &["S1: there, on route 1"]);
    middle(0).hears(S1, ping(3), &["S1: there, on route 0"]);
    middle(0).hears(S1, ping(1), &["S1: epoch 2 has begun"]);
}

/// Its client gives up before that.
#[test]
fn a_read_waits_for_what_it_may_show_for_five_seconds() {
    let route = route(1, &[S1, S2, S3], None);
    let told = ["client of 21: v1 is done", "client of 99: found v1", "S2: all have 1"];
    for (waited_ms, answered) in [(4_999, &told[..]), (5_000, &[told[0], told[2]])] {
        let mut tail = fresh(S3);
        tail.hears(S2, passes(&route, 2, place(0, 0), 1..=1), &[]);
        let ask = |file| Message::Query { epoch: EPOCH, route: Arc::clone(&route), query: query(file) };
        tail.hears(S1, ask(FileId(1)), &["client of 99: found nothing"]);
        tail.hears(S1, ask(FILE), &[]);
        tail.ticks_at(waited_ms, &[]);
        tail.syncs(answered);
    }
}

#[test]
fn who_has_dropped_its_copies_answers_no_late_read() {
    let (first, second) = (route(1, &[S1, S2, S3], None), route(2, &[S1, S2], Some(S3)));
    let late = Message::Query { epoch: EPOCH, route: Arc::clone(&first), query: query(FILE) };
    let version = Message::AskVersion { epoch: EPOCH, route: Arc::clone(&first), query: query(FILE) };
    let mut member = fresh(S3);
    member.hears(S1, late.clone(), &[]);
    // That it is wanted again it may hear before it gets anything.
    member.takes_in(membership(2, &[S1, S2], &[S3]));
    member.hears(S1, late.clone(), &[]);
    member.hears(S2, version.clone(), &[]);
    // It comes back, and has got the first of two updates by now.
    member.hears(S2, passes(&second, 2, place(0, 0), 1..=1), &[]);
    member.syncs(&["S2: learned 1, from S3 for the head"]);
    member.hears(S1, late, &[]);
    member.hears(S2, version, &[]);
    member.hears(S2, Message::VersionIs { epoch: EPOCH, index: 2, query: query(FILE) }, &[]);
}

#[test]
fn an_update_that_comes_again_is_acknowledged_again_and_answered_once() {
    let (route, mut tail) = (route(1, &[S1, S2, S3], None), fresh(S3));
    tail.hears(S2, passes(&route, 2, place(0, 0), 1..=2), &[]);
    tail.syncs(&["client of 21: v1 is done", "client of 22: v2 is done", "S2: all have 2"]);
    tail.hears(S2, passes(&route, 2, place(0, 0), 1..=2), &["S2: all have 2"]);
}

#[test]
fn a_learner_says_how_far_it_is_and_answers_nobody_once_it_is_the_tail() {
    let (first, second) = (route(1, &[S1, S2], Some(S3)), route(2, &[S1, S2, S3], None));
    let mut learner = fresh(S3);
    learner.hears(S2, passes(&first, 2, place(0, 0), 1..=1), &[]);
    learner.syncs(&["S2: learned 1, from S3 for the head"]);
    learner.hears(S2, asks(&second, 2, place(2, 1)), &["S2: all have 1"]);
    learner.hears(S2, passes(&second, 2, place(2, 1), 2..=2), &[]);
    learner.syncs(&["client of 22: v2 is done", "S2: all have 2"]);
    // Who has no part in the chain says nothing at all.
    let mut stranger = fresh(S4);
    stranger.hears(S2, passes(&first, 2, place(0, 0), 1..=1), &[]);
    stranger.syncs(&[]);
}

/// Updates 1 to 3 of epoch 1 are in the log, and settled up to `settled`; the head of epoch 2 has only two of them.
fn cut_off(settled: u64) -> Member {
    let (first, second) = (route(1, &[S1, S2, S3], None), route(1, &[S3, S2], None));
    let mut member = fresh(S2);
    member.hears(S1, passes(&first, 1, place(0, 0), 1..=3), &[]);
    member.syncs(&["S3: updates 1 2 3"]);
    member.hears(S3, Message::Ack { epoch: Epoch(1), route: 1, index: settled }, &[&format!("S1: all have {settled}")]);
    member.hears(S3, asks(&second, 2, place(1, 2)), &[]);
    assert_eq!(member.state.log_end(), Some(place(1, 2)));
    member
}

#[test]
fn what_a_new_head_lacks_is_cut_off_and_its_client_is_told_nothing() {
    let (chain, mut member) = (route(1, &[S3, S2], None), cut_off(1));
    member.syncs(&["client of 12: v2 is done", "S3: all have 2"]);
    assert_eq!(member.shown(), Some(2));
    // Nobody says who waits for the next one.
    let updates = vec![Passed { update: update(place(2, 3)), client: None }];
    let (epoch, membership) = (EPOCH, 1);
    let next = Message::Pass { epoch, route: chain, previous: place(1, 2), updates, end_index: 3, membership };
    member.hears(S3, next, &[]);
    member.syncs(&["S3: all have 3"]);
    assert_eq!(member.shown(), Some(3));
}

/// What they waited for will never be settled.
#[test]
fn reads_that_wait_for_what_is_cut_off_are_refused() {
    let (first, second) = (route(1, &[S1, S2, S3], None), route(1, &[S2, S3], None));
    for full_copy in [false, true] {
        let mut tail = fresh(S3);
        tail.hears(S2, passes(&first, 1, place(0, 0), 1..=2), &[]);
        let ask = Message::Query { epoch: Epoch(1), route: Arc::clone(&first), query: query(FILE) };
        tail.hears(S1, ask, &[]);
        let (epoch, route, membership) = (EPOCH, Arc::clone(&second), 2);
        let news = if full_copy {
            Message::FullCopy { epoch, route, snapshot: snapshot(place(2, 5)), membership }
        } else {
            asks(&second, 2, place(1, 1))
        };
        tail.hears(S2, news, &["client of 99: NotPrimary"]);
    }
}

/// It may be the last one.
#[test]
fn a_sound_copy_stays_when_a_full_copy_has_it_corrupt() {
    let corrupt = || {
        let mut disk = disk(place(2, 5));
        assert!(disk.store.rot(FILE, 3));
        disk.store.snapshot_at(5).expect("it is all there")
    };
    for checksums in [true, false] {
        let mut member = Member::started(S2, &disk(place(1, 5)), |identity| identity.control.checksums = checksums);
        let own = member.state.files().expect("it has files")[&FILE].clone();
        let mut snapshot = corrupt();
        Arc::make_mut(&mut snapshot.files).get_mut(&FILE).expect("it is there").write = own.write;
        let (epoch, route, membership) = (EPOCH, route(1, &[S1, S2], None), 1);
        member.takes(S1, Message::FullCopy { epoch, route, snapshot, membership });
        assert_eq!(member.state.files().expect("it has files")[&FILE].is_sound(), checksums);
    }
}

/// An operator has named a head that lacks what all had.
#[test]
fn what_all_had_is_given_up_with_the_rest() {
    let (chain, mut member) = (route(1, &[S3, S2], None), cut_off(3));
    assert_eq!(member.shown(), Some(2));
    member.syncs(&["S3: all have 2"]);
    member.hears(S3, passes(&chain, 2, place(1, 2), 3..=3), &[]);
    member.syncs(&["client of 23: v3 is done", "S3: all have 3"]);
}

#[test]
fn a_late_message_of_the_same_head_cuts_nothing_off() {
    let mut member = middle(2);
    member.hears(S1, passes(&route(1, &[S1, S2, S3], None), 2, place(0, 0), 1..=1), &["S3: updates 1"]);
    assert_eq!(member.state.log_end(), Some(place(2, 2)));
}

#[test]
fn nothing_goes_on_before_it_is_on_this_disk() {
    let lacks_all = || Message::Mismatch { epoch: EPOCH, agreeing: Some(place(0, 0)) };
    let mut member = middle(1);
    member.hears(S1, passes(&route(1, &[S1, S2, S3], None), 2, place(2, 1), 2..=2), &[]);
    member.hears(S3, lacks_all(), &["S3: updates 1"]);
    // Nor does what took the place of something else that was there.
    let mut member = cut_off(1);
    member.syncs(&["client of 12: v2 is done", "S3: all have 2"]);
    member.hears(S3, passes(&route(2, &[S3, S2, S1], None), 2, place(1, 2), 3..=3), &[]);
    member.hears(S1, lacks_all(), &["S1: updates 1 2"]);
}

#[test]
fn readers_see_what_all_have_and_before_that_is_known_what_was_on_the_disk() {
    let (chain, mut member) = (route(1, &[S1, S2, S3], None), Member::started(S2, &disk(place(1, 1)), |_| ()));
    let all_have = |index| Message::Ack { epoch: EPOCH, route: 1, index };
    assert_eq!(member.shown(), Some(1));
    member.hears(S1, passes(&chain, 2, place(1, 1), 2..=4), &[]);
    member.syncs(&["S3: updates 2 3 4"]);
    assert_eq!(member.shown(), Some(1));
    for (index, version) in [(2, 2), (2, 2), (4, 4), (3, 4)] {
        member.hears(S3, all_have(index), &[&format!("S1: all have {index}")]);
        assert_eq!(member.shown(), Some(version));
    }
}

#[test]
fn the_next_one_is_asked_after_a_fifth_of_a_second_and_given_up_after_two() {
    let ask = "S3: are you there?";
    let mut member = middle(1);
    member.ticks_at(199, &[]);
    member.ticks_at(200, &[ask]);
    member.ticks_at(399, &[ask]);
    member.ticks_at(400, &["S1: the next one is silent", ask]);
    // It is there if it says anything, and nobody else can say so for it.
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
            member.takes(from, sign.clone());
            member.ticks_at(349, expected);
        }
    }
    // Who has just come to stand there is given time.
    for (next, expected) in [(S3, &["S1: the next one is silent", ask][..]), (S4, &[])] {
        let mut member = middle(0);
        member.now = Time::from_millis(390);
        let asked = format!("{next}: asked at 0 on S1 S2 {next}");
        member.hears(S1, asks(&route(2, &[S1, S2, next], None), 2, place(0, 0)), &[&asked]);
        member.ticks_at(400, expected);
    }
}

#[test]
fn what_is_on_its_way_to_the_next_one_is_not_sent_twice() {
    let agrees = |index| Message::Mismatch { epoch: EPOCH, agreeing: Some(place(2, index)) };
    let lost = || Message::Mismatch { epoch: EPOCH, agreeing: None };
    let mut member = middle(5);
    member.hears(S4, agrees(3), &[]);
    member.hears(S3, agrees(3), &["S3: updates 4 5"]);
    member.hears(S3, agrees(3), &[]);
    member.hears(S3, agrees(4), &[]);
    member.hears(S3, agrees(2), &["S3: updates 3 4 5"]);
    member.hears(S3, agrees(3), &[]);
    member.hears(S3, agrees(5), &["S3: asked at 5 on S1 S2 S3"]);
    member.hears(S3, lost(), &["S3: full copy up to 5"]);
    member.hears(S3, lost(), &[]);
    member.hears(S3, agrees(3), &[]);
    // After a while it may have been lost.
    member.now = Time::from_millis(149);
    member.hears(S3, lost(), &[]);
    member.now = Time::from_millis(150);
    member.hears(S3, lost(), &["S3: full copy up to 5"]);
}

#[test]
fn a_full_copy_that_comes_late_takes_nothing_back() {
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
        let (epoch, route, snapshot) = (EPOCH, Arc::clone(&chain), snapshot(copy));
        let said = member.takes(S1, Message::FullCopy { epoch, route, snapshot, membership: 1 });
        assert_eq!(said, [format!("S3: asked at {} on S1 S2 S3", copy.index)]);
        assert_eq!(member.state.log_end(), Some(if is_taken { copy } else { log }), "{log:?}, {copy:?}");
    }
}

#[test]
fn of_two_full_copies_the_first_says_nothing_about_the_second() {
    let (first, second) = (route(1, &[S1, S2, S3], None), route(1, &[S1, S2, S3], None));
    let copy =
        |route, at| Message::FullCopy { epoch: Epoch(at), route, snapshot: snapshot(place(at, 6 - at)), membership: 1 };
    let mut member = fresh(S2);
    member.hears(S1, copy(first, 1), &[]);
    member.hears(S1, copy(second, 2), &[]);
    // An epoch and a copy each.
    member.syncs_up_to(2, &[]);
    let lacks = Message::Mismatch { epoch: EPOCH, agreeing: Some(place(2, 4)) };
    member.hears(S3, lacks.clone(), &[]);
    member.syncs(&["S3: asked at 4 on S1 S2 S3"]);
    member.hears(S3, lacks, &["S3: asked at 4 on S1 S2 S3"]);
}

/// Meanwhile the others may still have a good copy; later a corrupt one is better than none.
#[test]
fn a_full_copy_with_damage_is_put_off_twice() {
    let mut disk = disk(place(2, 5));
    assert!(disk.store.rot(FILE, 3));
    let mut member = Member::started(S2, &disk, |_| ());
    member.hears(S1, asks(&route(1, &[S1, S2, S3], None), 2, place(2, 5)), &["S3: asked at 5 on S1 S2 S3"]);
    let lacks_all = || Message::Mismatch { epoch: EPOCH, agreeing: None };
    let fetches = ["S1: send a good copy", "S3: send a good copy"];
    let sends = "S3: full copy up to 5";
    let mut mended = member.clone();
    for expected in [&fetches[..], &fetches, &[fetches[0], fetches[1], sends]] {
        member.hears(S3, lacks_all(), expected);
    }
    mended.hears(S3, lacks_all(), &fetches);
    mended.hears(S1, Message::GoodCopy { file: FILE, copy: update(place(2, 5)).copy() }, &[]);
    mended.hears(S3, lacks_all(), &[sends]);
}

#[test]
fn with_apportioned_reads_the_tail_is_asked_only_about_what_is_on_its_way() {
    let read = |file| Request::Read { file, any_server: true };
    let started = |server| {
        let apportioned = |identity: &mut Identity<Settings>| identity.settings.apportioned_reads = true;
        let mut member = Member::started(server, &disk(place(2, 5)), apportioned);
        // S3 has everything, and S4 not yet.
        let chain = Arc::new(Route { reader: Some(S3), ..(*route(1, &[S1, S2, S3, S4], None)).clone() });
        member.takes(S1, asks(&chain, 2, place(2, 5)));
        member.takes(S4, Message::Ack { epoch: EPOCH, route: 1, index: 5 });
        member.hears(S1, passes(&chain, 2, place(2, 5), 6..=6), &[]);
        member
    };
    let mut member = started(S2);
    member.is_asked(99, read(FileId(1)), &["client of 99: found nothing"]);
    member.is_asked(99, read(FILE), &["S3: which version for client of 99?"]);
    started(S3).is_asked(99, read(FILE), &[]);
    started(S4).is_asked(99, read(FileId(1)), &["client of 99: NotPrimary"]);
    // The answer is about the past, as far as the log reaches back.
    member.syncs(&["S3: updates 6"]);
    for (index, found) in [(4, 5), (5, 5), (6, 6)] {
        let answer = Message::VersionIs { epoch: EPOCH, index, query: query(FILE) };
        member.clone().hears(S3, answer, &[&format!("client of 99: found v{found}")]);
    }
}

#[test]
fn those_who_watch_see_where_it_stands_and_what_it_holds() {
    let station = |server| {
        let mut member = fresh(server);
        member.takes(S5, asks(&route(1, &[S1, S2, S3], Some(S4)), 2, place(0, 0)));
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
    let (epoch, snapshot) = (EPOCH, snapshot(place(2, 9)));
    assert_eq!(after(None, &Message::FullCopy { epoch, route: chain, snapshot, membership: 1 }), Some(10));
}
