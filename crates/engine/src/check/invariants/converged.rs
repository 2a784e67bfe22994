//! Replicas converge: once faults have stopped and some time has passed, all copies are the same, and readers see them.

use std::collections::BTreeSet;

use super::{Invariant, Violation};
use crate::check::Oracle;
use crate::replication::{Copy, Held};
use crate::sim::{Content, FileId, GroupId, ServerId, Time};

/// Checks in each group that keeps data that every member runs and has the same copies as the others, intact where checksums are
/// on, in its memory, on its disk and for readers. Where members have shards, these have to be of the same writes. A group that
/// is managed has to have a primary, and nobody who still catches up.
///
/// Ask it once faults have stopped, everything is healed and restarted, and the cluster had some time: before
/// that, nothing of it is promised.
pub fn check_converged(world: &impl Oracle, at: Time) -> Vec<Violation> {
    world
        .groups()
        .into_iter()
        .filter(|group| Invariant::ReplicasConverge.is_promised(&world.contract(*group)))
        .filter_map(|group| difference(world, group))
        .map(|sentence| Violation { invariant: Invariant::ReplicasConverge, at, event: None, sentence })
        .collect()
}

/// The members of a group, and by which of them the others are measured.
struct Compared {
    members: Vec<ServerId>,
    measure: ServerId,
    /// What people call that one.
    measure_name: String,
}

/// Who is to be compared in a group, if anyone is; or what is wrong with its members.
fn compared(world: &impl Oracle, group: GroupId) -> Result<Option<Compared>, String> {
    let Some(status) = world.group_status(group) else {
        let members = world.fixed_members(group);
        let first = members.first().copied();
        return Ok(first.map(|measure| Compared { members, measure, measure_name: measure.to_string() }));
    };
    if status.has_lost_quorum() {
        return Ok(None);
    }
    let Some(primary) = status.leader.filter(|primary| world.is_up(*primary)) else {
        return Err(format!("{group} has no running primary"));
    };
    if let Some(joining) = status.joining.first() {
        return Err(format!("{joining} has not caught up in {group}"));
    }
    Ok(Some(Compared { members: status.members, measure: primary, measure_name: format!("the primary {primary}") }))
}

fn difference(world: &impl Oracle, group: GroupId) -> Option<String> {
    let Compared { members, measure, measure_name } = match compared(world, group) {
        Ok(compared) => compared?,
        Err(sentence) => return Some(sentence),
    };
    // Damage that nobody looks for stays.
    let is_repaired = world.policy().checksums && world.policy().scrub_every.is_some();
    if let Some(down) = members.iter().find(|server| !world.is_up(**server)) {
        return Some(format!("{down} is a member of {group} but is not running"));
    }
    if world.description(group).quorums().is_some() {
        let files = members.iter().flat_map(|server| world.copies_in_memory(*server, group)).map(|(file, _)| file);
        let differs = |file| difference_on_disks(world, &members, group, file, is_repaired);
        return files.collect::<BTreeSet<FileId>>().into_iter().find_map(differs);
    }
    let expected = world.copies_in_memory(measure, group);
    for server in &members {
        let own = world.copies_in_memory(*server, group);
        if own.len() != expected.len() {
            let (own, expected) = (own.len(), expected.len());
            return Some(format!("{server} has {own} files of {group}, but {measure_name} has {expected}"));
        }
        for ((file, copy), (other_file, expected)) in own.iter().zip(&expected) {
            let name = world.file_name(*file);
            let is_shard = matches!(world.held_on_disk(*server, group, *file), Held::Shard { .. });
            let is_alike = if is_shard { are_of_one_write(copy, expected) } else { are_same(copy, expected) };
            if file != other_file || !is_alike {
                return Some(format!("{server} and {measure_name} have different copies of {name}"));
            }
            if !world.copy_on_disk(*server, group, *file).is_some_and(|on_disk| are_same(on_disk, copy)) {
                return Some(format!("the copy of {name} on {server} differs between disk and memory"));
            }
            if !world.copy_shown(*server, group, *file).is_some_and(|shown| are_same(shown, copy)) {
                return Some(format!("{server} serves a copy of {name} that differs from the one in its log"));
            }
            if !have_same_siblings(world, [*server, measure], group, *file) {
                return Some(format!("{server} and {measure_name} have different concurrent writes of {name}"));
            }
            // Nobody can mend what is corrupt everywhere.
            let can_be_mended = || world.have_together(members.iter().copied(), group, *file, copy.revision());
            if is_repaired && is_corrupt(copy) && can_be_mended() {
                return Some(format!("the copy of {name} on {server} is corrupt"));
            }
        }
    }
    None
}

/// Without a leader, every member has the same siblings of a file, or a shard of the same version.
fn difference_on_disks(
    world: &impl Oracle,
    members: &[ServerId],
    group: GroupId,
    file: FileId,
    is_repaired: bool,
) -> Option<String> {
    let held = |server: &ServerId| world.held_on_disk(*server, group, file).committed();
    let is_whole = |copy: &Copy| world.have_together(members.iter().copied(), group, file, copy.revision());
    let newest = members.iter().flat_map(held).max_by_key(|copy| copy.revision())?;
    let corrupt = members.iter().find_map(|server| Some((server, held(server).iter().find(|copy| copy.is_corrupt())?)));
    // What is lost can't be repaired, and a corrupt copy is not handed on.
    if !is_whole(newest)
        || members.iter().flat_map(held).any(|copy| copy.is_corrupt() && !(is_repaired && is_whole(copy)))
    {
        return None;
    }
    let name = world.file_name(file);
    if let Some((server, _)) = corrupt {
        return Some(format!("the copy of {name} on {server} is corrupt"));
    }
    // Each server lets its tombstones expire by its own clock.
    let values = |server: &ServerId| held(server).iter().filter(|copy| copy.content.is_some()).map(Copy::revision);
    let (first, others) = members.split_first()?;
    let other = others.iter().find(|other| values(other).ne(values(first)))?;
    Some(format!("{other} and {first} have different copies of {name}"))
}

/// Whether two members have, of writes that know nothing of each other, the same ones on their disks.
fn have_same_siblings(world: &impl Oracle, servers: [ServerId; 2], group: GroupId, file: FileId) -> bool {
    let [one, other] = servers.map(|server| match world.held_on_disk(server, group, file) {
        Held::Siblings(copies) => copies.iter().map(Copy::revision).collect(),
        Held::Copy(_) | Held::Shard { .. } | Held::Shards { .. } => BTreeSet::new(),
    });
    one == other
}

fn are_of_one_write(one: &Copy, other: &Copy) -> bool {
    (one.write, one.version) == (other.write, other.version)
}

/// Whether two copies are of the same write, with the same bytes unless one of them is corrupt.
fn are_same(one: &Copy, other: &Copy) -> bool {
    let same_bytes = one.content == other.content || is_corrupt(one) || is_corrupt(other);
    are_of_one_write(one, other) && same_bytes
}

fn is_corrupt(copy: &Copy) -> bool {
    copy.content.as_ref().is_some_and(Content::is_corrupt)
}
