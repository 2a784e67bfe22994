//! Variations of a run's failure. A change that saves a file in one run is a remedy only if it survives all of them.
//!
//! - The same faults run under other seeds. Some of these runs delay what followed the lost write's acknowledgement, or
//!   else the first fault. If another leader is elected, it gets the faults of the original one.
//! - An added server suffers the faults of the least affected server, other than the one that acknowledged the lost write.
//!   So it crashes if all servers crash, and a primary that is cut off from all replicas is cut off from it too. The faults
//!   of a cluster's only server are not copied.
//! - A primary that was cut off from all replicas is cut off from added copies too. A change that moves a copy away from
//!   the faults is no remedy.
//! - Where any server accepts writes, a setting can move a write away from the faults. So a setting that the protocol
//!   doesn't recommend must prevent a loss with each server in each role.
//! - A node that was cut off from the only coordinator node is cut off from all three.
//! - If no write of the file is acknowledged with the change, one must be in a run without faults.
//!
//! There are 7 other seeds, or 2 if the run has more than 250,000 events. The delays are at most 250 ms.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use replicarium_engine::replication::{Property, Timing};
use replicarium_engine::sim::{CoordinatorId, FileId, NodeId, ServerId, Span, Time, ZoneId};
use replicarium_engine::world::{Command, EventKind};
use replicarium_scenario::TimedCommand;

use super::targets::{is_about_links, is_fault, mirror, servers_hit};
use super::{Explanation, Trouble};
use crate::analysis::adjustable::{changes_of_copies, holders_before};
use crate::analysis::remedy::{Fix, RemedyChange};
use crate::session::{Session, Subject};

/// One entry for each further seed: how much later the commands come that followed the lost acknowledgement, or else
/// the first fault. A change that only moves an event past a fault fails when the fault moves too. The delays are stretched
/// for a slower cluster.
const DELAYS_MS: [u64; 7] = [0, 250, 0, 5, 0, 20, 80];
/// A run with more events than this is repeated under fewer seeds.
const LONG_RUN_EVENTS: usize = 250_000;
const LONG_RUN_SEEDS: usize = 2;
/// How many of a file's first events are read to find the servers that hold it.
const PLACEMENT_EVENTS: usize = 500;
/// A failure with more commands than this, or a longer one, is not tried at other moments.
const EXPERIMENT_COMMANDS_LIMIT: usize = 12;
const EXPERIMENT_LENGTH_LIMIT: Span = Span::from_millis(60_000);

/// A run's commands, split at the first fault.
pub(super) struct Split {
    pub(super) before: Vec<TimedCommand>,
    /// The time of the first fault, since the start.
    pub(super) onset: Span,
    /// The commands of the failure, each with the wait before it.
    pub(super) faults: Vec<(Span, Command)>,
}

/// One more run with a change.
#[derive(Clone, Copy, Debug)]
pub(super) struct Variation {
    pub(super) seed: u64,
    pub(super) delay: Span,
    /// False for the run that checks that the change acknowledges writes in a healthy cluster.
    pub(super) has_faults: bool,
    /// False for a control run, which checks that the trouble comes back without the change.
    pub(super) has_change: bool,
    /// The server that was elected in this run, once that is known. It gets the faults of the original leader.
    pub(super) leader: Option<ServerId>,
    /// Each command goes to the server so many places after its own.
    pub(super) rotation: usize,
}

/// The failure of the original run.
#[derive(Clone, Debug)]
pub(super) struct OriginalFailure {
    seed: u64,
    /// All commands, with times that count from the start. Chaos is replaced by its commands, because it would draw
    /// other faults for another seed or cluster.
    pub(super) commands: Vec<TimedCommand>,
    /// The commands from this time on are delayed in some variations.
    delayed_from: Option<Time>,
    first_fault: Option<Time>,
    /// The elected leader at the first fault.
    pub(super) leader: Option<ServerId>,
    /// The server that acknowledged the lost write.
    answering: Option<ServerId>,
    further_seeds: usize,
    timing: Timing,
    zones: Vec<ZoneId>,
    /// How many faults hit each server that ever was in the cluster.
    hits: BTreeMap<ServerId, usize>,
    /// The time of the first fault that matters, since the start.
    onset: Span,
    /// The servers that held the file, unless it is on every server.
    holders: Vec<ServerId>,
    /// Whether every server of the file accepts writes.
    has_equal_members: bool,
    trouble: Trouble,
}

