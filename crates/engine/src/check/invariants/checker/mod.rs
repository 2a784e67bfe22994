//! The checker: reads a world's events after each step, and records invariant violations.

mod responses;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use super::answers::{DataLosses, Logged};
use super::causes::Causes;
use super::durability::is_corrupt;
use super::group::GroupChecks;
use super::log_safety::LogSafety;
use super::logs::Growth;
use super::{Invariant, Violation, check_converged};
use crate::check::Oracle;
use crate::event::{Cargo, Event, EventKind, MessageKind, OperationKind};
use crate::replication::{
    AckWhen, ConsensusLog, Describe as _, Epoch, PolicyChange, Property, ReadsForward, Revision, Version,
};
use crate::sim::{EventId, FileId, GroupId, NodeId, OperationId, ServerId, Time};

/// The maximum number of violations recorded. Later ones mostly follow from the first.
pub const VIOLATIONS_LIMIT: usize = 1_000;

/// Checks the invariants of one run. Clones share their state until it changes.
#[derive(Clone, Debug, Default)]
pub struct Checker {
    groups: BTreeMap<GroupId, Arc<GroupChecks>>,
    /// The writes and deletions whose clients are still waiting for an answer.
    open: Arc<BTreeSet<OperationId>>,
    /// The updates logged for them. Without an idempotency key, one operation may create several versions.
    logged: Arc<BTreeMap<(OperationId, Version), Logged>>,
    /// The files for which a link duplicated a request. One copy of it may be refused and the other applied.
    duplicated_requests: Arc<BTreeSet<FileId>>,
    data_losses: Arc<DataLosses>,
    causes: Arc<Causes>,
    /// The latest read that has started.
    last_read: Option<OperationId>,
    /// When a client last received a message from a server, and from which.
    last_answer: Option<(EventId, ServerId)>,
    violations: Arc<Vec<Violation>>,
}

impl Checker {
    /// The violations so far, up to [`VIOLATIONS_LIMIT`].
    #[must_use]
    pub fn violations(&self) -> &[Violation] {
        &self.violations
    }

    /// Checks the events of one step or command. Call it right after that step or command.
    pub fn observe(&mut self, world: &impl Oracle, events: &[Event]) {
        // The world already lacks every disk that this step has lost, so a check must count them all.
        let last_loss = events.iter().rposition(|event| lost_disk(event).is_some());
        let mut damaged = BTreeSet::new();
        for (place, event) in events.iter().enumerate() {
            self.observe_log(world, event);
            self.observe_one(world, event);
            if let Some(server) = lost_disk(event) {
                damaged.extend(self.groups_of(server));
                self.on_disk_lost(world, event, server);
            }
            if last_loss == Some(place) {
                for group in &damaged {
                    self.check_kept_of(world, event, *group);
                }
            }
        }
    }

    /// Checks that the replicas have converged, and that the primary has every write that is guaranteed to be durable.
    /// Call it only after faults have stopped and the cluster has had time to recover.
    #[must_use]
    pub fn check_settled(&self, world: &impl Oracle, at: Time) -> Vec<Violation> {
        let mut violations = check_converged(world, at);
        for (group, state) in &self.groups {
            let primary = world.group_status(*group).and_then(|status| status.leader);
            for (file, revision) in state.durability.promised(world, *group) {
                let is_there = if let Some(primary) = primary {
                    let copy = world.copy_in_memory(primary, *group, file);
                    copy.is_some_and(|copy| world.descends_from(file, copy.revision(), revision))
                } else {
                    // Without a primary, the running servers must have the write between them.
                    let running = state.logs.keys().copied().filter(|server| world.is_up(*server));
                    world.have_together(running, *group, file, revision)
                };
                if !is_there {
                    let version = revision.version;
                    let name = world.file_name(file);
                    let sentence = format!(
                        "the write of {name} {version} was acknowledged, but can't be read at the end of the run"
                    );
                    violations.push(Violation { invariant: Invariant::AcknowledgedIsKept, at, event: None, sentence });
                }
            }
        }
        violations
    }

