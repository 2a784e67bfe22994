//! Why a call failed, and how to replay its run.

use std::fmt;
use std::sync::Arc;

use crate::replay::Replay;

/// The kind of an [`Error`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// The file's last acknowledged write is gone.
    Lost,
    /// The request was refused, or a read got no answer. It had no effect.
    Unavailable,
    /// A write or a deletion was not acknowledged. It may have been applied, or may still be.
    OutcomeUnknown,
    /// The file was never written, or it was deleted.
    NotFound,
    /// A read missed an acknowledged write that still exists.
    Stale,
    /// A read found only corrupt data.
    Corrupt,
    /// A read found several concurrent values.
    Conflict,
    /// The cluster did not reach the awaited state within its time limit. The command stays in effect.
    TimedOut,
    /// An expectation of the test is false.
    Expectation,
    /// An argument or a setting is wrong, or the command is impossible now. Nothing has changed.
    Invalid,
    /// The run has reached a size limit.
    Limit,
}

impl fmt::Display for ErrorKind {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(match self {
            Self::Lost => "lost",
            Self::Unavailable => "unavailable",
            Self::OutcomeUnknown => "outcome unknown",
            Self::NotFound => "not found",
            Self::Stale => "stale",
            Self::Corrupt => "corrupt",
            Self::Conflict => "conflict",
            Self::TimedOut => "timed out",
            Self::Expectation => "expectation",
            Self::Invalid => "invalid",
            Self::Limit => "limit",
        })
    }
}

/// A failed call. Both `{}` and `{:?}` print the reason and a link that replays the run.
#[derive(Clone, PartialEq, Eq)]
pub struct Error {
    kind: ErrorKind,
    reason: String,
    values: Vec<Vec<u8>>,
    replay: Option<Arc<Replay>>,
}

impl Error {
    pub(crate) fn new(kind: ErrorKind, reason: impl Into<String>) -> Self {
        Self { kind, reason: reason.into(), values: Vec::new(), replay: None }
    }

    pub(crate) fn with_values(self, values: Vec<Vec<u8>>) -> Self {
        Self { values, ..self }
    }

    pub(crate) fn with_replay(self, replay: Replay) -> Self {
        Self { replay: Some(Arc::new(replay)), ..self }
    }

    /// Its kind.
    #[must_use]
    pub fn kind(&self) -> ErrorKind {
        self.kind
    }

    /// What went wrong and why, without the link.
    #[must_use]
    pub fn reason(&self) -> &str {
        &self.reason
    }

    /// What a failed read returned: an old or corrupt value, or the concurrent ones, oldest first.
    #[must_use]
    pub fn values(&self) -> &[Vec<u8>] {
        &self.values
    }

    /// The address that replays the run up to this error. There is none if the cluster was never built, or if its run
    /// is too large for a link.
    #[must_use]
    pub fn link(&self) -> Option<&str> {
        self.replay.as_ref()?.address().ok()
    }
}

impl fmt::Display for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.reason)?;
        match self.replay.as_deref().map(Replay::address) {
            Some(Ok(link)) => write!(formatter, "\nReplay: {link}"),
            Some(Err(cause)) => write!(formatter, "\nThere is no replay, because {cause}."),
            None => Ok(()),
        }
    }
}

// Test runners and `unwrap` print this form.
impl fmt::Debug for Error {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, formatter)
    }
}

impl std::error::Error for Error {}
