//! Client operations: how commands and workloads start them, and how they end.

use std::sync::Arc;

use crate::client::{
    Client, ClientEffect, Outcome, PlannedKind, ReadTarget, Refusal, Target, content_bytes, workload_file_name,
};
use crate::event::{EventKind, OperationKind};
use crate::replication::{
    Change, ClientMessage, Copy, OperationOptions, Request, Revision, Sibling, Update, WriteId, WriteOrder,
};
use crate::sim::{ClientId, Content, FileId, GroupId, NodeId, OperationId, ServerId, Time, ZoneId};
use crate::world::command::Placement;
use crate::world::command::error::FILES_LIMIT;
use crate::world::engine::World;
use crate::world::state::due::Due;
use crate::world::state::operations::{Operation, Requester, Trail};

impl World {
    pub(crate) fn place_clients(&mut self) {
        let settings = Arc::clone(&self.cluster.settings);
        for (id, client) in (1..).map(ClientId).zip(&settings.clients) {
            self.cluster.network.add(NodeId::Client(id), client.zone);
            self.cluster
                .clients
                .add(Client::new(id, client.clone(), settings.coordinators).with_timing(settings.timing()));
        }
        self.update_client_neighbours();
    }

    /// Sets the names of the first files of the workloads.
    #[must_use]
    pub fn with_workload_files(self, names: Vec<String>) -> Self {
        Self { workload_files: names.into(), ..self }
    }

    /// Starts the background workloads of all clients. Until then, clients act only on commands.
    pub fn begin_workloads(&mut self) {
        for (client, at) in self.cluster.clients.begin_workloads(self.streams, self.now) {
            self.queue.push(at, Due::Workload(client));
        }
    }

    /// Tells each client which servers are in its zone.
    pub(super) fn update_client_neighbours(&mut self) {
        let servers: Vec<(ServerId, ZoneId)> =
            self.cluster.servers.iter().map(|(id, server)| (id, server.zone())).collect();
        self.cluster.clients.set_neighbours(&servers);
    }

    /// A client starts a write or a deletion; returns its id.
    pub(super) fn start_change(
        &mut self,
        by: Requester,
        file: FileId,
        change: Change,
        target: Target,
        is_commanded: bool,
    ) -> OperationId {
        let kind = if change == Change::Delete { OperationKind::Delete } else { OperationKind::Write };
        self.record_discarded(file);
        self.mark_missing_writes(file);
        let operation = self.begin_operation(by, kind, file, target);
        self.record_request(operation, file, &change);
        self.send_change(operation, change, target, is_commanded);
        operation
    }

