//! All schedules of a search, by number: the one without a fault, those with one, those with two, random ones, and
//! loads: small cases first, and then random ones and races.
//!
//! A second fault comes at once, at the next moment, at a commit or at a new leader. After one or two faults, clients
//! write and read through the old leader and the new one. Every schedule but a load ends by repairing all faults, and
//! then writes and reads.

use replicarium_engine::world::Direction;

use super::fault::{ClientSide, InjectedFault, Peer};
use super::origin::Origin;
use super::race::Races;
use super::role::Role;
use super::schedule::{Decision, Schedule, ScheduleEnd, ScheduledWait};
use super::settings::SearchFault;
use super::targets::Target;
use super::trial::ScheduleRun;
use super::{load, small, walk};
use crate::analysis::experiment::moment::WritePhase;

/// The most moments of the two writes at which a fault is placed.
const MOMENTS_LIMIT: u64 = 40;
/// One in this many schedules may have two faults.
const PAIRS_SHARE: u64 = 10;
/// One in this many schedules is a load.
const LOADS_SHARE: u64 = 10;
/// One in this many loads after the small cases is a race, if there are any.
const RACES_SHARE: u64 = 6;
/// A prime.
const STRIDE: u128 = 1_000_000_007;
/// What the second fault of a pair waits for.
const TRIGGERS: [&[ScheduledWait]; 4] = [
    &[],
    &[ScheduledWait::AnyMoment],
    &[ScheduledWait::For(WritePhase::Commit)],
    &[ScheduledWait::For(WritePhase::NewLeader)],
];

/// The schedules with one fault for one target.
struct Singles {
    faults: Vec<InjectedFault>,
    /// The number of moments, including the one at which the writes start.
    moments: u64,
}

impl Singles {
    fn count(&self) -> u64 {
        self.faults.len() as u64 * self.moments
    }

    fn pairs(&self) -> u64 {
        self.count() * (self.faults.len() * TRIGGERS.len()) as u64
    }

    fn fault(&self, number: u64) -> InjectedFault {
        self.faults[usize::try_from(number % self.faults.len() as u64).unwrap_or(0)]
    }

    /// The decisions up to the fault. All moments are tried for one fault before the next.
    fn first(&self, number: u64) -> Vec<Decision> {
        let waits = (0..number % self.moments).map(|_| Decision::Wait(ScheduledWait::AnyMoment));
        two_writes().into_iter().chain(waits).chain([Decision::Inject(self.fault(number / self.moments))]).collect()
    }

    fn pair(&self, number: u64) -> Vec<Decision> {
        let first = number % self.count();
        let second = number / self.count();
        let trigger = TRIGGERS[usize::try_from(second / self.faults.len() as u64).unwrap_or(0)];
        let waits = trigger.iter().copied().map(Decision::Wait);
        self.first(first).into_iter().chain(waits).chain([Decision::Inject(self.fault(second))]).collect()
    }
}

pub(super) struct Space {
    targets: Vec<Singles>,
    /// How many schedules of each kind exist.
    pub singles: u64,
    pub pairs: u64,
    /// How many of each are tried, if the schedules suffice.
    singles_tried: u64,
    pairs_tried: u64,
    has_room_for_singles: bool,
    /// The number of the first load.
    first_load: u64,
    pub cases: Vec<small::Case>,
    cases_tried: u64,
    races: Option<Races>,
    seed: u64,
}

/// How many schedules of each kind come before some number.
#[derive(Clone, Copy, Debug)]
pub(super) struct Counts {
    pub faultless: u64,
    pub singles: u64,
    pub pairs: u64,
    pub walks: u64,
    pub cases: u64,
    pub loads: u64,
}

