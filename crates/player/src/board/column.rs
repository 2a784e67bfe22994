//! One server in the table.

use replicarium_engine::sim::{FileId, NodeId, ServerId, ZoneId};
use replicarium_engine::world::{ServerStatus, ServerView, View};
use replicarium_session::Session;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ServerState {
    Running,
    CutOff,
    Paused,
    Crashed,
    Killed,
}

/// The updates that wait on a primary for the acks of an earlier one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Queue {
    pub(crate) file: FileId,
    pub(crate) updates: usize,
}

/// A server's role, where that is the same for all files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ServerRole {
    pub(crate) title: &'static str,
    pub(crate) is_leader: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Column {
    pub(crate) id: ServerId,
    pub(crate) state: ServerState,
    pub(crate) is_leaving: bool,
    pub(crate) queue: Option<Queue>,
    /// None if its role follows from the rows.
    pub(crate) role: Option<ServerRole>,
    /// None if the table shows no zones.
    pub(crate) zone: Option<ZoneId>,
}

impl Column {
    pub(crate) fn of(server: &ServerView, session: &Session, view: &View) -> Self {
        let state = match server.status {
            ServerStatus::Up if is_cut_off(server.id, view) => ServerState::CutOff,
            ServerStatus::Up => ServerState::Running,
            ServerStatus::Paused => ServerState::Paused,
            ServerStatus::Crashed => ServerState::Crashed,
            ServerStatus::Killed => ServerState::Killed,
        };
        let queue = server.waiting.as_ref().and_then(|waiting| {
            let row = view.ledger.rows.iter().find(|row| Some(&row.name) == waiting.next_file.as_ref())?;
            Some(Queue { file: row.file, updates: waiting.queued })
        });
        Self { id: server.id, state, is_leaving: !session.is_staying(server.id), queue, role: None, zone: None }
    }

    pub(crate) fn is_running(&self) -> bool {
        self.state == ServerState::Running
    }
}

fn is_cut_off(server: ServerId, view: &View) -> bool {
    view.links
        .iter()
        .any(|link| link.cut && link.first == server.into() && matches!(link.second, NodeId::Coordinator(_)))
}
