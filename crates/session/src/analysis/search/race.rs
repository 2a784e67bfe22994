//! Races: loads that follow the outline of a common mistake. Each needs several faults in the right order, which a
//! random load almost never draws. The servers, the messages and the timing still vary.
//!
//! They use only the kinds of fault that the search allows, and are left out if faults must come one at a time.
//!
//! Every sixth random load of a protocol in JavaScript follows one of these patterns:
//!
//! - One server takes two writes at once, and one message is late. The mistake: both writes get the same timestamp.
//! - A server restarts, and then gets the answers to an earlier request. The mistake: request numbers start again at
//!   zero.
//! - Messages arrive twice while disks are stalled, and then servers crash. The mistake: a duplicate is acknowledged
//!   before the original is on disk.
//! - Two servers agree on something, such as a vote, and one crashes before that is on its disk. It restarts, and
//!   agrees on something else with a third server. The mistake: a Raft candidate doesn't store its term.
//! - A server misses an election, and can't reach the winner. The mistake: a server votes twice in one term.

use replicarium_engine::world::Direction;

use super::fault::{Fate, InjectedFault, Peer};
use super::load::{self, Load};
use super::origin::Origin;
use super::random::Random;
use super::role::Role;
use super::schedule::{Decision, Schedule, ScheduledWait, TargetFile};
use super::settings::SearchFault;
use super::small::measure_write;

/// Separates the races' random streams from those of walks and random loads.
const FIRST_STREAM: u64 = 1 << 62;
/// The time for an election timeout and a round of votes.
const ELECTION: ScheduledWait = ScheduledWait::Units(6);
/// A message with this fate is overtaken by a whole write, and arrives within [`LATE_ARRIVAL`].
const LATE: Fate = Fate::Late(3);
const LATE_ARRIVAL: ScheduledWait = ScheduledWait::Units(5);
/// A message that is this much slower outlasts a restart and a write.
const HELD_FACTOR: u16 = 30;
/// More writes than the next leader gets, so that the abandoned log is the longer one.
const ABANDONED_WRITES: usize = 4;

#[derive(Clone, Copy)]
enum Pattern {
    TwoWrites,
    TwoWritesBeforeFailover,
    AnswerFromBeforeRestart,
    RepeatDuringSync,
    CrashBeforeSync,
    RivalLeaders,
}

impl Pattern {
    const ALL: [Self; 6] = [
        Self::TwoWrites,
        Self::TwoWritesBeforeFailover,
        Self::AnswerFromBeforeRestart,
        Self::RepeatDuringSync,
        Self::CrashBeforeSync,
        Self::RivalLeaders,
    ];

    fn needed_faults(self) -> &'static [SearchFault] {
        match self {
            Self::TwoWrites => &[SearchFault::Delay],
            Self::TwoWritesBeforeFailover => &[SearchFault::Crash, SearchFault::Delay],
            Self::AnswerFromBeforeRestart => &[SearchFault::Crash],
            Self::RepeatDuringSync | Self::CrashBeforeSync => &[SearchFault::Crash, SearchFault::Stall],
            Self::RivalLeaders => &[SearchFault::Crash, SearchFault::Partition],
        }
    }

    fn needed_servers(self) -> usize {
        match self {
            Self::TwoWrites | Self::AnswerFromBeforeRestart | Self::RepeatDuringSync => 2,
            Self::TwoWritesBeforeFailover | Self::CrashBeforeSync | Self::RivalLeaders => 3,
        }
    }
}

/// The races of a search's first target.
pub(super) struct Races {
    patterns: Vec<Pattern>,
    /// The number of messages of one write.
    messages: usize,
}

impl Races {
    /// None if no race is possible. Built-in protocols get walks instead, which wait for their elections and acks.
    pub fn new(origin: &Origin) -> Option<Self> {
        if !origin.has_only_loads || origin.apart.is_some() || origin.faults == 0 {
            return None;
        }
        let servers = origin.targets.first()?.roles.members.len();
        let is_possible = |pattern: &Pattern| {
            servers >= pattern.needed_servers()
                && pattern.needed_faults().iter().all(|kind| origin.kinds.contains(kind))
        };
        let patterns: Vec<Pattern> = Pattern::ALL.into_iter().filter(is_possible).collect();
        (!patterns.is_empty()).then(|| Self { patterns, messages: measure_write(origin).messages.max(1) })
    }

