//! Why something is wrong with a file, and what would have saved it.

use replicarium_engine::replication::Version;
use replicarium_session::analysis::{Causes, Evidence, Explanation, RemediesFound, Remedy, Step};
use serde::Serialize;

use super::{TroubleLabel, milliseconds};

/// An explanation of a file's problem, and the cheapest change of settings that would have prevented it.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct WhyReport {
    /// The name of the file.
    pub file: String,
    /// The kind of problem.
    pub trouble: TroubleLabel,
    /// The explanation in one sentence.
    pub summary: String,
    /// The events that led to the problem, in chronological order.
    pub steps: Vec<StepReport>,
    /// The faults that caused the problem. Omitted if the search for them was interrupted.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub causes: Option<CausesReport>,
    /// The change that would have prevented the problem.
    pub remedy: RemedyReport,
}

/// What caused a problem, found by repeating the run with some of its commands left out.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct CausesReport {
    /// The result in a few sentences.
    pub sentence: String,
    /// The faults without which the problem does not occur, identified by the `event` of their steps.
    pub necessary: Vec<u64>,
    /// Faults that cause the problem together with the necessary ones, but that other faults of the run can replace.
    pub contributing: Vec<u64>,
    /// The other commands without which the problem does not occur, such as a deletion or a promotion.
    pub actions: Vec<u64>,
    /// The number of faults that had occurred by then.
    pub faults: usize,
    /// The number of those faults that are known to be needed or not needed.
    pub tested: usize,
    /// False if the search stopped at its limit.
    pub is_complete: bool,
}

/// One event of an explanation.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct StepReport {
    /// The event's ID.
    pub event: u64,
    /// When it happened, in milliseconds since the simulation began.
    pub at_ms: f64,
    /// What happened, and how it relates to the problem.
    pub sentence: String,
}

/// The result of a search for a remedy, which repeats the run with other settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct RemedyReport {
    /// What to change and what that costs, in two sentences. Without a remedy, it says what was tested.
    pub sentence: String,
    /// The changes that together would have saved the file, each as an instruction. Empty if no remedy was found.
    pub changes: Vec<String>,
    /// The changes as overrides for `--set`, such as `protocol.acks=1`. Empty if no remedy was found, or if settings
    /// alone can't express it, for example because it removes a planned command.
    pub settings: Vec<String>,
    /// What happened to the file with the changes. Omitted if no remedy was found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub evidence: Option<String>,
    /// Which other runs confirmed the remedy, and its known limits. Omitted if no remedy was found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub confirmation: Option<String>,
    /// The file's acknowledgements, without and with the changes. Omitted if no remedy was found.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub told: Option<ToldReport>,
    /// Whether clients lose some of the acknowledgements or answers that they got in the original run. Such a remedy is
    /// chosen only if no other saves the file.
    pub withholds: bool,
    /// A cheaper remedy that withholds acknowledgements or answers, since a refusal is better than a false
    /// acknowledgement. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub alternative: Option<AlternativeReport>,
    /// The number of runs that the search simulated.
    pub runs: usize,
    /// Whether the search finished. False if it was cancelled or reached its limit.
    pub is_complete: bool,
}

/// A cheaper remedy under which clients get fewer acknowledgements or answers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct AlternativeReport {
    /// What to change, what it costs, and which acknowledgements or answers clients lose.
    pub sentence: String,
    /// The changes, each as an instruction.
    pub changes: Vec<String>,
    /// The changes as overrides of the scenario's settings. Empty if settings alone can't express them.
    pub settings: Vec<String>,
    /// What happened to the file with the changes.
    pub evidence: String,
    /// Which other runs confirmed the remedy, and its known limits.
    pub confirmation: String,
    /// The file's acknowledgements, without and with the changes.
    pub told: ToldReport,
}

/// A file's acknowledgements, without and with a remedy's changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct ToldReport {
    /// The number of writes and deletions of the file that were acknowledged in the original run.
    pub acknowledged_before: usize,
    /// The number that were acknowledged with the changes.
    pub acknowledged_with: usize,
    /// The last acknowledged version in the original run. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version_before: Option<u64>,
    /// The last acknowledged version with the changes. Omitted if there is none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub version_with: Option<u64>,
}

impl WhyReport {
    /// The report of an explanation and a search for a remedy.
    #[must_use]
    pub fn new(explanation: &Explanation, found: &RemediesFound) -> Self {
        Self {
            file: explanation.file.clone(),
            trouble: TroubleLabel::from(&explanation.trouble),
            summary: explanation.summary.clone(),
            steps: explanation.steps.iter().map(StepReport::from).collect(),
            causes: explanation.causes.as_ref().map(CausesReport::from),
            remedy: RemedyReport::from(found),
        }
    }
}

impl From<&Causes> for CausesReport {
    fn from(causes: &Causes) -> Self {
        Self {
            sentence: causes.sentence.clone(),
            necessary: causes.necessary.iter().map(|event| event.0).collect(),
            contributing: causes.contributing.iter().map(|event| event.0).collect(),
            actions: causes.actions.iter().map(|event| event.0).collect(),
            faults: causes.faults,
            tested: causes.tested,
            is_complete: causes.is_complete,
        }
    }
}

impl From<&Step> for StepReport {
    fn from(step: &Step) -> Self {
        Self { event: step.event.0, at_ms: milliseconds(step.at), sentence: step.sentence.clone() }
    }
}

impl From<&RemediesFound> for RemedyReport {
    fn from(found: &RemediesFound) -> Self {
        let remedy = found.remedy.as_ref();
        Self {
            sentence: found.sentence.clone(),
            changes: remedy.map_or_default(|remedy| remedy.fix.clauses()),
            settings: remedy.map_or_default(settings),
            evidence: remedy.map(|remedy| remedy.evidence.sentence.clone()),
            confirmation: remedy.map(|remedy| remedy.confirmation.clone()),
            told: remedy.map(|remedy| ToldReport::from(&remedy.evidence)),
            withholds: remedy.is_some_and(|remedy| remedy.withholds),
            alternative: found.alternative.as_ref().map(AlternativeReport::from),
            runs: found.runs,
            is_complete: found.is_complete,
        }
    }
}

impl From<&Remedy> for AlternativeReport {
    fn from(remedy: &Remedy) -> Self {
        Self {
            sentence: remedy.sentence.clone(),
            changes: remedy.fix.clauses(),
            settings: settings(remedy),
            evidence: remedy.evidence.sentence.clone(),
            confirmation: remedy.confirmation.clone(),
            told: ToldReport::from(&remedy.evidence),
        }
    }
}

fn settings(remedy: &Remedy) -> Vec<String> {
    remedy.settings.iter().map(ToString::to_string).collect()
}

impl From<&Evidence> for ToldReport {
    fn from(evidence: &Evidence) -> Self {
        let version = |version: Option<Version>| version.map(|version| version.0);
        Self {
            acknowledged_before: evidence.before.acknowledged,
            acknowledged_with: evidence.with.acknowledged,
            version_before: version(evidence.before.version),
            version_with: version(evidence.with.version),
        }
    }
}
