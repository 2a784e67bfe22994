//! The advice about the parts around the servers.

use replicarium_engine::replication::majority;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;

use super::situation::bring_back;
use super::{Advice, Situation, Step};
use crate::grid::column::ServerState;
use crate::grid::part::{HostState, Part, PartRow};
use crate::grid::request::Request;
use crate::grid::service::{InstanceState, Service, noun};
use crate::grid::zone::Zone;
use crate::origin::given;
use crate::verdicts::Verdict;

impl Situation<'_> {
    /// What is left to try once no server has a mark: a zone, or a part that the verdict has assumed not to fail.
    pub(super) fn after_all_clear(&self, service: &Service, verdict: &Verdict) -> Advice {
        let is_marked = |zone: &&Zone| self.monitor.is_some_and(|monitor| monitor.zone_mark(zone.id).is_some());
        if let Some(zone) = self.grid.zones.iter().find(is_marked) {
            let switch = zone.switch();
            if given(self.session).any(|command| *command == switch.command) {
                return self.spare_outside(zone, service);
            }
            let question = format!("What if {} loses its power?", self.grid.names.label(zone.id));
            return Advice::offer(question, switch.label, switch.command);
        }
        let all_clear = verdict.row.scope.all_clear(&format!("No single kill stops {}", noun(&service.name)));
        match (self.grid.new_balancer(), self.grid.new_coordinator()) {
            (Some(command), _) => Advice::offer(all_clear, "Add a balancer", command),
            (None, Some(command)) => Advice::offer(all_clear, "Add the coordinator", command),
            (None, None) => Advice::hint(all_clear),
        }
    }

    /// Gives the part that is only in this zone a spare in another one.
    fn spare_outside(&self, zone: &Zone, service: &Service) -> Advice {
        let name = self.grid.names.label(zone.id);
        let is_outside = |server: &ServerId| !zone.servers.contains(server);
        let offer = |reason: String, label: &str, command: Option<Command>| {
            if let Some(command) = command {
                return Advice::offer(reason, label, command);
            }
            let other = self.grid.zones.iter().find(|other| other.id != zone.id && other.has_power);
            match other.map(Zone::new_server).or(self.grid.new_zone()).filter(|add| self.grid.limit(add).is_none()) {
                Some(add) => Advice::offer(reason, "Add a server elsewhere", add),
                None => Advice::hint(reason),
            }
        };
        if let Some(row) = self.grid.balancer(&service.name).filter(|row| !row.ready().iter().any(is_outside)) {
            let start = row.free.iter().copied().find(is_outside).map(|server| row.start_on(server));
            let command = if let Some(Request::Give(command)) = start { Some(command) } else { None };
            return offer(format!("Only {name} has a load balancer."), "Add one elsewhere", command);
        }
        let file = service.reads.as_ref().and_then(|file| self.grid.row(file));
        if let Some(row) = file.filter(|row| !row.placed.iter().any(is_outside)) {
            let command = row.free_servers().find(is_outside).map(|server| row.copy_to(server));
            return offer(format!("Only {name} has the file."), "Copy it elsewhere", command);
        }
        if let Some(advice) = self.spread_coordinator(zone) {
            return advice;
        }
        if !self.is_at_rest {
            return Advice::default();
        }
        let command =
            service.servers(InstanceState::Free).into_iter().find(is_outside).map(|server| service.start_on(server));
        offer(format!("Too few instances run outside {name}."), "Add one elsewhere", command)
    }

    /// None unless the coordinator would have no majority without the zone. The cure is a node in each of three zones.
    fn spread_coordinator(&self, zone: &Zone) -> Option<Advice> {
        let row = self.grid.coordinator_row()?;
        let nodes = row.wanted();
        let inside: Vec<ServerId> = zone.servers.iter().copied().filter(|server| row.host(*server).is_some()).collect();
        if nodes - inside.len() >= majority(nodes) {
            return None;
        }
        let reason = format!("Without {}, the coordinator has no majority.", self.grid.names.label(zone.id));
        let mut unused =
            self.grid.zones.iter().filter(|other| other.servers.iter().all(|server| row.host(*server).is_none()));
        let free = unused.find_map(|other| other.servers.iter().copied().find(|server| row.free.contains(server)));
        Some(match (free, &inside[..]) {
            (Some(server), [_, .., last]) => {
                Advice::offer(reason, format!("Move a node to {server}"), row.move_to(*last, server))
            }
            (Some(_), _) => self.enlarge(row, &reason, "Add a node"),
            (None, _) => match self.grid.new_zone().filter(|add| self.grid.limit(add).is_none()) {
                Some(add) => Advice::offer(reason, "Add a zone", add),
                None => Advice::hint(reason),
            },
        })
    }

    /// None unless the coordinator has nodes on servers, and lacks a majority. No other repair works without it.
    pub(super) fn restore_majority(&self) -> Option<Advice> {
        let row = self.grid.coordinator_row().filter(|row| row.lacks_majority())?;
        let away =
            row.hosts.iter().filter_map(|host| self.grid.column(host.server)).filter(|column| !column.is_running());
        let intact = away.clone().find(|column| column.state != ServerState::Killed);
        let restart = row.hosts.iter().find_map(|host| row.restart(host.server));
        let advice = match (intact, restart) {
            (None, Some(restart)) => {
                Advice::offer("A node that lost its disk needs an operator.", "Restore the coordinator", restart)
            }
            (intact, _) => bring_back(intact.or_else(|| away.clone().next())?, ""),
        };
        Some(self.for_whole_zone(advice))
    }

    /// None unless the server has the service's only load balancer that runs.
    pub(super) fn add_standby_balancer(&self, server: ServerId, service: &Service) -> Option<Advice> {
        let row = self.grid.balancer(&service.name).filter(|row| row.ready() == [server])?;
        Some(self.enlarge(row, &format!("{server} has the only load balancer."), "Add a standby balancer"))
    }

    /// None unless the coordinator would have no majority without the server.
    pub(super) fn add_coordinator_node(&self, server: ServerId) -> Option<Advice> {
        let row = self.grid.coordinator_row()?;
        let Part::Coordinator { nodes, connected } = row.part else { return None };
        let votes = row.host(server).is_some_and(|host| matches!(host.state, HostState::Leader | HostState::Follower));
        if !votes || connected > majority(nodes) {
            return None;
        }
        let reason = format!("Without {server}, the coordinator has no majority.");
        Some(if connected == nodes { self.enlarge(row, &reason, "Add a node") } else { Advice::hint(reason) })
    }

    fn enlarge(&self, row: &PartRow, reason: &str, label: &str) -> Advice {
        match row.more(self.grid) {
            Request::Give(command) => Advice::offer(reason, label, command),
            Request::Redesign(redesign) => Advice::with_step(reason, label, Step::Redesign(redesign)),
            _ => self.another_server_in(row.tier(self.grid), reason),
        }
    }

    /// A server outside a row's tier would be of no use to it.
    pub(super) fn another_server_in(&self, tier: Option<&str>, reason: &str) -> Advice {
        let command = tier.map(|tier| Command::AddServerToTier { tier: tier.to_owned(), zone: None });
        match command.filter(|command| self.grid.limit(command).is_none()) {
            Some(command) => Advice::offer(reason, "Add a server", command),
            None => self.another_server(reason),
        }
    }

    /// A server without power comes back with its zone.
    pub(super) fn for_whole_zone(&self, advice: Advice) -> Advice {
        let Some(Command::Restart { server }) = advice.meant else { return advice };
        let Some(zone) = self.grid.outage_of(server) else { return advice };
        let switch = zone.switch();
        Advice {
            is_remedy: advice.is_remedy,
            ..Advice::offer("Restore it, and then add spares in another zone.", switch.label, switch.command)
        }
    }
}