    /// Checks the safety properties of a log that the members agree on.
    fn observe_log(&mut self, world: &impl Oracle, event: &Event) {
        let Some((server, group)) = LogSafety::subject(&event.kind) else { return };
        let Some(log) = world.consensus_log(server, group) else { return };
        let Some(state) = world.consensus_state(server, group) else { return };
        let checks = self.group(world, group);
        if checks.has_lost_cache {
            return;
        }
        // A leader has its forced configuration on disk, so a crash can no longer undo it.
        if checks.is_forced && matches!(event.kind, EventKind::UpdateLogged { .. }) && !world.is_split(group) {
            checks.on_single_cluster(event.id, log.cluster_id());
        }
        let broken = checks.log_safety.entry(log.cluster_id()).or_default().observe(&event.kind, server, &state, log);
        for (invariant, sentence) in broken {
            self.report(world, group, invariant, event, sentence);
        }
    }

    fn observe_one(&mut self, world: &impl Oracle, event: &Event) {
        if let EventKind::UpdateLogged { operation, file, group, .. } = event.kind
            && !world.policy().checksums
            && world.writes_corrupt_data(operation)
        {
            self.group(world, group).durability.on_corrupt_write(event.id, file);
        }
        match &event.kind {
            EventKind::MessageReceived {
                from: NodeId::Server(server),
                cargo: Cargo { kind: MessageKind::Answer, .. },
                ..
            } => {
                self.last_answer = Some((event.id, *server));
            }
            EventKind::MessageSent { .. } | EventKind::MessageReceived { .. } | EventKind::AckCounted { .. } => {}
            // An update that is logged after its client has given up is never acknowledged.
            EventKind::UpdateLogged { operation, version, .. } if self.open.contains(operation) => {
                let logged = Logged { event: event.id, acks: None };
                Arc::make_mut(&mut self.logged).entry((*operation, *version)).or_insert(logged);
            }
            EventKind::MessageDuplicated {
                cargo: Cargo { kind: MessageKind::Request, file: Some(file), .. }, ..
            } => {
                Arc::make_mut(&mut self.duplicated_requests).insert(*file);
            }
            EventKind::UpdateLogged { operation, version, file, group, .. } => {
                if world.was_refused(*operation) && !self.duplicated_requests.contains(file) {
                    let name = world.file_name(*file);
                    let sentence = format!("a write was reported as refused, but was later logged as {name} {version}");
                    self.report(world, *group, Invariant::RefusedMeansNotDone, event, sentence);
                }
            }
            EventKind::EntryOnDisk { server, group, index, .. } => self.on_disk(world, event, *server, *group, *index),
            EventKind::UpdateOnDisk { server, group, file, index, .. } => {
                self.on_disk(world, event, *server, *group, *index);
                if world.description(*group).has(Property::CountsOnlyDisks) {
                    // It may have overwritten a write that is still needed.
                    self.check_kept(world, event, *group, *file);
                }
            }
            EventKind::UpdateAnswered { server, group, file, version, operation, acks } => {
                let by = Some((*server, *acks));
                self.on_answered(world, event, *group, *file, *version, *operation, by);
                self.check_leases(world, event, *group);
            }
            EventKind::OperationStarted { operation, kind: OperationKind::Read, file, .. } => {
                self.last_read = self.last_read.max(Some(*operation));
                if let Some(group) = world.group_of(*file) {
                    let state = self.group(world, group);
                    let is_weaker = world.options(*operation).weakens(&state.contract);
                    if !is_weaker && state.holds_reads(world.asks_primary(*operation)) {
                        state.reads.on_started(*operation, *file);
                    }
                }
            }
            EventKind::OperationStarted {
                operation, kind: OperationKind::Write | OperationKind::Delete, file, ..
            } => {
                Arc::make_mut(&mut self.open).insert(*operation);
                self.on_write_started(world, *operation, *file);
            }
            EventKind::OperationFound { operation, file, corrupt, .. } => {
                self.on_found(world, event, *operation, *file, *corrupt);
            }
            EventKind::OperationDone { operation, file, version, .. } => {
                self.on_acknowledged(world, event, *operation, *file, *version);
            }
            EventKind::OperationRefused { operation, file, kind, .. } => {
                let logged = self.logged_versions(*operation).next();
                if let Some(version) = logged
                    && !self.duplicated_requests.contains(file)
                    && let Some(group) = world.group_of(*file)
                {
                    let name = world.file_name(*file);
                    let sentence =
                        format!("a write was reported as refused, but had already been logged as {name} {version}");
                    self.report(world, group, Invariant::RefusedMeansNotDone, event, sentence);
                }
                self.on_not_acknowledged(world, *operation, *file, *kind);
            }
            EventKind::OperationUnknown { operation, file, kind, .. } => {
                self.on_not_acknowledged(world, *operation, *file, *kind);
            }
            EventKind::Protocol { server, group, fact } if fact.is_error() => {
                let sentence = fact.sentence(*server, *group, &|file| world.file_name(file));
                self.report(
                    world,
                    *group,
                    Invariant::HandlersSucceed,
                    event,
                    sentence.trim_end_matches('.').to_owned(),
                );
            }
            _ => self.observe_change(world, event),
        }
    }

