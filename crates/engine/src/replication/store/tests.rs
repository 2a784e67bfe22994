//! Tests of the log and its files, with updates that are dropped, repeated and corrupted.

use super::*;
use crate::replication::{Change, Revisions};
use crate::sim::{Content, OperationId};

fn update(epoch: u64, index: u64) -> Arc<Update> {
    Arc::new(Update {
        position: Position { epoch: Epoch(epoch), index },
        file: FileId(0),
        version: Version(index),
        change: Change::Put(Content::new(format!("{epoch}.{index}").as_bytes())),
        write: WriteId { operation: OperationId(index), attempt: 0 },
        replaces: Revisions::None,
    })
}

fn store(updates: &[(u64, u64)], log_limit: usize) -> Store {
    let mut store = Store::default();
    for (epoch, index) in updates {
        store.append(update(*epoch, *index), log_limit);
    }
    store
}

#[test]
fn truncation_brings_the_earlier_version_back() {
    let mut store = store(&[(1, 1), (1, 2), (1, 3)], 64);
    assert_eq!(store.truncate(2), 2);
    assert_eq!(store.files()[&FileId(0)].version, Version(1));
    assert_eq!(store.last().index, 1);
}

#[test]
fn a_corrupt_copy_stays_corrupt_when_another_update_is_truncated() {
    let mut store = store(&[(1, 1)], 64);
    let other = Update { file: FileId(1), ..(*update(1, 2)).clone() };
    store.append(Arc::new(other), 64);
    assert!(store.rot(FileId(0), 5));
    assert_eq!(store.truncate(2), 1);
    assert!(!store.files()[&FileId(0)].is_sound());
}

#[test]
fn rot_is_shown_only_in_the_copy_that_has_it() {
    let mut store = store(&[(1, 1)], 64);
    let mut shown = store.files().clone();
    store.append(update(1, 2), 64);
    store.rot_shown(&mut shown, FileId(0), 5);
    assert!(shown[&FileId(0)].is_sound() && !store.files()[&FileId(0)].is_sound());
    store.truncate(2);
    shown.clone_from(store.files());
    store.rot_shown(&mut shown, FileId(0), 5);
    assert!(!shown[&FileId(0)].is_sound() && !store.files()[&FileId(0)].is_sound());
}

#[test]
fn an_empty_or_deleted_file_has_no_bit_to_flip() {
    let mut store = Store::default();
    for (index, change) in [(1, Change::Put(Content::new(b""))), (2, Change::Delete)] {
        store.append(Arc::new(Update { change, ..(*update(1, index)).clone() }), 64);
        assert!(!store.rot(FileId(0), 0));
    }
}

#[test]
fn a_single_revision_needs_no_allocation() {
    let revision = update(1, 1).revision();
    let collected = |count| core::iter::repeat_n(revision, count).collect::<Revisions>();
    assert_eq!([collected(0), collected(1)], [Revisions::None, Revisions::One(revision)]);
    assert_eq!(collected(2).as_slice(), [revision; 2]);
}

#[test]
fn the_past_can_be_read_as_far_as_the_log_reaches_back() {
    let mut store = store(&[(1, 1), (1, 2), (2, 3)], 2);
    let version = |store: &Store, index| store.copy_at(FileId(0), index).map(|copy| copy.version.0);
    assert_eq!([1, 2, 3].map(|index| version(&store, index)), [Some(1), Some(2), Some(3)]);
    let past = store.snapshot_at(2).unwrap();
    assert_eq!((past.position.index, past.files[&FileId(0)].version), (2, Version(2)));
    assert_eq!((store.snapshot_at(0), store.snapshot_at(3)), (None, Some(store.snapshot())));
    assert!(store.rot(FileId(0), 5));
    assert!(!store.copy_at(FileId(0), 3).unwrap().is_sound() && store.copy_at(FileId(0), 2).unwrap().is_sound());
}

