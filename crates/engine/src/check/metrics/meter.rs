//! The meter: reads a world's events after each step, and accumulates metrics.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::Metrics;
use super::copies::{COPIES_FILES_LIMIT, Sampler};
use super::failover::Failovers;
use super::lag::GroupLag;
use super::operations::{Ending, OperationRecorder, Operations};
use super::outage::{Outage, OutageRecorder};
use super::repair::RepairRecorder;
use super::services::{ServiceMetrics, ServiceRecorders};
use super::stale_reads::StaleReads;
use crate::check::{ByteCounts, Oracle};
use crate::event::{Event, EventKind, Importance, OperationKind};
use crate::replication::{Copy, Describe as _, Version};
use crate::sim::{FileId, GroupId, NodeId, OperationId, ServerId, Span, Time};

/// Measures one run. Clones share their state until it changes.
#[derive(Clone, Debug)]
pub struct Meter {
    from: Time,
    base: ByteCounts,
    earlier_resent_reads: u64,
    writes: Arc<OperationRecorder>,
    reads: Arc<OperationRecorder>,
    calls: Arc<OperationRecorder>,
    services: ServiceRecorders,
    outages: OutageRecorder,
    stale_reads: StaleReads,
    corrupt_reads: u64,
    messages_sent: u64,
    messages_lost: u64,
    logged_bytes: u64,
    lags: BTreeMap<GroupId, Arc<GroupLag>>,
    failovers: Arc<Failovers>,
    repairs: Arc<RepairRecorder<(ServerId, GroupId)>>,
    rot_repairs: Arc<RepairRecorder<(ServerId, FileId)>>,
    copies: Sampler,
}

impl Meter {
    /// Starts measuring a world at `now`.
    #[must_use]
    pub fn new(world: &impl Oracle, now: Time) -> Self {
        let mut failovers = Failovers::default();
        for group in world.groups() {
            if let Some(status) = world.group_status(group)
                && let Some(primary) = status.leader
            {
                failovers.on_primary(now, group, status.epoch, primary);
            }
        }
        Self {
            from: now,
            base: world.bytes(),
            earlier_resent_reads: world.resent_reads(),
            writes: Arc::default(),
            reads: Arc::default(),
            calls: Arc::default(),
            services: ServiceRecorders::default(),
            outages: OutageRecorder::default(),
            stale_reads: StaleReads::default(),
            corrupt_reads: 0,
            messages_sent: 0,
            messages_lost: 0,
            logged_bytes: 0,
            lags: BTreeMap::new(),
            failovers: Arc::new(failovers),
            repairs: Arc::default(),
            rot_repairs: Arc::default(),
            copies: Sampler::new(now),
        }
    }

    /// Sets how long a request may wait before it counts towards an outage. Otherwise only failed requests do.
    #[must_use]
    pub fn with_attempt_time_out(mut self, attempt_time_out: Option<Span>) -> Self {
        self.outages.attempt_time_out = attempt_time_out;
        self
    }

    /// The metrics so far.
    #[must_use]
    pub fn metrics(&self, world: &impl Oracle, now: Time) -> Metrics {
        let bytes = world.bytes();
        let written_bytes = bytes.written.saturating_sub(self.base.written);
        let resent_reads = world.resent_reads().saturating_sub(self.earlier_resent_reads);
        Metrics {
            from: self.from,
            until: now,
            writes: self.writes.operations(self.from, now),
            reads: Operations { retries: resent_reads, ..self.reads.operations(self.from, now) },
            calls: Operations { retries: self.services.all_retries(world), ..self.calls.operations(self.from, now) },
            stale_reads: self.stale_reads.count,
            corrupt_reads: self.corrupt_reads,
            lags: self
                .lags
                .iter()
                .filter(|(group, _)| !world.is_unused(**group))
                .flat_map(|(group, lag)| lag.lags(world, *group))
                .collect(),
            failovers: self.failovers.last(),
            failover_count: self.failovers.count,
            copies: self.copies.series(),
            repairs: self.repairs.repairs(),
            rot_repairs: self.rot_repairs.repairs(),
            messages_sent: self.messages_sent,
            messages_lost: self.messages_lost,
            sent_bytes: bytes.sent.saturating_sub(self.base.sent),
            written_bytes,
            stored_bytes: bytes.stored,
            logged_bytes: self.logged_bytes,
            write_amplification_hundredths: written_bytes.saturating_mul(100).checked_div(self.logged_bytes),
        }
    }