impl Space {
    pub(super) fn new(origin: &Origin, schedules: u64, seed: u64) -> Self {
        let of_target = |(index, target)| {
            let faults = if origin.faults > 0 { single_faults(origin, target) } else { Vec::new() };
            Singles { faults, moments: count_moments(origin, index) }
        };
        let targets: Vec<Singles> =
            if origin.has_only_loads { Vec::new() } else { origin.targets.iter().enumerate().map(of_target).collect() };
        let singles: u64 = targets.iter().map(Singles::count).sum();
        let pairs = if origin.faults > 1 { targets.iter().map(Singles::pairs).sum() } else { 0 };
        let singles_tried = if origin.limits_singles { singles.min(schedules / 2) } else { singles };
        let has_room_for_singles = singles_tried == singles && singles + targets.len() as u64 <= schedules;
        let pairs_tried = pairs.min(schedules / PAIRS_SHARE);
        let loads = match (origin.has_only_loads, origin.runs_loads) {
            (true, _) => schedules,
            (false, true) => schedules / LOADS_SHARE,
            (false, false) => 0,
        };
        let first_load = (schedules - loads).max(targets.len() as u64 + singles_tried + pairs_tried);
        let cases = if first_load < schedules { small::cases(origin) } else { Vec::new() };
        let cases_tried = (cases.len() as u64).min(schedules.saturating_sub(first_load) / 2);
        let races = Races::new(origin);
        Self {
            targets,
            singles,
            pairs,
            singles_tried,
            pairs_tried,
            has_room_for_singles,
            first_load,
            cases,
            cases_tried,
            races,
            seed,
        }
    }

    pub(super) fn before(&self, number: u64) -> Counts {
        let loads = number.saturating_sub(self.first_load);
        let number = number.min(self.first_load);
        let faultless = number.min(self.targets.len() as u64);
        let singles = (number - faultless).min(self.singles_tried);
        let pairs = (number - faultless - singles).min(self.pairs_tried);
        let cases = loads.min(self.cases_tried);
        Counts { faultless, singles, pairs, walks: number - faultless - singles - pairs, cases, loads: loads - cases }
    }

    pub(super) fn schedule(&self, origin: &Origin, number: u64) -> Schedule {
        let before = self.before(number);
        let with = self.before(number + 1);
        if with.loads > 0 {
            return self.load(origin, before.loads);
        } else if with.cases > 0 {
            let count = self.cases.len() as u64;
            let number = if self.cases_tried == count { before.cases } else { spread(before.cases, count) };
            return self.cases[usize::try_from(number).unwrap_or(0)].schedule(origin);
        }
        let (target, mut decisions) = if with.walks > 0 {
            return walk::schedule(origin, self.seed, before.walks);
        } else if with.pairs > 0 {
            let (target, number) = self.locate(spread(before.pairs, self.pairs), Singles::pairs);
            (target, self.targets[target].pair(number))
        } else if with.singles > 0 {
            let number = if self.has_room_for_singles { before.singles } else { spread(before.singles, self.singles) };
            let (target, number) = self.locate(number, Singles::count);
            (target, self.targets[target].first(number))
        } else {
            (usize::try_from(number).unwrap_or(0), two_writes().to_vec())
        };
        decisions.extend(aftermath());
        Schedule { target, decisions, ending: ScheduleEnd::Probe }
    }

    fn load(&self, origin: &Origin, number: u64) -> Schedule {
        match &self.races {
            Some(races) if number.is_multiple_of(RACES_SHARE) => {
                races.schedule(origin, self.seed, number / RACES_SHARE)
            }
            Some(_) => load::schedule(origin, self.seed, number - number.div_ceil(RACES_SHARE)),
            None => load::schedule(origin, self.seed, number),
        }
    }

    /// The target that has the schedule with this number, and its number there.
    fn locate(&self, mut number: u64, count: fn(&Singles) -> u64) -> (usize, u64) {
        let mut target = 0;
        while let Some(rest) = number.checked_sub(count(&self.targets[target])) {
            target += 1;
            number = rest;
        }
        (target, number)
    }
}

/// A permutation of the numbers below `count`, so that those which the budget allows are of all kinds.
fn spread(number: u64, count: u64) -> u64 {
    u64::try_from(u128::from(number) * STRIDE % u128::from(count)).unwrap_or(0)
}

/// The second write follows at once, so that it may be acknowledged before it is sent to the replicas.
fn two_writes() -> [Decision; 2] {
    [Decision::Write(0, None), Decision::Write(0, None)]
}

