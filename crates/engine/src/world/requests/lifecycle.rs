//! Follows an operation from its start, through the servers, to its end.

use std::sync::Arc;

use super::Requests;
use super::last_quorums::QuorumView;
use super::operations::Operation;
use crate::check::Statement;
use crate::client::Outcome;
use crate::event::{EventKind, OperationKind};
use crate::replication::mutation::{Mutation, broken};
use crate::replication::value::CrdtUpdate;
use crate::replication::{
    Answer, Change, ClientMessage, Epoch, Incarnation, Instance, Note, Property, Request, Revision, Revisions, Sibling,
    Update, Version, WriteOrder,
};
use crate::sim::{ClientId, EventId, FileId, GroupId, NodeId, OperationId, ServerId, Time};
use crate::world::cluster::ClusterState;

struct AnsweredWrite {
    group: GroupId,
    file: FileId,
    revision: Revision,
}

/// The epoch by which the history orders a server's ack of a revision.
fn ack_epoch(cluster: &ClusterState, now: Time, server: ServerId, group: GroupId, revision: Revision) -> Epoch {
    let rank = cluster.servers.instance(server, group).and_then(Instance::rank);
    cluster.ack_rank(server, group, rank.map_or(revision.epoch, |rank| rank.epoch), now)
}

impl Requests {
    pub fn begin(&mut self, operation: Operation) {
        let id = self.operations.next_id();
        self.operations.begin(id, operation);
    }

    /// Gives a change its causal context. Returns its revision, if the client chooses that.
    pub fn prepare_change(
        &mut self,
        cluster: &ClusterState,
        operation: OperationId,
        writer: ClientId,
        change: &Change,
        is_commanded: bool,
    ) -> Option<Revision> {
        let file = self.operations.get(operation)?.file;
        let value = if let Change::Put(content) = change { Some(content.clone()) } else { None };
        let is_causal = cluster.write_order(file) != WriteOrder::OneLine;
        let mut context = is_causal.then(|| self.contexts.next_write(writer, file));
        if let Some((_, replaces)) = &mut context
            && cluster.write_order(file) == WriteOrder::Unknown
        {
            *replaces = self.history.completed(file);
        }
        // The history learns of such a write from its client, since later ones replace it even if no server ever gets it.
        // A server that resolves writes reports what each replaces.
        let update = match &context {
            Some((context, replaces)) if !cluster.resolves_writes(file) => {
                Some(context.update(file, change.clone(), operation, replaces.clone()))
            }
            _ => None,
        };
        if let Some(update) = &update {
            self.history.on_logged(update);
        }
        let revision = update.as_ref().map(Update::revision);
        if is_causal || is_commanded {
            self.contexts.on_written(writer, file, revision, value.clone());
        }
        let record = self.operations.get_mut(operation)?;
        record.content = value;
        record.context = context.map(|(context, _)| context);
        revision
    }

    /// Notes what a read that begins now has to return.
    pub fn prepare_request(&mut self, cluster: &ClusterState, operation: OperationId, file: FileId, request: &Request) {
        let latest = self.history.latest(file);
        let floors = self.floors(cluster, file);
        if let Some(record) = self.operations.get_mut(operation) {
            record.asks_primary = matches!(request, Request::Read { any_server: false, .. });
            record.latest = latest;
            record.floors = floors;
        }
    }

    pub fn mark_commanded(&mut self, operation: OperationId) {
        if let Some(operation) = self.operations.get_mut(operation) {
            operation.is_commanded = true;
        }
    }

    pub fn with_context(&self, message: ClientMessage) -> ClientMessage {
        let ClientMessage::Request { operation, sending, request } = message else { return message };
        let found = self.operations.get(operation);
        let options = found.map_or_default(|found| found.options);
        match found.and_then(|found| found.context.clone()) {
            context if !options.is_empty() => {
                ClientMessage::RequestWith { operation, sending, request, context, options }
            }
            Some(context) => ClientMessage::CausalRequest { operation, sending, request, context },
            None => ClientMessage::Request { operation, sending, request },
        }
    }

