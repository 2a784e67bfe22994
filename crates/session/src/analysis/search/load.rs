//! Loads: overlapping requests from two clients on two files, with faults that are aimed at single steps and messages.
//! Each ends by reading every file through every server.
//!
//! The final reads use at most seven servers. Up to half of the loads are small cases, and the others are random.

use replicarium_engine::sim::Time;

use super::fault::{ClientSide, Fate, InjectedFault};
use super::origin::Origin;
use super::random::Random;
use super::role::Role;
use super::schedule::{Decision, Schedule, ScheduleEnd, ScheduledWait, TargetFile};
use super::settings::{SearchFault, SearchGoal};
use super::walk::fault_at;

const ROUNDS_LIMIT: usize = 3;
const FAILOVERS_PERCENT: usize = 30;
/// The share of random loads that also check for an outage, which takes two more requests.
const PROBED_PERCENT: usize = 40;
/// The most servers that a load reads through.
const READERS_LIMIT: usize = 7;

/// The decisions of a load so far.
pub(super) struct Load {
    target: usize,
    members: usize,
    first_reader: usize,
    decisions: Vec<Decision>,
    has_other_file: bool,
    file: TargetFile,
    /// The highest factor of a late message.
    longest_delay: u64,
}

impl Load {
    pub fn new(origin: &Origin, target: usize) -> Self {
        let members = origin.targets[target].roles.members.len().min(READERS_LIMIT);
        Self {
            target,
            members,
            first_reader: 0,
            decisions: Vec::new(),
            has_other_file: false,
            file: TargetFile::Main,
            longest_delay: 0,
        }
    }

    pub fn push(&mut self, decision: Decision) {
        self.decisions.push(decision);
    }

    pub fn wait(&mut self, wait: ScheduledWait, times: usize) {
        for _ in 0..times {
            self.push(Decision::Wait(wait));
        }
    }

    pub fn choose_file(&mut self, file: TargetFile) {
        self.has_other_file |= file == TargetFile::Other;
        if self.file != file {
            self.file = file;
            self.push(Decision::UseFile(file));
        }
    }

    pub fn inject(&mut self, fault: InjectedFault) {
        if let InjectedFault::Message(_, Fate::Late(factor)) = fault {
            self.longest_delay = self.longest_delay.max(u64::from(factor));
        }
        self.push(Decision::Inject(fault));
    }

    fn for_each_file(&mut self, decisions: &[Decision]) {
        if self.has_other_file {
            self.choose_file(TargetFile::Other);
            self.decisions.extend_from_slice(decisions);
        }
        self.choose_file(TargetFile::Main);
        self.decisions.extend_from_slice(decisions);
    }

    /// One read after the other, so that each must agree with those before it.
    pub fn read_everywhere(&mut self) {
        let read = |member| [Decision::Read(0, Some(Role::Member(member))), Decision::Wait(ScheduledWait::Reply)];
        let reads: Vec<_> = (self.first_reader..self.first_reader + self.members).flat_map(read).collect();
        self.for_each_file(&reads);
    }

    pub fn finish(mut self, ending: ScheduleEnd) -> Schedule {
        self.push(Decision::RepairAll);
        self.wait(ScheduledWait::Units(2 * self.longest_delay), 1);
        // This read goes from server to server until one has recovered.
        self.for_each_file(&[Decision::Read(1, None), Decision::Wait(ScheduledWait::Answer)]);
        self.read_everywhere();
        Schedule { target: self.target, decisions: self.decisions, ending }
    }
}

/// How a random load chooses the server for a fault or a request.
#[derive(Clone, Copy)]
enum ServerChoice {
    Leader,
    /// The server that took the last step.
    Subject,
    /// A member that is drawn each time.
    AnyMember,
}

/// The choices that hold for a whole random load. Few of each kind go deeper than a mix of all (swarm testing).
struct Swarm<'a> {
    origin: &'a Origin,
    random: Random,
    load: Load,
    kinds: [Option<SearchFault>; 2],
    victims: [ServerChoice; 2],
    /// With `None` the client chooses the server.
    routes: [Option<ServerChoice>; 2],
    requests_limit: usize,
    steps_limit: usize,
    read_percent: usize,
    delete_percent: usize,
    other_file_percent: usize,
    repair_percent: usize,
}

pub(super) fn schedule(origin: &Origin, seed: u64, number: u64) -> Schedule {
    let mut random = Random::new(seed, !number);
    let mut load = Load::new(origin, random.below(origin.targets.len()));
    load.first_reader = random.below(load.members);
    let mut draw_kind = || origin.kinds.get(random.below(origin.kinds.len())).copied();
    let mut kinds = [draw_kind(), draw_kind()];
    // Most other faults do harm only together with a crash.
    if origin.kinds.contains(&SearchFault::Crash) && random.percent(40) {
        kinds[1] = Some(SearchFault::Crash);
    }
    let victims = [ServerChoice::Leader, ServerChoice::Leader, ServerChoice::Subject, ServerChoice::AnyMember];
    let routes = [None, None, Some(ServerChoice::Leader), Some(ServerChoice::AnyMember)];
    let mut swarm = Swarm {
        victims: [random.pick(&victims), random.pick(&victims)],
        routes: [random.pick(&routes), random.pick(&routes)],
        requests_limit: random.pick(&[1, 2, 3, 6]),
        steps_limit: random.pick(&[3, 6, 12]),
        read_percent: random.pick(&[0, 25, 50]),
        delete_percent: random.pick(&[0, 0, 30]),
        other_file_percent: random.pick(&[0, 0, 50]),
        repair_percent: if origin.apart.is_some() { 100 } else { random.pick(&[20, 60, 100]) },
        origin,
        random,
        load,
        kinds,
    };
    if swarm.load.members > 2 && swarm.random.percent(FAILOVERS_PERCENT) {
        for _ in 0..=swarm.random.below(ROUNDS_LIMIT).max(1) {
            swarm.failover();
        }
    } else {
        for _ in 0..=swarm.random.below(ROUNDS_LIMIT) {
            swarm.round();
        }
    }
    swarm.load.finish(draw_ending(origin, &mut swarm.random))
}

