//! Opens the run of a link in the address.

use replicarium_player::view::update::{self, Retry};
use replicarium_session::Opening;

use crate::act::{Act, BranchAct, SavedRunsAct};
use crate::browser::history::{self, HistoryChange};
use crate::effect::{Effect, Effects, Trigger};
use crate::route;
use crate::runs::Runs;

/// Follows a fragment that is no address in the course.
pub(crate) fn follow(fragment: &str, runs: &Runs, out: &mut Effects) {
    // The user may have changed the run since its link was first opened.
    if let Some(visit) = history::present() {
        if visit.run_id != runs.id() {
            out.send(Act::SavedRuns(SavedRunsAct::Visit(visit)));
        }
        return;
    }
    if route::is_lab(fragment) || fragment == runs.session().to_link() {
        out.send(Act::Branch(BranchAct::RecordVisit(HistoryChange::Replace)));
        return;
    }
    if let Some(error_message) = route::unknown(fragment) {
        update::request(Retry::Link);
        out.error(error_message);
        return;
    }
    match Opening::from_link(fragment) {
        Ok(opening) => {
            out.open("the linked run", opening, |opened, out| {
                out.send(Act::SavedRuns(SavedRunsAct::Begin(Box::new(opened.session), HistoryChange::Replace)));
            });
            out.push(Effect::SetTrigger(Trigger::Link));
        }
        Err(error) => {
            update::request(Retry::Link);
            out.error(format!("This link can't be opened: {error}."));
        }
    }
}
