//! A simple reference model that reads the events one by one and reports those that must not happen.
//!
//! It knows nothing of the engine's state. It takes the durability guarantee from `disk_losses_survived`. With
//! `Acks::All`, the in-sync set limits that guarantee: if it shrinks to one server, one lost disk can lose everything.

use std::collections::{BTreeMap, BTreeSet};

use replicarium_engine::check::CopyHealth;
use replicarium_engine::client::ReadTarget;
use replicarium_engine::replication::{Acks, Epoch, ProtocolKind, Version};
use replicarium_engine::sim::{ClientId, Content, FileId, GroupId, NodeId, OperationId, ServerId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Event, EventKind, MAIN_GROUP, OperationKind, OutcomeView, Role, ServerStatus, View};

use super::options::{Family, Options};

/// An invariant that did not hold.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Failure {
    pub invariant: &'static str,
    pub detail: String,
}

pub fn failure<T>(invariant: &'static str, detail: impl Into<String>) -> Result<T, Failure> {
    Err(Failure { invariant, detail: detail.into() })
}

/// A log position: group, epoch and index.
type LogPosition = (GroupId, Epoch, u64);

/// A logged update.
#[derive(Clone, Copy, Debug)]
struct Logged {
    group: GroupId,
    /// How many disks had been lost when it was first logged.
    losses_before: u64,
    /// The smallest size of the in-sync set since then.
    least_in_sync: usize,
    /// How many replicas had acknowledged it when the client got its reply.
    acks: Option<usize>,
}

/// A file's last acknowledged write.
#[derive(Clone, Copy, Debug)]
struct LastAcknowledged {
    operation: OperationId,
    version: Version,
    deletes: bool,
    /// The group's latest epoch when the client got its reply. Primaries of earlier epochs are fenced.
    epoch: Epoch,
    /// Whether its guarantee no longer applies.
    is_void: bool,
}

/// The oldest version that a read may return.
#[derive(Clone, Copy, Debug)]
struct Floor {
    file: FileId,
    voided: u64,
    kept: Option<LastAcknowledged>,
}

/// A log on a disk: the epoch and the operation of each index.
#[derive(Clone, Debug, Default)]
struct DiskLog {
    entries: BTreeMap<u64, (Epoch, OperationId)>,
    /// The number of full copies installed. Each allows the log to restart once, at any index.
    jumps: u32,
    /// The first index after the last full copy.
    begins_at: Option<u64>,
}

pub struct Model {
    options: Options,
    primaries: BTreeMap<(GroupId, Epoch), ServerId>,
    positions: BTreeMap<LogPosition, (OperationId, FileId, Version)>,
    predecessors: BTreeMap<LogPosition, Epoch>,
    disks: BTreeMap<(ServerId, GroupId), DiskLog>,
    logged: BTreeMap<OperationId, Logged>,
    versions: BTreeMap<(FileId, Version), BTreeSet<OperationId>>,
    deletions: BTreeSet<OperationId>,
    /// Operations whose client retries without an idempotency key.
    unkeyed: BTreeSet<OperationId>,
    contents: BTreeMap<OperationId, Content>,
    kept: BTreeMap<FileId, LastAcknowledged>,
    floors: BTreeMap<OperationId, Floor>,
    seen_reads: BTreeSet<OperationId>,
    /// Reads that may go to any server.
    reads_anywhere: BTreeSet<OperationId>,
    /// Files that may have lost an acknowledged write at some point, which the ledger remembers.
    ever_void: BTreeSet<FileId>,
    /// How many times a write's guarantee was voided.
    voided: u64,
    /// The groups in which an operator promoted a server, which may have lacked updates.
    promoted_by_hand: BTreeSet<GroupId>,
    /// Each primary's in-flight updates, with their indices.
    in_flight: BTreeMap<(ServerId, GroupId), BTreeMap<(OperationId, Version), u64>>,
    in_sync: BTreeMap<GroupId, BTreeSet<ServerId>>,
    losses: u64,
    /// The number of events observed. It is the clock of `disk_lost` and `joined_at`.
    observed: u64,
    disk_lost: BTreeMap<ServerId, u64>,
    joined_at: BTreeMap<(GroupId, ServerId), u64>,
    clocks_were_set: bool,
    groups: BTreeMap<FileId, GroupId>,
    /// The files that a client has asked for, even if no server has logged them.
    pub requested: BTreeSet<FileId>,
    pub rotted: bool,
}

