//! A case in which clients write while the fault lasts, and then it ends. Servers that can't reach each other
//! may both take writes, and one of those is then lost.
//!
//! - If there are several clients, up to three of them take turns writing.
//! - If the primary is cut off from the coordinator, a client keeps writing through the failover.
//! - Without a leader, a client writes up to seven times during a pause, and then once through another server. A
//!   request that waited at the paused server arrives last.

use std::ops::ControlFlow;

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{ClientId, NodeId, ServerId, Span};
use replicarium_engine::world::Command;
use replicarium_engine::world::{MAIN_GROUP, Placement, World};

use super::fault::{Fault, Topology};
use super::harmed::{Harmed, Harms};
use super::idle::injection;
use super::in_flight::WritesInFlight;
use super::probe::losses;
use super::reason::Reason;
use super::report::Harm;
use crate::analysis::adjustable::adjustable_groups;
use crate::analysis::experiment::settling::{settling_limit, settling_time};
use crate::analysis::experiment::{Action, Awaited, NOTES, Request, Trial};
use crate::session::patience::client_timeout_limit;

/// The most clients that write.
const WRITERS_LIMIT: usize = 3;
/// The writes in a row from the start of an election on, and again from its end.
const FAILOVER_WRITES: usize = 3;

#[derive(Clone, Debug)]
pub(super) struct DuringCase {
    faulty: Trial,
    /// The same writes without the fault. It runs only once the other has lost a write.
    control: Trial,
}

impl DuringCase {
    /// None unless two servers may end up taking writes.
    pub fn new(world: &World, topology: &Topology, fault: Fault, files: &[String]) -> Option<Self> {
        let round = |(client, content): (ClientId, &'static [u8; 11]), via: Option<ServerId>| {
            let placement = Placement::EveryServer;
            let request = |file: &String| Request { file: Some(file.clone()), placement, content, client, via };
            let mut actions: Vec<Action> = files.iter().map(request).map(Action::Write).collect();
            actions.push(Action::Await(Awaited::Responses(files.len()), client_timeout_limit(world)));
            actions
        };
        let mut writes = Vec::new();
        if cuts_off_leader(world, fault) {
            // The old leader takes writes until it learns of the new one.
            let first = round((world.clients().next()?, NOTES[0]), None);
            writes.extend(first.iter().cloned());
            for _ in 0..2 {
                writes.push(Action::Await(Awaited::Failover, settling_time(world).min(settling_limit(world))));
                writes.extend(first.iter().cycle().take(FAILOVER_WRITES * first.len()).cloned());
            }
        }
        if world.clients().nth(1).is_some() && matches!(fault, Fault::LinkCut { .. } | Fault::Pause { .. }) {
            writes.push(Action::Settle);
            // Twice, because a client that has used the old leader may find the new one only after a failure.
            let writers = || world.clients().take(WRITERS_LIMIT);
            for writer in writers().chain(writers()).zip(NOTES) {
                writes.extend(round(writer, None));
                writes.push(Action::Wait(world.settings().timing().units(2)));
            }
        }
        if let Fault::Pause { server } = fault
            && !world.description(MAIN_GROUP).has_leader()
            && let Some(other) = world.servers().find(|other| *other != server)
        {
            // A request that waits at the paused server is applied after the last write. Clients may take turns among servers.
            let client = world.clients().next()?;
            for content in NOTES[1..].iter().take(world.servers().count()) {
                writes.extend(round((client, content), None));
            }
            writes.extend(round((client, NOTES[0]), Some(other)));
        }
        if writes.is_empty() {
            return None;
        }
        let repair =
            Action::Apply(fault.commands(topology).iter().filter_map(Command::repair).collect(), String::new());
        let faulty = [injection(&[fault], topology, Span::ZERO), writes.clone(), vec![repair, Action::Settle]];
        writes.push(Action::Settle);
        Some(Self { faulty: Trial::new(world, faulty.concat()), control: Trial::new(world, writes) })
    }

    /// Does one small unit of work. It breaks with the losses that need the fault, and how to replay them.
    pub fn step(&mut self) -> ControlFlow<Option<(WritesInFlight, Harms)>> {
        if !self.faulty.step() {
            return ControlFlow::Continue(());
        }
        let mut lost = losses(&self.faulty.world);
        if !lost.is_empty() && !self.control.step() {
            return ControlFlow::Continue(());
        }
        let lost_anyway = losses(&self.control.world);
        lost.retain(|file, _| !lost_anyway.contains_key(file));
        let harmed = |(file, reason): (&String, &String)| {
            (
                Harmed::new(Harm::LosesData, None, file),
                Reason::by_writes(format!("clients keep writing while the fault lasts ({reason})")),
            )
        };
        if lost.is_empty() {
            return ControlFlow::Break(None);
        }
        ControlFlow::Break(Some((WritesInFlight::after_fault(&self.faulty), lost.iter().map(harmed).collect())))
    }
}

/// Whether the coordinator will replace a leader that is still running.
fn cuts_off_leader(world: &World, fault: Fault) -> bool {
    let Fault::LinkCut { first, second } = fault else { return false };
    core::iter::once(MAIN_GROUP).chain(adjustable_groups(world)).any(|group| {
        let leader = world.group_status(group).and_then(|status| status.leader).map(NodeId::Server);
        [first, second].iter().all(|end| matches!(end, NodeId::Coordinator(_)) || Some(*end) == leader)
    })
}
