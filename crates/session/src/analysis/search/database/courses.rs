//! The load of a database, and the courses of each kind of failure: the fault, and what an operator does about it.
//!
//! If the primary shares its zone with some of the replicas, the failure is repeated so that each replica is destroyed
//! with it in turn.
//!
//! A process crash, a destroyed primary or replica, a partition and a power cut are tried just after a write is
//! acknowledged, and at earlier points of the write. The others happen only just after a write is acknowledged, and a
//! zone is also destroyed while the replicas lag. A long fault must outlast the system's reaction, so it lasts twice as
//! long as the failover time and the longest timeout together, but at least 10 s and at most 10 min.
//!
//! A simulated operator then repairs the cluster:
//!
//! - The network is restored, stopped servers are restarted in every order, and destroyed servers are replaced by empty
//!   ones.
//! - With manual failover, the replica with the most data is promoted after 5 s. An old primary that was cut off is
//!   erased later.
//! - If the old data is gone, a backup is restored. A deletion is noticed after 5 s, and the restore goes back to the
//!   moment before it. Nobody writes during those 5 s; a real restore would undo such writes too.

use replicarium_engine::sim::{ClientId, CoordinatorId, NodeId, ServerId, Span};
use replicarium_engine::text::listed;
use replicarium_engine::world::{Command, Direction, Placement};

use super::super::fault::{ClientSide, partition};
use super::deployment::{Deployment, HOLD_LIMIT};
use super::failure::DatabaseFailure;
use crate::analysis::experiment::{Action, Awaited, Failure, Load, Onsets, Request, Variant};

/// How soon a supervisor restarts a process, and how soon an operator acts.
const QUICK_RESTART: Span = Span::from_millis(200);
const OPERATOR_DELAY: Span = Span::from_millis(5_000);
const WARM_UP_WRITES: u64 = 6;
const SHORTEST_WARM_UP: Span = Span::from_millis(120);
pub(super) const WARM_UP_LIMIT: Span = Span::from_millis(60_000);
/// After each event the gaps between writes grow from this, and stay below a tenth of the time since the event.
const SHORTEST_GAP_MICROS: u64 = 100_000;

/// Whether a trial shows how long clients wait. In the others the trial itself decides that: by a lag, a quick restart,
/// or a partition that has the client on its wrong side.
pub(super) fn measures_outage(failure: DatabaseFailure, variant: &Variant) -> bool {
    !variant.is_lagging
        && (variant.course == 0
            || matches!(failure, DatabaseFailure::ReplicaDestroyed | DatabaseFailure::ZoneDestroyed))
}

impl Deployment {
    fn request(&self) -> Request {
        let placement =
            self.session.scenario().files.first().map_or(Placement::EveryServer, |(.., placement)| *placement);
        Request { file: None, placement, content: b"Paid.", client: ClientId(1), via: None }
    }

    /// The writes before the fault fill most of the interval between two syncs.
    pub(super) fn load(&self) -> Load {
        let length =
            (self.preset.unsynced_micros / 20 * 19).clamp(SHORTEST_WARM_UP.as_micros(), WARM_UP_LIMIT.as_micros());
        let round = [Action::Write(self.request()), Action::Wait(Span::from_micros(length / WARM_UP_WRITES))];
        // The old data must be older than the delay, or it would be lost with the latest writes.
        let ageing = Some(Span::from_micros(self.preset.write_delay_micros)).filter(|delay| *delay > Span::ZERO);
        let warm_up =
            ageing.map(Action::Wait).into_iter().chain((0..WARM_UP_WRITES).flat_map(|_| round.clone())).collect();
        let write = Request { via: self.preset.words.leader.is_empty().then_some(self.primary), ..self.request() };
        Load { warm_up, writes: vec![write], patience: self.hold(), is_steady: true }
    }

    fn writes_for(&self, length: Span) -> Vec<Action> {
        let mut actions = Vec::new();
        let mut elapsed = 0;
        while elapsed < length.as_micros() {
            let gap = SHORTEST_GAP_MICROS.max(elapsed / 10);
            actions.extend([Action::Write(self.request()), Action::Wait(Span::from_micros(gap))]);
            elapsed += gap;
        }
        actions
    }