    /// The metrics of one service so far.
    #[must_use]
    pub fn service_metrics(&self, world: &impl Oracle, service: FileId, now: Time) -> ServiceMetrics {
        self.services.metrics(world, service, self.from, now)
    }

    /// The latest outages, oldest first.
    #[must_use]
    pub fn outages(&self, now: Time) -> Vec<Outage> {
        self.outages.outages(now)
    }

    /// Takes all samples of copy counts that are due before `until`, the time of the next event.
    pub fn sample(&mut self, world: &impl Oracle, until: Time) {
        while self.copies.next() < until {
            let files = world.first_files(COPIES_FILES_LIMIT);
            let counts =
                files.iter().map(|file| u16::try_from(world.fresh_copies(*file)).unwrap_or(u16::MAX)).collect();
            self.copies.add(&files, counts);
        }
    }

    /// Records the events of one step or command. Call it right after that step or command.
    pub fn observe(&mut self, world: &impl Oracle, events: &[Event]) {
        for event in events {
            self.stale_reads.observe(world, event);
            self.services.observe(world, event);
            self.observe_one(world, event);
        }
    }

    fn observe_one(&mut self, world: &impl Oracle, event: &Event) {
        let at = event.at;
        match &event.kind {
            EventKind::MessageSent { .. } => self.messages_sent += 1,
            EventKind::MessageLost { .. } => self.messages_lost += 1,
            EventKind::MessageReceived { .. } | EventKind::AckCounted { .. } => {}
            EventKind::UpdateLogged { server, group, file, epoch, index, operation, .. } => {
                let own_copy = || world.copy_in_memory(*server, *group, *file).map_or(0, Copy::size_bytes);
                self.logged_bytes += world.coordinated_bytes(*operation).unwrap_or_else(own_copy);
                self.lag(*group).on_logged(at, *server, *epoch, *index);
                self.lag(*group).record_peaks(world, *group);
            }
            EventKind::UpdateOnDisk { server, group, epoch, index, .. } => {
                self.lag(*group).on_disk(at, *server, *epoch, *index);
            }
            EventKind::OperationFound { corrupt, client: NodeId::Server(_), .. } => {
                self.corrupt_reads += u64::from(*corrupt);
            }
            kind if kind.is_read_of_instance() => {}
            EventKind::OperationStarted { operation, client, kind, .. } => {
                self.recorder(*kind).on_started(at, *client, *operation);
                self.outages.on_started(at, *operation);
            }
            EventKind::OperationRetried { operation, .. } => {
                Arc::make_mut(&mut self.writes).on_retried(*operation);
            }
            EventKind::OperationDone { operation, client, kind, file, .. } => {
                self.on_ended(at, *client, *operation, *kind, Ending::Ok);
                if self.failovers.count > 0
                    && let Some(group) = world.group_of(*file)
                {
                    Arc::make_mut(&mut self.failovers).on_acknowledged(at, group);
                }
            }
            EventKind::OperationFound { operation, client, corrupt, .. } => {
                self.on_ended(at, *client, *operation, OperationKind::Read, Ending::Ok);
                self.corrupt_reads += u64::from(*corrupt);
            }
            EventKind::OperationServed { operation, client, .. } => {
                self.on_ended(at, *client, *operation, OperationKind::Call, Ending::Ok);
            }
            EventKind::OperationRefused { operation, client, kind, .. } => {
                self.on_failed(at, *client, *operation, *kind, Ending::Refused);
            }
            EventKind::OperationUnknown { operation, client, kind, .. } => {
                self.on_failed(at, *client, *operation, *kind, Ending::Unknown);
            }
            _ => {
                self.outages.has_seen_fault |= event.importance() == Importance::Fault;
                self.observe_repair(event);
                self.observe_failover(world, event);
            }
        }
    }

    fn on_ended(&mut self, at: Time, client: NodeId, operation: OperationId, kind: OperationKind, ending: Ending) {
        self.recorder(kind).on_ended(at, client, operation, ending);
        self.outages.on_ended(at, operation, ending == Ending::Ok);
    }