    /// A write with a weaker ack level can be read and then lost, so reads may go back.
    fn on_write_started(&mut self, world: &impl Oracle, operation: OperationId, file: FileId) {
        let options = world.options(operation);
        if !options.is_empty()
            && let Some(group) = world.group_of(file)
        {
            let state = self.group(world, group);
            if options.weakens(&state.contract) {
                state.void_reads();
            }
        }
    }

    /// Handles faults and changes to the cluster, as opposed to ordinary traffic.
    fn observe_change(&mut self, world: &impl Oracle, event: &Event) {
        let id = event.id;
        Causes::observe(&mut self.causes, id, &event.kind);
        match &event.kind {
            EventKind::BecamePrimary { server, group, epoch } => {
                self.on_primary(world, event, *server, *group, *epoch);
            }
            EventKind::SteppedDown { server, group, .. } | EventKind::BackInSync { server, group } => {
                self.group(world, *group).without_acks.remove(server);
            }
            EventKind::WentAsync { server, group } => {
                self.group(world, *group).without_acks.insert(*server);
            }
            EventKind::ElectionStarted { group, epoch, .. } => {
                let causes = Arc::clone(&self.causes);
                let state = self.group(world, *group);
                state.succession.on_search(world, &causes, *group, id, *epoch);
                if matches!(state.contract.promises.reads, ReadsForward::WhileOnePrimary | ReadsForward::FromTail) {
                    state.void_reads();
                }
            }
            EventKind::BecameCandidate { group, .. } => {
                let state = self.group(world, *group);
                if state.contract.promises.reads == ReadsForward::WhileOnePrimary && !state.primaries.is_empty() {
                    state.void_reads();
                }
            }
            EventKind::Promoted { server, group, epoch, by_hand, .. } => {
                let state = self.group(world, *group);
                state.succession.on_named(*server);
                state.latest_epoch = state.latest_epoch.max(*epoch);
                if *by_hand {
                    state.durability.on_manual_promotion(id, *epoch);
                    state.reads.reset();
                }
            }
            EventKind::FileRecreated { group, .. } if world.description(*group).has_elections() => {
                self.group(world, *group).on_forced();
            }
            EventKind::ConfigurationForced { group, .. } => self.group(world, *group).on_forced(),
            EventKind::InSyncChanged { group, servers } => {
                let last_read = self.last_read;
                self.group(world, *group).on_in_sync(world, *group, id, servers, last_read);
            }
            EventKind::Truncated { server, group, from_index, .. } => {
                self.group(world, *group).logs.entry(*server).or_default().on_truncated(*from_index);
            }
            EventKind::FullCopyTaken { server, group, .. } => {
                let state = self.group(world, *group);
                state.logs.entry(*server).or_default().on_full_copy();
                state.durability.on_full_copy(world, id, *server, *group);
            }
            EventKind::Trimmed { server, group } => self.on_trimmed(world, event, *server, *group),
            EventKind::GroupDropped { server, group } => self.on_dropped(world, event, *server, *group),
            EventKind::CopyRotted { server, file, .. } => {
                if let Some(group) = world.group_of(*file) {
                    self.group(world, group).durability.on_rot(id, *server, *file);
                    self.check_kept(world, event, group, *file);
                    let state = self.group(world, group);
                    let hosts: Vec<ServerId> = state.logs.keys().copied().collect();
                    state.durability.give_up_unpromised(world, group, *file, &hosts);
                }
            }
            EventKind::RotRepaired { file, .. } => {
                if let Some(group) = world.group_of(*file) {
                    self.check_kept(world, event, group, *file);
                }
            }
            EventKind::ServerCrashed { server, .. } => self.on_crash(world, id, *server),
            EventKind::UnsyncedLost { server } => {
                Arc::make_mut(&mut self.data_losses).disks.insert(*server, id);
                for (group, state) in &mut self.groups {
                    Arc::make_mut(state).on_cache_lost(id, *server, world.contract(*group));
                }
            }
            EventKind::ServerRestarted { server, .. } => {
                for group in self.groups_of(*server) {
                    self.check_kept_of(world, event, group);
                }
            }
            EventKind::PolicyChanged { changes } => self.on_policy_changed(world, event, changes),
            // A timer that expires early breaks a lease just as a fast clock does.
            EventKind::ClockSkewed { .. } | EventKind::TimeoutForced { .. } => {
                for state in self.groups.values_mut() {
                    if state.contract.promises.reads == ReadsForward::UnderLease {
                        Arc::make_mut(state).void_reads();
                    }
                }
            }
            _ => {}
        }
    }

