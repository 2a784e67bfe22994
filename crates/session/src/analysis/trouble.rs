//! What can be wrong with a file or a service.

use serde::Serialize;

/// What is wrong with a file or a service.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Trouble {
    /// An acknowledged write is lost.
    Lost,
    /// It is lost, but was never acknowledged.
    LostUnacknowledged,
    /// It exists, but no client can read it, or no leader accepts its writes.
    Unavailable,
    /// A read, or a copy, is older than what was acknowledged.
    Stale,
    /// A read returned corrupt bytes, or a copy is corrupt.
    Corrupt,
    /// A client was refused, or got no answer.
    Failed,
    /// The file is healthy now, but its history is not linearizable.
    Inconsistent,
    /// Sites have the same updates of the file, but different contents, or a replica has stopped following its leader.
    Diverged,
    /// Its contents include one edit more than once.
    AppliedTwice,
    /// A service gets more calls than its active instances can serve.
    Overloaded,
    /// A call succeeded, but so late that its client had sent it again.
    Slow,
}

impl Trouble {
    /// Whether clients wait or get no answer, and no answer is wrong.
    pub(super) fn is_about_availability(self) -> bool {
        matches!(self, Self::Unavailable | Self::Failed | Self::Overloaded | Self::Slow)
    }

    pub(super) fn is_loss(self) -> bool {
        matches!(self, Self::Lost | Self::LostUnacknowledged)
    }
}
