//! The model for a file that each server serves by itself.

use super::Assessor;
use super::evidence::{Deletion, FileEvidence, Holding, is_whole};
use super::verdict::{Assessment, Judgement, Verdict};
use crate::check::{Claim, CopyHealth, LostWrite, SiteDifference, Statement};
use crate::replication::{Copy, Description, Property, Roles, Version};
use crate::say;
use crate::sim::{Content, FileId, GroupId, ServerId};

impl Assessor<'_> {
    pub(super) fn assess_sites(
        &self,
        file: FileId,
        group: GroupId,
        under_way: bool,
        lost_before: Vec<Version>,
    ) -> Assessment {
        let description = self.cluster.description(group);
        let mut evidence = FileEvidence { lost_before, ..self.evidence_on_disks(file, group, under_way, None) };
        evidence.paused =
            self.cluster.servers.iter().filter(|(_, one)| one.receives() && !one.is_up()).map(|(id, _)| id).collect();
        if description.has(Property::Opaque) {
            // Nothing on a disk shows how the user's code records a deletion.
            let last = self.history.last_acknowledged(file);
            evidence.deletion = last.is_some_and(|last| last.deletes).then_some(Deletion::Acknowledged);
        }
        // Clients ask no site that the ring has replaced.
        let members = self.cluster.catalogue.members(group);
        let is_reachable = |server: &ServerId| members.contains(server) && self.cluster.is_reachable(*server);
        let sites = SiteEvidence {
            description,
            reachable: self.cluster.servers.instances_of(group).map(|(id, _)| id).filter(is_reachable).collect(),
            difference: self.site_difference(file),
            first_loss: self.history.losses(file).first().copied(),

            serves_corrupt: !self.cluster.policy().checksums,
        };
        let (verdict, reason) = sites.assess(&evidence);
        let is_reachable = verdict != Verdict::Unavailable && !sites.reachable.is_empty();
        Assessment { evidence, verdict, reason, is_reachable, obstacle: None }
    }

    pub fn site_difference(&self, file: FileId) -> Option<SiteDifference> {
        let group = self.cluster.catalogue.group(file)?;
        let description = self.cluster.description(group);
        if !description.has(Property::CanDiverge) {
            return None;
        }
        let values = if description.data_type().is_some() { 1 } else { usize::MAX };
        // One site for each different state.
        let mut states: Vec<(ServerId, Option<u64>, Vec<&Content>)> = Vec::new();
        for &site in self.cluster.catalogue.members(group).iter().filter(|site| self.cluster.servers.is_up(**site)) {
            let instance = self.cluster.servers.instance(site, group)?;
            let updates = instance.applied_updates(file);
            let copies = instance.held_on_disk(file).all();
            let contents: Vec<&Content> = copies.iter().filter_map(|copy| copy.content.as_ref()).take(values).collect();
            if copies.iter().any(Copy::is_corrupt) {
                continue;
            }
            // Sites that don't say which updates they have are never known to have the same.
            match states.iter().find(|(_, known, _)| known.is_some() && *known == updates) {
                Some((_, _, known)) if are_same(known, &contents) => {}
                Some((other, ..)) => return Some(SiteDifference { sites: [*other, site], has_same_updates: true }),
                None => states.push((site, updates, contents)),
            }
        }
        let (first, _, known) = states.first()?;
        let (other, ..) = states.iter().find(|(.., contents)| !are_same(known, contents))?;
        Some(SiteDifference { sites: [*first, *other], has_same_updates: false })
    }
}

fn are_same(some: &[&Content], others: &[&Content]) -> bool {
    some.len() == others.len() && some.iter().zip(others).all(|(one, other)| one.is_same(other))
}

impl SiteDifference {
    /// The difference, as a sentence.
    #[must_use]
    pub fn statement(self) -> Statement {
        if self.has_same_updates {
            say![Claim::Differ(self), " have the same updates, but different contents."]
        } else {
            say![Claim::Differ(self), " have different contents."]
        }
    }
}

/// The evidence about such a file, in addition to its [`FileEvidence`].
struct SiteEvidence {
    description: Description,
    /// The running servers that some client can reach.
    reachable: Vec<ServerId>,
    difference: Option<SiteDifference>,
    first_loss: Option<LostWrite>,
    serves_corrupt: bool,
}

impl SiteEvidence {
    fn assess(&self, file: &FileEvidence) -> Judgement {
        let (verdict, reason) = match (file.assess(Roles::PRIMARY), self.first_loss) {
            ((Verdict::Safe | Verdict::AtRisk | Verdict::Unavailable, _), _) => self.assess_intact(file),
            ((Verdict::LostAcknowledged, _), Some(LostWrite { version, outranked_by: Some(winner), .. })) => {
                // The loss of the winner is the worse one.
                match (FileEvidence { lost_before: Vec::new(), ..file.clone() }).assess(Roles::PRIMARY) {
                    gone @ (Verdict::LostAcknowledged, _) => gone,
                    _ => (Verdict::LostAcknowledged, say![Claim::Outranked { version, winner }, "."]),
                }
            }
            (judgement, _) => judgement,
        };
        let has_diverged = self.difference.is_some_and(|difference| difference.has_same_updates);
        let verdict = if has_diverged && verdict == Verdict::Safe { Verdict::AtRisk } else { verdict };

        (verdict, say![reason, self.difference.map(|difference| say![" ", difference.statement()])])
    }

    fn assess_intact(&self, file: &FileEvidence) -> Judgement {
        let has_all = |failed: Option<ServerId>| {
            let answers = |one: &&Holding| self.reachable.contains(&one.server) && Some(one.server) != failed;
            is_whole(file.holdings.iter().filter(answers), file.writes)
        };
        let place = say![file.data_is(), "on ", Claim::Holders(file.holders())];
        let but = |verdict, why: Statement| (verdict, say![place.clone(), ", but ", why, "."]);
        let corrupt = file.servers(|holding| holding.health == CopyHealth::Corrupt);
        if let Some(stopped) = file.assess_running() {
            stopped
        } else if !has_all(None) {
            but(Verdict::Unavailable, say!["no client can reach ", if file.writes > 1 { "all of them" } else { "it" }])
        } else if self.serves_corrupt && !corrupt.is_empty() {
            let corrupt = Claim::Copies { servers: corrupt, health: CopyHealth::Corrupt };
            but(Verdict::AtRisk, say!["without checksums a read may return the corrupt data on ", corrupt])
        } else if !self.reachable.iter().all(|failed| has_all(Some(*failed))) {
            let what = if file.writes > 1 { "one of them" } else { "it" };
            let is_needed =
                |one: &Holding| !is_whole(file.holdings.iter().filter(|other| other.server != one.server), file.writes);
            let risk = if file.holdings.iter().any(is_needed) {
                say![Claim::CouldLose, "the loss of one disk could lose ", what]
            } else {
                say![Claim::CouldBlock, "one more failure could take ", what, " out of reach"]
            };
            but(Verdict::AtRisk, risk)
        } else if self.description.has(Property::Opaque) {
            (Verdict::Safe, say![place, Claim::SurvivesOneLoss, ". What a read returns depends on your code."])
        } else if corrupt.is_empty() || !self.description.has(Property::RebuildsFromLog) {
            (Verdict::Safe, say![place, Claim::SurvivesOneFailure, "."])
        } else {
            let corrupt = Claim::Copies { servers: corrupt, health: CopyHealth::Corrupt };
            let rebuilt = say![". The corrupt data on ", corrupt, " can be rebuilt from the log."];
            (Verdict::Safe, say![place, Claim::SurvivesOneFailure, rebuilt])
        }
    }
}