    /// An operator has changed the policy. Earlier writes lose their guarantee, because the new rules may look for them
    /// elsewhere. Later writes get the new policy's guarantee.
    fn on_policy_changed(&mut self, world: &impl Oracle, event: &Event, changes: &[PolicyChange]) {
        let last_read = self.last_read;
        for (group, state) in &mut self.groups {
            let state = Arc::make_mut(state);
            let contract =
                if state.has_lost_cache { world.contract(*group) } else { world.contract_while_synced(*group) };
            state.on_policy_changed(world, event.id, contract, changes, last_read);
            state.durability.recount_lost(|file| world.overwritten_by_loss(file));
        }
    }

    fn group(&mut self, world: &impl Oracle, group: GroupId) -> &mut GroupChecks {
        let state = self.groups.entry(group).or_insert_with(|| Arc::new(GroupChecks::new(world, group)));
        let state = Arc::make_mut(state);
        state.learn_members(world, group);
        state
    }

    fn groups_of(&self, server: ServerId) -> Vec<GroupId> {
        let has = |state: &GroupChecks| state.logs.contains_key(&server);
        self.groups.iter().filter(|(_, state)| has(state)).map(|(group, _)| *group).collect()
    }

    /// Records a violation, if the group's contract guarantees the invariant.
    fn report(&mut self, world: &impl Oracle, group: GroupId, invariant: Invariant, event: &Event, sentence: String) {
        if self.group(world, group).is_held_to(invariant) && self.violations.len() < VIOLATIONS_LIMIT {
            let violation = Violation { invariant, at: event.at, event: Some(event.id), sentence };
            Arc::make_mut(&mut self.violations).push(violation);
        }
    }

