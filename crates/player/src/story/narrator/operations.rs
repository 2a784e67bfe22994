//! Follows the clients' operations, and finds the beats of a request, its update and its ack.

use replicarium_engine::sim::{NodeId, OperationId, Span};
use replicarium_engine::world::{Event, EventKind, LossReason, MessageKind, OperationKind};
use replicarium_session::Session;

use super::{Followed, Narrator, Operation, Origin};
use crate::story::beat::{Beat, Request, Update};
use crate::story::commands::{is_commanded, is_given};
use crate::story::vocabulary::Vocabulary;

impl Narrator {
    /// Once the visitor has acted, the caption no longer follows what the script has begun.
    pub(super) fn drop_the_script(&mut self) {
        for operation in self.operations.iter_mut().filter(|one| one.origin == Origin::Plan && one.is_followed) {
            operation.is_followed = false;
            self.followed.take_if(|followed| followed.update.write == operation.id);
        }
    }

    pub(super) fn note_arrival(&mut self, event: &Event) {
        let (EventKind::UpdateLogged { file, version, operation, .. }
        | EventKind::UpdateOnDisk { file, version, operation, .. }) = event.kind
        else {
            return;
        };
        let known = self.operations.iter_mut().find(|one| one.id == operation);
        let is_own = self.variation.is_some() || known.as_ref().is_some_and(|one| one.origin == Origin::Visitor);
        self.write_names.add(file, version, operation, is_own);
        if let Some(known) = known {
            // The card of a peer shows only what is on its disk.
            known.has_arrived |= self.tracker.is_none() || matches!(event.kind, EventKind::UpdateOnDisk { .. });
        }
    }

    /// Whether no card shows this write yet, and its client still waits.
    pub(crate) fn is_in_flight(&self, write: OperationId) -> bool {
        self.operations.iter().any(|one| one.id == write && !one.has_arrived)
    }

    /// Ends an operation that has failed. Only the visitor's own failures interrupt a request of the visitor's.
    fn is_failure_reported(&mut self, operation: OperationId, event: &Event) -> Option<bool> {
        let ended = self.end(operation)?;
        let is_own = |one: &Operation| self.takeover.is_some() && one.origin == Origin::Visitor;
        Some(ended.is_followed || is_own(&ended) || !self.operations.iter().any(is_own) && self.is_first(event))
    }

    fn end(&mut self, id: OperationId) -> Option<Operation> {
        let index = self.operations.iter().position(|operation| operation.id == id)?;
        Some(self.operations.swap_remove(index))
    }

    /// Whether the caption follows this operation, which is under way.
    pub(crate) fn follows(&self, id: OperationId) -> bool {
        self.operations.iter().any(|operation| operation.id == id && operation.is_followed)
    }

