//! What a primary and its replicas say to one another, message by message.

use std::ops::RangeInclusive;

use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::primary_replica::{Fact, Message, PrimaryReplica, Settings, Timer};
use replicarium_engine::replication::{
    AckWhen, Acks, Change, Describe as _, Epoch, Identity, Incarnation, Membership, Position, Protocol as _, Request,
    Version, WriteId,
};
use replicarium_engine::sim::{Content, FileId, OperationId, ServerId, Span};

use super::lab::{self, EPOCH, FILE, S4, Words, membership, place, snapshot, update, write};
use super::{S1, S2, S3};

type Member = lab::Member<PrimaryReplica>;

impl Words for Message {
    fn text(&self) -> String {
        match self {
            Self::Append { previous, updates, .. } if updates.is_empty() => format!("asked at {}", previous.index),
            Self::Append { updates, .. } => {
                let indices: Vec<String> = updates.iter().map(|update| update.position.index.to_string()).collect();
                format!("updates {}", indices.join(" "))
            }
            Self::Appended { index, .. } => format!("has {index}"),
            Self::Noticed { index, when, .. } => format!("has {index} {when:?}"),
            Self::Mismatch { agreeing, .. } => format!("agrees up to {:?}", agreeing.map(|place| place.index)),
            Self::FullCopy { snapshot, .. } => format!("full copy up to {}", snapshot.position.index),
            Self::Ping { .. } => "are you there?".to_owned(),
            Self::Pong { .. } => "there".to_owned(),
            Self::FetchCopy { .. } => "send a good copy".to_owned(),
            Self::GoodCopy { .. } => "a good copy".to_owned(),
            Self::NoGoodCopy { .. } => "no good copy".to_owned(),
            Self::Refused { current } => format!("epoch {current} has begun"),
        }
    }
}

/// S1, which leads S2 and S3 under these rules. They have said that their logs are as empty as its own.
fn primary(change: impl FnOnce(&mut Settings)) -> Member {
    primary_with(|identity| change(&mut identity.settings))
}

fn primary_with(change: impl FnOnce(&mut Identity<Settings>)) -> Member {
    let mut member = Member::started(S1, &LogDisk { epoch: EPOCH, ..LogDisk::default() }, change);
    member.takes_in(membership(1, &[S1, S2, S3], &[]));
    for replica in [S2, S3] {
        member.hears(replica, has(0), &[]);
    }
    member
}

fn has(index: u64) -> Message {
    has_by(1, index)
}

/// The same of who knows of this membership.
fn has_by(membership: u64, index: u64) -> Message {
    Message::Appended { epoch: EPOCH, index, incarnation: Incarnation::FIRST, membership }
}

fn notices(index: u64, when: AckWhen) -> Message {
    Message::Noticed { epoch: EPOCH, index, when, incarnation: Incarnation::FIRST, membership: 1 }
}

fn agrees(agreeing: Option<Position>) -> Message {
    Message::Mismatch { epoch: EPOCH, agreeing }
}

impl Member {
    /// It logs these updates, one after the other, and S3 alone acknowledges them.
    fn logs(&mut self, indices: RangeInclusive<u64>) {
        for index in indices {
            let said = self.input(|state, now, out| {
                state.on_client(now, lab::CLIENT, OperationId(index), write(index), out);
            });
            assert!(said.contains(&format!("S3: updates {index}")), "{said:?}");
            self.syncs(&[]);
            self.hears(S3, has(index), &[&format!("client of {index}: v{index} is done")]);
        }
    }
}

fn one_ack(settings: &mut Settings) {
    settings.acks = Acks::Count(1);
}

