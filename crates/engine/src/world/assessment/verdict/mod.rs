//! The rules that lead from the evidence to a verdict and its reason.

use super::evidence::{Deletion, FileEvidence, Holding, Reach, ServedBy, Share, is_whole};
use crate::check::{Claim, CopyHealth, Obstacle, Statement};
use crate::replication::{Roles, Version};
use crate::say;
use crate::sim::ServerId;
use crate::world::cluster::leaders::Votes;

/// The state of a file's acknowledged data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum Verdict {
    /// A client can read it, and at least two running servers have what was acknowledged.
    Safe,
    /// A client can read it, but one more failure can lose it or make it unreachable.
    AtRisk,
    /// It is intact, but no client can read it now.
    Unavailable,
    /// An acknowledged write is gone, or an acknowledged deletion was undone.
    LostAcknowledged,
    /// The write was never acknowledged, and no copy is left.
    LostUnacknowledged,
    /// A write is under way and nothing was acknowledged yet.
    Pending,
    /// A client deleted it.
    Deleted,
}

impl Verdict {
    /// Whether nothing is lost.
    #[must_use]
    pub const fn is_intact(self) -> bool {
        !matches!(self, Self::LostAcknowledged | Self::LostUnacknowledged)
    }
}

/// The verdict on a file, and its evidence.
pub(crate) struct Assessment {
    pub evidence: FileEvidence,
    pub verdict: Verdict,
    pub reason: Statement,
    pub is_reachable: bool,
    pub obstacle: Option<Obstacle>,
}

impl Assessment {
    pub(super) fn with_pending_restore(self, is_pending: bool) -> Self {
        if !is_pending {
            return self;
        }
        let reason = say![self.reason, " An unfinished restore may still replace the file with an earlier state."];
        Self { verdict: self.verdict.max(Verdict::AtRisk), reason, ..self }
    }
}

/// A verdict and its reason.
pub(super) type Judgement = (Verdict, Statement);

fn worded((verdict, reason): Judgement) -> (Verdict, String) {
    (verdict, reason.to_string())
}

impl FileEvidence {
    /// The verdict and its reason if clients can reach every running server.
    #[must_use]
    pub fn judge(&self) -> (Verdict, String) {
        worded(self.assess(Roles::PRIMARY))
    }

    pub(super) fn assess_reach(&self, roles: Roles, reach: Reach) -> Judgement {
        let (verdict, reason) = self.assess(roles);
        if !matches!(verdict, Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable) {
            return (verdict, reason);
        }
        let unlisted = ", which the coordinator no longer lists as ";
        let at_risk = |servers: &[ServerId], why| (Verdict::AtRisk, self.still_readable(servers).then(why).then("."));
        match reach {
            Reach::Served => (verdict, reason),
            Reach::FormerPrimary(server) if roles.is_appointed => at_risk(&[server], say![unlisted, roles.leader]),
            Reach::FormerPrimary(server) => at_risk(&[server], say![", which a majority no longer follows"]),
            Reach::FormerTail(server) => at_risk(&[server], say![unlisted, "tail"]),
            Reach::TailAlone(tail) => at_risk(&[tail], say![Claim::NoLeader, ", but the chain has no head"]),
            Reach::Blocked(_) if verdict == Verdict::Unavailable || self.served_by == ServedBy::Primary(None) => {
                (verdict, reason)
            }
            Reach::Blocked(obstacle) if !self.readers.is_empty() => {
                at_risk(&self.readers, say![", but ", Claim::Obstacle(obstacle)])
            }
            Reach::Blocked(obstacle) => {
                (Verdict::Unavailable, say![self.intact(), ", but ", Claim::Obstacle(obstacle), "."])
            }
        }
    }

    pub(super) fn assess_votes(&self, roles: Roles, reach: Reach, votes: Votes) -> Judgement {
        let (verdict, reason) = self.assess_reach(roles, reach);
        match (verdict, votes.shortage()) {
            (Verdict::Unavailable, Some(shortage)) => (verdict, say![self.intact(), ", but ", shortage, "."]),
            (Verdict::Safe, _) if votes.running <= votes.quorum => self.without_spare_voter(),
            _ => (verdict, reason),
        }
    }

    pub(super) fn without_spare_voter(&self) -> Judgement {
        (Verdict::AtRisk, say![self.intact(), Claim::CouldBlock, ", but one more failure would leave no majority."])
    }

