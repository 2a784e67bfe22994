//! The inputs from which the engine can reproduce a run.

use std::borrow::Cow;
use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_scenario::{Scenario, TimedCommand};

use super::recording::RecordedBy;
use super::{LinkError, Session};

/// The inputs of a run, and how far it was played.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Run {
    /// Its scenario, including overrides.
    pub scenario: Arc<Scenario>,
    /// Its seed.
    pub seed: u64,
    /// Its commands, sorted by time.
    pub commands: Vec<TimedCommand>,
    /// The time at which the user left it.
    pub now: Time,
    pub(crate) given: usize,
    /// The furthest time that it reached.
    pub end: Time,
    /// Whether its commands are known to succeed. A stored run may come from another version.
    pub(crate) is_validated: bool,
    pub(in crate::session) engine: RecordedBy,
}

impl Run {
    pub(crate) fn from_session(session: &Session) -> Arc<Self> {
        Arc::new(Self {
            scenario: Arc::clone(session.scenario()),
            seed: session.seed(),
            commands: session.commands().to_vec(),
            now: session.now(),
            given: session.given(),
            end: session.end(),
            is_validated: true,
            engine: RecordedBy::ThisEngine,
        })
    }

    pub(crate) fn is_validated(&self) -> bool {
        self.is_validated
    }

    /// The number of commands that had been applied when the user left it.
    pub(crate) fn given(&self) -> usize {
        self.given
    }

    /// Whether a session has this run's inputs. Its position may differ, because another engine may not reach the same
    /// one.
    pub(crate) fn is_open_in(&self, session: &Session) -> bool {
        let has_same_inputs = self.scenario == *session.scenario() && self.seed == session.seed();
        has_same_inputs && self.as_replayed_in(session).commands == session.commands()
    }

    /// The run without the commands that were skipped when `session` was opened from it.
    pub(in crate::session) fn as_replayed_in(&self, session: &Session) -> Cow<'_, Self> {
        let skipped = &session.recording.skipped;
        if self.is_validated || skipped.is_empty() {
            return Cow::Borrowed(self);
        }
        let kept = self.commands.iter().enumerate().filter(|(index, _)| skipped.binary_search(index).is_err());
        Cow::Owned(Self {
            commands: kept.map(|(_, timed)| timed.clone()).collect(),
            given: self.given - skipped.partition_point(|index| *index < self.given),
            ..self.clone()
        })
    }
}

/// Why stored runs can't be restored.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum StoredError {
    /// The data is damaged or from another version.
    #[error("the saved data is damaged or from another version")]
    Damaged,
    /// A stored scenario can't be parsed.
    #[error("a saved run can't be opened: {0}")]
    Scenario(#[from] LinkError),
    /// A command of the run can't be applied.
    #[error("command {number} of the saved run can't be applied: {reason}")]
    Command {
        /// Its number, starting at 1.
        number: usize,
        /// The reason.
        reason: String,
    },
}
