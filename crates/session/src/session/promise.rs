//! Whether a file's contract promises linearizability, given what has happened in the run.

use std::collections::BTreeSet;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::client::ReadTarget;
use replicarium_engine::replication::{
    Consistency, Contract, Description, Property, ReadsAnywhere, ReadsForward, WriteOrder,
};
use replicarium_engine::sim::{FileId, GroupId, ServerId};
use replicarium_engine::world::{Command, Event, EventKind, ReadFrom, ServiceOption};

use crate::session::Session;

/// What the policy promises about a file's history.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConsistencyPromise {
    /// Whether the history must be linearizable.
    pub is_linearizable: bool,
    /// A sentence that states the promise, or explains why there is none.
    pub sentence: String,
}

impl Session {
    /// What the policy promises about this file, under the faults up to now.
    #[must_use]
    pub fn consistency_promise(&self, file: &str) -> ConsistencyPromise {
        let exception = match self.world.group_named(file) {
            Some(group) => self.exception(file, group, &self.world.contract_while_synced(group)),
            None => None,
        };
        let sentence = match exception {
            Some(exception) => self.reword(format!("The policy doesn't promise linearizability {exception}.")),
            None => "The policy promises linearizability in this run.".to_owned(),
        };
        ConsistencyPromise { is_linearizable: exception.is_none(), sentence }
    }

    /// A clause that explains why no invariant is violated although data was lost or an operator gave up the
    /// guarantees. It is true only while no invariant is violated.
    #[must_use]
    pub fn invariants_caveat(&self) -> Option<String> {
        let Some((server, _)) = self.forcings().next() else { return self.world.ledger().unpromised_loss() };
        Some(self.named(format!(
            "an operator gave up the guarantees for earlier writes by forcing a new configuration on {server}"
        )))
    }

    /// Whether a file is edited, under a protocol whose clients do that with a read and a write.
    pub(crate) fn edits_by_reading(&self, file: FileId) -> bool {
        let applies = |description: Description| {
            description.has(Property::AppliesEdits) || description.has(Property::ResolvesWrites)
        };
        self.world.records_values(file)
            && self.world.group_of(file).is_some_and(|group| !applies(self.world.description(group)))
    }

