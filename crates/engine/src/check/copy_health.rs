//! How a copy compares with what was acknowledged.

/// How one copy compares with the last acknowledged version of its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum CopyHealth {
    /// It has the last acknowledged write.
    Fresh,
    /// It lacks the last acknowledged write.
    Stale,
    /// Its bytes are corrupt.
    Corrupt,
    /// This server has no copy, or its disk was lost.
    Missing,
    /// Its server has updates that the leader lacks, and no longer follows it. Only a row of the ledger says this.
    Diverged,
}
