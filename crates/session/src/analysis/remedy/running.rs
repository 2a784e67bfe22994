//! Changes that are made by commands in a running cluster: more copies or instances, the servers for them, shared load,
//! and one safer rule.

use replicarium_engine::check::CopyHealth;
use replicarium_engine::replication::{CopyCount, counted};
use replicarium_engine::sim::{FileId, NodeId, ServerId};
use replicarium_engine::text::{listed, shortened};
use replicarium_engine::world::ledger::{LedgerRow, Verdict};
use replicarium_engine::world::{Command, ServerStatus, ServerView, ServiceDescription, ServiceOption, View};
use replicarium_scenario::TimedCommand;

use super::RemedyChange;
use super::change::services;
use crate::analysis::adjustable::wanted_copies;
use crate::session::Session;

/// More files than this are only counted.
const NAMES_LIMIT: usize = 2;

/// What has to survive an attack.
pub(crate) enum Goal {
    /// The acknowledged writes of all files. The attack loses some of these files.
    Writes(Vec<String>),
    /// Every visitor of this service gets a page.
    Calls(String),
}

/// A running cluster, and the attack that it has to survive.
pub(crate) struct RunningCluster {
    pub session: Session,
    /// The times are counted from the start of the attack.
    pub attack: Vec<TimedCommand>,
    pub goal: Goal,
    pub servers_limit: usize,
}

/// The commands that make some changes.
#[derive(Default)]
pub(crate) struct Reconfiguration {
    pub commands: Vec<Command>,
    /// Each is an imperative in lower case.
    pub clauses: Vec<String>,
}

impl RunningCluster {
    /// The sets of changes to try, the cheapest first.
    pub fn candidates(&self) -> Vec<Vec<RemedyChange>> {
        match self.goal {
            Goal::Writes(_) => self.candidates_for_writes(),
            Goal::Calls(_) => self.service().map_or_default(|service| self.candidates_for_service(&service)),
        }
    }

    fn service(&self) -> Option<ServiceDescription> {
        let Goal::Calls(name) = &self.goal else { return None };
        self.session.world.describe_service(name)
    }

    /// The fewest instances come first. Each number is tried alone, with shared load, with more copies, and with both.
    fn candidates_for_service(&self, service: &ServiceDescription) -> Vec<Vec<RemedyChange>> {
        // The service must outlast the attack's faults, and any one kill.
        let faults = self.attack.iter().filter(|timed| timed.command.is_fault()).count().max(1);
        let mut counts = services::with_spares(service, self.servers_limit, faults);
        let sharing: Vec<RemedyChange> = counts.extract_if(.., |change| *change == RemedyChange::ShareLoad).collect();
        let mut additions = vec![Vec::new(), sharing.clone()];
        if let Ok(copies) = u8::try_from(faults + 1)
            && service.reads.is_some()
        {
            let more = vec![RemedyChange::Copies { copies }];
            additions.extend([more.clone(), [sharing, more].concat()]);
        }
        additions.dedup();
        let instances = [Vec::new()].into_iter().chain(counts.into_iter().map(|count| vec![count]));
        let with_additions = |count: Vec<RemedyChange>| additions.iter().map(move |more| [&count[..], more].concat());
        instances.flat_map(with_additions).collect()
    }

    /// The fewest copies come first, and with each number the cheapest rule.
    fn candidates_for_writes(&self) -> Vec<Vec<RemedyChange>> {
        let policy = self.session.settings().policy;
        let with_copies = |copies: u8| {
            let more = RemedyChange::Copies { copies };
            let rules = policy.remedies(copies.into(), false).into_iter();
            [vec![more]].into_iter().chain(rules.map(move |rule| vec![more, RemedyChange::Rule(rule)]))
        };
        (2..=u8::try_from(self.servers_limit).unwrap_or(u8::MAX)).flat_map(with_copies).collect()
    }

    /// None if they would change nothing.
    pub fn reconfiguration(&self, changes: &[RemedyChange]) -> Option<Reconfiguration> {
        let mut result = Reconfiguration::default();
        self.provide_servers(self.needed_servers(changes), &mut result);
        for change in changes {
            match *change {
                RemedyChange::Instances { instances } => {
                    let service = self.service()?.name;
                    result.commands.push(Command::SetInstances { service, instances, server: None });
                    result.clauses.push(format!("run {instances} instances"));
                }
                RemedyChange::ShareLoad => {
                    let options = vec![ServiceOption::active_active()];
                    result.commands.push(Command::SetService { service: self.service()?.name, options });
                    result.clauses.push("share the load".to_owned());
                }
                RemedyChange::Copies { copies } => {
                    self.raise_copies(&self.affected(changes), copies, &mut result);
                }
                RemedyChange::Rule(rule) => {
                    let mut policy = self.session.settings().policy;
                    rule.apply(&mut policy);
                    result.commands.push(Command::SetPolicy { changes: vec![policy.change(rule.name())?] });
                    let needed = policy.promises().acks.in_sync_min;
                    result.clauses.push(if needed > self.session.settings().policy.promises().acks.in_sync_min {
                        format!("refuse a write that fewer than {needed} servers can store")
                    } else {
                        rule.describe()
                    });
                }
                _ => return None,
            }
        }
        (!result.commands.is_empty()).then_some(result)
    }

