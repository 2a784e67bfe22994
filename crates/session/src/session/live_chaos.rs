//! Chaos in a run that is under way: faults drawn from the seed and the moment at which they were let loose.
//!
//! [`Command::BeginChaos`] is recorded like any other command. What it draws depends on nothing but the seed, the time,
//! and the servers that there are, so that a run that is repeated meets the same faults. What has begun ends, even after
//! [`Command::EndChaos`].

use std::sync::Arc;

use replicarium_engine::check::Verdict;
use replicarium_engine::sim::{ServerId, Span, Time, ZoneId};
use replicarium_engine::sort;
use replicarium_engine::world::{Command, RandomFault, RandomFaultKind, World};
use replicarium_scenario::TimedCommand;
use replicarium_scenario::{Chaos, FaultRate};

/// Spreads the moments at which chaos begins over the seeds.
const SPREAD: u64 = 0x9e37_79b9_7f4a_7c15;

/// What random faults a person let loose have come to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ChaosTally {
    /// When the last of them was let loose, if any was.
    pub began: Option<Time>,
    /// Until when faults begin.
    pub until: Option<Time>,
    /// How many faults of each kind have struck.
    pub struck: Vec<(RandomFaultKind, usize)>,
    /// After how many of them more acknowledged files were lost than before.
    pub unsurvived: usize,
}

impl ChaosTally {
    /// How many faults have struck.
    #[must_use]
    pub fn total(&self) -> usize {
        self.struck.iter().map(|(_, count)| count).sum()
    }

    /// The faults and what was survived, as a sentence; the kinds that struck most come first.
    #[must_use]
    pub fn sentence(&self) -> String {
        let total = self.total();
        if total == 0 {
            return "No faults have occurred yet.".to_owned();
        }
        let mut struck = self.struck.clone();
        sort::by_key(&mut struck, |(kind, count)| (core::cmp::Reverse(*count), *kind));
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

/// A command that chaos gives.
#[derive(Clone, Debug)]
struct ChaosCommand {
    timed: TimedCommand,
    /// Which fault it belongs to.
    fault: usize,
    /// The kind, if it begins the fault.
    begins: Option<RandomFaultKind>,
}

/// The random faults of a run that is under way.
#[derive(Clone, Debug, Default)]
pub(super) struct LiveChaos {
    /// What is to come and what was, in the order of the times.
    strikes: Arc<[ChaosCommand]>,
    /// How many of them are before now.
    done: usize,
    /// The commands that were given before the first of `strikes`.
    earlier: Arc<[TimedCommand]>,
    tally: ChaosTally,
    /// How many acknowledged files were lost when it was last counted.
    lost: usize,
    /// Whether a file that is lost now is lost by a fault of another's: the last one was not a random one.
    is_innocent: bool,
}

impl LiveChaos {
    /// The next command, if it is due until then.
    pub fn next(&self, until: Time) -> Option<&TimedCommand> {
        self.strikes.get(self.done).map(|strike| &strike.timed).filter(|timed| timed.at <= until)
    }

    /// All commands that were given until now, in order.
    pub fn given(&self) -> impl Iterator<Item = &TimedCommand> {
        self.earlier.iter().chain(self.strikes[..self.done].iter().map(|strike| &strike.timed))
    }

    /// The next command is about to be given: what was lost until now, earlier faults have lost.
    pub fn before_strike(&mut self, world: &World) {
        if self.strikes.get(self.done).is_some_and(|strike| strike.begins.is_some()) {
            self.count_lost(world);
            self.is_innocent = false;
        }
    }

    /// What it is once a command of a person or a plan is carried out: what is lost after a fault of theirs, that has lost.
    pub fn before(&self, world: &World, command: &Command) -> Self {
        let mut live_chaos = self.clone();
        if live_chaos.tally.began.is_some() && command.is_fault() {
            live_chaos.count_lost(world);
            live_chaos.is_innocent = true;
        }
        live_chaos
    }

    /// The next command was given, and perhaps carried out.
    pub fn on_strike(&mut self, carried_out: bool) {
        let Some(strike) = self.strikes.get(self.done) else { return };
        if let (Some(kind), true) = (strike.begins, carried_out) {
            match self.tally.struck.iter_mut().find(|(known, _)| *known == kind) {
                Some((_, count)) => *count += 1,
                None => self.tally.struck.push((kind, 1)),
            }
        }
        self.done += 1;
    }

    /// What it has come to by now.
    pub fn tally(&self, world: &World) -> ChaosTally {
        let mut counted = self.clone();
        counted.count_lost(world);
        counted.tally
    }

    fn count_lost(&mut self, world: &World) {
        let lost = lost(world);
        if lost > self.lost && !self.is_innocent && self.tally.total() > self.tally.unsurvived {
            self.tally.unsurvived += 1;
        }
        self.lost = lost;
    }

    /// A command was carried out: it may begin or end the chaos.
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
        self.is_innocent = false;
        self.tally = ChaosTally { began: Some(now), until: Some(now + span), ..ChaosTally::default() };
        let mut settings = world.settings().clone();
        settings.servers = zones(world);
        let seed = seed ^ now.as_micros().wrapping_mul(SPREAD);
        let mut strikes: Vec<ChaosCommand> = self.strikes.to_vec();
        let mut number = strikes.iter().map(|strike| strike.fault + 1).max().unwrap_or(0);
        for fault in faults {
            // Each kind is drawn alone, so that what begins a fault of it and what ends it stand beside each other.
            let chaos = chaos_of(*fault, span);
            for (begin, end) in chaos.faults(&settings, files, seed) {
                let later = |timed: TimedCommand| TimedCommand { at: now + timed.at.since(Time::ZERO), ..timed };
                strikes.push(ChaosCommand { timed: later(begin), fault: number, begins: Some(fault.kind) });
                strikes.extend(end.map(|end| ChaosCommand { timed: later(end), fault: number, begins: None }));
                number += 1;
            }
        }
        sort::by_key(&mut strikes, |strike| strike.timed.at);
        self.strikes = Arc::from(strikes);
        self.done = 0;
    }

    /// No more faults begin; what has begun ends when it would have.
    fn end(&mut self, now: Time) {
        let (past, future) = self.strikes.split_at(self.done);
        let begun: Vec<usize> = past.iter().filter(|strike| strike.begins.is_some()).map(|one| one.fault).collect();
        let stays = |strike: &&ChaosCommand| strike.begins.is_none() && begun.contains(&strike.fault);
        let future: Vec<ChaosCommand> = future.iter().filter(stays).cloned().collect();
        self.earlier = self.given().cloned().collect();
        self.strikes = Arc::from(future);
        self.done = 0;
        self.tally.until = self.tally.until.map(|until| until.min(now));
    }
}

fn lost(world: &World) -> usize {
    world.ledger().rows.iter().filter(|row| row.verdict == Verdict::LostAcknowledged).count()
}

/// The zone of each server from the first on; one that was taken out counts as one of the first zone, and what meets it
/// is refused.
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
