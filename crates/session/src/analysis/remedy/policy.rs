//! The policy in force at a point in a run. An operator may have changed it since.

use replicarium_engine::replication::Policy;
use replicarium_engine::sim::{EventId, FileId};
use replicarium_engine::world::EventKind;

use crate::session::Session;

/// The policy in force for a file just after an event.
pub(crate) fn policy_at(session: &Session, file: FileId, at: EventId) -> Policy {
    policy_of(session, session.world.file_name(file), at)
}

/// Like `policy_at`, but by name. The result's `files` is the protocol that this file uses.
fn policy_of(session: &Session, file: &str, at: EventId) -> Policy {
    let settings = &session.scenario.settings;
    let mut policy = settings.policy;
    policy.files = settings.protocols.get(file).copied().unwrap_or(policy.files);
    for event in session.events().up_to(at).incidents() {
        if let EventKind::PolicyChanged { changes } = &event.kind {
            for change in changes {
                change.apply(&mut policy);
            }
        }
    }
    policy
}

/// The weakest value of each rule that applied to a file from an event until now. Any of them may have caused the
/// problem.
pub(super) fn weakest_since(session: &Session, file: &str, since: EventId) -> Policy {
    let mut now = policy_of(session, file, since);
    let mut weakest = now;
    for event in session.events().after(since).incidents() {
        if let EventKind::PolicyChanged { changes } = &event.kind {
            for change in changes {
                change.apply(&mut now);
            }
            weakest = weakest.weaker(now);
        }
    }
    weakest
}

#[cfg(test)]
mod tests {
    use replicarium_engine::replication::primary_replica::SettingChange;
    use replicarium_engine::replication::{Acks, PolicyChange};
    use replicarium_engine::sim::Span;
    use replicarium_engine::world::Command;
    use replicarium_scenario::Scenario;

    use super::*;

    const FILE: &str = "notes.txt";

    #[test]
    fn the_weakest_policy_covers_only_rules_in_force_since_the_event() {
        let mut session = Session::new(Scenario::by_slug("three-copies").expect("the scenario is built in"), 61);
        let mut set = |change: PolicyChange| {
            session.advance(session.now() + Span::from_millis(10));
            session.apply(Command::SetPolicy { changes: vec![change] }).expect("the policy changes");
            session.events().last_id().expect("there are events")
        };
        let beginning = EventId(1);
        set(PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::None)));
        let stricter = set(PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::Count(2))));
        set(PolicyChange::PrimaryReplica(SettingChange::Fencing(false)));
        let last = set(PolicyChange::PrimaryReplica(SettingChange::Acks(Acks::All)));
        let rules = |since| {
            let terms = weakest_since(&session, FILE, since).promises().acks;
            (terms.by, terms.is_fenced)
        };
        assert_eq!(rules(beginning), (Acks::None, false));
        assert_eq!(rules(stricter), (Acks::Count(2), false));
        assert_eq!(rules(last), (Acks::All, false));
        assert_eq!(weakest_since(&session, FILE, last), policy_of(&session, FILE, last));
    }
}
