//! The rules of the policy that are safe by default, so that a remedy can take back a change of them.

use replicarium_engine::replication::ControlPolicy;

/// Copies one rule from the second policy into the first.
type Reset = fn(&mut ControlPolicy, &ControlPolicy);

const RULES: [(&str, Reset); 9] = [
    ("successor", |policy, default| policy.successor = default.successor),
    ("after_restart", |policy, default| policy.after_restart = default.after_restart),
    ("keep_old_primary", |policy, default| policy.keep_old_primary = default.keep_old_primary),
    ("sync_replicas", |policy, default| policy.sync_replicas = default.sync_replicas),
    ("write_delay", |policy, default| policy.write_delay = default.write_delay),
    ("visible_before_ack", |policy, default| policy.visible_before_ack = default.visible_before_ack),
    ("serve_unconfirmed", |policy, default| policy.serve_unconfirmed = default.serve_unconfirmed),
    ("keep_diverged", |policy, default| policy.keep_diverged = default.keep_diverged),
    ("repair_after", |policy, default| policy.repair_after = policy.repair_after.min(default.repair_after)),
];

pub(super) fn changed_rules(policy: ControlPolicy) -> impl Iterator<Item = &'static str> {
    RULES.into_iter().map(|(name, _)| name).filter(move |name| with_default(policy, name) != policy)
}

pub(super) fn with_default(mut policy: ControlPolicy, rule: &str) -> ControlPolicy {
    if let Some((_, reset)) = RULES.iter().find(|(name, _)| *name == rule) {
        reset(&mut policy, &ControlPolicy::default());
    }
    policy
}
