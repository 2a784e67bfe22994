//! Checks that everything the plan and the expectations refer to exists at that time.

use std::collections::BTreeSet;

use replicarium_engine::client::workload_file_name;
use replicarium_engine::sim::{ClientId, CoordinatorId, NodeId, ServerId, Time, ZoneId};
use replicarium_engine::text::quoted;
use replicarium_engine::world::{
    CLOCK_OFFSET_LIMIT_US, Command, CommandError, FileRequest, FirstCopies, Placement, ServiceOption, World,
};

use crate::condition::Condition;
use crate::error::Problem;
use crate::sections::service::ServiceForm;
use crate::validation::services::{check_balancer, check_balancer_timeout, service_problem};
use crate::validation::{acks, quorums};
use crate::{Highlight, Scenario, StepMoment, StoryStep};

/// The servers, zones and files that exist at some point of the plan.
struct Known<'a> {
    scenario: &'a Scenario,
    /// The number of servers so far, including removed ones.
    servers: usize,
    zones: BTreeSet<ZoneId>,
    files: BTreeSet<&'a str>,
    services: BTreeSet<&'a str>,
    removed_services: BTreeSet<&'a str>,
}

/// Finds the first inconsistency in a scenario.
///
/// `plan` has the field path of each planned command, and `expect` is that of the expectations.
pub(crate) fn check(
    scenario: &Scenario,
    services: &[ServiceForm],
    plan: &[String],
    expect: &str,
    steps: &[(usize, &StoryStep)],
) -> Result<(), Problem> {
    check_interpreter(scenario)?;
    quorums::check(scenario, plan)?;
    check_opening(scenario, services)?;
    acks::check(scenario, plan)?;
    crate::sections::ack_levels::check(scenario, plan)?;
    let settings = &scenario.settings;
    let mut known = Known {
        scenario,
        servers: settings.servers.len(),
        zones: settings.servers.iter().copied().collect(),
        files: scenario.files.iter().map(|(name, _, _)| name.as_str()).collect(),
        services: services.iter().map(|service| service.name.as_str()).collect(),
        removed_services: BTreeSet::new(),
    };
    let mut before = Time::ZERO;
    for (field, timed) in plan.iter().zip(&scenario.plan) {
        if timed.at < before {
            let message = format!("the time is out of order; the previous entry is at {before}");
            return Err(Problem::new(format!("{field}.time"), message));
        }
        if timed.at > Time::ZERO + scenario.until {
            return Err(Problem::new(
                format!("{field}.time"),
                "expected a time no later than `until`, the end of the run",
            ));
        }
        before = timed.at;
        known
            .check_command(&timed.command)
            .map_err(|(name, message)| Problem::new(format!("{field}.{name}"), message))?;
        known.learn(&timed.command);
    }
    for (number, expectation) in (1..).zip(&scenario.expectations) {
        known
            .check_condition(&expectation.condition)
            .map_err(|(name, message)| Problem::new(format!("{expect}[{number}].{name}"), message))?;
    }
    steps.iter().try_for_each(|(number, step)| known.check_step(step, &format!("step[{number}]")))
}

fn check_interpreter(scenario: &Scenario) -> Result<(), Problem> {
    if !scenario.settings.needs_interpreter() || replicarium_engine::replication::has_interpreter() {
        return Ok(());
    }
    let message = "a protocol in JavaScript needs the interpreter of the npm package (docs/install.md); use that package's \
                   command, or in a program `import \"replicarium/interpreter\"`";
    Err(Problem::new("protocol.name", message))
}