/// A primary, what S2 tells it about an epoch, and what comes of that.
type Case = (Member, Box<dyn Fn(Epoch) -> Message>, &'static str);

#[test]
fn what_is_said_about_another_epoch_counts_nothing() {
    let with_update = |ack_when| {
        let mut member = primary(|settings| (settings.acks, settings.ack_when) = (Acks::Count(1), ack_when));
        member.is_asked(1, write(1), &["S2: updates 1", "S3: updates 1"]);
        member.syncs(&[]);
        member
    };
    let (incarnation, done) = (Incarnation::FIRST, "client of 1: v1 is done");
    let cases: [Case; 4] = [
        (
            with_update(AckWhen::OnDisk),
            Box::new(move |epoch| Message::Appended { epoch, index: 1, incarnation, membership: 1 }),
            done,
        ),
        (
            with_update(AckWhen::InMemory),
            Box::new(move |epoch| Message::Noticed {
                epoch,
                index: 1,
                when: AckWhen::InMemory,
                incarnation,
                membership: 1,
            }),
            done,
        ),
        (
            with_update(AckWhen::OnDisk),
            Box::new(|epoch| Message::Mismatch { epoch, agreeing: Some(place(0, 0)) }),
            "S2: updates 1",
        ),
        (
            with_update(AckWhen::OnDisk),
            Box::new(|epoch| Message::Pong { epoch, incarnation: Incarnation { disk: 1, start: 2 } }),
            "S2: asked at 1",
        ),
    ];
    for (mut member, message, expected) in cases {
        for other in [1, 3] {
            member.clone().hears(S2, message(Epoch(other)), &[]);
        }
        member.hears(S2, message(EPOCH), &[expected]);
    }
}

#[test]
fn who_has_acknowledged_a_part_is_asked_about_the_rest() {
    let mut member = primary(|settings| settings.window = 2);
    member.is_asked(1, write(1), &["S2: updates 1", "S3: updates 1"]);
    member.is_asked(2, write(2), &["S2: updates 2", "S3: updates 2"]);
    member.syncs(&[]);
    member.hears(S3, has(2), &[]);
    member.hears(S2, has(1), &["client of 1: v1 is done"]);
    member.ticks_at(149, &[]);
    member.ticks_at(150, &["S2: asked at 2"]);
    member.hears(S2, agrees(Some(place(2, 1))), &["S2: updates 2"]);
    member.hears(S2, has(2), &["client of 2: v2 is done"]);
    member.ticks_at(199, &[]);
}

#[test]
fn while_a_full_copy_is_on_its_way_nothing_else_is_sent() {
    let mut member = primary(|settings| (settings.acks, settings.log_limit) = (Acks::Count(1), 2));
    member.logs(1..=5);
    member.hears(S2, agrees(None), &["S2: full copy up to 5"]);
    // These were said before it came.
    member.hears(S2, has(4), &[]);
    member.hears(S2, agrees(None), &[]);
    member.logs(6..=6);
    member.now = lab::at(149);
    member.hears(S2, agrees(None), &[]);
    member.now = lab::at(150);
    member.hears(S2, agrees(None), &["S2: full copy up to 6"]);
    member.hears(S2, has(6), &[]);
    member.is_asked(7, write(7), &["S2: updates 7", "S3: updates 7"]);
}

#[test]
fn who_joins_gets_all_that_it_lacks_at_once() {
    let joins = || {
        let mut member = primary(one_ack);
        member.logs(1..=3);
        member.is_told(membership(2, &[S1, S2, S3], &[S4]), &["S4: asked at 3"]);
        member
    };
    let news = "coordinator: S4 has caught up";
    let mut member = joins();
    member.hears(S4, agrees(Some(place(0, 0))), &["S4: updates 1 2 3"]);
    member.hears(S4, has_by(2, 1), &[]);
    member.hears(S4, has_by(2, 3), &[news]);
    // Its log may be as long as that of the primary was when it asked.
    let mut member = joins();
    member.logs(4..=4);
    member.hears(S4, has_by(2, 3), &["S4: updates 4"]);
    member.hears(S4, has_by(2, 4), &[news]);
}

/// Whether S3, which has dropped its copies and is to get them again, is taken for caught up by what it said before.
fn is_an_ack_of_dropped_copies_counted() -> bool {
    let mut member = primary(one_ack);
    member.logs(1..=3);
    member.takes_in(membership(2, &[S1, S2], &[]));
    member.is_told(membership(3, &[S1, S2], &[S3]), &["S3: asked at 3"]);
    let said = member.takes(S3, has_by(2, 3));
    said.contains(&"coordinator: S3 has caught up".to_owned())
}

#[test]
fn what_dropped_copies_acknowledged_counts_no_more() {
    assert!(!is_an_ack_of_dropped_copies_counted());
}

#[cfg(feature = "mutations")]
#[test]
fn the_rule_about_dropped_copies_is_needed() {
    use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};

    break_on_purpose(Some(Mutation::CountOldAcks));
    assert!(is_an_ack_of_dropped_copies_counted());
    break_on_purpose(None);
}

