//! Commands that add, change and remove services, and the placement of their instances.

use std::sync::Arc;

use crate::event::EventKind;
use crate::replication::{GroupPlacement, GroupSpec, Incarnation, ProtocolKind};
use crate::sim::{CoordinatorId, FileId, GroupId, ServerId, TierId};
use crate::text::listed;
use crate::world::command::error::{
    CALLS_PER_SECOND_LIMIT, CommandError, FILES_LIMIT, SERVICES_IN_RUN_LIMIT, SERVICES_LIMIT, is_valid_name,
};
use crate::world::command::services::ServiceOption;
use crate::world::engine::World;
use crate::world::requests::CLIENT;
use crate::world::settings::ServiceSettings;
use crate::world::state::due::Due;
use crate::world::state::services::ServiceState;

impl World {
    pub(super) fn add_service(
        &mut self,
        name: &str,
        instances: u8,
        named: &[ServerId],
        options: &[ServiceOption],
    ) -> Result<(), CommandError> {
        self.check_new_service(name)?;
        self.check_service_options(options)?;
        let tier = self.chosen_tier(options, None)?;
        let servers = self.planner().first_instances(instances, named, tier)?;
        self.ensure_coordinator();
        let protocol = chosen_mode(options).unwrap_or(ProtocolKind::service_mode(false));
        let group = self.add_group(&GroupSpec { placement: GroupPlacement::Fixed(servers.clone()), protocol, tier });
        let file = self.cluster.catalogue.add_service(name, group);
        let settings = ServiceSettings { name: name.to_owned(), protocol, servers: servers.clone() };
        Arc::make_mut(&mut self.cluster.settings).services.push(settings);
        self.service_state(file, group).wanted = Some(instances);
        self.announce_instances(file, servers);
        self.apply_service_options(file, group, options);
        self.plan_replacement_of_killed_instances();
        Ok(())
    }

    fn check_new_service(&self, name: &str) -> Result<(), CommandError> {
        let catalogue = &self.cluster.catalogue;
        if !is_valid_name(name) {
            Err(CommandError::BadServiceName)
        } else if catalogue.find(name).is_some() {
            Err(CommandError::NameTaken(name.to_owned()))
        } else if self.cluster.settings.services.len() >= SERVICES_LIMIT
            || catalogue.services().count() >= SERVICES_IN_RUN_LIMIT
        {
            Err(CommandError::TooManyServices)
        } else if catalogue.len() >= FILES_LIMIT {
            Err(CommandError::TooManyFiles)
        } else {
            Ok(())
        }
    }

    fn check_service_options(&self, options: &[ServiceOption]) -> Result<(), CommandError> {
        for option in options {
            option.check()?;
            if let ServiceOption::Balancer(servers) = option {
                self.check_balancer_servers(servers)?;
            }
            if let ServiceOption::Reads(Some(name)) = option {
                let file = self.cluster.catalogue.find(name).ok_or_else(|| CommandError::NoFileToRead(name.clone()))?;
                self.cluster.not_a_service(file, name)?;
            }
        }
        Ok(())
    }

    /// The tier of a service that has the `present` one, once these options apply.
    fn chosen_tier(&self, options: &[ServiceOption], present: Option<TierId>) -> Result<Option<TierId>, CommandError> {
        options.iter().try_fold(present, |tier, option| match option {
            ServiceOption::Tier(name) => name.as_ref().map(|name| self.cluster.settings.tiers.find(name)).transpose(),
            _ => Ok(tier),
        })
    }

    /// A service needs a coordinator to watch its instances, even if the protocol of the files has none.
    fn ensure_coordinator(&mut self) {
        if self.cluster.settings.coordinators > 0 {
            return;
        }
        Arc::make_mut(&mut self.cluster.settings).coordinators = 1;
        self.cluster.clients.set_coordinators(1);
        let servers: Vec<_> = self.cluster.servers.iter().map(|(id, server)| (id, server.zone())).collect();
        self.place_coordinators(&servers);
        let losses = self.cluster.network.keep_isolated(self.now, CoordinatorId(1).into());
        self.emit_all(losses);
    }

