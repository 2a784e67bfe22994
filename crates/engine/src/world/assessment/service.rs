//! Why a service is down or overloaded, and why a call failed.

use super::Assessor;
use crate::check::{Claim, Statement};
use crate::client::{Outcome, Refusal};
use crate::replication::counted;
use crate::say;
use crate::sim::{FileId, GroupId, OperationId, ServerId};
use crate::text::listed;
use crate::world::requests::operations::Operation;

fn unreachable(servers: &[ServerId]) -> Statement {
    say!["no client ", ("can", "could"), " reach ", Statement::quote(listed(servers))]
}

impl Assessor<'_> {
    /// Why no instance can take a client's call now.
    pub fn service_outage(&self, group: GroupId) -> Option<Statement> {
        if let Some(outage) = self.balancer_outage(group) {
            return Some(outage);
        }
        let has_balancer = self.cluster.has_balancer(group);
        let active = self.cluster.active_instances(group);
        if has_balancer && !active.is_empty() {
            return self.forwarding_outage(group, &active);
        }
        if active.iter().any(|server| self.cluster.has_client(*server)) {
            return None;
        }
        if !active.is_empty() {
            return Some(unreachable(&active));
        }
        let mut running = self.cluster.instance_servers(group);
        running.retain(|server| self.cluster.servers.is_up(*server));
        if !has_balancer && !running.is_empty() && !running.iter().any(|server| self.cluster.has_client(*server)) {
            return Some(unreachable(&running));
        }
        let is_starting = || {
            if self.cluster.has_coordinator_majority() {
                say!["no instance ", ("has", "had"), " learned its role from the coordinator yet"]
            } else {
                say!["no coordinator ", ("is", "was"), " there to give an instance its role"]
            }
        };
        let awaits_failover = || if self.cluster.shares_load(group) { None } else { self.missing_leader(group) };
        Some(self.stopped_instances(group).or_else(awaits_failover).unwrap_or_else(is_starting))
    }

    fn stopped_instances(&self, group: GroupId) -> Option<Statement> {
        let servers = self.cluster.instance_servers(group);
        if servers.iter().chain(&self.cluster.active_instances(group)).any(|server| self.cluster.servers.is_up(*server))
        {
            return None;
        }
        let state =
            if servers.iter().all(|server| self.cluster.can_receive((*server).into())) { "paused" } else { "down" };
        Some(match servers.len() {
            0 => say!["it ", ("has", "had"), " no instance"],
            1 => say!["its only instance ", ("is ", "was "), state],
            _ => say!["all its instances ", ("are ", "were "), state],
        })
    }

    /// Why the `serving` instances can't keep up with a service's traffic. Those on the `silent` servers answer no call.
    pub fn overload(&self, service: FileId, serving: usize, silent: &[ServerId]) -> Option<Statement> {
        let state = self.cluster.services.all.get(&service)?;
        let capacity = u64::from(state.capacity?) * serving as u64;
        let traffic = u64::from(state.calls_per_second);
        let kind = if silent.is_empty() { "active" } else { "other" };
        let instances =
            if serving == 1 { format!("its one {kind} instance") } else { format!("its {serving} {kind} instances") };
        let silent =
            if silent.is_empty() { String::new() } else { format!(" those to {} get no answer,", listed(silent)) };
        let words =
            format!("it gets {} per second,{silent} and {instances} can serve {capacity}", counted(traffic, "call"));
        (traffic > capacity).then(|| Statement::quote(words))
    }

    /// The reasons that only a call can have.
    pub(super) fn diagnose_call(&self, call: &Operation, outcome: &Outcome) -> Option<Statement> {
        let group = self.group_of(call.file);
        let trail = call.call.as_deref();
        let answered_by = trail.and_then(|trail| trail.answered_by).map(Claim::Answered);
        let failed_read = || self.failed_read(trail?.read?);
        match outcome {
            Outcome::Refused(Refusal::Overloaded) => {
                Some(say!["the instance on ", answered_by, (" has", " had"), " too much work to answer in time"])
            }
            Outcome::Refused(Refusal::FileUnavailable) => failed_read().or_else(|| {
                let file = self.cluster.services.all.get(&call.file).and_then(|service| service.reads);
                let name = Statement::quote(file.map_or("its file", |file| self.cluster.file_name(file)));
                Some(say!["the instance on ", answered_by, (" can't read ", " could not read "), name])
            }),
            _ if self.cluster.has_balancer(group) => {
                let cause = self.stop_at_balancer(call).or_else(|| self.stopped_instances(group)).or_else(failed_read);
                Some(cause.unwrap_or_else(|| self.stop_behind_balancer(call)))
            }
            _ => self.stopped_instances(group).or_else(failed_read),
        }
    }

    fn failed_read(&self, id: OperationId) -> Option<Statement> {
        let read = self.requests.operations().get(id)?;
        let server = read.instance.filter(|server| self.cluster.servers.is_up(*server))?;
        let name = Statement::quote(self.cluster.file_name(read.file));
        let outcome = read.ended.as_ref().map(|(_, outcome)| outcome);
        let last = self.history.last_acknowledged(read.file);
        let state = match outcome {
            Some(Outcome::Found(Some(copy))) if copy.content.is_some() => return None,
            Some(Outcome::Refused(Refusal::InstanceStopped)) => return None,
            _ if last.is_some_and(|last| !last.deletes) && self.is_data_lost(read.file) => ("is lost", "was lost"),
            Some(Outcome::Found(_)) if last.is_some_and(|last| last.deletes) => ("is deleted", "was deleted"),
            Some(Outcome::Found(_)) => ("is not on the server that answers", "was not on the server that answered"),
            _ => {
                let why =
                    read.failure.as_deref().cloned().unwrap_or_else(|| self.diagnose(id, read, &Outcome::Unknown));
                return Some(say![
                    "the instance on ",
                    Claim::Received(server),
                    (" can't read ", " could not read "),
                    name,
                    ": ",
                    why
                ]);
            }
        };
        Some(say!["its file ", name, " ", state])
    }
}
