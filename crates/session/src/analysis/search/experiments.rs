//! The end of a search that has found nothing: its single faults go through the experiment, as in the audit.

use std::ops::ControlFlow;

use replicarium_engine::sim::Span;
use replicarium_engine::world::Command;

use super::fault::{Cluster, InjectedFault, destroys_data, is_counted};
use super::origin::Origin;
use super::schedule::{Decision, Schedule, ScheduleEnd, ScheduledWait};
use super::settings::{SearchFault, SearchGoal};
use super::space::single_faults;
use crate::analysis::experiment::{Failure, LossSearch, Onsets, Trial};

const KINDS: [SearchFault; 5] =
    [SearchFault::DiskLoss, SearchFault::Crash, SearchFault::PowerCut, SearchFault::Pause, SearchFault::Partition];

pub(super) struct Experiments {
    /// The indexes of the targets that are left. The current one is last.
    targets: Vec<usize>,
    search: Option<LossSearch>,
    /// Whether there are any experiments to run.
    pub are_due: bool,
}

impl Experiments {
    pub(super) fn new(origin: &Origin) -> Self {
        let has_faults = origin.faults > 0 && origin.kinds.iter().any(|kind| KINDS.contains(kind));
        let is_wanted = origin.runs_experiments && has_faults && origin.goals.contains(&SearchGoal::LostWrite);
        let targets =
            (0..origin.targets.len()).rev().filter(|index| is_wanted && origin.targets[*index].file.is_some());
        let targets: Vec<usize> = targets.collect();
        Self { are_due: !targets.is_empty(), targets, search: None }
    }

    pub(super) fn have_ended(&self) -> bool {
        self.targets.is_empty()
    }

    /// Does one small unit of work. Returns a schedule that repeats a trial which has lost a write.
    pub(super) fn step(&mut self, origin: &Origin) -> Option<Schedule> {
        let target = *self.targets.last()?;
        let is_within_limits = |trial: &Trial| {
            let count =
                |matches: fn(&_) -> bool| trial.commands(0..usize::MAX).filter(|timed| matches(&timed.command)).count();
            let lags =
                if origin.counts_lag_once { count(|command| matches!(command, Command::CutOneWay { .. })) } else { 0 };
            count(is_counted) - lags.saturating_sub(1) <= origin.faults && count(destroys_data) <= origin.lost_disks
        };
        let search = self.search.get_or_insert_with(|| begin(origin, target));
        let ControlFlow::Break(found) = search.step(is_within_limits) else { return None };
        let Some(trial) = found else {
            self.search = None;
            self.targets.pop();
            return None;
        };
        let commands = trial.commands(0..usize::MAX);
        let decisions = commands
            .flat_map(|timed| [Decision::Wait(ScheduledWait::Until(timed.at)), Decision::Repeat(timed.command)]);
        Some(Schedule { target, decisions: decisions.collect(), ending: ScheduleEnd::Watch(trial.world.now()) })
    }
}

impl Origin {
    /// Whether the experiments let replicas lag.
    pub(super) fn may_lag(&self) -> bool {
        self.kinds.iter().any(|kind| matches!(kind, SearchFault::Delay | SearchFault::Partition))
    }
}

fn begin(origin: &Origin, index: usize) -> LossSearch {
    let world = &origin.session.world;
    let target = &origin.targets[index];
    let cluster = Cluster { world, roles: &target.roles, zones: &origin.zones, file: &target.name };
    let failure = |fault: InjectedFault| {
        let commands = fault.commands(&cluster)?.into_iter().map(|command| (Span::ZERO, command)).collect();
        Some(Failure::from_commands(world, commands, if origin.may_lag() { Onsets::Lagging } else { Onsets::Ack }))
    };
    let faults = single_faults(origin, target).into_iter().chain([InjectedFault::PowerCutEverywhere]);
    let faults = faults.filter(|fault| KINDS.contains(&fault.kind()) && origin.kinds.contains(&fault.kind()));
    LossSearch::new(world, &target.name, faults.filter_map(failure).collect())
}
