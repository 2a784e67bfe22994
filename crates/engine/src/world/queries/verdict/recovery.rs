//! What ends a service's trouble, or removes its single points of failure. Each step is tried in a copy of the world.

use super::Troubles;
use super::kills::KillTrials;
use crate::sim::Span;
use crate::world::engine::World;
use crate::world::ledger::services::{RecoveryStep, ServiceRecovery, ServiceTrouble, ServiceVerdict};
use crate::world::membership::advice::{Advice, Intervention, TakeoverRisk};
use crate::world::requests::CLIENT;
use crate::world::view::service::ServiceDescription;

const STEPS_LIMIT: usize = 16;
/// The longest repair delay that a trial waits for. An instance is replaced in any case.
const REPAIR_WAIT_LIMIT: Span = Span::from_millis(10_000);
const ADVICE_ATTEMPTS: usize = 2;
/// A client's first write may only teach it which server leads.
const WRITE_ATTEMPTS: usize = 2;

impl RecoveryStep {
    fn is_risky_takeover(&self) -> bool {
        match self.advice().map(|advice| advice.intervention) {
            Some(Intervention::Promote(_, risk)) => risk != TakeoverRisk::InSync,
            other => matches!(other, Some(Intervention::ForceConfiguration(..))),
        }
    }

    fn may_follow(&self, earlier: &[Self]) -> bool {
        match self {
            Self::Follow(advice) if advice.intervention == Intervention::AddServer => true,
            // It may have come too early, such as a promotion while the coordinator was down.
            Self::Follow(_) => {
                let is_same = |step: &Self| step.command() == self.command();
                let attempts = earlier.iter().filter(|step| is_same(step)).count();
                attempts < ADVICE_ATTEMPTS && !earlier.last().is_some_and(is_same)
            }
            Self::Rewrite(_) => earlier.iter().rev().take_while(|step| *step == self).count() < WRITE_ATTEMPTS,
        }
    }
}

/// A copy of the world that has done all that it does by itself.
pub(super) struct Settled {
    world: World,
    pub troubles: Troubles,
}

impl Settled {
    fn new(mut world: World) -> Self {
        world.settle();
        let troubles = world.trial().lasting_troubles(CLIENT, world.thorough_sample());
        Self { world, troubles }
    }
}

impl World {
    pub(super) fn left_alone(&self) -> Settled {
        Settled::new(self.with_light_traffic())
    }

    fn settle(&mut self) {
        self.run_for(self.settings().policy.control.repair_after.min(REPAIR_WAIT_LIMIT));
        self.wait_for_failover();
        if self.replace_instances_now() {
            self.wait_for_failover();
        }
    }

    /// The least risky steps that end a service's trouble.
    pub(super) fn recovery_plan(&self, name: &str, left_alone: &Settled) -> ServiceRecovery {
        if !left_alone.troubles.contains_key(name) {
            return ServiceRecovery::ByItself;
        }
        let start = self.with_light_traffic();
        let mut steps = Vec::new();
        let mut latest: Option<Settled> = None;
        while steps.len() < STEPS_LIMIT {
            let settled = latest.as_ref().unwrap_or(left_alone);
            // The first step is taken now, and each later one once the cluster has settled.
            let before = latest.as_ref().map_or(&start, |latest| &latest.world);
            let mut candidates = settled.world.candidate_steps(name, &settled.troubles[name]);
            // The settled world may name an instance that has not started yet.
            if latest.is_none() {
                candidates.splice(..0, start.promotion_of_standby(name));
            }
            let mut candidates = candidates.into_iter().filter(|step| step.may_follow(&steps));
            let Some((after, step)) = candidates.find_map(|step| Some((before.after(&step)?, step))) else { break };
            steps.push(step);
            let settled = Settled::new(after);
            if !settled.troubles.contains_key(name) {
                return ServiceRecovery::After(start.without_needless(name, steps));
            }
            latest = Some(settled);
        }
        ServiceRecovery::NotFound
    }

