//! Checks of a service's options, and the field that is to blame if a declared service is refused.

use replicarium_engine::text::quoted;
use replicarium_engine::world::{CommandError, ServiceOption};

use crate::error::Problem;

pub(super) fn check_balancer(options: &[ServiceOption], server_count: usize) -> Result<(), String> {
    for option in options {
        let ServiceOption::Balancer(servers) = option else { continue };
        option.check().map_err(|error| error.to_string())?;
        if let Some(unknown) = servers.iter().find(|server| !(1..=server_count).contains(&usize::from(server.0))) {
            return Err(format!("there is no server {unknown}; the cluster has {server_count} servers at that time"));
        }
    }
    Ok(())
}

pub(super) fn check_balancer_timeout(options: &[ServiceOption]) -> Result<(), String> {
    let mut timeouts = options.iter().filter(|option| matches!(option, ServiceOption::BalancerTimeout(_)));
    timeouts.try_for_each(ServiceOption::check).map_err(|error| error.to_string())
}

pub(super) fn service_problem(number: usize, error: &CommandError) -> Problem {
    let (key, message) = match error {
        CommandError::NoFileToRead(file) => ("reads", format!("expected one of the [[files]], not {}", quoted(file))),
        CommandError::TooManyInstances { .. } | CommandError::TierTooSmall { .. } => ("instances", error.to_string()),
        CommandError::NoSuchTier { .. } => ("tier", error.to_string()),
        CommandError::NameTaken(_) | CommandError::BadServiceName => ("name", error.to_string()),
        CommandError::BadInstanceServers | CommandError::NoSuchServer(_) | CommandError::OutsideTier { .. } => {
            ("servers", error.to_string())
        }
        _ => return Problem::new(format!("services[{number}]"), error.to_string()),
    };
    Problem::new(format!("services[{number}].{key}"), message)
}
