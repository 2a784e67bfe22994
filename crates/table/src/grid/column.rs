//! One server in the table.

use replicarium_engine::sim::{ServerId, ZoneId};
use replicarium_engine::world::{EventKind, ServerStatus, ServerView, View};
use replicarium_session::Session;

use super::server_menu::ServerMenu;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServerState {
    Running,
    CutOff,
    Paused,
    Crashed,
    Killed,
}

/// A server's role, where that is the same for all files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ServerRole {
    pub title: &'static str,
    pub is_leader: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct Column {
    pub id: ServerId,
    pub state: ServerState,
    pub is_leaving: bool,
    /// A killed server makes room once another has been added, so that nothing moves at the kill itself. A name
    /// needs the whole width.
    pub is_narrow: bool,
    /// Whether updates wait here for the acks of an earlier one.
    pub has_queue: bool,
    /// None if its role follows from the rows.
    pub role: Option<ServerRole>,
    /// None if the table shows no zones, or shows them as floors.
    pub zone: Option<ZoneId>,
    /// The name of its tier.
    pub tier: Option<String>,
    /// Whether a story's step is about this server.
    pub is_highlighted: bool,
    pub menu: ServerMenu,
}

impl Column {
    pub(super) fn new(server: &ServerView, session: &Session, view: &View) -> Self {
        let state = match server.status {
            ServerStatus::Up => ServerState::Running,
            ServerStatus::Paused => ServerState::Paused,
            ServerStatus::Crashed => ServerState::Crashed,
            ServerStatus::Killed => ServerState::Killed,
        };
        let has_queue = server.waiting.as_ref().is_some_and(|waiting| waiting.queued > 0);
        let is_narrow =
            state == ServerState::Killed && session.names().get(server.id).is_none() && is_replaced(server.id, session);
        Self {
            id: server.id,
            state,
            is_narrow,
            is_leaving: !session.is_staying(server.id),
            has_queue,
            role: None,
            zone: None,
            tier: server.tier.map(|tier| session.settings().tiers.name(tier).to_owned()),
            is_highlighted: false,
            menu: ServerMenu::new(server, view),
        }
    }

    pub fn is_running(&self) -> bool {
        self.state == ServerState::Running
    }
}

fn is_replaced(server: ServerId, session: &Session) -> bool {
    let newest_first = session.events().incidents().iter().rev().map(|event| &event.kind);
    let mut since_kill = newest_first.take_while(|kind| **kind != EventKind::ServerKilled { server });
    since_kill.any(|kind| matches!(kind, EventKind::ServerAdded { .. }))
}
