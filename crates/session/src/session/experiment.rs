//! What the analyses need to repeat a run.

use std::collections::BTreeSet;

use replicarium_engine::sim::Time;
use replicarium_engine::world::{Command, Event, EventKind};
use replicarium_scenario::TimedCommand;

use super::Session;

impl Session {
    /// Every command so far from the plan, chaos and the user, in time order. Chaos appears as the faults it generated.
    #[doc(hidden)]
    #[must_use]
    pub fn command_history(&self) -> Vec<TimedCommand> {
        self.commands_with(self.plan[..self.planned].iter())
    }

    /// Like [`Self::command_history`], without the planned commands that were refused.
    pub(crate) fn accepted_commands(&self) -> Vec<TimedCommand> {
        let is_accepted = |index: &usize| self.refused.binary_search_by_key(index, |refusal| refusal.index).is_err();
        self.commands_with((0..self.planned).filter(is_accepted).map(|index| &self.plan[index]))
    }

    fn commands_with<'a>(&'a self, planned: impl Iterator<Item = &'a TimedCommand>) -> Vec<TimedCommand> {
        let all = planned.chain(self.live_chaos.given()).chain(&self.commands[..self.given]);
        let is_plain = |timed: &&TimedCommand| {
            !matches!(timed.command, Command::BeginChaos { .. } | Command::EndChaos | Command::EndPlan)
        };
        let mut all: Vec<TimedCommand> = all.filter(is_plain).cloned().collect();
        all.sort_by_key(|timed| timed.at);
        all
    }

    /// Stops saving worlds and checking invariants.
    pub(crate) fn become_experiment(&mut self) {
        self.saved.save_only_at(BTreeSet::new());
        self.observer.skips_checks = true;
    }

    /// From now on no killed instance is replaced. No command records this, so use it only in a copy that is not kept.
    #[doc(hidden)]
    pub fn stop_replacing_instances(&mut self) {
        self.world.stop_replacing_instances();
    }

    /// Stops saving worlds and measuring, but still checks invariants.
    pub(crate) fn become_trial(&mut self) {
        self.finish_moment();
        self.saved.save_only_at(BTreeSet::new());
        self.observer.meter = None;
    }

    /// Runs a trial that has no commands left, up to `limit` or for about `steps` world steps. It stops earlier, at the
    /// end of a moment, if `is_awaited` accepts one of its events, and returns whether it did.
    pub(crate) fn run_until(
        &mut self,
        limit: Time,
        steps: usize,
        mut is_awaited: impl FnMut(&EventKind) -> bool,
    ) -> bool {
        let mut until = limit;
        let mut has_come = false;
        let mut done = 0;
        while let Some(next) = self.world.next_at().filter(|at| *at <= until) {
            if done >= steps && next > self.now() {
                until = self.now();
                break;
            }
            let seen = self.world.fresh_events().len();
            self.world.step();
            self.observer.observe(&self.world);
            for event in &self.world.fresh_events()[seen..] {
                if is_awaited(&event.kind) {
                    (until, has_come) = (event.at, true);
                }
            }
            done += 1;
        }
        self.world.advance(until);
        self.take_events();
        self.end = until;
        has_come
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