impl Model {
    pub fn new(options: &Options) -> Self {
        Self {
            options: options.clone(),
            primaries: BTreeMap::new(),
            positions: BTreeMap::new(),
            predecessors: BTreeMap::new(),
            disks: BTreeMap::new(),
            logged: BTreeMap::new(),
            versions: BTreeMap::new(),
            deletions: BTreeSet::new(),
            unkeyed: BTreeSet::new(),
            contents: BTreeMap::new(),
            kept: BTreeMap::new(),
            floors: BTreeMap::new(),
            seen_reads: BTreeSet::new(),
            reads_anywhere: BTreeSet::new(),
            ever_void: BTreeSet::new(),
            voided: 0,
            promoted_by_hand: BTreeSet::new(),
            in_flight: BTreeMap::new(),
            in_sync: BTreeMap::new(),
            losses: 0,
            observed: 0,
            disk_lost: BTreeMap::new(),
            joined_at: BTreeMap::new(),
            clocks_were_set: false,
            groups: BTreeMap::new(),
            requested: BTreeSet::new(),
            rotted: false,
        }
    }

    fn is_chain(&self) -> bool {
        matches!(self.options.settings.policy.files, ProtocolKind::Chain(()))
    }

    /// The group of a file, known once an update of the file was logged.
    pub fn group_of(&self, file: FileId) -> Option<GroupId> {
        self.groups.get(&file).copied()
    }

    /// Records the content of one of the test's writes.
    pub fn note_content(&mut self, operation: OperationId, content: Content) {
        self.contents.insert(operation, content);
    }

    /// Records that one of the test's reads may go to any server.
    pub fn note_read_anywhere(&mut self, operation: OperationId) {
        self.reads_anywhere.insert(operation);
    }

    /// Checks one event and updates the model.
    pub fn observe(&mut self, event: &Event) -> Result<(), Failure> {
        self.observed += 1;
        match event.kind {
            EventKind::BecamePrimary { server, group, epoch } => {
                self.in_flight.remove(&(server, group));
                let known = *self.primaries.entry((group, epoch)).or_insert(server);
                if known != server {
                    return failure(
                        "one-primary-per-epoch",
                        format!("{known} and {server} in epoch {epoch} of {group}"),
                    );
                }
                Ok(())
            }
            EventKind::UpdateLogged { server, group, file, version, operation, epoch, index } => {
                self.on_logged((group, epoch, index), operation, file, version)?;
                self.check_window(server, (group, epoch, index), operation, version)
            }
            EventKind::UpdateNotConfirmed { server, operation, version, .. } => {
                for ((primary, _), in_flight) in &mut self.in_flight {
                    if *primary == server {
                        in_flight.remove(&(operation, version));
                    }
                }
                Ok(())
            }
            EventKind::UpdateOnDisk { server, group, operation, epoch, index, .. } => {
                self.on_disk(server, (group, epoch, index), operation)
            }
            EventKind::FullCopyTaken { server, group, .. } => {
                self.disks.entry((server, group)).or_default().jumps += 1;
                if self.rotted && !self.options.settings.policy.control.checksums {
                    // Without checksums, a full copy can silently replace an intact copy with a corrupt one.
                    self.losses += 1;
                    self.void_lost_guarantees();
                }
                Ok(())
            }
            EventKind::GroupDropped { server, group } => {
                self.disks.remove(&(server, group));
                Ok(())
            }
            EventKind::ServerKilled { server }
            | EventKind::DiskWiped { server }
            | EventKind::ServerRemoved { server } => {
                self.losses += 1;
                self.disk_lost.insert(server, self.observed);
                self.disks.retain(|(owner, _), _| *owner != server);
                self.void_lost_guarantees();
                Ok(())
            }
            EventKind::CopyRotted { .. } => {
                self.losses += 1;
                self.rotted = true;
                self.void_lost_guarantees();
                Ok(())
            }
            EventKind::InSyncChanged { group, ref servers } => {
                self.set_in_sync(group, servers.iter().copied().collect());
                Ok(())
            }
            EventKind::Promoted { group, by_hand: true, .. } => {
                self.promoted_by_hand.insert(group);
                self.void_lost_guarantees();
                Ok(())
            }
            EventKind::PromotionAsked { .. } => {
                self.promoted_by_hand.insert(MAIN_GROUP);
                self.void_lost_guarantees();
                Ok(())
            }
            EventKind::ClockSkewed { .. } => {
                self.clocks_were_set = true;
                Ok(())
            }
            EventKind::UpdateAnswered { server, group, version, operation, acks, .. } => {
                self.on_answered(server, group, operation, version, acks);
                Ok(())
            }
            // The chain's tail has everything up to this index, even if no client is waiting for a reply.
            EventKind::AckCounted { server, group, index, .. } if self.is_chain() => {
                let in_flight = self.in_flight.entry((server, group)).or_default();
                in_flight.retain(|_, logged| *logged > index);
                Ok(())
            }
            EventKind::OperationStarted { operation, client, kind, file } => {
                self.on_started(operation, client, kind, file);
                Ok(())
            }
            EventKind::OperationDone { operation, kind, file, version, .. } => {
                self.on_done(operation, kind, file, version)
            }
            EventKind::OperationFound { operation, file, version, corrupt, .. } => {
                self.on_found(operation, file, version, corrupt)
            }
            _ => Ok(()),
        }
    }

