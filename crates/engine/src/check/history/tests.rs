use super::*;
use crate::replication::{Position, WriteId};
use crate::sim::{Content, Purpose, Streams};

fn write(operation: u64) -> WriteId {
    WriteId { operation: OperationId(operation), attempt: 0 }
}

fn revision(version: u64, operation: u64) -> Revision {
    Revision { version: Version(version), epoch: Epoch(1), write: write(operation) }
}

fn update(epoch: u64, version: u64, operation: u64, replaces: Option<Revision>) -> Update {
    Update {
        position: Position { epoch: Epoch(epoch), index: version },
        file: FileId(0),
        version: Version(version),
        change: Change::Delete,
        write: write(operation),
        replaces: replaces.into(),
    }
}

fn logged(history: &mut WriteHistory, version: u64, operation: u64, replaces: Option<u64>) {
    history.on_logged(&update(1, version, operation, replaces.map(|operation| revision(version - 1, operation))));
}

#[test]
fn a_write_applied_twice_leaves_a_finite_lineage() {
    let mut history = WriteHistory::default();
    logged(&mut history, 1, 7, None);
    logged(&mut history, 2, 8, Some(7));
    logged(&mut history, 3, 7, Some(8));
    assert!(history.descends_from(FileId(0), revision(3, 7), revision(1, 7)));
    assert!(!history.descends_from(FileId(0), revision(2, 8), revision(3, 7)));
    history.on_acknowledged(FileId(0), OperationId(7), Version(3), WriteOrder::OneLine);
    history.on_acknowledged(FileId(0), OperationId(8), Version(2), WriteOrder::OneLine);
    assert_eq!(history.last_acknowledged(FileId(0)).map(|last| last.revision.version), Some(Version(3)));
}

#[test]
fn a_late_ack_after_a_file_was_lost_and_rewritten_is_a_loss() {
    let mut history = WriteHistory::default();
    logged(&mut history, 1, 1, None);
    logged(&mut history, 2, 2, Some(1));
    // The disk is lost, and version 1 is written again.
    history.on_logged(&update(1, 1, 3, None));
    history.on_acknowledged(FileId(0), OperationId(3), Version(1), WriteOrder::OneLine);
    history.on_acknowledged(FileId(0), OperationId(2), Version(2), WriteOrder::OneLine);
    assert_eq!(history.last_acknowledged(FileId(0)).map(|last| last.revision.version), Some(Version(1)));
    assert_eq!(history.overwritten_by_loss(FileId(0)), [Version(2)]);
}

#[test]
fn a_late_ack_of_an_ancestor_is_not_a_loss_even_if_a_replaced_primary_logged_it_too() {
    let mut history = WriteHistory::default();
    let cut_off = update(1, 1, 1, None);
    let kept = update(2, 1, 1, None);
    let next = update(2, 2, 2, Some(kept.revision()));
    for update in [&cut_off, &kept, &next] {
        history.on_logged(update);
    }
    history.on_answered(&next, Epoch(2));
    history.on_acknowledged(FileId(0), OperationId(2), Version(2), WriteOrder::OneLine);
    history.on_acknowledged(FileId(0), OperationId(1), Version(1), WriteOrder::OneLine);
    assert_eq!(history.overwritten_by_loss(FileId(0)), []);
}

#[test]
fn an_operation_logged_in_two_epochs_counts_as_the_answered_revision() {
    let mut history = WriteHistory::default();
    logged(&mut history, 1, 1, None);
    let first = update(2, 2, 2, Some(revision(1, 1)));
    let other = update(2, 3, 3, Some(first.revision()));
    let again = update(2, 4, 2, Some(other.revision()));
    let cut_off = update(1, 2, 2, Some(revision(1, 1)));
    for update in [&first, &other, &again, &cut_off] {
        history.on_logged(update);
    }
    for update in [&first, &other, &again] {
        history.on_answered(update, update.position.epoch);
    }
    history.on_acknowledged(FileId(0), OperationId(3), Version(3), WriteOrder::OneLine);
    history.on_acknowledged(FileId(0), OperationId(2), Version(2), WriteOrder::OneLine);
    assert_eq!(history.overwritten_by_loss(FileId(0)), []);
}

