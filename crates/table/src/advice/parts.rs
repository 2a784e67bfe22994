//! The advice about the parts around the servers.

use replicarium_engine::replication::majority;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::Command;

use super::{Advice, Situation, Step};
use crate::grid::part::{HostState, Part, PartRow};
use crate::grid::request::Request;
use crate::grid::service::{Service, noun};
use crate::grid::zone::Zone;
use crate::verdicts::Verdict;

impl Situation<'_> {
    /// What is left to try once no server has a mark: a zone, or a part that the verdict has assumed not to fail.
    pub(super) fn after_all_clear(&self, service: &Service, verdict: &Verdict) -> Advice {
        let finding = format!("No single kill stops {}", noun(&service.name));
        let is_marked = |zone: &&Zone| self.monitor.is_some_and(|monitor| monitor.zone_mark(zone.id).is_some());
        if let Some(zone) = self.grid.zones.iter().find(is_marked) {
            let switch = zone.switch();
            let question = format!("{finding}. What if all of {} fails?", self.grid.names.label(zone.id));
            return Advice::offer(question, switch.label, switch.command);
        }
        let all_clear = verdict.row.scope.all_clear(&finding);
        match (self.grid.new_balancer(), self.grid.new_coordinator()) {
            (Some(command), _) => Advice::offer(all_clear, "Add a balancer", command),
            (None, Some(command)) => Advice::offer(all_clear, "Add the coordinator", command),
            (None, None) => Advice::hint(all_clear),
        }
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
        Advice { is_remedy: advice.is_remedy, ..Advice::offer("", switch.label, switch.command) }
    }
}
