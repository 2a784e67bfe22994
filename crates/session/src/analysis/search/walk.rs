//! Random schedules. Each one uses only a few kinds of fault, moment and request (swarm testing), because a deep bug
//! needs the same few things several times, and everything else gets in their way.

use replicarium_engine::world::Direction;

use super::fault::{ClientSide, InjectedFault, Peer};
use super::origin::Origin;
use super::random::Random;
use super::role::Role;
use super::schedule::{Decision, Schedule, ScheduleEnd, ScheduledWait};
use super::settings::SearchFault;
use super::targets::Target;
use crate::analysis::experiment::moment::WritePhase;

const ROUNDS_MINIMUM: usize = 3;

const COMMIT: ScheduledWait = ScheduledWait::For(WritePhase::Commit);
const NEW_LEADER: ScheduledWait = ScheduledWait::For(WritePhase::NewLeader);
const RESPONSE: ScheduledWait = ScheduledWait::For(WritePhase::Response);
const ANY: ScheduledWait = ScheduledWait::AnyMoment;

/// What a fault or a request waits for in any group.
const OF_REQUESTS: [&[ScheduledWait]; 10] = [
    &[],
    &[ANY],
    &[ANY, ANY, ANY],
    &[ScheduledWait::For(WritePhase::Update)],
    &[ScheduledWait::For(WritePhase::Sync)],
    &[ScheduledWait::For(WritePhase::Ack)],
    &[COMMIT],
    &[RESPONSE],
    &[ScheduledWait::Units(1)],
    &[ScheduledWait::Units(4)],
];
/// What a fault also waits for in a group with a leader.
const OF_FAILOVERS: [&[ScheduledWait]; 8] = [
    &[NEW_LEADER],
    &[NEW_LEADER],
    &[NEW_LEADER, COMMIT],
    &[NEW_LEADER, COMMIT],
    &[NEW_LEADER, ANY],
    &[ScheduledWait::For(WritePhase::Election)],
    &[ScheduledWait::For(WritePhase::Vote)],
    &[ScheduledWait::For(WritePhase::Suspicion)],
];

/// One of the things that a walk does in its rounds.
#[derive(Clone, Copy)]
struct Move {
    /// The seed from which its fault is drawn, if that is the same each time.
    seed: Option<u64>,
    kind: Option<SearchFault>,
    trigger: Option<&'static [ScheduledWait]>,
}

struct Walk<'a> {
    origin: &'a Origin,
    target: &'a Target,
    random: Random,
    decisions: Vec<Decision>,
}

pub(super) fn schedule(origin: &Origin, seed: u64, number: u64) -> Schedule {
    let mut random = Random::new(seed, number);
    let target = random.below(origin.targets.len());
    let mut walk = Walk { origin, target: &origin.targets[target], random, decisions: Vec::new() };
    walk.rounds();
    let mut decisions = walk.decisions;
    let read = [
        Decision::RepairAll,
        Decision::Wait(ScheduledWait::Recovery),
        Decision::Read(0, None),
        Decision::Wait(RESPONSE),
    ];
    decisions.extend(read);
    Schedule { target, decisions, ending: ScheduleEnd::Probe }
}