    fn on_logged(
        &mut self,
        place: LogPosition,
        operation: OperationId,
        file: FileId,
        version: Version,
    ) -> Result<(), Failure> {
        self.groups.insert(file, place.0);
        let least_in_sync = self.in_sync.get(&place.0).map_or(usize::MAX, BTreeSet::len);
        let kept = self.kept.get(&file).filter(|kept| !kept.is_void && place.1 > Epoch(0) && place.1 >= kept.epoch);
        if let Some(kept) = kept.filter(|kept| version <= kept.version && operation != kept.operation) {
            let detail =
                format!("{} of {file} was acknowledged; {operation} makes {version} at {place:?}", kept.version);
            return failure("acknowledged-is-kept", detail);
        }
        let logged = Logged { group: place.0, losses_before: self.losses, least_in_sync, acks: None };
        self.logged.entry(operation).or_insert(logged);
        self.versions.entry((file, version)).or_default().insert(operation);
        let known = *self.positions.entry(place).or_insert((operation, file, version));
        if self.options.ack_terms().is_fenced && place.1 > Epoch(0) && known != (operation, file, version) {
            return failure(
                "no-update-without-predecessor",
                format!("two updates at {place:?}: {known:?} and {operation}"),
            );
        }
        Ok(())
    }

    fn on_answered(&mut self, server: ServerId, group: GroupId, operation: OperationId, version: Version, acks: usize) {
        // In a chain, the tail replies, so the update may be in flight at another server.
        let is_chain = self.is_chain();
        let is_of = |(owner, of): &(ServerId, GroupId)| *of == group && (*owner == server || is_chain);
        for (_, in_flight) in self.in_flight.iter_mut().filter(|(key, _)| is_of(key)) {
            in_flight.remove(&(operation, version));
        }
        if let Some(logged) = self.logged.get_mut(&operation) {
            logged.acks = Some(acks);
        }
    }

    /// Checks that a primary has no more updates in flight than its window allows.
    fn check_window(
        &mut self,
        server: ServerId,
        place: LogPosition,
        operation: OperationId,
        version: Version,
    ) -> Result<(), Failure> {
        if place.1 == Epoch(0) {
            return Ok(());
        }
        let policy = &self.options.settings.policy;
        let window = if self.is_chain() { policy.chain.in_flight } else { policy.primary_replica.window };
        let in_flight = self.in_flight.entry((server, place.0)).or_default();
        in_flight.insert((operation, version), place.2);
        if in_flight.len() > window {
            let detail = format!("{} updates are under way at {server}, and the window is {window}", in_flight.len());
            return failure("the-window-holds", detail);
        }
        Ok(())
    }

