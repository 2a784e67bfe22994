//! The names of servers, zones and clients in what a session says.

use replicarium_engine::notation::Names;
use replicarium_engine::world::ledger::Ledger;

use super::Session;

impl Session {
    /// The names of the scenario's servers, zones and clients.
    #[must_use]
    pub fn names(&self) -> Names {
        self.commands.names().clone()
    }

    /// A finished text about this run, with names in place of IDs.
    #[must_use]
    pub fn named(&self, text: String) -> String {
        self.names().apply(text)
    }

    pub(super) fn name_ledger(&self, ledger: &mut Ledger) {
        let names = self.names();
        if !names.is_empty() {
            ledger.rows.iter_mut().for_each(|row| names.apply_to(&mut row.reason));
        }
    }
}
