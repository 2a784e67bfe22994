//! Whether a fault keeps running sites from getting each other's updates. Each site still answers, so no request shows it.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{GroupId, ServerId};
use replicarium_engine::text::listed;
use replicarium_engine::world::World;

use super::fault::{Fault, Topology};

pub(super) fn is_stopped_by(world: &World, topology: &Topology, fault: Fault) -> bool {
    if world.settings().policy.description().topology().is_none() {
        return false;
    }
    let mut world = world.clone();
    let is_applied = fault.commands(topology).into_iter().all(|command| world.apply(command).is_ok());
    is_applied && world.groups().into_iter().any(|group| !world.is_unused(group) && is_split(&world, group))
}

pub(super) fn note(faults: &[Fault]) -> Option<String> {
    let faults: Vec<String> = faults.iter().map(|fault| fault.describe()).collect();
    (!faults.is_empty()).then(|| {
        format!(
            "A fault does not count as survived if a running site then can't catch up with another. That applies to {}.",
            listed(&faults)
        )
    })
}

fn is_split(world: &World, group: GroupId) -> bool {
    let Some(topology) = world.description(group).topology() else { return false };
    let members = world.placed_members(group);
    let running: Vec<ServerId> = members.iter().copied().filter(|site| world.is_up(*site)).collect();
    let is_open = |from: ServerId, to: ServerId| !world.is_cut(from.into(), to.into());
    // A site has to ask for the updates that it has missed, so a link must work both ways.
    let sends =
        |from: ServerId, to: ServerId| topology.sends(members, from, to) && is_open(from, to) && is_open(to, from);
    !(reaches_all(&running, sends) && reaches_all(&running, |to, from| sends(from, to)))
}

/// Whether a path leads from one of the sites, always the same one, to each of the others.
fn reaches_all(sites: &[ServerId], has_link: impl Fn(ServerId, ServerId) -> bool) -> bool {
    let mut unreached = sites.to_vec();
    let mut frontier = Vec::from_iter(unreached.pop());
    while let Some(from) = frontier.pop() {
        frontier.extend(unreached.iter().filter(|to| has_link(from, **to)));
        unreached.retain(|to| !has_link(from, *to));
    }
    unreached.is_empty()
}
