//! The table's controls, and what each one asks for.

use replicarium_engine::sim::{FileId, ServerId};
use replicarium_engine::world::Command;

use super::Grid;
use super::column::{Column, ServerState};
use super::row::{Cell, CellState, FileRow};
use super::server_action::ServerAction;
use super::write_rules::WriteRules;
use crate::redesign::Redesign;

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
    /// Repeats the run with another design.
    Redesign(Redesign),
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

impl Column {
    pub fn main_button(&self) -> MainButton {
        let action = match self.state {
            ServerState::Killed | ServerState::Crashed => ServerAction::Restart,
            ServerState::Paused => ServerAction::Resume,
            ServerState::Running | ServerState::CutOff => ServerAction::Kill,
        };
        MainButton { label: action.label(), command: action.command(self.id) }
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
        requests.extend(self.zone_commands().into_iter().map(Request::Give));
        requests.extend(self.part_rows().flat_map(|row| row.requests(self)));
        requests.extend(self.new_parts().into_iter().map(Request::Give));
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
            // It is checked against the present run when it is applied.
            Request::Redesign(_) => true,
            _ => self.requests().contains(request),
        }
    }
}
