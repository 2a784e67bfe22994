//! Kills each pair of servers in a copy of the world, and looks at the disks that are left.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::{Command, ServerStatus, World};
use replicarium_session::Session;

use crate::board::Board;
use crate::board::row::Row;
use crate::story::short_name;

/// Long enough for a failover, or for a repair.
const TRIAL_TIME: Span = Span::from_millis(1_000);

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Trial {
    /// Two servers, unless the cluster has only one.
    pub(crate) killed: Vec<ServerId>,
    /// The names of the files whose latest version no server has afterwards.
    pub(crate) lost: Vec<String>,
}

#[derive(Clone, Debug)]
pub(crate) struct Trials {
    pub(crate) all: Vec<Trial>,
}

impl Trials {
    pub(crate) fn of(session: &Session) -> Self {
        let board = Board::now(session);
        let mut world = session.copy_of_world();
        let now = Self::in_world(&world, &board);
        if now.failure().is_some() {
            return now;
        }
        // A copy that is about to be dropped, or whose server is leaving, must not pass the test.
        world.advance(world.now() + TRIAL_TIME);
        Self::in_world(&world, &board)
    }

    fn in_world(world: &World, board: &Board) -> Self {
        let alive = world.view().servers.into_iter().filter(|server| server.status != ServerStatus::Killed);
        let servers: Vec<ServerId> = alive.map(|server| server.id).collect();
        let mut pairs = Vec::new();
        for (index, first) in servers.iter().enumerate() {
            pairs.extend(servers[index + 1..].iter().map(|second| vec![*first, *second]));
        }
        if pairs.is_empty() {
            pairs.push(servers);
        }
        Self { all: pairs.into_iter().map(|killed| try_one(world.clone(), board, killed)).collect() }
    }

    pub(crate) fn failure(&self) -> Option<&Trial> {
        self.all.iter().find(|trial| !trial.lost.is_empty())
    }
}

fn try_one(mut world: World, board: &Board, killed: Vec<ServerId>) -> Trial {
    for server in killed.iter().copied() {
        // The first kill may end the removal of the second server, which is then gone too.
        world.apply(Command::Kill { server }).ok();
    }
    // A failover can still discard a copy.
    let mut later = world.clone();
    later.advance(world.now() + TRIAL_TIME);
    let has = |world: &World, row: &Row| {
        world.ledger_row(row.file).copies.iter().any(|(_, health)| *health == CopyHealth::Fresh)
    };
    let lost = board.files().filter(|row| !row.exists() || !has(&world, row) || !has(&later, row));
    Trial { killed, lost: lost.map(|row| short_name(&row.name)).collect() }
}
