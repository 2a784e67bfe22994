//! One trial of a case: inject the faults into a copy of the world, let it settle, and probe it with clients.
//! A trial with writes in flight is not probed. It looks only for writes that are lost or stranded.

use std::collections::{BTreeSet, VecDeque};
use std::sync::Arc;

use replicarium_engine::check::{CopyHealth, LedgerRow, Verdict};
use replicarium_engine::sim::{ClientId, ServerId, Span, Time};
use replicarium_engine::world::{Command, World};

use super::asker::{ProbeClient, probe_clients};
use super::examination::Examination;
use super::fault::{Fault, Topology};
use super::harmed::{Harmed, Harms, stopped};
use super::probe::{self, Subjects};
use super::report::{self, Harm};
use crate::analysis::experiment::recovery::Restoration;
use crate::analysis::experiment::settling::{STEPS_PER_SLICE, Settling};

/// The initial state that all cases share.
#[derive(Clone, Debug)]
pub(super) struct InitialState {
    pub topology: Topology,
    pub subjects: Arc<Subjects>,
    pub rows: Vec<LedgerRow>,
}

/// A trial in progress.
#[derive(Clone, Debug)]
pub(super) struct Trial {
    world: World,
    faults: Vec<Fault>,
    stage: Stage,
    has_writes: bool,
}

#[derive(Clone, Debug)]
enum Stage {
    /// The writes run until the faults strike.
    Writing(Time),
    /// The index of the next fault to inject.
    Faults(usize),
    Settling(Settling),
    /// A backup is restored, to see whether these lost files come back.
    Restoring(Box<Restoration>, Vec<String>, Harms),
    /// The remaining clients, the first one's examination in its own copy of the world, and the harms so far.
    Probing(VecDeque<ProbeClient>, Option<Box<(World, Examination)>>, Harms),
}

#[derive(Debug)]
pub(super) enum TrialStatus {
    Open,
    /// One of the faults can't be applied in this world.
    Inapplicable,
    Harmed(Harms),
}

impl Trial {
    pub fn new(world: &World, faults: Vec<Fault>) -> Self {
        Self { world: world.clone(), faults, stage: Stage::Faults(0), has_writes: false }
    }

    /// Starts the writes now, and injects the faults at `at`.
    pub fn with_writes(world: &World, faults: Vec<Fault>, writes: impl Iterator<Item = Command>, at: Time) -> Self {
        let mut world = world.clone();
        for write in writes {
            // The rehearsal has applied the same command.
            world.apply(write).ok();
        }
        Self { world, faults, stage: Stage::Writing(at), has_writes: true }
    }

    /// Does one small unit of work.
    pub fn step(&mut self, initial: &InitialState, second_after: Span) -> TrialStatus {
        match &mut self.stage {
            Stage::Writing(until) => {
                let until = *until;
                for _ in 0..STEPS_PER_SLICE {
                    if self.world.next_at().is_none_or(|at| at > until) {
                        self.world.advance(until);
                        self.stage = Stage::Faults(0);
                        break;
                    }
                    self.world.step();
                }
                self.world.drop_events();
            }
            Stage::Faults(next) => {
                let Some(fault) = self.faults.get(*next) else {
                    self.stage = Stage::Settling(Settling::new(&self.world));
                    return TrialStatus::Open;
                };
                if *next > 0 && second_after > Span::ZERO {
                    self.world.advance(self.world.now() + second_after);
                }
                let commands = fault.commands(&initial.topology).into_iter();
                if commands.filter(|command| self.world.apply(command.clone()).is_ok()).count() == 0 {
                    return TrialStatus::Inapplicable;
                }
                *next += 1;
            }
            Stage::Settling(settling) => {
                if settling.step(&mut self.world) {
                    let (mut harms, destroyed) = losses(&self.world, &self.faults, initial);
                    if self.has_writes {
                        harms.extend(stranded(&self.world, &self.faults, &initial.topology));
                        return TrialStatus::Harmed(harms);
                    }
                    self.stage = match destroyed.first().and_then(|_| Restoration::new(&self.world)) {
                        Some(restoration) => Stage::Restoring(Box::new(restoration), destroyed, harms),
                        None => self.probing(harms),
                    };
                }
            }
            Stage::Restoring(restoration, files, harms) => {
                if restoration.step() {
                    for file in files.iter() {
                        let reason = harms.get_mut(&Harmed::new(Harm::LosesData, None, file));
                        if let Some((reason, outcome)) = reason.zip(restoration.outcome(file)) {
                            *reason = format!("{reason} ({outcome})");
                        }
                    }
                    let harms = std::mem::take(harms);
                    self.stage = self.probing(harms);
                }
            }
            Stage::Probing(probe_clients, current, harms) => {
                let Some((world, examination)) = current.as_deref_mut() else {
                    let Some(asker) = probe_clients.front() else { return TrialStatus::Harmed(std::mem::take(harms)) };
                    let examination = Examination::new(&self.world, &initial.subjects, asker.clone());
                    *current = Some(Box::new((self.world.clone(), examination)));
                    return TrialStatus::Open;
                };
                if let (Some(outcome), Some(asker)) = (examination.step(world), probe_clients.front()) {
                    let known: BTreeSet<Harmed> = harms.keys().cloned().collect();
                    let stopped = stopped(&outcome, asker.has_cut_link.then_some(asker.client));
                    harms.extend(stopped.filter(|(harmed, _)| !harmed.is_known(&known)));
                    probe_clients.pop_front();
                    *current = None;
                }
            }
        }
        TrialStatus::Open
    }

