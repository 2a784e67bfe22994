//! The writes that are in flight in the second trial of a case, and the moment at which its faults strike.
//!
//! A rehearsal without faults records when each write is acknowledged and when it reaches each disk. The simulation is
//! deterministic, so each trial meets the same moments.

use replicarium_engine::check::{Oracle as _, Verdict};
use replicarium_engine::replication::Keeps;
use replicarium_engine::sim::{ClientId, Content, GroupId, OperationId, ServerId, Time};
use replicarium_engine::world::{Command, Event, EventKind, FileRequest, Placement, World};

use super::asker::{ProbeClient, probe_clients};
use super::examination::NEW_FILE;
use super::fault::{Fault, Topology};
use super::harmed::{Harmed, Harms};
use super::probe::{Subjects, losses};
use super::report::{Harm, IN_FLIGHT};
use crate::analysis::experiment::lag;
use crate::analysis::experiment::settling::{STEPS_PER_SLICE, Settling};
use crate::session::Session;
use crate::session::patience::{client_timeout, client_timeout_limit};

/// Each file is written twice, because the first write may be on its way to the other servers when it is acknowledged,
/// while the second still waits behind it.
const CONTENTS: [&[u8]; 2] = [b"The first write in flight.\n", b"The second write in flight.\n"];

/// The most ways to lag that are tried for one fault.
const LAGS_LIMIT: usize = 4;

/// The writes that a finding needs. To replay it, apply [`Self::writes`] at the time of the audit, advance to
/// [`Self::fault_time`], and inject the faults.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WritesInFlight {
    commands: Vec<Command>,
    /// The index of the write at whose ack the faults strike.
    awaited: usize,
    acked_at: Time,
}

