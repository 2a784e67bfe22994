//! Judges the files of a world: its survival ledger.

use std::collections::{BTreeMap, BTreeSet};

use super::command::Placement;
use super::engine::World;
use super::server::Server;
use super::view::ServerStatus;
use crate::check::{CopyHealth, Deletion, FileEvidence, Holding, Ledger, LedgerRow, Oracle as _, ServedBy, Share};
use crate::event::{MAIN_GROUP, OperationKind};
use crate::replication::{GroupPlacement, Held, Instance, Revision};
use crate::sim::{Content, FileId, GroupId, ServerId};

impl World {
    /// The survival ledger of this moment.
    #[must_use]
    pub fn ledger(&self) -> Ledger {
        let mut instances: BTreeMap<GroupId, Vec<ServerId>> = BTreeMap::new();
        for (id, server) in self.servers.iter() {
            for (group, _) in server.instances() {
                instances.entry(group).or_default().push(id);
            }
        }
        let under_way: BTreeSet<FileId> = self.files_under_way().collect();
        let row = |file| {
            let instances = instances.get(&self.group_of_row(file)).map_or(&[][..], Vec::as_slice);
            self.row(file, instances, under_way.contains(&file))
        };
        Ledger { rows: self.history.files().map(row).collect() }
    }

    /// The files that were ever written.
    pub fn files(&self) -> impl Iterator<Item = FileId> + '_ {
        self.history.files()
    }

    /// One file's line in the ledger.
    #[must_use]
    pub fn ledger_row(&self, file: FileId) -> LedgerRow {
        let group = self.group_of_row(file);
        let instances: Vec<ServerId> = self.servers.instances_of(group).map(|(id, _)| id).collect();
        self.row(file, &instances, self.files_under_way().any(|changed| changed == file))
    }

    fn group_of_row(&self, file: FileId) -> GroupId {
        self.catalogue.group(file).unwrap_or(MAIN_GROUP)
    }

    /// One file's line, given the servers with an instance of its group, and whether a change of it is under way.
    fn row(&self, file: FileId, instances: &[ServerId], under_way: bool) -> LedgerRow {
        let group = self.group_of_row(file);
        let placement = self.catalogue.entry(file).and_then(|entry| entry.placement);
        let holding = |id: ServerId| {
            let server = self.servers.get(id)?;
            let held = server.instance(group).map_or(Held::Copy(None), |instance| instance.held_on_disk(file));
            let (health, share) = self.share(file, held);
            Some(Holding { server: id, is_up: server.is_up(), health, share })
        };
        let holdings: Vec<Holding> =
            self.belonging(group, placement, instances).into_iter().filter_map(holding).collect();
        let is_paused =
            |id: &ServerId| self.servers.get(*id).is_some_and(|server| server.status() == ServerStatus::Paused);
        let paused = holdings.iter().map(|holding| holding.server).filter(is_paused).collect();
        let last = self.history.last_acknowledged(file);
        let primary = self.current_primary(group);
        let is_deleted = primary.is_some_and(|(id, _)| {
            let shown = self.copy_shown(id, group, file);
            shown.is_some_and(|copy| copy.content.is_none() && self.health(file, shown) == CopyHealth::Fresh)
        });
        let held = primary.map(|(id, instance)| (id, instance.files().and_then(|files| files.get(&file))));
        let is_corrupt = |id: &ServerId| {
            let copy = self.servers.instance(*id, group).and_then(|instance| instance.files()?.get(&file));
            self.health(file, copy) == CopyHealth::Corrupt
        };
        let newest = held.and_then(|(_, copy)| copy).map(|copy| copy.version);
        let ahead = |id: &ServerId| {
            let version = self.servers.instance(*id, group)?.copy_on_disk(file)?.version;
            newest.is_some_and(|newest| version > newest).then_some((*id, version))
        };
        let stands_in = |id: &ServerId| primary.is_none() && self.answers_anyone(*id, group, file);
        let evidence = FileEvidence {
            ahead: if under_way { Vec::new() } else { instances.iter().filter_map(ahead).collect() },
            acknowledged: last.map(|last| last.revision.version),
            deletion: match last {
                Some(last) if last.deletes => Some(Deletion::Acknowledged),
                _ => is_deleted.then_some(Deletion::Untold),
            },
            writes: self.history.frontier(file).len(),
            under_way,
            holdings,
            paused,
            served_by: match (placement, self.catalogue.protocol(group)) {
                (Some(Placement::OneServer(_)), _) => ServedBy::OnlyServer,
                (_, Some(kind)) if !kind.is_managed() => {
                    ServedBy::Members { needed: kind.members_needed(&self.settings.policy) }
                }
                _ => ServedBy::Primary(held.map(|(id, copy)| (id, self.health(file, copy)))),
            },
            readers: instances.iter().copied().filter(stands_in).collect(),
            corrupt_reader: primary.and_then(|(_, instance)| instance.reader()).filter(is_corrupt),
            lost_before: self.history.overwritten_by_loss(file).to_vec(),
        };
        let (verdict, reason) = evidence.judge();
        let copies = evidence.holdings.iter().map(|holding| (holding.server, holding.health)).collect();
        let name = self.file_name(file).to_owned();
        LedgerRow { file, name, acknowledged: evidence.acknowledged, copies, verdict, reason }
    }

    /// How many servers, up or down, have the last acknowledged version on disk, intact.
    #[must_use]
    pub fn fresh_copies(&self, file: FileId) -> usize {
        let Some(group) = self.catalogue.group(file) else { return 0 };
        let instances = self.servers.instances_of(group);
        instances.filter(|(_, instance)| self.share(file, instance.held_on_disk(file)).0 == CopyHealth::Fresh).count()
    }

    /// How what a disk has of a file compares with what was acknowledged, and what of that it can give.
    fn share(&self, file: FileId, held: Held<'_>) -> (CopyHealth, Share) {
        match held {
            Held::Copy(copy) => {
                let health = self.health(file, copy);
                (health, if health == CopyHealth::Fresh { Share::All } else { Share::Nothing })
            }
            Held::Shard { copy, index, needed } => {
                let health = self.health(file, Some(copy));
                (health, if health == CopyHealth::Fresh { Share::Shard { index, needed } } else { Share::Nothing })
            }
            Held::Siblings(copies) => {
                let intact = || copies.iter().filter(|copy| !copy.content.as_ref().is_some_and(Content::is_corrupt));
                let has =
                    |write: &Revision| intact().any(|copy| self.history.descends_from(file, copy.revision(), *write));
                let writes = self.history.frontier(file);
                let places: Vec<usize> =
                    (0..).zip(writes).filter(|(_, write)| has(write)).map(|(place, _)| place).collect();
                match (intact().count(), copies.len()) {
                    (_, 0) => (CopyHealth::Missing, Share::Nothing),
                    (0, _) => (CopyHealth::Corrupt, Share::Nothing),
                    _ if places.len() == writes.len() => (CopyHealth::Fresh, Share::All),
                    _ => (CopyHealth::Stale, Share::Siblings(places)),
                }
            }
        }
    }

    /// Whether a server would answer a client's read of the group of all servers as its primary.
    #[must_use]
    pub fn answers_reads(&self, server: ServerId) -> bool {
        let Some(found) = self.servers.get(server).filter(|found| found.is_up()) else { return false };
        let now = found.clock.reading(self.now);
        found.instance(MAIN_GROUP).is_some_and(|instance| instance.answers_reads(now))
    }

    /// Whether any reader gets what was acknowledged from this server, primary or not.
    fn answers_anyone(&self, id: ServerId, group: GroupId, file: FileId) -> bool {
        let is_up = self.servers.get(id).is_some_and(Server::is_up);
        let answers = self.servers.instance(id, group).is_some_and(Instance::answers_anyone);
        is_up && answers && self.health(file, self.copy_shown(id, group, file)) == CopyHealth::Fresh
    }

    /// The servers that should have a copy of the files of this group, and those with an instance of it.
    fn belonging(&self, group: GroupId, placement: Option<Placement>, instances: &[ServerId]) -> BTreeSet<ServerId> {
        if let Some(Placement::OneServer(only)) = placement {
            return BTreeSet::from([only]);
        }
        let placed = self.catalogue.spec(group).map(|spec| &spec.placement);
        if placed == Some(&GroupPlacement::Everyone) {
            return self.servers.ids().collect();
        }
        let membership = self.membership(group);
        let members = membership.into_iter().flat_map(|membership| membership.in_sync.union(&membership.joining));
        members.chain(instances).copied().collect()
    }

    /// The files of which a change is under way.
    fn files_under_way(&self) -> impl Iterator<Item = FileId> + '_ {
        let changes = |kind| matches!(kind, OperationKind::Write | OperationKind::Delete);
        let open = self.operations.iter().map(|(_, found)| found);
        open.filter(move |found| changes(found.kind) && found.ended.is_none()).map(|found| found.file)
    }

    /// The primary that the coordinator named, if it is up and knows it.
    fn current_primary(&self, group: GroupId) -> Option<(ServerId, &Instance)> {
        let coordinator = self.coordinators.best_informed()?;
        if coordinator.is_electing(group) {
            return None;
        }
        let membership = coordinator.membership(group)?;
        let id = membership.primary?;
        let server = self.servers.get(id).filter(|server| server.is_up())?;
        let instance = server.instance(group)?;
        let rank = instance.rank()?;
        (rank.is_primary && rank.epoch == membership.epoch).then_some((id, instance))
    }
}
