//! Dispatches commands, and applies those that change the policy, a workload or the chaos.

use std::sync::Arc;

use crate::client::Workload;
use crate::event::{EventKind, RandomFaultKind};
use crate::replication::{Input, PolicyChange};
use crate::sim::{ClientId, OperationId, ServerId, Span, Time};
use crate::world::command::error::{CommandError, WORKLOAD_RATE_LIMIT_HUNDREDTHS};
use crate::world::command::{Command, FileRequest};
use crate::world::engine::World;
use crate::world::network::{FaultyNetwork, LinkChange};
use crate::world::random_fault::{CHAOS_SPAN_LIMIT, RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS, RandomFault};
use crate::world::requests::CLIENT;
use crate::world::requests::operations::Requester;
use crate::world::state::due::Due;
use crate::world::state::server::Server;

/// The maximum expected number of faults from one chaos command.
const CHAOS_FAULTS_LIMIT: u64 = 10_000;

impl World {
    /// Applies a command now. Returns the client operation that it started, if any.
    ///
    /// # Errors
    /// If the command is not possible in the current state. Nothing changes then.
    pub fn apply(&mut self, command: Command) -> Result<Option<OperationId>, CommandError> {
        self.apply_as(CLIENT, command)
    }

    /// Like [`Self::apply`], with this client sending any request.
    ///
    /// # Errors
    /// If the command is not possible in the current state. Nothing changes then.
    pub fn apply_as(&mut self, client: ClientId, command: Command) -> Result<Option<OperationId>, CommandError> {
        self.log.set_cause(None);
        match command {
            Command::Write { file, content, placement } => {
                self.request(client.into(), None, FileRequest::Write { file, content, placement })
            }
            Command::Read { file, from } => self.request(client.into(), None, FileRequest::Read { file, from }),
            Command::Delete { file } => self.request(client.into(), None, FileRequest::Delete { file }),
            Command::ByClient { client, via, request } => {
                self.cluster.clients.get(client).ok_or(CommandError::NoSuchClient(client))?;
                self.request(client.into(), via, request)
            }
            Command::WithOptions { client, via, request, options } => {
                self.cluster.clients.get(client).ok_or(CommandError::NoSuchClient(client))?;
                self.check_options(&request, options)?;
                self.request(Requester { client, options }, via, request)
            }
            Command::Call { service } => self.call(client, &service).map(Some),
            Command::CallByClient { client, service } => {
                self.cluster.clients.get(client).ok_or(CommandError::NoSuchClient(client))?;
                self.call(client, &service).map(Some)
            }
            // The plan belongs to the session.
            Command::EndPlan => Ok(None),
            command => {
                let assigns_copies = matches!(command, Command::SetCopies { .. } | Command::RemoveServer { .. });
                let wakes_all = super::quiescence::affects_idle_groups(&command);
                self.record_all_discarded();
                self.operate(command)?;
                self.drop_calls_of_stopped_servers();
                if wakes_all {
                    self.wake_all_groups();
                }
                // Any fault or repair may change which servers can take a copy.
                if !assigns_copies {
                    self.reassign_copies(None);
                }
                self.check_restore_source();
                Ok(None)
            }
        }
    }

