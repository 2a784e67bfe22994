//! The advice about a service: what brings it back, and what removes a single point of failure.

use replicarium_engine::text::listed;
use replicarium_engine::world::ledger::{ServiceVerdict, SinglePoint};
use replicarium_engine::world::{self, Command, Intervention};
use replicarium_stage::words::short_name;

use super::situation::bring_back;
use super::{Advice, Situation, Step};
use crate::claim::writer::receivers;
use crate::grid::column::ServerState;
use crate::grid::request::ADD_SERVER;
use crate::grid::service::{InstanceState, Service, noun};
use crate::verdicts::Verdict;
use crate::website::FEW;

const SHARE_LOAD: &str = "Share the load";

impl<'a> Situation<'a> {
    pub fn verdict(&self, service: &Service) -> Option<&'a Verdict> {
        self.monitor?.verdicts.get(&service.name)
    }

    /// The advice without a guide. None if the advice about the files applies.
    pub fn service_advice(&self) -> Option<Advice> {
        let service = self.grid.shown_service()?;
        if let Some(advice) = self.restore_majority() {
            return Some(advice);
        }
        let has_visitors = service.calls_per_second > 0;
        if let Some(advice) = self.end_trouble()
            && (has_visitors || advice != Advice::default())
        {
            return Some(advice);
        }
        if !has_visitors {
            return Some(send_visitors(service));
        }
        let verdict = self.verdict(service)?;
        Some(self.remove_mark(service, verdict).unwrap_or_else(|| self.after_all_clear(service, verdict)))
    }

    /// None unless some service is down or overloaded.
    pub fn end_trouble(&self) -> Option<Advice> {
        let services = || self.grid.services.iter();
        services()
            .find_map(|service| self.end_outage(service))
            .or_else(|| services().find_map(|service| self.end_overload(service)))
            .map(|advice| self.for_whole_zone(advice))
    }

    /// None unless the service is down. The advice is empty while the cluster sees to it.
    pub fn end_outage(&self, service: &Service) -> Option<Advice> {
        let verdict = self.verdict(service).filter(|verdict| verdict.is_down())?;
        let file = service.reads.as_ref().and_then(|name| self.grid.row(name));
        if let Some(row) = file.filter(|row| !row.exists()) {
            if row.backup.is_some()
                && let Some(advice) = self.restore(row)
            {
                return Some(advice);
            }
            if !self.has_requests() && self.has_staying_server() {
                return Some(Advice::offer("", format!("Write {} again", short_name(&row.name)), row.rewritten()));
            }
            if !self.has_staying_server() && verdict.cure.is_empty() {
                return Some(self.another_server("No server is running."));
            }
        }
        Some(self.offer_cure(&verdict.cure))
    }

    /// None unless the service is overloaded. The advice is empty while the cluster sees to it.
    pub fn end_overload(&self, service: &Service) -> Option<Advice> {
        let verdict = self.verdict(service).filter(|verdict| verdict.is_overloaded())?;
        Some(self.offer_cure(&verdict.cure))
    }

    fn offer_cure(&self, steps: &[world::Advice]) -> Advice {
        let commands: Vec<Command> = steps.iter().map(world::Advice::command).collect();
        if commands.contains(&ADD_SERVER) && self.grid.limit(&ADD_SERVER).is_some() {
            return self.another_server("Another instance needs a server of its own.");
        }
        let shares_load = steps.iter().any(|step| step.intervention == Intervention::ShareLoad);
        match steps {
            [] => Advice::default(),
            [only] if shares_load => Advice::offer("", SHARE_LOAD, only.command()),
            [only] => Advice::offer("", only.imperative(), only.command()),
            _ => {
                let clauses: Vec<String> = steps.iter().map(|step| clause(step.intervention)).collect();
                let label = if shares_load { SHARE_LOAD } else { "Add capacity" };
                let wordings = vec![
                    format!("The fix is to {}.", listed(&clauses)),
                    format!("The fix takes {} steps.", steps.len()),
                    String::new(),
                ];
                Advice::with_step("", label, Step::GiveAll(commands)).worded(wordings)
            }
        }
    }

    /// Whether the cluster is about to start or move an instance.
    pub fn awaits_instance(&self, service: &Service) -> bool {
        let has_room = !service.servers(InstanceState::Free).is_empty();
        let is_replacing = has_room && self.session.world().awaited_replacement(service.id).is_some();
        let is_moving = self.grid.columns.iter().any(|column| column.is_leaving && column.is_running());
        !self.is_at_rest && (is_replacing || is_moving || !service.servers(InstanceState::Starting).is_empty())
    }

    /// The next step towards so many running instances. None if they run.
    pub fn add_instance(&self, service: &Service, needed: usize, reason: &str) -> Option<Advice> {
        if service.ready() >= needed {
            return None;
        }
        if self.awaits_instance(service) {
            return Some(Advice::default());
        }
        let free = service.servers(InstanceState::Free).last().copied();
        let away = self.grid.columns.iter().filter(|column| !column.is_running() && !column.is_leaving);
        Some(match (free, away.min_by_key(|column| column.state == ServerState::Killed)) {
            (Some(server), _) if service.shares_load || service.ready() == 0 => {
                Advice::offer(reason, "Add an instance", service.start_on(server))
            }
            (Some(server), _) => Advice::offer(reason, "Add a standby", service.start_on(server)),
            (None, Some(column)) => bring_back(column, "Another instance needs a running server.").after(reason),
            (None, None) => {
                let tier = self.session.world().describe_service(&service.name)?.tier;
                let tier = tier.map(|tier| self.session.settings().tiers.name(tier));
                self.another_server_in(tier, "Another instance needs a server of its own.").after(reason)
            }
        })
    }

    /// The next step against an overload, or else the worst mark. None if there is neither.
    pub fn remove_mark(&self, service: &Service, verdict: &Verdict) -> Option<Advice> {
        if let Some(advice) = self.end_overload(service) {
            return Some(advice);
        }
        let points = verdict.row.single_points.iter();
        let worst = points.max_by_key(|point| (point.trouble.verdict, point.trouble.lacks_file))?;
        if let Some(advice) = self.add_standby_balancer(worst.server, service) {
            return Some(advice);
        }
        let lacks_nothing_else =
            service.ready() > 1 && !worst.trouble.lacks_file && worst.trouble.verdict == ServiceVerdict::Down;
        if lacks_nothing_else && let Some(advice) = self.add_coordinator_node(worst.server) {
            return Some(advice);
        }
        let advice = self.against(worst, service)?;
        let added = match &advice.meant {
            Some(Command::SetInstances { .. }) => "instance",
            Some(Command::SetCopies { .. }) => "copy",
            _ => return Some(advice),
        };
        if self.monitor?.verdicts.is_relief(self.session, &service.name, worst, advice.meant.as_ref()?) {
            return Some(advice);
        }
        let harm = if worst.trouble.verdict == ServiceVerdict::Down { "stops" } else { "overloads" };
        let name = noun(&service.name);
        Some(Advice::hint(format!("A kill of {} {harm} {name}, even with one more {added}.", worst.server)))
    }

    /// The redundancy that may remove a mark.
    fn against(&self, point: &SinglePoint, service: &Service) -> Option<Advice> {
        let file = service.reads.as_ref().and_then(|name| self.grid.row(name));
        if point.trouble.lacks_file
            && let Some(row) = file
        {
            let is_copying = !self.is_at_rest && !receivers(row, self.grid).is_empty();
            return Some(if is_copying { Advice::default() } else { self.second_copy(row) });
        }
        let reason = if point.trouble.verdict == ServiceVerdict::Down {
            "One more instance could take over."
        } else {
            "One more instance adds capacity."
        };
        self.add_instance(service, service.ready() + 1, reason)
    }
}

/// An imperative in lower case.
fn clause(step: Intervention) -> String {
    let mut words = if step == Intervention::ShareLoad { SHARE_LOAD.to_owned() } else { step.to_string() };
    words[..1].make_ascii_lowercase();
    words
}

pub fn send_visitors(service: &Service) -> Advice {
    Advice::offer("No visitors are coming.", "Send visitors", service.with_traffic(FEW))
}