impl Walk<'_> {
    fn rounds(&mut self) {
        let moves: Vec<Move> = (0..=self.random.below(3)).map(|_| self.draw_move()).collect();
        let requests = Requests::draw(&mut self.random, self.target);
        let repair_percent = self.random.pick(&[0, 30, 70, 100]);
        let repair = self.random.pick(&[Decision::Heal, Decision::RepairOldest, Decision::RepairAll]);
        for round in 0..ROUNDS_MINIMUM + self.random.below(self.origin.faults.max(ROUNDS_MINIMUM)) {
            let Move { seed, kind, trigger } = self.random.pick(&moves);
            let trigger = trigger.unwrap_or_else(|| self.draw_trigger());
            // Nothing has happened yet that the first fault could wait for.
            if round == 0 && self.random.percent(50) {
                self.decisions.push(Decision::Write(0, None));
                let trigger = self.random.pick(&OF_REQUESTS);
                self.wait(trigger);
            } else if round > 0 {
                self.wait(trigger);
            }
            if self.random.percent(repair_percent) {
                self.decisions.push(repair.clone());
            }
            let mut own = Random::new(seed.unwrap_or_else(|| self.random.0.next_u64()), 0);
            let fault = kind.map(|kind| draw_fault(&mut own, kind, self.origin, self.target));
            self.decisions.extend(fault.map(Decision::Inject));
            if kind == Some(SearchFault::Membership) && self.origin.kinds.contains(&SearchFault::Partition) {
                self.interrupt_change(fault == Some(InjectedFault::Add));
            }
            requests.add_to(self);
        }
        let last = self.random.pick(&moves).trigger.unwrap_or(&[NEW_LEADER]);
        self.wait(last);
    }

    /// A membership change is a risk only while some servers don't know of it. A new server stays with the leader.
    fn interrupt_change(&mut self, has_new_server: bool) {
        let peers = draw_peers(&mut self.random) | u32::from(has_new_server);
        let partition = InjectedFault::Partition { server: Role::Leader, peers, client: ClientSide::Inside };
        self.decisions.extend([Decision::Heal, Decision::Inject(partition)]);
    }

    fn draw_move(&mut self) -> Move {
        // Only loads stall disks. That kind is the last.
        let kinds = self.origin.kinds.strip_suffix(&[SearchFault::Stall]).unwrap_or(&self.origin.kinds);
        let mut favour = |kind, percent| (kinds.contains(&kind) && self.random.percent(percent)).then_some(kind);
        // Network faults alone go far, and a membership change needs a whole schedule to itself.
        let favoured = favour(SearchFault::Partition, 35).or_else(|| favour(SearchFault::Membership, 20));
        let kind = favoured.or_else(|| kinds.get(self.random.below(kinds.len())).copied());
        if kind == Some(SearchFault::Membership) && self.target.has_leader && self.random.percent(60) {
            return Move { seed: None, kind, trigger: Some(&[NEW_LEADER]) };
        }
        let seed = self.random.percent(50).then(|| self.random.0.next_u64());
        Move { seed, kind, trigger: self.random.percent(75).then(|| self.draw_trigger()) }
    }

    fn draw_trigger(&mut self) -> &'static [ScheduledWait] {
        let is_failover = self.target.has_leader && self.random.percent(55);
        self.random.pick(if is_failover { &OF_FAILOVERS } else { &OF_REQUESTS })
    }

    fn wait(&mut self, trigger: &[ScheduledWait]) {
        self.decisions.extend(trigger.iter().copied().map(Decision::Wait));
    }
}

/// How the clients of a walk behave after each fault.
struct Requests {
    most: usize,
    write_percent: usize,
    /// The servers that they ask. None lets the client choose.
    routes: [Option<Role>; 2],
    pauses: [&'static [ScheduledWait]; 2],
}

impl Requests {
    fn draw(random: &mut Random, target: &Target) -> Self {
        let route = |random: &mut Random| match (target.has_leader, random.below(6)) {
            (_, 0) => None,
            (true, 1) => Some(Role::FormerLeader),
            (_, 2) => Some(Role::Victim),
            (true, _) => Some(Role::Leader),
            (false, _) => Some(draw_member(random, target)),
        };
        Self {
            most: random.pick(&[1, 1, 2, 3, 5]),
            write_percent: random.pick(&[100, 100, 60, 30]),
            routes: [route(random), route(random)],
            pauses: [random.pick(&OF_REQUESTS), random.pick(&OF_REQUESTS)],
        }
    }

