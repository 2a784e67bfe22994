//! Backups and restores.

use replicarium_engine::world::{BackupStatus, BackupView, Recovery};
use replicarium_session::Session;
use serde::Serialize;

use super::span_milliseconds;

/// A backup. Its times are measured from the start of the scenario, like `to` of a restore.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct BackupReport {
    /// Its name.
    pub name: String,
    /// Where it is kept: `off-site`, or as in `in zone A` and `on S1`.
    pub place: String,
    /// Its state.
    #[cfg_attr(feature = "api", tsify(type = r#""ready" | "failing" | "unavailable" | "empty" | "restoring""#))]
    pub status: String,
    /// What its last job could not store, and what helps. Omitted unless it is failing.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// The times that it can restore: from each snapshot to the end of its log, oldest first.
    pub ranges_ms: Vec<(f64, f64)>,
    /// The files that a restore without a time brings back, or that the running restore does.
    pub files: Vec<BackupFileReport>,
    /// The size of its snapshots and its log.
    pub stored_bytes: u64,
}

/// A file in a backup.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
pub struct BackupFileReport {
    /// The name of the file.
    pub file: String,
    /// Its version.
    pub version: u64,
}

/// A restore. Its times are measured from the start of the scenario.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RecoveryReport {
    /// The name of the backup.
    pub backup: String,
    /// The only file that it restores. Omitted if it restores all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub file: Option<String>,
    /// When the restore began.
    pub started_ms: f64,
    /// The moment whose state it restores.
    pub point_ms: f64,
    /// The time from the command until every file was back. Omitted unless the restore has finished.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_to_recover_ms: Option<f64>,
    /// Why it failed. Omitted if it did not.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub failure: Option<String>,
    /// The acknowledged writes that the restored state lacks, up to the time that the operator asked for.
    pub lost_writes: u64,
    /// The time from the restore point to the last lost write.
    pub lost_span_ms: f64,
    /// The other acknowledged changes that it undoes: deletions, and everything after the time that was asked for.
    pub rolled_back: u64,
    /// The result in words.
    pub sentence: String,
}

impl BackupReport {
    /// The session's backups.
    #[must_use]
    pub fn all(session: &Session) -> Vec<Self> {
        let report = |backup: BackupView| {
            let files = backup.files.iter().map(|(file, version, _)| (session.file_name(*file).to_owned(), version.0));
            Self {
                failure: (backup.status == BackupStatus::Failing).then(|| session.backup_failure(&backup)).flatten(),
                name: backup.settings.name,
                place: session.named(backup.settings.place.to_string()),
                status: backup.status.as_str().to_owned(),
                ranges_ms: backup
                    .ranges
                    .iter()
                    .map(|(from, to)| (span_milliseconds(*from), span_milliseconds(*to)))
                    .collect(),
                files: files.map(|(file, version)| BackupFileReport { file, version }).collect(),
                stored_bytes: backup.stored_bytes,
            }
        };
        session.backups().into_iter().map(report).collect()
    }
}

impl RecoveryReport {
    /// The session's restores, oldest first.
    #[must_use]
    pub fn all(session: &Session) -> Vec<Self> {
        let report = |recovery: &Recovery| Self {
            file: recovery.file.clone(),
            backup: recovery.backup.clone(),
            started_ms: span_milliseconds(recovery.started),
            point_ms: span_milliseconds(recovery.point),
            time_to_recover_ms: recovery.time_to_recover().map(span_milliseconds),
            failure: recovery.failure.map(|failure| failure.to_string()),
            lost_writes: recovery.lost_writes,
            lost_span_ms: span_milliseconds(recovery.lost_span),
            rolled_back: recovery.rolled_back,
            sentence: recovery.sentence(),
        };
        session.recoveries().iter().map(report).collect()
    }
}