    /// A service that only the settings list gets its state, and its router, with the first command that changes it.
    fn service_state(&mut self, file: FileId, group: GroupId) -> &mut ServiceState {
        if !self.cluster.services.all.contains_key(&file) {
            self.with_coordinators(|node, _, _| node.check_health(group));
            self.cluster.clients.set_route(group, ServiceState::new(group).queue_wait());
        }
        self.cluster.services.all.entry(file).or_insert_with(|| ServiceState::new(group))
    }

    pub(super) fn set_service(&mut self, name: &str, options: &[ServiceOption]) -> Result<(), CommandError> {
        let (file, group) = self.cluster.find_service(name)?;
        self.check_service_options(options)?;
        let tier = self.chosen_tier(options, self.cluster.tier(group))?;
        if tier != self.cluster.tier(group) {
            self.planner().check_tier_change(file, tier)?;
            self.cluster.catalogue.set_tier(group, tier);
        }
        self.apply_service_options(file, group, options);
        Ok(())
    }

    fn apply_service_options(&mut self, file: FileId, group: GroupId, options: &[ServiceOption]) {
        if options.is_empty() {
            return;
        }
        self.emit_as_cause(EventKind::ServiceChanged { file, options: listed(options) });
        for option in options {
            let named =
                if let ServiceOption::Reads(Some(name)) = option { self.cluster.catalogue.find(name) } else { None };
            let state = self.service_state(file, group);
            match *option {
                ServiceOption::Mode(_) | ServiceOption::Tier(_) => {}
                ServiceOption::Reads(_) => state.reads = named,
                ServiceOption::ReadFrom(target) => state.read_from = target,
                ServiceOption::Capacity(capacity) => state.capacity = capacity,
                ServiceOption::Queue(length) => state.queue = length,
                ServiceOption::Balancer(ref servers) => state.balancer_servers.clone_from(servers),
                ServiceOption::BalancerTimeout(timeout) => state.balancer_timeout = Some(timeout),
            }
        }
        let queue_wait = self.service_state(file, group).queue_wait();
        self.cluster.clients.set_route(group, queue_wait);
        if options.iter().any(|option| matches!(option, ServiceOption::Balancer(_))) {
            self.rearrange_balancer(file);
        }
        if let Some(protocol) = chosen_mode(options) {
            self.change_service_group(file, |service| service.protocol = protocol);
        }
    }

    pub(super) fn set_instances(&mut self, name: &str, count: u8, named: Option<ServerId>) -> Result<(), CommandError> {
        let (file, group) = self.cluster.find_service(name)?;
        let servers = self.planner().change_of_instances(name, group, count, named)?;
        let was_listed = self.service_state(file, group).wanted.replace(count).is_none();
        self.assign_instances(file, servers);
        if was_listed {
            self.plan_replacement_of_killed_instances();
        }
        Ok(())
    }

    pub(super) fn remove_service(&mut self, name: &str) -> Result<(), CommandError> {
        let (file, group) = self.cluster.find_service(name)?;
        self.emit_as_cause(EventKind::ServiceRemoved { file });
        *self.service_state(file, group) = ServiceState::new(group);
        self.cluster.clients.set_balancer(group, None);
        self.change_service_group(file, |service| service.servers.clear());
        Arc::make_mut(&mut self.cluster.settings).services.retain(|service| service.name != name);
        self.cluster.catalogue.remove_service(name);
        self.cluster.services.all.remove(&file);
        Ok(())
    }

    pub(super) fn set_traffic(&mut self, name: &str, calls_per_second: u32) -> Result<(), CommandError> {
        let (file, group) = self.cluster.find_service(name)?;
        if calls_per_second > CALLS_PER_SECOND_LIMIT {
            return Err(CommandError::BadTraffic(calls_per_second));
        }
        self.emit_as_cause(EventKind::TrafficChanged { file, calls_per_second });
        let streams = self.streams;
        let now = self.now;
        if let Some(at) = self.service_state(file, group).set_traffic(calls_per_second, CLIENT, streams, now) {
            self.queue.push(at, Due::Traffic(file));
        }
        Ok(())
    }

