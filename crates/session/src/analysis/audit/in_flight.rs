//! A case with writes in flight: the experiment of its faults, judged only by the fate of those writes.

use std::cmp::Reverse;

use replicarium_engine::check::{CopyHealth, Oracle as _};
use replicarium_engine::replication::{Keeps, Property};
use replicarium_engine::sim::{ClientId, FileId, ServerId, Span, Time};
use replicarium_engine::text::listed;
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, Event, EventKind, World};

use super::clients::probe_clients;
use super::examination::NEW_FILE;
use super::fault::{Fault, Topology};
use super::harmed::{Harmed, Harms};
use super::idle::injection;
use super::probe::{self, Subjects};
use super::reason::Reason;
use super::report::Harm;
use crate::analysis::experiment::{Action, Awaited, Experiment, Failure, Load, Onsets, Rehearsal, Trial, Write};
use crate::session::Session;
use crate::session::patience::client_timeout_limit;

/// The writes that a finding needs. To replay it, apply [`Self::writes`] at the time of the audit, advance to
/// [`Self::fault_time`], inject the faults, and then apply the [`Self::repairs`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WritesInFlight {
    commands: Vec<Command>,
    /// The index of the write at whose ack the faults strike.
    awaited: usize,
    acked_at: Time,
    repairs: Vec<(Span, Command)>,
}

impl WritesInFlight {
    /// For a trial whose first action injects the fault, and whose writes come after that.
    pub(super) fn after_fault(trial: &Trial) -> Self {
        let commands = trial.commands(1..usize::MAX).map(|timed| (timed.at.since(trial.start), timed.command));
        Self { commands: Vec::new(), awaited: 0, acked_at: trial.start, repairs: commands.collect() }
    }

    /// The writes, in order. If the finding needs replicas that lag, commands that cut their links come first.
    #[must_use]
    pub fn writes(&self) -> &[Command] {
        &self.commands
    }

    /// The commands that end the faults, each with its time after them. Empty unless only the recovery loses the write.
    /// If the finding needs writes during the faults, those come first.
    #[must_use]
    pub fn repairs(&self) -> &[(Span, Command)] {
        &self.repairs
    }

    /// When the audit injected the faults.
    #[must_use]
    pub const fn audited_fault_time(&self) -> Time {
        self.acked_at
    }

    /// When to inject the faults, given the audited session before the writes. The audit silences workloads and planned
    /// commands, which can shift the ack, so this finds it again in a copy of the session.
    #[must_use]
    pub fn fault_time(&self, session: &Session) -> Time {
        let mut copy = session.clone();
        let started: Vec<_> = self.commands.iter().map(|write| copy.apply(write.clone()).ok().flatten()).collect();
        let awaited = started.get(self.awaited).copied().flatten();
        let limit = copy.now() + client_timeout_limit(&copy.world);
        while awaited.is_some() && copy.now() < limit && copy.check_room().is_ok() {
            let known = copy.events().len();
            copy.run_next_moment(limit);
            let is_ack = |event: Event| matches!(event.kind, EventKind::UpdateAnswered { operation, .. } if Some(operation) == awaited);
            if copy.events().skip(known).iter().any(is_ack) {
                return copy.now();
            }
        }
        self.acked_at
    }
}

/// Two writes to each of the [`files`].
pub(super) fn load(world: &World, subjects: &Subjects) -> Load {
    let client = probe_clients(world, &[]).first().map_or(ClientId(1), |prober| prober.client);
    Load::from_files(world, &files(world, subjects), client)
}

/// One file of each [path](super::probe::ProbedFile::write_path), or a new file if there is neither file nor service.
pub(super) fn files(world: &World, subjects: &Subjects) -> Vec<String> {
    let mut paths = Vec::new();
    let mut files = Vec::new();
    for subject in &subjects.files {
        let path = subject.write_path(world);
        if !paths.contains(&path) && world.ledger_reason(subject.file).0 != Verdict::LostAcknowledged {
            paths.push(path);
            files.push(subject.name.clone());
        }
    }
    if subjects.files.is_empty() && subjects.services.is_empty() {
        files.push(NEW_FILE.to_owned());
    }
    files
}

#[derive(Clone, Debug)]
pub(super) struct InFlightCase {
    experiment: Experiment<Reverse<Harm>>,
    hit: Vec<ServerId>,
    /// The harms of the faults in an idle cluster.
    pub idle: Harms,
}

impl InFlightCase {
    /// None if the faults can't harm a write. Pairs are many, so only single faults meet lag and recovery.
    pub(super) fn new(
        rehearsal: &Rehearsal,
        topology: &Topology,
        faults: &[Fault],
        interval: Span,
        idle: &Harms,
    ) -> Option<Self> {
        if !faults.iter().all(|fault| fault.affects_a_server()) {
            return None;
        }
        let world = &rehearsal.run().world;
        let hit: Vec<ServerId> = faults.iter().flat_map(|fault| fault.servers(topology)).collect();
        let mut failure = Failure::lasting(injection(faults, topology, interval), hit.clone(), Onsets::Ack);
        if faults.len() == 1 {
            failure = Failure { onsets: Onsets::Lagging, ..failure.with_recovery(world) };
        }
        // For a pair of crashes the contract is trusted. Single faults test it.
        let is_crash_pair = faults.len() > 1 && !faults.iter().any(|fault| fault.destroys_a_disk());
        let client = rehearsal.writes().next()?.0.client;
        let is_at_stake = |file: &str| {
            !(idle.contains_key(&Harmed::new(Harm::LosesData, None, file))
                || is_crash_pair && survives_crashes(world, file, client))
        };
        Some(Self { experiment: Experiment::new(rehearsal, failure, is_at_stake), hit, idle: idle.clone() })
    }