#[test]
fn an_old_write_counts_if_its_primary_is_reelected_and_acknowledges_it() {
    let mut history = WriteHistory::default();
    logged(&mut history, 1, 1, None);
    // Another server was primary in between, and lost its disk.
    let lost = update(2, 2, 2, Some(revision(1, 1)));
    let kept = update(1, 2, 3, Some(revision(1, 1)));
    for (update, answered_in) in [(&lost, 2), (&kept, 3)] {
        history.on_logged(update);
        history.on_answered(update, Epoch(answered_in));
        history.on_acknowledged(FileId(0), update.write.operation, update.version, WriteOrder::OneLine);
    }
    assert_eq!(history.last_acknowledged(FileId(0)).map(|last| last.revision), Some(kept.revision()));
    assert_eq!(history.overwritten_by_loss(FileId(0)), [Version(2)]);
}

#[test]
fn reordered_acks_are_not_a_loss() {
    let mut history = WriteHistory::default();
    logged(&mut history, 1, 1, None);
    logged(&mut history, 2, 2, Some(1));
    logged(&mut history, 3, 3, Some(2));
    for operation in [3, 1, 2] {
        history.on_acknowledged(FileId(0), OperationId(operation), Version(operation), WriteOrder::OneLine);
    }
    assert_eq!(history.last_acknowledged(FileId(0)).map(|last| last.revision.version), Some(Version(3)));
    assert_eq!(history.overwritten_by_loss(FileId(0)), []);
}

/// Two clients write without knowing of each other, and a third write replaces both.
#[test]
fn concurrent_writes_are_lost_only_if_writes_are_ordered() {
    for (order, lost) in [(WriteOrder::OneLine, 1), (WriteOrder::Concurrent, 0)] {
        let mut history = WriteHistory::default();
        logged(&mut history, 1, 1, None);
        logged(&mut history, 2, 2, Some(1));
        logged(&mut history, 2, 3, Some(1));
        for (operation, version) in [(1, 1), (2, 2), (3, 2)] {
            history.on_acknowledged(FileId(0), OperationId(operation), Version(version), order);
        }
        assert_eq!(history.overwritten_by_loss(FileId(0)).len(), lost, "{order:?}");
        assert_eq!(history.frontier(FileId(0)).len(), 2 - lost, "{order:?}");
        let last = history.last_acknowledged(FileId(0)).map(|last| last.revision);
        assert_eq!(last, Some(revision(2, 3)), "it was logged last");

        let both = [revision(2, 2), revision(2, 3)];
        history.on_logged(&Update { replaces: both.into_iter().collect(), ..update(1, 3, 4, None) });
        assert!(both.iter().all(|parent| history.descends_from(FileId(0), revision(3, 4), *parent)));
        history.on_acknowledged(FileId(0), OperationId(4), Version(3), order);
        assert_eq!(history.frontier(FileId(0)), [revision(3, 4)], "{order:?}");
        assert_eq!(history.overwritten_by_loss(FileId(0)).len(), lost, "it knows both");
    }
}

/// A chain of diamonds: each one doubles the number of paths back to the first write.
#[test]
fn lineage_visits_each_revision_of_a_diamond_chain_once() {
    let mut history = WriteHistory::default();
    logged(&mut history, 1, 1, None);
    let mut last = revision(1, 1);
    for round in 1..=60 {
        let version = 2 * round;
        let operation = 10 * round;
        let both = [revision(version, operation), revision(version, operation + 1)];
        for one in both {
            let operation = one.write.operation.0;
            history.on_logged(&update(1, version, operation, Some(last)));
        }
        last = revision(version + 1, operation + 2);
        let merge = update(1, version + 1, operation + 2, None);
        history.on_logged(&Update { replaces: both.into_iter().collect(), ..merge });
    }
    assert!(history.descends_from(FileId(0), last, revision(1, 1)));
    assert!(!history.descends_from(FileId(0), last, revision(1, 2)));
    assert_eq!(history.file(FileId(0)).lineage(last).count(), 1 + 3 * 60);
}

fn retried(first: &Update, epoch: u64, after: &Update) -> Update {
    let write = WriteId { attempt: 1, ..first.write };
    Update { write, ..update(epoch, after.version.0 + 1, 0, Some(after.revision())) }
}

fn history_of(logged: &[&Update], acknowledged: &[&Update]) -> WriteHistory {
    let mut history = WriteHistory::default();
    for update in logged {
        history.on_logged(&Update { change: Change::Put(Content::new(&b"text"[..])), ..(*update).clone() });
    }
    for update in acknowledged {
        history.on_answered(update, update.position.epoch);
        history.on_acknowledged(FileId(0), update.write.operation, update.version, WriteOrder::OneLine);
    }
    history
}