#[test]
fn the_size_after_updates_is_known_before_they_are_appended() {
    let store = store(&[(1, 1), (1, 2)], 64);
    let longer = |epoch, index| {
        let change = Change::Put(Content::new(b"longer than the others"));
        Arc::new(Update { change, ..(*update(epoch, index)).clone() })
    };
    assert_eq!(store.size_bytes(), 3);
    assert_eq!(store.size_bytes_with(&[update(1, 1), update(1, 2)]), 3, "it has both");
    assert_eq!(store.size_bytes_with(&[update(1, 2), longer(1, 3)]), 22, "one is new");
    assert_eq!(store.size_bytes_with(&[longer(2, 2)]), 22, "update 2 is truncated");
    let other = Arc::new(Update { file: FileId(1), ..(*longer(2, 2)).clone() });
    assert_eq!(store.size_bytes_with(&[other]), 3 + 22, "the earlier version is restored");
}

#[test]
fn old_updates_fold_into_the_base_and_cannot_be_truncated() {
    let mut store = store(&[(1, 1), (1, 2), (1, 3)], 2);
    assert_eq!(store.base_index(), 1);
    assert!(store.update(1).is_none());
    assert_eq!(store.truncate(1), 2);
    assert_eq!(store.files()[&FileId(0)].version, Version(1));
}

#[test]
fn two_logs_agree_up_to_the_last_place_of_a_common_epoch() {
    let store = store(&[(1, 1), (1, 2), (3, 3), (3, 4)], 64);
    assert_eq!(store.last_index_agreeing(Epoch(2), 9), Some(2));
    assert_eq!(store.last_index_agreeing(Epoch(3), 3), Some(3));
    assert_eq!(store.last_index_agreeing(Epoch(0), 4), Some(0));
}

/// Two primaries that don't know of each other give the same version number to different writes.
fn copy_of_another_write(index: u64) -> Copy {
    Copy { write: WriteId { operation: OperationId(99), attempt: 0 }, ..update(2, index).copy() }
}

#[test]
fn a_corrupt_copy_is_repaired_only_from_a_copy_of_the_same_write() {
    let mut store = store(&[(1, 1)], 64);
    assert!(store.rot(FileId(0), 5));
    let corrupt = store.clone();
    assert!(!store.repair(FileId(0), &copy_of_another_write(1)));
    assert_eq!(store, corrupt);
    assert!(store.repair(FileId(0), &update(1, 1).copy()));
    assert_eq!(store.files()[&FileId(0)], update(1, 1).copy());
}

#[test]
fn a_corrupt_copy_repairs_nothing() {
    let mut own = store(&[(1, 1)], 64);
    let mut other = store(&[(1, 1)], 64);
    assert!(own.rot(FileId(0), 5) && other.rot(FileId(0), 6));
    let before = own.clone();
    let mut shown = own.files().clone();
    assert!(!repair_copy(&mut own, &mut shown, FileId(0), &other.files()[&FileId(0)]));
    assert_eq!((&own, &shown), (&before, before.files()));
}

#[test]
fn a_repair_leaves_the_earlier_version_that_readers_still_see() {
    let mut store = store(&[(1, 1)], 64);
    let mut shown = store.files().clone();
    store.append(update(1, 2), 64);
    assert!(store.rot(FileId(0), 5));
    assert!(repair_copy(&mut store, &mut shown, FileId(0), &update(1, 2).copy()));
    assert_eq!((&store.files()[&FileId(0)], &shown[&FileId(0)]), (&update(1, 2).copy(), &update(1, 1).copy()));
}

#[test]
fn an_index_names_its_file_and_version_in_the_log_and_at_the_base() {
    assert_eq!(Store::default().written_at(0), None);
    let store = store(&[(1, 1), (1, 2), (1, 3)], 1);
    let written = |version| Some((FileId(0), Version(version)));
    assert_eq!([1, 2, 3, 4].map(|index| store.written_at(index)), [None, written(2), written(3), None]);
}
