//! The names of all files and services, and the groups that they belong to.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use rpds::VectorSync;

use super::ledger_model::LedgerModel;
use crate::replication::{GroupPlacement, GroupSpec, ProtocolKind, Voter};
use crate::sim::{FileId, GroupId, ServerId, SharedMap, TierId};
use crate::world::command::Placement;

/// A file or a service.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub name: Arc<str>,
    pub group: GroupId,
    /// The file's placement. `None` for a service.
    pub placement: Option<Placement>,
}

/// All names and groups. The clones of a world share them.
#[derive(Clone, Debug, Default)]
pub(crate) struct Catalogue {
    entries: VectorSync<Entry>,
    by_name: SharedMap<Arc<str>, FileId>,
    groups: Arc<Groups>,
}

#[derive(Clone, Debug, Default)]
struct Groups {
    specs: Vec<GroupSpec>,
    /// One for each specification.
    ledger_models: Vec<LedgerModel>,
    /// The groups that store files, by their specification.
    of_files: BTreeMap<GroupSpec, GroupId>,
    /// The members of each unmanaged group.
    members: BTreeMap<GroupId, Vec<ServerId>>,
    /// The fallback servers of each unmanaged group.
    fallbacks: BTreeMap<GroupId, Vec<ServerId>>,
    /// The groups that elect their own leader, with their first members.
    founders: BTreeMap<GroupId, Vec<Voter>>,
    /// The file of each adjustable group.
    adjustable: BTreeMap<GroupId, FileId>,
    /// The groups with a file or a service.
    used: BTreeSet<GroupId>,
}

impl Catalogue {
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    pub fn entry(&self, file: FileId) -> Option<&Entry> {
        self.entries.get(file.0 as usize)
    }

    pub fn entries(&self) -> impl Iterator<Item = (FileId, &Entry)> {
        (0..).map(FileId).zip(&self.entries)
    }

    pub fn name(&self, file: FileId) -> &str {
        self.entry(file).map_or("?", |entry| &entry.name)
    }

    /// The name as a shared string.
    pub fn name_shared(&self, file: FileId) -> Arc<str> {
        self.entry(file).map_or_else(|| Arc::from("?"), |entry| Arc::clone(&entry.name))
    }

    pub fn group(&self, file: FileId) -> Option<GroupId> {
        self.entry(file).map(|entry| entry.group)
    }

    /// The services, by their names, and the groups that run them.
    pub fn services(&self) -> impl Iterator<Item = (&str, GroupId)> {
        self.entries.iter().filter(|entry| entry.placement.is_none()).map(|entry| (&*entry.name, entry.group))
    }

    /// The file or service of this name.
    pub fn find(&self, name: &str) -> Option<FileId> {
        self.by_name.get(name).copied()
    }

    pub fn add_file(&mut self, name: &str, placement: Placement, group: GroupId) -> FileId {
        let file = self.add(name, group, Some(placement));
        if let Placement::Adjustable(_) = placement {
            Arc::make_mut(&mut self.groups).adjustable.insert(group, file);
        }
        file
    }

    pub fn add_service(&mut self, name: &str, group: GroupId) -> FileId {
        self.add(name, group, None)
    }

    /// Frees the name of a service. Its entry remains for the events that refer to it.
    pub fn remove_service(&mut self, name: &str) {
        self.by_name.remove(&Arc::from(name));
    }

    pub fn is_service(&self, file: FileId) -> bool {
        self.entry(file).is_some_and(|entry| entry.placement.is_none())
    }

    pub fn add_group(&mut self, spec: GroupSpec, ledger_model: LedgerModel) -> GroupId {
        let groups = Arc::make_mut(&mut self.groups);
        let id = GroupId(u16::try_from(groups.specs.len()).unwrap_or(u16::MAX));
        if spec.keeps_files() && !matches!(spec.placement, GroupPlacement::Adjustable(_)) {
            groups.of_files.insert(spec.clone(), id);
        }
        groups.specs.push(spec);
        groups.ledger_models.push(ledger_model);
        id
    }

    /// The group that stores files with this specification, if it exists.
    pub fn group_of_files(&self, spec: &GroupSpec) -> Option<GroupId> {
        self.groups.of_files.get(spec).copied()
    }

    /// The files whose number of copies can change, oldest first.
    pub fn adjustable_files(&self) -> impl ExactSizeIterator<Item = FileId> + DoubleEndedIterator {
        self.groups.adjustable.values().copied()
    }

    pub fn is_used(&self, group: GroupId) -> bool {
        self.groups.used.contains(&group)
    }

