//! Collects the ledger's evidence for a file that each server serves by itself.

use super::engine::World;
use crate::check::{Deletion, FileEvidence, Oracle as _, SiteDifference, SiteEvidence};
use crate::replication::Copy;
use crate::sim::{Content, FileId, GroupId, ServerId};

impl World {
    pub(super) fn site_evidence(&self, file: FileId, group: GroupId, under_way: bool) -> (FileEvidence, SiteEvidence) {
        let description = self.description(group);
        let mut evidence = self.evidence_on_disks(file, group, under_way, None);
        evidence.paused =
            self.servers.iter().filter(|(_, one)| one.receives() && !one.is_up()).map(|(id, _)| id).collect();
        if description.runs_user_code() {
            // Nothing on a disk shows how the user's code records a deletion.
            let last = self.history.last_acknowledged(file);
            evidence.deletion = last.is_some_and(|last| last.deletes).then_some(Deletion::Acknowledged);
        }
        let is_reachable = |server: &ServerId| self.servers.is_up(*server) && self.has_client(*server);
        let sites = SiteEvidence {
            description,
            reachable: self.servers.instances_of(group).map(|(id, _)| id).filter(is_reachable).collect(),
            difference: self.site_difference(file),
            first_loss: self.history.losses(file).first().copied(),
            has_counted_twice: self.servers.instances_of(group).any(|(_, site)| site.has_counted_twice(file)),
            serves_corrupt: !self.policy().checksums,
        };
        (evidence, sites)
    }

    /// Two running sites that disagree about a file, preferably two with the same updates. None if all agree, or if the
    /// file's protocol has no sites. Corrupt copies are left out.
    #[must_use]
    pub fn site_difference(&self, file: FileId) -> Option<SiteDifference> {
        let group = self.catalogue.group(file)?;
        let values = if self.description(group).sites()?.data_type.is_some() { 1 } else { usize::MAX };
        // One site for each different state.
        let mut states: Vec<(ServerId, Option<u64>, Vec<&Content>)> = Vec::new();
        for &site in self.catalogue.members(group).iter().filter(|site| self.servers.is_up(**site)) {
            let instance = self.servers.instance(site, group)?;
            let (updates, copies) = (instance.applied_updates(file), instance.held_on_disk(file).all());
            let contents: Vec<&Content> = copies.iter().filter_map(|copy| copy.content.as_ref()).take(values).collect();
            if copies.iter().any(Copy::is_corrupt) {
                continue;
            }
            match states.iter().find(|(_, known, _)| *known == updates) {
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
