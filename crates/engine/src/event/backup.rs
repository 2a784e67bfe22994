//! What can happen to a backup and to a restore.

use core::fmt;

use serde::{Deserialize, Serialize};

/// What a command does to a backup.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BackupAction {
    /// Takes a snapshot now.
    Snapshot,
    /// Its jobs fail silently from now on. It keeps what it has.
    Break,
    /// Its jobs work again.
    Repair,
    /// Everything in it is lost.
    Destroy,
}

impl BackupAction {
    /// The command's keyword in a scenario.
    #[must_use]
    pub const fn keyword(self) -> &'static str {
        match self {
            Self::Snapshot => "snapshot",
            Self::Break => "break_backup",
            Self::Repair => "repair_backup",
            Self::Destroy => "destroy_backup",
        }
    }
}

/// Why a backup job stored nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BackupFailure {
    /// A command has broken the backup's jobs.
    Broken,
    /// The backup's server or zone is down.
    Unavailable,
    /// The running servers lack acknowledged data that the job has to copy.
    MissingData,
    /// Links are cut between the backup and the servers that have that data.
    Unreachable,
}

impl fmt::Display for BackupFailure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Broken => "its job is broken",
            Self::Unavailable => "its storage is unavailable",
            Self::MissingData => "the running servers lack acknowledged data",
            Self::Unreachable => "it is cut off from the servers with the data",
        })
    }
}

/// Why a restore stopped before every file was back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RestoreFailure {
    /// The backup was destroyed or became unavailable while it was being read.
    BackupLost,
    /// The cluster did not acknowledge the restore's writes.
    NotAccepted,
}

impl fmt::Display for RestoreFailure {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::BackupLost => "the backup could no longer be read",
            Self::NotAccepted => "the cluster did not acknowledge its writes",
        })
    }
}