    /// The client of an operation that has begun sends its change. Returns the revision, if the client chooses it.
    pub(super) fn send_change(
        &mut self,
        operation: OperationId,
        change: Change,
        target: Target,
        is_commanded: bool,
    ) -> Option<Revision> {
        let &Operation { client, file, .. } = self.operations.get(operation)?;
        let value = if let Change::Put(content) = &change { Some(content.clone()) } else { None };
        let is_causal = self.cluster.write_order(file) != WriteOrder::OneLine;
        let writer = self.sibling_writer(operation, file).unwrap_or(client);
        let mut context = is_causal.then(|| self.contexts.next_write(writer, file));
        if let Some((_, replaces)) = &mut context
            && self.cluster.write_order(file) == WriteOrder::Unknown
        {
            *replaces = self.history.completed(file);
        }
        // The history learns of such a write from its client, since later ones replace it even if no server ever gets it.
        // A server that resolves writes reports what each replaces.
        let update = match &context {
            Some((context, replaces)) if !self.cluster.resolves_writes(file) => {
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
        if self.is_being_restored(file) && !self.is_restore_write(operation) {
            self.end_operation(client, operation, Outcome::Refused(Refusal::Restoring));
        } else {
            let request = Request::Change { file, change, write: WriteId { operation, attempt: 0 } };
            self.with_client(client, |client, now, effects| client.start(now, operation, request, target, effects));
        }
        revision
    }

    /// An operation's own options, completed from those of its client.
    pub(crate) fn options_for(&self, by: Requester, kind: OperationKind, file: FileId) -> OperationOptions {
        let policy = &self.cluster.settings.policy;
        let defaults = policy.clients.of(by.client);
        let has_defaults = !defaults.is_empty() && self.cluster.protocol_of(file) == Some(policy.files);
        let options = if has_defaults { by.options.or(defaults) } else { by.options };
        let group = if options.is_empty() { None } else { self.cluster.catalogue.group(file) };
        let copies = group.and_then(|group| self.cluster.description(group).servers());
        let options = copies.map_or(options, |copies| options.for_copies(copies));
        if kind == OperationKind::Read { options.of_read() } else { options.of_write() }
    }

    /// What a write stores, if it is pending or among the last 200 operations.
    #[must_use]
    pub fn written_by(&self, operation: OperationId) -> Option<&crate::sim::Content> {
        self.operations.get(operation)?.content.as_ref()
    }

    /// All values that a read returned, if there were several.
    #[must_use]
    pub fn siblings(&self, operation: OperationId) -> &[Copy] {
        self.operations.get(operation).map_or(&[], |found| &found.siblings)
    }

    /// The tombstones among a read's siblings. Each has deleted some values, and left those that were written concurrently.
    #[must_use]
    pub fn tombstones(&self, operation: OperationId) -> &[Copy] {
        self.operations.get(operation).map_or(&[], |found| &found.tombstones)
    }

    /// A client starts a read or a call; returns its id.
    pub(super) fn start_request(
        &mut self,
        by: Requester,
        file: FileId,
        request: Request,
        target: Target,
    ) -> OperationId {
        let kind = if request == Request::Call { OperationKind::Call } else { OperationKind::Read };
        let operation = self.begin_operation(by, kind, file, target);
        let latest = self.history.latest(file);
        let floors = self.floors(file);
        if let Some(record) = self.operations.get_mut(operation) {
            record.asks_primary = matches!(request, Request::Read { any_server: false, .. });
            record.latest = latest;
            record.floors = floors;
        }
        self.with_client(by.client, |client, now, effects| client.start(now, operation, request, target, effects));
        operation
    }

    /// Records an operation that has sent nothing yet.
    pub(super) fn begin_operation(
        &mut self,
        by: Requester,
        kind: OperationKind,
        file: FileId,
        target: Target,
    ) -> OperationId {
        let client = by.client;
        let options = self.options_for(by, kind, file);
        let operation = self.operations.next_id();
        let node = NodeId::Client(client);
        let started_event = self.emit_as_cause(EventKind::OperationStarted { operation, client: node, kind, file });
        let record = Operation {
            client,
            kind,
            file,
            asks_primary: false,
            started: self.now,
            ended: None,
            started_event,
            is_commanded: false,
            content: None,
            context: None,
            options,
            siblings: Vec::new(),
            tombstones: Vec::new(),
            is_directed: matches!(target, Target::Server(_)),
            trail: Trail::default(),
            failure: None,
            latest: None,
            floors: Vec::new(),
            missed: None,
            edit: None,
            crdt_update: None,
        };
        self.operations.begin(operation, record);
        operation
    }

    /// An operation's outcome. `None` while it is pending, or once it is no longer remembered.
    #[must_use]
    pub fn outcome_of(&self, operation: OperationId) -> Option<&Outcome> {
        self.operations.get(operation)?.ended.as_ref().map(|(_, outcome)| outcome)
    }

    /// Whether an operation has begun, and its client has no answer yet.
    #[must_use]
    pub fn is_pending(&self, operation: OperationId) -> bool {
        self.operations.get(operation).is_some_and(|found| found.ended.is_none())
    }

    pub(crate) fn with_client(&mut self, id: ClientId, input: impl FnOnce(&mut Client, Time, &mut Vec<ClientEffect>)) {
        let now = self.now;
        let Some(mut effects) = self.cluster.clients.step(id, |client, effects| input(client, now, effects)) else {
            return;
        };
        for effect in effects.drain(..) {
            match effect {
                ClientEffect::Send { to, group, message } => {
                    // A file with one copy has a group of its own, which clients need not know.
                    let group = group.or_else(|| self.group_of_request(&message));
                    self.send(NodeId::Client(id), to, group, self.with_context(message).into());
                }
                ClientEffect::Saw { operation, siblings } => self.on_siblings(id, operation, &siblings),
                ClientEffect::SetTimer { after } => self.queue.push(self.now + after, Due::ClientTimer(id)),
                ClientEffect::Retried { operation, attempt } => {
                    let Some(file) = self.operations.get(operation).map(|found| found.file) else { continue };
                    let with_key = self.cluster.clients.get(id).is_some_and(|client| client.settings().with_key);
                    let client = NodeId::Client(id);
                    self.emit(EventKind::OperationRetried { operation, client, file, attempt, with_key });
                }
                ClientEffect::End { operation, outcome } => self.end_operation(id, operation, outcome),
            }
        }
        self.cluster.clients.recycle(effects);
    }

    fn with_context(&self, message: ClientMessage) -> ClientMessage {
        let ClientMessage::Request { operation, sending, request } = message else { return message };
        let found = self.operations.get(operation);
        let options = found.map(|found| found.options).unwrap_or_default();
        match found.and_then(|found| found.context.clone()) {
            context if !options.is_empty() => {
                ClientMessage::RequestWith { operation, sending, request, context, options }
            }
            Some(context) => ClientMessage::CausalRequest { operation, sending, request, context },
            None => ClientMessage::Request { operation, sending, request },
        }
    }

    fn on_siblings(&mut self, client: ClientId, operation: OperationId, siblings: &[Sibling]) {
        let Some(file) = self.operations.get(operation).map(|found| found.file) else { return };
        if self.cluster.resolves_writes(file) {
            self.contexts.on_site_read(client, file, siblings);
        } else {
            let history = &self.history;
            self.contexts.on_siblings(client, file, siblings, |revision| history.is_superseded(file, revision));
            self.choose_edited_sibling(operation, file, siblings);
        }
        let copies = siblings.iter().map(|sibling| &sibling.copy);
        self.operations
            .set_tombstones(operation, copies.clone().filter(|copy| copy.content.is_none()).cloned().collect());
        let values = copies.filter(|copy| copy.content.is_some());
        if values.clone().count() > 1 {
            let versions = values.clone().map(|copy| copy.version).collect();
            self.operations.set_siblings(operation, values.cloned().collect());
            self.emit(EventKind::SiblingsFound { operation, client: NodeId::Client(client), file, versions });
        }
    }

    fn group_of_request(&self, message: &ClientMessage) -> Option<GroupId> {
        let ClientMessage::Request { request, .. } = message else { return None };
        match request {
            Request::Change { file, .. } | Request::Read { file, .. } => self.cluster.catalogue.group(*file),
            Request::Call => None,
        }
    }

    pub(super) fn end_operation(&mut self, client: ClientId, operation: OperationId, outcome: Outcome) {
        if let (Outcome::Refused(_) | Outcome::Unknown, Some(failed)) = (&outcome, self.operations.get(operation))
            && failed.failure.is_none()
        {
            self.operations.set_failure(operation, self.diagnose(operation, failed, &outcome));
        }
        let ended = self.operations.end(operation, self.now, outcome.clone());
        let Some((kind, file, started_event)) = ended else { return };
        if let Outcome::Found(copy) = &outcome
            && self.operations.get(operation).is_some_and(|found| found.is_commanded)
            && matches!(self.cluster.write_order(file), WriteOrder::OneLine | WriteOrder::Unknown)
        {
            self.contexts.on_found(client, file, copy.as_ref());
        }
        let client = NodeId::Client(client);
        // A client's timeout has no other cause, so attribute it to the operation's start.
        self.log.set_cause(self.log.cause().or(Some(started_event)));
        let event = match outcome {
            Outcome::Done(version) => {
                self.record_ack(operation, file, version);
                self.record_change(operation, file, version);
                EventKind::OperationDone { operation, client, kind, file, version }
            }
            Outcome::Found(copy) => {
                self.record_read(operation, file, copy.as_ref());
                self.log_commits();
                let found = copy.filter(|copy| copy.content.is_some());
                let corrupt = found.as_ref().and_then(|copy| copy.content.as_ref()).is_some_and(Content::is_corrupt);
                let version = found.map(|copy| copy.version);
                EventKind::OperationFound { operation, client, file, version, corrupt }
            }
            Outcome::Served => EventKind::OperationServed { operation, client, file },
            Outcome::Refused(refusal) => EventKind::OperationRefused { operation, client, kind, file, refusal },
            Outcome::Unknown => {
                self.keep_failed_write(operation, file);
                EventKind::OperationUnknown { operation, client, kind, file }
            }
        };
        let event = self.emit(event);
        self.on_restore_write_ended(operation, file);
        self.continue_edit(operation, event);
    }

    /// The next operation of a client's workload is due.
    pub(crate) fn on_workload(&mut self, id: ClientId) {
        let Some((planned, next_at)) = self.cluster.clients.next_operation(id, self.now) else { return };
        if let Some(at) = next_at {
            self.queue.push(at, Due::Workload(id));
        }
        let Some(settings) = self.cluster.clients.get(id).map(Client::settings) else { return };
        let read_from = settings.read_from;
        let factor = settings.replication_factor;
        let named = self.workload_files.get(planned.file_index as usize).cloned();
        let name = named.unwrap_or_else(|| workload_file_name(planned.file_index));
        let placement = factor.map_or(Placement::EveryServer, |factor| Placement::Ring { factor });
        let known = self.cluster.catalogue.find(&name);
        match planned.kind {
            PlannedKind::Read => {
                // Skip reads of a file that was never written.
                let Some(file) = known else { return };
                let any_server = read_from != ReadTarget::Primary;
                let target = self.cluster.target(file, read_from);
                self.start_request(id.into(), file, Request::Read { file, any_server }, target);
            }
            PlannedKind::Write { size_bytes, salt } => {
                let new = known.is_none();
                if new && self.cluster.catalogue.len() >= FILES_LIMIT {
                    return;
                }
                if self.reserve_bytes(size_bytes).is_err() {
                    self.run_out_of_room();
                    return;
                }
                let file = known.unwrap_or_else(|| self.add_to_catalogue(&name, placement));
                let change = Change::Put(Content::new(&content_bytes(salt, size_bytes)));
                let target = self.cluster.target(file, ReadTarget::Primary);
                self.start_change(id.into(), file, change, target, false);
            }
        }
    }
}
