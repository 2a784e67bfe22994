//! What must hold in every run with a fix, whichever trouble it is for: the file is there, and the visitors get pages.

use replicarium_engine::world::{Command, World};

use super::Design;
use crate::analysis::experiment::settling::Settling;

#[derive(Clone, Debug)]
pub(crate) struct Requirements {
    /// The file that must not be deleted. None if its clients wanted that.
    file: Option<String>,
    /// The service that the fix is for, and those that work without it.
    services: Vec<String>,
}

impl Requirements {
    /// `unfixed` is the world without the fix.
    pub(crate) fn new(design: &Design, unfixed: &World) -> Self {
        let is_required = |name: &&str| design.service.as_deref() == Some(*name) || serving(unfixed, name).is_some();
        let has_lost_deletion = unfixed.files().any(|file| {
            unfixed.file_name(file) == design.file && unfixed.lost_write(file).is_some_and(|lost| lost.deletes)
        });
        let should_be_gone = is_deleted(unfixed, &design.file) || has_lost_deletion || ends_with_deletion(design);
        Self {
            file: (!should_be_gone).then(|| design.file.clone()),
            services: unfixed.service_names().filter(is_required).map(str::to_owned).collect(),
        }
    }

    pub(crate) fn are_met(&self, fixed: &World) -> bool {
        self.file.as_ref().is_none_or(|file| !is_deleted(fixed, file))
            && self.services.iter().all(|name| serving(fixed, name).is_some())
    }
}

/// Whether the file was deleted, and neither written nor restored afterwards.
fn ends_with_deletion(design: &Design) -> bool {
    let deletes = |command: &Command| match &*command.plain() {
        Command::Delete { file } if *file == design.file => Some(true),
        Command::Write { file, .. } if *file == design.file => Some(false),
        Command::Restore { .. } | Command::RestoreFile { .. } => Some(false),
        _ => None,
    };
    let commands = design.scenario.plan.iter().chain(&design.commands);
    let changes = commands.filter_map(|timed| Some((timed.at, deletes(&timed.command)?)));
    changes.max_by_key(|(at, _)| *at).is_some_and(|(_, deletes)| deletes)
}

fn is_deleted(world: &World, name: &str) -> bool {
    let file = world.files().find(|file| world.file_name(*file) == name);
    file.and_then(|file| world.acknowledged(file)).is_some_and(|last| last.deletes)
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
