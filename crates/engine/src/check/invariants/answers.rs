//! Checks that a write meets the policy's requirements at the moment it is acknowledged.

use std::collections::BTreeSet;

use litemap::LiteMap;

use super::group::GroupChecks;
use crate::check::Oracle;
use crate::replication::{AckWhen, Acks, Copy, Keeps, OperationOptions, Property, Version, majority};
use crate::sim::{EventId, FileId, GroupId, ServerId};

/// The state of an update from when it is logged until its client learns the outcome.
#[derive(Clone, Copy, Debug)]
pub(super) struct Logged {
    pub event: EventId,
    /// How many replicas had acknowledged it when the primary answered, if it did.
    pub acks: Option<usize>,
}

/// When each server last lost data.
#[derive(Clone, Debug, Default)]
pub(super) struct DataLosses {
    /// Through a lost disk or a dropped group.
    pub disks: LiteMap<ServerId, EventId>,
    /// Through a crash, which loses what is only in memory.
    pub crashes: LiteMap<ServerId, EventId>,
}

/// An acknowledgement sent to a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct ClientAck {
    pub group: GroupId,
    pub file: FileId,
    pub version: Version,
    /// The primary and the number of acks that it counted. `None` if a repeated request was answered.
    pub by: Option<(ServerId, usize)>,
    pub logged: EventId,
    pub options: OperationOptions,
}

impl DataLosses {
    /// Whether the server has lost data since this event, so it may once have had more than it has now.
    fn since(&self, ack_when: AckWhen, server: ServerId, since: EventId) -> bool {
        let later =
            |data_losses: &LiteMap<ServerId, EventId>| data_losses.get(&server).is_some_and(|event| *event > since);
        later(&self.disks) || (ack_when != AckWhen::OnDisk && later(&self.crashes))
    }

    /// Without a leader, an acknowledged write is on the disks of a whole write quorum.
    fn quorum_violation(&self, world: &impl Oracle, state: &GroupChecks, ack: ClientAck) -> Option<String> {
        let ClientAck { group, file, version, logged, by, .. } = ack;
        let promises = state.contract.promises;
        let (server, acks) = by?;
        let has_it = |server: &ServerId| {
            world.held_on_disk(*server, group, file).all().iter().any(|copy| copy.version >= version)
        };
        let hosts: BTreeSet<ServerId> = state.logs.keys().chain(self.disks.keys()).copied().collect();
        let on_disks =
            hosts.iter().filter(|server| has_it(server) || self.since(AckWhen::OnDisk, **server, logged)).count();
        // If the policy guarantees no durability, a replica may acknowledge a write and drop it at once.
        let copies = if promises.keeps == Keeps::Nothing { acks + 1 } else { on_disks };
        let own = ack
            .options
            .write_quorum
            .zip(world.description(group).servers())
            .map(|(size, copies)| size.server_count(copies));
        let name = world.file_name(file);
        let needed = own.unwrap_or(promises.acks.in_sync_min);
        (copies < needed).then(|| {
            format!("{server} acknowledged {name} {version} while it was on only {copies} of the {needed} disks that the policy requires")
        })
    }

