//! Questions about services.
//!
//! Whether a call gets its file depends on every link and protocol on its way. So a verdict comes from real calls and
//! kills in a copy of the world, and never from counting.

use std::collections::BTreeSet;

use crate::client::{Outcome, Refusal};
use crate::replication::Copy;
use crate::sim::{FileId, MessageId, OperationId, ServerId, Span};
use crate::text::{listed, listed_with};
use crate::world::command::Command;
use crate::world::engine::World;
use crate::world::ledger::services::{ROUTER_ASSUMPTION, ServiceRow, ServiceTrouble, ServiceVerdict, SinglePoint};
use crate::world::membership::advice::Advice;
use crate::world::requests::operations::Source;
use crate::world::state::call_queue::CallQueue;
use crate::world::view::service::{CallView, ServiceDescription};

/// The most servers whose kill a verdict tries, and the most instances that it calls.
const TRIALS_LIMIT: usize = 16;
/// The time for elections beyond the policy's timeouts.
const ELECTIONS: Span = Span::from_millis(1_000);
/// The longest wait for a failover or an answer. A service that takes longer counts as down.
const WAIT_LIMIT: Span = Span::from_millis(120_000);

impl World {
    /// Describes a service; none if there is no such service.
    #[must_use]
    pub fn describe_service(&self, name: &str) -> Option<ServiceDescription> {
        self.viewer().describe_service(name)
    }

    /// The names of the services, in the order in which they were added.
    pub fn service_names(&self) -> impl Iterator<Item = &str> {
        self.settings().services.iter().map(|service| service.name.as_str())
    }

    /// A call that is pending or ended recently.
    #[must_use]
    pub fn call_view(&self, call: OperationId) -> Option<CallView> {
        self.viewer().call(call)
    }

    /// The pending and the latest calls of a service's traffic, oldest first. The view's operations leave them out.
    #[must_use]
    pub fn traffic(&self, service: FileId) -> Vec<CallView> {
        self.viewer().traffic(service)
    }

    /// How many calls an instance holds, including the one that it works on.
    #[must_use]
    pub fn queued_calls(&self, service: FileId, server: ServerId) -> usize {
        self.cluster.services.all.get(&service).and_then(|state| state.queues.get(&server)).map_or(0, CallQueue::len)
    }

    /// Whether a recent operation is a call of a service's traffic, or an instance's read for one.
    #[doc(hidden)]
    #[must_use]
    pub fn is_traffic(&self, operation: OperationId) -> bool {
        self.requests
            .operations()
            .get(operation)
            .is_some_and(|one| matches!(one.source, Source::Traffic | Source::ReadForTraffic))
    }

    /// Whether a message in flight belongs to such an operation.
    #[doc(hidden)]
    #[must_use]
    pub fn carries_traffic(&self, message: MessageId) -> bool {
        let answered = self.answer_in(message).map(|(operation, _)| operation);
        answered.into_iter().chain(self.operations_in(message)).any(|operation| self.is_traffic(operation))
    }

    /// Why no instance of a service takes calls now, as a clause. Unlike [`Self::service_trouble`], this tries nothing.
    #[doc(hidden)]
    #[must_use]
    pub fn service_outage(&self, name: &str) -> Option<String> {
        let (_, group) = self.cluster.find_service(name).ok()?;
        Some(self.assessor().service_outage(group)?.to_string())
    }

    /// A killed server whose instance of a service is going to start on a free one.
    #[doc(hidden)]
    #[must_use]
    pub fn awaited_replacement(&self, service: FileId) -> Option<ServerId> {
        self.planner().awaited_replacement(service)
    }

    /// Why a service is down or overloaded now. It calls each active instance in a copy of the world.
    #[must_use]
    pub fn service_trouble(&self, name: &str) -> Option<ServiceTrouble> {
        self.trial().try_service(name)
    }

    /// What is still wrong with a service once a failover has had its time, before any instance is replaced.
    #[doc(hidden)]
    #[must_use]
    pub fn lasting_service_trouble(&self, name: &str) -> Option<ServiceTrouble> {
        self.trial().try_after_failover(name)
    }

    /// What the kill of a server would do to a service, by trying it in a copy of the world.
    #[must_use]
    pub fn single_point(&self, name: &str, server: ServerId) -> Option<SinglePoint> {
        let mut trial = self.trial();
        trial.apply(Command::Kill { server }).ok()?;
        Some(SinglePoint { server, trouble: trial.try_after_failover(name)? })
    }

