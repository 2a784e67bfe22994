//! The changes that help a service: more instances, shared load, a longer queue, and reads from the primary.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::replication::{Price, ProtocolKind};
use replicarium_engine::world::{Command, ServiceDescription, ServiceOption};
use replicarium_scenario::{Override, Scenario};

/// How many more instances are tried, beyond those that the traffic needs.
const SPARE_INSTANCES: usize = 2;
/// The queues that are tried against bursts of calls.
const LONGER_QUEUES: [u16; 2] = [100, 1_000];

/// A change of one service.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ServiceChange {
    /// Run so many instances.
    Instances(u8),
    /// Let all instances take calls.
    ShareLoad,
    /// Let so many calls wait at each instance.
    Queue(u16),
}

impl ServiceChange {
    /// One instance more than there are servers is tried together with a server.
    pub(crate) fn candidates(service: &ServiceDescription, servers: usize) -> Vec<Self> {
        let mut changes = Vec::new();
        // A queue only postpones the overload of too few instances.
        if service.can_be_overloaded() && needed_instances(service) <= service.active.len() {
            changes.extend(LONGER_QUEUES.into_iter().filter(|length| *length > service.queue).map(Self::Queue));
        }
        changes.extend((!service.shares_load).then_some(Self::ShareLoad));
        changes.extend(more_instances(service, servers, SPARE_INSTANCES).map(Self::Instances));
        changes
    }

    /// Changes a scenario's declaration of the service.
    pub(super) fn apply(self, scenario: &mut Scenario, service: &str) {
        let Some(index) = scenario.services.iter().position(|declared| declared.name == service) else { return };
        let declared = &mut scenario.services[index];
        let listed = &mut scenario.settings.services;
        self.set_option(&mut declared.options);
        let (key, value) = match self {
            Self::Instances(instances) => {
                listed.retain(|other| other.name != service);
                declared.instances = Some(instances);
                ("instances", instances.to_string())
            }
            Self::ShareLoad => {
                if let Some(settings) = listed.iter_mut().find(|other| other.name == service) {
                    settings.protocol = ProtocolKind::service_mode(true);
                }
                ("mode", "active-active".to_owned())
            }
            Self::Queue(length) => ("queue", length.to_string()),
        };
        scenario.overrides.push(Override { key: format!("services[{}].{key}", index + 1), value });
    }

    /// The equivalent of a command about the service in the changed run.
    pub(super) fn translate(self, mut command: Command) -> Command {
        match (self, &mut command) {
            (Self::Instances(least), Command::AddService { instances, .. }) => *instances = least.max(*instances),
            // The server that was to gain an instance may have one by now, and would lose it.
            (Self::Instances(least), Command::SetInstances { instances, server, .. }) if *instances <= least => {
                *instances = least;
                *server = None;
            }
            (_, Command::AddService { options, .. } | Command::SetService { options, .. }) => self.set_option(options),
            _ => {}
        }
        command
    }

    /// The command that makes it in a running cluster.
    pub(super) fn command(self, service: String) -> Command {
        if let Self::Instances(instances) = self {
            return Command::SetInstances { service, instances, server: None };
        }
        self.translate(Command::SetService { service, options: Vec::new() })
    }

    fn set_option(self, options: &mut Vec<ServiceOption>) {
        match self {
            Self::Instances(_) => {}
            Self::ShareLoad => {
                options.retain(|option| !matches!(option, ServiceOption::Mode(_)));
                options.insert(0, ServiceOption::active_active());
            }
            Self::Queue(length) => {
                options.retain(|option| !matches!(option, ServiceOption::Queue(_)));
                options.push(ServiceOption::Queue(length));
            }
        }
    }

    pub(super) const fn price(self) -> (Price, u8) {
        match self {
            Self::Instances(instances) => (Price::Disks, instances),
            Self::ShareLoad => (Price::Load, 0),
            Self::Queue(_) => (Price::Waiting, 0),
        }
    }

    pub(super) fn clause(self) -> String {
        match self {
            Self::Instances(instances) => format!("run {instances} instances"),
            Self::ShareLoad => "share the load".to_owned(),
            Self::Queue(length) => format!("let {length} calls wait at each instance"),
        }
    }

    pub(super) const fn cost(self) -> &'static str {
        match self {
            Self::Instances(_) => "more servers that run the service",
            Self::ShareLoad => "no idle standby, so a failure takes capacity away",
            Self::Queue(_) => "longer waits while the service is busy",
        }
    }
}

pub(crate) fn wanted_instances(service: &ServiceDescription) -> usize {
    service.wanted.map_or(service.servers.len(), usize::from)
}

fn needed_instances(service: &ServiceDescription) -> usize {
    service.capacity.map_or(0, |capacity| service.calls_per_second.div_ceil(capacity)) as usize
}

/// The larger numbers of instances that serve the traffic, with up to so many spare ones.
pub(crate) fn more_instances(
    service: &ServiceDescription,
    servers: usize,
    spares: usize,
) -> impl Iterator<Item = u8> + use<> {
    let now = wanted_instances(service);
    let needed = needed_instances(service);
    ((now + 1).max(needed)..=(now.max(needed) + spares).min(servers + 1)).filter_map(|count| u8::try_from(count).ok())
}

/// Makes every declared service read from the primary.
pub(super) fn read_from_primary(scenario: &mut Scenario) {
    let is_changed = |command: &&Command| from_primary((*command).clone()) != **command;
    let commands = scenario.service_commands();
    let reading_replicas: Vec<&str> = commands.iter().filter(is_changed).filter_map(Command::service).collect();
    for (number, declared) in (1..).zip(&mut scenario.services) {
        if reading_replicas.contains(&declared.name.as_str()) {
            send_reads_to_primary(&mut declared.options);
            let key = format!("services[{number}].read_from");
            scenario.overrides.push(Override { key, value: "primary".to_owned() });
        }
    }
}

pub(super) fn from_primary(mut command: Command) -> Command {
    if let Command::AddService { options, .. } | Command::SetService { options, .. } = &mut command {
        send_reads_to_primary(options);
    }
    command
}

fn send_reads_to_primary(options: &mut [ServiceOption]) {
    for option in options {
        if let ServiceOption::ReadFrom(target) = option {
            *target = ReadTarget::Primary;
        }
    }
}
