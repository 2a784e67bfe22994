//! What an [`Examination`](super::examination::Examination) probes in a settled world, and what it finds.

use std::collections::BTreeMap;

use replicarium_engine::check::{CopyHealth, Oracle as _};
use replicarium_engine::replication::Property;
use replicarium_engine::sim::{FileId, GroupId};
use replicarium_engine::world::ledger::{ServiceTrouble, ServiceVerdict, Verdict};
use replicarium_engine::world::{MAIN_GROUP, ServiceDescription, World};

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
    pub(crate) unreadable: BTreeMap<String, String>,
    pub(crate) unwritable: BTreeMap<String, String>,
    pub(crate) services: BTreeMap<String, ServiceTrouble>,
}

impl Subjects {
    /// Up to `limit` acknowledged files of a world, and its services.
    pub(crate) fn of(world: &World, limit: usize) -> Self {
        let rows = world.ledger().rows.into_iter();
        let mut files: Vec<ProbedFile> = rows
            .filter(|row| row.acknowledged.is_some() && !(row.verdict == Verdict::Deleted && row.is_deletion))
            .map(|row| ProbedFile { file: row.file, name: row.name })
            .collect();
        let left_out = files.len().saturating_sub(limit);
        files.truncate(limit);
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

/// The lost files of a world, each with the reason.
pub(crate) fn losses(world: &World) -> BTreeMap<String, String> {
    let rows = world.ledger().rows.into_iter().filter(|row| row.verdict == Verdict::LostAcknowledged);
    rows.map(|row| (row.name, row.reason)).collect()
}

/// Whether a stopped server still has a lost write on its disk, and will discard it only when it returns.
pub(super) fn has_deferred_loss(world: &World) -> bool {
    let lost = world.ledger().rows.into_iter().filter(|row| row.verdict == Verdict::LostAcknowledged);
    lost.flat_map(|row| row.copies).any(|(server, health)| health == CopyHealth::Fresh && !world.is_up(server))
}