/// How a change alters the cluster, and so where the faults have to go.
#[derive(Clone, Debug)]
pub(super) struct Layout {
    adds_server: bool,
    adds_coordinators: bool,
    zones: Vec<ZoneId>,
    /// The servers that hold the file only with the change.
    added_holders: Vec<ServerId>,
    /// Whether a copy has left a server that the faults hit, or where it should have stayed.
    pub(super) evades_faults: bool,
}

impl OriginalFailure {
    /// `copies` is how many copies the file has, unless it is on every server.
    pub(super) fn new(session: &Session, explanation: &Explanation, copies: Option<u8>) -> Self {
        let since_start = |at: Time| Time::ZERO + at.max(session.start()).since(session.start());
        let mut commands = session.command_history();
        for timed in &mut commands {
            timed.at = since_start(timed.at);
        }
        let zones = session.scenario().settings.servers.clone();
        let added = commands.iter().filter(|timed| timed.command.adds_server()).count();
        let mut hits: BTreeMap<ServerId, usize> = (1..).take(zones.len() + added).map(|id| (ServerId(id), 0)).collect();
        let faults = commands.iter().filter(|timed| is_fault(&timed.command));
        for server in faults.flat_map(|timed| servers_hit(&timed.command, &zones)) {
            hits.entry(server).and_modify(|count| *count += 1);
        }
        let steps = if explanation.trouble == Trouble::Lost { &explanation.steps[..] } else { &[] };
        let events = steps.iter().filter_map(|step| session.events().find(step.event));
        let answering = events.clone().find_map(|event| match event.kind {
            EventKind::UpdateAnswered { server, .. } => Some(server),
            _ => None,
        });
        let done = events.clone().find(|event| matches!(event.kind, EventKind::OperationDone { .. }));
        let first_fault = commands.iter().find(|timed| is_fault(&timed.command)).map(|timed| timed.at);
        let after_first =
            if explanation.trouble.is_loss() { None } else { first_fault.map(|at| at + Span::from_micros(1)) };
        let onset = onset(session, explanation);
        let group = session.world.group_named(&explanation.file);
        Self {
            onset,
            seed: session.seed(),
            commands,
            delayed_from: done.map(|event| since_start(event.at)).or(after_first),
            first_fault,
            leader: first_fault
                .and_then(|at| elected(session, &explanation.file, session.start() + at.since(Time::ZERO))),
            answering,
            further_seeds: if session.events().len() > LONG_RUN_EVENTS { LONG_RUN_SEEDS } else { DELAYS_MS.len() },
            timing: session.scenario().settings.timing(),
            zones,
            hits,
            holders: holders(
                session,
                &explanation.file,
                copies.map(usize::from).or(own_count(session, &explanation.file)).unwrap_or(0),
                onset,
            ),
            has_equal_members: group
                .is_some_and(|group| session.world.description(group).has(Property::AnyMemberServes)),
            trouble: explanation.trouble,
        }
    }

    /// The layout of the cluster in `changed`, which is the original run with this fix.
    pub(super) fn layout(&self, fix: &Fix, changed: &Session, file: &str) -> Layout {
        let adds_server = changed.scenario().settings.servers.len() > self.zones.len();
        let copies = fix.copies(file).map(usize::from);
        // Another server on the ring can move a file, and any setting can move an adjustable one.
        let may_move = adds_server || holders_before(changed, file, self.onset).is_some();
        let count = copies.or(own_count(changed, file)).or(may_move.then_some(self.holders.len()));
        let holders = count.map_or_else(
            || self.holders.clone(),
            |count| holders(changed, file, count.max(self.holders.len()), self.onset),
        );
        let is_hit = |server: &ServerId| self.hits.get(server).is_some_and(|hits| *hits > 0);
        let mut left = self.holders.iter().filter(|server| !holders.contains(server));
        Layout {
            adds_server,
            adds_coordinators: fix.changes().contains(&RemedyChange::ThreeCoordinators),
            zones: changed.scenario().settings.servers.clone(),
            evades_faults: left.any(|server| copies.is_some() || is_hit(server)),
            added_holders: holders.iter().copied().filter(|server| !self.holders.contains(server)).collect(),
        }
    }