    /// The running servers that have an instance of a service or a part in its file. The leaders are first.
    #[must_use]
    pub fn servers_of_service(&self, name: &str) -> Vec<ServerId> {
        let Some(service) = self.describe_service(name) else { return Vec::new() };
        let group = service.reads.and_then(|file| self.cluster.catalogue.group(file));
        let leader = group.and_then(|group| self.cluster.group_status(group)?.leader);
        let has_file =
            |server: ServerId| group.is_some_and(|group| self.cluster.servers.instance(server, group).is_some());
        let mut servers: Vec<ServerId> =
            self.cluster.servers.ids().filter(|server| self.cluster.servers.is_up(*server)).collect();
        servers
            .retain(|server| service.servers.contains(server) || service.active.contains(server) || has_file(*server));
        servers.sort_by_key(|server| (leader != Some(*server), !service.active.contains(server)));
        servers
    }

    /// A service's line in the ledger; none if there is no such service. This runs a trial for each of its servers.
    #[must_use]
    pub fn service_row(&self, name: &str) -> Option<ServiceRow> {
        let service = self.describe_service(name)?;
        Some(match self.service_trouble(name) {
            Some(trouble) => self.troubled_row(&service, &trouble),
            None => self.working_row(&service),
        })
    }

    /// What an operator should do about a service's trouble.
    #[doc(hidden)]
    #[must_use]
    pub fn advice_for(&self, service: &ServiceDescription, trouble: &ServiceTrouble) -> Option<Advice> {
        if trouble.verdict == ServiceVerdict::Overloaded {
            self.planner().capacity_advice(service.id)
        } else if trouble.lacks_file {
            self.advice(service.reads?).filter(|advice| advice.blocker.stops_requests())
        } else {
            self.planner().service_advice(service.id)
        }
    }

    fn troubled_row(&self, service: &ServiceDescription, trouble: &ServiceTrouble) -> ServiceRow {
        let ServiceTrouble { verdict, cause, .. } = trouble;
        let advice = self.advice_for(service, trouble);
        let next = match (&advice, self.awaited_replacement(service.id)) {
            (Some(advice), _) if *verdict == ServiceVerdict::Overloaded => {
                format!("{} {}.", needed_instances(service), advice.intervention)
            }
            (Some(advice), _) => format!(" {advice}"),
            _ if trouble.lacks_file => self.remedy_for_file(service),
            (None, _) if self.is_failing_over(service) => " It waits for the failover.".to_owned(),
            (None, Some(killed)) => format!(" It waits for a new instance in place of the one on {killed}."),
            (None, None) => String::new(),
        };
        let reason = format!("{} is {verdict}: {cause}.{next}", service.name);
        ServiceRow { name: service.name.clone(), verdict: *verdict, reason, advice, single_points: Vec::new() }
    }

    fn is_failing_over(&self, service: &ServiceDescription) -> bool {
        let is_reachable = |server: &ServerId| self.cluster.is_reachable(*server);
        !service.active.iter().any(is_reachable) && service.servers.iter().any(is_reachable)
    }

    fn remedy_for_file(&self, service: &ServiceDescription) -> String {
        let is_gone =
            |file: &FileId| self.acknowledged(*file).is_none_or(|last| last.deletes) || self.is_data_lost(*file);
        let Some(file) = service.reads.filter(is_gone) else { return String::new() };
        let restore = if self.restorable(file).is_some() { ", or restore it" } else { "" };
        format!(" Write {} again{restore}.", self.file_name(file))
    }

    fn working_row(&self, service: &ServiceDescription) -> ServiceRow {
        let name = &service.name;
        let mut tried = self.servers_of_service(name);
        let is_complete = tried.len() <= TRIALS_LIMIT;
        tried.truncate(TRIALS_LIMIT);
        tried.sort_unstable();
        let single_points: Vec<SinglePoint> =
            tried.iter().filter_map(|server| self.single_point(name, *server)).collect();
        let fatal = consequences(&single_points, ServiceVerdict::Down);
        let verdict = if fatal.is_empty() { ServiceVerdict::Up } else { ServiceVerdict::AtRisk };
        let advice = if fatal.is_empty() { None } else { self.planner().redundancy_advice(service.id) };
        let mut sentences = vec![format!("{name} is {verdict}.")];
        if fatal.is_empty() {
            let servers =
                if is_complete { "any one server".to_owned() } else { format!("any one of {}", listed(&tried)) };
            sentences.push(format!("It answers again after the kill of {servers}, once that is noticed."));
        }
        sentences.extend(self.recent_failures(service));
        sentences.extend(fatal);
        sentences.extend(advice.iter().map(|advice| format!("{}.", advice.instruction())));
        sentences.extend(consequences(&single_points, ServiceVerdict::Overloaded));
        if verdict == ServiceVerdict::Up {
            sentences.push(format!("{ROUTER_ASSUMPTION} A failure of the coordinator was not tried."));
        }
        ServiceRow { name: name.clone(), verdict, reason: sentences.join(" "), advice, single_points }
    }

