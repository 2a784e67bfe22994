//! Kills each pair of servers in a copy of the world, and looks at the disks that are left.

use replicarium_engine::sim::ServerId;
use replicarium_session::Session;
use replicarium_table::grid::Grid;
use replicarium_table::grid::column::ServerState;
use replicarium_table::trial::Trial;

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
    pairs.into_iter().rev().map(|killed| try_one(session, &grid, killed)).collect()
}

fn try_one(session: &Session, grid: &Grid, killed: Vec<ServerId>) -> Trial {
    let after = session.world().try_kills(&killed);
    let mut trial = Trial { killed, ..Trial::default() };
    for row in grid.files() {
        let survives = row.exists() && after.keeps(row.file);
        if survives { &mut trial.surviving } else { &mut trial.lost }.push(row.name.clone());
        if !survives && row.backup.is_some() && !row.is_backup_older {
            trial.restorable.push(row.name.clone());
        }
    }
    trial
}
