//! The kinds of fault that a running server can have.

use crate::system::System;

/// What kind of fault a server's status shows. Unlike the fault's sentence, it says nothing about the server.
/// The worst kind comes first.
#[doc(hidden)]
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[non_exhaustive]
pub enum FaultKind {
    /// Commits wait for replicas that can't answer.
    HangingCommits,
    /// Writes are refused.
    RefusedWrites,
    /// There is no primary or no majority, or an alarm.
    NoLeader,
    /// A write to disk has failed.
    DiskError,
    /// Some data has too few current copies.
    MissingCopies,
    /// Every replica lags.
    Lag,
}

impl FaultKind {
    pub(super) fn sentence(self, system: System) -> &'static str {
        match self {
            Self::HangingCommits => "Commits hang, because they wait for replicas that don't answer.",
            Self::RefusedWrites => "Some or all writes are refused.",
            Self::NoLeader => "The cluster lacks a primary or a majority, or has an alarm, so it may take no writes.",
            Self::Lag if matches!(system, System::PostgreSql | System::Patroni) => {
                "Every standby lags by a second or more, or has stopped replying."
            }
            Self::Lag => "Every replica lags by a second or more, or has stopped replying.",
            Self::MissingCopies => "Some data has fewer current copies than the settings ask for.",
            Self::DiskError => "The last write to disk has failed, so a crash can lose more.",
        }
    }
}