#[test]
fn an_ack_that_means_applied_may_be_lost_after_that_from_the_disk() {
    let applied = |settings: &mut Settings| (settings.acks, settings.ack_when) = (Acks::Count(2), AckWhen::Applied);
    let mut member = primary(applied);
    member.is_asked(1, write(1), &["S2: updates 1", "S3: updates 1"]);
    member.syncs(&[]);
    for replica in [S2, S3] {
        member.hears(replica, has(1), &[]);
    }
    member.hears(S3, notices(1, AckWhen::InMemory), &[]);
    member.hears(S3, notices(1, AckWhen::Applied), &[]);
    member.ticks_at(150, &["S2: asked at 1"]);
    member.hears(S2, notices(1, AckWhen::Applied), &["client of 1: v1 is done"]);
}

#[test]
fn who_is_to_go_may_leave_once_the_others_have_everything() {
    let leaves = |leaving: &[ServerId], departed: &[ServerId]| {
        let (leaving, departed) = (leaving.iter().copied().collect(), departed.iter().copied().collect());
        Membership { leaving, departed, ..membership(2, &[S1, S2, S3], &[]) }
    };
    let (may_leave, is_forgotten) = ("coordinator: S3 may leave", "coordinator: S4 may leave");
    let mut member = primary(|_| ());
    member.is_told(leaves(&[S3], &[S4]), &[may_leave, is_forgotten]);
    member.hears(S2, has(0), &[]);
    // The coordinator may not have heard it.
    member.ticks_at(50, &[may_leave, is_forgotten]);
    primary(|_| ()).is_told(leaves(&[], &[S4]), &[is_forgotten]);

    let mut member = primary(one_ack);
    member.logs(1..=1);
    member.is_told(leaves(&[S3], &[]), &[]);
    member.hears(S2, has(1), &[may_leave]);

    // The primary itself is one of those that stay.
    let mut member = primary(|settings| (settings.acks, settings.ack_when) = (Acks::Count(1), AckWhen::InMemory));
    member.is_asked(1, write(1), &["S2: updates 1", "S3: updates 1"]);
    member.hears(S2, notices(1, AckWhen::InMemory), &["client of 1: v1 is done"]);
    member.hears(S2, has(1), &[]);
    member.is_told(leaves(&[S3], &[]), &[]);
    member.syncs(&[may_leave]);
}

#[test]
fn a_new_primary_answers_reads_once_any_successor_would_have_what_it_inherited() {
    let answers = |in_sync: &[ServerId], ack: Option<Message>| {
        let mut member = Member::started(S1, &lab::disk(place(1, 5)), |identity| one_ack(&mut identity.settings));
        member.takes_in(Membership { leaving: [S2].into(), ..membership(1, in_sync, &[]) });
        if let Some(ack) = ack {
            member.takes(S2, ack);
        }
        member.state.may_answer_reads(member.now)
    };
    assert!(!answers(&[S1, S2], None), "S2 may lack it");
    assert!(answers(&[S1, S2], Some(has(5))), "S2 is to leave, and there is nobody else to wait for");
    assert!(!answers(&[S1, S2, S3], Some(has(5))), "S3 stays, and may lack it");
}

#[test]
fn who_owes_nothing_is_asked_after_a_fifth_of_a_second_and_given_up_after_two() {
    let ask = ["S2: are you there?", "S3: are you there?"];
    let mut member = primary(|_| ());
    member.ticks_at(199, &[]);
    member.ticks_at(200, &ask);
    member.now = lab::at(250);
    member.hears(S2, Message::Pong { epoch: EPOCH, incarnation: Incarnation::FIRST }, &[]);
    member.ticks_at(399, &[ask[1]]);
    member.ticks_at(400, &[ask[1], "coordinator: S3 lags"]);
}

/// What the log has no more may have been corrupt here before anybody else had it.
#[test]
fn a_request_that_comes_again_late_is_answered_unless_its_copy_is_corrupt() {
    for (rotten, checksums, expected) in [
        (None, true, &["client of 1: v1 is done"][..]),
        (Some(FILE), true, &[]),
        (Some(FILE), false, &["client of 1: v1 is done"]),
        (Some(FileId(1)), true, &["client of 1: v1 is done"]),
    ] {
        let mut member = primary_with(|identity| {
            (identity.settings.acks, identity.settings.log_limit) = (Acks::Count(1), 2);
            identity.control.checksums = checksums;
        });
        member.logs(1..=1);
        for index in 2..=4 {
            let write = WriteId { operation: OperationId(index), attempt: 0 };
            let change = Change::Put(Content::new(b"other bytes"));
            let request = Request::Change { file: FileId(1), change, write };
            member.input(|state, now, out| state.on_client(now, lab::CLIENT, OperationId(index), request, out));
            member.syncs(&[]);
            member.hears(S3, has(index), &[&format!("client of {index}: v{} is done", index - 1)]);
        }
        if let Some(file) = rotten {
            member.state.on_rot(file, 3);
        }
        member.is_asked(1, write(1), expected);
    }
}

