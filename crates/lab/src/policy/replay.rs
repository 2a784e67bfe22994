//! The user's commands, for a run with other settings.

use replicarium_engine::replication::PolicyChange;
use replicarium_engine::sim::Time;
use replicarium_engine::world::Command;
use replicarium_scenario::TimedCommand;
use replicarium_session::Session;

use super::protocol;

/// The commands to replay under other settings, with times relative to the run's start. Policy changes to the keys in
/// `changes` are dropped, because the new values apply from the start. So are those of a protocol that is replaced.
pub(crate) fn commands_to_replay(
    old: &Session,
    given: &[TimedCommand],
    changes: &[(String, String)],
) -> Vec<TimedCommand> {
    let is_new = |rule: &PolicyChange| {
        let is_of_protocol = rule.key().starts_with("protocol.");
        changes.iter().any(|(key, _)| *key == rule.key() || (is_of_protocol && key == protocol::KEY))
    };
    let again = |timed: &TimedCommand| {
        let command = match timed.command.clone() {
            Command::SetPolicy { changes } => {
                let changes: Vec<PolicyChange> = changes.into_iter().filter(|rule| !is_new(rule)).collect();
                if changes.is_empty() {
                    return None;
                }
                Command::SetPolicy { changes }
            }
            command => command,
        };
        Some(TimedCommand { at: Time::ZERO + timed.at.since(old.start()), command })
    };
    given.iter().filter_map(again).collect()
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use replicarium_scenario::{Scenario, command_from_text};
    use replicarium_session::Opening;

    use super::*;

    #[test]
    fn commands_are_replayed_under_other_settings() {
        let mut old = Session::new(&Scenario::all()[0], 61);
        old.advance(old.start() + replicarium_engine::sim::Span::from_millis(500));
        old.apply(Command::Kill { server: replicarium_engine::sim::ServerId(1) }).unwrap();
        old.advance(old.start() + replicarium_engine::sim::Span::from_millis(900));
        let rule = command_from_text("policy = { acks = 2, fencing = false }", 0).unwrap();
        old.apply(rule).unwrap();
        let scenario = Arc::new(old.scenario().set("protocol.acks", "1").unwrap());
        let commands = commands_to_replay(&old, old.commands(), &[("protocol.acks".to_owned(), "1".to_owned())]);
        assert_eq!(commands.len(), 2);
        assert!(matches!(&commands[1].command, Command::SetPolicy { changes } if changes.len() == 1));
        let opened = Opening::like(&scenario, old.seed(), commands).go_on(|| true).unwrap().unwrap();
        assert_eq!((opened.given, opened.refused), (2, 0));
        assert_eq!((opened.session.now(), opened.session.commands().len()), (opened.session.start(), 2));
    }
}