    /// A verdict is about the present, so it must not hide that the traffic's latest calls failed.
    fn recent_failures(&self, service: &ServiceDescription) -> Option<String> {
        let outcomes: Vec<Outcome> =
            self.traffic(service.id).into_iter().filter_map(|call| Some(call.ended?.1)).collect();
        let failed = outcomes.iter().filter(|outcome| **outcome != Outcome::Served).count();
        (failed > 0).then(|| format!("Of its latest {} calls, {failed} failed.", outcomes.len()))
    }

    fn trial(&self) -> Self {
        let mut trial = self.clone();
        trial.drop_events();
        trial.silence_clients();
        trial.stop_replacing_instances();
        trial
    }

    fn try_after_failover(&mut self, name: &str) -> Option<ServiceTrouble> {
        let settings = self.settings();
        let until = self.now + (settings.failover_time() + settings.timing().stretch(ELECTIONS)).min(WAIT_LIMIT);
        while self.next_at().is_some_and(|at| at <= until) {
            self.step();
            self.drop_events();
        }
        self.advance(until);
        // The first calls may only teach their client where the service and its file are now.
        self.try_service(name).and_then(|_| self.try_service(name))
    }

    fn try_service(&mut self, name: &str) -> Option<ServiceTrouble> {
        if let Some(cause) = self.service_outage(name) {
            return Some(ServiceTrouble { verdict: ServiceVerdict::Down, cause, lacks_file: false });
        }
        let service = self.describe_service(name)?;
        let active = service.active.len().min(TRIALS_LIMIT);
        let mut answered = BTreeSet::new();
        let mut failure = None;
        // A call that one instance leaves unanswered goes on to another, so a success says little about who works.
        for tried in 0..2 * active {
            if answered.len() == active || (tried >= active && failure.is_some()) {
                break;
            }
            match self.try_call(name)? {
                Ok(server) => answered.extend(server),
                Err(trouble) => failure = failure.or(Some(trouble)),
            }
        }
        match failure {
            Some(first) if answered.is_empty() => Some(first),
            Some(first) => Some(ServiceTrouble { cause: format!("some calls fail, because {}", first.cause), ..first }),
            None => {
                let is_complete = service.active.len() <= TRIALS_LIMIT;
                let silent: Vec<ServerId> =
                    service.active.into_iter().filter(|server| is_complete && !answered.contains(server)).collect();
                let cause = self.assessor().overload(service.id, &silent)?.to_string();
                Some(ServiceTrouble { verdict: ServiceVerdict::Overloaded, cause, lacks_file: false })
            }
        }
    }

    /// Who answers a call, or why it fails.
    fn try_call(&mut self, name: &str) -> Option<Result<Option<ServerId>, ServiceTrouble>> {
        let call = self.apply(Command::Call { service: name.to_owned() }).ok()??;
        let limit = self.now + WAIT_LIMIT;
        while self.is_pending(call) && self.next_at().is_some_and(|at| at <= limit) {
            self.step();
            self.drop_events();
        }
        let record = self.requests.operations().get(call)?;
        let outcome = self.outcome_of(call).unwrap_or(&Outcome::Unknown);
        if *outcome == Outcome::Served {
            let served = self.call_view(call)?;
            if !served.copy.as_ref().is_some_and(Copy::is_corrupt) {
                return Some(Ok(served.server));
            }
            let cause = "it returns a corrupt copy of its file".to_owned();
            return Some(Err(ServiceTrouble { verdict: ServiceVerdict::Down, cause, lacks_file: true }));
        }
        let cause = self.failure(call).cloned().unwrap_or_else(|| self.assessor().diagnose(call, record, outcome));
        let is_reading = record.call.as_ref().and_then(|trail| trail.read).is_some_and(|read| self.is_pending(read));
        let lacks_file = is_reading || *outcome == Outcome::Refused(Refusal::FileUnavailable);
        Some(Err(ServiceTrouble { verdict: ServiceVerdict::Down, cause: cause.to_string(), lacks_file }))
    }
}

fn needed_instances(service: &ServiceDescription) -> String {
    let needed = service.capacity.map(|capacity| service.calls_per_second.div_ceil(capacity));
    needed.map(|needed| format!(" It needs {needed} active instances.")).unwrap_or_default()
}

/// A sentence for each cause that leads to this verdict.
fn consequences(points: &[SinglePoint], verdict: ServiceVerdict) -> Vec<String> {
    let points: Vec<&SinglePoint> = points.iter().filter(|point| point.trouble.verdict == verdict).collect();
    let sentence = |alike: &[&SinglePoint]| {
        let servers: Vec<ServerId> = alike.iter().map(|point| point.server).collect();
        format!("If {} is killed, it is {verdict}: {}.", listed_with(&servers, " or "), alike[0].trouble.cause)
    };
    points.chunk_by(|one, next| one.trouble == next.trouble).map(sentence).collect()
}
