//! The IDs by which stored captions are matched with their scenario. One ID in common is a match.
//!
//! A built-in scenario has its name and revision, such as `at-work@4`, which a rewording doesn't change. Every scenario
//! also has the checksum of its text. That is enough for a user's file, and for a run with changed settings, because
//! such a run is saved together with its text.

use replicarium_scenario::Scenario;

use super::fingerprint::checksum;

const RELEASED_TEXTS: &str = include_str!("released_texts.txt");

pub(crate) struct Identity {
    pub(crate) checksum: String,
    pub(crate) name: Option<String>,
}

impl Identity {
    pub(crate) fn from_scenario(scenario: &Scenario) -> Self {
        Self {
            checksum: format!("{:08x}", checksum(&scenario.source)),
            name: scenario.built_in_revision().map(|revision| format!("{}@{revision}", scenario.slug)),
        }
    }

    /// For a draft that an earlier release stored under this checksum.
    pub(crate) fn from_checksum(checksum: &str) -> Self {
        let rows = RELEASED_TEXTS.lines().filter(|line| !line.starts_with('#'));
        let mut names = rows.filter_map(|row| row.split_once(' '));
        let found = names.find(|(_, checksums)| checksums.split(' ').any(|known| known == checksum));
        Self { checksum: checksum.to_owned(), name: found.map(|(name, _)| name.to_owned()) }
    }

    pub(crate) fn ids(&self) -> impl Iterator<Item = &String> {
        self.name.iter().chain([&self.checksum])
    }

    pub(crate) fn has_any<'a>(&self, mut ids: impl Iterator<Item = &'a String>) -> bool {
        ids.any(|id| self.ids().any(|own| own == id))
    }
}
