//! Looks ahead into the recorded future by running a copy of the world, without changing the session.

use std::sync::Arc;

use replicarium_engine::sim::Time;
use replicarium_engine::world::{Command, World};
use replicarium_scenario::TimedCommand;

use crate::session::events::Events;
use crate::session::{EventList, Session};

/// A copy of a session's world that runs ahead with the recorded commands.
#[derive(Clone)]
pub(super) struct Ahead {
    /// The time at which it was copied.
    pub began: Time,
    pub world: World,
    events: Events,
    plan: Arc<[TimedCommand]>,
    planned: usize,
    commands: Vec<TimedCommand>,
    given: usize,
}

impl Ahead {
    pub fn new(session: &Session) -> Self {
        Self {
            began: session.now(),
            world: session.world.clone(),
            events: Events::default(),
            plan: Arc::clone(&session.plan),
            planned: session.planned,
            commands: session.commands[session.given..].to_vec(),
            given: 0,
        }
    }

    /// Advances to `until`, or until there are `most` new events. Returns whether `until` was reached.
    pub fn run(&mut self, until: Time, most: usize) -> bool {
        let enough = self.events().len() + most;
        while self.events().len() < enough {
            match self.next_command(until) {
                Some(at) if self.world.next_at().is_none_or(|next| next > at) => {
                    self.world.advance(at);
                    self.give();
                }
                _ if self.world.next_at().is_some_and(|next| next <= until) => self.world.step(),
                _ => {
                    self.world.advance(until);
                    return true;
                }
            }
            self.events.append(self.world.take_events());
        }
        false
    }

    /// The events since it was copied.
    pub fn events(&self) -> EventList<'_> {
        self.events.past()
    }

    fn next_command(&self, until: Time) -> Option<Time> {
        let at = |timed: &TimedCommand| Some(timed.at).filter(|at| *at <= until);
        let planned = self.plan.get(self.planned).and_then(at);
        let given = self.commands.get(self.given).and_then(at);
        match (planned, given) {
            (Some(planned), Some(given)) => Some(planned.min(given)),
            (planned, given) => planned.or(given),
        }
    }

    /// Applies the next command, in the same order as the session, so that the same planned commands are refused.
    fn give(&mut self) {
        let (planned, given) = (self.plan.get(self.planned), self.commands.get(self.given));
        let is_planned = match (planned, given) {
            (Some(planned), Some(given)) => planned.at <= given.at,
            (planned, _) => planned.is_some(),
        };
        let command: Option<Command> = if is_planned { planned } else { given }.map(|timed| timed.command.clone());
        if is_planned {
            self.planned += 1;
        } else {
            self.given += 1;
        }
        if let Some(command) = command {
            // A refused command changes nothing and produces no event here.
            let _ = self.world.apply(command);
        }
    }
}
