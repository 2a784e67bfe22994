//! The verdict about a service, which every front end and analysis shows.
//!
//! Whether a visitor gets an answer depends on every link, queue and protocol on the way. So the verdict comes from
//! calls, kills and repairs in copies of the world.

mod calls;
mod kills;
mod recovery;
mod sentences;
mod zones;

use std::collections::BTreeMap;

use self::calls::Sample;
pub use self::kills::KillTrial;
use self::kills::KillTrials;
use self::zones::ZoneTrials;

use crate::replication::Epoch;
use crate::sim::{ClientId, ServerId, Span};
use crate::world::engine::World;
use crate::world::ledger::services::{ServiceRow, ServiceTrouble, ServiceVerdict, SinglePoint};
use crate::world::requests::CLIENT;
use crate::world::view::service::ServiceDescription;

/// The time for elections beyond the policy's timeouts.
const ELECTIONS: Span = Span::from_millis(1_000);
/// The longest wait for a failover or an answer. A service that takes longer counts as down.
const WAIT_LIMIT: Span = Span::from_millis(120_000);

/// The calls per second that continue while a trial waits. Routers and instances learn from calls, and also forget.
const WAITING_TRAFFIC: u32 = 20;

/// The services that are down or overloaded, by name.
type Troubles = BTreeMap<String, ServiceTrouble>;

impl World {
    /// Why a service is down or overloaded now. It sends the visitors' calls in a copy of the world.
    #[must_use]
    pub fn service_trouble(&self, name: &str) -> Option<ServiceTrouble> {
        self.describe_service(name)?;
        self.present_troubles().remove(name)
    }

    /// What is still wrong with a service once a failover has had its time, before any instance is replaced.
    #[must_use]
    pub fn lasting_service_trouble(&self, name: &str) -> Option<ServiceTrouble> {
        self.describe_service(name)?;
        let mut trial = self.trial();
        trial.wait_for_failover();
        trial.lasting_troubles(CLIENT, Sample::Short).remove(name)
    }

    /// The instances that answer a call with the service's file now. It sends the calls in a copy of the world.
    #[must_use]
    pub fn answering_instances(&self, service: &ServiceDescription) -> Vec<ServerId> {
        self.trial().call_each_instance(service)
    }

    /// How long the busiest link needs to send the messages that wait for it.
    #[must_use]
    pub fn longest_backlog(&self) -> Span {
        self.cluster.network.longest_backlog(self.now)
    }

    /// Whether a service is so new that none of its instances has learned its role.
    #[must_use]
    pub fn is_service_starting(&self, name: &str) -> bool {
        let cluster = &self.cluster;
        let Ok((_, group)) = cluster.find_service(name) else { return false };
        let is_first_epoch = cluster.membership(group).is_none_or(|membership| membership.epoch <= Epoch(1));
        let servers = cluster.instance_servers(group);
        is_first_epoch
            && servers.iter().all(|server| cluster.is_reachable(*server) && !cluster.takes_calls(*server, group))
    }

    /// The troubles that one client has with the services of a cluster that has settled, by their names.
    #[must_use]
    pub fn settled_service_troubles(&self, client: ClientId) -> BTreeMap<String, ServiceTrouble> {
        if self.service_names().next().is_none() {
            return Troubles::new();
        }
        self.trial().lasting_troubles(client, Sample::Short)
    }

    /// What the kill of a server would do to a service, by trying it in a copy of the world. None also if the server
    /// can't be killed.
    #[must_use]
    pub fn single_point(&self, name: &str, server: ServerId) -> Option<SinglePoint> {
        if self.cluster.servers.get(server).is_none() || self.cluster.is_killed(server) {
            return None;
        }
        Some(SinglePoint { server, trouble: self.try_kills(&[server]).troubles().remove(name)? })
    }

    /// Each service's line in the ledger. One trial of a kill serves them all.
    #[must_use]
    pub fn service_rows(&self) -> Vec<ServiceRow> {
        self.rows_of(&self.services())
    }

    /// A service's line in the ledger; none if there is no such service. This runs a trial for each of its servers.
    #[must_use]
    pub fn service_row(&self, name: &str) -> Option<ServiceRow> {
        self.rows_of(&[self.describe_service(name)?]).pop()
    }

    /// The verdict in a service's line, without the trials that only its reason and advice need.
    #[must_use]
    pub fn service_verdict(&self, name: &str) -> Option<ServiceVerdict> {
        let service = self.describe_service(name)?;
        let trouble = self.present_troubles().remove(name);
        Some(trouble.map_or_else(|| KillTrials::new(self).tried_kills(&service).verdict(), |trouble| trouble.verdict))
    }

    fn services(&self) -> Vec<ServiceDescription> {
        self.service_names().filter_map(|name| self.describe_service(name)).collect()
    }

