//! Changes that are made by commands in a running cluster: more copies or instances, the servers for them, shared load,
//! and one safer rule.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::CopyCount;
use replicarium_engine::sim::{FileId, ServerId, TierId};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, ServerStatus, ServiceDescription, View};
use replicarium_scenario::TimedCommand;

use super::change::services::{more_instances, wanted_instances};
use super::change::{RemedyChange, ServiceChange, SiteChange, revival};
use crate::analysis::adjustable::wanted_copies;
use crate::session::Session;

/// What has to survive an attack.
pub(crate) enum Goal {
    /// The acknowledged writes of all files. The attack loses some of these files.
    Writes(Vec<String>),
    /// Every visitor of this service gets a page.
    Calls(String),
}

/// A running cluster, and the attack that it has to survive.
pub(crate) struct RunningCluster {
    pub session: Session,
    /// The times are counted from the start of the attack.
    pub attack: Vec<TimedCommand>,
    pub goal: Goal,
    pub servers_limit: usize,
}

impl RunningCluster {
    /// The sets of changes to try, the cheapest first.
    pub fn candidates(&self) -> Vec<Vec<RemedyChange>> {
        let view = self.session.view();
        let mut sets = match &self.goal {
            Goal::Writes(_) => self.candidates_for_writes(&view),
            Goal::Calls(name) => {
                let service = self.session.world.describe_service(name);
                service.map_or_default(|service| self.candidates_for_service(&service, &view))
            }
        };
        sets.retain(|changes| !changes.is_empty());
        sets
    }

    /// The fewest instances come first. Each number is tried alone, with shared load, with more copies, and with both.
    fn candidates_for_service(&self, service: &ServiceDescription, view: &View) -> Vec<Vec<RemedyChange>> {
        // The service must outlast the attack's faults, and any one kill.
        let faults = self.attack.iter().filter(|timed| timed.command.is_fault()).count().max(1);
        let own = |change| RemedyChange::ServiceDesign(service.name.clone(), change);
        let sharing = [None].into_iter().chain((!service.shares_load).then_some(Some(ServiceChange::ShareLoad)));
        let copies = [None].into_iter().chain(service.reads.map(|_| u8::try_from(faults + 1).ok()));
        let standbys = self.standby_balancers(service, faults, view);
        let mut sets = Vec::new();
        for instances in [None].into_iter().chain(more_instances(service, self.servers_limit, faults).map(Some)) {
            for (copies, sharing) in copies.clone().flat_map(|copies| sharing.clone().map(move |one| (copies, one))) {
                // The present instances need their servers too, so that bringing one back is a fix of its own.
                let own_need = (service.tier, wanted_instances(service).max(instances.map_or(0, usize::from)));
                let file_need = service.reads.map(|file| (self.tier(file), copies.map_or(0, usize::from)));
                let Some(mut changes) = self.enough_servers([own_need].into_iter().chain(file_need), view) else {
                    continue;
                };
                changes.extend(standbys.clone());
                changes.extend(instances.map(ServiceChange::Instances).into_iter().chain(sharing).map(own));
                changes.extend(copies.and_then(|copies| self.more_copies(service.reads.as_slice(), copies)));
                sets.push(changes);
            }
        }
        sets
    }

    /// The standbys with which a service's load balancer, if it has one, outlasts so many faults. If the attack cuts the
    /// power to a zone, each needs a zone of its own.
    fn standby_balancers(&self, service: &ServiceDescription, faults: usize, view: &View) -> Option<RemedyChange> {
        let hits_zone = self.attack.iter().any(|timed| matches!(timed.command, Command::ZoneOutage { .. }));
        let running: Vec<_> = view.servers.iter().filter(|server| server.status == ServerStatus::Up).collect();
        let domain = |id: ServerId| {
            let server = running.iter().find(|server| server.id == id)?;
            Some((server.zone, (!hits_zone).then_some(id)))
        };
        let mut covered: BTreeSet<_> =
            service.balancers.iter().filter_map(|balancer| domain(balancer.server)).collect();
        let staying = running.iter().map(|server| server.id).filter(|server| self.session.is_staying(*server));
        let mut standbys = SiteChange::standby_servers(&self.session, service, staying);
        standbys.retain(|server| covered.len() <= faults && domain(*server).is_some_and(|own| covered.insert(own)));
        (!standbys.is_empty()).then(|| RemedyChange::Site(SiteChange::StandbyBalancers(service.name.clone(), standbys)))
    }

