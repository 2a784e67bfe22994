//! What must hold in every run with a fix, whichever trouble it is for: it costs no file, and the visitors get pages.

use replicarium_engine::check::LostWrite;
use replicarium_engine::world::{Command, World};

use super::Design;
use crate::analysis::experiment::settling::Settling;

#[derive(Clone, Debug)]
pub(crate) struct Requirements {
    /// The files that must not be deleted: all but those that their clients wanted to delete.
    present: Vec<String>,
    /// The files that lose no acknowledged write without the fix.
    intact: Vec<String>,
    /// The service that the fix is for, and those that work without it.
    services: Vec<String>,
}

impl Requirements {
    /// `unfixed` is the world without the fix.
    pub(crate) fn new(design: &Design, unfixed: &World) -> Self {
        let is_required = |name: &&str| design.service.as_deref() == Some(*name) || serving(unfixed, name).is_some();
        let should_be_gone = |name: &str| {
            is_deleted(unfixed, name)
                || lost_write(unfixed, name).is_some_and(|lost| lost.deletes)
                || ends_with_deletion(design, name)
        };
        let files = || unfixed.files().map(|file| unfixed.file_name(file));
        Self {
            present: files().filter(|name| !should_be_gone(name)).map(str::to_owned).collect(),
            intact: files().filter(|name| lost_write(unfixed, name).is_none()).map(str::to_owned).collect(),
            services: unfixed.service_names().filter(is_required).map(str::to_owned).collect(),
        }
    }

    pub(crate) fn are_met(&self, fixed: &World) -> bool {
        self.present.iter().all(|name| !is_deleted(fixed, name))
            && self.intact.iter().all(|name| lost_write(fixed, name).is_none())
            && self.services.iter().all(|name| serving(fixed, name).is_some())
    }
}

/// Whether the file was deleted, and neither written nor restored afterwards.
fn ends_with_deletion(design: &Design, name: &str) -> bool {
    let deletes = |command: &Command| match &*command.plain() {
        Command::Delete { file } if file == name => Some(true),
        Command::Write { file, .. } if file == name => Some(false),
        Command::Restore { .. } | Command::RestoreFile { .. } => Some(false),
        _ => None,
    };
    let commands = design.scenario.plan.iter().chain(&design.commands);
    let changes = commands.filter_map(|timed| Some((timed.at, deletes(&timed.command)?)));
    changes.max_by_key(|(at, _)| *at).is_some_and(|(_, deletes)| deletes)
}

fn is_deleted(world: &World, name: &str) -> bool {
    world.written_file(name).and_then(|file| world.acknowledged(file)).is_some_and(|last| last.deletes)
}

fn lost_write(world: &World, name: &str) -> Option<LostWrite> {
    world.lost_write(world.written_file(name)?)
}

/// The world once every visitor of a service gets a page: now, or when the cluster has settled. None if that takes an
/// operator or a replaced instance, or doesn't happen.
pub(crate) fn serving(world: &World, service: &str) -> Option<World> {
    if world.lasting_service_trouble(service).is_some() {
        return None;
    }
    let mut world = world.clone();
    if world.service_trouble(service).is_none() {
        return Some(world);
    }
    let mut settling = Settling::new(&world);
    while !settling.step(&mut world) {}
    world.service_trouble(service).is_none().then_some(world)
}
