//! What the check of a criterion found, as sentences that each say what they rest on.

use std::fmt;

use replicarium_engine::check::Claim;
use replicarium_engine::sim::{EventId, FileId};
use replicarium_scenario::TimedCommand;
use replicarium_session::analysis::Explanation;

/// What the check of a criterion found. It is empty if nothing was run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Finding {
    /// What to read first: the cause if one is established, and otherwise the measurement and what the run shows of it.
    pub headline: Vec<Remark>,
    /// The rest, such as the goal and the run's seed.
    pub details: Vec<Remark>,
}

/// One statement of a finding.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Remark {
    /// Its words.
    pub sentence: String,
    /// What it rests on.
    pub basis: Basis,
}

/// What a remark rests on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Basis {
    /// The check itself: what it tried, and how that ended.
    Check,
    /// The measurement of an expectation.
    Measurement,
    /// An event of the run.
    Event(EventId),
    /// The ledger's reason for its verdict on a file.
    Ledger {
        /// The file.
        file: FileId,
        /// What the reason claims.
        claims: Vec<Claim>,
    },
    /// The headline of *why*.
    Why {
        /// The whole explanation.
        explanation: Box<Explanation>,
        /// What it claims.
        claims: Vec<Claim>,
    },
    /// Reruns without some commands.
    Reruns(Cause),
}

/// What reruns have established about a missed criterion. Times count from when the learner enters.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cause {
    /// Leaving out any one of these commands meets it.
    Necessary(Vec<TimedCommand>),
    /// These faults miss it without the run's other faults.
    Sufficient(Vec<TimedCommand>),
    /// It is missed without any fault.
    NoFault,
}

impl Remark {
    /// A remark by the check itself.
    #[must_use]
    pub fn check(sentence: impl Into<String>) -> Self {
        Self { sentence: sentence.into(), basis: Basis::Check }
    }
}

impl Finding {
    /// The headline as one text.
    #[must_use]
    pub fn headline_text(&self) -> String {
        joined(self.headline.iter())
    }

    /// The details as one text.
    #[must_use]
    pub fn details_text(&self) -> String {
        joined(self.details.iter())
    }

    /// Whether it begins with a measurement, because no experiment has explained that.
    #[must_use]
    pub fn is_only_measured(&self) -> bool {
        self.headline.first().is_some_and(|remark| remark.basis == Basis::Measurement)
    }

    /// All its remarks, the headline first.
    pub fn remarks(&self) -> impl Iterator<Item = &Remark> {
        self.headline.iter().chain(&self.details)
    }

    /// All its remarks, to put names into them.
    pub fn remarks_mut(&mut self) -> impl Iterator<Item = &mut Remark> {
        self.headline.iter_mut().chain(&mut self.details)
    }

    /// Makes this the headline. The present one becomes the first of the details.
    pub(crate) fn lead_with(&mut self, remark: Remark) {
        let former = std::mem::replace(&mut self.headline, vec![remark]);
        self.details.splice(0..0, former);
    }
}

/// The first remark is the headline.
impl FromIterator<Remark> for Finding {
    fn from_iter<I: IntoIterator<Item = Remark>>(remarks: I) -> Self {
        let mut remarks = remarks.into_iter();
        Self { headline: Vec::from_iter(remarks.next()), details: remarks.collect() }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&joined(self.remarks()))
    }
}

fn joined<'a>(remarks: impl Iterator<Item = &'a Remark>) -> String {
    remarks.map(|remark| remark.sentence.as_str()).collect::<Vec<_>>().join(" ")
}