    /// The runs that a change with this layout has to survive: under the original seed first, then under others.
    pub(super) fn variations(&self, layout: &Layout) -> Vec<Variation> {
        let is_altered =
            layout.adds_server || layout.adds_coordinators || !layout.added_holders.is_empty() || self.leader.is_some();
        let original = self.original();
        let reseeded = (1..).zip(DELAYS_MS).map(|(offset, delay)| Variation {
            seed: self.seed.wrapping_add(offset),
            delay: if self.delayed_from.is_some() { self.timing.stretch(Span::from_millis(delay)) } else { Span::ZERO },
            ..original
        });
        is_altered.then_some(original).into_iter().chain(reseeded.take(self.further_seeds)).collect()
    }

    /// The runs under other seeds without any change.
    pub(super) fn controls(&self, layout: &Layout) -> impl Iterator<Item = Variation> {
        let reseeded = self.variations(layout).into_iter().filter(|variation| variation.seed != self.seed);
        reseeded.map(|variation| Variation { has_change: false, ..variation })
    }

    /// The original run with each other server in the role of the one that lost a write.
    pub(super) fn rotations(&self) -> impl Iterator<Item = Variation> {
        let servers =
            if self.has_equal_members && self.is_loss_to_faults(&self.commands) { self.zones.len() } else { 0 };
        (1..servers).map(|rotation| Variation { rotation, ..self.original() })
    }

    /// The original run without its faults.
    pub(super) fn healthy(&self) -> Variation {
        Variation { has_faults: false, ..self.original() }
    }

    /// The commands of a variation, with times that count from the start.
    pub(super) fn commands(&self, layout: &Layout, variation: Variation) -> Vec<TimedCommand> {
        let mut commands = self.commands.clone();
        commands.retain(|timed| variation.has_faults || !is_fault(&timed.command));
        for timed in commands.iter_mut().filter(|timed| self.delayed_from.is_some_and(|at| timed.at >= at)) {
            timed.at = timed.at + variation.delay;
        }
        let ids = (1..).map(ServerId).take(self.zones.len());
        let moves: Vec<(ServerId, ServerId)> = match self.leader.zip(variation.leader) {
            Some(leaders) => vec![leaders],
            None => ids.clone().zip(ids.cycle().skip(variation.rotation)).collect(),
        };
        let zones = moves.iter().filter_map(|(old, new)| zone_of(&self.zones, *old).zip(zone_of(&self.zones, *new)));
        let servers = moves.iter().map(|(old, new)| (NodeId::Server(*old), NodeId::Server(*new)));
        commands = moved(commands, &permutation(servers), &permutation(zones));
        if !variation.has_change {
            return commands;
        }
        commands = self.extend_to_added_server(commands, layout);
        if layout.adds_coordinators {
            let node = |number| NodeId::Coordinator(CoordinatorId(number));
            for added in [2, 3] {
                commands = mirror_links(commands, node(1), node(added));
            }
        }
        if let Some(model) = self.least_hit(self.holders.iter().skip(1).copied()) {
            for added in &layout.added_holders {
                commands = mirror_links(commands, model.into(), NodeId::Server(*added));
            }
        }
        commands
    }

    /// How long a variation runs before its first fault, if its leader is still unknown.
    pub(super) fn aims_at_leader(&self, layout: &Layout, variation: Variation) -> Option<Span> {
        let needs_leader = self.leader.is_some()
            && variation.leader.is_none()
            && variation.has_faults
            && layout.added_holders.is_empty();
        if needs_leader { self.first_fault.map(|at| at.since(Time::ZERO)) } else { None }
    }

    /// Whether faults have lost a write. A restore undoes later writes by design.
    pub(super) fn is_loss_to_faults(&self, commands: &[TimedCommand]) -> bool {
        let has = |is_it: fn(&Command) -> bool| commands.iter().any(|timed| is_it(&timed.command));
        self.trouble == Trouble::Lost
            && has(is_fault)
            && !has(|command| matches!(command, Command::Restore { .. } | Command::RestoreFile { .. }))
    }

