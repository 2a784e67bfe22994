//! Changes that let a service in a running cluster survive an attack: more instances, shared load, and more copies.

use replicarium_engine::sim::Time;
use replicarium_engine::text::listed;
use replicarium_engine::world::ledger::ServiceVerdict;
use replicarium_engine::world::{Command, ServiceDescription, ServiceOption};
use replicarium_scenario::TimedCommand;

use super::running::{Reconfiguration, RunningCluster, SETTLING};
use crate::session::Session;

/// The cheapest change with which a service survives an attack, and the kill of any one server.
#[doc(hidden)]
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct ServiceRemedy {
    /// An imperative in lower case.
    pub instruction: String,
    /// What makes the change.
    pub commands: Vec<Command>,
}

#[derive(Clone, Copy)]
struct Candidate {
    instances: u8,
    copies: Option<u8>,
    shares_load: bool,
}

impl ServiceRemedy {
    /// The attack's times are counted from its start. None if nothing helps with at most so many servers.
    #[must_use]
    pub fn find(session: &Session, service: &str, attack: Vec<TimedCommand>, servers_limit: usize) -> Option<Self> {
        let service = session.world.describe_service(service)?;
        let files = service.reads.map(|file| session.file_name(file).to_owned()).into_iter().collect();
        let copies = u8::try_from(attack.iter().filter(|timed| timed.command.is_fault()).count() + 1).ok();
        let cluster = RunningCluster { session: session.clone(), attack, files, servers_limit };
        let fewest = service.wanted.unwrap_or(u8::try_from(service.servers.len()).ok()?);
        let candidates = (fewest..=u8::try_from(servers_limit).ok()?).flat_map(|instances| {
            [(None, false), (None, true), (copies, false), (copies, true)].map(|(copies, shares_load)| Candidate {
                instances,
                copies,
                shares_load,
            })
        });
        let mut changes = candidates.map(|candidate| candidate.reconfiguration(&cluster, &service));
        let found = changes.find(|change| !change.commands.is_empty() && survives(&cluster, &service.name, change))?;
        Some(Self { instruction: listed(&found.clauses), commands: found.commands })
    }
}

impl Candidate {
    fn reconfiguration(self, cluster: &RunningCluster, service: &ServiceDescription) -> Reconfiguration {
        let mut result = Reconfiguration::default();
        let name = service.name.clone();
        cluster.provide_servers(self.instances.max(self.copies.unwrap_or(0)).into(), &mut result);
        if service.wanted != Some(self.instances) {
            result.commands.push(Command::SetInstances {
                service: name.clone(),
                instances: self.instances,
                server: None,
            });
            result.clauses.push(format!("run {} instances", self.instances));
        }
        if self.shares_load && !service.shares_load {
            result.commands.push(Command::SetService { service: name, options: vec![ServiceOption::active_active()] });
            result.clauses.push("share the load".to_owned());
        }
        if let Some((file, copies)) = service.reads.zip(self.copies) {
            cluster.raise_copies(&[file], copies, &mut result);
        }
        result
    }
}

fn survives(cluster: &RunningCluster, service: &str, change: &Reconfiguration) -> bool {
    let mut before = cluster.session.clone();
    if change.commands.iter().any(|command| before.apply(command.clone()).is_err()) {
        return false;
    }
    before.advance(before.now() + SETTLING);
    let mut after = before.clone();
    for TimedCommand { at, command } in &cluster.attack {
        after.advance(before.now() + at.since(Time::ZERO));
        if after.apply(command.clone()).is_err() {
            return false;
        }
    }
    after.world.lasting_service_trouble(service).is_none()
        && before
            .service_row(service)
            .is_some_and(|row| row.verdict == ServiceVerdict::Up && row.single_points.is_empty())
}
