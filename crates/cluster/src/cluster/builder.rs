//! The design of a new cluster, as overrides of an empty scenario.

use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use replicarium_engine::replication::Policy;
use replicarium_engine::world::Placement;
use replicarium_scenario::{Override, Scenario, retrying_client, toml_string};
use replicarium_session::{HEADLESS_TITLE, Session};

use super::{Cluster, span, toml_list};
use crate::error::{Error, ErrorKind};

const TIME_LIMIT: Duration = Duration::from_secs(60);
/// Where `replicarium serve` and `cargo xtask serve` listen.
const LOCAL_SITE: &str = "http://127.0.0.1:8080/";
const PRESET: &str = "system.name";

/// The design of a new [`Cluster`]. [`Self::build`] reports any wrong value.
#[derive(Clone, Debug, Default)]
#[must_use]
pub struct Builder {
    overrides: Vec<Override>,
    servers: Option<usize>,
    zone_entries: Option<usize>,
    seed: Option<u64>,
    is_adjustable: Option<bool>,
    time_limit: Option<Duration>,
    site: Option<String>,
}

impl Builder {
    /// The number of servers. The default is one for each entry of [`Self::zones`], or else three or the preset's.
    pub fn servers(self, count: usize) -> Self {
        Self { servers: Some(count), ..self }
    }

    /// The protocol, by the name that it has in scenarios.
    pub fn protocol(self, name: &str) -> Self {
        self.set("protocol.name", toml_string(name))
    }

    /// The zone of each server, as a letter or a name. Further servers are assigned round-robin.
    pub fn zones(self, zones: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        let zones: Vec<_> = zones.into_iter().collect();
        Self { zone_entries: Some(zones.len()), ..self }.set("cluster.zones", toml_list(zones))
    }

    /// Declares a tier, to which files and services can be kept.
    pub fn tier(self, name: &str, servers: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.set(&format!("cluster.tiers.{name}"), toml_list(servers))
    }

    /// The tier to which the files are kept. By default they may use any server.
    pub fn file_tier(self, name: &str) -> Self {
        self.set("cluster.file_tier", toml_string(name))
    }

    /// Runs a node of the coordinator on each of these servers. By default it is outside all zones.
    pub fn coordinator_servers(self, servers: impl IntoIterator<Item = impl AsRef<str>>) -> Self {
        self.set("cluster.coordinator_servers", toml_list(servers))
    }

    /// A real database, such as `postgresql`, which decides the protocol and the client. Its own settings start
    /// with `system.`.
    pub fn preset(self, name: &str) -> Self {
        self.set(PRESET, toml_string(name))
    }

    /// Any setting of a scenario, as in `set("protocol.acks", 1)`. A value that is not TOML is taken as a string.
    pub fn set(mut self, key: &str, value: impl Display) -> Self {
        self.overrides.retain(|earlier| earlier.key != key);
        self.overrides.push(Override { key: key.to_owned(), value: format!("{value}") });
        self
    }

    /// The seed of all latencies and timers. The default is fixed, so a test always runs the same way.
    pub fn seed(self, seed: u64) -> Self {
        Self { seed: Some(seed), ..self }
    }

    /// Whether each new file gets a replica group of its own, which [`Cluster::set_copies`] needs. Otherwise all files
    /// share one log, which is faster for many files. The default is true, except with a preset.
    pub fn adjustable(self, is_adjustable: bool) -> Self {
        Self { is_adjustable: Some(is_adjustable), ..self }
    }

    /// How much virtual time a call other than a request may wait. The default is a minute.
    pub fn time_limit(self, limit: Duration) -> Self {
        Self { time_limit: Some(limit), ..self }
    }

    /// The address of the playground that opens the links. The default is that of `replicarium serve`.
    pub fn site(self, address: &str) -> Self {
        Self { site: Some(address.to_owned()), ..self }
    }

    /// Starts the cluster.
    pub fn build(&self) -> Result<Cluster, Error> {
        let site = self.site.as_deref().unwrap_or(LOCAL_SITE);
        if site.contains('#') {
            return Err(Error::new(ErrorKind::Invalid, "site: expected an address without #"));
        }
        let scenario = Arc::new(self.scenario()?);
        let is_adjustable = self.is_adjustable.unwrap_or(self.preset_override().is_none());
        let cluster = Cluster {
            time_limit: span(self.time_limit.unwrap_or(TIME_LIMIT), "the time limit")?,
            session: Session::new(&scenario, self.seed.unwrap_or(scenario.seed)),
            placement: if is_adjustable { Placement::EveryServer.adjustable() } else { Placement::EveryServer },
            site: site.to_owned(),
            open_requests: Vec::new(),
        };
        cluster.check_room()?;
        Ok(cluster)
    }

    fn preset_override(&self) -> Option<&Override> {
        self.overrides.iter().find(|setting| setting.key == PRESET)
    }

    fn scenario(&self) -> Result<Scenario, Error> {
        let servers = self.servers.or(self.zone_entries);
        if servers == Some(0) {
            return Err(Error::new(ErrorKind::Invalid, "servers: a cluster needs at least one"));
        }
        let Some(preset) = self.preset_override() else {
            let cluster = servers.map_or_default(|count| format!("[cluster]\nservers = {count}\n\n"));
            let with_client =
                |policy: Policy| parse(&format!("{cluster}{}", retrying_client(policy.description())), &self.overrides);
            // The client depends on the protocol, which only the parsed overrides show.
            return with_client(with_client(Policy::default())?.settings.policy);
        };
        // A preset computes its majorities from the database's own count of servers.
        let mut system = String::new();
        if let Some(count) = servers
            && let Some(mut configuration) = parse("", std::slice::from_ref(preset))?.system()
        {
            let invalid = |cause| Error::new(ErrorKind::Invalid, format!("servers: {cause}"));
            configuration.set_servers(count).map_err(invalid)?;
            system = configuration.to_toml();
        }
        parse(&system, &self.overrides)
    }
}

fn parse(sections: &str, overrides: &[Override]) -> Result<Scenario, Error> {
    let text = format!("version = 2\ntitle = \"{HEADLESS_TITLE}\"\n\n{sections}");
    Scenario::parse_with("headless-test.toml", &text, overrides).map_err(|error| {
        let place = if error.field.is_empty() { error.place.to_string() } else { error.field };
        Error::new(ErrorKind::Invalid, format!("{place}: {}", error.message))
    })
}