    fn promotion_of_standby(&self, name: &str) -> Option<RecoveryStep> {
        let advice = self.planner().service_advice(self.describe_service(name)?.id)?;
        matches!(advice.intervention, Intervention::Promote(..)).then_some(RecoveryStep::Follow(advice))
    }

    /// None if the step is refused.
    fn after(&self, step: &RecoveryStep) -> Option<Self> {
        let mut after = self.clone();
        after.apply(step.command()).ok()?;
        Some(after)
    }

    fn candidate_steps(&self, name: &str, trouble: &ServiceTrouble) -> Vec<RecoveryStep> {
        let service = self.describe_service(name).expect("no step removes the service");
        let planner = self.planner();
        if trouble.verdict == ServiceVerdict::Overloaded {
            return planner
                .capacity_advice(service.id, trouble.capacity)
                .into_iter()
                .map(RecoveryStep::Follow)
                .collect();
        }
        let file = service.reads.filter(|_| trouble.lacks_file);
        let rewrite = file.map(|file| RecoveryStep::Rewrite(self.file_name(file).to_owned()));
        let of_file = file.and_then(|file| self.advice(file));
        let mut steps = Vec::new();
        steps.extend(planner.service_advice(service.id).map(RecoveryStep::Follow));
        steps.extend(of_file.clone().filter(|advice| advice.blocker.stops_requests()).map(RecoveryStep::Follow));
        if file.is_some_and(|file| self.acknowledged(file).is_none_or(|last| last.deletes) || self.is_data_lost(file)) {
            steps.extend(rewrite.clone());
        }
        steps.extend(planner.repairs_for_calls(service.id).into_iter().map(RecoveryStep::Follow));
        steps.extend(of_file.map(RecoveryStep::Follow));
        steps.extend(planner.relief_for_calls(service.id).map(RecoveryStep::Follow));
        steps.extend(rewrite);
        steps
    }

    /// Drops each step without which the others still end the trouble.
    fn without_needless(&self, name: &str, mut steps: Vec<RecoveryStep>) -> Vec<RecoveryStep> {
        // What a takeover risks depends on the steps before it.
        let mut index = steps.iter().rposition(RecoveryStep::is_risky_takeover).map_or(0, |takeover| takeover + 1);
        while index + 1 < steps.len() {
            let mut fewer = steps.clone();
            fewer.remove(index);
            if self.is_cured_by(name, &fewer) {
                steps = fewer;
            } else {
                index += 1;
            }
        }
        steps
    }

    fn is_cured_by(&self, name: &str, steps: &[RecoveryStep]) -> bool {
        let mut world = self.clone();
        for (index, step) in steps.iter().enumerate() {
            if index > 0 {
                world.settle();
            }
            if !world.is_as_safe_as_said(step) || world.apply(step.command()).is_err() {
                return false;
            }
        }
        !Settled::new(world).troubles.contains_key(name)
    }

    /// A server may have come into sync only through a step that was dropped.
    fn is_as_safe_as_said(&self, step: &RecoveryStep) -> bool {
        let Some(Advice { file, intervention: Intervention::Promote(server, TakeoverRisk::InSync), .. }) =
            step.advice()
        else {
            return true;
        };
        let group = self.cluster.catalogue.find(file).and_then(|file| self.cluster.catalogue.group(file));
        let membership = group.and_then(|group| self.cluster.membership(group));
        membership.is_some_and(|membership| membership.in_sync.contains(server)) && self.cluster.servers.is_up(*server)
    }

    /// The steps after which no single kill stops a service. It is empty if more instances and copies don't achieve that.
    pub(super) fn redundancy_plan(&self, service: &ServiceDescription) -> Vec<Advice> {
        let mut world = self.with_light_traffic();
        let mut steps = Vec::new();
        while let Some(advice) = world.planner().redundancy_advice(service.id) {
            if steps.len() == STEPS_LIMIT || world.apply(advice.command()).is_err() {
                return Vec::new();
            }
            world.settle();
            steps.push(advice);
        }
        let changed = world.describe_service(&service.name).expect("no step removes the service");
        if steps.is_empty() || KillTrials::new(&world).tried_kills(&changed).has_fatal_kill() {
            return Vec::new();
        }
        steps
    }
}