    pub(super) fn failure(&self, kind: DatabaseFailure) -> Failure {
        let kind = if kind.destroys_all_servers(&self.preset) { DatabaseFailure::AllDestroyed } else { kind };
        let isolated = match kind {
            DatabaseFailure::LastCopyDestroyed => &self.replicas[..],
            DatabaseFailure::StaleReplica => &self.replicas[self.replicas.len().saturating_sub(1)..],
            _ => &[],
        };
        let mut before = Vec::new();
        if !isolated.is_empty() {
            // A majority elects a leader of its own.
            let has_majority = self.preset.voters.is_some_and(|voters| 2 * isolated.len() > voters);
            let mut side: Vec<NodeId> = isolated.iter().copied().map(NodeId::Server).collect();
            if has_majority {
                side.extend(self.coordinators().map(NodeId::Coordinator));
            }
            let text = format!("**The network cuts off {}.**", listed(isolated));
            before.push(Action::Apply(vec![Command::Partition { side, direction: Direction::Both }], text));
            before.extend(self.writes_for(self.hold()));
        }
        // A server that returns empty takes a moment to erase the other copies.
        let restore = [Action::Restore, Action::Await(Awaited::Restore, HOLD_LIMIT)];
        let after = [&restore[..], &self.writes_for(self.hold()), &restore].concat();
        let courses = self.courses(kind).into_iter().map(|course| [&[Action::EndLag][..], &course, &after].concat());
        let onsets = match kind {
            _ if !before.is_empty() || kind.needs_backup() => Onsets::Ack,
            DatabaseFailure::CoordinatorDown => Onsets::Ack,
            DatabaseFailure::ZoneDestroyed => Onsets::Lagging,
            _ => Onsets::EveryMoment,
        };
        let is_spared = matches!(kind, DatabaseFailure::ReplicaDestroyed | DatabaseFailure::CoordinatorDown);
        let hit = Vec::from_iter((!is_spared).then_some(self.primary));
        Failure { before, courses: courses.collect(), hit, onsets }
    }

    fn coordinators(&self) -> impl Iterator<Item = CoordinatorId> + use<> {
        (1..=self.session.world.settings().coordinators).map(CoordinatorId)
    }

    /// The actions that stop the coordinator, and that start it again.
    fn coordinator_outage(&self) -> [Action; 2] {
        let word = self.preset.words.coordinator;
        let subject =
            if self.coordinators().count() > 1 { format!("The {word}s are") } else { format!("The {word} is") };
        [
            Action::Apply(
                self.coordinators().map(|node| Command::CrashCoordinator { node }).collect(),
                format!("**{subject} down.**"),
            ),
            Action::Apply(
                self.coordinators().map(|node| Command::RestartCoordinator { node }).collect(),
                format!("{subject} back."),
            ),
        ]
    }

    /// The time until a new primary can have been chosen among these servers, by an operator if need be.
    fn failover(&self, candidates: &[ServerId]) -> Vec<Action> {
        let mut actions = Vec::new();
        if self.preset.is_failover_manual && !candidates.is_empty() {
            actions = self.writes_for(OPERATOR_DELAY);
            actions.push(Action::Promote(candidates.to_vec()));
        }
        [actions, self.writes_for(self.hold())].concat()
    }

    /// The servers are dealt out to the zones in turn. Each replica gets to share the primary's zone.
    fn zone_courses(&self, recover: &[Action]) -> Vec<Vec<Action>> {
        let preset = &self.preset;
        let mut replicas = self.replicas.clone();
        let neighbours = replicas.len() / preset.zones;
        let turns = if (1..replicas.len()).contains(&neighbours) { replicas.len() } else { 1 };
        let takes_coordinator =
            preset.zone_takes_coordinator && !preset.is_failover_manual && !preset.words.coordinator.is_empty();
        let course = |_| {
            replicas.rotate_left(1);
            let (lost, survivors) = replicas.split_at(neighbours);
            let lost = [&[self.primary], lost].concat();
            let text = format!("**A zone is destroyed,** and with it {}.", listed(&lost));
            let mut actions = vec![Action::Apply(lost.iter().map(|&server| Command::Kill { server }).collect(), text)];
            if takes_coordinator {
                let [stop, start] = self.coordinator_outage();
                actions.extend([vec![stop], self.writes_for(self.hold()), vec![start]].concat());
            }
            actions.extend(self.failover(survivors));
            let needs_operator = preset.promotes_only_in_sync && neighbours > 0 && !survivors.is_empty();
            [&actions[..], if needs_operator { &[][..] } else { recover }].concat()
        };
        (0..turns).map(course).collect()
    }