    fn probing(&self, harms: Harms) -> Stage {
        let hit: Vec<ClientId> = self.faults.iter().flat_map(|fault| fault.clients()).collect();
        Stage::Probing(probe_clients(&self.world, &hit).into(), None, harms)
    }
}

/// The lost files, each with the reason, and those among them whose fresh copies the faults destroyed. The others have
/// the ledger's reason, which speaks of backups itself.
fn losses(world: &World, faults: &[Fault], initial: &InitialState) -> (Harms, Vec<String>) {
    let mut destroyed = Vec::new();
    let hit: BTreeSet<ServerId> = faults.iter().flat_map(|fault| fault.servers(&initial.topology)).collect();
    let losses = probe::losses(world).into_iter().map(|(file, reason)| {
        let own = initial.rows.iter().find(|row| row.name == file).and_then(|row| reason_of_loss(row, &hit));
        destroyed.extend(own.as_ref().map(|_| file.clone()));
        (Harmed::new(Harm::LosesData, None, &file), own.unwrap_or_else(|| report::as_clause(&reason)))
    });
    (losses.collect(), destroyed)
}

/// The files whose last acknowledged write is only on the disks or in the memory of servers that the faults have stopped.
fn stranded(world: &World, faults: &[Fault], topology: &Topology) -> Vec<(Harmed, String)> {
    let hit: Vec<ServerId> = faults.iter().flat_map(|fault| fault.servers(topology)).collect();
    let is_stranded = |row: &LedgerRow| {
        let mut fresh = row.copies.iter().filter(|(_, health)| *health == CopyHealth::Fresh);
        row.verdict == Verdict::Unavailable && fresh.all(|(server, _)| hit.contains(server))
    };
    let rows = world.ledger().rows.into_iter().filter(is_stranded);
    rows.map(|row| (Harmed::new(Harm::StopsReads, None, &row.name), report::as_clause(&row.reason))).collect()
}

/// Why a file is lost, if the faults hit every server with a fresh copy.
fn reason_of_loss(row: &LedgerRow, hit: &BTreeSet<ServerId>) -> Option<String> {
    let having = |health: CopyHealth| {
        let servers = row.copies.iter().filter(move |(_, found)| *found == health).map(|(server, _)| *server);
        servers.collect::<Vec<ServerId>>()
    };
    let fresh = having(CopyHealth::Fresh);
    // For a deletion the ledger's own reason says that the file is back.
    if row.is_deletion || fresh.is_empty() || !fresh.iter().all(|server| hit.contains(server)) {
        return None;
    }
    let version = row.acknowledged?;
    let is_all = having(CopyHealth::Stale).is_empty() && having(CopyHealth::Corrupt).is_empty();
    Some(match (fresh.as_slice(), is_all) {
        ([_], true) => "that was its only copy".to_owned(),
        (_, true) => format!("its only copies were on {}", report::list(&fresh)),
        (_, false) => format!("only {} had {version} intact on disk", report::list(&fresh)),
    })
}