    fn observe_repair(&mut self, event: &Event) {
        let at = event.at;
        match &event.kind {
            EventKind::RepairStarted { server, group } => {
                Arc::make_mut(&mut self.repairs).on_started(at, (*server, *group));
            }
            EventKind::RepairFinished { server, group } => {
                Arc::make_mut(&mut self.repairs).on_ended(at, &(*server, *group));
            }
            EventKind::InSyncChanged { group, servers } => {
                let repairs = Arc::make_mut(&mut self.repairs);
                for server in servers {
                    repairs.on_ended(at, &(*server, *group));
                }
            }
            EventKind::RotFound { server, file } => {
                Arc::make_mut(&mut self.rot_repairs).on_started(at, (*server, *file));
            }
            EventKind::RotRepaired { server, file, .. } => {
                let repairs = Arc::make_mut(&mut self.rot_repairs);
                // A server that checks all its copies repairs them without reporting the rot first.
                repairs.on_started(at, (*server, *file));
                repairs.on_ended(at, &(*server, *file));
            }
            EventKind::Trimmed { server, group } => Arc::make_mut(&mut self.repairs).abandon(&(*server, *group)),
            // A write may have replaced an earlier corrupt copy without a repair.
            EventKind::CopyRotted { server, file, .. } => {
                Arc::make_mut(&mut self.rot_repairs).abandon(&(*server, *file));
            }
            _ => {}
        }
    }

    fn observe_failover(&mut self, world: &impl Oracle, event: &Event) {
        let at = event.at;
        let is_working = |server, group| world.is_working_primary(server, group);
        match &event.kind {
            EventKind::ServerKilled { .. }
            | EventKind::DiskWiped { .. }
            | EventKind::ServerCrashed { .. }
            | EventKind::ServerPaused { .. }
            | EventKind::ServerRemoved { .. }
            | EventKind::ServerResumed { .. }
            | EventKind::ServerRestarted { .. }
            | EventKind::LinkCut { .. }
            | EventKind::LinkCutOneWay { .. }
            | EventKind::Partitioned { .. }
            | EventKind::LinkHealed { .. }
            | EventKind::AllHealed => self.failovers().check_all(at, is_working),
            // An entry that changes no file may change the voters.
            EventKind::SteppedDown { group, .. } | EventKind::EntryOnDisk { group, .. } => {
                self.failovers().check(at, *group, is_working);
            }
            EventKind::Protocol { group, fact, .. } if fact.serves_clients().is_some() => {
                self.failovers().check(at, *group, is_working);
            }
            EventKind::Suspected { server } => self.failovers().on_suspected(at, *server),
            EventKind::HeardAgain { server } => self.failovers().on_heard(*server),
            EventKind::BecameCandidate { server, group, .. } => self.failovers().on_candidate(at, *group, *server),
            EventKind::ElectionStarted { group, .. } => self.failovers().on_election(at, *group),
            EventKind::BecamePrimary { server, group, epoch } => {
                if let Some(failover) = self.failovers().on_primary(at, *group, *epoch, *server)
                    && !world.is_unused(*group)
                    && !shares_load(world, *group)
                {
                    self.failovers().add(failover);
                }
                self.failovers().check(at, *group, is_working);
                self.lag(*group).on_log_end(*server, *epoch, world.last_on_disk(*server, *group));
            }
            _ => {}
        }
    }

    /// The number of pending operations that have waited for so long that they count against availability.
    #[must_use]
    pub fn hanging_operations(&self, now: Time) -> u64 {
        self.writes.hanging(now) + self.reads.hanging(now) + self.calls.hanging(now)
    }

    /// The acknowledged version that a read missed, if it was stale.
    #[must_use]
    pub fn missed_by(&self, read: OperationId) -> Option<Version> {
        self.stale_reads.missed_by(read)
    }

    fn on_failed(&mut self, at: Time, client: NodeId, operation: OperationId, kind: OperationKind, ending: Ending) {
        self.on_ended(at, client, operation, kind, ending);
    }

    fn recorder(&mut self, kind: OperationKind) -> &mut OperationRecorder {
        Arc::make_mut(match kind {
            OperationKind::Write | OperationKind::Delete => &mut self.writes,
            OperationKind::Read => &mut self.reads,
            OperationKind::Call => &mut self.calls,
        })
    }

    fn failovers(&mut self) -> &mut Failovers {
        Arc::make_mut(&mut self.failovers)
    }

    fn lag(&mut self, group: GroupId) -> &mut GroupLag {
        Arc::make_mut(self.lags.entry(group).or_default())
    }
}

/// All instances of an active–active service take calls, so none takes over when its group gets another primary.
fn shares_load(world: &impl Oracle, group: GroupId) -> bool {
    world.group_spec(group).is_some_and(|spec| spec.protocol.all_answer())
}