/// Checks the services, and writes the initial files to a scratch world to see whether it accepts them.
fn check_opening(scenario: &Scenario, services: &[ServiceForm]) -> Result<(), Problem> {
    let servers = scenario.settings.servers.len();
    let mut names = BTreeSet::new();
    for (number, service) in (1..).zip(services) {
        let field = format!("services[{number}]");
        if service.name.trim().is_empty() || !names.insert(&service.name) {
            return Err(Problem::new(format!("{field}.name"), "expected a unique service name"));
        }
        let Some(service) = service.settings() else { continue };
        let unique: BTreeSet<&ServerId> = service.servers.iter().collect();
        if service.servers.is_empty() || unique.len() < service.servers.len() {
            return Err(Problem::new(format!("{field}.servers"), "expected one or more servers, without duplicates"));
        }
        if let Some(unknown) = service.servers.iter().find(|server| usize::from(server.0) > servers) {
            let message = format!("there is no server {unknown}; the cluster has {servers}");
            return Err(Problem::new(format!("{field}.servers"), message));
        }
    }
    let mut world = World::new(scenario.settings.clone(), 0);
    for (number, command) in (1..).zip(scenario.opening()) {
        world.apply(command).map_err(|error| Problem::new(format!("files[{number}]"), error.to_string()))?;
    }
    for (number, service) in (1..).zip(services) {
        let declared = service.declared();
        let check = |checked: Result<(), String>, key| {
            checked.map_err(|message| Problem::new(format!("services[{number}].{key}"), message))
        };
        check(check_balancer(&declared.options, servers), "balancer")?;
        check(check_balancer_timeout(&declared.options), "balancer_time_out")?;
        for command in declared.commands() {
            world.apply(command).map_err(|error| service_problem(number, &error))?;
        }
    }
    Ok(())
}