    /// Applies an operator's action or a fault.
    fn operate(&mut self, command: Command) -> Result<(), CommandError> {
        let now = self.now;
        match command {
            // `apply_as` handles these.
            Command::Write { .. }
            | Command::Read { .. }
            | Command::Delete { .. }
            | Command::Call { .. }
            | Command::CallByClient { .. }
            | Command::EndPlan
            | Command::ByClient { .. }
            | Command::WithOptions { .. } => Ok(()),
            Command::AddServer { zone } => self.add_server(zone, None),
            Command::AddServerToTier { tier, zone } => {
                self.add_server(zone, Some(self.cluster.settings.tiers.find(&tier)?))
            }
            Command::RemoveServer { server } => self.remove_server(server),
            Command::SetCopies { file, copies, server } => {
                self.set_copies(self.cluster.find_file(&file)?, copies, server)
            }
            Command::AddService { service, instances, servers, options } => {
                self.add_service(&service, instances, &servers, &options)
            }
            Command::RemoveService { service } => self.remove_service(&service),
            Command::SetInstances { service, instances, server } => self.set_instances(&service, instances, server),
            Command::SetService { service, options } => self.set_service(&service, &options),
            Command::SetTraffic { service, calls_per_second } => self.set_traffic(&service, calls_per_second),
            Command::Crash { server } => self.crash(server),
            Command::CrashProcess { server } => self.crash_process(server),
            Command::Kill { server } => self.kill(server),
            Command::Restart { server } => self.restart(server),
            Command::Pause { server } => self.pause(server),
            Command::Resume { server } => self.resume(server),
            Command::Wipe { server } => self.wipe(server),
            Command::Rot { server, file, bit } => self.rot(server, &file, bit),
            Command::SetDisk { server, condition } => self.set_disk(server, condition),
            Command::SkewClock { server, offset_us, drift_ppm } => self.skew_clock(server, offset_us, drift_ppm),
            Command::ZoneOutage { zone } => self.zone_outage(zone),
            Command::ZoneReturn { zone } => self.zone_return(zone),
            Command::CrashCoordinator { node } => self.crash_coordinator(node),
            Command::RestartCoordinator { node } => self.restart_coordinator(node),
            Command::PlaceCoordinator { servers } => self.place_coordinator(servers),
            Command::TakeOver { file, server } => {
                let group = self.planner().group_to_take_over(file, server)?;
                self.take_over(group, server, true);
                Ok(())
            }
            Command::Promote { server } => self.promote(server),
            Command::SetPolicy { changes } => self.set_policy(changes),
            Command::SetWorkload { client, rate_per_second_hundredths, read_percent } => {
                self.set_workload(client, rate_per_second_hundredths, read_percent)
            }
            Command::BeginChaos { faults, span } => self.begin_chaos(&faults, span),
            Command::EndChaos => self.end_chaos(),
            Command::Restore { backup, to } => self.start_restore(None, backup.as_deref(), to),
            Command::RestoreFile { file, backup, to } => {
                self.start_restore(Some(self.cluster.find_file(&file)?), backup.as_deref(), to)
            }
            Command::Backup { backup, action } => self.change_backup(backup, action),
            Command::ForceTimeout { server } => self.cluster.check_up(server).and_then(|()| self.force_timeout(server)),
            Command::ForceConfiguration { server } => {
                self.cluster.check_up(server).and_then(|()| self.force_configuration(server))
            }
            Command::DropMessage { from, to, message } => {
                self.change_links(|network| network.drop_message(now, (from, to), message))
            }
            Command::CutLink { first, second } => self.change_links(|network| network.cut_link(now, first, second)),
            Command::CutOneWay { from, to } => self.change_links(|network| network.cut_one_way(now, from, to)),
            Command::HealLink { first, second } => self.change_links(|network| network.heal_link(first, second)),
            Command::Partition { side, direction } => {
                self.change_links(|network| network.partition(now, side, direction))
            }
            Command::SetLink { from, to, both_ways, quality } => {
                self.change_links(|network| network.set_link((from, to), both_ways, quality))
            }
            Command::HealAll => self.change_links(FaultyNetwork::heal_all),
        }
    }

    /// When a write first exceeded the run's content budget, if one has.
    #[must_use]
    pub fn out_of_room_at(&self) -> Option<Time> {
        self.contents.ran_out_at()
    }

    /// Records that a write was skipped because of the content budget, so the run no longer follows its plan.
    pub fn run_out_of_room(&mut self) {
        self.contents.run_out(self.now);
    }

    /// Records that a planned command was refused. There is no caller to return the error to, so it becomes an event.
    pub fn record_refusal(&mut self, command: String, reason: &CommandError) {
        self.log.set_cause(None);
        self.emit(EventKind::CommandRefused { command, reason: reason.to_string() });
    }

    /// Charges a new content to the budget, if it fits.
    pub(super) fn reserve_bytes(&mut self, size_bytes: u64) -> Result<(), CommandError> {
        if self.contents.spend(size_bytes) { Ok(()) } else { Err(CommandError::TooManyBytes) }
    }

    pub(super) fn server_mut(&mut self, server: ServerId) -> Result<&mut Server, CommandError> {
        self.cluster.servers.get_mut(server).ok_or(CommandError::NoSuchServer(server))
    }

    fn change_links(
        &mut self,
        change: impl FnOnce(&mut FaultyNetwork) -> Result<LinkChange, CommandError>,
    ) -> Result<(), CommandError> {
        let LinkChange { event, losses } = self.cluster.network.change(change)?;
        self.emit_as_cause(event);
        self.emit_all(losses);
        Ok(())
    }

