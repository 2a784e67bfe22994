//! The checks of the answers to clients: acknowledgements, refusals and the results of reads.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::super::Invariant;
use super::super::answers::{ClientAck, Logged};
use super::super::durability::AcknowledgedWrite;
use super::Checker;
use crate::check::Oracle;
use crate::event::{Event, EventKind, OperationKind};
use crate::replication::{Revision, Version, WriteOrder};
use crate::sim::{FileId, GroupId, NodeId, OperationId, ServerId};

impl Checker {
    #[allow(clippy::too_many_arguments, reason = "they are the fields of one event")]
    pub(super) fn on_answered(
        &mut self,
        world: &impl Oracle,
        event: &Event,
        group: GroupId,
        file: FileId,
        version: Version,
        operation: OperationId,
        by: Option<(ServerId, usize)>,
    ) {
        let acks = by.map(|(_, acks)| acks);
        let mut logged = event.id;
        if self.logged.contains_key(&(operation, version)) {
            let found = Arc::make_mut(&mut self.logged).get_mut(&(operation, version));
            logged = found.map_or(event.id, |found| {
                found.acks = acks;
                found.event
            });
        } else if by.is_some() {
            // The client has given up, so the acknowledgement reaches nobody.
            return;
        }
        self.group(world, group);
        let Some(state) = self.groups.get(&group) else { return };
        let ack = ClientAck { group, file, version, by, logged, options: world.options(operation) };
        if let Some(sentence) = self.data_losses.violation(world, state, ack) {
            self.report(world, group, Invariant::AckMeansWhatItSays, event, sentence);
        }
    }

    /// A client received the acknowledgement of a change.
    pub(super) fn on_acknowledged(
        &mut self,
        world: &impl Oracle,
        event: &Event,
        operation: OperationId,
        file: FileId,
        version: Version,
    ) {
        let Some(group) = world.group_of(file) else { return };
        let logged = self.logged.get(&(operation, version)).copied();
        let acks = logged.and_then(|logged| logged.acks);
        if acks.is_none() {
            // A repeated request was answered from the log.
            self.on_answered(world, event, group, file, version, operation, None);
        }
        self.forget_logged(operation);
        let state = self.group(world, group);
        if !state.is_held_to(Invariant::AcknowledgedIsKept) {
            return;
        }
        state.durability.readmit(world, group, |server| state.logs.contains_key(&server));
        let lost = world.overwritten_by_loss(file);
        let is_this_write = |last: &&Revision| last.version == version && last.write.operation == operation;
        let is_covered = !world.options(operation).weakens(&state.contract);
        // Of several concurrent writes, the lost one may have lost its guarantee before.
        let is_guaranteed = state.contract.writes != WriteOrder::Concurrent
            || state.durability.promised_of(world, group, file).any(|write| world.may_be_overwritten(file, write));
        let was_lost = is_covered && is_guaranteed && state.durability.has_lost_since(file, lost);
        let survives = state.contract.promises.acks.disk_losses_survived(acks.unwrap_or(0)).unwrap_or(0);
        let frontier = world.frontier(file);
        let Some(revision) = frontier.iter().rfind(is_this_write).copied() else {
            let holds = |logged: Logged| state.durability.would_hold(world, group, file, logged.event, survives);
            let is_promised = was_lost && !state.durability.had_manual_promotion() && logged.is_some_and(holds);
            state.durability.on_lost(file, lost);
            if state.contract.writes == WriteOrder::Concurrent {
                // A deletion that is concurrent with a write is not in the frontier, but it still replaces the writes
                // it had seen.
                state.durability.keep_only(file, frontier);
            }
            if is_promised {
                let name = world.file_name(file);
                let sentence = format!(
                    "the write of {name} {version} was acknowledged, but a later acknowledged write does not include it"
                );
                self.report(world, group, Invariant::AcknowledgedIsKept, event, sentence);
            }
            return;
        };
        let violation = (was_lost && state.durability.promised_of(world, group, file).next().is_some()).then(|| {
            let name = world.file_name(file);
            format!(
                "the write of {name} {version} was acknowledged, but does not include an earlier acknowledged write"
            )
        });
        let kept = AcknowledgedWrite {
            since: logged.map_or(event.id, |logged| logged.event),
            survives,
            corrupt: BTreeSet::new(),
            tainted: BTreeSet::new(),
            is_void: false,
            lost_before: lost,
        };
        state.durability.insert(file, revision, kept, frontier);
        if !is_covered {
            state.durability.give_up(file, revision);
        }
        if let Some(violation) = violation {
            self.report(world, group, Invariant::AcknowledgedIsKept, event, violation);
        }
        self.check_kept(world, event, group, file);
    }

    pub(super) fn on_not_acknowledged(
        &mut self,
        world: &impl Oracle,
        operation: OperationId,
        file: FileId,
        kind: OperationKind,
    ) {
        if kind == OperationKind::Read {
            if let Some(group) = world.group_of(file) {
                self.group(world, group).reads.on_ended(operation, file, None);
            }
        } else {
            self.forget_logged(operation);
        }
    }

    /// The client of an operation has its answer, or has given up.
    pub(super) fn forget_logged(&mut self, operation: OperationId) {
        Arc::make_mut(&mut self.open).remove(&operation);
        for version in self.logged_versions(operation).collect::<Vec<_>>() {
            Arc::make_mut(&mut self.logged).remove(&(operation, version));
        }
    }

    /// The versions logged for an operation whose client is still waiting.
    pub(super) fn logged_versions(&self, operation: OperationId) -> impl Iterator<Item = Version> + '_ {
        let versions = (operation, Version(0))..=(operation, Version(u64::MAX));
        self.logged.range(versions).map(|((_, version), _)| *version)
    }

    pub(super) fn on_found(
        &mut self,
        world: &impl Oracle,
        event: &Event,
        operation: OperationId,
        file: FileId,
        corrupt: bool,
    ) {
        let Some(group) = world.group_of(file) else { return };
        let sender = self.last_answer.filter(|(received, _)| event.cause == Some(*received)).map(|(_, server)| server);
        // An instance of a service gets the answer of its own server without a message.
        let answered_by = match event.kind {
            EventKind::OperationFound { client: NodeId::Server(server), .. } => sender.or(Some(server)),
            _ => sender,
        };
        let state = self.group(world, group);
        let is_corrupt_served = corrupt && state.served_unchecked.is_none_or(|last| operation > last);
        let is_excused = answered_by.is_some_and(|server| state.is_answer_of_former_tail(server, operation));
        let found = if is_excused { None } else { world.version_found(operation) };
        let shown = state.reads.on_ended(operation, file, found);
        let name = world.file_name(file);
        if is_corrupt_served {
            self.report(
                world,
                group,
                Invariant::CorruptIsNotServed,
                event,
                format!("a client read a corrupt copy of {name}"),
            );
        }
        if let Some(shown) = shown {
            let from = if world.asks_primary(operation) { " from the primary" } else { "" };
            let sentence = format!(
                "a read of {name}{from} returned a version older than {shown}, which an earlier read had returned"
            );
            self.report(world, group, Invariant::ReadsNeverGoBack, event, sentence);
        }
    }
}