    fn rows_of(&self, services: &[ServiceDescription]) -> Vec<ServiceRow> {
        if services.is_empty() {
            return Vec::new();
        }
        let troubles = self.present_troubles();
        let mut kills = KillTrials::new(self);
        let mut zones = ZoneTrials::new(self);
        let mut left_alone = None;
        let row = |service: &ServiceDescription| match troubles.get(&service.name) {
            Some(trouble) => {
                let left_alone = left_alone.get_or_insert_with(|| self.left_alone());
                self.troubled_row(service, trouble, left_alone, &mut kills)
            }
            None => self.working_row(service, &mut kills, &mut zones),
        };
        services.iter().map(row).collect()
    }

    fn troubled_row(
        &self,
        service: &ServiceDescription,
        trouble: &ServiceTrouble,
        left_alone: &recovery::Settled,
        kills: &mut KillTrials<'_>,
    ) -> ServiceRow {
        let plan = self.recovery_plan(&service.name, left_alone);
        let advice = plan.advice().next().cloned();
        let mut single_points = Vec::new();
        if trouble.verdict == ServiceVerdict::Overloaded {
            single_points = kills.tried_kills(service).single_points;
            single_points.retain(|point| point.trouble.verdict == ServiceVerdict::Down);
        }
        let mut sentences = self.trouble_sentences(service, trouble, left_alone.troubles.get(&service.name), &plan);
        sentences.extend(sentences::consequences(&single_points, ServiceVerdict::Down));
        ServiceRow {
            name: service.name.clone(),
            verdict: trouble.verdict,
            reason: sentences.join(" "),
            advice,
            recovery: Some(plan),
            critical_zones: None,
            scope: self.kill_scope(service),
            single_points,
        }
    }

    fn working_row(
        &self,
        service: &ServiceDescription,
        kills: &mut KillTrials<'_>,
        zones: &mut ZoneTrials<'_>,
    ) -> ServiceRow {
        let tried = kills.tried_kills(service);
        let zones = zones.tried_zones(service, kills);
        let verdict = tried.verdict();
        let advice = if verdict == ServiceVerdict::AtRisk { self.redundancy_plan(service) } else { Vec::new() };
        let mut sentences = self.working_sentences(service, verdict, &tried, &advice);
        sentences.extend(sentences::zone_consequences(&zones));
        ServiceRow {
            name: service.name.clone(),
            verdict,
            reason: sentences.join(" "),
            advice: advice.into_iter().next(),
            recovery: None,
            scope: tried.scope,
            single_points: tried.single_points,
            critical_zones: Some(zones.critical),
        }
    }

    fn present_troubles(&self) -> Troubles {
        let mut troubles = self.trial().try_calls(CLIENT, self.thorough_sample());
        if troubles.len() < self.service_names().count() && self.may_get_worse() {
            let mut later = self.trial();
            later.wait_for_failover();
            for (name, trouble) in later.lasting_troubles(CLIENT, self.thorough_sample()) {
                troubles.entry(name).or_insert(trouble);
            }
        }
        troubles
    }

    /// A fault or a removal may not have shown its effect yet, which is the case while a lease still holds.
    fn may_get_worse(&self) -> bool {
        let cluster = &self.cluster;
        cluster.coordinators.running().count() < cluster.coordinators.ids().count()
            || cluster.network.cuts().next().is_some()
            || cluster.servers.ids().any(|server| !cluster.servers.is_up(server) || !self.is_staying(server))
    }

    /// A cut link can make leaders come and go, so that calls fail only now and then.
    fn thorough_sample(&self) -> Sample {
        if self.has_impaired_link() {
            Sample::Longest
        } else if self.cluster.network.cuts().next().is_some() {
            Sample::Long
        } else {
            Sample::Short
        }
    }

    fn has_impaired_link(&self) -> bool {
        self.cluster.network.qualities().next().is_some()
    }

    /// A copy of the world in which no instance is replaced.
    fn trial(&self) -> Self {
        let mut trial = self.with_light_traffic();
        trial.stop_replacing_instances();
        trial
    }

    fn with_light_traffic(&self) -> Self {
        let mut copy = self.clone();
        copy.drop_events();
        copy.throttle_traffic(WAITING_TRAFFIC);
        // Workloads matter to a call only if it has to wait for them.
        if copy.settings().service_time == Span::ZERO {
            copy.cluster.clients.stop_workloads();
        }
        copy
    }

    fn wait_for_failover(&mut self) {
        let wait = self.failover_time() + self.settings().timing().stretch(ELECTIONS);
        self.run_for(wait.min(WAIT_LIMIT));
    }

    fn run_for(&mut self, span: Span) {
        let until = self.now + span;
        while self.next_at().is_some_and(|at| at <= until) {
            self.step();
            self.drop_events();
        }
        self.advance(until);
    }

    /// The first calls may only teach their client where a service and its file are now, so a trouble must repeat.
    fn lasting_troubles(&mut self, visitors: ClientId, sample: Sample) -> Troubles {
        let first = self.try_calls(visitors, sample);
        if first.is_empty() {
            return first;
        }
        let mut second = self.try_calls(visitors, sample);
        second.retain(|name, _| first.contains_key(name));
        second
    }
}
