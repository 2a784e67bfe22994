//! The settings for writes that the front page shows: whether they wait for acks, and whatever a fix has changed.

use replicarium_engine::replication::{Acks, Policy, PolicyChange};
use replicarium_engine::world::Command;
use replicarium_session::Session;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WriteRules {
    pub waits_for_acks: bool,
    /// Turns the switch over.
    pub toggle: Command,
    pub changed: Vec<ChangedRule>,
}

/// A setting that differs from the scenario's.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ChangedRule {
    pub label: String,
    pub reset: Command,
}

pub fn waits_for_acks(policy: &Policy) -> bool {
    policy.promises().acks.by != Acks::None
}

fn is_of_switch(change: PolicyChange) -> bool {
    [true, false].map(Policy::ack_change).contains(&change)
}

/// Whether a command turns the switch.
pub fn is_toggle(command: &Command) -> bool {
    matches!(command, Command::SetPolicy { changes } if changes.iter().all(|change| is_of_switch(*change)))
}

impl WriteRules {
    /// None under a protocol that has no such switch.
    pub(super) fn from_session(session: &Session) -> Option<Self> {
        let policy = &session.settings().policy;
        let original = &session.scenario().settings.policy;
        if policy.files != Policy::default().files {
            return None;
        }
        let waits_for_acks = waits_for_acks(policy);
        let changed = |name| {
            let present = policy.change(name).filter(|present| !is_of_switch(*present))?;
            let reset = original.change(name)?;
            let mut without = *policy;
            reset.apply(&mut without);
            let needed = policy.promises().acks.in_sync_min;
            let label = if needed == without.promises().acks.in_sync_min {
                format!("Set {}", present.describe())
            } else {
                format!("Writes need {needed} copies")
            };
            Some(ChangedRule { label, reset: Command::SetPolicy { changes: vec![reset] } })
        };
        Some(Self {
            waits_for_acks,
            toggle: Command::SetPolicy { changes: vec![Policy::ack_change(!waits_for_acks)] },
            changed: policy.changed_names(original).into_iter().filter_map(changed).collect(),
        })
    }

    pub(super) fn commands(&self) -> impl Iterator<Item = Command> {
        self.changed.iter().map(|rule| rule.reset.clone()).chain([self.toggle.clone()])
    }
}
