//! The checker's state for one group.

use std::collections::BTreeSet;

use litemap::LiteMap;

use super::Invariant;
use super::causes::Succession;
use super::durability::Durability;
use super::log_safety::LogSafety;
use super::logs::LogEnd;
use super::reads::ReadTracker;
use crate::check::Oracle;
use crate::replication::{Contract, Epoch, Keeps, PolicyChange, ReadsAnywhere, ReadsForward};
use crate::sim::{EventId, GroupId, OperationId, ServerId};

#[derive(Clone, Debug)]
pub(super) struct GroupChecks {
    /// The guarantees to check.
    pub contract: Contract,
    /// The primary of each cluster and epoch.
    pub primaries: LiteMap<(u32, Epoch), ServerId>,
    pub succession: Succession,
    /// The highest epoch for which a primary was named.
    pub latest_epoch: Epoch,
    /// Each server that has a log or files of the group on its disk, and how far its log goes.
    pub logs: LiteMap<ServerId, LogEnd>,
    pub durability: Durability,
    /// By cluster. The logs of each one are safe, whatever an operator has forced.
    pub log_safety: LiteMap<u32, LogSafety>,
    /// Whether an operator has forced a configuration, and the group has not been a single cluster since.
    pub is_forced: bool,
    pub reads: ReadTracker,
    /// Servers that were removed from the group but may not know it, and so may serve stale reads.
    strays: BTreeSet<ServerId>,
    /// The former strays that have rejoined, each with the last read that had started by then.
    returned: LiteMap<ServerId, Option<OperationId>>,
    /// Whether a server has lost writes that counted as on disk.
    pub has_lost_cache: bool,
    /// Whether reads have lost all guarantees.
    pub reads_are_void: bool,
    /// The primaries that have fallen back to asynchronous replication.
    pub without_acks: BTreeSet<ServerId>,
    /// When an operator last changed the guarantees. Writes logged before that are not checked.
    pub policy_changed_at: Option<EventId>,
    /// The last read that started while checksums were off.
    pub served_unchecked: Option<OperationId>,
}

impl GroupChecks {
    pub fn new(world: &impl Oracle, group: GroupId) -> Self {
        let contract = world.contract_while_synced(group);
        Self {
            contract,
            primaries: LiteMap::new(),
            succession: Succession::default(),
            latest_epoch: Epoch::default(),
            logs: LiteMap::new(),
            durability: Durability::new(contract.promises.keeps),
            log_safety: LiteMap::new(),
            is_forced: false,
            reads: ReadTracker::default(),
            strays: BTreeSet::new(),
            returned: LiteMap::new(),
            reads_are_void: false,
            has_lost_cache: false,
            without_acks: BTreeSet::new(),
            policy_changed_at: None,
            served_unchecked: None,
        }
    }

    /// Learns the initial in-sync set. A client may ask for a file before the coordinator has set up its group.
    pub fn learn_members(&mut self, world: &impl Oracle, group: GroupId) {
        if self.durability.in_sync().is_empty()
            && let Some(membership) = world.membership(group)
        {
            self.durability.begin_with(membership.in_sync.clone());
        }
    }

    /// Whether the group's contract guarantees an invariant.
    pub fn is_held_to(&self, invariant: Invariant) -> bool {
        invariant.is_promised(&self.contract)
    }

    /// Whether a read that starts now must be monotonic.
    pub fn holds_reads(&self, asks_primary: bool) -> bool {
        let is_promised = !self.reads_are_void && !self.is_forced && self.is_held_to(Invariant::ReadsNeverGoBack);
        is_promised && (asks_primary || self.holds_reads_anywhere())
    }

    fn holds_reads_anywhere(&self) -> bool {
        self.contract.promises.reads_anywhere == ReadsAnywhere::AsFromPrimary && self.strays.is_empty()
    }

    /// Stops checking the reads in progress that are no longer guaranteed to be monotonic.
    fn excuse_reads(&mut self, world: &impl Oracle) {
        if !self.holds_reads_anywhere() {
            self.reads.retain(|operation| world.asks_primary(operation));
        }
    }

