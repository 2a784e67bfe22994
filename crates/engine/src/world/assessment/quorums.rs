//! The model for a file whose operations wait for quorums.

use super::Assessor;
use super::evidence::{FileEvidence, Holding, is_whole};
use super::verdict::{Assessment, Judgement, Verdict};
use crate::check::{Claim, CopyHealth, LostWrite, Statement};
use crate::event::OperationKind;
use crate::replication::{Copy, Description, Redundancy, Roles, Version, WriteOrder};
use crate::say;
use crate::sim::{ClientId, FileId, GroupId, ServerId};
use crate::world::requests::operations::Requester;

impl Assessor<'_> {
    pub(super) fn assess_quorums(
        &self,
        file: FileId,
        group: GroupId,
        under_way: bool,
        lost_before: Vec<Version>,
    ) -> Assessment {
        let evidence = FileEvidence { lost_before, ..self.evidence_on_disks(file, group, under_way, None) };
        let quorums = self.quorum_evidence(file, group);
        let (verdict, reason) = quorums.assess(&evidence);
        let is_reachable = verdict != Verdict::Unavailable && quorums.is_reachable(&evidence);
        Assessment { evidence, verdict, reason, is_reachable, obstacle: None }
    }

    /// A file is available if some client can read it, so the smallest R of any client counts.
    fn description_for_reads(&self, file: FileId, group: GroupId) -> Description {
        let description = self.cluster.description(group);
        if self.cluster.settings.policy.clients.iter().next().is_none() {
            return description;
        }
        let Some((copies, usual)) = description.servers().zip(description.quorums()) else {
            return description;
        };
        let own =
            |client| Requester::from(ClientId(client)).options_for(self.cluster, OperationKind::Read, file).read_quorum;
        let sizes = self
            .cluster
            .settings
            .clients
            .iter()
            .zip(1..)
            .map(|(_, client)| own(client).map_or(usual.read, |size| size.server_count(copies)));
        description.with_quorums(copies, sizes.min().unwrap_or(usual.read), usual.write)
    }

    fn quorum_evidence(&self, file: FileId, group: GroupId) -> QuorumEvidence {
        let description = self.description_for_reads(file, group);
        let acknowledged = self.history.last_acknowledged(file).map(|last| last.revision.version);
        let is_later = |copy: &Copy| Some(copy.version) > acknowledged;
        let has_unfinished_write = description.splits_files()
            && self
                .cluster
                .servers
                .instances_of(group)
                .any(|(_, instance)| instance.held_on_disk(file).all().iter().any(is_later));
        let mut reachable = self.reachable_sets(group);
        // A holder of a shard replies only after its earlier writes are on disk.
        for asked in reachable.iter_mut().filter(|_| description.splits_files()) {
            asked.retain(|server| !self.waits_for_stalled_disk(*server, group));
        }
        QuorumEvidence {
            has_unfinished_write,
            redundancy: description.redundancy(),
            reachable,
            has_timestamps: self.cluster.write_order(file) == WriteOrder::LastWriterWins,
            serves_corrupt: !self.cluster.policy().checksums,
            description,
            first_loss: self.history.losses(file).first().copied(),
        }
    }

    /// For each member that a client can reach, the servers that it can ask, beginning with itself. Includes one spare
    /// fallback.
    pub fn reachable_sets(&self, group: GroupId) -> Vec<Vec<ServerId>> {
        let members = self.cluster.catalogue.members(group);
        let asked_by = |coordinator: ServerId| {
            let answers = |other: &ServerId| {
                *other == coordinator
                    || (self.cluster.servers.is_up(*other)
                        && self.cluster.can_communicate(coordinator.into(), (*other).into()))
            };
            let all = members.iter().chain(self.cluster.catalogue.fallbacks(group)).copied();
            let mut asked: Vec<ServerId> = all.filter(answers).take(members.len() + 1).collect();
            asked.sort_by_key(|server| *server != coordinator);
            asked
        };
        members
            .iter()
            .copied()
            .filter(|member| self.cluster.servers.is_up(*member) && self.cluster.has_client(*member))
            .map(asked_by)
            .collect()
    }
}

/// The evidence about a leaderless file, in addition to its [`FileEvidence`].
#[derive(Clone, Debug)]
pub struct QuorumEvidence {
    /// How the file is replicated or sharded.
    pub redundancy: Redundancy,
    /// For each member that a client can reach, the servers that it can ask: itself, other members, then fallbacks.
    pub reachable: Vec<Vec<ServerId>>,
    /// Whether the last writer wins.
    pub has_timestamps: bool,
    /// Whether a corrupt copy or shard would be used.
    pub serves_corrupt: bool,
    description: Description,
    first_loss: Option<LostWrite>,
    /// Whether some disk has a shard of a later write that was not acknowledged.
    has_unfinished_write: bool,
}

impl QuorumEvidence {
    /// The verdict, its reason, and whether a read gets an answer.
    #[must_use]
    pub fn judge(&self, file: &FileEvidence) -> (Verdict, String, bool) {
        let (verdict, reason) = self.assess(file);
        (verdict, reason.to_string(), self.is_reachable(file))
    }

