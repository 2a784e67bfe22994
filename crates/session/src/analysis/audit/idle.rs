//! A case in an idle cluster: inject the faults into a copy of the world, let it settle, and probe it with clients.

use std::collections::{BTreeSet, VecDeque};
use std::ops::ControlFlow;
use std::sync::Arc;

use replicarium_engine::check::{Claim, CopyHealth, Statement};
use replicarium_engine::say;
use replicarium_engine::sim::{ClientId, ServerId, Span};
use replicarium_engine::world::World;
use replicarium_engine::world::ledger::LedgerRow;

use super::clients::{ProbeClient, probe_clients};
use super::examination::Examination;
use super::fault::{Fault, Topology};
use super::harmed::{Harmed, Harms, stopped};
use super::probe::{self, Subjects};
use super::reason::Reason;
use super::report::Harm;
use crate::analysis::experiment::recovery::{restoration, restored};
use crate::analysis::experiment::{Action, Trial};

/// The initial state that all cases share.
#[derive(Clone, Debug)]
pub(super) struct InitialState {
    pub topology: Topology,
    pub subjects: Arc<Subjects>,
    pub rows: Vec<LedgerRow>,
}

#[derive(Clone, Debug)]
pub(super) struct IdleCase {
    trial: Trial,
    faults: Vec<Fault>,
    stage: IdleStage,
}

#[derive(Clone, Debug)]
enum IdleStage {
    Injecting,
    Settling,
    /// A backup is restored, to see whether these lost files come back.
    Restoring(Box<Trial>, Vec<String>, Harms),
    /// The remaining clients, the first one's examination in its own copy of the world, and the harms so far.
    Probing(VecDeque<ProbeClient>, Option<Box<(World, Examination)>>, Harms),
}

/// The injection of faults, each `interval` after the one before.
pub(super) fn injection(faults: &[Fault], topology: &Topology, interval: Span) -> Vec<Action> {
    let actions = |fault: &Fault| [Action::Wait(interval), Action::Apply(fault.commands(topology), String::new())];
    faults.iter().flat_map(actions).skip(1).collect()
}

impl IdleCase {
    pub fn new(world: &World, initial: &InitialState, faults: Vec<Fault>, interval: Span) -> Self {
        Self {
            trial: Trial::new(world, injection(&faults, &initial.topology, interval)),
            faults,
            stage: IdleStage::Injecting,
        }
    }

    /// Does one small unit of work. It breaks with the harms, or with none if a fault can't be applied in this world.
    pub fn step(&mut self, initial: &InitialState) -> ControlFlow<Option<Harms>> {
        if !self.trial.step() {
            return ControlFlow::Continue(());
        }
        match &mut self.stage {
            IdleStage::Injecting if self.trial.applied.len() < self.faults.len() => return ControlFlow::Break(None),
            IdleStage::Injecting => {
                self.trial.then([Action::Settle]);
                self.stage = IdleStage::Settling;
            }
            IdleStage::Settling => {
                let (harms, destroyed) = losses(&self.trial.world, &self.faults, initial);
                self.stage = match destroyed.first().and_then(|_| restoration(&self.trial.world)) {
                    Some(restoration) => IdleStage::Restoring(Box::new(restoration), destroyed, harms),
                    None => self.probing(harms),
                };
            }
            IdleStage::Restoring(restoration, files, harms) => {
                if restoration.step() {
                    for file in files.iter() {
                        let reason = harms.get_mut(&Harmed::new(Harm::LosesData, None, file));
                        if let Some((reason, outcome)) = reason.zip(restored(restoration, file)) {
                            reason.clause = format!("{} ({outcome})", reason.clause);
                        }
                    }
                    let harms = std::mem::take(harms);
                    self.stage = self.probing(harms);
                }
            }
            IdleStage::Probing(probe_clients, current, harms) => {
                let Some(prober) = probe_clients.front() else {
                    return ControlFlow::Break(Some(std::mem::take(harms)));
                };
                let settled = &self.trial.world;
                let begin =
                    || Box::new((settled.clone(), Examination::new(settled, &initial.subjects, prober.clone())));
                let (world, examination) = &mut **current.get_or_insert_with(begin);
                if let Some(outcome) = examination.step(world) {
                    let known: BTreeSet<Harmed> = harms.keys().cloned().collect();
                    let stopped = stopped(&outcome, &initial.subjects, prober.is_separate.then_some(prober.client));
                    harms.extend(stopped.into_iter().filter(|(harmed, _)| !harmed.is_known(&known)));
                    probe_clients.pop_front();
                    *current = None;
                }
            }
        }
        ControlFlow::Continue(())
    }

    pub fn has_deferred_loss(&self) -> bool {
        probe::has_deferred_loss(&self.trial.world)
    }

    fn probing(&self, harms: Harms) -> IdleStage {
        let hit: Vec<ClientId> = self.faults.iter().flat_map(|fault| fault.clients()).collect();
        IdleStage::Probing(probe_clients(&self.trial.world, &hit).into(), None, harms)
    }
}

/// The lost files, each with the reason, and those among them whose fresh copies the faults destroyed. A loss with no
/// known cause has the ledger's reason, which speaks of backups itself.
fn losses(world: &World, faults: &[Fault], initial: &InitialState) -> (Harms, Vec<String>) {
    let mut destroyed = Vec::new();
    let hit: BTreeSet<ServerId> = faults.iter().flat_map(|fault| fault.servers(&initial.topology)).collect();
    let losses = probe::losses(world).into_iter().map(|(file, reason)| {
        let row = initial.rows.iter().find(|row| row.name == file);
        let own = row.and_then(|row| reason_of_loss(row, &hit).or_else(|| discarded_copies(world, row, &hit)));
        destroyed.extend(own.as_ref().map(|_| file.clone()));
        (Harmed::new(Harm::LosesData, None, &file), Reason::by_faults(own.map_or(reason, |own| own.to_string())))
    });
    (losses.collect(), destroyed)
}

/// Why a file is lost, if the fresh copies that the faults spared are gone too.
fn discarded_copies(world: &World, before: &LedgerRow, hit: &BTreeSet<ServerId>) -> Option<Statement> {
    let role = world.description(world.group_of(before.file)?).roles()?.leader;
    let after = world.ledger().rows.into_iter().find(|row| row.file == before.file)?;
    let is_spared = |server: &ServerId| !hit.contains(server) && before.copies.contains(&(*server, CopyHealth::Fresh));
    let spared: Vec<_> = after.copies.into_iter().filter(|(server, _)| is_spared(server)).collect();
    let are_gone = spared.iter().all(|(_, health)| matches!(health, CopyHealth::Missing | CopyHealth::Stale));
    if before.is_deletion || spared.is_empty() || !are_gone {
        return None;
    }
    let version = Claim::Written(before.acknowledged?);
    Some(say!["the ", role, " then lacks ", version, ", and every server that follows it discards its own copy"])
}

/// Why a file is lost, if the faults hit every server with a fresh copy.
fn reason_of_loss(row: &LedgerRow, hit: &BTreeSet<ServerId>) -> Option<Statement> {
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
        ([_], true) => say!["that was its only copy"],
        (_, true) => say!["its only copies were on ", Claim::OnlyHolders(fresh)],
        (_, false) => say!["only ", Claim::OnlyHolders(fresh), " had ", Claim::Written(version), " intact on disk"],
    })
}