    /// Changes the policy at once on every coordinator node and every server, whether up, paused or down.
    ///
    /// The checker judges an ack by the policy under which its update was logged. It guarantees nothing for updates logged
    /// under an earlier policy, because a failover looks for updates where the current one puts them.
    fn set_policy(&mut self, changes: Vec<PolicyChange>) -> Result<(), CommandError> {
        if let Some(impossible) = changes.iter().find(|change| !change.is_possible()) {
            return Err(CommandError::BadRule(impossible.describe()));
        }
        if let Some(idle) = self.cluster.settings.idle_rule(&changes) {
            return Err(CommandError::NoSuchRule { rule: idle.name(), protocol: self.cluster.settings.policy.files });
        }
        if changes.iter().all(|change| change.holds(&self.cluster.settings.policy)) {
            return Err(CommandError::SamePolicy);
        }
        let mut policy = self.cluster.settings.policy;
        for change in &changes {
            change.apply(&mut policy);
        }
        self.cluster.check_spread_under(&policy, self.cluster.servers.count())?;
        self.cluster.check_tier_sizes(&policy, |tier| self.cluster.server_count(Some(tier)))?;
        self.cluster.check_acks(&policy)?;
        Arc::make_mut(&mut self.cluster.settings).policy = policy;
        self.emit_as_cause(EventKind::PolicyChanged { changes });
        // Every server gets the new policy before any acts on it.
        self.cluster.servers.set_policy(&policy);
        self.with_coordinators(|node, now, out| node.set_policy(now, &policy, out));
        for server in self.cluster.servers.ids().collect::<Vec<_>>() {
            self.act_on_policy(server);
        }
        self.reassign_copies(None);
        Ok(())
    }

    fn act_on_policy(&mut self, id: ServerId) {
        let Some(server) = self.cluster.servers.get_mut(id) else { return };
        let incarnation = server.incarnation();
        for group in server.instances().map(|(group, _)| group).collect::<Vec<_>>() {
            if server.runs_or_defers(|| Due::PolicyChanged { server: id, incarnation, group }) {
                return self.with_all_instances(id, || Input::PolicyChanged);
            }
        }
    }

    fn begin_chaos(&mut self, faults: &[RandomFault], span: Span) -> Result<(), CommandError> {
        let mut kinds: Vec<RandomFaultKind> = faults.iter().map(|fault| fault.kind).collect();
        kinds.sort_unstable();
        kinds.dedup();
        let is_possible = |fault: &RandomFault| {
            (1..=RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS).contains(&fault.per_minute_hundredths)
                && fault.lasts <= CHAOS_SPAN_LIMIT
        };
        let servers = self.cluster.servers.count() as u64;
        let in_all: u64 = faults.iter().map(|fault| u64::from(fault.per_minute_hundredths)).sum();
        let expected = in_all.saturating_mul(servers).saturating_mul(span.as_micros() / 1_000) / 6_000_000;
        let is_known_length = span > Span::ZERO && span <= CHAOS_SPAN_LIMIT;
        if kinds.is_empty()
            || kinds.len() < faults.len()
            || !faults.iter().all(is_possible)
            || !is_known_length
            || expected > CHAOS_FAULTS_LIMIT
        {
            return Err(CommandError::BadChaos);
        }
        self.chaos_until = Some(self.now + span);
        self.emit_as_cause(EventKind::ChaosBegan { kinds, span });
        Ok(())
    }

    fn end_chaos(&mut self) -> Result<(), CommandError> {
        if self.chaos_until.is_none_or(|until| until <= self.now) {
            return Err(CommandError::NoChaos);
        }
        self.chaos_until = None;
        self.emit_as_cause(EventKind::ChaosEnded);
        Ok(())
    }

    /// Changes or starts a client's background workload.
    fn set_workload(
        &mut self,
        id: ClientId,
        rate_per_second_hundredths: Option<u32>,
        read_percent: Option<u8>,
    ) -> Result<(), CommandError> {
        if rate_per_second_hundredths.is_some_and(|rate| rate > WORKLOAD_RATE_LIMIT_HUNDREDTHS) {
            return Err(CommandError::BadWorkloadRate);
        }
        if let Some(percent) = read_percent.filter(|percent| *percent > 100) {
            return Err(CommandError::BadPercent(percent));
        }
        let before = self.cluster.clients.workload(id).ok_or(CommandError::NoSuchClient(id))?;
        let workload = Workload {
            rate_per_second_hundredths: rate_per_second_hundredths.unwrap_or(before.rate_per_second_hundredths),
            read_percent: read_percent.unwrap_or(before.read_percent),
            // Setting a rate removes the end time, which may already have passed.
            until: if rate_per_second_hundredths.is_some() { None } else { before.until },
            ..before
        };
        if workload == before {
            return Err(CommandError::SameWorkload(id));
        }
        let next_at = self.cluster.clients.set_workload(id, workload, self.streams, self.now);
        let settings = Arc::make_mut(&mut self.cluster.settings);
        if let Some(client) = settings.clients.get_mut(usize::from(id.0).saturating_sub(1)) {
            client.workload = Some(workload);
        }
        self.emit_as_cause(EventKind::WorkloadChanged {
            client: id,
            rate_per_second_hundredths: workload.rate_per_second_hundredths,
            read_percent: workload.read_percent,
        });
        if let Some(at) = next_at {
            self.queue.push(at, Due::Workload(id));
        }
        Ok(())
    }
}