    /// A service's present instances need their servers too, so that bringing one back is a change of its own.
    fn needed_servers(&self, changes: &[RemedyChange]) -> usize {
        let needs = changes.iter().map(|change| match *change {
            RemedyChange::Copies { copies: count } | RemedyChange::Instances { instances: count } => count.into(),
            _ => 0,
        });
        let present = self.service().map(|service| service.wanted.map_or(service.servers.len(), usize::from));
        needs.chain(present).max().unwrap_or(0)
    }

    /// A rule applies to every file.
    pub(super) fn affected(&self, changes: &[RemedyChange]) -> Vec<FileId> {
        let has_rule = changes.iter().any(|change| change.rule().is_some());
        let mut files = existing_files(&self.session);
        files.retain(|file| match &self.goal {
            Goal::Writes(lost) => has_rule || lost.iter().any(|name| name == self.session.file_name(*file)),
            Goal::Calls(_) => self.service().is_some_and(|service| service.reads == Some(*file)),
        });
        files
    }

    fn provide_servers(&self, needed: usize, result: &mut Reconfiguration) {
        let view = self.session.view();
        let staying = || view.servers.iter().filter(|server| self.session.is_staying(server.id));
        let is_killed = |server: &&ServerView| server.status == ServerStatus::Killed;
        let missing = needed.saturating_sub(staying().filter(|server| !is_killed(server)).count());
        let added = missing.min(self.servers_limit.saturating_sub(view.servers.len()));
        // A killed server comes back empty, so it can stand in for a new one.
        let absent =
            staying().filter(|server| !is_killed(server)).chain(staying().filter(is_killed).take(missing - added));
        let mut revived: Vec<ServerId> = Vec::new();
        for server in absent {
            let Some(command) = revival(server, &view) else { continue };
            revived.push(server.id);
            if !result.commands.contains(&command) {
                result.commands.push(command);
            }
        }
        if !revived.is_empty() {
            result.clauses.push(format!("bring back {}", listed(&revived)));
        }
        if added > 0 {
            result.commands.extend(std::iter::repeat_n(Command::AddServer { zone: None }, added));
            result.clauses.push(if added == 1 { "add a server".to_owned() } else { format!("add {added} servers") });
        }
    }

    fn raise_copies(&self, files: &[FileId], copies: u8, result: &mut Reconfiguration) {
        let has_fewer = |file: &&FileId| matches!(wanted_copies(&self.session.world, **file), Some(CopyCount::Exactly(count)) if count < copies);
        let names: Vec<&str> = files.iter().filter(has_fewer).map(|file| self.session.file_name(*file)).collect();
        let raise = |name: &&str| Command::SetCopies {
            file: (*name).to_owned(),
            copies: CopyCount::Exactly(copies),
            server: None,
        };
        result.commands.extend(names.iter().map(raise));
        let files = match names.len() {
            0 => return,
            1..=NAMES_LIMIT => listed(&names.iter().map(|name| shortened(name)).collect::<Vec<_>>()),
            count => counted(count as u64, "file"),
        };
        result.clauses.push(format!("keep {copies} copies of {files}"));
    }
}

/// The files that some server has, and that are not deleted.
pub(super) fn existing_files(session: &Session) -> Vec<FileId> {
    let has_copy = |row: &LedgerRow| row.copies.iter().any(|(_, health)| *health != CopyHealth::Missing);
    let rows = session.world.ledger().rows.into_iter();
    rows.filter(|row| row.verdict != Verdict::Deleted && has_copy(row)).map(|row| row.file).collect()
}

/// The command that brings a server back, unless it is in service.
fn revival(server: &ServerView, view: &View) -> Option<Command> {
    let id = server.id;
    match server.status {
        ServerStatus::Killed | ServerStatus::Crashed => Some(Command::Restart { server: id }),
        ServerStatus::Paused => Some(Command::Resume { server: id }),
        ServerStatus::Up => {
            let mut cuts = view.links.iter().filter(|link| link.cut && link.first == id.into());
            cuts.any(|link| matches!(link.second, NodeId::Coordinator(_))).then_some(Command::HealAll)
        }
    }
}