    pub(super) fn assess(&self, roles: Roles) -> Judgement {
        if self.acknowledged.is_none() {
            return self.assess_unacknowledged();
        }
        if let Some(lost) = self.lost_before.first() {
            let reason = say![Claim::Replaced(*lost), " was acknowledged, then lost and replaced by another write."];
            return (Verdict::LostAcknowledged, reason);
        }
        if let Some(deletion) = self.deletion {
            return assess_deletion(deletion);
        }
        if !is_whole(self.holdings.iter(), self.writes) {
            return (Verdict::LostAcknowledged, self.lost_reason());
        }
        match self.served_by {
            ServedBy::Members { needed } => self.assess_members(needed),
            ServedBy::OnlyServer => self.assess_running().unwrap_or_else(|| {
                (
                    Verdict::AtRisk,
                    say!["Its only copy is on ", Claim::OnlyHolders(self.holders()), Claim::CouldLose, "."],
                )
            }),
            ServedBy::Primary(leader) => self.assess_running().unwrap_or_else(|| self.assess_leader(roles, leader)),
        }
    }

    /// The data's version, or its number of concurrent writes.
    pub(super) fn data(&self) -> Claim {
        Claim::Acknowledged { version: self.acknowledged.unwrap_or(Version(0)), writes: self.writes }
    }

    /// [`Self::data`], followed by "is" or "are".
    pub(super) fn data_is(&self) -> Statement {
        say![self.data(), if self.writes > 1 { " are " } else { " is " }]
    }

    /// The servers that have some of the data, running or not.
    pub(crate) fn holders(&self) -> Vec<ServerId> {
        self.servers(|holding| holding.share != Share::Nothing)
    }

    pub(super) fn running_holders(&self) -> Vec<ServerId> {
        self.servers(|holding| holding.is_up && holding.share != Share::Nothing)
    }

    pub(crate) fn servers(&self, keep: impl Fn(&Holding) -> bool) -> Vec<ServerId> {
        self.holdings.iter().filter(|holding| keep(holding)).map(|holding| holding.server).collect()
    }

    pub(super) fn intact(&self) -> Statement {
        say![self.data_is(), "intact on ", Claim::Holders(self.holders())]
    }

    fn still_readable(&self, servers: &[ServerId]) -> Statement {
        say!["Clients can still read ", self.data(), " from ", Claim::Readers(servers.to_vec())]
    }

    /// The holders that are not running, if any.
    fn stopped_holders(&self) -> Option<Claim> {
        let servers = self.servers(|holding| !holding.is_up && holding.share != Share::Nothing);
        let paused = servers.iter().filter(|server| self.paused.contains(server)).count();
        (!servers.is_empty()).then_some(Claim::StoppedHolders { servers, paused })
    }

    fn also_stopped(&self) -> Option<Statement> {
        self.stopped_holders().map(|stopped| say![", and on ", stopped])
    }

    /// Whether the running servers have all the data, even without one of them.
    fn suffices_without(&self, gone: Option<ServerId>) -> bool {
        let left = self.holdings.iter().filter(|holding| holding.is_up && Some(holding.server) != gone);
        is_whole(left, self.writes)
    }

    fn survives_one(&self) -> bool {
        self.holdings.iter().filter(|holding| holding.is_up).all(|holding| self.suffices_without(Some(holding.server)))
    }

    /// The verdict if the running servers don't have all the data.
    pub(super) fn assess_running(&self) -> Option<Judgement> {
        if self.suffices_without(None) {
            return None;
        }
        let running = self.running_holders();
        let reason = if running.is_empty() {
            say![self.data_is(), "only on ", self.stopped_holders(), "."]
        } else {
            let place = say![Claim::Holders(running), self.also_stopped()];
            say!["Only part of ", self.data(), " is available. The data is on ", place, "."]
        };
        Some((Verdict::Unavailable, reason))
    }

    pub(super) fn assess_leader(&self, roles: Roles, leader: Option<(ServerId, CopyHealth)>) -> Judgement {
        let running = self.running_holders();
        let role = roles.leader;
        let Some((leader, health)) = leader else {
            if self.readers.is_empty() {
                return (
                    Verdict::Unavailable,
                    say![Claim::NoLeader, "No ", role, " serves it, but ", self.intact(), "."],
                );
            }
            let read = say![self.data(), " from ", Claim::Readers(self.readers.clone())];
            let reason =
                say![Claim::NoLeader, "No ", role, " accepts writes to it, but clients can still read ", read, "."];
            return (Verdict::AtRisk, reason);
        };
        if matches!(health, CopyHealth::Stale | CopyHealth::Missing) {
            let others = say![", which is only on ", Claim::Holders(self.holders()), "."];
            let reason = say!["The ", role, " ", Claim::Lacks(leader), " does not have ", self.data(), others];
            return (Verdict::LostAcknowledged, reason);
        }
        let is_in_memory = |holding: &Holding| holding.share == Share::All && holding.health != CopyHealth::Fresh;
        let corrupt = |server| Claim::Copies { servers: vec![server], health: CopyHealth::Corrupt };
        let but_intact =
            |running| say![" is corrupt, but ", self.data_is(), "intact on ", Claim::Holders(running), "."];
        let reason = if self.servers(|holding| holding.is_up && is_in_memory(holding)) == running {
            say![self.data_is(), "only in memory on ", Claim::InMemory(running), self.also_stopped(), "."]
        } else if health == CopyHealth::Corrupt {
            say!["The copy on the ", role, " ", corrupt(leader), but_intact(running)]
        } else if let Some(reader) = self.corrupt_reader {
            say!["The copy on ", corrupt(reader), ", which serves reads,", but_intact(running)]
        } else if self.survives_one() {
            return (Verdict::Safe, self.safe_reason(role, running));
        } else if let Some(stopped) = self.also_stopped() {
            say![self.data_is(), "on ", Claim::Holders(running), stopped, "."]
        } else {
            let disk = if running.len() == 1 { "that disk" } else { "one of those disks" };
            let loss = say![Claim::CouldLose, "Losing ", disk, " would lose it."];
            say![self.data_is(), "only on ", Claim::OnlyHolders(running), ". ", loss]
        };
        (Verdict::AtRisk, reason)
    }