    fn add_to(&self, walk: &mut Walk<'_>) {
        let random = &mut walk.random;
        let count = if random.percent(25) { 0 } else { 1 + random.below(self.most) };
        for number in 0..count {
            let pause = if number == 0 { &[] } else { walk.random.pick(&self.pauses) };
            walk.wait(pause);
            let client = walk.random.below(2);
            let via = walk.random.pick(&self.routes);
            let is_write = walk.random.percent(self.write_percent);
            walk.decisions.push(if is_write { Decision::Write(client, via) } else { Decision::Read(client, via) });
        }
    }
}

/// About a quarter of the other members.
fn draw_peers(random: &mut Random) -> u32 {
    u32::try_from(random.0.next_u64() & random.0.next_u64() & u64::from(u32::MAX)).unwrap_or(0)
}

fn draw_member(random: &mut Random, target: &Target) -> Role {
    random.below(target.roles.members.len()).checked_sub(1).map_or(Role::Leader, Role::Follower)
}

fn draw_fault(random: &mut Random, kind: SearchFault, origin: &Origin, target: &Target) -> InjectedFault {
    let members = target.roles.members.len();
    let other = random.below(members.saturating_sub(1));
    let server = match random.below(10) {
        0..=3 if target.has_leader => Role::Leader,
        4 | 5 => Role::Subject,
        _ => draw_member(random, target),
    };
    fault_at(random, kind, (server, other), origin.coordinators)
}

/// A fault of a server, or of its link to one of the other members.
pub(super) fn fault_at(
    random: &mut Random,
    kind: SearchFault,
    (server, other): (Role, usize),
    coordinators: u8,
) -> InjectedFault {
    match (kind, random.below(10)) {
        (SearchFault::DiskLoss, 0..=4) => InjectedFault::Kill(server),
        (SearchFault::DiskLoss, _) => InjectedFault::Wipe(server),
        (SearchFault::Crash, 0) if coordinators > 0 => {
            InjectedFault::CrashCoordinator(random.pick(&(1..=coordinators).collect::<Vec<_>>()))
        }
        (SearchFault::Crash, 0..=4) => InjectedFault::Crash(server),
        (SearchFault::Crash, _) => InjectedFault::Reboot(server),
        (SearchFault::PowerCut, 0..=4) => InjectedFault::PowerCut(server),
        (SearchFault::PowerCut, _) => InjectedFault::PowerCutEverywhere,
        (SearchFault::Pause, _) => InjectedFault::Pause(server),
        (SearchFault::Partition, 0..=6) => {
            let peers = if random.percent(60) { 0 } else { draw_peers(random) };
            let client = random.pick(&[ClientSide::Outside, ClientSide::Inside, ClientSide::Both, ClientSide::Both]);
            InjectedFault::Partition { server, peers, client }
        }
        (SearchFault::Partition, _) => {
            let last = if coordinators > 0 { Peer::Coordinator } else { Peer::Member(other) };
            let direction = random.pick(&[Direction::Both, Direction::OutOf, Direction::Into]);
            InjectedFault::Cut(server, random.pick(&[Peer::Member(other), Peer::Client, last]), direction)
        }
        (SearchFault::Delay, 0 | 1) => InjectedFault::SlowDisk(server),
        (SearchFault::Delay, _) => InjectedFault::SlowLink {
            from: server,
            to: other,
            factor: random.pick(&[3, 6, 15, 30]),
            duplicates: random.percent(50),
        },
        (SearchFault::Timeout, _) if server == Role::Leader => InjectedFault::Timeout(Role::Follower(other)),
        (SearchFault::Timeout, _) => InjectedFault::Timeout(server),
        (SearchFault::Membership, 0..=6) => InjectedFault::Add,
        (SearchFault::Membership, _) => InjectedFault::Remove(Role::Follower(other)),
        (SearchFault::Clock, _) => InjectedFault::Clock { server, is_ahead: random.percent(50) },
        (SearchFault::Rot, _) => InjectedFault::Rot(server),
        (SearchFault::Stall, 0..=6) => InjectedFault::Stall(server),
        (SearchFault::Stall, _) => InjectedFault::StallAll,
    }
}