    fn on_disk(&mut self, world: &impl Oracle, event: &Event, server: ServerId, group: GroupId, index: u64) {
        let log = self.group(world, group).logs.entry(server).or_default();
        // A file with one copy has no log, and so no indices.
        match if index == 0 { Growth::Follows } else { log.on_disk(index) } {
            Growth::Follows => {}
            Growth::Replaces => self.check_kept_of(world, event, group),
            Growth::Hole { after } => {
                let sentence =
                    format!("update {index} of {group} reached the disk on {server} right after update {after}");
                self.report(world, group, Invariant::NoUpdateWithoutPredecessor, event, sentence);
            }
        }
    }

    fn on_primary(&mut self, world: &impl Oracle, event: &Event, server: ServerId, group: GroupId, epoch: Epoch) {
        let causes = Arc::clone(&self.causes);
        let state = self.group(world, group);
        let unasked = state.succession.on_primary(world, &causes, group, event.id, (server, epoch));
        state.without_acks.remove(&server);
        let cluster = world.consensus_log(server, group).map_or(0, ConsensusLog::cluster_id);
        let known = *state.primaries.entry((cluster, epoch)).or_insert(server);
        let is_latest = epoch >= state.latest_epoch;
        state.latest_epoch = state.latest_epoch.max(epoch);
        let promised = if is_latest { state.durability.promised(world, group) } else { Vec::new() };
        if let Some(sentence) = unasked {
            self.report(world, group, Invariant::PromotedForACause, event, sentence);
        }
        // A server that has lost its vote may vote twice.
        if known != server && !self.group(world, group).has_lost_cache {
            let sentence = format!("{known} and {server} are both primary of {group} in epoch {epoch}");
            self.report(world, group, Invariant::OnePrimaryPerEpoch, event, sentence);
        }
        self.check_leases(world, event, group);
        for (file, revision) in promised {
            let copy = world.copy_in_memory(server, group, file);
            if !copy.is_some_and(|copy| is_corrupt(copy) || world.descends_from(file, copy.revision(), revision)) {
                self.group(world, group).durability.give_up(file, revision);
                let version = revision.version;
                let name = world.file_name(file);
                let sentence = format!("{server} became primary without the acknowledged write {name} {version}");
                self.report(world, group, Invariant::AcknowledgedIsKept, event, sentence);
            }
        }
    }

    /// Checks that no replaced primary serves reads, where leases guarantee that.
    fn check_leases(&mut self, world: &impl Oracle, event: &Event, group: GroupId) {
        let Some(state) = self.groups.get(&group) else { return };
        if state.reads_are_void || state.is_forced || !state.is_held_to(Invariant::LeasesHold) {
            return;
        }
        let Some(((_, latest), current)) = state.primaries.last() else { return };
        let answers = |server: &&ServerId| world.answers_reads_in(**server, group).is_some_and(|epoch| epoch < *latest);
        if let Some(replaced) = state.logs.keys().find(answers) {
            let sentence = format!("{replaced} still serves reads for {group}, although {current} is now the primary");
            self.report(world, group, Invariant::LeasesHold, event, sentence);
        }
    }

    /// A surplus server was removed. The remaining servers must have every acknowledged write.
    fn on_trimmed(&mut self, world: &impl Oracle, event: &Event, server: ServerId, group: GroupId) {
        let Some(state) = self.groups.get(&group) else { return };
        let Some(membership) = world.membership(group) else { return };
        let others: Vec<ServerId> = membership.in_sync.iter().copied().filter(|other| *other != server).collect();
        let needed = (state.contract.promises.acks.by.needed(others.len().saturating_sub(1)) + 1).min(others.len());
        let lacking = state.durability.promised(world, group).into_iter().find_map(|(file, revision)| {
            let has = |other: &&ServerId| {
                let copy = world.copy_on_disk(**other, group, file);
                copy.is_some_and(|copy| world.descends_from(file, copy.revision(), revision))
                    // The coordinator doesn't know yet that this server has a new disk.
                    || !world.has_known_disk(**other, group)
            };
            let count = others.iter().filter(has).count();
            (count < needed).then_some((file, revision.version, count))
        });
        if let Some((file, version, count)) = lacking {
            let name = world.file_name(file);
            let sentence = format!(
                "{server} was removed although {name} {version} is on only {count} of the other servers and \
                 should be on {needed}"
            );
            self.report(world, group, Invariant::AcknowledgedIsKept, event, sentence);
        }
    }

