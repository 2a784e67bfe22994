//! The advice about a service: what brings it back, and what removes a single point of failure.

use replicarium_engine::world::ServiceOption;
use replicarium_engine::world::ledger::{ServiceRow, ServiceVerdict};

use super::table::bring_back;
use super::{Advice, Situation};
use crate::board::caption::receivers;
use crate::board::column::ServerState;
use crate::board::service::{InstanceState, Service, ServiceState, noun};
use crate::story::short_name;
use crate::website::FEW;

/// What a claim that no single point of failure is left rests on.
pub(crate) const NOT_TRIED: &str =
    "The visitors' router and the coordinator, which notices failures, are not drawn, and were not tried.";

impl Situation<'_> {
    /// The advice without a guide. None if the advice about the files applies.
    pub(crate) fn service_advice(&self) -> Option<Advice> {
        let service = self.board.shown_service()?;
        let verdict = self.monitor?.verdict(service)?;
        if let Some(advice) = self.end_outage(service) {
            return Some(advice);
        }
        if service.calls_per_second == 0 {
            return Some(send_visitors(service));
        }
        Some(match self.remove_mark(service, verdict) {
            Some(advice) => advice,
            None => Advice::hint(format!("No single kill stops {}. {NOT_TRIED}", noun(&service.name))),
        })
    }

    /// None unless the service is down. The advice is empty while the cluster sees to it.
    pub(crate) fn end_outage(&self, service: &Service) -> Option<Advice> {
        let verdict = self.monitor?.verdict(service)?;
        if verdict.verdict != ServiceVerdict::Down
            && matches!(service.state, ServiceState::Running | ServiceState::Overloaded)
        {
            return None;
        }
        if let Some(advice) = self.restore_missing_file() {
            return Some(advice);
        }
        let file = service.reads.as_ref().and_then(|name| self.board.row(name));
        if let Some(row) = file.filter(|row| !row.exists() && !self.has_requests() && self.has_staying_server()) {
            return Some(Advice::offer("", format!("Write {} again", short_name(&row.name)), row.rewritten()));
        }
        if service.state == ServiceState::Down
            && let Some(advice) = self.add_instance(service, 1, "")
        {
            return Some(advice);
        }
        let of_engine = verdict.advice.as_ref().filter(|_| self.is_at_rest);
        Some(
            of_engine
                .map(|advice| Advice::offer("", advice.intervention.to_string(), advice.command()))
                .unwrap_or_default(),
        )
    }

    /// The next step towards so many running instances. None if they run.
    pub(crate) fn add_instance(&self, service: &Service, needed: usize, reason: &str) -> Option<Advice> {
        if service.ready() >= needed {
            return None;
        }
        let free = service.servers(InstanceState::Free).last().copied();
        let is_replacing = free.is_some() && self.session.world().awaited_replacement(service.id).is_some();
        if !self.is_at_rest && (is_replacing || !service.servers(InstanceState::Starting).is_empty()) {
            return Some(Advice::default());
        }
        let away = self.board.columns.iter().filter(|column| !column.is_running() && !column.is_leaving);
        Some(match (free, away.min_by_key(|column| column.state == ServerState::Killed)) {
            (Some(server), _) if service.shares_load || service.ready() == 0 => {
                Advice::offer(reason, "Add an instance", service.start_on(server))
            }
            (Some(server), _) => Advice::offer(reason, "Add a standby", service.start_on(server)),
            (None, Some(column)) => bring_back(column, &format!("{reason} It needs a running server.")),
            (None, None) => self.another_server(format!("{reason} It needs a server of its own.").trim()),
        })
    }

    /// The next step against an overload or the worst mark. None if the service is up, and has no mark.
    pub(crate) fn remove_mark(&self, service: &Service, verdict: &ServiceRow) -> Option<Advice> {
        let worst = verdict.single_points.iter().max_by_key(|point| (point.trouble.verdict, point.trouble.lacks_file));
        let trouble = worst.map(|point| &point.trouble);
        if trouble.is_none() && verdict.verdict == ServiceVerdict::Up {
            return None;
        }
        let file = service.reads.as_ref().and_then(|name| self.board.row(name));
        if let Some(row) = file.filter(|_| trouble.is_some_and(|trouble| trouble.lacks_file)) {
            let is_copying = !self.is_at_rest && !receivers(row, self.board).is_empty();
            return Some(if is_copying { Advice::default() } else { self.second_copy(row) });
        }
        if trouble.is_some_and(|trouble| trouble.verdict == ServiceVerdict::Down) {
            return self.add_instance(service, service.ready() + 1, "One more instance could take over.");
        }
        if !service.shares_load && service.ready() > 1 {
            return Some(share_load(service));
        }
        self.add_instance(service, service.ready() + 1, "One more instance adds capacity.")
    }
}

pub(crate) fn send_visitors(service: &Service) -> Advice {
    Advice::offer("No visitors are coming.", "Send visitors", service.with_traffic(FEW))
}

pub(crate) fn share_load(service: &Service) -> Advice {
    Advice::offer("", "Share the load", service.with_option(ServiceOption::active_active()))
}
