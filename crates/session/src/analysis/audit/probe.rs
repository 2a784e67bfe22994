//! What an [`Examination`](super::examination::Examination) probes in a settled world, and what it finds.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::{CopyHealth, Oracle as _};
use replicarium_engine::replication::Property;
use replicarium_engine::sim::{FileId, GroupId};
use replicarium_engine::world::ledger::{LedgerRow, ServiceTrouble, ServiceVerdict, Verdict};
use replicarium_engine::world::{MAIN_GROUP, ServiceDescription, World};

use super::reason::Reason;

/// A file that is examined.
#[derive(Clone, Debug)]
pub(crate) struct ProbedFile {
    pub(crate) file: FileId,
    pub(crate) name: String,
}

impl ProbedFile {
    /// Writes to files with the same key take the same path. A group's files share a primary, but each file of sites
    /// may have its own home.
    pub(super) fn write_path(&self, world: &World) -> (GroupId, Option<FileId>) {
        let group = world.group_of(self.file).unwrap_or(MAIN_GROUP);
        (group, world.description(group).has(Property::ResolvesWrites).then_some(self.file))
    }
}

/// The files and services to probe in a settled world.
#[derive(Clone, Debug, Default)]
pub(crate) struct Subjects {
    /// The acknowledged files. A fault can undo a deletion that was not acknowledged, so such a file counts too.
    pub(crate) files: Vec<ProbedFile>,
    /// The number of files that are skipped because of the limit.
    pub(crate) left_out: usize,
    pub(crate) services: Vec<String>,
    /// The services that are overloaded without any fault.
    pub(crate) overloads: BTreeMap<String, ServiceTrouble>,
}

/// The harmed files and services by name, each with the reason.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Aftermath {
    pub(crate) lost: BTreeMap<String, String>,
    pub(crate) unreadable: BTreeMap<String, Reason>,
    pub(crate) unwritable: BTreeMap<String, Reason>,
    pub(crate) services: BTreeMap<String, ServiceTrouble>,
}

impl Subjects {
    /// Up to `limit` acknowledged files of a world, and its services.
    pub(crate) fn new(world: &World, limit: usize) -> Self {
        let mut rows = world.ledger().rows;
        rows.retain(|row| row.acknowledged.is_some() && !(row.verdict == Verdict::Deleted && row.is_deletion));
        let left_out = rows.len().saturating_sub(limit);
        if left_out > 0 {
            rows = stratified_sample(world, rows, limit);
        }
        let files = rows.into_iter().map(|row| ProbedFile { file: row.file, name: row.name }).collect();
        let services: Vec<String> = world.service_names().map(str::to_owned).collect();
        let overload = |name: &String| {
            world.describe_service(name).filter(ServiceDescription::can_be_overloaded)?;
            let trouble = world.lasting_service_trouble(name)?;
            (trouble.verdict == ServiceVerdict::Overloaded).then(|| (name.clone(), trouble))
        };
        let overloads = services.iter().filter_map(overload).collect();
        Self { files, left_out, services, overloads }
    }
}

/// Takes a file of each placement before a second of any, so that many alike can't hide one that differs.
fn stratified_sample(world: &World, rows: Vec<LedgerRow>, size: usize) -> Vec<LedgerRow> {
    let mut counts = BTreeMap::new();
    let mut ranked = Vec::new();
    for (position, row) in rows.iter().enumerate() {
        let leader = world.describe(row.file).and_then(|file| file.leader);
        let earlier_alike: &mut usize = counts.entry((&row.copies, row.verdict, leader)).or_default();
        ranked.push((*earlier_alike, position));
        *earlier_alike += 1;
    }
    ranked.sort_unstable();
    let chosen: BTreeSet<usize> = ranked.into_iter().take(size).map(|(_, position)| position).collect();
    rows.into_iter().enumerate().filter(|(position, _)| chosen.contains(position)).map(|(_, row)| row).collect()
}

/// The lost files of a world, each with the reason as a clause.
pub(crate) fn losses(world: &World) -> BTreeMap<String, String> {
    let rows = world.ledger().rows.into_iter().filter(|row| row.verdict == Verdict::LostAcknowledged);
    rows.map(|row| (row.name, world.ledger_reason(row.file).1.clause())).collect()
}

/// Whether a stopped server still has a lost write on its disk, and will discard it only when it returns.
pub(super) fn has_deferred_loss(world: &World) -> bool {
    let lost = world.ledger().rows.into_iter().filter(|row| row.verdict == Verdict::LostAcknowledged);
    lost.flat_map(|row| row.copies).any(|(server, health)| health == CopyHealth::Fresh && !world.is_up(server))
}
