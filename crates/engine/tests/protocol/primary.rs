//! The messages between a primary and its replicas.

use std::ops::RangeInclusive;

use replicarium_engine::replication::log_disk::LogDisk;
use replicarium_engine::replication::primary_replica::{Fact, Message, PrimaryReplica, Settings, Timer};
use replicarium_engine::replication::{
    AckWhen, Acks, Change, Describe as _, Epoch, Identity, Incarnation, Membership, Position, Protocol as _, Request,
    Version, WriteId,
};
use replicarium_engine::sim::{Content, FileId, OperationId, ServerId, Span};
use wasm_bindgen_test::wasm_bindgen_test;

use super::lab::{self, EPOCH, FILE, S4, Summary, membership, place, snapshot, update, write};
use super::{S1, S2, S3};

type Member = lab::Member<PrimaryReplica>;

impl Summary for Message {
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
            Self::WithStages { message, .. } => message.text(),
        }
    }
}

/// S1 as the primary of S2 and S3 under these settings. Both have reported an empty log.
fn primary(change: impl FnOnce(&mut Settings)) -> Member {
    primary_with(|identity| change(&mut identity.settings))
}

fn primary_with(change: impl FnOnce(&mut Identity<Settings>)) -> Member {
    let mut member = Member::started(S1, &LogDisk { epoch: EPOCH, ..LogDisk::default() }, change);
    member.set_membership(membership(1, &[S1, S2, S3], &[]));
    for replica in [S2, S3] {
        member.receive(replica, has(0), &[]);
    }
    member
}

fn has(index: u64) -> Message {
    has_by(1, index)
}

/// Like `has`, from a replica that knows this membership number.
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
            let output = self.input(|state, now, out| {
                state.on_client(now, lab::CLIENT, OperationId(index), write(index), out);
            });
            assert!(output.contains(&format!("S3: updates {index}")), "{output:?}");
            self.syncs(&[]);
            self.receive(S3, has(index), &[&format!("client of {index}: v{index} is done")]);
        }
    }
}

fn one_ack(settings: &mut Settings) {
    settings.acks = Acks::Count(1);
}