    /// Describes how this acknowledgement violates the policy, if it does.
    pub fn violation(&self, world: &impl Oracle, state: &GroupChecks, ack: ClientAck) -> Option<String> {
        if state.policy_changed_at.is_some_and(|since| ack.logged < since || ack.by.is_none()) {
            // It was logged under another policy, or under an unknown one.
            return None;
        }
        if world.description(ack.group).has(Property::CountsOnlyDisks) {
            return self.quorum_violation(world, state, ack);
        }
        let terms = ack.options.ack_terms(state.contract.promises.acks);
        let name = world.file_name(ack.file);
        let ClientAck { group, version, .. } = ack;
        let ack_when = terms.when;
        let has_reached = |server: ServerId, when: AckWhen| has_reached(world, server, ack, when);
        let is_excused = |server: ServerId| self.since(ack_when, server, ack.logged);
        let primary = ack.by.map(|(primary, _)| primary);
        if let Some(primary) = primary
            && terms.is_fenced
        {
            // The primary itself shows an update only once it is acknowledged.
            if !has_reached(primary, ack_when.min(AckWhen::OnDisk)) && !is_excused(primary) {
                return Some(format!("{primary} acknowledged {name} {version} before it was on its own disk"));
            }
        }
        if state.contract.promises.keeps == Keeps::Crashes {
            return None;
        }
        // A server that has updates only in memory doesn't appear in `state.logs` yet.
        let membership = world.membership(group);
        let members = membership.into_iter().flat_map(|membership| membership.in_sync.union(&membership.joining));
        let hosts: BTreeSet<ServerId> = state.logs.keys().chain(members).copied().collect();
        let others = || hosts.iter().copied().filter(|server| Some(*server) != primary);
        let reached = others().filter(|server| has_reached(*server, ack_when)).count();
        let departed = self.disks.keys().filter(|server| !hosts.contains(server));
        let excused = others().filter(|server| !has_reached(*server, ack_when) && is_excused(*server)).count()
            + departed.filter(|server| is_excused(**server)).count();
        let is_async = primary.is_some_and(|primary| state.without_acks.contains(&primary));
        let voters = primary.and_then(|primary| world.consensus_log(primary, group)).map(|log| log.voters().len());
        let required = match terms.by {
            _ if voters.is_some() => voters.map_or(0, |voters| majority(voters) - 1),
            // A repeated request may have been acknowledged by a primary that had fallen back to asynchronous
            // replication.
            Acks::Count(count) if !is_async && (primary.is_some() || !terms.may_go_async) => {
                count + usize::from(primary.is_none())
            }
            Acks::None | Acks::All | Acks::Count(_) => 0,
        };
        if let Some((primary, acks)) = ack.by.filter(|(_, acks)| *acks < required) {
            return Some(format!(
                "{primary} acknowledged {name} {version} with only {acks} of the {required} acks that the policy \
                 requires"
            ));
        }
        if !terms.is_fenced || state.durability.is_void_since(ack.logged) {
            // A replica can follow two primaries in turn, or one that an operator chose, and truncate for the second
            // what it acknowledged to the first.
            return None;
        }
        // Check only the required number. The senders of any further acks may follow another primary by now.
        if ack_when > AckWhen::Received && reached + excused < required {
            return Some(format!(
                "the write of {name} {version} was acknowledged, but it has reached only {reached} of the \
                 {required} replicas that the policy requires"
            ));
        }
        if terms.by != Acks::All || is_async {
            return None;
        }
        // Every in-sync server acknowledges, so there must be at least `in_sync_min` copies.
        let copies = reached + excused + usize::from(primary.is_some());
        if ack_when > AckWhen::Received && copies < terms.in_sync_min {
            return Some(format!(
                "the write of {name} {version} was acknowledged while it was on only {copies} of the \
                 {} servers that the policy requires",
                terms.in_sync_min
            ));
        }
        if state.contract.promises.keeps == Keeps::Nothing || ack.options.weakens(&state.contract) {
            return None;
        }
        // A server with a new disk stays in sync only until the coordinator notices, and is never promoted.
        let lacks = |server: &ServerId| {
            !has_reached(*server, AckWhen::OnDisk) && !is_excused(*server) && world.has_known_disk(*server, group)
        };
        let lacking = state.durability.in_sync().iter().copied().find(lacks)?;
        // Use the coordinator's latest decision.
        let membership = membership?;
        let leads = primary.is_none_or(|primary| membership.primary == Some(primary));
        (leads && membership.in_sync.contains(&lacking)).then(|| {
            format!("the write of {name} {version} was acknowledged, but the in-sync replica {lacking} doesn't have it")
        })
    }
}

/// Whether an update has reached this stage on a server.
fn has_reached(world: &impl Oracle, server: ServerId, ack: ClientAck, when: AckWhen) -> bool {
    let ClientAck { group, file, version, .. } = ack;
    let has = |copy: Option<&Copy>| copy.is_some_and(|copy| copy.version >= version);
    match when {
        AckWhen::Received | AckWhen::InMemory => has(world.copy_in_memory(server, group, file)),
        AckWhen::OnDisk => has(world.copy_on_disk(server, group, file)),
        // A full copy is visible to readers before it is on disk.
        AckWhen::Applied => has(world.copy_shown(server, group, file)) && has(world.copy_on_disk(server, group, file)),
    }
}
