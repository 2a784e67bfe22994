//! Whether a file has survived a trial.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::FileId;
use replicarium_engine::world::World;
use replicarium_engine::world::ledger::Verdict;

/// Whether the ledger calls an acknowledged write of it lost.
pub(super) fn is_lost(world: &World, name: &str) -> bool {
    let file = world.files().find(|file| world.file_name(*file) == name);
    file.is_some_and(|file| world.ledger_reason(file).0 == Verdict::LostAcknowledged)
}

/// Whether the leader lacks a file or, without a leader, every server does.
pub(crate) fn is_gone(world: &World, file: FileId) -> bool {
    let (Some(description), Some(group)) = (world.describe(file), world.group_of(file)) else { return true };
    match description.leader {
        Some(leader) => world.copy_in_memory(leader, group, file).is_none_or(|copy| copy.content.is_none()),
        None => description.holders.iter().flat_map(|holder| &holder.copies).all(|copy| copy.content.is_none()),
    }
}

/// Whether the first file is gone. It stands for everything that was written before the run.
pub(crate) fn is_old_data_gone(world: &World) -> bool {
    world.files().next().is_none_or(|file| is_gone(world, file))
}
