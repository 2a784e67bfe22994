//! A schedule is a list of decisions. They wait for events and name servers by role, so a schedule keeps its meaning
//! when a decision is removed.

use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;

use super::fault::InjectedFault;
use super::role::Role;
use crate::analysis::experiment::moment::WritePhase;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Decision {
    Wait(ScheduledWait),
    Inject(InjectedFault),
    /// A client, counted from 0, writes the file or calls the service. With a role, it asks only that server.
    Write(usize, Option<Role>),
    Read(usize, Option<Role>),
    Delete(usize, Option<Role>),
    /// The following requests are for this file, if the target has it.
    UseFile(TargetFile),
    /// Restores all links.
    Heal,
    Restart(Role),
    /// Ends the oldest fault.
    RepairOldest,
    RepairAll,
    /// A command of an earlier trial.
    Repeat(Command),
}

/// One of a target's two files.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TargetFile {
    Main,
    /// The second file, which only loads use.
    Other,
}

/// Each wait has a time limit, so it ends even if its event never comes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ScheduledWait {
    /// For the next moment of any kind.
    AnyMoment,
    For(WritePhase),
    /// Until a server has next handled something that is not routine. If the last such wait timed out, it ends at once.
    Step,
    /// Until the last request has ended.
    Answer,
    /// Until the server of the last request has answered or refused it, but not for long.
    Reply,
    /// Until the next fault is allowed, if faults must be apart.
    NextFault,
    Units(u64),
    /// Until the file has a leader that is ready, if it needs one.
    Recovery,
    Until(Time),
}

/// What follows the last decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ScheduleEnd {
    /// End all faults, and check that the file can be written and read.
    Probe,
    /// Only let time pass, until the failure shows or this time is reached.
    Watch(Time),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Schedule {
    /// The index of the origin's target.
    pub target: usize,
    pub decisions: Vec<Decision>,
    pub ending: ScheduleEnd,
}