    fn assess(&self, file: &FileEvidence) -> Judgement {
        match file.assess(Roles::PRIMARY) {
            (Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable, _) => self.assess_intact(file),
            (Verdict::LostAcknowledged, reason) => {
                (Verdict::LostAcknowledged, self.lost_reason(file).unwrap_or(reason))
            }
            judgement => judgement,
        }
    }

    /// Whether a read gets an answer. Too few shards of a version are no answer.
    fn is_reachable(&self, file: &FileEvidence) -> bool {
        if self.description.splits_files() && file.acknowledged.is_some() {
            self.can_read(file, None)
        } else {
            self.reachable.iter().any(|asked| asked.len() >= self.needed())
        }
    }

    fn needed(&self) -> usize {
        self.description.quorums().map_or(1, |quorums| quorums.read)
    }

    fn members(&self) -> usize {
        self.description.servers().unwrap_or(usize::MAX)
    }

    /// Whether a client reaches a member that gets the data from enough servers, even if one server has failed.
    fn can_read(&self, file: &FileEvidence, failed: Option<ServerId>) -> bool {
        self.reachable.iter().filter(|asked| asked.first().copied() != failed).any(|asked| {
            // A fallback server takes the place of a member that has failed.
            let answering = || asked.iter().filter(|server| Some(**server) != failed).take(self.members());
            let answers = |holding: &&Holding| answering().any(|server| *server == holding.server);
            answering().count() >= self.needed() && is_whole(file.holdings.iter().filter(answers), file.writes)
        })
    }

    fn shards(&self, file: &FileEvidence) -> Option<(Claim, Claim)> {
        let (needed, all) = self.description.shards_needed().zip(self.description.servers())?;
        Some((Claim::Shards { left: file.holders().len(), all }, Claim::ShardsNeeded(needed)))
    }

    fn assess_intact(&self, file: &FileEvidence) -> Judgement {
        let holders = file.holders();
        let shards = self.shards(file);
        // A server without the current shard is of no use to a read, but one with a stale copy counts towards its quorum.
        let usable =
            |asked: &Vec<ServerId>| asked.iter().filter(|one| shards.is_none() || holders.contains(one)).count();
        let reached = self.reachable.iter().map(usable).max().unwrap_or(0).min(self.members());
        let place = match &shards {
            Some((left, _)) => say![file.data(), " has ", left.clone()],
            None if file.writes > 1 => say![file.data(), " are kept as siblings on ", Claim::Holders(holders.clone())],
            None => say![file.data_is(), "on ", Claim::Holders(holders.clone())],
        };
        let but = |verdict, why: Statement| (verdict, say![place.clone(), ", but ", why, "."]);
        let needs = Claim::ReadNeeds(self.needed());
        let reaches = Claim::ReadReaches(reached);
        let corrupt = file.servers(|holding| holding.health == CopyHealth::Corrupt);
        if self.reachable.is_empty() {
            but(Verdict::Unavailable, say!["no client can reach any of its servers"])
        } else if reached < self.needed() {
            but(Verdict::Unavailable, say![needs, " and can reach only ", reaches])
        } else if !self.can_read(file, None) {
            but(Verdict::Unavailable, say!["a read can reach only stale copies"])
        } else if self.serves_corrupt && !corrupt.is_empty() {
            let corrupt = Claim::Copies { servers: corrupt, health: CopyHealth::Corrupt };
            but(Verdict::AtRisk, say!["without checksums a read may use the corrupt data on ", corrupt])
        } else if self.has_unfinished_write && reached > self.needed() && reached < self.members() {
            // Its commit drops the earlier shards, so the margin depends on how it ends.
            but(Verdict::AtRisk, say!["not all are in reach while a later write is unfinished"])
        } else if self.reachable.iter().flatten().all(|failed| self.can_read(file, Some(*failed))) {
            let margin = shards.map_or(say!["Reads survive the failure of any one server."], |(_, any)| {
                say!["Rebuilding it takes any ", any, "."]
            });
            (Verdict::Safe, say![place, ". ", Claim::SurvivesOneFailure, margin])
        } else if reached == self.needed() && reached < holders.len() {
            but(Verdict::AtRisk, say!["a read can reach only ", reaches, Claim::CouldBlock, ", with none to spare"])
        } else if reached == self.needed() || holders.len() <= self.description.holders_needed() {
            (Verdict::AtRisk, say![place, Claim::CouldBlock, ", with none to spare."])
        } else {
            but(Verdict::AtRisk, say![Claim::CouldBlock, "one more failure could put it out of the clients' reach"])
        }
    }

    /// The reason for a loss, where the default wording for ordered whole copies doesn't fit.
    fn lost_reason(&self, file: &FileEvidence) -> Option<Statement> {
        if let Some(LostWrite { version, outranked_by, .. }) = self.first_loss {
            return outranked_by.map(|winner| say![Claim::Outranked { version, winner }, "."]);
        }
        if file.deletion.is_some() {
            return None;
        }
        let (left, needed) = self.shards(file)?;
        let (only, are) = match file.holders().len() {
            0 => ("", " are"),
            1 => ("only ", " is"),
            _ => ("only ", " are"),
        };
        let left = say![Claim::Gone, only, left, are, " left, and rebuilding it takes ", needed];
        Some(say![file.data(), " was acknowledged, but ", left, "."])
    }
}
