//! An acknowledgement means what the policy says, at the moment at which the client's answer is sent.

use std::collections::{BTreeMap, BTreeSet};

use super::group::GroupChecks;
use crate::check::Oracle;
use crate::replication::{AckWhen, Acks, Copy, Keeps, Version, majority};
use crate::sim::{EventId, FileId, GroupId, ServerId};

/// What is known of an update from when it was logged until its client has learned the outcome.
#[derive(Clone, Copy, Debug)]
pub(super) struct Logged {
    pub event: EventId,
    /// How many replicas had acknowledged it when the primary answered, if it did.
    pub acks: Option<usize>,
}

/// When servers last lost what they had.
#[derive(Clone, Debug, Default)]
pub(super) struct Setbacks {
    /// By a lost disk, or by a group that was dropped.
    pub disks: BTreeMap<ServerId, EventId>,
    /// By a crash, which loses what is only in memory.
    pub crashes: BTreeMap<ServerId, EventId>,
}

/// An answer to a client.
#[derive(Clone, Copy, Debug)]
pub(super) struct Told {
    pub group: GroupId,
    pub file: FileId,
    pub version: Version,
    /// The primary and the acknowledgements that it counted; none if a repeated request was answered.
    pub by: Option<(ServerId, usize)>,
    pub logged: EventId,
}

impl Setbacks {
    /// Whether the server has lost what it had since then, so that it once may have had more than now.
    fn since(&self, ack_when: AckWhen, server: ServerId, since: EventId) -> bool {
        let later = |setbacks: &BTreeMap<ServerId, EventId>| setbacks.get(&server).is_some_and(|event| *event > since);
        later(&self.disks) || (ack_when != AckWhen::OnDisk && later(&self.crashes))
    }

    /// Without a leader, an acknowledged write is on the disks of a whole write quorum.
    fn fault_of_quorum(&self, world: &impl Oracle, state: &GroupChecks, told: Told) -> Option<String> {
        let Told { group, file, version, logged, by } = told;
        let (promises, (server, acks)) = (state.contract.promises, by?);
        let has_it = |server: &ServerId| {
            world.held_on_disk(*server, group, file).all().iter().any(|copy| copy.version >= version)
        };
        let hosts: BTreeSet<ServerId> = state.logs.keys().chain(self.disks.keys()).copied().collect();
        let on_disks =
            hosts.iter().filter(|server| has_it(server) || self.since(AckWhen::OnDisk, **server, logged)).count();
        // Where nothing is kept, a replica may acknowledge a write and drop it at once.
        let copies = if promises.keeps == Keeps::Nothing { acks + 1 } else { on_disks };
        let (name, needed) = (world.file_name(file), promises.acks.in_sync_min);
        (copies < needed).then(|| {
            format!("{server} acknowledged {name} {version} while it was on only {copies} of the {needed} disks that the policy requires")
        })
    }

