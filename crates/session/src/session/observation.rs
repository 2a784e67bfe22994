//! What can be seen of a session's present: its view, its ledger, its checks and its events.

use replicarium_engine::check::Outage;
use replicarium_engine::check::{Metrics, ServiceMetrics, Violation};
use replicarium_engine::replication::Epoch;
use replicarium_engine::sim::{FileId, GroupId, OperationId, ServerId};
use replicarium_engine::world::ledger::{Ledger, ServiceRow};
use replicarium_engine::world::{Advice, ConsensusView, Event, EventKind, MAIN_GROUP, MessageView, View, World};

use super::{EventList, Session, events, readable};

impl Session {
    /// A snapshot of the current state.
    #[must_use]
    pub fn view(&self) -> View {
        let mut view = self.world.view();
        self.name_ledger(&mut view.ledger);
        view
    }

    /// The roles, votes, timers and logs of the first group that elects its own leader, if there is one.
    #[must_use]
    pub fn consensus_view(&self) -> Option<ConsensusView> {
        self.world.consensus_view()
    }

    /// The roles, votes, timers and logs of this group, if it elects its own leader.
    #[must_use]
    pub fn consensus_view_of(&self, group: GroupId) -> Option<ConsensusView> {
        self.world.consensus_view_of(group)
    }

    /// All values that a read returned, if there were several.
    #[must_use]
    pub fn siblings(&self, operation: OperationId) -> Vec<replicarium_engine::replication::Copy> {
        self.world.siblings(operation).to_vec()
    }

    /// The ack level of a recent operation, including the options of its client.
    #[must_use]
    pub fn options(&self, operation: OperationId) -> replicarium_engine::replication::OperationOptions {
        replicarium_engine::check::Oracle::options(&self.world, operation)
    }

    /// The protocol state of a server, as human-readable labels and values.
    #[must_use]
    pub fn server_lines(&self, server: ServerId) -> Vec<(&'static str, String)> {
        self.world.server_lines(server).into_iter().map(|(label, value)| (label, self.named(value))).collect()
    }

    /// The protocol state of a server in one of its groups.
    #[must_use]
    pub fn server_lines_of(&self, server: ServerId, group: GroupId) -> Vec<(&'static str, String)> {
        self.world.server_lines_of(server, group).into_iter().map(|(label, value)| (label, self.named(value))).collect()
    }

    /// The messages in flight, which are also part of the view.
    #[must_use]
    pub fn messages(&self) -> Vec<MessageView> {
        self.world.messages()
    }

    /// The current survival ledger, which is also part of the view.
    #[must_use]
    pub fn ledger(&self) -> Ledger {
        let mut ledger = self.world.ledger();
        self.name_ledger(&mut ledger);
        ledger
    }

    /// The metrics from the start of the run until now.
    #[must_use]
    pub fn metrics(&self) -> Metrics {
        self.observer.metrics(&self.world)
    }

    /// The metrics of each service, in the order in which they were added. [`Self::metrics`] combines all calls.
    #[must_use]
    pub fn service_metrics(&self) -> Vec<ServiceMetrics> {
        let services = self.world.service_names().filter_map(|name| self.world.describe_service(name));
        services.map(|service| self.observer.service_metrics(&self.world, service.id)).collect()
    }

    /// The latest times in which no request succeeded, oldest first. Slow successes are no outage.
    #[must_use]
    pub fn outages(&self) -> Vec<Outage> {
        self.observer.meter.as_ref().map_or_default(|meter| meter.outages(self.now()))
    }

    /// The invariant violations so far, oldest first.
    #[must_use]
    pub fn violations(&self) -> &[Violation] {
        self.observer.checker.violations()
    }

    /// Checks a cluster that has been free of faults for a while. It reports replicas that differ, guaranteed writes
    /// that are lost, and files that the ledger calls safe but no client can read.
    #[must_use]
    pub fn check_settled(&self) -> Vec<Violation> {
        let mut violations = self.observer.checker.check_settled(&self.world, self.now());
        violations.extend(self.check_readable());
        violations
    }