    /// Checks that a log on disk has no gaps, matches other logs wherever the epochs match, and has each write once.
    fn on_disk(&mut self, server: ServerId, place: LogPosition, operation: OperationId) -> Result<(), Failure> {
        let (group, epoch, index) = place;
        // A file with one copy has no log.
        if !self.options.ack_terms().is_fenced || epoch == Epoch(0) {
            return Ok(());
        }
        let log = self.disks.entry((server, group)).or_default();
        // `split_off` would count the whole log each time.
        while let Some(last) = log.entries.last_entry().filter(|last| *last.key() >= index) {
            last.remove();
        }
        let before = index.checked_sub(1).and_then(|before| log.entries.get(&before)).copied();
        let begins = index == 1 || log.begins_at == Some(index);
        let expected = self.predecessors.get(&place);
        // The first update needs no full copy, so it doesn't use up one that may still be on its way to the disk.
        let jumps = log.jumps > 0 && index > 1;
        if jumps && before.is_none_or(|(epoch, _)| expected.is_some_and(|expected| *expected != epoch)) {
            *log = DiskLog { jumps: log.jumps - 1, begins_at: Some(index), ..DiskLog::default() };
            log.entries.insert(index, (epoch, operation));
            return Ok(());
        }
        if before.is_none() && !begins {
            return failure("no-update-without-predecessor", format!("{server} has {place:?} and not the one before"));
        }
        // After a full copy, the model can't know whether the earlier entries are still on this disk.
        let is_sure = log.jumps == 0 || expected.is_some();
        if let Some((before, _)) = before
            && is_sure
        {
            let known = *self.predecessors.entry(place).or_insert(before);
            if known != before {
                let detail = format!("before {place:?} comes epoch {known} and on {server} epoch {before}");
                return failure("no-update-without-predecessor", detail);
            }
        }
        let expected = self.positions.get(&place).map(|(operation, ..)| *operation);
        if expected != Some(operation) {
            let detail = format!("{server} has {operation} at {place:?}, where {expected:?} was logged");
            return failure("no-update-without-predecessor", detail);
        }
        let log = self.disks.entry((server, group)).or_default();
        let again = log.entries.iter().find(|(_, (_, other))| *other == operation);
        let again = again.map(|(other, (epoch, _))| (*other, *epoch));
        log.entries.insert(index, (epoch, operation));
        // Idempotency keys are only certain to be remembered for this many entries.
        let is_near = |(other, _): &(u64, Epoch)| index.abs_diff(*other) <= 64;
        // After a full copy, the modelled log may still have entries that the copy replaced.
        let is_in_this_log = |(other, epoch): &(u64, Epoch)| self.epoch_before(place, *other) == Some(*epoch);
        let again = again.filter(is_near).filter(is_in_this_log);
        if let Some((other, _)) = again
            && self.has_key(operation)
        {
            return failure("a-key-is-done-once", format!("{operation} is at {other} and {index} on {server}"));
        }
        Ok(())
    }

    /// The epoch at index `lower` of the log that ends at this position, if disk events have revealed it.
    fn epoch_before(&self, (group, mut epoch, index): LogPosition, lower: u64) -> Option<Epoch> {
        for index in (lower + 1..=index).rev() {
            epoch = *self.predecessors.get(&(group, epoch, index))?;
        }
        Some(epoch)
    }

    /// Whether all retries of an operation, if it can have any, carry an idempotency key.
    fn has_key(&self, operation: OperationId) -> bool {
        !self.unkeyed.contains(&operation)
    }

    fn on_started(&mut self, operation: OperationId, client: NodeId, kind: OperationKind, file: FileId) {
        self.requested.insert(file);
        if kind == OperationKind::Delete {
            self.deletions.insert(operation);
        }
        let settings = match client {
            NodeId::Client(ClientId(number)) => self.options.settings.clients.get(usize::from(number) - 1),
            _ => None,
        };
        if settings.is_some_and(|settings| !settings.with_key && settings.attempts > 1) {
            self.unkeyed.insert(operation);
        }
        let asks_primary = settings.is_some_and(|settings| settings.read_from == ReadTarget::Primary);
        if kind == OperationKind::Read && asks_primary {
            self.floors.insert(operation, Floor { file, voided: self.voided, kept: self.kept.get(&file).copied() });
        }
    }

    fn on_done(
        &mut self,
        operation: OperationId,
        kind: OperationKind,
        file: FileId,
        version: Version,
    ) -> Result<(), Failure> {
        if !self.versions.get(&(file, version)).is_some_and(|operations| operations.contains(&operation)) {
            return failure("what-is-told-was-done", format!("{operation} was acknowledged as {version}"));
        }
        let deletes = kind == OperationKind::Delete;
        let of_group = |group: GroupId| (group, Epoch(0))..=(group, Epoch(u64::MAX));
        let last = |group: GroupId| self.primaries.range(of_group(group)).next_back().map(|((_, epoch), _)| *epoch);
        let epoch = self.group_of(file).and_then(last).unwrap_or_default();
        let kept = LastAcknowledged { operation, version, deletes, epoch, is_void: false };
        let is_newer = self.kept.get(&file).is_none_or(|before| before.is_void || before.version < version);
        if is_newer {
            self.kept.insert(file, kept);
        } else if self.is_lost(operation) {
            // The write was lost before it was acknowledged, and later writes were acknowledged in the meantime.
            self.ever_void.insert(file);
        }
        self.void_lost_guarantees();
        Ok(())
    }