    fn on_dropped(&mut self, world: &impl Oracle, event: &Event, server: ServerId, group: GroupId) {
        Arc::make_mut(&mut self.data_losses).disks.insert(server, event.id);
        let state = self.group(world, group);
        state.logs.remove(&server);
        if let Some(quorum) = world.group_status(group).and_then(|status| status.quorum) {
            state.durability.on_voter_dropped(event.id, quorum);
        }
        self.check_kept_of(world, event, group);
    }

    fn on_crash(&mut self, world: &impl Oracle, event: EventId, server: ServerId) {
        Arc::make_mut(&mut self.data_losses).crashes.insert(server, event);
        for group in self.groups_of(server) {
            let state = self.group(world, group);
            if state.contract.promises.acks.when < AckWhen::OnDisk {
                state.reads.reset();
            }
        }
    }

    fn on_disk_lost(&mut self, world: &impl Oracle, event: &Event, server: ServerId) {
        let data_losses = Arc::make_mut(&mut self.data_losses);
        data_losses.disks.insert(server, event.id);
        data_losses.crashes.insert(server, event.id);
        for group in self.groups_of(server) {
            let state = self.group(world, group);
            state.logs.remove(&server);
            state.durability.on_disk_lost(event.id, server);
            state.on_disk_lost();
        }
    }

    fn check_kept_of(&mut self, world: &impl Oracle, event: &Event, group: GroupId) {
        let Some(state) = self.groups.get(&group) else { return };
        let is_lost = is_lost(world, state, group);
        let lost = state.durability.promised(world, group).into_iter().filter(is_lost).collect();
        self.report_lost(world, event, group, lost);
    }

    /// Checks that the disks still have a file's acknowledged writes, if that is guaranteed.
    fn check_kept(&mut self, world: &impl Oracle, event: &Event, group: GroupId, file: FileId) {
        let Some(state) = self.groups.get(&group) else { return };
        let promised = state.durability.promised_of(world, group, file).map(|revision| (file, revision));
        let lost = promised.filter(is_lost(world, state, group)).collect();
        self.report_lost(world, event, group, lost);
    }

    fn report_lost(&mut self, world: &impl Oracle, event: &Event, group: GroupId, lost: Vec<(FileId, Revision)>) {
        for (file, revision) in lost {
            self.group(world, group).durability.give_up(file, revision);
            let version = revision.version;
            let name = world.file_name(file);
            let sentence = format!("the write of {name} {version} was acknowledged, but is no longer on any disk");
            self.report(world, group, Invariant::AcknowledgedIsKept, event, sentence);
        }
    }
}

fn lost_disk(event: &Event) -> Option<ServerId> {
    match event.kind {
        EventKind::ServerKilled { server } | EventKind::DiskWiped { server } | EventKind::ServerRemoved { server } => {
            Some(server)
        }
        _ => None,
    }
}

/// Whether an acknowledged write can no longer be recovered from the group's disks, even combined.
fn is_lost<'a>(
    world: &'a impl Oracle,
    state: &'a GroupChecks,
    group: GroupId,
) -> impl Fn(&(FileId, Revision)) -> bool + 'a {
    move |(file, revision)| !world.have_together(state.logs.keys().copied(), group, *file, *revision)
}
