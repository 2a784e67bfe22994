//! Formats the commands about services.

use replicarium_engine::notation::exact;
use replicarium_engine::sim::ServerId;
use replicarium_engine::world::{Command, ServiceOption};

use super::toml_string;
use crate::sections::service::UNLIMITED;
use crate::syntax::keywords::{ReadTargetWord, ServiceModeWord};

/// None for any other command.
pub(super) fn text(command: &Command) -> Option<String> {
    let service = toml_string(command.service()?);
    let mut fields = vec![format!("service = {service}")];
    let keyword = match command {
        Command::Call { .. } => return Some(format!("call = {service}")),
        Command::RemoveService { .. } => return Some(format!("remove_service = {service}")),
        Command::CallByClient { client, .. } => {
            fields.push(format!("client = \"client {}\"", client.0));
            "call"
        }
        Command::AddService { instances, servers, options, .. } => {
            fields.push(format!("instances = {instances}"));
            fields.extend((!servers.is_empty()).then(|| format!("servers = {}", server_list(servers))));
            fields.extend(option_fields(options)?);
            "add_service"
        }
        Command::SetInstances { instances, server, .. } => {
            fields.push(format!("instances = {instances}"));
            fields.extend(server.map(|server| format!("server = \"{server}\"")));
            "set_instances"
        }
        Command::SetService { options, .. } => {
            fields.extend(option_fields(options)?);
            "set_service"
        }
        Command::SetTraffic { calls_per_second, .. } => {
            fields.push(format!("rate = {calls_per_second}"));
            "traffic"
        }
        _ => return None,
    };
    Some(format!("{keyword} = {{ {} }}", fields.join(", ")))
}

fn server_list(servers: &[ServerId]) -> String {
    let servers: Vec<String> = servers.iter().map(|server| format!("\"{server}\"")).collect();
    format!("[{}]", servers.join(", "))
}

/// A table has each key once, so an option that is repeated keeps only its last value.
fn option_fields(options: &[ServiceOption]) -> Option<Vec<String>> {
    let is_repeated = |index: usize| {
        let kind = core::mem::discriminant(&options[index]);
        options[index + 1..].iter().any(|later| core::mem::discriminant(later) == kind)
    };
    (0..options.len()).filter(|index| !is_repeated(*index)).map(|index| option_field(&options[index])).collect()
}

fn option_field(option: &ServiceOption) -> Option<String> {
    Some(match option {
        ServiceOption::Mode(protocol) => format!("mode = \"{}\"", ServiceModeWord(*protocol).word()),
        ServiceOption::Reads(file) => format!("reads = {}", toml_string(file.as_deref().unwrap_or_default())),
        ServiceOption::ReadFrom(target) => format!("read_from = \"{}\"", ReadTargetWord::word_of(*target)),
        ServiceOption::Capacity(Some(rate)) => format!("capacity = {rate}"),
        ServiceOption::Capacity(None) => format!("capacity = \"{UNLIMITED}\""),
        ServiceOption::Queue(length) => format!("queue = {length}"),
        ServiceOption::Balancer(servers) => format!("balancer = {}", server_list(servers)),
        ServiceOption::BalancerTimeout(timeout) => format!("balancer_time_out = \"{}\"", exact(*timeout)),
        ServiceOption::Tier(tier) => format!("tier = {}", toml_string(tier.as_deref().unwrap_or_default())),
        _ => return None,
    })
}
