//! Checks convergence: some time after faults stop, all copies are the same and visible to readers.

use std::collections::BTreeSet;

use super::{Invariant, Violation};
use crate::check::Oracle;
use crate::replication::{Copy, Held};
use crate::sim::{Content, FileId, GroupId, ServerId, Time};

/// Checks that in each group that stores data, every member is running and has the same copies as the others: in
/// memory, on disk and for readers. The copies must be intact if checksums and scrubbing are on. Shards must belong to
/// the same writes. A managed group must have a primary, and no member that is still catching up.
///
/// Call it only after faults have stopped, everything is healed and restarted, and the cluster has had time to recover.
/// None of this is guaranteed earlier.
pub fn check_converged(world: &impl Oracle, at: Time) -> Vec<Violation> {
    let may_diverge = world.policy().keep_diverged || world.policy().leaves_old_primary();
    world
        .groups()
        .into_iter()
        .filter(|group| Invariant::ReplicasConverge.is_promised(&world.contract(*group)))
        .filter(|group| !may_diverge || world.membership(*group).is_none())
        .filter_map(|group| difference(world, group))
        .map(|sentence| Violation { invariant: Invariant::ReplicasConverge, at, event: None, sentence })
        .collect()
}

/// The members of a group, and the one that the others are compared with.
struct Compared {
    members: Vec<ServerId>,
    reference: ServerId,
    /// The reference server's name in messages.
    reference_name: String,
}

/// The members to compare, if any, or a description of why the group has not settled.
fn compared(world: &impl Oracle, group: GroupId) -> Result<Option<Compared>, String> {
    let Some(status) = world.group_status(group) else {
        let members = world.fixed_members(group);
        let first = members.first().copied();
        return Ok(first.map(|reference| Compared { members, reference, reference_name: reference.to_string() }));
    };
    if status.has_lost_quorum() {
        return Ok(None);
    }
    let Some(primary) = status.leader.filter(|primary| world.is_up(*primary)) else {
        return Err(format!("{group} has no running primary"));
    };
    if let Some(joining) = status.joining.first()
        && !world.policy().is_in_sync_set_full(status.members.len())
    {
        return Err(format!("{joining} has not caught up in {group}"));
    }
    let members = [status.members, status.joining].concat();
    Ok(Some(Compared { members, reference: primary, reference_name: format!("the primary {primary}") }))
}

fn difference(world: &impl Oracle, group: GroupId) -> Option<String> {
    let Compared { members, reference, reference_name } = match compared(world, group) {
        Ok(compared) => compared?,
        Err(sentence) => return Some(sentence),
    };
    // Corruption stays unless scrubbing finds it.
    let is_repaired = world.policy().checksums && world.policy().scrub_every.is_some();
    if let Some(down) = members.iter().find(|server| !world.is_up(**server)) {
        return Some(format!("{down} is a member of {group} but is not running"));
    }
    if world.description(group).waits_for_quorums() {
        let files = members.iter().flat_map(|server| world.copies_in_memory(*server, group)).map(|(file, _)| file);
        let differs = |file| difference_on_disks(world, &members, group, file, is_repaired);
        return files.collect::<BTreeSet<FileId>>().into_iter().find_map(differs);
    }
    let expected = world.copies_in_memory(reference, group);
    for server in &members {
        let own = world.copies_in_memory(*server, group);
        if own.len() != expected.len() {
            let own = own.len();
            let expected = expected.len();
            return Some(format!("{server} has {own} files of {group}, but {reference_name} has {expected}"));
        }
        for ((file, copy), (other_file, expected)) in own.iter().zip(&expected) {
            let name = world.file_name(*file);
            let is_shard = matches!(world.held_on_disk(*server, group, *file), Held::Shard { .. });
            let is_alike = if is_shard { are_same_write(copy, expected) } else { are_same(copy, expected) };
            if file != other_file || !is_alike {
                return Some(format!("{server} and {reference_name} have different copies of {name}"));
            }
            if !world.copy_on_disk(*server, group, *file).is_some_and(|on_disk| are_same(on_disk, copy)) {
                return Some(format!("the copy of {name} on {server} differs between disk and memory"));
            }
            if !world.copy_shown(*server, group, *file).is_some_and(|shown| are_same(shown, copy)) {
                return Some(format!("{server} serves a copy of {name} that differs from the one in its log"));
            }
            if !have_same_siblings(world, [*server, reference], group, *file) {
                return Some(format!("{server} and {reference_name} have different concurrent writes of {name}"));
            }
            // A file that is corrupt everywhere can't be repaired.
            let is_repairable = || world.have_together(members.iter().copied(), group, *file, copy.revision());
            if is_repaired && is_corrupt(copy) && is_repairable() {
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
    // Lost data can't be repaired, and a corrupt copy is not propagated.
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

/// Whether two members have the same concurrent writes on disk.
fn have_same_siblings(world: &impl Oracle, servers: [ServerId; 2], group: GroupId, file: FileId) -> bool {
    let [one, other] = servers.map(|server| match world.held_on_disk(server, group, file) {
        Held::Siblings(copies) => copies.iter().map(Copy::revision).collect(),
        Held::Copy(_) | Held::Shard { .. } | Held::Shards { .. } => BTreeSet::new(),
    });
    one == other
}

fn are_same_write(one: &Copy, other: &Copy) -> bool {
    (one.write, one.version) == (other.write, other.version)
}

/// Whether two copies are of the same write, with the same bytes unless one of them is corrupt.
fn are_same(one: &Copy, other: &Copy) -> bool {
    let same_bytes = one.content == other.content || is_corrupt(one) || is_corrupt(other);
    are_same_write(one, other) && same_bytes
}

fn is_corrupt(copy: &Copy) -> bool {
    copy.content.as_ref().is_some_and(Content::is_corrupt)
}
