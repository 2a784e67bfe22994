//! Whether a server is running.

/// Whether a server is running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub enum ServerStatus {
    /// It is running.
    Up,
    /// It is frozen, but keeps its memory.
    Paused,
    /// It stopped; its disk is kept.
    Crashed,
    /// It stopped and its disk is lost.
    Killed,
}
