//! The settings of the systems that were shown before, so that a look at another one loses nothing.

use replicarium_systems::{Configuration, Reading, System};

use super::address;

/// The tab's storage has their addresses, which survive a reload and leave out the pasted text.
#[derive(Default)]
pub(super) struct EarlierReadings(Vec<Reading>);

impl EarlierReadings {
    pub(super) fn keep(&mut self, reading: Reading) {
        let system = reading.configuration.system();
        if let Some(storage) = storage() {
            storage.set_item(&key(system), &address::write(&reading)).ok();
        }
        self.0.retain(|other| other.configuration.system() != system);
        self.0.push(reading);
    }

    /// A system that has not been shown has its defaults.
    pub(super) fn get(&self, system: System) -> Reading {
        let known = self.0.iter().find(|reading| reading.configuration.system() == system).cloned();
        let stored = || address::read(&storage()?.get_item(&key(system)).ok()??).ok();
        known.or_else(stored).unwrap_or_else(|| Configuration::new(system).into())
    }
}

fn key(system: System) -> String {
    format!("replicarium-database:{}", system.name())
}

fn storage() -> Option<web_sys::Storage> {
    web_sys::window()?.session_storage().ok().flatten()
}
