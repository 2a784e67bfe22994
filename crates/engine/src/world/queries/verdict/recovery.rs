//! What ends a service's trouble, or removes its single points of failure. Each step is tried in a copy of the world.

use super::Troubles;
use super::kills::KillTrials;
use crate::sim::{Content, Span};
use crate::world::command::{Command, Placement};
use crate::world::engine::World;
use crate::world::ledger::services::{Recovery, ServiceTrouble, ServiceVerdict};
use crate::world::membership::advice::{Advice, Intervention};
use crate::world::requests::CLIENT;
use crate::world::view::service::ServiceDescription;

const STEPS_LIMIT: usize = 12;
/// The longest repair delay that a trial waits for. An instance is replaced in any case.
const REPAIR_WAIT_LIMIT: Span = Span::from_millis(10_000);
/// A client's first write may only teach it which server leads.
const WRITE_ATTEMPTS: usize = 2;

/// One action of an operator.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Step {
    Follow(Advice),
    /// Write the file of this name again.
    Rewrite(String),
}

impl Step {
    fn command(&self) -> Command {
        match self {
            Self::Follow(advice) => advice.command(),
            Self::Rewrite(file) => Command::Write {
                file: file.clone(),
                content: Content::new(b"Written again"),
                placement: Placement::EveryServer,
            },
        }
    }

    fn intervention(&self) -> Option<Intervention> {
        if let Self::Follow(advice) = self { Some(advice.intervention) } else { None }
    }

    fn may_follow(&self, earlier: &[Self]) -> bool {
        let repeats = earlier.iter().filter(|step| step.command() == self.command()).count();
        match self {
            Self::Follow(advice) => repeats == 0 || advice.intervention == Intervention::AddServer,
            Self::Rewrite(_) => repeats < WRITE_ATTEMPTS,
        }
    }
}

/// How a trouble has ended in the trials.
pub(super) enum Plan {
    ByItself,
    Steps(Vec<Step>),
    NotFound,
}

impl Plan {
    pub fn first_advice(&self) -> Option<Advice> {
        match self {
            Self::Steps(steps) => match steps.first()? {
                Step::Follow(advice) => Some(advice.clone()),
                Step::Rewrite(_) => None,
            },
            Self::ByItself | Self::NotFound => None,
        }
    }
}

impl From<Plan> for Recovery {
    fn from(plan: Plan) -> Self {
        match plan {
            Plan::ByItself => Self::ByItself,
            Plan::Steps(steps) => Self::After(steps.iter().map(Step::command).collect()),
            Plan::NotFound => Self::NotFound,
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
        Settled::new(self.without_calls())
    }

    fn settle(&mut self) {
        self.run_for(self.settings().policy.control.repair_after.min(REPAIR_WAIT_LIMIT));
        self.wait_for_failover();
        if self.replace_instances_now() {
            self.wait_for_failover();
        }
    }

    /// The least risky steps that end a service's trouble.
    pub(super) fn recovery_plan(&self, name: &str, left_alone: &Settled) -> Plan {
        if !left_alone.troubles.contains_key(name) {
            return Plan::ByItself;
        }
        let start = self.without_calls();
        let mut steps = Vec::new();
        let mut latest: Option<Settled> = None;
        while steps.len() < STEPS_LIMIT {
            let settled = latest.as_ref().unwrap_or(left_alone);
            // The first step is taken now, and each later one once the cluster has settled.
            let before = latest.as_ref().map_or(&start, |latest| &latest.world);
            let candidates = settled.world.candidate_steps(name, &settled.troubles[name]);
            let mut candidates = candidates.into_iter().filter(|step| step.may_follow(&steps));
            let Some((after, step)) = candidates.find_map(|step| Some((before.after(&step)?, step))) else { break };
            steps.push(step);
            let settled = Settled::new(after);
            if !settled.troubles.contains_key(name) {
                return Plan::Steps(start.without_needless(name, steps));
            }
            latest = Some(settled);
        }
        Plan::NotFound
    }

    /// None if the step is refused.
    fn after(&self, step: &Step) -> Option<Self> {
        let mut after = self.clone();
        after.apply(step.command()).ok()?;
        Some(after)
    }

    fn candidate_steps(&self, name: &str, trouble: &ServiceTrouble) -> Vec<Step> {
        let service = self.describe_service(name).expect("no step removes the service");
        let planner = self.planner();
        if trouble.verdict == ServiceVerdict::Overloaded {
            return planner.capacity_advice(service.id, trouble.capacity).into_iter().map(Step::Follow).collect();
        }
        let file = service.reads.filter(|_| trouble.lacks_file);
        let rewrite = file.map(|file| Step::Rewrite(self.file_name(file).to_owned()));
        let of_file = file.and_then(|file| self.advice(file));
        let mut steps = Vec::new();
        steps.extend(planner.service_advice(service.id).map(Step::Follow));
        steps.extend(of_file.clone().filter(|advice| advice.blocker.stops_requests()).map(Step::Follow));
        if file.is_some_and(|file| self.acknowledged(file).is_none_or(|last| last.deletes) || self.is_data_lost(file)) {
            steps.extend(rewrite.clone());
        }
        steps.extend(planner.repairs_for_calls(service.id).into_iter().map(Step::Follow));
        steps.extend(of_file.map(Step::Follow));
        steps.extend(planner.relief_for_calls(service.id).map(Step::Follow));
        steps.extend(rewrite);
        steps
    }

    /// Drops each step without which the others still end the trouble.
    fn without_needless(&self, name: &str, mut steps: Vec<Step>) -> Vec<Step> {
        // What a takeover risks depends on the steps before it.
        let is_takeover = |step: &Step| step.intervention().and_then(Intervention::takeover_risk).is_some();
        let mut index = steps.iter().rposition(is_takeover).map_or(0, |takeover| takeover + 1);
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

    fn is_cured_by(&self, name: &str, steps: &[Step]) -> bool {
        let mut world = self.clone();
        for (index, step) in steps.iter().enumerate() {
            if index > 0 {
                world.settle();
            }
            if world.apply(step.command()).is_err() {
                return false;
            }
        }
        !Settled::new(world).troubles.contains_key(name)
    }

    /// The steps after which no single kill stops a service. It is empty if more instances and copies don't achieve that.
    pub(super) fn redundancy_plan(&self, service: &ServiceDescription) -> Vec<Advice> {
        let mut world = self.without_calls();
        let mut steps = Vec::new();
        while let Some(advice) = world.planner().redundancy_advice(service.id) {
            if steps.len() == STEPS_LIMIT || world.apply(advice.command()).is_err() {
                return Vec::new();
            }
            world.settle();
            steps.push(advice);
        }
        let changed = world.describe_service(&service.name).expect("no step removes the service");
        if steps.is_empty() || KillTrials::new(&world).of_service(&changed).has_fatal_kill() {
            return Vec::new();
        }
        steps
    }
}
