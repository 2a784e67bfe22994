//! The verdict on a file whose reads wait for a quorum of servers.

use super::ledger::{CopyHealth, FileEvidence, Holding, Verdict, is_whole};
use super::verdict::Judgement;
use super::{Claim, LostWrite, Statement};
use crate::replication::{Description, Redundancy, Roles};
use crate::say;
use crate::sim::ServerId;

/// The evidence about a leaderless file, in addition to its [`FileEvidence`].
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct QuorumEvidence {
    /// How the file is replicated or sharded.
    pub redundancy: Redundancy,
    /// For each member that a client can reach, the servers that it can ask: itself, other members, then fallbacks.
    pub reachable: Vec<Vec<ServerId>>,
    /// Whether the last writer wins.
    pub has_timestamps: bool,
    /// Whether a corrupt copy or shard would be used.
    pub serves_corrupt: bool,
    pub(crate) description: Description,
    pub(crate) first_loss: Option<LostWrite>,
    /// Whether some disk has a shard of a later write that was not acknowledged.
    pub(crate) has_unfinished_write: bool,
}

impl QuorumEvidence {
    /// The verdict, its reason, and whether a read gets an answer.
    #[must_use]
    pub fn judge(&self, file: &FileEvidence) -> (Verdict, String, bool) {
        let (verdict, reason) = self.assess(file);
        (verdict, reason.to_string(), self.is_reachable(file))
    }

    pub(crate) fn assess(&self, file: &FileEvidence) -> Judgement {
        match file.assess(Roles::PRIMARY) {
            (Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable, _) => self.assess_intact(file),
            (Verdict::LostAcknowledged, reason) => {
                (Verdict::LostAcknowledged, self.lost_reason(file).unwrap_or(reason))
            }
            judgement => judgement,
        }
    }

    /// Whether a read gets an answer. Too few shards of a version are no answer.
    pub(crate) fn is_reachable(&self, file: &FileEvidence) -> bool {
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
        let (holders, shards) = (file.holders(), self.shards(file));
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
        let (needs, reaches) = (Claim::ReadNeeds(self.needed()), Claim::ReadReaches(reached));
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
            let margin =
                shards.map_or(say!["Any one server can fail."], |(_, any)| say!["Rebuilding it takes any ", any, "."]);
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
        let (left, needed) = self.shards(file).filter(|_| file.deletion.is_none())?;
        let (only, are) = match file.holders().len() {
            0 => ("", " are"),
            1 => ("only ", " is"),
            _ => ("only ", " are"),
        };
        let left = say![Claim::Gone, only, left, are, " left, and rebuilding it takes ", needed];
        Some(say![file.data(), " was acknowledged, but ", left, "."])
    }
}
