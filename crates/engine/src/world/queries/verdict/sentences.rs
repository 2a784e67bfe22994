//! The sentences of a service's line in the ledger.

use super::kills::TriedKills;
use super::zones::TriedZones;
use crate::client::Outcome;
use crate::sim::ServerId;
use crate::text::listed_with;
use crate::world::engine::World;
use crate::world::ledger::services::{
    CriticalZone, RecoveryStep, ServiceRecovery, ServiceTrouble, ServiceVerdict, SinglePoint,
};
use crate::world::membership::advice::{Advice, Blocker, Intervention};
use crate::world::view::service::ServiceDescription;

impl World {
    /// `lasting` is what remains of the trouble if nobody acts.
    pub(super) fn trouble_sentences(
        &self,
        service: &ServiceDescription,
        trouble: &ServiceTrouble,
        lasting: Option<&ServiceTrouble>,
        plan: &ServiceRecovery,
    ) -> Vec<String> {
        if lasting.is_none() && self.is_service_starting(&service.name) {
            return vec![format!("{} is still starting, and will answer in a moment.", service.name)];
        }
        let mut sentences = vec![format!("{} is {}: {}.", service.name, trouble.verdict, trouble.cause)];
        let subject = self.awaited(service).map_or_else(|| "It".to_owned(), |what| format!("It waits for {what}, and"));
        let Some(lasting) = lasting else {
            sentences.push(format!("{subject} will recover by itself."));
            return sentences;
        };
        if lasting.verdict != trouble.verdict {
            sentences.push(format!("{subject} will then be {}: {}.", lasting.verdict, lasting.cause));
        }
        sentences.extend(needed_instances(service, lasting));
        match plan {
            ServiceRecovery::After(steps) => sentences.extend(self.instructions(service, steps)),
            ServiceRecovery::ByItself | ServiceRecovery::NotFound => {
                sentences.push("None of the tested repairs ends this.".to_owned());
            }
        }
        sentences
    }

    /// What the cluster is about to do for a service.
    fn awaited(&self, service: &ServiceDescription) -> Option<String> {
        if !service.balancers.is_empty() && service.balancers.iter().all(|balancer| !balancer.holds_address) {
            return Some("the load balancer's standby".to_owned());
        }
        let is_reachable = |server: &ServerId| self.cluster.is_reachable(*server);
        if !service.active.iter().any(is_reachable) && service.servers.iter().any(is_reachable) {
            return Some("the failover".to_owned());
        }
        self.awaited_replacement(service.id).map(|killed| format!("a new instance in place of the one on {killed}"))
    }

    fn instructions(&self, service: &ServiceDescription, steps: &[RecoveryStep]) -> Vec<String> {
        let is_restorable = service.reads.is_some_and(|file| self.restorable(file).is_some());
        let sentence = |(index, repeats): (usize, &[RecoveryStep])| match &repeats[repeats.len() - 1] {
            RecoveryStep::Rewrite(file) => {
                let restore = if is_restorable { ", or restore it" } else { "" };
                in_turn(index, &format!("Write {file} again{restore}"))
            }
            RecoveryStep::Follow(advice) if index == 0 && steps.len() == 1 && names_a_wait(advice) => {
                advice.to_string()
            }
            RecoveryStep::Follow(advice) => instruction(index, advice, repeats.len()),
        };
        steps.chunk_by(is_one_action).enumerate().map(sentence).collect()
    }

    pub(super) fn working_sentences(
        &self,
        service: &ServiceDescription,
        verdict: ServiceVerdict,
        kills: &TriedKills,
        advice: &[Advice],
    ) -> Vec<String> {
        let mut sentences = vec![format!("{} is {verdict}.", service.name)];
        if verdict == ServiceVerdict::Up {
            sentences.push(kills.scope.all_clear("It answers again after the kill of any one server"));
        }
        sentences.extend(self.shortfall(service));
        sentences.extend(self.recent_failures(service));
        if self.has_impaired_link() {
            sentences.push("A link is slow or loses messages, so a call may still fail by chance.".to_owned());
        }
        sentences.extend(consequences(&kills.single_points, ServiceVerdict::Down));
        let steps = advice.chunk_by(|one, next| one == next).enumerate();
        sentences.extend(steps.map(|(index, repeats)| instruction(index, &repeats[0], repeats.len())));
        sentences.extend(consequences(&kills.single_points, ServiceVerdict::Overloaded));
        sentences
    }

