//! Compares what the servers have with what was acknowledged. It reads neither the backups nor the planned moves.
//!
//! The [`Assessor`] asks the model of the file's group: `single_log`, `quorums` or `sites`. A model collects the
//! `evidence`, from the servers' `holdings` and the clients' `reach`, and applies the rules in `verdict`. Version numbers
//! can be right while the contents are wrong, which `values` checks.

mod balancer;
mod diagnosis;
mod disks;
pub(crate) mod evidence;
mod failover;
mod holdings;
mod losses;
mod newer;
pub(crate) mod quorums;
pub(crate) mod reach;
mod retries;
mod service;
mod single_log;
mod sites;
mod values;
pub(crate) mod verdict;

use std::borrow::Cow;

use super::cluster::ClusterState;
use super::requests::Requests;
use super::state::ledger_model::LedgerModel;
use crate::check::{Claim, LostWrite, WriteHistory};
use crate::event::MAIN_GROUP;
use crate::replication::Property;
use crate::say;
use crate::sim::{FileId, GroupId, ServerId, Time};
use reach::ReadPaths;
use verdict::{Assessment, Verdict};

/// The cluster and its clients' requests at one moment, read-only.
#[derive(Clone, Copy)]
pub(crate) struct Assessor<'a> {
    pub now: Time,
    pub cluster: &'a ClusterState,
    pub requests: &'a Requests,
    pub history: &'a WriteHistory,
}

/// The acknowledged writes of a file that were lost, and then replaced.
#[derive(Default)]
pub(crate) struct EarlierLosses<'a> {
    pub writes: Cow<'a, [LostWrite]>,
    /// Whether a restore's write without an ack may add to them.
    pub may_grow: bool,
}

impl<'a> Assessor<'a> {
    pub fn new(now: Time, cluster: &'a ClusterState, requests: &'a Requests) -> Self {
        Self { now, cluster, requests, history: requests.history() }
    }

    pub fn assess_file(&self, file: FileId, lost: &EarlierLosses<'_>) -> Assessment {
        let group = self.group_of(file);
        let instances: Vec<ServerId> = self.cluster.servers.instances_of(group).map(|(id, _)| id).collect();
        let paths = self.paths_of(group, &instances);
        self.assess(file, &instances, &paths, self.requests.files_under_way().any(|changed| changed == file), lost)
    }

    /// Whether the last acknowledged data is lost, ignoring earlier losses.
    pub fn is_data_lost(&self, file: FileId) -> bool {
        self.present_verdict(file) == Verdict::LostAcknowledged
    }

    /// The verdict on a file, ignoring earlier losses.
    pub fn present_verdict(&self, file: FileId) -> Verdict {
        self.assess_file(file, &EarlierLosses::default()).verdict
    }

    pub fn paths_of(&self, group: GroupId, instances: &[ServerId]) -> ReadPaths {
        self.read_paths(group, instances, self.cluster.current_primary(group).map(|(id, _)| id))
    }

    pub fn group_of(&self, file: FileId) -> GroupId {
        self.cluster.catalogue.group(file).unwrap_or(MAIN_GROUP)
    }

    /// Judges a file, given the servers with an instance of its group, whether a change of it is under way, and the earlier
    /// losses that count.
    pub fn assess(
        &self,
        file: FileId,
        instances: &[ServerId],
        paths: &ReadPaths,
        under_way: bool,
        losses: &EarlierLosses<'_>,
    ) -> Assessment {
        let lost = &*losses.writes;
        let group = self.group_of(file);
        let assessment = self.assess_servers(file, instances, paths, under_way, lost);
        if let Some(first) = lost.first().filter(|lost| lost.by_restore) {
            let reason = say![
                Claim::Written(first.version),
                " was acknowledged, but a restore went back to a state without it."
            ];
            return Assessment { reason, ..assessment }.with_pending_restore(losses.may_grow);
        }
        let (verdict, reason) = self.with_unsynced(file, group, assessment.verdict, assessment.reason);
        let assessment = self.with_values(file, lost, Assessment { verdict, reason, ..assessment });
        let assessment = self.with_failover_risk(file, group, assessment);
        let assessment = self.with_newer_versions(file, group, assessment);
        let assessment = self.with_retries(file, assessment);
        let assessment = assessment.with_pending_restore(losses.may_grow);
        let is_gone = assessment.reason.claims().any(|claim| *claim == Claim::Gone);
        let receivers = if is_gone { self.in_transit(file, group, self.history.frontier(file)) } else { Vec::new() };
        if receivers.is_empty() {
            return assessment;
        }
        if self.cluster.description(group).has(Property::Opaque) {
            let place = say![" is only in the memory of ", Claim::InTransit(receivers), ", or on its way there."];
            return Assessment {
                verdict: Verdict::AtRisk,
                reason: say![assessment.evidence.data(), place],
                ..assessment
            };
        }
        let rest =
            say![", but data in memory or in flight may still restore that on ", Claim::InTransit(receivers), "."];
        let reason = say!["The disks no longer have all of ", assessment.evidence.data(), rest];
        Assessment { verdict: Verdict::Unavailable, reason, is_reachable: false, ..assessment }
    }

    /// Like `assess`, ignoring messages in flight.
    fn assess_servers(
        &self,
        file: FileId,
        instances: &[ServerId],
        paths: &ReadPaths,
        under_way: bool,
        lost: &[LostWrite],
    ) -> Assessment {
        let group = self.group_of(file);
        // The reason names only the first.
        let lost_before = lost.iter().take(1).map(|lost| lost.version).collect();
        match self.cluster.catalogue.ledger_model(group) {
            LedgerModel::SingleLog => self.assess_single_log(file, group, instances, paths, under_way, lost_before),
            LedgerModel::Quorums => self.assess_quorums(file, group, under_way, lost_before),
            LedgerModel::Sites => self.assess_sites(file, group, under_way, lost_before),
        }
    }

    /// Whether the last acknowledged data exists, but no client can read it.
    pub fn is_unreadable(&self, file: FileId) -> bool {
        self.assess_file(file, &EarlierLosses::default()).verdict == Verdict::Unavailable
    }
}
