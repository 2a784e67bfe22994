//! The settings and commands that an exercise allows, and its limits.

use replicarium_engine::sim::{Span, Time};
use replicarium_engine::text::{counted, quoted};
use replicarium_engine::world::Command;
use replicarium_scenario::{Override, Scenario, TimedCommand, command_text, modern_key};

/// The settings and commands that a learner may use.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Allowed {
    /// The allowed settings: a key such as `protocol.acks`, or a prefix such as `policy`.
    pub settings: Vec<String>,
    /// The commands, by their names in `[[at]]`, such as `kill`.
    pub commands: Vec<String>,
    /// Why everything else is locked. Shown beside the locked controls.
    pub because: String,
}

/// Upper limits on an attempt. An attempt that exceeds one is not graded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Limits {
    /// The maximum number of faults.
    pub faults: Option<u32>,
    /// The maximum number of commands, including faults.
    pub commands: Option<u32>,
    /// The maximum number of changed settings.
    pub settings: Option<u32>,
    /// The maximum number of servers, including added ones.
    pub servers: Option<u32>,
    /// The deadline for commands, counted from when the learner enters.
    pub time: Option<Span>,
}

/// Why an attempt is not graded.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct NotAllowed(pub String);

impl Allowed {
    /// Whether this setting may be changed.
    #[must_use]
    pub fn allows_setting(&self, key: &str) -> bool {
        let key = modern_key(key);
        self.settings.iter().any(|allowed| {
            let rest = key.strip_prefix(&*modern_key(allowed));
            // Allowing `policy` also allows every key under `protocol`.
            rest.is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
                || (allowed == "policy" && key.starts_with("protocol."))
        })
    }

    /// Whether a command of this name may be given.
    #[must_use]
    pub fn allows_command(&self, name: &str) -> bool {
        self.commands.iter().any(|allowed| allowed == name)
    }

    /// Checks that an attempt uses only what is allowed, and stays within the limits.
    ///
    /// # Errors
    /// Names the first violation and the reason.
    pub fn check(
        &self,
        limits: Limits,
        scenario: &Scenario,
        overrides: &[Override],
        commands: &[TimedCommand],
    ) -> Result<(), NotAllowed> {
        for one in overrides {
            if !self.allows_setting(&one.key) {
                return Err(self.refusal(&format!("the setting {} is locked", quoted(&one.key))));
            }
        }
        for timed in commands {
            let name = name_of(&timed.command);
            if !self.allows_command(&name) {
                return Err(self.refusal(&format!("the command {name} is locked")));
            }
            if let Some(most) = limits.time.filter(|most| timed.at.since(Time::ZERO) > *most) {
                let at = timed.at;
                let most = Time::ZERO + most;
                return Err(NotAllowed(format!("commands may be given up to {most} here, not at {at}")));
            }
            if timed.at.as_micros() > scenario.until.as_micros() {
                return Err(NotAllowed(format!(
                    "the command {name} comes at {}, after the end of the run at {}",
                    timed.at,
                    Time::ZERO + scenario.until
                )));
            }
        }
        let count = |is: fn(&Command) -> bool| commands.iter().filter(|timed| is(&timed.command)).count();
        let servers = scenario.settings.servers.len() + count(Command::adds_server);
        for (what, used, most) in [
            ("fault", count(Command::is_fault), limits.faults),
            ("command", commands.len(), limits.commands),
            ("setting", overrides.len(), limits.settings),
            ("server", servers, limits.servers),
        ] {
            if let Some(most) = most.filter(|most| used > *most as usize) {
                let most = counted(most.into(), what);
                return Err(NotAllowed(format!("at most {most} may be used here, not {used}")));
            }
        }
        Ok(())
    }

    fn refusal(&self, what: &str) -> NotAllowed {
        match self.because.trim().trim_end_matches('.') {
            "" => NotAllowed(what.to_owned()),
            because => NotAllowed(format!("{what}: {because}")),
        }
    }
}

/// A command's name in the file format. Random faults have no command syntax, and are named `chaos`.
#[must_use]
pub fn name_of(command: &Command) -> String {
    let text = command_text(command).unwrap_or_else(|| "chaos = {}".to_owned());
    text.split(" = ").next().unwrap_or_default().to_owned()
}

/// Whether a command only tests a design, and doesn't change it.
#[must_use]
pub fn is_test(command: &Command) -> bool {
    !matches!(
        command,
        Command::AddServer { .. }
            | Command::AddServerToTier { .. }
            | Command::PlaceCoordinator { .. }
            | Command::RemoveServer { .. }
            | Command::SetPolicy { .. }
            | Command::SetInstances { .. }
            | Command::SetService { .. }
    )
}
