//! A run repeated without some of its commands, to see whether an outcome is still there.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::sim::{DiskCondition, Time};
use replicarium_engine::world::{Command, Event};
use replicarium_scenario::TimedCommand;

use super::minimal::Fate;
use crate::analysis::experiment::settling::Settling;
use crate::session::Session;
use crate::session::stride::Stride;

/// Looks for an outcome of the original run in a rerun.
pub(super) trait Judge {
    /// None while the rerun has to continue for an answer.
    fn fate(&self, rerun: &Session) -> Option<Fate>;

    /// Whether a rerun without the outcome has to settle first, because an outcome that is only delayed is not prevented.
    fn may_come_later(&self) -> bool {
        false
    }

    /// Whether a rerun has to check the invariants, which makes it slower.
    fn needs_invariants(&self) -> bool {
        false
    }
}

#[derive(Clone, Debug)]
pub(super) struct Rerun {
    session: Session,
    commands: Arc<[TimedCommand]>,
    /// The index of the next command.
    next: usize,
    omitted: BTreeSet<usize>,
    end: Time,
    stride: Stride,
    settling: Option<Settling>,
}

/// What one step of a rerun did.
pub(super) enum Advance {
    TimePassed,
    /// The first event of the command, unless it was omitted or refused.
    Applied(Option<Event>),
    Ended(Fate),
    /// The run has reached its size limit.
    Full,
}

impl Rerun {
    /// `session` is at its start, and has no plan of its own.
    pub(super) fn new(session: Session, commands: Arc<[TimedCommand]>, end: Time) -> Self {
        Self { session, commands, next: 0, omitted: BTreeSet::new(), end, stride: Stride::default(), settling: None }
    }

    /// A copy that continues without the commands at these indices.
    pub(super) fn without(&self, omitted: BTreeSet<usize>) -> Self {
        Self { omitted, ..self.clone() }
    }

    pub(super) fn next_index(&self) -> usize {
        self.next
    }

    pub(super) fn event_count(&self) -> u64 {
        self.session.world.event_count()
    }

    /// The command that the next step applies, if any.
    pub(super) fn due(&self) -> Option<&TimedCommand> {
        self.commands.get(self.next).filter(|timed| timed.at <= self.session.now())
    }

    /// Does one small unit of work.
    pub(super) fn step(&mut self, judge: &dyn Judge) -> Advance {
        if let Some(settling) = &mut self.settling {
            let has_settled = settling.step(&mut self.session.world);
            let fate = has_settled.then(|| judge.fate(&self.session).unwrap_or(Fate::Prevented));
            return fate.map_or(Advance::TimePassed, Advance::Ended);
        }
        if let Some(TimedCommand { command, .. }) = self.due().cloned() {
            let is_given = !self.omitted.contains(&self.next);
            let command = self.without_omitted_disk_faults(command);
            self.next += 1;
            // A refusal is expected here: a server that never crashed can't restart.
            return Advance::Applied(is_given.then(|| self.session.try_command(command)).flatten());
        }
        let until = self.commands.get(self.next).map_or(self.end, |timed| timed.at.min(self.end));
        if self.session.now() < until {
            return self.advance_towards(until);
        }
        self.session.finish_moment();
        match judge.fate(&self.session) {
            // The operation takes longer in this run, so later commands may decide it.
            None => self.end = self.end + self.session.settings().timing().units(1),
            Some(Fate::Prevented) if judge.may_come_later() => {
                self.session.world.silence_clients();
                self.settling = Some(Settling::new(&self.session.world));
            }
            Some(fate) => return Advance::Ended(fate),
        }
        Advance::TimePassed
    }

    /// A command sets a disk's whole condition, so one that adds a second fault repeats the first. That repetition must
    /// not bring back a fault that this run omits.
    fn without_omitted_disk_faults(&self, command: Command) -> Command {
        let Command::SetDisk { server, condition: DiskCondition { full: true, slow_factor: 2.. } } = command else {
            return command;
        };
        let mut original = DiskCondition::default();
        let mut actual = original;
        for (index, timed) in self.commands[..=self.next].iter().enumerate() {
            if let Command::SetDisk { server: target, condition } = timed.command
                && target == server
            {
                if !self.omitted.contains(&index) {
                    actual = same_change(original, condition, actual);
                }
                original = condition;
            }
        }
        Command::SetDisk { server, condition: actual }
    }

    fn advance_towards(&mut self, until: Time) -> Advance {
        if self.session.check_room().is_err() {
            return Advance::Full;
        }
        let before = self.session.events().len();
        self.session.advance(self.stride.next_stop(self.session.now(), until));
        self.stride.adapt(self.session.events().len() - before);
        Advance::TimePassed
    }
}

/// What becomes of the `actual` disk, if the original one went from `before` to `after`.
fn same_change(before: DiskCondition, after: DiskCondition, actual: DiskCondition) -> DiskCondition {
    let is_speed_changed = after.slow_factor != before.slow_factor;
    if before.full && after.full && is_speed_changed && after.slow_factor > 1 {
        DiskCondition { full: actual.full, ..after }
    } else if !before.full && after.full && !is_speed_changed {
        DiskCondition { full: true, ..actual }
    } else {
        after
    }
}
