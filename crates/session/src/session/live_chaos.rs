//! Chaos started during a run: random faults derived from the seed and the start time.
//!
//! [`Command::BeginChaos`] is recorded like any other command. Its faults depend only on the seed, the time and the
//! current servers, so a replay gets the same faults. A fault in progress still ends on schedule after
//! [`Command::EndChaos`].

use std::sync::Arc;

use replicarium_engine::sim::{ServerId, Span, Time, ZoneId};
use replicarium_engine::world::ledger::Verdict;
use replicarium_engine::world::{Command, RandomFault, RandomFaultKind, World};
use replicarium_scenario::TimedCommand;
use replicarium_scenario::{Chaos, FaultRate};

/// Mixes the start time into the seed.
const SEED_MULTIPLIER: u64 = 0x9e37_79b9_7f4a_7c15;

/// Statistics of the random faults that the user started.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChaosTally {
    /// When chaos was last started, if ever.
    pub began: Option<Time>,
    /// The time after which no new faults begin.
    pub until: Option<Time>,
    /// The number of faults of each kind so far.
    pub struck: Vec<(RandomFaultKind, usize)>,
    /// The number of faults after which more acknowledged files were lost than before.
    pub unsurvived: usize,
}

impl ChaosTally {
    /// The total number of faults so far.
    #[must_use]
    pub fn total(&self) -> usize {
        self.struck.iter().map(|(_, count)| count).sum()
    }

    /// A sentence about how many faults were survived, with the most frequent kinds first.
    #[must_use]
    pub fn sentence(&self) -> String {
        let total = self.total();
        if total == 0 {
            return "No faults have occurred yet.".to_owned();
        }
        let mut struck = self.struck.clone();
        struck.sort_by_key(|(kind, count)| (core::cmp::Reverse(*count), *kind));
        let kinds: Vec<String> = struck
            .iter()
            .map(|(kind, count)| {
                let (one, several) = kind.names();
                format!("{count} {}", if *count == 1 { one } else { several })
            })
            .collect();
        let noun = if total == 1 { "fault" } else { "faults" };
        format!("Survived {} of {total} {noun}: {}.", total - self.unsurvived, kinds.join(", "))
    }
}

/// A command that chaos generated.
#[derive(Clone, Debug)]
struct ChaosCommand {
    timed: TimedCommand,
    /// The number of the fault that it belongs to.
    fault: usize,
    /// The kind, if it begins the fault.
    begins: Option<RandomFaultKind>,
}

/// The random faults started during a run.
#[derive(Clone, Debug, Default)]
pub(super) struct LiveChaos {
    /// Past and future commands, sorted by time.
    schedule: Arc<[ChaosCommand]>,
    /// The number of scheduled commands that have been applied or refused.
    done: usize,
    /// The commands from earlier schedules.
    earlier: Arc<[TimedCommand]>,
    tally: ChaosTally,
    /// The number of lost acknowledged files at the last count.
    lost: usize,
    /// Whether the last fault came from the user or the plan, so that chaos is not blamed for new losses.
    is_last_fault_external: bool,
}

impl LiveChaos {
    /// The next command, if it is due by `until`.
    pub fn next(&self, until: Time) -> Option<&TimedCommand> {
        self.schedule.get(self.done).map(|entry| &entry.timed).filter(|timed| timed.at <= until)
    }

    /// All commands issued so far, in order.
    pub fn given(&self) -> impl Iterator<Item = &TimedCommand> {
        self.earlier.iter().chain(self.schedule[..self.done].iter().map(|entry| &entry.timed))
    }

    /// Call before applying the next command. It attributes the losses so far to earlier faults.
    pub fn before_chaos_command(&mut self, world: &World) {
        if self.schedule.get(self.done).is_some_and(|entry| entry.begins.is_some()) {
            self.count_lost(world);
            self.is_last_fault_external = false;
        }
    }

    /// The state to adopt if this command from the user or the plan succeeds. If it is a fault, later losses are
    /// attributed to it and not to chaos.
    pub fn before(&self, world: &World, command: &Command) -> Self {
        let mut live_chaos = self.clone();
        if live_chaos.tally.began.is_some() && command.is_fault() {
            live_chaos.count_lost(world);
            live_chaos.is_last_fault_external = true;
        }
        live_chaos
    }

    /// Call after the next command was applied or refused.
    pub fn after_chaos_command(&mut self, was_applied: bool) {
        let Some(entry) = self.schedule.get(self.done) else { return };
        if let (Some(kind), true) = (entry.begins, was_applied) {
            match self.tally.struck.iter_mut().find(|(known, _)| *known == kind) {
                Some((_, count)) => *count += 1,
                None => self.tally.struck.push((kind, 1)),
            }
        }
        self.done += 1;
    }

