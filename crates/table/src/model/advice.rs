//! The advice for a run without a guide.

use replicarium_engine::world::{Command, View};
use replicarium_session::Session;
use replicarium_stage::words::short_name;

use crate::advice::{Advice, Rescue, Situation, Step, next};
use crate::claim::{ClusterFact, TableClaim};
use crate::grid::Grid;
use crate::grid::row::{CellState, FileRow, Status};
use crate::monitor::Monitor;
use crate::origin::{given, has_workload};
use crate::time::AFTER_ACTION;

/// What advice depends on, apart from the run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UndoState {
    /// Whether *Undo* would take back a kill.
    pub undoes_kill: bool,
    /// The loss that the user has taken back, on the table's advice.
    pub rescue: Option<Rescue>,
}

pub(super) fn advice(
    session: &Session,
    view: &View,
    grid: &Grid,
    monitor: Option<&Monitor>,
    undo: &UndoState,
) -> Advice {
    let loss = if undo.undoes_kill { last_loss(session, grid) } else { None };
    let situation = Situation {
        loss: loss.as_ref(),
        rescue: undo.rescue.as_ref(),
        monitor,
        ..Situation::new(session, view, grid, is_at_rest(session, view))
    };
    let advice = if situation.is_replay() {
        Advice::with_step("An action now starts a new branch.", "Back to now", Step::BackToNow)
            .after("This is a replay.")
    } else if has_adjustable_replicas(grid) && !has_workload(session) {
        situation.advice(|| situation.end_trouble())
    } else if session.world().is_restoring() {
        during_restore(&situation)
    } else {
        // An outage comes first, since a restore or a new copy would have to wait for its end.
        let is_available = grid.files().all(|row| row.status != Status::Unavailable);
        let recovery = if is_available { situation.recovery() } else { None };
        let for_service = || situation.end_trouble().filter(|advice| advice.offer.is_some());
        recovery.or_else(for_service).unwrap_or_else(|| next::beside_table(session, view, grid))
    };
    Advice { meant: None, ..advice }
}

/// Whether the advice can lead step by step, because each file has a primary and as many copies as the user wants.
fn has_adjustable_replicas(grid: &Grid) -> bool {
    grid.write_rules.is_some() && !grid.rows.is_empty() && grid.rows.iter().all(|row| row.wanted.is_some())
}

fn during_restore(situation: &Situation<'_>) -> Advice {
    let mut kept = situation.grid.rows.iter().filter(|row| row.backup.is_some());
    let waiting = kept.find_map(|row| {
        Some(situation.complete_write_quorum(row)?.after(&format!("The restore of {} waits.", short_name(&row.name))))
    });
    waiting.unwrap_or_else(|| {
        next::beside_table(situation.session, situation.view, situation.grid)
            .after(&TableClaim::Cluster(ClusterFact::Restoring).sentence())
    })
}

/// A file that the last command has destroyed, and that one more copy would have saved.
fn last_loss(session: &Session, grid: &Grid) -> Option<Rescue> {
    let mut commands = given(session);
    let Command::Kill { server } = *commands.next_back()? else { return None };
    if commands.any(|earlier| [Command::Kill { server }, Command::Wipe { server }].contains(earlier)) {
        return None;
    }
    let was_hit = |row: &FileRow| row.cells.iter().any(|cell| cell.server == server && cell.state == CellState::Gone);
    let mut adjustable = grid.files().filter(|row| row.wanted.is_some() && row.protocol.has_appointed_leader());
    let row = adjustable.find(|row| row.status == Status::Lost && was_hit(row))?;
    Some(Rescue { file: row.name.clone(), server })
}

/// Whether the cluster has had the time to do all that it does by itself.
fn is_at_rest(session: &Session, view: &View) -> bool {
    let last_action = session.commands()[..session.given()].last().map_or(session.start(), |timed| timed.at);
    session.now() >= last_action + AFTER_ACTION && view.operations.iter().all(|operation| operation.ended.is_some())
}
