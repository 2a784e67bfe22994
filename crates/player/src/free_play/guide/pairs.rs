//! Kills each pair of servers in a copy of the world, and looks at the disks that are left.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::{Command, World};
use replicarium_session::Session;
use replicarium_table::grid::Grid;
use replicarium_table::grid::column::ServerState;
use replicarium_table::grid::row::FileRow;
use replicarium_table::trial::Trial;

/// Long enough for a failover, or for a repair.
const TRIAL_TIME: Span = Span::from_millis(1_000);

/// The cluster has to be at rest, or a copy that is about to be dropped would pass.
pub(crate) fn try_all(session: &Session) -> Vec<Trial> {
    let grid = Grid::now(session);
    let alive = grid.columns.iter().filter(|column| column.state != ServerState::Killed);
    let servers: Vec<ServerId> = alive.map(|column| column.id).collect();
    let mut pairs = Vec::new();
    for (index, first) in servers.iter().enumerate() {
        pairs.extend(servers[index + 1..].iter().map(|second| vec![*first, *second]));
    }
    if pairs.is_empty() {
        pairs.push(servers);
    }
    // The newest servers hold the fewest files, so the harmless pairs tend to come first.
    pairs.into_iter().rev().map(|killed| try_one(session.copy_of_world(), &grid, killed)).collect()
}

fn try_one(mut world: World, grid: &Grid, killed: Vec<ServerId>) -> Trial {
    for server in killed.iter().copied() {
        // The first kill may end the removal of the second server, which is then gone too.
        world.apply(Command::Kill { server }).ok();
    }
    // A failover can still discard a copy.
    let mut later = world.clone();
    later.advance(world.now() + TRIAL_TIME);
    let has = |world: &World, row: &FileRow| {
        world.ledger_row(row.file).copies.iter().any(|(_, health)| *health == CopyHealth::Fresh)
    };
    let mut trial = Trial { killed, ..Trial::default() };
    for row in grid.files() {
        let survives = row.exists() && has(&world, row) && has(&later, row);
        if survives { &mut trial.surviving } else { &mut trial.lost }.push(row.name.clone());
        if !survives && row.backup.is_some() && !row.is_backup_older {
            trial.restorable.push(row.name.clone());
        }
    }
    trial
}
