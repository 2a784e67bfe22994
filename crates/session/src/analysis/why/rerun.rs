//! A run repeated without some of its commands, to see whether a file is still lost.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::check::Verdict;
use replicarium_engine::sim::Time;
use replicarium_engine::world::World;
use replicarium_scenario::TimedCommand;

use super::Trouble;
use crate::analysis::audit::probe::Settling;

/// How many steps a world takes before the caller can do something else.
const STEPS_AT_ONCE: usize = 100;

/// It runs a bare world, since it needs neither the events nor the invariants of a session.
#[derive(Clone, Debug)]
pub(super) struct Rerun {
    world: World,
    commands: Arc<[TimedCommand]>,
    /// The index of the next command.
    next: usize,
    omitted: BTreeSet<usize>,
    end: Time,
    settling: Option<Settling>,
}

impl Rerun {
    pub(super) fn new(world: World, commands: Arc<[TimedCommand]>, end: Time) -> Self {
        Self { world, commands, next: 0, omitted: BTreeSet::new(), end, settling: None }
    }

    /// A copy that continues without the commands at these indices.
    pub(super) fn without(&self, omitted: BTreeSet<usize>) -> Self {
        Self { omitted, ..self.clone() }
    }

    pub(super) fn next_index(&self) -> usize {
        self.next
    }

    pub(super) fn event_count(&self) -> u64 {
        self.world.event_count()
    }

    /// The command that the next step gives, if it gives one.
    pub(super) fn due(&self) -> Option<&TimedCommand> {
        self.commands.get(self.next).filter(|timed| self.has_reached(timed.at))
    }

    /// Does a little of the work. Returns whether the file is lost, once that is known.
    pub(super) fn step(&mut self, file: &str, trouble: Trouble) -> Option<bool> {
        if let Some(settling) = &mut self.settling {
            return settling.step(&mut self.world).then(|| self.is_lost(file, trouble));
        }
        let next = self.commands.get(self.next);
        let until = next.map_or(self.end, |timed| timed.at);
        if !self.has_reached(until) {
            self.advance_towards(until);
        } else if let Some(timed) = next {
            if !self.omitted.contains(&self.next) {
                // A refusal is expected here: a server that never crashed can't restart.
                let _ = self.world.apply(timed.command.clone());
            }
            self.next += 1;
        } else if self.is_lost(file, trouble) {
            return Some(true);
        } else {
            // A loss that is only delayed is not prevented.
            self.world.silence_clients();
            self.settling = Some(Settling::new(&self.world));
        }
        None
    }

    fn has_reached(&self, time: Time) -> bool {
        self.world.now() >= time && self.world.next_at().is_none_or(|at| at > time)
    }

    fn advance_towards(&mut self, until: Time) {
        for _ in 0..STEPS_AT_ONCE {
            if self.world.next_at().is_none_or(|at| at > until) {
                self.world.advance(until);
                break;
            }
            self.world.step();
        }
        self.world.drop_events();
    }

    fn is_lost(&self, name: &str, trouble: Trouble) -> bool {
        let file = self.world.files().find(|file| self.world.file_name(*file) == name);
        file.is_some_and(|file| match self.world.ledger_row(file).verdict {
            Verdict::LostAcknowledged => true,
            Verdict::LostUnacknowledged => trouble == Trouble::LostUnacknowledged,
            _ => false,
        })
    }
}
