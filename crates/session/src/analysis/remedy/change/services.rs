//! The changes that help a service: more instances, shared load, a longer queue, and reads from the primary.

use replicarium_engine::client::ReadTarget;
use replicarium_engine::replication::ProtocolKind;
use replicarium_engine::world::{Command, ServiceDescription, ServiceOption};
use replicarium_scenario::{Override, Scenario};

use super::RemedyChange;

/// How many more instances are tried, beyond those that the traffic needs.
const SPARE_INSTANCES: usize = 2;
/// The queues that are tried against bursts of calls.
const LONGER_QUEUES: [u16; 2] = [100, 1_000];

/// One instance more than there are servers is tried together with a server.
pub(crate) fn candidates(service: &ServiceDescription, servers: usize) -> Vec<RemedyChange> {
    with_spares(service, servers, SPARE_INSTANCES)
}

/// The same with up to so many spare instances.
pub(crate) fn with_spares(service: &ServiceDescription, servers: usize, spares: usize) -> Vec<RemedyChange> {
    let now = service.wanted.map_or(service.servers.len(), usize::from);
    let needed = service.capacity.map_or(0, |capacity| service.calls_per_second.div_ceil(capacity)) as usize;
    let counts = (now + 1).max(needed)..=(now.max(needed) + spares).min(servers + 1);
    let more = counts.filter_map(|count| Some(RemedyChange::Instances { instances: u8::try_from(count).ok()? }));
    let mut changes = Vec::new();
    // A queue only postpones the overload of too few instances.
    if service.can_be_overloaded() && needed <= service.active.len() {
        let longer = LONGER_QUEUES.into_iter().filter(|length| *length > service.queue);
        changes.extend(longer.map(|length| RemedyChange::Queue { length }));
    }
    if !service.shares_load {
        changes.push(RemedyChange::ShareLoad);
    }
    changes.extend(more);
    changes
}

/// Changes a scenario's declaration of a service. Reads go to the primary in all of them.
pub(crate) fn apply(change: RemedyChange, scenario: &mut Scenario, service: Option<&str>) {
    let reading_replicas = declared_to_read_replicas(scenario);
    for (number, declared) in (1..).zip(&mut scenario.services) {
        let is_subject = Some(declared.name.as_str()) == service;
        let listed = &mut scenario.settings.services;
        let (key, value) = match change {
            RemedyChange::Instances { instances } if is_subject => {
                listed.retain(|other| other.name != declared.name);
                declared.instances = Some(instances);
                ("instances", instances.to_string())
            }
            RemedyChange::ShareLoad if is_subject => {
                if let Some(settings) = listed.iter_mut().find(|other| other.name == declared.name) {
                    settings.protocol = ProtocolKind::service_mode(true);
                }
                share_load(&mut declared.options);
                ("mode", "active-active".to_owned())
            }
            RemedyChange::Queue { length } if is_subject => {
                set_queue(&mut declared.options, length);
                ("queue", length.to_string())
            }
            RemedyChange::ReadFromPrimary if reading_replicas.contains(&declared.name) => {
                read_from_primary(&mut declared.options);
                ("read_from", "primary".to_owned())
            }
            _ => continue,
        };
        scenario.overrides.push(Override { key: format!("services[{number}].{key}"), value });
    }
}

pub(super) fn declared_to_read_replicas(scenario: &Scenario) -> Vec<String> {
    let is_changed = |command: &&Command| from_primary((*command).clone()) != **command;
    scenario.service_commands().iter().filter(is_changed).filter_map(Command::service).map(str::to_owned).collect()
}

pub(super) fn from_primary(mut command: Command) -> Command {
    if let Command::AddService { options, .. } | Command::SetService { options, .. } = &mut command {
        read_from_primary(options);
    }
    command
}

/// The equivalent of a command about the service in the changed run.
pub(crate) fn translate(change: RemedyChange, mut command: Command) -> Command {
    match (change, &mut command) {
        (RemedyChange::Instances { instances: least }, Command::AddService { instances, .. }) => {
            *instances = least.max(*instances);
        }
        // The server that was to gain an instance may have one by now, and would lose it.
        (RemedyChange::Instances { instances: least }, Command::SetInstances { instances, server, .. })
            if *instances <= least =>
        {
            *instances = least;
            *server = None;
        }
        (RemedyChange::ShareLoad, Command::AddService { options, .. } | Command::SetService { options, .. }) => {
            share_load(options);
        }
        (RemedyChange::Queue { length }, Command::AddService { options, .. } | Command::SetService { options, .. }) => {
            set_queue(options, length);
        }
        _ => {}
    }
    command
}

fn read_from_primary(options: &mut [ServiceOption]) {
    for option in options {
        if let ServiceOption::ReadFrom(target) = option {
            *target = ReadTarget::Primary;
        }
    }
}

fn share_load(options: &mut Vec<ServiceOption>) {
    options.retain(|option| !matches!(option, ServiceOption::Mode(_)));
    options.insert(0, ServiceOption::active_active());
}

fn set_queue(options: &mut Vec<ServiceOption>, length: u16) {
    options.retain(|option| !matches!(option, ServiceOption::Queue(_)));
    options.push(ServiceOption::Queue(length));
}
