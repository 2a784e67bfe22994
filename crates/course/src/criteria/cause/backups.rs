//! Why a backup lost data, took long to restore, or is large.

use replicarium_engine::notation::shown;
use replicarium_engine::text::counted;
use replicarium_engine::world::{BackupStatus, Event, EventKind, OperationKind};
use replicarium_scenario::RecoveryMeasure;
use replicarium_session::Session;

use super::run::{clock, events, failure, row, stopped};

/// What limited the last restore, or why there was none.
pub(super) fn of_restore(session: &Session, measure: RecoveryMeasure) -> Option<String> {
    let Some(recovery) = session.recoveries().last() else { return of_empty_backup(session) };
    if let Some(failure) = recovery.failure {
        return Some(format!("The restore failed because {failure}."));
    }
    let backup = session.scenario().backups.iter().find(|backup| backup.name == recovery.backup)?;
    let point = session.start() + recovery.point;
    if measure == RecoveryMeasure::DataLost && recovery.finished.is_some() {
        let state = clock(session, point);
        let sentence = format!("The restore used the backup's state from {state}, so it lost the later writes.");
        return (recovery.lost_writes > 0).then_some(sentence);
    }
    let is_snapshot =
        |event: &Event| matches!(&event.kind, EventKind::BackupTaken { backup, .. } if *backup == recovery.backup);
    let snapshots = events(session).filter(is_snapshot).map(|event| event.at);
    let snapshot = snapshots.rev().find(|at| *at <= point).unwrap_or(session.start());
    (snapshot < point && backup.log_archive.is_some()).then(|| {
        let from = clock(session, snapshot);
        let log = shown(point.since(snapshot));
        let each = shown(backup.replay_time);
        format!("The newest snapshot is from {from}, so the restore has to replay {log} of the log, at {each} a write.")
    })
}

fn of_empty_backup(session: &Session) -> Option<String> {
    let Some(destroyed) = events(session).rfind(|event| matches!(event.kind, EventKind::BackupDestroyed { .. })) else {
        let backups = session.backups();
        let is_empty = !backups.is_empty() && backups.iter().all(|backup| backup.status == BackupStatus::Empty);
        return is_empty.then(|| "The backup held nothing, so there was nothing to restore.".to_owned());
    };
    let stop = events(session).find(|event| event.at == destroyed.at && stopped(event).is_some());
    Some(match stop.and_then(|stop| failure(session, &stop)) {
        Some(failure) => format!("The backup was kept with the servers, so it was lost too when {failure}."),
        None => "The backup was destroyed, so there was nothing to restore.".to_owned(),
    })
}

/// Why no backup has a deleted file.
pub(super) fn of_restorable(session: &Session, name: &str) -> Option<String> {
    let is_deletion = |event: &Event| matches!(event.kind, EventKind::OperationDone { kind: OperationKind::Delete, file, .. } if session.file_name(file) == name);
    let oldest = session.backups().iter().filter_map(|backup| backup.ranges.first()).map(|(from, _)| *from).min();
    let Some(oldest) = oldest else { return of_empty_backup(session) };
    let deletion = events(session).rfind(is_deletion)?;
    let oldest = session.start() + oldest;
    let is_replaced = oldest > session.start() && session.restorable(row(session, name)?.file).is_none();
    is_replaced.then(|| {
        let deleted = clock(session, deletion.at);
        let kept = clock(session, oldest);
        format!("{name} was deleted at {deleted}, but the backup had dropped every snapshot from before {kept}.")
    })
}

/// How many snapshots the backups keep.
pub(super) fn of_size(session: &Session) -> Option<String> {
    let backups = session.backups();
    let snapshots: usize = backups.iter().map(|backup| backup.ranges.len()).sum();
    let subject = if backups.len() == 1 { "The backup keeps" } else { "The backups keep" };
    (snapshots > 1).then(|| format!("{subject} {}, and each is a full copy.", counted(snapshots as u64, "snapshot")))
}
