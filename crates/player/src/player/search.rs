//! *Try to break it* in a story: the search, which waits while its find is watched.

use std::sync::Arc;

use replicarium_scenario::Override;
use replicarium_session::{Opening, Session};
use replicarium_table::opening::with_settings;

use super::dialog::Dialog;
use super::opener::{Opener, Purpose};
use crate::searched::Searched;
use crate::source::Source;

#[derive(Default)]
pub(super) struct Search {
    /// The last search. It is kept while its find is watched.
    searched: Option<Searched>,
}

impl Search {
    pub(super) fn begin(&mut self, session: &Session) -> Dialog {
        Dialog::Search(self.searched.insert(Searched::as_game(session)).clone())
    }

    /// Returns to the last search, which applies its remedy at once.
    pub(super) fn fix(&self) -> Option<Dialog> {
        let searched = self.searched.clone()?;
        searched.ask_for_fix();
        Some(Dialog::Search(searched))
    }

    /// Starts the scenario that was searched over, with these settings and with the visitor's actions except faults.
    pub(super) fn adopt(&mut self, fixes: &[Override]) -> Result<Option<Opener>, String> {
        let Some(searched) = self.searched.take() else { return Ok(None) };
        let session = searched.session();
        let scenario =
            with_settings(session.scenario(), fixes).map_err(|error| format!("That isn't possible: {error}"))?;
        let scenario = Arc::new(scenario);
        let commands = searched.commands().into_iter().filter(|timed| !timed.command.is_fault()).collect();
        let opening = Opening::like(&scenario, session.seed(), commands);
        Ok(Some(Opener::with(Ok(opening), Source::Scenario(scenario, session.seed()), Purpose::Fixed)))
    }
}