pub(super) fn draw_ending(origin: &Origin, random: &mut Random) -> ScheduleEnd {
    let is_probed = origin.goals == [SearchGoal::Outage] || random.percent(PROBED_PERCENT);
    if is_probed { ScheduleEnd::Probe } else { ScheduleEnd::Watch(Time::ZERO) }
}

impl Swarm<'_> {
    /// The leader is cut off or crashes, and still gets requests. Then another server takes over.
    fn failover(&mut self) {
        self.load.push(Decision::RepairAll);
        self.load.wait(ScheduledWait::NextFault, 1);
        let server = Role::Leader;
        let client = ClientSide::Both;
        let isolation = InjectedFault::Partition { server, peers: 0, client };
        let faults = [isolation, isolation, InjectedFault::Crash(server), InjectedFault::Reboot(server)];
        let fault = self.random.pick(&faults);
        if self.origin.kinds.contains(&fault.kind()) {
            self.load.inject(fault);
        }
        for _ in 0..self.random.pick(&[0, 1, 4]) {
            self.load.push(Decision::Write(0, Some(server)));
        }
        if self.random.percent(40) {
            self.load.wait(ScheduledWait::Step, 1 + self.random.below(self.steps_limit));
            self.fault();
        }
        self.await_failover();
    }

    /// The read goes from server to server until one has taken over.
    fn await_failover(&mut self) {
        self.load.push(Decision::Read(1, None));
        self.load.wait(ScheduledWait::Answer, 1);
        if self.random.percent(60) {
            self.load.push(Decision::Write(1, None));
            self.load.wait(ScheduledWait::Answer, 1);
        }
    }

    fn round(&mut self) {
        if self.origin.apart.is_some() {
            self.load.wait(ScheduledWait::NextFault, 1);
        }
        if self.random.percent(40) {
            self.fault();
        }
        if self.random.percent(85) {
            self.requests();
        }
        self.load.wait(ScheduledWait::Step, self.random.below(self.steps_limit));
        self.fault();
        if self.random.percent(30) {
            self.load.wait(ScheduledWait::Step, self.random.below(3));
            self.fault();
        }
        if self.random.percent(50) {
            self.requests();
        }
        match self.random.below(5) {
            0 => {}
            1 => self.load.wait(ScheduledWait::Units(2), 1),
            2 => self.load.read_everywhere(),
            _ => self.await_failover(),
        }
        if self.random.percent(self.repair_percent) {
            let repairs = [Decision::RepairAll, Decision::RepairAll, Decision::RepairOldest];
            self.load.push(self.random.pick(&repairs));
        }
    }

    fn requests(&mut self) {
        for _ in 0..=self.random.below(self.requests_limit) {
            let file = if self.random.percent(self.other_file_percent) { TargetFile::Other } else { TargetFile::Main };
            self.load.choose_file(file);
            let client = self.random.below(2);
            let via = self.random.pick(&self.routes).map(|choice| self.draw_role(choice));
            self.load.push(if self.random.percent(self.read_percent) {
                Decision::Read(client, via)
            } else if self.random.percent(self.delete_percent) {
                Decision::Delete(client, via)
            } else {
                Decision::Write(client, via)
            });
            self.load.wait(ScheduledWait::Step, self.random.pick(&[0, 0, 0, 1, 3]));
        }
    }

    fn draw_role(&mut self, choice: ServerChoice) -> Role {
        match choice {
            ServerChoice::Leader => Role::Leader,
            ServerChoice::Subject => Role::Subject,
            ServerChoice::AnyMember => Role::Member(self.random.below(self.load.members)),
        }
    }

    fn fault(&mut self) {
        let Some(kind) = self.random.pick(&self.kinds) else { return };
        let victim = self.random.pick(&self.victims);
        let ends = (self.draw_role(victim), self.random.below(self.load.members));
        let number = self.random.below(4);
        let factor = self.random.pick(&[1, 3, 8]);
        let fault = match (kind, self.random.below(10)) {
            (SearchFault::Crash, 0 | 1) if self.origin.apart.is_none() => InjectedFault::RebootAll,
            (SearchFault::Partition, 0..=2) => InjectedFault::Message(number, Fate::Lost),
            (SearchFault::Delay, 0..=3) => InjectedFault::Message(number, Fate::Late(factor)),
            (SearchFault::Delay, 4 | 5) => InjectedFault::Message(number, Fate::Repeated(factor)),
            _ => fault_at(&mut self.random, kind, ends, self.origin.coordinators),
        };
        self.load.inject(fault);
    }
}
