//! Marks what a story's step is about, as the stage does.

use std::rc::Rc;

use replicarium_engine::sim::NodeId;
use replicarium_scenario::Highlight;

use crate::Table;
use crate::grid::row::CellState;

impl Table {
    /// If the step names servers, only their copies of its files are marked.
    pub fn highlight(&mut self, named: &[Highlight]) {
        let is_named = |server| named.contains(&Highlight::Node(NodeId::Server(server)));
        let has_servers = self.grid.columns.iter().any(|column| is_named(column.id));
        for column in &mut self.grid.columns {
            column.is_highlighted = is_named(column.id);
        }
        self.is_client_highlighted = named.iter().any(|one| matches!(one, Highlight::Node(NodeId::Client(_))));
        for row in self.grid.rows.iter_mut().filter(|row| named.contains(&Highlight::File(row.name.clone()))) {
            self.watched = Some(row.file);
            for cell in &mut Rc::make_mut(row).cells {
                let is_blank = matches!(cell.state, CellState::Empty | CellState::Free);
                cell.is_highlighted = !is_blank && (!has_servers || is_named(cell.server));
            }
        }
    }
}