fn lost_operations(history: &WriteHistory) -> Vec<u64> {
    history.losses(FileId(0)).iter().map(|lost| lost.operation.0).collect()
}

#[test]
fn an_earlier_attempt_keeps_a_write_unless_an_acknowledged_write_came_between() {
    let first = update(1, 1, 1, None);
    let between = update(1, 2, 2, Some(first.revision()));
    let retry = retried(&first, 1, &between);
    for (acknowledged, is_kept) in [(&[&retry][..], true), (&[&between, &retry], false), (&[&retry, &between], false)] {
        let history = history_of(&[&first, &between, &retry], acknowledged);
        assert_eq!(history.descends_from(FileId(0), first.revision(), retry.revision()), is_kept);
    }
}

#[test]
fn the_same_version_on_a_new_primary_does_not_hide_the_loss_of_an_earlier_write() {
    let earlier = update(1, 1, 1, None);
    let first = update(1, 2, 2, Some(earlier.revision()));
    let other = update(2, 1, 3, None);
    let retry = update(2, 2, 2, Some(other.revision()));
    let next = update(2, 3, 4, Some(retry.revision()));
    let history = history_of(&[&earlier, &first, &other, &retry, &next], &[&earlier, &first, &next]);
    assert_eq!(lost_operations(&history), [1]);
}

/// Two primaries log some of four writes in any order, and the acks arrive in any order. A fifth write follows.
#[test]
fn exactly_the_acknowledged_writes_that_the_new_log_lacks_are_lost() {
    let name =
        |update: &&Update| format!("{} as {} in {}", update.write.operation.0, update.version, update.position.epoch.0);
    let names = |updates: &[&Update]| updates.iter().map(name).collect::<Vec<_>>();
    for seed in 0..10_000 {
        let mut stream = Streams::new(seed).stream(Purpose::Exercise, (0, 0));
        let mut logs: [Vec<Update>; 2] = Default::default();
        let mut attempt = 0;
        for (epoch, log) in (1..).zip(&mut logs) {
            for version in 1..=stream.below(6) {
                attempt += 1;
                let write = WriteId { attempt, ..write(stream.below(4)) };
                log.push(Update { write, ..update(epoch, version, 0, log.last().map(Update::revision)) });
            }
        }
        let [old, mut new] = logs;
        new.push(update(2, new.len() as u64 + 1, 4, new.last().map(Update::revision)));
        let logged: Vec<&Update> = old.iter().chain(&new).collect();
        let mut acknowledged: Vec<&Update> = Vec::new();
        let drawn = (0..5).map(|_| logged[usize::try_from(stream.below(logged.len() as u64)).unwrap()]);
        for update in drawn.chain(new.last()) {
            if acknowledged.iter().all(|other| other.write.operation != update.write.operation) {
                acknowledged.push(update);
            }
        }
        let is_lacked = |operation: &u64| new.iter().all(|update| update.write.operation.0 != *operation);
        let expected: BTreeSet<u64> =
            acknowledged.iter().map(|update| update.write.operation.0).filter(is_lacked).collect();
        let lost = lost_operations(&history_of(&logged, &acknowledged));
        assert_eq!(
            BTreeSet::from_iter(lost),
            expected,
            "logged {:?}, acknowledged {:?}",
            names(&logged),
            names(&acknowledged)
        );
    }
}

#[test]
fn an_attempt_on_a_new_primary_keeps_a_write_only_with_the_writes_before_it() {
    let oldest = update(1, 1, 1, None);
    let base = update(1, 2, 2, Some(oldest.revision()));
    let first = update(1, 3, 3, Some(base.revision()));
    for (before_retry, is_kept) in [(&base, true), (&oldest, false)] {
        let retry = retried(&first, 2, before_retry);
        let history = history_of(&[&oldest, &base, &first, &retry], &[&base, &first]);
        assert_eq!(history.descends_from(FileId(0), retry.revision(), first.revision()), is_kept);
    }
}

#[test]
fn a_late_ack_is_no_loss_if_a_later_write_has_built_on_the_retry() {
    let first = update(1, 1, 1, None);
    let other = update(2, 1, 2, None);
    let retry = retried(&first, 2, &other);
    let next = update(2, 3, 3, Some(retry.revision()));
    let history = history_of(&[&first, &other, &retry, &next], &[&next, &first]);
    assert_eq!(history.overwritten_by_loss(FileId(0)), []);
}
