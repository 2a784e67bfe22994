//! Changes of servers and copies, which wait until replication has followed.

use replicarium_engine::sim::ServerId;
use replicarium_engine::text::counted;
use replicarium_engine::world::{Command, CopyCount};
use replicarium_scenario::toml_string;

use super::Cluster;
use crate::error::{Error, ErrorKind};
use crate::{lag, outcome};

impl Cluster {
    /// Adds a server to the zone with the fewest, and returns its name once it has every copy that belongs on it.
    pub fn add_server(&mut self) -> Result<String, Error> {
        self.execute(vec![Command::AddServer { zone: None }])?;
        self.wait_for_newest_server()
    }

    /// Like [`Self::add_server`], in this zone.
    pub fn add_server_in(&mut self, zone: &str) -> Result<String, Error> {
        self.execute_entry(&format!("add_server = {}", toml_string(zone)))?;
        self.wait_for_newest_server()
    }

    /// Like [`Self::add_server`], for a server that joins a tier. Without a zone, it goes to the one of the tier's zones
    /// that has the fewest of its servers.
    pub fn add_server_to_tier(&mut self, tier: &str, zone: Option<&str>) -> Result<String, Error> {
        let zone = zone.map_or_default(|zone| format!(", zone = {}", toml_string(zone)));
        self.execute_entry(&format!("add_server = {{ tier = {}{zone} }}", toml_string(tier)))?;
        self.wait_for_newest_server()
    }

    /// Moves the coordinator's first nodes to these servers, and any others outside all zones.
    pub fn place_coordinator(&mut self, servers: impl IntoIterator<Item = impl AsRef<str>>) -> Result<(), Error> {
        let servers = servers.into_iter().map(|server| self.find_server(server.as_ref())).collect::<Result<_, _>>()?;
        self.execute(vec![Command::PlaceCoordinator { servers }])?;
        Ok(())
    }

    fn wait_for_newest_server(&mut self) -> Result<String, Error> {
        let server = self.session.world().servers().last().expect("a server was just added");
        self.run_until(&format!("Adding {server}"), |world| lag::server_lag(world, server))?;
        Ok(self.session.names().label(server))
    }

    /// Removes a server cleanly, and waits until it has left.
    pub fn remove_server(&mut self, server: &str) -> Result<(), Error> {
        let server = self.find_server(server)?;
        self.execute(vec![Command::RemoveServer { server }])?;
        self.run_until(&format!("Removing {server}"), |world| lag::removal_lag(world, server))
    }

    /// Makes a server the primary, as an operator would, and waits until it is. Writes that it lacks can be lost.
    /// It also takes over each service of which it is a standby.
    pub fn promote(&mut self, server: &str) -> Result<(), Error> {
        let server = self.find_server(server)?;
        let has_leader = self.session.description().has_leader();
        let services = self.session.world().promotable_services(server);
        if !has_leader && services.is_empty() {
            return Err(self.error(ErrorKind::Invalid, "this protocol has no leader, so no server can be promoted"));
        }
        let world = self.session.world();
        let tiers = &world.settings().tiers;
        let is_admitted = |file| tiers.admits(tiers.file_tier(world.file_name(file)), server);
        if services.is_empty() && world.files().next().is_some() && !world.files().any(is_admitted) {
            let reason = format!("{server} is outside the tier of every file, so it can't become their primary");
            return Err(self.error(ErrorKind::Invalid, self.session.named(reason)));
        }
        self.execute(vec![Command::Promote { server }])?;
        self.run_until(&format!("Promoting {server}"), |world| {
            let of_files = if has_leader { lag::promotion_lag(world, server) } else { None };
            of_files.or_else(|| services.iter().find_map(|service| lag::takeover_lag(world, service, server)))
        })
    }

    /// Sets a file's number of copies, and waits until the running servers have made or dropped theirs. The protocol
    /// must have a leader.
    pub fn set_copies(&mut self, file: &str, copies: u8) -> Result<(), Error> {
        let id = self.find_file(file)?;
        if outcome::is_lost(self.session.world(), id) {
            return Err(self.with_replay(outcome::loss(&self.session, id)));
        }
        let tiers = &self.session.settings().tiers;
        let tier = tiers.file_tier(file);
        let running = lag::running_servers(self.session.world()).filter(|server| tiers.admits(tier, *server)).count();
        if usize::from(copies) > running {
            let scope = tier.map_or_default(|tier| format!(" of the tier {}", tiers.name(tier)));
            let servers = counted(running as u64, "running server") + &scope;
            let reason = format!("{file} can't have {} on {servers}; add or restart one", CopyCount::Exactly(copies));
            return Err(self.error(ErrorKind::Invalid, reason));
        }
        let copies = CopyCount::Exactly(copies);
        self.execute(vec![Command::SetCopies { file: file.to_owned(), copies, server: None }])?;
        self.run_until(&format!("The change to {copies}"), |world| lag::file_lag(world, id))
    }

    /// Waits for failover, replication and repair: until clients can read every file that is not lost, and every running
    /// server has the acknowledged copies that belong on it. It also waits for a service that recovers by itself.
    pub fn settle(&mut self) -> Result<(), Error> {
        self.run_until("Replication", lag::cluster_lag)
    }

    pub(super) fn find_server(&self, name: &str) -> Result<ServerId, Error> {
        let server = self.session.names().resolving(|| replicarium_engine::notation::server(name));
        server.ok_or_else(|| {
            let reason = format!("there is no server {name:?}; expected one of {}", self.servers().join(", "));
            self.error(ErrorKind::Invalid, reason)
        })
    }
}