    /// Checks the ledger of a settled cluster by reading the acknowledged files in a copy of the world. Files that are
    /// safe or at risk must be readable, deleted files must be gone, and no other file may be missing unless it is
    /// lost.
    ///
    /// It skips files whose policy lets stale copies remain, since a read may reach only those.
    #[must_use]
    pub fn check_readable(&self) -> Vec<Violation> {
        readable::check_readable(self)
    }

    /// The current world.
    #[doc(hidden)]
    #[must_use]
    pub fn world(&self) -> &World {
        &self.world
    }

    /// A copy of the current world. Changing it does not affect this session.
    #[must_use]
    pub fn copy_of_world(&self) -> World {
        self.world.clone()
    }

    /// All events up to now.
    #[must_use]
    pub fn events(&self) -> EventList<'_> {
        self.events.past()
    }

    /// The sentence of one of this session's events.
    #[must_use]
    pub fn sentence(&self, event: &Event) -> String {
        let is_of_process = |server| {
            let last = self.events().before(event.id).incidents().last();
            last.is_some_and(|last| {
                last.at == event.at && matches!(last.kind, EventKind::ProcessCrashed { server: of } if of == server)
            })
        };
        self.named(match event.kind {
            EventKind::ServerCrashed { server, unsynced } if is_of_process(server) => {
                let writes = if unsynced { ", including its unsynced writes" } else { "" };
                format!("{server} lost what its process had in memory{writes}. Its disk is intact.")
            }
            _ => self.world.sentence(event),
        })
    }

    /// Whether an event is irrelevant: it is about a group without files, beside services or adjustable files.
    #[must_use]
    pub fn concerns_nobody(&self, event: &Event) -> bool {
        event.kind.group().is_some_and(|group| self.world.is_bypassed(group))
            || (events::leads(&event.kind) == Some(MAIN_GROUP) && self.world.serves_only())
    }

    /// Each service's line in the ledger. It comes from trials, so it takes longer than the lines of the files.
    #[must_use]
    pub fn service_rows(&self) -> Vec<ServiceRow> {
        self.world.service_rows().into_iter().map(|row| self.named_row(row)).collect()
    }

    /// One service's line in the ledger; none if there is no such service.
    #[must_use]
    pub fn service_row(&self, name: &str) -> Option<ServiceRow> {
        Some(self.named_row(self.world.service_row(name)?))
    }

    fn named_row(&self, mut row: ServiceRow) -> ServiceRow {
        row.reason = self.named(row.reason);
        let zones = row.critical_zones.iter_mut().flatten().map(|critical| &mut critical.trouble);
        for trouble in row.single_points.iter_mut().map(|point| &mut point.trouble).chain(zones) {
            trouble.cause = self.named(std::mem::take(&mut trouble.cause));
        }
        row
    }

    /// Why a file can't be written or can't get its copies, and what to do next. None if it needs no operator.
    #[must_use]
    pub fn advice(&self, file: FileId) -> Option<Advice> {
        self.world.advice(file)
    }

    /// The name of a file or service that one of this session's events refers to.
    #[must_use]
    pub fn file_name(&self, file: FileId) -> &str {
        self.world.file_name(file)
    }

    /// The BLAKE3 hash, in hex, of all events up to now in their postcard encoding: equal on every target
    /// for the same scenario, seed and commands.
    #[must_use]
    pub fn trace_hash(&self) -> String {
        let mut hasher = blake3::Hasher::new();
        for event in self.events() {
            // Postcard can encode every event.
            let bytes = postcard::to_vec(&event).unwrap_or_default();
            debug_assert!(!bytes.is_empty(), "every event has an encoding");
            hasher.update(&bytes);
        }
        hasher.finalize().to_hex().to_string()
    }

    /// The group and epoch for which an event chooses a primary: the coordinator's decision, or the end of an election.
    pub(crate) fn appointment(&self, kind: &EventKind) -> Option<(GroupId, Epoch)> {
        match *kind {
            EventKind::Promoted { group, epoch, .. } => Some((group, epoch)),
            EventKind::BecamePrimary { group, epoch, .. } if !self.world.is_appointed(group) => Some((group, epoch)),
            _ => None,
        }
    }
}
