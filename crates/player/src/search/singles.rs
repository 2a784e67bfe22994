//! The audit that comes before a search: every single failure, and on request every pair.

use replicarium_engine::sim::Time;
use replicarium_session::Session;
use replicarium_session::analysis::{Audit, AuditFindings, AuditSettings, Fault, Finding, Harm, WritesInFlight};

/// The faults of a finding, for a host that can play them.
#[derive(Clone, Debug)]
pub struct FaultsToPlay {
    /// The time of the run at which they were tried.
    pub at: Time,
    /// One fault, or two that happen together.
    pub faults: Vec<Fault>,
    /// The writes that the harm needs.
    pub writes: Option<WritesInFlight>,
}

/// An audit that has ended.
pub(crate) struct Audited {
    audit: Box<Audit>,
    pub(crate) report: AuditFindings,
    pub(crate) has_pairs: bool,
}

pub(super) fn begin(session: &Session, pairs: bool) -> Box<Audit> {
    Box::new(Audit::new(session, AuditSettings { pairs, ..AuditSettings::default() }))
}

/// A cluster without files and services would pass any audit.
pub(super) fn has_subject(session: &Session) -> bool {
    let world = session.world();
    world.files().next().is_some() || world.service_names().next().is_some()
}

fn is_loss(finding: &Finding) -> bool {
    finding.harms.iter().any(|done| done.harm == Harm::LosesData)
}

impl Audited {
    pub(super) fn new(audit: Box<Audit>, has_pairs: bool) -> Self {
        Self { report: audit.finish(), audit, has_pairs }
    }

    /// The findings with so many faults of the cluster itself, the losses first.
    pub(crate) fn with_faults(&self, count: usize) -> Vec<&Finding> {
        let is_wanted = |finding: &&Finding| finding.faults.len() == count && !finding.only_blocks_a_client();
        let mut findings: Vec<&Finding> = self.report.findings.iter().filter(is_wanted).collect();
        findings.sort_by_key(|finding| !is_loss(finding));
        findings
    }

    pub(crate) fn client_findings(&self) -> Vec<&Finding> {
        self.report.findings.iter().filter(|finding| finding.only_blocks_a_client()).collect()
    }

    pub(super) fn has_loss(&self) -> bool {
        self.report.findings.iter().any(is_loss)
    }

    pub(crate) fn to_play(&self, finding: &Finding) -> FaultsToPlay {
        FaultsToPlay {
            at: self.report.at,
            faults: finding.faults.clone(),
            writes: self.audit.writes_in_flight(finding),
        }
    }
}
