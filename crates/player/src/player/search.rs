//! *Try to break it* in a story: the search, which waits while its find is watched.

use std::rc::Rc;
use std::sync::Arc;

use replicarium_session::{Opening, Session};

use super::dialog::Dialog;
use super::opener::{Opener, Purpose};
use crate::searched::{FixedRun, Place, Searched};
use crate::source::Source;

#[derive(Default)]
pub(super) struct Search {
    /// The last search. It is kept while its find is watched.
    searched: Option<Searched>,
    /// The run with the fixes of that search.
    fixed: Option<Rc<FixedRun>>,
}

impl Search {
    pub(super) fn begin(&mut self, session: &Session) -> Dialog {
        self.fixed = None;
        Dialog::Search(self.searched.insert(Searched::new(session, Place::Story)).clone())
    }

    /// Returns to the last search, which applies its remedy at once if `wants_fix`.
    pub(super) fn resume(&self, wants_fix: bool) -> Option<Dialog> {
        let searched = self.searched.clone()?;
        if wants_fix {
            searched.ask_for_fix();
        }
        Some(Dialog::Search(searched))
    }

    /// The run before any fix.
    pub(super) fn original(&self) -> Option<&Session> {
        self.searched.as_ref().map(Searched::session)
    }

    pub(super) fn adopt(&mut self, fixed: Rc<FixedRun>) {
        self.fixed = Some(fixed);
    }

    /// Starts the scenario that was searched over, with the fixes and with the visitor's actions except faults.
    pub(super) fn fixed_run(&self) -> Option<Opener> {
        let FixedRun { session, commands, .. } = self.fixed.as_deref()?;
        let scenario = Arc::clone(session.scenario());
        let commands = commands.iter().filter(|timed| !timed.command.is_fault()).cloned().collect();
        let opening = Opening::like(&scenario, session.seed(), commands);
        Some(Opener::with(Ok(opening), Source::Scenario(scenario, session.seed()), Purpose::Fixed))
    }
}
