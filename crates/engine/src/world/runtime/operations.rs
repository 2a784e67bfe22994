//! Client operations: how commands and workloads start them, and how they end.

use std::sync::Arc;

use crate::client::{
    Client, ClientEffect, Outcome, PlannedKind, ReadTarget, Refusal, Target, content_bytes, workload_file_name,
};
use crate::event::{EventKind, OperationKind};
use crate::replication::{Change, ClientMessage, Edit, Request, Revision, WriteId};
use crate::sim::{ClientId, Content, FileId, GroupId, NodeId, OperationId, ServerId, Time, ZoneId};
use crate::world::assessment::Assessor;
use crate::world::command::Placement;

use crate::world::engine::World;
use crate::world::requests::edits::EditStep;
use crate::world::requests::operations::{Operation, Requester, WaitingEdit};
use crate::world::state::due::Due;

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
        self.requests.record_request(&self.cluster, operation, file, &change);
        self.send_change(operation, change, target, is_commanded);
        operation
    }

    /// The client of an operation that has begun sends its change. Returns the revision, if the client chooses it.
    fn send_change(
        &mut self,
        operation: OperationId,
        change: Change,
        target: Target,
        is_commanded: bool,
    ) -> Option<Revision> {
        let &Operation { client, file, .. } = self.requests.operations().get(operation)?;
        let writer = self.backups.sibling_writer(&self.cluster, operation, file).unwrap_or(client);
        let revision = self.requests.prepare_change(&self.cluster, operation, writer, &change, is_commanded);
        if self.backups.is_being_restored(file) && !self.backups.is_restore_write(operation) {
            self.end_operation(operation, Outcome::Refused(Refusal::Restoring));
        } else {
            let request = Request::Change { file, change, write: WriteId { operation, attempt: 0 } };
            self.send_request(client, operation, file, request, target);
        }
        revision
    }

    /// A client starts a read; returns its id.
    pub(super) fn start_request(
        &mut self,
        by: Requester,
        file: FileId,
        request: Request,
        target: Target,
    ) -> OperationId {
        let operation = self.begin_operation(by, OperationKind::Read, file, target);
        self.requests.prepare_request(&self.cluster, operation, file, &request);
        self.send_request(by.client, operation, file, request, target);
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
        self.begin(self.new_operation(by, kind, file, target))
    }

    /// The record of an operation that begins with the next event.
    pub(super) fn new_operation(&self, by: Requester, kind: OperationKind, file: FileId, target: Target) -> Operation {
        let by = Requester { options: by.options_for(&self.cluster, kind, file), ..by };
        Operation::new(by, kind, file, target, self.now, self.log.next_id())
    }

    pub(super) fn begin(&mut self, record: Operation) -> OperationId {
        let operation = self.requests.operations().peek_id();
        let Operation { kind, file, .. } = record;
        self.emit_as_cause(EventKind::OperationStarted { operation, client: record.sender(), kind, file });
        self.requests.begin(record);
        operation
    }

    pub(crate) fn with_client(&mut self, id: ClientId, input: impl FnOnce(&mut Client, Time, &mut Vec<ClientEffect>)) {
        let now = self.now;
        if let Some(effects) = self.cluster.clients.step(id, |client, effects| input(client, now, effects)) {
            self.apply_client_effects(NodeId::Client(id), effects);
        }
    }

    /// `sender` is a client, or the server of a reader.
    pub(super) fn apply_client_effects(&mut self, sender: NodeId, mut effects: Vec<ClientEffect>) {
        for effect in effects.drain(..) {
            match effect {
                ClientEffect::Send { to, group, message } => {
                    // A file with one copy has a group of its own, which clients need not know.
                    let group = group.or_else(|| self.group_of_request(&message));
                    self.send(sender, to, group, self.requests.with_context(message).into());
                }
                ClientEffect::Saw { operation, siblings } => {
                    if let Some(event) = self.requests.on_siblings(&self.cluster, operation, &siblings) {
                        self.emit(event);
                    }
                }
                ClientEffect::SetTimer { after } => {
                    if let Some(timer) = self.timer_of(sender) {
                        self.queue.push(self.now + after, timer);
                    }
                }
                ClientEffect::Retried { operation, attempt } => {
                    let Some(&Operation { client, file, .. }) = self.requests.operations().get(operation) else {
                        continue;
                    };
                    let with_key = self.cluster.clients.get(client).is_some_and(|client| client.settings().with_key);
                    self.emit(EventKind::OperationRetried { operation, client: sender, file, attempt, with_key });
                }
                ClientEffect::Resent { operation } => self.count_resend(operation),
                ClientEffect::Answered { operation, by, answer } => {
                    self.requests.on_call_answered(operation, by, answer);
                }
                ClientEffect::End { operation, outcome } => self.end_operation(operation, outcome),
            }
        }
        self.cluster.clients.recycle(effects);
    }

    fn count_resend(&mut self, operation: OperationId) {
        // The metrics leave out the reads of instances.
        let Some(record) = self.requests.operations().get(operation).filter(|one| one.instance.is_none()) else {
            return;
        };
        if record.kind == OperationKind::Call {
            *self.resent_calls.entry(record.file).or_default() += 1;
        } else {
            self.resent_reads += 1;
        }
    }

    fn timer_of(&self, sender: NodeId) -> Option<Due> {
        match sender {
            NodeId::Client(client) => Some(Due::ClientTimer(client)),
            NodeId::Server(server) => {
                Some(Due::ReaderTimer { server, incarnation: self.cluster.servers.get(server)?.incarnation() })
            }
            NodeId::Coordinator(_) => None,
        }
    }

    fn group_of_request(&self, message: &ClientMessage) -> Option<GroupId> {
        let ClientMessage::Request { request, .. } = message else { return None };
        match request {
            Request::Change { file, .. } | Request::Read { file, .. } => self.cluster.catalogue.group(*file),
            Request::Call => None,
        }
    }

    pub(super) fn end_operation(&mut self, operation: OperationId, outcome: Outcome) {
        let Some(record) = self.requests.operations().get(operation) else { return };
        let client = record.sender();
        if matches!(outcome, Outcome::Refused(_) | Outcome::Unknown) && record.failure.is_none() {
            self.requests.set_failure(operation, self.assessor().diagnose(operation, record, &outcome));
        }
        let Some((kind, file, started_event)) = self.requests.end(&self.cluster, self.now, operation, &outcome) else {
            return;
        };
        // A client's timeout has no other cause, so attribute it to the operation's start.
        self.log.set_cause(self.log.cause().or(Some(started_event)));
        let was_refused = matches!(outcome, Outcome::Refused(_));
        let event = match outcome {
            Outcome::Done(version) => {
                self.record_change(operation, file, version);
                EventKind::OperationDone { operation, client, kind, file, version }
            }
            Outcome::Found(copy) => {
                self.backups.log_commits(Assessor::new(self.now, &self.cluster, &self.requests));
                let found = copy.filter(|copy| copy.content.is_some());
                let corrupt = found.as_ref().and_then(|copy| copy.content.as_ref()).is_some_and(Content::is_corrupt);
                let version = found.map(|copy| copy.version);
                EventKind::OperationFound { operation, client, file, version, corrupt }
            }
            Outcome::Served => EventKind::OperationServed { operation, client, file },
            Outcome::Refused(refusal) => EventKind::OperationRefused { operation, client, kind, file, refusal },
            Outcome::Unknown => {
                self.backups.keep_failed_write(Assessor::new(self.now, &self.cluster, &self.requests), operation, file);
                EventKind::OperationUnknown { operation, client, kind, file }
            }
        };
        let event = self.emit(event);
        if let Some(event) = self.backups.on_restore_write_ended(self.now, operation, file, was_refused) {
            self.queue.push(self.now, Due::Restore { event, repeats: false });
        }
        if let Some(step) = self.requests.edit_step(operation) {
            self.log.set_cause(Some(event));
            self.continue_edit(file, step);
        }
        if let NodeId::Server(server) = client {
            let cause = self.log.cause();
            self.log.set_cause(Some(event));
            self.on_read_ended(server, operation);
            self.log.set_cause(cause);
        }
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
                if new
                    && self.cluster.check_new_file(self.cluster.settings.granted_placement(&name, placement)).is_err()
                {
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

    fn continue_edit(&mut self, file: FileId, step: EditStep) {
        match step {
            EditStep::Send { write, content, target } => {
                self.mark_missing_writes(file);
                if let Some(revision) = self.send_change(write, Change::Put(content.clone()), target, true) {
                    self.requests.on_edit_sent(revision, content);
                }
            }
            EditStep::Fail { write, refusal } => self.end_operation(write, Outcome::Refused(refusal)),
        }
    }

    /// Returns the write, which lasts from before the read until its own end.
    pub(super) fn start_read_modify_write(
        &mut self,
        by: Requester,
        file: FileId,
        edit: Edit,
        target: Target,
    ) -> OperationId {
        let write = self.begin_operation(by, OperationKind::Write, file, target);
        self.requests.record_request(&self.cluster, write, file, &Change::Edit(edit));
        let read = self.start_request(by.client.into(), file, Request::Read { file, any_server: false }, target);
        self.requests.wait_for_read(read, WaitingEdit { write, target, sibling: None });
        write
    }

    fn mark_missing_writes(&mut self, file: FileId) {
        let missing = self.assessor().unstored_writes(file);
        self.requests.mark_missing(file, &missing);
    }

    /// Stops all clients: their workloads end, and late answers are ignored. Nothing more is acknowledged for the
    /// operations that were pending, and a running restore stops.
    pub fn silence_clients(&mut self) {
        self.cluster.services.stop_traffic();
        self.silence_writers();
    }

    /// The same, except that the services' traffic continues with new calls.
    pub(crate) fn silence_writers(&mut self) {
        self.cluster.clients.silence();
        self.cluster.services.drop_calls();
        self.requests.forget_open();
        self.backups.abandon_restore();
    }

    pub(super) fn send_request(
        &mut self,
        id: ClientId,
        operation: OperationId,
        file: FileId,
        request: Request,
        target: Target,
    ) {
        let recovered = self.cluster.recovered_servers(id, file);
        self.with_client(id, |client, now, effects| {
            for server in recovered {
                client.on_recovered(server);
            }
            client.start(now, operation, request, target, effects);
        });
    }
}