    /// The servers on which an operator has forced a configuration, each with the group.
    fn forcings(&self) -> impl Iterator<Item = (ServerId, GroupId)> + '_ {
        self.events().incidents().iter().filter_map(|event| match event.kind {
            EventKind::ConfigurationForced { server, group } => Some((server, group)),
            _ => None,
        })
    }

    /// The first circumstance that the contract doesn't cover.
    fn exception(&self, file: &str, group: GroupId, contract: &Contract) -> Option<&'static str> {
        let consistency = contract.consistency();
        let promises = contract.promises;
        if self.world.description(group).has(Property::Opaque) {
            return Some("for a protocol that you have written");
        }
        if contract.writes == WriteOrder::Concurrent
            && self.world.description(group).data_type().is_none()
            && self.world.files().any(|one| self.file_name(one) == file && self.world.records_values(one))
        {
            return Some(
                "at all, only eventual consistency. If a read returns siblings, only the newest one is judged",
            );
        }
        if consistency == Consistency::Eventual {
            return Some("at all, only eventual consistency");
        }
        if self.forcings().any(|(_, of)| of == group) {
            return Some("once an operator gives it up by forcing a new configuration");
        }
        if self.world.files().any(|one| self.file_name(one) == file && self.edits_by_reading(one)) {
            return Some("for edits, each of which is a read and then a write");
        }
        // Without a leader, every server that is asked consults the others.
        let has_quorums = self.world.description(group).waits_for_quorums();
        let reads_replicas = !has_quorums && self.reads_from_replicas(file);
        if reads_replicas && promises.reads_anywhere == ReadsAnywhere::Unpromised {
            return Some("for reads from replicas");
        }
        if self.has_weaker_operations(file, contract) {
            return Some("for operations with a weaker ack level");
        }
        let survives_failover = consistency == Consistency::Linearizable;
        let has_no_election = !self.world.description(group).has_elections();
        let mut incidents = self.events().incidents().iter().filter(|event| event.at >= self.start());
        let is_election = |event: &Event| matches!(event.kind, EventKind::ElectionStarted { group: of, .. } | EventKind::BecameCandidate { group: of, .. } if of == group);
        if !survives_failover && incidents.clone().any(is_election) {
            return Some("across a failover");
        }
        let after_fault = incidents.find_map(|event| match &event.kind {
            EventKind::UnsyncedLost { .. } => Some("after a server has lost unsynced writes"),
            EventKind::FileRecreated { group: of, .. } if *of == group => Some("once every copy of the file is lost"),
            EventKind::PolicyChanged { .. } => Some("across a change of the policy"),
            EventKind::InSyncChanged { group: of, .. } if *of == group && promises.reads == ReadsForward::FromTail => {
                Some("while the chain changes")
            }
            EventKind::PromotionAsked { .. } if has_no_election => Some("after a manual promotion"),
            EventKind::ServerKilled { .. } | EventKind::DiskWiped { .. } if has_no_election => {
                Some("after the loss of a disk")
            }
            EventKind::ServerRemoved { .. } if has_no_election => Some("after a server is removed"),
            EventKind::CopyRotted { .. } if has_no_election || !promises.corrupt_unserved => {
                Some("once a copy is corrupt")
            }
            EventKind::ClockSkewed { .. } | EventKind::TimeoutForced { .. }
                if promises.reads == ReadsForward::UnderLease =>
            {
                Some("once a clock is wrong")
            }
            EventKind::LinkChanged { quality, .. } if has_no_election && quality.duplicate_per_mille > 0 => {
                Some("when the network duplicates requests")
            }
            _ => None,
        });
        let is_retry = |event: Event| matches!(event.kind, EventKind::OperationRetried { file: of, .. } if self.file_name(of) == file);
        if after_fault.is_none() && has_quorums && self.events().iter().any(is_retry) {
            return Some("for writes that are retried through another server");
        }
        after_fault
            .or_else(|| self.repeats_writes(file).then_some("for writes that are retried without an idempotency key"))
    }

    fn has_weaker_operations(&self, file: &str, contract: &Contract) -> bool {
        let mut given = self.plan[..self.planned].iter().chain(&self.commands[..self.given]);
        let is_weaker = |command: &Command| matches!(command, Command::WithOptions { request, options, .. } if request.file() == file && options.weakens(contract));
        given.any(|timed| is_weaker(&timed.command))
            || self.settings().policy.clients.iter().any(|(_, options)| options.weakens(contract))
    }

    fn reads_from_replicas(&self, file: &str) -> bool {
        let mut given = self.plan[..self.planned].iter().chain(&self.commands[..self.given]);
        let is_from_replica = |command: &Command| matches!(&*command.plain(), Command::Read { file: read, from } if read == file && *from != ReadFrom::Primary);
        given.any(|timed| is_from_replica(&timed.command))
            || self.serves_from_replicas(file)
            || self.settings().clients.iter().any(|client| client.read_from != ReadTarget::Primary)
    }

    /// Whether a service has been told both to read this file, and to read from replicas.
    fn serves_from_replicas(&self, file: &str) -> bool {
        if !self.events().incidents().iter().any(|event| matches!(event.kind, EventKind::ServiceChanged { .. })) {
            return false;
        }
        let given = self.command_history().into_iter().map(|timed| timed.command);
        let (mut readers, mut relaxed) = (BTreeSet::new(), BTreeSet::new());
        for command in self.scenario.service_commands().into_iter().chain(given) {
            let (Command::AddService { service, options, .. } | Command::SetService { service, options }) = command
            else {
                continue;
            };
            if options.contains(&ServiceOption::Reads(Some(file.to_owned()))) {
                readers.insert(service.clone());
            }
            if options
                .iter()
                .any(|option| matches!(option, ServiceOption::ReadFrom(from) if *from != ReadTarget::Primary))
            {
                relaxed.insert(service);
            }
        }
        !readers.is_disjoint(&relaxed)
    }

    fn repeats_writes(&self, file: &str) -> bool {
        let may_repeat = self.settings().clients.iter().any(|client| !client.with_key && client.attempts > 1);
        let is_repeat = |kind: &EventKind| matches!(kind, EventKind::OperationRetried { file: of, with_key: false, .. } if self.file_name(*of) == file);
        may_repeat && self.events().iter().any(|event| is_repeat(&event.kind))
    }
}
