//! Judges the files of a world: its survival ledger.

use std::collections::{BTreeMap, BTreeSet};

use super::command::Placement;
use super::engine::World;
use super::reach::ReadPaths;
use super::view::ServerStatus;
use crate::check::{
    CopyHealth, Deletion, FileEvidence, Holding, Ledger, LedgerRow, Obstacle, Oracle as _, Reach, ServedBy, Share,
    Verdict,
};
use crate::event::{MAIN_GROUP, OperationKind};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::{Copy, GroupPlacement, GroupStatus, Held, Instance, Revision};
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
        let mut paths: BTreeMap<GroupId, ReadPaths> = BTreeMap::new();
        let row = |file| {
            let group = self.group_of_row(file);
            let instances = instances.get(&group).map_or(&[][..], Vec::as_slice);
            let paths = paths.entry(group).or_insert_with(|| self.paths_of(group, instances));
            self.row(file, instances, paths, under_way.contains(&file))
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
        let paths = self.paths_of(group, &instances);
        self.row(file, &instances, &paths, self.files_under_way().any(|changed| changed == file))
    }

    fn paths_of(&self, group: GroupId, instances: &[ServerId]) -> ReadPaths {
        self.read_paths(group, instances, self.current_primary(group).map(|(id, _)| id))
    }

    fn group_of_row(&self, file: FileId) -> GroupId {
        self.catalogue.group(file).unwrap_or(MAIN_GROUP)
    }

    /// One file's line, given the servers with an instance of its group, and whether a change of it is under way.
    fn row(&self, file: FileId, instances: &[ServerId], paths: &ReadPaths, under_way: bool) -> LedgerRow {
        let group = self.group_of_row(file);
        let placement = self.catalogue.entry(file).and_then(|entry| entry.placement);
        if self.is_spread(group) {
            return self.leaderless_row(file, group, under_way);
        }
        let holding = |id: ServerId| {
            let server = self.servers.get(id)?;
            let held = server.instance(group).map_or(Held::Copy(None), |instance| instance.held_on_disk(file));
            let (health, share) = self.share(file, held);
            Some(Holding { server: id, is_up: server.is_up(), health, share })
        };
        let mut holdings: Vec<Holding> =
            self.belonging(group, placement, instances).into_iter().filter_map(holding).collect();
        let is_paused =
            |id: &ServerId| self.servers.get(*id).is_some_and(|server| server.status() == ServerStatus::Paused);
        let paused = holdings.iter().map(|holding| holding.server).filter(is_paused).collect();
        let last = self.history.last_acknowledged(file);
        let primary = self.current_primary(group);
        let primary_id = primary.map(|(id, _)| id);
        self.count_memory(file, group, primary_id, &mut holdings);
        let reach = self.reach(file, group, primary_id, paths);
        let held = primary.map(|(id, instance)| (id, instance.copies().and_then(|files| files.get(file))));
        let is_corrupt = |id: &ServerId| {
            let copy = self.servers.instance(*id, group).and_then(|instance| instance.copies()?.get(file));
            [copy, self.copy_shown(*id, group, file)]
                .into_iter()
                .flatten()
                .any(|copy| copy.content.as_ref().is_some_and(Content::is_corrupt))
        };
        let newest = held.and_then(|(_, copy)| copy).map(|copy| copy.version);
        let ahead = |id: &ServerId| {
            let version = self.servers.instance(*id, group)?.copy_on_disk(file)?.version;
            newest.is_some_and(|newest| version > newest).then_some((*id, version))
        };
        // Repairing a corrupt copy of an old version doesn't bring the acknowledged one back.
        let health = |copy: Option<&Copy>| match self.health(file, copy) {
            CopyHealth::Corrupt if !self.has_acknowledged(file, copy) => CopyHealth::Stale,
            health => health,
        };
        let evidence = FileEvidence {
            ahead: if under_way { Vec::new() } else { instances.iter().filter_map(ahead).collect() },
            acknowledged: last.map(|last| last.revision.version),
            deletion: self.deletion(file, group, primary_id, &holdings),
            writes: self.history.frontier(file).len(),
            under_way,
            holdings,
            paused,
            served_by: match (placement, self.catalogue.protocol(group)) {
                (Some(Placement::OneServer(_)), _) => ServedBy::OnlyServer,
                (_, Some(kind)) if !kind.is_managed() && !kind.elects_leader() => {
                    ServedBy::Members { needed: kind.members_needed(&self.settings.policy) }
                }
                _ => ServedBy::Primary(held.map(|(id, copy)| (id, health(copy)))),
            },
            readers: if reach == Reach::Served { Vec::new() } else { self.member_readers(file, group, paths) },
            corrupt_reader: primary.map(|(id, instance)| instance.reader().unwrap_or(id)).filter(is_corrupt),
            lost_before: self.history.overwritten_by_loss(file).to_vec(),
        };
        let (verdict, reason) = match &paths.votes {
            Some(votes) => evidence.judge_with_votes(reach, *votes),
            None => evidence.judge_with(reach),
        };
        let is_served = !matches!(reach, Reach::Blocked(_)) || !evidence.readers.is_empty();
        let is_reachable = is_served && verdict != Verdict::Unavailable;
        let obstacle = match reach {
            Reach::Blocked(obstacle) if obstacle != Obstacle::NoServer && !is_reachable => Some(obstacle),
            Reach::Blocked(_)
            | Reach::Served
            | Reach::FormerPrimary(_)
            | Reach::FormerTail(_)
            | Reach::TailAlone(_) => None,
        };
        let is_deletion = last.is_some_and(|last| last.deletes);
        let copies = evidence.holdings.iter().map(|holding| (holding.server, holding.health)).collect();
        let name = self.file_name(file).to_owned();
        LedgerRow {
            file,
            name,
            acknowledged: evidence.acknowledged,
            copies,
            verdict,
            reason,
            is_reachable,
            obstacle,
            is_deletion,
        }
    }

    /// Counts the copies in memory if no running server has the file on disk: a policy may acknowledge before a sync.
    fn count_memory(&self, file: FileId, group: GroupId, primary: Option<ServerId>, holdings: &mut [Holding]) {
        let is_on_disk = holdings.iter().any(|holding| holding.is_up && holding.share != Share::Nothing);
        if is_on_disk || self.membership(group).is_none() {
            return;
        }
        for holding in holdings.iter_mut().filter(|holding| holding.share == Share::Nothing) {
            let server = holding.server;
            let shown = self.copy_shown(server, group, file).filter(|_| primary == Some(server));
            let copies = [self.copy_in_memory(server, group, file), shown];
            if copies.into_iter().any(|copy| self.health(file, copy) == CopyHealth::Fresh) {
                holding.share = Share::All;
            }
        }
    }

    /// What is known of a file's deletion, if it was deleted.
    fn deletion(
        &self,
        file: FileId,
        group: GroupId,
        primary: Option<ServerId>,
        holdings: &[Holding],
    ) -> Option<Deletion> {
        let reader = match self.catalogue.entry(file).and_then(|entry| entry.placement) {
            Some(Placement::OneServer(only)) => Some(only),
            _ => primary.map(|id| self.servers.instance(id, group).and_then(Instance::reader).unwrap_or(id)),
        };
        let shown = reader.and_then(|id| self.copy_shown(id, group, file));
        let current = shown.filter(|copy| self.has_acknowledged(file, Some(copy)));
        if !self.history.last_acknowledged(file).is_some_and(|last| last.deletes) {
            return current.is_some_and(|copy| copy.content.is_none()).then_some(Deletion::Untold);
        }
        if current.is_some_and(|copy| copy.content.is_some()) {
            return Some(Deletion::Rewritten);
        }
        // A deletion that is gone together with all versions before it still has its effect.
        let undone = |server: ServerId, copy: Option<&Copy>| {
            let earlier = copy.filter(|copy| copy.content.is_some() && !self.has_acknowledged(file, Some(copy)))?;
            Some(Deletion::Undone { server, version: earlier.version })
        };
        let on_disks =
            || holdings.iter().map(|holding| (holding.server, self.copy_on_disk(holding.server, group, file)));
        let undone = match primary {
            Some(primary) => undone(primary, self.copy_in_memory(primary, group, file)),
            None if on_disks().any(|(_, copy)| self.has_acknowledged(file, copy)) => None,
            None => on_disks().find_map(|(server, copy)| undone(server, copy)),
        };
        undone.filter(|_| !broken(Mutation::LedgerIgnoresUndoneDeletions)).or(Some(Deletion::Acknowledged))
    }

    /// Whether a copy is of the last acknowledged change or a later one, corrupt or not.
    pub(super) fn has_acknowledged(&self, file: FileId, copy: Option<&Copy>) -> bool {
        let writes = self.history.frontier(file);
        copy.is_some_and(|copy| writes.iter().all(|write| self.history.descends_from(file, copy.revision(), *write)))
    }

    /// How many servers, up or down, have the last acknowledged version on disk, intact.
    #[must_use]
    pub fn fresh_copies(&self, file: FileId) -> usize {
        let Some(group) = self.catalogue.group(file) else { return 0 };
        if self.is_spread(group) {
            return self.holdings(file, group).iter().filter(|holding| holding.health == CopyHealth::Fresh).count();
        }
        let instances = self.servers.instances_of(group);
        instances.filter(|(_, instance)| self.share(file, instance.held_on_disk(file)).0 == CopyHealth::Fresh).count()
    }

    /// How what a disk has of a file compares with what was acknowledged, and what of that it can give.
    pub(super) fn share(&self, file: FileId, held: Held<'_>) -> (CopyHealth, Share) {
        match held {
            Held::Copy(copy) => {
                let health = self.health(file, copy);
                (health, if health == CopyHealth::Fresh { Share::All } else { Share::Nothing })
            }
            Held::Shard { copy, index, needed } => {
                let health = self.health(file, Some(copy));
                (health, if health == CopyHealth::Fresh { Share::Shard { index, needed } } else { Share::Nothing })
            }
            Held::Shards { index, needed, .. } => match held.committed().first() {
                Some(copy) => self.share(file, Held::Shard { copy, index, needed }),
                None => (CopyHealth::Missing, Share::Nothing),
            },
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
                    _ if places.is_empty() => (CopyHealth::Stale, Share::Nothing),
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

    /// The servers that should have a copy of the files of this group, and those with an instance of it.
    fn belonging(&self, group: GroupId, placement: Option<Placement>, instances: &[ServerId]) -> BTreeSet<ServerId> {
        if let Some(Placement::OneServer(only)) = placement {
            return BTreeSet::from([only]);
        }
        let placed = self.catalogue.spec(group).map(|spec| &spec.placement);
        if placed == Some(&GroupPlacement::Everyone) {
            return self.servers.ids().collect();
        }
        let status = self.group_status(group);
        status.iter().flat_map(GroupStatus::servers).chain(instances.iter().copied()).collect()
    }

    /// The files of which a change is under way.
    fn files_under_way(&self) -> impl Iterator<Item = FileId> + '_ {
        let changes = |kind| matches!(kind, OperationKind::Write | OperationKind::Delete);
        let open = self.operations.iter().map(|(_, found)| found);
        open.filter(move |found| changes(found.kind) && found.ended.is_none()).map(|found| found.file)
    }

    /// The primary that the coordinator named or the members elected, if it is up and knows it.
    fn current_primary(&self, group: GroupId) -> Option<(ServerId, &Instance)> {
        let status = self.group_status(group).filter(|_| !self.is_electing(group))?;
        let id = status.leader?;
        let server = self.servers.get(id).filter(|server| server.is_up())?;
        let instance = server.instance(group)?;
        let rank = instance.rank()?;
        (rank.is_primary && rank.epoch == status.epoch).then_some((id, instance))
    }
}
