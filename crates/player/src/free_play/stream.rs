//! Visitors never stop coming, so a run with traffic has no end. This keeps it short.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::world::Command;
use replicarium_scenario::TimedCommand;
use replicarium_session::{Opening, Session};
use replicarium_table::grid::Grid;
use replicarium_table::opening::finish;

use super::FreePlay;
use super::guide::Guide;

/// A run is shortened whenever it has grown by so many events. That is far below the engine's limit, so that a reload
/// stays quick.
pub(super) const EVENTS_BUDGET: usize = if cfg!(test) { 60_000 } else { 200_000 };
/// The cluster comes to rest within this time after an action.
const GAP_LIMIT: Span = Span::from_millis(2_000);

/// The same actions with no visitors and no long waits between them. The visitors then come as before.
fn shortened(session: &Session, grid: &Grid) -> Option<Session> {
    let stop = |name: &str| Command::SetTraffic { service: name.to_owned(), calls_per_second: 0 };
    let declared = session.scenario().settings.services.iter();
    let mut commands: Vec<TimedCommand> =
        declared.map(|service| TimedCommand { at: Time::ZERO, command: stop(&service.name) }).collect();
    let mut clock = Time::ZERO;
    let mut before = session.start();
    let is_traffic = |timed: &&TimedCommand| matches!(timed.command, Command::SetTraffic { .. });
    for timed in session.commands().iter().filter(|timed| !is_traffic(timed)) {
        clock = clock + timed.at.since(before).min(GAP_LIMIT);
        before = timed.at;
        commands.push(TimedCommand { at: clock, command: timed.command.clone() });
    }
    clock = clock + GAP_LIMIT;
    let resumed = grid.services.iter().map(|service| service.with_traffic(service.calls_per_second));
    commands.extend(resumed.map(|command| TimedCommand { at: clock, command }));
    let until = clock.since(Time::ZERO) + GAP_LIMIT;
    finish(Opening::like_until(session.scenario(), session.seed(), commands, until)).ok()
}

/// Whether two tables have the same servers, services, settings and files.
fn has_same_design(one: &Grid, other: &Grid) -> bool {
    let servers = |grid: &Grid| grid.columns.iter().map(|column| (column.id, column.state)).collect::<Vec<_>>();
    let files = |grid: &Grid| {
        let rows = grid.rows.iter();
        rows.map(|row| (row.name.clone(), row.wanted, row.cells.clone(), row.backup.clone())).collect::<Vec<_>>()
    };
    servers(one) == servers(other)
        && one.services == other.services
        && one.balancers == other.balancers
        && one.write_rules == other.write_rules
        && files(one) == files(other)
}

impl FreePlay {
    /// Whether time passes although the cluster is at rest.
    pub(crate) fn is_streaming(&self) -> bool {
        self.picture.table.grid.has_traffic()
            && !self.mode.shows_experiment()
            && !self.motion.is_paused(self.session.now())
            && self.session.check_room().is_ok()
    }

    /// Continues in a short run if this one has grown long. Returns whether it has done so.
    pub(crate) fn shorten_if_long(&mut self) -> bool {
        let events = self.session.events().len();
        self.events_at_last_try = self.events_at_last_try.min(events);
        let is_quiet = self.is_over()
            && self.is_streaming()
            && self.mode.attack().is_none()
            && !self.session.is_followed_by_commands();
        if events < self.events_at_last_try + EVENTS_BUDGET || !is_quiet {
            return false;
        }
        self.events_at_last_try = events;
        let grid = Grid::now(&self.session);
        // A race may end differently without the visitors. The long run then goes on.
        let Some(short) = shortened(&self.session, &grid).filter(|short| has_same_design(&grid, &Grid::now(short)))
        else {
            return false;
        };
        if self.store_last_step_whole().is_err() {
            return false;
        }
        let mut progress = self.progress.clone();
        progress.guide = Guide { since: short.given(), ..progress.guide };
        self.events_at_last_try = short.events().len();
        self.show_session(short, progress);
        true
    }
}