    /// The ways in which a failure can go, from the fault to its repair.
    fn courses(&self, kind: DatabaseFailure) -> Vec<Vec<Action>> {
        let primary = self.primary;
        let servers = self.session.world.servers().collect::<Vec<_>>();
        let apply = |commands, text: &str| vec![Action::Apply(commands, text.to_owned())];
        let on =
            |servers: &[ServerId], command: fn(ServerId) -> Command| servers.iter().copied().map(command).collect();
        let destroy =
            |server| apply(vec![Command::Kill { server }], &format!("**{server} is destroyed,** with its disk."));
        let heal = apply(vec![Command::HealAll], "The network heals.");
        let hold = self.writes_for(self.hold());
        let delay = self.writes_for(OPERATOR_DELAY);
        let is_manual = self.preset.is_failover_manual && !self.replicas.is_empty();
        let failover = self.failover(&self.replicas);
        let recover = vec![Action::Recover(Some(Span::from_micros(self.hold().as_micros() / 4 * 3)))];
        let long_and_brief = |fault: Vec<Action>| {
            let brief = vec![Action::Wait(QUICK_RESTART), Action::Recover(None)];
            vec![[fault.clone(), hold.clone(), recover.clone()].concat(), [fault, brief].concat()]
        };
        match kind {
            DatabaseFailure::ProcessCrash => {
                let text = format!("**The process on {primary} crashes.** Its machine keeps running.");
                long_and_brief(apply(vec![Command::CrashProcess { server: primary }], &text))
            }
            DatabaseFailure::PrimaryDestroyed => vec![[destroy(primary), failover, recover].concat()],
            DatabaseFailure::ReplicaDestroyed => self
                .replicas
                .iter()
                .map(|replica| [destroy(*replica), hold.clone(), recover.clone()].concat())
                .collect(),
            DatabaseFailure::Partition => {
                let text = format!("The operator erases {primary}, so that it can rejoin.");
                let rebuild =
                    if is_manual { apply(vec![Command::Wipe { server: primary }], &text) } else { Vec::new() };
                let with = |client, ending| {
                    let commands = partition(vec![primary.into()], client, self.session.world.client());
                    let cut = apply(commands, &format!("**The network cuts {primary} off{ending}"));
                    [cut, failover.clone(), rebuild.clone(), heal.clone()].concat()
                };
                let inside = ",** together with the client. Updates in flight don't arrive.";
                vec![with(ClientSide::Outside, ".**"), with(ClientSide::Inside, inside)]
            }
            DatabaseFailure::LastCopyDestroyed => {
                // An empty machine would not end this outage.
                let recover = if self.preset.promotes_only_in_sync { Vec::new() } else { recover };
                vec![[destroy(primary), heal, failover, recover].concat()]
            }
            DatabaseFailure::CoordinatorDown => {
                let [stop, start] = self.coordinator_outage();
                vec![[vec![stop], hold, vec![start]].concat()]
            }
            DatabaseFailure::ZoneDestroyed => self.zone_courses(&recover),
            DatabaseFailure::StaleReplica => {
                let others: Vec<ServerId> =
                    servers.into_iter().filter(|server| Some(server) != self.replicas.last()).collect();
                let text = format!("**The process crashes on {}.**", listed(&others));
                vec![
                    [apply(on(&others, |server| Command::CrashProcess { server }), &text), heal, hold, recover]
                        .concat(),
                ]
            }
            DatabaseFailure::PowerCut => {
                let text = "**The power fails.** Only what was synced to disk remains.";
                long_and_brief(apply(on(&servers, |server| Command::Crash { server }), text))
            }
            DatabaseFailure::AllDestroyed => {
                let text = "**All machines are destroyed,** with their disks.";
                vec![
                    [apply(on(&servers, |server| Command::Kill { server }), text), delay, vec![Action::Recover(None)]]
                        .concat(),
                ]
            }
            DatabaseFailure::Deletion => {
                // The operator lets the log archive catch up.
                let archiving = self.backup_interval().filter(|interval| *interval <= HOLD_LIMIT);
                let until_restore = OPERATOR_DELAY + archiving.unwrap_or(Span::ZERO);
                vec![vec![Action::Wait(OPERATOR_DELAY), Action::DeleteAll, Action::Wait(until_restore)]]
            }
        }
    }
}
