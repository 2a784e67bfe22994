//! What the analyses need to know about files whose number of copies can change.

use std::collections::BTreeSet;

use replicarium_engine::replication::CopyCount;
use replicarium_engine::sim::{FileId, GroupId, ServerId, Span, Time};
use replicarium_engine::world::{Command, Event, EventKind, World};

use crate::session::{Session, Subject};

/// None unless the file is adjustable.
pub(super) fn wanted_copies(world: &World, file: FileId) -> Option<CopyCount> {
    world.describe(file)?.wanted
}

/// The times at which a command changed a file's copies.
pub(super) fn changes_of_copies(session: &Session, name: &str) -> Vec<Time> {
    let commands = session.command_history().into_iter();
    let changes = commands.filter(|timed| matches!(&timed.command, Command::SetCopies { file, .. } if file == name));
    changes.map(|timed| timed.at).collect()
}

/// The groups of the adjustable files.
pub(super) fn adjustable_groups(world: &World) -> impl Iterator<Item = GroupId> {
    // Describing a file takes long, so only the first of each group is asked.
    let mut seen = BTreeSet::new();
    world.files().filter_map(move |file| {
        let group = world.group_of(file)?;
        (seen.insert(group) && wanted_copies(world, file).is_some()).then_some(group)
    })
}

/// The servers on which a file belonged just before a time of the run, as far as they had received it. The oldest copy
/// is first. None if the file still had its first placement.
pub(super) fn holders_before(session: &Session, name: &str, time: Span) -> Option<Vec<ServerId>> {
    let file = session.world.files().find(|file| session.file_name(*file) == name)?;
    let group = session.world.group_of(file)?;
    let events = session.events().before_time(session.start() + time);
    let placed = events.incidents().iter().rev().find_map(|event| match &event.kind {
        EventKind::CopiesPlaced { file: of, servers, .. } if *of == file => Some(servers),
        _ => None,
    })?;
    let updated = events.about(Subject::File(file)).filter_map(|event| match event.kind {
        EventKind::UpdateOnDisk { server, .. } => Some(server),
        _ => None,
    });
    let copied = events.incidents().iter().filter_map(|event: &Event| match event.kind {
        EventKind::FullCopyTaken { server, group: of, .. } if of == group => Some(server),
        _ => None,
    });
    let mut seen = BTreeSet::new();
    let holders: Vec<ServerId> =
        updated.chain(copied).filter(|server| placed.contains(server) && seen.insert(*server)).collect();
    (!holders.is_empty()).then_some(holders)
}
