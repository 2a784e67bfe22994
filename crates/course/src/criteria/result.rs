//! The result for one criterion.

use replicarium_engine::sim::{FileId, Span};
use replicarium_scenario::{Expectation, TimedCommand};
use replicarium_session::Session;
use replicarium_session::analysis::{Harm, HarmDone};

use crate::criteria::finding::{Finding, Remark};

/// A run in which a criterion was missed, for the learner to inspect.
#[derive(Clone)]
pub struct Counterexample {
    /// The run, including the criterion's own commands and any faults that an audit found.
    pub session: Session,
    /// The time of the grader's first command, counted from when the learner enters.
    pub from: Span,
}

/// The result for a criterion. Its mark is final, and its finding may still get a cause.
pub(crate) struct CriterionResult {
    pub is_met: bool,
    pub finding: Finding,
    pub counterexample: Option<Box<Counterexample>>,
    pub outcome: Option<Box<Outcome>>,
    /// Whether the run has a secret seed, whose random faults must not be listed.
    pub is_secret: bool,
}

/// The outcome of a run that calls for a cause.
#[derive(Clone)]
pub(crate) enum Outcome {
    /// The run meets or misses these expectations. The one at the index `deciding` is to be explained.
    Expectations { run: Session, refused: Vec<TimedCommand>, all: Vec<Expectation>, deciding: usize },
    /// The faults that a trial has added lose a write to this file.
    Loss { run: Session, file: FileId },
}

impl CriterionResult {
    pub fn met(finding: Finding) -> Self {
        Self { is_met: true, finding, counterexample: None, outcome: None, is_secret: false }
    }

    pub fn missed(finding: Finding) -> Self {
        Self { is_met: false, ..Self::met(finding) }
    }

    /// A miss that takes one sentence of the check itself.
    pub fn missed_because(sentence: impl Into<String>) -> Self {
        Self::missed(Finding::from_iter([Remark::check(sentence)]))
    }

    pub fn in_run(self, session: Session, from: Span) -> Self {
        Self { counterexample: Some(Box::new(Counterexample { session, from })), ..self }
    }

    pub fn with_outcome(self, outcome: Option<Outcome>) -> Self {
        Self { outcome: outcome.map(Box::new), ..self }
    }
}

impl Outcome {
    /// The loss in the run of a harm. The audit's own reason explains any other harm.
    pub fn from_harm(run: &Session, done: &HarmDone) -> Option<Self> {
        Self::from_loss(run, done.files.first().filter(|_| done.harm == Harm::LosesData)?)
    }

    /// The loss of a write to the file with this name, if the run ends with one.
    pub fn from_loss(run: &Session, name: &str) -> Option<Self> {
        let row = run.ledger().rows.into_iter().find(|row| row.name == name && !row.verdict.is_intact())?;
        Some(Self::Loss { run: run.clone(), file: row.file })
    }
}