#[test]
fn a_primary_that_is_replaced_says_no_to_what_waits_and_nothing_about_the_rest() {
    let mut member = primary(|_| ());
    member.is_asked(1, write(1), &["S2: updates 1", "S3: updates 1"]);
    member.is_asked(2, write(2), &[]);
    member.hears(S2, Message::Refused { current: Epoch(3) }, &["client of 2: SteppedDown"]);
    member.is_asked(3, write(3), &["client of 3: NotPrimary"]);
    assert_eq!((member.state.epoch(), member.state.membership().number), (Epoch(3), 1));
    // The coordinator takes it for the primary still, and has to hear of the epoch.
    member.ticks_at(50, &["coordinator: epoch 3 has begun"]);
}

#[test]
fn an_update_that_waits_says_for_which_window() {
    let waits = Fact::UpdateWaits { file: FILE, acks: 0, acks_needed: 2, window: 4 };
    assert_eq!(waits.waits_for().as_deref(), Some("window 4"));
    assert_eq!(Fact::Lags { replica: S2 }.waits_for(), None);
}

#[test]
fn what_is_cut_off_is_not_applied_and_what_came_before_it_is() {
    let mut replica = Member::started(S2, &LogDisk::default(), |identity| {
        (identity.settings.ack_when, identity.settings.apply_time) = (AckWhen::Applied, Span::from_millis(50));
    });
    let (epoch, updates) = (Epoch(1), [1, 2].map(|index| update(place(1, index))).to_vec());
    let previous = place(0, 0);
    replica.hears(S1, Message::Append { epoch, previous, updates, end_index: 2, membership: 1 }, &[]);
    replica.syncs(&["S1: has 2"]);
    let (previous, updates) = (place(1, 1), Vec::new());
    replica.hears(S3, Message::Append { epoch: EPOCH, previous, updates, end_index: 1, membership: 2 }, &[]);
    replica.syncs(&["S3: has 1"]);
    let mut is_woken = || replica.input(|state, now, out| state.on_timer(now, Timer::Applied, out));
    assert_eq!([is_woken(), is_woken()], [vec!["S1: has 1 Applied".to_owned()], vec![]]);
    assert_eq!(replica.state.visible()[&FILE].version, Version(1));
}

#[test]
fn what_follows_something_that_was_cut_off_is_not_taken_for_received() {
    let append = |epoch, previous, indices: &[u64], end_index| {
        let updates = indices.iter().map(|index| update(place(epoch, *index))).collect();
        Message::Append { epoch: Epoch(epoch), previous, updates, end_index, membership: 1 }
    };
    let mut replica =
        Member::started(S2, &LogDisk::default(), |identity| identity.settings.ack_when = AckWhen::Received);
    replica.takes(S1, append(1, place(0, 0), &[1, 2], 2));
    replica.takes(S3, append(2, place(1, 1), &[], 1));
    for (previous, index, expected) in [(place(2, 2), 3, &[][..]), (place(1, 1), 2, &["S3: has 2 Received"])] {
        let message = append(2, previous, &[index], index);
        assert_eq!(replica.input(|state, _, out| state.on_arrival(S3, &message, out)), expected);
    }
}

#[test]
fn of_two_full_copies_the_first_says_nothing_about_the_second() {
    let copy =
        |epoch| Message::FullCopy { epoch: Epoch(epoch), snapshot: snapshot(place(epoch, 6 - epoch)), membership: 1 };
    let mut replica = Member::started(S2, &LogDisk::default(), |_| ());
    replica.hears(S1, copy(1), &[]);
    replica.hears(S3, copy(2), &[]);
    // An epoch and a copy each.
    replica.syncs_up_to(2, &["S1: has 5"]);
    replica.syncs(&["S3: has 4"]);
}