    /// Does one small unit of work, and returns whether the case has ended.
    pub(super) fn step(&mut self, rehearsal: &Rehearsal) -> bool {
        let worst =
            |trial: &Trial| harms(trial, rehearsal, &self.hit, &self.idle).map(|harmed| Reverse(harmed.harm)).max();
        self.experiment.step(worst) || matches!(self.experiment.worst, Some((Reverse(Harm::LosesData), _)))
    }

    pub(super) fn has_deferred_loss(&self) -> bool {
        self.experiment.worst.as_ref().is_some_and(|(_, trial)| probe::has_deferred_loss(&trial.world))
    }

    /// The harms of the worst kind, and how to replay them.
    pub(super) fn found(&self, rehearsal: &Rehearsal) -> Option<(WritesInFlight, Harms)> {
        let (Reverse(worst), trial) = self.experiment.worst.as_ref()?;
        let onset = trial.variant.onset.clone();
        let acked_at = trial.commands(onset.end..usize::MAX).next()?.at;
        let Action::Await(Awaited::Ack(write), _) = trial.actions[onset.end - 1] else { return None };
        let awaited = trial.commands(0..trial.writes[write].action).count();
        let recovery = trial.actions.iter().position(|action| *action == Action::Check).unwrap_or(usize::MAX);
        let repairs: Vec<_> =
            trial.commands(recovery..usize::MAX).map(|timed| (timed.at.since(acked_at), timed.command)).collect();
        let recovery = after_recovery(trial, !repairs.is_empty());
        let reason =
            Reason::by_writes(format!("the client got its ack before enough servers had the write on disk{recovery}"));
        let harms = harms(trial, rehearsal, &self.hit, &self.idle).filter(|harmed| harmed.harm == *worst);
        let commands = trial.commands(onset).map(|timed| timed.command).collect();
        Some((
            WritesInFlight { commands, awaited, acked_at, repairs },
            harms.map(|harmed| (harmed, reason.clone())).collect(),
        ))
    }
}

/// Whether the contract promises that a client's write survives faults that destroy no disk.
fn survives_crashes(world: &World, file: &str, client: ClientId) -> bool {
    let has_own_level = !world.settings().policy.clients.options(client).write_options().is_empty();
    !has_own_level && world.group_named(file).is_some_and(|group| world.promises(group).keeps != Keeps::Nothing)
}

/// The writes that are lost, or only on servers that the faults have stopped.
fn harms<'a>(
    trial: &'a Trial,
    rehearsal: &'a Rehearsal,
    hit: &'a [ServerId],
    idle: &'a Harms,
) -> impl Iterator<Item = Harmed> + 'a {
    let harmed = move |write: &Write| {
        let (Action::Write(request), (_, file)) = (&trial.actions[write.action], write.answered.and(write.sent)?)
        else {
            return None;
        };
        let row = trial.world.ledger_row(file);
        let mut fresh = row.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh);
        let harm = match row.verdict {
            Verdict::LostAcknowledged if is_dropped_by_sites(&trial.world, file) => return None,
            Verdict::LostAcknowledged => Harm::LosesData,
            // It is still intact, but its server may discard it on return unless the contract forbids that.
            Verdict::Unavailable
                if fresh.all(|(server, _)| hit.contains(server))
                    && !survives_crashes(&trial.world, &row.name, request.client)
                    && !rehearsal.leaves_unavailable(&row.name) =>
            {
                Harm::StopsReads
            }
            _ => return None,
        };
        let is_known = |harm| idle.contains_key(&Harmed::new(harm, None, &row.name));
        (!is_known(harm) && !is_known(Harm::LosesData) && !rehearsal.loses(&row.name))
            .then(|| Harmed::new(harm, None, &row.name))
    };
    trial.writes.iter().filter_map(harmed)
}

/// Whether last writer wins has caused the loss. Sites that lag need no other fault for that.
fn is_dropped_by_sites(world: &World, file: FileId) -> bool {
    world.group_of(file).is_some_and(|group| world.description(group).has(Property::AnswersLocally))
        && world.lost_writes(file).iter().all(|lost| lost.outranked_by.is_some())
}

/// A parenthesis about the recovery that a harm needs.
fn after_recovery(trial: &Trial, has_recovered: bool) -> String {
    let restarts = trial
        .actions
        .iter()
        .filter_map(|action| if let Action::Restart(servers) = action { Some(servers) } else { None });
    match restarts.collect::<Vec<_>>()[..] {
        _ if !has_recovered => String::new(),
        [first, last] => format!(
            " (if {} {} back before {})",
            listed(first),
            if first.len() == 1 { "comes" } else { "come" },
            listed(last)
        ),
        _ => " (once the fault has ended)".to_owned(),
    }
}
