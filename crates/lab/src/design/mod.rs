//! A cluster of the user's own design: its scenario, and the words for it.

#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::ops::RangeInclusive;
use std::sync::Arc;

use replicarium_engine::replication::{Policy, ProtocolKind, counted};
use replicarium_engine::sim::ZoneId;
use replicarium_scenario::{Scenario, retrying_client, toml_string};
use replicarium_session::Session;
use replicarium_systems::{Configuration, System};

const SLUG: &str = "my-cluster";
pub(crate) const TITLE: &str = "My cluster";
/// A larger cluster would open as a heat map.
const SERVERS_LIMIT: usize = 50;
/// One for each letter.
pub(crate) const ZONES_LIMIT: usize = 26;

/// What the servers run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Software {
    Protocol(ProtocolKind),
    Database(System),
}

impl Software {
    pub(crate) fn protocols() -> impl Iterator<Item = Self> {
        ProtocolKind::file_words().filter_map(ProtocolKind::for_files).map(Self::Protocol)
    }

    pub(crate) fn databases() -> impl Iterator<Item = Self> {
        System::LIST.iter().copied().map(Self::Database)
    }

    pub(crate) fn from_keyword(keyword: &str) -> Option<Self> {
        Self::protocols().chain(Self::databases()).find(|software| software.keyword() == keyword)
    }

    /// This parses the scenario again.
    pub(crate) fn from_scenario(scenario: &Scenario) -> Self {
        let database = scenario.system().map(|configuration| Self::Database(configuration.system()));
        database.unwrap_or(Self::Protocol(scenario.settings.policy.files))
    }

    /// Its name in a scenario.
    pub(crate) fn keyword(self) -> &'static str {
        match self {
            Self::Protocol(kind) => crate::policy::protocol::name(kind),
            Self::Database(system) => system.name(),
        }
    }

    pub(crate) fn title(self) -> String {
        match self {
            Self::Protocol(kind) => kind.title()[..1].to_uppercase() + &kind.title()[1..],
            Self::Database(system) => system.title().to_owned(),
        }
    }

    /// How many servers it can start with, under its default settings.
    pub(crate) fn servers(self) -> RangeInclusive<usize> {
        match self {
            Self::Protocol(files) => {
                let policy = Policy { files, ..Policy::default() };
                policy.description().servers().unwrap_or(1)..=SERVERS_LIMIT
            }
            Self::Database(system) => {
                let is_possible = |count: &usize| Configuration::new(system).set_servers(*count).is_ok();
                1..=(1..=SERVERS_LIMIT).take_while(is_possible).count()
            }
        }
    }

    /// "Raft on 5 servers in 2 zones", for servers in these zones.
    pub(crate) fn summary(self, zones: &[ZoneId]) -> String {
        let servers = counted(zones.len() as u64, "server");
        let zones = counted(zones.iter().collect::<BTreeSet<_>>().len() as u64, "zone");
        format!("{} on {servers} in {zones}", self.title())
    }
}

/// What *New cluster* asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Design {
    pub(crate) software: Software,
    pub(crate) servers: usize,
    pub(crate) zones: usize,
}

impl Design {
    /// A scenario without files, plan or story. The error is a sentence for the user.
    pub(crate) fn scenario(self, name: &str) -> Result<Scenario, String> {
        self.check()?;
        let title = toml_string(if name.trim().is_empty() { TITLE } else { name.trim() });
        let software = match self.software {
            Software::Protocol(protocol) => {
                let client = retrying_client(protocol.description(&Policy::default()));
                format!("[protocol]\nname = \"{}\"\n\n{client}", self.software.keyword())
            }
            Software::Database(system) => {
                let mut configuration = Configuration::new(system);
                configuration.set_servers(self.servers).map_err(|error| error.to_string())?;
                configuration.to_toml()
            }
        };
        // Neighbours share a zone, so that the columns of a zone are side by side.
        let letters = (0..self.servers).filter_map(|index| ('A'..='Z').nth(index * self.zones / self.servers));
        let zones = letters.map(|letter| format!("\"{letter}\"")).collect::<Vec<_>>().join(", ");
        let text = format!("version = 2\ntitle = {title}\n\n[cluster]\nzones = [{zones}]\n\n{software}");
        Scenario::parse(&format!("{SLUG}.toml"), &text).map_err(|error| format!("This can't run: {}.", error.message))
    }

    fn check(self) -> Result<(), String> {
        let range = self.software.servers();
        if !range.contains(&self.servers) {
            let title = self.software.title();
            return Err(format!("{title} can start with {} to {} servers here.", range.start(), range.end()));
        }
        match self.servers.min(ZONES_LIMIT) {
            max if (1..=max).contains(&self.zones) => Ok(()),
            1 => Err("A single server needs exactly one zone.".to_owned()),
            max => Err(format!("Choose 1 to {max} zones for {} servers.", self.servers)),
        }
    }
}

/// Whether a scenario comes from *New cluster*, and nobody has written a story for it since.
pub(crate) fn is_new_cluster(scenario: &Scenario) -> bool {
    (scenario.slug == SLUG || scenario.title == TITLE) && !has_texts(scenario)
}

fn has_texts(scenario: &Scenario) -> bool {
    !(scenario.story.is_empty() && scenario.invitation.is_empty() && scenario.tries.is_empty())
}

/// The scenario with only those texts that still apply. None for the user's own cluster, which has a caption instead.
pub(crate) fn story(scenario: &Arc<Scenario>) -> Option<Arc<Scenario>> {
    let is_saved_demo = || !has_texts(scenario) && !scenario.presentation.steps.is_empty();
    if is_new_cluster(scenario) || replicarium_table::is_free_play(scenario) || is_saved_demo() {
        return None;
    }
    if !is_redesigned(scenario) {
        return Some(Arc::clone(scenario));
    }
    Some(Arc::new(Scenario {
        title: Software::from_scenario(scenario).summary(&scenario.settings.servers),
        story:
            "This is your own design. Its files, clients and planned actions come from the scenario that you changed."
                .to_owned(),
        invitation: String::new(),
        tries: Vec::new(),
        ..Scenario::clone(scenario)
    }))
}

/// Whether it has another protocol or other servers than its author wrote about.
fn is_redesigned(scenario: &Scenario) -> bool {
    if scenario.overrides.is_empty() {
        return false;
    }
    scenario.as_written().and_then(|written| written.varied(scenario.variation)).is_ok_and(|written| {
        written.settings.policy.files != scenario.settings.policy.files
            || written.settings.servers != scenario.settings.servers
    })
}

/// Whether a search has written this scenario.
pub(crate) fn is_find(scenario: &Scenario) -> bool {
    scenario.slug.ends_with("-failure")
}

/// Whether a run began with *New cluster*.
pub(crate) fn is_own(session: &Session) -> bool {
    session.scenario().slug == SLUG
}

/// Whether each file of a *New cluster* gets a group of its own. A database keeps all its files in one log.
pub(crate) fn has_adjustable_files(session: &Session) -> bool {
    is_own(session) && session.description().has_leader() && session.scenario().system().is_none()
}
