//! The table's controls, and what each one asks for.

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::{Command, Direction};

use super::Grid;
use super::column::{Column, ServerState};
use super::row::{Cell, CellState, FileRow};
use super::write_rules::WriteRules;

pub const ADD_SERVER: Command = Command::AddServer { zone: None };

/// What a visitor asks of the table.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// Applies a command.
    Give(Command),
    /// A control that can do nothing now says why.
    Explain(String),
    /// Shows a server's copy of a file.
    OpenCopy(ServerId, FileId),
    /// Opens a server's menu.
    OpenMenu(ServerId),
}

impl From<Result<Command, String>> for Request {
    fn from(command: Result<Command, String>) -> Self {
        command.map_or_else(Self::Explain, Self::Give)
    }
}

/// The button at the head of a column.
pub struct MainButton {
    pub label: &'static str,
    pub command: Command,
}

pub struct MenuItem {
    pub label: &'static str,
    pub effect: &'static str,
    /// None if it is not possible now.
    pub command: Option<Command>,
}

impl Column {
    pub fn main_button(&self) -> MainButton {
        let server = self.id;
        match self.state {
            ServerState::Killed | ServerState::Crashed => {
                MainButton { label: "Restart", command: Command::Restart { server } }
            }
            ServerState::Paused => MainButton { label: "Resume", command: Command::Resume { server } },
            ServerState::Running | ServerState::CutOff => {
                MainButton { label: "Kill", command: Command::Kill { server } }
            }
        }
    }

    pub fn menu(&self) -> [MenuItem; 6] {
        let server = self.id;
        let is_cut_off = self.state == ServerState::CutOff;
        let cut_off = Command::Partition { side: vec![server.into()], direction: Direction::Both };
        [
            MenuItem {
                label: "Crash",
                effect: "It stops, and keeps its disk.",
                command: (self.is_running() || is_cut_off).then_some(Command::Crash { server }),
            },
            MenuItem {
                label: "Kill",
                effect: "It stops, and its disk is destroyed.",
                command: (self.state != ServerState::Killed).then_some(Command::Kill { server }),
            },
            MenuItem {
                label: "Cut off",
                effect: "It keeps running, but no message gets in or out.",
                command: self.is_running().then_some(cut_off),
            },
            MenuItem {
                label: "Restore the links",
                effect: "Every server that is cut off can be reached again.",
                command: is_cut_off.then_some(Command::HealAll),
            },
            MenuItem {
                label: "Promote",
                effect: "It becomes the primary of its files. Writes that it lacks are lost.",
                command: self.is_running().then_some(Command::Promote { server }),
            },
            MenuItem {
                label: "Remove",
                effect: "Its copies move, and it leaves once the other servers of its files are in sync.",
                command: (!self.is_leaving).then_some(Command::RemoveServer { server }),
            },
        ]
    }
}

impl FileRow {
    /// A press on its name opens its best copy.
    pub fn request_of_name(&self) -> Option<Request> {
        let rank = |server: &ServerId| {
            (!self.holders.contains(server), !self.has_copy_on(*server), !self.placed.contains(server))
        };
        let best = self.cells.iter().map(|cell| cell.server).min_by_key(rank)?;
        Some(Request::OpenCopy(best, self.file))
    }

    pub fn request_of_cell(&self, cell: &Cell) -> Option<Request> {
        match cell.state {
            CellState::Empty => None,
            CellState::Free => Some(Request::Give(self.copy_to(cell.server))),
            _ => Some(Request::OpenCopy(cell.server, self.file)),
        }
    }
}

impl Grid {
    /// What its buttons ask for, without those in the servers' menus.
    pub fn requests(&self) -> Vec<Request> {
        let mut requests = vec![Request::Give(ADD_SERVER)];
        for column in &self.columns {
            requests.extend([Request::Give(column.main_button().command), Request::OpenMenu(column.id)]);
        }
        requests.extend(self.services.iter().flat_map(|service| service.requests(self)));
        let of_rules = self.write_rules.iter().flat_map(WriteRules::commands);
        requests.extend(self.new_website().into_iter().chain(of_rules).map(Request::Give));
        for row in self.shown_rows() {
            requests.extend(row.request_of_name());
            requests.extend([row.fewer(), row.more()].map(Request::from));
            requests.extend(row.cells.iter().filter_map(|cell| row.request_of_cell(cell)));
        }
        requests
    }

    /// Whether a request still makes sense. It may come from an earlier picture.
    pub fn offers(&self, request: &Request) -> bool {
        match request {
            Request::OpenCopy(server, _) => self.column(*server).is_some(),
            _ => self.requests().contains(request),
        }
    }
}