    pub fn is_adjustable(&self, group: GroupId) -> bool {
        self.groups.adjustable.contains_key(&group)
    }

    /// The only file of an adjustable group.
    pub fn adjustable_file(&self, group: GroupId) -> Option<FileId> {
        self.groups.adjustable.get(&group).copied()
    }

    pub fn set_spec(&mut self, group: GroupId, spec: GroupSpec) {
        if let Some(known) = Arc::make_mut(&mut self.groups).specs.get_mut(usize::from(group.0)) {
            *known = spec;
        }
    }

    pub fn set_tier(&mut self, group: GroupId, tier: Option<TierId>) {
        if let Some(spec) = Arc::make_mut(&mut self.groups).specs.get_mut(usize::from(group.0)) {
            spec.tier = tier;
        }
    }

    /// The members of an unmanaged group.
    pub fn members(&self, group: GroupId) -> &[ServerId] {
        self.groups.members.get(&group).map_or(&[], Vec::as_slice)
    }

    pub fn set_members(&mut self, group: GroupId, members: Vec<ServerId>) {
        Arc::make_mut(&mut self.groups).members.insert(group, members);
    }

    pub fn fallbacks(&self, group: GroupId) -> &[ServerId] {
        self.groups.fallbacks.get(&group).map_or(&[], Vec::as_slice)
    }

    pub fn set_fallbacks(&mut self, group: GroupId, fallbacks: Vec<ServerId>) {
        Arc::make_mut(&mut self.groups).fallbacks.insert(group, fallbacks);
    }

    /// The groups that elect their own leader.
    pub fn electing_groups(&self) -> Vec<GroupId> {
        self.groups.founders.keys().copied().collect()
    }

    pub fn founders(&self, group: GroupId) -> &[Voter] {
        self.groups.founders.get(&group).map_or(&[], Vec::as_slice)
    }

    pub fn set_founders(&mut self, group: GroupId, founders: Vec<Voter>) {
        Arc::make_mut(&mut self.groups).founders.insert(group, founders);
    }

    /// All groups, in the order of their ids.
    pub fn groups(&self) -> impl Iterator<Item = (GroupId, &GroupSpec)> {
        (0..).map(GroupId).zip(&self.groups.specs)
    }

    pub fn group_count(&self) -> usize {
        self.groups.specs.len()
    }

    /// Which protocol a group runs.
    pub fn protocol(&self, group: GroupId) -> Option<ProtocolKind> {
        self.spec(group).map(|spec| spec.protocol)
    }

    pub fn ledger_model(&self, group: GroupId) -> LedgerModel {
        self.groups.ledger_models.get(usize::from(group.0)).copied().unwrap_or(LedgerModel::SingleLog)
    }

    /// Whether the files of a group are judged by quorums.
    pub fn has_quorums(&self, group: GroupId) -> bool {
        self.ledger_model(group) == LedgerModel::Quorums
    }

    /// Whether one log orders a group's writes. If not, every member takes them, and only the disks count.
    pub fn has_single_log(&self, group: GroupId) -> bool {
        self.ledger_model(group) == LedgerModel::SingleLog
    }

    pub fn spec(&self, group: GroupId) -> Option<&GroupSpec> {
        self.groups.specs.get(usize::from(group.0))
    }

    fn add(&mut self, name: &str, group: GroupId, placement: Option<Placement>) -> FileId {
        let file = FileId(u32::try_from(self.entries.len()).unwrap_or(u32::MAX));
        let name: Arc<str> = Arc::from(name);
        self.entries.push_back_mut(Entry { name: Arc::clone(&name), group, placement });
        self.by_name.insert(name, file);
        if !self.is_used(group) {
            Arc::make_mut(&mut self.groups).used.insert(group);
        }
        file
    }

    /// The servers that were chosen for an adjustable group.
    pub fn assigned(&self, group: GroupId) -> Option<&[ServerId]> {
        let GroupPlacement::Adjustable(servers) = &self.spec(group)?.placement else { return None };
        Some(servers)
    }

    pub fn has_adjustable_files(&self) -> bool {
        !self.groups.adjustable.is_empty()
    }

    /// Gives a file that has a single copy to another server and its group.
    pub fn move_file(&mut self, file: FileId, server: ServerId, group: GroupId) {
        if let Some(entry) = self.entries.get_mut(file.0 as usize) {
            entry.placement = Some(Placement::OneServer(server));
            entry.group = group;
        }
        Arc::make_mut(&mut self.groups).used.insert(group);
    }

    pub fn has_electing_groups(&self) -> bool {
        !self.groups.founders.is_empty()
    }
}
