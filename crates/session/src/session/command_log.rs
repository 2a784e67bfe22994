//! The commands that a session has recorded.

use std::ops::Deref;
use std::sync::Arc;

use replicarium_engine::notation::Names;
use replicarium_engine::world::{Command, FileRequest};
use replicarium_scenario::{Scenario, TimedCommand};

/// The recorded commands, sorted by time. Clones share them until one gets another command.
#[derive(Clone)]
pub(crate) struct CommandLog {
    commands: Arc<Vec<TimedCommand>>,
    /// The scenario's names, which leave the names of the written files as they are.
    names: Names,
}

impl CommandLog {
    pub fn new(scenario: &Scenario, commands: &[TimedCommand]) -> Self {
        let mut log = Self { commands: Arc::default(), names: scenario.names() };
        for timed in commands {
            log.push(timed.clone());
        }
        log
    }

    pub fn push(&mut self, timed: TimedCommand) {
        if let Command::Write { file, .. }
        | Command::ByClient { request: FileRequest::Write { file, .. }, .. }
        | Command::WithOptions { request: FileRequest::Write { file, .. }, .. } = &timed.command
        {
            self.names.keep_file_name(file);
        }
        Arc::make_mut(&mut self.commands).push(timed);
    }

    pub fn names(&self) -> &Names {
        &self.names
    }
}

impl Deref for CommandLog {
    type Target = [TimedCommand];

    fn deref(&self) -> &[TimedCommand] {
        &self.commands
    }
}