    /// The patterns take turns. Each goes through its main choice in order, so that a short search misses none.
    pub fn schedule(&self, origin: &Origin, seed: u64, number: u64) -> Schedule {
        let mut race = Race::new(origin, Random::new(seed, FIRST_STREAM + number));
        let number = usize::try_from(number).unwrap_or(0);
        let turn = number / self.patterns.len();
        match self.patterns[number % self.patterns.len()] {
            Pattern::TwoWrites => race.two_writes(turn % (2 * self.messages)),
            Pattern::TwoWritesBeforeFailover => race.two_writes_before_failover(turn % self.messages),
            Pattern::AnswerFromBeforeRestart if turn.is_multiple_of(2) => race.old_answer_to_read(),
            Pattern::AnswerFromBeforeRestart => race.old_answer_to_write(),
            Pattern::RepeatDuringSync => race.repeat_during_sync(race.servers[turn % 2]),
            Pattern::CrashBeforeSync => race.crash_before_sync(Unsynced::ALL[turn % Unsynced::ALL.len()]),
            Pattern::RivalLeaders => race.rival_leaders(),
        }
        race.load.finish(load::draw_ending(origin, &mut race.random))
    }
}

/// What a stalled disk has not synced when its server crashes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Unsynced {
    Candidacy,
    Vote,
    Updates,
}

impl Unsynced {
    const ALL: [Self; 3] = [Self::Candidacy, Self::Vote, Self::Updates];
}

struct Race<'a> {
    origin: &'a Origin,
    random: Random,
    load: Load,
    /// The members' numbers, shuffled.
    servers: Vec<usize>,
}

impl<'a> Race<'a> {
    fn new(origin: &'a Origin, mut random: Random) -> Self {
        let mut servers = Vec::new();
        for member in 0..origin.targets[0].roles.members.len() {
            servers.insert(random.below(member + 1), member);
        }
        Self { origin, random, load: Load::new(origin, 0), servers }
    }

    /// One server takes two writes at once, and another sees them in the opposite order.
    fn two_writes(&mut self, late_message: usize) {
        self.find_leader();
        self.write_twice(late_message);
    }

    /// Like `two_writes`, but afterwards only the server that saw the opposite order can supply the value.
    fn two_writes_before_failover(&mut self, late_message: usize) {
        self.find_leader();
        self.inject(InjectedFault::Crash(Role::Follower(self.servers[0])));
        self.write_twice(late_message);
        self.wait(ScheduledWait::Reply);
        // Either order of the writes is linearizable until a read has seen one.
        self.complete(Decision::Read(0, Some(Role::Leader)));
        self.wait(LATE_ARRIVAL);
        self.read_without(Role::Leader);
    }

    /// The answers to a read arrive during a later read, and the value has changed in between.
    fn old_answer_to_read(&mut self) {
        let server = Role::Member(self.servers[0]);
        self.crash_before_answers(Decision::Read(0, Some(server)), 0);
        self.load.push(Decision::Write(1, Some(Role::Member(self.servers[1]))));
        self.wait(ScheduledWait::Reply);
        self.load.push(Decision::RepairAll);
        self.complete(Decision::Read(1, Some(server)));
    }

    /// The acks of a write arrive during a later write, which no other server has stored.
    fn old_answer_to_write(&mut self) {
        let server = Role::Member(self.servers[0]);
        let steps = self.random.below(8);
        self.crash_before_answers(Decision::Write(0, Some(server)), steps);
        self.load.push(Decision::RepairAll);
        self.inject_except(self.servers[0], InjectedFault::Stall);
        self.complete(Decision::Write(1, Some(server)));
        self.inject_except(self.servers[0], InjectedFault::Reboot);
        self.read_without(server);
    }

    /// A write's messages arrive twice while only one disk works. Then the others have to do without that disk.
    fn repeat_during_sync(&mut self, working: usize) {
        let writer = self.servers[0];
        self.inject_except(working, InjectedFault::Stall);
        for peer in self.others(writer) {
            self.inject(repeating_link(writer, peer));
        }
        if working != writer {
            self.inject(repeating_link(working, writer));
        }
        self.load.push(Decision::Write(0, Some(Role::Member(writer))));
        self.wait(ScheduledWait::Reply);
        if self.random.percent(50) {
            self.load.read_everywhere();
        }
        self.inject_except(working, InjectedFault::Reboot);
        self.read_without(Role::Member(working));
    }

    /// Two servers make a decision, and one crashes before its sync. It then decides again with a third server. At the
    /// end, the server that remembers the first decision returns.
    fn crash_before_sync(&mut self, unsynced: Unsynced) {
        let [leader, voter, third, ..] = self.servers[..] else { return };
        let stalled = if unsynced == Unsynced::Candidacy { leader } else { voter };
        let synced = if stalled == leader { voter } else { leader };
        self.restart_cluster(leader, third);
        if unsynced == Unsynced::Updates {
            self.wait(ELECTION);
            self.inject(InjectedFault::Stall(Role::Member(stalled)));
        } else {
            self.inject(InjectedFault::Stall(Role::Member(stalled)));
            self.wait(ELECTION);
        }
        // An unanswered write may take effect at any time, so on the same file it would excuse the loss of a later one.
        self.load.choose_file(TargetFile::Other);
        for _ in 0..ABANDONED_WRITES {
            self.load.push(Decision::Write(0, Some(Role::Member(leader))));
        }
        self.load.choose_file(TargetFile::Main);
        self.wait(ScheduledWait::Units(1));

        self.restart_cluster(third, synced);
        // The third server is running again, so the stall is the oldest fault.
        self.load.push(Decision::RepairOldest);
        self.complete(Decision::Read(1, None));
        self.complete(Decision::Write(1, None));

        let absent = self.random.pick(&[stalled, third]);
        self.restart_cluster(synced, absent);
        self.complete(Decision::Read(1, None));
    }