    /// What is wrong with telling a client ok, if anything is.
    pub fn fault(&self, world: &impl Oracle, state: &GroupChecks, told: Told) -> Option<String> {
        if state.ruled_since.is_some_and(|since| told.logged < since || told.by.is_none()) {
            // It was logged under another policy, or nobody knows under which.
            return None;
        }
        if world.description(told.group).quorums().is_some() {
            return self.fault_of_quorum(world, state, told);
        }
        let terms = state.contract.promises.acks;
        let name = world.file_name(told.file);
        let Told { group, version, .. } = told;
        let ack_when = terms.when;
        let is_far = |server: ServerId, when: AckWhen| is_far(world, server, told, when);
        let is_excused = |server: ServerId| self.since(ack_when, server, told.logged);
        let primary = told.by.map(|(primary, _)| primary);
        if let Some(primary) = primary.filter(|_| terms.is_fenced) {
            // The primary itself shows an update only once it is acknowledged.
            if !is_far(primary, ack_when.min(AckWhen::OnDisk)) && !is_excused(primary) {
                return Some(format!("{primary} acknowledged {name} {version} before it was on its own disk"));
            }
        }
        if state.contract.promises.keeps == Keeps::Crashes {
            return None;
        }
        // What a server has in memory only has left no trace in the logs on the disks yet.
        let membership = world.membership(group);
        let members = membership.into_iter().flat_map(|membership| membership.in_sync.union(&membership.joining));
        let hosts: BTreeSet<ServerId> = state.logs.keys().chain(members).copied().collect();
        let others = || hosts.iter().copied().filter(|server| Some(*server) != primary);
        let far = others().filter(|server| is_far(*server, ack_when)).count();
        let departed = self.disks.keys().filter(|server| !hosts.contains(server));
        let excused = others().filter(|server| !is_far(*server, ack_when) && is_excused(*server)).count()
            + departed.filter(|server| is_excused(**server)).count();
        let is_async = primary.is_some_and(|primary| state.without_acks.contains(&primary));
        let voters = primary.and_then(|primary| world.consensus_log(primary, group)).map(|log| log.voters().len());
        let demanded = match terms.by {
            _ if voters.is_some() => voters.map_or(0, |voters| majority(voters) - 1),
            // A repeated request may have been acknowledged by a primary that went on without the others.
            Acks::Count(count) if !is_async && (primary.is_some() || !terms.may_go_async) => {
                count + usize::from(primary.is_none())
            }
            Acks::None | Acks::All | Acks::Count(_) => 0,
        };
        if let Some((primary, acks)) = told.by.filter(|(_, acks)| *acks < demanded) {
            return Some(format!(
                "{primary} acknowledged {name} {version} with only {acks} of the {demanded} acks that the policy \
                 requires"
            ));
        }
        if !terms.is_fenced || state.durability.is_void_since(told.logged) {
            // A replica can follow two primaries in turn, or one that an operator chose, and lose for the one what
            // it acknowledged to the other.
            return None;
        }
        // Who counts more acks than are demanded counts those that it once had: their senders may follow another primary
        // by now.
        if ack_when > AckWhen::Received && far + excused < demanded {
            return Some(format!(
                "the write of {name} {version} was acknowledged, but it has reached only {far} of the \
                 {demanded} replicas that the policy requires"
            ));
        }
        if terms.by != Acks::All || is_async {
            return None;
        }
        // Every in-sync server acknowledges, so that as many have it as have to be in sync.
        let copies = far + excused + usize::from(primary.is_some());
        if ack_when > AckWhen::Received && copies < terms.in_sync_min {
            return Some(format!(
                "the write of {name} {version} was acknowledged while it was on only {copies} of the \
                 {} servers that the policy requires",
                terms.in_sync_min
            ));
        }
        if state.contract.promises.keeps == Keeps::Nothing {
            return None;
        }
        // With another disk it is in sync only until the coordinator hears of that, and is not promoted.
        let lacks = |server: &ServerId| {
            !is_far(*server, AckWhen::OnDisk) && !is_excused(*server) && world.has_known_disk(*server, group)
        };
        let lacking = state.durability.in_sync().iter().copied().find(lacks)?;
        // What the coordinator said last counts.
        let membership = membership?;
        let leads = primary.is_none_or(|primary| membership.primary == Some(primary));
        (leads && membership.in_sync.contains(&lacking)).then(|| {
            format!("the write of {name} {version} was acknowledged, but the in-sync replica {lacking} doesn't have it")
        })
    }
}

/// Whether an update has come so far at a server.
fn is_far(world: &impl Oracle, server: ServerId, told: Told, when: AckWhen) -> bool {
    let Told { group, file, version, .. } = told;
    let has = |copy: Option<&Copy>| copy.is_some_and(|copy| copy.version >= version);
    match when {
        AckWhen::Received | AckWhen::InMemory => has(world.copy_in_memory(server, group, file)),
        AckWhen::OnDisk => has(world.copy_on_disk(server, group, file)),
        // A full copy is shown before it is on disk.
        AckWhen::Applied => has(world.copy_shown(server, group, file)) && has(world.copy_on_disk(server, group, file)),
    }
}