    /// Separates the failure from a variation's commands. None unless a write was lost to a few faults.
    pub(super) fn split(&self, commands: Vec<TimedCommand>) -> Option<Split> {
        if !self.is_loss_to_faults(&commands) {
            return None;
        }
        let mut before = commands;
        let mut faults = before.split_off(before.iter().position(|timed| is_fault(&timed.command))?);
        let is_request = |command: &Command| {
            matches!(command, Command::Write { .. } | Command::Read { .. } | Command::Delete { .. })
        };
        faults.retain(|timed| !is_request(&timed.command.plain()));
        let first = faults.first()?.at;
        let last = faults.last()?.at;
        let is_short = faults.len() <= EXPERIMENT_COMMANDS_LIMIT
            && last.since(first) <= self.timing.stretch(EXPERIMENT_LENGTH_LIMIT);
        let mut at = first;
        let waits =
            faults.into_iter().map(|timed| (timed.at.since(std::mem::replace(&mut at, timed.at)), timed.command));
        is_short.then(|| Split { before, onset: first.since(Time::ZERO), faults: waits.collect() })
    }

    /// The original run, with the faults aimed at what a change adds.
    pub(super) fn original(&self) -> Variation {
        Variation { seed: self.seed, delay: Span::ZERO, has_faults: true, has_change: true, leader: None, rotation: 0 }
    }

    /// How a change with this layout was tested, as a sentence.
    pub(super) fn confirmation(&self, layout: &Layout) -> String {
        let mut sentences = vec![format!("It also works with {} other seeds.", self.further_seeds)];
        let is_hit = self.extend_to_added_server(self.commands.clone(), layout) != self.commands;
        if is_hit && let Some(model) = self.model_of_added_server(layout) {
            sentences.push(format!("It still works when the faults on {model} also hit the new server."));
        }
        sentences.join(" ")
    }

    /// An added server must not fare better than every other server, so it shares the faults of the least affected one.
    /// That is never the server that acknowledged the lost write, or both would be on the same side of every partition.
    /// The faults of a lone server say nothing about a second one.
    fn model_of_added_server(&self, layout: &Layout) -> Option<ServerId> {
        let others = self.hits.keys().copied().filter(|server| Some(*server) != self.answering);
        if layout.adds_server && self.hits.len() > 1 { self.least_hit(others) } else { None }
    }

    fn extend_to_added_server(&self, commands: Vec<TimedCommand>, layout: &Layout) -> Vec<TimedCommand> {
        let Some(model) = self.model_of_added_server(layout) else { return commands };
        let last = self.hits.keys().next_back().map_or(0, |last| last.0);
        let added = layout.zones.iter().skip(self.zones.len()).zip(last.saturating_add(1)..);
        added.fold(commands, |commands, (zone, added)| {
            // A second zone does cure the unavailability of a cluster in one zone. But an outage only loses writes that
            // are not on disk, and another zone does not put them there.
            let of_model = zone_of(&self.zones, model)
                .filter(|zone| self.trouble.is_loss() || self.zones.iter().any(|of| of != zone));
            expand(commands, |command| mirror(command, model.into(), ServerId(added).into(), of_model.zip(Some(*zone))))
        })
    }

    fn least_hit(&self, servers: impl Iterator<Item = ServerId>) -> Option<ServerId> {
        servers.min_by_key(|server| (self.hits.get(server), Reverse(*server)))
    }
}

fn moved(
    commands: Vec<TimedCommand>,
    servers: &BTreeMap<NodeId, NodeId>,
    zones: &BTreeMap<ZoneId, ZoneId>,
) -> Vec<TimedCommand> {
    let node = |node| servers.get(&node).copied().unwrap_or(node);
    expand(commands, |command| match command {
        // Otherwise the copy would evade the faults again.
        Command::SetCopies { .. } => vec![command],
        _ => vec![command.retargeted(node, |zone| zones.get(&zone).copied().unwrap_or(zone))],
    })
}

