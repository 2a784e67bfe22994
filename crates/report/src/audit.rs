//! The audit for single points of failure.

use replicarium_engine::notation::Names;
use replicarium_engine::sim::NodeId;
use replicarium_session::analysis::{AuditFindings, Fault, Finding, HarmDone};
use serde::Serialize;

use super::{HarmLabel, milliseconds, node_name};

/// The result of an audit.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct AuditReport {
    /// The time at which each fault was injected, in milliseconds since the simulation began.
    pub at_ms: f64,
    /// The minimal sets of faults that lose acknowledged data or stop reads, writes or services. Single faults come
    /// first.
    pub findings: Vec<FindingReport>,
    /// The harm that exists even without a further fault.
    pub already: Vec<HarmReport>,
    /// The single faults that cause no harm. Empty if data is already lost, or if a delayed request loses a write.
    pub survived: Vec<FaultReport>,
    /// The single faults that had caused no harm when the settling time ran out. The policy's timeouts are longer than
    /// that, so their outcome is unknown.
    pub unsettled: Vec<FaultReport>,
    /// The number of single faults that were tried.
    pub singles_tried: usize,
    /// The number of pairs of faults that were tried.
    pub pairs_tried: usize,
    /// Whether every planned case was tried. False if the audit was cancelled.
    pub is_complete: bool,
    /// Sentences that explain what the audit skipped, and why.
    pub notes: Vec<String>,
}

/// A minimal set of faults and the harm that it causes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FindingReport {
    /// One fault, or two that happen together.
    pub faults: Vec<FaultReport>,
    /// The harm that the faults cause, worst first.
    pub harms: Vec<HarmReport>,
    /// The finding in one sentence.
    pub sentence: String,
}

/// A fault that an audit tried.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct FaultReport {
    /// The kind of fault, such as `kill`, `crash`, `zone loss` or `link cut`.
    pub kind: String,
    /// Its target: a server, a zone, a coordinator node, a client, or the two ends of a link.
    pub of: Vec<String>,
    /// The fault as the subject of a sentence, as in `killing S1`.
    pub description: String,
}

/// One kind of harm, with the files or services that suffer it for the same reason.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
#[serde(rename_all = "camelCase")]
pub struct HarmReport {
    /// The kind of harm.
    pub harm: HarmLabel,
    /// The names of the affected files or services, in alphabetical order.
    pub files: Vec<String>,
    /// The only client affected, because its own link is cut. Omitted if all clients are affected.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The reason, as a clause that can follow "because".
    pub reason: String,
    /// The harm as the predicate of a sentence, as in `blocks reads of a.txt for C1 because …`.
    pub description: String,
}

/// The progress of an audit, a search for a remedy, or a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[cfg_attr(feature = "api", derive(tsify::Tsify))]
pub struct ProgressReport {
    /// The number of steps completed.
    pub done: usize,
    /// The total number of steps.
    pub total: usize,
}

impl AuditReport {
    /// The report, with names in all its descriptions.
    #[must_use]
    pub fn new(audited: &AuditFindings, names: &Names) -> Self {
        let mut report = Self::from(audited);
        let mut faults = vec![&mut report.survived, &mut report.unsettled];
        let mut harms = vec![&mut report.already];
        for finding in &mut report.findings {
            faults.push(&mut finding.faults);
            harms.push(&mut finding.harms);
        }
        faults.into_iter().flatten().for_each(|fault| names.apply_to(&mut fault.description));
        harms.into_iter().flatten().for_each(|harm| names.apply_to(&mut harm.description));
        report
    }
}

impl From<&AuditFindings> for AuditReport {
    fn from(audited: &AuditFindings) -> Self {
        Self {
            at_ms: milliseconds(audited.at),
            findings: audited.findings.iter().map(FindingReport::from).collect(),
            already: audited.already.iter().map(HarmReport::from).collect(),
            survived: audited.survived.iter().map(FaultReport::from).collect(),
            unsettled: audited.unsettled.iter().map(FaultReport::from).collect(),
            singles_tried: audited.singles_tried,
            pairs_tried: audited.pairs_tried,
            is_complete: audited.is_complete,
            notes: audited.notes.clone(),
        }
    }
}

impl From<&Finding> for FindingReport {
    fn from(finding: &Finding) -> Self {
        Self {
            faults: finding.faults.iter().map(FaultReport::from).collect(),
            harms: finding.harms.iter().map(HarmReport::from).collect(),
            sentence: finding.sentence.clone(),
        }
    }
}

impl From<&HarmDone> for HarmReport {
    fn from(done: &HarmDone) -> Self {
        Self {
            harm: HarmLabel::from(&done.harm),
            files: done.files.clone(),
            client: done.client.map(|client| node_name(NodeId::Client(client))),
            reason: done.reason.clone(),
            description: done.describe(),
        }
    }
}

impl From<&Fault> for FaultReport {
    fn from(fault: &Fault) -> Self {
        let (kind, of) = match *fault {
            Fault::Kill { server } => ("kill", vec![server.to_string()]),
            Fault::Crash { server } => ("crash", vec![server.to_string()]),
            Fault::Wipe { server } => ("wipe", vec![server.to_string()]),
            Fault::Pause { server } => ("pause", vec![server.to_string()]),
            Fault::Reboot { server } => ("reboot", vec![server.to_string()]),
            Fault::DelayedRequest { client } => ("delayed request", vec![node_name(NodeId::Client(client))]),
            Fault::ZoneLoss { zone } => ("zone loss", vec![zone.to_string()]),
            Fault::ZoneOutage { zone } => ("zone outage", vec![zone.to_string()]),
            Fault::CoordinatorCrash { node } => ("coordinator crash", vec![node_name(NodeId::Coordinator(node))]),
            Fault::LinkCut { first, second } => ("link cut", vec![node_name(first), node_name(second)]),
        };
        Self { kind: kind.to_owned(), of, description: fault.describe() }
    }
}