    fn shortfall(&self, service: &ServiceDescription) -> Option<String> {
        let wanted = service.wanted.map_or(service.servers.len(), usize::from);
        let running = service.servers.iter().filter(|server| self.cluster.servers.is_up(**server)).count();
        let verb = if running == 1 { "is" } else { "are" };
        (running < wanted).then(|| format!("Only {running} of its {wanted} instances {verb} running."))
    }

    /// A verdict is about the present, so it must not hide that the traffic's latest calls failed.
    fn recent_failures(&self, service: &ServiceDescription) -> Option<String> {
        let outcomes: Vec<Outcome> =
            self.traffic(service.id).into_iter().filter_map(|call| Some(call.ended?.1)).collect();
        let failed = outcomes.iter().filter(|outcome| **outcome != Outcome::Served).count();
        (failed > 0).then(|| format!("Of its latest {} calls, {failed} failed.", outcomes.len()))
    }
}

/// Whether the advice has a reason that the trouble's own cause doesn't give.
fn names_a_wait(advice: &Advice) -> bool {
    !matches!(advice.blocker, Blocker::Overloaded | Blocker::FailingCalls)
        && advice.intervention != Intervention::RestoreLinks
}

/// An operator repeats a step, or promotes one server for both the service and its file.
fn is_one_action(one: &RecoveryStep, next: &RecoveryStep) -> bool {
    let promoted = |step: &RecoveryStep| match step.advice().filter(|advice| !advice.promotes_outsider)?.intervention {
        Intervention::Promote(server, _) => Some(server),
        _ => None,
    };
    one == next || promoted(one).is_some_and(|server| promoted(next) == Some(server))
}

fn instruction(index: usize, advice: &Advice, repeats: usize) -> String {
    if advice.intervention == Intervention::AddServer && repeats > 1 {
        return in_turn(index, &format!("Add {repeats} servers{}", advice.tier_phrase("to")));
    }
    // The steps that follow were tried with the first of the two.
    if let Intervention::RestartEither(server, _) = advice.intervention {
        return in_turn(index, &Intervention::Restart(server).to_string());
    }
    let sentence = in_turn(index, &advice.instruction());
    match advice.intervention.takeover_risk() {
        Some(risk) => format!("{sentence} {risk}."),
        None => sentence,
    }
}

/// An imperative as the first sentence of a plan, or as a later one.
fn in_turn(index: usize, imperative: &str) -> String {
    if index == 0 {
        return format!("{imperative}.");
    }
    let (initial, rest) = imperative.split_at(1);
    format!("Then {}{rest}.", initial.to_lowercase())
}

fn needed_instances(service: &ServiceDescription, trouble: &ServiceTrouble) -> Option<String> {
    let is_short = trouble.capacity.is_some_and(|capacity| capacity < service.calls_per_second.into());
    let needed = service.calls_per_second.div_ceil(service.capacity?);
    is_short.then(|| format!("It needs {needed} active instances."))
}

/// A sentence for each cause that leads to this verdict.
pub(super) fn consequences(points: &[SinglePoint], verdict: ServiceVerdict) -> Vec<String> {
    let points: Vec<&SinglePoint> = points.iter().filter(|point| point.trouble.verdict == verdict).collect();
    let sentence = |alike: &[&SinglePoint]| {
        let servers: Vec<ServerId> = alike.iter().map(|point| point.server).collect();
        format!("If {} is killed, it is {verdict}: {}.", listed_with(&servers, " or "), alike[0].trouble.cause)
    };
    points.chunk_by(|one, next| one.trouble == next.trouble).map(sentence).collect()
}

/// What the loss of a zone does, where that is more than the kill of one server.
pub(super) fn zone_consequences(zones: &TriedZones) -> Vec<String> {
    if zones.has_shared_zone && zones.critical.is_empty() {
        return vec!["It also recovers from the loss of any one zone.".to_owned()];
    }
    let shared: Vec<&CriticalZone> = zones.critical.iter().filter(|critical| critical.servers.len() > 1).collect();
    let sentence = |alike: &[&CriticalZone]| {
        let zones: Vec<_> = alike.iter().map(|critical| critical.zone).collect();
        let ServiceTrouble { verdict, cause, .. } = &alike[0].trouble;
        format!("If {} is lost, it is {verdict}: {cause}.", listed_with(&zones, " or "))
    };
    shared.chunk_by(|one, next| one.trouble == next.trouble).map(sentence).collect()
}
