//! Kills each pair of servers in a copy of the world, and looks at the disks that are left.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::sim::{FileId, ServerId, Span};
use replicarium_engine::world::{Command, World};
use replicarium_session::Session;

use crate::board::Board;
use crate::board::column::ServerState;

/// Long enough for a failover.
const TRIAL_TIME: Span = Span::from_millis(1_000);
use crate::story::short_name;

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
        Self { all: try_all(session, &Board::now(session)) }
    }

    pub(crate) fn failure(&self) -> Option<&Trial> {
        self.all.iter().find(|trial| !trial.lost.is_empty())
    }
}

fn try_all(session: &Session, board: &Board) -> Vec<Trial> {
    let alive = board.columns.iter().filter(|column| column.state != ServerState::Killed);
    let servers: Vec<ServerId> = alive.map(|column| column.id).collect();
    let mut pairs = Vec::new();
    for (index, first) in servers.iter().enumerate() {
        pairs.extend(servers[index + 1..].iter().map(|second| vec![*first, *second]));
    }
    if pairs.is_empty() {
        pairs.push(servers);
    }
    pairs.into_iter().map(|killed| try_one(session.copy_of_world(), board, killed)).collect()
}

fn try_one(mut world: World, board: &Board, killed: Vec<ServerId>) -> Trial {
    for server in killed.iter().copied() {
        world.apply(Command::Kill { server }).expect("the server is not dead yet");
    }
    // A failover can still discard a copy.
    world.advance(world.now() + TRIAL_TIME);
    let survives = |file: FileId| world.ledger_row(file).copies.iter().any(|(_, health)| *health == CopyHealth::Fresh);
    let lost = board.files().filter(|row| row.exists() && !survives(row.file));
    Trial { killed, lost: lost.map(|row| short_name(&row.name)).collect() }
}