    pub fn on_sent(&mut self, cluster: &ClusterState, now: Time, from: NodeId, to: NodeId, message: &ClientMessage) {
        self.operations.on_sent(from, to, message);
        let NodeId::Server(server) = from else { return };
        self.record_answer(cluster, server, message);
        if let ClientMessage::Answer { operation, answer: Answer::Done { version }, .. } = *message
            && let Some(answered) = self.answered_from_log(cluster, server, operation, version)
            && !broken(Mutation::LedgerGuessesRetriedWrite)
        {
            let epoch = ack_epoch(cluster, now, server, answered.group, answered.revision);
            self.history.on_revision_answered(answered.file, answered.revision, epoch);
        }
    }

    /// The write in a server's log that its ack stands for. A server that recognizes a retry sends only a version, and
    /// no note. Two leaders may have given the write that version, so only this server's log shows which is meant.
    fn answered_from_log(
        &self,
        cluster: &ClusterState,
        server: ServerId,
        operation: OperationId,
        version: Version,
    ) -> Option<AnsweredWrite> {
        let file = self.operations.get(operation).filter(|write| write.ended.is_none())?.file;
        let group = cluster.catalogue.group(file)?;
        if !cluster.catalogue.has_single_log(group) || cluster.write_order(file) != WriteOrder::OneLine {
            return None;
        }
        let state = cluster.copy_in_memory(server, group, file)?.revision();
        let revision = self.history.revision_in_log(file, state, (operation, version))?;
        Some(AnsweredWrite { group, file, revision })
    }

    pub fn on_received(&mut self, operation: OperationId, server: ServerId, incarnation: Incarnation) {
        if let Some(operation) = self.operations.get_mut(operation) {
            operation.trail.received = Some((server, incarnation));
        }
    }

    /// A server has logged an update. A fresh start is the first write of a file by a restore.
    pub fn on_logged(
        &mut self,
        cluster: &ClusterState,
        server: ServerId,
        group: GroupId,
        update: &Update,
        is_fresh_start: bool,
    ) {
        if cluster.write_order(update.file) == WriteOrder::OneLine {
            self.history.on_logged(update);
            self.record_update(cluster, update);
        } else if cluster.description(group).has(Property::ResolvesWrites) {
            self.history.on_accepted(update);
            if is_fresh_start && cluster.keeps_unseen_updates(update.file) {
                self.replace_all_earlier(update);
            }
            self.contexts.on_labelled(update.file, update.version);
            self.operations.set_content(update.write.operation, update.copy().content);
            self.record_update(cluster, update);
        } else {
            debug_assert!(
                self.is_as_requested(update),
                "a protocol logs the update of `WriteContext::update`, or declares `ResolvesWrites`"
            );
            self.history.on_coordinated(update);
        }
        self.history.on_taken(update.file, update.revision());
        self.record_repetition(cluster, update);
        self.operations.on_logged(update.write.operation, server);
    }

    /// The history knows such a write by the revision that its client gave it, and would miss the ack of any other.
    fn is_as_requested(&self, update: &Update) -> bool {
        let operation = update.write.operation;
        self.operations.get(operation).and_then(|found| found.context.as_ref()).is_none_or(|context| {
            context.update(update.file, update.change.clone(), operation, Revisions::None).revision()
                == update.revision()
        })
    }

    /// Keeps the update of a CRDT that a site has just logged, since the site may be gone when its ack arrives.
    pub fn keep_crdt_update(&mut self, cluster: &ClusterState, site: ServerId, group: GroupId, operation: OperationId) {
        if let Some(change) = self.operations.get_mut(operation) {
            change.crdt_update = cluster.servers.instance(site, group).and_then(|site| site.crdt_update(change.file));
        }
    }