    fn on_found(
        &mut self,
        operation: OperationId,
        file: FileId,
        version: Option<Version>,
        corrupt: bool,
    ) -> Result<(), Failure> {
        if corrupt && self.options.settings.policy.control.checksums {
            return failure("corrupt-is-not-served", format!("{operation} got a corrupt copy of {file}"));
        }
        if let Some(version) = version.filter(|version| !self.versions.contains_key(&(file, *version))) {
            return failure("what-is-read-was-written", format!("{operation} read {version}, which nobody wrote"));
        }
        let Some(Floor { file, voided, kept: Some(kept) }) = self.floors.remove(&operation) else { return Ok(()) };
        if voided != self.voided {
            return Ok(());
        }
        if self.reads_anywhere.contains(&operation) || !self.reads_are_promised(file) || kept.is_void {
            return Ok(());
        }
        let is_old = match version {
            Some(version) => version < kept.version,
            None => !kept.deletes && !self.was_deleted_after(file, kept.version),
        };
        if is_old {
            let detail =
                format!("{operation} read {version:?} of {file}, and {} was acknowledged before", kept.version);
            return failure("reads-never-go-back", detail);
        }
        Ok(())
    }

    pub fn was_deleted_after(&self, file: FileId, version: Version) -> bool {
        let later = self.versions.range((file, version)..).take_while(|((found, _), _)| *found == file);
        later.flat_map(|(_, operations)| operations).any(|operation| self.deletions.contains(operation))
    }

    /// Whether reads from the primary must be current: always without faults, and otherwise with fencing and a lease.
    fn reads_are_promised(&self, file: FileId) -> bool {
        let policy = &self.options.settings.policy;
        if self.options.family.base() == Family::Calm {
            return true;
        }
        let is_void = self.kept.get(&file).is_none_or(|kept| kept.is_void);
        // A deposed head or tail that doesn't know it yet may still answer, even with leases.
        let has_lease = policy.control.read_lease.is_some() && !self.is_chain() && !self.clocks_were_set;
        has_lease && !is_void && self.options.ack_terms().disk_losses_survived(0).is_some()
    }

    pub fn set_in_sync(&mut self, group: GroupId, servers: BTreeSet<ServerId>) {
        let count = servers.len();
        let before = self.in_sync.remove(&group).unwrap_or_default();
        for server in servers.difference(&before) {
            self.joined_at.insert((group, *server), self.observed);
        }
        self.in_sync.insert(group, servers);
        for logged in self.logged.values_mut().filter(|logged| logged.group == group) {
            logged.least_in_sync = logged.least_in_sync.min(count);
        }
        self.void_lost_guarantees();
    }

    /// How many lost disks an acknowledged operation must survive; `None` if there is no guarantee.
    fn survives(&self, logged: &Logged) -> Option<u64> {
        let terms = self.options.ack_terms();
        let nominal = if let Acks::Count(count) = terms.by { count } else { 0 };
        let promised = terms.disk_losses_survived(logged.acks.unwrap_or(nominal))?;
        let kept = match terms.by {
            Acks::Count(count) => promised.min(count),
            Acks::None | Acks::All => promised.min(logged.least_in_sync.saturating_sub(1)),
        };
        Some(kept as u64)
    }

    /// Whether more disks were lost since an operation was logged than it must survive.
    fn is_lost(&self, operation: OperationId) -> bool {
        let Some(logged) = self.logged.get(&operation) else { return true };
        let lost = self.losses - logged.losses_before;
        self.promoted_by_hand.contains(&logged.group) || self.survives(logged).is_none_or(|survives| lost > survives)
    }

    fn void_lost_guarantees(&mut self) {
        let is_lost = |(_, kept): &(&FileId, &LastAcknowledged)| self.is_lost(kept.operation);
        let voids: Vec<FileId> = self.kept.iter().filter(is_lost).map(|(file, _)| *file).collect();
        for file in voids {
            self.ever_void.insert(file);
            self.voided += u64::from(self.kept.get(&file).is_some_and(|kept| !kept.is_void));
            if let Some(kept) = self.kept.get_mut(&file) {
                kept.is_void = true;
            }
        }
    }