type FieldError = (&'static str, String);

impl<'a> Known<'a> {
    fn learn(&mut self, command: &'a Command) {
        match command {
            Command::AddServer { zone } | Command::AddServerToTier { zone, .. } => {
                self.servers += 1;
                // Without a zone, it goes to an existing one.
                self.zones.extend(*zone);
            }
            Command::Write { file, .. }
            | Command::ByClient { request: FileRequest::Write { file, .. }, .. }
            | Command::WithOptions { request: FileRequest::Write { file, .. }, .. } => {
                self.files.insert(file);
            }
            Command::AddService { service, .. } => {
                self.services.insert(service);
            }
            Command::RemoveService { service } => {
                self.services.remove(service.as_str());
                self.removed_services.insert(service);
            }
            _ => {}
        }
    }

    fn server(&self, server: ServerId) -> Result<(), String> {
        if (1..=self.servers).contains(&usize::from(server.0)) {
            Ok(())
        } else {
            Err(format!("there is no server {server}; the cluster has {} servers at that time", self.servers))
        }
    }

    fn coordinator(&self, node: CoordinatorId) -> Result<(), String> {
        let count = self.scenario.settings.coordinators;
        if (1..=count).contains(&node.0) {
            Ok(())
        } else if count == 0 {
            Err("this cluster has no coordinator".to_owned())
        } else {
            Err(format!("there is no coordinator node {}; the coordinator has {count}", node.0))
        }
    }

    fn coordinator_servers(&self, servers: &[ServerId]) -> Result<(), String> {
        let nodes = usize::from(self.scenario.settings.coordinators);
        if servers.len() > nodes {
            return Err(CommandError::TooFewNodes { nodes, servers: servers.len() }.to_string());
        }
        for (index, server) in servers.iter().enumerate() {
            self.server(*server)?;
            if servers[..index].contains(server) {
                return Err(CommandError::SharedHost(*server).to_string());
            }
        }
        Ok(())
    }

    fn node(&self, node: NodeId) -> Result<(), String> {
        match node {
            NodeId::Server(server) => self.server(server),
            NodeId::Coordinator(node) => self.coordinator(node),
            NodeId::Client(ClientId(number)) => {
                let count = self.scenario.settings.clients.len();
                let exists = (1..=count).contains(&usize::from(number));
                if exists { Ok(()) } else { Err(format!("there is no client {number}; there are {count}")) }
            }
        }
    }

    fn two_nodes(&self, first: NodeId, second: NodeId) -> Result<(), String> {
        self.node(first)?;
        self.node(second)?;
        if first == second { Err(format!("there is no link from {first} to itself")) } else { Ok(()) }
    }

    fn zone(&self, zone: ZoneId) -> Result<(), String> {
        if self.zones.contains(&zone) { Ok(()) } else { Err(format!("{zone} has no servers")) }
    }

    fn file(&self, name: &str) -> Result<(), String> {
        let workloads = || self.scenario.settings.clients.iter().filter_map(|client| client.workload);
        let of_workload = || workloads().any(|one| (0..one.files).any(|index| workload_file_name(index) == name));
        if self.files.contains(name) || of_workload() {
            Ok(())
        } else {
            Err(format!("there is no file named {} at that time", quoted(name)))
        }
    }

    fn is_service(&self, name: &str) -> bool {
        self.services.contains(name)
    }

    fn service(&self, name: &str) -> Result<(), String> {
        if self.is_service(name) {
            Ok(())
        } else {
            Err(format!("there is no service named {} at that time", quoted(name)))
        }
    }

    fn instances(&self, count: u8) -> Result<(), String> {
        let (instances, servers) = (count.into(), self.servers);
        if instances > servers {
            Err(CommandError::TooManyInstances { instances, servers }.to_string())
        } else {
            Ok(())
        }
    }

    fn read_files(&self, options: &[ServiceOption]) -> Result<(), String> {
        options
            .iter()
            .try_for_each(|option| if let ServiceOption::Reads(Some(file)) = option { self.file(file) } else { Ok(()) })
    }

    fn tier(&self, name: &str) -> Result<(), String> {
        self.scenario.settings.tiers.find(name).map(drop).map_err(|error| error.to_string())
    }

    fn tiers(&self, options: &[ServiceOption]) -> Result<(), String> {
        let check = |option: &_| if let ServiceOption::Tier(Some(tier)) = option { self.tier(tier) } else { Ok(()) };
        options.iter().try_for_each(check)
    }

    fn check_service_command(&self, command: &Command) -> Result<(), FieldError> {
        let in_field = |field: &'static str, checked: Result<(), String>| checked.map_err(|message| (field, message));
        match command {
            Command::AddService { service, .. } if self.is_service(service) || self.file(service).is_ok() => {
                Err(("add_service.service", CommandError::NameTaken(service.clone()).to_string()))
            }
            Command::AddService { instances, servers, options, .. } => {
                in_field("add_service.instances", self.instances(*instances))?;
                in_field("add_service.servers", servers.iter().try_for_each(|server| self.server(*server)))?;
                in_field("add_service.tier", self.tiers(options))?;
                in_field("add_service.balancer", check_balancer(options, self.servers))?;
                in_field("add_service.balancer_time_out", check_balancer_timeout(options))?;
                in_field("add_service.reads", self.read_files(options))
            }
            Command::SetInstances { service, instances, server } => {
                in_field("set_instances.service", self.service(service))?;
                in_field("set_instances.instances", self.instances(*instances))?;
                in_field("set_instances.server", server.map_or(Ok(()), |server| self.server(server)))
            }
            Command::SetService { service, options } => {
                in_field("set_service.service", self.service(service))?;
                in_field("set_service.tier", self.tiers(options))?;
                in_field("set_service.balancer", check_balancer(options, self.servers))?;
                in_field("set_service.balancer_time_out", check_balancer_timeout(options))?;
                in_field("set_service.reads", self.read_files(options))
            }
            Command::RemoveService { service } => in_field("remove_service", self.service(service)),
            Command::SetTraffic { service, .. } => in_field("traffic.service", self.service(service)),
            Command::Call { service } => in_field("call", self.service(service)),
            Command::CallByClient { client, service } => {
                in_field("call.service", self.service(service))?;
                in_field("call.client", self.node(NodeId::Client(*client)))
            }
            _ => Ok(()),
        }
    }

    fn check_command(&self, command: &Command) -> Result<(), FieldError> {
        let in_field = |field: &'static str, checked: Result<(), String>| checked.map_err(|message| (field, message));
        let targets = |field| in_field(field, command.targets().into_iter().try_for_each(|node| self.node(node)));
        match command {
            Command::AddServer { .. }
            | Command::HealAll
            | Command::BeginChaos { .. }
            | Command::EndChaos
            | Command::EndPlan
            | Command::Restore { .. }
            | Command::Backup { .. } => Ok(()),
            // The values were range-checked during parsing, and the number of servers is not known yet.
            Command::SetPolicy { changes } => {
                let settings = &self.scenario.settings;
                let idle = settings.idle_rule(changes).map(|idle| {
                    CommandError::NoSuchRule { rule: idle.name(), protocol: settings.policy.files }.to_string()
                });
                in_field("policy", idle.map_or(Ok(()), Err))
            }
            Command::AddServerToTier { tier, .. } => in_field("add_server.tier", self.tier(tier)),
            Command::RemoveServer { .. } => targets("remove_server"),
            Command::Crash { .. } => targets("crash"),
            Command::CrashProcess { .. } => targets("crash_process"),
            Command::Kill { .. } => targets("kill"),
            Command::Restart { .. } => targets("restart"),
            Command::Pause { .. } => targets("pause"),
            Command::Resume { .. } => targets("resume"),
            Command::Wipe { .. } => targets("wipe"),
            Command::ForceTimeout { .. } => targets("force_timeout"),
            Command::ForceConfiguration { .. } => targets("force_configuration"),
            Command::DropMessage { from, to, .. } => in_field("drop_message", self.two_nodes(*from, *to)),
            Command::TakeOver { file, .. } if self.is_service(file) => targets("take_over.server"),
            Command::TakeOver { file, .. } => {
                targets("take_over.server").and(in_field("take_over.file", self.file(file)))
            }
            Command::Promote { .. } => targets("promote"),
            Command::SetWorkload { client, .. } => in_field("workload.client", self.node(NodeId::Client(*client))),
            Command::Write { file, placement, .. } => {
                let server = match placement {
                    Placement::OneServer(server)
                    | Placement::Adjustable(FirstCopies::OneServer(server) | FirstCopies::Including(server, _)) => {
                        self.server(*server)
                    }
                    Placement::EveryServer | Placement::Ring { .. } | Placement::Adjustable(_) => Ok(()),
                };
                in_field("write.copies", server)?;
                let is_service = self.is_service(file);
                let message = format!("{} is the name of a service", quoted(file));
                in_field("write.file", if is_service { Err(message) } else { check_name(file) })
            }
            Command::Read { file, .. } => in_field("read.file", self.file(file)).and(targets("read.from")),
            Command::ByClient { client, via, request } | Command::WithOptions { client, via, request, .. } => {
                self.check_client_and_via(*client, *via, request)?;
                self.check_command(&command.plain())
            }
            Command::Delete { file } => in_field("delete", self.file(file)),
            Command::Call { .. }
            | Command::CallByClient { .. }
            | Command::AddService { .. }
            | Command::RemoveService { .. }
            | Command::SetInstances { .. }
            | Command::SetService { .. }
            | Command::SetTraffic { .. } => self.check_service_command(command),
            Command::RestoreFile { file, .. } => in_field("restore.file", self.file(file)),
            Command::SetCopies { file, .. } => {
                targets("set_copies.server").and(in_field("set_copies.file", self.file(file)))
            }
            Command::Rot { file, .. } => targets("rot.server").and(in_field("rot.file", self.file(file))),
            Command::SetDisk { .. } => targets("disk.server"),
            Command::SkewClock { offset_us, .. } => {
                targets("clock.server")?;
                let is_offset = offset_us.unsigned_abs() <= CLOCK_OFFSET_LIMIT_US.unsigned_abs();
                let message = || "expected at most an hour".to_owned();
                in_field("clock.offset", if is_offset { Ok(()) } else { Err(message()) })
            }
            Command::CutLink { first, second } => in_field("cut", self.two_nodes(*first, *second)),
            Command::HealLink { first, second } => in_field("heal", self.two_nodes(*first, *second)),
            Command::CutOneWay { from, to } => in_field("cut_one_way", self.two_nodes(*from, *to)),
            Command::Partition { side, .. } => {
                targets("partition.side")?;
                let empty = side.is_empty().then(|| "expected one or more nodes".to_owned());
                in_field("partition.side", empty.map_or(Ok(()), Err))
            }
            Command::SetLink { from, to, .. } => in_field("link", self.two_nodes(*from, *to)),
            Command::ZoneOutage { zone } => in_field("zone_outage", self.zone(*zone)),
            Command::ZoneReturn { zone } => in_field("zone_return", self.zone(*zone)),
            Command::CrashCoordinator { .. } => targets("crash_coordinator"),
            Command::RestartCoordinator { .. } => targets("restart_coordinator"),
            Command::PlaceCoordinator { servers } => in_field("place_coordinator", self.coordinator_servers(servers)),
        }
    }

    fn check_client_and_via(
        &self,
        client: ClientId,
        via: Option<ServerId>,
        request: &FileRequest,
    ) -> Result<(), FieldError> {
        let (of_client, of_via) = match request {
            FileRequest::Write { .. } => ("write.client", "write.via"),
            FileRequest::Read { .. } => ("read.client", "read.via"),
            FileRequest::Delete { .. } => ("delete.client", "delete.via"),
            FileRequest::Edit { file, edit } => {
                self.file(file).map_err(|message| ("edit", message))?;
                let settings = &self.scenario.settings;
                let protocol = settings.group_of_file(file, Placement::EveryServer).protocol;
                let data_type = protocol.description(&settings.policy).data_type();
                if let Some(data_type) = data_type.filter(|data_type| *data_type != edit.data_type()) {
                    let is = data_type.noun();
                    let needed = edit.data_type().noun();
                    return Err((
                        "edit",
                        format!("expected an edit for a {is}, which this file is, not for a {needed}"),
                    ));
                }
                ("edit.client", "edit.via")
            }
            FileRequest::Merge { file, .. } => {
                self.file(file).map_err(|message| ("merge", message))?;
                ("merge.client", "merge.via")
            }
        };
        self.node(NodeId::Client(client)).map_err(|message| (of_client, message))?;
        via.map_or(Ok(()), |server| self.server(server)).map_err(|message| (of_via, message))
    }

    fn check_step(&self, step: &StoryStep, field: &str) -> Result<(), Problem> {
        if matches!(step.moment, StepMoment::Time(time) if time > self.scenario.until) {
            return Err(Problem::new(
                format!("{field}.time"),
                "expected a time no later than `until`, the end of the run",
            ));
        }
        if let StepMoment::Event { node: Some(node), .. } = step.moment {
            self.node(node).map_err(|message| Problem::new(format!("{field}.node"), message))?;
        }
        for (number, highlight) in (1..).zip(&step.highlight) {
            let checked = match highlight {
                Highlight::Node(node) => self.node(*node),
                Highlight::File(name) => {
                    self.file(name).map_err(|_| format!("there is no server, client or file named {}", quoted(name)))
                }
            };
            checked.map_err(|message| Problem::new(format!("{field}.highlight[{number}]"), message))?;
        }
        (1..).zip(&step.conditions).try_for_each(|(number, condition)| {
            self.check_condition(condition)
                .map_err(|(name, message)| Problem::new(format!("{field}.expect[{number}].{name}"), message))
        })
    }

    fn check_condition(&self, condition: &Condition) -> Result<(), FieldError> {
        let of_file = |file: &str| self.file(file).map_err(|message| ("file", message));
        let of_server = |server: ServerId| self.server(server).map_err(|message| ("server", message));
        match condition {
            Condition::Verdict { file: Some(name), .. } if self.is_service(name) && self.file(name).is_err() => Err((
                "file",
                format!("{name} is a service; expect its verdict as in service = {name:?}, verdict = \"up\""),
            )),
            // The condition may be checked before the removal.
            Condition::ServiceVerdict { service, .. } | Condition::CriticalZones { service, .. }
                if self.removed_services.contains(service.as_str()) =>
            {
                Ok(())
            }
            Condition::ServiceVerdict { service, .. } => self.service(service).map_err(|message| ("service", message)),
            Condition::CriticalZones { service, zones } => {
                self.service(service).map_err(|message| ("service", message))?;
                zones.iter().try_for_each(|zone| self.zone(*zone)).map_err(|message| ("critical_zones", message))
            }
            Condition::Verdict { file: Some(file), .. }
            | Condition::Consistency { file: Some(file), .. }
            | Condition::Acknowledged { file, .. }
            | Condition::Read { file, .. }
            | Condition::Restorable { file, .. }
            | Condition::Copies { file, .. } => of_file(file),
            Condition::Health { file, server, .. }
            | Condition::Text { file, server, .. }
            | Condition::Version { file, server, .. } => {
                of_file(file)?;
                of_server(*server)
            }
            Condition::Status { server, .. }
            | Condition::Log { server, .. }
            | Condition::Committed { server, .. }
            | Condition::ServerEpoch { server, .. } => of_server(*server),
            Condition::Primary(Some(server)) => self.server(*server).map_err(|message| ("primary", message)),
            Condition::InSync(servers) => {
                let unknown = servers.iter().find_map(|server| self.server(*server).err());
                unknown.map_or(Ok(()), |message| Err(("in_sync", message)))
            }
            Condition::Verdict { file: None, .. }
            | Condition::Consistency { file: None, .. }
            | Condition::Primary(None)
            | Condition::Primaries(_)
            | Condition::Epoch(_)
            | Condition::Availability { .. }
            | Condition::Recovery { .. }
            | Condition::Latency { .. }
            | Condition::Count { .. } => Ok(()),
        }
    }
}

/// Duplicates the world's rule, so that a plan is rejected before it runs.
fn check_name(name: &str) -> Result<(), String> {
    let length = name.chars().count();
    let is_good = (1..=60).contains(&length) && !name.trim().is_empty() && !name.chars().any(char::is_control);
    if is_good { Ok(()) } else { Err("a file name must have 1 to 60 characters and no control characters".to_owned()) }
}
