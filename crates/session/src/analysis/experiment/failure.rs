//! A failure: its faults, when they may strike, and what an operator does about them.

use replicarium_engine::check::Oracle as _;
use replicarium_engine::sim::{ServerId, Span};
use replicarium_engine::world::{Command, World};

use super::repair::repair_of_link;
use super::settling::{settling_limit, settling_time};
use super::trial::Action;

/// When a failure strikes. Each choice includes those before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Onsets {
    /// At the ack of a write.
    Ack,
    /// Also while the replicas lag.
    Lagging,
    /// Also at each earlier moment of the write.
    EveryMoment,
}

#[derive(Clone, Debug)]
pub(crate) struct Failure {
    /// What happens before the writes under test.
    pub before: Vec<Action>,
    /// The ways in which it can go, from the first fault to the end.
    pub courses: Vec<Vec<Action>>,
    /// The servers that it stops or cuts off.
    pub hit: Vec<ServerId>,
    pub onsets: Onsets,
}

impl Failure {
    /// Faults that last until the cluster has settled.
    pub(crate) fn lasting(mut faults: Vec<Action>, hit: Vec<ServerId>, onsets: Onsets) -> Self {
        faults.push(Action::Settle);
        Self { before: Vec::new(), courses: vec![faults], hit, onsets }
    }

    /// Lasting faults that are given as commands, each after a wait.
    pub(crate) fn from_commands(world: &World, commands: Vec<(Span, Command)>, onsets: Onsets) -> Self {
        let mut after = world.clone();
        let mut hit = Vec::new();
        for (_, command) in &commands {
            if after.apply(command.clone()).is_ok() {
                let is_hit = |&server: &ServerId| {
                    *command == Command::Wipe { server } || world.is_up(server) && !after.is_up(server)
                };
                hit.extend(world.servers().filter(is_hit));
            }
        }
        let actions = |(wait, command)| [Action::Wait(wait), Action::Apply(vec![command], String::new())];
        Self::lasting(commands.into_iter().flat_map(actions).collect(), hit, onsets)
    }

    /// Ends all its faults once the cluster has settled.
    pub(crate) fn with_recovery(mut self, world: &World) -> Self {
        let pause = settling_time(world).min(settling_limit(world));
        for course in &mut self.courses {
            let faults = course
                .iter()
                .flat_map(|action| if let Action::Apply(commands, _) = action { &commands[..] } else { &[] });
            let mut repairs: Vec<Command> =
                faults.filter_map(|fault| repair_of_link(fault).or_else(|| fault.repair())).collect();
            repairs.retain(|repair| {
                !matches!(repair, Command::Restart { .. } | Command::Resume { .. } | Command::ZoneReturn { .. })
            });
            let repair = Action::Apply(repairs, String::new());
            course.extend([Action::Check, Action::EndLag, repair, Action::Recover(Some(pause)), Action::Settle]);
        }
        self
    }
}