impl WritesInFlight {
    /// The writes, in order. If the finding needs replicas that lag, commands that cut their links come first.
    #[must_use]
    pub fn writes(&self) -> &[Command] {
        &self.commands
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

/// One write of the rehearsal.
#[derive(Clone, Debug)]
struct Write {
    command: Command,
    operation: OperationId,
    file: String,
    /// Whether its group's contract promises that it survives faults that destroy no disk.
    survives_crashes: bool,
    /// When a server acknowledged it, and which.
    ack: Option<(Time, ServerId)>,
    has_ended: bool,
    /// The servers that should have it on disk.
    holders: Vec<ServerId>,
    /// Those that don't have it yet.
    missing_on: Vec<ServerId>,
    /// When the last of them had it.
    stored_at: Option<Time>,
}

impl Write {
    /// Whether it is acknowledged at this time, but not yet on every disk. Otherwise an idle cluster is in the same
    /// state.
    fn is_exposed(&self, at: Time) -> bool {
        self.ack.is_some_and(|(acked_at, _)| acked_at <= at) && self.stored_at.is_none_or(|stored_at| stored_at > at)
    }
}

/// Writes during which replicas lag.
#[derive(Clone, Debug)]
pub(super) struct LaggingWrites {
    cuts: Vec<Command>,
    file: String,
    /// The client, if it has its own ack level.
    client: Option<ClientId>,
    /// The server that takes the writes, if no leader does.
    via: Option<ServerId>,
    /// The lag ends in the fault at this time at the latest. A longer one would be a fault of its own.
    until: Time,
}

/// The writes, run without any fault.
#[derive(Clone, Debug)]
pub(super) struct Rehearsal {
    world: World,
    cuts: Vec<Command>,
    writes: Vec<Write>,
    until: Time,
    settling: Option<Settling>,
}

impl Rehearsal {
    /// Starts two writes to one file of each group, or to a new file if there is neither file nor service.
    pub(super) fn new(world: &World, subjects: &Subjects) -> Self {
        Self::begin(world, Vec::new(), &files_to_write(world, subjects), None, None)
    }

    pub(super) fn lagging(world: &World, LaggingWrites { cuts, file, client, via, until }: LaggingWrites) -> Self {
        Self { until, ..Self::begin(world, cuts, &[file], client, via) }
    }

    fn begin(
        world: &World,
        mut cuts: Vec<Command>,
        files: &[String],
        client: Option<ClientId>,
        via: Option<ServerId>,
    ) -> Self {
        let mut world = world.clone();
        let (mut writes, mut until) = (Vec::new(), world.now());
        cuts.retain(|cut| world.apply(cut.clone()).is_ok());
        let own = client.map(|client| ProbeClient::new(&world, client));
        if let Some(asker) = own.or_else(|| probe_clients(&world, &[]).into_iter().next()) {
            until = until + client_timeout(asker.settings(&world)).min(client_timeout_limit(&world));
            for file in files {
                for content in CONTENTS.map(Content::new) {
                    let request = FileRequest::Write { file: file.clone(), content, placement: Placement::EveryServer };
                    writes.extend(start(&mut world, Command::ByClient { client: asker.client, via, request }, file));
                }
            }
        }
        Self { world, cuts, writes, until, settling: None }
    }

    /// Does one small unit of work. Returns the schedule once the rehearsal is over.
    pub(super) fn step(&mut self) -> Option<Schedule> {
        if let Some(settling) = &mut self.settling {
            return settling.step(&mut self.world).then(|| self.schedule());
        }
        for _ in 0..STEPS_PER_SLICE {
            if self.writes.iter().all(|write| write.has_ended) || self.world.next_at().is_none_or(|at| at > self.until)
            {
                if !self.writes.iter().any(|write| write.ack.is_some_and(|(at, _)| write.is_exposed(at))) {
                    return Some(Schedule { writes: std::mem::take(&mut self.writes), ..Schedule::default() });
                }
                self.settling = Some(Settling::new(&self.world));
                break;
            }
            self.world.step();
            for event in self.world.take_events() {
                self.observe(&event);
            }
        }
        None
    }

    fn observe(&mut self, event: &Event) {
        let is_synced = !self.world.policy().defers_syncs();
        for write in &mut self.writes {
            match event.kind {
                EventKind::UpdateAnswered { server, operation, .. } if operation == write.operation => {
                    write.ack.get_or_insert((event.at, server));
                }
                EventKind::UpdateOnDisk { server, operation, .. } if operation == write.operation && is_synced => {
                    if write.missing_on == [server] {
                        write.stored_at = Some(event.at);
                    }
                    write.missing_on.retain(|other| *other != server);
                }
                EventKind::OperationDone { operation, .. }
                | EventKind::OperationRefused { operation, .. }
                | EventKind::OperationUnknown { operation, .. } => write.has_ended |= operation == write.operation,
                _ => {}
            }
        }
    }

    fn schedule(&mut self) -> Schedule {
        let (cuts, writes) = (std::mem::take(&mut self.cuts), std::mem::take(&mut self.writes));
        Schedule { cuts, writes, lost_anyway: losses(&self.world).into_keys().collect() }
    }
}

fn files_to_write(world: &World, subjects: &Subjects) -> Vec<String> {
    if subjects.files.is_empty() && subjects.services.is_empty() {
        return vec![NEW_FILE.to_owned()];
    }
    let (mut groups, mut files): (Vec<Option<GroupId>>, _) = (Vec::new(), Vec::new());
    for subject in &subjects.files {
        let group = world.group_of(subject.file);
        if !groups.contains(&group) && world.ledger_reason(subject.file).0 != Verdict::LostAcknowledged {
            groups.push(group);
            files.push(subject.name.clone());
        }
    }
    files
}

fn start(world: &mut World, command: Command, name: &str) -> Option<Write> {
    let has_own_level = matches!(command, Command::ByClient { client, .. } if !world.settings().policy.clients.of(client).of_write().is_empty());
    let operation = world.apply(command.clone()).ok()??;
    let group = world.group_named(name)?;
    // A new file has no row in the ledger yet.
    let holders: Vec<ServerId> = match world.files().find(|file| world.file_name(*file) == name) {
        Some(file) => world.ledger_row(file).copies.iter().map(|(server, _)| *server).collect(),
        None => world.answering(group, true),
    };
    Some(Write {
        command,
        operation,
        file: name.to_owned(),
        survives_crashes: world.promises(group).keeps != Keeps::Nothing && !has_own_level,
        ack: None,
        has_ended: false,
        missing_on: holders.clone(),
        holders,
        stored_at: None,
    })
}

/// The result of a rehearsal.
#[derive(Clone, Debug, Default)]
pub(super) struct Schedule {
    cuts: Vec<Command>,
    writes: Vec<Write>,
    /// The files that lose a write even without a fault.
    lost_anyway: Vec<String>,
}

/// When the faults of a case strike, and what harm they may do to the writes.
#[derive(Clone, Debug)]
pub(super) struct Strike {
    pub(super) at: Time,
    awaited: usize,
    possible: Vec<Harmed>,
}

impl Strike {
    /// The harms of the trial that are due to the writes in flight. Only those of the worst kind are kept.
    pub(super) fn harms(&self, found: &Harms) -> Harms {
        let own = || found.keys().filter(|harmed| self.possible.contains(harmed));
        let worst = own().map(|harmed| harmed.harm).min();
        own().filter(|harmed| Some(harmed.harm) == worst).map(|harmed| (harmed.clone(), IN_FLIGHT.to_owned())).collect()
    }
}

impl Schedule {
    /// The same writes with lagging replicas, for the first file whose writes one of these servers can acknowledge.
    pub(super) fn lags(&self, world: &World, hit: &[ServerId], idle: &Harms) -> Vec<LaggingWrites> {
        let is_open = |write: &&Write| !idle.contains_key(&Harmed::new(Harm::LosesData, None, &write.file));
        let of_write = |write: &Write| {
            let (at, acknowledger) = write.ack?;
            let has_leader =
                world.group_named(&write.file).is_none_or(|group| world.description(group).roles().is_some());
            let is_sender =
                |server: &ServerId| if has_leader { *server == acknowledger } else { write.holders.contains(server) };
            let server = hit.iter().copied().find(is_sender)?;
            let replicas: Vec<ServerId> =
                write.holders.iter().copied().filter(|holder| !hit.contains(holder)).collect();
            let lagging = |(client, spared)| LaggingWrites {
                cuts: lag::commands(server, &replicas, spared),
                file: write.file.clone(),
                client,
                via: (!has_leader).then_some(server),
                until: at + at.since(world.now()),
            };
            let clients = world.settings().policy.clients.iter().map(|(client, _)| Some(client));
            let of_client = |client| lag::variants(&replicas).take(LAGS_LIMIT).map(move |spared| (client, spared));
            Some([None].into_iter().chain(clients).flat_map(of_client).map(lagging).collect())
        };
        self.writes.iter().filter(is_open).find_map(of_write).unwrap_or_default()
    }

    /// The faults strike at the last ack by a server that they hit, or else at the last ack of all. `idle` has their
    /// harms in an idle cluster. Returns none if they can't lose anything else.
    pub(super) fn strike(&self, faults: &[Fault], topology: &Topology, idle: &Harms) -> Option<Strike> {
        if !faults.iter().all(|fault| fault.affects_a_server()) {
            return None;
        }
        // Pairs are many, so the contract is trusted for them. Single faults test it.
        let is_crash_pair = faults.len() > 1 && !faults.iter().any(|fault| fault.destroys_a_disk());
        let harmed = |harm, write: &Write| Harmed::new(harm, None, &write.file);
        let may_be_lost = |write: &Write| {
            !(idle.contains_key(&harmed(Harm::LosesData, write))
                || self.lost_anyway.contains(&write.file)
                || is_crash_pair && write.survives_crashes)
        };
        let hit: Vec<ServerId> = faults.iter().flat_map(|fault| fault.servers(topology)).collect();
        let acks = self.writes.iter().enumerate().filter_map(|(index, write)| {
            let (at, server) = write.ack?;
            (may_be_lost(write) && write.is_exposed(at)).then(|| (hit.contains(&server), at, index))
        });
        let (_, at, awaited) = acks.max()?;
        let mut possible = Vec::new();
        for write in self.writes.iter().filter(|write| may_be_lost(write) && write.is_exposed(at)) {
            possible.push(harmed(Harm::LosesData, write));
            // A stranded write is still intact, but its server may discard it on return unless the contract forbids that.
            let stranded = harmed(Harm::StopsReads, write);
            possible.extend((!write.survives_crashes && !idle.contains_key(&stranded)).then_some(stranded));
        }
        Some(Strike { at, awaited, possible })
    }

    pub(super) fn replay(&self, strike: &Strike) -> WritesInFlight {
        let commands = self.cuts.iter().chain(self.writes.iter().map(|write| &write.command)).cloned().collect();
        WritesInFlight { commands, awaited: self.cuts.len() + strike.awaited, acked_at: strike.at }
    }
}
