//! What the analyses need to repeat a run.

use std::collections::BTreeSet;

use replicarium_engine::sort;
use replicarium_engine::world::{Command, Event};
use replicarium_scenario::TimedCommand;

use super::Session;

impl Session {
    /// Every command so far from the plan, chaos and the user, in time order. Chaos appears as the faults it generated.
    pub(crate) fn command_history(&self) -> Vec<TimedCommand> {
        let all = self.plan[..self.planned].iter().chain(self.live_chaos.given()).chain(&self.commands[..self.given]);
        let is_plain = |timed: &&TimedCommand| !matches!(timed.command, Command::BeginChaos { .. } | Command::EndChaos);
        let mut all: Vec<TimedCommand> = all.filter(is_plain).cloned().collect();
        sort::by_key(&mut all, |timed| timed.at);
        all
    }

    /// Stops saving worlds and checking invariants.
    pub(super) fn become_experiment(&mut self) {
        self.saved.save_only_at(BTreeSet::new());
        self.observer.skips_checks = true;
    }

    /// Runs everything that is due at the current time.
    pub(crate) fn finish_moment(&mut self) {
        self.advance_without_saving(self.now());
    }

    /// Applies a command and returns its first event; none if the world refuses it.
    pub(crate) fn try_command(&mut self, command: Command) -> Option<Event> {
        self.finish_moment();
        let before = self.events().len();
        self.apply(command).ok()?;
        self.events().get(before)
    }
}
