//! Commands that change a running cluster's policy, workloads and chaos.
//!
//! All servers and coordinator nodes get a new policy at the same moment, before any of them acts. The checker judges
//! an acknowledgement by the policy under which its update was logged. It guarantees nothing for updates logged under
//! an earlier policy, because a failover looks for updates where the current one puts them.

use std::sync::Arc;

use crate::client::Workload;
use crate::event::{EventKind, RandomFaultKind};
use crate::replication::{Input, PolicyChange};
use crate::sim::{ClientId, ServerId, Span};
use crate::world::command::error::{CommandError, WORKLOAD_RATE_LIMIT_HUNDREDTHS};
use crate::world::engine::World;
use crate::world::random_fault::{CHAOS_SPAN_LIMIT, RANDOM_FAULT_RATE_LIMIT_HUNDREDTHS, RandomFault};
use crate::world::state::due::Due;

/// The maximum expected number of faults from one chaos command.
const CHAOS_FAULTS_LIMIT: u64 = 10_000;

impl World {
    /// Changes the policy at once on every coordinator node and every server, whether up, paused or down.
    pub(super) fn set_policy(&mut self, changes: Vec<PolicyChange>) -> Result<(), CommandError> {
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

    pub(super) fn begin_chaos(&mut self, faults: &[RandomFault], span: Span) -> Result<(), CommandError> {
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

    pub(super) fn end_chaos(&mut self) -> Result<(), CommandError> {
        if self.chaos_until.is_none_or(|until| until <= self.now) {
            return Err(CommandError::NoChaos);
        }
        self.chaos_until = None;
        self.emit_as_cause(EventKind::ChaosEnded);
        Ok(())
    }

    /// Changes or starts a client's background workload.
    pub(super) fn set_workload(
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