/// A primary, a message from S2 for a given epoch, and the expected output.
type Case = (Member, Box<dyn Fn(Epoch) -> Message>, &'static str);

#[wasm_bindgen_test(unsupported = test)]
fn messages_about_another_epoch_are_ignored() {
    let with_update = |ack_when| {
        let mut member = primary(|settings| (settings.acks, settings.ack_when) = (Acks::Count(1), ack_when));
        member.request(1, write(1), &["S2: updates 1", "S3: updates 1"]);
        member.syncs(&[]);
        member
    };
    let incarnation = Incarnation::FIRST;
    let done = "client of 1: v1 is done";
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
            member.clone().receive(S2, message(Epoch(other)), &[]);
        }
        member.receive(S2, message(EPOCH), &[expected]);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replica_with_outstanding_acks_is_probed() {
    let mut member = primary(|settings| settings.window = 2);
    member.request(1, write(1), &["S2: updates 1", "S3: updates 1"]);
    member.request(2, write(2), &["S2: updates 2", "S3: updates 2"]);
    member.syncs(&[]);
    member.receive(S3, has(2), &[]);
    member.receive(S2, has(1), &["client of 1: v1 is done"]);
    member.ticks_at(149, &[]);
    member.ticks_at(150, &["S2: asked at 2"]);
    member.receive(S2, agrees(Some(place(2, 1))), &["S2: updates 2"]);
    member.receive(S2, has(2), &["client of 2: v2 is done"]);
    member.ticks_at(199, &[]);
}

#[wasm_bindgen_test(unsupported = test)]
fn nothing_else_is_sent_while_a_full_copy_is_in_flight() {
    let mut member = primary(|settings| (settings.acks, settings.log_limit) = (Acks::Count(1), 2));
    member.logs(1..=5);
    member.receive(S2, agrees(None), &["S2: full copy up to 5"]);
    // These were sent before the full copy arrived.
    member.receive(S2, has(4), &[]);
    member.receive(S2, agrees(None), &[]);
    member.logs(6..=6);
    member.now = lab::at(149);
    member.receive(S2, agrees(None), &[]);
    member.now = lab::at(150);
    member.receive(S2, agrees(None), &["S2: full copy up to 6"]);
    member.receive(S2, has(6), &[]);
    member.request(7, write(7), &["S2: updates 7", "S3: updates 7"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_joining_replica_gets_all_missing_updates_at_once() {
    let joins = || {
        let mut member = primary(one_ack);
        member.logs(1..=3);
        member.receive_membership(membership(2, &[S1, S2, S3], &[S4]), &["S4: asked at 3"]);
        member
    };
    let news = "coordinator: S4 has caught up";
    let mut member = joins();
    member.receive(S4, agrees(Some(place(0, 0))), &["S4: updates 1 2 3"]);
    member.receive(S4, has_by(2, 1), &[]);
    member.receive(S4, has_by(2, 3), &[news]);
    // Its log may be as long as the primary's was at the time of the probe.
    let mut member = joins();
    member.logs(4..=4);
    member.receive(S4, has_by(2, 3), &["S4: updates 4"]);
    member.receive(S4, has_by(2, 4), &[news]);
}

/// Whether S3, which dropped its copies and is rejoining, counts as caught up because of an earlier ack.
fn is_an_ack_of_dropped_copies_counted() -> bool {
    let mut member = primary(one_ack);
    member.logs(1..=3);
    member.set_membership(membership(2, &[S1, S2], &[]));
    member.receive_membership(membership(3, &[S1, S2], &[S3]), &["S3: asked at 3"]);
    let output = member.receive_and_sync(S3, has_by(2, 3));
    output.contains(&"coordinator: S3 has caught up".to_owned())
}

#[wasm_bindgen_test(unsupported = test)]
fn acks_for_dropped_copies_no_longer_count() {
    assert!(!is_an_ack_of_dropped_copies_counted());
}

#[cfg(feature = "mutations")]
#[wasm_bindgen_test(unsupported = test)]
fn the_rule_about_dropped_copies_is_needed() {
    use replicarium_engine::replication::mutation::{Mutation, break_on_purpose};

    break_on_purpose(Some(Mutation::CountOldAcks));
    assert!(is_an_ack_of_dropped_copies_counted());
    break_on_purpose(None);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_missing_applied_ack_is_probed_even_after_the_on_disk_ack() {
    let applied = |settings: &mut Settings| (settings.acks, settings.ack_when) = (Acks::Count(2), AckWhen::Applied);
    let mut member = primary(applied);
    member.request(1, write(1), &["S2: updates 1", "S3: updates 1"]);
    member.syncs(&[]);
    for replica in [S2, S3] {
        member.receive(replica, has(1), &[]);
    }
    member.receive(S3, notices(1, AckWhen::InMemory), &[]);
    member.receive(S3, notices(1, AckWhen::Applied), &[]);
    member.ticks_at(150, &["S2: asked at 1"]);
    member.receive(S2, notices(1, AckWhen::Applied), &["client of 1: v1 is done"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_leaving_server_is_released_once_the_others_have_caught_up() {
    let leaves = |leaving: &[ServerId], departed: &[ServerId]| {
        let leaving = leaving.iter().copied().collect();
        let departed = departed.iter().copied().collect();
        Membership { leaving, departed, ..membership(2, &[S1, S2, S3], &[]) }
    };
    let may_leave = "coordinator: S3 may leave";
    let is_forgotten = "coordinator: S4 may leave";
    let mut member = primary(|_| ());
    member.receive_membership(leaves(&[S3], &[S4]), &[may_leave, is_forgotten]);
    member.receive(S2, has(0), &[]);
    // The report is repeated, because it may be lost.
    member.ticks_at(50, &[may_leave, is_forgotten]);
    primary(|_| ()).receive_membership(leaves(&[], &[S4]), &[is_forgotten]);

    let mut member = primary(one_ack);
    member.logs(1..=1);
    member.receive_membership(leaves(&[S3], &[]), &[]);
    member.receive(S2, has(1), &[may_leave]);

    // The primary itself is one of those that stay.
    let mut member = primary(|settings| (settings.acks, settings.ack_when) = (Acks::Count(1), AckWhen::InMemory));
    member.request(1, write(1), &["S2: updates 1", "S3: updates 1"]);
    member.receive(S2, notices(1, AckWhen::InMemory), &["client of 1: v1 is done"]);
    member.receive(S2, has(1), &[]);
    member.receive_membership(leaves(&[S3], &[]), &[]);
    member.syncs(&[may_leave]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_new_primary_answers_reads_once_any_successor_would_have_what_it_inherited() {
    let answers = |in_sync: &[ServerId], ack: Option<Message>| {
        let mut member = Member::started(S1, &lab::disk(place(1, 5)), |identity| one_ack(&mut identity.settings));
        member.set_membership(Membership { leaving: [S2].into(), ..membership(1, in_sync, &[]) });
        if let Some(ack) = ack {
            member.receive_and_sync(S2, ack);
        }
        member.state.may_answer_reads(member.now)
    };
    assert!(!answers(&[S1, S2], None), "S2 may lack it");
    assert!(answers(&[S1, S2], Some(has(5))), "S2 is to leave, and there is nobody else to wait for");
    assert!(!answers(&[S1, S2, S3], Some(has(5))), "S3 stays, and may lack it");
}

#[wasm_bindgen_test(unsupported = test)]
fn an_idle_replica_is_pinged_after_200_ms_and_reported_after_400_ms() {
    let ask = ["S2: are you there?", "S3: are you there?"];
    let mut member = primary(|_| ());
    member.ticks_at(199, &[]);
    member.ticks_at(200, &ask);
    member.now = lab::at(250);
    member.receive(S2, Message::Pong { epoch: EPOCH, incarnation: Incarnation::FIRST }, &[]);
    member.ticks_at(399, &[ask[1]]);
    member.ticks_at(400, &[ask[1], "coordinator: S3 lags"]);
}

/// An update that has left the log may have been corrupted here before any other server had it.
#[wasm_bindgen_test(unsupported = test)]
fn a_late_repeated_request_is_answered_unless_its_copy_is_corrupt() {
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
            member.receive(S3, has(index), &[&format!("client of {index}: v{} is done", index - 1)]);
        }
        if let Some(file) = rotten {
            member.state.on_rot(file, 3);
        }
        member.request(1, write(1), expected);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn a_replaced_primary_refuses_queued_writes_and_leaves_logged_ones_unanswered() {
    let mut member = primary(|_| ());
    member.request(1, write(1), &["S2: updates 1", "S3: updates 1"]);
    member.request(2, write(2), &[]);
    member.receive(S2, Message::Refused { current: Epoch(3) }, &["client of 2: SteppedDown"]);
    member.request(3, write(3), &["client of 3: NotPrimary"]);
    assert_eq!((member.state.epoch(), member.state.membership().number), (Epoch(3), 1));
    // The coordinator still considers it the primary, and has to learn of the new epoch.
    member.ticks_at(50, &["coordinator: epoch 3 has begun"]);
}

#[wasm_bindgen_test(unsupported = test)]
fn a_waiting_update_reports_its_window() {
    let waits = Fact::UpdateWaits { file: FILE, acks: 0, acks_needed: 2, window: 4 };
    assert_eq!(waits.waits_for().as_deref(), Some("window 4"));
    assert_eq!(Fact::Lags { replica: S2 }.waits_for(), None);
}

#[wasm_bindgen_test(unsupported = test)]
fn only_updates_before_a_truncation_are_applied() {
    let mut replica = Member::started(S2, &LogDisk::default(), |identity| {
        (identity.settings.ack_when, identity.settings.apply_time) = (AckWhen::Applied, Span::from_millis(50));
    });
    let epoch = Epoch(1);
    let updates = [1, 2].map(|index| update(place(1, index))).to_vec();
    let previous = place(0, 0);
    replica.receive(S1, Message::Append { epoch, previous, updates, end_index: 2, membership: 1 }, &[]);
    replica.syncs(&["S1: has 2"]);
    let previous = place(1, 1);
    let updates = Vec::new();
    replica.receive(S3, Message::Append { epoch: EPOCH, previous, updates, end_index: 1, membership: 2 }, &[]);
    replica.syncs(&["S3: has 1"]);
    let mut is_woken = || replica.input(|state, now, out| state.on_timer(now, Timer::Applied, out));
    assert_eq!([is_woken(), is_woken()], [vec!["S1: has 1 Applied".to_owned()], vec![]]);
    assert_eq!(replica.state.visible()[&FILE].version, Version(1));
}

#[wasm_bindgen_test(unsupported = test)]
fn an_update_after_a_truncated_one_does_not_count_as_received() {
    let append = |epoch, previous, indices: &[u64], end_index| {
        let updates = indices.iter().map(|index| update(place(epoch, *index))).collect();
        Message::Append { epoch: Epoch(epoch), previous, updates, end_index, membership: 1 }
    };
    let mut replica =
        Member::started(S2, &LogDisk::default(), |identity| identity.settings.ack_when = AckWhen::Received);
    replica.receive_and_sync(S1, append(1, place(0, 0), &[1, 2], 2));
    replica.receive_and_sync(S3, append(2, place(1, 1), &[], 1));
    for (previous, index, expected) in [(place(2, 2), 3, &[][..]), (place(1, 1), 2, &["S3: has 2 Received"])] {
        let message = append(2, previous, &[index], index);
        assert_eq!(replica.input(|state, _, out| state.on_arrival(S3, &message, out)), expected);
    }
}

#[wasm_bindgen_test(unsupported = test)]
fn syncing_one_full_copy_does_not_confirm_the_next() {
    let copy =
        |epoch| Message::FullCopy { epoch: Epoch(epoch), snapshot: snapshot(place(epoch, 6 - epoch)), membership: 1 };
    let mut replica = Member::started(S2, &LogDisk::default(), |_| ());
    replica.receive(S1, copy(1), &[]);
    replica.receive(S3, copy(2), &[]);
    // Each full copy writes two records: the epoch and the copy.
    replica.syncs_up_to(2, &["S1: has 5"]);
    replica.syncs(&["S3: has 4"]);
}