    pub fn take_crdt_update(&mut self, operation: OperationId) -> Option<Arc<dyn CrdtUpdate>> {
        self.operations.get_mut(operation)?.crdt_update.take()
    }

    /// Records what a note says about an operation that a server has already logged.
    pub fn on_note(&mut self, cluster: &ClusterState, now: Time, server: ServerId, group: GroupId, note: &Note) {
        match note {
            Note::GaveUp { operation, wait } => self.operations.on_given_up(*operation, server, wait.clone()),
            Note::Timestamped { file, revision, timestamp } => {
                self.history.on_timestamped(*file, *revision, *timestamp);
            }
            Note::DeletionForgotten { file, revision } => self.history.on_deletion_forgotten(*file, *revision),
            Note::QuorumReached { file, operation, is_write, version, servers } => {
                let quorum = QuorumView {
                    operation: *operation,
                    coordinator: server,
                    version: *version,
                    servers: servers.clone(),
                    at: now,
                };
                self.quorums.record(*file, *is_write, quorum);
            }
            Note::Answered { update, .. } => {
                if cluster.catalogue.has_quorums(group) {
                    self.quorums.record_size(update.file, update.copy().size_bytes());
                }
                self.history.on_answered(update, ack_epoch(cluster, now, server, group, update.revision()));
            }
            _ => {}
        }
    }

    pub fn on_siblings(
        &mut self,
        cluster: &ClusterState,
        operation: OperationId,
        siblings: &[Sibling],
    ) -> Option<EventKind> {
        let read = self.operations.get(operation)?;
        let sender = read.sender();
        let &Operation { client, file, instance, .. } = read;
        if instance.is_some() {
            // What a service has seen is no part of its caller's next write.
        } else if cluster.resolves_writes(file) {
            self.contexts.on_site_read(client, file, siblings);
        } else {
            let history = &self.history;
            self.contexts.on_siblings(client, file, siblings, |revision| history.is_superseded(file, revision));
            self.choose_edited_sibling(cluster, operation, file, siblings);
        }
        let copies = siblings.iter().map(|sibling| &sibling.copy);
        self.operations
            .set_tombstones(operation, copies.clone().filter(|copy| copy.content.is_none()).cloned().collect());
        let values = copies.filter(|copy| copy.content.is_some());
        if values.clone().count() <= 1 {
            return None;
        }
        let versions = values.clone().map(|copy| copy.version).collect();
        self.operations.set_siblings(operation, values.cloned().collect());
        Some(EventKind::SiblingsFound { operation, client: sender, file, versions })
    }

    pub fn set_failure(&mut self, operation: OperationId, failure: Statement) {
        if let Some(operation) = self.operations.get_mut(operation) {
            debug_assert!(operation.ended.is_none(), "an operation keeps the reason with which it ended");
            operation.failure = Some(Arc::new(failure));
        }
    }

    /// Returns the operation's kind, file and start event, if it is known.
    pub fn end(
        &mut self,
        cluster: &ClusterState,
        now: Time,
        operation: OperationId,
        outcome: &Outcome,
    ) -> Option<(OperationKind, FileId, EventId)> {
        let ended @ (_, file, _) = self.operations.end(operation, now, outcome.clone())?;
        match outcome {
            Outcome::Done(version) => self.record_ack(cluster, operation, file, *version),
            Outcome::Found(copy) => {
                if let Some(read) = self.operations.get(operation).filter(|read| read.is_commanded)
                    && matches!(cluster.write_order(file), WriteOrder::OneLine | WriteOrder::Unknown)
                {
                    self.contexts.on_found(read.client, file, copy.as_ref());
                }
                self.record_read(cluster, operation, file, copy.as_ref());
            }
            Outcome::Served | Outcome::Refused(_) | Outcome::Unknown => {}
        }
        Some(ended)
    }

    pub fn forget_open(&mut self) {
        self.operations.forget_open();
    }
}
