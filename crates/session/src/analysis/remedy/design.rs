//! A design with a trouble, and the fix that some changes of it amount to.

use std::collections::BTreeSet;
use std::sync::Arc;

use replicarium_engine::replication::{Failover, Policy, Roles};
use replicarium_engine::world::{Command, Placement};
use replicarium_scenario::{Scenario, TimedCommand};

use super::change::RemedyChange;
use super::change::copies::{number, servers_needed};
use super::fix::{Fix, Vocabulary};
use crate::session::Session;

#[derive(Clone, Debug)]
pub(crate) struct Design {
    pub scenario: Arc<Scenario>,
    /// The user's commands. Times count from the start, since a changed run may need longer for its opening.
    pub commands: Vec<TimedCommand>,
    /// The file in trouble. For a service, this is the file that it reads, or else its own name.
    pub file: String,
    pub service: Option<String>,
    vocabulary: Vocabulary,
}

impl Design {
    /// `subject` is the name of a file or a service in `session`.
    pub(crate) fn new(session: &Session, scenario: Arc<Scenario>, commands: Vec<TimedCommand>, subject: &str) -> Self {
        let service = session.world.describe_service(subject);
        let file = service.as_ref().and_then(|service| service.reads).map_or(subject, |file| session.file_name(file));
        let policy = policy_for(&scenario, scenario.settings.policy, file);
        let vocabulary = Vocabulary {
            names: session.names(),
            leader: policy.description().roles().unwrap_or(Roles::PRIMARY).leader,
            system: scenario.system().map(|configuration| configuration.system().title()),
            has_automatic_failover: policy.control.failover == Failover::Automatic,
        };
        Self { file: file.to_owned(), service: service.map(|service| service.name), scenario, commands, vocabulary }
    }

    pub(crate) fn has_file(&self) -> bool {
        self.service.as_ref() != Some(&self.file)
    }

    pub(super) fn all_commands(&self) -> impl Iterator<Item = &Command> + Clone {
        self.commands.iter().chain(&self.scenario.plan).map(|timed| &timed.command)
    }

    /// The fix with exactly these changes.
    pub(crate) fn fix(&self, changes: Vec<RemedyChange>) -> Fix {
        Fix { changes, vocabulary: self.vocabulary.clone() }
    }

    /// The fix that has these changes from the start of the run. If writes then need more servers, the cluster would give
    /// adjustable files more copies by itself, so the fix lists those too.
    pub(crate) fn fix_from_start(&self, changes: &[RemedyChange]) -> Fix {
        let mut fix = self.fix(changes.to_vec());
        let changed = fix.changed(&self.scenario).settings.policy;
        let mut weakest = self.scenario.settings.policy;
        for command in self.all_commands() {
            if let Command::SetPolicy { changes } = command {
                let mut policy = weakest;
                for change in changes {
                    change.apply(&mut policy);
                }
                weakest = weakest.weaker(policy);
            }
        }
        for (file, count) in self.adjustable_copies() {
            let [before, needed] =
                [weakest, changed].map(|policy| servers_needed(&policy_for(&self.scenario, policy, &file)));
            if needed <= before.max(count).max(fix.copies(&file).unwrap_or(0)) {
                continue;
            }
            let same_count = fix.changes.iter_mut().find_map(|change| match change {
                RemedyChange::Copies { files, copies } if *copies == needed => Some(files),
                _ => None,
            });
            match same_count {
                Some(files) => files.push(file),
                None => fix.changes.insert(0, RemedyChange::Copies { files: vec![file], copies: needed }),
            }
        }
        fix
    }

    /// Each number of copies that an adjustable file is ever given.
    fn adjustable_copies(&self) -> BTreeSet<(String, u8)> {
        let first = |file: &String, placement: &Placement| {
            let placement = self.scenario.settings.granted_placement(file, *placement);
            let count = number(placement.copies()).filter(|_| matches!(placement, Placement::Adjustable(_)))?;
            Some((file.clone(), count))
        };
        let later = self.all_commands().filter_map(|command| match &*command.plain() {
            Command::Write { file, placement, .. } => first(file, placement),
            Command::SetCopies { file, copies, .. } => Some((file.clone(), number(*copies)?)),
            _ => None,
        });
        let opening = self.scenario.files.iter().filter_map(|(file, _, placement)| first(file, placement));
        opening.chain(later).filter(|(file, _)| self.scenario.settings.can_adjust_copies(file)).collect()
    }
}

/// The policy whose `files` is the protocol of this file.
fn policy_for(scenario: &Scenario, mut policy: Policy, file: &str) -> Policy {
    policy.files = scenario.settings.protocols.get(file).copied().unwrap_or(policy.files);
    policy
}
