//! The arguments of the typed commands about services.

use replicarium_engine::notation::server;
use replicarium_engine::world::{Command, ServiceOption};

/// `web`, `web 2`, or either with `reads notes.txt`.
pub(super) fn add(rest: &[&str]) -> Option<Command> {
    let (rest, options) = match rest {
        [rest @ .., "reads", file] => (rest, vec![ServiceOption::Reads(Some((*file).to_owned()))]),
        _ => (rest, Vec::new()),
    };
    let instances = match rest {
        [_] => 1,
        [_, count] => count.parse().ok()?,
        _ => return None,
    };
    Some(Command::AddService { service: rest[0].to_owned(), instances, servers: Vec::new(), options })
}

pub(super) fn remove(rest: &[&str]) -> Option<Command> {
    let [service] = rest else { return None };
    Some(Command::RemoveService { service: (*service).to_owned() })
}

/// `web 2`, or `web 2 S3`.
pub(super) fn instances(rest: &[&str]) -> Option<Command> {
    let (service, count, server) = match rest {
        [service, count] => (service, count, None),
        [service, count, named] => (service, count, Some(server(&named.to_uppercase())?)),
        _ => return None,
    };
    Some(Command::SetInstances { service: (*service).to_owned(), instances: count.parse().ok()?, server })
}

/// `web 50`, or `web off`.
pub(super) fn traffic(rest: &[&str]) -> Option<Command> {
    let [service, rate] = rest else { return None };
    let calls_per_second = if *rate == "off" { 0 } else { rate.trim_end_matches("/s").parse().ok()? };
    Some(Command::SetTraffic { service: (*service).to_owned(), calls_per_second })
}