    /// Whether the server that answered a read is a former tail that was out of the chain while the read lasted.
    pub fn is_answer_of_former_tail(&self, server: ServerId, read: OperationId) -> bool {
        let was_out =
            self.strays.contains(&server) || self.returned.get(&server).is_some_and(|last| Some(read) <= *last);
        was_out && self.contract.promises.reads == ReadsForward::FromTail
    }

    /// The coordinator has changed the in-sync set.
    pub fn on_in_sync(
        &mut self,
        world: &impl Oracle,
        group: GroupId,
        event: EventId,
        servers: &[ServerId],
        last_read: Option<OperationId>,
    ) {
        let returned = servers.iter().filter(|server| self.strays.contains(server));
        self.returned.extend(returned.map(|server| (*server, last_read)));
        self.strays.extend(self.durability.in_sync());
        self.strays.retain(|server| !servers.contains(server));
        self.excuse_reads(world);
        let has_log = |server: ServerId| self.logs.contains_key(&server);
        self.durability.on_in_sync(world, group, event, servers.iter().copied(), has_log);
    }

    /// An operator has changed the policy. The new contract applies to writes from now on.
    pub fn on_policy_changed(
        &mut self,
        world: &impl Oracle,
        event: EventId,
        contract: Contract,
        changes: &[PolicyChange],
        last_read: Option<OperationId>,
    ) {
        let had_checksums = self.is_held_to(Invariant::CorruptIsNotServed);
        self.contract = contract;
        self.excuse_reads(world);
        if !changes.iter().any(|change| change.changes_promises()) {
            return;
        }
        if self.is_held_to(Invariant::CorruptIsNotServed) && !had_checksums {
            self.served_unchecked = last_read;
        }
        self.policy_changed_at = Some(event);
        // A primary of an earlier epoch may still be active, and the new rules don't account for it.
        let searched = self.succession.on_policy_changed();
        let latest = searched.map_or(self.latest_epoch, |epoch| epoch.max(self.latest_epoch));
        self.durability.on_policy_changed(event, latest, contract.promises.keeps);
        self.void_reads();
        if self.is_forced {
            self.on_forced();
        }
    }

    /// An operator has forced a configuration. No write or read is guaranteed until [`Self::on_single_cluster`].
    pub fn on_forced(&mut self) {
        self.is_forced = true;
        self.durability.void_all(EventId(u64::MAX));
        self.reads.reset();
    }

    /// Only this cluster is left, so the guarantees hold again from this event on.
    pub fn on_single_cluster(&mut self, event: EventId, cluster: u32) {
        self.is_forced = false;
        self.durability.void_all(event);
        self.primaries.retain(|(of, _), _| *of == cluster);
        self.latest_epoch = self.primaries.keys().next_back().map_or_default(|(_, epoch)| *epoch);
    }

    /// A server has lost writes that counted as on disk. No protocol notices that, so its guarantees end.
    pub fn on_cache_lost(&mut self, event: EventId, server: ServerId, contract: Contract) {
        self.contract = contract;
        self.has_lost_cache = true;
        self.durability.on_policy_changed(event, self.latest_epoch, contract.promises.keeps);
        self.void_reads();
        if let Some(log) = self.logs.get_mut(&server) {
            log.on_full_copy();
        }
    }

    /// Versions that earlier reads returned may be lost with the disk.
    pub fn on_disk_lost(&mut self) {
        let promises = self.contract.promises;
        if matches!(promises.keeps, Keeps::LostDisks(_)) && promises.reads == ReadsForward::UnderLease {
            // Too few disks may be left to replicate a new primary's inherited writes before it serves them.
            self.reads_are_void = true;
        }
        self.reads.reset();
    }

    /// Ends all guarantees for reads.
    pub fn void_reads(&mut self) {
        self.reads_are_void = true;
        self.reads.reset();
    }
}