    /// Adapts each service to the present servers. The server `leaving` is about to be drained.
    pub(super) fn reassign_instances(&mut self, leaving: Option<ServerId>) {
        let cause = self.log.cause();
        for file in self.cluster.services.placed().collect::<Vec<_>>() {
            if let Some(servers) = self.planner().moved_instances(file, leaving) {
                self.assign_instances(file, servers);
                self.log.set_cause(cause);
            }
        }
    }

    fn assign_instances(&mut self, file: FileId, servers: Vec<ServerId>) {
        debug_assert!(self.cluster.services.all[&file].wanted.is_some(), "listed instances never move");
        self.announce_instances(file, servers.clone());
        self.change_service_group(file, |service| service.servers = servers);
    }

    fn announce_instances(&mut self, file: FileId, mut servers: Vec<ServerId>) {
        servers.sort_unstable();
        self.emit_as_cause(EventKind::InstancesPlaced { file, servers });
    }

    /// Changes a service in the settings, in the catalogue and at the coordinator.
    fn change_service_group(&mut self, file: FileId, change: impl FnOnce(&mut ServiceSettings)) {
        let group = self.cluster.catalogue.group(file).expect("a service has a group");
        let name = self.cluster.catalogue.name_shared(file);
        let tier = self.cluster.tier(group);
        let mut services = Arc::make_mut(&mut self.cluster.settings).services.iter_mut();
        let service = services.find(|service| *service.name == *name).expect("the settings list every service");
        change(service);
        debug_assert!(
            service.servers.iter().enumerate().all(|(index, server)| !service.servers[..index].contains(server)),
            "a server has at most one instance of a service"
        );
        let placement = GroupPlacement::Fixed(service.servers.clone());
        let spec = GroupSpec { placement, protocol: service.protocol, tier };
        self.cluster.catalogue.set_spec(group, spec.clone());
        self.with_coordinators(|node, now, out| node.change_group(now, group, spec.clone(), out));
    }

    fn plan_replacement_of_killed_instances(&mut self) {
        for server in self.cluster.servers.ids().filter(|server| self.cluster.is_killed(*server)).collect::<Vec<_>>() {
            self.plan_replacement_of_instances(server);
        }
    }

    /// The repair delay begins once a failover has had its time, so that rerouting always comes first.
    pub(super) fn plan_replacement_of_instances(&mut self, id: ServerId) {
        let settings = &self.cluster.settings;
        if let Some(server) = self.cluster.servers.get(id)
            && self.cluster.services.placed().next().is_some()
        {
            let at = self.now + settings.detection_time() + settings.policy.control.repair_after;
            self.queue.push(at, Due::ReplaceInstances { server: id, incarnation: server.incarnation() });
        }
    }

    pub(crate) fn replace_instances(&mut self, id: ServerId, incarnation: Incarnation) {
        if !self.cluster.services.replaces_none && self.current(id, incarnation).is_some() {
            self.cluster.services.given_up.insert(id);
            self.reassign_instances(None);
        }
    }

    /// Ends the repair delay of every killed instance that waits for its replacement. Returns whether there was one.
    pub(crate) fn replace_instances_now(&mut self) -> bool {
        let is_awaited = self.cluster.services.placed().any(|file| self.planner().awaited_replacement(file).is_some());
        if is_awaited {
            let killed: Vec<ServerId> = self.cluster.servers.ids().filter(|id| self.cluster.is_killed(*id)).collect();
            self.cluster.services.given_up.extend(killed);
            self.reassign_instances(None);
        }
        is_awaited
    }

    /// From now on no killed instance is replaced. A trial then shows what visitors get until the replacement.
    pub fn stop_replacing_instances(&mut self) {
        self.cluster.services.replaces_none = true;
    }
}

fn chosen_mode(options: &[ServiceOption]) -> Option<ProtocolKind> {
    options
        .iter()
        .rev()
        .find_map(|option| if let ServiceOption::Mode(protocol) = option { Some(*protocol) } else { None })
}