    /// Compares the model with the current view.
    pub fn compare(&mut self, view: &View) -> Result<(), Failure> {
        for group in &view.coordinator.groups {
            let in_sync: BTreeSet<ServerId> = group.in_sync.iter().copied().collect();
            if self.in_sync.get(&group.id) != Some(&in_sync) {
                self.set_in_sync(group.id, in_sync);
            }
        }
        for row in &view.ledger.rows {
            let is_void = self.kept.get(&row.file).is_none_or(|kept| kept.is_void);
            let is_void =
                is_void || (self.ever_void.contains(&row.file) && row.reason.contains("replaced by another write"));
            if row.verdict == Verdict::LostAcknowledged && !is_void {
                return failure("acknowledged-is-kept", format!("{}: {}", row.name, row.reason));
            }
        }
        self.compare_reads(view)?;
        if is_healthy(view) {
            self.renew_promises(view);
        }
        Ok(())
    }

    /// Checks that each read returned the bytes that were written under its version.
    fn compare_reads(&mut self, view: &View) -> Result<(), Failure> {
        for operation in view.operations.iter().filter(|operation| operation.kind == OperationKind::Read) {
            let OutcomeView::Ok { version: Some(version), content: Some(content) } = &operation.outcome else {
                continue;
            };
            if !self.seen_reads.insert(operation.id) || content.is_corrupt() {
                continue;
            }
            let writers = self.versions.get(&(operation.file, *version)).into_iter().flatten();
            let known: Vec<Option<&Content>> = writers.map(|writer| self.contents.get(writer)).collect();
            if known.iter().all(|known| known.is_some_and(|known| known != content)) {
                let detail = format!("{} read other bytes than {version} has", operation.id);
                return failure("what-is-read-was-written", detail);
            }
        }
        Ok(())
    }

    /// The cluster is healthy again, so a write that is on all its servers regains its original guarantee.
    fn renew_promises(&mut self, view: &View) {
        for row in &view.ledger.rows {
            let Some(kept) = self.kept.get(&row.file).filter(|kept| !kept.is_void).copied() else { continue };
            let all_fresh = row.copies.iter().all(|(_, health)| *health == CopyHealth::Fresh);
            let group = self.groups.get(&row.file).copied().unwrap_or(MAIN_GROUP);
            // A coordinator without a leader doesn't notice that a server has returned with a new disk.
            if row.copies.iter().any(|(server, _)| self.lost_disk_since_joining(group, *server)) {
                continue;
            }
            let current = self.in_sync.get(&group).map(BTreeSet::len);
            let Some(logged) = self.logged.get_mut(&kept.operation) else { continue };
            let one_copy = row.copies.len() <= 1;
            if row.acknowledged == Some(kept.version) && all_fresh && !one_copy {
                logged.losses_before = self.losses;
                logged.least_in_sync = current.unwrap_or(usize::MAX);
                if self.options.ack_terms().by == Acks::All {
                    logged.acks = current.map(|count| count - 1);
                }
            }
        }
    }

    /// Whether a server has lost its disk and has not rejoined the in-sync set since.
    fn lost_disk_since_joining(&self, group: GroupId, server: ServerId) -> bool {
        let joined_at = self.joined_at.get(&(group, server)).copied().unwrap_or(0);
        self.disk_lost.get(&server).is_some_and(|lost| *lost >= joined_at)
    }

    /// The files whose last acknowledged write must survive, with its version and whether it is a deletion.
    pub fn required_writes(&self) -> impl Iterator<Item = (FileId, Version, bool)> + '_ {
        let promised = self.kept.iter().filter(|(_, kept)| !kept.is_void);
        promised.map(|(file, kept)| (*file, kept.version, kept.deletes))
    }
}

/// Whether every server is up and in sync and every group has its primary.
pub fn is_healthy(view: &View) -> bool {
    let all_up = view.servers.iter().all(|server| server.status == ServerStatus::Up && !server.suspected);
    let settled = |group: &replicarium_engine::world::GroupView| {
        group.primary.is_some() && group.joining.is_empty() && !group.electing
    };
    let one_primary = view.servers.iter().filter(|server| server.role == Role::Primary).count() == 1;
    let everyone = view.coordinator.in_sync.len() == view.servers.len();
    all_up && one_primary && everyone && view.coordinator.groups.iter().all(settled)
}