    fn safe_reason(&self, role: &'static str, mut running: Vec<ServerId>) -> Statement {
        running.retain(|server| !self.ahead.iter().any(|(ahead, _)| ahead == server));
        let place =
            say![self.data_is(), "on ", Claim::Holders(running), self.also_stopped(), Claim::SurvivesOneLoss, "."];
        self.ahead.iter().fold(place, |reason, (server, version)| {
            let has = Claim::Has { server: *server, version: *version };
            say![reason, " ", has, " instead, which was never acknowledged and is not on the ", role, "."]
        })
    }

    /// The verdict when any member serves clients, as long as enough of them are running.
    fn assess_members(&self, needed: usize) -> Judgement {
        let running = self.holdings.iter().filter(|holding| holding.is_up).count();
        let place = say!["Copies of ", self.data(), " are on ", Claim::Holders(self.holders())];
        if running < needed || !self.suffices_without(None) {
            (Verdict::Unavailable, say![place, ", but too few servers are running."])
        } else if running > needed && self.survives_one() {
            (Verdict::Safe, say![place, Claim::SurvivesOneFailure, ". Reads survive the failure of any one server."])
        } else {
            (Verdict::AtRisk, say![place, Claim::CouldBlock, ", but one more failure could make it unreadable."])
        }
    }

    fn assess_unacknowledged(&self) -> Judgement {
        let has_copy = self.holdings.iter().any(|holding| holding.health != CopyHealth::Missing);
        if self.under_way {
            (Verdict::Pending, say!["The write has not been acknowledged yet."])
        } else if has_copy {
            (Verdict::Pending, say!["The write was not acknowledged, but a server has stored it."])
        } else {
            (Verdict::LostUnacknowledged, say!["No copy is left, and the write was never acknowledged."])
        }
    }

    fn lost_reason(&self) -> Statement {
        let only = |health, one: &'static str, several: &'static str| {
            let servers = self.servers(|holding| holding.health == health);
            let copies = if servers.len() == 1 { one } else { several };
            (!servers.is_empty()).then(|| say!["only ", copies, " left on ", Claim::Copies { servers, health }])
        };
        let left = if !self.holders().is_empty() {
            say!["the data left on ", Claim::OnlyHolders(self.holders()), " is incomplete"]
        } else if let Some(corrupt) = only(CopyHealth::Corrupt, "a corrupt copy is", "corrupt copies are") {
            corrupt
        } else if let Some(stale) = only(CopyHealth::Stale, "a stale copy is", "stale copies are") {
            stale
        } else {
            say!["no copy is left on any disk"]
        };
        let was = if self.writes > 1 { " were" } else { " was" };
        say![self.data(), was, " acknowledged, but ", Claim::Gone, left, "."]
    }
}

fn assess_deletion(deletion: Deletion) -> Judgement {
    match deletion {
        Deletion::Acknowledged => (Verdict::Deleted, say!["Its deletion was acknowledged."]),
        Deletion::Untold => (Verdict::Deleted, say!["It was deleted, but the deletion was not acknowledged."]),
        Deletion::Undone { server, version } => {
            let has = Claim::Has { server, version };
            (Verdict::LostAcknowledged, say!["Its deletion was acknowledged and then undone. ", has, "."])
        }
        Deletion::Rewritten => {
            (Verdict::Pending, say!["It was written again after its deletion, but that write is not acknowledged yet."])
        }
    }
}

impl Votes {
    /// Why no majority can form, if none can.
    pub(super) fn shortage(self) -> Option<Statement> {
        if self.left < self.quorum {
            let have = ("have", "had");
            return Some(say![Claim::VotersLost, "too many voters ", have, " lost their data to form a majority"]);
        }
        (self.running < self.quorum).then(|| say![Claim::Voters { needed: self.quorum, running: self.running }])
    }
}

#[cfg(test)]
mod tests;