    pub fn tally(&self, world: &World) -> ChaosTally {
        let mut counted = self.clone();
        counted.count_lost(world);
        counted.tally
    }

    fn count_lost(&mut self, world: &World) {
        let lost = lost(world);
        if lost > self.lost && !self.is_last_fault_external && self.tally.total() > self.tally.unsurvived {
            self.tally.unsurvived += 1;
        }
        self.lost = lost;
    }

    /// Starts or stops chaos if the applied command asks for that.
    pub fn on_command(&mut self, world: &World, seed: u64, files: &[String], command: &Command) {
        match command {
            Command::BeginChaos { faults, span } => self.begin(world, seed, files, faults, *span),
            Command::EndChaos => self.end(world.now()),
            _ => {}
        }
    }

    fn begin(&mut self, world: &World, seed: u64, files: &[String], faults: &[RandomFault], span: Span) {
        let now = world.now();
        self.end(now);
        self.lost = lost(world);
        self.is_last_fault_external = false;
        self.tally = ChaosTally { began: Some(now), until: Some(now + span), ..ChaosTally::default() };
        let mut settings = world.settings().clone();
        settings.servers = zones(world);
        let seed = seed ^ now.as_micros().wrapping_mul(SEED_MULTIPLIER);
        let mut schedule: Vec<ChaosCommand> = self.schedule.to_vec();
        let mut number = schedule.iter().map(|entry| entry.fault + 1).max().unwrap_or(0);
        for fault in faults {
            // Generate each kind separately, so that the start and end of each fault come as a pair.
            let chaos = chaos_of(*fault, span);
            for (begin, end) in chaos.faults(&settings, files, seed) {
                let later = |timed: TimedCommand| TimedCommand { at: now + timed.at.since(Time::ZERO), ..timed };
                schedule.push(ChaosCommand { timed: later(begin), fault: number, begins: Some(fault.kind) });
                schedule.extend(end.map(|end| ChaosCommand { timed: later(end), fault: number, begins: None }));
                number += 1;
            }
        }
        schedule.sort_by_key(|entry| entry.timed.at);
        self.schedule = Arc::from(schedule);
        self.done = 0;
    }

    /// Cancels the faults that have not begun. Those in progress end on schedule.
    fn end(&mut self, now: Time) {
        let (past, future) = self.schedule.split_at(self.done);
        let begun: Vec<usize> = past.iter().filter(|entry| entry.begins.is_some()).map(|one| one.fault).collect();
        let stays = |entry: &&ChaosCommand| entry.begins.is_none() && begun.contains(&entry.fault);
        let future: Vec<ChaosCommand> = future.iter().filter(stays).cloned().collect();
        self.earlier = self.given().cloned().collect();
        self.schedule = Arc::from(future);
        self.done = 0;
        self.tally.until = self.tally.until.map(|until| until.min(now));
    }
}

fn lost(world: &World) -> usize {
    world.ledger().rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged).count()
}

/// The zone of each server, starting with S1. A removed server counts as being in the first zone, and faults that
/// target it are refused.
fn zones(world: &World) -> Vec<ZoneId> {
    let servers = world.view().servers;
    let most = servers.iter().map(|server| server.id.0).max().unwrap_or(0);
    let zone = |number: u16| servers.iter().find(|server| server.id == ServerId(number)).map(|server| server.zone);
    (1..=most).map(|number| zone(number).unwrap_or(ZoneId(0))).collect()
}

fn chaos_of(fault: RandomFault, until: Span) -> Chaos {
    let rate = FaultRate { per_minute_hundredths: fault.per_minute_hundredths, lasts: fault.lasts };
    let mut chaos = Chaos { until, ..Chaos::default() };
    let kind = match fault.kind {
        RandomFaultKind::Crash => &mut chaos.crash,
        RandomFaultKind::Kill => &mut chaos.kill,
        RandomFaultKind::Pause => &mut chaos.pause,
        RandomFaultKind::SlowDisk => &mut chaos.slow_disk,
        RandomFaultKind::Rot => &mut chaos.rot,
        RandomFaultKind::Cut => &mut chaos.cut,
        RandomFaultKind::OneWayCut => &mut chaos.one_way_cut,
        RandomFaultKind::Loss => &mut chaos.loss,
        RandomFaultKind::SlowLink => &mut chaos.slow_link,
        RandomFaultKind::Partition => &mut chaos.partition,
        RandomFaultKind::ZoneOutage => &mut chaos.zone_outage,
        RandomFaultKind::ClockSkew => &mut chaos.clock_skew,
        RandomFaultKind::CoordinatorCrash => &mut chaos.coordinator_crash,
    };
    *kind = rate;
    chaos
}
