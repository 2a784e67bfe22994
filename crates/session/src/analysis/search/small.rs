//! The small cases: two requests at once, and one write with a fault at each of its steps and messages.
//!
//! The two requests go through each pair of up to five servers. The faults are a stalled disk, a crash or partition at
//! each step, and each message lost, late or repeated.

use super::fault::{ClientSide, Fate, InjectedFault};
use super::load::Load;
use super::origin::Origin;
use super::role::Role;
use super::schedule::{Decision, Schedule, ScheduleEnd, ScheduledWait, TargetFile};
use super::settings::SearchFault;
use super::trial::{ScheduleRun, steps};

/// The most steps and messages of the write, and the most servers, that get cases of their own.
const STEPS_LIMIT: usize = 40;
const SERVERS_LIMIT: usize = 5;

const WRITE: Decision = Decision::Write(0, None);
const ANSWER: Decision = Decision::Wait(ScheduledWait::Answer);

#[derive(Clone, Copy)]
pub(super) enum Case {
    /// A write and a second request, each through its server.
    Pair(Second, [Option<Role>; 2]),
    /// The fault comes after this many steps of the write.
    Fault(usize, InjectedFault),
}

#[derive(Clone, Copy)]
pub(super) enum Second {
    Write,
    WriteOfOtherFile,
    Delete,
    Read,
}

/// All cases of the first target, the simplest first.
pub(super) fn cases(origin: &Origin) -> Vec<Case> {
    let members = 0..origin.targets[0].roles.members.len().min(SERVERS_LIMIT);
    let mut cases = Vec::new();
    for second in [Second::Write, Second::WriteOfOtherFile, Second::Delete, Second::Read] {
        cases.push(Case::Pair(second, [None; 2]));
        if members.len() < 2 {
            continue;
        }
        for first in members.clone() {
            let through = |other| Case::Pair(second, [Some(Role::Member(first)), Some(Role::Member(other))]);
            cases.extend((first..members.end).map(through));
        }
    }
    let WriteSize { steps, messages } = measure_write(origin);
    let mut add = |step, fault: InjectedFault| {
        if origin.faults > 0 && origin.kinds.contains(&fault.kind()) {
            cases.push(Case::Fault(step, fault));
        }
    };
    for member in members.clone() {
        add(0, InjectedFault::Stall(Role::Member(member)));
    }
    let has_several = members.len() > 1 && origin.apart.is_none();
    if has_several {
        add(0, InjectedFault::StallAll);
    }
    let server = Role::Subject;
    let client = ClientSide::Both;
    for step in 1..=steps {
        add(step, InjectedFault::Reboot(server));
        add(step, InjectedFault::Crash(server));
        add(step, InjectedFault::Partition { server, peers: 0, client });
        if has_several {
            add(step, InjectedFault::RebootAll);
        }
    }
    for number in 0..messages {
        for fate in [Fate::Lost, Fate::Late(3), Fate::Repeated(3)] {
            add(0, InjectedFault::Message(number, fate));
        }
    }
    cases
}

/// The numbers of steps and of messages of a write without a fault.
pub(super) struct WriteSize {
    pub steps: usize,
    pub messages: usize,
}

pub(super) fn measure_write(origin: &Origin) -> WriteSize {
    let decisions = vec![WRITE, ANSWER, Decision::Wait(ScheduledWait::Units(1))];
    let ending = ScheduleEnd::Watch(origin.session.now());
    let mut trial = ScheduleRun::new(origin, Schedule { target: 0, decisions, ending }, None);
    while !trial.step(origin) {}
    let mut steps = 0;
    let mut messages = 0;
    let mut last = None;
    for event in trial.session.events().skip(origin.session.events().len()) {
        let is_step = steps::server_of(&event.kind, origin.targets[0].group).is_some();
        steps += usize::from(is_step && last.replace(event.at) != Some(event.at));
        messages += usize::from(steps::link_of(&event.kind).is_some());
    }
    WriteSize { steps: steps.min(STEPS_LIMIT), messages: messages.min(STEPS_LIMIT) }
}

impl Case {
    pub(super) fn schedule(self, origin: &Origin) -> Schedule {
        let mut load = Load::new(origin, 0);
        match self {
            Self::Pair(second, [first, via]) => {
                load.push(Decision::Write(0, first));
                if matches!(second, Second::WriteOfOtherFile) {
                    load.choose_file(TargetFile::Other);
                }
                load.push(match second {
                    Second::Write | Second::WriteOfOtherFile => Decision::Write(1, via),
                    Second::Delete => Decision::Delete(1, via),
                    Second::Read => Decision::Read(1, via),
                });
                load.wait(ScheduledWait::Units(3), 1);
            }
            Self::Fault(steps, fault) => {
                load.push(WRITE);
                load.wait(ScheduledWait::Step, steps);
                load.inject(fault);
                if let InjectedFault::Message(..) = fault {
                    // Only a later write shows what a message has done.
                    load.push(Decision::Write(1, None));
                    load.push(ANSWER);
                } else {
                    load.wait(ScheduledWait::Units(2), 1);
                    load.read_everywhere();
                }
                // Only a crash shows what a disk has missed.
                if fault.kind() == SearchFault::Stall && origin.kinds.contains(&SearchFault::Crash) {
                    load.inject(InjectedFault::RebootAll);
                }
            }
        }
        load.finish(ScheduleEnd::Probe)
    }
}