    /// A server has missed an election and can't reach the winner, so it asks the same voter.
    fn rival_leaders(&mut self) {
        let [leader, voter, rival, ..] = self.servers[..] else { return };
        self.restart_cluster(leader, rival);
        self.wait(ELECTION);
        self.inject(InjectedFault::Cut(
            Role::Member(leader),
            Peer::Member(peer_number(leader, rival)),
            Direction::Both,
        ));
        if self.random.percent(50) {
            self.inject(InjectedFault::Reboot(Role::Member(voter)));
        }
        self.load.push(Decision::Restart(Role::Member(rival)));
        self.wait(ELECTION);
        self.load.push(Decision::Write(0, Some(Role::Member(rival))));
        self.wait(ScheduledWait::Reply);
        self.load.push(Decision::Read(1, Some(Role::Member(leader))));
        self.wait(ScheduledWait::Reply);
    }

    /// The server that acknowledges a write gets [`Role::Leader`].
    fn find_leader(&mut self) {
        self.complete(Decision::Write(0, None));
    }

    fn write_twice(&mut self, late_message: usize) {
        self.load.push(Decision::Write(0, Some(Role::Leader)));
        self.load.push(Decision::Write(1, Some(Role::Leader)));
        self.inject(InjectedFault::Message(late_message, LATE));
    }

    /// Crashes the first server while the answers to its request are in flight. It restarts before the request too, so
    /// that a counter in its memory has the same value both times.
    fn crash_before_answers(&mut self, request: Decision, steps: usize) {
        let server = self.servers[0];
        self.inject(InjectedFault::Reboot(Role::Member(server)));
        self.load.push(request);
        self.load.wait(ScheduledWait::Step, steps);
        if self.origin.kinds.contains(&SearchFault::Delay) {
            for peer in self.others(server) {
                self.inject(slow_link(peer, server));
            }
            self.wait(ScheduledWait::Units(1));
            self.load.push(Decision::Heal);
        }
        self.inject(InjectedFault::Crash(Role::Member(server)));
    }

    /// Crashes all servers, and restarts all but one. The first gets a head start, so it usually wins an election.
    fn restart_cluster(&mut self, first: usize, absent: usize) {
        for server in self.servers.clone() {
            self.inject(InjectedFault::Crash(Role::Member(server)));
        }
        // Messages in flight would tell the servers what they have forgotten.
        self.wait(ScheduledWait::Units(1));
        self.load.push(Decision::Restart(Role::Member(first)));
        let head_start = self.random.pick(&[2, 3, 3]);
        self.wait(ScheduledWait::Units(head_start));
        for server in self.others(first).into_iter().filter(|server| *server != absent) {
            self.load.push(Decision::Restart(Role::Member(server)));
        }
    }

    fn read_without(&mut self, server: Role) {
        self.load.push(Decision::RepairAll);
        self.inject(InjectedFault::Crash(server));
        self.complete(Decision::Read(1, None));
    }

    fn complete(&mut self, request: Decision) {
        self.load.push(request);
        self.wait(ScheduledWait::Answer);
    }

    fn wait(&mut self, wait: ScheduledWait) {
        self.load.wait(wait, 1);
    }

    /// Leaves out a fault that the search may not use.
    fn inject(&mut self, fault: InjectedFault) {
        if self.origin.kinds.contains(&fault.kind()) {
            self.load.inject(fault);
        }
    }

    fn inject_except(&mut self, spared: usize, fault: fn(Role) -> InjectedFault) {
        for server in self.others(spared) {
            self.inject(fault(Role::Member(server)));
        }
    }

    fn others(&self, server: usize) -> Vec<usize> {
        self.servers.iter().copied().filter(|other| *other != server).collect()
    }
}

fn repeating_link(from: usize, to: usize) -> InjectedFault {
    InjectedFault::SlowLink { from: Role::Member(from), to: peer_number(from, to), factor: 1, duplicates: true }
}

fn slow_link(from: usize, to: usize) -> InjectedFault {
    let to = peer_number(from, to);
    InjectedFault::SlowLink { from: Role::Member(from), to, factor: HELD_FACTOR, duplicates: false }
}

/// The number of `peer` among the members other than `server`.
fn peer_number(server: usize, peer: usize) -> usize {
    peer - usize::from(peer > server)
}