/// Requests that expose what the faults did, to the old leader and the new one, before and after the repair.
fn aftermath() -> [Decision; 14] {
    let response = || Decision::Wait(ScheduledWait::For(WritePhase::Response));
    let former = Some(Role::FormerLeader);
    [
        Decision::Wait(ScheduledWait::For(WritePhase::NewLeader)),
        Decision::Wait(ScheduledWait::Units(2)),
        Decision::Write(0, former),
        Decision::Write(1, None),
        Decision::Wait(ScheduledWait::Units(3)),
        Decision::Read(0, former),
        Decision::Read(1, None),
        response(),
        Decision::RepairAll,
        Decision::Read(0, former),
        Decision::Write(0, former),
        Decision::Wait(ScheduledWait::Recovery),
        Decision::Read(0, None),
        response(),
    ]
}

/// The number of moments in the run of the two writes, including their start.
fn count_moments(origin: &Origin, target: usize) -> u64 {
    let mut decisions = two_writes().to_vec();
    decisions.extend((1..MOMENTS_LIMIT).map(|_| Decision::Wait(ScheduledWait::AnyMoment)));
    let ending = ScheduleEnd::Watch(origin.session.now());
    let mut trial = ScheduleRun::new(origin, Schedule { target, decisions, ending }, None);
    let mut moments = 1;
    let mut last = origin.session.now();
    while !trial.step(origin) && (trial.was_on_time || trial.is_waiting()) {
        if trial.was_on_time && core::mem::replace(&mut last, trial.session.now()) < trial.session.now() {
            moments += 1;
        }
    }
    moments
}

/// Every single fault of the chosen kinds, the most destructive first.
pub(super) fn single_faults(origin: &Origin, target: &Target) -> Vec<InjectedFault> {
    let followers = 0..target.roles.members.len().saturating_sub(1);
    let roles: Vec<Role> = core::iter::once(Role::Leader).chain(followers.clone().map(Role::Follower)).collect();
    let alone = |server, client| InjectedFault::Partition { server, peers: 0, client };
    let of_server: [&dyn Fn(Role) -> InjectedFault; 14] = [
        &InjectedFault::Kill,
        &InjectedFault::Crash,
        &|server| alone(server, ClientSide::Outside),
        &|server| alone(server, ClientSide::Both),
        &InjectedFault::Pause,
        &InjectedFault::PowerCut,
        &InjectedFault::Wipe,
        &InjectedFault::Reboot,
        &InjectedFault::Timeout,
        &InjectedFault::Remove,
        &InjectedFault::SlowDisk,
        &InjectedFault::Rot,
        &|server| InjectedFault::Clock { server, is_ahead: true },
        &|server| InjectedFault::Clock { server, is_ahead: false },
    ];
    let mut faults: Vec<InjectedFault> = of_server.iter().flat_map(|fault| roles.iter().copied().map(fault)).collect();
    faults.extend(followers.map(|other| InjectedFault::Cut(Role::Leader, Peer::Member(other), Direction::Both)));
    faults.push(InjectedFault::Cut(Role::Leader, Peer::Client, Direction::OutOf));
    let coordinators = origin.coordinators;
    faults.extend((coordinators == 1).then_some(InjectedFault::Cut(Role::Leader, Peer::Coordinator, Direction::Both)));
    faults.extend((1..=coordinators).map(InjectedFault::CrashCoordinator));
    let zones = || origin.zones.iter().map(|(_, zone)| zone);
    let has_shared_zone = zones().enumerate().any(|(index, zone)| zones().take(index).any(|other| other == zone));
    let is_repetition = |fault: &InjectedFault| match fault {
        InjectedFault::PowerCut(_) => !has_shared_zone && origin.kinds.contains(&SearchFault::Crash),
        // A leader has no election timer.
        InjectedFault::Timeout(role) => *role == Role::Leader,
        _ => false,
    };
    faults.retain(|fault| origin.kinds.contains(&fault.kind()) && !is_repetition(fault));
    faults
}
