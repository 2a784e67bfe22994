//! Lets *Undo* take back what a visitor did on the front page. A link has the commands, but no undo steps.

use replicarium_engine::world::Command;
use replicarium_session::{Branches, Session};
use replicarium_table::is_free_play;

/// The replay blocks the page, so a longer run gets no undo steps.
const EVENTS_LIMIT: usize = 100_000;

/// Rebuilds a run with an undo step for each action. Returns `None` unless the run comes from the front page.
pub(crate) fn rebuilt(session: &Session, name: &str) -> Option<Branches> {
    let has_future = session.given() < session.commands().len();
    if !is_free_play(session.scenario()) || has_future || session.events().len() > EVENTS_LIMIT {
        return None;
    }
    let mut runs = Branches::new(Session::new(session.scenario(), session.seed()), name);
    for timed in session.commands() {
        runs.session_mut().advance(timed.at);
        if timed.command == Command::EndPlan {
            runs.session_mut().apply(Command::EndPlan).ok()?;
        } else {
            runs.apply(timed.command.clone()).ok()?;
        }
    }
    runs.session_mut().clone_from(session);
    Some(runs)
}
