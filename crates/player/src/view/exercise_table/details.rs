//! What a lesson adds to the table's cells: a copy's checksum, or what its disk holds.

use std::collections::BTreeSet;
use std::rc::Rc;

use replicarium_engine::sim::Content;
use replicarium_stage::scene::short_text;
use replicarium_stage::words::size;
use replicarium_table::grid::Grid;
use replicarium_table::grid::row::{CellNote, CellState};

use crate::run::Run;

pub(super) fn add(grid: &mut Grid, run: &Run) {
    let details = run.table_details();
    let session = run.session();
    if details.hides_routes && run.view().operations.iter().all(|operation| operation.started < session.start()) {
        grid.lanes = Some(BTreeSet::new());
        grid.cut_lanes.clear();
    }
    for row in grid.rows.iter_mut().map(Rc::make_mut) {
        for cell in &mut row.cells {
            let CellState::Copy { content, .. } = &cell.state else { continue };
            if details.shows_checksums {
                cell.notes.push(checksum(content));
            }
            if details.shows_disks {
                let saved = session.durable_copy(cell.server, row.file).and_then(|copy| copy.content.as_ref());
                cell.notes.push(disk(saved, content));
            }
        }
    }
}

/// Four digits of the checksum that the bytes have now, and of the stored one if that differs.
fn checksum(content: &Content) -> CellNote {
    let digits = |content: &Content| format!("{:04X}", content.checksum() >> 16);
    let stored = digits(content);
    let differs = content.is_corrupt();
    let value = if differs {
        format!("{}, not {stored}", digits(&Content::new(content.bytes())))
    } else {
        format!("{stored} ✓")
    };
    CellNote { name: "checksum", value, differs }
}

fn disk(saved: Option<&Content>, in_memory: &Content) -> CellNote {
    let text = |content: &Content| short_text(content).unwrap_or_else(|| size(content.size_bytes()));
    let value = saved.map_or_else(|| "nothing".to_owned(), text);
    CellNote { name: "on disk", value, differs: saved != Some(in_memory) }
}