    pub(super) fn operation(&mut self, event: &Event, session: &Session) -> Option<Beat> {
        match event.kind {
            EventKind::OperationStarted { operation, client, kind, file } => {
                let index = file.0 as usize;
                self.acknowledged.resize(self.acknowledged.len().max(index + 1), None);
                let is_chosen = self.follows_background
                    && !self.is_restoring
                    && kind != OperationKind::Read
                    && !self.is_following();
                let is_followed = event.at >= session.start() && (is_chosen || is_commanded(session, event.at));
                self.follows_background &= !is_followed;
                let acknowledged_before = self.acknowledged[index];
                let is_given = is_given(session, event.at);
                if is_given && self.takeover.is_some() {
                    // The caption is about the latest action.
                    self.operations.iter_mut().for_each(|earlier| earlier.is_followed = false);
                    self.followed = None;
                }
                self.operations.push(Operation {
                    id: operation,
                    is_followed,
                    origin: match self.takeover {
                        _ if is_given => Origin::Visitor,
                        Some(at) if event.at > at => Origin::Background,
                        _ => Origin::Plan,
                    },
                    has_arrived: false,
                    acknowledged_before,
                });
                // The first request travels while the opening caption is read.
                let is_early = self.beat == Beat::Opening
                    && event.at.since(session.start()) < Span::from_millis(5)
                    && !(is_given && self.takeover.is_some());
                let is_news = is_followed && (kind != OperationKind::Call || self.is_first(event) || is_given);
                (is_news && !is_early).then_some(Beat::Request(Request { operation, client, kind, file }))
            }
            EventKind::UpdateLogged { .. } | EventKind::UpdateAnswered { .. }
                if self.tracker.is_some() && Vocabulary::from_protocol(session.description()) != Vocabulary::Sites =>
            {
                None
            }
            EventKind::UpdateLogged { server, file, version, operation, .. } if self.follows(operation) => {
                let update = Update { server, file, version, write: operation };
                let is_known = self.followed.as_ref().is_some_and(|followed| followed.update.write == operation);
                if is_known {
                    return None;
                }
                self.followed = Some(Followed { update, is_acked: false });
                Some(Beat::Update { update, to: Vec::new(), after_ack: self.last_ack == Some(event.at) })
            }
            EventKind::AckCounted { .. } => {
                self.last_ack = Some(event.at);
                None
            }
            EventKind::UpdateAnswered { server, file, version, operation, acks, .. } => {
                let is_overtaken = self.followed.as_ref().is_some_and(|followed| followed.update.write > operation);
                let update = Update { server, file, version, write: operation };
                (self.follows(operation) && !is_overtaken).then_some(Beat::Confirmed { update, acks })
            }
            EventKind::OperationDone { operation, kind, file, version, .. } => {
                let before = self.end(operation).and_then(|ended| ended.acknowledged_before);
                self.followed.iter_mut().for_each(|followed| followed.is_acked |= followed.update.write == operation);
                let newest = self.acknowledged.get_mut(file.0 as usize)?;
                // Version numbers are used again after a loss, so only concurrent writes are ordered by them.
                let concurrent = if *newest == before { None } else { *newest };
                *newest = if kind == OperationKind::Delete { None } else { concurrent.max(Some(version)) };
                None
            }
            EventKind::OperationFound { operation, client, file, version, corrupt } => {
                let Operation { is_followed, acknowledged_before, .. } = self.end(operation)?;
                // A deletion since then explains why nothing was found.
                let newest = *self.acknowledged.get(file.0 as usize)?;
                let acknowledged = if newest >= acknowledged_before { acknowledged_before } else { None };
                let request = Request { operation, client, kind: OperationKind::Read, file };
                let gathered = self.tracker.as_mut().and_then(|tracker| tracker.end(operation));
                let beat = Beat::Read { request, found: version, acknowledged, is_corrupt: corrupt, gathered };
                let concludes = is_followed && session.description().compares_copies();
                if concludes && let Some(tracker) = self.tracker.as_mut() {
                    tracker.conclusion = Some(beat.clone());
                }
                (is_followed || (beat.is_lasting() && self.is_first(event))).then_some(beat)
            }
            EventKind::OperationServed { operation, client, file } => {
                let request = Request { operation, client, kind: OperationKind::Call, file };
                let is_other = std::mem::replace(&mut self.last_server, self.last_answerer) != self.last_answerer;
                let is_news = self.is_first(event) || is_other || matches!(self.beat, Beat::Request(_));
                (self.end(operation)?.is_followed && is_news)
                    .then_some(Beat::Served { request, by: self.last_answerer })
            }
            EventKind::OperationRetried { operation, with_key: true, .. } => {
                (self.follows(operation) && self.is_first(event)).then(|| Beat::Other(event.clone()))
            }
            EventKind::OperationRefused { operation, client, kind, file, refusal } => {
                let is_reported = self.is_failure_reported(operation, event)?;
                is_reported.then_some(Beat::Refused(Request { operation, client, kind, file }, refusal))
            }
            EventKind::OperationUnknown { operation, client, kind, file } => {
                let is_reported = self.is_failure_reported(operation, event)?;
                is_reported.then_some(Beat::Unanswered(Request { operation, client, kind, file }))
            }
            _ => None,
        }
    }

    pub(super) fn message(&mut self, event: &Event) -> Option<Beat> {
        match event.kind {
            EventKind::MessageReceived { from: NodeId::Server(server), to: NodeId::Client(_), .. } => {
                self.last_answerer = Some(server);
                None
            }
            EventKind::MessageLost { cargo, reason: LossReason::BadLink | LossReason::Dropped, .. } => {
                (cargo.file.is_some() && self.is_first(event)).then(|| Beat::Other(event.clone()))
            }
            EventKind::MessageSent { from: NodeId::Server(from), to: NodeId::Server(to), cargo, .. } => {
                let is_about =
                    |update: &Update| (cargo.file, cargo.version) == (Some(update.file), Some(update.version));
                match (cargo.kind, &mut self.beat) {
                    (MessageKind::Update, Beat::Update { update, to: receivers, .. })
                        if update.server == from && is_about(update) && event.at == self.at =>
                    {
                        receivers.push(to);
                        None
                    }
                    (MessageKind::Update | MessageKind::FullCopy, _) => self.catching_up.on_sent(from, to, cargo.group),
                    (MessageKind::Ack, _) if self.elections.is_none() => {
                        let followed = self.followed.as_mut().filter(|one| !one.is_acked && is_about(&one.update))?;
                        followed.is_acked = true;
                        Some(Beat::Ack { update: Update { server: from, ..followed.update }, to: to.into() })
                    }
                    _ => None,
                }
            }
            _ => None,
        }
    }
}