/// The last leader that the servers of a file had elected by some time.
pub(super) fn elected(session: &Session, name: &str, at: Time) -> Option<ServerId> {
    let group = session.world.group_named(name).filter(|group| session.world.description(*group).has_elections())?;
    session.events().incidents().iter().rev().find_map(|event| match event.kind {
        EventKind::BecamePrimary { server, group: of, .. } if of == group && event.at <= at => Some(server),
        _ => None,
    })
}

fn expand(commands: Vec<TimedCommand>, replace: impl Fn(Command) -> Vec<Command>) -> Vec<TimedCommand> {
    let replaced =
        |TimedCommand { at, command }| replace(command).into_iter().map(move |command| TimedCommand { at, command });
    commands.into_iter().flat_map(replaced).collect()
}

fn mirror_links(commands: Vec<TimedCommand>, model: NodeId, added: NodeId) -> Vec<TimedCommand> {
    expand(
        commands,
        |command| if is_about_links(&command) { mirror(command, model, added, None) } else { vec![command] },
    )
}

fn zone_of(zones: &[ZoneId], server: ServerId) -> Option<ZoneId> {
    zones.get(usize::from(server.0).checked_sub(1)?).copied()
}

/// A permutation that makes these moves. Values that it doesn't list stay in place.
fn permutation<T: Copy + Ord>(moves: impl Iterator<Item = (T, T)>) -> BTreeMap<T, T> {
    let mut images: BTreeMap<T, T> = BTreeMap::new();
    for (from, to) in moves {
        let displaced = images.iter().find(|(_, image)| **image == to).map_or(to, |(source, _)| *source);
        let freed = images.get(&from).copied().unwrap_or(from);
        images.insert(displaced, freed);
        images.insert(from, to);
    }
    images
}

/// On how many servers a file lives, if its protocol decides that.
fn own_count(session: &Session, name: &str) -> Option<usize> {
    session.world.description(session.world.group_named(name)?).servers()
}

/// The time since the start of the first fault that an explanation names. If it names none, that of the first fault
/// since the copies were last changed, or else of the end of the run.
pub(super) fn onset(session: &Session, explanation: &Explanation) -> Span {
    let is_named = |timed: &&TimedCommand| explanation.steps.iter().any(|step| step.at == timed.at);
    let mut faults = session.command_history();
    faults.retain(|timed| is_fault(&timed.command));
    let last_change = changes_of_copies(session, &explanation.file).pop();
    let fault = faults.iter().find(is_named).or_else(|| faults.iter().find(|timed| Some(timed.at) >= last_change));
    fault.map_or(session.now(), |timed| timed.at).max(session.start()).since(session.start())
}

/// The first `count` servers that held a file, starting with its primary. If its copies have changed, those at `onset`.
fn holders(session: &Session, name: &str, count: usize, onset: Span) -> Vec<ServerId> {
    if let Some(mut holders) = holders_before(session, name, onset) {
        holders.truncate(count);
        return holders;
    }
    let is_named = |file: &FileId| session.file_name(*file) == name;
    let Some(file) = session.world.files().find(is_named) else { return Vec::new() };
    let events = session.events().about(Subject::File(file)).take(PLACEMENT_EVENTS);
    let stored = events.filter_map(|event| match event.kind {
        EventKind::UpdateLogged { server, .. } | EventKind::UpdateOnDisk { server, .. } => Some(server),
        _ => None,
    });
    let members = session.world.ledger_row(file).copies.into_iter().map(|(server, _)| server);
    let mut holders = Vec::new();
    for server in stored.chain(members) {
        if holders.len() == count {
            break;
        }
        if !holders.contains(&server) {
            holders.push(server);
        }
    }
    holders
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_permutation_makes_its_moves_and_maps_no_two_servers_to_one() {
        assert_eq!(permutation([(1, 2)].into_iter()), BTreeMap::from([(1, 2), (2, 1)]));
        assert_eq!(permutation([(1, 2), (2, 3)].into_iter()), BTreeMap::from([(1, 2), (2, 3), (3, 1)]));
        assert_eq!(permutation([(1, 1), (2, 3)].into_iter()), BTreeMap::from([(1, 1), (2, 3), (3, 2)]));
    }
}