    fn tier(&self, file: FileId) -> Option<TierId> {
        self.session.settings().tiers.file_tier(self.session.file_name(file))
    }

    /// The fewest copies come first, and with each number the cheapest rule.
    fn candidates_for_writes(&self, view: &View) -> Vec<Vec<RemedyChange>> {
        let policy = self.session.settings().policy;
        let lost = self.lost_files();
        let all = existing_files(&self.session);
        let mut sets = Vec::new();
        for copies in 2..=u8::try_from(self.servers_limit).unwrap_or(u8::MAX) {
            for rule in [None].into_iter().chain(policy.remedies(copies.into(), false).into_iter().map(Some)) {
                // A rule applies to every file.
                let files = if rule.is_some() { &all } else { &lost };
                let needs = files.iter().map(|file| (self.tier(*file), copies.into()));
                let Some(mut changes) = self.enough_servers(needs, view) else { continue };
                changes.extend(self.more_copies(files, copies));
                changes.extend(rule.map(RemedyChange::Rule));
                sets.push(changes);
            }
        }
        sets
    }

    /// The files of which the attack loses a write.
    pub(super) fn lost_files(&self) -> Vec<FileId> {
        let Goal::Writes(lost) = &self.goal else { return Vec::new() };
        let mut files = existing_files(&self.session);
        files.retain(|file| lost.iter().any(|name| name == self.session.file_name(*file)));
        files
    }

    /// The changes after which so many servers are in service in each tier, or in the cluster. None if a tier can't have them.
    fn enough_servers(
        &self,
        needs: impl Iterator<Item = (Option<TierId>, usize)>,
        view: &View,
    ) -> Option<Vec<RemedyChange>> {
        let mut by_tier = BTreeMap::new();
        for (tier, needed) in needs {
            by_tier.insert(tier, needed.max(by_tier.get(&tier).copied().unwrap_or(0)));
        }
        let tiers = &self.session.settings().tiers;
        let mut absent: Vec<ServerId> = Vec::new();
        let mut additions = Vec::new();
        let mut all_added = 0;
        // The whole cluster comes last, because it counts the tiers' new servers too.
        for (tier, needed) in by_tier.into_iter().rev() {
            let staying = view
                .servers
                .iter()
                .filter(|server| self.session.is_staying(server.id) && tiers.admits(tier, server.id));
            let (killed, others): (Vec<_>, Vec<_>) = staying.partition(|server| server.status == ServerStatus::Killed);
            let missing = needed.saturating_sub(others.len() + if tier.is_none() { all_added } else { 0 });
            let added = missing.min(self.servers_limit.saturating_sub(view.servers.len() + all_added));
            if tier.is_some() && missing - added > killed.len() {
                return None;
            }
            // A killed server comes back empty, so it can stand in for a new one.
            let wanted = others.into_iter().chain(killed.into_iter().take(missing - added)).map(|server| server.id);
            absent.extend(wanted.filter(|server| revival(*server, view).is_some()));
            let in_tier = |tier| RemedyChange::Site(SiteChange::AddServers(tiers.name(tier).to_owned(), added));
            additions.extend((added > 0).then(|| tier.map_or(RemedyChange::AddServers(added), in_tier)));
            all_added += added;
        }
        absent.sort_unstable();
        absent.dedup();
        Some((!absent.is_empty()).then_some(RemedyChange::BringBack(absent)).into_iter().chain(additions).collect())
    }

    /// None if all of the files have that many.
    fn more_copies(&self, files: &[FileId], copies: u8) -> Option<RemedyChange> {
        let has_fewer = |file: &&FileId| matches!(wanted_copies(&self.session.world, **file), Some(CopyCount::Exactly(count)) if count < copies);
        let files: Vec<String> =
            files.iter().filter(has_fewer).map(|file| self.session.file_name(*file).to_owned()).collect();
        (!files.is_empty()).then_some(RemedyChange::Copies { files, copies })
    }
}

/// The files that some server has, and that are not deleted.
pub(super) fn existing_files(session: &Session) -> Vec<FileId> {
    let has_copy = |row: &LedgerRow| row.copies.iter().any(|(_, health)| *health != CopyHealth::Missing);
    let rows = session.world.ledger().rows.into_iter();
    rows.filter(|row| row.verdict != Verdict::Deleted && has_copy(row)).map(|row| row.file).collect()
}
